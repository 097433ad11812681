"""Pages explain unavailable actions, and forms leave out ineligible members."""

import pytest

from tests.support.scenarios.web_members import create_web_group
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient, WebPage
from tests.support.web.site_snapshot import cached_site_setup


@pytest.fixture
@cached_site_setup
async def ana(site: Site) -> WebClient:
    """The coordinator, who holds the running turn T-1, and to whose proposal P-1 Ben has objected."""
    chair = await create_web_group(site)
    await chair.send('/rotation create role:scribe every:"every monday" starts:today confirmed:yes')
    for member in site.world.get_actors("ben", "cleo", "dan", "eva"):
        await member.send("/join government")
    await site.world.advance(minutes=1)
    await chair.send("/charter propose consent")
    await chair.send('/poll open "Adopt the work plan?" method:consent')
    await site.world.get_actor("ben").send('/object P-1 "Three pilots are too many."')
    await chair.send('/action add "Book a room" who:@ben')
    await chair.send('/remind "Add your items" "every monday 10:00" to:group')
    return await sign_in_as(site, "ana")


def list_people(form: WebPage, field: str = "who") -> list[str]:
    return [value for value in form.dom.get(f"select#f-{field}").list_attributes("option", "value") if value]


async def test_menus_give_the_reason_of_a_refusal(site: Site, ana: WebClient) -> None:
    ben = await sign_in_as(site, "ben")
    for client, path, reason in (
        (ana, "P-1", "Only a neutral facilitator can overrule an objection."),
        (ben, "A-1", "can cancel this action item. You can reassign it instead."),
        (ben, "reminders", "Only the person who set this reminder or a coordinator can change it."),
    ):
        page = await client.get(f"/harmattan/{path}")
        assert reason in " ".join(page.dom.list_texts("button[aria-disabled=true]"))
    assert "Overrule" not in (await ben.get("/harmattan/P-1")).text


async def test_turn_is_offered_only_to_those_who_can_take_it(site: Site, ana: WebClient) -> None:
    chair, cleo, dan = site.world.get_actors("ana", "cleo", "dan")
    await cleo.send("/rotation optout R-1")
    await dan.send("/away until:2026-12-20")
    await chair.send("/member role @eva observer")
    page = await ana.get("/harmattan/T-1")
    assert list_people(await ana.click("Hand over turn", page)) == ["ben"]
    assignment = await ana.click("Assign turn", page)
    assert list_people(assignment) == ["ben", "cleo", "eva", "nobody"]
    assert list_people(assignment, "replaces") == ["ana"]
