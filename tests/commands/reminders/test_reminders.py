"""Reminders: one-off and recurring, personal and for the group, missed, snoozed and cancelled."""

from __future__ import annotations

from datetime import timedelta

import pytest

from bot.errors import ErrorCode
from bot.models.interactions import Form
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, entries, in_a_row, seated
from tests.support.snapshot import played_once


@played_once
async def three(world: World) -> list[Actor]:
    """Add Ana (coordinator), Ben and Cleo to a group in Berlin, where it is Tuesday 1 December, 10:00."""
    actors = await seated(world, ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL)
    assert (await actors[0].says("/group set zone:Berlin")).ok
    return actors


async def inbox(actor: Actor) -> str:
    return (await actor.says("/me")).text


# One-off reminders


async def test_one_for_an_exact_time_comes_by_itself(world: World) -> None:
    ana, ben, _ = await three(world)
    response = await ana.says('/remind "Call the printer" "in 2 hours"')
    assert response.text.startswith("I will remind you Tue 1 Dec, 12:00")
    assert not (await world.passes(minutes=119)).posts
    response = await world.passes(minutes=1)
    assert response.posts == ["Reminder: Call the printer\n[1] Mark as done  [2] Later"]
    assert response.told("ana")
    assert (await ana.presses("Mark as done")).text == "Done: Call the printer"
    assert "Call the printer" not in await inbox(ana)
    assert not (await world.passes(days=30)).told("ana")
    assert (await ben.says("/reminder cancel N-1")).why is ErrorCode.NOT_FOUND
    assert not [kind for kind in await entries(world) if kind.startswith("reminder")]


async def test_one_for_a_day_comes_with_the_daily_message(world: World) -> None:
    ana, *_ = await three(world)
    response = await ana.says('/remind "Call the printer" friday')
    assert response.text.startswith("I will remind you Fri 4 Dec")
    assert "Call the printer" not in await inbox(ana)
    (message,) = (await world.passes(days=3)).told("ana")
    assert message.startswith("Reminder: Call the printer\n[1] Mark as done  [2] Later")
    assert (await ana.presses("Mark as done")).ok
    assert "Call the printer" not in await inbox(ana)


@pytest.mark.parametrize(("days", "when", "hours"), [(0, "tonight", 8), (3, "saturday", 23)])
async def test_one_for_which_the_daily_message_has_gone_comes_on_its_day(
    world: World, days: int, when: str, hours: int
) -> None:
    ana, *_ = await three(world)
    await world.passes(days=days)
    response = await ana.says(f'/remind "Call the printer" {when}')
    assert not response.posts
    assert not (await world.passes(hours=hours - 1)).told("ana")
    assert (await world.passes(hours=1)).told("ana")


async def test_a_day_of_the_month_that_has_passed_is_asked_about(world: World) -> None:
    ana, *_ = await three(world)
    await world.passes(days=9)
    response = await ana.says('/remind "Pay the rent" "first monday of the month"')
    assert response.text == "Once, or every month?\n[1] Once, Mon 4 Jan 2027  [2] Every month"
    assert "every month on the first Monday" in (await ana.presses("Every month")).text


async def test_one_for_the_group_comes_in_its_channels(world: World) -> None:
    ana, ben, cleo = await three(world)
    assert (await ana.says("/group home group:Tea", "#second")).ok
    response = await ben.says('/remind "The report is due" "friday 15:00" to:group')
    assert response.text.startswith("I will remind everybody here Fri 4 Dec, 15:00")
    assert (await cleo.says("/reminder cancel N-1")).why is ErrorCode.NOT_ALLOWED
    response = await world.passes(days=4)
    assert response.post() == response.post("#second") == "Reminder: The report is due"
    await world.passes(hours=4)
    world.card("The report is due")
    await world.passes(hours=2)
    assert not any("The report" in message.text for message in world.stage.recorder.messages.values()), (
        "a day later"
    )
    assert await entries(world, "N-1") == ["reminder.added"]


