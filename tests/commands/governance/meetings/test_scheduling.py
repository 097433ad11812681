"""Scheduling meetings: availability polls, invalid times, reminders and time zones."""

from __future__ import annotations

from datetime import UTC, datetime

from bot.models.interactions import Form
from storage.meetings import meetings
from tests.support.harness import World
from tests.support.scenarios.poll_group import entries, four


async def test_members_choose_the_time_and_it_is_planned_at_once(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    link = "https://call.example.org/tea"
    response = await ana.says(f'/meet "Budget call" monday or tuesday 14:00, 16:00 lasts:90 link:{link}')
    assert "Do you mean Tue 1 Dec, 14:00 or Tue 8 Dec, 14:00?" in response.text
    response = await ana.presses("Tue 8 Dec, 14:00")
    assert "Answers: Mon 7 Dec, 14:00, Tue 8 Dec, 14:00 and Tue 8 Dec, 16:00." in response.text
    assert link not in response.post(), "it is for members"
    again = '/meet "Budget call" "7 dec 14:00 | 8 dec 14:00 | 8 dec 16:00"'
    assert "is open already" in (await ana.says(again)).text
    other = await ana.says("/meet 15 december 14:00")
    assert "Budget call" not in (await ana.says("/meeting show M-1")).text, "it is nothing to talk about"
    assert "Planned:" in other.text
    await ana.says('/meeting cancel M-1 "Only a test"')
    assert "This meeting was cancelled." in (await ana.says("/meeting edit M-1 friday 9:00")).text
    await ben.says("/vote P-1 tue 8 dec 16:00")
    await cleo.says("/vote P-1 1=maybe, 3=yes")
    await dan.says("/vote P-1 1")
    await world.restarts()
    closed = await world.passes(days=6)
    assert any(
        "Budget call\nBegins Tue 8 Dec, 16:00" in post and "2 can come." in post for post in closed.posts
    )
    shown = (await dan.says("/meet")).text
    assert "90 minutes." in shown
    assert f"Where: {link}\nCan come: ben and cleo" in shown
    # A manually opened availability poll also schedules a meeting, unless nobody votes.
    for day in (9, 10):
        options = f'"{day} dec 9:00" | "{day} dec 17:00"'
        await ana.says(f'/poll "When do we meet?" {options} method:availability again:yes')
    await ben.says("/vote P-2 9 dec 17:00")
    await world.passes(days=2)
    assert (await entries(world)).count("meeting.planned") == 3
    assert "Tea meets\nBegins Wed 9 Dec, 17:00" in (await ben.says("/meeting show M-3")).text


async def test_a_time_that_cannot_be_is_answered(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says("/settings zone:Paris")
    for line, expected in (
        ("/meet yesterday 14:00 or friday 10:00", "has passed. Choose a later time."),
        ("/meet monday 10:00 or tuesday", "At what time does it begin? Such as tuesday 14:00."),
        ("/meet every monday 14:00 or thursday 10:00", "leave out those that come again"),
        ('/meet "31 october 2027 02:30"', "Clocks show 02:30 twice that night. Which one do you mean?"),
        ("/meet friday 14:00 lasts:3days", "from 5 min to 24 h: 45 min or 2h."),
        ("/meet friday 14:00 link:https://", "A link starts with https:// or http://."),
    ):
        response = await ana.says(line)
        assert expected in response.text, (line, response.text)
    await ana.says('/meet "31 october 2027 02:30"')
    assert "Planned:" in (await ana.presses("The second")).text
    planned = await ana.says('/meet "Budget" "31 october 2027 01:30" lasts:150 link:"Room 5"')
    assert "M-1 is at the same time." in planned.text
    assert datetime(2027, 10, 31, 1, 30, tzinfo=UTC) in await world.reads(
        lambda tx: [meeting.starts_at for meeting in meetings.list_upcoming(tx, 1, 9)]
    )


async def test_members_are_reminded_the_day_before_and_have_the_link_in_time(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    link = "https://call.example.org/tea"
    await ana.says(f'/meet "monday 14:00" link:{link}')  # It follows two quiet days.
    for voter in (ana, cleo):
        await voter.presses("I can come", on="M-1")
    await ana.says("/settings messages:channel")
    friday = await world.passes(days=3)
    assert f"Tea meets Mon 7 Dec, 14:00 (in 3 days). {link}" in friday.told("ben")[0]
    assert friday.told("cleo")[0].startswith(f"Tea meets Mon 7 Dec, 14:00 (in 3 days). {link}\n[1] I cannot")
    assert not friday.told("ana"), "she wants no messages"
    await ben.presses("I cannot")
    await dan.presses("I can come")
    assert "Nothing waits for you" in (await dan.says("/inbox")).text

    moved = await ana.says("/meeting edit M-1 tuesday 15:00")
    assert "4 people are asked again." in moved.text, "all were reminded, or will be today"
    assert any("New time: Tue 8 Dec, 15:00" in post for post in moved.posts)
    assert any("Nobody has answered yet." in post for post in moved.posts)
    days = [await world.passes(days=1) for _ in range(4)]
    messages = [text for response in days for text in response.told("ben") if "Tea meets" in text]
    assert ["New time: Tea meets Tue 8 Dec, 15:00" in text for text in messages] == [True], "once, on Monday"
    before = await world.passes_until(datetime(2026, 12, 8, 14, 50, tzinfo=UTC))
    assert f"Tue 8 Dec, 15:00 (in 10 minutes), 60 minutes.\n{link}" in before.post()
    await world.passes(minutes=10)

    def is_link_posted() -> bool:
        channel_messages = (
            message for message in world.stage.recorder.messages.values() if not message.channel.is_private
        )
        return any(link in message.text for message in channel_messages)

    assert is_link_posted()
    await ana.says("/meeting take M-1 end")
    assert not is_link_posted(), "it goes when the meeting is over"

    # Attendees and the channel are told of a cancellation.
    await ana.says("/meet 10 december 14:00")
    await ben.presses("I can come", on="M-2")
    response = await ana.says('/meeting cancel M-2 "Holidays"')
    assert any(
        "Cancelled. Thu 10 Dec, 14:00" in post.text and not post.edited for post in response.step.posts
    )
    messages = [*response.told("ben"), *(await world.passes(days=1)).told("ben")]
    assert any("Cancelled: Tea meets Thu 10 Dec, 14:00" in text for text in messages)


async def test_days_to_choose_from_are_the_same_days_in_each_zone(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    for person, city in ((ana, "Honolulu"), (ben, "Auckland"), (cleo, "Honolulu")):
        assert (await person.says(f"/settings zone:{city}")).ok
    response = await ana.says('/meet "Retreat" 10 dec or 11 dec')
    assert "Answers: Thu 10 Dec and Fri 11 Dec." in response.text
    assert "Fri 11 Dec" in (voted := (await ben.says("/vote P-1 friday")).text)
    assert "Thu" not in voted
    assert "Fri 11 Dec" in (await cleo.says("/vote P-1 2")).text
    by_hand = await ben.says('/poll "Which day?" "14 dec" | "15 dec" method:availability')
    assert "Answers: Mon 14 Dec and Tue 15 Dec." in by_hand.text

    posts = (await world.passes(days=9)).posts
    assert any("Fri 11 Dec. 2 of 4 can come." in post and "night" not in post for post in posts)
    assert any("At what time does the meeting begin on Fri 11 Dec?" in post for post in posts)
    await ana.presses("Plan meeting")
    assert isinstance(world.answer, Form)
    assert (
        "Planned: Retreat, Fri 11 Dec, 10:00" in (await ana.fills(world.answer, when="2026-12-11 10:00")).text
    )
