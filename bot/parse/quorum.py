"""How many must vote for a decision, as a term of a group's rules, and the one field that asks for it.

`commands/polls/rules/quorum.py` makes a number of it.
"""

from __future__ import annotations

from datetime import timedelta
from fractions import Fraction
from typing import Final

from bot.framework.commands import Parsed
from bot.i18n import Text, Words
from bot.i18n.input_words import means
from bot.models.charter_values import FEWEST, Turnout
from bot.models.interactions import Field, Input, Suggestion

USUAL: Final = Turnout(Fraction(1, 2), timedelta(days=3))
HALF: Final = Turnout(Fraction(1, 2))
ANOTHER: Final = Turnout(Fraction(1, 2), USUAL.after, few=-1)
"""Somebody chose **Another number**. A second window asks which."""
MOST: Final = 99_999

QUESTION: Final = Text("How many must vote?")
_NUMBER: Final = Text("A number from 3 on, such as 15.")
_CHOICES: Final = {
    "usual": (Text("The usual number"), USUAL),
    "half": (Text("Half"), HALF),
    "three": (Text("Three people"), Turnout(USUAL.share, USUAL.after, FEWEST)),
    "another": (Text("Another number"), ANOTHER),
}


def _read(given: str) -> Turnout:
    for value, (label, turnout) in _CHOICES.items():
        if given.casefold() == value or means(given, label.source):
            return turnout
    if not given.isdecimal() or not FEWEST <= int(given) <= MOST:
        raise ValueError(given)
    return Turnout(USUAL.share, USUAL.after, int(given))


def typed(turnout: Turnout) -> str:
    """What one types for it."""
    return next(
        (value for value, (_, each) in _CHOICES.items() if each == turnout), str(turnout.few or "usual")
    )


PARAMETER: Final = Parsed(
    about=Text("how many must vote: usual, half, or a number"),
    label=QUESTION,
    read=_read,
    hint=Text("Write usual, half, or a number from 3 on."),
    most=40,
)


def menu(chosen: Turnout | None, usual: int | None = None) -> Field:
    """The field for a parameter `turnout`. `usual`: the usual number for this group, where its size is known."""
    labels: dict[str, Words] = {value: label for value, (label, _) in _CHOICES.items()}
    if usual is not None:
        labels["usual"] = Text("The usual number: {n}", n=usual)
    now = typed(chosen or USUAL)
    value = now if now in _CHOICES else "another"
    choices = tuple(Suggestion(*each) for each in labels.items())
    return Field("turnout", QUESTION, Input.MENU, required=True, value=value, choices=choices)


def number_field(given: str = "", now: Turnout | None = None) -> Field:
    """Its second window. `given`: what somebody wrote there before. `now`: what the group has."""
    if given == "another":
        given = str(now.few) if now and now.few else ""
    return Field("turnout", QUESTION, required=True, hint=_NUMBER, value=given, most=40)


def asks_for_number(given: str) -> bool:
    """Whether a window needs `number_field` for what was given: the menu cannot show it."""
    return bool(given) and (given == "another" or given not in _CHOICES)
