"""What assignees hear and when, unassigned action items, and progress notes."""

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import GOVERNMENT, create_group


async def test_simultaneous_assignments_share_one_prompt_message(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Draft" @ben')
    await ana.send('/action "Print" @ben')
    (message,) = (await world.advance(minutes=5)).list_dms("ben")
    assert "Draft\n" in message
    assert "Print\n" in message


async def test_assignment_waits_for_the_assignees_hours(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ben.send("/settings zone:America/Los_Angeles")  # It is 01:00 there.
    await ana.send('/action "Draft" @ben')
    assert not (await world.advance(hours=7, minutes=59)).list_dms("ben")
    assert (await world.advance(minutes=1)).list_dms("ben")


@pytest.mark.parametrize("change", ["/action assign A-1 @ben, @cleo", "/action assign A-1 @cleo", "/action cancel A-1"])
async def test_change_that_is_undone_in_time_is_not_announced(world: World, change: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Draft" @ben')
    await world.advance(hours=2)
    await ana.send(change)
    await ana.click("Undo")
    later = await world.advance(days=4)
    assert not later.list_dms("ben")
    assert not later.list_dms("cleo")


async def test_assignee_hears_of_a_late_undo(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Draft" @ben')
    await world.advance(minutes=50)
    await ana.click("Undo")
    (message,) = (await world.advance(days=2)).list_dms("ben")
    assert "Draft\nAction item added (undone)" in message


async def test_unassigned_item_goes_to_the_first_who_takes_it(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/action "Print" @ben')
    assert "It is unassigned." in (await ana.send('/action "Draft" who:nobody')).text
    assert "Print" not in (await ben.send("/action list who:nobody")).text
    await ben.click("A-2 Draft")
    assert "Draft is now assigned to ben" in (await ben.click("Assign to me")).text
    assert "already assigned to ben" in (await cleo.send("/action take A-2", expect="refusal")).text
    await ben.click("Undo")
    await cleo.send("/action take A-2")


@pytest.mark.postgres
async def test_progress_note_is_shown_in_the_details_and_the_digest(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/action "Draft" @ben')
    await world.advance(hours=1)
    await ben.send('/action note A-1 "Half done"')
    assert "ben, Tue 1 Dec: “Half done”" in (await cleo.send("/action show A-1")).text
    assert "Draft · ben, Tue 1 Dec: “Half done”" in (await cleo.send("/digest show")).text


@pytest.mark.slow
async def test_number_of_owners_is_limited(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    member_list = " | ".join(f"@m{number}, government" for number in range(200))
    await ana.send(f"/member import {member_list}")
    assert (
        "at most 200 assignees"
        in (await ana.send('/action "Read it" who:government due:friday', expect="refusal")).text
    )
    assert (
        "too large to assign an"
        in (await ana.send('/action "Read it" who:everybody due:friday', expect="refusal")).text
    )
