"""Approving the minutes, and keeping the exact texts whose hashes are in the audit log."""

from collections import ChainMap, defaultdict
from collections.abc import Mapping
from dataclasses import replace

from bot.domain import audit_chain
from bot.errors import CommandError
from bot.framework import visibility
from bot.framework.events import ParticipantErasing
from bot.i18n import LazyText, map_text_args
from bot.rendering.formatter import format_plain_text
from commands.common.context import Context
from commands.optional.meetings import permissions
from commands.optional.meetings.domain import stored_minutes
from commands.optional.meetings.domain.minutes_document import MinutesDocument, join_paragraphs, spell_out_dates
from commands.optional.meetings.domain.stored_minutes import PARTICIPANT_FIELD, QUESTION_FIELD, make_placeholder
from commands.optional.meetings.selectors import minutes
from commands.optional.meetings.views.minutes_text import MinutesView
from storage import audit, audit_queries
from storage.members import people
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import agenda_items, meetings
from storage.optional.meetings import minutes as approved_minutes
from storage.optional.meetings.meetings import Meeting
from storage.optional.meetings.minutes import ApprovedMinutes, MinutesCopy
from storage.polls import personnel
from storage.services import contributions
from storage.session import UnitOfWork


def require_approvable(ctx: Context, meeting: Meeting) -> None:
    """Check that a meeting's minutes can be approved.

    Raises:
        CommandError: They are not a draft, or one of their records can still be disputed.
    """
    permissions.require_draft_minutes(ctx, meeting)
    draft = minutes.compile_minutes(ctx.registry, ctx.tx, meeting, ctx.now)
    if draft.open_records:
        raise CommandError(draft.format_status())


def approve_minutes(ctx: Context, meeting: Meeting) -> None:
    """Approve and store a meeting's minutes, and add their hash to the audit log.

    If the public version differs, only members see the hash of theirs. Anyone could otherwise use it to
    find out by trial who sent apologies. For the same reason, only they see the hash of what pages are made from.
    """
    complete = minutes.compile_minutes(ctx.registry, ctx.tx, meeting, ctx.now)
    group = ctx.group
    public = visibility.make_public_context(ctx, group)
    is_public = group.public_from is not None and visibility.is_entity_visible(public, "meeting", meeting)
    nameless = replace(complete, excused_names=(), taken_off_names=dict.fromkeys(complete.taken_off_names, ()))
    redacted = minutes.compile_visible_minutes(public, meeting) if is_public else nameless
    documents = [version.make_document().map_texts(spell_out_dates) for version in (complete, redacted)]
    stored = _store_documents(ctx.tx, complete, *documents)
    members_text, public_text = (format_exact_text(ctx.tx, meeting, document) for document in documents)
    members_hash, public_hash = map(audit_chain.hash_entry, (members_text, public_text))
    logged_hash = public_hash if is_public else members_hash
    members = {approved_minutes.PAGES_HASH_FACT: approved_minutes.hash_pages(stored.text, stored.public_text)}
    if members_hash != logged_hash:
        members["sha256"] = members_hash
    audit.log_event(ctx, MeetingAudit.MINUTES_APPROVED, meeting, {"sha256": logged_hash}, member_facts=members)
    add_copies(ctx.tx, stored, {False: members_text, True: public_text}, {False: members_hash, True: logged_hash})
    meeting.approved_at = ctx.now
    meetings.mark_changed(ctx.tx, meeting, ctx.now)


def erase_from_minutes(ctx: Context, event: ParticipantErasing) -> None:
    """Erase the exact copies that have a participant's name or words, and the name in generated agenda items.

    Both are found by reference, never by name.
    """
    about = personnel.list_polls_about_people(ctx.tx, event.group_id)
    about = [poll for poll in about if event.participant_number in poll.participant_numbers]
    questions: dict[tuple[str, ...], str] = {
        (short_id,): poll.audit_question
        for poll in about
        if poll.audit_question != poll.question
        for short_id in personnel.get_question_short_ids(ctx.tx, poll)
    }
    for item in agenda_items.list_generated(ctx.tx, event.group_id) if questions else ():
        item.title = questions.get(item.short_ids, item.title)
    copies = approved_minutes.list_copy_references(ctx.tx, event.group_id)
    if not copies:
        return
    values = contributions.iter_participant_values(ctx.tx, event.group_id, event.participant_number)
    erased = {make_placeholder(PARTICIPANT_FIELD, event.participant_number)} | {
        make_placeholder(value.field, value.seq)
        for value in values
        if value.field not in contributions.ERASURE_EXEMPT_FIELDS
    }
    erased.update(make_placeholder(QUESTION_FIELD, poll.number) for poll in about)
    approved_minutes.erase_copies(ctx.tx, [key for key, names in copies.items() if not erased.isdisjoint(names)])


