"""A chosen order, each member's next turn, and the rest that follows a hand-over."""

from __future__ import annotations

import re

import pytest

from storage.rotation import turns
from tests.support.database.statements import record_statements
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.rotations import list_turn_holders, start_rotation


@pytest.mark.postgres
async def test_new_order_begins_at_its_top_and_can_be_undone(world: World) -> None:
    people, _ = await start_rotation(world)
    zed = people["zed"]
    await zed.send('/rotation create "scribe" "every monday" starts:"21 dec" pool:"@dan, @ben"')
    await zed.send("/rotation add R-2 @cleo @ana")
    await world.advance(days=20)
    await zed.send('/rotation edit R-2 pool:"@dan, @ana, @cleo, @ben"')
    assert (await list_turn_holders(world, 2))[:6] == ["dan", "ben", "dan", "ana", "cleo", "dan"]
    await zed.click("Undo")
    assert (await list_turn_holders(world, 2))[:6] == ["dan", "ben", "cleo", "ana", "dan", "ben"]
    assert re.search(
        r"technical community\W+1", (await zed.send("/rotation show R-2 section:order")).text, re.IGNORECASE
    )


@pytest.mark.parametrize(("pool", "reason"), [("@ben, @ana, ben", "ben is listed twice"), ("@ben, @zoe", "zoe")])
async def test_order_with_a_stranger_or_a_repeat_is_refused(world: World, pool: str, reason: str) -> None:
    people, _ = await start_rotation(world)
    assert reason in (await people["zed"].send(f'/rotation edit R-1 pool:"{pool}"', expect="refusal")).text


async def test_swap_moves_nobody_else_on_a_list(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/rotation create "scribe" "every monday" pool:"@ana, @ben, @cleo, @dan"')
    await ben.send("/rotation swap T-2 @ana for:T-5")
    await ana.send("/rotation accept T-2")
    assert (await list_turn_holders(world))[:5] == ["ana", "ana", "cleo", "dan", "ben"]


@pytest.mark.parametrize("way", ["handover", "silence", "assign"])
async def test_relieved_holder_is_not_next(world: World, way: str) -> None:
    people, (first, second, *_) = await start_rotation(world)
    await people["zed"].send('/rotation edit R-1 every:"every 2 weeks"')
    await world.advance(days=6)
    if way == "handover":
        await world.advance(days=2)
        await first.send(f"/rotation handover T-1 @{second.name}")
    elif way == "assign":
        await people["zed"].send(f'/rotation assign T-1 @{second.name} "No answer"')
    await second.send("/rotation accept T-1")
    current, following, *_ = filter(None, await list_turn_holders(world))
    assert current == second.name
    assert following != first.name


async def test_foreseen_turn_comes_true(world: World) -> None:
    members = {f"m{number}": GOVERNMENT if number else CIVIL for number in range(5)}
    actors = await create_group(world, members=members)
    await actors[0].send('/rotation create "scribe" "every day" starts:"10 dec"')
    planned = await list_turn_holders(world)
    (last,) = (actor for actor in actors if actor.name not in planned)
    foreseen = (await last.send("/rotation show")).text
    await world.advance(days=9)
    stored = await world.read_db(lambda tx: turns.list_unfinished(tx, 1))
    day = next(turn.starts_at for turn in stored if turn.holders[0].participant.name == last.name)
    assert f"Your next turn is planned for {day:%a} {day.day} {day:%b}." in foreseen


async def test_opt_outs_in_one_command_replan_once(world: World) -> None:
    people, _ = await start_rotation(world)
    await people["zed"].send('/rotation create "scribe" "every monday"')
    with record_statements() as statements:
        await people["zed"].send("/rotation optout R-1 @ana @ben")
    pool_reads = [sql for sql in statements if "JOIN rotation_opt_out" in sql and "membership.number = ?" not in sql]
    assert len(pool_reads) == 1
