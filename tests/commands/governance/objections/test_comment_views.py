"""Comments from everybody, as the surface book has them."""

from __future__ import annotations

from tests.support.expected_views import as_in_book
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, seated

DRAFT = "The second draft of the style guide"
COLOURS = "Colours need names."


async def asked(world: World) -> tuple[Actor, Actor, Actor]:
    """Ana asks everybody for comments on P-1. Ben is a member, and Zoe reads the channel."""
    ana, ben = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    assert (await ana.says("/group set public:yes")).ok
    await world.passes(hours=48)
    heard = await ana.says(f'/call "{DRAFT}" asks:comments text:"1. Use few colours." closes:"in 7 days"')
    assert heard.ok, heard.text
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
        change={"On the web: here. ": ""},  # This world has no pages.
    )
