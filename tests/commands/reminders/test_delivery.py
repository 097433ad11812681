"""A reminder arrives when it was promised, and the delivery log says why if it does not."""

from collections.abc import AsyncIterator

import pytest

from tests.support.scenarios.chat_and_email import ChatAndEmailWorld
from tests.support.scenarios.december import (
    advance_to,
    open_tea_group,
    read_outcomes,
)


@pytest.fixture
async def tea(pooled_database_url: str) -> AsyncIterator[ChatAndEmailWorld]:
    async with open_tea_group(pooled_database_url) as tea:
        yield tea


async def test_a_reminder_for_a_quiet_day_arrives_as_confirmed(tea: ChatAndEmailWorld) -> None:
    result = await tea.send("ben", '/remind "Agenda" saturday')
    assert "Sat 5 Dec, 09:00" in result.text
    await advance_to(tea, 14)
    assert tea.list_times("ben", "Agenda") == ["Sat 5 09:00"]
    assert await read_outcomes(tea, "ben", "N-1") == [("requested", "sent", "scheduled")]


async def test_reminders_on_consecutive_days_each_arrive_on_their_day(tea: ChatAndEmailWorld) -> None:
    await tea.send("ben", '/remind "One" wednesday')
    await tea.send("ben", '/remind "Two" thursday')
    await advance_to(tea, 14)
    assert (tea.list_times("ben", "One"), tea.list_times("ben", "Two")) == (["Wed 2 09:00"], ["Thu 3 09:00"])


@pytest.mark.parametrize(
    "line",
    [
        "/settings at:18:00",
        "/settings messages:channel",
        "/settings messages:weekly",
        '/away until:"8 december"',
    ],
)
async def test_settings_and_absences_do_not_move_a_reminder(tea: ChatAndEmailWorld, line: str) -> None:
    await tea.send("ben", line)
    assert "Thu 3 Dec, 09:00" in (await tea.send("ben", '/remind "Agenda" thursday')).text
    await advance_to(tea, 14)
    assert tea.list_times("ben", "Agenda") == ["Thu 3 09:00"]


async def test_a_reminder_in_the_past_is_refused(tea: ChatAndEmailWorld) -> None:
    result = await tea.send("ben", '/remind "Agenda" "30 november 2026 9:00"', expect="refusal")
    assert "is in the past" in result.text
    assert await tea.read_log("ben") == []


async def test_simultaneous_reminders_are_all_delivered(tea: ChatAndEmailWorld) -> None:
    for number in range(12):
        await tea.send("ben", f'/remind "Task {number}." thursday')
    await advance_to(tea, 4)
    assert all(tea.list_times("ben", f"Task {number}.") == ["Thu 3 09:00"] for number in range(12))
    assert len(tea.list_messages("ben")) == 2


async def test_reminder_of_a_former_member_is_logged_as_dropped(tea: ChatAndEmailWorld) -> None:
    await tea.send("ben", '/remind "Agenda" thursday')
    await tea.send("ben", "/member leave confirmed:yes")
    await advance_to(tea, 4)
    assert await read_outcomes(tea, "ben", "N-1") == [("requested", "dropped", "not_a_member")]


@pytest.mark.parametrize(("rejoins_after_days", "resumes"), [(4, True), (40, False)])
async def test_a_repeating_reminder_resumes_if_its_author_rejoins_soon(
    tea: ChatAndEmailWorld, rejoins_after_days: int, resumes: bool
) -> None:
    await tea.send("ben", '/remind "Agenda" "every thursday 9:00"')
    await tea.send("ben", '/remind "Slides" wednesday')
    await tea.send("ben", "/member leave confirmed:yes")
    await tea.world.advance(days=rejoins_after_days)
    await tea.send("ben", '/member join "civil society"')
    listed = (await tea.send("ben", "/reminder list")).text
    assert ("Agenda" in listed, "Slides" in listed) == (resumes, False)
    await tea.world.advance(days=14)
    assert tea.list_times("ben", "Agenda") == (["Thu 10 09:00", "Thu 17 09:00"] if resumes else [])
    assert (("requested", "sent", "scheduled") in await read_outcomes(tea, "ben", "N-1")) is resumes


async def test_a_snoozed_repeating_reminder_arrives_at_the_confirmed_time(tea: ChatAndEmailWorld) -> None:
    await tea.send("ben", '/remind "Agenda" "every thursday 9:00"')
    await advance_to(tea, 3, 10)
    await tea.send("ben", '/reminder snooze N-1 "in 1 hour"')
    text = (await tea.send("ben", '/reminder snooze N-1 "5 december 15:00"')).text
    assert "Sat 5 Dec, 15:00" in text
    assert "every Thursday at 09:00" in text
    await advance_to(tea, 11)
    assert tea.list_times("ben", "Agenda") == ["Thu 3 09:00", "Sat 5 15:00", "Thu 10 09:00"]


async def test_marking_a_repeating_reminder_as_done_ends_its_snooze(tea: ChatAndEmailWorld) -> None:
    await tea.send("ben", '/remind "Agenda" "every thursday 9:00"')
    await advance_to(tea, 3, 10)
    await tea.send("ben", '/reminder snooze N-1 "in 1 hour"')
    await tea.send("ben", "/reminder done N-1")
    await advance_to(tea, 11)
    assert tea.list_times("ben", "Agenda") == ["Thu 3 09:00", "Thu 10 09:00"]


async def test_a_repeating_reminder_names_its_time_zone_if_the_reader_has_another(
    tea: ChatAndEmailWorld,
) -> None:
    assert "at 09:00:" in (await tea.send("ben", '/remind "Own" "every thursday 9:00"')).text
    await tea.send("ben", '/settings zone:"Asia/Kathmandu"')
    await tea.send("ana", '/settings zone:"Pacific/Auckland"')
    assert "at 09:00 UTC" in (await tea.send("ana", '/remind "All" "every friday 9:00" to:group')).text
    assert (await tea.send("ben", "/reminder list")).text.count("at 09:00 UTC") == 1
    await advance_to(tea, 5)
    assert tea.list_times("ben", "Own") + tea.list_times("#main", "All") == ["Thu 3 03:15", "Fri 4 09:00"]
