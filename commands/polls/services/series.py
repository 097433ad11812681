"""Changing the dates of a recurring poll. Only its scheduled round moves: one that has opened keeps its deadline."""

from datetime import datetime, timedelta

from bot.dates.rule_changes import RuleChange
from bot.dates.series import DayRange, Series, find_break
from bot.dates.timezones import move_local_time
from bot.errors import invalid_argument_error, require_change
from bot.framework.undo import undo_conflict_error
from bot.i18n import Text
from bot.parse.series import NO_DATE_LEFT_TEXT, add_breaks, edit_series
from commands.common.context import Context
from commands.polls.commands.editing import EditPollSeries
from commands.polls.domain.changes import SeriesChange, SeriesEdited, SeriesSchedule
from commands.polls.permissions.editing import require_can_edit_series
from commands.polls.selectors.charter_limits import DEFAULT_POLL_DURATION, get_poll_policy
from commands.polls.services.closing.cancelling import end_as_canceled
from commands.polls.services.editing.rescheduling import move_scheduled_poll
from commands.polls.services.notices import notify_proposer
from commands.polls.services.opening.recurring import add_round, find_next_round_times, require_at_most_daily
from storage.account import change_notices
from storage.db.base import copy_row
from storage.polls import poll_series, polls
from storage.polls.poll_series import PollRecurrence
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, PollStatus

type _Times = tuple[datetime, datetime]
"""When a round opens and closes."""


def edit_poll_series(ctx: Context, command: EditPollSeries) -> SeriesEdited:
    """Edit a poll's series, move its scheduled round accordingly, and notify the proposer.

    Raises:
        CommandError: The series would be invalid or without a future date, or its rounds would be too short.
    """
    recurrence = require_can_edit_series(ctx, command.poll)
    before = recurrence.series
    series = edit_series(ctx, before, command, recurrence.timezone)
    require_at_most_daily(series)
    require_change(before, series)
    poll = ctx.tx.get_one(Poll, recurrence.poll_id)
    usual = poll_series.with_usual_dates(poll, recurrence)
    template = usual if series.recurrence == before.recurrence else _restore_duration(usual, recurrence)
    times = _find_times(ctx, template, series, recurrence.timezone)
    if times is None:
        raise invalid_argument_error(command.edited_series_fields[0], NO_DATE_LEFT_TEXT)
    opens_at, closes_at = times
    if command.every and closes_at - opens_at < (get_poll_policy(ctx.tx, poll).min_duration or timedelta()):
        text = Text("Each round would be shorter than the group’s rules allow. Choose a less frequent schedule.")
        raise invalid_argument_error("every", text)

    recurrence.series = series
    old_times = (usual.opens_at, usual.closes_at)
    moved_times = None if usual is poll else (poll.opens_at, poll.closes_at)
    kept_times = moved_times if times == old_times else None
    if moved_times and RuleChange(before, series, recurrence.timezone).find_new_time(usual.opens_at) == opens_at:
        kept_times = _fit_moved_round(ctx, poll, recurrence, opens_at)
    seq = _move_round(ctx, poll, recurrence, times, kept_times)
    change = SeriesChange(poll.key, before, series, *old_times, seq, moved_times)
    return SeriesEdited(SeriesSchedule(recurrence, poll.opens_at), notify_proposer(ctx, poll, seq), change)


def _fit_moved_round(ctx: Context, poll: Poll, recurrence: PollRecurrence, usual_opens_at: datetime) -> _Times | None:
    """Return the times that a round which was moved by hand keeps, or None if the one after it would come first."""
    following = recurrence.series.find_next(usual_opens_at, recurrence.timezone, ctx.group.holidays)
    if following is None:
        return poll.opens_at, poll.closes_at
    closes_at = min(poll.closes_at, following) if poll.is_check_in_or_question else poll.closes_at
    return (poll.opens_at, closes_at) if poll.opens_at < following else None


def undo_series_edit(ctx: Context, saved: SeriesChange) -> SeriesSchedule:
    """Restore a series and the times of its scheduled round.

    Raises:
        CommandError: That round has opened or was cancelled, or the series has changed again.
    """
    poll = polls.find_by_key(ctx.tx, ctx.group.id, saved.poll_key)
    if poll is None or poll.state != PollStatus.SCHEDULED:
        raise undo_conflict_error()
    recurrence = require_can_edit_series(ctx, poll)
    series = saved.before
    original = copy_row(poll, opens_at=saved.opens_at, closes_at=saved.closes_at)
    times = _find_times(ctx, original, series, recurrence.timezone)
    if times is None or recurrence.series != saved.after:
        raise undo_conflict_error()
    recurrence.series = series
    _move_round(ctx, poll, recurrence, times, saved.moved_times)
    change_notices.retract_change_notice(ctx.tx, poll.group_id, saved.seq, ctx.now)
    return SeriesSchedule(recurrence, poll.opens_at)


