"""Action item views, compared with the expected views."""

from __future__ import annotations

from tests.support.expected_views import as_in_book
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.snapshot import played_once

REPORT, ROOM, SUMMARY = (
    "Send the report to the regulator",
    "Book the room in Nairobi",
    "Translate the summary",
)


@played_once
async def three(world: World) -> list[Actor]:
    """Add three members with one action item each, of which the first is overdue."""
    actors = await seated(world, Ana=GOVERNMENT, Ben=PRIVATE, Chloé=CIVIL)
    ana = actors[0]
    assert (await ana.says(f'/action add "{ROOM}" who:@Ben due:"2 december"')).ok
    assert (await ana.says(f'/action add "{REPORT}" who:@Chloé due:"4 december"')).ok
    assert (await ana.says(f'/action add "{SUMMARY}" who:@Ana due:"8 december"')).ok
    await world.passes(days=2)
    return actors


async def test_the_pinned_card(world: World) -> None:
    people = await three(world)
    ana = people[0]
    await ana.says('/poll "Adopt it?" closes:"in 1 hour"')
    for actor in people:
        await actor.presses("Yes", on="P-1")
    await world.passes(hours=2)
    await ana.says('/rota create "facilitator" "every day" pool:"private sector"')
    await world.passes(days=1)
    await ana.says('/poll "Send it?" closes:"8 december 12:00"')
    shown = world.card("Vote now")
    assert (shown.is_silent, shown.is_pinned) == (True, True)
    as_in_book(
        "page",
        shown,
        group="Tea",
        question="Send it?",
        closes="Tue 8 Dec, 12:00",
        proposal="Adopt it?",
        ends="Fri 4 Dec",
        text=REPORT,
        who="Chloé",
        soon="Fri 4 Dec",
        text2=ROOM,
        who2="Ben",
        late="Wed 2 Dec",
        text3=SUMMARY,
        who3="Ana",
        due="Tue 8 Dec",
    )


async def test_one_action(world: World) -> None:
    ana, *_ = await three(world)
    await ana.says("/action show A-1")
    as_in_book("action-one", world.answer, text2=ROOM, who2="Ben", late="Wed 2 Dec")


async def test_the_window(world: World) -> None:
    ana, *_ = await three(world)
    await ana.says("/inbox")
    await ana.presses("Add action")
    as_in_book("new-action", world.answer)
