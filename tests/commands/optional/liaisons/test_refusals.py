"""What only a parent group may do."""

from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.liaisons import TEAM, approve_subgroup
from tests.support.scenarios.refusals import assert_refused


async def test_subgroup_cannot_extend_its_own_mandate(world: World) -> None:
    _, _, dan, _ = await approve_subgroup(world)
    line = '/subgroup extend Council until:"30 july" reason:"We need it"'
    await assert_refused(dan, line, "Only Council can change the mandate.", channel=TEAM)


async def test_group_cannot_approve_its_own_application(world: World) -> None:
    await create_group(world, name="Council")
    (dan,) = await create_group(world, name="Drafting team", members={"dan": "government"}, channel=TEAM)
    await dan.send('/subgroup apply Council until:"30 june"', TEAM)
    await assert_refused(dan, "/subgroup approve Council", "Only Council can approve", channel=TEAM)
