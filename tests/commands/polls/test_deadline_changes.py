"""Who can move a deadline, how far, and who hears of it."""

from datetime import timedelta

import pytest

from storage.polls.polls import Poll
from tests.support.harness import START, Actor, Expectation, World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.new_groups import activate_group


async def move_deadline(actor: Actor, days: int, expect: Expectation = "success") -> str:
    return (await actor.send(f'/poll extend P-1 "in {days} days" "Wrong date"', expect=expect)).text


async def test_earlier_deadline_leaves_three_working_days_and_reaches_every_voter(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Adopt?"')
    await ben.send("/vote P-1 yes")
    await move_deadline(ana, 30)
    assert "Nothing was changed" in await move_deadline(ana, 30)
    assert "three working days" in await move_deadline(ana, 2, "refusal")
    await move_deadline(ana, 3)
    sent = await world.advance(days=1)
    assert all("closes earlier: Fri 4 Dec" in "".join(sent.list_dms(name)) for name in ("ben", "cleo", "dan"))
    await world.advance(days=2)
    assert await world.read_db(lambda tx: tx.get_one(Poll, 1).ended_at) == START + timedelta(days=3)


async def test_earlier_deadline_keeps_the_minimum_period_and_can_be_undone(world: World) -> None:
    ana, ben, *_ = await create_group(world, charter="w3c-consensus")
    await ana.send('/poll "Adopt?" closes:"in 30 days"')
    assert "minimum voting period" in await move_deadline(ana, 6, "refusal")
    await move_deadline(ana, 7)
    await ana.click("Undo")
    assert "closes earlier" not in (await ben.send("/inbox")).text
    assert await world.read_db(lambda tx: tx.get_one(Poll, 1).closes_at) == START + timedelta(days=30)


@pytest.mark.parametrize(
    ("settings", "expect"), [("", "refusal"), ("Accra, Lima votes:secret", "refusal"), ("Accra, Lima", "success")]
)
async def test_member_only_extends_once_unless_the_poll_is_named_and_informal(
    world: World, settings: str, expect: Expectation
) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ben.send(f'/poll "Meet?" {settings}')
    await move_deadline(ben, 6, expect)
    await move_deadline(ben, 9)
    await move_deadline(ana, 10)
    await ana.click("Undo")
    await move_deadline(ben, 11, expect)
    assert "closes earlier" not in (await cleo.send("/inbox")).text


async def test_public_call_is_never_shortened(world: World) -> None:
    ana, *_ = await create_group(world)
    await publish_group(ana)
    await ana.send("/group modules on:comments")
    await ana.send('/call "Views?" asks:comments closes:"in 30 days"')
    assert "cannot be shortened" in await move_deadline(ana, 20, "refusal")


async def test_deadline_in_an_edit_leads_to_its_own_form(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Adopt?"')
    await ana.send('/poll edit P-1 closes:"20 december"', expect="refusal")
    assert "20 dec" in (await ana.click("Change deadline", expect="prompt")).text.lower()


async def test_vote_on_the_rules_keeps_its_deadline_but_closes_once_everyone_has_voted(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await activate_group(world)
    await ana.send("/charter propose consent")
    await move_deadline(ana, 6, "refusal")
    for actor in (ana, ben, cleo):
        await actor.send("/vote P-1 yes")
    await ana.send('/member remove @dan "Too slow" confirmed:yes')
    await ana.send("/poll close P-1 confirmed:yes", expect="refusal")
    await dan.click("No", on="P-1")
    await ana.send("/poll close P-1 confirmed:yes")
    assert "Consent. Version 2" in (await ana.send("/charter show")).text
