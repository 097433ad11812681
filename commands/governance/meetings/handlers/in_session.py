"""The meeting that runs: which one it is, at which topic, who speaks, and who may lead it."""

from __future__ import annotations

from bot.blocks import Block, make_button
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.i18n import Text, join_and
from bot.models.members import Group
from commands.governance.meetings.handlers import agenda
from commands.governance.meetings.permissions import make_meeting_over_error, must_run
from commands.governance.meetings.rules.speaking_order import floor_of
from commands.governance.meetings.rules.timing import GRACE
from commands.governance.meetings.views.in_session import Running
from storage.groups import groups
from storage.meetings import agenda_items, meetings, speakers
from storage.meetings.meetings import Meeting
from storage.session import UnitOfWork


def get_current_meeting(ctx: CommandContext[UnitOfWork], named: Meeting | None) -> Meeting:
    """The one that was `named`, or the only one that runs. Raises CommandError."""
    if named is not None:
        must_run(ctx, named)
        return named
    run = meetings.running(ctx.tx, ctx.group.id)
    if not run:
        for last in meetings.list_past(ctx.tx, ctx.group.id, 1, since=ctx.begins):
            if last.ended_at is not None and ctx.now - last.ended_at < GRACE:
                raise make_meeting_over_error(ctx, last)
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
