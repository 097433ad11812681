"""Long member lists are saved in batches, between which other commands run."""

import asyncio
from dataclasses import replace

import pytest
from sqlmodel import col, select

from bot.contracts.interactions import Response
from bot.contracts.platform_info import PlatformUserGroup
from bot.framework.steps import BATCH_SIZE, INTERRUPTION_DELAY
from commands.community.members.handlers.adding import MAX_UNBATCHED_PEOPLE
from storage.groups.tables import Membership
from tests.support.harness import World, format_response
from tests.support.samples.sample_member_lists import make_civil_user_group
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_facts

pytestmark = pytest.mark.threads

NAMES = [f"Delegate N{number}" for number in range(MAX_UNBATCHED_PEOPLE + 2 * BATCH_SIZE)]
IMPORT = f"/member import {' | '.join(f'{name}, government' for name in NAMES)}"


async def list_imported_names(world: World) -> list[str]:
    query = select(Membership.name).select_from(Membership).order_by(col(Membership.number))
    return await world.read_db(lambda tx: [name for name in tx.exec(query) if name in NAMES])


async def start_import(world: World, line: str = IMPORT) -> asyncio.Task[Response]:
    """Start the import, and return when its first batch has been committed."""
    committed = asyncio.Event()
    world.app.store.on_new_work = committed.set
    task = asyncio.create_task(world.dispatch(world.get_actor("ana").make_request(line)))
    await committed.wait()
    return task


@pytest.mark.postgres
async def test_long_list_is_saved_once_even_if_it_is_delivered_twice(world: World) -> None:
    ana, *_ = await create_group(world)
    request = ana.make_request(IMPORT)
    first, second = await world.dispatch(request), await world.dispatch(request)
    assert format_response(first) == format_response(second)
    assert await list_imported_names(world) == NAMES


async def test_long_list_can_be_given_when_the_group_is_created(world: World) -> None:
    people = " | ".join(f"{name}, government" for name in NAMES)
    await world.get_actor("ana").send(f'/group create "Tea" people:"{people}" send:yes')
    assert await list_imported_names(world) == NAMES


async def test_one_invalid_line_needs_a_preview(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f"{IMPORT} | {NAMES[0]}, government")
    assert await list_imported_names(world) == []


async def test_interrupted_import_is_resumed_by_sending_the_list_again(world: World) -> None:
    ana, *_ = await create_group(world)
    task = await start_import(world)
    task.cancel()
    await world.restart()
    assert BATCH_SIZE <= len(await list_imported_names(world)) < len(NAMES)
    await ana.send(IMPORT)
    assert await list_imported_names(world) == NAMES


async def test_appointments_of_an_interrupted_import_are_announced_later(world: World) -> None:
    await create_group(world)
    people = " | ".join(f"@chair{number}, , facilitator" for number in range(len(NAMES)))
    task = await start_import(world, f'/member import "{people}"')
    task.cancel()
    assert not [post for post in (await world.restart()).posts if "appointed" in post]
    posts = (await world.advance_to(world.now + INTERRUPTION_DELAY)).posts
    (announcement,) = (post for post in posts if "appointed" in post)
    assert "chair0" in announcement


ROLE = replace(make_civil_user_group(*NAMES), platform_role_id="S1", member_count=len(NAMES))


async def run_and_list_member_counts(world: World, line: str, role: PlatformUserGroup = ROLE) -> list[int]:
    """Run a command on the role, and return the result of `list_member_counts_during`."""
    command = asyncio.create_task(world.get_actor("ana").send_with_user_groups(line, role))
    counts = await list_member_counts_during(world, command)
    await command
    return counts


async def list_member_counts_during(world: World, command: asyncio.Task[object]) -> list[int]:
    """Return the different numbers of members that another writer sees while a command runs."""
    query = "SELECT count(*) FROM membership WHERE ended_at IS NULL"
    # In the command's own lane, a count runs between any two of its batches, however busy the machine is.
    lane = str(world.get_actor("ana").make_request("").channel)
    counts: list[int] = []
    while True:
        is_done = command.done()
        counts.append(
            await world.app.store.write(lambda tx: tx.connection().exec_driver_sql(query).scalar_one(), lane=lane)
        )
        if is_done:
            return list(dict.fromkeys(counts))


