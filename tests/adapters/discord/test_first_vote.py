"""Tests of how many clicks and modals lead from installation to the first vote."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Heard, Somebody, text_of

WINDOW = 9
PRESSES = (3, 5)
"""Component interactions and modal submissions."""


@dataclass(slots=True)
class Counted(Somebody):
    """A user whose clicks and modals are counted."""

    presses_made: int = 0
    windows: int = 0

    async def _sent(self, payload: dict[str, Any], schema: str) -> Heard:
        self.presses_made += payload["type"] in PRESSES
        response = await Somebody._sent(self, payload, schema)
        self.windows += response.kind == WINDOW
        return response


async def test_four_presses_lead_from_nothing_to_the_first_vote(discord_bot: Town) -> None:
    ana = Counted(discord_bot.discord, "ana", "700000000000000001", administrator=True)
    ben = Counted(discord_bot.discord, "ben", "700000000000000002")
    ready = await ana.fills(await ana.uses("manage"), zone="Nairobi")
    assert "Time zone: Nairobi." in ready.text
    poll = await ana.presses("Ask a first question", ready.data)
    assert "Posted:" in (await ana.fills(poll, question="Do we meet on Tuesdays?")).text
    card = await discord_bot.shows("Do we meet on Tuesdays?")
    assert "0 of 1 voted" in text_of(card)
    assert "You voted **yes**." in (await ana.presses("Yes", card)).text
    await discord_bot.shows("1 of 1 voted")
    assert (ana.presses_made, ana.windows) == (4, 2)

    asked = await ben.presses("No", card)
    assert "**You vote no.** Join" in asked.text
    assert "You voted **no**." in (await ben.presses("Join", asked.data)).text, (
        "the vote counts after one more click"
    )
    await discord_bot.shows("2 of 2 voted")
    assert (ben.presses_made, ben.windows) == (2, 0)
