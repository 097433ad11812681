"""The pages of a group that uses only the core."""

import re

import pytest

from tests.support.scenarios.web_members import create_web_group, join_by_email
from tests.support.web.site import Site


@pytest.mark.small
async def test_every_link_within_the_group_works(site: Site) -> None:
    await create_web_group(site)
    amina = site.make_client()
    await join_by_email(site, amina)
    ana = site.world.get_actor("ana")
    await ana.send('/poll open "Tea?" closes:"in 2 days"')
    await ana.send("/vote P-1 yes")
    await ana.send('/poll open "When?" options:"1 march 2027 9:00 | 2 march 2027 9:00" method:availability')
    await ana.send('/action add "Buy tea" due:friday')
    await ana.send('/rotation create facilitator "every week" confirmed:yes')
    await site.world.advance(days=3)
    paths = ["/harmattan"]
    for path in paths:
        page = await amina.get(path)
        # **New** offers a meeting while the module is off, and its page says how to switch that on.
        assert page.status == (409 if path == "/harmattan/ask/meeting.schedule" else 200), path
        # Reports link to every earlier period.
        links = {url for url in page.dom.hrefs if re.fullmatch(r"/harmattan[/.][A-Za-z][^?#]*", url)}
        paths += sorted(links - {*paths})
    assert {"/harmattan/P-2", "/harmattan/A-1", "/harmattan/settings/modules", "/harmattan.csv"} <= {*paths}
