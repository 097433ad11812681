"""Rendering of forms as Discord modals, and parsing of submitted values."""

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
"""The prefix of a modal's custom id. The draft's key follows, so that open modals survive a restart."""
_MENTIONS: Final = {
    discord.ComponentType.user_select.value: "<@{}>",
    discord.ComponentType.role_select.value: "<@&{}>",
}
_Option = TypeVar("_Option")

_ANY_DATE: Final = Text("Such as friday 15:00, or in 3 days.")


def modal(form: Form, hints: CommandMentions = UNTOLD) -> ui.Modal:
    """Render a form as a modal with at most five components. Discord provides the submit button's label."""
    custom_id = MARK + form.draft
    assert len(custom_id) <= CUSTOM_ID
    visible_fields = _shown(form.fields)[:MODAL_FIELDS]
    text = _text_above(form, visible_fields, hints) if len(visible_fields) < MODAL_FIELDS else ""
    labels = disambiguate_labels(
        [field.label for field in visible_fields], partial(_label, reader=form.reader)
    )
    discord_modal = ui.Modal(
        title=truncate(_line(form.question or form.title, form.reader), MODAL_TITLE), custom_id=custom_id
    )
    if text:
        discord_modal.add_item(ui.TextDisplay(text))
    for field, label in zip(visible_fields, labels, strict=True):
        discord_modal.add_item(_field(field, label, form.reader))
    discord_modal.stop()  # Otherwise discord.py would keep the modal in memory and wait for its submission.
    return discord_modal


def _text_above(form: Form, shown: Sequence[FormField], hints: CommandMentions) -> str:
    """Format the text above the fields: notes on omitted fields, and errors not shown in full at a field."""
    markup = DiscordMarkup(hints)

    def format_markdown(text: LazyText) -> str:
        return " ".join(format_text(text, form.reader, markup).split())

    lines = [
        format_markdown(
            Text(
                "{name}: what you typed is kept, {count} characters.",
                name=field.label,
                count=len(field.value),
            )
        )
        for field in form.fields
        if field not in shown
    ]
    inline_errors = [
        field.fault for field in shown if field.fault and len(_line(field.fault, form.reader)) <= FIELD_ABOUT
    ]
    lines += [format_markdown(error.text) for error in form.faults if error.text not in inline_errors]
    return truncate("\n".join(lines), TEXT)


def _shown(fields: Sequence[FormField]) -> Sequence[FormField]:
    """Omit fields whose value is too long for a text input. The draft keeps those values.

    A field with an error is always shown, because the user has to correct it.
    """
    visible_fields = [field for field in fields if len(field.value) <= FIELD_TEXT or field.fault is not None]
    return visible_fields or fields


def _label(words: LazyText, reader: UserLocale) -> str:
    label = _line(words, reader)
    return truncate(label[:1].upper() + label[1:], FIELD_LABEL)


def _field(field: FormField, label: str, reader: UserLocale) -> ui.Label[Any]:
    hint = (
        field.fault or field.hint or (_ANY_DATE if field.input in (FieldType.DATE, FieldType.DAY) else None)
    )
    description = truncate(_line(hint, reader), FIELD_ABOUT) if hint else None
    return ui.Label(text=label, description=description, component=_component(field, reader))


def _component(field: FormField, reader: UserLocale) -> ui.Item[Any]:
    selected = (
        field.value,
        *(split_list(field.value) if field.input in (FieldType.SEVERAL, FieldType.TICKS) else ()),
    )
    choices = field.choices[:CHOICES]

    def make_options(option_class: Callable[..., _Option]) -> list[_Option]:
        return [
            option_class(
                label=format_one_line(choice.label, reader, CHOICE),
                value=choice.value,
                description=format_one_line(choice.about, reader, CHOICE) if choice.about else None,
                default=choice.value in selected,
            )
            for choice in choices
        ]

    common: dict[str, Any] = {"custom_id": field.name, "required": field.required}
    select_kwargs: dict[str, Any] = {**common, "min_values": int(field.required)}
    user_ids = [account.user for account in field.accounts if account.platform == PLATFORM]
    match field.input:
        case FieldType.MENU:
            return ui.Select(**select_kwargs, options=make_options(discord.SelectOption))
        case FieldType.SEVERAL:
            return ui.Select(
                **select_kwargs, options=make_options(discord.SelectOption), max_values=len(choices)
            )
        case FieldType.ROLES:
            return ui.RoleSelect(**select_kwargs, max_values=CHOICES)
        case FieldType.RADIO:
            return ui.RadioGroup(**common, options=make_options(discord.RadioGroupOption))
        case FieldType.TICKS:
            return ui.CheckboxGroup(
                **select_kwargs, options=make_options(discord.CheckboxGroupOption), max_values=len(choices)
            )
        case FieldType.PERSON | FieldType.PEOPLE if user_ids or not field.value:
            limit = CHOICES if field.input is FieldType.PEOPLE else 1
            return ui.UserSelect(
                **select_kwargs,
                max_values=limit,
                default_values=[discord.Object(user_id) for user_id in user_ids],
            )
        case _:
            limit = min(field.most, FIELD_TEXT)
            value = _date(field, reader) if field.at is not None else field.value[:limit]
            style = discord.TextStyle.paragraph if field.input is FieldType.LONG else discord.TextStyle.short
            return ui.TextInput(**common, style=style, max_length=limit, default=value or None)


def _date(field: FormField, reader: UserLocale) -> str:
    """Format a date field's value as text, because Discord has no date picker."""
    assert field.at is not None
    is_day = field.input is FieldType.DAY or field.value in dict(DATES)
    return format_short_date(ShortDay(field.at) if is_day else ShortDateTime(field.at), reader)


def _line(words: LazyText, reader: UserLocale) -> str:
    return " ".join(format_text(words, reader, PLAIN).split())


def submitted(components: Any) -> dict[str, str]:
    """Return each submitted field's value as command text, by field name. Malformed parts are skipped."""
    arguments: dict[str, str] = {}
    for label in components if isinstance(components, list) else ():
        match label:
            case {"component": {"type": component_type, "custom_id": str(name), "values": [*values]}}:
                selected = [value for value in values if isinstance(value, str)]
                arguments[name] = join_list(
                    _MENTIONS.get(component_type, "{}").format(value) for value in selected
                )
            case {"component": {"custom_id": str(name), **inner}}:
                value = inner.get("value")
                arguments[name] = value if isinstance(value, str) else ""
            case _:
                continue
    return arguments
