"""Who takes turns: a coordinator chooses somebody, members stay out, leave the group, or join it."""

from __future__ import annotations

from itertools import chain

from bot.errors import CommandError, permission_denied
from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft, MembersChanged
from bot.framework.params import PersonRef
from bot.i18n import LazyText, Text
from bot.models.interactions import Reply
from bot.models.members import Role
from commands.rotation import views
from commands.rotation.commands import Leave, Override
from commands.rotation.handlers import platform_role
from commands.rotation.handlers.planning import (
    FINISH_JOB,
    OFFER_JOB,
    cancel_timers,
    fix_holders,
    takes_part,
    update_turns,
)
from commands.rotation.lookup import find_member, member_of
from commands.rotation.notifications import tell_coordinators
from commands.rotation.permissions import may_override, must_run
from commands.rotation.rules.confirmation import DAY, without_answer
from commands.rotation.rules.role_input import FACILITATOR
from storage import audit
from storage.account import change_notices, delivery_log, notifications
from storage.engine import outbox
from storage.members import memberships
from storage.rotation import pools, rotations, turns
from storage.rotation.rotations import Rotation
from storage.rotation.turns import Assignee, AssigneeStatus, Turn, TurnStatus
from storage.session import UnitOfWork


def _cannot_change(ctx: CommandContext[UnitOfWork], rota: Rotation) -> CommandError:
    """Everybody can check the order, so its days and its people stay as they began."""
    text = Text(
        "To change its days or who takes turns, a coordinator ends this rotation and sets up a new one."
    )
    buttons = (views.ends(rota.group_id, rota.key), views.set_up(rota.group_id))
    return CommandError(text, buttons=buttons if ctx.is_coordinator else ())


def override(ctx: CommandContext[UnitOfWork], command: Override) -> Reply:
    """A coordinator gives the turn to somebody, or to nobody: then the group does not meet."""
    turn, tx, at = command.turn, ctx.tx, ctx.now
    may_override(ctx, turn)
    member = find_member(ctx, turn, command.who) if command.who else None
    former = turn.holders if member is None else _replaced_holders(ctx, turn, command.instead)
    was, now = [each.participant for each in former], member.number if member else 0
    audit.log_event(ctx, "turn.overridden", turn, {"was": list(was), "now": now}, reason=command.reason)
    for each in former:
        turns.release_assignee(tx, each, AssigneeStatus.OVERRIDDEN, at)
    if member is not None:
        fix_holders(ctx, turn)
        turns.assign(tx, turn, member.held, AssigneeStatus.ASKED, at)
    else:
        cancel_timers(ctx, turn)
        outbox.cancel_jobs(tx, FINISH_JOB, turn.key)
        row = turns.to_change(tx, turn.id, at)
        row.state, row.deputy = TurnStatus.SKIPPED, 0
    delivery_log.wake_participants(tx, turn.group_id, {*was, now} - {ctx.membership.number}, at)
    if turn.state == TurnStatus.RUNNING:
        update_roles(ctx, turn.group_id)
    update_turns(ctx, turn.rota_id)
    return Reply.of(views.overridden(turn, member.name if member else ""))


def _replaced_holders(
    ctx: CommandContext[UnitOfWork], turn: Turn, instead: PersonRef | None
) -> list[Assignee]:
    """Those who lose the turn to the new person. Empty where a place is free."""
    if instead is None:
        wanted = rotations.get_by_id(ctx.tx, turn.rota_id).holders
        return turn.holders[:1] if len(turn.holders) >= wanted else []
    seat = memberships.find_member(ctx.tx, instead.seat_id) if instead.seat_id is not None else None
    holder = turn.holder(seat.number) if seat else None
    if holder is None:
        raise CommandError(Text("{name} does not have this turn.", name=instead.name))
    return [holder]


