"""What people are asked about a turn, and on which days."""

from __future__ import annotations

from datetime import datetime, time, timedelta
from enum import Enum
from typing import Final

from bot.dates.timezones import get_timezone, get_weekend_days, local_to_utc
from storage.rotation.turns import Assignee, AssigneeStatus, Turn, TurnStatus

ASKED: Final = timedelta(days=7)
"""How long before a turn the next one in the order is asked."""
DAY: Final = timedelta(days=1)


def day_before(starts: datetime, days: int, zone: str) -> datetime:
    """The beginning of the day so many days before a turn. Instead of a weekend it is the last working day."""
    day = starts.astimezone(get_timezone(zone)).date() - days * DAY
    while day.weekday() in get_weekend_days(zone):
        day -= DAY
    return local_to_utc(datetime.combine(day, time()), zone)


def last_day(turn: Turn) -> datetime:
    """Noon of the last day of a turn: the day before the next one begins, unless that is on the same day."""
    begins, over = (at.astimezone(get_timezone(turn.zone)).date() for at in (turn.starts_at, turn.ends_at))
    return local_to_utc(datetime.combine(max(begins, over - DAY), time(12)), turn.zone)


def backup_asked(starts: datetime, asked_at: datetime, zone: str) -> datetime:
    """When the backup is asked, if there is no answer: two days before the turn. But who was asked late has a day to
    answer, and nobody is asked at a weekend."""
    at = max(day_before(starts, 2, zone), asked_at + DAY)
    while at.astimezone(get_timezone(zone)).weekday() in get_weekend_days(zone):
        at += DAY
    return at


def without_answer(turn: Turn, at: datetime) -> list[Assignee]:
    """Whose turn the backup can take over: they did not answer in time, or are away while it runs."""
    if turn.state == TurnStatus.RUNNING:
        return [each for each in turn.holders if each.state == AssigneeStatus.AWAY]
    waiting = (each for each in turn.holders if each.state == AssigneeStatus.ASKED)
    return [each for each in waiting if at >= backup_asked(turn.starts_at, each.since, turn.zone)]


class Question(Enum):
    """What somebody is asked about a turn."""

    SWAP = "swap"
    OWN = "own"
    BACK = "back"
    """They said no, and nobody else has said yes since: they may have it back."""
    BACKUP = "backup"


def question(turn: Turn, participant: int, at: datetime) -> Question | None:
    """What this participant can say yes or no to now."""
    if turn.state == TurnStatus.RUNNING and at < turn.ends_at:
        return Question.BACKUP if turn.deputy == participant and without_answer(turn, at) else None
    if not turn.is_ahead or at >= turn.starts_at:
        return None
    if turn.swap_with == participant:
        return Question.SWAP
    place = turn.place(participant)
    if place is not None and place.has_it:
        return Question.OWN
    if turn.deputy == participant and without_answer(turn, at):
        return Question.BACKUP
    answered = any(each.state == AssigneeStatus.CONFIRMED for each in turn.holders)
    return Question.BACK if place and place.state == AssigneeStatus.DECLINED and not answered else None
