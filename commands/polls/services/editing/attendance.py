"""A record's list of those present: corrections that need no new version, and their Undo.

The meeting's own list is changed through `Meetings.follow_record`, which also keeps its other records in step.
"""

from collections.abc import Collection, Sequence
from functools import partial

from bot.blocks import Button
from bot.contracts.interactions import Reply
from bot.errors import CommandError
from bot.framework.calls import undo_buttons_for
from bot.framework.commands import Command
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.framework.undo_marks import UndoGuard, mark_button
from bot.frozen import frozen
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.common import undoing
from commands.common.context import Context
from commands.polls.commands.closing import CancelPoll
from commands.polls.domain.details import RecordState
from commands.polls.domain.events import PollReworded, meetings_hook
from commands.polls.domain.records import Correction, HeldMeeting, ListChange, MeetingChange
from commands.polls.selectors.attendees import get_standing_attendees
from commands.polls.selectors.records import find_meeting_of
from commands.polls.selectors.standing import get_standing
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.editing.deadlines import TIME_OPEN_AFTER_LATE_OBJECTION, keep_open_for
from commands.polls.services.notices import list_proposer_ids
from storage import audit_queries
from storage.account import planner_jobs
from storage.audit_kinds import PollAudit
from storage.objections import objections
from storage.polls import agreements, participation, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


@frozen
class SavedCorrection:
    """What Undo needs. The audit log vouches for a record's list, so that is put back by a second act."""

    lists: list[ListChange]
    meeting_change_key: str | None
    posted_poll_id: int | None = None


def correct_meeting(ctx: Context, meeting: HeldMeeting | None, change: MeetingChange) -> Correction:
    """Let a meeting follow what was done to one of its records.

    Raises:
        CommandError: The caller has to say how far a removal reaches, or has added somebody who denies attending.
    """
    meetings = ctx.registry.find_hook(meetings_hook)
    if meetings is None or meeting is None or not (change.added or change.removed):
        return Correction()
    return meetings.follow_record(ctx, meeting.number, change)


def remove_attendees(ctx: Context, poll: Poll, numbers: Collection[ParticipantNumber]) -> ListChange | None:
    """Take people off an open record's list, or return None if it has none of them.

    This only takes agreement away, so the period does not restart. Disputers are asked, and get time to answer.
    If the record now lacks its quorum, its recorder is told, and those who were absent are asked to agree.
    """
    listed = agreements.get_attendee_numbers(ctx.tx, poll.id)
    if listed.isdisjoint(numbers):
        return None
    is_disputed = bool(_list_disputes(ctx, poll))
    facts = keep_open_for(ctx, poll, TIME_OPEN_AFTER_LATE_OBJECTION) if is_disputed else None
    remaining = sorted(listed.difference(numbers))
    agreements.set_attendees(ctx.tx, poll.group_id, poll.id, remaining)
    actor = ctx.membership.participant_number
    log_poll_event(ctx, poll, PollAudit.ATTENDEES_REMOVED, actor, facts, member_facts={"present": [*remaining]})
    if is_disputed:
        ctx.emit_event(PollReworded(poll))
    if get_standing(ctx.tx, poll, ctx.now, public=False).state is RecordState.SHORT_OF_QUORUM:
        person_ids = {*participation.list_roll_person_ids(ctx.tx, poll.id), *list_proposer_ids(ctx.tx, poll)}
        planner_jobs.schedule_bulk_notification_planning(ctx.tx, sorted(person_ids), ctx.now)
    return describe_change(ctx, poll, listed)


def describe_change(ctx: Context, poll: Poll, before: Collection[ParticipantNumber]) -> ListChange:
    """Note for Undo how a record's list has just changed."""
    after = sorted(agreements.get_attendee_numbers(ctx.tx, poll.id))
    return ListChange(poll.id, poll.version_number, sorted(before), after, _list_disputes(ctx, poll))


