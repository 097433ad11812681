"""Views of a public comment period."""

from __future__ import annotations

from tests.support.chat.expected_views import assert_matches_view
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group

DRAFT = "The second draft of the style guide"
COMMENT_TEXT = "Colours need names."


async def open_comment_period(world: World) -> tuple[Actor, Actor, Actor]:
    """Open P-1 for public comment. Ana is the proposer, Ben is a member, and Zoe is not."""
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send("/group settings public:yes")
    await world.advance(hours=48)
    await ana.send(f'/call "{DRAFT}" asks:comments text:"1. Use few colours." closes:"in 7 days"')
    return ana, ben, world.get_actor("zoe")


async def test_comment_form_and_card_match_expected_views(world: World) -> None:
    ana, ben, zoe = await open_comment_period(world)
    await ben.click("Comment", on="P-1", expect="prompt")
    assert_matches_view("comment-window", world.last_response, proposal=DRAFT)
    await ben.send(f'/comment P-1 "{COMMENT_TEXT}"')
    await zoe.send('/comment P-1 "It is short" opinion:good')
    await ana.send('/objection respond O-1 "Section 2 has them now." changes')
    assert_matches_view(
        "comment-card",
        world.get_message("P-1"),
        proposal=DRAFT,
        closes="Thu 10 Dec, 09:00",
        n=2,
        m=1,
        page="here",
        name="ana",
        id="P-1",
        replacements={"Web page: here. ": ""},  # No web server runs in this test.
    )
