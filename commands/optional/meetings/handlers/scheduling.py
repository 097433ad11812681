"""Scheduling, editing and cancelling meetings, and continuing a recurring series."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any, Final

from bot.addresses import ChannelRef
from bot.blocks import Block, Button, Paragraph
from bot.contracts.interactions import Form, Reply
from bot.dates.series import (
    DayRange,
    Series,
)
from bot.dates.timezones import get_timezone
from bot.domain import audit_chain
from bot.domain.audit_chain import AuditValue
from bot.domain.delivery_log import MAX_REMINDER_LEAD_TIME, Speed
from bot.domain.members import GroupProfile
from bot.errors import CommandError, FormRequired, invalid_argument_error, require_change
from bot.framework.buttons import undo_expired_error
from bot.framework.commands import Command
from bot.framework.events import ChannelAdded, GroupHolidayChanged, MeetingDatesChanged, PollEnded, PollEndReason
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.router import CommandRouter
from bot.framework.series import add_series_subtitle, format_ended_by_holiday
from bot.framework.signature import NEEDS_REVIEW_FLAG
from bot.framework.summaries import GroupSeries
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Code, ShortDateTime, Text
from bot.ids import ParticipantNumber
from bot.parse.schedule import ParsedSchedule
from bot.parse.series import NO_DATE_LEFT_TEXT, edit_series, get_next_occurrence
from bot.rendering.reply_json import serialize_text
from commands.common.context import Context
from commands.common.delivery import forecast
from commands.optional.meetings.commands import (
    MEETING_STATUS_TRANSITION_JOB,
    CancelMeeting,
    EditMeeting,
    EditMeetingSeries,
    ScheduleMeeting,
)
from commands.optional.meetings.domain.timing import (
    ANNOUNCEMENT_LEAD_TIME,
    find_next_status_transition_time,
    find_occurrence,
)
from commands.optional.meetings.handlers.minutes import compile_minutes, has_proceedings
from commands.optional.meetings.handlers.show import show_next_meeting
from commands.optional.meetings.handlers.time_poll import (
    get_meeting_details,
    list_scheduling_poll_options,
    open_scheduling_poll,
    validate_meeting_link,
    validate_start_time,
)
from commands.optional.meetings.notifications import (
    ASK_START_TIME_MESSAGE_KIND,
    enqueue_platform_scheduled_event,
    find_permitted_event_address,
    notify_schedule_change,
    render_no_event_notice,
    repost_meeting_card_if_start_is_near,
    retract_announcement,
    schedule_reminders,
)
from commands.optional.meetings.permissions import (
    require_can_cancel,
    require_can_edit,
    require_can_edit_series,
)
from commands.optional.meetings.selectors import find_time_to_schedule
from commands.optional.meetings.views import cards
from commands.optional.meetings.views.minutes_text import make_read_minutes_button
from commands.polls.domain.events import TimeChoiceUndone
from storage import audit
from storage.account import change_notices, notifications
from storage.db.short_ids import allocate_number
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import agenda_items, meetings
from storage.optional.meetings.meetings import Meeting, MeetingSnapshot, MeetingStatus, RsvpResponse
from storage.session import UnitOfWork

router = CommandRouter(Meeting)


MAX_PLANNED_MEETINGS: Final = 20
"""The number of meetings that a group can have planned at once."""


@router.command(render_overview_without_arguments=show_next_meeting)
def schedule_meeting(ctx: Context, command: ScheduleMeeting) -> Reply:
    """Schedule a meeting, or open a scheduling poll if several times are given."""
    group = ctx.group
    validate_meeting_link(command.link)
    command = replace(
        command, duration=max(option.duration_minutes or 0 for option in command.when) or command.duration
    )
    if len(command.when) > 1 and len(times := list_scheduling_poll_options(ctx, command.when)) > 1:
        reply = open_scheduling_poll(ctx, command, times, find_permitted_event_address(ctx))
        return reply.followed_by(render_no_event_notice(ctx))
    schedule = _avoid_holiday(ctx, command.when[-1])  # `14:00 UTC / 9am EST` is one time.
    validate_start_time(ctx, schedule)
    upcoming = meetings.list_upcoming(ctx.tx, group.id, MAX_PLANNED_MEETINGS)
    if len(upcoming) >= MAX_PLANNED_MEETINGS:
        raise CommandError(
            Text(
                "This group has reached the limit of {n} scheduled meetings. Cancel one before scheduling another.",
                n=MAX_PLANNED_MEETINGS,
            )
        )
    if any((other.starts_at, other.title) == (schedule.due_at, command.about_) for other in upcoming):
        raise invalid_argument_error("when", Text("This meeting has already been scheduled."))
    meeting = _add_meeting(
        ctx,
        group.id,
        starts_at=schedule.due_at,
        title=command.about_,
        link=command.link,
        duration_minutes=command.duration,
        series=schedule.series,
        created_by=ctx.membership.participant_number,
        event_address=find_permitted_event_address(ctx),
    )
    ctx.emit_event(MeetingDatesChanged(meeting.group_id))
    confirmation = cards.render_scheduling_confirmation(meeting, group, _find_overlap(upcoming, meeting))
    return Reply(
        (*confirmation, *_render_planned_emails(ctx, meeting)),
        list_item=cards.render_list_item(meeting, group.name),
    ).followed_by(render_no_event_notice(ctx))


def _avoid_holiday(ctx: Context, schedule: ParsedSchedule) -> ParsedSchedule:
    if schedule.series is None:
        return schedule
    due_at = get_next_occurrence(schedule.series, ctx.now, ctx.group.timezone, ctx.group.holidays, field="when")
    return replace(schedule, due_at=due_at)


def _render_planned_emails(ctx: Context, meeting: Meeting) -> tuple[Block, ...]:
    """Say when the members without a chat hear of a new meeting."""
    person_ids = people.list_email_only_person_ids(ctx.tx, ctx.group.id)
    start = max(ctx.now, meeting.starts_at - MAX_REMINDER_LEAD_TIME)
    return forecast.make_forecast(ctx, person_ids, Speed.DAILY, deadline=meeting.starts_at, start=start).render()


def _find_overlap(upcoming: Sequence[Meeting], meeting: Meeting) -> Meeting | None:
    others = (other for other in upcoming if other.id != meeting.id)
    return next(
        (other for other in others if other.starts_at < meeting.ends_at and meeting.starts_at < other.ends_at),
        None,
    )


def schedule_meeting_from_poll_result(ctx: Context, event: PollEnded) -> None:
    """Schedule a meeting at the time that a poll has chosen, with those who voted for it attending.

    If the poll chose only a day, ask for the time instead. Do nothing if it was cancelled, or chose no time
    in the future. While the module is off, only a poll that `meeting schedule` opened leads to a meeting.
    """
    result = find_time_to_schedule(ctx.tx, event.poll_key) if event.end_reason is not PollEndReason.CANCELLED else None
    if result is None or result.time.starts_at <= ctx.now:
        return
    scheduling_poll = ctx.tx.get(meetings.SchedulingPoll, result.poll.id)
    if scheduling_poll is None and "meetings" not in ctx.tx.get_group(event.group_id).modules:
        return
    if result.time.is_all_day:
        for channel in groups.list_channel_addresses(ctx.tx, event.group_id):
            outbox.enqueue_message(
                ctx.tx, ASK_START_TIME_MESSAGE_KIND, f"{event.group_id}/{event.poll_key}", channel, ctx.now
            )
        return
    details = get_meeting_details(ctx.tx, result.poll, result.time)
    meeting = _add_meeting(
        ctx,
        event.group_id,
        starts_at=result.time.starts_at,
        title=details.title,
        link=details.link,
        duration_minutes=details.duration_minutes,
        series=None,
        created_by=result.poll.proposer_number,
        event_address=scheduling_poll.event_address if scheduling_poll else None,
    )
    ctx.emit_event(MeetingDatesChanged(meeting.group_id))
    for participant in result.available_participant_numbers:
        meetings.set_attendance(ctx.tx, meeting, participant, RsvpResponse.ATTENDING, None)


def cancel_meeting_of_reopened_poll(ctx: Context, event: TimeChoiceUndone) -> None:
    """Cancel the meeting that a poll's chosen time led to, and delete its card.

    Raises:
        CommandError: The meeting has begun or has been cancelled since.
    """
    meeting: Meeting = ctx.registry.entities["meeting"].get(ctx, event.meeting_short_id, is_key=False)
    if meeting.state != MeetingStatus.PLANNED:
        raise undo_conflict_error()
    retract_announcement(ctx, meeting)
    _save_cancellation(ctx, meeting)


def _add_meeting(
    ctx: Context,
    group_id: int,
    *,
    starts_at: datetime,
    title: str,
    link: str,
    duration_minutes: int,
    series: Series | None,
    created_by: ParticipantNumber,
    event_address: ChannelRef | None,
) -> Meeting:
    meeting = Meeting(
        key=ctx.generate_key(),
        group_id=group_id,
        number=allocate_number(ctx.tx, group_id, "meeting"),
        title=title,
        link=link,
        starts_at=starts_at,
        duration_minutes=duration_minutes,
        series=series,
        occurrence_at=starts_at,
        creator_number=created_by,
        event_address=event_address,
        planned_at=ctx.now,
        changed_at=ctx.now,
    )
    ctx.tx.save(meeting)
    audit.log_event(ctx, MeetingAudit.SCHEDULED, meeting, _make_audit_facts(meeting))
    enqueue_platform_scheduled_event(ctx, meeting)
    return announce_meeting_if_due(ctx, meeting)


def _make_audit_facts(meeting: Meeting) -> dict[str, AuditValue]:
    return {
        "starts": audit_chain.format_timestamp(meeting.starts_at),
        "minutes": meeting.duration_minutes,
        "about": meeting.title,
        **({"series": meeting.series.serialize()} if meeting.series else {}),
    }


def announce_meeting_if_due(ctx: Context, meeting: Meeting) -> Meeting:
    """Post the meeting's card if it starts within a week, schedule its jobs, and return it."""
    if not meeting.is_agenda_posted and meeting.starts_at - ANNOUNCEMENT_LEAD_TIME <= ctx.now:
        for channel in groups.list_channel_addresses(ctx.tx, meeting.group_id):
            outbox.enqueue_card(ctx.tx, meetings.MEETING_CARD_KIND, meeting.key, channel, ctx.now)
        meeting.is_agenda_posted = True
        meetings.mark_changed(ctx.tx, meeting, ctx.now)
    return schedule_meeting_jobs(ctx, meeting)


