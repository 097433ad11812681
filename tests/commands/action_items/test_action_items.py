"""Action items: adding, notifying, reassigning, completing and listing them."""

from __future__ import annotations
from dataclasses import replace
from datetime import timedelta
import pytest
from bot.errors import ErrorCode
from bot.framework import hooks
from bot.framework.summaries import SummaryContext
from bot.framework.summaries import SummarySection
from bot.models.interactions import Form
from bot.models.interactions import RequestSource
from bot.models.interactions import UserLocale
from bot.models.members import Group
from bot.rendering.formatter import PlainMarkup
from bot.rendering.formatter import format_text
from bot.rendering.plain_text import render_plain_text
from commands.action_items import feature
from commands.action_items import summaries
from storage import action_items
from storage.members import people
from storage.session import UnitOfWork
from tests.support.harness import START
from tests.support.harness import Actor
from tests.support.harness import World
from tests.support.harness import text_of
from tests.support.scenarios.poll_group import CIVIL
from tests.support.scenarios.poll_group import GOVERNMENT
from tests.support.scenarios.poll_group import PRIVATE
from tests.support.scenarios.poll_group import entries
from tests.support.scenarios.poll_group import facts
from tests.support.scenarios.poll_group import seated
from tests.support.snapshot import played_once


async def four(world: World) -> list[Actor]:
    """Add Ana (coordinator), Ben, Cleo and Dan. The last two represent civil society."""
    return await seated(world, ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL, dan=CIVIL)


@played_once
async def with_ben(world: World) -> list[Actor]:
    """Create a group in which Ana has assigned A-1, due on Friday, to Ben."""
    actors = await four(world)
    response = await actors[0].says('/action add "Draft the summary" who:@ben due:friday')
    assert response.ok, response.text
    return actors


async def inbox(actor: Actor) -> str:
    return (await actor.says("/me")).text


# The pinned card


async def test_every_change_edits_the_page_of_the_group(world: World) -> None:
    ana, ben, *_ = await with_ben(world)
    first = world.card("To do")
    response = await ana.says('/action add "Book the room"')
    assert response.text.startswith("Added: Book the room. ana, no date.")
    assert "To do\nDraft the summary. ben, Fri 4 Dec (in 3 days)\nBook the room. ana\n" in response.post()
    assert world.card("To do").nonce == first.nonce
    await ben.says("/action done A-1")
    response = await ana.says("/action done A-2")
    assert "To do" not in response.post()


async def test_it_shows_three_and_the_list_has_all(world: World) -> None:
    ana, *_ = await four(world)
    for number in range(1, 23):
        await ana.says(f'/action add "Thing {number}" due:"in {number + 1} days"')
    card = render_plain_text(world.card("To do").blocks, UserLocale())
    assert "Thing 3" in card
    assert "Thing 4" not in card
    assert "and 19 more" in card
    response = await ana.says("/action list")
    assert "Thing 20" in response.text
    assert "Thing 21" not in response.text
    response = await ana.presses("Next")
    assert "Thing 22" in response.text


async def test_another_channel_shows_them_too(world: World) -> None:
    ana, *_ = await with_ben(world)
    response = await ana.says("/group home group:Tea", "#second")
    assert "Draft the summary" in response.post("#second")


async def test_the_page_says_by_itself_that_something_is_late(world: World) -> None:
    await with_ben(world)
    assert "Late\nDraft the summary. ben\n" in (await world.passes(days=4)).post()


