"""Whether a turn will be served as it is shown. Every view of a turn gets that from here."""

from datetime import datetime
from enum import StrEnum

from commands.rotation.domain.confirmation import needs_cover
from storage.rotation.turns import Turn


class TurnStanding(StrEnum):
    """What is unsettled about a turn. If several apply, it is the first."""

    NEEDS_COVER = "needs_cover"
    """It has a vacancy, or a holder is away, cannot be reached or has declined the rest of it."""
    SWAP_REQUESTED = "swap_requested"
    """A holder has asked another member to take it."""
    SETTLED = "settled"
    """Nothing is. The public always gets this, because they may not know who is away or can be reached."""


def get_standing(turn: Turn, now: datetime, *, public: bool) -> TurnStanding:
    """Return a turn's standing, as members or the `public` may know it. That includes non-members in the channel."""
    if public or not turn.is_unfinished:
        return TurnStanding.SETTLED
    if needs_cover(turn, now):
        return TurnStanding.NEEDS_COVER
    return TurnStanding.SWAP_REQUESTED if turn.swap_partner_number else TurnStanding.SETTLED
