"""Tests of mentions, direct messages and reminders about messages."""

from datetime import timedelta
from typing import Any

import discord

from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import InjectedFault
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.users import DiscordUser, get_text


async def send_message(user: DiscordUser, text: str, *, private: bool = False, **fields: Any) -> str:
    server = user.server
    channel = server.dm_channels.setdefault(user.user_id, payloads.make_snowflake()) if private else user.channel_id
    message_id = payloads.make_snowflake()
    content = text.replace("@Convenor", f"<@{payloads.APPLICATION_ID}>")
    message = payloads.make_message(message_id, channel, {"content": content}) | {"author": user.user_payload} | fields
    server.messages[message_id] = message
    await server.send_unvalidated_event("MESSAGE_CREATE", message if private else message | {"guild_id": user.guild_id})
    return message_id


def list_answers(user: DiscordUser, message_id: str) -> list[dict[str, Any]]:
    bodies = (request.body for request in user.server.requests if isinstance(request.body, dict))
    return [body for body in bodies if body.get("nonce") == message_id]


async def say(user: DiscordUser, text: str, *, private: bool = False, **fields: Any) -> dict[str, Any]:
    message_id = await send_message(user, text, private=private, **fields)
    await user.server.wait_until(lambda: bool(list_answers(user, message_id)))
    return list_answers(user, message_id)[0]


async def test_only_people_who_address_the_bot_are_answered(ana: DiscordUser) -> None:
    intents = discord.Intents(guilds=True, members=True, guild_messages=True, dm_messages=True)
    assert ana.server.connections[-1].intents == intents.value
    ignored = [
        await send_message(ana, "@Convenor hi", author=payloads.make_user("9", "robot", bot=True)),
        await send_message(ana, "hi", private=True, author=payloads.BOT_USER),
        await send_message(ana, "I agree with this card.", mentions=[payloads.BOT_USER]),
    ]
    assert "Hello!" in get_text(await say(ana, "Has anybody tried @Convenor yet?"))
    assert "/poll open" in get_text(await say(ana, "@Convenor, help"))
    assert "free prizes" not in get_text(await say(ana, "@Convenor help free prizes"))
    assert "type any command here" in get_text(await say(ana, "hi", private=True))
    assert "Reminder set for" in get_text(await say(ana, "remind me tomorrow to call", private=True))
    assert not any(list_answers(ana, message_id) for message_id in ignored)


async def test_mentioned_command_runs_once_and_only_for_its_author(
    discord_bot: DiscordHarness, ana: DiscordUser
) -> None:
    reference = {"message_id": "77", "channel_id": ana.channel_id, "guild_id": ana.guild_id}
    await say(ana, '@Convenor remind "Call Ben" tomorrow', message_reference=reference)
    prompt = next(message for message in ana.server.messages.values() if "when you continue" in str(message))
    assert "belongs to someone else" in (await discord_bot.add_user("ben").click("Continue", prompt)).text
    assert prompt["id"] in ana.server.messages
    await ana.click("Continue", prompt)
    await ana.server.wait_until(lambda: prompt["id"] not in ana.server.messages)
    reply = await ana.click("Continue", prompt)
    assert reply.data["flags"] & discord.MessageFlags.ephemeral.flag
    assert (await ana.run_command("reminder list")).text.count("Call Ben") == 1
    discord_bot.clock.advance_to(discord_bot.clock.now() + timedelta(days=2))
    await discord_bot.run_pending()
    await ana.server.wait_until(lambda: f"/{ana.channel_id}/77>" in str(ana.server.messages))


async def test_author_is_told_if_the_bot_may_not_answer(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    await discord_bot.run_pending()
    ana.server.faults.append(InjectedFault("/channels", 403, body={"code": 50013, "message": ""}, method="POST"))
    await send_message(ana, "@Convenor hi")
    await ana.server.wait_until(lambda: "does not have permission to post" in str(ana.server.messages))


async def test_reminders_link_to_their_message_or_thread(discord_bot: DiscordHarness, ana: DiscordUser) -> None:
    form = await ana.run_context_menu("Remind me about this", "")
    assert "Follow up on this message" in (await ana.submit_modal(form, when="tomorrow")).text
    ana.parent_id, ana.channel_id = ana.channel_id, "555"
    await ana.run_command("remind", text=f"Post in <#{ana.parent_id}>", when="tomorrow")
    discord_bot.clock.advance_to(discord_bot.clock.now() + timedelta(days=2))
    await discord_bot.run_pending()
    link = f"[Original message](<https://discord.com/channels/{ana.guild_id}"
    expected = (f"{link}/{ana.parent_id}/", f"{link}/555>)", "#tea")
    await ana.server.wait_until(lambda: all(text in str(ana.server.messages) for text in expected))


async def test_channel_is_named_only_to_those_who_can_see_it(ana: DiscordUser) -> None:
    view = str(discord.Permissions.view_channel.flag)
    closed = {"id": ana.guild_id, "type": 0, "allow": "0", "deny": view}
    admitted = {"id": ana.user_id, "type": 1, "allow": view, "deny": "0"}
    for channel_id, name, overwrites in (
        ("71", "news", [admitted]),
        ("72", "board", [closed]),
        ("73", "ours", [closed, admitted]),
    ):
        channel = {"id": channel_id, "guild_id": ana.guild_id, "type": 0, "position": 1, "name": name}
        await ana.server.send_unvalidated_event("CHANNEL_CREATE", channel | {"permission_overwrites": overwrites})
    reply = await ana.run_command("remind", text="Read <#71> <#72> <#73>", when="tomorrow")
    assert [name for name in ("news", "board", "ours") if name in reply.text] == ["news", "ours"]
    assert "#71" in get_text(await say(ana, 'remind "Read <#71>" tomorrow', private=True))
