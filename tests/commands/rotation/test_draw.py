"""Publicly verifiable draws of a rotation's order: sources are announced before their numbers are known."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from bot.models.random_draw import draw_order, read_pool
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import facts
from tests.support.scenarios.rotations import CREATE, four, holders
from tests.support.snapshot import played_once

ANNOUNCE = '/rota draw R-1 "EuroMillions of friday | DAX of friday"'
VALUES = ("3 7 21 30", "9319")


@played_once
async def announced(world: World) -> dict[str, Actor]:
    people = await four(world)
    await people["zed"].says(CREATE)
    response = await people["zed"].says(ANNOUNCE)
    assert response.ok, response.text
    assert "The order will be drawn" in response.post()
    assert "Who takes part: 1 ana, 2 ben, 3 cleo and 4 dan" in response.post()
    assert "EuroMillions of friday and DAX of friday" in response.post()
    return people


async def test_the_order_is_what_anybody_gets_from_the_same_numbers(world: World) -> None:
    people = await announced(world)
    response = await people["zed"].says(f'/rota draw R-1 "{VALUES[0]} | {VALUES[1]}"')
    pool = read_pool("ana\nben\ncleo\ndan")
    expected = [pool[position - 1] for position in draw_order(VALUES, len(pool))]
    assert f"Order: {', '.join(expected[:3])} and {expected[3]}" in response.text
    assert 'convenor draw --pool FILE --source "3 7 21 30" --source "9319" --pick 4' in " ".join(
        response.post().split()
    )
    assert (await holders(world))[:4] == expected
    (entry,) = await facts(world, "rota.drawn")
    assert entry["values"] == list(VALUES)
    assert (await facts(world, "rota.draw_announced"))[0]["sources"] == [
        "EuroMillions of friday",
        "DAX of friday",
    ]


async def test_numbers_need_an_announcement(world: World) -> None:
    people = await four(world)
    await people["zed"].says(CREATE)
    response = await people["zed"].says('/rota draw R-1 "3 7 21 30"')
    assert response.why is ErrorCode.MALFORMED
    assert "No sources were announced yet" in response.text


@pytest.mark.parametrize("text", ["3 7 21 30", "3 7 | 1 | 2"])
async def test_each_source_has_its_numbers(world: World, text: str) -> None:
    people = await announced(world)
    response = await people["zed"].says(f'/rota draw R-1 "{text}"')
    assert response.why is ErrorCode.MALFORMED
    assert "2 sources were announced" in response.text


async def test_one_source_that_is_no_number_draws_nothing(world: World) -> None:
    people = await announced(world)
    response = await people["zed"].says('/rota draw R-1 "3 7 21 30 | nine"')
    assert response.why is ErrorCode.MALFORMED
    assert await facts(world, "rota.drawn") == []


async def test_sources_are_announced_anew_as_long_as_nothing_is_drawn(world: World) -> None:
    people = await announced(world)
    assert (await people["zed"].says('/rota draw R-1 "the lottery of saturday"')).ok
    assert (await people["zed"].says('/rota draw R-1 "8 9"')).ok
    assert len(await facts(world, "rota.draw_announced")) == 2


async def test_nobody_to_draw(world: World) -> None:
    zed = world.person("zed")
    await zed.says('/group create "Tea"')
    await zed.says(CREATE)
    assert (await zed.says(ANNOUNCE)).why is ErrorCode.CONFLICT
