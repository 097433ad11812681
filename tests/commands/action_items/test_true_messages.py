"""What is said of an action item is so. The clock starts on Tuesday 1 December 2026, at 09:00 UTC."""

import pytest

from bot.parse.parser import MAX_BATCH_SIZE
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group


@pytest.fixture
async def ana(world: World) -> Actor:
    ana, *_ = await create_group(world)
    return ana


@pytest.mark.postgres
@pytest.mark.parametrize("ending", ["/action done A-1", "/action cancel A-1 series:no"])
async def test_reopening_takes_back_the_next_date_and_can_be_undone(world: World, ana: Actor, ending: str) -> None:
    await ana.send('/action "Check the lights" @ben due:"every friday"')
    listed = (await ana.send("/action list")).text
    await ana.send(ending)
    continued = (await ana.send("/action list")).text
    await ana.send("/action reopen A-1")
    await ana.click("Undo")
    assert (await ana.send("/action list")).text == continued
    await ana.send("/action reopen A-1")
    assert (await ana.send("/action list")).text == listed
    assert "Check the lights" not in (await ana.send("/action list state:cancelled")).text
    await world.advance(days=5)
    assert "Fri 11 Dec" in (await ana.send("/action list")).text


@pytest.mark.parametrize(
    "line", ['/action edit A-1 skip:"4 dec"', '/action edit A-1 pause:"3 dec to 5 dec"', "/group pause 3 dec to 5 dec"]
)
async def test_what_held_for_one_date_ends_with_it(ana: Actor, line: str) -> None:
    await ana.send('/action "Send the bulletin" @ben due:"every friday"')
    await ana.send('/action edit A-1 text:"Special issue" who:@cleo series:no')
    await ana.send(line)
    text = (await ana.send("/action show A-1")).text
    assert "Send the bulletin" in text
    assert "Assigned to ben, due Fri 11 Dec" in text


async def test_what_held_for_one_date_moves_with_its_weekday(ana: Actor) -> None:
    await ana.send('/action "Send the bulletin" @ben due:"every friday"')
    await ana.send('/action edit A-1 text:"Special issue" who:@cleo series:no')
    await ana.send('/action edit A-1 every:thursday skip:"10 dec"')
    assert "Assigned to cleo, due Thu 3 Dec" in (await ana.send("/action show A-1")).text


@pytest.mark.postgres
@pytest.mark.parametrize(("is_undone", "true", "false"), [(False, "22 Dec", "18 Dec"), (True, "18 Dec", "22 Dec")])
async def test_only_the_present_due_date_is_announced(
    world: World, ana: Actor, is_undone: bool, true: str, false: str
) -> None:
    await ana.send('/action "Draft it" @ben due:"15 dec"')
    await world.advance(days=1, hours=3)
    await ana.send('/action edit A-1 due:"18 dec"')
    await ana.send('/action edit A-1 due:"22 dec"')
    if is_undone:
        await ana.click("Undo")
    text = "".join((await world.advance(days=1)).list_dms("ben"))
    assert true in text
    assert false not in text


async def test_only_a_requested_reminder_names_its_sender(world: World, ana: Actor) -> None:
    await ana.send('/action "Draft it" @ben due:"15 dec"')
    await world.advance(days=1, hours=3)
    sent = (await ana.send("/action remind A-1")).list_dms("ben") + (await world.advance(hours=1)).list_dms("ben")
    assert "ana sent you this reminder." in "".join(sent)
    later = "".join((await world.advance(days=13)).list_dms("ben"))
    assert "Draft it" in later
    assert "sent you this reminder" not in later


@pytest.mark.parametrize("line", ["/action show A-1", "/action list"])
async def test_an_overdue_item_says_so(world: World, ana: Actor, line: str) -> None:
    await ana.send('/action "Draft it" @ben due:tomorrow')
    assert "Overdue:" not in (await ana.send(line)).text
    await world.advance(days=3)
    assert "Overdue: Draft it" in (await ana.send(line)).text


async def test_a_superseded_decision_takes_no_task_and_offers_none(world: World, ana: Actor) -> None:
    for pier in ("old", "new"):
        await ana.send(f'/agreed "Use the {pier} pier" present:all')
        await world.advance(days=8)
    await ana.send('/action "Paint it" @ben')
    await ana.send("/decision supersede D-1 by:D-2")
    for line in ('/action "Paint it" poll:P-1', '/action "Paint it" decision:D-1', "/action edit A-1 poll:P-1"):
        assert "no longer in force" in (await ana.send(line, expect="refusal")).text
    assert "Add action item" not in (await ana.send("/poll show P-1")).text


@pytest.mark.parametrize("command", ["action done A", "action cancel A", "poll close P", "reminder done N"])
async def test_too_many_ids_are_answered_with_the_limit(ana: Actor, command: str) -> None:
    path, _, letter = command.rpartition(" ")
    ids = " ".join(f"{letter}-{number}" for number in range(1, MAX_BATCH_SIZE + 2))
    assert f"at most {MAX_BATCH_SIZE} ids" in (await ana.send(f"/{path} {ids}", expect="refusal")).text


@pytest.mark.parametrize("line", ["/action show A-1 A-2", "/action note A-1 A-2", '/action "More" poll:"P-1, P-2"'])
async def test_several_ids_in_the_place_of_one_are_not_called_unknown(ana: Actor, line: str) -> None:
    await ana.send('/action "First"')
    await ana.send('/action "Second"')
    assert "Enter only one id" in (await ana.send(line, expect="refusal")).text
