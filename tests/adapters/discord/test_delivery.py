"""Tests of delivery on the fake server: restarts, broken connections, refusals and forums."""

import asyncio
from typing import Any

import pytest

from adapters.discord.bot_permissions import SEND_MESSAGES_PERMISSION
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import InjectedFault
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.native_commands import list_registered_commands
from tests.adapters.discord.users import DiscordUser, get_buttons, get_text

MESSAGES_PATH = f"/channels/{payloads.CHANNEL_ID}/messages"


async def test_buttons_work_after_restart(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    await ana.run_command("poll open", question="Shall we meet?")
    card = await discord_bot.wait_for_message("P-1")
    syncs = [request for request in discord_bot.server.requests if request.method == "PUT"]
    await discord_bot.stop()
    await discord_bot.start()
    voted = await ana.click("Yes", card)
    assert "You voted **Yes**." in voted.text
    assert [request for request in discord_bot.server.requests if request.method == "PUT"] == syncs, (
        "commands are synced only once"
    )
    discord_bot.server.commands.pop()
    await discord_bot.stop()
    await discord_bot.start()
    # Missing commands are synced again.
    await discord_bot.server.wait_until(lambda: discord_bot.server.commands == list_registered_commands())


async def test_gateway_session_is_resumed(discord_bot: DiscordHarness) -> None:
    ana = discord_bot.add_user("ana", administrator=True)
    await ana.run_command("setup", name="Tea")
    await discord_bot.server.drop_connections()
    await discord_bot.server.wait_until(lambda: discord_bot.server.resume_count > 0)
    assert (await ana.run_command("inbox")).text
    await discord_bot.server.send_raw_frame({"op": 7, "d": None})
    await discord_bot.server.wait_until(lambda: discord_bot.server.resume_count > 1)
    await discord_bot.server.send_raw_frame({"op": 9, "d": True})
    await discord_bot.server.wait_until(lambda: discord_bot.server.resume_count > 2)
    assert (await ana.run_command("inbox")).text
    assert discord_bot.server.identify_count == 1


async def test_post_is_not_duplicated_after_dropped_connection(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    discord_bot.server.faults.append(InjectedFault(MESSAGES_PATH, after=True, method="POST"))
    await ana.run_command("poll open", question="Shall we meet?")
    await discord_bot.server.wait_until(lambda: not discord_bot.server.faults)
    await discord_bot.wait_for_message("Shall we meet?")
    assert len(discord_bot.server.messages) == 2, "the poll card and the group card"


async def test_held_message_is_posted_when_permission_is_restored(
    discord_bot: DiscordHarness, ana: DiscordUser
) -> None:
    """The bot learns of new permissions from role events and from any interaction in the channel."""
    discord, allowed = discord_bot.server, discord_bot.server.bot_permissions

    async def wait_for_cards(cards: int) -> None:
        await discord.wait_until(
            lambda: cards == sum(": 0 of 1" in get_text(message) for message in discord.messages.values())
        )

    for number, question in enumerate(("Shall we meet?", "Shall we meet again?"), 1):
        discord.bot_permissions = allowed & ~SEND_MESSAGES_PERMISSION
        assert (
            "Convenor does not have permission to post in"
            in (await ana.run_command("poll open", question=question)).text
        )
        await discord_bot.run_pending()
        discord.bot_permissions = allowed
        if number == 1:
            for event in ("CREATE", "UPDATE"):
                await discord.send_role_event(event, "5", "Convenor")
        else:
            await ana.run_command("inbox")
        await wait_for_cards(number)


@pytest.mark.logs_errors("discord_fault", "invalid_event")
async def test_malformed_event_does_not_stop_bot(discord_bot: DiscordHarness) -> None:
    ana = discord_bot.add_user("ana", administrator=True)
    await ana.run_command("setup", name="Tea")
    before = discord_bot.server.identify_count
    malformed = {
        "id": "not a number",
        "session_id": "s",
        "resume_gateway_url": f"ws://127.0.0.1:{discord_bot.server.port}",
    }
    for event in ("GUILD_CREATE", "CHANNEL_UPDATE", "READY", "RESUMED", "NEVER_HEARD_OF"):
        await discord_bot.server.send_unvalidated_event(event, malformed)
    assert (await ana.run_command("inbox")).text
    assert discord_bot.server.identify_count == before, "the connection is the same"
    await discord_bot.server.send_raw_frame({"op": 10, "d": None})
    await discord_bot.server.wait_until(lambda: discord_bot.server.identify_count > before)
    assert (await ana.run_command("inbox")).text, "the bot reconnects after a fatal frame"


@pytest.mark.slow
async def test_post_is_retried_after_rate_limit_and_server_error(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    limited = {"message": "You are being rate limited.", "retry_after": 1.2, "global": False}
    discord_bot.server.faults += [
        InjectedFault(
            MESSAGES_PATH,
            429,
            headers={"Via": "1.1 google", "Retry-After": "1.2"},
            body=limited,
            method="POST",
        ),
        InjectedFault(MESSAGES_PATH, 500, body={"message": "500: Internal Server Error", "code": 0}, method="POST"),
    ]
    loop = asyncio.get_running_loop()
    started_at = loop.time()
    await ana.run_command("poll open", question="Shall we meet?")
    await discord_bot.wait_for_message("P-1")
    assert loop.time() - started_at >= 1.2
    assert sum("P-1" in get_text(message) for message in discord_bot.server.messages.values()) == 1


async def test_inaccessible_channel_is_reported_to_coordinator(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    refused = {"message": "Missing Access", "code": 50001}
    discord_bot.server.faults.append(InjectedFault(MESSAGES_PATH, 403, body=refused, method="POST"))
    await ana.run_command("poll open", question="Shall we meet?")
    await discord_bot.run_pending()
    told = await ana.run_command("inbox", private=True)
    assert (
        f"Convenor does not have permission to post in <#{payloads.CHANNEL_ID}>. Once permission is granted"
        in told.text
    )
    assert (await ana.click("Resend messages", told.data)).text == "Resending 1 message."
    await discord_bot.wait_for_message("Shall we meet?")


async def test_message_blocked_by_automod_is_reported(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    blocked = {"message": "Message was blocked by automatic moderation", "code": 200000}
    discord_bot.server.faults += [InjectedFault(MESSAGES_PATH, 400, body=blocked, method="POST") for _ in range(2)]
    reason = f"Discord blocked a message in <#{payloads.CHANNEL_ID}>: “Message was blocked by automatic moderation"
    asked = await ana.run_command("poll open", question="Shall we meet?")
    assert asked.text.startswith(f"**Not posted:** Shall we meet?\n{reason}")
    assert [*get_buttons(asked.data)] == ["Cancel poll"]
    told = await ana.run_command("inbox", private=True)
    assert reason in told.text
    assert reason in (await ana.click("Resend messages", told.data)).text, "no moderator has allowed it yet"
    assert reason not in (await ana.click("Resend messages", told.data)).text
    await discord_bot.wait_for_message("Shall we meet?")


async def test_objection_is_saved_when_card_edit_fails(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    await ana.run_command("poll open", question="Shall we meet?")
    assert "Comment posted." in (await ana.run_line('comment P-1 "Fine"')).text
    await discord_bot.run_pending()
    refused = {"message": "Missing Access", "code": 50001}
    discord_bot.server.faults.append(InjectedFault(MESSAGES_PATH, 403, body=refused, method="PATCH"))
    told = (await ana.run_line('object P-1 "Too early"')).text
    assert told.startswith("Objection saved but not yet posted: “Too early”")
    assert f"Convenor does not have permission to post in <#{payloads.CHANNEL_ID}>." in told


async def test_post_again_reports_edit_that_is_blocked_again(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    await ana.run_command("poll open", question="Shall we meet?")
    await discord_bot.run_pending()
    blocked = {"message": "Message was blocked by automatic moderation", "code": 200000}
    card = f"{MESSAGES_PATH}/{discord_bot.get_message('P-1')['id']}"
    discord_bot.server.faults += [InjectedFault(card, 400, body=blocked, method="PATCH") for _ in range(2)]
    reason = "Discord blocked a message"
    assert reason in (await ana.run_line('object P-1 "Too early"')).text
    told = await ana.run_command("inbox", private=True)
    assert reason in (await ana.click("Resend messages", told.data)).text


async def test_deleted_card_is_reposted_on_request(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    await ana.run_command("poll open", question="Shall we meet?")
    card = await discord_bot.wait_for_message("Shall we meet?")
    del discord_bot.server.messages[card["id"]]
    assert "You voted **Yes**." in (await ana.click("Yes", card)).text, "a deleted card still works"
    await discord_bot.run_pending()
    told = await ana.run_command("inbox", private=True)
    assert "Someone has deleted a Convenor message" in told.text
    assert len(discord_bot.server.messages) == 1
    assert "Resending 1 message" in (await ana.click("Resend messages", told.data)).text
    await discord_bot.wait_for_message(": 1 of 1")
    assert "deleted" not in (await ana.run_command("inbox")).text


FORUM, POST = "400000000000000050", "400000000000000051"
STATUS_TAGS = ("Open", "Passed", "Not passed")


async def test_forum_polls_get_posts_with_status_tags(discord_bot: DiscordHarness) -> None:
    """A poll opened in a post stays there. A poll opened elsewhere creates a new post."""
    discord, tags = (
        discord_bot.server,
        [
            {"id": str(number), "name": name, "moderated": False, "emoji_id": None, "emoji_name": None}
            for number, name in enumerate(STATUS_TAGS, 1)
        ],
    )
    forum = {"id": FORUM, "type": 15, "name": "questions", "available_tags": tags}
    discord.channels = [forum, payloads.make_forum_post(POST, FORUM)]
    ana, ben = (
        discord_bot.add_user("ana", administrator=True),
        discord_bot.add_user("ben", administrator=True),
    )
    ana.channel_id, ana.parent_id = POST, FORUM
    ben.channel_id, ben.parent_id = "400000000000000052", FORUM
    assert "is ready" in (await ana.run_command("setup", name="Tea")).text
    await ana.run_command("join", stakeholder="government")
    assert "This channel is already used by Tea." in (await ben.run_command("setup", name="Coffee")).text, (
        "another post"
    )

    def get_posts() -> dict[str, Any]:
        return {channel["name"]: channel for channel in discord.channels if channel.get("parent_id") == FORUM}

    # The group's overview post is pinned.
    await discord.wait_until(lambda: get_posts().get("Tea", {}).get("flags") == 2)
    await ana.run_command("poll open", question="Shall we meet?")
    await discord.wait_until(lambda: any("P-1" in get_text(message) for message in discord.messages.values()))
    (card,) = (message for message in discord.messages.values() if "P-1" in get_text(message))
    assert card["channel_id"] == POST
    # Another user created this post.
    await discord.wait_until(lambda: get_posts()["a-post"].get("applied_tags") == ["1"])
    discord.threads.archived.add(POST)
    assert "You voted **Yes**." in (await ana.click("Yes", card)).text
    await discord.wait_until(lambda: ": 1 of 1" in get_text(discord.messages[card["id"]]))

    await ana.run_command("poll open", private=True, question="Adopt the draft?")
    await discord.wait_until(lambda: get_posts().get("Adopt the draft?", {}).get("applied_tags") == ["1"])
    post_id = get_posts()["Adopt the draft?"]["id"]
    await ana.run_line("poll cancel poll:P-2 confirmed:yes", private=True)
    await discord.wait_until(lambda: get_posts()["Adopt the draft?"]["applied_tags"] == [])
    forum["available_tags"] = []
    await ana.run_command("poll open", private=True, question="Again?")
    await discord.wait_until(lambda: "Again?" in get_posts())
    (first_message,) = (
        message for message in discord.messages.values() if message["channel_id"] == get_posts()["Again?"]["id"]
    )
    await ana.click("Yes", first_message)
    await ana.run_command("poll close", private=True, poll="P-3")
    await discord.wait_until(lambda: any(": Again?" in name for name in get_posts()))
    assert discord.messages[post_id]["channel_id"] == post_id
