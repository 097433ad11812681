"""A short absence does not cost a long turn."""

import pytest

from storage.rotation import turns
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.rotations import list_turn_holders, read_inbox_text


async def create_rotation(world: World, every: str = "month") -> list[Actor]:
    """Let Ben, Cleo and Dan take turns from 1 January, which is in 31 days. Return Ana, who coordinates, and them."""
    actors = await create_group(world)
    await actors[0].send(f'/rotation create role:host every:"every {every}" starts:2027-01-01 pool:"@ben, @cleo, @dan"')
    return actors


@pytest.mark.parametrize(
    ("every", "since", "until", "holder"),
    [
        ("month", "2026-12-10", "2027-01-15", "ben"),
        ("month", "2027-01-01", "2027-01-16", "cleo"),
        ("month", "2027-01-07", "2027-01-28", "cleo"),
        ("year", "2027-01-01", "2027-01-31", "ben"),
        ("year", "2027-01-01", "2027-02-05", "cleo"),
        ("4 weeks", "2027-01-01", "2027-01-02", "cleo"),
        ("10 days", "2027-01-01", "2027-01-02", "cleo"),
    ],
)
async def test_long_turn_tolerates_half_its_length_up_to_a_month(
    world: World, every: str, since: str, until: str, holder: str
) -> None:
    _, ben, *_ = await create_rotation(world, every)
    reply = await ben.send(f"/away since:{since} until:{until}")
    assert (await list_turn_holders(world))[0] == holder
    assert ("/rotation decline T-1" in reply.text) == (holder == "ben")


async def test_long_absence_later_in_a_turn_is_covered_when_it_begins(world: World) -> None:
    _, ben, cleo, _ = await create_rotation(world)
    assert "keep" not in (await ben.send("/away since:2027-01-11 until:2027-01-31")).text
    await world.advance(days=41)
    await cleo.send("/rotation accept T-1")
    assert (await list_turn_holders(world))[0] == "cleo"


async def test_coordinator_who_records_absences_reads_of_each_kept_turn(world: World) -> None:
    ana, *_ = await create_rotation(world)
    await ana.send("/away since:2027-01-01 until:2027-01-03 who:@ben")
    reply = await ana.send("/away since:2027-04-01 until:2027-04-03 who:@ben")
    assert reply.text.count("ben keeps") == 2


async def test_running_turn_goes_back_to_its_briefly_absent_holder_but_to_no_absent_stand_in(world: World) -> None:
    ana, ben, cleo, _ = await create_rotation(world)
    await world.advance(days=33)
    await ben.send("/away until:2027-01-06")
    await cleo.send("/away until:2027-01-06")
    await ana.send("/rotation assign T-1 @cleo", expect="refusal")
    await ana.send("/rotation assign T-1 @dan")
    await ana.click("Undo")
    assert (await list_turn_holders(world))[0] == "ben"


async def test_former_holder_volunteers_while_everybody_is_briefly_away(world: World) -> None:
    ana, ben, cleo = await create_group(world, members={"ana": "", "ben": "government", "cleo": "civil society"})
    await ana.send('/rotation create role:host every:"every month" starts:2026-12-05 pool:"government, civil society"')
    await ben.send("/rotation decline T-1")
    await world.advance(days=6)
    await ben.send("/away until:2026-12-10")
    await cleo.send("/away until:2026-12-10")
    await ben.send("/rotation accept T-1")
    assert (await list_turn_holders(world))[0] == "ben"


async def test_backup_is_not_about_to_leave_for_most_of_the_turn(world: World) -> None:
    _, _, cleo, _ = await create_rotation(world)
    await world.advance(days=31)
    await cleo.send("/away since:2027-01-05 until:2027-01-30")
    (running,) = await world.read_db(lambda tx: turns.list_running(tx, 1))
    assert running.backup is not None
    assert running.backup.name == "dan"


async def test_start_of_an_unanswered_turn_is_told_once_and_leaves_the_inbox(world: World) -> None:
    _, ben, *_ = await create_rotation(world)
    messages = (await world.advance(days=43)).list_dms("ben")
    assert sum("You are host" in text for text in messages) == 1
    assert "You are host" not in await read_inbox_text(ben)


@pytest.mark.parametrize("line", ["/rotation show", "/rotation show T-1", "/rotation show R-1 section:order"])
async def test_only_members_read_that_a_holder_is_away(world: World, line: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/rotation create scribe "every monday" starts:"7 december" pool:"@ben, @cleo, @dan" balanced:no')
    await ben.send("/rotation accept T-1")
    await ben.send('/away since:"7 december" until:"13 december"')

    assert "Needs cover" in (await ana.send(line)).text
    shown = (await world.get_actor("stranger").send(line)).text
    assert "ben" in shown
    assert "Needs cover" not in shown
    assert "away" not in shown
