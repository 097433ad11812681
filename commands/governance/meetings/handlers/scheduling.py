"""Scheduling, editing and cancelling meetings, and continuing a recurring series."""

from __future__ import annotations
from collections.abc import Mapping
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any
from typing import Final
from bot.blocks import Button
from bot.blocks import Paragraph
from bot.dates.timezones import get_timezone
from bot.errors import CommandError
from bot.errors import FormRequired
from bot.errors import invalid_argument
from bot.errors import require_change
from bot.framework.buttons import undo_expired_error
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.events import ChannelAdded
from bot.framework.events import PollEnded
from bot.framework.events import PollEnding
from bot.framework.signature import INEXACT
from bot.framework.undo import make_undo_buttons
from bot.framework.undo import undo_conflict_error
from bot.i18n import Code
from bot.i18n import Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Form
from bot.models.interactions import Reply
from bot.rendering.delivery_log import render_no_email
from commands.governance.meetings.commands import ADVANCE_JOB
from commands.governance.meetings.commands import USUAL
from commands.governance.meetings.commands import Answer
from commands.governance.meetings.commands import Cancel
from commands.governance.meetings.commands import Edit
from commands.governance.meetings.commands import ScheduleMeeting
from commands.governance.meetings.handlers.time_poll import ask_members
from commands.governance.meetings.handlers.time_poll import check_link
from commands.governance.meetings.handlers.time_poll import must_have_hour
from commands.governance.meetings.handlers.time_poll import times_to_choose
from commands.governance.meetings.handlers.time_poll import title_of
from commands.governance.meetings.handlers.web_pages import with_clock
from commands.governance.meetings.rules.timing import AHEAD
from commands.governance.meetings.rules.timing import next_step
from commands.governance.meetings.rules.timing import next_time
from commands.governance.meetings.views import cards
from commands.polls.api import opening
from storage import audit
from storage.account import change_notices
from storage.account import notifications
from storage.db.short_ids import next_number
from storage.engine import outbox
from storage.groups import groups
from storage.meetings import meetings
from storage.meetings.meetings import Meeting
from storage.meetings.meetings import MeetingSnapshot
from storage.meetings.meetings import MeetingStatus
from storage.members import people
from storage.session import UnitOfWork
from commands.governance.meetings.notifications import WHICH_HOUR
from commands.governance.meetings.notifications import post_event
from commands.governance.meetings.notifications import set_reminders
from commands.governance.meetings.notifications import tell_change
from commands.governance.meetings.notifications import tell_channel
from commands.governance.meetings.permissions import may_change
from commands.governance.meetings.permissions import may_edit

MOST: Final = 20
"""The number of meetings that a group can have planned at once."""


def plan(ctx: CommandContext[UnitOfWork], command: ScheduleMeeting) -> Reply:
    """Schedule a meeting, or open a scheduling poll if several times are given."""
    tx, group = ctx.tx, ctx.group
    check_link(command.link)
    command = replace(command, lasts=max(option.minutes or 0 for option in command.when) or command.lasts)
    if len(command.when) > 1 and len(times := times_to_choose(ctx, command.when)) > 1:
        return ask_members(ctx, command, times)
    schedule = command.when[-1]  # `14:00 UTC / 9am EST` is one time.
    must_have_hour(ctx, schedule)
    upcoming = meetings.list_upcoming(tx, group.id, MOST)
    if len(upcoming) >= MOST:
        raise CommandError(Text("{n} meetings are planned. Cancel one first.", n=MOST))
    if any((other.starts_at, other.about) == (schedule.due, command.about_) for other in upcoming):
        raise invalid_argument("when", Text("This meeting is planned already."))
    meeting = _add(
        ctx,
        group.id,
        starts_at=schedule.due,
        about=command.about_,
        link=command.link,
        lasts=command.lasts,
        rhythm=schedule.rhythm.rule if schedule.rhythm else "",
        anchor=schedule.due,
        opened_by=ctx.membership.number,
    )
    unreachable = notifications.list_unreachable_names(
        ctx.tx, group.id, bool(groups.list_channel_addresses(ctx.tx, group.id))
    )
    confirmation = cards.planned(meeting, group.name, _at_the_same_time(upcoming, meeting))
    return Reply((*confirmation, *render_no_email(unreachable)))


