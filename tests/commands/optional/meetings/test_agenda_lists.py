"""A series remembers its agenda. It is Tuesday 1 December 2026, M-1 is on Thursday and M-2 on Friday."""

import re
from datetime import datetime

import pytest

from adapters.web.services.pages import PublicPages
from bot.errors import ErrorCode
from bot.rendering.formatter import format_plain_text
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.web.site import fetch_public_page


@pytest.fixture
async def ana(world: World) -> Actor:
    ana, *_ = await create_group(world)
    await ana.send('/meet "Main call" "every thursday 14:00"')
    await ana.send('/meet "Editors" "every friday 10:00"')
    return ana


@pytest.fixture
def ben(world: World, ana: Actor) -> Actor:
    return world.get_actor("ben")


async def list_titles(actor: Actor, meeting: str) -> list[str]:
    """List what members have written on an agenda."""
    return re.findall(r"^\d+\. (.+?)\. Added by", (await actor.send(f"/agenda show {meeting}")).text, re.MULTILINE)


async def go_to(world: World, time: str) -> None:
    await world.advance_to(datetime.fromisoformat(f"{time}Z"))


@pytest.mark.slow
@pytest.mark.postgres
async def test_two_series_for_two_months_with_nothing_typed_twice(world: World, ana: Actor, ben: Actor) -> None:
    async def hold(day: str, hour: int, *expected: str) -> None:
        await go_to(world, f"{day}T{hour}:05")
        await ana.send("/meeting adjourn")
        assert await list_titles(ben, f"meeting:{day}") == [*expected], day

    usual = "Apologies", "Liaison reports"
    await ana.send('/agenda add M-1 "Apologies | Liaison reports" standing:yes')
    await ana.send('/agenda add M-2 "Open drafts" standing:yes')
    await ben.send('/agenda add M-1 "Budget"')
    await ben.send('/agenda add M-2 "Glossary"')

    await go_to(world, "2026-12-03T14:02")
    assert "put off to Main call on Thu 10 Dec" in (await ana.send("/agenda put off Budget")).text
    await hold("2026-12-03", 14, *usual, "Budget")
    assert re.search(r"3\. Budget.*\nThis item was put off\.", (await ben.send("/minutes")).text)

    cancelled = await ana.send('/meeting cancel M-2 "No quorum" series:no')
    assert "1 agenda item moves to Editors on Fri 11 Dec." in cancelled.text
    assert "put off to Main call on Thu 17 Dec" in (await ana.send("/agenda postpone M-3 Budget")).text
    await hold("2026-12-10", 14, *usual)
    await hold("2026-12-11", 10, "Open drafts", "Glossary")

    await ana.send('/meeting series M-5 every:"every wednesday 14:00"')
    await hold("2026-12-16", 14, *usual, "Budget")
    await hold("2026-12-18", 10, "Open drafts")
    for wednesday, friday in (
        ("2026-12-23", "2026-12-25"),
        ("2026-12-30", "2027-01-01"),
        *((f"2027-01-{day:02}", f"2027-01-{day + 2:02}") for day in (6, 13, 20, 27)),
    ):
        await hold(wednesday, 14, *usual)
        await hold(friday, 10, "Open drafts")
    await assert_verified(world)


async def test_standing_items_come_first_and_the_card_shows_the_others(world: World, ana: Actor, ben: Actor) -> None:
    await ben.send("/agenda add M-1 Budget | Apologies")
    await ana.send('/agenda add M-1 "apologies | Reports" standing:yes')
    assert await list_titles(ben, "M-1") == ["apologies", "Reports", "Budget"]
    assert await list_titles(ben, "M-2") == []
    for line in ('/agenda add M-1 "Reports"', '/agenda add M-1 "Reports" standing:yes'):
        assert "already on the agenda" in (await ben.send(line, expect="refusal")).text

    await ana.send("/agenda edit M-1 Budget position:1", expect="any")
    assert "This and all later ones" in (await ana.send("/agenda edit M-1 Reports position:1")).text
    assert await list_titles(ben, "M-1") == ["Reports", "apologies", "Budget"]
    await world.advance(minutes=1)
    (card,) = (row.text for row in world.simulation.recorder.messages.values() if row.text.startswith("M-1"))
    assert "2 standing items\n3. Budget" in card
    assert "Reports" not in card


