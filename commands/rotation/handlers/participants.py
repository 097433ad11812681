"""Who takes turns: a coordinator chooses somebody, members stay out, leave the group, or join it."""

from __future__ import annotations

from itertools import chain

from bot.errors import CommandError, not_found, permission_denied
from bot.framework.commands import PersonRef
from bot.framework.feature import CommandContext, MemberLeft, MembersChanged
from bot.i18n import LazyText, ShortDay, Text
from bot.models.interactions import Reply
from bot.models.members import Role
from commands.rotation import views
from commands.rotation.commands import Leave, Override
from commands.rotation.handlers import platform_role
from commands.rotation.handlers.planning import (
    cancel_timers,
    fix_holders,
    takes_part,
    tell_coordinators,
    update_turns,
)
from commands.rotation.rules.confirmation import DAY, without_answer
from commands.rotation.rules.role_input import FACILITATOR
from storage import audit
from storage.account import change_notices, delivery_log, notifications
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships
from storage.rotation import pools, rotations, turns
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import Rotation
from storage.rotation.turns import Assignee, AssigneeStatus, Turn, TurnStatus
from storage.session import UnitOfWork


def must_run(call: CommandContext[UnitOfWork], rota: Rotation) -> None:
    if rota.ended:
        raise CommandError(Text("This rotation has ended."))


def cannot_change(call: CommandContext[UnitOfWork], rota: Rotation) -> CommandError:
    """Everybody can check the order, so its days and its people stay as they began."""
    text = Text(
        "To change its days or who takes turns, a coordinator ends this rotation and sets up a new one."
    )
    buttons = (views.ends(rota.group_id, rota.key), views.set_up(rota.group_id))
    return CommandError(text, buttons=buttons if call.coordinates else ())


def member_of(call: CommandContext[UnitOfWork], rota_id: int, number: int) -> PoolMember:
    """A member who could have a turn. Raises CommandError for observers, staff, and members without a stakeholder group."""
    member = pools.member(call.tx, rotations.get_by_id(call.tx, rota_id), call.at, number)
    if member is not None:
        return member
    if groups.list_open_stakeholders(call.tx, call.group.id):
        raise CommandError(Text("Only members with a stakeholder group take turns."))
    raise CommandError(Text("Only members who can vote take turns."))


def find_member(call: CommandContext[UnitOfWork], turn: Turn, who: PersonRef) -> PoolMember:
    """The member who was named for this turn. Raises CommandError for people outside the group, and for somebody who has the
    turn already or is away when it begins."""
    seat = memberships.find_member(call.tx, who.seat_id) if who.seat_id is not None else None
    if seat is None:
        raise not_found(Text("{name} is not a member of {group}.", name=who.name, group=call.group.name))
    member = member_of(call, turn.rota_id, seat.number)
    if turn.holder(member.number):
        raise CommandError(Text("{name} has this turn already.", name=member.name))
    if until := member.away_until(max(turn.starts_at, call.at)):
        raise CommandError(Text("{name} is away until {day}.", name=member.name, day=ShortDay(until)))
    return member


def may_override(call: CommandContext[UnitOfWork], turn: Turn) -> None:
    if not (turn.is_ahead or turn.state == TurnStatus.RUNNING) or call.at >= turn.ends_at:
        raise CommandError(Text("Too late: this turn is over, or was cancelled."))


def override(call: CommandContext[UnitOfWork], command: Override) -> Reply:
    """A coordinator gives the turn to somebody, or to nobody: then the group does not meet."""
    turn, tx, at = command.turn, call.tx, call.at
    may_override(call, turn)
    member = find_member(call, turn, command.who) if command.who else None
    former = turn.holders if member is None else _replaced_holders(call, turn, command.instead)
    was, now = [each.participant for each in former], member.number if member else 0
    audit.log_event(call, "turn.overridden", turn, {"was": list(was), "now": now}, reason=command.reason)
    for each in former:
        turns.release_assignee(tx, each, AssigneeStatus.OVERRIDDEN, at)
    if member is not None:
        fix_holders(call, turn)
        turns.assign(tx, turn, member.held, AssigneeStatus.ASKED, at)
    else:
        cancel_timers(call, turn)
        outbox.cancel_jobs(tx, "rota finish", turn.key)
        row = turns.to_change(tx, turn.id, at)
        row.state, row.deputy = TurnStatus.SKIPPED, 0
    delivery_log.wake_participants(tx, turn.group_id, {*was, now} - {call.seat.number}, at)
    if turn.state == TurnStatus.RUNNING:
        update_roles(call, turn.group_id)
    update_turns(call, turn.rota_id)
    return Reply.of(views.overridden(turn, member.name if member else ""))


def _replaced_holders(
    call: CommandContext[UnitOfWork], turn: Turn, instead: PersonRef | None
) -> list[Assignee]:
    """Those who lose the turn to the new person. Empty where a place is free."""
    if instead is None:
        wanted = rotations.get_by_id(call.tx, turn.rota_id).holders
        return turn.holders[:1] if len(turn.holders) >= wanted else []
    seat = memberships.find_member(call.tx, instead.seat_id) if instead.seat_id is not None else None
    holder = turn.holder(seat.number) if seat else None
    if holder is None:
        raise CommandError(Text("{name} does not have this turn.", name=instead.name))
    return [holder]


