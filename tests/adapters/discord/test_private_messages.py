"""Nobody on Discord is written to before they agreed; whom no message reaches, the channel names."""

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


async def tea(town: Town) -> tuple[Somebody, dict[str, Any]]:
    """Ben has an action in Ana's group, and was asked if he wants messages, since he has voted: he, and where."""
    ana, ben = town.person("ana", administrator=True), town.person("ben")
    await ana.uses("group create", name="Tea")
    await ben.uses("join", stakeholder="government")
    await ana.uses("poll", question="Send it?")
    await ana.uses("action", text="Book the room", who=f"<@{ben.number}>", due="tomorrow")
    voted = await ben.uses("vote", poll="P-1", choice="yes")
    assert "Do you want one message a day, at 9:00 in UTC, when something waits for you?" in voted.text
    again = await ben.uses("vote", poll="P-1", choice="no")
    assert "Do you want" not in again.text
    return ben, voted.data


async def noted(town: Town, ben: Somebody) -> None:
    """Ben has urgent news, which nobody has told him yet."""
    assert town.app is not None
    ana = town.person("ana", administrator=True)
    await ana.uses("action", text="Order the tea", who=f"<@{ben.number}>", due="tomorrow")

    def note(tx: UnitOfWork) -> None:
        person = tx.find_named(1, "Ben", None)[0].person_id
        assert person is not None
        delivery_log.wake(tx, person, town.clock.now(), urgent=True)

    await town.app.store.write(note)
    await town.settles()


async def later(town: Town) -> None:
    town.clock.move_to(town.clock.now() + timedelta(minutes=2))
    await town.settles()


def said(town: Town, channel: str, words: str) -> bool:
    return any(
        each["channel_id"] == channel and words in text_of(each) for each in town.discord.messages.values()
    )


async def test_who_did_not_agree_is_named_in_the_channel(town: Town) -> None:
    ben, _ = await tea(town)
    await noted(town, ben)
    await later(town)
    await town.discord.until(lambda: said(town, payloads.HOME, f"<@{ben.number}>, {WAITS}"))
    assert ben.number not in town.discord.private


async def test_who_agreed_gets_a_message(town: Town) -> None:
    ben, asked = await tea(town)
    assert "once a day, 9:00." in (await ben.presses("Yes, message me", asked)).text
    await noted(town, ben)
    await town.discord.until(lambda: said(town, town.discord.private.get(ben.number, ""), "Order the tea"))
    await town.stops()
    await town.starts()
    await noted(town, ben)
    await town.discord.until(
        lambda: any(text_of(each).count("Order the tea") == 2 for each in town.discord.messages.values())
    )
    opened = [each for each in town.discord.requests if each.path == "/users/@me/channels"]
    assert len(opened) == 1, "the conversation is kept"


async def test_who_refuses_messages_is_named_in_the_channel(town: Town) -> None:
    ben, asked = await tea(town)
    await ben.presses("Yes, message me", asked)
    private = town.discord.private.setdefault(ben.number, payloads.snowflake())
    body = {"message": "Cannot send messages to this user", "code": 50007}
    town.discord.faults.append(Fault(f"/channels/{private}/messages", 403, body=body))
    await noted(town, ben)
    await town.discord.until(lambda: not town.discord.faults)
    assert "I cannot message you." in (await ben.uses("inbox")).text
    await later(town)
    await town.discord.until(lambda: said(town, payloads.HOME, WAITS))


async def test_that_we_share_no_server_with_somebody_says_nothing_of_them(town: Town) -> None:
    """It may be us who were removed."""
    ben, asked = await tea(town)
    await ben.presses("Yes, message me", asked)
    await town.person("ana").uses("poll", question="Meet again?")
    await town.shows("0 of 2 voted")
    private = town.discord.private.setdefault(ben.number, payloads.snowflake())
    body = {"message": "Cannot send messages to this user due to having no mutual guilds", "code": 50278}
    town.discord.faults.append(Fault(f"/channels/{private}/messages", 403, body=body))
    await noted(town, ben)
    await town.discord.until(lambda: not town.discord.faults)
    await town.settles()
    assert "Meet again?" in (await ben.uses("poll list", private=True)).text
    assert "I cannot message you." not in (await ben.uses("inbox", private=True)).text
