"""A busy week of twenty people on Slack and Discord: five polls, twelve actions, a rotation and a reminder. Once more
with a meeting and a text in ten parts. The channel stays calm, and so do people's phones."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import AsyncIterator, Mapping
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from itertools import count

import pytest

from adapters.console.gateway import Message
from adapters.console.simulation import StepResult
from adapters.console.users import named
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.app.bootstrap import build
from bot.blocks import Paragraph
from bot.models.interactions import MessageContent
from bot.ports import Clock, Gateway
from bot.rendering.plain_text import render_plain_text
from tests.support import chat_preview
from tests.support.browser import Browser
from tests.support.harness import App, World

SLACK, DISCORD = ChannelRef("slack", "T1", "C1"), ChannelRef("discord", "300", "400")
PEOPLE = "ana ben chloe dan esra fay gus hal ines jun kofi lea mia noor omar pia raj sara tom uma".split()
"""Every second one is on Discord."""
STAKEHOLDERS = ("government", "private sector", "civil society", "technical community")
MONDAY = datetime(2026, 12, 7, 8, 30, tzinfo=UTC)

POLLS = (
    ("Send the draft report on rural access to the board?", "closes:'friday 8:30'", "yes"),
    (
        "Which topic shall the next workshop have?",
        "options:'Spectrum | Community networks | Public Wi-Fi | Prices' binding:no closes:'saturday 8:30'",
        "Spectrum",
    ),
    ("Adopt the new code of conduct?", "method:consent closes:'sunday 8:30'", "agree"),
    (
        "Rank the venues of the annual meeting",
        "options:'Nairobi | Lima | Tallinn' method:ranked binding:no closes:'monday 12:00'",
        "'Nairobi > Lima'",
    ),
    (
        "When do we talk about the budget?",
        "options:'17 december 14:00 | 18 december 9:00' method:availability closes:'tuesday 12:00'",
        "1",
    ),
)
"""One a day: the question, how it is asked, and what people answer."""
ACTIONS = (
    ("Write the minutes of Monday", "ben", "tomorrow"),
    ("Ask the regulator for the figures", "chloe", "thursday"),
    ("Prepare slides", "gus", "friday"),
    ("Translate the summary", "dan", "friday"),
    ("Review section 2", "hal", "thursday"),
    ("Book the interpreters", "ines", "friday"),
    ("Update the member list", "fay", "monday"),
    ("Find a speaker", "kofi", "friday"),
    ("Draw the map of coverage", "raj", "16 december"),
    ("Send the invitations", "ben", "monday"),
    ("Update the website", "sara", "18 december"),
    ("Thank the hosts", "ana", "monday"),
)
"""Three a day. The first two are done in time."""
TEXT = "Adopt the final report"


def on_both_platforms(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> App:
    """The order of the rotation is drawn from the keys. These are counted, and give the same order each time."""
    (recorder,) = gateways.values()
    keys = count(1)
    return build(
        url, {"slack": recorder, "discord": recorder}, clock=clock, key=lambda: f"busy-week-{next(keys):012}"
    )


class Week:
    """`posts`: each new message of the week as it was posted, and when. `edits`: how many each channel had."""

    def __init__(self, world: World) -> None:
        self.world = world
        self.posts: list[tuple[datetime, Message]] = []
        self.edits = Counter[ChannelRef]()
        self._posted_at: dict[MessageRef, datetime] = {}
        self._poll_ids: dict[str, str] = {}

    async def says(self, name: str, line: str, home: ChannelRef | None = None) -> StepResult:
        asked = self.world.person(name).request(line)
        home = home or home_of(name)
        known = replace(
            asked.known, mentions={f"@{each}": account(each, home_of(each)) for each in named(line)}
        )
        step = await self.world.stage.asks(
            name, replace(asked, actor=account(name, home), channel=home, known=known)
        )
        assert step.ok, (name, line, step.text)
        return step

    async def found(self) -> None:
        """The week before. Ana coordinates on both platforms. Ines takes no private messages."""
        self.world.make = on_both_platforms
        await self.world.restarts()
        self.world.stage.recorder.on_change = self._note
        await self.says("ana", "/group create 'Internet Access WG' rules:balanced")
        code = re.search(r"[0-9A-Z]{4}(-[0-9A-Z]{4}){2}", (await self.says("ana", "/member link")).text)
        assert code is not None
        await self.says("ana", f"/member link {code[0]} confirm:yes", DISCORD)
        await self.says("ana", "/group home add group:'Internet Access WG'", DISCORD)
        for place, name in enumerate(PEOPLE):
            await self.says(name, f"/member join '{STAKEHOLDERS[place % 4]}'")
            await self.says(name, f"/settings messages:{'channel' if name == 'ines' else 'daily'}")
        await self.world.passes_until(MONDAY)
        self.posts.clear()

    async def play(self, *, meets: bool) -> AsyncIterator[int]:
        """Gives the number of each day when it is over."""
        await self.says("ana", "/rota create facilitator 'every wednesday 15:00'")
        await self.says("ana", "/remind 'Comments to the regulator are due today' 'friday 10:00' to:group")
        for day in range(7):
            for question, how, _ in POLLS[day : day + 1]:
                await self._open_poll(question, how)
            for text, owner, due in ACTIONS[3 * day : 3 * day + 3]:
                await self.says("ana", f"/action add '{text}' who:@{owner} due:'{due}'")
            if day in (1, 2):
                await self.says(ACTIONS[day - 1][1], f"/action done A-{day}")
            await self.world.passes(hours=3)
            for question, _, answer in POLLS[day : day + 1]:
                await self._vote(question, answer)
            if day == 2:
                await self.says(
                    "fay",
                    f"/object {self._poll_ids[POLLS[2][0]]} 'It has no appeal against a ruling of the chairs.'",
                )
            if meets:
                await self._meet(day)
            await self.world.passes_until(MONDAY + timedelta(days=day, hours=15))
            yield day
            await self.world.passes_until(MONDAY + timedelta(days=day + 1))

    async def _open_poll(self, question: str, settings: str) -> None:
        await self.says("ana", f"/poll open '{question}' {settings}")
        self._poll_ids[question] = f"P-{len(self._poll_ids) + 1}"

    async def _vote(self, question: str, answer: str) -> None:
        for name in PEOPLE[:14]:
            await self.says(name, f"/poll vote {self._poll_ids[question]} {answer}")

    async def _meet(self, day: int) -> None:
        if day == 0:
            await self.says("ana", "/meet 'thursday 14:00' 'Weekly call' link:https://call.example.org/wg")
        elif day == 1:
            parts = " | ".join(f"Recommendation {number}" for number in range(1, 11))
            await self._open_poll(TEXT, f"method:consent parts:'{parts}' closes:'saturday 12:00'")
            await self._vote(TEXT, "agree")
        elif day == 3:
            await self.world.passes(minutes=155)
            for name in PEOPLE[:7]:
                await self.says(name, "/meeting come M-1 here")

    def _note(self, message: Message) -> None:
        if message.edited:
            self.edits[message.channel] += 1
        else:
            self._posted_at[message.ref] = self.world.now
            self.posts.append((self.world.now, message))

    def standing(self, home: ChannelRef) -> list[tuple[datetime, MessageContent]]:
        """What the channel shows now, the pinned card too."""
        messages = sorted(self.world.stage.recorder.messages.values(), key=lambda each: each.order)
        return [(self._posted_at[each.ref], each.view) for each in messages if each.channel == home]


def home_of(name: str) -> ChannelRef:
    return (SLACK, DISCORD)[PEOPLE.index(name) % 2]


def account(name: str, home: ChannelRef) -> AccountRef:
    return AccountRef(home.platform, "", name)


def things(message: Message) -> list[str]:
    """What a private message tells, without what each day changes: "(in 2 days)"."""
    blocks = [block for block in message.view.blocks if isinstance(block, Paragraph)]
    return [re.sub(r" \([^)]*\)", "", render_plain_text((block,), message.view.reader)) for block in blocks]


@pytest.mark.parametrize(("meets", "posts", "pixels"), [(False, 9, 2200), (True, 12, 2950)])
@pytest.mark.slow
async def test_a_busy_week_is_calm(
    world: World, browser: Browser, meets: bool, posts: int, pixels: int
) -> None:
    week, evenings = Week(world), list[str]()
    await week.found()
    async for _ in week.play(meets=meets):
        evenings += (
            chat_preview.channel(home.platform, week.standing(home), world.now) for home in (SLACK, DISCORD)
        )
    async with browser.page(width=chat_preview.WIDTH) as page:
        await page.set_content(chat_preview.STYLE + "".join(evenings))
        heights = await page.locator(".channel").evaluate_all("all => all.map(each => each.offsetHeight)")
    assert max(heights) <= pixels

    for home in (SLACK, DISCORD):
        here = [message for _, message in week.posts if message.channel == home]
        meeting = [each for each in here if each.text.startswith("M-1")]
        assert len(meeting) == 2 * meets, "its card comes down once"
        assert len(here) - meets <= posts, [each.text for each in here]
        assert week.edits[home] <= 49
        assert_told_once([each for each in here if each not in meeting], TEXT if meets else "")

    private = [(at, message) for at, message in week.posts if message.channel.is_private]
    assert 0 < max(Counter(each.channel for _, each in private).values()) <= 3
    assert max(Counter((each.channel, at.date()) for at, each in private).values()) == 1
    told = Counter((each.channel, thing) for _, each in private for thing in things(each))
    assert max(told.values()) == 1, told.most_common(1)


def assert_told_once(posts: list[Message], text: str) -> None:
    """A question has its card, and one silent line once it is over. Work and turns stand on the pinned card alone."""
    closed = [*(question for question, *_ in POLLS[:3]), *filter(None, [text])]
    for question in {*closed, *(question for question, *_ in POLLS)}:
        card, *results = (each for each in posts if question in each.text)
        assert card.text.startswith("P-")
        assert len(results) == (question in closed), question
        assert all(each.view.is_silent and "\n" not in each.text for each in results)
    for fact in ("Facilitator", *(action for action, *_ in ACTIONS)):
        assert not any(fact in each.text for each in posts), fact
