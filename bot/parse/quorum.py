"""How many must vote for a decision, as a term of a group's rules, and the one field that asks for it.

`commands/polls/rules/quorum.py` makes a number of it.
"""

from __future__ import annotations

from datetime import timedelta
from fractions import Fraction
from typing import Final

from bot.framework.params import CustomParam
from bot.i18n import LazyText, Text
from bot.i18n.input_words import matches_text
from bot.models.charter_values import MIN_VOTERS, QuorumRule
from bot.models.interactions import FieldType, FormField, Suggestion

USUAL: Final = QuorumRule(Fraction(1, 2), timedelta(days=3))
HALF: Final = QuorumRule(Fraction(1, 2))
ANOTHER: Final = QuorumRule(Fraction(1, 2), USUAL.after, few=-1)
"""Somebody chose **Another number**. A second window asks which."""
MOST: Final = 99_999

QUESTION: Final = Text("How many must vote?")
_NUMBER: Final = Text("A number from 3 on, such as 15.")
_CHOICES: Final = {
    "usual": (Text("The usual number"), USUAL),
    "half": (Text("Half"), HALF),
    "three": (Text("Three people"), QuorumRule(USUAL.share, USUAL.after, MIN_VOTERS)),
    "another": (Text("Another number"), ANOTHER),
}


def _read(given: str) -> QuorumRule:
    for value, (label, turnout) in _CHOICES.items():
        if given.casefold() == value or matches_text(given, label.source):
            return turnout
    if not given.isdecimal() or not MIN_VOTERS <= int(given) <= MOST:
        raise ValueError(given)
    return QuorumRule(USUAL.share, USUAL.after, int(given))


def typed(turnout: QuorumRule) -> str:
    """What one types for it."""
    return next(
        (value for value, (_, each) in _CHOICES.items() if each == turnout), str(turnout.few or "usual")
    )


PARAMETER: Final = CustomParam(
    description=Text("how many must vote: usual, half, or a number"),
    label=QUESTION,
    parse=_read,
    hint=Text("Write usual, half, or a number from 3 on."),
    max_length=40,
)


def menu(chosen: QuorumRule | None, usual: int | None = None) -> FormField:
    """The field for a parameter `turnout`. `usual`: the usual number for this group, where its size is known."""
    labels: dict[str, LazyText] = {value: label for value, (label, _) in _CHOICES.items()}
    if usual is not None:
        labels["usual"] = Text("The usual number: {n}", n=usual)
    now = typed(chosen or USUAL)
    value = now if now in _CHOICES else "another"
    choices = tuple(Suggestion(*each) for each in labels.items())
    return FormField("turnout", QUESTION, FieldType.MENU, required=True, value=value, choices=choices)


def number_field(given: str = "", now: QuorumRule | None = None) -> FormField:
    """Its second window. `given`: what somebody wrote there before. `now`: what the group has."""
    if given == "another":
        given = str(now.few) if now and now.few else ""
    return FormField("turnout", QUESTION, required=True, hint=_NUMBER, value=given, most=40)


def asks_for_number(given: str) -> bool:
    """Whether a window needs `number_field` for what was given: the menu cannot show it."""
    return bool(given) and (given == "another" or given not in _CHOICES)
