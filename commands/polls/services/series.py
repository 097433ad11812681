"""Changing the dates of a recurring poll. Only its scheduled round moves: one that has opened keeps its deadline."""

from datetime import datetime, timedelta

from bot.dates.series import DayRange, Series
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
    template = poll if series.recurrence == before.recurrence else _restore_duration(poll, recurrence)
    times = _find_times(ctx, template, series, recurrence.timezone)
    if times is None:
        raise invalid_argument_error(command.edited_series_fields[0], NO_DATE_LEFT_TEXT)
    opens_at, closes_at = times
    if command.every and closes_at - opens_at < (get_poll_policy(ctx.tx, poll).min_duration or timedelta()):
        text = Text("Each round would be shorter than the group’s rules allow. Choose a less frequent schedule.")
        raise invalid_argument_error("every", text)

    recurrence.series = series
    old_times = (poll.opens_at, poll.closes_at)
    seq = _move_round(ctx, poll, series, opens_at, closes_at)
    change = SeriesChange(poll.key, before, series, *old_times, seq)
    return SeriesEdited(SeriesSchedule(recurrence, opens_at), notify_proposer(ctx, poll, seq), change)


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
    opens_at, closes_at = times
    recurrence.series = series
    _move_round(ctx, poll, series, opens_at, closes_at)
    change_notices.retract_change_notice(ctx.tx, poll.group_id, saved.seq, ctx.now)
    return SeriesSchedule(recurrence, opens_at)


def skip_round(ctx: Context, poll: Poll, reason: str) -> None:
    """Leave out the date of a scheduled round, which moves to the next one, and notify the proposer.

    Raises:
        CommandError: The series has too many breaks, or no other date.
    """
    recurrence = ctx.tx.get_one(PollRecurrence, poll.id)
    timezone = recurrence.timezone
    day = recurrence.series.get_day(poll.opens_at, timezone)
    series = add_breaks(
        recurrence.series, [DayRange(day, day)], recurrence.series.get_day(ctx.now, timezone), field="series"
    )
    times = _find_times(ctx, poll, series, timezone)
    if times is None:
        raise invalid_argument_error("series", NO_DATE_LEFT_TEXT)
    recurrence.series = series
    notify_proposer(ctx, poll, move_scheduled_poll(ctx, poll, *times, {"series": series.serialize()}, reason))


def move_rounds_for_holiday(ctx: Context) -> list[str]:
    """Move scheduled rounds out of the group's holiday, or back.

    Those with no date left are cancelled, and their short ids are returned.
    """
    _continue_interrupted_series(ctx)
    cancelled = []
    for recurrence in poll_series.list_scheduled_recurrences(ctx.tx, ctx.group.id):
        poll = ctx.tx.get_one(Poll, recurrence.poll_id)
        if recurrence.series.is_still_due(poll.opens_at, recurrence.timezone, ctx.group.holidays, ctx.now):
            continue
        times = _find_times(ctx, poll, recurrence.series, recurrence.timezone)
        if times is None:
            end_as_canceled(ctx, poll, PollChangeKind.CANCELLED)
            recurrence.is_interrupted = True
            cancelled.append(poll.short_id)
        elif times != (poll.opens_at, poll.closes_at):
            _move_round(ctx, poll, recurrence.series, *times)
    return cancelled


def move_to_timezone(ctx: Context, recurrence: PollRecurrence, timezone: str) -> None:
    """Let a series continue at the same local time in another zone. Its scheduled round keeps its duration."""
    poll = ctx.tx.get_one(Poll, recurrence.poll_id)
    opens_at = recurrence.series.move_occurrence(poll.opens_at, recurrence.timezone, timezone, ctx.now)
    if poll.state == PollStatus.SCHEDULED and opens_at != poll.opens_at:
        # Later rounds copy the duration by the local clock, and the zones may change their clocks on different days.
        start, end = (move_local_time(time, recurrence.timezone, timezone) for time in (poll.opens_at, poll.closes_at))
        _move_round(ctx, poll, recurrence.series, opens_at, opens_at + (end - start))
    recurrence.timezone = timezone


def _continue_interrupted_series(ctx: Context) -> None:
    """Schedule a round of each series that a holiday has ended, if it has a date again."""
    for recurrence in poll_series.list_interrupted_recurrences(ctx.tx, ctx.group.id):
        poll = ctx.tx.get_one(Poll, recurrence.poll_id)
        times = _find_times(ctx, poll, recurrence.series, recurrence.timezone)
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


def _find_times(ctx: Context, poll: Poll, series: Series, timezone: str) -> tuple[datetime, datetime] | None:
    after = min(ctx.now, poll.opens_at - datetime.resolution) if poll.state == PollStatus.SCHEDULED else ctx.now
    for previous in poll_series.list_earlier_polls(ctx.tx, poll.id, limit=1):
        opened_at = previous.opens_at
        if series.follows_timezone:
            opened_at = move_local_time(opened_at, ctx.tx.get_one(PollRecurrence, previous.id).timezone, timezone)
        after = max(after, series.get_period_end(opened_at, timezone))
    return find_next_round_times(series, timezone, ctx.group.holidays, poll, after)


def _move_round(ctx: Context, poll: Poll, series: Series, opens_at: datetime, closes_at: datetime) -> int:
    """Give a scheduled round new times, and return the sequence number of the audit entry."""
    return move_scheduled_poll(ctx, poll, opens_at, closes_at, {"series": series.serialize()})
