"""Publishing shows what it carries over, through Slack's Bolt and through discord.py."""

import pytest

from adapters.common.links.signing import LinkSigner
from bot.system import VirtualClock
from tests.adapters.discord.simulation import open_simulation
from tests.adapters.slack.fake_server import FakeSlack
from tests.adapters.slack.harness import open_rig
from tests.support.harness import START
from tests.support.web.site import SECRET
from tests.test_journeys import create_discord_group, create_slack_group

pytestmark = pytest.mark.threads

LINKS = LinkSigner(SECRET, "https://convenor.example", VirtualClock(START))
LONG_TEXT = "Counsel says that we would win. " * 45
POLLS = [f'poll "Sue supplier {n}?" text:"{LONG_TEXT}End {n}." opens:"in 9 days"' for n in range(1, 5)]


async def get_published_slug(app):
    group = await app.store.read(lambda tx: tx.get_group(1))
    return group.public_from and group.slug


async def test_slack_shows_the_texts_after_the_form(pooled_database_url: str) -> None:
    server = FakeSlack()
    await server.start()
    async with open_rig(server, pooled_database_url, web=LINKS) as slack:
        ana, _ = await create_slack_group(slack)
        for line in POLLS:
            await ana.run_command(line)
        form = await ana.click_for_modal("Public page", await ana.run_command("group settings"))
        review = await ana.submit_modal(form, {"address": "green"})
        await ana.click_button("Next page", review)
        last = await ana.click_button("Next page", review)  # A second press agrees to nothing.
        assert all(f"{LONG_TEXT}End {n}." in review.block_text + last.block_text for n in range(1, 5))
        assert not await get_published_slug(slack.app)
        await ana.click_button("Publish these too", last)
        assert await get_published_slug(slack.app) == "green"
    await server.stop()
    assert server.violations == []


async def test_discord_shows_the_texts_before_the_button(pooled_database_url: str) -> None:
    async with open_simulation(pooled_database_url, web=LINKS) as discord:
        ana, _ = await create_discord_group(discord)
        for line in POLLS:
            await ana.run_line(line)
        review = await ana.run_line("group settings public:yes address:green")
        shown = review.text
        assert "Publish these too" not in str(review.data)
        last = await ana.click("Next page", review.data)
        assert all(f"{LONG_TEXT}End {n}." in shown + last.text for n in range(1, 5))
        assert not await get_published_slug(discord.app)
        await ana.click("Publish these too", last.data)
        assert await get_published_slug(discord.app) == "green"
