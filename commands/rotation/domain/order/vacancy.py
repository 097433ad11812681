"""The seat that is being filled, with what the rules need to know about the turns around it."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import NamedTuple

from commands.rotation.domain.order.inputs import (
    FutureTurn,
    PastTurn,
    get_numbers,
    get_original_holders,
    get_pre_swap_holders,
)
from commands.rotation.domain.order.pool import Pool
from storage.rotation.pools import TurnHolder


class Reservation(NamedTuple):
    """A seat in a later turn that is already assigned."""

    distance: int
    """The number of seats until then."""
    holder: TurnHolder
    is_stand_in: bool
    """Whether they have it in somebody else's place. Only that can cost them a turn for which they are shown."""


@dataclass(frozen=True, kw_only=True)  # Cached properties cannot have slots.
class Vacancy:
    """The next free seat of a turn. The backup is chosen like the holder of one more seat."""

    pool: Pool
    turn: FutureTurn
    seated: tuple[TurnHolder, ...]
    """Those who already have a seat in this turn."""
    earlier: Sequence[PastTurn]
    """The turns that were served or planned before it, earliest first."""
    later: Sequence[FutureTurn]
    avoids_previous_groups: bool = True
    """Whether the stakeholder groups that hold the previous turn give way to others."""

    @property
    def previous_holders(self) -> tuple[TurnHolder, ...]:
        """The holders of the previous turn. Only `plan_turns` puts the pre-swap ones in their place."""
        return self.earlier[-1].holders if self.earlier else ()

    @property
    def present_holder(self) -> TurnHolder | None:
        """Whoever has this very seat in the stored plan."""
        position = len(self.seated)
        return self.turn.holders[position] if position < len(self.turn.holders) else None

    @cached_property
    def unseated_shown_holders(self) -> list[TurnHolder]:
        """The shown holders who have no seat yet. The others must not win a second one for their group or region."""
        seated = get_numbers(self.seated)
        return [holder for holder in self.turn.shown_holders if holder.participant_number not in seated]

    @cached_property
    def served(self) -> list[tuple[datetime, TurnHolder]]:
        """The start and the pre-swap holder of every seat before this one, including those of the same turn."""
        turns = [*self.earlier, PastTurn(self.turn.starts_at, self.seated)]
        return [(turn.starts_at, holder) for turn in turns for holder in get_pre_swap_holders(turn)]

    @cached_property
    def reservations(self) -> list[Reservation]:
        """The seats of the later turns that are already assigned, earliest first."""
        seats_per_turn = self.pool.options.holders_per_turn
        return [
            Reservation(position * seats_per_turn, holder, is_stand_in=holder not in get_original_holders(turn))
            for position, turn in enumerate(self.later, 1)
            if turn.is_assigned
            for holder in get_pre_swap_holders(turn)
        ]
