"""Whom newcomers can ask: who has the turn in a rotation with the role "guide"."""

from __future__ import annotations

from bot.i18n import Text, Words, listing
from bot.i18n.catalog import folded, languages, translate
from storage.rotation import turns
from storage.rotation.turns import HolderState, State
from storage.session import Session

_GUIDE = Text("guide", context="role")


def _is_guide(role: str) -> bool:
    """The role stays as it was typed, in any of our languages."""
    return any(folded(role) == folded(translate(_GUIDE.source, each, _GUIDE.context)) for each in languages())


def guide_for(tx: Session, group_id: int, newcomer: int) -> Words | None:
    """One sentence for the welcome of this participant. None where nobody has the turn, or they are away."""
    names = [
        holder.name
        for turn in turns.in_state(tx, group_id, State.RUNNING)
        if _is_guide(turn.role)
        for holder in turn.holders
        if holder.participant != newcomer and holder.state != HolderState.AWAY
    ]
    return Text("Your guide: {names}. Ask them anything.", names=listing(*names)) if names else None
