"""Tests of membership by guild role, with and without the Server Members intent."""

import asyncio

import pytest

from commands.common.delivery import mentions
from tests.adapters.cross_platform import DISCORD_ROLE_ID, DiscordPlatformDriver
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import TIMEOUT_SECONDS
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.users import DiscordUser
from tests.support.chat.discord_roles import add_server_roles


def add_holder(discord_bot: DiscordHarness, name: str, *role_ids: str) -> DiscordUser:
    user = discord_bot.add_user(name)
    discord_bot.server.member_roles[user.user_id] = list(role_ids)
    return user


async def wait_for_member_list(user: DiscordUser, text: str) -> None:
    async with asyncio.timeout(TIMEOUT_SECONDS):
        while text not in (await user.run_line("member list")).text.casefold():
            pass


async def test_every_holder_is_an_ordinary_member_without_doing_anything(discord_bot: DiscordHarness) -> None:
    server = discord_bot.server
    roles = add_server_roles(discord_bot)
    ana = discord_bot.add_user("ana", administrator=True)
    ben = add_holder(discord_bot, "ben", roles["delegates"], roles["ngo"])
    cleo = add_holder(discord_bot, "cleo", roles["ngo"])
    server.users[add_holder(discord_bot, "robot", roles["ngo"]).user_id]["bot"] = True
    for number in range(1, 1001):  # They fill the first page of the member list.
        server.users[str(number)] = payloads.make_user(str(number), f"visitor{number}")

    modal = await ana.run_command("manage")
    founded = await ana.submit_modal(modal, zone="Nairobi", **{"stakeholders roles": "|".join(roles.values())})
    assert "3 people can vote." in founded.text
    await ana.run_line(f'action add "Wash the cups" who:<@{cleo.user_id}>')
    assert "Wash the cups" in (await cleo.run_command("inbox")).text
    await ana.run_command("poll open", question="Adopt the charter?")
    card = await discord_bot.wait_for_message(": 0 of 3")
    assert "You voted **Yes** (stakeholder group: delegates)." in (await ben.click("Yes", card)).text
    assert "can vote in this group." in (await discord_bot.add_user("zoe").click("Yes", card)).text


async def test_members_follow_gateway_events(discord_bot: DiscordHarness) -> None:
    await DiscordPlatformDriver(discord_bot).open()  # No sync runs by itself.
    server = discord_bot.server
    ana = discord_bot.add_user("ana", administrator=True)
    await ana.run_line("group create Tea stakeholders:@ngo")
    ben = add_holder(discord_bot, "ben", DISCORD_ROLE_ID)
    await server.send_member_event("UPDATE", ben.user_id)
    await wait_for_member_list(ana, "ben")
    await server.send_member_event("REMOVE", ben.user_id)
    await wait_for_member_list(ana, "ben (cannot see the channel)")
    server.member_roles[ben.user_id] = []
    await server.send_member_event("ADD", ben.user_id)
    await wait_for_member_list(ana, "ben (platform role removed)")


async def test_daily_sync_finds_a_holder_whose_event_was_missed(discord_bot: DiscordHarness) -> None:
    driver = await DiscordPlatformDriver(discord_bot).open()
    ana = discord_bot.add_user("ana", administrator=True)
    await ana.run_line("group create Tea stakeholders:@ngo")
    add_holder(discord_bot, "ben", DISCORD_ROLE_ID)
    await driver.advance(days=1)
    assert "2 members" in (await ana.run_line("member list")).text


async def test_without_the_intent_roles_are_refused_and_people_join(discord_bot: DiscordHarness) -> None:
    discord_bot.server.application["flags"] = 0
    await DiscordPlatformDriver(discord_bot).open()
    ana = discord_bot.add_user("ana", administrator=True)
    ben = add_holder(discord_bot, "ben", DISCORD_ROLE_ID)
    advice = "switch on “Server Members Intent”"
    assert advice in (await ana.run_line("group create Tea stakeholders:@ngo")).text
    await ana.run_line("group create Tea stakeholders:growers")
    for line in ("member add @ngo", "member add @ngo growers", "member role @ngo facilitator"):
        assert advice in (await ana.run_line(line)).text
    await ben.run_line("member join growers")
    assert "2 members" in (await ana.run_line("member list")).text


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


@pytest.mark.parametrize("may_mention", [False, True])
async def test_role_is_mentioned_only_if_whoever_linked_it_could(
    discord_bot: DiscordHarness, monkeypatch: pytest.MonkeyPatch, may_mention: bool
) -> None:
    monkeypatch.setattr(mentions, "MAX_MENTIONS", 1)
    driver = await DiscordPlatformDriver(discord_bot).open()
    ana = discord_bot.add_user("ana", administrator=True)
    mal = discord_bot.add_user("mal", administrator=may_mention)
    for name in ("ben", "cleo"):
        add_holder(discord_bot, name, DISCORD_ROLE_ID)
    await ana.run_line("group create Tea rules:majority stakeholders:none")
    await ana.run_line(f"member add <@{mal.user_id}> role:coordinator")
    await mal.run_line("member add @ngo")
    await mal.run_line('poll open "Adopt?"')
    for _ in range(3):
        await driver.advance(hours=12)
    is_mentioned = any(f"<@&{DISCORD_ROLE_ID}>" in str(request.body) for request in discord_bot.server.requests)
    assert is_mentioned is may_mention


async def test_first_command_adds_the_holders_of_a_role(discord_bot: DiscordHarness) -> None:
    role_id = add_server_roles(discord_bot)["ngo"]
    add_holder(discord_bot, "ben", role_id)
    ana = discord_bot.add_user("ana", administrator=True)
    refusal = await ana.run_line(f"member add <@&{role_id}>")
    await ana.submit_modal(await ana.click("Create a group", refusal.data), zone="Nairobi")
    assert "Ben" in (await ana.run_line("member list")).text


async def test_continued_command_adds_whom_it_mentioned_and_no_namesake(discord_bot: DiscordHarness) -> None:
    ana = discord_bot.add_user("ana", administrator=True)
    ben, eve = map(discord_bot.add_user, ("ben", "eve"))
    refusal = await ana.run_line(f"member add <@{ben.user_id}>")
    for user, name in ((ben, "robin"), (eve, "ben")):
        discord_bot.server.users[user.user_id] = payloads.make_user(user.user_id, name)
    await ana.submit_modal(await ana.click("Create a group", refusal.data), zone="Nairobi")
    assert "Only members" in (await eve.run_line("member list")).text
