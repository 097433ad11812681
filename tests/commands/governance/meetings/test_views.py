"""Meeting views, compared with the expected views."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

from tests.support.expected_views import as_in_book
from tests.support.harness import World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated

KNOWN: dict[str, Any] = {
    "group": "Tea",
    "id": "M-1",
    "who": "Ana",
    "who2": "Ben",
    "proposal": "Adopt the budget?",
    "text2": "Book the room",
    "text3": "The summer school",
}


async def test_a_meeting_from_its_plan_to_its_minutes(world: World) -> None:
    ana, ben, cleo = await seated(world, Ana=GOVERNMENT, Ben=CIVIL, Cleo=PRIVATE)
    await ana.says("/meet")
    as_in_book("meet-window", world.answer)
    await ana.says("/meet 17 december 14:00 https://call.example.org/tea")
    as_in_book("meeting-planned", world.answer, closes="Thu 17 Dec, 14:00", **KNOWN)
    await ana.says("/member role @Ben facilitator")
    response = await ana.says('/rota create facilitator "every monday" pool:"civil society" sure:yes')
    assert response.ok, response.text
    await ana.says('/action add "Book the room" who:@Ben due:tomorrow')
    await ana.says('/poll open "Adopt the budget?" method:consent closes:"18 dec 12:00"')
    await cleo.says('/object P-1 "It forgets the islands"')
    await ana.says('/meeting topic M-1 "The summer school"')
    await ben.says("/meeting come M-1 can")
    await world.passes(days=10)
    as_in_book("meeting-card", world.card("Tea meets"), closes="Thu 17 Dec, 14:00", **KNOWN)
    assert world.card("I can come").is_silent
    await world.passes_until(datetime(2026, 12, 17, 13, 50, tzinfo=UTC))
    soon = world.card("https://call.example.org/tea")
    assert not soon.is_silent
    await world.passes(minutes=10)
    await ben.says("/meeting come M-1 here")
    await ben.says('/objection answer O-1 "We add them" changes')
    await ben.says('/action add "Write to the schools" who:@Ana due:"18 dec"')
    await ana.says("/meeting come M-1 here")
    await ben.says("/meeting take M-1 end")
    as_in_book("meeting-ended", world.card("Ended."), day="Thu 17 Dec", **KNOWN)
    await ana.says("/meeting show M-1")
    hour = "Thursday 17 December 2026, 14:00 UTC"
    as_in_book(
        "meeting-minutes",
        world.answer,
        day="Thu 17 Dec",
        due="Fri 18 Dec",
        text="Write to the schools",
        reply="We add them",
        began=hour,
        ended=hour,
        **KNOWN,
    )


async def test_the_hour_itself(world: World) -> None:
    ana, ben, cleo = await seated(world, Ana=GOVERNMENT, Ben=CIVIL, Cleo=GOVERNMENT)
    await ana.says('/meet "in 1 hour" https://call.example.org/tea')
    for agenda_item in ("The minutes", KNOWN["text2"], KNOWN["text3"]):
        await ben.says(f'/meeting topic "{agenda_item}"')
    assert "Now: 1. The minutes" in (await world.passes(hours=1)).post()
    await ana.says("/meeting take 2")
    for speaker in (ana, cleo, ben):
        await speaker.presses("I want to speak", on="M-1")
    await ana.says("/meeting next")
    as_in_book("meeting-chair", world.answer, **KNOWN)
    as_in_book("meeting-now", world.card(KNOWN["text2"]), who3="Cleo", **KNOWN)
    as_in_book("meeting-decide", await ana.opens("/meeting decide"))
