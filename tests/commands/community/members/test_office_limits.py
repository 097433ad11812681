"""What officers can do on the record. docs/explanation/guarantees.md has the main cases: "What cannot be prevented".

If one of these tests fails, the guarantee has become stronger. Check whether the document is still true.
"""

import pytest

from bot.domain.members import Role
from tests.support.harness import Actor, World
from tests.support.scenarios.offices import (
    STEERING_NAMES,
    advance_past_poll,
    cast_ballots,
    elect_gus,
    list_holders,
    list_roll,
    open_nominations,
    read_refusal,
    read_reply,
)
from tests.support.scenarios.rotations import list_turn_holders

pytestmark = pytest.mark.all_modules


async def test_coordinator_can_visibly_change_the_roll_before_the_record_date(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, *_ = steering_group
    await ana.send("/member add @zoe")
    await ana.send('/member remove @gus "Critic"')
    log = await read_reply(ben, "/audit show")
    assert "zoe" in log
    assert "gus" in log
    await world.advance(days=15)
    await ben.send("/member recall @ana")
    assert await list_roll(world, "P-2") == {*STEERING_NAMES, "zoe"} - {"gus"}


async def test_coordinator_can_close_a_group_unless_a_poll_is_open(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ben.send("/member recall @ana")
    await read_refusal(ana, "/group close confirmed:yes")
    await advance_past_poll(world)
    await ana.send("/group close confirmed:yes")


async def test_an_appointed_term_that_was_extended_can_still_be_recalled(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, chi, *others = steering_group
    await ana.send("/member role @chi coordinator until:2027-01-31")
    await ana.send("/member role @chi coordinator until:2035-12-31")
    assert "stay: ana and chi." in await read_reply(ana, '/election open "Who?" coordinator until:2028-12-31')
    await ben.send("/member recall @chi")
    await cast_ballots("P-3", "yes", ben, *others)
    await advance_past_poll(world)
    assert chi.name not in await list_holders(world)


async def test_charter_can_require_a_supermajority_for_a_recall(world: World) -> None:
    ana, ben, *_ = actors = world.get_actors(*STEERING_NAMES)
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send(f"/member add {' '.join(f'@{name}' for name in STEERING_NAMES[1:])}")
    await ana.send('/charter propose majority overrides:"threshold=9/10"')
    await ben.send("/member recall @ana")
    await cast_ballots("P-1", "yes", *actors[1:])
    await cast_ballots("P-1", "no", ana)
    await advance_past_poll(world)
    assert await list_holders(world) == {"ana"}


async def test_a_member_who_lost_the_chat_votes_in_a_recall(world: World, steering_group: list[Actor]) -> None:
    _, ben, *_, gus = steering_group
    await gus.leave_workspace()
    await ben.send("/member recall @ana")
    assert "gus" in await list_roll(world, "P-2")
    await gus.send_dm("/vote P-2 yes")


async def test_recalled_holder_can_be_appointed_under_a_new_account(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *others = steering_group
    await elect_gus(world, "facilitator")
    await ben.send("/member recall @gus")
    await cast_ballots("P-4", "yes", ben, *others[:4])
    await advance_past_poll(world)
    await read_refusal(ana, "/member role @gus facilitator")
    await ana.send("/member add @gustav role:facilitator")


async def test_coordinators_appoint_further_facilitators(world: World, steering_group: list[Actor]) -> None:
    ana, *_ = steering_group
    await elect_gus(world, "facilitator")
    await ana.send("/member role @ben facilitator")
    assert await list_holders(world, Role.FACILITATOR) == {"ben", "gus"}


async def test_a_member_who_is_marked_as_away_gets_no_reminders(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send('/member away "in 30 days" who:@gus')
    await ben.send("/member recall @ana")
    week = await world.advance(days=7)
    assert any("Should ben" in message for message in week.list_dms("fay"))
    assert not any("Should ben" in message for message in week.list_dms("gus"))


async def test_allies_added_during_nominations_can_vote(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send('/election open "Who?" coordinator until:2028-12-31 closes:"in 20 days"')
    await ben.send('/election nominate P-2 "Me."')
    for name, days in (("zoe", 7), ("yul", 13)):
        await ana.send(f"/member add @{name}")
        await world.advance(days=days)
    assert await list_roll(world, "P-3") == {*STEERING_NAMES, "zoe", "yul"}


async def test_coordinator_can_obstruct_an_election_but_not_a_recall(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *others = steering_group
    await read_refusal(chi, '/election open "Who?" coordinator until:2028-12-31')
    await ana.send('/member remove @ben "Rival"')
    await ana.send("/member role @chi facilitator")
    await ana.send('/election open "Who?" coordinator until:2028-12-31 closes:"in 60 days"')
    await read_refusal(ben, '/election nominate P-2 "Me."')
    assert "already in progress" in await read_refusal(chi, '/election open "Who?" coordinator until:2028-12-31')
    await ben.send("/member recall @ana")
    await cast_ballots("P-3", "yes", ben, chi, *others)
    await advance_past_poll(world)
    assert await list_holders(world) == {"ben"}


async def test_allies_can_fill_all_candidate_slots(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    friends = world.get_actors(*(f"f{number}" for number in range(25)))
    await ana.send(f"/member add {' '.join(f'@{friend.name}' for friend in friends)}")
    await open_nominations(ana, *friends)
    assert "ranked ballot can have at most 25" in await read_refusal(ben, '/election nominate P-2 "Me."')


async def test_a_recalled_facilitator_can_take_turns_in_a_rotation(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *others = steering_group
    await elect_gus(world, "facilitator")
    await ben.send("/member recall @gus")
    await cast_ballots("P-4", "yes", ben, *others[:4])
    await advance_past_poll(world)
    await ana.send('/rotation create "facilitator" "every tuesday 14:00"')
    await world.advance(days=14)  # The order is drawn by lot, and only six of the seven turns are planned at first.
    assert "gus" in await list_turn_holders(world)


async def test_member_by_platform_role_counts_before_their_first_command(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, *_ = steering_group
    zoe = world.get_actor("zoe")
    await zoe.add_platform_role("@delegates")
    await ana.send("/member add @delegates")
    await world.advance(days=15)
    await ben.send("/member recall @ana")
    await zoe.send("/vote P-2 yes")
