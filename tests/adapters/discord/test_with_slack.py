"""Tests of one bot on Discord and Slack, with a member who uses both."""

from adapters.slack.gateway import SlackGateway
from adapters.slack.rate_limit import RateLimiter
from adapters.slack.workspaces import WorkspaceRegistry
from bot.ports.gateways import Gateway
from tests.adapters.discord.fake_server import FakeDiscord
from tests.adapters.discord.harness import DiscordHarness, FixedStartClock, InMemoryVault
from tests.adapters.slack.fake_server import BOT_TOKEN, FakeSlack
from tests.adapters.slack.harness import attach_rig
from tests.adapters.slack.users import add_slack_user


async def test_linked_account_votes_from_both_platforms(pooled_database_url: str) -> None:
    discord, slack = FakeDiscord(), FakeSlack()
    await discord.start()
    await slack.start()
    workspaces = WorkspaceRegistry(f"{slack.address}/api", BOT_TOKEN)
    await workspaces.open()
    gateways: dict[str, Gateway] = {"slack": SlackGateway(workspaces, RateLimiter(0.0))}
    discord_bot = DiscordHarness(discord, pooled_database_url, InMemoryVault(), FixedStartClock(), gateways)
    await discord_bot.start()
    assert discord_bot.app is not None
    async with attach_rig(slack, workspaces, discord_bot.app) as rig:
        ana, ben = discord_bot.add_user("ana", administrator=True), discord_bot.add_user("ben")
        await ana.run_command("setup", name="Tea")
        await ben.run_command("join", stakeholder="government")
        ben_in_slack = add_slack_user(slack, rig.deliver, "ben")
        link_reply = (await ben_in_slack.run_command("account link")).block_text
        code = link_reply.split("/wg account link ")[1][:14]

        asked = await ben.run_line(f'account link code:"{code}"')
        assert ben_in_slack.id in asked.text
        joined = await ben.click("Link accounts", asked.data)
        assert "are now linked" in joined.text
        assert joined.data["flags"] & 64
        linked_notice = "to your account"
        await slack.wait_until(
            lambda: any(linked_notice in message.block_text for message in ben_in_slack.list_private_messages()),
            linked_notice,
        )

        await ana.run_command("poll open", question="Adopt?")
        card = await discord_bot.wait_for_message("Adopt?")
        assert "You voted" in (await ben_in_slack.run_command("poll vote P-1 yes group:Tea")).block_text
        assert "Your vote has been changed to **No**." in (await ben.click("No", card)).text
    await discord_bot.stop()
    await workspaces.close()
    await slack.stop()
    await discord.stop()
    assert slack.violations == []
    assert discord.violations == []
