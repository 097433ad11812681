"""Tests that request validation rejects each recorded violation of Discord's limits."""

from __future__ import annotations

import json
from typing import Any

from tests.adapters.discord import request_schemas
from tests.adapters.discord.contract import FOLDER, needs_contract
from tests.adapters.discord.test_payload import DECLARED
from tests.support.table_cases import each_row

_FILE = FOLDER / "recorded" / "limit-cases.json"
_CASES = json.loads(_FILE.read_text(encoding="utf-8")) if _FILE.exists() else []
_OURS = ("good cmd", "good modal")
"""The valid cases of a kind that the bot sends. The recorded messages use other formats."""


@needs_contract
@each_row("case", _CASES)
def test_a_documented_limit_is_kept(case: dict[str, Any]) -> None:
    errors = request_schemas.request(case["method"], case["path"], case["body"])
    if not case["valid"]:
        assert errors
    elif case["name"] in _OURS:
        assert errors == []


def test_our_own_commands_are_allowed() -> None:
    assert request_schemas.commands(list(DECLARED.payload)) == []


def test_our_own_kind_of_message_is_allowed() -> None:
    text = {"type": 10, "content": "x"}
    button = {"type": 2, "style": 1, "label": "x", "custom_id": "c"}
    mentions: dict[str, Any] = {"parse": []}
    container = {"type": 17, "components": [text, {"type": 1, "components": [button]}]}
    assert (
        request_schemas.message({"flags": 1 << 15, "components": [container], "allowed_mentions": mentions})
        == []
    )
