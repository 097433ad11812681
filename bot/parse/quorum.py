"""The command parameter and the form fields with which a group chooses its quorum rule.

`commands.polls.rules.quorum` converts the rule to a number of voters.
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
"""The placeholder for the choice **Another number**. A second form asks for the number."""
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
    for value, (label, rule) in _CHOICES.items():
        if given.casefold() == value or matches_text(given, label.source):
            return rule
    if not given.isdecimal() or not MIN_VOTERS <= int(given) <= MOST:
        raise ValueError(given)
    return QuorumRule(USUAL.share, USUAL.after, int(given))


def typed(turnout: QuorumRule) -> str:
    """Format a quorum rule as a user would type it: the name of a choice, or a number."""
    return next(
        (value for value, (_, choice) in _CHOICES.items() if choice == turnout), str(turnout.few or "usual")
    )


PARAMETER: Final = CustomParam(
    description=Text("how many must vote: usual, half, or a number"),
    label=QUESTION,
    parse=_read,
    hint=Text("Write usual, half, or a number from 3 on."),
    max_length=40,
)


def menu(chosen: QuorumRule | None, usual: int | None = None) -> FormField:
    """Build the quorum menu for a parameter called `turnout`.

    Args:
        current: The rule to preselect, or None for the default.
        default_count: The default quorum for this group, if its size is known.
    """
    labels: dict[str, LazyText] = {value: label for value, (label, _) in _CHOICES.items()}
    if usual is not None:
        labels["usual"] = Text("The usual number: {n}", n=usual)
    argument = typed(chosen or USUAL)
    value = argument if argument in _CHOICES else "another"
    choices = tuple(Suggestion(*choice) for choice in labels.items())
    return FormField("turnout", QUESTION, FieldType.MENU, required=True, value=value, choices=choices)


def number_field(given: str = "", now: QuorumRule | None = None) -> FormField:
    """Build the field that asks for a custom quorum.

    Args:
        text: What the user entered before.
        current: The group's rule, which supplies the initial value after **Another number**.
    """
    if given == "another":
        given = str(now.few) if now and now.few else ""
    return FormField("turnout", QUESTION, required=True, hint=_NUMBER, value=given, most=40)


def asks_for_number(given: str) -> bool:
    """Return whether an argument needs the number field, because the menu cannot show it."""
    return bool(given) and (given == "another" or given not in _CHOICES)