def skip_round(ctx: Context, poll: Poll, reason: str) -> None:
    """Leave out the date of a scheduled round, which moves to the next one, and notify the proposer.

    Raises:
        CommandError: The series has too many breaks, or no other date.
    """
    recurrence = ctx.tx.get_one(PollRecurrence, poll.id)
    timezone = recurrence.timezone
    usual = poll_series.with_usual_dates(poll, recurrence)
    day = recurrence.series.get_day(usual.opens_at, timezone)
    series = add_breaks(
        recurrence.series, [DayRange(day, day)], recurrence.series.get_day(ctx.now, timezone), field="series"
    )
    times = _find_times(ctx, usual, series, timezone)
    if times is None:
        raise invalid_argument_error("series", NO_DATE_LEFT_TEXT)
    recurrence.series = series
    notify_proposer(ctx, poll, _move_round(ctx, poll, recurrence, times, reason=reason))


def move_rounds_for_holiday(ctx: Context) -> list[str]:
    """Move scheduled rounds out of the group's holiday, or back.

    Those with no date left are cancelled, and their short ids are returned.
    """
    _continue_interrupted_series(ctx)
    cancelled = []
    for recurrence in poll_series.list_scheduled_recurrences(ctx.tx, ctx.group.id):
        poll = ctx.tx.get_one(Poll, recurrence.poll_id)
        usual = poll_series.with_usual_dates(poll, recurrence)
        if usual is not poll:  # It was moved, so only its new date matters, and its usual one may have passed.
            if not find_break(ctx.group.holidays, recurrence.series.get_day(poll.opens_at, recurrence.timezone)):
                continue
        elif recurrence.series.is_still_due(poll.opens_at, recurrence.timezone, ctx.group.holidays, ctx.now):
            continue
        times = _find_times(ctx, usual, recurrence.series, recurrence.timezone, is_overdue_kept=usual is poll)
        if times is None:
            end_as_canceled(ctx, poll, PollChangeKind.CANCELLED)
            recurrence.is_interrupted = True
            cancelled.append(poll.short_id)
        elif times != (poll.opens_at, poll.closes_at):
            _move_round(ctx, poll, recurrence, times)
    return cancelled


def move_to_timezone(ctx: Context, recurrence: PollRecurrence, timezone: str) -> None:
    """Let a series continue at the same local time in another zone. Its scheduled round keeps its duration."""
    poll = ctx.tx.get_one(Poll, recurrence.poll_id)
    usual = poll_series.with_usual_dates(poll, recurrence)
    opens_at = recurrence.series.move_occurrence(usual.opens_at, recurrence.timezone, timezone, ctx.now)
    # Later rounds copy the duration by the local clock, and the zones may change their clocks on different days.
    start, end = (move_local_time(time, recurrence.timezone, timezone) for time in (usual.opens_at, usual.closes_at))
    if usual is not poll:  # A round that was moved keeps the time that somebody gave it.
        if recurrence.series.follows_timezone:
            recurrence.usual_opens_at, recurrence.usual_closes_at = start, end
    elif poll.state == PollStatus.SCHEDULED and opens_at != poll.opens_at:
        _move_round(ctx, poll, recurrence, (opens_at, opens_at + (end - start)))
    recurrence.timezone = timezone


def _continue_interrupted_series(ctx: Context) -> None:
    """Schedule a round of each series that a holiday has ended, if it has a date again."""
    for recurrence in poll_series.list_interrupted_recurrences(ctx.tx, ctx.group.id):
        poll = ctx.tx.get_one(Poll, recurrence.poll_id)
        times = _find_times(ctx, poll_series.with_usual_dates(poll, recurrence), recurrence.series, recurrence.timezone)
        if times:
            recurrence.is_interrupted = False
            add_round(ctx, poll, recurrence, *times)


def _restore_duration(poll: Poll, recurrence: PollRecurrence) -> Poll:
    """Return a copy with the usual duration, if the next occurrence of the old rule cut this check-in short."""
    if not poll.is_check_in_or_question or poll.closes_at != recurrence.series.find_next_by_rule(
        poll.opens_at, recurrence.timezone
    ):
        return poll
    return copy_row(poll, closes_at=max(poll.closes_at, poll.opens_at + DEFAULT_POLL_DURATION))


def _find_times(
    ctx: Context, poll: Poll, series: Series, timezone: str, *, is_overdue_kept: bool = True
) -> _Times | None:
    """Return the times of a series' next round. With `is_overdue_kept`, a scheduled round's own date may be past."""
    after = ctx.now
    if is_overdue_kept and poll.state == PollStatus.SCHEDULED:
        after = min(after, poll.opens_at - datetime.resolution)
    for previous in poll_series.list_earlier_polls(ctx.tx, poll.id, limit=1):
        recurrence = ctx.tx.get_one(PollRecurrence, previous.id)
        opened_at = recurrence.usual_opens_at or previous.opens_at
        if series.follows_timezone:
            opened_at = move_local_time(opened_at, recurrence.timezone, timezone)
        after = max(after, series.get_period_end(opened_at, timezone))
    return find_next_round_times(series, timezone, ctx.group.holidays, poll, after)


def _move_round(
    ctx: Context,
    poll: Poll,
    recurrence: PollRecurrence,
    times: _Times,
    moved_times: _Times | None = None,
    reason: str = "",
) -> int:
    """Give a scheduled round the `times` of its series, and return the sequence number of the audit entry.

    `moved_times` are those to which somebody has moved this one round, if they still hold.
    """
    recurrence.usual_opens_at, recurrence.usual_closes_at = times if moved_times else (None, None)
    return move_scheduled_poll(ctx, poll, *(moved_times or times), {"series": recurrence.series.serialize()}, reason)
