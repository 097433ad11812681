"""Changes in who takes turns: overrides, opt-outs, absences and membership changes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from bot.errors import CommandError, invalid_argument_error, permission_denied_error
from bot.framework.events import MemberLeft, MembersChanged
from bot.framework.params import PersonRef
from bot.framework.router import CommandRouter, guard_for
from bot.i18n import LazyText, Text
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Form, Reply
from bot.rendering.phrases import join_lines
from commands.context import Context
from commands.delivery import forecast
from commands.rotation import views
from commands.rotation.commands import OptOutOfRotation, OverrideTurn
from commands.rotation.handlers.edit import add_to_pool, skip_period
from commands.rotation.handlers.planning import mark_planned_turn_as_assigned, replan_turns, replanning
from commands.rotation.lookup import get_member_available_for_turn, get_pool_member, list_members_available_for_turn
from commands.rotation.notifications import make_cover_forecast, render_holder_warnings
from commands.rotation.permissions import (
    require_active_rotation,
    require_not_assigned,
    require_unfinished_turn,
)
from commands.rotation.rules.confirmation import list_replaceable_holders
from commands.rotation.rules.plan import is_in_pool
from commands.rotation.rules.schedule import TurnPeriod
from storage import audit
from storage.account import change_notices, notifications
from storage.audit_kinds import RotationAudit, TurnAudit
from storage.members import memberships
from storage.rotation import pools, rotations, turns
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import Rotation
from storage.rotation.turns import AssigneeStatus, Turn, TurnAssignee, TurnStatus

router = CommandRouter(Turn)

MAX_NAMED_MEMBERS = 10
"""The most members that one command can add or opt out. Each opt-out replans, and has its own Undo."""


def customize_override_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer only the members who can take the turn, and only its holders to be replaced."""
    turn = arguments.get("turn")
    if turn is None:
        return form
    names = {member.name for member in list_members_available_for_turn(ctx, turn)}
    form = form.limit_people("who", {*names, "nobody"})
    return form.limit_people("replaces", {holder.name for holder in turn.holders})


@router.command(guards={"turn": require_unfinished_turn}, customize_form=customize_override_form)
def override_turn(ctx: Context, command: OverrideTurn) -> Reply:
    """Assign a turn to a member of the coordinator's choice, or skip it if no member is named."""
    turn = command.turn
    if command.who is None:
        rotation = rotations.get_by_id(ctx.tx, turn.rotation_id)
        return skip_period(ctx, rotation, TurnPeriod(turn.starts_at, turn.ends_at), command.reason)
    member = get_member_available_for_turn(ctx, turn, command.who)
    former = _list_replaced_holders(ctx, turn, command.replaces)
    require_not_assigned(turn, member)
    facts: dict[str, AuditValue] = {
        "previous": [holder.participant for holder in former],
        "new": member.participant_number,
    }
    audit.log_event(ctx, TurnAudit.OVERRIDDEN, turn, facts, reason=command.reason)
    with replanning(ctx):
        mark_planned_turn_as_assigned(ctx, turn)
        for holder in former:
            turns.release_assignee(ctx.tx, holder, AssigneeStatus.OVERRIDDEN, ctx.now)
        turns.assign_turn(ctx.tx, turn, member.as_turn_holder, AssigneeStatus.AWAITING_CONFIRMATION, ctx.now)
    updated = turns.get_by_id(ctx.tx, turn.id)
    return Reply.from_parts(views.format_override_confirmation(updated), *render_holder_warnings(ctx, [turn, updated]))


def _list_replaced_holders(ctx: Context, turn: Turn, person: PersonRef | None) -> list[TurnAssignee]:
    """List the holders who lose the turn to the new one. It is empty if the turn has a vacancy."""
    if person is None:
        candidates = list_replaceable_holders(turn, ctx.now) or turn.holders
        return candidates[:1] if len(turn.holders) >= turn.holders_per_turn else []
    member = memberships.find_member(ctx.tx, person.membership_id) if person.membership_id is not None else None
    holder = turn.find_holder(member.participant_number) if member else None
    if holder is None:
        raise CommandError(Text("{name} is not assigned to this turn.", name=person.name))
    return [holder]


@router.command(guards={"rotation": guard_for(Rotation, require_active_rotation)})
def set_rotation_opt_out(ctx: Context, command: OptOutOfRotation) -> Reply:
    """Opt members out of a rotation, or back in. Only coordinators can do so for someone else.

    Upcoming turns that were assigned to them pass to their backups. A coordinator can also add members
    to a rotation among named people.
    """
    rotation = command.rotation
    members = [get_pool_member(ctx, rotation.id, number) for number in _list_named_numbers(ctx, command)]
    added = [member for member in members if command.rejoin and not is_in_pool(rotation, member)]
    replies = [_set_opt_out(ctx, command, member) for member in members if member not in added]
    if added:
        replies.append(add_to_pool(ctx, rotation, added))
    return Reply(tuple(block for reply in replies for block in reply.blocks))


