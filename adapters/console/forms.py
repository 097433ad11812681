"""Forms on the console: it asks for one field after the other."""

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
    """Returns the value of each field. Raises EOFError, KeyboardInterrupt."""
    reader = form.reader
    window.write(_folded(form.question or form.title, window, reader), LineStyle.HEAD)
    hint = Text("Enter keeps what is shown, or skips. Ctrl-C stops, and nothing is changed.")
    window.write(_folded(hint, window, reader), LineStyle.NOTE)
    names = {param for field in form.fields for param in list_field_params(field.name)}
    for fault in form.faults:
        if fault.field not in names:
            window.write(_folded(fault.text, window, reader), LineStyle.TROUBLE)
    return {field.name: await _ask_value(window, field, reader) for field in form.fields}


async def _ask_value(window: Terminal, field: FormField, reader: UserLocale) -> str:
    if field.fault is not None:
        window.write(_folded(field.fault, window, reader), LineStyle.TROUBLE)
    for words in _notes(field):
        window.write(_folded(words, window, reader), LineStyle.NOTE)
    labels = [_written(choice.label, reader) for choice in field.choices] if field.input in _PICKED else []
    for number, (label, choice) in enumerate(zip(labels, field.choices, strict=False), 1):
        about = f" ({_written(choice.about, reader)})" if choice.about else ""
        window.write(fold(f"  [{number}] {label}{about}", window.width))
    label = _written(field.label, reader).removesuffix("?")
    optional = "" if field.required else f" ({_written(Text('optional'), reader)})"
    long = field.input is FieldType.LONG
    while True:
        typed = await window.ask(f"{label}{optional}? ", field.value, labels, long=long)
        if typed.strip() or not field.required:
            return _picked_values(typed, field, labels)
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
    """The picked values, as people would type them on a line."""
    if not labels or not typed.strip():
        return typed.strip()
    if field.input not in _SEVERAL:
        return _choice(typed.strip(), field, labels)
    parts = typed.split() if typed.replace(" ", "").isdecimal() else split_list(typed)
    return join_list(_choice(each, field, labels) for each in parts)


def _choice(typed: str, field: FormField, labels: Sequence[str]) -> str:
    """The choice with this value or label; else the only one that begins so; else the one with this number.
    What fits none is for the engine to judge."""
    values = [choice.value for choice in field.choices]
    wanted = typed.casefold()
    named = [
        value
        for value, label in zip(values, labels, strict=True)
        if wanted in (value.casefold(), label.casefold())
    ]
    begun = [
        value for value, label in zip(values, labels, strict=True) if label.casefold().startswith(wanted)
    ]
    if named or len(begun) == 1:
        return (named or begun)[0]
    if typed.isdecimal() and 0 < int(typed) <= len(values):
        return values[int(typed) - 1]
    return typed


def _folded(words: LazyText, window: Terminal, reader: UserLocale) -> str:
    return fold(_written(words, reader), window.width)


def _written(words: LazyText, reader: UserLocale) -> str:
    return format_text(words, reader, PlainMarkup())
