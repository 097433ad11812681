"""Reminders: one-off and recurring, personal and for the group, missed and snoozed."""

from datetime import timedelta

import pytest

from bot.contracts.interactions import Form
from bot.errors import ErrorCode
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.poll_group import list_audit_kinds
from tests.support.snapshot import cached_setup


@cached_setup
async def add_three_members(world: World) -> list[Actor]:
    """Add Ana (coordinator), Ben and Cleo to a group in Berlin, where it is Tuesday 1 December, 10:00."""
    actors = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await actors[0].send("/group settings zone:Berlin")
    return actors


async def read_inbox(actor: Actor) -> str:
    return (await actor.send("/inbox")).text


# One-off reminders


async def test_reminder_with_a_time_is_sent_as_its_own_message(world: World) -> None:
    ana, ben, _ = await add_three_members(world)
    response = await ana.send('/remind "Call the printer" "in 2 hours"')
    assert response.text.startswith("Reminder set for Tue 1 Dec, 12:00")
    assert not (await world.advance(minutes=119)).posts
    response = await world.advance(minutes=1)
    assert response.posts == ["Reminder: Call the printer\n[1] Done  [2] In 1 hour  [3] Tomorrow"]
    assert response.list_dms("ana")
    assert (await ana.click("Done")).text == "Completed: Call the printer\n[1] Undo"
    assert "Call the printer" not in await read_inbox(ana)
    assert not (await world.advance(days=30)).list_dms("ana")
    assert (await ben.send("/reminder cancel N-1", expect="refusal")).error_code is ErrorCode.NOT_FOUND
    assert not [kind for kind in await list_audit_kinds(world) if kind.startswith("reminder")]


async def test_reminder_with_only_a_date_is_sent_with_the_daily_message(world: World) -> None:
    ana, *_ = await add_three_members(world)
    response = await ana.send('/remind "Call the printer" friday')
    assert response.text.startswith("Reminder set for Fri 4 Dec")
    assert "Call the printer" not in await read_inbox(ana)
    (message,) = (await world.advance(days=3)).list_dms("ana")
    assert message.startswith("Reminder: Call the printer\n[1] Done  [2] In 1 hour  [3] Tomorrow")
    await ana.click("Done")
    assert "Call the printer" not in await read_inbox(ana)


@pytest.mark.parametrize(("days", "when", "hours"), [(0, "tonight", 8), (3, "saturday", 23)])
async def test_reminder_is_sent_on_its_day_if_no_daily_message_is_due(
    world: World, days: int, when: str, hours: int
) -> None:
    ana, *_ = await add_three_members(world)
    await world.advance(days=days)
    response = await ana.send(f'/remind "Call the printer" {when}')
    assert not response.posts
    assert not (await world.advance(hours=hours - 1)).list_dms("ana")
    assert (await world.advance(hours=1)).list_dms("ana")


async def test_ambiguous_day_of_the_month_asks_whether_to_repeat(world: World) -> None:
    ana, *_ = await add_three_members(world)
    await world.advance(days=9)
    response = await ana.send('/remind "Pay the rent" "first monday of the month"', expect="refusal")
    assert response.text == "Should this happen once or every month?\n[1] Once, on Mon 4 Jan 2027  [2] Every month"
    assert "every month on the first Monday" in (await ana.click("Every month")).text


