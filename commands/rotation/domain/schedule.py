"""The dates of a rotation's turns, and how existing turns follow a change of them."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import date, datetime, time, timedelta
from typing import NamedTuple, override

from bot.dates.series import Breaks, DayRange, Series, merge_breaks
from bot.dates.timezones import get_timezone, local_to_utc
from bot.dates.units import DAY
from bot.frozen import frozen
from commands.rotation.domain.confirmation import is_working_day
from storage.rotation.turns import Turn, TurnStatus


class TurnPeriod(NamedTuple):
    """The start and the end of a turn."""

    starts_at: datetime
    ends_at: datetime

    def get_last_day(self, timezone: str) -> datetime:
        """Return the time to display as the turn's last day: one day before its end, but not before its start."""
        day_before = self.ends_at.astimezone(get_timezone(timezone)).replace(tzinfo=None) - DAY
        return max(self.starts_at, local_to_utc(day_before, timezone))

    def get_overlap(self, other: TurnPeriod | Turn) -> timedelta:
        """Return the time that both have in common, which may be zero."""
        return max(min(self.ends_at, other.ends_at) - max(self.starts_at, other.starts_at), timedelta())


@frozen
class TurnSchedule:
    """A rotation's series, with its group's time zone and holiday."""

    series: Series
    timezone: str
    holidays: Breaks

    def get_day(self, instant: datetime) -> date:
        """Return the day of an instant in the series' calendar."""
        return self.series.get_day(instant, self.timezone)

    def includes(self, instant: datetime) -> bool:
        """Return whether a turn may start on an instant's day."""
        return self.series.includes(instant, self.timezone, self.holidays)

    def is_omitted(self, instant: datetime) -> bool:
        """Return whether an instant's day is skipped or paused."""
        return self.series.is_omitted(instant, self.timezone, self.holidays)

    def make_period(self, starts_at: datetime) -> TurnPeriod:
        """Build the period from an instant to the rule's next occurrence, even if that one is omitted."""
        return TurnPeriod(starts_at, self.series.find_next_by_rule(starts_at, self.timezone) or starts_at + DAY)

    def has_working_day(self, period: TurnPeriod) -> bool:
        """Return whether any day of a period, up to the one that is shown as its last, is a working day."""
        first = self.get_day(period.starts_at)
        last = self.get_day(period.get_last_day(self.timezone))
        pauses = merge_breaks(self.series.pauses + self.holidays)
        return any(is_working_day(first + days * DAY, self.timezone, pauses) for days in range((last - first).days + 1))

    def iterate_periods(self, earliest: datetime) -> Iterator[TurnPeriod]:
        """Yield the periods of the turns that start at or after an instant. There may be no end to them.

        What a pause leaves of a turn needs a working day.
        """
        pauses = merge_breaks(self.series.pauses + self.holidays)
        delayed = {start for pause in pauses if (start := self._find_delayed_start(pause))}
        delayed = {start for start in delayed if self.has_working_day(self.make_period(start))}
        while True:
            regular = self.series.find_next(earliest - datetime.resolution, self.timezone, self.holidays)
            starts = [start for start in (regular, *delayed) if start is not None and start >= earliest]
            if not starts:
                return
            period = self.make_period(min(starts))
            yield period
            earliest = period.ends_at

    def get_nearest_handover(self, target: datetime, now: datetime) -> datetime:
        """Return the rule's future occurrence that is nearest to `target`."""
        later = self.make_period(target - datetime.resolution).ends_at
        nearest = later
        candidate = max(now, target - (later - target))
        while (candidate := self.make_period(candidate).ends_at) < target:
            nearest = candidate
        return nearest

    def find_meeting_number(self, period: TurnPeriod) -> int | None:
        """Return None, because these turns follow no meetings."""
        return None

    def estimate_turn_days(self) -> int:
        """Return the length of the rule's first turn in whole days."""
        first = self.series.find_first(self.timezone)
        return round((self.make_period(first).ends_at - first) / DAY) if first else 0

    def is_skipped(self, rest: TurnPeriod) -> bool:
        """Return whether a period is the rest of a turn whose first day is skipped."""
        return any(
            self.make_period(self._get_instant(day, time.max)).ends_at == rest.ends_at
            for day in self.series.skipped_days
            if self.series.has_occurrence_on(day, self.timezone)
        )

    def _find_delayed_start(self, pause: DayRange) -> datetime | None:
        """Return when a turn that was due during a pause starts after it, so that the role is not left vacant."""
        due_at = self.make_period(self._get_instant(pause.first - DAY, time.max)).ends_at
        if self.get_day(due_at) not in pause or self.series.is_hourly:
            return None
        starts_at = self._get_instant(pause.last + DAY, time(*self.series.recurrence.parsed_rule.times_of_day[0]))
        return starts_at if self.includes(starts_at) and not self.is_skipped(self.make_period(starts_at)) else None

    def _get_instant(self, day: date, hour: time) -> datetime:
        return local_to_utc(datetime.combine(day, hour), self.series.recurrence.parsed_rule.timezone or self.timezone)


