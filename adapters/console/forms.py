"""Forms on the console, which prompt for one field at a time."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from adapters.console.layout import fold
from adapters.console.terminal import LineStyle, Terminal
from bot.i18n import Code, LazyText, Text
from bot.models.arguments import join_list, split_list
from bot.models.interactions import FieldType, Form, FormField, UserLocale, list_field_params
from bot.rendering.formatter import PlainMarkup, format_text

_SEVERAL = (FieldType.SEVERAL, FieldType.TICKS)
_PICKED = (FieldType.MENU, FieldType.RADIO, *_SEVERAL)
_EXAMPLES = {
    FieldType.DATE: "friday 15:00",
    FieldType.DAY: "friday",
    FieldType.PERSON: "@ana",
    FieldType.PEOPLE: "@ana, @ben",
}


async def fill(window: Terminal, form: Form) -> dict[str, str]:
    """Prompt for each field of a form, and return the values by field name.

    Raises:
        EOFError: The input has ended.
        KeyboardInterrupt: The user has cancelled the form.
    """
    locale = form.reader
    window.write(_folded(form.question or form.title, window, locale), LineStyle.HEAD)
    hint = Text("Enter keeps what is shown, or skips. Ctrl-C stops, and nothing is changed.")
    window.write(_folded(hint, window, locale), LineStyle.NOTE)
    names = {param for field in form.fields for param in list_field_params(field.name)}
    for error in form.faults:
        if error.field not in names:
            window.write(_folded(error.text, window, locale), LineStyle.TROUBLE)
    return {field.name: await _ask_value(window, field, locale) for field in form.fields}


async def _ask_value(window: Terminal, field: FormField, reader: UserLocale) -> str:
    if field.fault is not None:
        window.write(_folded(field.fault, window, reader), LineStyle.TROUBLE)
    for hint in _notes(field):
        window.write(_folded(hint, window, reader), LineStyle.NOTE)
    labels = [_written(choice.label, reader) for choice in field.choices] if field.input in _PICKED else []
    for number, (label, choice) in enumerate(zip(labels, field.choices, strict=False), 1):
        description = f" ({_written(choice.about, reader)})" if choice.about else ""
        window.write(fold(f"  [{number}] {label}{description}", window.width))
    label = _written(field.label, reader).removesuffix("?")
    optional = "" if field.required else f" ({_written(Text('optional'), reader)})"
    multiline = field.input is FieldType.LONG
    while True:
        text = await window.ask(f"{label}{optional}? ", field.value, labels, long=multiline)
        if text.strip() or not field.required:
            return _picked_values(text, field, labels)
        window.write(_folded(Text("This is needed."), window, reader), LineStyle.TROUBLE)


def _notes(field: FormField) -> Iterator[LazyText]:
    if field.hint is not None:
        yield Text("({hint})", hint=field.hint)
    if field.input in _EXAMPLES:
        yield Text("Such as {example}.", example=Code(_EXAMPLES[field.input]))
    if field.input in _SEVERAL:
        yield Text("Several numbers may follow each other.")
    if field.input is FieldType.LONG:
        yield Text("Several lines may follow. End them with a line that has only a dot.")


def _picked_values(typed: str, field: FormField, labels: Sequence[str]) -> str:
    """Convert selected labels or numbers to values, in the syntax of a command line."""
    if not labels or not typed.strip():
        return typed.strip()
    if field.input not in _SEVERAL:
        return _choice(typed.strip(), field, labels)
    parts = typed.split() if typed.replace(" ", "").isdecimal() else split_list(typed)
    return join_list(_choice(part, field, labels) for part in parts)


def _choice(typed: str, field: FormField, labels: Sequence[str]) -> str:
    """Match a choice by value or label, then by unique label prefix, then by number.

    Text that matches nothing is returned unchanged, for the engine to validate.
    """
    values = [choice.value for choice in field.choices]
    wanted = typed.casefold()
    exact_matches = [
        value
        for value, label in zip(values, labels, strict=True)
        if wanted in (value.casefold(), label.casefold())
    ]
    prefix_matches = [
        value for value, label in zip(values, labels, strict=True) if label.casefold().startswith(wanted)
    ]
    if exact_matches or len(prefix_matches) == 1:
        return (exact_matches or prefix_matches)[0]
    if typed.isdecimal() and 0 < int(typed) <= len(values):
        return values[int(typed) - 1]
    return typed


def _folded(words: LazyText, window: Terminal, reader: UserLocale) -> str:
    return fold(_written(words, reader), window.width)


def _written(words: LazyText, reader: UserLocale) -> str:
    return format_text(words, reader, PlainMarkup())