async def test_form_ticks_and_unticks_every_time(world: World, ana: Actor) -> None:
    await ana.submit_form(
        await ana.open_form("/agenda add meeting:M-1"), **{"text": "Reports", "+standing": "standing"}
    )
    await ana.send('/meeting date "10 dec"')
    assert await list_titles(ana, "M-3") == ["Reports"]
    form = await ana.open_form("/agenda edit M-1 1")
    assert form.get_value("+standing") == "standing"
    await ana.submit_form(form, **{"+standing": ""})
    assert (await list_titles(ana, "M-1"), await list_titles(ana, "M-3")) == (["Reports"], [])

    await ana.send('/meet "Retreat" "20 dec 10:00"')
    await ana.send("/agenda show M-4")
    await ana.click("Add agenda item", expect="prompt")
    assert [field.name for field in world.last_response.fields] == ["text", "minutes"]
    assert "does not repeat" in (await ana.send('/agenda add M-4 "Tea" standing:yes', expect="refusal")).text


async def test_changing_the_next_agenda_leaves_the_last_one_alone(world: World, ana: Actor) -> None:
    await ana.send('/agenda add M-1 "Apologies" standing:yes')
    await ana.send("/agenda add M-1 Budget | Venue | Survey")
    await go_to(world, "2026-12-03T14:05")
    await ana.send("/agenda next item:Budget")
    await ana.send("/meeting adjourn")
    assert await list_titles(ana, "M-3") == ["Apologies", "Venue", "Survey"]

    await ana.send("/agenda remove M-3 Venue")
    await ana.send("/agenda remove M-3 Apologies")
    await ana.send('/agenda edit M-3 Survey text:"Results"')

    assert await list_titles(ana, "M-3") == ["Results"]
    assert await list_titles(ana, "M-1") == ["Apologies", "Budget", "Venue", "Survey"]


async def test_putting_off_during_a_call_keeps_the_numbers_and_skips_the_item(world: World, ana: Actor) -> None:
    await ana.send('/agenda add M-1 "Apologies" standing:yes')
    await ana.send("/agenda add M-1 Budget | Venue")
    await go_to(world, "2026-12-03T14:05")
    await ana.send("/agenda postpone Budget")
    await ana.click("Undo")
    assert await list_titles(ana, "M-3") == ["Apologies"]
    for title in ("Apologies", "Budget"):
        assert "Thu 10 Dec" in (await ana.send(f"/agenda postpone {title}")).text
    await ana.send("/agenda postpone Budget", expect="refusal")
    assert (await ana.send("/agenda next")).text.startswith("3. Venue")
    await ana.send("/meeting adjourn")
    assert await list_titles(ana, "M-3") == ["Apologies", "Budget"]
    assert "not reached" not in (await ana.send("/minutes")).text