def _at_the_same_time(ahead: Sequence[Meeting], meeting: Meeting) -> Meeting | None:
    others = (other for other in ahead if other.id != meeting.id)
    return next(
        (
            other
            for other in others
            if other.starts_at < meeting.ends_at and meeting.starts_at < other.ends_at
        ),
        None,
    )


def poll_ended(ctx: CommandContext[UnitOfWork], event: PollEnded) -> None:
    """Schedule a meeting at the time that a poll has chosen, with those who voted for it attending.

    If the poll chose only a day, ask for the time instead.
    """
    result = opening.found_time(ctx.tx, event.key) if event.ending is not PollEnding.WITHDRAWN else None
    if result is None or result.at <= ctx.now:
        return
    if result.is_day:
        for channel in groups.list_channel_addresses(ctx.tx, event.group_id):
            outbox.enqueue_message(ctx.tx, WHICH_HOUR, f"{event.group_id}/{event.key}", channel, ctx.now)
        return
    scheduling_poll = meetings.time_search(ctx.tx, event.key)
    meeting = _add(
        ctx,
        event.group_id,
        starts_at=result.at,
        about=scheduling_poll.about if scheduling_poll else title_of(result.question),
        link=scheduling_poll.link if scheduling_poll else "",
        lasts=scheduling_poll.lasts if scheduling_poll else USUAL,
        rhythm="",
        anchor=result.at,
        opened_by=result.opener,
    )
    for participant in result.people:
        meetings.answer(ctx.tx, meeting, participant, Answer.CAN, None)


def _add(
    ctx: CommandContext[UnitOfWork],
    group_id: int,
    *,
    starts_at: datetime,
    about: str,
    link: str,
    lasts: int,
    rhythm: str,
    anchor: datetime,
    opened_by: int,
) -> Meeting:
    meeting = Meeting(
        key=ctx.generate_key(),
        group_id=group_id,
        number=next_number(ctx.tx, group_id, "meeting"),
        about=about,
        link=link,
        starts_at=starts_at,
        lasts=lasts,
        rhythm=rhythm,
        anchor=anchor,
        opened_by=opened_by,
        planned_at=ctx.now,
        changed_at=ctx.now,
    )
    ctx.tx.save(meeting)
    audit.log_event(ctx, "meeting.planned", meeting, _facts(meeting))
    post_event(ctx, meeting)
    return post_when_near(ctx, meeting)


def _facts(meeting: Meeting) -> dict[str, AuditValue]:
    return {
        "starts": audit_chain.format_timestamp(meeting.starts_at),
        "minutes": meeting.lasts,
        "about": meeting.about,
    }