def schedule_meeting_jobs(ctx: Context, meeting: Meeting) -> Meeting:
    """Replace the jobs for a meeting's reminders and next automatic step, and return the meeting."""
    schedule_reminders(ctx, meeting)
    MEETING_STATUS_TRANSITION_JOB.cancel(ctx.tx, meeting)
    if (due_at := find_next_status_transition_time(meeting)) is not None:
        MEETING_STATUS_TRANSITION_JOB.schedule(ctx.tx, meeting, due_at)
    return meeting


def schedule_next_in_series(ctx: Context, meeting: Meeting) -> Meeting | None:
    """Schedule and return the next meeting of a series, or None if there is no further one.

    If that meeting is already scheduled, it is returned and nothing is added.
    """
    if meeting.series is None:
        return None
    timezone = people.get_group(ctx.tx, meeting.group_id).timezone
    return _continue_series(
        ctx, meeting, meeting.series, meeting.series.get_period_end(meeting.occurrence_at, timezone)
    )


def _continue_series(ctx: Context, meeting: Meeting, series: Series, after: datetime) -> Meeting | None:
    """Schedule a series' first future meeting after an instant, or record that only the holiday prevents that."""
    group = people.get_group(ctx.tx, meeting.group_id)
    after = max(after, ctx.now)
    starts_at = series.find_next(after, group.timezone, group.holidays)
    is_interrupted = starts_at is None and series.find_next(after, group.timezone, holidays=()) is not None
    meeting.resumes_after = after if is_interrupted else None
    if starts_at is None:
        return None
    day = series.get_day(meeting.occurrence_at, group.timezone)
    if ctx.now < meeting.occurrence_at <= after and day != series.get_day(starts_at, group.timezone):
        # It was cancelled or held early. A later edit of the series must not bring its date back.
        series = series.with_breaks([DayRange(day, day)], series.get_day(ctx.now, group.timezone))
    for existing in meetings.list_upcoming(ctx.tx, meeting.group_id, MAX_PLANNED_MEETINGS):
        if (existing.starts_at, existing.title) == (starts_at, meeting.title):
            return existing  # The previous meeting was adjourned before, and then resumed.
    ctx.emit_event(MeetingDatesChanged(meeting.group_id, is_routine=True))
    return _add_meeting(
        ctx,
        meeting.group_id,
        starts_at=starts_at,
        title=meeting.title,
        link=meeting.link,
        duration_minutes=meeting.duration_minutes,
        series=series,
        created_by=meeting.creator_number,
        event_address=meeting.event_address,
    )


