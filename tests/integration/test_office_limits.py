"""The limits that docs/guarantees.md lists under "What cannot be prevented".

If one of these tests fails, the guarantee has become stronger and the document should be updated.
"""

from __future__ import annotations

from bot.models.members import Role
from tests.support.harness import World
from tests.support.scenarios.offices import (
    NAMES,
    accept,
    cast,
    established,
    finish,
    list_holders,
    list_roll,
    open_nominations,
    read,
    refuse,
    with_elected,
)
from tests.support.scenarios.rotations import holders


async def test_a_patient_coordinator_changes_the_roll_in_the_open(world: World) -> None:
    ana, ben, *_ = await established(world)
    await accept(ana, "/member add @zoe")
    await accept(ana, '/member remove @gus "Critic"')
    log = await read(ben, "/record show")
    assert "zoe" in log
    assert "gus" in log
    await world.passes(days=15)
    await accept(ben, "/member replace @ana")
    assert await list_roll(world, "P-2") == {*NAMES, "zoe"} - {"gus"}


async def test_a_coordinator_closes_a_group_unless_a_poll_is_open(world: World) -> None:
    ana, ben, *_ = await established(world)
    await accept(ben, "/member replace @ana")
    await refuse(ana, "/group close sure:yes")
    await finish(world)
    await accept(ana, "/group close sure:yes")


async def test_an_appointed_term_that_was_extended_can_still_be_recalled(world: World) -> None:
    ana, ben, chi, *others = await established(world)
    await accept(ana, "/member role @chi coordinator until:2027-01-31")
    await accept(ana, "/member role @chi coordinator until:2035-12-31")
    assert "chi" not in await read(ana, '/election open "Who?" coordinator until:2028-12-31')
    await accept(ben, "/member replace @chi")
    await cast("P-3", "yes", ben, *others)
    await finish(world)
    assert chi.name not in await list_holders(world)


async def test_the_rules_of_the_group_can_demand_a_large_majority(world: World) -> None:
    ana, ben, *_ = actors = world.people(*NAMES)
    await accept(ana, '/group create "Steering" stakeholders:none')
    await accept(ana, f"/member add {' '.join(f'@{name}' for name in NAMES[1:])}")
    await accept(ana, '/group charter propose majority overrides:"threshold=9/10"')
    await accept(ben, "/member replace @ana")
    await cast("P-1", "yes", *actors[1:])
    await cast("P-1", "no", ana)
    await finish(world)
    assert await list_holders(world) == {"ana"}


async def test_a_member_outside_the_chat_is_not_counted_until_they_return(world: World) -> None:
    _, ben, *_, gus = await established(world)
    await gus.leaves()
    assert "does not take part now" in await refuse(ben, "/member replace @ana by:@gus")
    await accept(ben, "/member replace @ana")
    assert "gus" not in await list_roll(world, "P-2")
    await gus.returns()
    await accept(gus, "/vote P-2 yes")


async def test_a_new_account_is_a_new_person(world: World) -> None:
    ana, ben, *others = await with_elected(world, "facilitator")
    await accept(ben, "/member replace @gus")
    await cast("P-4", "yes", ben, *others[:4])
    await finish(world)
    await refuse(ana, "/member role @gus facilitator")
    await accept(ana, "/member add @gustav role:facilitator")


async def test_coordinators_appoint_further_facilitators_and_remove_a_runner_up(world: World) -> None:
    ana, *_, fay, gus = await with_elected(world, "facilitator")
    await accept(ana, "/member role @ben facilitator")
    assert await list_holders(world, Role.FACILITATOR) == {"ben", "gus"}
    await accept(ana, '/member remove @fay "Rival"')
    await accept(gus, "/member resign")
    await refuse(fay, "/election stand P-3")


async def test_a_facilitator_who_is_no_candidate_enters_the_numbers_of_a_draw(world: World) -> None:
    ana, ben, chi, dan, eve, *_ = await established(world)
    await open_nominations(ana, ben, chi)
    await finish(world)
    await cast("P-3", "ben > chi", ben, dan)
    await cast("P-3", "chi > ben", chi, eve)
    await finish(world)
    await accept(ana, '/poll draw P-3 "EuroMillions of friday"')
    await accept(ana, '/poll draw P-3 "3 7 21 31"')
    details = await read(eve, "/poll show P-3")
    assert "EuroMillions of friday" in details
    assert "3 7 21 31" in details


async def test_a_member_who_is_marked_as_away_gets_no_reminders(world: World) -> None:
    ana, ben, *_ = await established(world)
    await accept(ana, '/member away "in 30 days" who:@gus')
    await accept(ben, "/member replace @ana")
    week = await world.passes(days=7)
    assert week.told("fay")
    assert not any("Shall ben" in message for message in week.told("gus"))


async def test_friends_who_are_added_early_in_long_nominations_vote(world: World) -> None:
    ana, ben, *_ = await established(world)
    await accept(ana, '/election open "Who?" coordinator until:2028-12-31 closes:"in 20 days"')
    await accept(ben, '/election stand P-2 "Me."')
    for name, days in (("zoe", 7), ("yul", 13)):
        await accept(ana, f"/member add @{name}")
        await world.passes(days=days)
    assert await list_roll(world, "P-3") == {*NAMES, "zoe"}


async def test_an_election_can_be_held_up_or_kept_from_a_rival_but_not_a_recall(world: World) -> None:
    ana, ben, chi, *others = await established(world)
    await refuse(chi, '/election open "Who?" coordinator until:2028-12-31')
    await accept(ana, '/member remove @ben "Rival"')
    await accept(ana, "/member role @chi facilitator")
    await accept(ana, '/election open "Who?" coordinator until:2028-12-31 closes:"in 60 days"')
    await refuse(ben, '/election stand P-2 "Me."')
    assert "not over yet" in await refuse(chi, '/election open "Who?" coordinator until:2028-12-31')
    await accept(ben, "/member replace @ana")
    await cast("P-3", "yes", ben, chi, *others)
    await finish(world)
    assert await list_holders(world) == {"ben"}


async def test_friends_can_fill_a_ballot(world: World) -> None:
    ana, ben, *_ = await established(world)
    friends = world.people(*(f"f{number}" for number in range(25)))
    await accept(ana, f"/member add {' '.join(f'@{friend.name}' for friend in friends)}")
    await open_nominations(ana, *friends)
    assert "room for 25" in await refuse(ben, '/election stand P-2 "Me."')


async def test_newcomers_vote_on_the_rules_at_once(world: World) -> None:
    ana, *_ = await established(world)
    await accept(ana, "/member add @zoe")
    await accept(ana, '/group charter propose majority overrides:"threshold=1/1"')
    assert "zoe" in await list_roll(world, "P-2")


async def test_a_recalled_facilitator_can_take_turns_in_a_rotation(world: World) -> None:
    ana, ben, *others = await with_elected(world, "facilitator")
    await accept(ben, "/member replace @gus")
    await cast("P-4", "yes", ben, *others[:4])
    await finish(world)
    await accept(ana, '/rota create "facilitator" "every tuesday 14:00"')
    await world.passes(
        days=14
    )  # The order is drawn by lot, and only six of the seven turns are planned at first.
    assert "gus" in await holders(world)


async def test_a_member_by_a_chat_role_counts_from_their_first_action(world: World) -> None:
    ana, ben, *_ = await established(world)
    zoe = world.person("zoe")
    await zoe.gets("@delegates")
    await accept(ana, "/member add @delegates")
    await world.passes(days=15)
    await accept(ben, "/member replace @ana")
    assert "You are not on the roll." in await read(zoe, "/vote P-2 yes")
