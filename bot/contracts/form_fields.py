"""The fields of a form, and how their values become arguments."""

import re
from collections.abc import Callable, Mapping
from datetime import datetime
from enum import StrEnum
from typing import Final

from bot.addresses import AccountRef
from bot.contracts.arguments import join_list, split_list
from bot.contracts.form_previews import StakeholderLabel
from bot.frozen import frozen
from bot.i18n import LazyText, ShortDateTime, ShortDay, TextArg, join_and

ISO_SEPARATOR: Final = re.compile(r"(?<=^\d{4}-\d\d-\d\d)T")
"""The letter between the day and the time that a browser submits."""


@frozen
class Suggestion:
    """A choice in a menu or in autocomplete: the `value` that is submitted and the `label` that is shown."""

    value: str
    label: LazyText
    description: LazyText | None = None
    """Shown below the label in forms that have room for it."""
    unavailable_reason: LazyText | None = None
    """Why it would be refused. A full form disables the choice, or leaves it out, unless it is selected."""
    stakeholder_group: StakeholderLabel | None = None
    """The stakeholder group for which it stands, which a web page shows in its colour."""
    is_excused: bool = False
    """Whether it is a member who was away or sent apologies, whose box **Everybody** leaves empty."""


class FieldType(StrEnum):
    """The input control of a form field."""

    TEXT = "text"
    LONG_TEXT = "long_text"
    """Text of several lines."""
    SELECT = "select"
    MULTI_SELECT = "multi_select"
    RADIO = "radio"
    CHECKBOXES = "checkboxes"
    DATETIME = "datetime"
    """A day and a time of day."""
    DAY = "day"
    PERSON = "person"
    PEOPLE = "people"
    CHANNEL = "channel"
    """Available only with `DisplayInfo.channel_picker_workspace`."""
    ROLES = "roles"
    """Available only with `DisplayInfo.has_role_picker`."""

    # The others are available only with `PlatformCapabilities.renders_web_pages`.
    NUMBER = "number"
    SEGMENTS = "segments"
    """Radio buttons with short labels, side by side."""
    LIST = "list"
    """A row for each item."""
    RECURRENCE = "recurrence"
    SCHEDULE = "schedule"
    """A day and a time of day, which may repeat."""
    TIMES = "times"
    """Any number of meeting times."""


@frozen
class FormField:
    """One field of a form. An empty field is treated like an omitted argument."""

    name: str
    """The parameter that the field fills. There are three special forms.

    - "choice 1" is one of several fields whose values are joined into the list `choice`.
    - "columns role=" also prefixes its value: "role=ignore".
    - "+add_options+publish" has a checkbox for each of two boolean parameters.
    """
    label: LazyText
    field_type: FieldType = FieldType.TEXT
    required: bool = False
    hint: LazyText | None = None
    preface: LazyText | None = None
    """One line to refer to while filling it in, which is shown above it. Discord cuts it to the length of a hint."""
    value: str = ""
    """The initial value, as a user would type it."""
    choices: tuple[Suggestion, ...] = ()
    initial_datetime: datetime | None = None
    """For a date field, the time that `value` denotes."""
    accounts: tuple[AccountRef, ...] = ()
    """For a people field, the accounts that `value` mentions."""
    error: LazyText | None = None
    max_length: int = 300
    """In characters."""
    section: int = 0
    """In a full form, the index of its section in `FormSpec.sections`."""
    is_advanced: bool = False
    """Whether a full form has it under "More options"."""
    blank_label: LazyText | None = None
    """What it means to choose nothing from a menu."""
    is_ordered: bool = False
    """Whether the order of the chosen people matters, so that a page offers rows instead of checkboxes."""
    has_everybody_box: bool = False
    """Whether a page offers **Everybody**, which ticks the other boxes and submits nothing itself."""
    start_field: str = ""
    """For a recurrence, the name of the field with its first day, if there is one."""
    rule_timezone: str = ""
    """For a recurrence, the user's time zone if a time of day would otherwise be read in another."""
    describe_schedule: Callable[[str], LazyText] | None = None
    """For the recurrence of an existing series, describes a phrase without a time with the hour that is kept."""
    count_at_night: Callable[[datetime], int] | None = None
    """For meeting times, returns the number of voters for whom an instant is at night."""
    accepts_file: bool = False
    """For a table or list, whether a page can fill it from a file."""
    is_follow_up: bool = False
    """Whether the other values have only now raised this question, so that it is no mistake to lack an answer."""
    browser_url: str | None = None
    """The page on which a value can be edited that is too long for a chat's form."""

    @property
    def is_left_empty(self) -> bool:
        """In a form that was submitted, whether its user has failed to fill it in."""
        return self.required and not (self.value or self.is_follow_up)

    def describe_value(self) -> TextArg:
        """Return the value as its control shows it: a date on the reader's clock, or the labels of its choices."""
        if self.initial_datetime is not None:
            return (ShortDay if self.field_type is FieldType.DAY else ShortDateTime)(self.initial_datetime)
        labels = {choice.value: choice.label for choice in self.choices}
        if self.value in labels:
            return labels[self.value]
        values = split_list(self.value)
        if values and labels.keys() >= set(values):
            return join_and(*(labels[value] for value in values))
        return ISO_SEPARATOR.sub(" ", self.value)


def list_param_names_of_field(field: str) -> tuple[str, ...]:
    """List the parameters that a form field fills.

    Args:
        field: The field's name (see `FormField.name`).
    """
    return tuple(field[1:].split("+")) if field.startswith("+") else (field.partition(" ")[0],)


def fields_to_arguments(fields: Mapping[str, str]) -> dict[str, str]:
    """Convert the values of a submitted form to command arguments.

    Args:
        fields: The submitted values by field name.

    Returns:
        The values by parameter name, as a user would type them.
    """
    arguments: dict[str, str] = {}
    for name, value in fields.items():
        params = list_param_names_of_field(name)
        if name.startswith("+"):
            checked = split_list(value)
            arguments |= {param: "yes" if param in checked else "no" for param in params}
        else:
            prefix = name.partition(" ")[2] if name.endswith("=") and value else ""
            arguments[params[0]] = join_list(filter(None, (*arguments.get(params[0], "").splitlines(), prefix + value)))
    return arguments
