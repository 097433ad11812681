"""Whether rules ask for less than others: a poll may be stricter than its charter, never weaker."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from operator import gt, lt, ne
from typing import Any, Final

from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.thresholds import Threshold


def loosened(rules: PollRules, charter: PollRules) -> tuple[str, ...]:
    """The fields in which `rules` ask for less than `charter`. Of another method it is only `method`."""
    if rules.method is not charter.method:
        return ("method",)
    return tuple(
        name for name, weaker in _WEAKER.items() if weaker(getattr(rules, name), getattr(charter, name))
    )


def _laxer(mine: Threshold | None, theirs: Threshold | None) -> bool:
    return theirs is not None and (mine is None or not mine.implies(theirs))


_WEAKER: Final[Mapping[str, Callable[[Any, Any], Any]]] = {
    "threshold": _laxer,
    "quorum": lt,
    "group_threshold": _laxer,
    "group_quorum": lt,
    "groups": lt,
    "counting": ne,
    "places": ne,
    "houses": ne,
    "least": lt,
    "most_against": gt,
    "most_opposed": lambda mine, theirs: theirs > 0 and not 0 < mine <= theirs,
    "most_abstaining": gt,
    "roll_quorum": _laxer,
    "cap": lambda mine, theirs: theirs > 0 and not 0 < mine <= theirs,
    "ratio": lt,
}
