"""The one service that changes a meeting's attendance together with the lists of its records.

A record's list says which of the attendees were there for that decision. An open record never lists anybody whom its
meeting has lost. Nobody is added to one without an edit, because presence can count as agreement.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial

from bot.blocks import Part
from bot.contracts.interactions import Reply
from bot.dates.timezones import to_local_date
from bot.errors import CommandError, ErrorCode, FieldError, invalid_argument_error
from bot.framework.feature import passes_guard
from bot.framework.permissions import can_use_command
from bot.framework.signature import get_signature
from bot.i18n import LazyText, Text
from bot.ids import ParticipantNumber
from bot.rendering.reply_json import serialize_reply, serialize_text
from commands.common.context import Context
from commands.optional.meetings.notifications import plan_minutes_email
from commands.optional.meetings.services import attendance
from commands.optional.meetings.views import corrections as views
from commands.polls.commands.editing import EditPoll
from commands.polls.domain.records import Correction, MeetingChange
from commands.polls.permissions import can_vote
from commands.polls.permissions.editing import require_can_reword
from commands.polls.selectors.attendees import list_names
from commands.polls.services.editing.attendance import remove_attendees
from commands.polls.services.editing.records import add_attendees
from storage import audit_queries
from storage.account import change_notices
from storage.db.saved_rows import keep_after_undo
from storage.members import memberships
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import meetings
from storage.optional.meetings.meetings import Meeting, MeetingStatus
from storage.polls import agreements, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def get_present_numbers(ctx: Context, meeting: Meeting) -> set[ParticipantNumber]:
    """Return the members and guests on a meeting's list."""
    return {row.participant_number for row in meetings.list_attendance(ctx.tx, meeting.id) if row.arrived_at}


def change_attendance[R](
    ctx: Context,
    meeting: Meeting,
    write: Callable[[], R],
    *,
    adds_to_records: bool | None = False,
    absent: Collection[ParticipantNumber] = (),
) -> tuple[R, Correction]:
    """Call `write`, which changes a meeting's list, let its records follow, and save all that for Undo.

    Args:
        adds_to_records: As in `list_records_to_extend`.
        absent: Those who leave the open records even if the meeting never listed them.

    Raises:
        CommandError: `list_records_to_extend` has a question.
    """

    def write_both() -> tuple[R, Correction]:
        before = get_present_numbers(ctx, meeting)
        result = write()
        return result, follow_meeting(ctx, meeting, before, adds_to_records=adds_to_records, absent=absent)

    key = ctx.generate_key()
    (result, correction), is_saved = ctx.tx.save_changes(key, meeting.group_id, ctx.now, write_both, bool)
    return result, replace(correction, meeting_change_key=key if is_saved else None)


def follow_meeting(
    ctx: Context,
    meeting: Meeting,
    before: Collection[ParticipantNumber],
    *,
    adds_to_records: bool | None = False,
    absent: Collection[ParticipantNumber] = (),
) -> Correction:
    """Let a meeting's records follow the changes to its list since `before`. The rest is as in `change_attendance`."""
    if not polls.list_agreed_in_meeting(ctx.tx, meeting.group_id, meeting.number):
        return Correction()
    present = get_present_numbers(ctx, meeting)
    removed = {*before, *absent} - present
    added = set() if ctx.is_undo else _filter_members(ctx, present.difference(before))
    shortened = list_records_with(ctx, meeting, removed)
    extended = list_records_to_extend(ctx, meeting, added, answer=adds_to_records)
    with keep_after_undo(ctx.tx):  # `restore_lists` puts these back.
        lists = [change for poll in shortened if (change := remove_attendees(ctx, poll, removed))]
        lists += [add_attendees(ctx, poll, added) for poll in extended]
    notices: list[Part] = [views.render_shortened(shortened), views.render_extended(extended)]
    lacking = _list_records_without(ctx, meeting, added)
    if added == {ctx.membership.participant_number}:
        notices += views.render_agree_offers([poll for poll in lacking if can_vote(ctx, poll)])
    elif meeting.state == MeetingStatus.ENDED:
        notices.append(views.render_not_extended([poll for poll in lacking if not _can_edit(ctx, poll)]))
    if not (ctx.is_undo or meeting.approved_at):
        notices += _report_final_records(ctx, meeting, removed)
    return Correction(lists=lists, notices=notices)


