"""One search through a group's records, on its page and in chat."""

import json

import pytest

from adapters.common.links.claims import PageClaims
from commands.community.search.selectors.matching import EXCERPT_LENGTH, make_excerpt, mark_matches, parse_words
from tests.support.harness import World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site


async def search_as_visitor(site: Site, words: str) -> list[str]:
    results = json.loads((await site.make_client().get(f"/tea/search.json?q={words}")).text)["results"]
    assert sum(results["counts"].values()) == len(results["items"])
    return [result["id"] for result in results["items"]]


async def test_page_lists_titles_first_and_links_to_comments(site: Site) -> None:
    members = ana, ben, *_ = await create_group(site.world)
    await publish_group(ana)
    await ana.send('/poll open "Fund community networks?" closes:"in 2 days"')
    for member in members:
        await member.send("/vote P-1 yes")
    await site.world.advance(days=3)
    await ana.send('/poll open "Share towers?"')
    await ben.send('/object P-2 "It leaves out <b>**community**</b> networks"')
    await site.world.advance(hours=1)
    await ana.send('/poll open "Both?" text:"Community halls\nMesh networks"')
    await ana.send('/action add "Thank the community"')

    assert await search_as_visitor(site, "networks+COMMUNITY") == ["D-1", "P-3", "P-2"]
    page = await site.make_client().get("/tea/search?q=community&kind=poll")
    assert "All 4 Polls 2 Decisions 1 Action items 1" in page.visible_text
    match = page.dom.get("a.match[href='/tea/O-1']")
    assert match.text.startswith("Objection by ben")
    assert "<b>" in match.text
    assert match.select("mark", text="community")
    assert "Thank" not in page.text


async def test_visitors_find_only_what_is_public(site: Site) -> None:
    ana, ben, *_ = await create_group(site.world)
    await ana.send('/poll open "Buy oolong?"')
    await ana.send('/action add "Taste oolong"')
    await site.world.advance(hours=1)
    await publish_group(ana)
    await ben.send('/comment P-1 "I like oolong"')
    await ana.send('/action add "Order it" who:@ben')
    await ben.send('/action note A-2 "Sold out of oolong"')

    assert await search_as_visitor(site, "oolong") == []
    assert await search_as_visitor(site, "order") == ["A-2"]
    assert "Note by ben" in (await ana.send("/search oolong")).text


async def test_private_draft_stays_private_when_its_vote_starts_later(site: Site) -> None:
    members = ana, ben, *_ = await create_group(site.world)
    await ana.send('/poll open "Buy oolong?" draft:yes')
    await ben.send('/comment P-1 "I like oolong"')
    await site.world.advance(hours=1)
    await publish_group(ana)
    await ana.send("/poll start P-1")
    for member in members:
        await member.send("/vote P-1 yes")
    await site.world.advance(days=14)

    assert await search_as_visitor(site, "oolong") == []
    for path in ("", "/polls", "/P-1", "/decisions", "/D-1", ".json", ".atom", ".ics"):
        assert "oolong" not in (await site.make_client().get(f"/tea{path}")).text, path


