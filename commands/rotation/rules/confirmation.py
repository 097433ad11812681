"""What people are asked about a turn, and on which days."""

from __future__ import annotations

from datetime import datetime, time, timedelta
from enum import Enum
from typing import Final

from bot.dates.timezones import local, rules_of, weekend
from storage.rotation.turns import Holder, HolderState, State, Turn

ASKED: Final = timedelta(days=7)
"""How long before a turn the next one in the order is asked."""
DAY: Final = timedelta(days=1)


def day_before(starts: datetime, days: int, zone: str) -> datetime:
    """The beginning of the day so many days before a turn. Instead of a weekend it is the last working day."""
    day = starts.astimezone(rules_of(zone)).date() - days * DAY
    while day.weekday() in weekend(zone):
        day -= DAY
    return local(datetime.combine(day, time()), zone)


def last_day(turn: Turn) -> datetime:
    """Noon of the last day of a turn: the day before the next one begins, unless that is on the same day."""
    begins, over = (at.astimezone(rules_of(turn.zone)).date() for at in (turn.starts_at, turn.ends_at))
    return local(datetime.combine(max(begins, over - DAY), time(12)), turn.zone)


def backup_asked(starts: datetime, asked_at: datetime, zone: str) -> datetime:
    """When the backup is asked, if there is no answer: two days before the turn. But who was asked late has a day to
    answer, and nobody is asked at a weekend."""
    at = max(day_before(starts, 2, zone), asked_at + DAY)
    while at.astimezone(rules_of(zone)).weekday() in weekend(zone):
        at += DAY
    return at


def without_answer(turn: Turn, at: datetime) -> list[Holder]:
    """Whose turn the backup can take over: they did not answer in time, or are away while it runs."""
    if turn.state == State.RUNNING:
        return [each for each in turn.holders if each.state == HolderState.AWAY]
    waiting = (each for each in turn.holders if each.state == HolderState.ASKED)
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
    if turn.state == State.RUNNING and at < turn.ends_at:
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
    answered = any(each.state == HolderState.CONFIRMED for each in turn.holders)
    return Question.BACK if place and place.state == HolderState.DECLINED and not answered else None
