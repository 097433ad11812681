"""Reading approved minutes, and what has become of their decisions since."""

from collections.abc import Callable, Iterable
from functools import cache

from bot.framework import visibility
from bot.i18n import LazyText, ShortDay, Text, TextArg
from bot.ids import ParticipantNumber
from bot.parse.tokenizer import parse_short_id_number
from bot.rendering.page_links import link_title_to_entity_page
from commands.common.context import Context
from commands.governance.decisions.selectors.history import list_events_after
from commands.governance.decisions.views.history import format_event, format_event_label
from commands.governance.objections.views.history import format_erased_minutes_line, format_wordless_minutes_line
from commands.optional.meetings.domain.minutes_document import MinutesDocument, format_heading, spell_out_dates
from commands.optional.meetings.domain.stored_minutes import (
    PARTICIPANT_FIELD,
    PLACEHOLDER_PREFIX,
    QUESTION_FIELD,
    deserialize_minutes,
)
from commands.optional.meetings.views import cards
from commands.optional.meetings.views.minutes_text import ApprovedVersion, MinutesView
from storage import audit_queries
from storage.objections import comments
from storage.objections.history import EVENT_KINDS, ObjectionEventKind
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import minutes as stored_minutes
from storage.optional.meetings.meetings import Meeting
from storage.polls import polls
from storage.session import UnitOfWork


def find_approved_version(ctx: Context, draft: MinutesView) -> ApprovedVersion | None:
    """Return the approved version of some minutes as the caller may see it, or None if there is none.

    Once the wording of a poll is hidden, outsiders get neither the lines that quote it nor the exact copy. A hidden
    comment is kept from members too. That is decided at each reading, so it also holds for what was hidden under an
    earlier release, and ends when the hiding is undone.
    """
    meeting = draft.meeting
    stored = stored_minutes.find_minutes(ctx.tx, meeting.id) if meeting.approved_at else None
    if stored is None:
        return None
    is_public = ctx.membership_or_none is None
    document = read_document(ctx.tx, meeting, stored.public_text if is_public else stored.text)
    is_hidden = cache(lambda short_id: not visibility.is_short_id_visible(ctx, short_id))
    visible = document.omit_entities(is_hidden, format_heading(cards.HIDDEN_AGENDA_ITEM_PLACEHOLDER))
    visible = _omit_hidden_comments(ctx.tx, draft, visible)
    if visible != document:
        return ApprovedVersion(visible, is_erased=True)
    copy = ctx.tx.get(stored_minutes.MinutesCopy, (meeting.id, is_public))
    return ApprovedVersion(document, copy.text, is_erased=not copy.text) if copy else ApprovedVersion(document)


def _omit_hidden_comments(tx: UnitOfWork, draft: MinutesView, document: MinutesDocument) -> MinutesDocument:
    """Leave out the words of the comments that have been hidden, and the lines that only name their authors."""
    meeting = draft.meeting
    assert meeting.began_seq is not None, "only a meeting that has begun has minutes"
    assert meeting.ended_seq is not None, "only the minutes of an ended meeting are approved"
    acts = comments.list_hidden_acts(tx, meeting.group_id, meeting.began_seq, meeting.ended_seq)
    if not acts:
        return document
    approval = audit_queries.find_latest_of_kind(tx, meeting.group_id, meeting.short_id, MeetingAudit.MINUTES_APPROVED)
    lines = [
        format_line(comment, minuted)
        for comment, audit_kind in acts
        if (kind := EVENT_KINDS.get(audit_kind))
        # What was hidden before the approval is not in the minutes, so an equal line there is about something else.
        if approval and (comment.ruling_seq or 0) > approval.seq
        # A wording that was replaced is minuted as if the comment had just been made.
        for minuted in ((kind, ObjectionEventKind.RAISED) if kind is ObjectionEventKind.REWORDED else (kind,))
        # Erased words match no text. Up to 0.8.0, equal words shared a placeholder, so the author can still be named.
        for format_line in (format_wordless_minutes_line, format_erased_minutes_line)
    ]
    texts = comments.get_hidden_texts(tx, meeting.group_id, meeting.began_seq, meeting.ended_seq)
    logged = [spell_out_dates(entry.text) for entry in draft.entries]
    return document.omit_comments(texts, lines, draft.make_document().map_texts(spell_out_dates), logged)


def read_document(tx: UnitOfWork, meeting: Meeting, stored: str) -> MinutesDocument:
    """Parse one stored version of a meeting's minutes, and look up its names and personal texts."""
    return deserialize_minutes(stored).map_args(make_placeholder_reader(tx, meeting))


def make_placeholder_reader(tx: UnitOfWork, meeting: Meeting) -> Callable[[TextArg], TextArg]:
    """Make a function that looks up a placeholder in a meeting's stored minutes, and leaves anything else alone."""

    @cache
    def look_up(placeholder: str) -> TextArg:
        field, _, number = placeholder.removeprefix(PLACEHOLDER_PREFIX).partition(" ")
        if field == PARTICIPANT_FIELD:
            return audit_queries.get_participant_name(tx, meeting.group_id, ParticipantNumber(int(number))) or Text(
                "Someone"
            )
        if field == QUESTION_FIELD and (poll := polls.find_by_number(tx, meeting.group_id, int(number))):
            return poll.question
        return audit_queries.find_personal_value(tx, meeting.group_id, int(number), field) or Text("(text erased)")

    return lambda arg: look_up(arg) if isinstance(arg, str) and arg.startswith(PLACEHOLDER_PREFIX) else arg


def list_later_events(ctx: Context, group_id: int, short_ids: Iterable[str], approval_seq: int) -> list[LazyText]:
    """Describe what has happened since the approval to the decisions of the polls among `short_ids`, oldest first."""
    numbers = {parse_short_id_number(short_id, "p") for short_id in short_ids if short_id.startswith("P-")}
    lines = []
    for event, decision in list_events_after(ctx, group_id, numbers, approval_seq):
        title = link_title_to_entity_page(decision.poll.question, group_id, decision.short_id)
        label = Text("{before} · {item}", before=title, item=format_event_label(event))
        lines.append(format_event(event, label, ShortDay(event.occurred_at)))
    return lines
