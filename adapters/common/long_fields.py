"""Texts that are too long for a chat's form. They are never shortened, because submitting would save that."""

from dataclasses import replace

from bot.contracts.form_fields import FormField
from bot.i18n import LazyText, Link, Text
from bot.rendering.phrases import join_sentences


def is_kept_without_input(field: FormField, input_length: int) -> bool:
    """Return whether a valid value is longer than a platform's input, so that the form leaves it as it is."""
    return input_length < len(field.value) <= field.max_length and field.error is None


def format_kept_notice(field: FormField) -> LazyText:
    """Say that a value without an input is kept, and where it can be edited."""
    notice = Text(
        "“{name}” ({count} characters) does not fit in this form, and is kept as it is.",
        name=field.label,
        count=len(field.value),
    )
    link = Link(Text("Edit it in the browser"), field.browser_url) if field.browser_url else None
    return join_sentences(notice, link)


def fit_to_input(field: FormField, input_length: int) -> FormField:
    """Return a field with room for its whole value or, if a platform's input has none, one that asks for a new text."""
    if len(field.value) > input_length and not field.choices:
        hint = Text("The text does not fit in this form. Enter a shorter one, or use the browser.")
        field = replace(field, value="", required=True, hint=hint)
    return replace(field, max_length=min(max(field.max_length, len(field.value)), input_length))
