"""The questions and receipts of a change that reaches both a meeting's attendance and its records.

A page shows only a receipt's first sentence and its warnings at once, so whatever happens elsewhere is a warning.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from bot.blocks import ButtonRow, Part, StatusLine, Tone
from bot.i18n import Bold, LazyText, Plural, Text, TextArg, join_and
from bot.rendering.phrases import join_with_overflow_count
from bot.rendering.truncation import truncate_text
from commands.optional.meetings.views import cards, minutes_text
from commands.polls.views import labels
from commands.polls.views.records import format_names, make_edit_record_button
from storage.optional.meetings.meetings import Meeting
from storage.polls.polls import Poll

_MAX_OFFERED_RECORDS: Final = 5
_MAX_WORDING_LENGTH: Final = 200


def format_title(meeting: Meeting, group_name: str) -> TextArg:
    """Name the meeting, because a record may have found it only by its day."""
    return Bold(cards.format_meeting_title(meeting, group_name))


def _format_ids(records: Sequence[Poll]) -> TextArg:
    return join_and(*(poll.short_id for poll in records))


def _warn(text: LazyText) -> StatusLine:
    return StatusLine(None, text, Tone.WARNING)


def format_addition_question(names: Sequence[str], records: Sequence[Poll]) -> tuple[Text, Text]:
    """Ask whether new attendees were there for the decisions too, and return the label that says yes."""
    wordings = [Text("{id} “{title}”", id=poll.short_id, title=truncate_text(poll.question, 60)) for poll in records]
    question = Text(
        "Should {names} also be listed for {records}? That counts as agreeing, so the time to dispute would restart.",
        names=format_names(names),
        records=join_with_overflow_count(wordings, _MAX_OFFERED_RECORDS),
    )
    if len(records) > 3:
        return question, Text("Also for these decisions")
    return question, Text("Also for {records}", records=_format_ids(records))


def format_removal_question(names: Sequence[str], title: TextArg) -> Text:
    """Ask whether those who are taken off a record were at its meeting at all."""
    return Text("The minutes of {title} list {names} too. What did they miss?", title=title, names=format_names(names))


def format_denial(names: Sequence[str]) -> Text:
    """Say why somebody cannot be listed."""
    return Text(
        "{name} cannot be marked as present, because they have said that they did not attend.", name=format_names(names)
    )


def render_joined(names: Sequence[str], title: TextArg) -> Text | None:
    """Name those whom a record has added to its meeting."""
    return (
        Text("Added to the attendance of {title}: {names}.", title=title, names=format_names(names)) if names else None
    )


def render_left(names: Sequence[str], title: TextArg) -> StatusLine | None:
    """Name those whom the edit of a record has taken off its meeting."""
    text = Text("Taken off the attendance of {title}: {names}.", title=title, names=format_names(names))
    return _warn(text) if names else None


def render_staying(names: Sequence[str], title: TextArg) -> StatusLine | None:
    """Name those who have left a record, but whom the caller may not take off its meeting."""
    text = Text(
        "The minutes of {title} still list {names}. They, or a facilitator, can change that.",
        title=title,
        names=format_names(names),
    )
    return _warn(text) if names else None


def render_shortened(records: Sequence[Poll]) -> StatusLine | None:
    """Name the open records that have lost an attendee."""
    if not records:
        return None
    return _warn(Text("Also taken off the list of those present in {records}.", records=_format_ids(records)))


def render_extended(records: Sequence[Poll]) -> StatusLine | None:
    """Name the open records that have gained an attendee."""
    if not records:
        return None
    return _warn(Text("Also listed in {records}. The time to dispute restarts.", records=_format_ids(records)))


def render_not_extended(records: Sequence[Poll]) -> StatusLine | None:
    """Name the open records that lack a new attendee, and that the caller may not edit."""
    if not records:
        return None
    return _warn(Text("Nobody was added to {records}. For that, ask a facilitator.", records=_format_ids(records)))


def render_agree_offers(records: Sequence[Poll]) -> Iterator[Part]:
    """Offer **Agree** to somebody who has marked themselves as present after these records were posted."""
    for poll in records[:_MAX_OFFERED_RECORDS]:
        wording = truncate_text(poll.question, _MAX_WORDING_LENGTH)
        yield Text("{id} was recorded without you: {title}", id=poll.short_id, title=Bold(wording))
        agree = labels.make_vote_button(poll, Text("Agree"), choice=poll.method.traits.choices_in_favor[0])
        yield ButtonRow([agree], is_beside_text=True)


def render_final(records: Sequence[Poll]) -> StatusLine:
    """Say that final records go on listing somebody who has left the meeting's list."""
    text = Plural(
        "{records} is final, so its list and its result stay. A facilitator can replace it.",
        "{records} are final, so their lists and results stay. A facilitator can replace them.",
        n=len(records),
        records=_format_ids(records),
    )
    return _warn(text)


def render_other_day(records: Sequence[Poll]) -> Part:
    """Say that records have not followed their meeting to another day."""
    text = Plural(
        "{records} still gives another day. Edit the record if that is wrong too.",
        "{records} still give another day. Edit the records if that is wrong too.",
        n=len(records),
        records=_format_ids(records),
    )
    return _warn(text)


def format_final_headline(records: Sequence[Poll]) -> Text:
    """Tell a facilitator of that. It names nobody, because a notice is not erased with a person."""
    return Text(
        "Somebody who was counted as present for {records} has been taken off the attendance list.",
        records=_format_ids(records),
    )


def make_edit_buttons(records: Sequence[Poll]) -> ButtonRow:
    """Make **Edit record**, or a button for each of several records."""
    if len(records) == 1:
        return ButtonRow([make_edit_record_button(records[0])])
    shown = records[:_MAX_OFFERED_RECORDS]
    return ButtonRow(
        replace(make_edit_record_button(poll), label=Text("Edit {id}", id=poll.short_id)) for poll in shown
    )


def render_frozen(meeting: Meeting) -> Part:
    """Say that approved minutes do not follow a record, and offer a dated correction."""
    text = Text("The minutes are approved, so their attendance stays. You can add a correction.")
    return _warn(text), ButtonRow([minutes_text.make_add_note_button(meeting)])


def format_unlisted(poll: Poll, names: Sequence[str]) -> Text:
    """Say that a record lists people whom the minutes lack."""
    return Text("{id} lists {names} as present, but these minutes do not.", id=poll.short_id, names=format_names(names))