async def test_what_is_due_in_two_days_has_all_of_that_day(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/action add "Draft the summary" due:"in 2 days"')
    assert not any("Late\n" in post for post in (await world.passes(days=2, hours=2)).posts)
    assert "Late\nDraft the summary" in (await world.passes(days=1)).post()


# Adding


async def test_who_has_it_is_on_the_record(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/action add "Draft the summary" who:"@ben, cleo" due:friday line:"C5 Trust"')
    assert await facts(world, "action.added") == [
        {
            "text": "Draft the summary",
            "owners": [2, 3],
            "due": "2026-12-04T23:59:00.000000Z",
            "line": "C5 Trust",
        }
    ]
    await ana.says('/action add "Tell everybody" who:civil')
    assert (await facts(world, "action.added"))[1]["owners"] == [3, 4], "all its members"


async def test_an_action_follows_up_a_poll(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "Meet in person?"')
    response = await ana.says('/action add "Book the room" poll:P-1')
    assert response.why is ErrorCode.MALFORMED
    assert "P-1 is still open." in response.text
    await world.passes(days=8)
    assert (await ana.says('/action add "Book the room" poll:P-1')).ok
    assert "Follow-up of: P-1" in (await ana.says("/action show A-1")).text


async def test_one_from_a_message_keeps_its_link(world: World) -> None:
    ana, *_ = await four(world)
    request = ana.request('/action add "Answer this"')
    link = "https://chat.example/archives/C1/p17"
    assert "Added" in text_of(
        await world.sends(replace(request, known=replace(request.known, permalink=link)))
    )
    assert f"Message: {link}" in (await ana.says("/action show A-1")).text


async def test_the_beginning_of_a_long_message_becomes_an_action(world: World) -> None:
    ana, *_ = await four(world)
    message = {"text": "Please print the report. " * 40}
    request = replace(
        ana.request(""), source=RequestSource.SHORTCUT, path="action add", line="", given=message
    )
    form = await world.app.engine.form(request)
    assert isinstance(form, Form)
    assert [len(field.value) for field in form.fields] == [200, 0, len("in 1 week")]


# Inbox and notifications


async def test_its_owner_finds_it_when_it_is_new_due_and_late(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/action add "Draft the summary" who:@ben due:"14 december"')
    assert "New for you: Draft the summary. Due Mon 14 Dec (in 13 days), from ana." in await inbox(ben)
    assert "Draft the summary" not in await inbox(ana)
    await world.passes(days=6)
    assert "Draft the summary" not in await inbox(ben)
    await world.passes(days=6)
    assert "Draft the summary. Due Mon 14 Dec" in await inbox(ben)
    await world.passes(days=2)
    assert "Draft the summary was due Mon 14 Dec" in await inbox(ben)
    assert (await ben.presses("Mark as done")).text.startswith("Done: Draft the summary.")
    assert "Draft the summary" not in await inbox(ben)


async def test_it_is_told_when_it_is_new_on_the_day_before_and_while_it_is_late(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/action add "Draft the summary" who:@ben due:"14 december"')
    headline_by_day = {}
    for day in range(2, 31):
        if posts := (await world.passes(days=1)).told("ben"):
            headline_by_day[day] = posts[-1].partition("\n")[0].partition(" (")[0]
    assert headline_by_day == {
        2: "New for you: Draft the summary. Due Mon 14 Dec",
        11: "Draft the summary. Due Mon 14 Dec",
        15: "Draft the summary was due Mon 14 Dec",
        22: "Draft the summary was due Mon 14 Dec",
        29: "Draft the summary was due Mon 14 Dec",
    }, "the day before is a Sunday, so it is told on Friday"


async def test_who_gives_an_action_reads_how_its_owner_hears_of_it(world: World) -> None:
    ana, ben, *_ = await four(world)
    assert (await ben.says("/settings messages:channel")).ok
    assert (await ana.says('/action add "Print" who:@ben')).text.endswith("ben is told in the channel.")
    assert (await ana.says('/action add "Fold" who:@cleo due:"today 18:00"')).text.endswith("[2] Edit")
    assert (await ana.says('/action add "Send" who:@cleo')).text.endswith("[2] Set date")
    assert (await ana.says('/member import "Zoe, government"')).ok
    assert (await ana.says("/action assign A-1 Zoe")).text.endswith("Zoe has not come yet.")


async def test_on_the_day_before_it_is_not_new_any_more(world: World) -> None:
    _, ben, *_ = await with_ben(world)
    await world.passes(days=2)
    assert "Draft the summary. Due Fri 4 Dec" in await inbox(ben)


async def test_what_was_given_on_friday_is_new_on_monday(world: World) -> None:
    ana, *_ = await four(world)
    await world.passes(days=3, hours=6)
    await ana.says('/action add "Count the chairs" who:@ben due:monday')
    (message,) = (await world.passes(days=3)).told("ben")
    assert message.startswith("New for you: Count the chairs. Due Mon 7 Dec")


async def test_nobody_is_told_of_what_they_just_added(world: World) -> None:
    _, ben, *_ = await four(world)
    assert not (await ben.says('/action add "Book the room" due:tomorrow')).told("ben")


async def test_ones_own_without_a_date_waits_for_nobody(world: World) -> None:
    _, ben, *_ = await four(world)
    await ben.says('/action add "Book the room"')
    assert "Book the room" not in await inbox(ben)


async def test_not_me_gives_it_back(world: World) -> None:
    ana, ben, cleo, _ = await with_ben(world)
    assert (await cleo.says("/action decline A-1")).why is ErrorCode.NOT_ALLOWED
    await inbox(ben)
    assert (await ben.presses("Not me")).text == "ana is asked to find somebody else."
    assert "New for you: Draft the summary. Due Fri 4 Dec (in 3 days), from ben." in await inbox(ana)
    assert (await ana.says("/action decline A-1")).why is ErrorCode.NOT_ALLOWED


@pytest.mark.parametrize("removed", [False, True])
async def test_what_somebody_had_who_leaves_goes_back(world: World, removed: bool) -> None:
    ana, ben, cleo, _ = await with_ben(world)
    await cleo.says('/action add "Translate" who:@ben')
    await ben.says('/action add "Print"')
    await ben.says("/action done A-3")
    leaving = ana.says('/member remove @ben "Changed employer"') if removed else ben.says("/member leave")
    assert (await leaving).ok
    await world.passes(hours=removed)  # A removal can be undone for an hour.
    assert (
        "New for you: Draft the summary. Due Fri 4 Dec (in 3 days). ben has left the group."
        in await inbox(ana)
    )
    assert "New for you: Translate. ben has left the group." in await inbox(cleo)
    assert await facts(world, "action.returned") == [{"from": [2], "to": [1]}, {"from": [2], "to": [3]}]
    assert "Print" in (await ana.says("/action list who:@ben state:done")).text, "what they did stays theirs"
    response = await ana.says("/action assign A-1 @ben")
    assert "ben has left the group." in response.text


async def test_a_coordinator_hears_who_is_a_week_late(world: World) -> None:
    ana, ben, *_ = await with_ben(world)
    now = START + timedelta(days=11)

    def list_summary_lines(tx: UnitOfWork, is_coordinator: bool) -> list[str]:
        group: Group = people.get_group(tx, 1)
        context = SummaryContext(
            registry=world.app.engine.registry,
            tx=tx,
            now=now,
            group=group,
            since=START,
            until=now,
            coordinates=is_coordinator,
        )
        (by_section,) = hooks.summary_items.select(feature.hooks)
        summary_lines = by_section[SummarySection.COMING](context)
        return [format_text(item.text, group.reader, PlainMarkup()) for item in summary_lines]

    assert await world.reads(lambda tx: list_summary_lines(tx, True)) == [
        "ben is a week late: Draft the summary"
    ]
    assert await world.reads(lambda tx: list_summary_lines(tx, False)) == []
    assert (await ana.says("/action remind A-1")).text == "Reminded: ben. Draft the summary."
    assert (await ben.says("/action remind A-1")).why is ErrorCode.NOT_ALLOWED


# Editing


@pytest.mark.parametrize(
    ("line", "expected_reply", "expected_undo_reply"),
    [
        ("/action done A-1", "Done: Draft the summary.", "Undone: Draft the summary. ben, due Fri 4 Dec"),
        ("/action drop A-1", "Cancelled: Draft the summary.", "Undone: Draft the summary."),
        ("/action due A-1 monday", "New date: Mon 7 Dec.", "Undone: Draft the summary. ben, due Fri 4 Dec"),
        ("/action assign A-1 @cleo", "Assigned: Draft the summary. cleo, due Fri 4 Dec", "summary. ben"),
        ('/action add "Book the room"', "Added: Book the room. ana, no date.", "Undone: Book the room."),
    ],
)
async def test_each_step_can_be_undone(
    world: World, line: str, expected_reply: str, expected_undo_reply: str
) -> None:
    ana, *_ = await with_ben(world)
    assert (await ana.says(line)).text.startswith(expected_reply)
    assert expected_undo_reply in (await ana.presses("Undo")).text


async def test_a_line_without_quotes_fills_the_window(world: World) -> None:
    ana, *_ = await with_ben(world)
    response = await ana.says("/action book the room @ben friday")
    assert response.why is ErrorCode.INCOMPLETE
    assert 'due:friday who:@ben text:"book the room"' in response.text


async def test_a_date_that_has_passed_comes_back(world: World) -> None:
    _, ben, *_ = await with_ben(world)
    await world.passes(days=5)
    await ben.says("/action due A-1 monday")
    assert (await ben.says("/undo")).text.startswith("Undone: Draft the summary. ben, due Fri 4 Dec")


async def test_more_time_is_offered(world: World) -> None:
    _, ben, *_ = await with_ben(world)
    await ben.says("/action show A-1")
    response = await ben.presses("More time")
    assert "[1] 1 day  [2] 3 days  [3] 1 week  [4] Other date" in response.text
    assert (await ben.presses("1 week")).text.startswith("New date: Fri 11 Dec.")
    response = await ben.presses("Other date")
    assert response.why is ErrorCode.INCOMPLETE


async def test_what_came_of_it_is_kept_with_it(world: World) -> None:
    _, ben, cleo, _ = await with_ben(world)
    await ben.says("/action done A-1")
    assert (await ben.presses("Add result")).why is ErrorCode.INCOMPLETE
    assert (await ben.says('/action done A-1 note:"The printer has it"')).ok
    shown = (await cleo.says("/action show A-1")).text
    assert "Result: The printer has it" in shown
    assert "Only ben, ana or a facilitator can change this." in shown
    assert await entries(world, "A-1") == ["action.added", "action.done", "action.done"]


async def test_its_text_can_be_edited(world: World) -> None:
    _, ben, *_ = await with_ben(world)
    form = await ben.opens("/action edit A-1")
    assert form.fields[-1].value == "Draft the summary"
    response = await ben.fills(form, text="Draft a page")
    assert response.text.startswith("Changed: Draft a page. ben, due Fri 4 Dec")
    assert "Draft a page" in response.post()


async def test_who_may_change_it(world: World) -> None:
    ana, ben, cleo, dan = await with_ben(world)
    response = await cleo.says("/action done A-1")
    assert response.why is ErrorCode.NOT_ALLOWED
    assert response.text == "Only ben, ana or a facilitator can change this."
    response = await ben.says("/action drop A-1")
    assert response.text == "Only ana or a facilitator can cancel this. You can reassign it."
    eve, zed = world.people("eve", "zed")
    await eve.says("/member join civil role:observer")
    assert (await eve.says('/action add "x"')).why is ErrorCode.NOT_ALLOWED
    assert (await zed.says("/action done A-1")).why is ErrorCode.NOT_ALLOWED
    assert "Draft the summary" in (await zed.says("/action show A-1")).text
    assert (await ana.says("/member role @dan facilitator")).ok
    for line in ('/action edit A-1 "Draft a page"', "/action due A-1 monday", "/action drop A-1"):
        response = await dan.says(line)
        assert response.ok, response.text


# Listing and lookup


async def test_lists_by_owner_state_and_label(world: World) -> None:
    ana, ben, *_ = await with_ben(world)
    await ana.says('/action add "Report" line:"C5  Trust" due:"in 10 days"')
    await ana.says('/action add "Outreach" who:@cleo line:"c5 trust"')
    await ben.says('/action add "Print"')
    await ben.says("/action done A-4")

    async def list_items(line: str) -> list[str]:
        text = (await ben.says(f"/action list {line}")).text
        return [name for name in ("Draft", "Report", "Outreach", "Print") if f"{name}" in text]

    assert await list_items("") == ["Draft", "Report", "Outreach"]
    assert await list_items("who:me") == ["Draft"]
    assert await list_items("state:done") == ["Print"]
    assert await list_items('line:"C5 trust"') == ["Report", "Outreach"]
    assert await list_items("who:me state:cancelled") == []
    assert (await ben.says('/action list who:"@ana, @ben"')).why is ErrorCode.MALFORMED


async def test_action_alone_shows_ones_own_or_the_window(world: World) -> None:
    ana, ben, *_ = await with_ben(world)
    assert "Draft the summary" in (await ben.says("/action")).text
    assert (await ana.says("/action")).why is ErrorCode.INCOMPLETE


async def test_what_can_be_named_is_suggested(world: World) -> None:
    _, ben, *_ = await with_ben(world)
    assert await ben.wonders("action done", "action", "summ") == ["A-1"]
    suggestions = await ben.wonders("action add", "who", "c")
    assert suggestions == ["cleo", "private sector", "civil society", "technical community"]
    assert await ben.wonders("action add", "who", "@ben, cl") == ["@ben, cleo"]


async def test_what_calendars_and_the_balance_are_told(world: World) -> None:
    ana, ben, *_ = await with_ben(world)
    await ana.says('/action add "Outreach" who:civil due:"in 12 days"')
    await ben.says("/action done A-1")

    def list_shares(tx: UnitOfWork) -> list[dict[str, int]]:
        context = SummaryContext(
            registry=world.app.engine.registry,
            tx=tx,
            now=world.now,
            group=people.get_group(tx, 1),
            since=START - timedelta(1),
            until=world.now,
            coordinates=True,
        )
        return [dict(share.counts) for share in summaries.shares(context)]

    assert await world.reads(list_shares) == [{PRIVATE: 1, CIVIL: 1}]
    events = await world.reads(lambda tx: list(summaries.dates(tx, 1, START)))
    assert [event.people for event in events] == [("ben",), ("cleo", "dan")]
    assert events[0].sequence > events[1].sequence


async def test_a_day_is_the_same_for_all_wherever_they_are(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ben.says("/settings zone:Lima")
    response = await ben.says('/action "Book the room" @ana friday')
    assert "due Fri 4 Dec" in response.text
    assert "Book the room. ana, Fri 4 Dec" in response.post()
    await ana.says("/settings zone:Tokyo")
    assert "due Fri 4 Dec" in (await ana.says("/action A-1")).text


async def test_what_does_not_fit_is_refused(world: World) -> None:
    _, ben, *_ = await with_ben(world)
    for line, code, text in [
        ("add text:x due:yesterday", ErrorCode.MALFORMED, "has passed"),
        ("add text:x who:@zed", ErrorCode.NOT_FOUND, "zed is not a member of Tea."),
        ("add text:x who:nobody", ErrorCode.NOT_FOUND, "I know nobody called “nobody” here."),
        ("due A-1 yesterday", ErrorCode.MALFORMED, "has passed"),
        ("due A-1 9999-01-01", ErrorCode.MALFORMED, "more than 10 years away"),
        ("done A-7", ErrorCode.NOT_FOUND, "I cannot find “A-7” here. To see all: /action list"),
        ("reopen A-1", ErrorCode.CONFLICT, "This action is open already."),
    ]:
        response = await ben.says(f"/action {line}")
        assert response.why is code, line
        assert text in " ".join(response.text.split())


async def test_one_line_ends_several_actions_together(world: World) -> None:
    ana, *_ = await seated(world, ana="")
    for text in ("Book", "Print", "Send"):
        await ana.says(f'/action "{text}"')
    assert (await ana.says("/action done A-1, A-2 and A-3")).text.startswith(
        "Mark as done: A-1, A-2 and A-3?"
    )
    assert (await ana.presses("Mark as done")).text.count("Done:") == 3
    assert (await ana.says("/action reopen A-1 A-9")).why is ErrorCode.NOT_FOUND
    assert "Book" not in (await ana.says("/action list")).text, "nothing was opened again"


async def test_a_button_of_another_group_finds_no_action(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/action add "Buy tea"')
    key = (await world.reads(lambda tx: action_items.by_number(tx, 1, 1)) or pytest.fail("no action")).key
    eve = world.person("eve")
    await eve.says('/group create "Coffee"', "#coffee")
    forged = replace(
        eve.request("", "#coffee"), source=RequestSource.PRESS, path="action done", given={"action": key}
    )
    assert "I cannot find this action here." in text_of(await world.sends(forged))


async def test_a_crowd_cannot_share_an_action(world: World) -> None:
    (ana,) = await seated(world, ana=GOVERNMENT)
    member_list = " | ".join(f"@m{number}, government" for number in range(200))
    assert (await ana.says(f"/member import {member_list}")).ok
    assert "200 people at most" in (await ana.says('/action "Read it" who:government due:friday')).text
    assert "too large to share" in (await ana.says('/action "Read it" who:everybody due:friday')).text