@pytest.mark.parametrize("line", ["/member add @civil civil", "/member role @civil observer"])
async def test_large_role_is_added_and_removed_in_batches(world: World, line: str) -> None:
    await create_group(world)
    counts = await run_and_list_member_counts(world, line)
    assert len(counts) > 2
    assert counts[-1] == 4 + len(NAMES)
    assert await list_imported_names(world) == NAMES
    assert len(await list_audit_facts(world, "sync.role_mapping_added")) == 1
    counts = await run_and_list_member_counts(world, "/member remove @civil")
    assert len(counts) > 2
    assert counts[-1] == 4
    assert len(await list_audit_facts(world, "sync.role_mapping_removed")) == 1


async def test_group_is_created_from_a_large_role_in_batches(world: World) -> None:
    request = world.get_actor("ana").make_request('/group create "Tea" stakeholders:@civil')
    info = replace(
        request.platform_info,
        mentions=replace(request.platform_info.mentions, accounts={}, user_groups={ROLE.name: ROLE}),
    )
    command = asyncio.create_task(world.dispatch(replace(request, platform_info=info)))
    counts = await list_member_counts_during(world, command)
    assert f"{1 + len(NAMES)} people can vote." in format_response(command.result())
    assert len(counts) > 2
    assert counts[-1] == 1 + len(NAMES)
    assert len(await list_audit_facts(world, "sync.role_mapping_added")) == 1


async def test_deleted_role_is_replaced_by_a_large_one_in_batches(world: World) -> None:
    ana, *_ = await create_group(world)
    await world.get_actor("yan").add_platform_role("@youth")
    await ana.send("/member add @youth")
    await world.dispatch(world.simulation.users.delete_role("@youth"), expect="success")
    assert len(await run_and_list_member_counts(world, "/group remap @youth @civil")) > 2
    assert await list_imported_names(world) == NAMES
    assert len(await list_audit_facts(world, "sync.role_mapping_removed")) == 1


USER_GROUP = make_civil_user_group(*NAMES)
REMOVE = '/member remove @civil "Left the project." confirmed:yes'


@pytest.mark.parametrize(
    "line", ["/undo confirmed:yes", f'/member reinstate "{"|".join(NAMES)}"'], ids=["undo", "reinstate"]
)
async def test_many_people_are_removed_and_reinstated_in_batches(world: World, line: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send_with_user_groups("/member add @civil civil", USER_GROUP)
    for command, expected in ((REMOVE, 4), (line, 4 + len(NAMES))):
        counts = await run_and_list_member_counts(world, command, USER_GROUP)
        assert len(counts) > 2
        assert counts[-1] == expected


async def test_confirmed_removal_of_many_is_undone_from_a_direct_message(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send_with_user_groups("/member add @civil civil", USER_GROUP)
    await ana.send_with_user_groups('/member remove @civil "Left the project."', USER_GROUP)
    assert await list_audit_facts(world, "member.removed") == []
    assert "Removed:" in (await ana.click(f"Remove {len(NAMES)} people")).text
    assert (await ana.send_dm("/undo confirmed:yes")).text.startswith("Undone")
    assert len(await list_audit_facts(world, "member.reinstated")) == len(NAMES)
    assert "already been completed" in (await ana.click("Undo", expect="refusal")).text


async def test_caller_who_is_in_the_removed_user_group_leaves_last(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send_with_user_groups("/member add @civil civil", USER_GROUP)
    await ana.send("/member role @ben coordinator")
    result = await ana.send_with_user_groups(REMOVE, make_civil_user_group("ana", *NAMES))
    assert f"{len(NAMES) - 9} more changes" in result.get_post()
    assert len(await list_audit_facts(world, "member.removed")) == len(NAMES)
    assert len(await list_audit_facts(world, "member.left")) == 1


@pytest.mark.parametrize("is_interrupted", [False, True])
async def test_removals_in_batches_are_announced_once(world: World, is_interrupted: bool) -> None:
    ana, *_ = await create_group(world)
    raiders = [f"raider{number}" for number in range(3 * BATCH_SIZE)]
    for raider in world.get_actors(*raiders):
        await raider.send("/join government")
    line = f'/member remove "{"|".join(f"@{name}" for name in raiders)}" "A raid." confirmed:yes'
    if is_interrupted:
        (await start_import(world, line)).cancel()
        posts = (await world.restart()).posts
    else:
        posts = (await ana.send(line)).posts
    later = (await world.advance_to(world.now + INTERRUPTION_DELAY)).posts
    assert [sum("raider0" in post for post in sent) for sent in (posts, later)] == (
        [0, 1] if is_interrupted else [1, 0]
    )
