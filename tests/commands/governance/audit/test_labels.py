"""The labels of entries whose kind several things share."""

from tests.support.harness import World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.web.site import fetch_page_as


async def test_record_and_its_dispute_are_not_called_a_poll_and_an_objection(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await publish_group(ana)
    await ana.send('/agreed "Rent the hall" present:all')
    await ben.send('/object P-1 "We only asked for a price"')
    for log in ((await ana.send("/audit show")).text, await fetch_page_as(ana, "/tea/audit")):
        assert "Agreement recorded" in log
        assert "Record disputed" in log


async def test_edit_of_a_draft_keeps_its_label_once_voting_starts(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll draft "Rent the hall?"')
    await ana.send('/poll edit P-1 question:"Buy a tent?"')
    await ana.send("/poll start P-1 closes:friday")
    assert "Draft edited" in (await ana.send("/audit show")).text
