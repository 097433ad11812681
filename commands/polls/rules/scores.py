"""Rated ballots, which give each option a score, a hum volume or an availability.

They are stored as `#1=5|#3=2`. An omitted option has the lowest rating, and `none` gives it to every option.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Final

from bot.i18n.input_words import keyword_set, to_english_keywords
from bot.models.arguments import join_list, split_list
from commands.polls.rules.methods import ABSTAIN, VotingMethod
from commands.polls.rules.options import (
    ChoiceFault,
    InvalidChoiceError,
    fold,
    get_option_number,
    is_answer,
    numbered,
    option,
)

NONE: Final = "none"
"""The stored choice that gives every option the lowest rating."""

LEVELS: Final[Mapping[VotingMethod, tuple[str, ...]]] = {
    VotingMethod.HUM: ("none", "soft", "loud"),
    VotingMethod.SCORE: ("0", "1", "2", "3", "4", "5"),
    VotingMethod.AVAILABILITY: ("no", "maybe", "yes"),
}
"""The ratings of each method, lowest first. A rating's index is its numeric value."""

_MARK_OF: Final[Mapping[VotingMethod, Mapping[str, str]]] = {
    VotingMethod.HUM: {"0": "none", "1": "soft", "2": "loud"},
    VotingMethod.SCORE: {},
    VotingMethod.AVAILABILITY: {"n": "no", "m": "maybe", "?": "maybe", "y": "yes"},
}


_PAIR: Final = re.compile(r"(.+?)[\s:]+(\S+)")
"""Matches `Prices 5`, `prices: 5` and `2 maybe`."""
_NONE: Final = keyword_set(NONE)
_ALL: Final = keyword_set("all")


def read_marks(method: VotingMethod, options: Sequence[str], typed: str) -> str:
    """Parse `A=5, B=2`, `A 5, B 2` or one rating per option, such as `5 0 3`, into a stored choice.

    An availability poll also accepts `all`, or a list of the time slots that suit the voter.

    Raises:
        InvalidChoiceError: An option is unknown or repeated, or a rating is invalid.
    """
    if method is VotingMethod.SCORE and is_answer(typed, ABSTAIN):
        return option(options, typed)
    if fold(typed) in _NONE:
        return NONE
    if method is VotingMethod.AVAILABILITY and fold(typed) in _ALL:
        return stored_marks(method, {f"#{number}": "yes" for number, _ in enumerate(options, 1)})
    if "=" not in typed:
        try:
            return _row(method, options, typed)
        except InvalidChoiceError:
            pairs = [_pair(method, part) for part in split_list(typed)]
            if method is not VotingMethod.AVAILABILITY and not all(pairs):
                raise
        if not all(pairs):
            words = typed.split()
            entries = words if all(map(str.isdecimal, words)) else split_list(typed)
            available = [option(options, entry) for entry in entries]
            if ABSTAIN in available:
                raise InvalidChoiceError(typed, ChoiceFault.UNKNOWN, numbered(options))
            return stored_marks(method, dict.fromkeys(available, "yes"))
        typed = join_list(pairs)
    ratings: dict[str, str] = {}
    for part in split_list(typed):
        label, _, rating = part.rpartition("=")
        option_key = option(options, label)
        if option_key == ABSTAIN:
            raise InvalidChoiceError(typed, ChoiceFault.MARK, LEVELS[method])
        if option_key in ratings:
            raise InvalidChoiceError(typed, ChoiceFault.TWICE, (option_key,))
        ratings[option_key] = _mark(method, rating)
    return stored_marks(method, ratings)


def _pair(method: VotingMethod, typed: str) -> str:
    """Rewrite `Prices 5` as `Prices=5`, or return "" unless the text is an option followed by a rating."""
    match = _PAIR.fullmatch(typed)
    if match is None or (typed.replace(" ", "").isdecimal()):
        return ""
    return "=".join(match.groups()) if method is VotingMethod.SCORE or is_mark(method, match[2]) else ""


def is_mark(method: VotingMethod, typed: str) -> bool:
    """Return whether a word, such as `maybe`, is a rating on the method's scale."""
    return _known_mark(method, fold(typed)) != ""


def _row(method: VotingMethod, options: Sequence[str], typed: str) -> str:
    """Parse one rating for each option, in order: `5 0 3`."""
    words = [word for word in re.split(r"[\s,|]+", typed) if word]
    if len(words) != len(options):
        raise InvalidChoiceError(typed, ChoiceFault.MARK, LEVELS[method])
    ratings = {f"#{number}": _mark(method, word) for number, word in enumerate(words, 1)}
    return stored_marks(method, ratings)


def _mark(method: VotingMethod, typed: str) -> str:
    if rating := _known_mark(method, fold(typed).replace("-", " ")):
        return rating
    raise InvalidChoiceError(typed, ChoiceFault.MARK, LEVELS[method])


def _known_mark(method: VotingMethod, word: str) -> str:
    """Return the rating that a word names, or "" if there is none."""
    candidates = (_MARK_OF[method].get(word, word), *to_english_keywords(word))
    return next((candidate for candidate in candidates if candidate in LEVELS[method]), "")


def stored_marks(method: VotingMethod, marks: Mapping[str, str]) -> str:
    """Format a mapping from option keys to ratings as a stored choice."""
    lowest = LEVELS[method][0]
    option_keys = sorted(
        (option_key for option_key in marks if marks[option_key] != lowest), key=get_option_number
    )
    return "|".join(f"{option_key}={marks[option_key]}" for option_key in option_keys) or NONE


def parse_scores(method: VotingMethod, choice: str) -> dict[str, int]:
    """Convert a stored choice to numeric ratings by option key, omitting options with the lowest rating."""
    if choice in (NONE, ABSTAIN) or not choice.startswith("#") or "=" not in choice:
        return {}
    scale = LEVELS[method]
    return {
        option_key: scale.index(rating)
        for option_key, _, rating in (part.partition("=") for part in choice.split("|"))
    }
