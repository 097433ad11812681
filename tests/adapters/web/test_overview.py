"""The checklist and the New menu of a group's overview."""

import pytest

from tests.support.scenarios.groups import FOUNDER_ONLY, create_group
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site


async def test_new_menu_begins_with_the_core_features(site: Site) -> None:
    await create_web_group(site)
    ana = await sign_in_as(site, "ana")
    links = (await ana.get("/harmattan")).dom.get("#new").hrefs
    commands = [url.removeprefix("/harmattan/ask/").partition("?")[0] for url in links]
    assert commands[:5] == ["poll.open", "poll.open", "decision.record", "poll.open", "poll.open"]
    assert commands[5:9] == ["poll.ask", "action.add", "reminder.add", "rotation.create"]
    assert not (await site.make_client().get("/harmattan")).dom.select("#new")


@pytest.mark.postgres
async def test_checklist_follows_the_group_until_it_is_complete(site: Site) -> None:
    (founder,) = await create_group(site.world, members=FOUNDER_ONLY)
    ana = await sign_in_as(site, "ana")
    page = await ana.get("/~1")
    assert "Welcome to Tea You are its coordinator, and will receive a digest on Mondays." in page.visible_text
    assert "1 of 4 done Choose decision rules Simple majority, with 4 stakeholder groups." in page.visible_text
    assert page.dom.list_texts("h2") == ["Get started"]

    hidden = await ana.click("Hide checklist", page)
    assert "Get started" not in hidden.all_text
    assert "Get started" in (await ana.click("Undo", hidden)).visible_text

    await founder.send("/digest schedule never")
    await founder.send("/member add @ben government")
    page = await ana.get("/~1")
    assert "2 of 4 done" in page.visible_text
    assert "Mondays" not in page.text
    ben = await sign_in_as(site, "ben")
    assert "Get started" not in (await ben.get("/~1")).all_text

    await founder.send('/poll "Green tea?"')
    page = await ana.get("/~1")
    assert "3 of 4 done" in page.visible_text
    assert "/P-1" in page.text

    await founder.send("/rotation create facilitator every:monday")
    assert "Get started" not in (await ana.get("/~1")).all_text


async def test_coordinator_reminds_an_assignee_from_the_overdue_card(site: Site) -> None:
    coordinator, *_ = await create_group(site.world)
    await coordinator.send('/action add "Book the hall" who:@ben due:tomorrow')
    await site.world.advance(days=3)
    bystander = await (await sign_in_as(site, "cleo")).get("/~1")
    assert not bystander.dom.select("button", text="Remind ben")

    ana = await sign_in_as(site, "ana")
    page = await ana.get("/~1")
    assert page.dom.select("#box-A-1"), "she can still tick it off"

    reminded = await ana.click("Remind ben", page)
    assert reminded.dom.select("#box-A-1")
    assert any("ana" in text and "Book the hall" in text for text in (await site.world.advance(days=1)).list_dms("ben"))
