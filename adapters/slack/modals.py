"""Our forms as Slack's modals, and what people filled in.

A modal carries all that we need to know (`Origin`), so a restart loses nothing.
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
"""The callback id of a modal with fields."""
SAID = "said"
"""The callback id of a modal without fields."""
VALUE = "value"

_PLAIN = PlainSlack()
_NEEDED = Text("This is needed.")
_WORKING = Text("Working on it. You can close this window: the answer comes to you alone.")


@frozen
class Origin:
    """Where a modal was opened, and where its answer goes. `home`: on the bot's own page."""

    channel: str
    response_url: str = ""
    draft: str = ""
    path: str = ""
    home: bool = False
    name: str = ""
    """What Slack calls the channel."""

    def packed(self) -> str:
        kept = {name: value for name, value in asdict(self).items() if value}
        text = json.dumps(kept, separators=(",", ":"))
        if len(text) > limits.PRIVATE_METADATA:
            text = json.dumps({**kept, "response_url": ""}, separators=(",", ":"))
        return text

    @classmethod
    def unpacked(cls, text: str) -> Self:
        """Raises ValueError for what `packed` did not write."""
        try:
            return cls(**json.loads(text))
        except (TypeError, ValueError) as unread:
            raise ValueError("not an origin of ours") from unread


def form_view(form: Form, origin: Origin, *, plainly: bool = False) -> Json:
    """The modal of a form. `plainly`: people are typed, not picked."""
    reader = form.reader
    names = {param for field in form.fields for param in list_field_params(field.name)}
    blocks: list[Json] = []
    if form.question is not None:
        question = words_in(form.question, reader)
        blocks += sections(question if set("*`") & set(question) else f"*{question}*")
    for fault in form.faults:
        if fault.field not in names:
            blocks += sections(words_in(fault.text, reader))
    for field in form.fields:
        if field.input is FieldType.ROLES and not field.choices:
            continue  # The workspace has no user groups, or does not tell.
        blocks += _input(
            replace(field, input=FieldType.TEXT) if plainly and field.accounts else field, reader
        )
    return {
        "type": "modal",
        "callback_id": FORM,
        "title": plain_text(form.title, reader, limits.TITLE),
        "submit": plain_text(form.submit, reader, limits.TITLE),
        "close": plain_text(Text("Cancel"), reader, limits.TITLE),
        "private_metadata": origin.packed(),
        "blocks": blocks,
    }


def answer_view(
    blocks: Sequence[Block], reader: UserLocale, origin: Origin, title: LazyText | None = None
) -> Json:
    """A modal that shows an answer. Texts for copying are in a field: one tap selects them."""
    fields = [block for block in blocks if isinstance(block, Quote) and block.copied]
    copied = [text for block in fields if len(text := to_copy(block, reader)) <= limits.INPUT]
    shown = blocks if len(copied) < len(fields) else [block for block in blocks if block not in fields]
    view: Json = {
        "type": "modal",
        "callback_id": SAID,
        "title": plain_text(title or Text("Convenor"), reader, limits.TITLE),
        "close": plain_text(Text("Close"), reader, limits.TITLE),
        "private_metadata": origin.packed(),
        "blocks": render(shown, reader, tables=0).blocks,
    }
    if shown is blocks or not copied:
        return view
    view["blocks"] += [_copied(text, number, reader) for number, text in enumerate(copied)]
    return {
        **view,
        "submit": plain_text(Text("Done"), reader, limits.TITLE),
    }  # Slack asks for one beside a field.


def _copied(text: str, number: int, reader: UserLocale) -> Json:
    field = {"type": "plain_text_input", "multiline": True, "initial_value": text, "action_id": VALUE}
    label = plain_text(Text("Text to copy"), reader, limits.INPUT_LABEL)
    return {"type": "input", "block_id": f"copy{number}", "label": label, "optional": True, "element": field}


def working_view(reader: UserLocale, origin: Origin) -> Json:
    view = answer_view((), reader, origin)
    return {**view, "blocks": [section(words_in(_WORKING, reader))]}


# Inputs


