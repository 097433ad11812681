"""The ways into a vote or a consensus poll: their spellings, and their entries in the **New** menu."""

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.repeated_polls import read_settings

SPELLINGS = (
    '/consensus "{}"',
    '/consensus poll "{}"',
    '/poll consensus "{}"',
    '/poll "{}" consensus',
    '/poll "{}" method:consensus',
    '/call "{}"',
)


@pytest.mark.parametrize(
    ("preset", "method"),
    [("", "call-for-consensus"), ("balanced", "consent"), ("ietf-rough-consensus", "rough-consensus")],
)
async def test_every_spelling_opens_the_consensus_poll_of_the_rules(world: World, preset: str, method: str) -> None:
    ana, ben, cleo, *_ = await create_group(world, charter=preset)
    for number, spelling in enumerate(SPELLINGS, 1):
        await ana.send(spelling.format(f"Adopt part {number}?") + " in 3 weeks")
        assert (await read_settings(world.app.store, number))["method"] == method, spelling
    for voter, word in ((ben, "yes"), (cleo, "+1")):
        receipt = await voter.send(f"/vote P-1 {word}")
        assert ("live with" if method == "rough-consensus" else "Agree") in receipt.text


async def test_proposal_binds_and_quick_poll_does_not(world: World) -> None:
    ana, *_ = await create_group(world, charter="roberts-majority")
    await ana.send('/proposal "Publish it?"')
    await ana.send('/quick poll "Where?" Accra, Lima')
    assert [(await read_settings(world.app.store, number))["is_binding"] for number in (1, 2)] == [True, False]


@pytest.mark.parametrize(
    ("preset", "vote", "consensus"),
    [
        ("", "Count Yes and No", "Passes unless somebody objects"),
        ("balanced", "Count Yes and No", "Needs support"),
        ("roberts-majority", "Count Yes and No", "Needs support"),
        ("consent", "Non-binding", "Passes unless somebody objects"),
        ("gnso-working-group", "Non-binding", "A facilitator"),
        ('majority overrides:"visibility=secret"', "Count Yes and No", "Non-binding"),
    ],
)
async def test_new_menu_says_what_each_way_does(world: World, preset: str, vote: str, consensus: str) -> None:
    ana, *_ = await create_group(world, charter=preset)
    menu = (await ana.send("/new")).text
    assert f"Vote: {vote}" in menu
    assert f"Consensus: {consensus}" in menu
    assert ("Already agreed: Non-binding" in menu) is consensus.startswith("Non-binding")


async def test_new_menu_promises_no_silence_under_the_groups_own_quorum(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/charter quorum half")
    assert "Consensus: Needs support" in (await ana.send("/new")).text
