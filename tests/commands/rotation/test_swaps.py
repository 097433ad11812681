"""Two members swap their turns."""

import pytest

from bot.errors import ErrorCode
from storage.rotation import rotations, turns
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.poll_group import list_audit_facts
from tests.support.scenarios.rotations import (
    ROTATION_MEMBERS,
    list_turn_holders,
    read_inbox_text,
    start_rotation,
)


async def test_swap_takes_effect_only_when_both_agree(world: World) -> None:
    _, (first, second, *_) = await start_rotation(world)
    form = await first.open_form("/rotation swap T-1")
    (menu,) = (field for field in form.fields if field.name == "who")
    assert {choice.value for choice in menu.choices} == set(await list_turn_holders(world)) - {first.name}
    assert (await first.submit_form(form, who=second.name)).text.startswith(
        f"Swap requested. You keep your turn until {second.name} accepts."
    )
    assert (await list_turn_holders(world))[:2] == [first.name, second.name]
    question = f"{first.name} would like to swap it for your turn from Tue 15 Dec."
    assert question in await read_inbox_text(second)
    await second.click("Respond")
    agreed = await second.click("Accept Tue 8 Dec")
    assert agreed.text == f"Your turn as facilitator starts on Tue 8 Dec. {first.name} starts on Tue 15 Dec."
    assert (await list_turn_holders(world))[:2] == [second.name, first.name]
    assert "Facilitator from Tue 15 Dec\nYour turn. Until Mon 21 Dec." in await read_inbox_text(first)
    assert (await list_audit_facts(world, "turn.swapped"))[0]["for"] == "T-2"


async def test_distant_turn_can_be_swapped(world: World) -> None:
    _, (_, _, third, fourth) = await start_rotation(world)
    await third.send(f"/rotation swap T-3 @{fourth.name}")
    assert f"{third.name} would like to swap" in await read_inbox_text(fourth)


@pytest.mark.parametrize("mover", [2, 3], ids=["requester", "partner"])
async def test_swap_request_outlives_a_change_of_region(world: World, mover: int) -> None:
    _, holders = await start_rotation(world)
    third, fourth = holders[2:]
    await third.send(f"/rotation swap T-3 @{fourth.name}")

    await holders[mover].send(f'/member join "{ROTATION_MEMBERS[holders[mover].name]}" region:Europe')
    await fourth.send("/rotation accept T-3")

    assert (await list_turn_holders(world))[2:4] == [fourth.name, third.name]


async def test_swap_request_ends_when_its_planned_turn_goes_to_somebody_else(world: World) -> None:
    _, (_, _, third, fourth) = await start_rotation(world)
    await third.send(f"/rotation swap T-3 @{fourth.name}")

    await third.send("/rotation optout")

    assert third.name not in await list_turn_holders(world)
    assert await world.read_db(lambda tx: {turn.swap_partner_number for turn in turns.list_unfinished(tx, 1)}) == {None}


async def test_turns_cannot_be_swapped_across_rotations(world: World) -> None:
    people, (first, *_) = await start_rotation(world)
    await people["zed"].send('/rotation create "scribe" every:monday')

    def get_scribe_turn(tx: UnitOfWork) -> tuple[str, str]:
        """Return a turn in the second rotation that someone else holds, and that holder's name."""
        rotation = rotations.find_by_number(tx, 1, 2)
        assert rotation is not None
        assignments = (
            (turn.short_id, holder.participant.name)
            for turn in turns.list_for_rotation(tx, rotation.id)
            for holder in turn.holders
        )
        return next((turn, name) for turn, name in assignments if name != first.name)

    turn, name = await world.read_db(get_scribe_turn)
    response = await first.send(f"/rotation swap T-1 @{name} for:{turn}", expect="refusal")
    assert response.text.startswith(f"{turn} belongs to a different rotation.")
    assert "would like to swap" not in await read_inbox_text(world.get_actor(name))


async def test_only_the_asked_member_can_respond_to_a_swap(world: World) -> None:
    _, (first, second, third, _) = await start_rotation(world)
    await first.send("/rotation accept")
    await first.send(f"/turn swap T-1 @{second.name}")
    assert (await third.send("/rotation accept T-1", expect="refusal")).error_code is ErrorCode.CONFLICT
    assert (await second.send("/turn no T-1")).text == f"{first.name} will keep the turn."
    assert (await list_turn_holders(world))[:2] == [first.name, second.name]
