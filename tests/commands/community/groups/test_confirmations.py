"""Confirming one setting keeps the others on its line."""

from bot.domain.members import GroupProfile, JoinPolicy
from storage.members import people
from tests.commands.polls.test_quorum import get_last_form
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


async def read_group(world: World) -> GroupProfile:
    return await world.app.store.read(lambda tx: people.get_group(tx, 1))


async def test_opening_a_group_to_everybody_saves_the_whole_line(world: World) -> None:
    ana, *_ = await create_group(world)
    before = await read_group(world)
    await ana.send("/group settings zone:Paris joining:everybody public:yes", expect="prompt")
    assert await read_group(world) == before
    await ana.click("Allow anyone to join")
    group = await read_group(world)
    assert (group.timezone, group.join_policy, group.slug) == ("Europe/Paris", JoinPolicy.EVERYBODY, "tea")


async def test_corrected_line_is_confirmed_and_saved_as_a_whole(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/group settings public:yes")
    await ana.send("/group settings zone:Qqqq joining:everybody public:no", expect="refusal")
    await ana.click("Edit", expect="prompt")
    await ana.submit_form(get_last_form(world), zone="Europe/Paris", expect="prompt")
    await ana.click("Allow anyone to join")
    group = await read_group(world)
    assert (group.timezone, group.join_policy, group.public_from) == ("Europe/Paris", JoinPolicy.EVERYBODY, None)
