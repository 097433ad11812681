"""A liaison request that passes between a parent group, its subgroup and an email-only group."""

from __future__ import annotations

import re
from email.message import EmailMessage

from tests.support.scenarios.liaisons import ASK, TEAM, does, family
from tests.support.scenarios.web_group_creation import KAJA, starts
from tests.support.site import Page, Site, link_in, text_of


def to_kaja(site: Site, words: str) -> EmailMessage:
    letters = [email for email in site.letters.take() if KAJA in str(email["To"])]
    matches = [email for email in letters if words in " ".join(text_of(email).split())]
    assert matches, [text_of(email) for email in letters]
    return matches[-1]


def story(page: Page) -> str:
    """Return a page's account of the request, without the group-specific id."""
    match = re.search(
        r"Propose rules for closed names (?:✓ )?Answer accepted\..*accepted the answer\.", page.said
    )
    assert match, page.said
    return match[0]


async def test_all_three_pages_tell_the_same(site: Site) -> None:
    world, kaja, anybody = site.world, site.visitor(), site.visitor()
    ana, _, dan, _ = await family(world)
    await does(ana, f"/member import Kaja Petersen <{KAJA}>")
    await ana.presses("Send invitations")
    await world.passes(minutes=1)
    await kaja.presses("That is wrong", await kaja.reads(link_in(to_kaja(site, "Council"))))
    assert "Advisers is ready." in await starts(site, kaja, **{"f-name": "Advisers", "f-rules": "consent"})
    application = await kaja.presses(
        "Send request", await kaja.reads("/advisers/ask/family.join"), **{"f-larger": "Council"}
    )
    assert "Advisers asks to become part of Council." in application.said
    await does(ana, "/family agree Advisers")
    await does(ana, "/group set public:yes")
    await does(dan, "/group set public:yes", TEAM)
    form = await kaja.reads("/advisers/ask/group.set?public=yes")
    await kaja.presses("Make it public", form, **{"f-address": "advisers"})
    await world.passes(days=2, hours=1)

    await does(ana, ASK)
    await does(dan, '/request pass Q-1 Advisers note:"You know the law"', TEAM)
    await world.passes(days=4)
    email = to_kaja(site, "Council asks: Propose rules for closed names")
    assert "Drafting team passed it on. To: Advisers. You know the law" in " ".join(text_of(email).split())
    home = await kaja.reads("/advisers")
    assert home.text.count('href="/advisers/Q-1"') == 1, "what waits has its link, and is not listed again"
    assert home.text.index('href="/advisers/Q-1"') < home.text.index("Ask members")
    posted = await kaja.presses("Ask members", await kaja.reads(link_in(email)))
    assert "The result goes back by itself" in posted.said
    await kaja.presses("Agree", await kaja.reads("/advisers/P-1"))
    await world.passes(days=8)
    await does(ana, '/request dispute Q-1 "Which rules?"')
    await world.passes(days=2)
    form = await kaja.presses("Answer", await kaja.reads(link_in(to_kaja(site, "Which rules?"))))
    assert "Answer sent" in (await kaja.presses("Send answer", form, **{"f-text": "Only for a year"})).said
    await does(ana, "/request accept Q-1")
    await world.passes(days=4)
    assert to_kaja(site, "Advisers answered. Only for a year"), "she is a member of the Council, too"

    addresses = ("council", "drafting-team", "advisers")
    (history,) = {story(await anybody.reads(f"/{address}/Q-1")) for address in addresses}
    for expected in (
        "From: Council. To: Advisers.",
        "Advisers answered by a call. Passed.",
        "Only for a year",
    ):
        assert expected in history
    page = await anybody.reads("/council/Q-1")
    assert "<title>Q-1 Answer accepted: " in page.text
    assert "Request Q-1 of" in page.said
    council, team, _ = [await anybody.reads(f"/{address}") for address in addresses]
    assert '<a href="/drafting-team">' in council.text
    assert '<a href="/council">' in team.text
    assert "Drafting team is part of Council. Mandate until" in team.said
    over = await anybody.presses("Requests that are over", await anybody.presses("All requests", team))
    assert "Answer accepted. From: Council. To: Advisers." in over.said
