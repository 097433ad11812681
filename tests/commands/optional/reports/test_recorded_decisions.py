"""Recorded decisions in reports."""

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.web.site import fetch_page_as


@pytest.mark.postgres
async def test_record_is_not_called_a_poll(world: World) -> None:
    ana, *_ = await create_group(world)
    await publish_group(ana)
    await ana.send('/agreed "Meet monthly" present:@ana,@ben,@cleo,@dan')
    await ana.send('/poll extend P-1 "in 12 days" reason:Holidays')
    await world.advance(days=13)
    report = (await ana.send("/report 2026")).text
    assert "1 change to a recorded decision" in report
    assert "poll" not in report.lower()
    page = await fetch_page_as(ana, "/tea/2026")
    assert "Deadline for disputes changed" in page
    assert "0 polls closed" in page
