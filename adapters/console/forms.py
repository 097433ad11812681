"""Forms on the console, which prompt for one field at a time."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from adapters.console.layout import wrap_text
from adapters.console.terminal import LineStyle, Terminal
from bot.contracts.arguments import join_list, split_list
from bot.contracts.interactions import FieldType, Form, FormField, UserLocale
from bot.i18n import Code, LazyText, Text
from bot.rendering.formatter import format_plain_text

_MULTIPLE_CHOICE_TYPES = (FieldType.MULTI_SELECT, FieldType.CHECKBOXES)
_CHOICE_TYPES = (FieldType.SELECT, FieldType.RADIO, *_MULTIPLE_CHOICE_TYPES)
_EXAMPLES = {
    FieldType.DATETIME: "friday 15:00",
    FieldType.DAY: "friday",
    FieldType.PERSON: "@ana",
    FieldType.PEOPLE: "@ana, @ben",
}


async def prompt_form(terminal: Terminal, form: Form) -> dict[str, str]:
    """Prompt for each field of a form, and return the values by field name.

    Raises:
        EOFError: The input has ended.
        KeyboardInterrupt: The user has cancelled the form.
    """
    locale = form.locale
    terminal.write(_format_wrapped(form.subtitle or form.title, terminal, locale), LineStyle.HEADING)
    if form.note is not None:
        terminal.write(_format_wrapped(form.note, terminal, locale), LineStyle.NOTE)
    hint = Text("Press Enter to keep the value shown or skip a field. Press Ctrl-C to cancel without saving.")
    terminal.write(_format_wrapped(hint, terminal, locale), LineStyle.NOTE)
    for error in form.general_errors:
        terminal.write(_format_wrapped(error.text, terminal, locale), LineStyle.ERROR)
    return {field.name: await _prompt_field(terminal, field, locale) for field in form.fields}


async def _prompt_field(terminal: Terminal, field: FormField, locale: UserLocale) -> str:
    if field.error is not None:
        terminal.write(_format_wrapped(field.error, terminal, locale), LineStyle.ERROR)
    for hint in _iter_hints(field):
        terminal.write(_format_wrapped(hint, terminal, locale), LineStyle.NOTE)
    labels = (
        [format_plain_text(choice.label, locale) for choice in field.choices]
        if field.field_type in _CHOICE_TYPES
        else []
    )
    for number, (label, choice) in enumerate(zip(labels, field.choices, strict=False), 1):
        description = f" ({format_plain_text(choice.description, locale)})" if choice.description else ""
        terminal.write(wrap_text(f"  [{number}] {label}{description}", terminal.width))
    label = format_plain_text(field.label, locale).removesuffix("?")
    optional = "" if field.required else f" ({format_plain_text(Text('optional'), locale)})"
    multiline = field.field_type is FieldType.LONG_TEXT
    while True:
        text = await terminal.prompt_field(f"{label}{optional}? ", field.value, labels, multiline=multiline)
        if text.strip() or not field.required:
            return _parse_choices(text, field, labels)
        terminal.write(_format_wrapped(Text("This field is required."), terminal, locale), LineStyle.ERROR)


def _iter_hints(field: FormField) -> Iterator[LazyText]:
    if field.hint is not None:
        yield Text("({hint})", hint=field.hint)
    if field.field_type in _EXAMPLES:
        yield Text("For example: {example}.", example=Code(_EXAMPLES[field.field_type]))
    if field.field_type in _MULTIPLE_CHOICE_TYPES:
        yield Text("You can choose more than one option by entering their numbers.")
    if field.field_type is FieldType.LONG_TEXT:
        yield Text("You can enter several lines. To finish, enter a full stop on a line by itself.")


def _parse_choices(text: str, field: FormField, labels: Sequence[str]) -> str:
    """Convert selected labels or numbers to values, in the syntax of a command line."""
    if not labels or not text.strip():
        return text.strip()
    if field.field_type not in _MULTIPLE_CHOICE_TYPES:
        return _match_choice(text.strip(), field, labels)
    parts = text.split() if text.replace(" ", "").isdecimal() else split_list(text)
    return join_list(_match_choice(part, field, labels) for part in parts)


def _match_choice(text: str, field: FormField, labels: Sequence[str]) -> str:
    """Match a choice by value or label, then by unique label prefix, then by number.

    Text that matches nothing is returned unchanged, for the engine to validate.
    """
    values = [choice.value for choice in field.choices]
    wanted = text.casefold()
    exact_matches = [
        value for value, label in zip(values, labels, strict=True) if wanted in (value.casefold(), label.casefold())
    ]
    prefix_matches = [value for value, label in zip(values, labels, strict=True) if label.casefold().startswith(wanted)]
    if exact_matches or len(prefix_matches) == 1:
        return (exact_matches or prefix_matches)[0]
    if text.isdecimal() and 0 < int(text) <= len(values):
        return values[int(text) - 1]
    return text


def _format_wrapped(text: LazyText, terminal: Terminal, locale: UserLocale) -> str:
    return wrap_text(format_plain_text(text, locale), terminal.width)