def prefill_edit_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the edit form with the meeting's current time, title, link and duration."""
    meeting: Meeting | None = arguments.get("meeting")
    if meeting is None:
        return form
    starts = meeting.starts_at.astimezone(get_timezone(ctx.locale.timezone))
    values = {"when": f"{starts:%Y-%m-%d %H:%M}", "about": meeting.title, "link": meeting.link}
    return form.with_initial_values({**values, "duration": str(meeting.duration_minutes)})


def undo_meeting_change(ctx: Context, saved: MeetingChange) -> Reply:
    """Restore a meeting and its RSVPs to their state before an edit or cancellation.

    Raises:
        CommandError: It has changed again, its original start has passed, or it has been scheduled anew.
    """
    tx = ctx.tx
    meeting = meetings.find_by_key(tx, saved.meeting_key)
    assert meeting is not None, "a meeting is never deleted"
    original = saved.before
    if saved.after != MeetingSnapshot.model_validate(meeting):
        raise undo_conflict_error()
    if original.state == MeetingStatus.PLANNED and original.starts_at <= ctx.now:
        raise undo_expired_error(
            Text("This change cannot be undone, because the meeting’s original start time has passed."),
            cards.make_schedule_again_button(meeting, original),
        )
    others = (
        other for other in meetings.list_upcoming(tx, meeting.group_id, MAX_PLANNED_MEETINGS) if other.id != meeting.id
    )
    if any((other.starts_at, other.title) == (original.starts_at, original.title) for other in others):
        raise undo_expired_error(Text("This meeting has already been scheduled."))
    if (
        next_meeting := meetings.find_by_key(tx, saved.next_meeting_key)
    ) and next_meeting.state == MeetingStatus.PLANNED:
        audit.log_event(ctx, MeetingAudit.CANCELLED, next_meeting)
        next_meeting.state = MeetingStatus.CANCELLED
        next_meeting.is_agenda_posted = False
        meetings.mark_changed(tx, next_meeting, ctx.now)
        schedule_meeting_jobs(ctx, next_meeting)
    meeting.sqlmodel_update(dict(original))
    for item in agenda_items.list_for_meeting(tx, meeting.id):
        item.taken_up_at = item.taken_up_at or saved.taken_up_times.get(item.id)
    meetings.mark_changed(tx, meeting, ctx.now)
    ctx.emit_event(MeetingDatesChanged(meeting.group_id))
    seq = audit.log_event(ctx, MeetingAudit.SCHEDULE_RESTORED, meeting, _make_audit_facts(meeting))
    if saved.cleared_rsvps is not None:
        answered = (participant for participant, response in meetings.list_rsvps(tx, meeting.id) if response)
        notified = (
            *notifications.list_notified_person_ids(tx, meeting.group_id, meeting.key, saved.changed_at),
            *notifications.list_person_ids_for_participants(tx, meeting.group_id, answered),
        )
        title = meeting.title or meeting.short_id
        headline = Text(
            "“{title}” will take place as originally planned: {time}.",
            title=title,
            time=ShortDateTime(meeting.starts_at),
        )
        change_notices.add_change_notice(
            ctx,
            seq,
            title,
            notified,
            headline=serialize_text(headline),
            speed=Speed.AT_ONCE,
            deadline=min(meeting.starts_at, saved.after.starts_at),
        )
        meetings.delete_attendance(tx, meeting.id)
        for participant, response in saved.cleared_rsvps:
            meetings.set_attendance(tx, meeting, participant, response, None)
        repost_meeting_card_if_start_is_near(ctx, meeting)
    return Reply((Paragraph(cards.format_title_and_time(announce_meeting_if_due(ctx, meeting), ctx.group.name)),))


