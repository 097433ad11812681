"""The order of the speaker queue.

In the fair order, those who have not yet spoken in the meeting come first, then those whose stakeholder
group has spoken least often, then those who asked first. Only a point of order overtakes someone who has
been announced as the next speaker.
"""

from collections import Counter
from collections.abc import Callable, Sequence
from enum import Enum
from operator import attrgetter

from bot.domain.members import SpeakerOrder
from bot.frozen import frozen
from storage.optional.meetings.speakers import Speech


class SpeakerPriorityReason(Enum):
    """Why a speaker is next although others are waiting."""

    POINT_OF_ORDER = "they raise a point of order"
    ASKED_FIRST = "they asked first"
    NOT_YET_HEARD = "they have not spoken"
    GROUP_NOT_YET_HEARD = "their stakeholder group has not spoken"
    GROUP_HEARD_LESS = "their stakeholder group has spoken less often"
    ALREADY_ANNOUNCED = "they were next already"


@frozen
class SpeakerQueue:
    """The current speaker, and those who are waiting in speaking order."""

    current_speech: Speech | None
    """The last person who was given the floor on the current agenda item."""
    waiting_speeches: Sequence[Speech]
    priority_reason: SpeakerPriorityReason | None
    """Why the first in the queue is next. None if fewer than two are waiting."""
    speech_count: int
    """How often the floor has been given in this meeting."""


def make_speaker_queue(speeches: Sequence[Speech], order: SpeakerOrder, item_position: int) -> SpeakerQueue:
    """Order the pending requests to speak.

    Args:
        speeches: All speeches and requests of the meeting, in the order in which they were requested.
        order: The group's setting for the order of speakers.
        item_position: The position of the current agenda item.
    """
    delivered = list_delivered_speeches(speeches)
    heard = Counter(_list_counter_keys(delivered))

    def priority(speech: Speech) -> tuple[bool, int]:
        """Return the priority, lowest first. Those ahead in the queue count as having spoken."""
        return heard[speech.speaker_number] > 0, heard[speech.speaker.stakeholder_name]

    def sort_key(speech: Speech) -> tuple[object, ...]:
        fair = priority(speech) if order is SpeakerOrder.FAIR else ()
        return (False, speech.id) if speech.is_point_of_order else (True, not speech.is_next_speaker, *fair, speech.id)

    pending = [speech for speech in speeches if not speech.speaking_order]
    waiting = list[Speech]()
    reason = _explain_priority(min(pending, key=sort_key), pending[0], priority) if len(pending) > 1 else None
    while pending:
        waiting.append(min(pending, key=sort_key))
        pending.remove(waiting[-1])
        heard.update(_list_counter_keys(waiting[-1:]))
    last = delivered[-1] if delivered else None
    current = last if last is not None and last.agenda_position == item_position else None
    return SpeakerQueue(current, waiting, reason, len(delivered))


def list_delivered_speeches(speeches: Sequence[Speech]) -> list[Speech]:
    """List the speeches of those who were given the floor, in that order."""
    return sorted((speech for speech in speeches if speech.speaking_order), key=attrgetter("speaking_order"))


def _list_counter_keys(speeches: Sequence[Speech]) -> list[int | str | None]:
    """List the participant and stakeholder group of each speech. None stands for no stakeholder group."""
    return [
        key
        for speech in speeches
        if not speech.is_point_of_order
        for key in (speech.speaker_number, speech.speaker.stakeholder_name)
    ]


def _explain_priority(
    first: Speech, asked_first: Speech, priority: Callable[[Speech], tuple[bool, int]]
) -> SpeakerPriorityReason:
    """Return the reason to give to the person who asked first."""
    own = priority(first)
    other = priority(asked_first)
    if first.is_point_of_order:
        return SpeakerPriorityReason.POINT_OF_ORDER
    if first is asked_first:
        return SpeakerPriorityReason.ASKED_FIRST
    if own >= other:
        return SpeakerPriorityReason.ALREADY_ANNOUNCED
    if own[0] < other[0]:
        return SpeakerPriorityReason.NOT_YET_HEARD
    return SpeakerPriorityReason.GROUP_HEARD_LESS if own[1] else SpeakerPriorityReason.GROUP_NOT_YET_HEARD
