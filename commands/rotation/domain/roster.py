"""Who has which duty at one moment. Turns change in place, so replanning compares two rosters to see what is new."""

from collections.abc import Hashable, Iterable, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from bot.frozen import frozen
from bot.ids import ParticipantNumber
from commands.rotation.domain.role_input import FACILITATOR_ROLE_NAME
from storage.rotation.turns import Turn, TurnStatus


class SwapRequest(NamedTuple):
    """A holder's request that another member take a turn, perhaps in return for one of theirs."""

    requester_number: ParticipantNumber
    partner_number: ParticipantNumber
    return_turn_id: int | None


def find_swap_request(turn: Turn) -> SwapRequest | None:
    """Return the request to take a turn that awaits its answer, if any."""
    if turn.swap_requester_number is None or turn.swap_partner_number is None:
        return None
    return SwapRequest(turn.swap_requester_number, turn.swap_partner_number, turn.swap_turn_id)


class Duty(NamedTuple):
    """What members have to know about one unfinished turn."""

    rotation_id: int
    role: str
    ends_at: datetime
    holder_numbers: frozenset[ParticipantNumber]
    serving_numbers: frozenset[ParticipantNumber]
    """Its holders, if it is running."""
    involved_numbers: frozenset[ParticipantNumber]
    """Its backup, whoever is asked to swap, and its present and former holders once it has been offered."""
    swap_request: SwapRequest | None
    revision: Hashable
    """A value that differs after any other change to the turn."""


@frozen
class Roster:
    """The duties of a group."""

    duties_by_turn_id: Mapping[int, Duty]
    next_facilitator_numbers: frozenset[ParticipantNumber]

    @property
    def rotation_ids(self) -> set[int]:
        """The rotations that have an unfinished turn."""
        return {duty.rotation_id for duty in self.duties_by_turn_id.values()}

    @property
    def running_roles(self) -> dict[int, tuple[str, frozenset[ParticipantNumber], datetime]]:
        """By turn id, the role that is held, by whom, and until when."""
        return {
            turn_id: (duty.role, duty.serving_numbers, duty.ends_at)
            for turn_id, duty in self.duties_by_turn_id.items()
            if duty.serving_numbers
        }


def make_roster(unfinished: Sequence[Turn]) -> Roster:
    """Record the present state of a group's unfinished turns."""
    next_turn = find_next_facilitator_turn(unfinished)
    next_numbers = frozenset(next_turn.holder_numbers) if next_turn else frozenset[ParticipantNumber]()
    return Roster({turn.id: make_duty(turn) for turn in unfinished}, next_numbers)


def make_duty(turn: Turn) -> Duty:
    """Record the present state of a turn."""
    involved = {number for number in (turn.backup_number, turn.swap_partner_number) if number is not None}
    if turn.state != TurnStatus.PLANNED:
        involved.update(assignment.participant_number for assignment in turn.assignments)
    answers = tuple((holder.state, holder.changed_at) for holder in turn.holders)
    return Duty(
        rotation_id=turn.rotation_id,
        role=turn.rotation.role,
        ends_at=turn.ends_at,
        holder_numbers=frozenset(turn.holder_numbers),
        serving_numbers=frozenset(turn.holder_numbers) if turn.state == TurnStatus.RUNNING else frozenset(),
        involved_numbers=frozenset(involved),
        swap_request=find_swap_request(turn),
        revision=(turn.calendar_sequence, turn.rotation.holders_per_turn, answers),
    )


def find_next_facilitator_turn(candidates: Iterable[Turn]) -> Turn | None:
    """Return the first upcoming turn of a facilitator, or None if there is none or it is vacant."""
    upcoming = (turn for turn in candidates if turn.is_upcoming and turn.rotation.role == FACILITATOR_ROLE_NAME)
    turn = min(upcoming, key=lambda turn: turn.starts_at, default=None)
    return turn if turn and turn.holders else None


def find_group_turn(candidates: Iterable[Turn], stakeholder_id: int | None) -> tuple[str, datetime] | None:
    """Return a stakeholder group's name and the start of the first of these turns that it holds, or None."""
    return next(
        (
            (holder.stakeholder.name, turn.starts_at)
            for turn in candidates
            for holder in turn.holders
            if holder.stakeholder and holder.stakeholder_id == stakeholder_id
        ),
        None,
    )
