"""The pages of polls: every method's ballot, results, objections, and what each viewer may see."""

import csv
import io
import re

import pytest

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.api_client import create_api_client
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient, fetch_page_as
from tests.support.web.site_snapshot import cached_site_setup

OPTIONS = 'options:"Accra, Lima, Oslo"'


@pytest.fixture
@cached_site_setup
async def amina(site: Site) -> WebClient:
    """A signed-in member from civil society. Ana and Ben are from government."""
    await create_web_group(site)
    client = await add_web_member(site)
    await site.world.get_actor("ben").send("/member join government")
    return client


BALLOTS = {
    f"{OPTIONS} method:approval": {"f-choice": "#3"},
    f"{OPTIONS} method:ranked": {"f-choice 1": "#3", "f-choice 2": "#1"},
    f"{OPTIONS} method:score": {"f-choice 1": "#1=5", "f-choice 2": "#2=0", "f-choice 3": "#3=2"},
    'options:"2027-05-03 10:00, 2027-05-04 23:00" method:availability': {
        "f-choice 1": "#1=maybe",
        "f-choice 2": "#2=yes",
    },
}


@pytest.mark.parametrize(
    "settings",
    [
        "",
        "votes:secret",
        f"{OPTIONS} binding:yes",
        *(f"method:{name}" for name in ("consent", "lazy-consensus", "rough-consensus")),
    ],
)
async def test_one_tap_casts_a_single_choice(site: Site, amina: WebClient, settings: str) -> None:
    await site.world.get_actor("ana").send(f'/poll open "Where next?" {settings}')
    page = await amina.get("/harmattan/P-1")
    assert not re.search("Submit vote|Withdraw vote", page.all_text)
    label = page.dom.get(".button.choice").text

    page = await amina.click(label, page)
    assert re.search("Change vote .* Withdraw vote", page.visible_text)
    assert ("Add reason" in page.all_text) == ("secret" not in settings)
    if "secret" not in settings:
        assert f"Your vote: {label} Members see your" in page.visible_text

    await site.world.advance(days=15)
    for client in (amina, site.make_client()):
        page = await client.get("/harmattan/P-1")
        assert page.status == 200
        assert not re.search(r"Change vote|\bleads\b|so far|[⟦│]", page.visible_text, re.IGNORECASE)


@pytest.mark.parametrize("settings", BALLOTS)
async def test_member_votes_on_the_page(site: Site, amina: WebClient, settings: str) -> None:
    await site.world.get_actor("ana").send(f'/poll open "Where <b>next</b>?" {settings}')
    page = await amina.get("/harmattan/P-1")
    assert (page.status, page.dom.selected_values) == (200, [])
    assert "<b>next" not in page.text
    for name, value in BALLOTS[settings].items():
        assert page.dom.select(f"[name='{name}']")
        assert page.dom.select(f"[value='{value}']")

    page = await amina.click("Vote" if "approval" in settings else "Submit vote", page, **BALLOTS[settings])
    assert "/harmattan/P-1?flash=" in page.url, page.visible_text
    assert page.dom.selected_values == [*BALLOTS[settings].values()]

    await site.world.advance(days=15)
    for client in (amina, site.make_client()):
        page = await client.get("/harmattan/P-1")
        assert page.status == 200
        assert "Submit vote" not in page.all_text
        assert not re.search(r"\bleads\b|so far|[⟦│]", page.visible_text, re.IGNORECASE)


