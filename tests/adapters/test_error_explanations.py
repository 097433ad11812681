"""Tests that a platform's explanation of an error is kept, and users' text is not."""

from types import SimpleNamespace
from typing import Any

import discord
import pytest
from slack_sdk.errors import SlackApiError

from adapters.discord.errors import convert_to_gateway_errors
from adapters.slack.errors import to_gateway_error
from bot.errors import GatewayError


@pytest.mark.parametrize(
    "details",
    [
        {"response_metadata": {"messages": ['[ERROR] "My "secret" vote" is too long [json-pointer:/blocks/2/text]']}},
        {"errors": ["https://example.org/secret is too long [json-pointer:/blocks/2/text]"]},
        {"errors": [{"pointer": "/blocks/2/text", "message": "it is too long", "constraint": {"got": "secret"}}]},
    ],
)
def test_slack_names_the_invalid_field(details: dict[str, Any]) -> None:
    response = SimpleNamespace(data={"error": "invalid_blocks", **details})
    message = str(to_gateway_error(SlackApiError("secret", response)))  # type: ignore[no-untyped-call]
    assert all(part in message for part in ("invalid_blocks", "is too long", "/blocks/2/text"))
    assert "secret" not in message


def test_discord_names_each_invalid_field() -> None:
    response: Any = SimpleNamespace(status=400, reason="Bad Request")
    field = {"url": {"_errors": [{"message": 'Scheme "my\nsecret" is not supported.'}]}}
    body = {"code": 50035, "message": "Invalid Form Body", "errors": {"components": {"0": field, "1": field}}}
    with pytest.raises(GatewayError) as raised, convert_to_gateway_errors():
        raise discord.HTTPException(response, body)
    assert str(raised.value) == (
        "Invalid Form Body; components.0.url: Scheme … is not supported.;"
        " components.1.url: Scheme … is not supported. (HTTP 400, code 50035)"
    )
