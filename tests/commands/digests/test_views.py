"""The weekly digests of members and coordinators, compared with the expected views."""

from __future__ import annotations

from datetime import timedelta

from bot.models.audit_export import read_fingerprint
from tests.support import expected_views
from tests.support.expected_views import as_in_book
from tests.support.harness import START, Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, seated
from tests.support.scenarios.rotations import holders
from tests.support.snapshot import played_once

MONDAY = START + timedelta(days=6)


@played_once
async def busy(world: World) -> list[Actor]:
    """Add two polls, two action items and a rotation on Tuesday 1 December.

    By the next Monday, one poll is decided, one item is overdue, and Ben is the facilitator.
    """
    ana, ben, cleo = await seated(world, ana=GOVERNMENT, ben=CIVIL, cleo="")
    await ana.says('/rota create "facilitator" "every monday" pool:"civil society"')
    await ana.says('/poll open "Send it?" closes:friday')
    for actor in (ana, ben):
        await actor.says("/poll vote P-1 yes")
    await ana.says('/action add "Book the room" due:friday')
    await ana.says('/action add "Write the report" due:"20 december"')
    await ana.says('/poll open "Meet weekly?" closes:"friday 11 december 12:00"')
    return [ana, ben, cleo]


async def test_this_week(world: World) -> None:
    await busy(world)
    await world.passes_until(MONDAY)
    await world.person("ben").says("/digest now")
    shown = world.answer
    fingerprint = expected_views.written(shown)[-1].rpartition(" ")[2]
    assert read_fingerprint(fingerprint), "it is whole"
    as_in_book(
        "weekly",
        shown,
        question="Send it?",
        proposal="Meet weekly?",
        closes="Fri 11 Dec, 12:00",
        who2="ben",
        ends="Sun 13 Dec",
        change={"380-ee51…": fingerprint},
    )


async def test_the_digest(world: World) -> None:
    """The digest is read on Monday 14 December. Dan, the technical community's only member, never votes."""
    ana, ben, cleo, _ = await seated(world, ana=GOVERNMENT, ben=CIVIL, cleo=PRIVATE, dan=TECHNICAL)
    await ana.says('/rota create "facilitator" "every monday"')
    assert (await ana.says("/rota leave R-1")).ok, "a turn of her own would be told in other words"
    await ana.says('/action add "Book the room" who:@ben due:"4 december"')
    for number, closes in enumerate(("3 december", "4 december", "9 december"), 1):
        await ana.says(f'/poll open "Question {number}?" closes:"{closes} 12:00"')
        for actor in (ana, ben, cleo):
            await actor.says(f"/poll vote P-{number} yes")
    await ana.says('/poll open "Meet weekly?" closes:"18 december 12:00"')
    await world.passes_until(MONDAY + timedelta(days=7, minutes=1))
    turns = await holders(world)
    await ana.says("/digest now")
    fingerprint = expected_views.written(world.answer)[-1].rpartition(" ")[2]
    assert read_fingerprint(fingerprint), "it is whole"
    as_in_book(
        "digest",
        world.answer,
        group="Tea",
        question="Question 3?",
        who2="ben",
        text2="Book the room",
        proposal="Meet weekly?",
        closes="Fri 18 Dec, 12:00",
        who3=turns[2],
        ends="Mon 21 Dec",
        change={
            "Yes: 7. No: 2": "Yes: 3. No: 0",
            "Youth": "Technical community",
            "Ask Ben": "Ask ben",
            "9 of 12": "3 of 4",
            "380-ee51…": fingerprint,
        },
    )
