"""The meeting life cycle: the automatic agenda, starting and ending on time, and the minutes."""

from datetime import UTC, datetime, timedelta

import pytest

from bot.contracts.interactions import UserLocale
from bot.errors import ErrorCode
from bot.rendering.icalendar import render_calendar
from commands.optional.meetings import summaries
from tests.support.harness import START, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds

THURSDAY = datetime(2026, 12, 3, 14, 0, tzinfo=UTC)


@pytest.mark.slow
async def test_meeting_builds_its_agenda_and_minutes_automatically(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    planned = await ana.send('/meet "Monthly call" thursday 14:00 link:https://call.example.org/tea')
    assert "starts Thu 3 Dec, 14:00" in planned.get_post()
    await ana.send('/action add "Book the room" who:@ben due:tomorrow')
    await ana.send('/poll open "Adopt the budget?" method:consent closes:"8 dec 12:00"')
    await cleo.send('/object P-1 "It forgets the islands"')
    await dan.send('/agenda add M-1 "The summer school" minutes:70')
    assert (
        "1 person will attend. The agenda needs 70 minutes, but only 60 minutes are scheduled."
        in (await dan.click("I will attend", on="M-1")).get_post()
    )
    await world.advance(days=2)
    (card,) = (row.text for row in world.simulation.recorder.messages.values() if row.text.startswith("M-1"))
    assert "1. Adopt the budget?\n2. The summer school\n3. Open tasks\n" in card
    agenda = (await ben.send("/meet")).text
    assert "1. Adopt the budget? 1 objection is awaiting a response.\n" in agenda
    assert "2. The summer school. Added by dan, 70 minutes allotted" in agenda
    assert "3. Open tasks. “Book the room” (ben, overdue)" in agenda
    assert "https://call.example.org/tea" not in card, "not before people need it"
    assert "Location: https://call.example.org/tea" in agenda

    began = await world.advance_to(THURSDAY)
    assert "1. Adopt the budget?" in began.get_post()
    assert (await ben.send("/agenda next M-1 2", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await cleo.click("Mark me present", on="M-1")
    await ana.send('/objection respond O-1 "We add them" changes')
    await ana.send("/meet")
    assert "Agenda item 3 of 4" in (await ana.click("3. Open tasks")).get_post()
    await ben.send("/action done A-1")
    await world.advance(minutes=20)
    await ana.send("/agenda next M-1 2")
    await cleo.send('/minutes add "The school is in June.\nDan asks for rooms."')
    await ana.send('/action add "Write to the schools" who:@dan due:friday')
    await dan.send("/vote P-1 agree")  # Voting alone does not count as attending.
    ended = await ana.send("/meeting adjourn M-1")
    assert "Adjourned. At least 2 of 4 members attended. 1 action item." in ended.get_post(), (
        "ben did something, and did not say so"
    )
    await ben.click("View minutes")
    await ben.click("I attended")
    minutes = (await dan.send("/meeting show M-1")).text
    assert "ana. At least 3 of 4 members attended.\nGovernment: ana and ben.\nPrivate sector: cleo." in minutes
    assert "1. Adopt the budget? ⟦P-1⟧\nana responded to an objection: We add them\n" in minutes
    assert "3. Open tasks ⟦A-1⟧\nben completed the action item" in minutes
    assert "school ⟦added by dan⟧\nNote 1 by cleo: The school is in June.\n> Dan asks for rooms." in minutes
    assert "Any other business" not in minutes, "nobody came to it"

    assert "4 of 4 members attended" in (await dan.click("I attended")).get_post()
    await dan.send('/minutes add M-1 item:2 "I asked for beds"')
    copied = (await dan.send("/meeting show M-1 text")).text
    assert "rooms.\nNote 2 by dan: I asked for beds" in copied
    await world.advance(days=15)
    await ana.send("/minutes approve M-1 confirmed:yes")
    assert (await list_audit_kinds(world, "M-1"))[-1] == "meeting.minutes_approved"


@pytest.mark.slow
async def test_recurring_meeting_runs_without_interaction_and_survives_a_restart(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/meet "every thursday 14:00" duration:30')
    await ben.send('/agenda add M-1 "The budget"')
    await world.advance_to(THURSDAY)
    await world.restart()
    await ana.send('/poll open "Meet in June?" closes:"10 dec 12:00"')
    response = await world.advance(hours=1)
    assert "No members were recorded as present." in response.posts[-2]
    assert "Tea meeting\nThe 30-minute meeting starts Thu 10 Dec, 14:00" in response.posts[-1], (
        "the next one has its agenda"
    )
    minutes = (await ben.send("/meeting show M-1")).text
    assert "Notes\nana opened a poll, closing" in minutes
    assert "There is no record of which agenda items were discussed.\n1. The budget ⟦added by ben⟧" in minutes
    assert "The budget" not in (await ben.send("/meet")).text, "it was not left over"
    await world.advance(days=4)
    assert "Thu 10 Dec, 14:00 · " in (await ben.send("/digest show")).text
    # Items that were not reached carry over, even past a cancelled meeting.
    await ben.send('/agenda add M-2 "The garden"')
    response = await ana.send('/meeting cancel M-2 "Holidays" series:no')
    assert "The next one is Thu 17 Dec, 14:00." in response.text
    assert "The garden. Added by ben" in (await ben.send("/meet")).text
    empty = await world.advance_to(datetime(2026, 12, 17, 15, 0, tzinfo=UTC))
    assert any("No attendance or notes were recorded." in post for post in empty.posts)
    assert not any("members attended" in post for post in empty.posts), "there is nothing to tell the channel"
    assert "The garden" not in (await ben.send("/meet")).text, "the meeting counts as held"
    await ana.send("/meeting cancel M-4 series:yes")
    assert "No meetings are scheduled." in (await ben.send("/meeting list")).text


async def test_overdue_action_items_form_one_agenda_item(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/meet thursday 14:00")
    await ana.send('/action add "Book the room" who:@ben due:tomorrow')
    await ana.send('/action add "Order tea" who:@cleo due:tomorrow')
    await world.advance(days=2)
    assert (
        "1. Open tasks. “Book the room” (ben, overdue) and “Order tea” (cleo, overdue).\n2. Any"
        in (await ben.send("/meet")).text
    )
    await world.advance_to(THURSDAY)
    await ana.send("/meet")
    assert "Order tea" in (await ana.click("View action items")).text
    await ana.send("/agenda next 2")
    await ben.send("/action done A-1")
    await ana.send("/meeting adjourn")
    assert "1. Open tasks ⟦A-1 and A-2⟧\nben completed the action item" in (await ana.send("/meeting show M-1")).text


async def test_meeting_has_one_card_that_is_reposted_once(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/meet thursday 14:00")
    await ana.send('/poll open "Send it?" closes:friday')

    def list_card_positions() -> list[int]:
        messages = world.simulation.recorder.messages.values()
        return [
            message.sequence_number
            for message in messages
            if message.text.startswith("M-1") and not message.channel.is_private
        ]

    (first,) = list_card_positions()
    await world.advance_to(THURSDAY - timedelta(minutes=9))
    (second,) = list_card_positions()
    assert second > first
    assert "https://call.example.org" in (await ana.send("/meeting edit M-1 link:https://call.example.org")).get_post()
    await world.advance(minutes=10)
    await ana.send('/minutes add "We met"')
    await world.advance(hours=2)
    assert list_card_positions() == [second]


async def test_invalid_meeting_commands_are_explained(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    for line, expected in (
        ("/meet 2016-12-03 14:00", "is in the past. Choose a later time."),
        ("/meet thursday", "What time does the meeting start? Include a time, for example thursday 14:00."),
        ("/meet every hour", "A meeting cannot repeat more than once a day."),
        (
            "/meet thursday 14:00 duration:soon",
            "Enter a duration between 5 minutes and 24 hours, such as 45 min or 2h",
        ),
    ):
        response = await ana.send(line, expect="refusal")
        assert expected in response.text, (line, response.text)
    await ana.send("/meet thursday 14:00 https://call.example.org/tea")
    assert "This meeting has already been scheduled." in (await ana.send("/meet thursday 14:00", expect="refusal")).text
    assert "has not started yet" in (await ben.send('/minutes add M-1 "Hello"', expect="refusal")).text
    assert (
        "Only the organiser or a facilitator can change this meeting"
        in (await ben.send("/meeting cancel M-1", expect="refusal")).text
    )
    for number in range(25):
        await world.dispatch(ben.make_request(f'/agenda add M-1 "Topic {number}"'), expect="success")
    assert "An agenda has a limit of 25 items" in (await ben.send('/agenda add M-1 "One more"', expect="refusal")).text
    assert "And 21 more." in (await ben.click("I will attend", on="M-1")).get_post()
    await ana.send("/meeting edit M-1 friday 15:00")
    assert not any("Now:" in post for post in (await world.advance_to(THURSDAY)).posts), "it moved"
    moved = await world.read_db(lambda tx: [*summaries.list_calendar_events(tx, 1, START)])
    ical = render_calendar(moved, "Tea", UserLocale()).decode()
    assert "DTSTART:20261204T150000Z" in ical
    assert "LOCATION:https://call.example.org/tea" in ical
    assert "TRANSP:OPAQUE" in ical
