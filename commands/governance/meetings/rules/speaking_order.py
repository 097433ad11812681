"""Who speaks next, and why. Of those who wait it is first who has not spoken in this meeting, then whose stakeholder
group has spoken least often, then who asked first. Who was named as the next one is not overtaken,
except by a point of order."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from enum import Enum

from bot.frozen import frozen
from bot.models.members import SpeakerOrder
from storage.meetings.speakers import Speech


class Reason(Enum):
    """Why somebody is next, though others wait."""

    ORDER = "they raise a point of order"
    FIRST = "they asked first"
    NEW = "they have not spoken"
    GROUP_NEW = "their stakeholder group has not spoken"
    GROUP_LESS = "their stakeholder group has spoken less often"
    NAMED = "they were next already"


@frozen
class Floor:
    """Who speaks, and who waits, the next one first."""

    speaks: Speech | None
    """The last who began, at this topic."""
    waiting: Sequence[Speech]
    reason: Reason | None
    """Why the first of them is next. None: nobody else waits."""
    turns: int
    """How often somebody began to speak in this meeting."""


def floor_of(speeches: Sequence[Speech], order: SpeakerOrder, topic: int) -> Floor:
    """`speeches`: all of a meeting, in the order in which people asked. `topic`: the place of the one that runs."""
    spoke = [each for each in speeches if each.turn]
    heard = Counter(_marks(spoke))

    def place(each: Speech) -> tuple[bool, int]:
        """The smaller, the earlier. Who comes before them in the list counts as if they had spoken."""
        return heard[each.participant] > 0, heard[each.stakeholder]

    def is_before(each: Speech) -> tuple[object, ...]:
        fair = place(each) if order is SpeakerOrder.FAIR else ()
        return (False, each.id) if each.is_order else (True, not each.is_next, *fair, each.id)

    left, waiting = [each for each in speeches if not each.turn], list[Speech]()
    reason = _reason(min(left, key=is_before), left[0], place) if len(left) > 1 else None
    while left:
        waiting.append(min(left, key=is_before))
        left.remove(waiting[-1])
        heard.update(_marks(waiting[-1:]))
    last = max(spoke, key=lambda each: each.turn, default=None)
    speaks = last if last is not None and last.topic == topic else None
    return Floor(speaks, waiting, reason, last.turn if last else 0)


def _marks(speeches: Sequence[Speech]) -> list[int | str]:
    """Each participant, and each stakeholder group: the empty one is that of people without any."""
    return [mark for each in speeches if not each.is_order for mark in (each.participant, each.stakeholder)]


def _reason(first: Speech, asked_first: Speech, place: Callable[[Speech], tuple[bool, int]]) -> Reason:
    """What to say to the one who asked first."""
    own, other = place(first), place(asked_first)
    if first.is_order:
        return Reason.ORDER
    if first is asked_first:
        return Reason.FIRST
    if own >= other:
        return Reason.NAMED
    if own[0] < other[0]:
        return Reason.NEW
    return Reason.GROUP_LESS if own[1] else Reason.GROUP_NEW
