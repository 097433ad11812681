"""Disclosures on web pages, in the API and in emails."""

from __future__ import annotations

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site, WebClient, get_email_text
from tests.support.web.site_snapshot import cached_site_setup

HOSTILE = "<script>alert(1)</script>"


@cached_site_setup
async def open_poll(site: Site) -> WebClient:
    """Have Ana ask all questions and propose P-1, and return the browser of the member Amina."""
    await create_web_group(site)
    amina = await add_web_member(site)
    ana = site.world.get_actor("ana")
    for line in (
        '/policy set ask:"impact, ai, jurisdiction, capacity, contact"',
        '/poll "Adopt the model law?" closes:"in 7 days"',
        '/disclose P-1 ai generated "First draft"',
    ):
        await ana.send(line)
    return amina


async def test_member_discloses_in_the_browser_and_the_public_sees_less(site: Site) -> None:
    amina, ana = await open_poll(site), site.world.get_actor("ana")
    for button, fields in (
        ("Add jurisdiction", {"f-jurisdiction": "Kenya", "f-answer": "conflicts", "f-note": HOSTILE}),
        ("Record contact", {"f-answer": "Acme, today, about fees"}),
        ("State capacity", {"f-answer": "instructed"}),
    ):
        form = await amina.click(button, await amina.get("/harmattan/P-1"))
        assert "Answer saved" in (await amina.click("Save", form, **fields)).visible_text, button
    for line in ("/disclose capacity personal", "/vote P-1 yes"):
        await ana.send(line)
    await amina.click("Yes", await amina.get("/harmattan/P-1"))
    await site.world.advance(days=8)

    page, public = await amina.get("/harmattan/D-1"), await site.make_client().get("/harmattan/D-1")
    for text in ("AI-generated", "Who is affected and not represented? Not stated", "Kenya", HOSTILE):
        assert (text in page.visible_text, text in public.visible_text) == (True, True), text
    for text in ("Amina", "Acme", "Under instruction", "Personal capacity"):
        assert (text in page.visible_text, text in public.text) == (True, False), text
    assert HOSTILE not in page.text
    public_json = (await site.make_client().get("/harmattan/D-1.json")).text
    assert [text for text in ("Kenya", "Amina", "Acme", "instructed") if text in public_json] == ["Kenya"]
    assert "Conflicts in 1 of 1 jurisdiction." in (await amina.get("/harmattan/decisions")).visible_text
    assert "Acme, today, about fees" in (await amina.get("/harmattan/members/2")).visible_text


async def test_form_at_its_own_address_remembers_the_question(site: Site) -> None:
    amina = await open_poll(site)
    form = await amina.get("/harmattan/ask/disclose?question=capacity")
    assert "Answer saved" in (await amina.click("Save", form, **{"f-answer": "personal"})).visible_text


async def test_refused_form_keeps_what_was_entered(site: Site) -> None:
    amina = await open_poll(site)
    form = await amina.click("Add jurisdiction", await amina.get("/harmattan/P-1"))
    form = await amina.click(
        "Save", form, **{"f-jurisdiction": "?", "f-answer": "conflicts", "f-note": "Article 4"}, expect="refusal"
    )
    assert "Name the jurisdiction" in form.visible_text
    assert "Article 4" in form.text
    fields = {"f-jurisdiction": "Kenya", "f-answer": "conflicts"}
    assert "Answer saved" in (await amina.click("Save", form, **fields)).visible_text


async def test_disclosures_are_made_and_read_through_the_api(site: Site) -> None:
    await open_poll(site)
    api, group = await create_api_client(site, site.world.get_actor("ana")), "/groups/harmattan"
    body = {"poll": "P-1", "question": "jurisdiction", "jurisdiction": "Kenya", "answer": "conflicts"}
    assert (await api.post(f"{group}/disclosures", body)).status == 204
    assert (await api.post(f"{group}/disclosures", body | {"answer": "maybe"}, expect="refusal")).status == 422
    (note,) = (await api.get(f"{group}/polls/P-1/disclosures"))["jurisdictions"]
    assert (note["jurisdiction"], note["choice"], note["author"]["name"]) == ("Kenya", "conflicts", "ana")
    assert (await api.get(f"{group}/polls/P-1"))["ai_use"] == "generated"


async def test_email_that_asks_for_a_vote_has_the_ai_label(site: Site) -> None:
    await open_poll(site)
    site.mail_server.take_emails()
    await site.world.advance(days=6, hours=23)
    texts = [*map(get_email_text, site.mail_server.take_emails())]
    assert any("Adopt the model law?" in text and "AI-generated." in text for text in texts)


async def test_email_with_the_result_has_the_ai_label(site: Site) -> None:
    await open_poll(site)
    await site.world.get_actor("ana").send("/vote P-1 yes")
    await site.world.advance(days=6, hours=23)
    site.mail_server.take_emails()
    await site.world.advance(days=3)
    texts = [*map(get_email_text, site.mail_server.take_emails())]
    assert any("1 to 0" in text and "AI-generated." in text for text in texts), texts


async def test_capacity_is_in_the_availability_grid_and_in_ballot_files(site: Site) -> None:
    amina, ana = await open_poll(site), site.world.get_actor("ana")
    for line in (
        "/disclose capacity instructed",
        '/poll "When?" "20 december 10:00", "21 december 10:00" method:availability closes:"in 3 days"',
        "/vote P-2 1",
        '/poll "Where?" Nairobi, Geneva, Lima method:ranked closes:"in 3 days"',
        "/vote P-3 Lima > Geneva",
    ):
        await ana.send(line)
    await site.world.advance(days=8)
    page = await amina.get("/harmattan/P-2")
    assert "Can attend 1 0 Stakeholder groups represented 1 of" in page.visible_text
    grid = page.text.partition('<table class="times">')[2]
    assert "Under instruction" in grid.partition("</table>")[0]
    assert "(ana [instructed]) 1 3 2" in (await ana.send("/poll P-3 section:file")).text
