"""A vote on the decision rules has the roll of a vote on an office, and any member can propose one."""

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.offices import (
    advance_past_poll,
    cast_ballots,
    list_roll,
    read_refusal,
    read_reply,
)

pytestmark = pytest.mark.all_modules

PROPOSE = "/charter propose roberts-two-thirds"


async def test_accounts_added_before_a_second_proposal_have_no_vote(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send(PROPOSE)
    await cast_ballots("P-2", "no", ben)
    await ana.send('/poll cancel P-2 "Later."')
    await ana.send("/member add @uma @vic @wes @xia @yan")
    await ana.send(PROPOSE)
    assert await list_roll(world, "P-3") == {member.name for member in steering_group}
    refusal = await read_refusal(world.get_actor("uma"), "/vote P-3 yes")
    assert "To vote on the decision rules, you must have been eligible 14 days" in refusal


async def test_members_propose_rules_one_at_a_time_and_keep_their_votes(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, chi, dan, eve, *_ = steering_group
    await ana.send("/member role @ben observer")
    await ana.send('/member remove @chi "Rude."')
    await ben.send(PROPOSE)
    await ana.send('/member remove @dan "Rude."')
    for other in (ana, eve):
        assert "already being voted on in P-2" in await read_refusal(other, "/charter propose consent")
    for voter in (ben, chi, dan, eve):
        await voter.send("/vote P-2 yes")
    await advance_past_poll(world)
    assert "already uses" in await read_refusal(ana, PROPOSE)


@pytest.mark.parametrize(
    ("name", "line", "refusal"),
    [
        ("ana", '/poll cancel P-2 "No."', "Only ben, who proposed this poll"),
        ("ana", '/member away "in 30 days" who:@chi', "chi takes part in P-2"),
        ("ana", "/vote P-2 no for:@chi", "members must cast their own votes"),
        ("ben", '/poll extend P-2 "in 60 days" "More."', "other proposals have to wait"),
    ],
)
async def test_vote_on_the_rules_cannot_be_steered(
    world: World, steering_group: list[Actor], name: str, line: str, refusal: str
) -> None:
    await steering_group[1].send(PROPOSE)
    assert refusal in await read_refusal(world.get_actor(name), line)


async def test_founder_cannot_change_the_rules_while_members_vote_on_them(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    assert "Members will vote" in await read_reply(ben, PROPOSE)
    assert "already being voted on" in await read_refusal(ana, "/charter propose consent")


async def test_unlinking_a_platform_role_takes_no_vote_on_the_rules(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    uma = world.get_actor("uma")
    await uma.add_platform_role("@delegates")
    await ana.send("/member add @delegates")
    await uma.send("/away tomorrow")
    await world.advance(days=15)
    await ben.send(PROPOSE)
    await ana.send("/member remove @delegates confirmed:yes")
    await uma.send("/vote P-2 yes")


async def test_removing_a_stakeholder_group_does_not_overturn_the_vote(world: World) -> None:
    ana, ben, *_ = members = await create_group(world)
    await ben.send("/charter propose igf-nri")
    await cast_ballots("P-1", "yes", *members)
    await ana.send('/member remove @dan "Rude."')
    await advance_past_poll(world)
    assert "Decision rules changed" in await read_reply(ben, "/audit show")
