"""Tests of voting by guild role, without joining and without fetching the member list."""

from __future__ import annotations

import asyncio
from itertools import cycle

import pytest

from tests.adapters.discord.fake_server import TIMEOUT_SECONDS
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.users import DiscordUser, get_text
from tests.support.chat.discord_roles import add_server_roles

VOTER_COUNT = 300


@pytest.mark.fuzz
async def test_role_members_vote_without_joining(discord_bot: DiscordHarness) -> None:
    discord, roles, ana = (
        discord_bot.server,
        add_server_roles(discord_bot),
        discord_bot.add_user("ana", administrator=True),
    )
    modal = await ana.run_command("manage")
    assert any(field["component"]["type"] == 6 for field in modal.data["components"] if field["type"] == 18)
    founded = await ana.submit_modal(modal, zone="Nairobi", **{"stakeholders roles": "|".join(roles.values())})
    assert "5,001 people can vote." in founded.text
    posted = await ana.run_command("poll open", question="Adopt the charter?")
    assert "5,001 people can vote" in posted.text
    card = await discord_bot.wait_for_message("Adopt the charter?")
    assert "0 of 5,001 voted" in get_text(card)

    voters = [DiscordUser(discord, f"p{number}", str(710000000000000000 + number)) for number in range(VOTER_COUNT)]
    for voter, role in zip(voters, cycle(roles.values()), strict=False):
        discord.member_roles[voter.user_id] = [role]
        discord.users[voter.user_id] = voter.user_payload  # Member sync may run after the click.
    first = await voters[0].click("Yes", card)
    assert "You voted **yes** (stakeholder group: delegates)." in first.text
    discord.validates = False  # Validation would dominate the run time, and these requests are all alike.
    discord.response_timeout = 5 * TIMEOUT_SECONDS  # The last click waits for all the others.
    responses = await asyncio.gather(*(item.click("Yes", card) for item in voters[1:]))
    for response, name in zip([first, *responses], cycle(roles), strict=False):
        assert f"You voted **yes** (stakeholder group: {name})." in response.text
    discord.validates = True
    assert "Turnout: 300 of 5,001" in get_text(await discord_bot.wait_for_message("Turnout: 300 of 5,001"))

    stranger = discord_bot.add_user("zoe")
    refused = (await stranger.click("Yes", card)).text.replace("\\", "")
    assert "Only @delegates, @ngo, @youth and @academia can vote in this group." in refused
    discord.member_roles[voters[0].user_id] = []
    assert "no longer have the role on your chat platform that is" in (await voters[0].click("No", card)).text, (
        "the role is required"
    )
    member_list_requests = {
        (request.method, request.path) for request in discord.requests if request.path.endswith("/members")
    }
    assert not member_list_requests, "the member list must not be fetched"


async def test_roles_from_gateway_events_are_not_fetched(discord_bot: DiscordHarness) -> None:
    discord, roles, ana = (
        discord_bot.server,
        add_server_roles(discord_bot),
        discord_bot.add_user("ana", administrator=True),
    )
    for name, role_id in roles.items():
        await discord.send_role_event("CREATE", role_id, name)
    modal = await ana.run_command("manage")
    await ana.submit_modal(modal, zone="Nairobi", **{"stakeholders roles": "|".join(roles.values())})
    assert not [request for request in discord.requests if request.path.endswith("/roles")]
    await discord.send_role_event("DELETE", roles["youth"])
    await ana.run_command("action add", text="Wash the cups")  # This command is processed after the role event.
    assert "@youth" in (await ana.run_command("inbox")).text
    form = await ana.run_line("group remap")
    assert [label["component"]["custom_id"] for label in form.data["components"]] == ["old", "role roles"]