def _filter_members(ctx: Context, numbers: Collection[ParticipantNumber]) -> set[ParticipantNumber]:
    members = memberships.list_current(ctx.tx, ctx.group.id) if numbers else ()
    return {member.participant_number for member in members if member.is_active}.intersection(numbers)


def _iter_lists(ctx: Context, meeting: Meeting, state: PollStatus) -> Iterator[tuple[Poll, set[ParticipantNumber]]]:
    for poll in polls.list_agreed_in_meeting(ctx.tx, meeting.group_id, meeting.number):
        if poll.state == state:
            yield poll, agreements.get_attendee_numbers(ctx.tx, poll.id)


def list_records_with(
    ctx: Context, meeting: Meeting, numbers: Collection[ParticipantNumber], state: PollStatus = PollStatus.OPEN
) -> list[Poll]:
    """List a meeting's records, by default the open ones, that list any of these people."""
    lists = _iter_lists(ctx, meeting, state) if numbers else ()
    return [poll for poll, listed in lists if not listed.isdisjoint(numbers)]


def _list_records_without(ctx: Context, meeting: Meeting, numbers: Collection[ParticipantNumber]) -> list[Poll]:
    lists = _iter_lists(ctx, meeting, PollStatus.OPEN) if numbers else ()
    return [poll for poll, listed in lists if not listed.issuperset(numbers)]


def _can_edit(ctx: Context, poll: Poll) -> bool:
    return can_use_command(ctx, get_signature(EditPoll)) and passes_guard(require_can_reword, ctx, poll)


def list_records_to_extend(
    ctx: Context, meeting: Meeting, added: Collection[ParticipantNumber], *, answer: bool | None
) -> list[Poll]:
    """List the open records that are edited to list those who are `added` to a meeting that has ended.

    Whoever arrives during the call, or marks only themselves, was not there for the earlier decisions.

    Raises:
        CommandError: The caller may edit such records, and has given no `answer` to whether they should be.
    """
    members = _filter_members(ctx, added)
    if answer is False or meeting.state != MeetingStatus.ENDED or members <= {ctx.membership.participant_number}:
        return []
    records = [poll for poll in _list_records_without(ctx, meeting, members) if _can_edit(ctx, poll)]
    if answer or not records:
        return records
    if ctx.is_api_client:
        return []
    text, yes = views.format_addition_question(list_names(ctx, members), records)
    raise _question("add_to_records", text, yes, Text("Not for these decisions"))


def _question(field: str, text: LazyText, yes: LazyText, no: LazyText) -> CommandError:
    return CommandError(text, ErrorCode.INCOMPLETE, (FieldError(field, text, ((yes, "yes"), (no, "no"))),))


def _report_final_records(ctx: Context, meeting: Meeting, removed: Collection[ParticipantNumber]) -> list[Part]:
    """Tell the facilitators of the final records that go on listing somebody, and return the caller's notice."""
    records = [
        poll
        for poll in list_records_with(ctx, meeting, removed, PollStatus.CLOSED)
        if all(later.state == PollStatus.CANCELLED for later in polls.list_corrections(ctx.tx, poll.group_id, poll.id))
    ]
    kinds = MeetingAudit.MISSED, MeetingAudit.ATTENDEE_REMOVED
    entries = (audit_queries.find_latest_of_kind(ctx.tx, meeting.group_id, meeting.short_id, kind) for kind in kinds)
    if not records or not (seq := max((entry.seq for entry in entries if entry), default=0)):
        return []
    change_notices.add_change_notice(
        ctx,
        seq,
        meeting.title or meeting.short_id,
        (member.person_id for member in memberships.list_facilitators(ctx.tx, meeting.group_id)),
        serialize_reply(Reply.from_parts(views.make_edit_buttons(records))),
        headline=serialize_text(views.format_final_headline(records)),
    )
    return [views.render_final(records), views.make_edit_buttons([poll for poll in records if _can_edit(ctx, poll)])]


