"""JSON output of a tally, with option names, integers, and exact fractions as strings.

    {"rule": "irv", "winners": ["Ana"], "tied": [], "seats": 1, "ballots": 12, "rounds": [...], "ties": [...],
     "ranking": [["Ana"], ["Ben", "Cas"]], "carried": null, "notes": [...]}

`winners` is in order of election. If a tie is unbroken, `tied` lists the options that tie for the remaining
seats, and `winners` omits them. Unnamed options appear as one-based numbers. Fractional votes are strings
such as "20.33316" or "61/3".
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import fields, is_dataclass
from fractions import Fraction
from typing import Any, Final

from bot.i18n import Plural, Text
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from commands.polls.tally.elections import BallotSet, OptionIndex
from commands.polls.tally.outcomes import Tally, VoteCount

_DECIMAL_PLACES: Final = 9


def serialize_tally(election: BallotSet, rule: str, tally: Tally) -> dict[str, Any]:
    """Convert a tally to a JSON-serialisable dictionary."""
    data = {
        "rule": rule,
        "title": election.title,
        "winners": tuple(option for option in tally.winners if option not in tally.tied),
        "tied": tally.tied,
        "carried": tally.carried,
        "seats": election.seats,
        "ballots": sum(election.ballots.values()),
        "rounds": tally.rounds,
        "ties": tally.ties,
        "ranking": tally.ranking,
        "notes": tally.notes,
    }
    return {name: _serialize(value, election.options) for name, value in data.items()}


def serialize_votes(value: VoteCount) -> int | str:
    """Return a vote count as an integer, an exact decimal string of up to nine places, or a fraction string."""
    scaled = value * 10**_DECIMAL_PLACES
    if value.denominator == 1:
        return value.numerator
    if scaled.denominator != 1:
        return str(value)
    integer_part, decimals = divmod(abs(scaled.numerator), 10**_DECIMAL_PLACES)
    return f"{'-' if value < 0 else ''}{integer_part}.{decimals:0{_DECIMAL_PLACES}}".rstrip("0")


def _serialize(value: Any, names: Sequence[str | int]) -> Any:
    match value:
        case OptionIndex():
            return names[value]
        case Fraction():
            return serialize_votes(value)
        case Text() | Plural():
            return format_text(value, UserLocale(), PlainMarkup())
        case tuple():
            return [_serialize(item, names) for item in value]
        case Mapping():
            return {str(_serialize(key, names)): _serialize(item, names) for key, item in value.items()}
        case _ if is_dataclass(value):
            return {field.name: _serialize(getattr(value, field.name), names) for field in fields(value)}
        case _:
            return value
