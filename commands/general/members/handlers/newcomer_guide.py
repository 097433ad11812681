"""Whom newcomers can ask: who has the turn in a rotation with the role "guide"."""

from __future__ import annotations

from bot.i18n import LazyText, Text, join_and
from bot.i18n.catalog import fold_text, list_languages, translate
from storage.rotation import turns
from storage.rotation.turns import AssigneeStatus, TurnStatus
from storage.session import UnitOfWork

_GUIDE = Text("guide", context="role")


def _is_guide(role: str) -> bool:
    """The role stays as it was typed, in any of our languages."""
    return any(
        fold_text(role) == fold_text(translate(_GUIDE.source, each, _GUIDE.context))
        for each in list_languages()
    )


def guide_for(tx: UnitOfWork, group_id: int, newcomer: int) -> LazyText | None:
    """One sentence for the welcome of this participant. None where nobody has the turn, or they are away."""
    names = [
        holder.name
        for turn in turns.in_state(tx, group_id, TurnStatus.RUNNING)
        if _is_guide(turn.role)
        for holder in turn.holders
        if holder.participant != newcomer and holder.state != AssigneeStatus.AWAY
    ]
    return Text("Your guide: {names}. Ask them anything.", names=join_and(*names)) if names else None
