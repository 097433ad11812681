"""Tests that malformed or unknown interactions get an ephemeral response and cause no crash."""

from typing import Any

import pytest

from tests.adapters.discord import payloads
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.users import BotResponse, DiscordUser

LONE_SURROGATE = "\ud83d"
"""Half of an emoji's surrogate pair, as sent by a client that truncated it."""
CONTROL_CHARACTER_ERROR = "Your text contains invisible control characters. Please retype it without them."
UNRECOGNIZED_NOTICE = "This message is from a different version of Convenor"
MESSAGE: dict[str, Any] = {
    "id": "1",
    "content": "",
    "attachments": [{"id": "2"}],
    "channel_id": payloads.CHANNEL_ID,
}


def make_menu_data(**overrides: Any) -> dict[str, Any]:
    return {"id": "1", "name": "Create action item", "type": 3, "target_id": "1", **overrides}


def make_command_data(*options: Any, name: str = "consensus", command_type: Any = 1) -> dict[str, Any]:
    return {"id": "1", "name": name, "type": command_type, "options": list(options)}


def make_poll_data(value: Any) -> dict[str, Any]:
    question = {"name": "question", "type": 3, "value": value}
    return make_command_data({"name": "open", "type": 1, "options": [question]}, name="poll")


def make_line_data(text: str) -> dict[str, Any]:
    return payloads.make_command_data("convenor", {"command": text})


async def send_modified_interaction(
    discord_bot: DiscordHarness, ana: DiscordUser, interaction_type: int = 2, **overrides: Any
) -> BotResponse:
    """Send an interaction with some fields overridden. A field set to None is omitted."""
    payload = {
        **ana._make_interaction(interaction_type, payloads.make_command_data("inbox", {})),
        **overrides,
    }
    payload = {name: value for name, value in payload.items() if value is not None}
    return BotResponse(await discord_bot.server.send_interaction(payload, ""))


async def test_unusual_user_and_channel_fields_are_tolerated(
    discord_bot: DiscordHarness, ana: DiscordUser, caplog: pytest.LogCaptureFixture
) -> None:
    """Cover group DMs, guilds without the bot, threads, and fields that a proxy may drop."""
    for overrides in (
        {"member": None, "user": ana.user_payload},
        {"member": {"user": ana.user_payload, "permissions": None}},
        {"member": {"permissions": "8"}, "user": ana.user_payload},
        {
            "member": None,
            "user": ana.user_payload,
            "guild_id": None,
            "context": 2,
            "channel": {"id": "9", "type": 3},
        },
        {"guild_id": "999", "guild": None, "authorizing_integration_owners": {"1": ana.user_id}},
        {"channel": None},
        {"channel": {"id": "77", "type": 11, "parent_id": payloads.CHANNEL_ID}},
        {"channel": {"id": "77", "type": 99}},
        {"locale": None},
        {"locale": "xx-YY"},
        {"type": "2"},
    ):
        response = await send_modified_interaction(discord_bot, ana, **overrides)
        assert response.data["flags"] & 64
        assert "**Tea**" in response.text, overrides
    assert "Traceback" not in caplog.text


@pytest.mark.parametrize(
    ("channel", "is_forum"),
    [
        ({"id": "77", "type": 11, "parent_id": payloads.CHANNEL_ID, "applied_tags": ["5"]}, False),
        ({"id": "78", "type": 15}, True),
        ({"id": payloads.CHANNEL_ID, "type": 0}, False),
    ],
)
async def test_group_creation_warns_only_in_forum_channel(
    discord_bot: DiscordHarness, ana: DiscordUser, channel: dict[str, Any], is_forum: bool
) -> None:
    response = await send_modified_interaction(
        discord_bot, ana, data=make_line_data('group create "Coffee"'), channel=channel
    )
    assert ("Convenor cannot post directly in a forum channel" in response.text) is is_forum


async def test_missing_permissions_are_reported_on_group_creation(discord_bot: DiscordHarness) -> None:
    for number, (granted, missing) in enumerate(
        (("8", ""), ("3072", ""), ("2048", "View Channel."), ("0", "View Channel, Send Messages.")), 71
    ):
        channel, ana = (
            {"id": str(number), "type": 0},
            discord_bot.add_user(f"ana{number}", administrator=True),
        )
        response = await send_modified_interaction(
            discord_bot,
            ana,
            data=make_line_data('group create "Coffee"'),
            channel=channel,
            app_permissions=granted,
        )
        assert "is ready" in response.text
        assert (f"Grant it these permissions: {missing}" in response.text) is bool(missing)
        await send_modified_interaction(
            discord_bot, ana, data=make_line_data("group close reason:Enough confirmed:yes"), channel=channel
        )


