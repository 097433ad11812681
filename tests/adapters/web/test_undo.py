"""**Undo** in the browser, where it can remove the page that it is pressed on, or follow the loss of that page."""

from tests.support.scenarios.web_members import create_web_group
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site


async def test_undo_follows_leaving_a_private_group(site: Site) -> None:
    await create_web_group(site, is_public=False)
    await site.world.get_actor("ben").send("/join government")
    ben = await sign_in_as(site, "ben")
    token = (await ben.get("/~1/members")).form_token
    page = await ben.post("/do", {"once": token, "path": "member leave", "f-confirmed": "yes"})

    page = await ben.click("Undo", page)

    assert "Undone" in page.visible_text
    assert "ben" in (await ben.get("/~1/members")).visible_text


async def test_undo_of_a_creation_leaves_its_page(site: Site) -> None:
    await create_web_group(site)
    ana = await sign_in_as(site, "ana")
    form = await ana.click("Action item", await ana.get("/harmattan"))
    page = await ana.click("Add action item", form, **{"f-text": "Buy tea"})

    page = await ana.click("Undo", page)

    assert "Undone" in page.visible_text
    assert "Page not found" not in page.visible_text
    assert "This was undone" in (await site.world.get_actor("ana").send("/action show A-1", expect="refusal")).text
