"""A meeting supplies the attendance of a record, and lists it in its minutes."""

import pytest

from storage.polls import agreements
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


@pytest.mark.parametrize("line", ['/agreed "Rent the hall" yesterday', '/meeting decide "Rent the hall" meeting:M-1'])
async def test_decision_is_recorded_the_day_after_its_meeting(world: World, line: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/meet "Weekly call" "in 1 hour"')
    await ana.send('/meeting decide "Too soon" meeting:M-1', expect="refusal")
    await world.advance(minutes=65)
    await ana.send("/meeting rsvp M-1 present @ana @ben @cleo")
    await world.advance(days=1)
    await ana.send(line)
    assert "3 of 4 present" in (await ana.send("/poll show P-1")).text
    minutes = (await ana.send("/meeting show M-1")).text
    assert minutes.count("Rent the hall. Agreed on Tue 1 Dec, as recorded by ana.") == 1, "under Decisions only"


PAST_MEETING = '/meet "Call" yesterday 15:00 confirmed:yes'


async def count_present(world: World, poll_id: int = 1) -> int:
    return len(await world.read_db(lambda tx: agreements.get_attendee_numbers(tx, poll_id)))


@pytest.mark.parametrize(
    "line",
    [
        "cleo: /apologies M-1",
        "ana: /meeting rsvp M-1 absent @cleo",
        "ana: /meeting rsvp M-1 present @ana @ben complete:yes",
    ],
)
async def test_correction_of_attendance_reaches_only_open_records(world: World, line: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send(PAST_MEETING)
    await ana.send("/meeting rsvp M-1 present @ana @ben @cleo")
    await ana.send('/agreed "Rent the hall" yesterday')
    await world.advance(days=7)
    await ana.send('/meeting decide "Buy a piano" meeting:M-1')
    name, _, command = line.partition(": ")

    assert "present in P-2." in (await world.get_actor(name).send(command)).text

    assert [await count_present(world, poll_id) for poll_id in (1, 2)] == [3, 2]


async def test_past_meeting_takes_the_attendance_of_its_records(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/agreed "Rent the hall" yesterday present:@ana @ben @cleo')
    await world.advance(minutes=1)
    await ana.send(PAST_MEETING)
    await ana.click("Undo")
    await ana.send(PAST_MEETING)
    assert "3 of 4" in (await ben.send("/minutes")).text

    await ben.click("I did not attend")
    assert await count_present(world) == 2
    await ana.send("/meeting edit M-2 last friday 10:00")
    assert "2 of 4" not in (await ben.send("/minutes")).text


async def test_minutes_wait_for_their_records_and_take_no_later_one(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(PAST_MEETING)
    await ana.send('/agreed "Rent the hall" yesterday present:all')
    assert "Mark as approved" not in (await ana.send("/minutes")).text
    assert "Fri 4 Dec" in (await ana.send("/minutes approve M-1", expect="refusal")).text
    await world.advance(days=7)
    await ana.send("/minutes approve M-1 confirmed:yes")

    for line in ('/meeting decide "Buy a piano" meeting:M-1', '/poll edit P-1 "Rent the small hall"'):
        assert "not in the minutes" in (await ana.send(line)).text


async def test_final_record_has_one_correction_at_a_time(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/agreed "The budget is 100" present:all')
    await world.advance(days=7)
    await ana.send('/poll edit P-1 "The budget is 200"')
    await ana.send('/poll edit P-1 "The budget is 300"', expect="refusal")
    await ana.send('/poll cancel P-2 "A slip" confirmed:yes')
    await ana.send('/poll edit P-1 "The budget is 300"')
    await world.advance(days=7)
    await ana.send('/poll edit P-1 "The budget is 400"', expect="refusal")
    await ana.send('/poll edit P-3 "The budget is 400"')