INVALID_COMMAND_DATA: tuple[dict[str, Any], ...] = (
    make_command_data(name="tea"),
    make_command_data(name="tea", command_type=4),
    make_command_data(name="wg"),
    make_command_data(name="poll"),
    make_command_data({"name": "question", "type": 3, "value": "Tea?"}, name="poll"),
    payloads.make_command_data("poll open", {"question": "Tea?", "secret": "an option of an earlier version"}),
    payloads.make_command_data("action done", {}),
    payloads.make_command_data("convenor", {}),
    make_command_data(None),
    make_command_data(1),
    {**make_command_data(), "options": "abc"},
    {**make_command_data(), "options": {"a": 1}},
    make_command_data({"value": "x"}),
    make_poll_data(["Tea?"]),
    make_poll_data({}),
    make_menu_data(),
    make_menu_data(resolved=None),
    make_menu_data(resolved={"messages": {"1": None}}),
    make_menu_data(resolved={"messages": []}),
    make_menu_data(name="Tea"),
)


async def test_invalid_command_data_gets_unrecognized_notice(
    discord_bot: DiscordHarness, ana: DiscordUser, caplog: pytest.LogCaptureFixture
) -> None:
    for data in INVALID_COMMAND_DATA:
        response = await send_modified_interaction(discord_bot, ana, data=data)
        assert UNRECOGNIZED_NOTICE in response.text, data
        assert response.data["flags"] & 64
    assert (
        await send_modified_interaction(discord_bot, ana, data=make_command_data(name="inbox", command_type="?"))
    ).text
    assert "Traceback" not in caplog.text


async def test_lone_surrogates_and_null_characters_are_rejected(
    discord_bot: DiscordHarness, ana: DiscordUser, caplog: pytest.LogCaptureFixture
) -> None:
    form = await ana.run_line("poll open")
    for character in (LONE_SURROGATE, "\x00"):
        assert (
            CONTROL_CHARACTER_ERROR
            in (await send_modified_interaction(discord_bot, ana, data=make_poll_data(f"Tea {character}?"))).text
        )
        assert CONTROL_CHARACTER_ERROR in (await ana.run_line(f"poll open question:Tea{character}?")).text
        assert CONTROL_CHARACTER_ERROR in (await ana.submit_modal(form, question=f"More tea {character}?")).text
        clicked = await ana.click_custom_id(f"1~poll.vote~choice={character}~group=1~poll=x", {"components": []})
        assert CONTROL_CHARACTER_ERROR in clicked.text
    assert (
        "poll posted"
        in (await send_modified_interaction(discord_bot, ana, data=make_poll_data("Tea \ud83c\udf75?"))).text
    )
    assert "Tea \U0001f375?" in (await ana.run_command("poll show", poll="P-1")).text, "a surrogate pair is accepted"
    form.data["custom_id"] = f"form~{LONE_SURROGATE}"
    assert CONTROL_CHARACTER_ERROR in (await ana.submit_modal(form, question="More?")).text
    ben = discord_bot.add_user("ben")
    malformed_user = {**ben.user_payload, "global_name": f"Ben {LONE_SURROGATE}\x00"}
    joined = await send_modified_interaction(
        discord_bot,
        ben,
        member={"user": malformed_user, "permissions": "0"},
        data=make_line_data("join government"),
    )
    assert "Welcome to Tea." in joined.text
    assert "Ben \ufffd␀" in (await ana.run_command("member list")).text
    assert "Traceback" not in caplog.text


async def test_context_menu_on_empty_message_opens_empty_modal(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    for message in (MESSAGE, {**MESSAGE, "content": None}):
        form = await send_modified_interaction(
            discord_bot, ana, data=make_menu_data(resolved={"messages": {"1": message}})
        )
        assert form.callback_type == 9
        inputs = [component["component"] for component in form.data["components"] if component["type"] == 18]
        assert not any(component.get("value") for component in inputs if component["custom_id"] == "text")


MALFORMED_COMPONENTS: tuple[Any, ...] = (
    None,
    "abc",
    [None, 1, {"type": 18}, {"type": 18, "component": []}],
    [{"type": 1, "components": [{"type": 4, "custom_id": "question", "value": "As once?"}]}],
    [{"type": 18, "component": {"type": 4, "custom_id": "question", "value": None}}],
    [{"type": 18, "component": {"type": 99, "custom_id": "nonsense", "values": [{"a": 1}]}}],
)


async def test_malformed_modal_submission_gets_ephemeral_response(
    discord_bot: DiscordHarness, ana: DiscordUser, caplog: pytest.LogCaptureFixture
) -> None:
    for components in MALFORMED_COMPONENTS:
        form = await ana.run_line("poll open")
        data = {"custom_id": form.data["custom_id"], "components": components}
        response = await send_modified_interaction(discord_bot, ana, 5, data=data)
        assert response.data["flags"] & 64
        assert response.text
        assert "poll posted" not in response.text
        assert "Posted" not in response.text
    assert (
        UNRECOGNIZED_NOTICE
        in (await send_modified_interaction(discord_bot, ana, 5, data={"custom_id": "form~", "components": []})).text
    )
    assert "Traceback" not in caplog.text