@router.command(guards={"meeting": require_can_edit}, customize_form=prefill_edit_form, undo=undo_meeting_change)
def edit_meeting(ctx: Context, command: EditMeeting) -> Reply:
    """Change a meeting's time, title, link or duration. A new time asks members to respond again."""
    meeting = command.meeting
    validate_meeting_link(command.link)
    after = MeetingSnapshot.model_validate(meeting)
    after.title = command.about_ or meeting.title
    after.link = command.link or meeting.link
    after.duration_minutes = command.duration or meeting.duration_minutes
    if command.when is not None:
        schedule = _avoid_holiday(ctx, command.when)
        validate_start_time(ctx, schedule)
        after.starts_at = schedule.due_at
        after.duration_minutes = schedule.duration_minutes or after.duration_minutes
        if meeting.state == MeetingStatus.RUNNING and schedule.due_at != meeting.starts_at:
            text = Text(
                "This meeting has already started, so it cannot be rescheduled. You can adjourn it and"
                " schedule a new one."
            )
            raise CommandError(
                text, buttons=(cards.make_details_button(meeting), cards.make_schedule_again_button(meeting))
            )
        if schedule.series is not None:
            after.series = schedule.series
            after.occurrence_at = schedule.due_at
    elif not (command.about_ or command.link or command.duration):
        raise invalid_argument_error(
            "when",
            Text("Enter what you want to change, for example {example}.", example=Code(Text("friday 15:00"))),
        )
    return _apply_edit(ctx, meeting, after, command.reason)


