"""An election has the voters of its own day, and neither a candidate's friends nor a kick can change them."""

import pytest

from bot.domain.members import Role
from tests.support.harness import Actor, World
from tests.support.scenarios.elections import advance_elections
from tests.support.scenarios.offices import (
    STEERING_NAMES,
    cast_ballots,
    list_holders,
    list_roll,
    open_nominations,
    read_refusal,
    read_reply,
)

pytestmark = pytest.mark.all_modules

EVERYBODY = set(STEERING_NAMES)


@pytest.mark.postgres
async def test_coordinator_changes_the_roster_during_nominations(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await open_nominations(ana, ben)
    for line in (
        '/member remove @chi "Gone"',
        "/member role @dan observer",
        '/member away "in 90 days" who:@eve',
        "/member add @zoe",
    ):
        await ana.send(line)
    for line in ('/member remove @ben "Rival"', "/member role @ben observer"):
        assert "Please wait until the vote has concluded." in await read_refusal(ana, line)
    await advance_elections(world, days=8)
    assert await list_roll(world, "P-3") == EVERYBODY - {"chi", "dan"} | {"zoe"}


async def test_friends_who_admit_themselves_need_approval_however_long_ago(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, *_ = steering_group
    early, watcher, pat, pia = world.get_actors("early", "watcher", "pat", "pia")
    await early.send("/join")
    await watcher.send("/join role:observer")
    await advance_elections(world, hours=1)
    await ana.send('/election open "Who?" until:2028-12-31 closes:"in 40 days"')
    await ben.send("/election nominate P-2")
    await watcher.send("/join role:member")
    for friend in (pat, pia):
        await friend.send("/join")
    await advance_elections(world, days=30)
    await watcher.send("/join region:Europe")  # This deletes her expired voter history.

    inbox = await read_reply(ana, "/inbox")
    assert [name for name in ("early", "watcher", "pat", "pia") if f"{name} cannot vote yet" not in inbox] == ["early"]
    assert "cannot vote yet" not in await read_reply(ben, "/inbox")
    await ana.send("/member approve @pia")
    await advance_elections(world, days=11)
    assert await list_roll(world, "P-3") == EVERYBODY | {"early", "pia"}
    assert "needed a coordinator’s approval" in await read_refusal(pat, "/vote P-3 yes")


async def test_whoever_joins_in_the_first_14_days_votes(world: World) -> None:
    ana, ben, chi, pat = world.get_actors("ana", "ben", "chi", "pat")
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send('/election open "Who?" until:2028-12-31 closes:"in 20 days"')
    await advance_elections(world, days=13)
    for member in (ben, chi):
        await member.send("/join")
    await ben.send("/election nominate P-1")
    await advance_elections(world, days=2)
    await pat.send("/join")
    await advance_elections(world, days=6)
    assert await list_roll(world, "P-2") == {"ana", "ben", "chi"}


async def test_kicking_a_rival_and_his_voters_wins_no_election(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, dan, eve, fay, gus = steering_group
    await open_nominations(ana, ben, gus)
    for kicked in (ben, chi, dan, eve, fay):
        await kicked.leave_workspace()
    await ana.send('/member remove @fay "She has really gone"')
    await advance_elections(world, days=8)
    assert await list_roll(world, "P-3") == EVERYBODY - {"fay"}
    await cast_ballots("P-3", "gus > ben", ana, gus)
    for kicked in (ben, chi, dan, eve):
        await kicked.send_dm('/vote P-3 "ben > gus"')
    assert (await advance_elections(world, days=8)).get_poll_outcome().startswith("Elected: ben")


async def test_a_kick_on_the_first_day_of_nominations_takes_no_vote(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = steering_group
    await ana.send('/election open "Who?" until:2028-12-31')
    await ben.send("/election nominate P-2")
    await chi.leave_workspace()
    await advance_elections(world, days=15)
    assert await list_roll(world, "P-3") == EVERYBODY


async def test_a_kicked_candidates_membership_does_not_lapse(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send('/election open "Who?" until:2028-12-31 closes:"in 31 days"')
    await ben.send("/election nominate P-2")
    await ben.leave_workspace()
    await world.advance(days=32)
    assert "Should ben be elected" in await read_reply(ana, "/poll show P-3")


async def test_kicked_members_vote_in_a_young_groups_recall(world: World) -> None:
    ana, ben, chi, dan = world.get_actors("ana", "ben", "chi", "dan")
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send("/member add @ben @chi @dan")
    for kicked in (chi, dan):
        await kicked.leave_workspace()
    await advance_elections(world, hours=1)
    await ben.send("/member recall @ana")
    assert await list_roll(world, "P-1") == {"ana", "ben", "chi", "dan"}


async def test_founder_and_her_colleague_cannot_recall_the_first_chair(world: World) -> None:
    sam, tia, bea, cal, dov = world.get_actors("sam", "tia", "bea", "cal", "dov")
    await sam.send('/group create "Forum" rules:w3c-vote stakeholders:none')
    await sam.send("/member add @sam @tia affiliation:Alder")
    await advance_elections(world, days=20)
    loaded = await read_reply(sam, '/member import "@bea,,,,Birch | @cal,,,,Cedar | @dov,,,,Dogwood" send:yes')
    assert "earlier voter" not in loaded
    await sam.send('/election open "Chair?" until:2028-12-31 closes:"in 1 hour"')
    await bea.send("/election nominate P-1")
    await advance_elections(world, hours=1)
    await cast_ballots("P-2", "yes", bea, cal, dov)
    await advance_elections(world, days=8)
    await sam.send("/member recall @bea by:@tia")
    assert await list_roll(world, "P-3") == {"sam", "tia", "bea", "cal", "dov"}
    await tia.send("/vote P-3 yes")
    await advance_elections(world, days=15)
    assert await list_holders(world) == {"sam", "bea"}


@pytest.mark.postgres
@pytest.mark.parametrize("line", ["/member recall @bea", "/member recall @sam", "/charter propose consent"])
async def test_two_founders_cannot_undo_the_election_that_they_called(world: World, line: str) -> None:
    sam, tia, bea, cal, dov = world.get_actors("sam", "tia", "bea", "cal", "dov")
    await sam.send('/group create "Forum" stakeholders:none')
    await sam.send("/member add @tia")
    await advance_elections(world, days=20)
    await sam.send("/member add @bea @cal @dov")
    await sam.send('/election open "Chair?" until:2028-12-31 closes:"in 1 hour"')
    await bea.send("/election nominate P-1")
    await advance_elections(world, minutes=1)
    await world.get_actor("pat").send("/join")
    await advance_elections(world, hours=1)
    await cast_ballots("P-2", "yes", bea, cal, dov)
    await advance_elections(world, days=1)

    await tia.send(line)
    assert await list_roll(world, "P-3") == {"sam", "tia", "bea", "cal", "dov"}


async def test_a_vote_keeps_the_rules_under_which_its_election_was_called(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, *_ = steering_group
    await open_nominations(ana, ben, options='opens:"in 20 days"')
    await ana.send('/charter propose majority overrides:"threshold=90%"')
    await cast_ballots("P-3", "yes", *steering_group)
    await advance_elections(world, days=21)
    assert "90%" in await read_reply(ana, "/charter")
    await cast_ballots("P-4", "yes", *steering_group[:4])
    await cast_ballots("P-4", "no", *steering_group[4:])
    assert (await advance_elections(world, days=8)).get_poll_outcome().startswith("Elected: ben")


async def test_large_roster_brings_a_warning_about_the_earlier_voters(steering_group: list[Actor]) -> None:
    ana, *_ = steering_group
    assert "earlier voters" not in await read_reply(ana, "/member add @a1 @a2 @a3")
    assert "earlier voters" not in await read_reply(ana, "/member add @b1 @b2 @b3 @b4 role:observer")
    for line in ("/member add @c1 @c2 @c3 @c4", '/member import "@d1 | @d2 | @d3 | @d4" send:yes'):
        assert "changes of the decision rules are decided by the 7 earlier voters" in await read_reply(ana, line)


async def test_observer_stands_only_if_a_voter_nominates_her(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = steering_group
    await ana.send("/member role @ben observer")
    await open_nominations(ana, role="facilitator")
    assert "Who?" not in await read_reply(ben, "/inbox")
    assert "Nominate" not in await read_reply(ben, "/poll show P-2")
    for line in ("/election nominate P-2", "/election nominate P-2 @dan"):
        assert "Observers cannot nominate" in await read_refusal(ben, line)
    await chi.send("/election nominate P-2 @ben")
    await ben.send("/election nominate P-2")
    assert "Observers cannot nominate" in await read_refusal(ben, "/election nominate P-2 @dan")
    await advance_elections(world, days=8)
    await read_refusal(ben, "/vote P-3 yes")
    await read_refusal(ben, "/poll cancel P-3 No")


async def test_lapsed_member_can_stand_and_a_lapsed_officer_holds_over(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, *_ = steering_group
    await ana.send('/member role @ben member until:"in 2 days"')
    await ana.send('/member role @chi facilitator until:"in 2 days"')
    await open_nominations(ana, role="member")
    await open_nominations(ana, role="facilitator")
    await world.advance(days=4)
    assert "End expired terms" in await read_reply(ana, "/inbox")
    await ana.send("/election expire")
    assert await list_holders(world, Role.OBSERVER) == {"ben"}
    assert await list_holders(world, Role.FACILITATOR) == {"chi"}
    await ben.send("/election nominate P-2")
    assert "Please wait until the vote has concluded." in await read_refusal(ana, '/member remove @ben "Rival"')
