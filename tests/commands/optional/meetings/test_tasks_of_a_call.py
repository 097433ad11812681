"""The dates of a write-up follow its call, and so do the tasks that are due at the next one."""

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group


@pytest.fixture
async def ana(world: World) -> Actor:
    """The chair of a call on Thursdays. It is Saturday 5 December, and M-1 has been held."""
    ana, *_ = await create_group(world)
    await ana.send('/meet "Call" "every thursday 22:00"')
    await world.advance(days=4)
    return ana


async def show_task(ana: Actor) -> str:
    return (await ana.send("/action show A-1")).text


@pytest.mark.parametrize(
    ("zone", "words", "due"),
    [
        ("UTC", "tomorrow", "Fri 4 Dec"),
        ("Asia/Tokyo", "by Friday", "Fri 4 Dec"),
        ("America/Lima", "in 5 days", "Tue 8 Dec"),
        ("Asia/Tokyo", "by Monday 10:00", "Mon 7 Dec, 19:00"),
    ],
)
async def test_due_date_counts_from_the_call_in_the_groups_zone(ana: Actor, zone: str, words: str, due: str) -> None:
    await ana.send(f"/settings zone:{zone}")

    preview = await ana.send(f'/minutes write M-1 actions:"Ben to send slides {words}"')
    await ana.click("Save")

    task = await show_task(ana)
    assert "Send slides\n" in task
    assert due in task
    assert ("this date has passed" in preview.text) is (due == "Fri 4 Dec")


@pytest.mark.slow
async def test_record_and_task_name_their_meeting(world: World, ana: Actor) -> None:
    await ana.send('/minutes write M-1 who:@ana,@ben decisions:"Buy tea" actions:"Ben to buy it" confirmed:yes')
    await ana.send('/action add "Unrelated"')
    await world.advance(days=5, hours=13, minutes=10)
    await ana.send('/action add "Raised in the call"')

    for line, meeting in (("poll show P-1", "M-1"), ("action show A-1", "M-1"), ("action show A-3", "M-2")):
        assert f"meeting: {meeting.lower()}" in (await ana.send(f"/{line}")).text.lower()
    assert "meeting" not in (await ana.send("/action show A-2")).text


@pytest.mark.slow
@pytest.mark.postgres
@pytest.mark.parametrize(
    "lines",
    [
        ['/minutes write M-1 actions:"Ben to send slides by next meeting" confirmed:yes'],
        ['/action add "Send slides" who:@ben due:"next meeting"'],
        ["/action @ben to send slides by next meeting"],
        ['/action add "Send slides" who:@ben', '/action edit A-1 due:"next meeting"'],
    ],
)
async def test_task_follows_its_meeting(ana: Actor, lines: list[str]) -> None:
    for line in lines:
        if not (await ana.send(line, expect="any")).ok:
            await ana.click("Confirm")
    assert "Thu 10 Dec" in await show_task(ana)

    await ana.send("/meeting cancel M-2 confirmed:yes")
    assert "Thu 17 Dec" in await show_task(ana)

    await ana.send('/meeting edit M-3 "18 december 22:00" series:no')
    assert "Fri 18 Dec" in await show_task(ana)


async def test_undo_of_the_cancellation_brings_the_task_back(ana: Actor) -> None:
    await ana.send('/action add "Send slides" who:@ben due:"next meeting"')
    await ana.send("/meeting cancel M-2 confirmed:yes")

    await ana.click("Undo")

    assert "Thu 10 Dec" in await show_task(ana)


@pytest.mark.parametrize(("due", "edit"), [("10 december", ""), ("next meeting", "9 december")])
async def test_task_with_a_date_of_its_own_stays(ana: Actor, due: str, edit: str) -> None:
    await ana.send(f'/action add "Send slides" who:@ben due:"{due}"')
    if edit:
        await ana.send(f'/action edit A-1 due:"{edit}"')

    await ana.send("/meeting cancel M-2 confirmed:yes")

    assert ("Wed 9 Dec" if edit else "Thu 10 Dec") in await show_task(ana)


async def test_disputer_who_is_taken_off_is_asked_and_reminded(world: World, ana: Actor) -> None:
    await world.advance(days=2, hours=3)
    await ana.send('/minutes write M-1 who:@ana,@ben,@cleo decisions:"Buy tea" confirmed:yes')
    await world.get_actor("cleo").send('/object P-1 "I was not there"')

    removal = await ana.send("/meeting rsvp M-1 present @ana @ben complete:yes")
    days = [removal, await world.advance(days=1), await world.advance(days=2)]

    assert sum("Does your dispute still stand?" in dm for day in days for dm in day.list_dms("cleo")) == 2
