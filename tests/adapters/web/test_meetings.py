"""Chairing a meeting in a browser without JavaScript."""

from __future__ import annotations

from tests.support.scenarios.web_members import founded, joins
from tests.support.site import Page, Site


async def test_an_hour_takes_eight_presses_in_a_browser(site: Site) -> None:
    await founded(site)
    ana, amina = site.world.person("ana"), site.visitor()
    await joins(site, amina)
    await ana.says('/member role "Amina Diallo" facilitator')
    await ana.says('/meet "in 1 hour"')
    for agenda_item in ("The budget", "The garden"):
        await ana.says(f'/meeting topic "{agenda_item}"')
    await site.world.passes(hours=1)
    page, pressed = await amina.reads("/harmattan/M-1"), 0

    async def click(label: str, **fields: str) -> Page:
        nonlocal page, pressed
        pressed += 1
        page = await amina.presses(label, page, **fields)
        assert page.status == 200, page.said
        return page

    await ana.says("/meeting speak")
    for name in ("Mary", "Zoe"):
        await ana.says(f'/meeting speak "{name}"')
    for name in ("ana", "Mary ⟦guest⟧", "Zoe ⟦guest⟧"):
        assert f"{name} speaks." in (await click("Next speaker")).said
    assert "Zoe ⟦guest⟧ speaks." in (await amina.reads("/harmattan/M-1")).said, "also after a reload"
    await click("Decide")
    assert "Posted: We plant trees" in (await click("Post call", **{"f-text": "We plant trees"})).said
    await click("2. The garden")
    await click("3. Anything else")
    assert "The meeting is over." in (await click("End meeting")).said
    assert pressed == 8
    minutes = await site.visitor().reads("/harmattan/M-1")
    assert "Agreed: We plant trees." in minutes.said
    assert "P-1 Open: We plant trees" in (await amina.presses("We plant trees.", minutes)).text
