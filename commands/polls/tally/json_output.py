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
from commands.polls.tally.elections import BallotSet, Option
from commands.polls.tally.outcomes import Number, Tally

_PLACES: Final = 9


def as_data(election: BallotSet, rule: str, outcome: Tally) -> dict[str, Any]:
    """Convert a tally to a JSON-serialisable dictionary."""
    data = {
        "rule": rule,
        "title": election.title,
        "winners": tuple(option for option in outcome.winners if option not in outcome.tied),
        "tied": outcome.tied,
        "carried": outcome.carried,
        "seats": election.seats,
        "ballots": sum(election.ballots.values()),
        "rounds": outcome.rounds,
        "ties": outcome.ties,
        "ranking": outcome.ranking,
        "notes": outcome.notes,
    }
    return {name: _written(value, election.options) for name, value in data.items()}


def number(value: Number) -> int | str:
    """Return a vote count as an integer, an exact decimal string of up to nine places, or a fraction string."""
    scaled = value * 10**_PLACES
    if value.denominator == 1:
        return value.numerator
    if scaled.denominator != 1:
        return str(value)
    integer_part, decimals = divmod(abs(scaled.numerator), 10**_PLACES)
    return f"{'-' if value < 0 else ''}{integer_part}.{decimals:0{_PLACES}}".rstrip("0")


def _written(value: Any, names: Sequence[str | int]) -> Any:
    match value:
        case Option():
            return names[value]
        case Fraction():
            return number(value)
        case Text() | Plural():
            return format_text(value, UserLocale(), PlainMarkup())
        case tuple():
            return [_written(item, names) for item in value]
        case Mapping():
            return {str(_written(key, names)): _written(item, names) for key, item in value.items()}
        case _ if is_dataclass(value):
            return {field.name: _written(getattr(value, field.name), names) for field in fields(value)}
        case _:
            return value
