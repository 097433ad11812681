"""Syncing of presence, roles, time zones and languages from Slack and Discord.

See also test_member_sync_random.py.
"""

from __future__ import annotations
import asyncio
from dataclasses import replace
from typing import Any
from zoneinfo import ZoneInfo
import pytest
from adapters.slack.directory import Directory
from adapters.slack.member_sync import SlackMemberSource
from bot.jobs.member_sync import MemberSync
from tests.adapters.cross_platform import NGO
from tests.adapters.cross_platform import ROLE
from tests.adapters.cross_platform import OnDiscord
from tests.adapters.cross_platform import OnSlack
from tests.adapters.cross_platform import Scene
from tests.adapters.discord import fake_server
from tests.adapters.discord import payloads
from tests.adapters.discord.harness import Town
from tests.adapters.slack.fake_server import Fault
from tests.adapters.slack.fake_server import Loopback
from tests.adapters.slack.fake_server import Message
from tests.adapters.slack.harness import Rig
from tests.adapters.slack.users import CHANNEL
from tests.adapters.slack.users import user_group

PROFILES = {
    "ana": {"tz": "Europe/Paris", "locale": "fr-FR"},
    "ben": {"tz": "America/Los_Angeles", "locale": "en-US"},
    "cho": {"tz": "Asia/Tokyo", "locale": "zh-CN"},
}


async def tea(scene: Scene, *, by_role: bool = False) -> None:
    """Create a group of Ana, Ben and Eve with one open poll."""
    for name in ("ana", "ben", "eve"):
        scene.put(name, here=True, role=by_role)
    await scene.says(
        "ana", f"group create Tea stakeholders:{ROLE}" if by_role else "group create Tea rules:majority"
    )
    for name in ("ben", "eve"):
        await scene.says(name, "member join")
    await scene.says("ana", 'poll "Question 1?" closes:"in 25 days"')
    await scene.passes(minutes=1)


# Time zones and languages


async def test_everybody_reads_in_their_own_morning_and_language(slack: Loopback, rig: Rig) -> None:
    driver = await OnSlack(rig).open()
    for name, profile in PROFILES.items():
        driver.put(name, here=True, role=False, **profile)
    await driver.says("ana", "group create Tea rules:majority language:en")
    await driver.says("ana", "member add <@U0BEN> <@U0CHO>")  # Neither has ever run a command.
    await driver.says("ana", 'poll "Question 1?" closes:"2026-12-03 11:15"')
    await driver.passes(minutes=1)
    card = next(message for message in slack.messages if "0 of 3 voted" in message.words)
    assert "11:15 in Paris" in card.text, "a notification is the same for all"

    first: dict[str, tuple[int, Message]] = {}
    for _ in range(48):
        await driver.passes(hours=1)
        for name, profile in PROFILES.items():
            for message in driver.people[name].heard():
                if message.channel.startswith("D") and "Question 1?" in message.words:
                    first.setdefault(
                        name, (rig.app.clock.now().astimezone(ZoneInfo(profile["tz"])).hour, message)
                    )
    assert {name: hour for name, (hour, _) in first.items()} == {"ana": 9, "ben": 9, "cho": 9}
    for name, expected in (("ana", "Clôture"), ("ben", "Closes"), ("cho", "截止")):
        assert expected in first[name][1].words

    reminder = await driver.says("ben", 'reminder add "Call" "tomorrow 15:00"')
    assert "15:00 in Los Angeles" in reminder


async def test_of_two_accounts_the_one_that_told_last_counts_and_a_choice_comes_first(rig: Rig) -> None:
    driver = await OnSlack(rig).open()
    await tea(driver)
    driver.put("bee", here=True, role=False, tz="Asia/Tokyo")
    code = (await driver.says("ben", "member link", private=True)).split("code: ")[1].strip("`")[:14]
    await driver.says("bee", f"member link {code}", private=True)
    await driver.agrees("bee", "Join them")
    assert "Time zone: Tokyo" in await driver.says("bee", "settings")
    assert "Time zone: Tokyo" in await driver.says("ben", "settings"), "this one tells none"
    moved = rig.slack.people["U0BEN"] | {"tz": "Africa/Nairobi"}
    rig.slack.people["U0BEN"] = moved
    await rig.deliver("events_api", driver.people["ben"].event(type="user_change", user=moved))
    assert "Time zone: Nairobi" in await driver.says("ben", "settings")
    await driver.says("ben", "settings zone:Lima")
    await driver.passes(days=1)
    assert "Time zone: Lima" in await driver.says("bee", "settings")


