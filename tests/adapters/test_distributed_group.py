"""A group in five time zones, on every platform at once, lives through the changes of the clocks.

In 2027, North America changes its clocks on 14 March and Europe on 28 March. Bogota and Tokyo never do.
"""

from collections import defaultdict
from collections.abc import AsyncIterator, Iterator
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, time
from zoneinfo import ZoneInfo

import pytest

from adapters.slack.gateway import SlackGateway
from adapters.slack.rate_limit import RateLimiter
from adapters.slack.workspaces import WorkspaceRegistry
from bot.app.bootstrap import App
from bot.domain.delivery_log import UNDO_DELAY
from bot.ports.gateways import Gateway
from tests.adapters.discord.fake_server import TIMEOUT_SECONDS, FakeDiscord
from tests.adapters.discord.harness import DiscordHarness, FixedStartClock, InMemoryVault
from tests.adapters.discord.users import get_text
from tests.adapters.slack.fake_server import BOT_TOKEN, FakeSlack
from tests.adapters.slack.harness import SlackRig, attach_rig
from tests.adapters.slack.users import add_slack_user
from tests.adapters.web.test_distant_members import set_browser
from tests.support.scenarios.web_sessions import sign_in, submit_command
from tests.support.web.site import Site, WebClient, get_email_link, get_email_text, open_site

ZURICH = "Europe/Zurich"
BOGOTA = "America/Bogota"
LOS_ANGELES = "America/Los_Angeles"
NEW_YORK = "America/New_York"
TOKYO = "Asia/Tokyo"


def on_march(day: int, hour: int, timezone: str = "UTC") -> datetime:
    return datetime.combine(date(2027, 3, day), time(hour), ZoneInfo(timezone)).astimezone(UTC)


def list_mornings(first: int, last: int, hour: int, timezone: str) -> list[datetime]:
    """List an hour on each working day between two days of March."""
    return [on_march(day, hour, timezone) for day in range(first, last + 1) if date(2027, 3, day).weekday() < 5]


async def save_in_browser(client: WebClient, timezone: str) -> None:
    await submit_command(set_browser(client, timezone), "reminder add", text="Renew", when="2028-01-01 9:00")


@dataclass
class Platforms:
    """One bot with pages, email, Slack and Discord, and the private messages that it has sent."""

    site: Site
    slack: SlackRig
    discord: DiscordHarness
    received: dict[str, list[tuple[datetime, str]]] = field(default_factory=lambda: defaultdict(list))
    """The time and the text of each message, by its recipient's name."""
    _seen: set[str] = field(default_factory=set)

    async def advance_to(self, target: datetime) -> None:
        """Run each job at its time, and record what it has sent."""
        world = self.site.world
        while world.now < target:
            await world.advance_to(min(await world.app.scheduler.find_next_due_time() or target, target))
            for key, name, text in self._iterate_private_messages():
                if key not in self._seen:
                    self._seen.add(key)
                    self.received[name].append((world.now, text))

    def _iterate_private_messages(self) -> Iterator[tuple[str, str, str]]:
        for email in self.site.mail_server.take_emails():
            yield email["Message-ID"], email["To"].partition("@")[0], get_email_text(email)
        for post in self.slack.slack.messages:
            if post.channel.startswith("DU0"):
                yield post.ts, post.channel.removeprefix("DU0").lower(), post.block_text
        server = self.discord.server
        names = {channel: server.users[user]["username"] for user, channel in server.dm_channels.items()}
        for key, message in server.messages.items():
            if name := names.get(message["channel_id"]):
                yield key, name, get_text(message)


@pytest.fixture
async def platforms(slack: FakeSlack, pooled_database_url: str) -> AsyncIterator[Platforms]:
    server = FakeDiscord()
    server.validates = False  # Contract checks are slow, and other tests cover them.
    await server.start()
    discord = DiscordHarness(server, pooled_database_url, InMemoryVault(), FixedStartClock())
    adapter = discord.make_platform(TIMEOUT_SECONDS, sync_interval_seconds=3600)
    workspaces = WorkspaceRegistry(f"{slack.address}/api", BOT_TOKEN)
    await workspaces.open()
    chats: dict[str, Gateway] = {"slack": SlackGateway(workspaces, RateLimiter(0.0)), "discord": adapter.gateway}
    async with open_site(pooled_database_url, chats, start=on_march(9, 12)) as site:
        app = site.world.app
        assert isinstance(app, App)
        await discord.connect(adapter, app)
        async with attach_rig(slack, workspaces, app) as rig:
            yield Platforms(site, rig, discord)
        await discord.disconnect()
    await workspaces.close()
    await server.stop()


