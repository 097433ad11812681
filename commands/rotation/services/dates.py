"""Bringing the dates of stored turns in line with the clock and the rotation's schedule."""

from collections.abc import Sequence
from datetime import datetime

from bot.dates.timezones import move_local_time
from commands.common.context import Context
from commands.rotation.domain.confirmation import get_notice_start
from commands.rotation.domain.plan import RotationState, list_earlier_claims, list_serving_assignees
from commands.rotation.domain.schedule import TurnPeriod, TurnSchedule, match_turns_to_periods
from storage import audit
from storage.audit_kinds import TurnAudit
from storage.db import short_ids
from storage.rotation import turns
from storage.rotation.rotations import Rotation
from storage.rotation.turns import AssigneeStatus, Turn, TurnStatus

MIN_UPCOMING_TURNS = 6
"""The number of upcoming turns that are always stored. More are added to cover the notice period."""
MAX_UPCOMING_TURNS = 60


def update_turn_dates(ctx: Context, state: RotationState, *, is_stopped: bool) -> None:
    """Finish the turns that are over, and add, move, call off or restore the future ones.

    If `is_stopped`, because the rotation has ended or its group is closed, all future turns are cancelled.
    """
    earliest = ctx.now
    for turn in state.turns:
        if turn.is_unfinished and turn.starts_at <= ctx.now:
            earliest = max(earliest, _update_due_turn(ctx, state, turn))
        elif turn.state == TurnStatus.SKIPPED and turn.starts_at <= ctx.now < turn.ends_at:
            earliest = max(earliest, ctx.now + datetime.resolution)
    future = [turn for turn in state.turns if turn.starts_at > ctx.now]
    periods = [] if is_stopped else _list_periods(state.schedule, future, earliest, ctx.now)
    matches = match_turns_to_periods(state.schedule, future, periods)
    for turn in future:
        if turn.id in matches:
            reschedule_turn(ctx, turn, matches[turn.id])
            turn.meeting_number = state.schedule.find_meeting_number(matches[turn.id])
        elif is_stopped and turn.is_upcoming:
            call_off_turn(ctx, turn, TurnStatus.CANCELLED)
            turn.rescheduled_at = None  # The end of the rotation or group has its own notice.
        elif not is_stopped and turn.state != TurnStatus.CANCELLED:
            status = TurnStatus.SKIPPED if state.schedule.is_omitted(turn.starts_at) else TurnStatus.CANCELLED
            if status != turn.state:
                call_off_turn(ctx, turn, status)
    for period in periods:
        if period not in matches.values():
            add_turn(ctx, state.rotation, period, state.schedule.find_meeting_number(period))


def _update_due_turn(ctx: Context, state: RotationState, turn: Turn) -> datetime:
    """Finish a turn whose start has passed, or fit its end to the schedule. Return when it ends."""
    if state.rotation.has_ended or turn.ends_at <= ctx.now:
        turn.mark_changed(ctx.now)
        # A turn that is still planned was missed entirely during downtime.
        was_served = turn.state != TurnStatus.PLANNED and bool(list_serving_assignees(turn))
        turn.ends_at = min(turn.ends_at, ctx.now)
        turn.state = TurnStatus.ENDED if was_served else TurnStatus.SKIPPED
        turns.cancel_swap_requests(ctx.tx, turn.id)
        audit.log_event(ctx, TurnAudit.ENDED if was_served else TurnAudit.SKIPPED, turn, actor=None)
        return turn.ends_at
    if state.schedule.get_day(turn.starts_at) in state.rotation.series.skipped_days:
        call_off_turn(ctx, turn, TurnStatus.SKIPPED)
        return ctx.now
    if state.schedule.get_day(turn.ends_at) < state.rotation.series.first_day:
        return turn.ends_at  # Postponing the first day does not lengthen a running turn.
    ends_at = state.schedule.get_nearest_handover(turn.ends_at, ctx.now)
    reschedule_turn(ctx, turn, TurnPeriod(turn.starts_at, ends_at))
    return ends_at


def _list_periods(
    schedule: TurnSchedule, future: Sequence[Turn], earliest: datetime, now: datetime
) -> list[TurnPeriod]:
    """List the periods to store: at least to the end of the notice period, and to the last turn that stays."""
    kept = (
        turn.starts_at
        for turn in future
        if turn.state == TurnStatus.ASSIGNED
        or (turn.is_upcoming and schedule.make_period(turn.starts_at).ends_at == turn.ends_at)
    )
    horizon = max(kept, default=now)
    periods: list[TurnPeriod] = []
    future_count = 0
    for period in schedule.iterate_periods(earliest):
        periods.append(period)
        future_count += period.starts_at > now
        notice_start = get_notice_start(period.starts_at, schedule.timezone, schedule.holidays)
        is_far_enough = period.starts_at >= horizon and notice_start > now
        if future_count == MAX_UPCOMING_TURNS or (future_count >= MIN_UPCOMING_TURNS and is_far_enough):
            break
    return periods