def customize_series_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Show the meeting's current series above the form."""
    meeting: Meeting | None = arguments.get("meeting")
    if meeting is None or meeting.series is None:
        return form
    return add_series_subtitle(form, meeting.series, ctx.now, ctx.group.timezone)


@router.command(guards={"meeting": require_can_edit_series}, customize_form=customize_series_form)
def edit_meeting_series(ctx: Context, command: EditMeetingSeries) -> Reply:
    """Edit a meeting's series. The meeting moves, with its agenda, only if the edit changes the next occurrence.

    Raises:
        CommandError: The caller may not edit it, or the series would be invalid, hourly or without a future date.
    """
    meeting = command.meeting
    series = require_can_edit_series(ctx, meeting)
    if ctx.is_typed_command and not command.edited_series_fields:
        raise FormRequired(EditMeetingSeries.path, {"meeting": ENTITY_KEY_PREFIX + meeting.key})
    series = edit_series(ctx, series, command, ctx.group.timezone)
    require_change(meeting.series, series)
    if series.is_hourly:
        raise invalid_argument_error("every", Text("A meeting cannot repeat more than once a day."))
    after = _fit_to_series(ctx, meeting, series)
    if after is None:
        raise invalid_argument_error(command.edited_series_fields[0], NO_DATE_LEFT_TEXT)
    return _apply_edit(ctx, meeting, after)


def reschedule_for_holiday(ctx: Context, event: GroupHolidayChanged) -> Text | None:
    """Move recurring meetings out of the group's holiday, or back. Cancel and name those with no date left."""
    for meeting in meetings.list_interrupted(ctx.tx, ctx.group.id):
        if meeting.series and meeting.resumes_after:
            _continue_series(ctx, meeting, meeting.series, meeting.resumes_after)
    cancelled = []
    for meeting in meetings.list_upcoming(ctx.tx, ctx.group.id, MAX_PLANNED_MEETINGS):
        if meeting.series is None:
            continue
        after = _fit_to_series(ctx, meeting, meeting.series)
        if after is None:
            notify_schedule_change(ctx, meeting)
            _save_cancellation(ctx, meeting)
            meeting.resumes_after = ctx.now
            cancelled.append(meeting.short_id)
        elif after.occurrence_at != meeting.occurrence_at:
            _save_edit(ctx, meeting, after)
    return format_ended_by_holiday(cancelled)


def _fit_to_series(ctx: Context, meeting: Meeting, series: Series) -> MeetingSnapshot | None:
    """Return the values that a meeting has in a series, or None if no date is left for it."""
    after = MeetingSnapshot.model_validate(meeting, update={"series": series})
    if meeting.state == MeetingStatus.RUNNING:
        return after
    occurrence_at = find_occurrence(meeting, series, ctx.group, ctx.now)
    if occurrence_at is None:
        return None
    if occurrence_at != meeting.occurrence_at:
        after.occurrence_at = occurrence_at
        after.starts_at = occurrence_at
    return after


