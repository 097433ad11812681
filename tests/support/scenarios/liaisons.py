"""A council and its drafting team, which exchange liaison requests."""

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import GOVERNMENT, create_group
from tests.support.snapshot import cached_setup

TEAM, BOARD, SPAM = "#team", "#board", "#spam"
LIAISON_REQUEST_LINE = '/liaison send "Propose rules for closed names" who:"Drafting team" due:"30 june"'


@cached_setup
async def approve_subgroup(world: World) -> list[Actor]:
    """Have the Council approve the Drafting team as its subgroup.

    Returns:
        The Council's coordinator Ana and member Ben, and the team's coordinator Dan and member Eve.
    """
    council = dict.fromkeys(("ana", "ben", "dan"), GOVERNMENT)
    team = dict.fromkeys(("dan", "eve"), GOVERNMENT)
    ana, ben, _ = await create_group(world, name="Council", members=council)
    dan, eve = await create_group(world, name="Drafting team", members=team, channel=TEAM)
    await dan.send('/subgroup apply Council until:"30 june"', TEAM)
    await dan.send("/member leave confirmed:yes")
    await ana.send("/inbox")
    approval = await ana.click("Approve")
    assert "Drafting team is a subgroup of Council. The mandate runs until Wed 30 Jun" in approval.text
    return [ana, ben, dan, eve]
