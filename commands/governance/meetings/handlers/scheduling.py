"""Plans meetings, changes and cancels them. After each of a series, the next one is planned."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any, Final

from bot.blocks import Button, Paragraph
from bot.dates.timezones import get_timezone
from bot.errors import CommandError, FormRequired, invalid_argument, require_change
from bot.framework.buttons import undo_expired_error
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.events import ChannelAdded, PollEnded, PollEnding
from bot.framework.signature import INEXACT
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import Code, Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Form, Reply
from bot.rendering.delivery_log import render_no_email
from commands.governance.meetings.commands import ADVANCE_JOB, USUAL, Answer, Cancel, Edit, ScheduleMeeting
from commands.governance.meetings.handlers.time_poll import (
    ask_members,
    check_link,
    must_have_hour,
    times_to_choose,
    title_of,
)
from commands.governance.meetings.handlers.web_pages import with_clock
from commands.governance.meetings.notifications import (
    WHICH_HOUR,
    post_event,
    set_reminders,
    tell_change,
    tell_channel,
)
from commands.governance.meetings.permissions import may_change, may_edit
from commands.governance.meetings.rules.timing import AHEAD, next_step, next_time
from commands.governance.meetings.views import cards
from commands.polls.api import opening
from storage import audit
from storage.account import change_notices, notifications
from storage.db.short_ids import next_number
from storage.engine import outbox
from storage.groups import groups
from storage.meetings import meetings
from storage.meetings.meetings import Meeting, MeetingSnapshot, MeetingStatus
from storage.members import people
from storage.session import UnitOfWork

MOST: Final = 20
"""Meetings that are planned at the same time."""


def plan(ctx: CommandContext[UnitOfWork], command: ScheduleMeeting) -> Reply:
    tx, group = ctx.tx, ctx.group
    check_link(command.link)
    command = replace(command, lasts=max(each.minutes or 0 for each in command.when) or command.lasts)
    if len(command.when) > 1 and len(times := times_to_choose(ctx, command.when)) > 1:
        return ask_members(ctx, command, times)
    schedule = command.when[-1]  # `14:00 UTC / 9am EST` is one time.
    must_have_hour(ctx, schedule)
    ahead = meetings.list_upcoming(tx, group.id, MOST)
    if len(ahead) >= MOST:
        raise CommandError(Text("{n} meetings are planned. Cancel one first.", n=MOST))
    if any((each.starts_at, each.about) == (schedule.due, command.about_) for each in ahead):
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
    unreached = notifications.list_unreachable_names(
        ctx.tx, group.id, bool(groups.list_channel_addresses(ctx.tx, group.id))
    )
    planned = cards.planned(meeting, group.name, _at_the_same_time(ahead, meeting))
    return Reply((*planned, *render_no_email(unreached)))


def _at_the_same_time(ahead: Sequence[Meeting], meeting: Meeting) -> Meeting | None:
    """Another meeting that nobody can come to who is at this one."""
    others = (each for each in ahead if each.id != meeting.id)
    return next(
        (each for each in others if each.starts_at < meeting.ends_at and meeting.starts_at < each.ends_at),
        None,
    )


def poll_ended(ctx: CommandContext[UnitOfWork], event: PollEnded) -> None:
    """A poll found the time of a meeting: it is planned at once, and who ticked that time can come."""
    found = opening.found_time(ctx.tx, event.key) if event.ending is not PollEnding.WITHDRAWN else None
    if found is None or found.at <= ctx.now:
        return
    if found.is_day:
        for home in groups.list_channel_addresses(ctx.tx, event.group_id):
            outbox.enqueue_message(ctx.tx, WHICH_HOUR, f"{event.group_id}/{event.key}", home, ctx.now)
        return
    search = meetings.time_search(ctx.tx, event.key)
    meeting = _add(
        ctx,
        event.group_id,
        starts_at=found.at,
        about=search.about if search else title_of(found.question),
        link=search.link if search else "",
        lasts=search.lasts if search else USUAL,
        rhythm="",
        anchor=found.at,
        opened_by=found.opener,
    )
    for participant in found.people:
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
    """The channel has its agenda a week before, or at once. Sets the timer for what comes next."""
    if not meeting.is_posted and meeting.starts_at - AHEAD <= ctx.now:
        for home in groups.list_channel_addresses(ctx.tx, meeting.group_id):
            outbox.enqueue_card(ctx.tx, meetings.CARD, meeting.key, home, ctx.now)
        meeting.is_posted = True
        meetings.mark_changed(ctx.tx, meeting, ctx.now)
    return set_timer(ctx, meeting)


def set_timer(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> Meeting:
    set_reminders(ctx, meeting)
    outbox.cancel_jobs(ctx.tx, ADVANCE_JOB, meeting.key)
    if (at := next_step(meeting)) is not None:
        outbox.schedule_job(ctx.tx, ADVANCE_JOB, meeting.key, at)
    return meeting


def plan_next(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> Meeting | None:
    """The next one of its series."""
    zone = people.get_group(ctx.tx, meeting.group_id).zone
    starts_at = next_time(meeting, zone, ctx.now)
    if starts_at is None:
        return None
    for known in meetings.list_upcoming(ctx.tx, meeting.group_id, MOST):
        if (known.starts_at, known.about) == (starts_at, meeting.about):
            return known  # The meeting before it went on after its end.
    same = meeting.model_dump(include={"about", "link", "lasts", "rhythm", "anchor", "opened_by"})
    return _add(ctx, meeting.group_id, starts_at=starts_at, **same)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Shows what the meeting is like now."""
    meeting: Meeting | None = known.get("meeting")
    if meeting is None:
        return form
    starts = meeting.starts_at.astimezone(get_timezone(ctx.locale.zone))
    now = {"when": f"{starts:%Y-%m-%d %H:%M}", "about": meeting.about, "link": meeting.link}
    return with_clock(ctx, form.filled({**now, "lasts": str(meeting.lasts)}))


