"""What the planner is told about a rotation and its turns.

A turn can change hands, so it has four kinds of holder. For example, the order plans Ada for a turn. She reports an
absence, so it chooses Ben. Ben declines, Cleo stands in, and Cleo then swaps turns with Dan:

- The *present* holder is Dan, who will serve.
- The *shown* holders are Ada and Dan: those from whom the order itself took the turn, and then the present ones.
  When the seat is planned again, a balanced order prefers the first of them who is available and due.
- The *original* holder is Ben, the order's last choice. A list goes on from his place, and Cleo is his *stand-in*.
- The *pre-swap* holder is Cleo. The turn counts for her in the rounds, so that the swap moves nobody else.

Until a turn changes hands, all four are the same.
"""

from collections.abc import Iterable
from datetime import datetime, timedelta
from hashlib import sha256
from typing import NamedTuple

from bot.frozen import frozen
from bot.ids import ParticipantNumber
from storage.rotation.pools import PoolMember, TurnHolder
from storage.rotation.rotations import TurnSharingRule

StakeholderKey = int | None
"""The id of a stakeholder group. Members without one are planned as a group of their own."""


@frozen(kw_only=True)
class OrderOptions:
    """The settings of a rotation that determine its order."""

    sharing_rule: TurnSharingRule = TurnSharingRule.EQUAL
    holders_per_turn: int = 1
    tiebreak_seed: str = ""
    listed_numbers: tuple[ParticipantNumber, ...] = ()
    """The participants in the order that a coordinator has chosen. This overrides `listed_groups`."""
    listed_groups: tuple[StakeholderKey, ...] = ()
    """The stakeholder groups in the order that a coordinator has chosen."""
    reordered_at: datetime | None = None
    """Turns up to this time do not count for the rounds of that list."""

    def get_lot(self, name: str) -> bytes:
        """Return a reproducible tie-break key."""
        return sha256(f"{self.tiebreak_seed}|{name}".encode()).digest()

    def get_member_lot(self, member: PoolMember) -> bytes:
        """Return a member's tie-break key."""
        return self.get_lot(f"participant {member.lot_number}")


class HolderChanges(NamedTuple):
    """How a turn has changed hands."""

    original_holders: tuple[TurnHolder, ...] = ()
    """Empty unless somebody stands in. Read it with `get_original_holders`."""
    relieved_numbers: frozenset[ParticipantNumber] = frozenset()
    """Those who handed it over or were replaced before its midpoint."""
    holders_before_swap: tuple[TurnHolder, ...] = ()
    """Empty unless the turn was swapped. Read it with `get_pre_swap_holders`."""


_UNCHANGED = HolderChanges()


class PastTurn(NamedTuple):
    """A turn whose holders are known, and which counts towards their share."""

    starts_at: datetime
    holders: tuple[TurnHolder, ...]
    changes: HolderChanges = _UNCHANGED


@frozen(kw_only=True)
class FutureTurn:
    """A turn to be planned, with the constraints on who can take it."""

    starts_at: datetime
    absence_tolerance: timedelta = timedelta()
    """For how long a holder can be away. It is zero for a running turn, whose backup is needed at once."""
    holders: tuple[TurnHolder, ...] = ()
    """The present holders."""
    excluded_participant_numbers: frozenset[ParticipantNumber] = frozenset()
    """Participants who have declined the turn or given it away."""
    busy_participant_numbers: frozenset[ParticipantNumber] = frozenset()
    """Participants with an overlapping turn in another rotation. See `preferences.avoid_double_role`."""
    replaced_numbers: frozenset[ParticipantNumber] = frozenset()
    """Participants from whom a coordinator has taken it, who serve only as a last resort."""
    shown_holders: tuple[TurnHolder, ...] = ()
    """The shown holders, of whom the first has the best claim."""
    avoided_backup_numbers: frozenset[ParticipantNumber] = frozenset()
    """Further participants with a duty in another rotation, who are the backup only as a last resort."""
    is_assigned: bool = False
    """Whether `holders` are kept, so that only vacancies are filled, first by the backup."""
    backup_participant_number: ParticipantNumber | None = None
    """The participant number of the current backup."""
    changes: HolderChanges = _UNCHANGED
    needs_backup: bool = True
    """Whether to choose a backup too. False for turns that are planned only provisionally, which halves the work."""


def get_pre_swap_holders(turn: PastTurn | FutureTurn) -> tuple[TurnHolder, ...]:
    """Return those for whom a turn counts in the rounds."""
    return turn.changes.holders_before_swap or turn.holders


def get_original_holders(turn: PastTurn | FutureTurn) -> tuple[TurnHolder, ...]:
    """Return those whom the order chose for a turn."""
    return turn.changes.original_holders or get_pre_swap_holders(turn)


def get_numbers(members: Iterable[PoolMember | TurnHolder]) -> frozenset[ParticipantNumber]:
    """Return the participant numbers of members or holders."""
    return frozenset(member.participant_number for member in members)


def get_groups(holders: Iterable[TurnHolder]) -> frozenset[StakeholderKey]:
    """Return the stakeholder groups for which holders serve."""
    return frozenset(holder.stakeholder_id for holder in holders)
