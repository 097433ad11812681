"""Undo reverts the user's last command, unless others have built on it. In that case it offers an alternative."""

import pytest

from adapters.console.simulation import MAIN_CHANNEL
from tests.support.harness import World
from tests.support.scenarios.groups import create_group

MEMBERS = dict.fromkeys(("ana", "ben", "cleo"), "")


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ('/poll "Green tea?" friday', "Undone: Green tea?"),
        ('/action "Buy tea" @ben friday', "Undone. Buy tea was removed."),
        ('/remind friday "Buy tea"', "Undone. Buy tea was removed."),
        ("/away friday", "Undone. Everything is as it was before."),
        ('/rotation create "facilitator" "every monday"', "Undone. The rotation was removed."),
    ],
)
async def test_undo_button_and_command_give_the_same_reply(world: World, line: str, expected: str) -> None:
    await create_group(world, members=MEMBERS, stakeholders="none")
    ana = world.get_actor("ana")
    await ana.send(line)
    assert (await ana.click("Undo")).text.startswith(expected)
    await ana.send(line)
    assert (await ana.send("/undo confirmed:yes")).text.startswith(expected)


async def test_undo_in_a_direct_message_reverts_the_last_command_in_any_group(world: World) -> None:
    await create_group(world, members=MEMBERS, stakeholders="none")
    ana = world.get_actor("ana")
    await ana.send('/group create "Coffee"', "#coffee")
    for channel, text in (("#coffee", "Buy a cup"), (MAIN_CHANNEL, "Buy tea")):
        await world.advance(minutes=1)
        await ana.send(f'/action "{text}" friday', channel)
    assert (await ana.send_dm("/undo confirmed:yes")).text.startswith("Undone. Buy tea was removed.")
    assert "Buy tea" not in (await ana.send("/action list")).text
    assert "Buy a cup" in (await ana.send("/action list", "#coffee")).text


@pytest.mark.parametrize(
    ("first_line", "follow_up", "expected"),
    [
        (
            '/poll "Green tea?" friday',
            ("ben", "/vote P-1 yes"),
            "This cannot be undone, because someone has already responded.\n[1] Cancel poll",
        ),
        (
            '/rotation create "facilitator" "every monday" pool:@ben',
            ("ben", "/rotation accept T-1"),
            "This cannot be undone, because of a later change by ben: Rotation turn accepted.\n[1] Details",
        ),
    ],
)
async def test_undo_offers_an_alternative_after_others_have_acted(
    world: World, first_line: str, follow_up: tuple[str, str], expected: str
) -> None:
    await create_group(world, members=MEMBERS, stakeholders="none")
    ana = world.get_actor("ana")
    await ana.send(first_line)
    name, line = follow_up
    await world.get_actor(name).send(line)
    assert (await ana.send("/undo confirmed:yes", expect="refusal")).text == expected


@pytest.mark.parametrize("votes", ["after", "never"])
async def test_undo_never_skips_to_an_older_command(world: World, votes: str) -> None:
    """A vote has no undo, and the command before it must not be undone instead."""
    await create_group(world, members=MEMBERS, stakeholders="none")
    ana, ben = world.get_actors("ana", "ben")
    await ana.send(f'/poll "Green tea?" friday votes:{votes}')
    await ben.send("/away 3 weeks")
    await ben.send("/vote no")
    expected = "Your last action cannot be undone with this command.\n[1] Withdraw vote"
    assert (await ben.send("/undo confirmed:yes", expect="refusal")).text == expected
    assert (await ben.click("Withdraw vote")).text.startswith("Your vote has been withdrawn.")
    assert (
        await ben.send("/undo confirmed:yes", expect="refusal")
    ).text == "Your last action cannot be undone with this command."
    assert "You are away until" in (await ben.send("/away")).text


async def test_undo_after_an_objection_offers_to_withdraw_it(world: World) -> None:
    await create_group(world, members=MEMBERS, stakeholders="none")
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/poll "Green tea?" friday')
    await ben.send('/object P-1 "It is too dark"')
    assert (
        await ben.send("/undo confirmed:yes", expect="refusal")
    ).text == "Your last action cannot be undone with this command.\n[1] Withdraw"
    assert (await ben.click("Withdraw")).text.startswith("Withdrawn.")


async def test_undo_of_an_action_item_edit_expires_after_an_hour(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS, stakeholders="none")
    await ana.send('/action "Buy tea" friday')
    await ana.send("/action A-1 until monday")
    await world.advance(hours=1)
    refusal = await ana.click("Undo", expect="refusal")
    assert refusal.text == "The one-hour limit for undoing this action has passed."


async def test_typed_undo_names_the_change_and_asks_first(world: World) -> None:
    await create_group(world, members=MEMBERS, stakeholders="none")
    ana = world.get_actor("ana")
    await ana.send('/action "Buy tea"')
    await ana.send("/undo", expect="prompt")
    await ana.click("Keep it")
    asked = await ana.send("/undo", expect="prompt")
    assert asked.text.startswith("Do you want to undo your last action?\nBuy tea")
    assert "Buy tea" in (await ana.send("/action list")).text
    await ana.send("/undo", expect="prompt")
    assert (await ana.click("Undo")).text.startswith("Undone. Buy tea was removed.")


@pytest.mark.parametrize(
    ("who", "change"),
    [("@ana, @ben", "done A-1"), ("@ben", "done A-1"), ("@ben", 'note A-1 "Ordered"'), ("nobody", "take A-1")],
)
async def test_the_hour_begins_with_the_change_to_an_action_item(world: World, who: str, change: str) -> None:
    ana, ben, *_ = await create_group(world, members=MEMBERS, stakeholders="none")
    await ana.send(f'/action add "Buy tea" who:"{who}"')
    await world.advance(hours=2)
    await ben.send(f"/action {change}")
    await world.advance(minutes=59)
    await ben.click("Undo")