def edit(ctx: CommandContext[UnitOfWork], command: Edit) -> Reply:
    meeting = command.meeting
    may_edit(ctx, meeting)
    check_link(command.link)
    before, after = MeetingSnapshot.model_validate(meeting), MeetingSnapshot.model_validate(meeting)
    after.about = command.about_ or meeting.about
    after.link = command.link or meeting.link
    after.lasts = command.lasts or meeting.lasts
    asked, answers = 0, meetings.answers(ctx.tx, meeting.id)
    if schedule := command.when:
        must_have_hour(ctx, schedule)
        after.starts_at, after.lasts = schedule.due, schedule.minutes or after.lasts
        if meeting.state == MeetingStatus.RUNNING and schedule.due != meeting.starts_at:
            text = Text(
                "This meeting has begun, so it cannot be moved. You can end it, and plan another one."
            )
            raise CommandError(text, buttons=(cards.details(meeting), cards.plan_again(meeting)))
        if schedule.due != meeting.starts_at:
            asked = tell_change(ctx, meeting, schedule.due)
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
    beside = _at_the_same_time(meetings.list_upcoming(ctx.tx, ctx.group.id, MOST), meeting)
    undo = _undo(ctx, Edit, before, meeting, answers if meeting.starts_at != before.starts_at else None)
    return Reply(cards.edited(before, meeting, ctx.group.name, command.reason, asked, beside, undo))


