"""Rendering forms as Slack modals, and parsing their submitted values.

A modal carries its context in `private_metadata` (see `ModalOrigin`), so it survives a restart.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from datetime import UTC, datetime
from functools import partial
from typing import Any, Self

from adapters.slack import limits
from adapters.slack.interaction import normalize_text
from adapters.slack.markup import PLATFORM, PlainSlack
from adapters.slack.rendering import Json, mrkdwn, plain_text, render, section, sections, to_copy, words_in
from bot.blocks import Block, Quote, disambiguate_labels
from bot.dates.timezones import get_timezone
from bot.errors import FieldError
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Text
from bot.models.arguments import join_list, split_list
from bot.models.interactions import FieldType, Form, FormField, Suggestion, UserLocale, list_field_params
from bot.rendering.formatter import format_text
from bot.rendering.truncation import truncate

FORM = "form"
"""The callback id of a modal that shows a form."""
SAID = "said"
"""The callback id of a modal that shows a reply."""
VALUE = "value"

_PLAIN = PlainSlack()
_NEEDED = Text("This is needed.")
_WORKING = Text("Working on it. You can close this window: the answer comes to you alone.")


@frozen
class Origin:
    """The context in which a modal was opened, which determines where its reply goes.

    The field names are the JSON keys in the modal's `private_metadata`.
    """

    channel: str
    response_url: str = ""
    draft: str = ""
    path: str = ""
    home: bool = False
    """Whether the modal was opened from the Home tab."""
    name: str = ""
    """The channel's name in Slack."""

    def packed(self) -> str:
        """Serialise the origin as JSON, dropping the response URL if the result would be too long."""
        values = {name: value for name, value in asdict(self).items() if value}
        text = json.dumps(values, separators=(",", ":"))
        if len(text) > limits.PRIVATE_METADATA:
            text = json.dumps({**values, "response_url": ""}, separators=(",", ":"))
        return text

    @classmethod
    def unpacked(cls, text: str) -> Self:
        """Parse a modal's `private_metadata`.

        Raises:
            ValueError: The text was not produced by `to_metadata`.
        """
        try:
            return cls(**json.loads(text))
        except (TypeError, ValueError) as error:
            raise ValueError("not an origin written by Convenor") from error


def form_view(form: Form, origin: Origin, *, plainly: bool = False) -> Json:
    """Render a form as a modal view.

    With `users_as_text`, pre-filled user selects are replaced by text inputs.
    """
    locale = form.reader
    names = {param for field in form.fields for param in list_field_params(field.name)}
    blocks: list[Json] = []
    if form.question is not None:
        question = words_in(form.question, locale)
        blocks += sections(question if set("*`") & set(question) else f"*{question}*")
    for error in form.faults:
        if error.field not in names:
            blocks += sections(words_in(error.text, locale))
    for field in form.fields:
        if field.input is FieldType.ROLES and not field.choices:
            continue  # The workspace has no user groups, or they could not be listed.
        blocks += _input(
            replace(field, input=FieldType.TEXT) if plainly and field.accounts else field, locale
        )
    return {
        "type": "modal",
        "callback_id": FORM,
        "title": plain_text(form.title, locale, limits.TITLE),
        "submit": plain_text(form.submit, locale, limits.TITLE),
        "close": plain_text(Text("Cancel"), locale, limits.TITLE),
        "private_metadata": origin.packed(),
        "blocks": blocks,
    }


def answer_view(
    blocks: Sequence[Block], reader: UserLocale, origin: Origin, title: LazyText | None = None
) -> Json:
    """Render a reply as a modal view.

    Text that is meant to be copied goes in an input, where one tap selects it.
    """
    quotes = [block for block in blocks if isinstance(block, Quote) and block.copied]
    copy_texts = [text for block in quotes if len(text := to_copy(block, reader)) <= limits.INPUT]
    body = blocks if len(copy_texts) < len(quotes) else [block for block in blocks if block not in quotes]
    view: Json = {
        "type": "modal",
        "callback_id": SAID,
        "title": plain_text(title or Text("Convenor"), reader, limits.TITLE),
        "close": plain_text(Text("Close"), reader, limits.TITLE),
        "private_metadata": origin.packed(),
        "blocks": render(body, reader, tables=0).blocks,
    }
    if body is blocks or not copy_texts:
        return view
    view["blocks"] += [_copied(text, number, reader) for number, text in enumerate(copy_texts)]
    # Slack requires a submit button in a modal that has an input block.
    return {**view, "submit": plain_text(Text("Done"), reader, limits.TITLE)}


def _copied(text: str, number: int, reader: UserLocale) -> Json:
    field = {"type": "plain_text_input", "multiline": True, "initial_value": text, "action_id": VALUE}
    label = plain_text(Text("Text to copy"), reader, limits.INPUT_LABEL)
    return {"type": "input", "block_id": f"copy{number}", "label": label, "optional": True, "element": field}


def working_view(reader: UserLocale, origin: Origin) -> Json:
    """Render the "Working on it" view that is shown while a slow submission is processed."""
    view = answer_view((), reader, origin)
    return {**view, "blocks": [section(words_in(_WORKING, reader))]}


# Inputs