async def test_stranger_cannot_reach_a_private_group_by_its_address(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/poll open "Buy oolong?"')
    await publish_group(ana)
    await ana.send("/group settings public:no")
    zoe = await sign_in_as(site, "zoe")
    # The 404 page has such a token if it shows a toast.
    token = site.platform.links.make_form_token(PageClaims("zoe", "tea"))
    for fields in (
        {"path": "search", "f-text": "buy"},
        {"path": "poll list"},
        {"path": "poll show", "f-poll": "P-1"},
        {"path": "member join", "f-stakeholder": "government"},
    ):
        page = await zoe.post("/do", {"once": token, **fields}, expect="any")
        assert page.status == 404
        assert "oolong" not in page.text
    for path in ("/tea/search?q=buy", "/ask/search?text=buy&group=Tea", "/ask/search?text=buy&group=%1F1"):
        assert "oolong" not in (await zoe.get(path)).text


async def test_applicant_cannot_search_a_private_group(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/poll open "Buy oolong?"')
    await publish_group(ana)
    zoe = await sign_in_as(site, "zoe")
    token = site.platform.links.make_form_token(PageClaims("zoe", "tea"))
    await zoe.post("/do", {"once": token, "path": "member join", "f-stakeholder": "government"})
    await ana.send("/group settings public:no")
    page = await zoe.post("/do", {"once": token, "path": "search", "f-text": "buy"}, expect="refusal")
    assert page.status == 403


@pytest.mark.postgres
async def test_removed_texts_are_not_found(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await publish_group(ana)
    await ana.send('/poll open "Tea?"')
    await ana.send('/action add "Order it" who:@ben')
    for writing, remover, removal in (
        ("/comment P-1", ana, '/comment hide O-1 "It is rude"'),
        ("/comment P-1", ben, "/comment delete O-2"),
        ("/comment P-1", ben, '/comment edit O-3 "Never mind"'),
        ("/action note A-1", ana, '/note hide A-1 1 "It is rude"'),
        ("/action note A-1", ben, "/note delete A-1 2"),
        ("/object P-1", ben, "/privacy erase confirmed:yes"),
    ):
        await ben.send(f'{writing} "It tastes of dishwater"')
        assert "It tastes of dishwater" in (await cleo.send("/search dishwater")).text
        await remover.send(removal)
        assert "Nothing matches" in (await cleo.send("/search dishwater")).text, removal


@pytest.mark.postgres
async def test_members_find_the_reasons_of_visible_votes(site: Site) -> None:
    ana, ben, *_ = await create_group(site.world)
    await publish_group(ana)
    await ana.send('/poll open "Tea?" votes:after closes:"in 2 days"')
    await ben.send('/vote P-1 yes reason:"I like oolong"')
    assert "Nothing matches" in (await ana.send("/search oolong")).text
    await site.world.advance(days=14)
    assert "Reason given by ben" in (await ana.send("/search oolong")).text
    assert await search_as_visitor(site, "oolong") == []

    await ana.send('/poll open "Both?" closes:"in 2 days"')
    await ben.send('/vote P-2 yes reason:"They suit oolong"')
    await site.world.advance(days=14)
    client = await sign_in_as(site, "ana")
    assert "/tea/P-2/votes" in (await client.get("/tea/search?q=suit")).dom.hrefs
    assert "They suit oolong" in (await client.get("/tea/P-2/votes")).visible_text

    await ana.send('/poll open "Milk?" method:consent binding:no votes:open')
    await ben.send('/vote P-3 object reason:"It spoils oolong"')
    assert "Reason given" not in (await client.get("/tea/search?q=spoils")).all_text
    await ben.send("/privacy erase confirmed:yes")
    assert "Nothing matches" in (await ana.send("/search oolong")).text


async def test_chat_shows_five_results_privately(world: World) -> None:
    ana, *_ = await create_group(world)
    for number in range(7):
        await ana.send(f'/action add "Wash cup {number}"')
    result = await ana.send("/search cup wash")
    assert result.text.count("Wash cup") == 5
    assert "There are 2 more results." in result.text
    assert not result.posts


@pytest.mark.parametrize(
    ("text", "words", "marked"),
    [
        ("Große Cafés", "“cafe grosse”", ["Große", "Café"]),
        ("Общие СЕТИ", "сети", ["СЕТИ"]),
        ("社区网络", "网络", ["网络"]),
        ("100% (a+)", "(a+)", ["(a+)"]),
    ],
)
def test_matches_are_marked_in_a_short_excerpt(text: str, words: str, marked: list[str]) -> None:
    excerpt = make_excerpt("before " * 100 + text + " after" * 100, parse_words(words))
    assert len(excerpt) <= EXCERPT_LENGTH + 1
    assert [span.text for span in mark_matches(excerpt, parse_words(words)) if span.is_match] == marked
