"""Whoever is shut out of a private group stays out, however they lost access and wherever they ask."""

import asyncio
import re
from collections.abc import AsyncIterator
from dataclasses import replace

import pytest

from adapters.slack.modals import LOADING_MODAL_CALLBACK_ID
from storage.groups import groups
from tests.adapters.cross_platform import ROLE, DiscordPlatformDriver, PlatformDriver, SlackPlatformDriver
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_permissions import VIEW_CHANNEL
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.slack.harness import SlackRig

LOSSES = ["removed", "left the server", "lost the role", "lost the channel", "not yet approved"]
SECRET = "zebra"
"""Every text that is hidden from Eve has this word, which she never types."""
ATTEMPTS = [
    *("poll list", "poll show P-2", "action list", "member list", "search plan", "digest", "inbox"),
    *("vote", "vote P-1", "vote P-2", "vote P-2 maybe", "vote P-9 yes", "vote P-1 yes", "vote P-2 1"),
    *("object", "comment P-1", 'comment P-1 "Let me in"', "objection withdraw", "answer P-3", "action done A-1"),
]


def hide_channel(driver: PlatformDriver, *, has_role: bool) -> None:
    """Take the channel from Eve, who stays on the server."""
    driver.set_account("eve", in_channel=isinstance(driver, DiscordPlatformDriver), has_role=has_role)
    if isinstance(driver, DiscordPlatformDriver):
        denial = {"id": driver.discord_bot.add_user("eve").user_id, "type": 1, "allow": "0", "deny": str(VIEW_CHANNEL)}
        channel = {"id": payloads.CHANNEL_ID, "type": 0, "name": "tea", "permission_overwrites": [denial]}
        driver.discord_bot.server.channels.append(channel)


async def create_group(driver: PlatformDriver, *, with_eve: bool = True) -> None:
    for name in ("ana", "ben", "eve"):
        driver.set_account(name, in_channel=True, has_role=with_eve or name != "eve")
    await driver.run_command("ana", f"group create Tea stakeholders:{ROLE}")
    await driver.advance(minutes=1)


def keeps_open_vote(loss: str) -> bool:
    """Return whether Eve had a vote before she lost her access."""
    return loss != "not yet approved"


async def shut_out_eve(driver: PlatformDriver, loss: str) -> None:
    """Open P-1, end Eve's access, and then add the group's other records."""
    await create_group(driver, with_eve=loss != "not yet approved")
    question = "Adopt the plan?" if keeps_open_vote(loss) else "Adopt the zebra plan?"
    await driver.run_command("ana", f'poll "{question}" closes:"in 20 days"')
    await driver.advance(minutes=1)
    match loss:
        case "removed":
            await driver.run_command("ana", 'member remove eve reason:"Moved away" confirmed:yes')
        case "left the server" if isinstance(driver, SlackPlatformDriver):
            driver.set_account("eve", in_channel=False, has_role=False, deleted=True)
        case "left the server":
            driver.set_account("eve", in_channel=False, has_role=False)
        case "lost the role":
            driver.set_account("eve", in_channel=True, has_role=False)
        case "lost the channel":
            hide_channel(driver, has_role=True)
        case _:
            await driver.run_command("ana", "group settings joining:approved")
            assert "approve" in await driver.run_command("eve", "member join ngo")
    await driver.advance(days=1)
    for line in (
        'poll "Which zebra plan?" options:"Zebra farm, Zebra park"',
        'poll ask "Why the zebra plan?"',
        'action add "Write the zebra plan" who:ben',
        'comment P-1 "The zebra plan is good"',
        'member import "Zebra Keeper, ngo"',
    ):
        await driver.run_command("ana", line)
    await driver.advance(minutes=1)


async def ask_on_slack(driver: SlackPlatformDriver, name: str) -> AsyncIterator[tuple[str, object]]:
    """Yield each attempt with its reply or form. A Slack account has only one workspace, and no autocomplete."""
    user = driver.people[name]
    slack = driver.rig.slack
    for channel in ("C0GENERAL", f"D{user.id}"):
        for line in ATTEMPTS:
            payload = user.make_command_payload(f"{line} group:Tea", channel)
            request_id = slack.get_request_id(payload)

            def list_responses(request_id: str = request_id) -> list[object]:
                views = [view for view in slack.views.values() if view["callback_id"] != LOADING_MODAL_CALLBACK_ID]
                return [
                    *(view for view in views if view["request"] == request_id),
                    *(message.blocks for message in slack.messages if message.request_id == request_id),
                ]

            await user.send_payload("slash_commands", payload)
            yield line, await slack.wait_until(list_responses, line)
    yield "Home", await user.open_home_tab()


