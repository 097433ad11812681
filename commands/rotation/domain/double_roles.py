"""Who has two roles at once. The order allows that, so they and the coordinators are told."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from datetime import datetime
from operator import attrgetter
from typing import NamedTuple

from bot.ids import ParticipantNumber
from commands.rotation.domain.confirmation import has_plain_role
from storage.rotation.rotations import Rotation
from storage.rotation.turns import Turn, TurnAssignment, TurnStatus


class DoubleRole(NamedTuple):
    """A holder of `turn` who also holds `other`, in another rotation."""

    holder: TurnAssignment
    turn: Turn
    other: Turn


class CoincidingLists(NamedTuple):
    """Two rotations whose lists give most turns to the same people. Starting the newer one later can fix that."""

    older: Rotation
    newer: Rotation
    last_turn: Turn
    """The newer rotation's last turn with a double role."""


def _get_end_of_work(turn: Turn) -> datetime:
    """Return until when a turn occupies its holders. A note-taker has nothing to do between two meetings."""
    is_for_meeting = turn.rotation.follows_meetings and has_plain_role(turn.rotation)
    return turn.starts_at + datetime.resolution if is_for_meeting else turn.ends_at


def list_simultaneous_turns(turn: Turn, candidates: Iterable[Turn], now: datetime) -> list[Turn]:
    """List the turns of other rotations that overlap what is left of a turn."""
    start = max(turn.starts_at, now)
    end = _get_end_of_work(turn)
    others = (other for other in candidates if other.starts_at < end and other.rotation_id != turn.rotation_id)
    return [other for other in others if start < min(end, _get_end_of_work(other))]


def list_double_roles(turns: Iterable[Turn], candidates: Iterable[Turn], now: datetime) -> list[DoubleRole]:
    """List the holders of some turns who hold one of the `candidates` at the same time."""
    by_holder = defaultdict[ParticipantNumber, list[Turn]](list)
    for other in candidates:
        for number in other.holder_numbers:
            by_holder[number].append(other)
    return [
        DoubleRole(holder, turn, other)
        for turn in turns
        for holder in turn.holders
        for other in list_simultaneous_turns(turn, by_holder[holder.participant_number], now)
    ]


def list_offered_double_roles(turns: Iterable[Turn], now: datetime) -> list[DoubleRole]:
    """List the double roles among a group's offered and running turns, each under the turn that starts later."""
    offered = [turn for turn in turns if turn.state in (TurnStatus.ASSIGNED, TurnStatus.RUNNING)]
    position = attrgetter("starts_at", "rotation_id")
    doubles = list_double_roles(offered, offered, now)
    return [double for double in doubles if position(double.turn) > position(double.other)]


def find_coinciding_lists(newer: Rotation, unfinished: Sequence[Turn], now: datetime) -> CoincidingLists | None:
    """Return how a rotation's list coincides with an older one, if it does. `unfinished` are the group's turns."""
    if not newer.chosen_order:
        return None
    upcoming = [turn for turn in unfinished if turn.rotation_id == newer.id and turn.is_upcoming]
    older_turns = defaultdict[int, list[Turn]](list)
    for turn in unfinished:
        if turn.rotation.number < newer.number:
            older_turns[turn.rotation_id].append(turn)
    for others in older_turns.values():
        doubles = list_double_roles(upcoming, others, now)
        if 2 * len({double.turn.id for double in doubles}) <= len(upcoming) or not others[0].rotation.chosen_order:
            continue
        busy_count = max(
            sum(len(other.holders) for other in list_simultaneous_turns(turn, others, now)) for turn in upcoming
        )
        if busy_count + newer.holders_per_turn <= len(newer.chosen_order):
            return CoincidingLists(others[0].rotation, newer, doubles[-1].turn)
    return None


def shift_list(lists: CoincidingLists, turns: Sequence[Turn]) -> tuple[int, ...]:
    """Return the newer list, beginning so that each of its `turns` goes to whoever was to follow.

    If Ana, Ben and Cleo are listed, and Ben is shown for the first turn, the result is Cleo, Ana and Ben.
    It counts back from the last double role, because a swap or a refusal more often changes the nearest turns.
    """
    rotation = lists.newer
    entries = rotation.chosen_order
    holder = lists.last_turn.holders[0]
    entry = holder.participant_number if rotation.has_chosen_order else holder.stakeholder_id
    place = entries.index(entry) if entry in entries else 0
    distance = sum(turn.starts_at < lists.last_turn.starts_at for turn in turns)
    top = (place + (1 - distance) * rotation.holders_per_turn) % len(entries)
    return entries[top:] + entries[:top]
