"""A liaison request that passes between a parent group, its subgroup and an email-only group."""

import re
from email.message import EmailMessage

from tests.support.scenarios.liaisons import LIAISON_REQUEST_LINE, TEAM, approve_subgroup
from tests.support.scenarios.web_group_creation import KAJA, submit_start_form
from tests.support.web.site import Site, WebPage, get_email_link, get_email_text


def find_email_to_kaja(site: Site, text: str) -> EmailMessage:
    letters = [email for email in site.mail_server.take_emails() if KAJA in str(email["To"])]
    matches = [email for email in letters if text in " ".join(get_email_text(email).split())]
    assert matches, [get_email_text(email) for email in letters]
    return matches[-1]


def extract_history(page: WebPage) -> str:
    """Return a page's account of the request, without the group-specific id."""
    match = re.search(r"Propose rules for closed names Response accepted\..*accepted the response\.", page.visible_text)
    assert match, page.visible_text
    return match[0]


async def test_referred_request_has_same_history_in_all_three_groups(site: Site) -> None:
    world, kaja, anybody = site.world, site.make_client(), site.make_client()
    ana, _, dan, _ = await approve_subgroup(world)
    await ana.send(f"/member import Kaja Petersen <{KAJA}>")
    await ana.click("Send invitations")
    await world.advance(minutes=1)
    await kaja.click("Accept invitation", await kaja.get(get_email_link(find_email_to_kaja(site, "Council"))))
    assert "Welcome to Advisers" in await submit_start_form(site, kaja, **{"f-name": "Advisers", "f-rules": "consent"})
    application = await kaja.click(
        "Send request", await kaja.get("/advisers/ask/subgroup.apply"), **{"f-parent": "Council"}
    )
    assert "can see your group’s name" in application.visible_text
    await ana.send("/subgroup approve Advisers")
    await ana.send("/group settings public:yes")
    await dan.send("/group settings public:yes", TEAM)
    form = await kaja.get("/advisers/ask/group.settings?public=yes")
    await kaja.click("Make group public", form, **{"f-address": "advisers"})
    await world.advance(days=2, hours=1)

    await ana.send(LIAISON_REQUEST_LINE)
    await dan.send('/liaison refer Q-1 Advisers note:"You know the law"', TEAM)
    await world.advance(days=4)
    email = find_email_to_kaja(site, "Liaison request from Council")
    assert "Drafting team referred the request to Advisers." in " ".join(get_email_text(email).split())
    home = await kaja.get("/advisers")
    (item,) = home.dom.select(".inbox > li:has(a.title[href='/advisers/Q-1'])")
    assert "Read and respond" in item.text
    form = await kaja.click("Respond", await kaja.get(get_email_link(email)))
    await kaja.click("Send response", form, **{"f-text": "We have rules"})
    await ana.send('/liaison dispute Q-1 "Which rules?"')
    await world.advance(days=2)
    form = await kaja.click("Respond", await kaja.get(get_email_link(find_email_to_kaja(site, "Which rules?"))))
    assert "Response sent" in (await kaja.click("Send response", form, **{"f-text": "Only for a year"})).visible_text
    await ana.send("/liaison accept Q-1")
    await world.advance(days=4)
    assert find_email_to_kaja(site, "Advisers responded. Only for a year"), "she is a member of the Council, too"

    addresses = ("council", "drafting-team", "advisers")
    (history,) = {extract_history(await anybody.get(f"/{address}/Q-1")) for address in addresses}
    for expected in (
        "From: Council. To: Advisers.",
        "Advisers responded. We have rules",
        "Only for a year",
    ):
        assert expected in history
    page = await anybody.get("/council/Q-1")
    assert page.dom.get("title").text.startswith("Q-1 Response accepted: ")
    assert "Liaison request Q-1," in page.visible_text
    council, team, _ = [await anybody.get(f"/{address}") for address in addresses]
    assert "/drafting-team" in council.dom.hrefs
    assert "/council" in team.dom.hrefs
    assert "Drafting team is a subgroup of Council. The mandate runs until" in team.visible_text
    over = await anybody.click("Closed requests", await anybody.get(f"{team.url}/requests"))
    assert "Response accepted. From: Council. To: Advisers." in over.visible_text