def follow_record(ctx: Context, number: int, change: MeetingChange) -> Correction:
    """Let a meeting and its other records follow a change to one record.

    Raises:
        CommandError: Somebody who is added has said that they did not attend, or the caller has to say whether those
            who are taken off missed the whole meeting.
    """
    meeting = meetings.find_by_number(ctx.tx, ctx.group.id, number)
    assert meeting is not None, "a record refers to it"
    rows = {row.participant_number: row for row in meetings.list_attendance(ctx.tx, meeting.id)}
    present = {each for each, row in rows.items() if row.arrived_at}
    added = change.added - present
    if deniers := {each for each in added if not attendance.can_mark_present(ctx, rows.get(each))}:
        raise invalid_argument_error("present", views.format_denial(list_names(ctx, deniers)))
    leaving = change.removed if change.is_denial else change.removed & present
    if change.is_whole_meeting is False:
        leaving = frozenset()
    if meeting.approved_at:
        return _keep_approved_attendance(ctx, meeting, change, is_outdated=bool(added or leaving & present))
    staying = {each for each in leaving if not attendance.can_mark_absent(ctx, meeting, rows.get(each))}
    leaving -= staying
    title = views.format_title(meeting, ctx.group.name)
    if leaving and change.is_whole_meeting is None:
        text = views.format_removal_question(list_names(ctx, leaving), title)
        raise _question("whole_meeting", text, Text("The whole meeting"), Text("Only this decision"))
    notices = [
        views.render_joined(list_names(ctx, added), title),
        None if change.is_denial else views.render_left(list_names(ctx, leaving), title),
        views.render_staying(list_names(ctx, staying), title),
    ]
    if not (added or leaving):
        return Correction(notices=notices)
    write = partial(_write, ctx, meeting, sorted(added), sorted(leaving))
    _, correction = change_attendance(ctx, meeting, write, absent=leaving)
    return replace(correction, notices=[*notices, *correction.notices])


def _write(
    ctx: Context, meeting: Meeting, added: Sequence[ParticipantNumber], leaving: Sequence[ParticipantNumber]
) -> None:
    for number in leaving:
        attendance.take_off(ctx, meeting, number)
    for number in added:
        attendance.mark_present(ctx, meeting, number)
    if added:
        plan_minutes_email(ctx, meeting)


def _keep_approved_attendance(
    ctx: Context, meeting: Meeting, change: MeetingChange, *, is_outdated: bool
) -> Correction:
    """Leave approved minutes as they are. Whoever denies attending still must not count as agreeing."""
    records = list_records_with(ctx, meeting, change.removed) if change.is_denial else []
    return Correction(
        lists=[each for poll in records if (each := remove_attendees(ctx, poll, change.removed))],
        notices=[views.render_shortened(records), views.render_frozen(meeting) if is_outdated else None],
    )


def describe_other_days(ctx: Context, meeting: Meeting, former_start: datetime) -> list[Part]:
    """Name the records that keep their day although their meeting has left it. Changing it is an edit of each."""
    former_day, day = (to_local_date(start, ctx.group.timezone) for start in (former_start, meeting.starts_at))
    linked = polls.list_agreed_in_meeting(ctx.tx, meeting.group_id, meeting.number) if day != former_day else []
    records = [
        poll
        for poll in linked
        if poll.state != PollStatus.CANCELLED and ctx.tx.get_one(agreements.Agreement, poll.id).agreed_on != day
    ]
    if not records:
        return []
    return [
        views.render_other_day(records),
        views.make_edit_buttons([poll for poll in records if _can_edit(ctx, poll)]),
    ]


def describe_unlisted(ctx: Context, meeting: Meeting) -> list[LazyText]:
    """Say whom a meeting's final records list although its minutes do not, for whoever is about to approve them."""
    present = get_present_numbers(ctx, meeting)
    lists = _iter_lists(ctx, meeting, PollStatus.CLOSED)
    return [
        views.format_unlisted(poll, list_names(ctx, listed - present)) for poll, listed in lists if listed - present
    ]
