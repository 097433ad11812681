"""A meeting is led on Discord: after each press the next state takes the place of the last one."""

from __future__ import annotations

from datetime import timedelta

from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody, select

REPLACED = 7


async def test_a_meeting_is_led_by_one_private_message(town: Town, ana: Somebody) -> None:
    ben = town.person("ben")
    await ben.uses("join", stakeholder="civil society")
    await ana.uses("meet", when="in 1 hour", about="Monthly call")
    await ben.uses("meeting topic", text="The garden")
    town.clock.move_to(town.clock.now() + timedelta(hours=1))
    await town.settles()
    card = await town.shows("Now:")
    assert "You speak next." in (await ben.presses("I want to speak", card)).text
    led = await ana.presses("Details", card)
    assert "**Ben is next.**" in led.text
    spoke = await ana.presses("Next speaker", led.data)
    assert spoke.kind == REPLACED
    await town.shows("**Ben speaks.**")
    decided = await ana.fills(await ana.presses("Decide", spoke.data), text="We plant *trees*")
    assert r"We plant \*trees\*" in decided.text
    await town.shows("Agreed in the meeting.")
    options = [option["label"] for option in select(decided.data)["options"]]
    assert options == ["2. Anything else", "End meeting"]
    ended = await ana.picks("End meeting", on=decided.data)
    assert ended.kind == REPLACED
    await town.shows("2 of 2 came. 1 proposal.")