def _undo(
    ctx: CommandContext[UnitOfWork],
    command: type[Command],
    before: MeetingSnapshot,
    now: Meeting,
    answers: Sequence[tuple[int, str]] | None,
    following: Meeting | None = None,
) -> tuple[Button, ...]:
    """`answers`: who could come, if they are asked again. `following` was planned in its place."""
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
    """**Undo**: it is as it was before it was edited or cancelled, and all answers hold again."""
    tx, meeting = ctx.tx, meetings.find_anywhere(ctx.tx, before["meeting"])
    assert meeting is not None, "a meeting is never deleted"
    was, left = (MeetingSnapshot.model_validate(before[each]) for each in ("fields", "now"))
    if left != MeetingSnapshot.model_validate(meeting):
        raise undo_conflict_error()
    if was.state == MeetingStatus.PLANNED and was.starts_at <= ctx.now:
        raise undo_expired_error(Text("It would have begun by now."), cards.plan_again(meeting, was))
    others = (each for each in meetings.list_upcoming(tx, meeting.group_id, MOST) if each.id != meeting.id)
    if any((each.starts_at, each.about) == (was.starts_at, was.about) for each in others):
        raise undo_expired_error(Text("This meeting is planned already."))
    if (
        following := meetings.find_anywhere(tx, before["following"])
    ) and following.state == MeetingStatus.PLANNED:
        audit.log_event(ctx, "meeting.cancelled", following)
        following.state, following.is_posted = MeetingStatus.CANCELLED, False
        meetings.mark_changed(tx, following, ctx.now)
        set_timer(ctx, following)
    meeting.sqlmodel_update(was)
    meetings.mark_changed(tx, meeting, ctx.now)
    seq = audit.log_event(ctx, "meeting.as-before", meeting, _facts(meeting))
    if before["answers"] is not None:
        since = datetime.fromisoformat(before["at"])
        answered = (number for number, answer in meetings.answers(ctx.tx, meeting.id) if answer)
        heard = (
            *notifications.told_since(tx, meeting.group_id, meeting.key, since),
            *notifications.list_person_ids(tx, meeting.group_id, answered),
        )
        change_notices.add_change_notice(ctx, seq, meeting.about or meeting.short, heard)
        meetings.forget_presence(tx, meeting.id)
        for number, answer in before["answers"]:
            meetings.answer(tx, meeting, number, answer, None)
        tell_channel(ctx, meeting)
    return Reply((Paragraph(cards.meets(post_when_near(ctx, meeting), ctx.group.name)),))


def cancel_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Only one of a series has later ones."""
    meeting: Meeting | None = known.get("meeting")
    if meeting is None:
        return form
    fields = tuple(field for field in form.fields if meeting.rhythm or field.name == "reason")
    return replace(form, fields=fields, question=cards.ask_whether_cancelled(meeting, ctx.group.name))


def cancel(ctx: CommandContext[UnitOfWork], command: Cancel) -> Reply:
    """Its topics wait for the next meeting. After **Undo** the card goes. A typed line without a reason asks first."""
    may_change(ctx, command.meeting)
    if ctx.is_typed and not (command.reason or command.series or command.sure):
        raise FormRequired(Cancel.path, {INEXACT: "yes"})
    meeting = command.meeting
    before, answers = MeetingSnapshot.model_validate(meeting), meetings.answers(ctx.tx, meeting.id)
    if ctx.is_undo:
        meeting.is_posted = False
    else:
        tell_change(ctx, meeting)
    meeting.state = MeetingStatus.CANCELLED
    meetings.mark_changed(ctx.tx, meeting, ctx.now)
    audit.log_event(ctx, "meeting.cancelled", meeting, reason=command.reason)
    set_timer(ctx, meeting)
    upcoming = None if command.series else plan_next(ctx, meeting)
    undo = _undo(ctx, Cancel, before, meeting, answers, upcoming)
    return Reply(cards.cancelled(meeting, ctx.group.name, upcoming, command.reason, undo))


def channel_added(ctx: CommandContext[UnitOfWork], event: ChannelAdded) -> None:
    """A new channel has the agenda, too."""
    for meeting in meetings.list_upcoming(ctx.tx, ctx.group.id, MOST):
        if meeting.is_posted:
            outbox.enqueue_card(ctx.tx, meetings.CARD, meeting.key, event.channel, ctx.now)
