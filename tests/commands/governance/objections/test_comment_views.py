"""Views of a public comment period."""

import pytest
from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view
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


@pytest.mark.all_modules
async def test_comment_form_and_card_match_approved_views(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben, zoe = await open_comment_period(world)
    await ben.click("Comment", on="P-1", expect="prompt")
    assert format_view(world.last_response) == snapshot(name="comment-form")
    await ben.send(f'/comment P-1 "{COMMENT_TEXT}"')
    await zoe.send('/comment P-1 "It is short" opinion:good')
    await ana.send('/objection respond O-1 "Section 2 has them now." changes')
    assert format_view(world.get_message("P-1")) == snapshot(name="comment-card")
