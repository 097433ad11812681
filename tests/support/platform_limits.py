"""Checks that messages and forms fit the strictest limits of all platforms. The harness runs them on all output."""

from __future__ import annotations
import re
from collections.abc import Mapping
from datetime import datetime
from typing import Any
from adapters.common.html.renderer import Renderer
from adapters.common.html.renderer import hidden_inputs
from bot.blocks import Block
from bot.blocks import Button
from bot.blocks import ButtonRow
from bot.blocks import Select
from bot.blocks import to_chat_blocks
from bot.engine.dispatcher import ENGINE_PATHS
from bot.framework.buttons import PICK
from bot.framework.form_limits import MAX_FIELDS
from bot.framework.form_limits import MOST_SUGGESTIONS
from bot.framework.payloads import decode_payload
from bot.framework.payloads import decode_selection
from bot.framework.payloads import encode_payload
from bot.framework.signature import CONTROL_VALUES
from bot.framework.signature import CommandSignature
from bot.i18n import Plural
from bot.i18n import Text
from bot.models.interactions import Form
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup
from bot.rendering.formatter import format_text
from bot.rendering.plain_text import render_plain_text
from bot.system import generate_key
from storage.polls.text_versions import digest_of
from tests.adapters.discord.limit_checks import check_discord
from tests.adapters.discord.limit_checks import check_discord_form
from tests.adapters.slack.limit_checks import check_slack
from tests.adapters.slack.limit_checks import check_slack_form
from bot.framework.payloads import MOST

MOST_BLOCKS = 50
"""Blocks per message (Slack)."""
MOST_BUTTONS = 25
"""Buttons per message (Discord: five rows of five)."""
LONGEST_LABEL = 75
"""Characters in a button label (Slack)."""
MOST_OPTIONS = 25
"""Options per select menu (Discord)."""
LONGEST_VALUE = 75
"""Characters in the value of a menu option (Slack)."""
LONGEST_CHOICE = 100
"""Characters in the value or label of a suggestion (Discord)."""


def check_blocks(
    blocks: tuple[Block, ...], reader: UserLocale, specs: Mapping[str, CommandSignature]
) -> None:
    """Assert that a message fits every platform, and that its buttons and menus run valid commands."""
    if (shape := (reader.language, reader.reads, reader.zone, _shape(blocks))) in _drawn:
        return
    assert len(blocks) <= MOST_BLOCKS
    buttons = [
        button for block in to_chat_blocks(blocks) if isinstance(block, ButtonRow) for button in block.buttons
    ]
    assert len(buttons) <= MOST_BUTTONS
    for button in (button for button in buttons if button.to is None):
        label = format_text(button.label, reader, PlainMarkup())
        assert 0 < len(label) <= LONGEST_LABEL, f"too long for a button: {label}"
        payload = encode_payload(button.path, button.values)
        assert len(payload) <= MOST
        assert decode_payload(payload) == (button.path, dict(button.values))
        check_command(label, button.path, dict(button.values), specs)
    for select in (block for block in blocks if isinstance(block, Select)):
        check_select(select, reader, specs)
    assert render_plain_text(blocks, reader).strip(), "a message without words"
    check_slack(blocks, reader)
    check_discord(blocks, reader)
    assert Renderer(reader=reader, hidden=hidden_inputs(once="k3y")).cards(blocks)
    _drawn.add(shape)


_drawn: set[tuple[object, ...]] = set()
"""The shapes of messages that have passed. Most tests show the same messages, so each is rendered only once."""
_HARMLESS = re.compile(r"[A-Za-z0-9][A-Za-z0-9 ,.?-]{0,31}").fullmatch
_KEY = re.compile(rf"[\w-]{{{len(generate_key())}}}|(?<='read', ')[\w-]{{{len(digest_of())}}}")


def _shape(part: Any) -> object:
    """Reduce part of a message to a hashable value that keeps only what affects whether it fits.

    Datetimes, the values of small numbers and short plain texts are dropped. So are keys and text digests,
    which differ in every test but have a fixed length.
    """
    kind = type(part)
    if kind is Text:
        return part.source, part.context, *map(_shape, part.args.values())
    if kind is str:
        return str if _HARMLESS(part) else part
    if kind is tuple:
        return tuple(map(_shape, part))
    if isinstance(part, Button):
        values = _KEY.sub("key", str(part.values))
        return part.label, part.path, part.style, values, part.link_target is None, _shape(part.subject)
    if isinstance(part, Select):  # Labels are kept, because options must be distinguishable.
        options = tuple(
            (option.label, option.description, _KEY.sub("key", option.value)) for option in part.options
        )
        return part.label, part.path, part.param, part.max_selected, options, _KEY.sub("key", str(part.values))
    if kind is Plural:
        return part.singular, *map(_shape, part.args.values())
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
    """Assert that a button or option refers to an existing command and passes only known parameters."""
    if path not in ENGINE_PATHS:
        assert path in specs, f"{label!r} names no command: {path}"
        unknown = given.keys() - specs[path].by_name.keys() - CONTROL_VALUES
        assert not unknown, f"{label!r} gives {path} what it does not take: {unknown}"


def check_select(select: Select, reader: UserLocale, specs: Mapping[str, CommandSignature]) -> None:
    """Assert that a select menu is valid on every platform, so that none has to fall back to a button."""
    assert 0 < len(select.options) <= MOST_OPTIONS * (2 if select.most == 1 else 1)
    assert 0 < select.most <= MOST_OPTIONS
    values = [option.value for option in select.options]
    assert len(set(values)) == len(values)
    payload = encode_payload(select.path, select.values, select.param)
    for option in select.options:
        assert 0 < len(option.value) <= LONGEST_VALUE
        assert format_text(option.label, reader, PlainMarkup()).strip()
        picked = decode_selection(payload, option.value)
        assert picked == (select.path, dict(select.picking(option).values))
        # An option in a command menu carries the payload of a button.
        path, arguments = decode_payload(option.value) if select.path == PICK else picked
        check_command(option.value, path, arguments, specs)


def check_form(form: Form, specs: Mapping[str, CommandSignature]) -> None:
    """Assert that a form fits every platform."""
    assert form.path in specs
    assert 0 < len(form.fields) <= MAX_FIELDS
    for field in form.fields:
        assert len(field.choices) <= MOST_SUGGESTIONS
        for choice in field.choices:
            assert 0 < len(choice.value) <= LONGEST_CHOICE
            assert 0 < len(format_text(choice.label, form.reader, PlainMarkup())) <= LONGEST_CHOICE
    check_slack_form(form)
    check_discord_form(form)