async def ask_on_discord(driver: DiscordPlatformDriver, name: str) -> AsyncIterator[tuple[str, object]]:
    """Yield each attempt with its reply, form or suggestions."""
    server = driver.discord_bot.server
    users = dict(server.users)
    user = replace(driver.discord_bot.add_user(name), channel_id="999000000000000002")
    server.users = users
    places = [(replace(user, guild_id="999000000000000001", administrator=True), False), (user, True)]
    if user.user_id in users:
        places.append((user, False))
    for sender, is_private in places:
        for line in ATTEMPTS:
            yield line, await sender.run_line(f"{line} group:Tea", private=is_private)
        yield "suggested polls", await sender.autocomplete("vote", "poll", private=is_private)
        yield "suggested choices", await sender.autocomplete("vote", "choice", private=is_private, poll="P-2")


@pytest.fixture
async def slack_driver(rig: SlackRig) -> PlatformDriver:
    return await SlackPlatformDriver(rig).open()


@pytest.fixture
async def discord_driver(discord_bot: DiscordHarness) -> PlatformDriver:
    return await DiscordPlatformDriver(discord_bot).open()


@pytest.fixture(params=["slack", "discord"])
def driver(request: pytest.FixtureRequest, pooled_database_url: str) -> PlatformDriver:
    opened: PlatformDriver = request.getfixturevalue(f"{request.param}_driver")
    return opened


async def list_revealing_attempts(driver: PlatformDriver, name: str) -> set[str]:
    assert isinstance(driver, SlackPlatformDriver | DiscordPlatformDriver)
    responses = ask_on_slack(driver, name) if isinstance(driver, SlackPlatformDriver) else ask_on_discord(driver, name)
    return {attempt async for attempt, response in responses if SECRET in str(response).casefold()}


async def count_audit_entries(driver: PlatformDriver) -> int:
    return await driver.app.store.read(lambda tx: groups.get_group_row(tx, 1).audit_seq)


@pytest.mark.parametrize("loss", LOSSES)
async def test_nothing_is_read_or_answered_from_outside(driver: PlatformDriver, loss: str) -> None:
    await shut_out_eve(driver, loss)
    entry_count = await count_audit_entries(driver)

    assert await list_revealing_attempts(driver, "eve") == set()
    assert await count_audit_entries(driver) == entry_count + keeps_open_vote(loss), "only her vote in P-1"


async def test_the_same_attempts_work_for_a_member(driver: PlatformDriver) -> None:
    await shut_out_eve(driver, "removed")
    expected = {"poll list", "action list", "member list", "search plan", "vote P-2", "answer P-3"}
    if isinstance(driver, DiscordPlatformDriver):
        expected |= {"suggested polls", "suggested choices"}
    assert await list_revealing_attempts(driver, "ben") >= expected


async def test_losing_the_role_and_its_channel_leaves_the_recall(driver: PlatformDriver) -> None:
    await create_group(driver)
    await driver.advance(days=15)
    hide_channel(driver, has_role=False)
    await driver.advance(days=1)
    await driver.run_command("ben", "member recall who:ana")

    assert re.search("You voted|recorded", await driver.run_command("eve", "vote P-1 yes", private=True))


@pytest.mark.slow
@pytest.mark.postgres
@pytest.mark.parametrize(
    ("loss", "days"),
    [
        *((loss, 1) for loss in ("lost the channel", "left the server", "lost the role")),
        *((loss, 31) for loss in ("left the server", "lost the role")),
    ],
)
async def test_access_that_returns_is_noticed_in_a_direct_message(
    discord_driver: PlatformDriver, loss: str, days: int
) -> None:
    """After 30 days, a membership that depended on a role has ended."""
    assert isinstance(discord_driver, DiscordPlatformDriver)
    await shut_out_eve(discord_driver, loss)
    await discord_driver.advance(days=days)
    discord_driver.discord_bot.server.channels.clear()
    discord_driver.set_account("eve", in_channel=True, has_role=True)
    assert SECRET in await discord_driver.run_command("eve", "action list group:Tea", private=True)


async def test_instance_that_does_not_sync_notices_a_return(discord_driver: PlatformDriver) -> None:
    """The instance has asked about Eve once already, while she had no access."""
    driver = discord_driver
    await shut_out_eve(driver, "left the server")
    assert SECRET not in await driver.run_command("eve", "action list group:Tea", private=True)
    driver.set_account("eve", in_channel=True, has_role=True)
    has_passed = asyncio.Event()
    running = asyncio.create_task(driver.member_sync.run(3600, is_active=lambda: bool(has_passed.set())))
    await has_passed.wait()
    reply = await driver.run_command("eve", "action list group:Tea", private=True)
    running.cancel()
    assert SECRET in reply
