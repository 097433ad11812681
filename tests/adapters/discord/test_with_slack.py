"""Tests of one bot on Discord and Slack, with a member who uses both."""

from __future__ import annotations

from adapters.slack.gateway import SlackGateway
from adapters.slack.rate_limit import RateLimiter
from adapters.slack.workspaces import Workspaces
from bot.ports import Gateway
from tests.adapters.discord.fake_server import Discord
from tests.adapters.discord.harness import Kept, Town, TownClock
from tests.adapters.slack.fake_server import BOT_TOKEN, Loopback
from tests.adapters.slack.harness import beside
from tests.adapters.slack.users import member


async def test_one_person_is_on_both(story_url: str) -> None:
    discord, slack = Discord(), Loopback()
    await discord.start()
    await slack.start()
    workspaces = Workspaces(f"{slack.address}/api", BOT_TOKEN)
    await workspaces.open()
    gateways: dict[str, Gateway] = {"slack": SlackGateway(workspaces, RateLimiter(0.0))}
    discord_bot = Town(discord, story_url, Kept(), TownClock(), gateways)
    await discord_bot.starts()
    assert discord_bot.app is not None
    async with beside(slack, workspaces, discord_bot.app) as rig:
        ana, ben = discord_bot.person("ana", administrator=True), discord_bot.person("ben")
        await ana.uses("group create", name="Tea")
        await ben.uses("join", stakeholder="government")
        ben_in_slack = member(slack, rig.deliver, "ben")
        link_reply = (await ben_in_slack.types("member link")).words
        code = link_reply.split("/wg member link ")[1][:14]

        asked = await ben.uses("member link", code=code)
        assert ben_in_slack.id in asked.text
        joined = await ben.presses("Join them", asked.data)
        assert "are linked" in joined.text
        assert joined.data["flags"] & 64
        linked_notice = "is linked with you"
        await slack.until(
            lambda: any(linked_notice in message.words for message in ben_in_slack.heard()), linked_notice
        )

        await ana.uses("poll", question="Adopt?")
        card = await discord_bot.shows("Adopt?")
        assert "You voted" in (await ben_in_slack.types("poll vote P-1 yes group:Tea")).words
        assert "Changed: you now vote **no**." in (await ben.presses("No", card)).text
    await discord_bot.stops()
    await workspaces.close()
    await slack.stop()
    await discord.stop()
    assert slack.wrong == []
    assert discord.wrong == []
