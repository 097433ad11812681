"""The order of the speaker queue.

In the fair order, those who have not yet spoken in the meeting come first, then those whose stakeholder
group has spoken least often, then those who asked first. Only a point of order overtakes someone who has
been announced as the next speaker.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from enum import Enum

from bot.frozen import frozen
from bot.models.members import SpeakerOrder
from storage.meetings.speakers import Speech


class Reason(Enum):
    """Why a speaker is next although others are waiting."""

    ORDER = "they raise a point of order"
    FIRST = "they asked first"
    NEW = "they have not spoken"
    GROUP_NEW = "their stakeholder group has not spoken"
    GROUP_LESS = "their stakeholder group has spoken less often"
    NAMED = "they were next already"


@frozen
class Floor:
    """The current speaker, and those who are waiting in speaking order."""

    speaks: Speech | None
    """The last person who was given the floor on the current agenda item."""
    waiting: Sequence[Speech]
    reason: Reason | None
    """Why the first in the queue is next. None if fewer than two are waiting."""
    turns: int
    """How often the floor has been given in this meeting."""


def floor_of(speeches: Sequence[Speech], order: SpeakerOrder, topic: int) -> Floor:
    """Order the pending requests to speak.

    Args:
        speeches: All speeches and requests of the meeting, in the order in which they were requested.
        order: The group's setting for the order of speakers.
        item_position: The position of the current agenda item.
    """
    delivered = [speech for speech in speeches if speech.turn]
    heard = Counter(_marks(delivered))

    def priority(speech: Speech) -> tuple[bool, int]:
        """Return the priority, lowest first. Those ahead in the queue count as having spoken."""
        return heard[speech.participant] > 0, heard[speech.stakeholder]

    def sort_key(speech: Speech) -> tuple[object, ...]:
        fair = priority(speech) if order is SpeakerOrder.FAIR else ()
        return (False, speech.id) if speech.is_order else (True, not speech.is_next, *fair, speech.id)

    pending, waiting = [speech for speech in speeches if not speech.turn], list[Speech]()
    reason = _reason(min(pending, key=sort_key), pending[0], priority) if len(pending) > 1 else None
    while pending:
        waiting.append(min(pending, key=sort_key))
        pending.remove(waiting[-1])
        heard.update(_marks(waiting[-1:]))
    last = max(delivered, key=lambda speech: speech.turn, default=None)
    current = last if last is not None and last.topic == topic else None
    return Floor(current, waiting, reason, last.turn if last else 0)


def _marks(speeches: Sequence[Speech]) -> list[int | str]:
    """List the participant and stakeholder group of each speech. "" stands for no stakeholder group."""
    return [
        key for speech in speeches if not speech.is_order for key in (speech.participant, speech.stakeholder)
    ]


def _reason(first: Speech, asked_first: Speech, place: Callable[[Speech], tuple[bool, int]]) -> Reason:
    """Return the reason to give to the person who asked first."""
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
