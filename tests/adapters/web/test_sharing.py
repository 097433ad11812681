"""The library, offers of help and dot voting, on the web and through the API."""

from tests.support.scenarios.groups import create_group
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site


async def test_member_shares_offers_and_votes_in_the_browser(site: Site) -> None:
    await create_web_group(site)
    ana, public = site.world.get_actor("ana"), site.make_client()
    amina = await add_web_member(site)
    assert "/library" not in (await amina.get("/harmattan")).text

    form = await amina.click("Add resource", await amina.get("/harmattan/library"))
    fields = {"f-term": "<b>Law</b>", "f-meaning": "Our draft", "f-link": 'https://example.org/"law'}
    await amina.click("Save", form, **fields)
    library = await amina.click("Library", await amina.get("/harmattan"))
    assert 'https://example.org/"law' in library.dom.hrefs
    assert "<b>Law" not in library.text
    assert "Our draft" not in (await public.get("/harmattan/library")).all_text

    await ana.send('/liaison offer "Translation into French"')
    await ana.send('/poll "Topic?" Access, Skills method:dots')
    assert "Help on offer" in (await amina.get("/harmattan/requests")).visible_text
    assert "Offered by a member of Harmattan" in (await public.get("/harmattan/Q-1")).visible_text
    await amina.click("Request this", await amina.get("/harmattan/Q-1"))
    assert "Translation into French" in (await ana.send("/action")).text

    ballot = await amina.get("/harmattan/P-1")
    assert "You have 5 dots to distribute" in ballot.visible_text
    refused = await amina.click("Submit vote", ballot, expect="refusal", **{"f-choice 1": "#1=4", "f-choice 2": "#2=2"})
    assert "You have 5 dots and used 6." in refused.visible_text
    await amina.click("Submit vote", await amina.get("/harmattan/P-1"), **{"f-choice 1": "#1=4"})
    await ana.send("/vote 2, 3")
    await site.world.advance(days=8)
    assert "Access 6, Skills 3." in (await amina.get("/harmattan/P-1")).visible_text


async def test_application_shares_offers_and_votes(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana)
    await client.post("glossary", {"term": "Law", "meaning": "A draft", "link": "https://example.org"})
    await client.post("glossary/edit", {"term": "Law", "meaning": "Final"})
    (resource,) = (await client.get("library"))["items"]
    assert (resource["description"], resource["link"]) == ("Final", "https://example.org")

    offer = await client.post("offers", {"text": "Translation"})
    assert (offer.status, offer["is_offer_of_help"]) == (201, True)

    await client.post("polls", {"question": "Topic?", "options": ["A", "B"], "method": "dots", "budget": 8})
    for second, status in ((2, 422), (1, 200)):
        ballot = {"type": "scores", "scores": {"#1": 7, "#2": second}}
        assert (
            await client.post("polls/P-1/votes", {"ballot": ballot}, expect="success" if status < 400 else "refusal")
        ).status == status
