"""Rankings: `A > B = C` as people write it, `#1>#2=#3` as it is stored.

Options that a ranking leaves out are last, and equal (Debian constitution A.5.1).
"""

from __future__ import annotations

from collections.abc import Sequence

from commands.polls.rules.methods import ABSTAIN
from commands.polls.rules.options import (
    ChoiceFault,
    InvalidChoiceError,
    get_option_number,
    numbered,
    option,
    several,
)


def read_ranking(options: Sequence[str], typed: str) -> str:
    """The ranking to store, best first. Raises `InvalidChoiceError`.

    Without `>` and `=`, a list by `|` or commas is an order, too. An abstention stands alone.
    """
    if ">" in typed or "=" in typed:
        tiers = [
            sorted((option(options, part) for part in tier.split("=")), key=get_option_number)
            for tier in typed.split(">")
        ]
    else:
        tiers = [[pick] for pick in several(options, typed)]
    if not tiers:
        raise InvalidChoiceError(typed, ChoiceFault.EMPTY, numbered(options))
    named = [pick for tier in tiers for pick in tier]
    if ABSTAIN in named and len(named) > 1:
        raise InvalidChoiceError(typed, ChoiceFault.SEVERAL, tuple(sorted({*named}, key=get_option_number)))
    if twice := {pick for pick in named if named.count(pick) > 1}:
        raise InvalidChoiceError(typed, ChoiceFault.TWICE, tuple(sorted(twice, key=get_option_number)))
    return ">".join(map("=".join, tiers))


def tiers_of(choice: str) -> tuple[tuple[int, ...], ...]:
    """A stored ranking as option numbers from 0, best first; nothing for an abstention."""
    if choice == ABSTAIN:
        return ()
    return tuple(tuple(get_option_number(pick) - 1 for pick in tier.split("=")) for tier in choice.split(">"))
