"""The first turns of a rotation that has not been created yet. Nothing here writes."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from itertools import islice

from bot.contracts.form_previews import FormPreview, NoticeKind, PlannedNotice, PlannedTurn, format_notice_time
from bot.dates.timezones import to_local_date
from bot.i18n import Plural, Text, join_and
from commands.common.context import Context
from commands.rotation.domain.confirmation import get_notice_start
from commands.rotation.domain.plan import plan_rotations
from commands.rotation.domain.role_input import FACILITATOR_ROLE_NAME
from commands.rotation.domain.schedule import TurnPeriod
from commands.rotation.selectors import (
    load_states,
)
from storage.groups import groups
from storage.members.references import get_stakeholder_group_refs
from storage.rotation import pools, rotations
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import Rotation

_TIMELINE_TURN_COUNT = 8


def plan_first_turns(
    ctx: Context, rotation: Rotation, immediate: TurnPeriod | None, count: int
) -> list[tuple[datetime, list[PoolMember]]]:
    """Return the start and the holders of up to `count` turns. `immediate` is a first turn that starts now."""
    active = rotations.list_active(ctx.tx, ctx.group.id)
    *others, state = load_states(ctx, ctx.group, [*active, rotation])
    periods = [immediate] if immediate else []
    periods += islice(state.schedule.iterate_periods(ctx.now), count - len(periods))
    plan = plan_rotations([*others, replace(state, preview_periods=periods)], ctx.now)[rotation.key]
    return [
        (period.starts_at, [state.members_by_number[holder.participant_number] for holder in assigned.holders])
        for period, assigned in zip(periods, plan, strict=True)
    ]


def make_rotation_preview(ctx: Context, rotation: Rotation, immediate: TurnPeriod | None) -> FormPreview:
    """Return the timeline of the first turns, who is left out, and who is told of the first turn."""
    planned = plan_first_turns(ctx, rotation, immediate, _TIMELINE_TURN_COUNT)
    refs = get_stakeholder_group_refs(ctx)
    members = pools.get_pool_members(ctx.tx, rotation, ctx.now).values()
    warning = Plural(
        "{n} person cannot be reached. They will get turns once emails reach them.",
        "{n} people cannot be reached. They will get turns once emails reach them.",
        n=sum(not member.is_reachable and member.is_taking_part for member in members),
    )
    return FormPreview(
        turns=tuple(
            PlannedTurn(
                to_local_date(starts_at, ctx.group.timezone),
                tuple(
                    (holder.name, refs.get(holder.stakeholder_id) if holder.stakeholder_id else None)
                    for holder in holders
                ),
            )
            for starts_at, holders in planned
        ),
        summary=Text("The plan adjusts when members join, leave or are away."),
        warning=warning if warning.n else None,
        notices=tuple(_list_notices(ctx, rotation, *planned[0])) if planned else (),
    )


def _list_notices(
    ctx: Context, rotation: Rotation, starts_at: datetime, holders: list[PoolMember]
) -> Iterator[PlannedNotice]:
    if not holders:
        return
    offer = Text("The first turn is offered to {names}", names=join_and(*(holder.name for holder in holders)))
    offered_at = get_notice_start(starts_at, ctx.group.timezone, ctx.group.holidays)
    yield PlannedNotice(NoticeKind.CHAT, format_notice_time(offered_at, ctx.now), offer)
    is_announced = rotation.role == FACILITATOR_ROLE_NAME and rotation.announces_handovers
    if is_announced and groups.list_channel_addresses(ctx.tx, ctx.group.id):
        announcement = Text("The new facilitator is named in the channel")
        yield PlannedNotice(NoticeKind.TURN, format_notice_time(starts_at, ctx.now), announcement)
