"""A meeting and its records agree about who came, whichever form corrects that."""

import pytest

from storage import audit_queries
from storage.polls import agreements
from storage.polls.polls import Poll
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.write_ups import get_present

THREE = {"ana", "ben", "cleo"}
TWO = {"ana", "ben"}
REMOVALS = {
    "record": ('ana: /poll edit P-1 present:"Ana, Ben"', "The whole meeting"),
    "attendance": ("ana: /meeting rsvp M-1 present @ana @ben complete:yes", ""),
    "write-up": ("ana: /minutes write M-1 who:@ana,@ben confirmed:yes", ""),
    "own": ("cleo: /poll absent P-2", ""),
}


@pytest.fixture
async def members(world: World) -> list[Actor]:
    """Ana, Ben, Cleo and Dan. The first three were at yesterday's M-1, which agreed P-1 and P-2."""
    members = await create_group(world)
    await members[0].send('/meet "Call" yesterday 15:00 confirmed:yes')
    await members[0].send('/minutes write M-1 who:@ana,@ben,@cleo decisions:"Rent the hall | Buy tea" confirmed:yes')
    return [*members]


async def get_lists(world: World, count: int = 2) -> list[set[str]]:
    """Return those present at M-1, and then for each record."""

    def query(tx):
        names = audit_queries.get_participant_names(tx, 1)
        return [{names[n] for n in agreements.get_attendee_numbers(tx, number + 1)} for number in range(count)]

    return [await get_present(world), *await world.read_db(query)]


async def get_deadline(world: World):
    return await world.read_db(lambda tx: tx.get_one(Poll, 1).closes_at)


async def remove_cleo(world: World, route: str):
    line, answer = REMOVALS[route]
    name, _, line = line.partition(": ")
    actor = world.get_actor(name)
    reply = await actor.send(line, expect="prompt" if answer else "success")
    return actor, await actor.click(answer) if answer else reply


@pytest.mark.parametrize("route", REMOVALS)
async def test_removal_reaches_everything_and_one_undo_restores_it(world: World, members, route: str) -> None:
    await world.advance(days=1)
    deadline = await get_deadline(world)

    actor, receipt = await remove_cleo(world, route)

    assert (await get_lists(world), await get_deadline(world)) == ([TWO] * 3, deadline)
    assert "P-2" in receipt.text
    await actor.click("Undo")
    assert await get_lists(world) == [THREE] * 3
    await actor.send("/audit verify")


@pytest.mark.slow
@pytest.mark.parametrize("route", ["record", "attendance"])
async def test_disputer_is_asked_and_gets_time(world: World, members, route: str) -> None:
    ana, _, cleo, _ = members
    await cleo.send('/object P-1 "I was not there."')
    await world.advance(days=2, hours=12)
    deadline = await get_deadline(world)

    await remove_cleo(world, route)

    assert await get_deadline(world) > deadline
    assert "you are not on it. Does your dispute still stand?" in (await cleo.send("/inbox")).text
    await cleo.send("/objection resolve O-1")
    await ana.click("Undo", expect="refusal")


async def test_somebody_can_miss_only_one_decision(world: World, members) -> None:
    await members[0].send('/poll edit P-1 present:"Ana, Ben"', expect="prompt")
    assert await get_lists(world) == [THREE] * 3
    await members[0].click("Only this decision")
    assert await get_lists(world) == [THREE, TWO, THREE]


async def test_recorder_takes_nobody_off_the_meeting_whom_another_listed(world: World, members) -> None:
    ben = members[1]
    await ben.send('/agreed "Buy cups" yesterday')
    assert "still list cleo" in (await ben.send('/poll edit P-3 present:"Ana, Ben"')).text
    assert await get_lists(world, 3) == [THREE, THREE, THREE, TWO]


async def test_whoever_a_record_lists_joins_its_meeting(world: World, members) -> None:
    ana, *_, dan = members
    await ana.send('/agreed "Buy cups" yesterday present:@ana @dan')
    assert await get_lists(world) == [THREE | {"dan"}, THREE, THREE]
    await ana.click("Undo")
    assert await get_present(world) == THREE

    await ana.send('/poll edit P-1 present:"Ana, Ben, Cleo, Dan"')
    assert await get_present(world) == THREE | {"dan"}
    await dan.send("/poll show P-1")
    await dan.click("I did not attend")
    await ana.send('/poll edit P-2 present:"Ana, Dan" confirmed:yes', expect="refusal")
    assert await get_lists(world) == [THREE] * 3