def post_when_near(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> Meeting:
    """Post the meeting's card if it starts within a week, schedule its jobs, and return it."""
    if not meeting.is_posted and meeting.starts_at - AHEAD <= ctx.now:
        for channel in groups.list_channel_addresses(ctx.tx, meeting.group_id):
            outbox.enqueue_card(ctx.tx, meetings.CARD, meeting.key, channel, ctx.now)
        meeting.is_posted = True
        meetings.mark_changed(ctx.tx, meeting, ctx.now)
    return set_timer(ctx, meeting)


def set_timer(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> Meeting:
    """Replace the jobs for a meeting's reminders and next automatic step, and return the meeting."""
    set_reminders(ctx, meeting)
    outbox.cancel_jobs(ctx.tx, ADVANCE_JOB, meeting.key)
    if (due_at := next_step(meeting)) is not None:
        outbox.schedule_job(ctx.tx, ADVANCE_JOB, meeting.key, due_at)
    return meeting


def plan_next(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> Meeting | None:
    """Schedule and return the next meeting of a series, or None if there is no further one."""
    timezone = people.get_group(ctx.tx, meeting.group_id).zone
    starts_at = next_time(meeting, timezone, ctx.now)
    if starts_at is None:
        return None
    for existing in meetings.list_upcoming(ctx.tx, meeting.group_id, MOST):
        if (existing.starts_at, existing.about) == (starts_at, meeting.about):
            return existing  # The previous meeting was adjourned before, and then resumed.
    return _add(
        ctx,
        meeting.group_id,
        starts_at=starts_at,
        about=meeting.about,
        link=meeting.link,
        lasts=meeting.lasts,
        rhythm=meeting.rhythm,
        anchor=meeting.anchor,
        opened_by=meeting.opened_by,
    )


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the edit form with the meeting's current time, title, link and duration."""
    meeting: Meeting | None = known.get("meeting")
    if meeting is None:
        return form
    starts = meeting.starts_at.astimezone(get_timezone(ctx.locale.zone))
    values = {"when": f"{starts:%Y-%m-%d %H:%M}", "about": meeting.about, "link": meeting.link}
    return with_clock(ctx, form.filled({**values, "lasts": str(meeting.lasts)}))


def edit(ctx: CommandContext[UnitOfWork], command: Edit) -> Reply:
    """Change a meeting's time, title, link or duration. A new time asks members to respond again."""
    meeting = command.meeting
    may_edit(ctx, meeting)
    check_link(command.link)
    before, after = MeetingSnapshot.model_validate(meeting), MeetingSnapshot.model_validate(meeting)
    after.about = command.about_ or meeting.about
    after.link = command.link or meeting.link
    after.lasts = command.lasts or meeting.lasts
    notified_count, rsvps = 0, meetings.answers(ctx.tx, meeting.id)
    if schedule := command.when:
        must_have_hour(ctx, schedule)
        after.starts_at, after.lasts = schedule.due, schedule.minutes or after.lasts
        if meeting.state == MeetingStatus.RUNNING and schedule.due != meeting.starts_at:
            text = Text(
                "This meeting has begun, so it cannot be moved. You can end it, and plan another one."
            )
            raise CommandError(text, buttons=(cards.details(meeting), cards.plan_again(meeting)))
        if schedule.due != meeting.starts_at:
            notified_count = tell_change(ctx, meeting, schedule.due)
        if schedule.rhythm is not None:
            after.rhythm, after.anchor = schedule.rhythm.rule, schedule.due
    elif not (command.about_ or command.link or command.lasts):
        raise invalid_argument(
            "when", Text("Say what changes, such as {example}.", example=Code(Text("friday 15:00")))
        )
    require_change(before, after)
    meeting.sqlmodel_update(after)
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    audit.log_event(ctx, "meeting.edited", meeting, _facts(meeting), reason=command.reason)
    post_when_near(ctx, meeting)
    overlap = _at_the_same_time(meetings.list_upcoming(ctx.tx, ctx.group.id, MOST), meeting)
    undo = _undo(ctx, Edit, before, meeting, rsvps if meeting.starts_at != before.starts_at else None)
    return Reply(cards.edited(before, meeting, ctx.group.name, command.reason, notified_count, overlap, undo))


def _undo(
    ctx: CommandContext[UnitOfWork],
    command: type[Command],
    before: MeetingSnapshot,
    now: Meeting,
    answers: Sequence[tuple[int, str]] | None,
    following: Meeting | None = None,
) -> tuple[Button, ...]:
    """Make the Undo button for an edit or cancellation.

    `rsvps` are the responses that the change cleared, and `next_meeting` is the one that it scheduled.
    """
    changed = {"meeting": now.key, "now": MeetingSnapshot.model_validate(now).model_dump(), "at": ctx.now}
    is_new = following is not None and following.planned_at == ctx.now
    return make_undo_buttons(
        ctx,
        command,
        **changed,
        fields=before.model_dump(),
        answers=answers,
        following=following.key if following and is_new else "",
    )


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Restore a meeting and its RSVPs to their state before an edit or cancellation.

    Raises:
        CommandError: It has changed again, its original start has passed, or it has been scheduled anew.
    """
    tx, meeting = ctx.tx, meetings.find_anywhere(ctx.tx, before["meeting"])
    assert meeting is not None, "a meeting is never deleted"
    original, expected = (MeetingSnapshot.model_validate(before[key]) for key in ("fields", "now"))
    if expected != MeetingSnapshot.model_validate(meeting):
        raise undo_conflict_error()
    if original.state == MeetingStatus.PLANNED and original.starts_at <= ctx.now:
        raise undo_expired_error(Text("It would have begun by now."), cards.plan_again(meeting, original))
    others = (other for other in meetings.list_upcoming(tx, meeting.group_id, MOST) if other.id != meeting.id)
    if any((other.starts_at, other.about) == (original.starts_at, original.about) for other in others):
        raise undo_expired_error(Text("This meeting is planned already."))
    if (
        next_meeting := meetings.find_anywhere(tx, before["following"])
    ) and next_meeting.state == MeetingStatus.PLANNED:
        audit.log_event(ctx, "meeting.cancelled", next_meeting)
        next_meeting.state, next_meeting.is_posted = MeetingStatus.CANCELLED, False
        meetings.mark_changed(tx, next_meeting, ctx.now)
        set_timer(ctx, next_meeting)
    meeting.sqlmodel_update(original)
    meetings.mark_changed(tx, meeting, ctx.now)
    seq = audit.log_event(ctx, "meeting.as-before", meeting, _facts(meeting))
    if before["answers"] is not None:
        since = datetime.fromisoformat(before["at"])
        answered = (participant for participant, response in meetings.answers(ctx.tx, meeting.id) if response)
        notified = (
            *notifications.told_since(tx, meeting.group_id, meeting.key, since),
            *notifications.list_person_ids(tx, meeting.group_id, answered),
        )
        change_notices.add_change_notice(ctx, seq, meeting.about or meeting.short, notified)
        meetings.forget_presence(tx, meeting.id)
        for participant, response in before["answers"]:
            meetings.answer(tx, meeting, participant, response, None)
        tell_channel(ctx, meeting)
    return Reply((Paragraph(cards.meets(post_when_near(ctx, meeting), ctx.group.name)),))


def cancel_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Name the meeting on the form, and offer to cancel later ones only if it recurs."""
    meeting: Meeting | None = known.get("meeting")
    if meeting is None:
        return form
    fields = tuple(field for field in form.fields if meeting.rhythm or field.name == "reason")
    return replace(form, fields=fields, question=cards.ask_whether_cancelled(meeting, ctx.group.name))


def cancel(ctx: CommandContext[UnitOfWork], command: Cancel) -> Reply:
    """Cancel a meeting, or its whole series. Its agenda items are carried over to the next meeting.

    A typed command without a reason asks for confirmation. If this undoes the scheduling, the card is deleted.
    """
    may_change(ctx, command.meeting)
    if ctx.is_typed and not (command.reason or command.series or command.sure):
        raise FormRequired(Cancel.path, {INEXACT: "yes"})
    meeting = command.meeting
    before, rsvps = MeetingSnapshot.model_validate(meeting), meetings.answers(ctx.tx, meeting.id)
    if ctx.is_undo:
        meeting.is_posted = False
    else:
        tell_change(ctx, meeting)
    meeting.state = MeetingStatus.CANCELLED
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    audit.log_event(ctx, "meeting.cancelled", meeting, reason=command.reason)
    set_timer(ctx, meeting)
    upcoming = None if command.series else plan_next(ctx, meeting)
    undo = _undo(ctx, Cancel, before, meeting, rsvps, upcoming)
    return Reply(cards.cancelled(meeting, ctx.group.name, upcoming, command.reason, undo))


def channel_added(ctx: CommandContext[UnitOfWork], event: ChannelAdded) -> None:
    """Post the cards of announced meetings in a channel that has been added to the group."""
    for meeting in meetings.list_upcoming(ctx.tx, ctx.group.id, MOST):
        if meeting.is_posted:
            outbox.enqueue_card(ctx.tx, meetings.CARD, meeting.key, event.channel, ctx.now)
