"""Meeting views, compared with the approved views."""

from datetime import UTC, datetime
from typing import Any

import pytest
from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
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


@pytest.mark.slow
async def test_views_from_scheduling_to_minutes_match_approved_views(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben, cleo = await create_group(world, members={"Ana": GOVERNMENT, "Ben": CIVIL, "Cleo": PRIVATE})
    await ana.send("/meet", expect="prompt")
    assert format_view(world.last_response) == snapshot(name="meet-form")
    await ana.send("/meet 17 december 14:00 https://call.example.org/tea")
    assert format_view(world.last_response) == snapshot(name="meeting-planned")
    await ana.send("/member role @Ben facilitator")
    await ana.send('/rotation create facilitator "every monday" pool:"civil society" confirmed:yes')
    await ana.send('/action add "Book the room" who:@Ben due:tomorrow')
    await ana.send('/poll open "Adopt the budget?" method:consent closes:"18 dec 12:00"')
    await cleo.send('/object P-1 "It forgets the islands"')
    await ana.send('/agenda add M-1 "The summer school"')
    await ben.send("/meeting rsvp M-1 attending")
    await world.advance(days=10)
    assert format_view(world.get_message("Tea meeting")) == snapshot(name="meeting-card")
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
    assert format_view(world.get_message("Adjourned.")) == snapshot(name="meeting-ended")
    await ana.send("/meeting show M-1")
    assert format_view(world.last_response) == snapshot(name="meeting-minutes")


async def test_running_meeting_matches_approved_views(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben, cleo = await create_group(world, members={"Ana": GOVERNMENT, "Ben": CIVIL, "Cleo": GOVERNMENT})
    await ana.send('/meet "in 1 hour" https://call.example.org/tea')
    for agenda_item in ("The minutes", PLACEHOLDERS["text2"], PLACEHOLDERS["text3"]):
        await ben.send(f'/agenda add M-1 "{agenda_item}"')
    assert "Current item: 1. The minutes" in (await world.advance(hours=1)).get_post()
    await ana.send("/agenda next M-1 2")
    for speaker in (ana, cleo, ben):
        await speaker.click("Join speaker queue", on="M-1")
    await ana.send("/meeting floor M-1")
    assert format_view(world.last_response) == snapshot(name="meeting-chair")
    assert format_view(world.get_message(PLACEHOLDERS["text2"])) == snapshot(name="meeting-now")
    assert format_view(await ana.open_form("/meeting decide")) == snapshot(name="meeting-decide")
