"""An election in a group without a chat: by e-mail and on pages."""

from __future__ import annotations

from tests.adapters.web.site import Site, link_in
from tests.adapters.web.test_invitations import HLA, KAJA, begun, letters
from tests.stories.test_appointments import OPENSLIDES


async def test_people_move_in_stand_vote_and_read_the_result(site: Site) -> None:
    ana, world = await begun(site, ""), site.world
    await ana.says("/group set public:yes address:harmattan")
    preview = (await ana.says(f"/member import {OPENSLIDES}")).text
    assert "Kaja Petersen (coordinator, Pano)" in preview
    assert "The account of Old Account is deactivated." in preview
    await ana.presses("Send invitations")
    came = await letters(site, days=2)
    visitors = {address: site.visitor() for address in (KAJA, HLA)}
    for address, visitor in visitors.items():
        page = await visitor.reads(link_in(came[address]))
        print(page.said)
