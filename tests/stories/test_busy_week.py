"""A busy week of twelve people on Slack, Discord and the console: five polls, twelve actions, a meeting, a rotation
and a digest. It stays within the budgets of posts and private messages."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Mapping
from dataclasses import replace
from datetime import date, datetime, timedelta
from itertools import count

from adapters.console.callers import named
from adapters.console.gateway import Message
from adapters.console.stage import Step, account
from bot.addresses import AccountRef, ChannelRef
from bot.app.wiring import build
from bot.blocks import Paragraph
from bot.frozen import frozen
from bot.ports import Clock, Gateway
from bot.text.plain import plain
from tests.world import START, App, World

CONSOLE = ChannelRef("console", "local", "main")
SLACK = ChannelRef("slack", "T1", "C1")
DISCORD = ChannelRef("discord", "300", "400")
PEOPLE = {
    CONSOLE: ("ana", "ben", "cleo", "dan"),
    SLACK: ("eve", "fay", "gil", "hana"),
    DISCORD: ("ivo", "jun", "kofi", "lea"),
}
STAKEHOLDERS = ("government", "private sector", "civil society", "technical community")

# Who says what on which day; the week begins on Tuesday 1 December at 9:00.
POLLS = (
    (0, "ana", "Send the report?", "thursday 12:00"),
    (1, "eve", "Meet every week?", "friday 12:00"),
    (1, "ana", "Adopt the budget?", "friday 15:00"),
    (2, "jun", "Invite the press?", "monday 12:00"),
    (3, "ana", "Change the name?", "monday 18:00"),
)
ACTIONS = (
    (0, "ana", "Book the room", "ben", "thursday"),
    (0, "ana", "Write the report", "eve", "friday"),
    (0, "eve", "Print the report", "ivo", "monday"),
    (0, "ana", "Order tea", "jun", "tomorrow"),
    (1, "ben", "Call the bank", "ana", "thursday"),
    (1, "ana", "Translate the summary", "fay", "14 december"),
    (1, "jun", "Find a speaker", "kofi", "friday"),
    (2, "ana", "Send the invitations", "ben", "monday"),
    (2, "eve", "Draw a map", "lea", "friday"),
    (2, "ana", "Update the website", "hana", "11 december"),
    (3, "ana", "Count the chairs", "gil", "monday"),
    (3, "ben", "Thank the speaker", "eve", "9 december"),
)
VOTERS = ("ana", "ben", "eve", "fay", "ivo", "jun", "kofi")
DONE = ((2, "ben", 1), (2, "jun", 4), (3, "eve", 2), (6, "ivo", 3), (6, "lea", 9))


POSTS = 12
"""That remain in each channel."""
EDITS = 32
"""Of five polls, the group's page and a reminder: silent, and several changes at once are one."""
OF_AGENDA = 17
"""The agenda of the meeting changes as often as what waits for the group."""


