"""An owner's time zone shows where they live, so visitors never get it, and an erasure removes it."""

import json
from datetime import UTC, datetime

import pytest
from sqlmodel import select

from storage.action_items.tables import ActionItem
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site

END_OF_DAY_IN_KATHMANDU = datetime(2027, 2, 20, 18, 14, tzinfo=UTC)
END_OF_DAY_FOR_GROUP = datetime(2027, 2, 20, 23, 59, tzinfo=UTC)


async def create_members(world: World) -> list[Actor]:
    ana, ben, luz = await create_group(world, members=dict.fromkeys(("ana", "ben", "luz"), "government"))
    await ana.send("/group settings public:yes address:tea")
    await world.advance(days=3)
    for actor in (ben, luz):
        await actor.send("/settings zone:Kathmandu")
    return [ana, ben, luz]


async def list_items(world: World) -> list[ActionItem]:
    return await world.read_db(lambda tx: list(tx.exec(select(ActionItem).order_by(ActionItem.number)).unique()))


async def test_visitors_get_the_due_day_in_the_groups_zone(site: Site) -> None:
    ana, _, luz = await create_members(site.world)
    await luz.send('/action add "Write it" due:2027-02-20')

    public = json.loads((await site.make_client().get("/api/v1/groups/tea/actions/A-1")).text)
    assert datetime.fromisoformat(public["due_at"]) == END_OF_DAY_FOR_GROUP
    assert "mandu" not in public["due_timezone"]
    member = await create_api_client(site, ana)
    assert (await member.get("actions/A-1"))["due_timezone"] == "Asia/Kathmandu"


async def test_erasure_moves_only_the_owners_due_days(world: World) -> None:
    ana, ben, luz = await create_members(world)
    await luz.send('/action add "Write it" due:2027-02-20')
    await ben.send('/action add "Read it" due:2027-02-20')
    await luz.send('/action note A-2 "I have sent it"', expect="any")
    await ana.send('/action add "Print it" who:@luz')
    await luz.send("/action edit A-3 due:2027-02-20")

    await luz.send("/privacy erase confirmed:yes")

    hers, his, given = await list_items(world)
    assert (hers.due_at, given.due_at) == (END_OF_DAY_FOR_GROUP, END_OF_DAY_FOR_GROUP)
    assert "Asia/Kathmandu" not in (hers.due_timezone, given.due_timezone)
    assert (his.due_at, his.due_timezone) == (END_OF_DAY_IN_KATHMANDU, "Asia/Kathmandu")


@pytest.mark.parametrize(("every", "time"), [("every friday", "23:59"), ("every friday 14:00", "08:15")])
async def test_series_continues_in_the_groups_zone_after_an_erasure(world: World, every: str, time: str) -> None:
    ana, _, luz = await create_members(world)
    await luz.send(f'/action add "Write it" every:"{every}"')
    await luz.send("/privacy erase confirmed:yes")
    await ana.send("/action done A-1")

    first, second = await list_items(world)
    assert [f"{item.due_at:%a %H:%M}" for item in (first, second)] == [f"Fri {time}"] * 2
    assert (second.due_at - first.due_at).days == 7
    assert second.series.follows_timezone
