"""A live card is fetched without its page, and only when it has changed."""

import pytest

from tests.support.harness import Actor
from tests.support.scenarios.web_members import add_web_member, create_web_group, open_emailed_poll
from tests.support.web.site import Site, WebClient


async def assert_card_follows(client: WebClient, url: str, card_id: str, actor: Actor, line: str) -> None:
    """Assert that a card comes alone, and that it is sent again only after the actor's command."""
    assert (await client.get(url)).dom.select(f"#{card_id}[data-live]")
    card = await client.get(f"{url}?card={card_id}")
    assert card.dom.select(f"#{card_id}[data-live]")
    assert not card.dom.select("h1")
    assert card.headers["Cache-Control"] == "no-store"
    condition = {"If-None-Match": card.headers["ETag"]}
    await actor.world.advance(seconds=5)
    assert (await client.get(card.url, **condition)).status == 304
    await actor.send(line)
    assert (await client.get(card.url, **condition)).status == 200


@pytest.mark.parametrize(
    ("card_id", "options"),
    [("turnout", "binding:yes"), ("totals", "votes:live binding:no quorum:2"), ("options", ""), ("voters", "")],
)
async def test_poll_card_follows_the_votes(site: Site, chair: WebClient, card_id: str, options: str) -> None:
    ana, ben = site.world.get_actors("ana", "ben")
    await ana.send(f'/poll open "Tea?" options:"Green, Black" {options}')
    await ana.send("/vote P-1 Green")
    await assert_card_follows(chair, "/harmattan/P-1", card_id, ben, "/vote P-1 Green")


async def test_card_needs_the_same_access_as_its_page(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    link = await open_emailed_poll(site)
    visitor = site.make_client()
    assert not (await visitor.get("/harmattan/P-1?card=totals")).dom.select("h1")
    assert (await visitor.get("/harmattan/P-1")).dom.select("h1"), "the public cache keeps them apart"
    await ana.send("/group settings public:no")
    assert (await visitor.get("/harmattan/P-1?card=turnout")).status == 404
    await assert_card_follows(visitor, link, "turnout", ana, "/vote P-1 yes")


async def test_meeting_card_is_unchanged_although_its_form_token_is_new(site: Site, chair: WebClient) -> None:
    ana, ben = site.world.get_actors("ana", "ben")
    await ana.send('/meet "in 1 hour" about:"Q&A"')
    await site.world.advance(hours=1)
    await assert_card_follows(chair, "/harmattan/M-1", "meeting", ben, "/meeting speak")
    assert "Q&A. Meeting M-1" in (await chair.get("/harmattan/M-1")).visible_text
