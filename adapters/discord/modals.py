"""Rendering of forms as Discord modals, and parsing of submitted values."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from textwrap import wrap
from typing import Any, Final

import discord
from discord import ui

from adapters.common import long_fields
from adapters.discord.command_mentions import NO_COMMAND_MENTIONS, CommandMentions
from adapters.discord.limits import (
    MAX_CHOICE_LENGTH,
    MAX_CHOICES,
    MAX_CUSTOM_ID_LENGTH,
    MAX_FIELD_DESCRIPTION_LENGTH,
    MAX_FIELD_LABEL_LENGTH,
    MAX_MODAL_FIELDS,
    MAX_MODAL_TITLE_LENGTH,
    MAX_TEXT_INPUT_LENGTH,
    MAX_TOTAL_COMPONENT_TEXT_LENGTH,
)
from adapters.discord.markup import PLATFORM, DiscordMarkup
from adapters.discord.terminology import PLAIN_MARKUP
from bot.blocks import disambiguate_labels
from bot.contracts.arguments import join_list, split_list
from bot.contracts.form_fields import FieldType, FormField
from bot.contracts.interactions import Form, UserLocale
from bot.dates.timezones import to_local_date
from bot.engine.suggestions import SUGGESTED_DATES
from bot.i18n import LazyText, ShortDateTime, ShortDay, Text, verbatim_text
from bot.rendering.formatter import format_short_date, format_text
from bot.rendering.role_labels import capitalize_first
from bot.rendering.truncation import format_one_line, truncate_text

MODAL_ID_PREFIX: Final = "form~"
"""The prefix of a modal's custom id. The draft's key follows, so that open modals survive a restart."""
PREVIEW_MODAL_ID_PREFIX: Final = "preview~"
"""The same for a modal that leads to a preview instead of running its command."""
_MENTION_FORMATS: Final = {
    discord.ComponentType.user_select.value: "<@{}>",
    discord.ComponentType.role_select.value: "<@&{}>",
}

_DATE_HINT: Final = Text("For example, “friday 15:00” or “in 3 days”.")
_PICKER_LIMIT_HINT: Final = Text("Choose up to {n}. For more, mention them in the typed command.", n=MAX_CHOICES)


def render_modal(form: Form, command_mentions: CommandMentions = NO_COMMAND_MENTIONS) -> ui.Modal:
    """Render a form as a modal with at most five components. Discord provides the submit button's label."""
    custom_id = (PREVIEW_MODAL_ID_PREFIX if form.parts else MODAL_ID_PREFIX) + form.draft_key
    assert len(custom_id) <= MAX_CUSTOM_ID_LENGTH
    visible_fields = _list_visible_fields(form.fields)[:MAX_MODAL_FIELDS]
    needs_note = form.typed_text or (form.is_note_required and not form.parts)  # A preview would show the note.
    if len(visible_fields) == MAX_MODAL_FIELDS and (needs_note or _list_intro_errors(form, visible_fields)):
        visible_fields = _make_room_for_intro(visible_fields)
    title = _format_line(form.subtitle or form.title, form.locale)
    lead = form.subtitle if len(title) > MAX_MODAL_TITLE_LENGTH else None
    has_intro = len(visible_fields) < MAX_MODAL_FIELDS
    text = _format_intro(form, lead, visible_fields, command_mentions) if has_intro else ""
    notices = {} if has_intro else _place_notices(form, lead, visible_fields)
    if lead is not None and (has_intro or lead in notices.values()):
        title = _format_line(form.title, form.locale)
    labels = disambiguate_labels([field.label for field in visible_fields], partial(_format_label, locale=form.locale))
    discord_modal = ui.Modal(title=truncate_text(title, MAX_MODAL_TITLE_LENGTH), custom_id=custom_id)
    if text:
        discord_modal.add_item(ui.TextDisplay(text))
    for field, label in zip(visible_fields, labels, strict=True):
        shown = replace(field, preface=None) if has_intro else field
        discord_modal.add_item(_render_field(shown, label, notices.get(field.name), form.locale))
    discord_modal.stop()  # Otherwise discord.py would keep the modal in memory and wait for its submission.
    return discord_modal


