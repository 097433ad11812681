"""Display names of the consensus levels that a facilitator can determine."""

from __future__ import annotations

from collections.abc import Mapping

from bot.i18n import LazyText, Text, verbatim
from bot.i18n.input_words import meanings
from bot.rendering.role_labels import capitalize_first

_OUTCOMES: Mapping[str, Text] = {
    "consensus": Text("Consensus"),
    "rough consensus": Text("Rough consensus"),
    "no rough consensus": Text("No rough consensus"),
    "strong support": Text("Strong support"),
    "no consensus": Text("No consensus"),
    "full consensus": Text("Full consensus"),
    "strong support but significant opposition": Text("Strong support but significant opposition"),
    "divergence": Text("Divergence"),
    "minority view": Text("Minority view"),
    "unanimity": Text("Unanimity"),
    "dissent": Text("Dissent"),
    "adopted": Text("Adopted"),
    "not adopted": Text("Not adopted"),
}


def outcome_name(outcome: str) -> LazyText:
    """Return the localisable name of a consensus level, or a custom level as the charter spells it."""
    return _OUTCOMES.get(outcome) or verbatim(capitalize_first(outcome))


def called(outcome: str) -> frozenset[str]:
    """Return a level's lower-case names in all supported languages. The set is empty for a custom level."""
    name = _OUTCOMES.get(outcome)
    return meanings(name.source) if name else frozenset()