# Recurring reminders


async def test_a_repeating_one_comes_until_it_is_stopped(world: World) -> None:
    ana, *_ = await three(world)
    response = await ana.says('/remind "Agenda" "every other tuesday 14:00"')
    assert "I will remind you every 2 weeks on Tuesday at 14:00: “Agenda”" in response.text
    assert len((await world.passes(hours=4)).posts) == 1
    assert not (await world.passes(days=13)).told("ana")
    await world.restarts()
    assert len((await world.passes(days=1)).posts) == 1
    assert "Agenda, every 2 weeks on Tuesday at 14:00" in (await ana.says("/reminder list")).text
    assert (await ana.presses("Stop")).text == "Cancelled: Agenda\n[1] Undo"
    assert all(post.edited for post in (await world.passes(days=60)).step.posts), "only the pinned card"


async def test_a_year_of_them_through_both_nights_of_three_zones(world: World) -> None:
    ana, ben, cleo = await three(world)
    await ben.says('/settings zone:"New York"')
    await cleo.says("/settings zone:Sydney")
    for actor in (ana, ben, cleo):
        assert (await actor.says('/remind "Agenda" "every sunday 2:30"')).ok
    await ana.says('/remind "Standup" "every tuesday 9:00" to:group')
    counts: dict[str, int] = {}
    for month in range(12):
        response = await world.passes(days=30)
        for post in response.step.posts:
            is_ours = "Agenda" in post.text or "Standup" in post.text
            counts[post.channel] = counts.get(post.channel, 0) + (
                is_ours and post.text.startswith("Reminder")
            )
        if month % 2:
            await world.restarts()
    # The 360 days after Tuesday 10:00 contain 51 Sundays and 51 Tuesday mornings.
    assert counts == {"dm:ana": 51, "dm:ben": 51, "dm:cleo": 51, "#main": 51}


# Downtime


async def test_what_was_due_while_the_bot_was_down_comes_as_one_list(world: World) -> None:
    ana, ben, _ = await three(world)
    for line in (
        '"Renew the room" "in 2 hours" to:group',
        '"Send the report" "tomorrow 12:00" to:group',
        '"Standup" "every day 9:00" to:group',
    ):
        assert (await ana.says(f"/remind {line}")).ok
    await ben.says('/remind "Buy tea" "in 2 hours"')
    world.stage.clock.move_to(world.now + timedelta(days=3))
    response = await world.restarts()
    (post,) = (post.text for post in response.step.posts if post.channel == "#main")
    assert [line for line in post.splitlines() if line.startswith("Reminder")] == [
        "Reminder: Renew the room",
        "Reminder: Standup",
        "Reminder: Send the report",
    ]
    assert "It was due Tue 1 Dec, 12:00." in post
    assert len(response.told("ben")) == 1
    assert [post for post in (await world.passes(days=1)).posts if "Reminder" in post] == [
        "Reminder: Standup"
    ]


# Editing and limits


async def test_later_pressed_twice_gives_one(world: World) -> None:
    ana, *_ = await three(world)
    await ana.says('/remind "Slides" "in 1 hour"')
    await world.passes(hours=1)
    for expected in ("I will remind you Tue 1 Dec, 14:00 (in 3 hours): “Slides”", "Nothing was changed."):
        response = await ana.presses("Later")
        assert response.why is ErrorCode.INCOMPLETE
        response = await ana.says('/reminder snooze N-1 "in 3 hours"')
        assert response.text.split("\n")[0] == expected
    assert len((await world.passes(days=3)).told("ana")) == 1
    assert (await ana.says("/reminder snooze N-1 yesterday")).why is ErrorCode.MALFORMED


