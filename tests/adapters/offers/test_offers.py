"""Every button, menu and link leads to success, a form or a question, and every form accepts what it has prefilled.

None may lead to an error, a refusal or the same question again. See docs/development/testing.md.
"""

import pytest

from tests.adapters.discord.scenarios.conftest import restore_webhook_adapter  # noqa: F401
from tests.adapters.discord.simulation import open_simulation
from tests.adapters.offers.browser import BrowserClient
from tests.adapters.offers.chats import DiscordClient, SlackClient
from tests.adapters.offers.presser import Client, Presser
from tests.adapters.slack.fake_server import FakeSlack
from tests.adapters.slack.harness import open_rig
from tests.adapters.test_publishing_in_chat import LINKS
from tests.support.database.sqlite_pool import ACTIVE_POOLS
from tests.support.web.site import Site

pytestmark = [pytest.mark.sqlite, pytest.mark.all_modules, pytest.mark.timeout(900)]


async def assert_offers_work(client: Client, database_url: str, at_least: int) -> None:
    presser = Presser(client, ACTIVE_POOLS[database_url])
    await presser.play_history()
    if presser.findings:
        pytest.fail("\n".join(presser.findings), pytrace=False)
    assert len(presser.pressed) > at_least, "the crawl ended early"


@pytest.mark.slow
async def test_offers_in_slack(slack: FakeSlack, pooled_database_url: str) -> None:
    async with open_rig(slack, pooled_database_url, web=LINKS) as rig:
        await assert_offers_work(SlackClient(rig), pooled_database_url, 600)


async def test_offers_in_discord(pooled_database_url: str) -> None:
    async with open_simulation(pooled_database_url, web=LINKS) as simulation:
        await assert_offers_work(DiscordClient(simulation), pooled_database_url, 250)
    simulation.env.raise_errors()


@pytest.mark.slow
async def test_offers_in_pages_and_emails(site: Site, pooled_database_url: str) -> None:
    await assert_offers_work(BrowserClient(site), pooled_database_url, 500)
