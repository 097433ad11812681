"""A comment that is hidden afterwards loses its author's name wherever visitors look."""

import pytest

from tests.support.scenarios.groups import create_group, publish_group
from tests.support.web.site import Site
from tests.support.web.visitor_crawl import read_as_visitor

pytestmark = pytest.mark.threads


@pytest.mark.slow
async def test_visitors_find_the_author_of_a_hidden_comment_nowhere(site: Site) -> None:
    world = site.world
    ana, *_ = await create_group(world)
    guest = world.get_actor("zqauthor")
    await publish_group(ana)
    await ana.send('/call "The report" asks:comments closes:"in 9 days"')
    await ana.send('/meet "Council" "in 1 hour"')
    await world.advance(minutes=65)
    await guest.send('/objection raise P-1 text:"Ben is odd"')
    await guest.send('/objection raise P-1 text:"Ben is rude"')
    await guest.send("/objection withdraw O-1 confirmed:yes")
    await guest.send('/objection raise P-1 text:"Ben is a thief"')
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    assert "Withdrawn by zqauthor" in (await ana.send("/minutes M-1")).text

    await ana.send('/comment hide O-1 "Libel" confirmed:yes')

    outputs = await read_as_visitor(site, {"tea": 1})
    outputs["for members"] = (await ana.send("/minutes M-1")).text
    assert " ".join(address for address, text in outputs.items() if "zqauthor" in text) == ""
