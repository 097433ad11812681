"""Display names of the consensus levels that a facilitator can determine."""

from __future__ import annotations

from collections.abc import Mapping

from bot.i18n import LazyText, Text, verbatim_text
from bot.i18n.input_words import get_folded_translations
from bot.rendering.role_labels import capitalize_first

_LEVEL_NAMES: Mapping[str, Text] = {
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


def format_consensus_level(outcome: str) -> LazyText:
    """Return the localisable name of a consensus level, or a custom level as the charter spells it."""
    return _LEVEL_NAMES.get(outcome) or verbatim_text(capitalize_first(outcome))


def get_lowercase_level_translations(outcome: str) -> frozenset[str]:
    """Return a level's lower-case names in all supported languages. The set is empty for a custom level."""
    name = _LEVEL_NAMES.get(outcome)
    return get_folded_translations(name.source) if name else frozenset()
