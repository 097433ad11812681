"""Undo reverts the user's last command, unless others have built on it. In that case it offers an alternative."""

from __future__ import annotations

import pytest

from adapters.console.simulation import MAIN
from tests.support.harness import World
from tests.support.snapshot import played_once


@played_once
async def began(world: World) -> None:
    """Create a group of Ana, Ben and Cleo that decides by simple majority."""
    ana, ben, cleo = world.people("ana", "ben", "cleo")
    await ana.says('/group create "Tea" rules:majority')
    for member in (ben, cleo):
        await member.says("/join")


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ('/poll "Green tea?" friday', "Undone: Green tea?"),
        ('/action "Buy tea" @ben friday', "Undone: Buy tea."),
        ('/remind friday "Buy tea"', "Undone: Buy tea"),
        ("/away friday", "Undone. You are here."),
        ("/group charter propose consent", "Undone. Changed: your group uses Simple majority now."),
        ('/rota create "facilitator" "every monday"', "Undone. This rotation has ended."),
        ("/group set zone:Nairobi", "Undone: Time zone: UTC"),
    ],
)
async def test_a_pressed_and_a_typed_undo_answer_alike(world: World, line: str, expected: str) -> None:
    await began(world)
    ana = world.person("ana")
    await ana.says(line)
    assert (await ana.presses("Undo")).text.startswith(expected)
    await ana.says(line)
    assert (await ana.says("/undo")).text.startswith(expected)


async def test_in_a_private_message_the_last_step_in_any_group_is_undone(world: World) -> None:
    await began(world)
    ana = world.person("ana")
    await ana.says('/group create "Coffee"', "#coffee")
    for channel, text in (("#coffee", "Buy a cup"), (MAIN, "Buy tea")):
        await world.passes(minutes=1)
        await ana.says(f'/action "{text}" friday', channel)
    assert (await ana.whispers("/undo")).text.startswith("Undone: Buy tea.")
    assert "Buy tea" not in (await ana.says("/action list")).text
    assert "Buy a cup" in (await ana.says("/action list", "#coffee")).text


@pytest.mark.parametrize(
    ("first_line", "follow_up", "expected"),
    [
        ('/poll "Green tea?" friday', ("ben", "/vote P-1 yes"), "Somebody has voted.\n[1] Cancel poll"),
        (
            "/group charter propose consent",
            ("ben", '/poll "Green tea?" friday'),
            "A poll was opened under these rules.\n[1] Other rules",
        ),
        (
            '/rota create "facilitator" "every monday"',
            ("ben", "/turn yes"),
            "Somebody has answered.\n[1] End rotation",
        ),
    ],
)
async def test_after_its_time_undo_says_what_is_left(
    world: World, first_line: str, follow_up: tuple[str, str], expected: str
) -> None:
    await began(world)
    ana = world.person("ana")
    await ana.says(first_line)
    name, line = follow_up
    assert (await world.person(name).says(line)).ok
    assert (await ana.says("/undo")).text == f"Too late to undo this. {expected}"


@pytest.mark.parametrize("secret", ["no", "yes"])
async def test_only_the_last_step_is_undone(world: World, secret: str) -> None:
    """A vote has no undo, and the command before it must not be undone instead."""
    await began(world)
    ana, ben = world.people("ana", "ben")
    await ana.says(f'/poll "Green tea?" friday secret:{secret}')
    await ben.says("/away 3 weeks")
    assert (await ben.says("/vote no")).ok
    expected = "There is no Undo for what you did last.\n[1] Take my vote back"
    assert (await ben.says("/undo")).text == expected
    assert (await ben.presses("Take my vote back")).text.startswith("Your vote is taken back.")
    assert (await ben.says("/undo")).text == "There is no Undo for what you did last."
    assert "You are away until" in (await ben.says("/away")).text


async def test_an_objection_is_taken_back_by_its_own_button(world: World) -> None:
    await began(world)
    ana, ben = world.people("ana", "ben")
    await ana.says('/poll "Green tea?" friday')
    await ben.says('/object P-1 "It is too dark"')
    assert (await ben.says("/undo")).text == "There is no Undo for what you did last.\n[1] Withdraw"
    assert (await ben.presses("Withdraw")).text.startswith("Withdrawn.")


@pytest.mark.parametrize(
    ("change", "button"), [("", "Details"), ("done", "Open again"), ("until monday", "Details")]
)
async def test_an_action_can_be_undone_for_a_day(world: World, change: str, button: str) -> None:
    await began(world)
    ana = world.person("ana")
    await ana.says('/action "Buy tea" friday')
    if change:
        await ana.says(f"/action A-1 {change}")
    await world.passes(days=1, minutes=1)
    assert (await ana.presses("Undo")).text == f"Too late to undo this. A day has passed.\n[1] {button}"