def leave(ctx: CommandContext[UnitOfWork], command: Leave) -> Reply:
    rota, tx = command.rota, ctx.tx
    must_run(ctx, rota)
    is_own = command.who is None or command.who.seat_id == ctx.membership.id
    if not is_own and not ctx.is_coordinator:
        raise permission_denied(Text("Only a coordinator can do this for somebody else."))
    seat = (
        ctx.membership
        if is_own or command.who is None
        else memberships.find_member(tx, command.who.seat_id or 0)
    )
    member = member_of(ctx, rota.id, seat.number if seat else 0)
    if command.back and not member.out and not takes_part(rota, member):
        raise _cannot_change(ctx, rota)
    if member.out is not command.back and not is_own:
        raise CommandError(views.takes_part(member.name, back=command.back))
    if member.out is not command.back:
        raise CommandError(
            Text("You take part already.") if command.back else Text("You take no turns in this rotation.")
        )
    kind = "rota.returned" if command.back else "rota.left"
    seq = audit.log_event(ctx, kind, rota, {"participant": member.number})
    change_notices.add_change_notice(
        ctx, seq, rota.role, notifications.list_person_ids(tx, rota.group_id, [member.number])
    )
    pools.set_opt_out(tx, rota.id, member.number, ctx.now, out=not command.back)
    for turn in turns.of_rota(tx, rota.id):
        holder = turn.holder(member.number) if turn.state == TurnStatus.GIVEN else None
        if holder is not None:
            turns.release_assignee(tx, holder, AssigneeStatus.GONE, ctx.now)
    update_turns(ctx, rota.id)
    return Reply(views.left(rota, None if is_own else member, back=command.back))


def member_left(ctx: CommandContext[UnitOfWork], event: MemberLeft) -> None:
    """The turns ahead of somebody who left go to the next in the order. Coordinators choose who takes over a running
    one."""
    for turn in turns.in_state(ctx.tx, ctx.group.id, TurnStatus.RUNNING):
        if holder := turn.holder(event.participant):
            turns.release_assignee(ctx.tx, holder, AssigneeStatus.GONE, ctx.now)
            if len(turn.holders) == 1:
                tell_coordinators(ctx, turn)
    update_roles(ctx, ctx.group.id)
    members_changed(ctx, MembersChanged((event.participant,)))


def members_changed(ctx: CommandContext[UnitOfWork], event: MembersChanged) -> LazyText | None:
    """Plans the turns ahead anew if one of these people has a turn or is a backup, or if a turn lacks somebody. Says
    who takes over."""
    tx, changed, passed = ctx.tx, set(event.participants), list[Turn]()
    for rota in rotations.list_active(tx, ctx.group.id) if changed else ():
        left = [
            turn for turn in turns.of_rota(tx, rota.id) if turn.is_ahead or turn.state == TurnStatus.RUNNING
        ]
        theirs = [turn for turn in left if any(map(turn.holder, changed))]
        for turn in theirs:
            note_absences(ctx, turn)
        if theirs or any(turn.deputy in changed or len(turn.holders) < rota.holders for turn in left):
            update_turns(ctx, rota.id)
        assigned = (turns.get_by_id(tx, turn.id) for turn in theirs if turn.state != TurnStatus.PLANNED)
        passed += (
            turn for turn in assigned if not any(map(turn.holder, changed)) or without_answer(turn, ctx.now)
        )
    own = ctx.membership_or_none is not None and ctx.membership.number in changed
    return views.taken_over(passed[0], own=own) if passed else None


def note_absences(ctx: CommandContext[UnitOfWork], turn: Turn) -> None:
    """Marks those who have the running turn and are away for more than a day: the backup can take over."""
    if turn.state != TurnStatus.RUNNING:
        return
    rota = rotations.get_by_id(ctx.tx, turn.rota_id)
    for holder in turn.holders:
        member = pools.member(ctx.tx, rota, ctx.now, holder.participant)
        away = member.away if member else ()
        is_away = any(since <= ctx.now < until - DAY for since, until in away)
        if is_away != (holder.state == AssigneeStatus.AWAY):
            state = AssigneeStatus.AWAY if is_away else AssigneeStatus.CONFIRMED
            turns.stand(ctx.tx, holder.id, state, ctx.now)
        for moment in chain.from_iterable(away):
            if ctx.now < moment < turn.ends_at:
                outbox.schedule_job(ctx.tx, OFFER_JOB, turn.key, moment)


def update_roles(ctx: CommandContext[UnitOfWork], group_id: int) -> None:
    """People with a running turn as facilitator have the rights of one until it ends."""
    running = turns.in_state(ctx.tx, group_id, TurnStatus.RUNNING)
    running = [turn for turn in running if turn.ends_at > ctx.now and turn.role == FACILITATOR]
    pools.give_back(ctx.tx, group_id)
    for turn in sorted(running, key=lambda turn: turn.ends_at):  # The later end counts.
        for holder in turn.holders:
            pools.lend(ctx.tx, group_id, holder.participant, Role.FACILITATOR, turn.ends_at)
    platform_role.hand_on(ctx, group_id)