# Slack


async def test_a_rate_limit_is_waited_for_and_a_fault_changes_nobody(slack: Loopback, rig: Rig) -> None:
    driver = await OnSlack(rig).open()
    await tea(driver)
    driver.put("eve", here=False, role=False)
    driver.put("zoe", here=True, role=False)
    slack.faults["conversations.members"] += [None, Fault(500)]  # On the second page.
    await driver.passes(days=1)
    assert "left the channel" not in await driver.says("ana", "member list")
    limit = Fault(429, "ratelimited", {"Retry-After": "0"})
    slack.faults["conversations.members"] += [None, limit]
    slack.faults["users.info"].append(limit)
    slack.people["U0BEN"]["deleted"] = True
    await driver.passes(hours=1)
    assert "Ben (left the channel), Eve (left the channel)" in await driver.says("ana", "member list")
    assert "You are no longer in the channel of Tea." in await driver.says("eve", "poll list", private=True)


async def test_who_left_a_public_channel_stays(slack: Loopback, rig: Rig) -> None:
    driver = await OnSlack(rig).open()
    slack.private = set()
    await tea(driver)
    driver.put("eve", here=False, role=False)
    await driver.passes(days=1)
    assert "You voted yes." in await driver.says("eve", "vote P-1 yes", private=True)
    assert not slack.called("conversations.members")
    for private, is_gone in (({CHANNEL}, True), (set(), False)):
        slack.private = private
        await driver.passes(days=1)
        assert ("Eve (left the channel)" in await driver.says("ana", "member list")) is is_gone


async def test_user_groups_count_everybody_once_and_bring_nobody_back_unasked(
    slack: Loopback, rig: Rig
) -> None:
    driver = await OnSlack(rig).open()
    for name in ("ana", "ben", "eve"):
        driver.put(name, here=True, role=True)
    user_group(slack, "youth", driver.people["ana"], driver.people["ben"])
    assert "3 people can vote." in await driver.says("ana", 'group create Tea stakeholders:"@ngo, @youth"')
    assert "3 people can vote" in await driver.says("ana", 'poll "Question 1?" closes:"in 9 days"')
    await driver.says("ben", "member leave sure:yes")
    await driver.says("eve", "privacy erase sure:yes")
    await driver.passes(days=1)
    assert "1 member" in await driver.says("ana", "member list")
    assert "You voted yes." in await driver.votes("ben", 1)
    user_group(slack, "ngo", deleted=True)
    await driver.passes(days=1)
    assert "@ngo is gone. Its 1 member can still vote." in await driver.says("ana", "inbox")


async def test_a_large_group_is_asked_about_once_an_hour_at_most(slack: Loopback, rig: Rig) -> None:
    driver = await OnSlack(rig).open()
    for name in ("ana", *(f"p{number}" for number in range(100))):
        driver.put(name, here=True, role=True)
    await driver.says("ana", f"group create Tea stakeholders:{ROLE}")
    await driver.passes(seconds=1)
    slack.calls.clear()
    for number in range(3):
        await driver.says("ana", f'poll "Question {number}?"')
        await driver.passes(minutes=15)
    assert not slack.called("conversations.members")
    await driver.passes(minutes=16)
    assert (len(slack.called("users.list")), len(slack.called("conversations.members"))) == (1, 2), (
        "two pages"
    )


# Discord


async def test_a_month_without_us_on_the_server_costs_no_member(discord_bot: Town) -> None:
    driver = await OnDiscord(discord_bot).open()
    await tea(driver)
    driver.shut_out(is_out=True)
    for days in (1, 2, 30):
        await driver.passes(days=days)
    listed = await driver.says("ana", "member list", private=True)
    assert "3 members" in listed
    assert "left" not in listed


