"""What handlers, forms and pages read about a rotation. Nothing here writes."""

from __future__ import annotations

from collections import Counter
from datetime import datetime

from bot.dates.series import (
    describe_breaks,
    list_remaining_breaks,
)
from bot.i18n import LazyText, StakeholderName, Text, TextArg
from bot.models.members import GroupProfile
from commands.context import Context
from commands.rotation import views
from commands.rotation.rules.plan import RotationState
from commands.rotation.rules.schedule import TurnSchedule
from storage import audit
from storage.audit_kinds import TurnAudit
from storage.groups import groups
from storage.rotation import pools, turns
from storage.rotation.rotations import Rotation
from storage.rotation.turns import Turn
from storage.session import UnitOfWork


def load_rotation_state(tx: UnitOfWork, group: GroupProfile, rotation: Rotation, now: datetime) -> RotationState:
    """Load a rotation's turns and members. The rotation need not be stored yet."""
    return RotationState(
        rotation,
        TurnSchedule(rotation.series, group.timezone, group.holidays),
        pools.get_pool_members(tx, rotation, now),
        turns.list_for_rotation(tx, rotation.id),
    )


def list_remaining_turns(tx: UnitOfWork, rotation: Rotation) -> list[Turn]:
    """List a rotation's running and upcoming turns, earliest first."""
    return [turn for turn in turns.list_unfinished(tx, rotation.group_id) if turn.rotation_id == rotation.id]


def describe_schedule(ctx: Context, rotation: Rotation) -> LazyText:
    """Describe when a rotation's turns start. The group's time zone is named if the caller has another."""
    timezone = ctx.group.timezone
    today = rotation.series.get_day(ctx.now, timezone)
    recurrence = rotation.series.describe(today, named_timezone="" if timezone == ctx.locale.timezone else timezone)
    text = Text("A new turn starts {recurrence}.", recurrence=recurrence)
    if holidays := list_remaining_breaks(ctx.group.holidays, today):
        return Text("{schedule} The group is paused {period}.", schedule=text, period=describe_breaks(holidays))
    return text


def find_opt_out(ctx: Context, rotation: Rotation) -> bool | None:
    """Return whether the caller has opted out, or None if they could not take part anyway."""
    if ctx.membership_or_none is None or rotation.has_ended:
        return None
    member = pools.find_pool_member(ctx.tx, rotation, ctx.now, ctx.membership.participant_number)
    return member.is_opted_out if member is not None and (member.is_opted_out or member.is_taking_part) else None


def explain_order(ctx: Context, state: RotationState) -> list[LazyText]:
    """List the rules that affect a rotation's order. Members also read who is left out for now, and why."""
    is_parallel = any(
        turn.rotation_id != state.rotation.id for turn in turns.list_unfinished(ctx.tx, state.rotation.group_id)
    )
    rules = views.list_order_rules(state, is_parallel=is_parallel)
    if not ctx.is_outsider:
        rules += views.list_availability_notes(state, is_coordinator=ctx.is_coordinator)
    return rules


def get_override_reason(tx: UnitOfWork, turn: Turn) -> str:
    """Return the reason for the latest override or skip, or "". It may concern someone's health, so is not public."""
    kind = TurnAudit.SKIPPED if turn.is_called_off else TurnAudit.OVERRIDDEN
    entry = audit.find_latest_of_kind(tx, turn.group_id, turn.short_id, kind)
    return (audit.find_personal_value(tx, turn.group_id, entry.seq, "reason") or "") if entry else ""


def count_served_turns(ctx: Context, state: RotationState) -> list[tuple[str, int]]:
    """Return the name and number of turns of each stakeholder group that takes part or has served."""
    counts = Counter(holder.stakeholder_id for turn in state.served_turns for holder in turn.holders)
    active_ids = {member.stakeholder_id for member in state.reachable_pool_members}
    return [
        (stakeholder.name, counts[stakeholder.id])
        for stakeholder in groups.list_stakeholders(ctx.tx, ctx.group.id)
        if stakeholder.id in active_ids or counts[stakeholder.id]
    ]


def list_swappable_turns(ctx: Context, turn: Turn) -> list[Turn]:
    """List the other turns of the same rotation that have not started."""
    all_turns = turns.list_for_rotation(ctx.tx, turn.rotation_id)
    return [other for other in all_turns if other.is_upcoming and other.starts_at > ctx.now and other.id != turn.id]


def list_pool_names(ctx: Context, rotation: Rotation) -> list[TextArg]:
    """List the people or stakeholder groups to which a rotation is limited."""
    if not rotation.participants:
        return [StakeholderName(stakeholder.name) for stakeholder in rotation.stakeholder_groups]
    members = pools.get_pool_members(ctx.tx, rotation, ctx.now).values()
    return [member.name for member in members if member.is_reachable and member.is_taking_part]
