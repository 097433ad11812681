"""Marks: one for each option. Points from 0 to 5, how loud a hum is, or whether a moment suits.

Stored as `#1=5|#3=2`. An option that is left out has the lowest mark; `none` gives it to all.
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
"""All options have the lowest mark."""

LEVELS: Final[Mapping[VotingMethod, tuple[str, ...]]] = {
    VotingMethod.HUM: ("none", "soft", "loud"),
    VotingMethod.SCORE: ("0", "1", "2", "3", "4", "5"),
    VotingMethod.AVAILABILITY: ("no", "maybe", "yes"),
}
"""The marks of each method, the lowest first. The place of a mark is the number that it counts."""

_MARK_OF: Final[Mapping[VotingMethod, Mapping[str, str]]] = {
    VotingMethod.HUM: {"0": "none", "1": "soft", "2": "loud"},
    VotingMethod.SCORE: {},
    VotingMethod.AVAILABILITY: {"n": "no", "m": "maybe", "?": "maybe", "y": "yes"},
}


_PAIR: Final = re.compile(r"(.+?)[\s:]+(\S+)")
"""`Prices 5`, `prices: 5` and `2 maybe`."""
_NONE: Final = keyword_set(NONE)
_ALL: Final = keyword_set("all")


def read_marks(method: VotingMethod, options: Sequence[str], typed: str) -> str:
    """The marks to store for `A=5, B=2` or `A 5, B 2`, or for all marks in a row. Raises `InvalidChoiceError`."""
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
            suiting = words if all(map(str.isdecimal, words)) else split_list(typed)
            picked = [option(options, each) for each in suiting]
            if ABSTAIN in picked:
                raise InvalidChoiceError(typed, ChoiceFault.UNKNOWN, numbered(options))
            return stored_marks(method, dict.fromkeys(picked, "yes"))
        typed = join_list(pairs)
    marks: dict[str, str] = {}
    for part in split_list(typed):
        named, _, mark = part.rpartition("=")
        pick = option(options, named)
        if pick == ABSTAIN:
            raise InvalidChoiceError(typed, ChoiceFault.MARK, LEVELS[method])
        if pick in marks:
            raise InvalidChoiceError(typed, ChoiceFault.TWICE, (pick,))
        marks[pick] = _mark(method, mark)
    return stored_marks(method, marks)


def _pair(method: VotingMethod, typed: str) -> str:
    """`Prices 5` as `Prices=5`; empty where it is no option with its mark. Numbers alone are marks in a row."""
    match = _PAIR.fullmatch(typed)
    if match is None or (typed.replace(" ", "").isdecimal()):
        return ""
    return "=".join(match.groups()) if method is VotingMethod.SCORE or is_mark(method, match[2]) else ""


def is_mark(method: VotingMethod, typed: str) -> bool:
    """Whether a word is a mark: `maybe`."""
    return _known_mark(method, fold(typed)) != ""


def _row(method: VotingMethod, options: Sequence[str], typed: str) -> str:
    """One mark after the other: `5 0 3`."""
    words = [word for word in re.split(r"[\s,|]+", typed) if word]
    if len(words) != len(options):
        raise InvalidChoiceError(typed, ChoiceFault.MARK, LEVELS[method])
    marks = {f"#{number}": _mark(method, word) for number, word in enumerate(words, 1)}
    return stored_marks(method, marks)


def _mark(method: VotingMethod, typed: str) -> str:
    if mark := _known_mark(method, fold(typed).replace("-", " ")):
        return mark
    raise InvalidChoiceError(typed, ChoiceFault.MARK, LEVELS[method])


def _known_mark(method: VotingMethod, word: str) -> str:
    """Empty where the word is none."""
    meant = (_MARK_OF[method].get(word, word), *to_english_keywords(word))
    return next((each for each in meant if each in LEVELS[method]), "")


def stored_marks(method: VotingMethod, marks: Mapping[str, str]) -> str:
    """The choice that holds these marks, each by its option: `#1`."""
    lowest = LEVELS[method][0]
    picks = sorted((pick for pick in marks if marks[pick] != lowest), key=get_option_number)
    return "|".join(f"{pick}={marks[pick]}" for pick in picks) or NONE


def parse_scores(method: VotingMethod, choice: str) -> dict[str, int]:
    """The numbers of the options that a stored choice marks above the lowest."""
    if choice in (NONE, ABSTAIN) or not choice.startswith("#") or "=" not in choice:
        return {}
    levels = LEVELS[method]
    return {pick: levels.index(mark) for pick, _, mark in (part.partition("=") for part in choice.split("|"))}