def move_to_timezone(ctx: Context, rotation: Rotation, old_timezone: str) -> None:
    """Give future handovers their local day and time in the group's new zone. One that has passed there happens now."""

    def move(instant: datetime) -> datetime:
        if instant <= ctx.now:
            return instant
        return max(ctx.now, move_local_time(instant, old_timezone, ctx.group.timezone))

    for turn in turns.list_for_rotation(ctx.tx, rotation.id):
        period = TurnPeriod(move(turn.starts_at), move(turn.ends_at))
        if turn.is_unfinished:
            reschedule_turn(ctx, turn, period)
        else:
            turn.starts_at, turn.ends_at = period


def end_turn_at_new_start(ctx: Context, rotation: Rotation) -> None:
    """Shorten the running turn if the rotation now starts within it. Replanning alone might choose a later date."""
    first = rotation.series.find_first(ctx.group.timezone)
    if first is None or rotation.follows_meetings:
        return
    for turn in turns.list_running(ctx.tx, rotation.group_id):
        if turn.rotation_id == rotation.id and ctx.now < first < turn.ends_at:
            reschedule_turn(ctx, turn, TurnPeriod(turn.starts_at, first))


def start_omitted_turn(ctx: Context, state: RotationState) -> None:
    """Start the rest of the current period after a break has ended early, unless a turn starts today anyway."""
    schedule = state.schedule
    first = schedule.series.find_first(schedule.timezone)
    if state.rotation.follows_meetings or first is None or first > ctx.now or not schedule.includes(ctx.now):
        return
    today = schedule.get_day(ctx.now)
    rest = schedule.make_period(ctx.now)
    if schedule.is_skipped(rest) or schedule.get_day(rest.ends_at) == today:
        return
    if not (schedule.has_working_day(rest) or schedule.series.has_occurrence_on(today, schedule.timezone)):
        return
    turn = next((turn for turn in state.turns if turn.is_unfinished and rest.get_overlap(turn)), None)
    if turn is None:
        add_turn(ctx, state.rotation, rest)
    elif turn.starts_at > ctx.now:
        reschedule_turn(ctx, turn, rest)


def add_turn(ctx: Context, rotation: Rotation, period: TurnPeriod, meeting_number: int | None = None) -> None:
    """Store a new turn without holders."""
    ctx.tx.add(
        Turn(
            key=ctx.generate_key(),
            group_id=rotation.group_id,
            rotation_id=rotation.id,
            number=short_ids.allocate_number(ctx.tx, rotation.group_id, "turn"),
            starts_at=period.starts_at,
            ends_at=period.ends_at,
            meeting_number=meeting_number,
            changed_at=ctx.now,
        )
    )


def reschedule_turn(ctx: Context, turn: Turn, period: TurnPeriod) -> None:
    """Give a turn a period, and restore it with its holders if it was called off."""
    if (turn.starts_at, turn.ends_at) == period and not turn.is_called_off:
        return
    turn.mark_changed(ctx.now)
    turn.starts_at = period.starts_at
    turn.ends_at = period.ends_at
    if turn.is_called_off:
        was_offered = any(row.state != AssigneeStatus.REPLANNED for row in turn.assignments)
        turn.state = TurnStatus.ASSIGNED if was_offered else TurnStatus.PLANNED
    if turn.state != TurnStatus.PLANNED:
        turn.rescheduled_at = ctx.now


def call_off_turn(ctx: Context, turn: Turn, status: TurnStatus) -> None:
    """Skip or cancel a turn."""
    turns.cancel_swap_requests(ctx.tx, turn.id)
    turn.mark_changed(ctx.now)
    if turn.state == TurnStatus.PLANNED:
        release_shown_holders(turn, ctx.now)
    elif turn.is_unfinished:
        turn.rescheduled_at = ctx.now
    turn.state = status


def release_shown_holders(turn: Turn, now: datetime) -> None:
    """Empty a turn that is only planned. Its holders keep a claim to it, in case the change is undone."""
    claims = {row.participant_number: row for row in list_earlier_claims(turn, now)}
    for holder in turn.holders:
        claims.setdefault(holder.participant_number, holder)
    # The claims expire together. A weaker one that lasted longer would take the turn from whoever has got it back.
    for claim in claims.values():
        claim.set_state(AssigneeStatus.REPLANNED, now)
    turn.assignments = list(claims.values())
