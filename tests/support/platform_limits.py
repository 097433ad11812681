"""What every platform can show: the smallest limits of all. Every story checks everything it shows."""

from __future__ import annotations

import re
from collections.abc import Mapping
from datetime import datetime
from typing import Any

from adapters.common.html.renderer import Renderer, hidden_inputs
from bot.blocks import Block, Button, ButtonRow, Select, to_chat_blocks
from bot.engine.dispatcher import ENGINE_PATHS
from bot.framework.buttons import PICK
from bot.framework.form_limits import MAX_FIELDS, MOST_SUGGESTIONS
from bot.framework.payloads import MOST as LONGEST_TOKEN
from bot.framework.payloads import decode_payload, decode_selection, encode_payload
from bot.framework.signature import CONTROL_VALUES, CommandSignature
from bot.i18n import Plural, Text
from bot.models.interactions import Form, UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.plain_text import render_plain_text
from bot.system import generate_key
from storage.polls.text_versions import digest_of
from tests.adapters.discord.limit_checks import check_discord, check_discord_form
from tests.adapters.slack.limit_checks import check_slack, check_slack_form

MOST_BLOCKS = 50
"""Of one message (Slack)."""
MOST_BUTTONS = 25
"""Of one message (Discord: five rows of five)."""
LONGEST_LABEL = 75
"""Of a button (Slack)."""
MOST_OPTIONS = 25
"""Of a select (Discord)."""
LONGEST_VALUE = 75
"""Of an option of a select (Slack)."""
LONGEST_CHOICE = 100
"""Of a suggestion: its value and its label (Discord)."""


def check_blocks(
    blocks: tuple[Block, ...], reader: UserLocale, specs: Mapping[str, CommandSignature]
) -> None:
    if (seen := (reader.language, reader.reads, reader.zone, _shape(blocks))) in _drawn:
        return
    assert len(blocks) <= MOST_BLOCKS
    buttons = [
        button for block in to_chat_blocks(blocks) if isinstance(block, ButtonRow) for button in block.buttons
    ]
    assert len(buttons) <= MOST_BUTTONS
    for button in (button for button in buttons if button.to is None):
        label = format_text(button.label, reader, PlainMarkup())
        assert 0 < len(label) <= LONGEST_LABEL, f"too long for a button: {label}"
        token = encode_payload(button.path, button.values)
        assert len(token) <= LONGEST_TOKEN
        assert decode_payload(token) == (button.path, dict(button.values))
        check_command(label, button.path, dict(button.values), specs)
    for select in (block for block in blocks if isinstance(block, Select)):
        check_select(select, reader, specs)
    assert render_plain_text(blocks, reader).strip(), "a message without words"
    check_slack(blocks, reader)
    check_discord(blocks, reader)
    assert Renderer(reader=reader, hidden=hidden_inputs(once="k3y")).cards(blocks)
    _drawn.add(seen)


_drawn: set[tuple[object, ...]] = set()
"""The shapes of messages that fit every platform. Most stories show the same ones, so each is drawn once."""
_HARMLESS = re.compile(r"[A-Za-z0-9][A-Za-z0-9 ,.?-]{0,31}").fullmatch
_KEY = re.compile(rf"[\w-]{{{len(generate_key())}}}|(?<='read', ')[\w-]{{{len(digest_of())}}}")


def _shape(part: Any) -> object:
    """What can make a message fit, or not. Which moment it names cannot, nor a small number, nor a few plain words in
    a sentence. Keys are new in each story, and so are the digests of what was read. All are equally long."""
    kind = type(part)
    if kind is Text:
        return part.source, part.context, *map(_shape, part.args.values())
    if kind is str:
        return str if _HARMLESS(part) else part
    if kind is tuple:
        return tuple(map(_shape, part))
    if kind is Button:
        values = _KEY.sub("key", str(part.values))
        return part.label, part.path, part.style, values, part.to is None, _shape(part.about)
    if kind is Select:  # Its options must not read alike.
        options = tuple((each.label, each.about, _KEY.sub("key", each.value)) for each in part.options)
        return part.label, part.path, part.param, part.most, options, _KEY.sub("key", str(part.values))
    if kind is Plural:
        return part.one, *map(_shape, part.args.values())
    if kind is int:
        return part if part < 2 else len(str(part)) + 1
    if kind is datetime:
        return datetime
    if names := getattr(kind, "__dataclass_fields__", None):
        return kind, *(_shape(getattr(part, name)) for name in names)
    return part


def check_command(
    label: str, path: str, given: Mapping[str, str], specs: Mapping[str, CommandSignature]
) -> None:
    if path not in ENGINE_PATHS:
        assert path in specs, f"{label!r} names no command: {path}"
        unknown = given.keys() - specs[path].by_name.keys() - CONTROL_VALUES
        assert not unknown, f"{label!r} gives {path} what it does not take: {unknown}"


def check_select(select: Select, reader: UserLocale, specs: Mapping[str, CommandSignature]) -> None:
    """No platform has to show a button instead because of what it offers."""
    assert 0 < len(select.options) <= MOST_OPTIONS * (2 if select.most == 1 else 1)
    assert 0 < select.most <= MOST_OPTIONS
    values = [option.value for option in select.options]
    assert len(set(values)) == len(values)
    token = encode_payload(select.path, select.values, select.param)
    for option in select.options:
        assert 0 < len(option.value) <= LONGEST_VALUE
        assert format_text(option.label, reader, PlainMarkup()).strip()
        picked = decode_selection(token, option.value)
        assert picked == (select.path, dict(select.picking(option).values))
        # What is picked from a menu of commands is a button.
        path, given = decode_payload(option.value) if select.path == PICK else picked
        check_command(option.value, path, given, specs)


def check_form(form: Form, specs: Mapping[str, CommandSignature]) -> None:
    assert form.path in specs
    assert 0 < len(form.fields) <= MAX_FIELDS
    for field in form.fields:
        assert len(field.choices) <= MOST_SUGGESTIONS
        for choice in field.choices:
            assert 0 < len(choice.value) <= LONGEST_CHOICE
            assert 0 < len(format_text(choice.label, form.reader, PlainMarkup())) <= LONGEST_CHOICE
    check_slack_form(form)
    check_discord_form(form)
