"""Lost and duplicated messages when a group keeps working during an outage of Slack and Discord."""

import re
from collections import Counter
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum
from itertools import count

from discord.http import Route

from adapters.console.simulation import advance_clock
from adapters.discord.gateway import DiscordGateway
from adapters.discord.listeners import DiscordClient
from adapters.slack.gateway import SlackGateway
from adapters.slack.rate_limit import RateLimiter
from adapters.slack.workspaces import WorkspaceRegistry
from benchmarks.measure import FaultCounts
from bot.addresses import AccountRef, ChannelRef
from bot.app.bootstrap import App, build_app
from bot.contracts.interactions import Reply, Request, RequestSource
from bot.contracts.platform_info import PlatformInfo
from bot.rendering.plain_text import render_plain_reply
from bot.system import VirtualClock
from storage.services import outages
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import FakeDiscord
from tests.adapters.discord.users import get_text
from tests.adapters.slack.fake_server import BOT_TOKEN, TEAM, FakeSlack, InjectedFault
from tests.support.harness import START

SLACK = ChannelRef("slack", TEAM, "C0TEA")
DISCORD = ChannelRef("discord", payloads.GUILD_ID, payloads.CHANNEL_ID)
PEOPLE = ("ana", "ben", "cleo")
POLL_COUNT = 4
"""The number of reminders and of non-binding polls that become due during the outage. A binding poll would wait."""
LEAD_TIME = timedelta(hours=1)
REPEAT_NOTICE = "This may be a duplicate"
_MARKUP = re.compile(r"[*_]|^(-#|#+) ", re.MULTILINE)
_LINK = re.compile(r"<http[^|>]*\|([^>]*)>|\[([^]]*)\]\(http[^)]*\)")
"""A Slack or Discord link. The groups capture its label."""


class OutageMode(StrEnum):
    """The way in which a platform fails."""

    NO_ROUTE = "no route"
    SERVER_ERROR = "503"
    TOKEN_REJECTED = "token refused"
    RESPONSE_LOST = "Slack loses one answer; Discord answers 503"


@dataclass(slots=True)
class TwoPlatformBot:
    """One bot connected to both loopback platforms, with a virtual clock."""

    slack: FakeSlack
    discord: FakeDiscord
    workspaces: WorkspaceRegistry
    clock: VirtualClock
    app: App
    _numbers: count[int]

    async def run_command(self, name: str, line: str, channel: ChannelRef = SLACK) -> str:
        actor = AccountRef("slack", TEAM, f"U0{name.upper()}")
        request = Request(
            str(next(self._numbers)),
            actor,
            channel,
            RequestSource.LINE,
            line=line,
            platform_info=PlatformInfo(name=name),
        )
        reply = await self.app.engine.handle(request)
        assert isinstance(reply, Reply), line
        text = render_plain_reply(reply, reply.locale, buttons=False)
        assert reply.is_successful, f"{line}: {text}"
        await self.app.scheduler.run_until_idle()
        return text

    async def advance(self, duration: timedelta) -> None:
        self.discord.expire_nonces()
        await advance_clock(self.clock, self.app.scheduler, duration)

    async def start_outage(self, mode: OutageMode) -> None:
        match mode:
            case OutageMode.NO_ROUTE:
                self.workspaces.api_url = "http://127.0.0.1:9/api/"
                await self.discord.stop()
            case OutageMode.TOKEN_REJECTED:
                self.slack.rejected_tokens.add(BOT_TOKEN)
                self.discord.outage_status = 401
            case OutageMode.SERVER_ERROR:
                self.slack.outage, self.discord.outage_status = InjectedFault(503), 503
            case OutageMode.RESPONSE_LOST:
                self.slack.faults["chat.postMessage"].append(InjectedFault(503, takes_effect=True))
                self.discord.outage_status = 503

    async def end_outage(self) -> None:
        self.workspaces.api_url = f"{self.slack.address}/api/"
        self.slack.rejected_tokens.clear()
        self.slack.outage = None
        self.discord.outage_status = 0
        if not self.discord.is_running:
            await self.discord.start()

    def list_channel_texts(self) -> list[list[str]]:
        """Return the texts in the group's channel without markup, for each platform."""
        # If only a response is lost, Slack keeps working, so its reminders expire a day after they were posted.
        expired = [message for message in self.slack.deleted_messages if "Errand" in message.block_text]
        by_platform = (
            [message.block_text for message in self.slack.messages + expired if message.channel == SLACK.channel],
            # Long messages continue in threads.
            [
                get_text(message)
                for message in self.discord.messages.values()
                if message["channel_id"] not in self.discord.dm_channels.values()
            ],
        )
        return [[_MARKUP.sub("", _LINK.sub(r"\1\2", text)) for text in texts] for texts in by_platform]


