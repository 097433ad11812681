"""From installing Convenor in a workspace to the first counted vote, with every press and window counted."""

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
async def test_five_presses_lead_from_nothing_to_the_first_vote(slack: Loopback, bot: Bot) -> None:
    await bot.start(**GIVEN)
    await ready(bot)
    async with ClientSession(cookie_jar=CookieJar(unsafe=True)) as session:
        _, page = await comes_back(session, bot, state=await state_of(session, bot), code="c0de")
    assert "Type /wg in any channel there." in page
    deliver, presses = by_http(f"{bot.url}/slack/events"), Counter[str]()

    async def counted(kind: str, payload: Json) -> Json:
        if kind == "interactive":
            presses[payload["user"]["name"]] += 1
        return await deliver(kind, payload)

    ana, ben = (replace(member(slack, deliver, name), deliver=counted) for name in ("ana", "ben"))

    setup = await ana.presses_for_modal("Start a group", await ana.types(""))
    founded = await ana.submits(setup, {})  # All that it asks is filled in.
    poll = await ana.presses_for_modal("Ask a first question", founded)
    await ana.submits(poll, {"question": "Do we meet on Tuesdays?"})
    question = await card(slack, "Do we meet on Tuesdays?")
    await voted(slack, question, 0)
    assert "You voted *yes*." in (await ana.presses("Yes", question)).words
    await voted(slack, question, 1)
    assert presses["ana"] == 5
    assert len(slack.called("views.open")) == 2

    asked = await ben.presses("No", question)
    assert "*You vote no.* Join" in asked.words
    assert "You voted *no*." in (await ben.presses("Join", asked)).words, "it counts after one more press"
    await voted(slack, question, 2)
    assert presses["ben"] == 2
    assert len(slack.called("views.open")) == 2, "who joins and votes meets no window"


async def voted(slack: Loopback, question: Message, people: int) -> None:
    """Until the card has counted so many."""
    await slack.until(lambda: f"{people} of " in question.words, f"{people} votes on the card")
