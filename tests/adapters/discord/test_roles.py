"""Tests of voting by guild role, without joining and without fetching the member list."""

from __future__ import annotations
import asyncio
from itertools import cycle
import pytest
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Somebody
from tests.adapters.discord.users import text_of
from tests.support.discord_roles import ids

PRESSES = 300


@pytest.mark.slow
async def test_five_thousand_people_vote_and_nobody_pressed_join(discord_bot: Town) -> None:
    discord, roles, ana = discord_bot.discord, ids(discord_bot), discord_bot.person("ana", administrator=True)
    modal = await ana.uses("manage")
    assert any(field["component"]["type"] == 6 for field in modal.data["components"] if field["type"] == 18)
    founded = await ana.fills(modal, zone="Nairobi", **{"stakeholders roles": "|".join(roles.values())})
    assert "5,001 people can vote." in founded.text
    posted = await ana.uses("poll", question="Adopt the charter?")
    assert "5,001 people can vote" in posted.text
    card = await discord_bot.shows("Adopt the charter?")
    assert "0 of 5,001 voted" in text_of(card)

    voters = [Somebody(discord, f"p{number}", str(710000000000000000 + number)) for number in range(PRESSES)]
    for voter, role in zip(voters, cycle(roles.values()), strict=False):
        discord.roles[voter.number] = [role]
        discord.people[voter.number] = voter.user  # Member sync may run after the click.
    first = await voters[0].presses("Yes", card)
    assert "You voted **yes**. You represent: delegates." in first.text
    discord.checks = False  # Validation would dominate the run time, and these requests are all alike.
    responses = await asyncio.gather(*(item.presses("Yes", card) for item in voters[1:]))
    assert all("You voted **yes**. You represent:" in item.text for item in responses)
    discord.checks = True
    assert "300 of 5,001 voted" in text_of(await discord_bot.shows("300 of 5,001 voted"))

    stranger = discord_bot.person("zoe")
    refused = (await stranger.presses("Yes", card)).text.replace("\\", "")
    assert "Only @delegates, @ngo, @youth and @academia can vote here." in refused
    discord.roles[voters[0].number] = []
    assert "no longer have your role" in (await voters[0].presses("No", card)).text, "the role is required"
    member_list_requests = {
        (request.method, request.path) for request in discord.requests if request.path.endswith("/members")
    }
    assert not member_list_requests, "the member list must not be fetched"


async def test_roles_that_discord_tells_of_are_not_asked_for(discord_bot: Town) -> None:
    discord, roles, ana = discord_bot.discord, ids(discord_bot), discord_bot.person("ana", administrator=True)
    for name, role_id in roles.items():
        await discord.tells_of_role("CREATE", role_id, name)
    modal = await ana.uses("manage")
    await ana.fills(modal, zone="Nairobi", **{"stakeholders roles": "|".join(roles.values())})
    assert not [request for request in discord.requests if request.path.endswith("/roles")]
    await discord.tells_of_role("DELETE", roles["youth"])
    await ana.uses("action", text="Wash the cups")  # This command is processed after the role event.
    assert "@youth" in (await ana.uses("inbox")).text
