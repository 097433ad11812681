"""All five kinds of series, when the group changes its time zone or their author leaves.

The clock starts on Tuesday 1 December 2026, at 09:00 UTC.
"""

from datetime import datetime
from zoneinfo import ZoneInfo

import pytest
from sqlmodel import col, func, select

from adapters.console.play import run_script_line
from adapters.console.script import parse_script
from storage.action_items.tables import ActionItem
from storage.optional.meetings.meetings import Meeting
from storage.polls.polls import Poll
from storage.reminders import Reminder
from storage.rotation.turns import Turn
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group

TIME_COLUMNS = (Reminder.due_at, Poll.opens_at, Meeting.starts_at, ActionItem.due_at, Turn.starts_at)


async def start_each_kind(author: Actor, schedule: str) -> None:
    await author.send(f'/remind "Dial in" "{schedule}" to:@cleo')
    await author.send(f'/poll "Ready?" every:"{schedule}"')
    await author.send(f'/meet "Call" "{schedule}"')
    await author.send(f'/action "Notes" @dan due:"{schedule}"')
    await author.send(f'/rotation create role:scribe every:"{schedule}"')


async def read_next_times(world: World) -> list[datetime | None]:
    def read(tx: UnitOfWork) -> list[datetime | None]:
        return [tx.scalar(select(func.min(column)).where(col(column) > world.now)) for column in TIME_COLUMNS]

    return await world.read_db(read)


def make_times(day: int, timezone: str) -> list[datetime]:
    return [datetime(2026, 12, day, 15, tzinfo=ZoneInfo(timezone))] * len(TIME_COLUMNS)


@pytest.mark.slow
@pytest.mark.postgres
@pytest.mark.parametrize("timezone", ["America/Los_Angeles", "Pacific/Auckland"])
async def test_a_new_time_zone_repeats_no_date(world: World, timezone: str) -> None:
    ana, *_ = await create_group(world)
    await start_each_kind(ana, "every day 15:00")
    await world.advance(hours=8)
    await ana.send(f"/group settings zone:{timezone}")
    assert await read_next_times(world) == make_times(2, timezone)
    await ana.send("/group pause 25 dec")  # Every series looks for its next date again.
    assert await read_next_times(world) == make_times(2, timezone)
    await ana.send("/group settings zone:UTC")
    assert await read_next_times(world) == make_times(2, "UTC")


async def test_a_date_whose_new_time_has_passed_is_not_skipped(world: World) -> None:
    ana, *_ = await create_group(world)
    await start_each_kind(ana, "every tuesday 15:00")
    await ana.send("/group settings zone:Asia/Tokyo")
    await ana.send("/group pause 25 dec")
    assert (await read_next_times(world))[:-1] == make_times(1, "UTC")[:-1]
    assert await world.read_db(lambda tx: tx.scalar(select(func.min(Turn.starts_at)))) == world.now
    await world.advance(hours=8)
    assert await read_next_times(world) == make_times(8, "Asia/Tokyo")


@pytest.mark.slow
@pytest.mark.parametrize(
    "departure",
    ["ben leaves", "ben: /member leave confirmed:yes", "ana: /member remove @ben reason:Moved confirmed:yes"],
)
async def test_a_series_outlives_its_author(world: World, departure: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/member role @ben coordinator")
    await start_each_kind(ben, "every thursday 15:00")
    await ben.send("/member role @ben member")
    (line,), _ = parse_script(departure)
    assert (await run_script_line(world.simulation, line)).is_successful
    assert "Dial in" in "".join((await world.advance(days=3)).list_dms("cleo"))
    assert await read_next_times(world) == make_times(10, "UTC")