def _apply_edit(ctx: Context, meeting: Meeting, after: MeetingSnapshot, reason: str = "") -> Reply:
    before = MeetingSnapshot.model_validate(meeting)
    require_change(before, after)
    rsvps = meetings.list_rsvps(ctx.tx, meeting.id) if after.starts_at != before.starts_at else None
    notified_count = _save_edit(ctx, meeting, after, reason)
    overlap = _find_overlap(meetings.list_upcoming(ctx.tx, ctx.group.id, MAX_PLANNED_MEETINGS), meeting)
    undo = _make_undo_buttons(ctx, EditMeeting, before, meeting, rsvps)
    blocks = cards.render_edit_confirmation(before, meeting, ctx.group, reason, notified_count, overlap, undo)
    if notified_count:
        blocks += _render_change_forecast(ctx, meeting, min(before.starts_at, meeting.starts_at))
    return Reply(blocks)


def _render_change_forecast(ctx: Context, meeting: Meeting, deadline: datetime) -> tuple[Block, ...]:
    """Say when those who expect a meeting hear that it has moved or is cancelled."""
    person_ids = meetings.list_person_ids_with_blank_rsvp(ctx.tx, meeting.group_id, meeting.id)
    return forecast.make_forecast(ctx, person_ids, Speed.AT_ONCE, deadline=deadline).render()


def _save_edit(ctx: Context, meeting: Meeting, after: MeetingSnapshot, reason: str = "") -> int:
    """Store and log new values, and return how many people are asked to respond again."""
    is_moved = after.starts_at != meeting.starts_at
    notified_count = notify_schedule_change(ctx, meeting, after.starts_at) if is_moved else 0
    if is_moved or after.series != meeting.series:
        ctx.emit_event(MeetingDatesChanged(meeting.group_id))
    meeting.sqlmodel_update(dict(after))
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    audit.log_event(ctx, MeetingAudit.EDITED, meeting, _make_audit_facts(meeting), reason=reason)
    announce_meeting_if_due(ctx, meeting)
    return notified_count


@frozen
class MeetingChange:
    """What Undo needs to reverse an edit or a cancellation."""

    meeting_key: str
    before: MeetingSnapshot
    after: MeetingSnapshot
    changed_at: datetime
    cleared_rsvps: Sequence[tuple[ParticipantNumber, RsvpResponse | None]] | None
    next_meeting_key: str
    """The meeting that the change scheduled, or ""."""
    taken_up_times: dict[int, datetime]
    """When each agenda item had been taken up, by id."""


def _make_undo_buttons(
    ctx: Context,
    command: type[Command],
    before: MeetingSnapshot,
    meeting: Meeting,
    rsvps: Sequence[tuple[ParticipantNumber, RsvpResponse | None]] | None,
    next_meeting: Meeting | None = None,
) -> tuple[Button, ...]:
    """Make the Undo button for an edit or cancellation.

    `rsvps` are the responses that the change cleared, and `next_meeting` is the one that it scheduled.
    """
    items = agenda_items.list_for_meeting(ctx.tx, meeting.id) if meeting.began_at else []
    is_new = next_meeting is not None and next_meeting.planned_at == ctx.now
    return make_undo_buttons(
        ctx,
        command,
        MeetingChange(
            meeting_key=meeting.key,
            before=before,
            after=MeetingSnapshot.model_validate(meeting),
            changed_at=ctx.now,
            cleared_rsvps=rsvps,
            next_meeting_key=next_meeting.key if next_meeting and is_new else "",
            taken_up_times={item.id: item.taken_up_at for item in items if item.taken_up_at},
        ),
    )


