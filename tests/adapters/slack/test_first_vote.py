"""Counts the clicks and modals between installing the app and the first counted vote."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

import pytest
from aiohttp import ClientSession, CookieJar

from tests.adapters.slack.conftest import Bot
from tests.adapters.slack.fake_server import Json, Loopback, Message
from tests.adapters.slack.test_life import card, ready
from tests.adapters.slack.test_oauth import GIVEN, comes_back, state_of
from tests.adapters.slack.users import by_http, member


@pytest.mark.slow
async def test_first_vote_takes_five_clicks(slack: Loopback, bot: Bot) -> None:
    await bot.start(**GIVEN)
    await ready(bot)
    async with ClientSession(cookie_jar=CookieJar(unsafe=True)) as session:
        _, page = await comes_back(session, bot, state=await state_of(session, bot), code="c0de")
    assert "Type /wg in any channel there." in page
    deliver, clicks = by_http(f"{bot.url}/slack/events"), Counter[str]()

    async def deliver_and_count(kind: str, payload: Json) -> Json:
        if kind == "interactive":
            clicks[payload["user"]["name"]] += 1
        return await deliver(kind, payload)

    ana, ben = (replace(member(slack, deliver, name), deliver=deliver_and_count) for name in ("ana", "ben"))

    setup = await ana.presses_for_modal("Start a group", await ana.types(""))
    created = await ana.submits(setup, {})  # All inputs are pre-filled.
    poll = await ana.presses_for_modal("Ask a first question", created)
    await ana.submits(poll, {"question": "Do we meet on Tuesdays?"})
    question = await card(slack, "Do we meet on Tuesdays?")
    await voted(slack, question, 0)
    assert "You voted *yes*." in (await ana.presses("Yes", question)).words
    await voted(slack, question, 1)
    assert clicks["ana"] == 5
    assert len(slack.called("views.open")) == 2

    prompt = await ben.presses("No", question)
    assert "*You vote no.* Join" in prompt.words
    assert "You voted *no*." in (await ben.presses("Join", prompt)).words, (
        "the vote counts after one more click"
    )
    await voted(slack, question, 2)
    assert clicks["ben"] == 2
    assert len(slack.called("views.open")) == 2, "joining and voting opens no modal"


async def voted(slack: Loopback, question: Message, people: int) -> None:
    """Wait until the poll's card shows this number of votes."""
    await slack.until(lambda: f"{people} of " in question.words, f"{people} votes on the card")