def _list_named_numbers(ctx: Context, command: OptOutOfRotation) -> list[int]:
    """List the participants whom the command concerns, and check that the caller may act for them."""
    if command.who is None:
        return [ctx.membership.participant_number]
    people = command.who if isinstance(command.who, tuple) else (command.who,)
    numbers = set()
    for person in people:
        if not isinstance(person, PersonRef) or len(people) > MAX_NAMED_MEMBERS:
            text = Text("Name up to {maximum} members individually.", maximum=MAX_NAMED_MEMBERS)
            raise invalid_argument_error("who", text)
        if person.membership_id != ctx.membership.id and not ctx.is_coordinator:
            raise permission_denied_error(
                Text("Only a coordinator can opt someone else out of a rotation or add them back.")
            )
        member = memberships.find_member(ctx.tx, person.membership_id) if person.membership_id else None
        if member is None:
            text = Text("{name} is not a member of {group}.", name=person.name, group=ctx.group.name)
            raise invalid_argument_error("who", text, offers_edit=True)
        numbers.add(member.participant_number)
    return sorted(numbers)


def _set_opt_out(ctx: Context, command: OptOutOfRotation, member: PoolMember) -> Reply:
    rotation = command.rotation
    tx = ctx.tx
    is_own = member.participant_number == ctx.membership.participant_number
    if not is_in_pool(rotation, member):
        raise CommandError(views.format_opt_out_status(member.name, is_returning=False))
    if member.is_opted_out is not command.rejoin and not is_own:
        raise CommandError(views.format_opt_out_status(member.name, is_returning=command.rejoin))
    if member.is_opted_out is not command.rejoin:
        raise CommandError(
            Text("You are already taking part in this rotation.")
            if command.rejoin
            else Text("You have already opted out of this rotation.")
        )
    kind = RotationAudit.OPTED_IN if command.rejoin else RotationAudit.OPTED_OUT
    audit_seq = audit.log_event(ctx, kind, rotation, {"participant": member.participant_number})
    person_ids = notifications.list_person_ids_for_participants(tx, rotation.group_id, [member.participant_number])
    change_notices.add_change_notice(ctx, audit_seq, rotation.role, person_ids)
    held = [turn for turn in turns.list_for_rotation(tx, rotation.id) if not command.rejoin and turn.ends_at > ctx.now]
    running = None
    with replanning(ctx):
        pools.set_opt_out(tx, rotation.id, member.participant_number, is_opted_out=not command.rejoin)
        for turn in held:
            assignment = turn.find_assignment(member.participant_number)
            if assignment is None or not assignment.holds_turn or turn.state == TurnStatus.PLANNED:
                continue
            if turn.state == TurnStatus.RUNNING:
                running = turn
            else:
                turns.release_assignee(tx, assignment, AssigneeStatus.WITHDRAWN, ctx.now)
    reply = Reply(views.render_opt_out(rotation, None if is_own else member, is_returning=command.rejoin))
    if running:
        reply = reply.followed_by(*views.render_continuing_turn(running, is_own=is_own))
    return reply.followed_by(*forecast.render_warnings(ctx, person_ids))


def replan_turns_for_changed_members(ctx: Context, event: MembersChanged | MemberLeft) -> LazyText | None:
    """Replan at once if a changed member holds an offered turn, and return a sentence about who covers it.

    Any other change is left to `rotations.schedule_replanning_after_change`.
    """
    changed = {event.participant_number} if isinstance(event, MemberLeft) else set(event.participant_numbers)
    before = turns.list_unfinished(ctx.tx, ctx.group.id)
    held = [turn for turn in before if turn.state != TurnStatus.PLANNED and any(map(turn.find_holder, changed))]
    if held:
        replan_turns(ctx, ctx.group.id, before)
    is_own = ctx.membership_or_none is not None and ctx.membership.participant_number in changed
    for turn in (turns.get_by_id(ctx.tx, turn.id) for turn in held):
        holders = (holder for holder in turn.holders if holder.participant in changed)
        if turn.is_unfinished and all(holder.state == AssigneeStatus.AWAY for holder in holders):
            takeover = views.format_turn_takeover(turn, ctx.now, is_own=is_own)
            return join_lines(takeover, *make_cover_forecast(ctx, turn).format_lines())
    return None
