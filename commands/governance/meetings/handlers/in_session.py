"""The meeting that runs: which one it is, at which topic, who speaks, and who may lead it."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Final

from bot.blocks import Block, make_button
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.i18n import Text, join_and
from bot.models.members import Group, Role
from bot.rendering.phrases import name_or_erased
from commands.governance.meetings.handlers import agenda
from commands.governance.meetings.handlers.minutes import OVER, turn_of
from commands.governance.meetings.rules.speaking_order import floor_of
from commands.governance.meetings.rules.timing import GRACE
from commands.governance.meetings.views import minutes_text
from commands.governance.meetings.views.in_session import Running
from storage import audit
from storage.groups import groups
from storage.meetings import agenda_items, meetings, speakers
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.members import memberships
from storage.rotation.turns import Assignee, AssigneeStatus
from storage.session import UnitOfWork

LATE: Final = timedelta(minutes=5)
"""If the facilitator has not come by then, the backup can lead the meeting."""


def must_run(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    if meeting.state == MeetingStatus.PLANNED:
        raise CommandError(Text("This meeting has not begun."))
    if meeting.state != MeetingStatus.RUNNING:
        raise _is_over(ctx, meeting)


def _is_over(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> CommandError:
    """Such as for the second of two facilitators who end it."""
    if meeting.state == MeetingStatus.CANCELLED:
        return CommandError(Text("This meeting was cancelled."))
    entry = audit.latest_of_kind(ctx.tx, meeting.group_id, meeting.short, OVER)
    seat = (
        memberships.find_latest_by_number(ctx.tx, meeting.group_id, entry.by) if entry and entry.by else None
    )
    text = Text("This meeting is over.")
    if seat is not None and seat.person_id != ctx.person.id:
        text = Text("This meeting is over. {name} ended it.", name=name_or_erased(seat.name))
    return CommandError(text, buttons=(minutes_text.read(meeting),))


def get_current_meeting(ctx: CommandContext[UnitOfWork], named: Meeting | None) -> Meeting:
    """The one that was `named`, or the only one that runs. Raises CommandError."""
    if named is not None:
        must_run(ctx, named)
        return named
    run = meetings.running(ctx.tx, ctx.group.id)
    if not run:
        for last in meetings.list_past(ctx.tx, ctx.group.id, 1, since=ctx.begins):
            if last.ended_at is not None and ctx.now - last.ended_at < GRACE:
                raise _is_over(ctx, last)
        raise CommandError(
            Text("No meeting runs now."),
            buttons=(make_button(Text("Meetings"), "meeting list", ctx.group.id),),
        )
    if len(run) > 1:
        raise CommandError(
            Text("Several meetings run. Name one: {ids}.", ids=join_and(*(each.short for each in run)))
        )
    return run[0]


def read_running(tx: UnitOfWork, group: Group, meeting: Meeting) -> Running:
    """As it is now."""
    known = agenda_items.list_for_meeting(tx, meeting.id)
    topic = agenda.running(known)
    assert topic is not None, "the first one is taken at the beginning"
    order = groups.get_row(tx, group.id).speakers
    return Running(
        meeting=meeting,
        group=group.name,
        topics=known,
        topic=topic,
        here=sum(each.here_at is not None for each in meetings.list_attendance(tx, meeting.id)),
        floor=floor_of(speakers.of_meeting(tx, meeting.id), order, topic.place),
    )


def render_chair_controls(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> tuple[Block, ...]:
    """What who leads it reads after each press."""
    on_web = ctx.is_page or ctx.tx.capabilities.get(ctx.request.channel).has_pages
    return read_running(ctx.tx, ctx.group, meeting).chair(on_web=on_web)


# Who leads it


def is_chair(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> bool:
    """Facilitators; and the backup, while the one who has the turn is away."""
    seat = ctx.membership_or_none
    return seat is not None and (
        seat.acts_as.rank >= Role.FACILITATOR.rank or stands_in(ctx.tx, meeting, seat.number, ctx.now)
    )


def stands_in(tx: UnitOfWork, meeting: Meeting, number: int, at: datetime) -> bool:
    """Whether this participant is the backup, and who has the turn said that they are away, or has not come."""
    turn = turn_of(tx, meeting)
    return (
        turn is not None
        and turn.deputy == number
        and all(_is_away(tx, meeting, each, at) for each in turn.holders)
    )


def _is_away(tx: UnitOfWork, meeting: Meeting, holder: Assignee, at: datetime) -> bool:
    seat = memberships.find_by_number(tx, meeting.group_id, holder.participant)
    if (
        holder.state == AssigneeStatus.AWAY
        or seat is None
        or seat.id in memberships.away_now(tx, meeting.group_id, at)
    ):
        return True
    here = {each.participant for each in meetings.list_attendance(tx, meeting.id) if each.here_at}
    began_at = meeting.began_at or at
    return holder.participant not in here and at - began_at >= LATE