@pytest.mark.slow
async def test_everybody_gets_one_daily_message_at_their_own_hour_and_misses_nothing(platforms: Platforms) -> None:
    site = platforms.site

    # Ana founds the group on Discord, where she and Mei have to choose their zones. Dan never does.
    ana = platforms.discord.add_user("ana", administrator=True)
    mei, dan = platforms.discord.add_user("mei"), platforms.discord.add_user("dan")
    await ana.run_line('group create "Coastal Data WG" zone:Zurich')
    await ana.run_line("settings messages:daily zone:Zurich")
    for member in (mei, dan):
        await member.run_command("join", stakeholder="government")
    await mei.run_line("settings zone:Tokyo at:10")
    await dan.run_line("settings messages:daily")  # On Discord, nobody gets direct messages without asking.

    # She adds a channel in Slack, which reports Ben's zone.
    ana_in_slack = add_slack_user(platforms.slack.slack, platforms.slack.deliver, "ana", tz=ZURICH)
    code = (await ana_in_slack.run_command("account link")).block_text.split("/wg account link ")[1][:14]
    await ana.click("Link accounts", (await ana.run_line(f'account link code:"{code}"')).data)
    await ana_in_slack.run_command('group channel add group:"Coastal Data WG"')
    ben = add_slack_user(platforms.slack.slack, platforms.slack.deliver, "ben", tz=LOS_ANGELES)
    await ben.run_command("join government")
    await ben.run_command("settings at:8")

    # Luz only ever follows the link in her invitation. Kofi signs in, at first from a browser that hides its zone.
    people = "Luz Vega <luz@example.org>, civil society | Kofi Mensah <kofi@example.org>, private sector"
    await ana.click("Send invitations", (await ana.run_line(f'member import "{people}"')).data)
    await site.world.advance(minutes=5)
    links = {email["To"]: get_email_link(email) for email in site.mail_server.take_emails()}
    luz = set_browser(site.make_client(), BOGOTA)
    await luz.click("Accept invitation", await luz.get(links["luz@example.org"]))
    kofi = await sign_in(site, links["kofi@example.org"])
    await platforms.advance_to(on_march(11, 3))
    platforms.received.clear()

    # There is a new proposal every day. It comes during the night of the members by email, who would hear at once.
    days = range(11, 31)
    for day in days:
        await platforms.advance_to(on_march(day, 4))
        await ana.run_line(f'consensus "Proposal {day}?" "30 april"')
        if day == 12:  # Kofi's zone is first stored, an hour before his message is due on the group's clock.
            await platforms.advance_to(on_march(day, 8, ZURICH))
            await save_in_browser(kofi, NEW_YORK)
        if day == 18:  # He has moved east, where his hour has passed, and says so.
            await platforms.advance_to(on_march(day, 12, ZURICH))
            await submit_command(kofi, "settings", zone=ZURICH)
        if day == 23:  # Mei moves across the date line, after that day's message.
            await platforms.advance_to(on_march(day, 14, TOKYO))
            await mei.run_line("settings zone:Los_Angeles")
    await platforms.advance_to(on_march(30, 23))

    expected = {
        "dan": list_mornings(11, 30, 9, ZURICH),
        "ben": list_mornings(11, 30, 8, LOS_ANGELES),
        "luz": list_mornings(11, 30, 9, BOGOTA),
        "kofi": [
            on_march(11, 9, ZURICH),
            *list_mornings(12, 17, 9, NEW_YORK),
            on_march(18, 12, ZURICH) + UNDO_DELAY,
            *list_mornings(19, 30, 9, ZURICH),
        ],
        # She lives through the 23rd twice.
        "mei": [*list_mornings(12, 23, 10, TOKYO), *list_mornings(23, 30, 10, LOS_ANGELES)],
    }
    for name, mornings in expected.items():
        messages = platforms.received[name]
        assert [sent_at for sent_at, _ in messages] == mornings, name
        for day in days:
            told_at = next((sent_at for sent_at, text in messages if f"Proposal {day}?" in text), None)
            assert told_at == next(morning for morning in mornings if morning > on_march(day, 4)), (name, day)
    # The proposals are Ana's own, so she gets only her digests.
    assert [sent_at for sent_at, _ in platforms.received["ana"]] == [on_march(day, 9, ZURICH) for day in (15, 22, 29)]