def _format_intro(
    form: Form, lead: LazyText | None, visible_fields: Sequence[FormField], command_mentions: CommandMentions
) -> str:
    """Format the text above the fields: a subtitle that is too long for a title, notes, and errors without room."""
    markup = DiscordMarkup(command_mentions)

    def format_markdown(text: LazyText) -> str:
        return " ".join(format_text(text, form.locale, markup).split())

    lines = [format_markdown(lead)] if lead is not None else []
    lines += [
        format_markdown(long_fields.format_kept_notice(field))
        for field in form.fields
        if field not in visible_fields and field.value
    ]
    lines += map(format_markdown, _list_intro_errors(form, visible_fields))
    lines += (format_markdown(field.preface) for field in visible_fields if field.preface)
    if form.typed_text:
        lines.append(format_text(Text("You wrote: “{text}”", text=form.typed_text), form.locale, markup))
    lines += (format_markdown(text) for text in (form.note, form.public_notice) if text is not None)
    return truncate_text("\n".join(lines), MAX_TOTAL_COMPONENT_TEXT_LENGTH)


def _place_notices(form: Form, lead: LazyText | None, fields: Sequence[FormField]) -> dict[str, LazyText]:
    """Give each text for which no component is left the place of a field's hint, and return them by field name.

    A text input then shows its hint while it is empty. A text that would be cut is left out, unless it warns that
    something becomes public.
    """
    free = [field for field in fields if field.error is None]
    notices = {}
    for text in filter(None, (form.public_notice, lead, form.note)):
        if free and (
            text is form.public_notice or len(_format_line(text, form.locale)) <= MAX_FIELD_DESCRIPTION_LENGTH
        ):
            chosen = free[0] if text is lead else min(free, key=lambda field: field.hint is not None)
            notices[chosen.name] = text
            free.remove(chosen)
    return notices


def _list_intro_errors(form: Form, visible_fields: Sequence[FormField]) -> list[LazyText]:
    """List the errors that no field shows in full."""
    inline_errors = [
        field.error
        for field in visible_fields
        if field.error and len(_format_line(field.error, form.locale)) <= MAX_FIELD_DESCRIPTION_LENGTH
    ]
    return [error.text for error in form.field_errors if error.text not in inline_errors]


def _make_room_for_intro(fields: Sequence[FormField]) -> Sequence[FormField]:
    """Omit the last optional field, preferably an empty one, because the intro counts as a component.

    The draft keeps its value. A field that is only a part of a parameter, such as one rank, is never omitted.
    """
    optional = [field for field in fields if not (field.required or field.error or " " in field.name)]
    omitted = min(reversed(optional), key=lambda field: bool(field.value), default=None)
    return [field for field in fields if field is not omitted]


def _list_visible_fields(fields: Sequence[FormField]) -> Sequence[FormField]:
    """Omit fields whose value is too long for a text input. The draft keeps those values.

    A field with an error is always shown, because the user has to correct it.
    """
    visible_fields = [field for field in fields if not long_fields.is_kept_without_input(field, MAX_TEXT_INPUT_LENGTH)]
    return visible_fields or fields


def _format_label(text: LazyText, locale: UserLocale) -> str:
    label = _format_line(text, locale)
    return truncate_text(capitalize_first(label), MAX_FIELD_LABEL_LENGTH)


def _render_field(field: FormField, label: str, notice: LazyText | None, locale: UserLocale) -> ui.Label[Any]:
    field = long_fields.fit_to_input(field, MAX_TEXT_INPUT_LENGTH)
    is_date = field.field_type in (FieldType.DATETIME, FieldType.DAY)
    hint = field.hint or field.preface or (_DATE_HINT if is_date else None)

    def format_short(text: LazyText | None) -> str | None:
        return truncate_text(_format_line(text, locale), MAX_FIELD_DESCRIPTION_LENGTH) if text else None

    component = _render_input(field, locale)
    if notice and isinstance(component, ui.TextInput):
        component.placeholder = format_short(hint)
    elif field.preface and hint is field.preface and isinstance(component, ui.TextInput):
        # No component is left for it, so what the description has no room for continues inside the empty input.
        first, *others = wrap(_format_line(hint, locale), MAX_FIELD_DESCRIPTION_LENGTH)
        hint = verbatim_text(first)
        component.placeholder = truncate_text(" ".join(others), MAX_FIELD_DESCRIPTION_LENGTH) or None
    elif isinstance(component, ui.UserSelect) and component.max_values > 1:
        component.placeholder = format_short(_PICKER_LIMIT_HINT)
    return ui.Label(text=label, description=format_short(field.error or notice or hint), component=component)