def customize_cancel_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Name the meeting on the form, and offer to cancel later ones only if it recurs."""
    meeting: Meeting | None = arguments.get("meeting")
    if meeting is None:
        return form
    has_later = meeting.series is not None and meeting.state != MeetingStatus.ENDED
    fields = tuple(field for field in form.fields if has_later or field.name == "reason")
    return replace(form, fields=fields, subtitle=cards.format_cancel_question(meeting, ctx.group.name))


@router.command(
    guards={"meeting": require_can_cancel},
    customize_form=customize_cancel_form,
    undo=undo_meeting_change,
)
def cancel_meeting(ctx: Context, command: CancelMeeting) -> Reply:
    """Cancel a meeting, or its whole series. Its agenda items are carried over to the next meeting.

    A typed command without a reason asks for confirmation. If this undoes the scheduling, the card is deleted.
    """
    if ctx.is_typed_command and not (command.reason or command.series or command.confirmed):
        raise FormRequired(CancelMeeting.path, {NEEDS_REVIEW_FLAG: "yes"})
    meeting = command.meeting
    if meeting.state != MeetingStatus.PLANNED:
        return _cancel_afterwards(ctx, command)
    before = MeetingSnapshot.model_validate(meeting)
    rsvps = meetings.list_rsvps(ctx.tx, meeting.id)
    if ctx.is_undo:
        retract_announcement(ctx, meeting)
    else:
        notify_schedule_change(ctx, meeting)
    _save_cancellation(ctx, meeting, command.reason)
    upcoming = None if command.series else schedule_next_in_series(ctx, meeting)
    undo = _make_undo_buttons(ctx, CancelMeeting, before, meeting, rsvps, upcoming)
    blocks = cards.render_cancellation_confirmation(meeting, ctx.group.name, upcoming, command.reason, undo)
    return Reply.from_parts(*blocks, *_render_change_forecast(ctx, meeting, meeting.starts_at))


def _cancel_afterwards(ctx: Context, command: CancelMeeting) -> Reply:
    """Record that a meeting whose time has come was not held. Its card changes, and nobody is notified.

    Raises:
        CommandError: Its minutes show that it was held, or its series is to be cancelled but has moved on.
    """
    meeting = command.meeting
    if has_proceedings(ctx.tx, compile_minutes(ctx.registry, ctx.tx, meeting)):
        text = Text("This meeting cannot be cancelled, because its minutes are approved or record what was done in it.")
        raise CommandError(text, buttons=(make_read_minutes_button(meeting),))
    has_ended = meeting.state == MeetingStatus.ENDED
    if has_ended and command.series and meeting.series:
        text = Text("This meeting has ended. To cancel the whole series, choose its next meeting.")
        raise CommandError(text, buttons=(cards.make_meeting_list_button(meeting),))
    before = MeetingSnapshot.model_validate(meeting)
    _save_cancellation(ctx, meeting, command.reason)
    upcoming = None if has_ended or command.series else schedule_next_in_series(ctx, meeting)
    undo = _make_undo_buttons(ctx, CancelMeeting, before, meeting, None, upcoming)
    for item in agenda_items.list_for_meeting(ctx.tx, meeting.id):
        item.taken_up_at = None
    return Reply(cards.render_cancellation_confirmation(meeting, ctx.group.name, upcoming, command.reason, undo))


def _save_cancellation(ctx: Context, meeting: Meeting, reason: str = "") -> None:
    if meeting.state != MeetingStatus.ENDED:
        meeting.resumes_after = None
    meeting.state = MeetingStatus.CANCELLED
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    audit.log_event(ctx, MeetingAudit.CANCELLED, meeting, reason=reason)
    ctx.emit_event(MeetingDatesChanged(meeting.group_id))
    schedule_meeting_jobs(ctx, meeting)


def post_cards_to_new_channel(ctx: Context, event: ChannelAdded) -> None:
    """Post the cards of announced meetings in a channel that has been added to the group."""
    for meeting in meetings.list_upcoming(ctx.tx, ctx.group.id, MAX_PLANNED_MEETINGS):
        if meeting.is_agenda_posted:
            outbox.enqueue_card(ctx.tx, meetings.MEETING_CARD_KIND, meeting.key, event.channel_address, ctx.now)


def list_group_series(tx: UnitOfWork, group: GroupProfile) -> Iterator[GroupSeries]:
    """Yield the recurring meetings."""
    for meeting in meetings.list_upcoming(tx, group.id, MAX_PLANNED_MEETINGS) + meetings.list_interrupted(tx, group.id):
        if meeting.series:
            label = Text("Meeting {id}", id=meeting.short_id)
            yield GroupSeries(label=label, title=meeting.title, series=meeting.series, timezone=group.timezone)