async def test_group_reminder_is_posted_in_every_channel_and_stays(world: World) -> None:
    ana, ben, cleo = await add_three_members(world)
    await ana.send("/group channel group:Tea", "#second")
    response = await ben.send('/remind "The report is due" "friday 15:00" to:group')
    assert response.text.startswith("Group reminder set for Fri 4 Dec, 15:00")
    assert (await cleo.send("/reminder cancel N-1", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    response = await world.advance(days=4)
    assert response.get_post() == response.get_post("#second") == "Reminder from ben: The report is due"
    await world.advance(days=7)
    world.get_message("The report is due")
    assert await list_audit_kinds(world, "N-1") == ["reminder.added"]


# Recurring reminders


@pytest.mark.ci
@pytest.mark.postgres
async def test_recurring_reminder_repeats_until_stopped(world: World) -> None:
    ana, *_ = await add_three_members(world)
    response = await ana.send('/remind "Agenda" "every other tuesday 14:00"')
    assert "then every 2 weeks on Tuesday at 14:00: Agenda" in response.text
    assert len((await world.advance(hours=4)).posts) == 1
    assert not (await world.advance(days=13)).list_dms("ana")
    await world.restart()
    assert len((await world.advance(days=1)).posts) == 1
    assert "“Agenda” is due every 2 weeks on Tuesday at 14:00" in (await ana.send("/reminder list")).text
    await ana.click("Stop", expect="prompt")
    assert (await ana.click("This and all later ones")).text.startswith("Cancelled: Agenda")
    assert all(post.is_edited for post in (await world.advance(days=60)).step.posts), "only the pinned card"


# Downtime


async def test_reminders_missed_during_downtime_are_combined(world: World) -> None:
    ana, ben, _ = await add_three_members(world)
    for line in (
        '"Renew the room" "in 2 hours" to:group',
        '"Send the report" "tomorrow 12:00" to:group',
        '"Standup" "every day 9:00" to:group',
    ):
        await ana.send(f"/remind {line}")
    await ben.send('/remind "Buy tea" "in 2 hours"')
    world.simulation.clock.advance_to(world.now + timedelta(days=3))
    response = await world.restart()
    (post,) = (post.text for post in response.step.posts if post.channel_name == "#main")
    assert [line for line in post.splitlines() if line.startswith("Reminder")] == [
        "Reminder from ana: Renew the room",
        "Reminder from ana: Standup",
        "Reminder from ana: Send the report",
    ]
    assert "This reminder was due Tue 1 Dec, 12:00." in post
    assert len(response.list_dms("ben")) == 1
    assert [post for post in (await world.advance(days=1)).posts if "Reminder" in post] == [
        "Reminder from ana: Standup"
    ]


# Snoozing and editing


async def test_snoozing_twice_sends_one_reminder(world: World) -> None:
    ana, *_ = await add_three_members(world)
    await ana.send('/remind "Slides" "in 1 hour"')
    await world.advance(hours=1)
    for expected in ("Reminder set for Tue 1 Dec, 14:00: Slides", "Nothing was changed."):
        response = await ana.send('/reminder snooze N-1 "in 3 hours"')
        assert response.text.split("\n")[0] == expected
    assert len((await world.advance(days=3)).list_dms("ana")) == 1
    assert (await ana.send("/reminder snooze N-1 yesterday", expect="refusal")).error_code is ErrorCode.MALFORMED


@pytest.mark.parametrize(("label", "expected"), [("In 1 hour", "Tue 1 Dec, 12:00"), ("Tomorrow", "Wed 2 Dec")])
async def test_reminder_is_snoozed_with_one_click(world: World, label: str, expected: str) -> None:
    ana, *_ = await add_three_members(world)
    await ana.send('/remind "Slides" "in 1 hour"')
    await world.advance(hours=1)
    assert expected in (await ana.click(label)).text
    assert len((await world.advance(days=3)).list_dms("ana")) == 1


async def test_reminder_can_be_edited_and_undone(world: World) -> None:
    ana, *_ = await add_three_members(world)
    await ana.send('/remind "Slides" "every friday"')
    assert (await ana.click("Edit", expect="prompt")).error_code is ErrorCode.INCOMPLETE
    form = world.last_response
    assert isinstance(form, Form)
    assert [field.value for field in form.fields] == ["Slides", "2026-12-04 09:00", "", "", ""]
    await ana.submit_form(form, text="Big slides", when="tomorrow 12:00", expect="prompt")
    response = await ana.click("This and all later ones")
    assert "Big slides" in response.text
    listed = (await ana.send("/reminder list")).text
    assert "Big slides" in listed
    assert "every Wednesday at 12:00" in listed
    await ana.send('/remind "Tea" "tomorrow 13:00"')
    assert (await ana.send("/undo confirmed:yes")).text == "Undone. Tea was removed."
    assert len((await world.advance(days=3)).list_dms("ana")) == 1


async def test_personal_reminder_in_a_direct_message_needs_no_group(world: World) -> None:
    ana, *_ = await add_three_members(world)
    await ana.send('/group create "Coffee"', "#coffee")
    assert "Wed 2 Dec, 10:00" in (await ana.send_dm('/remind "Call" tomorrow 10:00')).text, "as in Berlin"
    await ana.send('/remind "Grind" friday', "#coffee")
    listed = (await ana.send_dm("/reminder list")).text
    assert listed.index("Call") < listed.index("Grind")
    assert "Which group do you mean?" in (await ana.send_dm('/remind group "Call" tomorrow', expect="refusal")).text