def on_three_platforms(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> App:
    """The order of the rotation is drawn from the keys. These are counted, and give the same order each time.
    With others, a channel may have one more post: it names a facilitator who takes no private messages."""
    (recorder,) = gateways.values()
    keys = count(1)
    return build(
        url,
        {home.platform: recorder for home in PEOPLE},
        clock=clock,
        key=lambda: f"busy-week-{next(keys):012}",
    )


@frozen
class Member:
    world: World
    name: str
    home: ChannelRef

    @property
    def account(self) -> AccountRef:
        known = account(self.name)
        return known if self.home == CONSOLE else AccountRef(self.home.platform, "", known.user)

    async def says(self, line: str) -> Step:
        asked = self.world.person(self.name).request(line)
        accounts = {member.name: member.account for member in members(self.world)}
        mentions = {f"@{name}": accounts[name] for name in named(line)}
        known = replace(asked.known, mentions=mentions)
        request = replace(asked, who=self.account, where=self.home, known=known)
        step = await self.world.stage.asks(self.name, request)
        assert step.ok, (self.name, line, step.text)
        return step


def members(world: World) -> list[Member]:
    return [Member(world, name, home) for home, names in PEOPLE.items() for name in names]


async def founded(world: World) -> dict[str, Member]:
    """One group with a channel on each platform. Ana has an account on all of them."""
    people = {member.name: member for member in members(world)}
    ana = people["ana"]
    await ana.says("/group create Tea")
    for home in (SLACK, DISCORD):
        code = re.search(r"[0-9A-Z]{4}(-[0-9A-Z]{4}){2}", (await ana.says("/member link")).text)
        assert code is not None
        there = replace(ana, home=home)
        await there.says(f"/member link {code[0]} confirm:yes")
        await there.says("/group home add group:Tea")
    for place, member in enumerate(people.values()):
        await member.says(f'/member join "{STAKEHOLDERS[place % 4]}"')
    for name in ("jun", "kofi"):
        await people[name].says("/settings messages:daily")
    return people


async def play(world: World, people: Mapping[str, Member]) -> None:
    await people["ana"].says('/rota create facilitator "every monday"')
    await people["ana"].says("/meet monday 11:30")
    for day in range(7):
        for asked, name, question, closes in POLLS:
            if asked == day:
                await people[name].says(f'/poll open "{question}" closes:"{closes}"')
        for added, name, text, owner, due in ACTIONS:
            if added == day:
                await people[name].says(f'/action add "{text}" who:@{owner} due:"{due}"')
        for ended, name, number in DONE:
            if ended == day:
                await people[name].says(f"/action done A-{number}")
        await world.passes(hours=3)
        if day == 6:
            await people["eve"].says("/meeting come M-1 here")
        for number, (asked, *_) in enumerate(POLLS, 1):
            if asked == day:
                # Where fewer than half have voted, the channel is reminded until the poll closes.
                for name in VOTERS[: 3 if number == 3 else None]:
                    await people[name].says(f"/poll vote P-{number} yes")
        await world.passes_until(START + timedelta(days=day + 1))


def things(message: Message) -> list[str]:
    """What a message tells, without what each day changes: "(in 2 days)"."""
    blocks = [block for block in message.view.blocks if isinstance(block, Paragraph)]
    return [re.sub(r" \([^)]*\)", "", plain((block,), message.view.reader)) for block in blocks]


async def test_a_busy_week_stays_within_its_budgets(world: World) -> None:
    world.make = on_three_platforms
    await world.restarts()
    people = await founded(world)
    said: list[tuple[datetime, Message]] = []
    world.stage.recorder.on_change = lambda message: said.append((world.now, message))
    await play(world, people)

    posted = [(at, message) for at, message in said if not message.edited]
    for home in PEOPLE:
        here = [message for _, message in posted if message.channel == home]
        remain = [message for message in here if message.ref in world.stage.recorder.messages]
        meeting = [message.text for message in remain if re.match("M-1|Minutes:", message.text)]
        assert len(meeting) == 1, "its agenda, which became its card"
        assert len(remain) - len(meeting) <= POSTS, home
        edits = [message.text for _, message in said if message.edited and message.channel == home]
        assert len(edits) <= EDITS + OF_AGENDA, (home, len(edits))
        assert any("3 of 12 voted." in message.text for message in here if message not in remain)

    days: dict[ChannelRef, Counter[date]] = defaultdict(Counter)
    told: dict[ChannelRef, Counter[str]] = defaultdict(Counter)
    for at, message in posted:
        if message.channel.is_private:
            days[message.channel][at.date()] += 1
            told[message.channel].update(things(message))
    assert days
    for channel, counted in days.items():
        assert max(counted.values()) == 1, (channel, counted)
        assert counted.total() <= 5, (channel, counted)
        assert max(told[channel].values()) == 1, f"{channel} was told twice: {told[channel]}"
