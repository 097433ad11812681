"""The command parameter and the form fields with which a group chooses its quorum rule.

`commands.polls.domain.counting.quorum` converts the rule to a number of voters.
"""

from datetime import timedelta
from fractions import Fraction
from typing import Final

from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.domain.charter_values import MIN_VOTERS_FOR_DECISION, QuorumRule
from bot.framework.params import CustomParam
from bot.i18n import LazyText, Text
from bot.i18n.input_words import matches_any_translation

DEFAULT_QUORUM: Final = QuorumRule(Fraction(1, 2), timedelta(days=3))
HALF_QUORUM: Final = QuorumRule(Fraction(1, 2))
CUSTOM_QUORUM_PLACEHOLDER: Final = QuorumRule(
    Fraction(1, 2), DEFAULT_QUORUM.time_until_reduced_quorum, reduced_quorum=-1
)
"""The placeholder for the choice **Another number**. A second form asks for the number."""
MAX_QUORUM: Final = 99_999

QUORUM_LABEL: Final = Text("Quorum")
_NUMBER_HINT: Final = Text("A number of voters (at least 3), such as 15.")
_CHOICES: Final = {
    "usual": (Text("Default quorum"), DEFAULT_QUORUM),
    "half": (Text("Half of the members"), HALF_QUORUM),
    "three": (
        Text("Three members"),
        QuorumRule(
            DEFAULT_QUORUM.required_share_of_members,
            DEFAULT_QUORUM.time_until_reduced_quorum,
            MIN_VOTERS_FOR_DECISION,
        ),
    ),
    "another": (Text("Custom number"), CUSTOM_QUORUM_PLACEHOLDER),
}


def _parse_choice(text: str) -> QuorumRule:
    for value, (label, rule) in _CHOICES.items():
        if text.casefold() == value or matches_any_translation(text, label.source):
            return rule
    if not text.isdecimal() or not MIN_VOTERS_FOR_DECISION <= int(text) <= MAX_QUORUM:
        raise ValueError(text)
    return QuorumRule(DEFAULT_QUORUM.required_share_of_members, DEFAULT_QUORUM.time_until_reduced_quorum, int(text))


def format_quorum_argument(rule: QuorumRule) -> str:
    """Format a quorum rule as a user would type it: the name of a choice, or a number."""
    return next(
        (value for value, (_, choice) in _CHOICES.items() if choice == rule),
        str(rule.reduced_quorum or "usual"),
    )


QUORUM_PARAM: Final = CustomParam(
    description=Text("the quorum: “usual” (the default quorum), “half” or a number of voters"),
    label=QUORUM_LABEL,
    parse=_parse_choice,
    api_pattern="usual|half|[3-9]|[1-9][0-9]{1,4}",
    hint=Text("Enter “usual” for the default quorum, “half” for half of the members, or a number (at least 3)."),
    max_length=40,
)


def make_quorum_menu_field(current: QuorumRule | None, default_count: int | None = None) -> FormField:
    """Build the quorum menu for a parameter called `turnout`.

    Args:
        current: The rule to preselect, or None for the default.
        default_count: The default quorum for this group, if its size is known.
    """
    labels: dict[str, LazyText] = {value: label for value, (label, _) in _CHOICES.items()}
    if default_count is not None:
        labels["usual"] = Text("Default quorum ({n})", n=default_count)
    argument = format_quorum_argument(current or DEFAULT_QUORUM)
    value = argument if argument in _CHOICES else "another"
    choices = tuple(Suggestion(*choice) for choice in labels.items())
    return FormField("quorum", QUORUM_LABEL, FieldType.SELECT, required=True, value=value, choices=choices)


def make_custom_quorum_field(text: str = "", current: QuorumRule | None = None) -> FormField:
    """Build the field that asks for a custom quorum.

    Args:
        text: What the user entered before.
        current: The group's rule, which supplies the initial value after **Another number**.
    """
    if text == "another":
        text = str(current.reduced_quorum) if current and current.reduced_quorum else ""
    return FormField("quorum", QUORUM_LABEL, required=True, hint=_NUMBER_HINT, value=text, max_length=40)


def needs_custom_quorum_field(text: str) -> bool:
    """Return whether an argument needs the number field, because the menu cannot show it."""
    return bool(text) and (text == "another" or text not in _CHOICES)
