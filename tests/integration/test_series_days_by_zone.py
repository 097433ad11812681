"""A typed day means the date that the member sees. The clock starts on Tuesday 1 December 2026, at 09:00 UTC."""

import pytest

from tests.integration.test_series import each_kind, read_next_time, start_series
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


@each_kind
@pytest.mark.parametrize(
    ("hour", "zone", "seen", "week_later"),
    [("21:00", "Tokyo", "Sat 5 Dec", "Sat 12 Dec"), ("02:00", "Bogota", "Thu 3 Dec", "Thu 10 Dec")],
)
async def test_days_are_typed_and_shown_in_the_members_zone(
    world: World, kind: str, hour: str, zone: str, seen: str, week_later: str
) -> None:
    ana, edit = await start_series(world, kind, f"every friday {hour}")
    await ana.send(f"/settings zone:{zone}")
    assert "nothing to skip" in (await ana.send(f'{edit} skip:"4 dec"', expect="refusal")).text

    assert f"except on {seen}" in (await ana.send(f'{edit} skip:"{seen}"')).text
    assert await read_next_time(world, kind) == f"11 Dec {hour}"
    await ana.send(f'{edit} unskip:"{seen}"')
    assert await read_next_time(world, kind) == f"04 Dec {hour}"

    assert f"from {seen} to {week_later}" in (await ana.send(f'{edit} pause:"{seen} to {week_later}"')).text
    assert await read_next_time(world, kind) == f"18 Dec {hour}"

    assert f"until {week_later}" in (await ana.send(f'{edit} pause:off until:"{week_later}"')).text
    await world.advance(days=5)
    assert await read_next_time(world, kind) == f"11 Dec {hour}"


async def test_a_daily_series_skips_the_date_that_was_seen_and_not_its_neighbour(world: World) -> None:
    ana, edit = await start_series(world, "reminder", "every day 21:00")
    await ana.send("/settings zone:Tokyo")
    await ana.send(f'{edit} skip:"2 dec"')
    assert await read_next_time(world, "reminder") == "02 Dec 21:00"
    assert "except on Tue 1 Dec" in (await world.get_actor("ben").send("/reminder list")).text


async def test_a_task_for_a_whole_day_and_a_rotation_have_the_same_days_everywhere(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Report" @ben due:"every friday"')
    await ana.send('/rotation create "chair" "every friday 21:00"')
    await ana.send("/settings zone:Tokyo")
    for edit in ("/action edit A-1", "/rotation edit R-1"):
        assert "except on Fri 11 Dec" in (await ana.send(f'{edit} skip:"11 dec"')).text
