"""Ranked ballots, entered as `A > B = C` and stored as `#1>#2=#3`.

Unranked options are ranked equal last (Debian Constitution, section A.5.1).
"""

from __future__ import annotations

from collections.abc import Sequence

from bot.domain.polls.choices import Ranking, parse_option_key
from bot.domain.polls.methods import ABSTAIN
from commands.polls.domain.options import (
    ChoiceErrorCode,
    InvalidChoiceError,
    list_option_keys_with_abstain,
    parse_option,
    parse_option_list,
    sort_choices,
)


def parse_ranking(options: Sequence[str], text: str) -> str:
    """Parse a ranking, best first, into a stored choice.

    A list separated by commas or `|` is also accepted as an order of preference.

    Raises:
        InvalidChoiceError: The ranking is empty, has an unknown or repeated option, or combines options
            with an abstention.
    """
    if ">" in text or "=" in text:
        tiers = [[parse_option(options, part) for part in tier.split("=")] for tier in text.split(">")]
    else:
        tiers = [[option_key] for option_key in parse_option_list(options, text)]
    if not tiers:
        raise InvalidChoiceError(text, ChoiceErrorCode.EMPTY, list_option_keys_with_abstain(options))
    ranked = [option_key for tier in tiers for option_key in tier]
    if ABSTAIN in ranked and len(ranked) > 1:
        raise InvalidChoiceError(text, ChoiceErrorCode.TOO_MANY, sort_choices(set(ranked)))
    if duplicates := {option_key for option_key in ranked if ranked.count(option_key) > 1}:
        raise InvalidChoiceError(text, ChoiceErrorCode.DUPLICATE, sort_choices(duplicates))
    if ABSTAIN in ranked:
        return ABSTAIN
    return str(Ranking(tuple(tuple(map(parse_option_key, tier)) for tier in tiers)))
