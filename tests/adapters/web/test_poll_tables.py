"""The CSV file of a poll whose answers are not totals of votes."""

from tests.support.harness import World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.web.site import fetch_response_as

SCHEDULING = '/poll "When?" method:availability options:"2027-05-03 10:00 | 2027-05-04 23:00"'


async def test_file_has_the_visible_answers(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await publish_group(ana)
    await ana.send(SCHEDULING)
    await ben.send('/vote P-1 "1=yes, 2=maybe"')
    _, *rows = (await fetch_response_as(ana, "/tea/P-1.csv")).text.splitlines()
    for row, ending in zip(rows, [",1,0,0,0", ",0,1,1,0"], strict=True):
        assert row.endswith(ending)