async def test_undo_and_edit(world: World) -> None:
    ana, *_ = await three(world)
    await ana.says('/remind "Slides" "every friday"')
    assert (await ana.presses("Edit")).why is ErrorCode.INCOMPLETE
    form = world.answer
    assert isinstance(form, Form)
    assert [field.value for field in form.fields] == ["Slides", "every friday", "me"]
    response = await ana.fills(form, text="Big slides", when="tomorrow 12:00")
    assert "“Big slides”" in response.text
    listed = (await ana.says("/reminder list")).text
    assert "Big slides" in listed
    assert "every" not in listed
    await ana.says('/remind "Tea" "tomorrow 13:00"')
    assert (await ana.says("/undo")).text == "Undone: Tea"
    assert len((await world.passes(days=3)).told("ana")) == 1


async def test_those_of_the_group_survive_their_author(world: World) -> None:
    ana, ben, _ = await three(world)
    await ben.says('/remind "Report" "every day 12:00" to:group')
    await ben.says('/remind "Own" "every day 12:00"')
    await ben.says("/member leave")
    response = await world.passes(days=3)
    assert len([post for post in response.posts if post.startswith("Reminder")]) == 3
    assert (await ana.says("/reminder cancel N-1")).ok
    assert await entries(world, "N-1") == ["reminder.added", "reminder.cancelled"]


async def test_a_closed_group_reminds_nobody(world: World) -> None:
    ana, *_ = await three(world)
    await ana.says('/remind "Report" "every day 12:00" to:group')
    assert (await ana.says("/group close reason:Done sure:yes")).ok
    assert "Stop" not in (await ana.says("/reminder list")).text
    assert not [post for post in (await world.passes(days=3)).posts if post.startswith("Reminder")]


async def test_what_does_not_fit_is_refused(world: World) -> None:
    ana, *_ = await three(world)
    for line, code, text in [
        ('"Tea" yesterday', ErrorCode.MALFORMED, "has passed"),
        ('"Tea" "in 6 years"', ErrorCode.MALFORMED, "more than 5 years away"),
        ('"Tea" "every second tuesday"', ErrorCode.MALFORMED, "Which one do you mean?"),
        ('"Tea" "30 february"', ErrorCode.MALFORMED, "There is no “30 february” in the calendar"),
        ('asap "Tea"', ErrorCode.MALFORMED, "I do not understand when. Try friday 15:00"),
        ('"Tea" "tomorrow at 7"', ErrorCode.MALFORMED, "Do you mean Wed 2 Dec, 07:00 or Wed 2 Dec, 19:00?"),
        ('"Tea" "every 5 minutes"', ErrorCode.MALFORMED, "The shortest rhythm is once an hour"),
        ('"Tea" hourly to:group', ErrorCode.MALFORMED, "A group is reminded once a day at most."),
    ]:
        response = await ana.says(f"/reminder add {line}")
        assert response.why is code, line
        assert text in response.text


async def test_observers_remind_themselves_only(world: World) -> None:
    await three(world)
    dan = world.person("dan")
    await dan.says("/member join civil role:observer")
    assert (await dan.says('/reminder add "Tea" tomorrow')).ok
    assert (await dan.says('/reminder add "Tea" tomorrow to:group')).why is ErrorCode.NOT_ALLOWED


async def test_nobody_sets_too_many(world: World) -> None:
    ana, *_ = await three(world)
    await in_a_row(world, [(ana, '/reminder add "Tea" tomorrow')] * 50)
    assert "You have 50 reminders. Stop one first" in (await ana.says('/reminder add "Tea" tomorrow')).text


async def test_a_private_message_needs_no_group_to_remind_oneself(world: World) -> None:
    ana, *_ = await three(world)
    await ana.says('/group create "Coffee"', "#coffee")
    assert "Wed 2 Dec, 10:00" in (await ana.whispers('/remind "Call" tomorrow 10:00')).text, "as in Berlin"
    await ana.says('/remind "Grind" friday', "#coffee")
    listed = (await ana.whispers("/reminder list")).text
    assert listed.index("Call") < listed.index("Grind")
    assert "Which group do you mean?" in (await ana.whispers('/remind group "Call" tomorrow')).text
