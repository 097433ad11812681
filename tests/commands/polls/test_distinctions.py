"""Cases that differ in one circumstance, and so must get different answers."""

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.read_models import run_query


async def test_close_without_an_id_explains_a_refusal_only_for_a_sole_poll(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Tea?"')
    assert "unless everybody has voted" in (await ana.send("/poll close", expect="refusal")).text
    await ana.send('/poll "Milk?" binding:no')
    await ana.send('/poll "Sugar?" binding:no')
    await ana.send('/poll "Coffee?"')
    await ana.send("/poll close", expect="prompt")


async def test_each_member_without_a_vote_is_told_their_own_reason(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = steering_group
    await ana.send("/member role @ben observer")
    await ana.send("/member role @chi facilitator vote:no")
    await ana.send('/poll "Coffee?"')
    zoe = world.get_actor("zoe")
    await zoe.send("/member join")
    for member, reason in ((ben, "Observers cannot"), (chi, "voting rights"), (zoe, "before you joined")):
        assert reason in (await member.send("/vote P-2 yes", expect="refusal")).text


@pytest.mark.parametrize(("arguments", "version"), [("", 1), ('options:"Green | Black"', None)])
async def test_poll_names_a_charter_only_if_that_governs_it(world: World, arguments: str, version: int | None) -> None:
    ana, *_ = await create_group(world)
    await ana.send(f'/poll open "Tea?" {arguments}')
    assert (await run_query(ana, "polls/{poll}", poll="P-1"))["charter_version"] == version


async def test_objector_counts_once_in_lists_whether_or_not_they_voted(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/poll "Tea?"')
    await ben.send("/vote P-1 no")
    for member in (ben, cleo):
        await member.send('/object P-1 "Too hot"')
    (listed,) = (await run_query(ana, "polls"))["items"]
    assert listed["turnout"]["voted"] == 2


async def test_vote_names_a_span_by_its_times_its_start_or_its_day(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send(
        '/poll open "When?" method:availability options:"3 dec 9:00-10:00 | 3 dec 9:00-11:00 | 3 dec 14:00-15:00"'
    )
    for vote, expected in (("3 dec 9:00-11:00", [0, 1, 0]), ("3 dec 9:00", [1, 1, 0]), ("3 dec", [1, 1, 1])):
        await ana.send(f'/vote P-1 "{vote}"')
        slots = (await run_query(ana, "polls/{poll}/availability", poll="P-1"))["slots"]
        assert [slot["available"] for slot in slots] == expected


async def test_claimed_membership_leaves_a_roll_that_has_only_one_of_the_two(
    world: World, steering_group: list[Actor]
) -> None:
    ana, *_ = steering_group
    await ana.send("/member import Kaja Petersen, , observer")
    await world.get_actor("Kaja Petersen").send("/member join")
    await ana.send('/poll "Coffee?"')
    await ana.send("/inbox")
    await ana.click("Confirm identity")
    assert "0 of 8 voted." in (await ana.send("/poll P-2")).text


async def test_newcomer_to_a_forming_group_votes_in_open_polls_except_on_the_rules(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Tea?"')
    await ben.send("/charter propose consent")
    eve = world.get_actor("eve")
    await eve.send("/member join government")
    await eve.send("/vote P-1 yes")
    assert "not eligible" in (await eve.send("/vote P-2 yes", expect="refusal")).text
