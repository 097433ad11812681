"""Who leads a meeting: what they decide there, their inbox, and who stands in for them."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from bot.blocks import StatusLine
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.i18n import Code, Text
from bot.models.interactions import Reply
from bot.models.members import Role
from bot.rendering.phrases import with_group_name
from commands.governance.meetings.commands import Decide, Keep, Next, TakeUpItem
from commands.governance.meetings.handlers.attendance import attend
from commands.governance.meetings.handlers.in_session import (
    get_current_meeting,
    render_chair_controls,
    stands_in,
)
from commands.governance.meetings.handlers.minutes import turn_of
from commands.governance.meetings.handlers.scheduling import may_change
from commands.governance.meetings.views import in_session as views
from commands.governance.meetings.views.cards import meets
from commands.polls.api import opening
from storage import audit
from storage.groups import groups
from storage.meetings import meetings
from storage.members import memberships
from storage.session import UnitOfWork

LEADING: Final = (Next.path, TakeUpItem.path, Decide.path)


def decide(ctx: CommandContext[UnitOfWork], command: Decide) -> Reply:
    """Members who are absent are asked, too. So no room decides over their heads."""
    try:
        meeting = get_current_meeting(ctx, command.meeting)
    except CommandError as refusal:  # Somebody may have ended it while they wrote.
        ask = Text("To ask the members all the same: {line}", line=Code(f"/call {command.text}"))
        raise CommandError(
            Text("{why} {ask}", why=refusal.text, ask=ask), buttons=refusal.buttons
        ) from refusal
    reply = opening.call_agreed(ctx, command.text, meeting.short, again=command.again)
    attend(ctx, meeting, ctx.membership.number)
    return replace(reply, blocks=(*reply.blocks, *render_chair_controls(ctx, meeting)))


def keep(ctx: CommandContext[UnitOfWork], command: Keep) -> Reply:
    """The answer to "It has no topics. Shall it take place?"."""
    may_change(ctx, command.meeting)
    meeting = command.meeting
    if not meeting.is_kept:
        meeting.is_kept = True
        meetings.mark_changed(ctx.tx, meeting, ctx.now)
        audit.log_event(ctx, "meeting.kept", meeting)
    return Reply((StatusLine(Text("It takes place:"), meets(meeting, ctx.group.name)),))


def lets_backup_lead(ctx: CommandContext[UnitOfWork], path: str) -> bool:
    """While the facilitator is away."""
    if path not in LEADING or ctx.membership_or_none is None:
        return False
    run = (
        *meetings.running(ctx.tx, ctx.group.id),
        *meetings.list_past(ctx.tx, ctx.group.id, 1),
    )  # For **Undo**.
    return any(stands_in(ctx.tx, each, ctx.membership.number, ctx.now) for each in run)


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """The meetings that the person leads now."""
    tx, person_id = ctx.tx, ctx.person.id
    for meeting in meetings.running_of(tx, person_id) if person_id is not None else ():
        seat = memberships.find_latest(tx, meeting.group_id, person_id or 0)
        if seat is None or seat.until is not None:
            continue
        turn = turn_of(tx, meeting)
        is_asked = (
            turn.holder(seat.number) is not None if turn else seat.acts_as.rank >= Role.FACILITATOR.rank
        )
        if is_asked or stands_in(tx, meeting, seat.number, ctx.now):
            elsewhere = groups.get_other_group_name(tx, ctx.group_or_none, meeting.group_id)
            need = views.need_to_lead(meeting)
            yield replace(need, text=with_group_name(elsewhere, need.text))
