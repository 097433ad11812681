"""The only words for a turn's standing."""

from collections.abc import Mapping
from typing import Final

from bot.i18n import LazyText, Text
from bot.rendering.phrases import join_sentences
from commands.rotation.domain.confirmation import list_unable_holders
from commands.rotation.domain.standing import TurnStanding
from commands.rotation.views.labels import format_inability
from storage.rotation.turns import Turn

STANDING_LABELS: Final[Mapping[TurnStanding, Text]] = {
    TurnStanding.NEEDS_COVER: Text("Needs cover"),
    TurnStanding.SWAP_REQUESTED: Text("Swap requested"),
}


def format_standing(turn: Turn, standing: TurnStanding) -> LazyText | None:
    """Say what is unsettled about a turn and why, or return None if nothing is."""
    if standing is TurnStanding.SETTLED:
        return None
    reasons = map(format_inability, list_unable_holders(turn)) if standing is TurnStanding.NEEDS_COVER else ()
    return join_sentences(*reasons, Text("{text}.", text=STANDING_LABELS[standing]))
