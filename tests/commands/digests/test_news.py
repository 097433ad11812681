"""What counts as news, and so causes a digest."""

import pytest

from tests.commands.digests.test_digests import list_digests, local_to_utc, open_weekly_poll
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


async def test_items_without_a_date_cause_no_digest(world: World) -> None:
    ana, *_ = await create_group(world)
    for task in ("Update the website", "Buy cups"):
        await ana.send(f'/action "{task}" @ben')
    assert not list_digests(await world.advance(days=7))
    assert "2 action items have no date.\nOldest: Update the website (ben)" in (await ana.send("/digest show")).text


async def test_news_that_a_digest_reports_is_not_sent_again_after_the_weekend(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/digest schedule "every sunday 9:00"')
    await open_weekly_poll(ana, "Tea?", "5 december 12:00")
    await ana.send('/action add "Buy cups" who:@ben due:"20 december"')
    await world.advance_to(local_to_utc("UTC", 2026, 12, 5, 13, 0))
    await ben.send("/action done A-1")
    (digest,) = (await world.advance(days=1)).list_dms("ana")
    assert (digest.count("Tea?\nNo result"), digest.count("Buy cups")) == (1, 1)
    assert not (await world.advance(days=2)).list_dms("ana")


async def test_overdue_item_is_news_only_once(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Draft" @ana tomorrow')
    (digest,) = list_digests(await world.advance(days=21))
    assert digest.count("Draft") == 1
    assert "Overdue: Draft" in (await ana.send("/digest show")).text


@pytest.mark.parametrize(
    ("line", "news"),
    [
        ('/action note A-1 "Halfway."', "Halfway."),
        ("/action done A-1", "1 action item done"),
        ('/rotation create role:scribe every:"every thursday" pool:@ben', "Scribe: ben"),
    ],
)
async def test_one_piece_of_news_is_enough_for_a_digest(world: World, line: str, news: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Draft the survey" @ben "20 january"')
    assert not list_digests(await world.advance(days=7))

    await ana.send(line)

    assert [news in text for text in list_digests(await world.advance(days=7))] == [True]