async def test_undo_of_a_record_spares_the_attendance_of_the_next(world: World, members) -> None:
    ana, ben, *_ = members
    await ana.send('/agreed "Buy cups" yesterday present:@ana @dan')
    await ben.send('/agreed "Buy pots" yesterday present:@ben @dan')
    await ana.click("Undo")
    meeting, *_, last = await get_lists(world, 4)
    assert "dan" in meeting & last


@pytest.mark.slow
@pytest.mark.parametrize("line", ["/meeting rsvp M-1 present @dan", "/minutes write M-1 who:@ana,@ben,@cleo,@dan"])
async def test_addition_to_an_ended_meeting_asks_about_its_records(world: World, members, line: str) -> None:
    ana = members[0]
    await world.advance(days=1)
    deadline = await get_deadline(world)
    for answer, listed in (("Not for these decisions", THREE), ("Also for P-1 and P-2", THREE | {"dan"})):
        await ana.send(line, expect="prompt")
        await ana.click(answer)
        if "write" in line:
            await ana.click("Save")
        assert await get_lists(world) == [THREE | {"dan"}, listed, listed]
        assert (await get_deadline(world) > deadline) is ("dan" in listed)
        await ana.click("Undo")
        assert await get_lists(world) == [THREE] * 3


async def test_whoever_cannot_edit_the_records_adds_nobody_to_them(world: World, members) -> None:
    _, ben, _, dan = members
    assert (
        "Nobody was added to P-1 and P-2." in (await ben.send("/meeting rsvp M-1 present @dan add_to_records:yes")).text
    )
    await ben.click("Undo")
    await dan.send("/meeting rsvp M-1 present")
    await dan.click("Agree")
    assert await get_lists(world) == [THREE | {"dan"}, THREE, THREE]


async def test_final_record_keeps_its_list_and_says_what_has_changed(world: World, members) -> None:
    ana, ben, cleo, _ = members
    await world.advance(days=7)

    await cleo.send("/poll absent P-1")

    assert await get_lists(world) == [TWO, THREE, THREE]
    for line in ("/minutes M-1", "/poll show P-1", "/decision show D-1"):
        assert "cleo has since been taken off the attendance list" in (await ben.send(line)).text, line
    assert "counted as present for P-1 and P-2" in (await ana.send("/inbox")).text
    assert "P-1 lists cleo as present" in (await ana.send("/minutes approve M-1", expect="prompt")).text
    await ana.send('/poll edit P-1 "Rent the small hall"')
    assert (await get_lists(world, 3))[-1] == TWO


async def test_approved_minutes_keep_their_attendance(world: World, members) -> None:
    ana, _, cleo, _ = members
    await world.advance(days=7)
    await ana.send("/minutes approve M-1 confirmed:yes")
    await cleo.send("/poll absent P-1", expect="refusal")

    assert "Add correction" in (await ana.send('/meeting decide "Buy cups" meeting:M-1 present:all')).text
    assert "Add correction" in (await cleo.send("/poll absent P-3")).text

    assert await get_lists(world, 3) == [THREE, THREE, THREE, {"ana", "ben", "dan"}]


async def test_record_without_a_meeting_is_its_own_attendance(world: World, members) -> None:
    ana, ben, _, dan = members
    await ana.send('/agreed "Buy cups" today present:@ana @ben @cleo')
    await ana.send('/poll edit P-3 present:"Ana, Ben"')
    assert "I did not attend" not in (await dan.send("/poll show P-3")).text
    await ben.send("/poll absent P-3")
    assert await get_lists(world, 3) == [THREE, THREE, THREE, {"ana"}]


async def test_records_follow_their_meeting_while_the_module_is_off(world: World, members) -> None:
    await members[0].send("/group modules off:meetings")
    await remove_cleo(world, "own")
    assert await get_lists(world) == [TWO] * 3


async def test_reopened_record_has_lost_whom_its_meeting_lost(world: World, members) -> None:
    await members[0].send('/poll cancel P-1 "A slip" confirmed:yes')
    await remove_cleo(world, "own")
    await members[0].send("/poll reopen P-1")
    assert await get_lists(world) == [TWO] * 3


async def test_digest_counts_the_meeting_rather_than_its_final_records(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": "government", "ben": "government", "cleo": "civil society"})
    for number in (1, 2):
        await ana.send('/meet "Call" yesterday 15:00 confirmed:yes')
        await ana.send(f'/minutes write M-{number} who:all decisions:"Adopt part {"AB"[number - 1]}" confirmed:yes')
        await world.advance(days=7)
    assert "not being heard" not in (await ana.send("/digest")).text
    for number in (1, 2):
        await ana.send(f"/meeting rsvp M-{number} absent @cleo")
    assert "Civil society is not being heard" in (await ana.send("/digest")).text