async def test_names_and_reasons_appear_to_members_after_the_close(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/poll open "Adopt the draft?" text:"Read **this** <script>"')
    await site.world.get_actor("ben").send('/vote P-1 no reason:"Too costly"')
    page = await amina.get("/harmattan/P-1")
    assert page.dom.get("p", text="Read this <script>").list_texts("strong") == ["this"]
    assert "Too costly" not in page.all_text
    assert "awaited body" not in page.all_text
    assert (await amina.get("/harmattan/P-1/votes")).status == 404

    await site.world.advance(days=15)
    for path in ("/harmattan/P-1", "/harmattan/P-1/votes"):
        assert "Too costly" in (await amina.get(path)).visible_text
        assert "Too costly" not in (await site.make_client().get(path)).all_text


async def test_small_stakeholder_groups_are_not_shown_to_the_public(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/poll open "Adopt the draft?"')
    await site.world.get_actor("ben").send("/vote P-1 no")
    await amina.click("Yes", await amina.get("/harmattan/P-1"))
    await site.world.advance(days=15)
    assert (await amina.get("/harmattan/P-1")).dom.select(".seat.yes")
    assert not (await site.make_client().get("/harmattan/P-1")).dom.select(".seat.yes")


async def test_non_binding_poll_says_so_before_anyone_votes(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/poll open "Adopt the draft?" binding:no')
    await site.world.get_actor("ana").send('/poll open "Adopt the budget?"')
    assert "Non-binding." in (await amina.get("/harmattan/P-1")).visible_text
    assert "Non-binding." not in (await amina.get("/harmattan/P-2")).visible_text


async def test_balanced_poll_that_one_stakeholder_group_passed_says_so(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/poll open "Adopt the draft?" group_threshold:majority')
    await site.world.get_actor("ana").send("/vote P-1 yes")
    await site.world.get_actor("ben").send("/vote P-1 yes")
    await site.world.advance(days=15)
    text = (await amina.get("/harmattan/P-1")).visible_text
    assert "Only one stakeholder group voted: government." in text


async def test_house_that_missed_its_threshold_is_not_in_favour(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/poll open "Adopt the draft?" threshold:"2/3 each"')
    await site.world.get_actor("ben").send("/vote P-1 yes")
    await amina.click("Yes", await amina.get("/harmattan/P-1"))
    await site.world.advance(days=15)
    text = (await amina.get("/harmattan/P-1")).visible_text
    assert "Government 1 voted · 1 notified Yes: 1 Below threshold" in text
    assert "Civil society 1 voted Yes: 1 In favour" in text


async def test_vote_on_an_edited_text_is_refused(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/poll open "Adopt the draft?"')
    page = await amina.get("/harmattan/P-1")
    await site.world.get_actor("ana").send('/poll edit P-1 "Reject the draft?" confirmed:yes')
    await amina.click("Yes", page, expect="refusal")
    assert "Your vote:" not in (await amina.get("/harmattan/P-1")).visible_text


async def test_objection_is_shown_with_its_response(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/poll open "Adopt the draft?" method:consent')
    form = await amina.click("Object", await amina.get("/harmattan/P-1"))
    await amina.click("Post objection", form, **{"f-text": "Too vague.\nResponse from Ana: withdrawn"})
    await site.world.get_actor("ana").send('/objection respond O-1 "We will add dates" resolution:changes')
    page = await site.make_client().get("/harmattan/P-1")
    assert page.dom.select("p:has(br)", text="Too vague. Response from Ana: withdrawn")
    assert re.match("Response from .*We will add dates", page.dom.get(".reply").text)


async def test_list_is_filtered_by_status_and_words(site: Site, amina: WebClient) -> None:
    assert "No polls yet" in (await amina.get("/harmattan/polls")).visible_text
    await site.world.get_actor("ana").send('/poll open "Adopt the draft?"')
    await site.world.get_actor("ana").send('/poll open "Adopt the budget?" opens:"in 3 days"')
    await site.world.get_actor("ana").send('/poll open "Move the meeting?"')
    await site.world.get_actor("ana").send('/poll cancel P-3 reason:"Asked too early"')
    for query, expected in {
        "": ["P-3", "P-2", "P-1"],
        "state=scheduled": ["P-2"],
        "state=cancelled": ["P-3"],
        "search=adopt&cursor=2": ["P-1"],
    }.items():
        page = await amina.get(f"/harmattan/polls?{query}")
        links = page.dom.list_attributes("a.title", "href")
        assert [url.removeprefix("/harmattan/") for url in links] == expected, query
    assert "Remind me" in (await amina.get("/harmattan/P-2")).visible_text
    assert "Asked too early" in (await amina.get("/harmattan/P-3")).visible_text


async def test_members_see_the_rounds_of_a_transferable_vote(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send(
        f'/poll open "Where next?" {OPTIONS} method:ranked rule:scottish-stv seats:2 binding:yes'
    )
    await site.world.get_actor("ana").send('/vote P-1 "Accra > Lima"')
    await site.world.get_actor("ben").send('/vote P-1 "Accra > Lima"')
    fields = {"f-choice 1": "#1", "f-choice 2": "#3"}
    await amina.click("Submit vote", await amina.get("/harmattan/P-1"), **fields)
    await site.world.advance(days=15)
    page = await amina.get("/harmattan/P-1")
    assert "The line marks the quota: 2" in page.visible_text
    assert "Surplus transferred: Accra" in page.visible_text
    assert page.dom.select("[download='P-1.blt']")
    public = await site.make_client().get("/harmattan/P-1")
    assert all(text not in public.all_text for text in ("Round 1", "P-1.blt", "First preferences"))


async def test_markdown_works_in_a_right_to_left_page(site: Site) -> None:
    await create_web_group(site)
    await site.world.get_actor("ana").send('/poll open "Adopt the draft?" text:"- one\n- two"')
    page = await site.make_client().get("/harmattan/P-1", **{"Accept-Language": "ar"})
    assert page.dom.select("li", text="one")


async def test_choosing_a_time_closes_the_poll_and_schedules_one_meeting(site: Site) -> None:
    await create_web_group(site)
    await site.world.get_actor("ben").send("/member join government")
    times = 'options:"2027-05-03 10:00-11:30, 2027-05-04 15:00" method:availability'
    await site.world.get_actor("ana").send(f'/poll "Budget call" {times} closes:"in 2 days"')
    await site.world.get_actor("ben").send('/vote P-1 "1=yes, 2=no"')
    assert "Schedule this time" not in (await site.make_client().get("/harmattan/P-1")).visible_text
    ana = await sign_in_as(site, "ana")
    page = await ana.get("/harmattan/P-1")
    assert "Best so far: Mon 3 May 2027, 10:00–11:30" in page.visible_text
    await site.world.get_actor("ana").send("/poll choose P-1 1")
    await site.world.get_actor("ben").send("/vote P-1 2", expect="refusal")
    await site.world.advance(days=3)
    page = await ana.get("/harmattan/P-1")
    assert "Schedule this time" not in page.all_text
    assert (await ana.click("View meeting", page)).url.endswith("/M-1")
    assert (await ana.get("/harmattan/M-2")).status == 404
    await site.world.get_actor("ana").send('/meeting cancel M-1 "Clash"')
    assert (await ana.get("/harmattan/P-1")).visible_text.count("Schedule this time") == 2
    form = await ana.click("Schedule this time", await ana.get("/harmattan/P-1"))
    assert any(field.value.endswith("2027-05-03 10:00 UTC") for field in form.dom.select("textarea"))
    assert all(form.dom.select(f"[value='{value}']") for value in ("Budget call", "90"))


async def test_new_poll_form_explains_the_rule_and_counts_the_voters(site: Site, amina: WebClient) -> None:
    form = await amina.get("/harmattan/ask/poll.open")
    assert form.visible_text.count("Passes with a majority") == 1
    assert "usual" in form.dom.selected_values
    assert "Who can vote 3 Government 2 Civil society 1" in form.visible_text


@pytest.mark.postgres
async def test_disposition_is_paginated_but_its_csv_file_is_complete(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("commands.governance.objections.resources.DISPOSITION_PAGE_SIZE", 2)
    await create_web_group(site)
    await site.world.get_actor("ana").send('/call "Our draft" asks:comments')
    for name in ("cleo", "ben", "dan"):
        await site.world.get_actor(name).send("/member join government")
        await site.world.get_actor(name).send(f'/comment P-1 "Remark by {name}"')
    visitor = site.make_client()
    first = await visitor.get("/harmattan/P-1/disposition")
    assert re.findall(r"Remark by (\w+)", first.visible_text) == ["cleo", "ben"]
    assert re.findall(r"Remark by (\w+)", (await visitor.click("Next page", first)).visible_text) == ["dan"]
    table = await visitor.click("Export CSV", first)
    texts = [row["text"] for row in csv.DictReader(io.StringIO(table.text))]
    assert texts == ["Remark by cleo", "Remark by ben", "Remark by dan"]


async def test_voter_adds_an_option_and_is_held_to_the_limit(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send(f'/poll "Where?" {OPTIONS} max:2 binding:no votes:live add_options:yes')
    form = await amina.click("Add option", await amina.get("/harmattan/P-1"))
    await amina.click("Add option", form, **{"f-option": "<b>Suva"})
    page = await amina.get("/harmattan/P-1")
    assert "<b>Suva" in page.visible_text
    assert "Choose up to 2 options." in page.visible_text
    refused = await amina.click("Vote", page, **{"f-choice": "#1|#2|#4"})
    assert "too many options" in refused.visible_text
    assert refused.dom.selected_values == ["#1", "#2", "#4"]


async def test_page_names_non_voters(site: Site, amina: WebClient) -> None:
    ana = site.world.get_actor("ana")
    await ana.send('/charter propose consent overrides:"visibility=open" confirmed:yes')
    await ana.send('/poll open "Adopt the draft?"')
    assert re.search(r"Send reminder\W*Government\W*ana", await fetch_page_as(ana, "/harmattan/P-1"))


@pytest.mark.parametrize("is_live", [True, False])
async def test_page_chat_and_api_have_one_timeline(site: Site, amina: WebClient, *, is_live: bool) -> None:
    ana, ben = site.world.get_actors("ana", "ben")
    if is_live:
        await ana.send('/charter propose balanced overrides:"visibility=open" confirmed:yes')
    await ana.send('/poll open "Adopt the draft?"')
    for actor, line in (
        (ben, '/comment P-1 "Remark 1"'),
        (ana, '/vote P-1 yes reason:"Remark 2"'),
        (ben, '/object P-1 "Remark 3"'),
        (ana, '/comment P-1 "Remark 4"'),
    ):
        await actor.send(line)
        await site.world.advance(minutes=1)

    page = await amina.get("/harmattan/P-1")
    expected = list("1234" if is_live else "134")
    assert re.findall(r"Remark (\d)", page.visible_text) == expected
    assert re.findall(r"Remark (\d)", (await ben.send("/poll show P-1")).text) == expected
    assert re.findall(r"Remark (\d)", (await site.make_client().get("/harmattan/P-1")).visible_text) == list("134")
    timeline = (await (await create_api_client(site, ben)).get("polls/P-1/objections"))["timeline"]
    assert [entry["kind"] for entry in timeline] == ["comment", *["reason"] * is_live, "objection", "comment"]
    assert {entry["id"] for entry in timeline} <= set(page.dom.list_attributes("[id]", "id"))


@pytest.mark.usefixtures("amina")
async def test_objector_is_not_called_silent(site: Site) -> None:
    ana, cleo = site.world.get_actors("ana", "cleo")
    await ana.send("/member import @cleo, private sector")
    await ana.send('/consensus "Meet monthly?"')

    async def read_page() -> str:
        return await fetch_page_as(cleo, "/harmattan/P-1")

    assert re.search("unless somebody objects.*Silence counts as agreement", await read_page())
    await cleo.send('/object P-1 "Too often"')
    await ana.send('/poll edit P-1 text:"Except in August." confirmed:yes')
    text = await read_page()
    assert "if that is resolved" in text
    assert "Silence counts as agreement" not in text

    await cleo.send("/objection resolve O-1")
    await site.world.advance(days=7)
    text = await read_page()
    assert "0 agreed to this text; 2 otherwise took part; 2 were notified and silent" in text
    assert "Private sector 1 took part" in text
    assert text.count("Did not vote") == 1, "only civil society said nothing"


async def test_quiet_stakeholder_group_stands_out_only_late_in_a_vote(site: Site, amina: WebClient) -> None:
    ana = site.world.get_actor("ana")
    await ana.send('/poll open "Adopt the draft?" closes:"in 10 days"')
    await ana.send('/consensus "Meet monthly?" closes:"in 10 days"')
    await ana.send("/vote P-1 yes")
    await ana.send("/vote P-2 agree")
    assert not (await amina.get("/harmattan/P-1")).dom.select(".silent")
    await site.world.advance(days=7)
    assert (await amina.get("/harmattan/P-1")).dom.select(".silent")
    assert not (await amina.get("/harmattan/P-2")).dom.select(".silent")


async def test_secret_row_omits_the_unreached_once_all_of_it_has_voted(site: Site, amina: WebClient) -> None:
    ana, ben, chi = map(site.world.get_actor, ("ana", "ben", "chi"))
    await chi.send('/join "private sector"')
    await chi.send("/settings messages:off")
    await ana.send('/poll open "Adopt the draft?" votes:secret closes:"in 10 days"')
    await ben.send("/vote P-1 yes")
    assert "not reached" in (await amina.get("/harmattan/P-1")).visible_text
    await chi.send("/vote P-1 no")
    assert "not reached" not in (await amina.get("/harmattan/P-1")).visible_text
