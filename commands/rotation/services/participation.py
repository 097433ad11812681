"""Changes in who takes turns: a coordinator's choice of holder, and opt-outs."""

from bot.domain.audit_chain import AuditValue
from bot.errors import CommandError
from bot.framework.params import PersonRef
from bot.i18n import Text
from commands.common.context import Context
from commands.rotation.domain.changes import OptOutChange
from commands.rotation.domain.confirmation import has_plain_role, list_unable_holders
from commands.rotation.selectors import entities
from commands.rotation.services import planning
from commands.rotation.views import overview
from storage import audit
from storage.account import change_notices, notifications
from storage.audit_kinds import RotationAudit, TurnAudit
from storage.members import memberships
from storage.rotation import pools, turns
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import Rotation
from storage.rotation.turns import AssigneeStatus, Turn, TurnAssignment, TurnStatus


def override_turn(ctx: Context, turn: Turn, who: PersonRef, replaces: PersonRef | None, reason: str) -> None:
    """Offer a turn to a member, in a vacancy or in place of a holder. Assigning oneself counts as accepting.

    Raises:
        CommandError: The member cannot take the turn, or the person to be replaced does not hold it.
    """
    member = entities.get_member_available_for_turn(ctx, turn, who)
    former = _list_replaced_holders(ctx, turn, replaces)
    facts: dict[str, AuditValue] = {
        "previous": [holder.participant_number for holder in former],
        "new": member.participant_number,
    }
    audit.log_event(ctx, TurnAudit.OVERRIDDEN, turn, facts, reason=reason)
    with planning.replan_on_exit(ctx):
        planning.mark_planned_turn_as_assigned(ctx, turn)
        for holder in former:
            turns.release_assignee(ctx.tx, turn, holder, AssigneeStatus.OVERRIDDEN, ctx.now)
        turn.add_assignment(member.as_turn_holder, _get_initial_status(ctx, turn, member), ctx.now)


def _get_initial_status(ctx: Context, turn: Turn, member: PoolMember) -> AssigneeStatus:
    """Return whether a coordinator's choice awaits an answer. For a plain role, it does not if none can come."""
    is_own = member.participant_number == ctx.membership.participant_number
    is_settled = is_own or (has_plain_role(turn.rotation) and not member.is_reachable)
    return AssigneeStatus.CONFIRMED if is_settled else AssigneeStatus.AWAITING_CONFIRMATION


def _list_replaced_holders(ctx: Context, turn: Turn, person: PersonRef | None) -> list[TurnAssignment]:
    """List the holders who lose the turn to the new one. It is empty if the turn has a vacancy."""
    if person is None:
        if len(turn.holders) < turn.rotation.holders_per_turn:
            return []
        return (list_unable_holders(turn) or turn.holders)[:1]
    member = memberships.find_member(ctx.tx, person.membership_id) if person.membership_id is not None else None
    holder = turn.find_holder(member.participant_number) if member else None
    if holder is None:
        raise CommandError(Text("{name} is not assigned to this turn.", name=person.name))
    return [holder]


def set_opt_out(ctx: Context, rotation: Rotation, member: PoolMember, *, rejoin: bool) -> OptOutChange:
    """Opt a member out of a rotation, or back in. Upcoming turns that were offered to them pass to the backups.

    Call it within `replan_on_exit`.

    Raises:
        CommandError: They are not in its pool, or nothing would change.
    """
    tx = ctx.tx
    is_own = member.participant_number == ctx.membership.participant_number
    if not member.is_in_pool:
        raise CommandError(overview.format_opt_out_status(member.name, is_returning=False))
    is_unchanged = member.is_opted_out is not rejoin and not member.is_undeclared
    if is_unchanged and not is_own:
        raise CommandError(overview.format_opt_out_status(member.name, is_returning=rejoin))
    if is_unchanged:
        raise CommandError(
            Text("You are already taking part in this rotation.")
            if rejoin
            else Text("You have already opted out of this rotation.")
        )
    kind = RotationAudit.OPTED_IN if rejoin else RotationAudit.OPTED_OUT
    audit_seq = audit.log_event(ctx, kind, rotation, {"participant": member.participant_number})
    person_ids = notifications.list_person_ids_for_participants(tx, rotation.group_id, [member.participant_number])
    change_notices.add_change_notice(ctx, audit_seq, rotation.role, person_ids)
    held = [turn for turn in turns.list_for_rotation(tx, rotation.id) if not rejoin and turn.ends_at > ctx.now]
    running = None
    pools.set_opt_out(tx, rotation, member.participant_number, is_opted_out=not rejoin)
    for turn in held:
        assignment = turn.find_assignment(member.participant_number)
        if assignment is None or not assignment.holds_turn or turn.state == TurnStatus.PLANNED:
            continue
        if turn.state == TurnStatus.RUNNING:
            running = turn
        else:
            turns.release_assignee(tx, turn, assignment, AssigneeStatus.WITHDRAWN, ctx.now)
    return OptOutChange(person_ids, running)
