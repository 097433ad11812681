"""A large server votes by its roles: nobody joins, and nobody asks for a list of its members."""

from __future__ import annotations

import asyncio
from itertools import cycle

import pytest

from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody, text_of
from tests.support.discord_roles import ids

PRESSES = 300


@pytest.mark.slow
async def test_five_thousand_people_vote_and_nobody_pressed_join(town: Town) -> None:
    discord, roles, ana = town.discord, ids(town), town.person("ana", administrator=True)
    window = await ana.uses("manage")
    assert any(field["component"]["type"] == 6 for field in window.data["components"] if field["type"] == 18)
    founded = await ana.fills(window, zone="Nairobi", **{"stakeholders roles": "|".join(roles.values())})
    assert "5,001 people can vote." in founded.text
    posted = await ana.uses("poll", question="Adopt the charter?")
    assert "5,001 people can vote" in posted.text
    card = await town.shows("Adopt the charter?")
    assert "0 of 5,001 voted" in text_of(card)

    people = [Somebody(discord, f"p{number}", str(710000000000000000 + number)) for number in range(PRESSES)]
    for somebody, role in zip(people, cycle(roles.values()), strict=False):
        discord.roles[somebody.number] = [role]
        discord.people[somebody.number] = somebody.user  # The look at who is here may come after their press.
    first = await people[0].presses("Yes", card)
    assert "You voted **yes**. You represent: delegates." in first.text
    discord.checks = False  # It takes longer than all the rest, and they are alike.
    heard = await asyncio.gather(*(each.presses("Yes", card) for each in people[1:]))
    assert all("You voted **yes**. You represent:" in each.text for each in heard)
    discord.checks = True
    assert "300 of 5,001 voted" in text_of(await town.shows("300 of 5,001 voted"))

    stranger = town.person("zoe")
    refused = (await stranger.presses("Yes", card)).text.replace("\\", "")
    assert "Only @delegates, @ngo, @youth and @academia can vote here." in refused
    discord.roles[people[0].number] = []
    assert "no longer have your role" in (await people[0].presses("No", card)).text, "who lost the role rests"
    asked = {(each.method, each.path) for each in discord.requests if each.path.endswith("/members")}
    assert not asked, "a list of members"


async def test_roles_that_discord_tells_of_are_not_asked_for(town: Town) -> None:
    discord, roles, ana = town.discord, ids(town), town.person("ana", administrator=True)
    for name, number in roles.items():
        await discord.tells_of_role("CREATE", number, name)
    window = await ana.uses("manage")
    await ana.fills(window, zone="Nairobi", **{"stakeholders roles": "|".join(roles.values())})
    assert not [each for each in discord.requests if each.path.endswith("/roles")]
    await discord.tells_of_role("DELETE", roles["youth"])
    await ana.uses("action", text="Wash the cups")  # It is stored after what Discord told.
    assert "@youth" in (await ana.uses("inbox")).text
