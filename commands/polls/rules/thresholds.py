"""How much is enough, as exact fractions.

Bodies differ in what they divide by. GNSO takes all seats, Robert's Rules yes + no. So each threshold says what it is
of.
"""

from __future__ import annotations

import re
import unicodedata
from enum import StrEnum
from fractions import Fraction
from typing import Final

from bot.frozen import frozen
from bot.i18n.input_words import compile_localized, keyword_set, to_english_keywords

_LONGEST: Final = 64  # characters of typed text that are looked at; longer is malformed
_FINEST: Final = 10**12  # denominators stay below this, so that what is written can be read again
_HALF: Final = Fraction(1, 2)


class ThresholdBase(StrEnum):
    """What the votes in favour are divided by."""

    CAST = "cast"
    """All ballots, abstentions included."""
    VOTING = "voting"
    """Ballots that take a side: yes + no; those that name an option."""
    ROLL = "roll"
    """Everyone on the roll: abstention, absence and silence all count as not in favour (as in the GNSO)."""


class FractionFault(StrEnum):
    """What is wrong with a fraction that was typed."""

    SYNTAX = "syntax"
    """Not a fraction, a percentage or one of the words."""
    RANGE = "range"
    """A fraction, but of more than all or of less than nothing, or one that nothing or everything meets."""


class BadFraction(ValueError):
    """A threshold or a quorum that cannot be read: what was `typed`, and its `fault`."""

    def __init__(self, typed: str, fault: FractionFault) -> None:
        super().__init__(f"{fault}: {typed[:_LONGEST]!r}")
        self.typed = typed
        self.fault = fault


@frozen
class Threshold:
    """At least this `fraction` of the base, or more than it when `strict`.

    No votes never meet it, and all votes always do. So "at least 0" and "more than 1" raise `ValueError`.
    """

    fraction: Fraction
    strict: bool
    of: ThresholdBase = ThresholdBase.VOTING

    def __post_init__(self) -> None:
        if not is_share(self.fraction) or self.fraction == (1 if self.strict else 0):
            raise ValueError(f"no such threshold: {self}")

    def needed(self, base: int) -> int:
        """The fewest votes in favour that meet this against `base` ballots or seats, and at least 1."""
        parts, rest = divmod(self.fraction.numerator * base, self.fraction.denominator)
        return max(1, parts + (1 if self.strict or rest else 0))

    def met(self, votes: int, base: int) -> bool:
        """Whether `votes` in favour are enough against `base` ballots or seats."""
        return base > 0 and votes >= self.needed(base)

    def implies(self, other: Threshold) -> bool:
        """Whether every count that meets this also meets `other`. A larger base is stricter."""
        harder = (self.fraction, self.strict) >= (other.fraction, other.strict)
        return harder and _WIDTH[self.of] >= _WIDTH[other.of]

    def __str__(self) -> str:
        """The canonical form, which `parse` reads back: `>1/2 of voting`, `>=2/3 of roll`."""
        return f"{'>' if self.strict else '>='}{self.fraction} of {self.of}"

    @classmethod
    def parse(cls, typed: str, of: ThresholdBase = ThresholdBase.VOTING) -> Threshold:
        """Reads `2/3`, `60%`, `>1/2`, `>=2/3 of roll`, `majority`, `unanimity`. Without a base it is of `of`.

        A bare fraction means at least that, as in Robert's two thirds. A bare half means more than half, since a tie
        loses. Raises `BadFraction`.
        """
        amount = _plain(typed)
        match = re.fullmatch(_FIGURES, amount) or compile_localized(_THRESHOLD).fullmatch(amount)
        if match is None:
            raise BadFraction(typed, FractionFault.SYNTAX)
        sign, amount, base = match.groups()
        if not sign and amount in _MAJORITY:
            fraction, strict = _HALF, True
        else:
            fraction = _fraction(typed, amount)
            strict = (sign != ">=" and sign in _MORE) or (not sign and fraction == _HALF)
        try:
            return cls(fraction, strict, ThresholdBase(base) if base else of)
        except ValueError:
            raise BadFraction(typed, FractionFault.RANGE) from None


def read_share(typed: str) -> Fraction:
    """Read a quorum, a share from 0 to 1: `1/3`, `50%`, `0.5`. Raises `BadFraction`."""
    share = _fraction(typed, _plain(typed))
    if not is_share(share):
        raise BadFraction(typed, FractionFault.RANGE)
    return share


def is_share(value: Fraction) -> bool:
    """Whether this is a share from 0 to 1 that can be written and read again."""
    return 0 <= value <= 1 and value.denominator < _FINEST


_MORE: Final = keyword_set(">, more than, over")
_WIDTH: Final = {ThresholdBase.VOTING: 0, ThresholdBase.CAST: 1, ThresholdBase.ROLL: 2}
_MAJORITY: Final = keyword_set("majority, simple, 50%+1, half plus one")
_SHARES: Final = {
    "half": _HALF,
    "third": Fraction(1, 3),
    "quarter": Fraction(1, 4),
    "two thirds": Fraction(2, 3),
    "three quarters": Fraction(3, 4),
    **dict.fromkeys(("all", "everybody", "everyone", "unanimity", "unanimous"), Fraction(1)),
}
"""Shares in words, without their articles."""
_ARTICLE: Final = r"(?:{a}n?|one|{the}) "
_FIGURES: Final = r"(>=|>|≥|) ?([0-9][0-9/.,%⁄]*)(?: of (cast|voting|roll))?"
"""Without a word of any language, as it is stored."""
_THRESHOLD: Final = r"(>=|>|≥|{more than}|over|{at least}|) ?(.+?)(?: majority)?(?: of (cast|voting|roll))?"
_RATIO: Final = r"([0-9]{1,12}) ?[/⁄] ?([0-9]{1,12})"
_DECIMAL: Final = r"([0-9]{1,6}(?:[.,][0-9]{1,6})?) ?(%?)"

MAJORITY: Final = Threshold(_HALF, strict=True)
"""Strictly more than half of yes + no: the default."""


def _plain(typed: str) -> str:
    """Lower case, one blank at a time, `½` as `1⁄2`; text that is too long reads as nothing."""
    return " ".join(unicodedata.normalize("NFKC", typed).casefold().split()) if len(typed) <= _LONGEST else ""


def _fraction(typed: str, amount: str) -> Fraction:
    """The exact value of `2/3`, `66.7%`, `0.6` or `two thirds`. Raises `BadFraction` about what was `typed`."""
    words = compile_localized(_ARTICLE).sub("", amount.replace("-", " "), count=1)
    if known := [_SHARES[each] for each in (words, *to_english_keywords(words)) if each in _SHARES]:
        return known[0]
    if ratio := re.fullmatch(_RATIO, amount):
        over, under = int(ratio[1]), int(ratio[2])
        if under == 0:
            raise BadFraction(typed, FractionFault.RANGE)
        return Fraction(over, under)
    if decimal := re.fullmatch(_DECIMAL, amount):
        return Fraction(decimal[1].replace(",", ".")) / (100 if decimal[2] else 1)
    raise BadFraction(typed, FractionFault.SYNTAX)
