"""The builder of the groups that tests start with, and steps that develop a new group.

Example:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL}, charter="consent")
    await publish_group(ana)
"""

from collections.abc import Iterable, Mapping

from adapters.console.simulation import MAIN_CHANNEL
from bot.domain.members import GroupStatus
from storage.members import people
from tests.support.harness import Actor, World
from tests.support.snapshot import cached_setup

GOVERNMENT = "government"
PRIVATE = "private sector"
CIVIL = "civil society"
TECHNICAL = "technical community"
FOUNDER_ONLY = {"ana": ""}
FOUR_MEMBERS = {"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": PRIVATE, "dan": CIVIL}


@cached_setup
async def create_group(
    world: World,
    *,
    name: str = "Tea",
    members: Mapping[str, str] = FOUR_MEMBERS,
    stakeholders: str = "",
    charter: str = "",
    timezone: str = "",
    channel: str = MAIN_CHANNEL,
) -> list[Actor]:
    """Create a group, let its members join, and return them in the given order.

    Args:
        world: The world, in which no time passes.
        name: The group's name.
        members: What each member types after `/member join`, such as "government" or
            "government role:observer". An empty text gives no stakeholder group. The first member founds
            and coordinates the group.
        stakeholders: The stakeholder groups, such as "a | b" or "none", if not the default ones.
        charter: What the founder types after `/charter propose`, once everybody has joined.
        timezone: The group's time zone, if not the default one.
        channel: The group's channel.
    """
    actors = world.get_actors(*members)
    founder = actors[0]
    line = f'/group create "{name}"'
    if stakeholders:
        line += f' stakeholders:"{stakeholders}"'
    if timezone:
        line += f' zone:"{timezone}"'
    await founder.send(line, channel)
    for actor in actors:
        arguments = members[actor.name]
        if arguments or actor is not founder:  # The founder is a member already.
            await actor.send(f"/member join {arguments}".rstrip(), channel)
    if charter:
        await founder.send(f"/charter propose {charter}", channel)
    return actors


async def make_first_decision(coordinator: Actor, *voters: Actor) -> None:
    """Pass P-1 and advance two hours, so that the group is no longer setting up."""
    await coordinator.send('/consensus "Meet monthly?" "in 1 hour"')
    for voter in voters:
        await voter.click("Agree", on="P-1")
    await coordinator.world.advance(hours=2)
    group = await coordinator.world.read_db(lambda tx: people.get_group(tx, 1))
    assert group.status is not GroupStatus.FORMING


async def publish_group(coordinator: Actor) -> None:
    """Publish the group in `#main` with its series, and advance 49 hours, by when the change has taken effect."""
    if not (await coordinator.send("/group settings public:yes", expect="any")).ok:
        await coordinator.click("Publish these too")
    await coordinator.world.advance(hours=49)


def map_by_name(actors: Iterable[Actor]) -> dict[str, Actor]:
    """Return the actors by their names."""
    return {actor.name: actor for actor in actors}
