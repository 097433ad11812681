"""Quorums: how many must vote for a poll to have any result."""

import re
from fractions import Fraction
from typing import Final, override

from bot.domain.polls.thresholds import Threshold, is_valid_share, parse_share
from bot.frozen import frozen
from bot.i18n.input_words import compile_localized_pattern

_NUMBER: Final = r"(?:{at least} )?([1-9][0-9]{0,5})(?: (?:{people}|person|{members}|{votes}|voters|organi[sz]ations))?"
_QUALIFIER: Final = r",? (of roll|(?:(?:of )?vot(?:e|es|ing) )?yes or no)\b"


def count_votes_needed_for_quorum(quorum: Fraction, available_voters: int) -> int:
    """Return the number of votes that meets a fractional quorum, rounded up."""
    return -(-quorum.numerator * available_voters // quorum.denominator)


@frozen
class Quorum:
    """One condition on the turnout: a share of the voters, or else a number of them.

    Raises:
        ValueError: The share is out of range, or could not be met even if everybody voted.
    """

    share: Fraction = Fraction(0)
    number: int = 0
    must_exceed: bool = False
    is_of_roll: bool = False
    """Whether the share includes those who are away (for example, ITU Convention, 1992, No. 385)."""
    excludes_abstentions: bool = False
    """Whether only votes that take a side count, as in the MPI Forum."""

    def __post_init__(self) -> None:
        if not is_valid_share(self.share) or (self.must_exceed and self.share == 1):
            raise ValueError(f"quorum out of range: {self}")

    def count_required_votes(self, eligible_count: int, available_count: int) -> int:
        """Return the fewest votes that meet it on a roll of this size."""
        base = eligible_count if self.is_of_roll else available_count
        if self.must_exceed:
            return int(self.share * base) + 1
        return self.number or count_votes_needed_for_quorum(self.share, base)

    def is_at_least_as_strict_as(self, other: Quorum) -> bool:
        """Return whether every turnout that meets this quorum also meets `other`, on any roll."""
        return (
            self.number >= other.number
            and (self.share, self.must_exceed) >= (other.share, other.must_exceed)
            and self.is_of_roll >= other.is_of_roll
            and self.excludes_abstentions >= other.excludes_abstentions
        )

    @override
    def __str__(self) -> str:
        """Return the canonical form, such as `1/2`, `10` or `>3/4 of roll yes or no`, which `parse` accepts."""
        amount = "1 person" if self.number == 1 else f"{'>' * self.must_exceed}{self.number or self.share}"
        return amount + " of roll" * self.is_of_roll + " yes or no" * self.excludes_abstentions

    @classmethod
    def parse(cls, text: str) -> Quorum:
        """Parse a quorum such as `10`, `1/2`, `majority`, `>1/2 of roll` or `>3/4 yes or no`.

        A bare share means "at least", even a half. A bare `1` is the share, meaning everybody.

        Raises:
            ValueError: The text is malformed or out of range.
        """
        words = " ".join(text.casefold().split())
        qualifiers = re.findall(_QUALIFIER, words)
        amount = re.sub(_QUALIFIER, "", words)
        excludes_abstentions = any(qualifier != "of roll" for qualifier in qualifiers)
        number = compile_localized_pattern(_NUMBER).fullmatch(amount.removeprefix(">").strip())
        if number and amount.removeprefix(">").strip() != "1":
            return cls(number=int(number[1]) + amount.startswith(">"), excludes_abstentions=excludes_abstentions)
        try:
            share = parse_share(amount)
            must_exceed = False
        except ValueError:
            threshold = Threshold.parse(amount)
            share = threshold.fraction
            must_exceed = threshold.must_exceed
        return cls(share, 0, must_exceed, "of roll" in qualifiers, excludes_abstentions)


Quorums = tuple[Quorum, ...]
"""Conditions that must all be met."""


def add_quorum(quorums: Quorums, quorum: Quorum) -> Quorums:
    """Return the conditions with a further one, and without any that another makes superfluous."""
    if any(other.is_at_least_as_strict_as(quorum) for other in (*quorums, Quorum())):
        return quorums
    return (*(other for other in quorums if not quorum.is_at_least_as_strict_as(other)), quorum)


def parse_quorums(text: str) -> Quorums:
    """Parse conditions such as `1/2 and 10`.

    Raises:
        ValueError: One of them is invalid.
    """
    return tuple(map(Quorum.parse, text.split(" and ")))


def format_quorums(quorums: Quorums) -> str:
    """Format conditions in the form that `parse_quorums` accepts."""
    return " and ".join(map(str, quorums))
