"""The quick poll's page and form, joining an objection, whom to chase, and ticking off action items."""

import pytest
from playwright.async_api import expect

from storage.polls.polls import Poll
from tests.support.scenarios.email_group import submit_web_form
from tests.support.scenarios.groups import create_group
from tests.support.web.browser import Browser
from tests.support.web.journey import open_journey, with_and_without_scripts
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site

pytestmark = pytest.mark.small


async def test_quick_poll_has_only_its_rows(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/poll "Where?" Geneva, Nairobi binding:no')
    ben = await sign_in_as(site, "ben")

    text = (await ben.click("Nairobi", await ben.get("/~1/P-1"))).visible_text

    assert "Geneva 0 Nairobi 1 1 of 4 voted. Members see your vote. Non-binding. Who voted Nairobi ben" in text
    assert "Abstain" not in text
    assert "1 of 4 voted." in (await ben.get("/~1/P-1?card=options")).visible_text
    assert (await ben.get("/~1/P-1?card=voters")).dom.select("bdi", text="ben")


@pytest.mark.parametrize("votes", ["after", "secret"])
async def test_hidden_result_has_no_counts_or_names(site: Site, votes: str) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send(f'/poll "Where?" Geneva, Nairobi binding:no votes:{votes}')
    await ana.send("/vote P-1 Geneva")
    ben = await sign_in_as(site, "ben")

    page = await ben.get("/~1/P-1")

    assert "Geneva Nairobi 1 of 4 voted." in page.visible_text
    assert page.visible_text.count("Geneva") == 1
    assert not page.dom.select(".share")
    assert (await ben.get("/~1/P-1?card=voters")).status == 404


@pytest.mark.parametrize(
    ("method", "box", "is_binding"), [("choice", "", False), ("choice", "make_binding", True), ("vote", "", True)]
)
async def test_only_a_binding_result_has_a_quorum(site: Site, method: str, box: str, *, is_binding: bool) -> None:
    await create_group(site.world)
    ana = await sign_in_as(site, "ana")
    values = {"question": "Where?", "options": "Geneva\nLima", "method": method, "+make_binding": box}

    form = await submit_web_form(ana, "Preview", await ana.get("/~1/ask/poll.open?method=choice"), **values)
    await submit_web_form(ana, "Post poll", form, **values)

    assert bool(form.dom.select("#f-quorum")) is is_binding
    assert (await site.world.read_db(lambda tx: tx.get_one(Poll, 1))).is_binding is is_binding


async def test_joining_an_objection_asks_first_and_stands_above_the_response(site: Site) -> None:
    ana, ben, cleo, dan = await create_group(site.world)
    await ana.send('/consensus "Adopt the licence?"')
    await ben.send('/object P-1 "Too short."')
    await ana.send('/objection respond O-1 "We will say 90 days." changes')
    await cleo.send("/vote P-1 agree")
    client = await sign_in_as(site, "cleo")
    page = await client.get("/~1/P-1")
    for text in (page.visible_text, (await dan.send("/objection show O-1")).text):
        assert text.index("I also object") < text.index("90 days")
    assert "replaces your vote" not in (await dan.click("I also object", expect="prompt")).text

    question = await client.click("I also object", page, expect="any")

    assert "This replaces your vote, Agree" in question.visible_text
    assert "Also objecting: cleo" in (await client.click("I also object", question)).visible_text
    assert "Also objecting: cleo." in (await dan.send("/objection show O-1")).text


async def test_promised_edit_is_offered_until_it_is_made(site: Site) -> None:
    ana, ben, *_ = await create_group(site.world)
    await ana.send('/consensus "Adopt the licence?"')
    await ben.send('/object P-1 "Too short."')
    await ana.send('/objection respond O-1 "We will say 90 days." changes')
    client = await sign_in_as(site, "ana")
    assert "Edit proposal" in (await client.get("/~1/P-1")).visible_text
    assert "Edit proposal" not in (await ben.send("/objection show O-1")).text

    await ana.send('/poll edit P-1 text:"Reviews take 90 days." confirmed:yes')

    assert "Edit proposal" not in (await client.get("/~1/P-1")).visible_text


@pytest.mark.postgres
async def test_those_who_need_only_confirm_are_listed_apart(site: Site) -> None:
    ana, ben, *_ = await create_group(
        site.world, members={"ana": "government", "ben": "government", "cleo": "civil society"}
    )
    await ana.send('/poll "Adopt the licence?"')
    await ben.send("/vote P-1 yes")
    await ana.send('/poll edit P-1 text:"Reviews take 90 days." confirmed:yes')
    client = await sign_in_as(site, "ana")

    text = (await client.click("Send reminder", await client.get("/~1/P-1"))).visible_text

    assert "will be reminded" in text
    assert "2 have not responded Reminder requested" in text
    assert "Civil society cleo" in text
    assert "1 needs to confirm their vote Government ben" in text
    assert "yet to confirm: ben" in (await ana.send("/poll P-1")).text


async def test_form_has_no_field_that_skips_a_confirmation(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/poll "Adopt the licence?"')
    ben = await sign_in_as(site, "ben")

    form = await ben.get("/~1/ask/objection.raise?poll=P-1&confirmed=yes")

    assert form.dom.select("[name=f-text]")
    assert "skip the confirmation" not in form.visible_text


@with_and_without_scripts
async def test_ticked_item_stays_in_the_list(site: Site, browser: Browser, *, scripts: bool) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/action "Map the villages" @ben friday')
    await ana.send('/action "Book a room" @cleo friday')
    async with open_journey(browser, await sign_in_as(site, "ben"), "/~1/actions", scripts=scripts) as journey:
        await expect(journey.page.locator(".done-box")).to_have_count(1)
        await journey.press("Mark as done: Map the villages")
        await expect(journey.page.locator("#A-1")).to_contain_text("Marked as done by you")
        await journey.check_page()
        await journey.press("Undo")
        await expect(journey.page.get_by_label("Mark as done: Map the villages")).to_be_visible()


@pytest.mark.parametrize("path", ["/~1", "/~1/P-1"])
async def test_item_can_be_ticked_on_the_overview_and_on_its_poll(site: Site, browser: Browser, path: str) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/agreed "Rent the hall" present:all')
    await ana.send('/action add "Book it" @ben tomorrow poll:P-1')
    await site.world.advance(days=3)
    client = await sign_in_as(site, "ana")

    async with open_journey(browser, client, path, scripts=False) as journey:
        await journey.press("Mark as done: Book it")
        await expect(journey.page.locator("#toast")).to_contain_text("Undo")
    assert "Book it" not in (await ana.send("/action list")).text


async def test_only_coordinators_see_who_was_not_reached(site: Site) -> None:
    ana, ben, *_ = await create_group(site.world)
    await ana.send('/member import "Zawadi, government"')
    await ana.send("/member role @ben facilitator")
    await ben.send('/poll "Adopt the licence?"')

    for name, is_shown in (("ana", True), ("ben", False)):
        text = (await (await sign_in_as(site, name)).get("/~1/P-1")).visible_text
        assert "Zawadi" in text
        assert ("Zawadi Not reached" in text) is is_shown


async def test_edited_secret_ballot_counts_its_awaited_voters_without_names(site: Site) -> None:
    ana, ben, cleo, _ = await create_group(site.world)
    await ana.send('/poll "Adopt the licence?" votes:secret')
    await ben.send("/vote P-1 yes")
    await ana.send('/poll edit P-1 text:"Reviews take 90 days." confirmed:yes')
    await cleo.send("/vote P-1 yes", expect="refusal")
    await cleo.click("Yes")

    text = (await (await sign_in_as(site, "ana")).get("/~1/P-1")).visible_text

    assert "3 have not responded to the current text" in text
    assert "ben" not in text.split()


async def test_link_leads_past_an_objection_until_the_member_has_voted(site: Site) -> None:
    ana, ben, cleo, _ = await create_group(site.world)
    await ana.send('/consensus "Adopt the licence?" text:"Reviews take 30 days."')
    await ben.send('/object P-1 "Too short."')
    client = await sign_in_as(site, "cleo")
    page = await client.get("/~1/P-1")
    assert page.dom.select("a[href='#vote']", text="Go to vote")
    assert page.dom.select("#vote")

    await cleo.send("/vote P-1 agree")

    assert "Go to vote" not in (await client.get("/~1/P-1")).all_text


async def test_lists_say_that_a_record_is_disputed(site: Site) -> None:
    ana, ben, cleo, _ = await create_group(site.world)
    await ana.send('/agreed "Rent the hall" present:all')
    client = await sign_in_as(site, "cleo")
    assert "Disputed" not in (await client.get("/~1/decisions")).visible_text

    await ben.send('/object P-1 "We only asked for a price."')

    assert "Disputed" in (await client.get("/~1/decisions")).visible_text
    assert "A dispute is open." in (await cleo.send("/decision list")).text


async def test_deadline_form_states_the_current_deadline(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/poll "Adopt the licence?" friday')
    form = await (await sign_in_as(site, "ana")).get("/~1/ask/poll.extend?poll=P-1")
    assert "The current deadline is Fri" in form.visible_text


async def test_text_comes_between_the_blocked_line_and_the_objections(site: Site) -> None:
    ana, ben, *_ = await create_group(site.world)
    await ana.send('/consensus "Adopt the licence?" text:"Reviews take 30 days."')
    await ben.send('/object P-1 "Too short."')
    await ana.send('/objection respond O-1 "It is the law." unchanged')

    for name, anchor in (("cleo", "blocking"), ("ben", "O-1")):
        page = await (await sign_in_as(site, name)).get("/~1/P-1")
        link, objection = page.dom.get(f"a[href='#{anchor}']"), page.dom.get(f"#{anchor}")
        assert "Too short." in objection.text
        parts = [link.text, "Reviews take 30 days.", "Too short."]
        assert sorted(parts, key=page.visible_text.index) == parts
        assert page.visible_text.count("blocks this proposal") == 1


async def test_decisions_page_numbers_decisions_and_sets_open_records_apart(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await sign_in_as(site, "ana")
    assert "Record a decision" in (await client.get("/~1/decisions")).visible_text
    await ana.send('/agreed "Rent the hall" present:all')
    await site.world.advance(days=7)
    await ana.send('/agreed "Paint the hall" present:all')

    decisions = " ".join((await client.get("/~1/decisions")).visible_text.split())
    home = " ".join((await client.get("/~1")).visible_text.split())

    assert "Rent the hall D-1" in decisions
    assert "Can still be disputed Paint the hall" in decisions
    assert "Can still be disputed Paint the hall" in home
    assert "Open polls" not in home


async def test_toast_counts_the_pasted_action_items(site: Site) -> None:
    await create_group(site.world)
    client = await sign_in_as(site, "ana")
    form = await client.get("/~1/ask/action.import")
    preview = await client.click("Preview", form, **{"f-items": "Ben to book the hall\nCleo to buy tea"})

    assert (await client.click("Add all 2", preview)).toast == "2 action items added"


async def test_example_for_pasting_has_a_due_date_on_every_weekday(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    form = await (await sign_in_as(site, "ana")).get("/~1/ask/action.import")
    example = form.visible_text.partition("such as “")[2].partition("”")[0]

    for _day in range(7):
        assert " Dec" in (await ana.send(f"/action import {example}")).text
        await site.world.advance(days=1)
