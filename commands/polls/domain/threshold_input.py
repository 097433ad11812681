"""Parsing of the thresholds and quorums that users enter."""

from fractions import Fraction
from typing import Final

from bot.domain.polls.houses import parse_house_thresholds
from bot.domain.polls.thresholds import Threshold, parse_share
from bot.i18n.input_words import compile_localized_pattern


def validate_threshold_text(text: str) -> str:
    """Return the text unchanged if it is a threshold or a set of house thresholds.

    Whether it suits the voting method is checked later.

    Raises:
        ValueError: The text is neither.
    """
    for parse in (Threshold.parse, parse_house_thresholds):
        try:
            parse(text)
        except ValueError:
            continue
        return text
    raise ValueError(text)


def is_threshold_by_house(text: str) -> bool:
    """Return whether a valid threshold is one for each house, such as "2/3 each", instead of a single fraction."""
    try:
        Threshold.parse(text)
    except ValueError:
        return bool(text)
    return False


def parse_quorum_input(text: str) -> Fraction | int | Threshold:
    """Parse a quorum as a number of voters, a share, or a threshold such as "majority" or ">1/2".

    A bare "1" is the share, meaning everyone.

    Raises:
        ValueError: The text is none of them.
    """
    match = compile_localized_pattern(_VOTER_COUNT).fullmatch(text.casefold().strip())
    if match and text.strip() != "1":
        return int(match[1])
    try:
        return parse_share(text)
    except ValueError:
        return Threshold.parse(text)


_VOTER_COUNT: Final = r"(?:{at least} )?([1-9][0-9]{0,5})(?: (?:{people}|person|{members}|{votes}|voters))?"