def _input(field: FormField, reader: UserLocale) -> list[Json]:
    if limits.INPUT < len(field.value) <= field.most and field.fault is None:
        # The value is too long for a Slack input, so it stays in the draft.
        notice = Text(
            "{name}: what you typed is kept, {count} characters.", name=field.label, count=len(field.value)
        )
        return list(sections(words_in(notice, reader)))
    block = {
        "type": "input",
        "block_id": field.name,
        "label": plain_text(field.label, reader, limits.INPUT_LABEL),
        "optional": not field.required,
        "element": {**_element(field, reader), "action_id": VALUE},
    }
    if field.hint is not None:
        block["hint"] = plain_text(field.hint, reader, limits.INPUT_LABEL)
    if field.fault is None:
        return [block]
    error = truncate(words_in(field.fault, reader), limits.INPUT_LABEL)
    return [block, {"type": "context", "elements": [mrkdwn(error)]}]


def _element(field: FormField, reader: UserLocale) -> Json:
    labels = disambiguate_labels([choice.label for choice in field.choices], partial(_label, reader=reader))
    options = [_option(choice, label, reader) for choice, label in zip(field.choices, labels, strict=True)]
    selected = [option for option in options if option["value"] == field.value]
    all_selected = selected or [option for option in options if option["value"] in split_list(field.value)]
    users = [account.user for account in field.accounts if account.platform == PLATFORM]
    match field.input:
        case FieldType.MENU:
            return {"type": "static_select", "options": options, **_initial("option", *selected)}
        case FieldType.RADIO:
            return {"type": "radio_buttons", "options": options, **_initial("option", *selected)}
        case FieldType.SEVERAL | FieldType.ROLES:
            return {"type": "multi_static_select", "options": options, **_initial("options", all_selected)}
        case FieldType.TICKS:
            return {"type": "checkboxes", "options": options, **_initial("options", all_selected)}
        case FieldType.DATE:
            timestamp = int(field.at.timestamp()) if field.at else 0
            return {"type": "datetimepicker", **_initial("date_time", timestamp)}
        case FieldType.DAY:
            day = f"{field.at.astimezone(get_timezone(reader.zone)):%Y-%m-%d}" if field.at else ""
            return {"type": "datepicker", **_initial("date", day)}
        case FieldType.CHANNEL:
            return {
                "type": "conversations_select",
                "filter": {"include": ["public", "private"], "exclude_bot_users": True},
                **_initial("conversation", field.value),
            }
        case FieldType.PERSON if users or not field.value:
            return {"type": "users_select", **_initial("user", *users)}
        case FieldType.PEOPLE if users or not field.value:
            return {"type": "multi_users_select", **_initial("users", users)}
        case _:
            max_length = min(field.most, limits.INPUT)
            return {
                "type": "plain_text_input",
                "multiline": field.input is FieldType.LONG,
                "max_length": max_length,
                **_initial("value", truncate(field.value, max_length)),
            }


def _initial(what: str, value: object = None) -> Json:
    """Return an element's `initial_*` property, or nothing for an empty value, which Slack rejects."""
    return {f"initial_{what}": value} if value else {}


def _label(words: LazyText, reader: UserLocale) -> str:
    return str(plain_text(words, reader, limits.LABEL)["text"])


def _option(choice: Suggestion, label: str, reader: UserLocale) -> Json:
    option = {"text": {"type": "plain_text", "text": label, "emoji": False}, "value": choice.value}
    if choice.about is not None:
        option["description"] = plain_text(choice.about, reader, limits.LABEL)
    return option


# Submissions


def values_of(state: Mapping[str, Any]) -> dict[str, str]:
    """Return the submitted value of each input by field name, as text in command syntax."""
    return {
        name: _value(elements[VALUE])
        for name, elements in state.items()
        if isinstance(elements, Mapping) and isinstance(elements.get(VALUE), Mapping)
    }


def _value(element: Mapping[str, Any]) -> str:
    match element:
        case {"selected_option": {"value": value}}:
            return normalize_text(value)
        case {"selected_options": [*options]}:
            return join_list(normalize_text(option["value"]) for option in options)
        case {"selected_date_time": int(timestamp)}:
            return f"{datetime.fromtimestamp(timestamp, UTC):%Y-%m-%d %H:%M} UTC"
        case {"selected_date": str(day)}:
            return day
        case {"selected_conversation": str(channel)}:
            return normalize_text(channel)
        case {"selected_user": str(user)}:
            return f"<@{normalize_text(user)}>"
        case {"selected_users": [*users]}:
            return join_list(f"<@{normalize_text(user)}>" for user in users)
        case _:
            return normalize_text(element.get("value"))


def errors(faults: Sequence[FieldError], names: Sequence[str], reader: UserLocale) -> dict[str, str]:
    """Return the error message for each input, by block id.

    Errors that match none of the inputs in `names` are shown below the last one.
    """
    by_name: dict[str, list[str]] = {}
    for error in faults:
        input_name = next((name for name in names if error.field in (name, *list_field_params(name))), None)
        text: LazyText = error.text
        if error.field and input_name is None:
            text = Text("{name} {fault}", name=Code(f"{error.field}:"), fault=error.text)
        by_name.setdefault(input_name or names[-1], []).append(format_text(text, reader, _PLAIN))
    return {name: truncate(" ".join(texts), limits.INPUT_LABEL) for name, texts in by_name.items()}


def asks_more(faults: Sequence[FieldError], names: Sequence[str]) -> bool:
    """Return whether an error offers choices but has no input, so that it must be shown with buttons."""
    params = {part for name in names for part in (name, *list_field_params(name))}
    return any(error.answers and error.field not in params for error in faults)


def missing(form: Form, given: Mapping[str, str]) -> tuple[FieldError, ...]:
    """Return an error for each required field that was left blank."""
    return tuple(
        FieldError(field.name, field.fault or _NEEDED)
        for field in form.fields
        if field.required and not given.get(field.name, "").strip()
    )
