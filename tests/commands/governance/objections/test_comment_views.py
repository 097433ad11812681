"""Views of a public comment period."""

from __future__ import annotations

from tests.support.expected_views import as_in_book
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, seated

DRAFT = "The second draft of the style guide"
COLOURS = "Colours need names."


async def asked(world: World) -> tuple[Actor, Actor, Actor]:
    """Open P-1 for public comment. Ana is the proposer, Ben is a member, and Zoe is not."""
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    assert (await ana.says("/group set public:yes")).ok
    await world.passes(hours=48)
    response = await ana.says(f'/call "{DRAFT}" asks:comments text:"1. Use few colours." closes:"in 7 days"')
    assert response.ok, response.text
    return ana, ben, world.person("zoe")


async def test_everybody_comments(world: World) -> None:
    ana, ben, zoe = await asked(world)
    await ben.presses("Comment", on="P-1")
    as_in_book("comment-window", world.answer, proposal=DRAFT)
    assert (await ben.says(f'/comment P-1 "{COLOURS}"')).ok
    assert (await zoe.says('/comment P-1 "It is short" opinion:good')).ok
    assert (await ana.says('/objection answer O-1 "Section 2 has them now." changes')).ok
    as_in_book(
        "comment-card",
        world.card("P-1"),
        proposal=DRAFT,
        closes="Thu 10 Dec, 09:00",
        n=2,
        m=1,
        page="here",
        name="ana",
        id="P-1",
        change={"On the web: here. ": ""},  # No web server runs in this test.
    )
