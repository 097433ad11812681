"""A group with more members, and longer names, than a short list can hold."""

from itertools import islice, product

from bot.contracts.arguments import join_list
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import GOVERNMENT, create_group

_NAMES_PER_COMMAND = 70


async def create_large_group(world: World, size: int) -> tuple[Actor, list[str]]:
    """Create a group with Ana and `size` members without an account. Return Ana, and their names of 39 characters.

    The group's meeting M-1 has ended.
    """
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send('/meet "Call" "in 1 hour"')
    await world.advance(hours=4)
    first_names = islice(map("".join, product("BDFKLMNT", "aeiou", "lmnrstvz", "a")), size)
    names = [f"{name} Andrianampoinimerina Rakotoarisona" for name in first_names]
    for start in range(0, size, _NAMES_PER_COMMAND):
        rows = join_list(f"{name}, {GOVERNMENT}" for name in names[start : start + _NAMES_PER_COMMAND])
        await ana.send(f'/member import "{rows}" send:yes')
    return ana, names
