"""Meeting views, compared with the expected views."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

from tests.support.chat.expected_views import assert_matches_view
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group

PLACEHOLDERS: dict[str, Any] = {
    "group": "Tea",
    "id": "M-1",
    "who": "Ana",
    "who2": "Ben",
    "proposal": "Adopt the budget?",
    "text2": "Book the room",
    "text3": "The summer school",
}


async def test_views_from_scheduling_to_minutes_match_expected_views(world: World) -> None:
    ana, ben, cleo = await create_group(world, members={"Ana": GOVERNMENT, "Ben": CIVIL, "Cleo": PRIVATE})
    await ana.send("/meet", expect="prompt")
    assert_matches_view("meet-window", world.last_response)
    await ana.send("/meet 17 december 14:00 https://call.example.org/tea")
    assert_matches_view("meeting-planned", world.last_response, closes="Thu 17 Dec, 14:00", **PLACEHOLDERS)
    await ana.send("/member role @Ben facilitator")
    await ana.send('/rotation create facilitator "every monday" pool:"civil society" confirmed:yes')
    await ana.send('/action add "Book the room" who:@Ben due:tomorrow')
    await ana.send('/poll open "Adopt the budget?" method:consent closes:"18 dec 12:00"')
    await cleo.send('/object P-1 "It forgets the islands"')
    await ana.send('/agenda add M-1 "The summer school"')
    await ben.send("/meeting rsvp M-1 attending")
    await world.advance(days=10)
    assert_matches_view("meeting-card", world.get_message("Tea meeting"), closes="Thu 17 Dec, 14:00", **PLACEHOLDERS)
    assert world.get_message("I will attend").is_silent
    await world.advance_to(datetime(2026, 12, 17, 13, 50, tzinfo=UTC))
    soon = world.get_message("https://call.example.org/tea")
    assert not soon.is_silent
    await world.advance(minutes=10)
    await ben.send("/meeting rsvp M-1 present")
    await ben.send('/objection respond O-1 "We add them" changes')
    await ben.send('/action add "Write to the schools" who:@Ana due:"18 dec"')
    await ana.send("/meeting rsvp M-1 present")
    await ben.send("/meeting adjourn M-1")
    assert_matches_view("meeting-ended", world.get_message("Adjourned."), day="Thu 17 Dec", **PLACEHOLDERS)
    await ana.send("/meeting show M-1")
    hour = "Thursday 17 December 2026, 14:00 UTC"
    assert_matches_view(
        "meeting-minutes",
        world.last_response,
        day="Thu 17 Dec",
        due="Fri 18 Dec",
        text="Write to the schools",
        reply="We add them",
        began=hour,
        ended=hour,
        **PLACEHOLDERS,
    )


async def test_running_meeting_matches_expected_views(world: World) -> None:
    ana, ben, cleo = await create_group(world, members={"Ana": GOVERNMENT, "Ben": CIVIL, "Cleo": GOVERNMENT})
    await ana.send('/meet "in 1 hour" https://call.example.org/tea')
    for agenda_item in ("The minutes", PLACEHOLDERS["text2"], PLACEHOLDERS["text3"]):
        await ben.send(f'/agenda add M-1 "{agenda_item}"')
    assert "Current item: 1. The minutes" in (await world.advance(hours=1)).get_post()
    await ana.send("/agenda next M-1 2")
    for speaker in (ana, cleo, ben):
        await speaker.click("Join speaker queue", on="M-1")
    await ana.send("/meeting floor M-1")
    assert_matches_view("meeting-chair", world.last_response, **PLACEHOLDERS)
    assert_matches_view("meeting-now", world.get_message(PLACEHOLDERS["text2"]), who3="Cleo", **PLACEHOLDERS)
    assert_matches_view("meeting-decide", await ana.open_form("/meeting decide"))
