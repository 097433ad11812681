"""Multipart poll views, compared with the expected views."""

from __future__ import annotations

from tests.support.expected_views import as_in_book
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated
from tests.support.snapshot import played_once

PROPOSAL = "Adopt the final report?"
PARTS = "1 Purpose | 2 Retention | 3 Access | 4 Costs | 5 Review"


@played_once
async def objected(world: World, rules: str = "") -> list[Actor]:
    """Open Ana's call on five items. Ben and Chloé each object to one and agree to the rest."""
    people = await seated(world, ana=GOVERNMENT, ben=PRIVATE, chloé=CIVIL, dan=CIVIL)
    ana, ben, chloe, _ = people
    if rules:
        assert (await ana.says(f"/group charter propose {rules}")).ok
    assert (await ana.says(f'/call "{PROPOSAL}" parts:"{PARTS}"')).ok
    for person, item in ((ben, 2), (chloe, 5)):
        assert (await person.presses("Agree to all", on="P-1")).ok
        assert (await person.says(f'/object P-1.{item} "It is too long"')).ok
    return people


async def test_a_call_on_many_parts(world: World) -> None:
    ana, _, _, dan = await objected(world)
    as_in_book("call-window", await ana.opens("/call"))
    closes = "Tue 8 Dec, 09:00"
    as_in_book("call-many", world.card("P-1"), closes=closes, proposal=PROPOSAL, name="ana", id="P-1")
    await dan.presses("Object to one", on="P-1")
    as_in_book("object-many", world.answer)
    assert (await dan.presses("Agree to all", on="P-1")).ok
    await world.passes(days=7)
    as_in_book("closed-many", world.card("P-1"), closed="Tue 8 Dec", proposal=PROPOSAL, id="P-1")


async def test_one_window_for_all_outcomes(world: World) -> None:
    ana, *_ = await objected(world, "gnso-working-group")
    await world.passes(days=7)
    await ana.says("/inbox")
    await ana.presses("Declare outcome")
    as_in_book("outcome-many", world.answer)


async def test_proposals_that_get_points(world: World) -> None:
    ana, ben, *_ = await seated(world, ana=GOVERNMENT, ben=PRIVATE, chloé=CIVIL, dan=CIVIL)
    question = "Grade the workshops"
    assert (await ana.says(f'/poll "{question}" method:score parts:"Access | Cables | Radio"')).ok
    assert (await ben.says("/vote P-1 1=1, 2=5, 3=4")).ok
    closes = "Tue 8 Dec, 09:00"
    as_in_book(
        "grade-many", world.card("P-1"), closes=closes, question=question, n=1, m=4, name="ana", id="P-1"
    )
    await world.passes(days=7)
    as_in_book("graded-many", world.card("P-1"), closed="Tue 8 Dec", question=question, id="P-1")
