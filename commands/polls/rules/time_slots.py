"""A time to meet: who has to get up at night, and which moment shares that burden.

Night is from 22:00 to 07:00 on the clock of the person who answered. It is told by region, never by person.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from datetime import UTC, date, datetime, time
from fractions import Fraction
from typing import Final

from bot.frozen import frozen
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.results import PollResult, Slot
from commands.polls.rules.scores import parse_scores
from commands.polls.rules.verdict import ResultReason

NIGHT, MORNING = 22, 7
STAMP: Final = "%Y-%m-%dT%H:%MZ"
"""How a moment is written as an option: it means one instant, and sorts by time."""


def stamp_of(at: date) -> str:
    """A moment as an option; or a whole day, which is the same day for readers in each zone."""
    return f"{at.astimezone(UTC):{STAMP}}" if isinstance(at, datetime) else at.isoformat()


def is_day(stamp: str) -> bool:
    return "T" not in stamp


def moment(stamp: str) -> datetime:
    """Of a whole day, its noon in UTC."""
    if is_day(stamp):
        return datetime.combine(date.fromisoformat(stamp), time(12), UTC)
    return datetime.strptime(stamp, STAMP).replace(tzinfo=UTC)


@frozen
class Answer:
    """What somebody answered. `region` and `zone` are where they live."""

    region: str
    zone: str
    choice: str


def is_unsocial(at: datetime) -> bool:
    """Whether a clock that shows this is in an unsocial hour."""
    return at.hour >= NIGHT or at.hour < MORNING


def suggest(
    result: PollResult,
    options: Sequence[str],
    answers: Iterable[Answer],
    clock: Callable[[datetime, str], datetime],
) -> PollResult:
    """The result with the moment that is suggested. `clock` shows an instant in a zone.

    Only moments count that at least half of those who answered can make, or anybody where there is none. Among them it
    is the one that

    - burdens the smallest share of people in its most burdened region,
    - burdens the fewest people,
    - suits the most people, then perhaps suits the most, and
    - is the earliest.
    """
    people = tuple(answers)
    if not people:
        return result
    times = [_slot(f"#{number}", stamp, people, clock) for number, stamp in enumerate(options, 1)]
    possible = [each for each in times if each[0].yes + each[0].maybe]
    half = [each for each in possible if 2 * (each[0].yes + each[0].maybe) >= len(people)]
    best = min(half or possible, key=_burden, default=None)
    answers_of = ((best[0].option, best[0].yes + best[0].maybe),) if best else ()
    verdict = replace(result.verdict, case=ResultReason.TIME, answers=answers_of)
    return replace(result, verdict=verdict, slots=tuple(slot for slot, _ in times))


def _slot(
    option: str, stamp: str, answers: Sequence[Answer], clock: Callable[[datetime, str], datetime]
) -> tuple[Slot, Fraction]:
    """The moment, and how large a share of the most burdened region has night then."""
    people: Counter[str] = Counter()
    burdened: Counter[str] = Counter()
    marks: Counter[int] = Counter()
    zones = {answer.zone for answer in answers}
    unsocial = {zone: not is_day(stamp) and is_unsocial(clock(moment(stamp), zone)) for zone in zones}
    for answer in answers:
        people[answer.region] += 1
        burdened[answer.region] += unsocial[answer.zone]
        marks[parse_scores(VotingMethod.AVAILABILITY, answer.choice).get(option, 0)] += 1
    worst = max(Fraction(burdened[region], people[region]) for region in people)
    return Slot(option, marks[2], marks[1], burdened.total()), worst


def _burden(time: tuple[Slot, Fraction]) -> tuple[Fraction, int, int, int]:
    slot, worst = time
    return worst, slot.unsocial, -slot.yes, -slot.maybe