def _render_input(field: FormField, locale: UserLocale) -> ui.Item[Any]:
    selected = (
        field.value,
        *(split_list(field.value) if field.field_type in (FieldType.MULTI_SELECT, FieldType.CHECKBOXES) else ()),
    )
    choices = field.choices[:MAX_CHOICES]
    labels = disambiguate_labels(
        [choice.label for choice in choices], lambda label: format_one_line(label, locale, MAX_CHOICE_LENGTH)
    )

    def make_options[Option](option_class: Callable[..., Option]) -> list[Option]:
        return [
            option_class(
                label=label,
                value=choice.value,
                description=format_one_line(choice.description, locale, MAX_CHOICE_LENGTH)
                if choice.description
                else None,
                default=choice.value in selected,
            )
            for choice, label in zip(choices, labels, strict=True)
        ]

    common: dict[str, Any] = {"custom_id": field.name, "required": field.required}
    select_kwargs: dict[str, Any] = {**common, "min_values": int(field.required)}
    user_ids = [account.user for account in field.accounts if account.platform == PLATFORM]
    match field.field_type:
        case FieldType.SELECT:
            return ui.Select(**select_kwargs, options=make_options(discord.SelectOption))
        case FieldType.MULTI_SELECT:
            return ui.Select(**select_kwargs, options=make_options(discord.SelectOption), max_values=len(choices))
        case FieldType.ROLES:
            return ui.RoleSelect(**select_kwargs, max_values=MAX_CHOICES)
        case FieldType.RADIO:
            return ui.RadioGroup(**common, options=make_options(discord.RadioGroupOption))
        case FieldType.CHECKBOXES:
            return ui.CheckboxGroup(
                **select_kwargs, options=make_options(discord.CheckboxGroupOption), max_values=len(choices)
            )
        case FieldType.PERSON | FieldType.PEOPLE if (user_ids or not field.value) and len(user_ids) <= MAX_CHOICES:
            limit = MAX_CHOICES if field.field_type is FieldType.PEOPLE else 1
            return ui.UserSelect(
                **select_kwargs,
                max_values=limit,
                default_values=[discord.Object(user_id) for user_id in user_ids],
            )
        case _:
            value = _format_date_value(field, locale) if field.initial_datetime is not None else field.value
            style = discord.TextStyle.paragraph if field.field_type is FieldType.LONG_TEXT else discord.TextStyle.short
            return ui.TextInput(**common, style=style, max_length=field.max_length, default=value or None)


def _format_date_value(field: FormField, locale: UserLocale) -> str:
    """Format a date field's value as text, because Discord has no date picker."""
    assert field.initial_datetime is not None
    if field.value == str(to_local_date(field.initial_datetime, locale.timezone)):
        return field.value  # A stored day must come back unchanged. Without its year, a past one would not.
    is_day = field.field_type is FieldType.DAY or field.value in dict(SUGGESTED_DATES)
    return format_short_date(
        ShortDay(field.initial_datetime) if is_day else ShortDateTime(field.initial_datetime), locale
    )


def _format_line(text: LazyText, locale: UserLocale) -> str:
    return " ".join(format_text(text, locale, PLAIN_MARKUP).split())


def parse_modal_values(components: Any) -> dict[str, str]:
    """Return each submitted field's value as command text, by field name. Malformed parts are skipped."""
    arguments: dict[str, str] = {}
    if not isinstance(components, list):
        return arguments
    for label in components:
        match label:
            case {"component": {"type": component_type, "custom_id": str(name), "values": [*values]}}:
                selected = [value for value in values if isinstance(value, str)]
                arguments[name] = join_list(
                    _MENTION_FORMATS.get(component_type, "{}").format(value) for value in selected
                )
            case {"component": {"custom_id": str(name), **inner}}:
                value = inner.get("value")
                arguments[name] = value if isinstance(value, str) else ""
            case _:
                continue
    return arguments
