"""Who leads a meeting: what they decide there, their inbox, and who stands in for them."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from bot.blocks import StatusLine
from bot.errors import CommandError
from bot.framework.commands import InboxItem
from bot.framework.feature import CommandContext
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


def decide(call: CommandContext[UnitOfWork], command: Decide) -> Reply:
    """Members who are absent are asked, too. So no room decides over their heads."""
    try:
        meeting = get_current_meeting(call, command.meeting)
    except CommandError as refusal:  # Somebody may have ended it while they wrote.
        ask = Text("To ask the members all the same: {line}", line=Code(f"/call {command.text}"))
        raise CommandError(
            Text("{why} {ask}", why=refusal.text, ask=ask), buttons=refusal.buttons
        ) from refusal
    reply = opening.call_agreed(call, command.text, meeting.short, again=command.again)
    attend(call, meeting, call.seat.number)
    return replace(reply, blocks=(*reply.blocks, *render_chair_controls(call, meeting)))


def keep(call: CommandContext[UnitOfWork], command: Keep) -> Reply:
    """The answer to "It has no topics. Shall it take place?"."""
    may_change(call, command.meeting)
    meeting = command.meeting
    if not meeting.is_kept:
        meeting.is_kept = True
        meetings.mark_changed(call.tx, meeting, call.at)
        audit.log_event(call, "meeting.kept", meeting)
    return Reply((StatusLine(Text("It takes place:"), meets(meeting, call.group.name)),))


def lets_backup_lead(call: CommandContext[UnitOfWork], path: str) -> bool:
    """While the facilitator is away."""
    if path not in LEADING or call.seat_or_none is None:
        return False
    run = (
        *meetings.running(call.tx, call.group.id),
        *meetings.list_past(call.tx, call.group.id, 1),
    )  # For **Undo**.
    return any(stands_in(call.tx, each, call.seat.number, call.at) for each in run)


def needs(call: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """The meetings that the person leads now."""
    tx, person_id = call.tx, call.person.id
    for meeting in meetings.running_of(tx, person_id) if person_id is not None else ():
        seat = memberships.find_latest(tx, meeting.group_id, person_id or 0)
        if seat is None or seat.until is not None:
            continue
        turn = turn_of(tx, meeting)
        is_asked = (
            turn.holder(seat.number) is not None if turn else seat.acts_as.rank >= Role.FACILITATOR.rank
        )
        if is_asked or stands_in(tx, meeting, seat.number, call.at):
            elsewhere = groups.get_other_group_name(tx, call.group_or_none, meeting.group_id)
            need = views.need_to_lead(meeting)
            yield replace(need, text=with_group_name(elsewhere, need.text))