async def test_item_is_put_off_to_a_later_date_before_or_after_its_call(world: World, ana: Actor, ben: Actor) -> None:
    await ana.send('/agenda add M-1 "Apologies" standing:yes')
    await ana.send("/agenda add M-1 Budget | Venue | Survey")
    assert (await ben.send("/agenda postpone M-1 Budget", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert "standing item" in (await ana.send("/agenda postpone M-1 Apologies", expect="refusal")).text
    assert "no later meeting" in (await ana.send('/agenda postpone M-1 Budget to:"16 dec"', expect="refusal")).text
    form = await ana.open_form("/agenda postpone M-1")
    item, date = map(form.find_field, ("item", "date"))
    assert "Thu 17 Dec" in (await ana.submit_form(form, item=item.choices[0].value, date=date.choices[1].value)).text

    await go_to(world, "2026-12-03T14:05")
    await ana.send("/agenda next")
    await ana.send("/meeting adjourn")
    assert await list_titles(ana, '"10 dec"') == ["Apologies", "Survey"]
    await ana.send("/agenda postpone M-1 Survey to 17 dec")
    assert await list_titles(ana, '"10 dec"') == ["Apologies"]
    assert await list_titles(ana, '"17 dec"') == ["Apologies", "Budget", "Survey"]
    assert "Survey. Added by ana ⟦put off from Thu 3 Dec⟧" in (await ana.send('/agenda show "17 dec"')).text


@pytest.mark.parametrize(
    ("away", "back"),
    [
        ('/meeting cancel M-1 "Clash" series:no', None),
        ('/meeting cancel M-1 "Clash" series:no', '/meeting series M-3 unskip:"3 dec"'),
        ('/meeting series M-1 skip:"3 dec"', '/meeting series M-3 unskip:"3 dec"'),
        ('/meeting series M-1 pause:"2 dec to 4 dec"', None),
    ],
)
async def test_call_that_returns_has_its_items_again(ana: Actor, away: str, back: str | None) -> None:
    await ana.send("/agenda add M-1 Budget | Venue")
    await ana.send(away)
    if back:
        assert (await list_titles(ana, "M-2"), await list_titles(ana, "M-3")) == ([], ["Budget", "Venue"])
    await (ana.send(back) if back else ana.click("Undo"))
    assert await list_titles(ana, "M-1") == ["Budget", "Venue"]
    assert "put off" not in (await ana.send("/agenda show M-1")).text.partition("[1]")[0]


async def test_items_of_a_cancelled_later_date_go_only_forwards(ana: Actor) -> None:
    await ana.send('/meeting date "17 dec"')
    await ana.send('/agenda add M-3 "Budget"')
    assert "moves to Main call on Thu 24 Dec." in (await ana.send('/meeting cancel M-3 "Holiday"')).text
    assert (await list_titles(ana, "M-1"), await list_titles(ana, '"24 dec"')) == ([], ["Budget"])


async def test_single_meeting_names_the_one_that_gets_its_items(ana: Actor) -> None:
    await ana.send('/meet "Workshop" "tomorrow 10:00"')
    await ana.send('/agenda add M-3 "Lighthouse"')
    assert "1 agenda item moves to Main call on Thu 3 Dec." in (await ana.send('/meeting cancel M-3 "No room"')).text
    assert (await list_titles(ana, "M-1"), await list_titles(ana, "M-2")) == (["Lighthouse"], [])
    await ana.send('/meet "Workshop" "20 dec 10:00"')
    assert (await list_titles(ana, "M-1"), await list_titles(ana, "M-4")) == ([], ["Lighthouse"])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("answer", "left"), [("Move to the next meeting", ["Apologies", "Budget"]), ("Remove them", [])]
)
async def test_ending_a_series_asks_about_its_list(world: World, ana: Actor, answer: str, left: list[str]) -> None:
    await ana.send('/agenda add M-1 "Apologies" standing:yes')
    await ana.send('/agenda add M-1 "Budget"')
    question = await ana.send('/meeting cancel M-1 "Work is done" series:yes', expect="prompt")
    assert "“Apologies” and “Budget”" in question.text
    assert "Main call is cancelled." in (await ana.click(answer)).text
    await ana.click("Undo")
    assert (await list_titles(ana, "M-1"), await list_titles(ana, "M-2")) == (["Apologies", "Budget"], [])

    await ana.send('/meeting cancel M-1 "Work is done" series:yes', expect="prompt")
    await ana.click(answer)
    assert "Work is done" in (await ana.send("/meeting show M-1")).text
    assert await list_titles(ana, "M-2") == left
    await world.advance(days=4)
    assert await list_titles(ana, '"11 dec"') == []


async def test_two_series_with_one_title_have_two_lists(world: World, ana: Actor) -> None:
    await ana.send('/meet "Main call" "every monday 21:00"')
    await ana.send('/agenda add M-1 "Apologies" standing:yes')
    await ana.send("/agenda add M-1 Budget | Venue")
    assert "Thu 10 Dec" in (await ana.send("/agenda postpone M-1 Venue")).text
    assert "Thu 10 Dec" in (await ana.send('/meeting cancel M-1 "Clash" series:no')).text
    assert await list_titles(ana, "M-3") == []
    assert await list_titles(ana, '"10 dec"') == ["Apologies", "Budget", "Venue"]


@pytest.mark.slow
async def test_series_that_replaces_another_can_take_its_list(world: World, ana: Actor) -> None:
    await ana.send('/meet "Main call" "every monday 21:00"')
    await ana.send('/agenda add M-1 "Apologies" standing:yes')
    await ana.send('/agenda add M-1 "Budget"')
    await ana.send('/meeting cancel M-1 "Too early" series:yes', expect="prompt")
    await ana.click("Move to the next meeting")
    assert await list_titles(ana, "M-3") == ["Apologies", "Budget"]
    await world.advance(days=7)
    assert await list_titles(ana, '"14 dec"') == ["Apologies"]


async def test_erasure_reaches_every_copy(world: World, ana: Actor, ben: Actor) -> None:
    await ben.send('/agenda add M-1 "My illness" standing:yes')
    await ben.send('/agenda add M-1 "My divorce"')
    await go_to(world, "2026-12-03T14:05")
    await ana.send("/agenda postpone 2")
    await ana.send("/meeting adjourn")
    await ben.send("/privacy erase", expect="any")
    await ben.click("Erase my data")
    for line in ("/agenda show M-1", "/agenda show M-3", "/minutes", "/search My"):
        assert not re.search("illness|divorce", (await ana.send(line)).text), line
    await assert_verified(world)


async def test_publishing_shows_the_standing_items(ana: Actor) -> None:
    await ana.send('/agenda add M-1 "Staff matters" standing:yes')
    assert "Staff matters" in (await ana.send("/group settings public:yes address:tea", expect="any")).text


@pytest.mark.slow
async def test_reminder_has_only_its_readers_tasks_and_asks_the_chair_for_topics(world: World, ana: Actor) -> None:
    await ana.send('/agenda add M-1 "Apologies" standing:yes')
    await ana.send('/action "Draft the licence" @ben')
    await ana.send('/action "Order tea" @cleo')
    assert "Open tasks. “Draft the licence” (ben) and “Order tea” (cleo)." in (await ana.send("/agenda")).text
    await world.advance(days=6)

    week = await world.advance(days=3)

    assert "1. Apologies\n2. Open tasks\nYour open tasks\n• Draft the licence" in "\n".join(week.list_dms("ben"))
    assert "Order tea" not in "\n".join(week.list_dms("ben"))
    assert "The agenda is empty, apart from its standing items." in "\n".join(week.list_dms("ana"))
    assert "Your open tasks" not in "\n".join([*week.list_dms("dan"), *week.channel_posts])


async def test_agenda_is_above_the_notes_of_the_write_up(world: World, ana: Actor) -> None:
    await ana.send("/agenda add M-1 Budget | Venue")
    await go_to(world, "2026-12-03T16:00")
    assert "1. Budget" in (await ana.send("/meeting show M-1")).text
    form = await ana.open_form("/minutes write M-1")
    assert format_plain_text(form.find_field("notes").preface, form.locale) == "Agenda: 1. Budget · 2. Venue"


@pytest.mark.postgres
async def test_search_finds_items_and_notes_as_the_reader_may_see_them(world: World, ana: Actor) -> None:
    await ana.send('/agenda add M-1 "Dismissal"')
    await publish_group(ana)
    await go_to(world, "2026-12-03T14:05")
    await ana.send("/agenda postpone M-1 Dismissal")
    await ana.send('/agenda add M-3 "Moorings"')
    await go_to(world, "2026-12-10T14:05")
    await ana.send('/minutes add M-3 "The jetty is rotten."')
    await ana.send('/minutes add M-3 "The harbourmaster drinks."')
    await ana.send("/minutes remove M-3 2")

    async def find(word: str) -> tuple[list[str], list[str]]:
        page = await fetch_public_page(PublicPages(world.app.engine, ""), f"/tea/search?q={word}")
        texts = (await ana.send(f"/search {word}")).text, page.text
        member, visitor = (sorted({*re.findall(r"\bM-\d\b", text)}) for text in texts)
        return member, visitor

    assert await find("jetty") == (["M-3"], [])
    await ana.send("/meeting adjourn")
    assert await find("jetty") == (["M-3"], ["M-3"])
    assert await find("moorings") == (["M-3"], ["M-3"])
    assert await find("dismissal") == (["M-1", "M-3"], [])
    assert await find("harbourmaster") == ([], [])


@pytest.mark.slow
@pytest.mark.parametrize("moves_on", [True, False])
@pytest.mark.parametrize("line", ['/minutes write M-1 notes:"We met" confirmed:yes', '/minutes add M-1 "We met"'])
async def test_notes_after_a_call_belong_to_no_item(world: World, ana: Actor, line: str, *, moves_on: bool) -> None:
    await ana.send('/agenda add M-1 "Approve the minutes" standing:yes')
    await ana.send('/agenda add M-1 "Budget"')
    await go_to(world, "2026-12-03T14:05")
    await ana.send('/minutes add M-1 "Said early"')
    if moves_on:
        await ana.send("/agenda next")
    await ana.send("/meeting adjourn")

    await ana.send(line)
    await ana.send('/minutes add M-1 "Too dear" item:2')
    await ana.send('/minutes add M-1 "Said early, and well" replaces:1')

    text = (await ana.send("/meeting show M-1 text")).text
    general, first, second = re.split(r"^[12]\. .*", text.partition("\nNotes\n")[2], flags=re.MULTILINE)
    assert "We met" in general
    assert "Said early, and well" in (first if moves_on else general)
    assert "Too dear" in second


@pytest.mark.slow
@pytest.mark.postgres
async def test_erased_items_leave_the_list(world: World, ana: Actor, ben: Actor) -> None:
    await ben.send('/agenda add M-1 "News" standing:yes')
    await ana.send('/agenda add M-1 "Apologies" standing:yes')
    await ben.send('/agenda add M-1 "Budget"')
    await go_to(world, "2026-12-03T14:05")
    await ana.send("/agenda next")
    await ana.send("/meeting adjourn")
    assert await list_titles(ana, "M-3") == ["News", "Apologies", "Budget"]

    await ben.send("/privacy erase confirmed:yes")

    assert "erased" not in (await ana.send("/agenda show M-3")).text
    await go_to(world, "2026-12-10T14:05")
    agenda = (await ana.send("/agenda show M-3")).text
    assert ("1. Apologies" in agenda, "erased" in agenda) == (True, False), agenda
    assert "(text erased)" in (await ana.send("/minutes M-1")).text, "a call that was held keeps its numbering"
    await assert_verified(world)


@pytest.mark.parametrize(
    ("language", "duration", "day"),
    [("es", "minutos", "fecha"), ("pt", "minutos", "data"), ("ru", "минуты", "дата"), ("zh", "分钟", "日期")],
)
async def test_duration_and_later_day_have_their_own_words(ana: Actor, language: str, duration: str, day: str) -> None:
    await ana.send(f"/group settings language:{language} confirmed:yes")

    await ana.send(f'/agenda add M-1 "Budget" {duration}:25')
    agenda = (await ana.send("/agenda show M-1")).text

    assert "25" in agenda
    assert f"{duration}:" not in agenda
    assert "17" in (await ana.send(f'/agenda postpone M-1 "Budget" {day}:2026-12-17')).text


@pytest.mark.postgres
async def test_facilitators_are_told_when_an_erasure_takes_a_standing_item(
    world: World, ana: Actor, ben: Actor
) -> None:
    await ben.send('/agenda add M-1 "News" standing:yes')
    await ana.send('/agenda add M-2 "Apologies" standing:yes')
    await world.get_actor("cleo").send("/privacy erase confirmed:yes")
    assert "agenda items" not in (await ana.send("/inbox")).text

    results = (await ben.send("/privacy erase confirmed:yes"), await world.advance(days=1))

    (message,) = (text for result in results for text in result.list_dms("ana") if "agenda items" in text)
    notice = message[message.index("Main call") : message.index("still need")]
    assert [word in notice for word in ("ben", "News", "Apologies")] == [False] * 3
    assert "agenda items" not in (await world.get_actor("dan").send("/inbox")).text
    await assert_verified(world)