@asynccontextmanager
async def discord_bot(url: str) -> AsyncIterator[TwoPlatformBot]:
    slack, discord, clock = FakeSlack(), FakeDiscord(validates=False), VirtualClock(START)
    await slack.start()
    await discord.start()
    base, Route.BASE = Route.BASE, f"{discord.base_url}/api/v10"
    workspaces = WorkspaceRegistry(f"{slack.address}/api", BOT_TOKEN)
    await workspaces.open()
    gateway = DiscordGateway(clock)
    app = build_app(
        url, {"slack": SlackGateway(workspaces, RateLimiter(0.0)), "discord": gateway}, clock=clock, all_modules=True
    )
    async with DiscordClient() as client:
        await client.login(discord.token)
        gateway.client = client
        yield TwoPlatformBot(slack, discord, workspaces, clock, app, count())
    await app.close()
    await workspaces.close()
    await slack.stop()
    await discord.stop()
    Route.BASE = base


async def simulate_outage(url: str, duration: timedelta, mode: OutageMode) -> FaultCounts:
    """Take both platforms offline while members vote, polls close and reminders become due."""
    async with discord_bot(url) as bot:
        await bot.run_command("ana", '/group create "Tea"')
        await bot.run_command("ana", "/group channel add group:Tea", DISCORD)
        for name in PEOPLE:
            await bot.run_command(name, "/member join government")
        for number in range(POLL_COUNT):
            due = (LEAD_TIME + duration * (number + 1) / (POLL_COUNT + 1)) // timedelta(minutes=1) + 1
            await bot.run_command("ana", f'/poll open "Question {number}?" binding:no closes:"in {due} minutes"')
            await bot.run_command("ana", f'/remind group "in {due} minutes" "Errand {number}"')
        await bot.advance(LEAD_TIME)
        await bot.start_outage(mode)
        for number in range(POLL_COUNT):
            for name in PEOPLE[1:]:
                await bot.run_command(name, f"/poll vote P-{number + 1} yes")
        await bot.run_command("ana", '/poll open "Opened meanwhile?" closes:"in 30 days"')
        text = await bot.run_command("ana", '/poll open "Opened later?" closes:"in 30 days"')
        assert "is not responding" in text
        await bot.advance(duration)
        await bot.end_outage()
        await bot.advance(timedelta(minutes=10))
        backlog = await bot.app.store.read(lambda tx: outages.get_queue_backlog(tx, START))
        tallies = [_count_outcomes(texts) for texts in bot.list_channel_texts()]
        return sum(tallies, FaultCounts(len(PEOPLE[1:]) * POLL_COUNT, backlog.dead_letter_count, 0))


def _count_outcomes(texts: list[str]) -> FaultCounts:
    """Count the expected messages that are missing from a channel or duplicated without a notice."""
    expected = [f"Errand {number}" for number in range(POLL_COUNT)]
    expected += [f"Question {number}?\nIn favour, " for number in range(POLL_COUNT)]
    counts = Counter(
        {phrase: sum(text.count(phrase) for text in texts if REPEAT_NOTICE not in text) for phrase in expected}
    )
    marked = {phrase for phrase in expected for text in texts if phrase in text and REPEAT_NOTICE in text}
    lost = [phrase for phrase in expected if not counts[phrase] and phrase not in marked]
    cards = [f"Question {number}?" for number in range(POLL_COUNT)] + ["Opened meanwhile?", "Opened later?"]
    for question in cards:
        newest = "Yes: 2. No: 0" if question.startswith("Question") else "0 of 3"
        current_cards = [text for text in texts if text.startswith(question) and newest in text]
        lost += [question] * (not current_cards)
        counts[question] = len(
            [
                text
                for text in texts
                if text.startswith(question) and "In favour, " not in text and REPEAT_NOTICE not in text
            ]
        )
    return FaultCounts(len(expected) + len(cards), len(lost), sum(max(times - 1, 0) for times in counts.values()))
