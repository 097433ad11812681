"""Thresholds and quorums, as people type them."""

from fractions import Fraction
from typing import Final

from bot.i18n.input_words import compile_localized
from bot.models.charter_values import parse_ratio
from commands.polls.rules.houses import read_ways
from commands.polls.rules.thresholds import Threshold, read_share


def read_threshold(typed: str) -> str:
    """The text itself, which has to be a threshold, one for each house, or a ratio to a default answer: of
    what depends on the method. Raises ValueError."""
    for read in (Threshold.parse, read_ways, parse_ratio):
        try:
            read(typed)
        except ValueError:
            continue
        return typed
    raise ValueError(typed)


def read_quorum(typed: str) -> Fraction | int | Threshold:
    """A number of people, a share of them, or more than a share: "majority", ">1/2". "1" is the share of all. Raises
    ValueError."""
    people = compile_localized(_PEOPLE).fullmatch(typed.casefold().strip())
    if people and typed.strip() != "1":
        return int(people[1])
    try:
        return read_share(typed)
    except ValueError:
        return Threshold.parse(typed)


_PEOPLE: Final = r"(?:{at least} )?([1-9][0-9]{0,5})(?: (?:{people}|person|{members}|{votes}|voters))?"
