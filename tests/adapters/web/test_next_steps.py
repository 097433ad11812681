"""What pages say needs a member: on the overview, after a vote, and after a submission that was not saved."""

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.web_members import add_web_member, create_web_group, open_emailed_poll
from tests.support.web.site import Site, fetch_page_as

pytestmark = pytest.mark.small


async def test_overview_lists_a_proposal_once_and_no_finished_task(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await publish_group(ana)
    await ana.send('/consensus "Meet monthly?"')
    await ben.send('/object P-1 "Too often"')
    await cleo.send('/object P-1 "Too rarely"')
    await ana.send('/action add "Book the room" @ben')
    await ben.send("/action done A-1")
    assert "Book the room" in (await ana.send("/inbox")).text

    page = await fetch_page_as(ana, "/tea")
    assert page.count("Meet monthly?") == 1
    assert "Too rarely" in page
    assert "Book the room" not in page
    assert "Book the room" in (await fetch_page_as(ana, "/inbox")).partition("For your information")[2]


async def test_inbox_and_digest_name_a_proposal_once_and_keep_each_request(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/consensus "Meet monthly?"')
    await ana.send('/poll "Rent the hall?" "in 4 days"')
    await ben.send('/object P-1 "Too often"')
    await cleo.send('/object P-1 "Too rarely"')

    for line in ("/inbox", "/digest"):
        text = (await ana.send(line)).text
        assert text.count("Meet monthly?") == 1
        assert "2 things need you" in text
        assert "Too rarely" in text
    page = await fetch_page_as(ana, "/inbox")
    assert page.count("Meet monthly?") == 1
    assert "Too rarely" in page

    await ana.send("/vote P-1 agree")
    assert (await ana.send("/digest")).text.count("Meet monthly?") == 1, "it is not listed again as blocked"


async def test_vote_leads_to_the_next_request_only_in_a_session(site: Site) -> None:
    await create_web_group(site)
    amina = await add_web_member(site)
    link = await open_emailed_poll(site)
    await open_emailed_poll(site, "Rent the hall?")

    assert "Next: Rent the hall?" in (await amina.click("Yes", await amina.get(link))).visible_text
    stranger = site.make_client()
    forwarded = await stranger.click("No", await stranger.get(link))
    assert forwarded.toast
    assert "Rent the hall?" not in forwarded.all_text

    assert (await amina.click("Yes", await amina.get("/harmattan/P-1"))).dom.get(".next")["href"] == "/harmattan/P-2"
    assert not (await amina.click("Yes", await amina.get("/harmattan/P-2"))).dom.select(".next")


async def test_submission_while_signed_out_says_that_nothing_was_saved(site: Site) -> None:
    await create_web_group(site)
    amina = await add_web_member(site)
    await open_emailed_poll(site)
    ballot = await amina.get("/harmattan/P-1")
    amina.http.cookie_jar.clear()

    page = await amina.click("Yes", ballot, expect="refusal")
    assert "Nothing was saved." in page.visible_text
    assert page.dom.select("[action='/in?next=/harmattan/P-1']")
