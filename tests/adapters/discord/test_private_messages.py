"""Tests that direct messages need consent, and that unreachable members are mentioned in the channel."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from storage.account import delivery_log
from storage.session import UnitOfWork
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import Fault
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody, text_of

WAITS = "something waits for you."


async def tea(discord_bot: Town) -> tuple[Somebody, dict[str, Any]]:
    """Assign Ben an action item and let him vote. Return him and the response that asks for his consent."""
    ana, ben = discord_bot.person("ana", administrator=True), discord_bot.person("ben")
    await ana.uses("group create", name="Tea")
    await ben.uses("join", stakeholder="government")
    await ana.uses("poll", question="Send it?")
    await ana.uses("action", text="Book the room", who=f"<@{ben.number}>", due="tomorrow")
    voted = await ben.uses("vote", poll="P-1", choice="yes")
    assert "Do you want one message a day, at 9:00 in UTC, when something waits for you?" in voted.text
    again = await ben.uses("vote", poll="P-1", choice="no")
    assert "Do you want" not in again.text
    return ben, voted.data


async def noted(discord_bot: Town, ben: Somebody) -> None:
    """Give Ben an urgent notification and run the pending deliveries."""
    assert discord_bot.app is not None
    ana = discord_bot.person("ana", administrator=True)
    await ana.uses("action", text="Order the tea", who=f"<@{ben.number}>", due="tomorrow")

    def schedule_notification(tx: UnitOfWork) -> None:
        person = tx.find_named(1, "Ben", None)[0].person_id
        assert person is not None
        delivery_log.wake(tx, person, discord_bot.clock.now(), urgent=True)

    await discord_bot.app.store.write(schedule_notification)
    await discord_bot.settles()


async def later(discord_bot: Town) -> None:
    discord_bot.clock.move_to(discord_bot.clock.now() + timedelta(minutes=2))
    await discord_bot.settles()


def said(discord_bot: Town, channel: str, words: str) -> bool:
    return any(
        message["channel_id"] == channel and words in text_of(message)
        for message in discord_bot.discord.messages.values()
    )


async def test_who_did_not_agree_is_named_in_the_channel(discord_bot: Town) -> None:
    ben, _ = await tea(discord_bot)
    await noted(discord_bot, ben)
    await later(discord_bot)
    await discord_bot.discord.until(lambda: said(discord_bot, payloads.HOME, f"<@{ben.number}>, {WAITS}"))
    assert ben.number not in discord_bot.discord.private


async def test_who_agreed_gets_a_message(discord_bot: Town) -> None:
    ben, asked = await tea(discord_bot)
    assert "once a day, 9:00." in (await ben.presses("Yes, message me", asked)).text
    await noted(discord_bot, ben)
    await discord_bot.discord.until(
        lambda: said(discord_bot, discord_bot.discord.private.get(ben.number, ""), "Order the tea")
    )
    await discord_bot.stops()
    await discord_bot.starts()
    await noted(discord_bot, ben)
    await discord_bot.discord.until(
        lambda: any(
            text_of(message).count("Order the tea") == 2 for message in discord_bot.discord.messages.values()
        )
    )
    opened = [request for request in discord_bot.discord.requests if request.path == "/users/@me/channels"]
    assert len(opened) == 1, "the DM channel id is stored"


async def test_who_refuses_messages_is_named_in_the_channel(discord_bot: Town) -> None:
    ben, asked = await tea(discord_bot)
    await ben.presses("Yes, message me", asked)
    private = discord_bot.discord.private.setdefault(ben.number, payloads.snowflake())
    body = {"message": "Cannot send messages to this user", "code": 50007}
    discord_bot.discord.faults.append(Fault(f"/channels/{private}/messages", 403, body=body))
    await noted(discord_bot, ben)
    await discord_bot.discord.until(lambda: not discord_bot.discord.faults)
    assert "I cannot message you." in (await ben.uses("inbox")).text
    await later(discord_bot)
    await discord_bot.discord.until(lambda: said(discord_bot, payloads.HOME, WAITS))


async def test_that_we_share_no_server_with_somebody_says_nothing_of_them(discord_bot: Town) -> None:
    """The bot, rather than the member, may have been removed from the guild."""
    ben, asked = await tea(discord_bot)
    await ben.presses("Yes, message me", asked)
    await discord_bot.person("ana").uses("poll", question="Meet again?")
    await discord_bot.shows("0 of 2 voted")
    private = discord_bot.discord.private.setdefault(ben.number, payloads.snowflake())
    body = {"message": "Cannot send messages to this user due to having no mutual guilds", "code": 50278}
    discord_bot.discord.faults.append(Fault(f"/channels/{private}/messages", 403, body=body))
    await noted(discord_bot, ben)
    await discord_bot.discord.until(lambda: not discord_bot.discord.faults)
    await discord_bot.settles()
    assert "Meet again?" in (await ben.uses("poll list", private=True)).text
    assert "I cannot message you." not in (await ben.uses("inbox", private=True)).text
