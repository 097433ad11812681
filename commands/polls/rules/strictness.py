"""Comparison of a poll's rules with its charter. A poll may be stricter than the charter, but never weaker."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from operator import gt, lt, ne
from typing import Any, Final

from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.thresholds import Threshold


def list_weaker_rules(rules: PollRules, charter: PollRules) -> tuple[str, ...]:
    """List the fields in which `rules` are weaker than `charter`, or just `method` if the methods differ."""
    if rules.method is not charter.method:
        return ("method",)
    return tuple(
        name
        for name, is_weaker in _WEAKNESS_TESTS.items()
        if is_weaker(getattr(rules, name), getattr(charter, name))
    )


def _is_weaker_threshold(proposed: Threshold | None, required: Threshold | None) -> bool:
    return required is not None and (proposed is None or not proposed.implies(required))


_WEAKNESS_TESTS: Final[Mapping[str, Callable[[Any, Any], Any]]] = {
    "threshold": _is_weaker_threshold,
    "quorum": lt,
    "group_threshold": _is_weaker_threshold,
    "group_quorum": lt,
    "groups": lt,
    "counting": ne,
    "places": ne,
    "houses": ne,
    "least": lt,
    "most_against": gt,
    "most_opposed": lambda proposed, required: required > 0 and not 0 < proposed <= required,
    "most_abstaining": gt,
    "roll_quorum": _is_weaker_threshold,
    "cap": lambda proposed, required: required > 0 and not 0 < proposed <= required,
    "ratio": lt,
}