def _input(field: FormField, reader: UserLocale) -> list[Json]:
    if limits.INPUT < len(field.value) <= field.most and field.fault is None:
        # It is too long for Slack's field. The draft keeps it.
        kept = Text(
            "{name}: what you typed is kept, {count} characters.", name=field.label, count=len(field.value)
        )
        return list(sections(words_in(kept, reader)))
    made = {
        "type": "input",
        "block_id": field.name,
        "label": plain_text(field.label, reader, limits.INPUT_LABEL),
        "optional": not field.required,
        "element": {**_element(field, reader), "action_id": VALUE},
    }
    if field.hint is not None:
        made["hint"] = plain_text(field.hint, reader, limits.INPUT_LABEL)
    if field.fault is None:
        return [made]
    fault = truncate(words_in(field.fault, reader), limits.INPUT_LABEL)
    return [made, {"type": "context", "elements": [mrkdwn(fault)]}]


def _element(field: FormField, reader: UserLocale) -> Json:
    labels = disambiguate_labels([choice.label for choice in field.choices], partial(_label, reader=reader))
    options = [_option(choice, label, reader) for choice, label in zip(field.choices, labels, strict=True)]
    chosen = [option for option in options if option["value"] == field.value]
    picked = chosen or [option for option in options if option["value"] in split_list(field.value)]
    users = [account.user for account in field.accounts if account.platform == PLATFORM]
    match field.input:
        case FieldType.MENU:
            return {"type": "static_select", "options": options, **_initial("option", *chosen)}
        case FieldType.RADIO:
            return {"type": "radio_buttons", "options": options, **_initial("option", *chosen)}
        case FieldType.SEVERAL | FieldType.ROLES:
            return {"type": "multi_static_select", "options": options, **_initial("options", picked)}
        case FieldType.TICKS:
            return {"type": "checkboxes", "options": options, **_initial("options", picked)}
        case FieldType.DATE:
            at = int(field.at.timestamp()) if field.at else 0
            return {"type": "datetimepicker", **_initial("date_time", at)}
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
            most = min(field.most, limits.INPUT)
            return {
                "type": "plain_text_input",
                "multiline": field.input is FieldType.LONG,
                "max_length": most,
                **_initial("value", truncate(field.value, most)),
            }


def _initial(what: str, value: object = None) -> Json:
    """The first value of a field. Slack refuses empty ones."""
    return {f"initial_{what}": value} if value else {}


def _label(words: LazyText, reader: UserLocale) -> str:
    return str(plain_text(words, reader, limits.LABEL)["text"])


def _option(choice: Suggestion, label: str, reader: UserLocale) -> Json:
    made = {"text": {"type": "plain_text", "text": label, "emoji": False}, "value": choice.value}
    if choice.about is not None:
        made["description"] = plain_text(choice.about, reader, limits.LABEL)
    return made


# What comes back


def values_of(state: Mapping[str, Any]) -> dict[str, str]:
    """The value of each field, as people would type it."""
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
        case {"selected_date_time": int(at)}:
            return f"{datetime.fromtimestamp(at, UTC):%Y-%m-%d %H:%M} UTC"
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
    """The texts to show under fields. Those that belong to no field go under the last one."""
    by_name: dict[str, list[str]] = {}
    for fault in faults:
        own = next((name for name in names if fault.field in (name, *list_field_params(name))), None)
        words: LazyText = fault.text
        if fault.field and own is None:
            words = Text("{name} {fault}", name=Code(f"{fault.field}:"), fault=fault.text)
        by_name.setdefault(own or names[-1], []).append(format_text(words, reader, _PLAIN))
    return {name: truncate(" ".join(texts), limits.INPUT_LABEL) for name, texts in by_name.items()}


def asks_more(faults: Sequence[FieldError], names: Sequence[str]) -> bool:
    """Whether a fault offers answers, and has no field. Then we show buttons."""
    named = {part for name in names for part in (name, *list_field_params(name))}
    return any(fault.answers and fault.field not in named for fault in faults)


def missing(form: Form, given: Mapping[str, str]) -> tuple[FieldError, ...]:
    """The required fields that are empty."""
    return tuple(
        FieldError(field.name, field.fault or _NEEDED)
        for field in form.fields
        if field.required and not given.get(field.name, "").strip()
    )