async def test_a_role_that_was_deleted_unheard_costs_no_member_and_a_rate_limit_is_waited_for(
    discord_bot: Town,
) -> None:
    driver, discord = await OnDiscord(discord_bot).open(), discord_bot.discord
    await tea(driver, by_role=True)
    discord.guild["roles"] = [role for role in discord.guild["roles"] if role["id"] != NGO]
    driver.put("ben", here=True, role=False)
    driver.put("eve", here=False, role=False)
    limit = {"message": "You are being rate limited.", "retry_after": 0.01, "global": False}
    discord.faults.append(
        fake_server.Fault(
            f"/guilds/{payloads.GUILD}/members/", 429, headers={"Via": "1.1 google"}, body=limit
        )
    )
    await driver.passes(days=1)
    assert not discord.faults
    inbox = await driver.says("ana", "inbox")
    assert "@ngo is gone. Its 1 member can still vote." in inbox
    assert "1 member left the channel: Eve." in inbox
    discord.requests.clear()
    assert "You voted yes." in await driver.says("ben", "vote P-1 yes", private=True)
    assert sum("/guilds/" in request.path for request in discord.requests) == 1, "one request comes first"


async def test_who_presses_before_we_know_that_the_role_was_deleted_gets_their_place_back(
    discord_bot: Town,
) -> None:
    driver, discord = await OnDiscord(discord_bot).open(), discord_bot.discord
    await tea(driver, by_role=True)
    driver.put("eve", here=True, role=False)
    await driver.votes("eve", 1)
    await driver.passes(minutes=1)
    discord.guild["roles"] = [role for role in discord.guild["roles"] if role["id"] != NGO]
    driver.put("ben", here=True, role=False)
    await driver.votes("ben", 1)
    await driver.passes(minutes=1)
    assert "You voted yes." in await driver.votes("ben", 1)
    assert await driver.votes("eve", 1) == "You no longer have your role in Tea.", "she lost it before"


async def test_who_lost_the_role_does_not_vote_from_another_server(discord_bot: Town) -> None:
    driver = await OnDiscord(discord_bot).open()
    await tea(driver, by_role=True)
    ben, eve = (replace(discord_bot.person(name), guild="999000000000000001") for name in ("ben", "eve"))
    await eve.uses("wg", line="vote P-1 yes group:Tea")
    details = await eve.uses("wg", line="poll show P-1 group:Tea")
    for name in ("ben", "eve"):
        driver.put(name, here=True, role=False)
    error = "You no longer have your role in Tea."
    assert (await ben.uses("wg", line="vote P-1 yes group:Tea")).text == error
    assert (await eve.presses("Take my vote back", details.data)).text == error


@pytest.mark.logs_errors("look_fault")
async def test_a_fault_of_ours_does_not_end_the_looks(rig: Rig, caplog: pytest.LogCaptureFixture) -> None:
    class FailingSync(MemberSync[Any]):
        tries = 0

        async def look(self) -> None:
            self.tries += 1
            if self.tries > 3:
                has_continued.set()
            else:
                raise ValueError

    has_continued, source = asyncio.Event(), SlackMemberSource(rig.workspaces, Directory(rig.workspaces))
    running = asyncio.create_task(FailingSync(rig.app.engine, rig.app.clock, source).run(0))
    await asyncio.wait(
        {running, asyncio.create_task(has_continued.wait())}, return_when=asyncio.FIRST_COMPLETED
    )
    assert running.cancel()
    assert "a look failed" in caplog.text


async def test_many_are_asked_for_by_their_ids_and_who_is_missing_once_more(discord_bot: Town) -> None:
    driver, discord = await OnDiscord(discord_bot).open(), discord_bot.discord
    await tea(driver, by_role=True)
    for number in range(20):
        driver.put("z" * (number + 4), here=True, role=True)
        await driver.votes("z" * (number + 4), 1)
    driver.put("ben", here=True, role=False)
    driver.put("eve", here=False, role=False)
    discord.requests.clear()
    await driver.passes(days=1)
    assert sum("/members/" in request.path for request in discord.requests) == 1
    inbox = await driver.says("ana", "inbox")
    assert "1 member lost their role: Ben." in inbox
    assert "1 member left the channel: Eve." in inbox