def _list_disputes(ctx: Context, poll: Poll) -> list[str]:
    return [*objections.summarize_objections(ctx.tx, poll.id).open_short_ids]


def deny_attendance(ctx: Context, poll: Poll) -> Correction:
    """Take the caller off a record's meeting, and so off its open records. Without a meeting, only this one changes."""
    own = frozenset((ctx.membership.participant_number,))
    if meeting := find_meeting_of(ctx.registry, ctx.tx, poll):
        return correct_meeting(ctx, meeting, MeetingChange(removed=own, is_whole_meeting=True, is_denial=True))
    return Correction(lists=[*filter(None, [remove_attendees(ctx, poll, own)])])


def follow_meeting_after_reopening(ctx: Context, poll: Poll) -> None:
    """Take whoever has left the meeting's list while a record was cancelled off that record too."""
    listed = agreements.get_attendee_numbers(ctx.tx, poll.id)
    remove_attendees(ctx, poll, listed - get_standing_attendees(ctx, poll))


def offer_undo(
    ctx: Context, command: type[Command], correction: Correction, *, posted: Poll | None = None
) -> tuple[Button, ...]:
    """Make the **Undo** for a correction, and for the record that was `posted` with it, if it has changed anything."""
    if not (correction.lists or correction.meeting_change_key):
        return ()
    saved = SavedCorrection([*correction.lists], correction.meeting_change_key, posted.id if posted else None)
    return make_undo_buttons(ctx, command, saved)


def undo_correction(ctx: Context, saved: SavedCorrection) -> Reply:
    """Put back the lists of a meeting and of its records, and withdraw a record that was posted with the change.

    Raises:
        CommandError: Somebody has built on the change.
    """
    posted = ctx.tx.get_one(Poll, saved.posted_poll_id) if saved.posted_poll_id else None
    reply = withdraw_record(ctx, posted) if posted else Reply.from_text(Text("The attendance is as it was before."))
    restore_lists(ctx, saved.lists)
    if saved.meeting_change_key is None or (posted and not saved.lists and _is_followed(ctx, posted)):
        return reply
    return reply.followed_by(undoing.restore_change(ctx, saved.meeting_change_key))


def _is_followed(ctx: Context, record: Poll) -> bool:
    """Return whether its meeting has a later record, which may rely on the attendance that came with this one."""
    others = polls.list_agreed_in_meeting(ctx.tx, record.group_id, record.meeting_number or 0)
    return any(other.number > record.number and other.state == PollStatus.OPEN for other in others)


def withdraw_record(ctx: Context, poll: Poll) -> Reply:
    """Undo the posting of a record.

    Raises:
        CommandError: Somebody has responded to it, or it has ended.
    """
    (undo,) = undo_buttons_for(partial(CancelPoll, poll=poll), poll.group_id, UndoGuard.ITEM)
    posting = audit_queries.list_standing_entries(ctx.tx, poll.group_id, 0, [poll.short_id])[0]
    return ctx.invoke_button(mark_button(undo, posting.seq))


def restore_lists(ctx: Context, changes: Sequence[ListChange]) -> None:
    """Put back the records' earlier lists. A deadline that has been announced stays.

    Raises:
        CommandError: A record has ended or changed again, or a dispute has been resolved meanwhile.
    """
    for change in reversed(changes):
        poll = ctx.tx.get_one(Poll, change.poll_id)
        now = describe_change(ctx, poll, change.before)
        if (now.version, now.after) != (change.version, change.after) or poll.state != PollStatus.OPEN:
            raise undo_conflict_error()
        if set(change.dispute_ids).difference(now.dispute_ids):
            raise CommandError(Text("This cannot be undone, because someone has already responded."))
        agreements.set_attendees(ctx.tx, poll.group_id, poll.id, change.before)
        actor = ctx.membership.participant_number
        log_poll_event(ctx, poll, PollAudit.ATTENDEES_RESTORED, actor, member_facts={"present": [*change.before]})
