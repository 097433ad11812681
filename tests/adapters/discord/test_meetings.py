"""Tests of chairing a meeting on Discord."""

from __future__ import annotations

from datetime import timedelta

from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody, select

REPLACED = 7


async def test_a_meeting_is_led_by_one_private_message(discord_bot: Town, ana: Somebody) -> None:
    ben = discord_bot.person("ben")
    await ben.uses("join", stakeholder="civil society")
    await ana.uses("meet", when="in 1 hour", about="Monthly call")
    await ben.uses("meeting topic", text="The garden")
    discord_bot.clock.move_to(discord_bot.clock.now() + timedelta(hours=1))
    await discord_bot.settles()
    card = await discord_bot.shows("Now:")
    assert "You speak next." in (await ben.presses("I want to speak", card)).text
    controls = await ana.presses("Details", card)
    assert "**Ben is next.**" in controls.text
    spoke = await ana.presses("Next speaker", controls.data)
    assert spoke.kind == REPLACED
    await discord_bot.shows("**Ben speaks.**")
    decided = await ana.fills(await ana.presses("Decide", spoke.data), text="We plant *trees*")
    assert r"We plant \*trees\*" in decided.text
    await discord_bot.shows("Agreed in the meeting.")
    options = [option["label"] for option in select(decided.data)["options"]]
    assert options == ["2. Anything else", "End meeting"]
    ended = await ana.picks("End meeting", on=decided.data)
    assert ended.kind == REPLACED
    await discord_bot.shows("2 of 2 came. 1 proposal.")