def format_exact_text(tx: UnitOfWork, meeting: Meeting, document: MinutesDocument) -> str:
    """Format minutes as the text that is hashed."""
    locale = people.get_group(tx, meeting.group_id).locale
    return format_plain_text(join_paragraphs(document.list_paragraphs()), locale)


def add_copies(tx: UnitOfWork, stored: ApprovedMinutes, texts: Mapping[bool, str], hashes: Mapping[bool, str]) -> None:
    """Store the texts for which the log vouches. `texts` and `hashes` are by whether they are the public version."""
    # Namesakes share one placeholder, so that alone would miss one of them.
    present = [row.participant_number for row in meetings.list_attendance(tx, stored.meeting_id) if row.arrived_at]
    for is_public, text in texts.items():
        if audit_chain.hash_entry(text) == hashes.get(is_public):
            placeholders = stored_minutes.find_placeholders(stored.public_text if is_public else stored.text)
            placeholders.update(make_placeholder(PARTICIPANT_FIELD, number) for number in present)
            tx.add(
                MinutesCopy(
                    meeting_id=stored.meeting_id, is_public=is_public, text=text, placeholders=(*sorted(placeholders),)
                )
            )


def _store_documents(
    tx: UnitOfWork, draft: MinutesView, document: MinutesDocument, public_document: MinutesDocument
) -> ApprovedMinutes:
    """Store the members' and the public version of the minutes, with placeholders for personal values."""
    meeting = draft.meeting
    by_line = make_text_placeholders(tx, draft)
    names = audit_queries.get_participant_names(tx, meeting.group_id)
    attendees = [row.participant_number for row in meetings.list_attendance(tx, meeting.id)]
    officers = filter(None, (meeting.chair_number, meeting.note_taker_number))
    by_name = {  # Of two namesakes, the one on the attendance list is meant.
        names[number]: make_placeholder(PARTICIPANT_FIELD, number)
        for number in (*names, *officers, *attendees)
        if names[number]
    }
    by_poll = make_poll_placeholders(tx, meeting.group_id)

    def replace_values(line: LazyText) -> LazyText:
        placeholders = ChainMap(by_name, by_line.get(line, {}), by_poll)
        return map_text_args(line, lambda arg: placeholders.get(arg, arg) if isinstance(arg, str) else arg)

    def serialize(version: MinutesDocument) -> str:
        return stored_minutes.serialize_minutes(version.map_texts(replace_values))

    stored = ApprovedMinutes(meeting_id=meeting.id, text=serialize(document), public_text=serialize(public_document))
    tx.add(stored)
    return stored


def make_text_placeholders(tx: UnitOfWork, draft: MinutesView) -> dict[LazyText, dict[str, str]]:
    """Make placeholders for the personal texts of each line and heading, by line and then by text.

    Two people can write the same words, and only one of them erase theirs. A poll or a task can have them as its
    title too, which stays. A line therefore refers only to its own audit entry.
    """
    meeting = draft.meeting
    assert meeting.began_seq is not None, "only a meeting that has begun has minutes"
    sources = draft.get_line_sources()
    last_seq = max(sources.values(), default=0)
    by_entry: defaultdict[int, dict[str, str]] = defaultdict(dict)
    for item in draft.agenda_items:
        if item.text_seq and item.author_text:
            by_entry[item.text_seq][item.author_text] = make_placeholder("text", item.text_seq)
    for personal in audit_queries.iter_personal_values(tx, meeting.group_id, meeting.began_seq):
        if personal.seq > last_seq:
            break
        by_entry[personal.seq][personal.value] = make_placeholder(personal.field, personal.seq)
    return {spell_out_dates(line): by_entry[seq] for line, seq in sources.items()}


def make_poll_placeholders(tx: UnitOfWork, group_id: int) -> dict[str, str]:
    """Make placeholders for the question of each recall, and the names under which elections list their candidates."""
    placeholders = {}
    for poll in personnel.list_polls_about_people(tx, group_id):
        for number, name in zip(poll.participant_numbers, poll.options, strict=False):
            placeholders[name] = make_placeholder(PARTICIPANT_FIELD, number)
        if poll.audit_question != poll.question:
            placeholders[poll.question] = make_placeholder(QUESTION_FIELD, poll.number)
    return placeholders