@frozen
class MeetingSchedule(TurnSchedule):
    """A schedule in which a turn lasts from one meeting to the next. The last one lasts a day."""

    meeting_numbers: Mapping[datetime, int | None]
    """The next meetings by their start, earliest first."""

    @override
    def find_meeting_number(self, period: TurnPeriod) -> int | None:
        """Return the number of the meeting with which a period starts, if it has one yet."""
        return self.meeting_numbers.get(period.starts_at)

    @override
    def make_period(self, starts_at: datetime) -> TurnPeriod:
        """Build the period from an instant to the next meeting."""
        return TurnPeriod(starts_at, self.get_nearest_handover(starts_at + DAY, starts_at))

    @override
    def iterate_periods(self, earliest: datetime) -> Iterator[TurnPeriod]:
        """Yield a period for each meeting from an instant on, unless the rotation omits its day."""
        return (self.make_period(start) for start in self.meeting_numbers if start >= earliest and self.includes(start))

    @override
    def get_nearest_handover(self, target: datetime, now: datetime) -> datetime:
        """Return the start of the next meeting, or `target` if there is none."""
        return next((start for start in self.meeting_numbers if start > now), target)


def match_turns_to_periods(
    schedule: TurnSchedule, turns: Sequence[Turn], periods: Sequence[TurnPeriod]
) -> dict[int, TurnPeriod]:
    """Return, by turn id, the period that each future turn takes. A turn that gets none is left out.

    A turn keeps its start if it can, and otherwise moves to the free period that overlaps it most. Offered turns
    choose before planned ones. A turn that was called off is restored only to a period with its own start or end.
    The turn of a meeting goes wherever that meeting goes, and does not move if it is cancelled.
    """

    def has_same_meeting(period: TurnPeriod, turn: Turn) -> bool:
        return turn.meeting_number is not None and turn.meeting_number == schedule.find_meeting_number(period)

    def can_move(period: TurnPeriod, turn: Turn) -> bool:
        is_bound = isinstance(schedule, MeetingSchedule) and turn.meeting_number is not None
        return not is_bound and bool(period.get_overlap(turn))

    free = list(periods)
    matches: dict[int, TurnPeriod] = {}
    offered = [turn for turn in turns if turn.state == TurnStatus.ASSIGNED]
    planned = [turn for turn in turns if turn.state == TurnStatus.PLANNED]
    called_off = [turn for turn in turns if turn.is_called_off]
    steps: tuple[tuple[list[Turn], Callable[[TurnPeriod, Turn], object]], ...] = (
        (offered + planned + called_off, has_same_meeting),
        (offered, lambda period, turn: period.starts_at == turn.starts_at),
        (offered, can_move),
        (planned + called_off, lambda period, turn: period.starts_at == turn.starts_at),
        (planned, can_move),
        (called_off, lambda period, turn: period.ends_at == turn.ends_at and can_move(period, turn)),
    )
    for candidates, fits in steps:
        for turn in candidates:
            if turn.id not in matches and (fitting := [period for period in free if fits(period, turn)]):
                matches[turn.id] = max(fitting, key=TurnPeriod(turn.starts_at, turn.ends_at).get_overlap)
                free.remove(matches[turn.id])
    return matches


def get_last_day(turn: Turn) -> datetime:
    """Return the time to display as a turn's last day. See `TurnPeriod.get_last_day`."""
    return TurnPeriod(turn.starts_at, turn.ends_at).get_last_day(turn.group.timezone)
