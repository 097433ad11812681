"""Rules for when members are asked to confirm a turn, and what they are asked."""

from __future__ import annotations

from datetime import datetime, time, timedelta
from enum import Enum
from typing import Final

from bot.dates.timezones import get_timezone, get_weekend_days, local_to_utc
from storage.rotation.turns import Assignee, AssigneeStatus, Turn, TurnStatus

ASKED: Final = timedelta(days=7)
"""How long before a turn its holders are asked to confirm."""
DAY: Final = timedelta(days=1)


def day_before(starts: datetime, days: int, zone: str) -> datetime:
    """Return the start of the local day `days` days before a turn, in UTC.

    If that day falls on a weekend, the last working day before it is used.
    """
    day = starts.astimezone(get_timezone(zone)).date() - days * DAY
    while day.weekday() in get_weekend_days(zone):
        day -= DAY
    return local_to_utc(datetime.combine(day, time()), zone)


def last_day(turn: Turn) -> datetime:
    """Return local noon on a turn's last day: the day before it ends, or its first day if that is later."""
    start_date, end_date = (
        boundary.astimezone(get_timezone(turn.zone)).date() for boundary in (turn.starts_at, turn.ends_at)
    )
    return local_to_utc(datetime.combine(max(start_date, end_date - DAY), time(12)), turn.zone)


def backup_asked(starts: datetime, asked_at: datetime, zone: str) -> datetime:
    """Return when the backup is asked if the holder has not answered.

    This is two days before the turn, but at least a day after the holder was asked, and never at a weekend.
    """
    request_at = max(day_before(starts, 2, zone), asked_at + DAY)
    while request_at.astimezone(get_timezone(zone)).weekday() in get_weekend_days(zone):
        request_at += DAY
    return request_at


def without_answer(turn: Turn, at: datetime) -> list[Assignee]:
    """List the holders whom the backup may replace: those who did not answer in time, or are away mid-turn."""
    if turn.state == TurnStatus.RUNNING:
        return [holder for holder in turn.holders if holder.state == AssigneeStatus.AWAY]
    unconfirmed = (holder for holder in turn.holders if holder.state == AssigneeStatus.ASKED)
    return [holder for holder in unconfirmed if at >= backup_asked(turn.starts_at, holder.since, turn.zone)]


class Question(Enum):
    """What a member can accept or decline about a turn."""

    SWAP = "swap"
    """Another member has proposed a swap."""
    OWN = "own"
    """The turn is the member's own."""
    BACK = "back"
    """The member declined, and can take the turn back because nobody else has confirmed it."""
    BACKUP = "backup"
    """The member is the backup, and a holder has not answered or is away."""


def question(turn: Turn, participant: int, at: datetime) -> Question | None:
    """Return what a participant can currently accept or decline about a turn, if anything."""
    if turn.state == TurnStatus.RUNNING and at < turn.ends_at:
        return Question.BACKUP if turn.deputy == participant and without_answer(turn, at) else None
    if not turn.is_ahead or at >= turn.starts_at:
        return None
    if turn.swap_with == participant:
        return Question.SWAP
    assignment = turn.place(participant)
    if assignment is not None and assignment.has_it:
        return Question.OWN
    if turn.deputy == participant and without_answer(turn, at):
        return Question.BACKUP
    is_confirmed = any(holder.state == AssigneeStatus.CONFIRMED for holder in turn.holders)
    return (
        Question.BACK
        if assignment and assignment.state == AssigneeStatus.DECLINED and not is_confirmed
        else None
    )
