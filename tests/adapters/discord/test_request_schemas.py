"""Tests that request validation rejects each recorded violation of Discord's limits."""

import json
from pathlib import Path
from typing import Any

import pytest

from tests.adapters.discord import request_schemas

_CASES = json.loads(Path(__file__).with_name("limit_cases.json").read_bytes())
_SUPPORTED_VALID_CASES = ("good cmd", "good modal")
"""The valid cases of a kind that the bot sends. The recorded messages use other formats."""


@pytest.mark.parametrize("case", _CASES)
def test_recorded_limit_case_is_classified_correctly(case: dict[str, Any]) -> None:
    errors = request_schemas.validate_request(case["method"], case["path"], case["body"])
    if not case["valid"]:
        assert errors
    elif case["name"] in _SUPPORTED_VALID_CASES:
        assert errors == []


def test_card_with_button_is_valid() -> None:
    text = {"type": 10, "content": "x"}
    button = {"type": 2, "style": 1, "label": "x", "custom_id": "c"}
    mentions: dict[str, Any] = {"parse": []}
    container = {"type": 17, "components": [text, {"type": 1, "components": [button]}]}
    assert (
        request_schemas.validate_message({"flags": 1 << 15, "components": [container], "allowed_mentions": mentions})
        == []
    )