def leave(call: CommandContext[UnitOfWork], command: Leave) -> Reply:
    rota, tx = command.rota, call.tx
    must_run(call, rota)
    is_own = command.who is None or command.who.seat_id == call.seat.id
    if not is_own and not call.coordinates:
        raise permission_denied(Text("Only a coordinator can do this for somebody else."))
    seat = (
        call.seat if is_own or command.who is None else memberships.find_member(tx, command.who.seat_id or 0)
    )
    member = member_of(call, rota.id, seat.number if seat else 0)
    if command.back and not member.out and not takes_part(rota, member):
        raise cannot_change(call, rota)
    if member.out is not command.back and not is_own:
        raise CommandError(views.takes_part(member.name, back=command.back))
    if member.out is not command.back:
        raise CommandError(
            Text("You take part already.") if command.back else Text("You take no turns in this rotation.")
        )
    kind = "rota.returned" if command.back else "rota.left"
    seq = audit.log_event(call, kind, rota, {"participant": member.number})
    change_notices.add_change_notice(
        call, seq, rota.role, notifications.list_person_ids(tx, rota.group_id, [member.number])
    )
    pools.set_opt_out(tx, rota.id, member.number, call.at, out=not command.back)
    for turn in turns.of_rota(tx, rota.id):
        holder = turn.holder(member.number) if turn.state == TurnStatus.GIVEN else None
        if holder is not None:
            turns.release_assignee(tx, holder, AssigneeStatus.GONE, call.at)
    update_turns(call, rota.id)
    return Reply(views.left(rota, None if is_own else member, back=command.back))


def member_left(call: CommandContext[UnitOfWork], event: MemberLeft) -> None:
    """The turns ahead of somebody who left go to the next in the order. Coordinators choose who takes over a running
    one."""
    for turn in turns.in_state(call.tx, call.group.id, TurnStatus.RUNNING):
        if holder := turn.holder(event.participant):
            turns.release_assignee(call.tx, holder, AssigneeStatus.GONE, call.at)
            if len(turn.holders) == 1:
                tell_coordinators(call, turn)
    update_roles(call, call.group.id)
    members_changed(call, MembersChanged((event.participant,)))


def members_changed(call: CommandContext[UnitOfWork], event: MembersChanged) -> LazyText | None:
    """Plans the turns ahead anew if one of these people has a turn or is a backup, or if a turn lacks somebody. Says
    who takes over."""
    tx, changed, passed = call.tx, set(event.participants), list[Turn]()
    for rota in rotations.list_active(tx, call.group.id) if changed else ():
        left = [
            turn for turn in turns.of_rota(tx, rota.id) if turn.is_ahead or turn.state == TurnStatus.RUNNING
        ]
        theirs = [turn for turn in left if any(map(turn.holder, changed))]
        for turn in theirs:
            note_absences(call, turn)
        if theirs or any(turn.deputy in changed or len(turn.holders) < rota.holders for turn in left):
            update_turns(call, rota.id)
        assigned = (turns.get_by_id(tx, turn.id) for turn in theirs if turn.state != TurnStatus.PLANNED)
        passed += (
            turn for turn in assigned if not any(map(turn.holder, changed)) or without_answer(turn, call.at)
        )
    own = call.seat_or_none is not None and call.seat.number in changed
    return views.taken_over(passed[0], own=own) if passed else None


def note_absences(call: CommandContext[UnitOfWork], turn: Turn) -> None:
    """Marks those who have the running turn and are away for more than a day: the backup can take over."""
    if turn.state != TurnStatus.RUNNING:
        return
    rota = rotations.get_by_id(call.tx, turn.rota_id)
    for holder in turn.holders:
        member = pools.member(call.tx, rota, call.at, holder.participant)
        away = member.away if member else ()
        is_away = any(since <= call.at < until - DAY for since, until in away)
        if is_away != (holder.state == AssigneeStatus.AWAY):
            state = AssigneeStatus.AWAY if is_away else AssigneeStatus.CONFIRMED
            turns.stand(call.tx, holder.id, state, call.at)
        for moment in chain.from_iterable(away):
            if call.at < moment < turn.ends_at:
                outbox.schedule_job(call.tx, "rota ask", turn.key, moment)


def update_roles(call: CommandContext[UnitOfWork], group_id: int) -> None:
    """People with a running turn as facilitator have the rights of one until it ends."""
    running = turns.in_state(call.tx, group_id, TurnStatus.RUNNING)
    running = [turn for turn in running if turn.ends_at > call.at and turn.role == FACILITATOR]
    pools.give_back(call.tx, group_id)
    for turn in sorted(running, key=lambda turn: turn.ends_at):  # The later end counts.
        for holder in turn.holders:
            pools.lend(call.tx, group_id, holder.participant, Role.FACILITATOR, turn.ends_at)
    platform_role.hand_on(call, group_id)
