"""Our forms as Discord's modals, and what people filled in."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, Final, TypeVar

import discord
from discord import ui

from adapters.discord.command_mentions import UNTOLD, CommandMentions
from adapters.discord.limits import (
    CHOICE,
    CHOICES,
    CUSTOM_ID,
    FIELD_ABOUT,
    FIELD_LABEL,
    FIELD_TEXT,
    MODAL_FIELDS,
    MODAL_TITLE,
    TEXT,
)
from adapters.discord.markup import PLAIN, PLATFORM, DiscordMarkup
from bot.blocks import disambiguate_labels
from bot.engine.forms import DATES
from bot.i18n import LazyText, ShortDateTime, ShortDay, Text
from bot.models.arguments import join_list, split_list
from bot.models.interactions import FieldType, Form, FormField, UserLocale
from bot.rendering.formatter import format_short_date, format_text
from bot.rendering.truncation import format_one_line, truncate

MARK: Final = "form~"
"""The custom id of a modal begins so. The key of its draft follows, so a restart loses nothing."""
_MENTIONS: Final = {
    discord.ComponentType.user_select.value: "<@{}>",
    discord.ComponentType.role_select.value: "<@&{}>",
}
_Option = TypeVar("_Option")

_ANY_DATE: Final = Text("Such as friday 15:00, or in 3 days.")


def modal(form: Form, hints: CommandMentions = UNTOLD) -> ui.Modal:
    """Its button has Discord's own text."""
    custom_id = MARK + form.draft
    assert len(custom_id) <= CUSTOM_ID
    shown = _shown(form.fields)[:MODAL_FIELDS]
    text = _text_above(form, shown, hints) if len(shown) < MODAL_FIELDS else ""
    labels = disambiguate_labels([field.label for field in shown], partial(_label, reader=form.reader))
    made = ui.Modal(
        title=truncate(_line(form.question or form.title, form.reader), MODAL_TITLE), custom_id=custom_id
    )
    if text:
        made.add_item(ui.TextDisplay(text))
    for field, label in zip(shown, labels, strict=True):
        made.add_item(_field(field, label, form.reader))
    made.stop()  # Else discord.py would keep it in memory, and wait for it.
    return made


def _text_above(form: Form, shown: Sequence[FormField], hints: CommandMentions) -> str:
    """The text above the fields: faults without a field, and values that do not fit into one."""
    markup = DiscordMarkup(hints)

    def line(words: LazyText) -> str:
        return " ".join(format_text(words, form.reader, markup).split())

    lines = [
        line(
            Text(
                "{name}: what you typed is kept, {count} characters.",
                name=field.label,
                count=len(field.value),
            )
        )
        for field in form.fields
        if field not in shown
    ]
    fitting = [
        field.fault for field in shown if field.fault and len(_line(field.fault, form.reader)) <= FIELD_ABOUT
    ]
    lines += [line(fault.text) for fault in form.faults if fault.text not in fitting]
    return truncate("\n".join(lines), TEXT)


def _shown(fields: Sequence[FormField]) -> Sequence[FormField]:
    """Leaves out fields with values that are too long for Discord: the draft keeps them. Those with a fault
    stay, since people have to change them."""
    fitting = [field for field in fields if len(field.value) <= FIELD_TEXT or field.fault is not None]
    return fitting or fields


def _label(words: LazyText, reader: UserLocale) -> str:
    label = _line(words, reader)
    return truncate(label[:1].upper() + label[1:], FIELD_LABEL)


def _field(field: FormField, label: str, reader: UserLocale) -> ui.Label[Any]:
    hint = (
        field.fault or field.hint or (_ANY_DATE if field.input in (FieldType.DATE, FieldType.DAY) else None)
    )
    about = truncate(_line(hint, reader), FIELD_ABOUT) if hint else None
    return ui.Label(text=label, description=about, component=_component(field, reader))


def _component(field: FormField, reader: UserLocale) -> ui.Item[Any]:
    picked = (
        field.value,
        *(split_list(field.value) if field.input in (FieldType.SEVERAL, FieldType.TICKS) else ()),
    )
    choices = field.choices[:CHOICES]

    def options(kind: Callable[..., _Option]) -> list[_Option]:
        return [
            kind(
                label=format_one_line(choice.label, reader, CHOICE),
                value=choice.value,
                description=format_one_line(choice.about, reader, CHOICE) if choice.about else None,
                default=choice.value in picked,
            )
            for choice in choices
        ]

    named: dict[str, Any] = {"custom_id": field.name, "required": field.required}
    several: dict[str, Any] = {**named, "min_values": int(field.required)}
    users = [account.user for account in field.accounts if account.platform == PLATFORM]
    match field.input:
        case FieldType.MENU:
            return ui.Select(**several, options=options(discord.SelectOption))
        case FieldType.SEVERAL:
            return ui.Select(**several, options=options(discord.SelectOption), max_values=len(choices))
        case FieldType.ROLES:
            return ui.RoleSelect(**several, max_values=CHOICES)
        case FieldType.RADIO:
            return ui.RadioGroup(**named, options=options(discord.RadioGroupOption))
        case FieldType.TICKS:
            return ui.CheckboxGroup(
                **several, options=options(discord.CheckboxGroupOption), max_values=len(choices)
            )
        case FieldType.PERSON | FieldType.PEOPLE if users or not field.value:
            most = CHOICES if field.input is FieldType.PEOPLE else 1
            return ui.UserSelect(
                **several, max_values=most, default_values=[discord.Object(each) for each in users]
            )
        case _:
            most = min(field.most, FIELD_TEXT)
            value = _date(field, reader) if field.at is not None else field.value[:most]
            style = discord.TextStyle.paragraph if field.input is FieldType.LONG else discord.TextStyle.short
            return ui.TextInput(**named, style=style, max_length=most, default=value or None)


def _date(field: FormField, reader: UserLocale) -> str:
    """What people would type for a date. Discord has no calendar."""
    assert field.at is not None
    is_day = field.input is FieldType.DAY or field.value in dict(DATES)
    return format_short_date(ShortDay(field.at) if is_day else ShortDateTime(field.at), reader)


def _line(words: LazyText, reader: UserLocale) -> str:
    return " ".join(format_text(words, reader, PLAIN).split())


def submitted(components: Any) -> dict[str, str]:
    """The value of each field, as people would type it."""
    given: dict[str, str] = {}
    for outer in components if isinstance(components, list) else ():
        match outer:
            case {"component": {"type": sort, "custom_id": str(name), "values": [*values]}}:
                picked = [value for value in values if isinstance(value, str)]
                given[name] = join_list(_MENTIONS.get(sort, "{}").format(value) for value in picked)
            case {"component": {"custom_id": str(name), **inner}}:
                value = inner.get("value")
                given[name] = value if isinstance(value, str) else ""
            case _:
                continue
    return given
