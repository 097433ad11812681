"""Who may change a glossary entry."""

from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.refusals import assert_refused


async def test_member_cannot_change_another_members_term(world: World) -> None:
    _, ben, cleo, _ = await create_group(world)
    await ben.send('/glossary add term:PDP meaning:"a process"')
    for line in ('/glossary edit PDP "a computer"', "/glossary remove PDP"):
        await assert_refused(cleo, line, "Only ben or a facilitator")
