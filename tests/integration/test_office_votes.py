"""When a vote about an office opens, its roll, the terms at stake and the coordinators are frozen."""

from __future__ import annotations

from datetime import UTC, datetime
from pathlib import Path

import pytest

from bot.models.members import Role
from storage.polls import polls, voter_rolls
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.new_groups import group_here, seats_of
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
from tests.support.scenarios.poll_group import facts, in_a_row

pytestmark = pytest.mark.postgres

FRIENDS = [f"f{number}" for number in range(9)]
PRESETS = sorted(page.stem for page in (Path(__file__).parents[2] / "docs" / "charters").glob("*.md"))

# The roll


async def test_friends_who_were_just_promoted_do_not_vote(world: World) -> None:
    ana, ben, *others = await established(world)
    await accept(ana, f"/member add {' '.join(f'@{name}' for name in FRIENDS)} role:observer")
    await world.passes(days=15)
    await in_a_row(world, ((ana, f"/member role @{name} facilitator") for name in FRIENDS))
    assert "0 of 7 voted, 4 needed." in (await accept(ben, "/member replace @ana")).post()
    assert "You are not on the roll." in await refuse(world.person("f0"), "/vote P-2 no")
    await cast("P-2", "yes", ben, *others[:3])
    await finish(world)
    assert await list_holders(world) == {"ben"}


@pytest.mark.parametrize(("minutes", "votes"), [(-1, False), (0, True)])
async def test_the_record_date_is_14_days_before_voting_begins(
    world: World, minutes: int, votes: bool
) -> None:
    ana, ben, *_ = await established(world)
    await accept(ana, "/member add @zoe")
    await world.passes(days=14, minutes=minutes)
    await accept(ben, "/member replace @ana")
    assert ("zoe" in await list_roll(world, "P-2")) is votes


@pytest.mark.parametrize(
    "lines",
    [
        ["/member role @{} observer"],
        ["/member role @{} facilitator vote:no"],
        ['/member remove @{} "Critic"'],
        ['/member remove @{} "Critic"', "/member add @{} role:observer"],
        ["/member role @{} observer", "/member role @{} member", "/member role @{} observer"],
        ['/member away "in 30 days" who:@{}'],
    ],
)
async def test_those_who_just_lost_their_vote_still_propose_vote_and_succeed(
    world: World, lines: list[str]
) -> None:
    ana, *critics = await established(world)
    await in_a_row(world, ((ana, line.format(critic.name)) for critic in critics for line in lines))
    await world.passes(days=13)
    assert "0 of 7 voted, 4 needed." in (await accept(critics[0], "/member replace @ana by:@chi")).post()
    await cast("P-2", "yes", *critics[:4])
    await finish(world)
    assert await list_holders(world) == {"chi"}
    await accept(critics[1], "/member role @ana observer")


async def test_a_removed_voter_is_told_and_has_no_other_vote(world: World) -> None:
    ana, ben, chi, *_ = await established(world)
    await accept(ana, '/poll "Coffee?" closes:"in 20 days"')
    await accept(ana, '/member remove @chi "Critic"')
    await accept(ben, "/member replace @ana")
    inbox = await read(chi, "/inbox")
    assert "Shall ben coordinate instead of ana?" in inbox
    assert "Coffee" not in inbox
    await refuse(chi, "/vote P-2 yes")
    await world.passes(days=15)
    await refuse(chi, "/member replace @ana by:@dan")


@pytest.mark.parametrize("how", ["taken", "dropped", "taken during the vote"])
async def test_a_platform_role_that_is_taken_away_costs_no_vote(world: World, how: str) -> None:
    ana, ben, *_ = await established(world)
    zoe = world.person("zoe")
    await zoe.gets("@delegates")
    await accept(ana, "/member add @delegates")
    await accept(zoe, "/member away tomorrow")
    await world.passes(days=15)
    if how == "taken":
        await zoe.loses("@delegates")
    elif how == "dropped":
        await accept(ana, "/member remove @delegates")
    await accept(ben, "/member replace @ana")
    if how == "taken during the vote":
        await zoe.loses("@delegates")
    assert "zoe" in await list_roll(world, "P-2")
    await accept(zoe, "/vote P-2 yes")


async def test_those_who_left_are_not_counted_and_vote_again_if_they_return(world: World) -> None:
    _ana, ben, chi, dan, *_ = await established(world)
    await accept(chi, "/member leave")
    await dan.leaves()
    assert "0 of 5 voted, 3 needed." in (await accept(ben, "/member replace @ana")).post()
    await dan.returns()
    await accept(dan, "/vote P-2 yes")
    assert await list_roll(world, "P-2") == set(NAMES) - {"chi"}


async def test_a_young_group_uses_its_current_roll_and_freezes_it(world: World) -> None:
    ana, ben, zoe = world.people("ana", "ben", "zoe")
    await accept(ana, '/group create "Steering" stakeholders:none')
    await world.passes(days=13)
    await accept(ana, "/member add @ben @chi")
    await accept(ben, "/member replace @ana")
    await accept(ana, "/member add @zoe")
    await refuse(zoe, "/vote P-1 no")
    assert await list_roll(world, "P-1") == {"ana", "ben", "chi"}


async def test_a_founder_who_was_alone_on_the_record_date_does_not_decide_alone(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await accept(ana, '/group create "Steering" stakeholders:none')
    await world.passes(days=20)
    await accept(ana, "/member add @ben @chi")
    await accept(ben, "/member replace @ana")
    assert await list_roll(world, "P-1") == {"ana", "ben", "chi"}


async def test_a_name_on_a_list_is_no_vote_to_give_away(world: World) -> None:
    ana, ben, *_ = await established(world)
    await accept(ana, '/member import "Zoe | Yul"')
    await world.passes(days=15)
    await accept(ana, "/member add @zoe")
    await accept(ben, "/member replace @ana")
    await accept(ana, "/member add @yul")
    assert await list_roll(world, "P-2") == set(NAMES)


async def test_affiliations_are_those_of_the_record_date(world: World) -> None:
    ana, *critics = world.people(*NAMES[:5])
    await accept(ana, '/group create "Steering" stakeholders:none')
    await accept(ana, "/member add @ben @chi @dan @eve")
    await accept(ana, '/group charter propose majority overrides:"cap=1"')
    await world.passes(days=15)
    rows = " | ".join(f"@{critic.name}, , , , Acme" for critic in critics)
    await accept(ana, f'/member import "{rows}" send:yes')
    await accept(critics[0], "/member replace @ana")
    await cast("P-1", "yes", *critics)
    await cast("P-1", "no", ana)
    assert (await finish(world)).outcome().startswith("Passed. Yes: 4. No: 1.")


async def test_nobody_on_the_roll_is_removed_while_the_vote_is_open(world: World) -> None:
    ana, ben, *_ = await established(world)
    zoe, yul = world.people("zoe", "yul")
    await accept(zoe, "/join")
    await world.passes(days=15)
    await accept(yul, "/join")
    await accept(yul, "/member replace @ana by:@ben")
    for line in ('@chi "Critic"', '@zoe "Stranger" never:yes', '@yul "Proposer"'):
        assert "Wait until that is over." in await refuse(ana, f"/member remove {line}")
    await accept(ana, "/member add @spam")
    await accept(ana, '/member remove @spam "Spam"')
    await accept(ben, "/vote P-2 yes")


async def test_no_voter_is_excluded_while_nominations_are_open(world: World) -> None:
    """The roll does not exist yet, and its record date is still in the future."""
    ana, ben, *_ = await established(world)
    await accept(ana, '/election open "Who?" coordinator until:2028-12-31 closes:"in 30 days"')
    for line in (
        '/member remove @ben "Rival"',
        "/member role @ben observer",
        "/member role @ben facilitator vote:no",
    ):
        assert "Wait until that is over." in await refuse(ana, line)
    await accept(ben, '/election stand P-2 "Me."')
    await accept(ana, "/member role @chi facilitator")
    await world.passes(minutes=1)
    await accept(ana, "/member add @spam")
    await accept(ana, '/member remove @spam "Spam"')


async def test_a_coordinator_does_not_void_the_vote_of_an_alternate(world: World) -> None:
    ana, ben, *_, gus = await established(world)
    zoe = world.person("zoe")
    await accept(ana, "/member add @zoe role:observer")
    await accept(gus, "/member alternate @zoe")
    await accept(zoe, "/member alternate @gus change:accept")
    await accept(gus, '/member away "in 30 days"')
    await accept(ben, "/member replace @ana")
    await accept(zoe, "/vote P-2 yes")
    for line in ('away "in 30 days" who:@gus back:yes', 'away "in 30 days" who:@chi', 'remove @zoe "Critic"'):
        assert "Wait until that is over." in await refuse(ana, f"/member {line}")
    assert "Votes so far: 1 of 7" in await read(ben, "/poll show P-2")
    await accept(gus, "/member back")


# Terms and coordinators


@pytest.mark.parametrize("role", ["coordinator", "facilitator"])
async def test_an_incumbent_who_is_losing_keeps_no_office(world: World, role: str) -> None:
    ana, ben, chi, *others = await established(world)
    await accept(ana, f"/member role @ben {role} until:2027-02-28")
    await open_nominations(ana, ben, chi, role=role)
    for _ in ("nominations", "voting"):
        await refuse(ben, f"/member role @ben {role} until:2035-12-31")
        for line in (f"/member role @ben {role} until:2035-12-31", "/member role @chi observer"):
            assert "Wait until that is over." in await refuse(ana, line)
        await refuse(ana, '/member import "@chi, , , , Acme" skip:no')
        await finish(world)
        if _ == "nominations":
            await cast("P-3", "chi > ben", chi, *others)
    assert "ben" not in await list_holders(world, Role(role))
    assert "only a vote" in await refuse(ana, f"/member role @ben {role}")


async def test_a_term_that_members_refused_to_renew_is_not_extended(world: World) -> None:
    ana, ben, *others = await established(world)
    await accept(ana, "/member role @ben coordinator until:2027-02-28")
    await open_nominations(ana, ben)
    await finish(world)
    await cast("P-3", "no", *others)
    await finish(world)
    assert "only a vote" in await refuse(ana, "/member role @ben coordinator until:2035-12-31")


async def test_leaving_while_nominations_open_does_not_save_a_term(world: World) -> None:
    ana, ben, *_ = await established(world)
    await accept(ana, "/member role @ben coordinator until:2027-02-28")
    await accept(ben, "/member leave")
    await open_nominations(ana)
    assert "has opened since" in await refuse(ben, "/undo")


async def test_the_coordinators_are_frozen_during_a_vote_on_them(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await accept(ana, '/group create "Steering" stakeholders:none')
    await accept(ana, "/member add @ben @chi @dan")
    await accept(ana, "/member role @chi coordinator")
    await accept(ben, "/member replace by:@ben")
    assert "Ask members" in await refuse(ana, "/member role @dan coordinator")
    await refuse(ana, "/member role @chi member")


async def test_an_election_keeps_the_rules_under_which_it_was_called(world: World) -> None:
    ana, ben, chi = actors = world.people("ana", "ben", "chi")
    await accept(ana, '/group create "Steering" stakeholders:none')
    await accept(ana, "/member add @ben @chi")
    await open_nominations(ana, ben, poll="P-1")
    await accept(ana, '/group charter propose majority overrides:"threshold=1/1 | minimum=300 days"')
    await finish(world)
    await cast("P-2", "yes", ben, chi)
    await cast("P-2", "no", actors[0])
    await finish(world)
    assert await list_holders(world) == {"ana", "ben"}


async def test_a_recall_has_the_rules_of_its_record_date(world: World) -> None:
    ana, ben, chi = world.people("ana", "ben", "chi")
    await accept(ana, '/group create "Steering" stakeholders:none')
    await accept(ana, "/member add @ben @chi")
    await world.passes(days=15)
    await accept(ana, '/group charter propose majority overrides:"threshold=1/1"')
    await accept(ben, "/member replace @ana")
    await cast("P-1", "yes", ben, chi)
    await cast("P-1", "no", ana)
    await finish(world)
    assert await list_holders(world) == {"ben"}
    await accept(ben, '/poll "Reinstate Ana?"')
    await cast("P-2", "yes", ana, ben, chi)
    await finish(world)
    assert "Only an election or a recall" in await refuse(ben, "/decision supersede D-1 by:D-2")


async def test_seat_limits_that_change_during_the_vote_do_not_block_its_result(world: World) -> None:
    ana, ben, chi = world.people("ana", "ben", "chi")
    await accept(ana, '/group create "Steering"')
    await accept(ana, '/member import "@ana, government | @ben, government | @chi, government, observer"')
    await open_nominations(ana, chi, poll="P-1")
    await finish(world)
    await accept(ana, '/group set places:"government 2"')
    await cast("P-2", "yes", ana, ben)
    await finish(world)
    assert await list_holders(world) == {"ana", "chi"}


# Control over the vote


async def test_nobody_controls_a_vote_that_is_about_them(world: World) -> None:
    ana, ben, *_ = await established(world)
    await accept(ana, "/member role @chi facilitator")
    await open_nominations(ana, ana, ben)
    for poll in ("P-2", "P-3"):
        for line in (
            'withdraw {} "No"',
            'extend {} "in 40 days" "Later"',
            "handover {} @chi",
            "nudge {}",
            "close {}",
        ):
            await refuse(ana, f"/poll {line.format(poll)}")
        assert "This vote is about you" in await refuse(ana, f'/poll withdraw {poll} "No"')
        await finish(world)


async def test_an_ally_cannot_cancel_or_delay_it_either(world: World) -> None:
    ana, ben, chi, *_ = await established(world)
    assert "60 days at most" in await refuse(
        ana, '/election open "Who?" until:2030-12-31 closes:"in 61 days"'
    )
    await open_nominations(ana, ben, role="facilitator")
    assert "cannot be cancelled" in await refuse(ana, '/poll withdraw P-2 "No"')
    assert "runs as it was announced" in await refuse(ana, '/poll extend P-2 "in 40 days" "Later"')
    await finish(world)
    await refuse(ana, '/poll withdraw P-3 "No"')

    await accept(chi, "/member replace @ana by:@dan")
    await accept(chi, '/poll withdraw P-4 "A mistake"')
    await refuse(chi, "/poll reopen P-4")
    await accept(ben, "/member replace @ana by:@dan")
    await cast("P-5", "yes", *world.people(*NAMES))
    for line in ('/poll withdraw P-5 "No"', "/poll close P-5"):
        await refuse(ben, line)
    await world.passes(days=6, hours=23)
    await accept(ana, '/object P-5 "Not now"')
    await world.passes(hours=1)
    assert not await facts(world, "poll.put-off")


@pytest.mark.slow
async def test_other_polls_cannot_crowd_out_a_recall(world: World) -> None:
    ana, ben, *_ = await established(world)
    for number in range(100):
        await world.sends(ana.request(f'/poll "Question {number}?"'))
    assert "100 polls are open" in await refuse(ana, '/poll "One more?"')
    await accept(ben, "/member replace @ana")


async def test_a_tie_is_not_drawn_by_a_candidate_and_cannot_be_left_unbroken(world: World) -> None:
    ana, ben, chi, dan, *_ = await established(world)
    await open_nominations(ana, ana, ben)
    await finish(world)
    await cast("P-3", "ana > ben", ana, chi)
    await cast("P-3", "ben > ana", ben, dan)
    await finish(world)
    assert "about you" in await refuse(ana, '/poll draw P-3 "EuroMillions of friday"')
    assert "draw" not in await read(ana, "/inbox")
    await refuse(ana, "/member role @chi coordinator")
    await refuse(ana, "/group close sure:yes")
    await world.passes(days=14)
    assert "Elected:" in await read(chi, "/poll show P-3")
    assert len(await facts(world, "election.won")) == 1


async def test_no_channel_is_removed_during_a_vote(world: World) -> None:
    ana, ben, *_ = await established(world)
    assert (await ana.says("/group home group:Steering", "#second")).ok
    await accept(ben, "/member replace @ana")
    assert "Wait until that is over." in await refuse(ana, "/group home remove")


async def test_there_is_a_week_to_stand_against_an_elected_term(world: World) -> None:
    ana, *_ = await with_elected(world, "facilitator")
    await world.passes_until(datetime(2028, 11, 1, tzinfo=UTC))
    line = '/election open "Who?" facilitator until:2030-12-31 closes:"in {} days"'
    assert "a week to stand" in await refuse(ana, line.format(5))
    await accept(ana, line.format(7))


async def test_stakeholder_groups_are_those_of_the_record_date(world: World) -> None:
    ana, ben, *_ = world.people(*NAMES[:4])
    await accept(ana, '/group create "Steering" stakeholders:"users | vendors"')
    await accept(ana, '/member import "@ana, users | @ben, users | @chi, vendors | @dan, vendors" send:yes')
    await world.passes(days=15)
    for name in ("chi", "dan"):
        await accept(world.person(name), "/member join users")
        await ana.says(f"/member confirm @{name}")
    assert {membership.stakeholder for membership in (await seats_of(world)).values()} == {"users"}
    await accept(ben, "/member replace @ana")

    def list_groups(tx: UnitOfWork) -> list[str]:
        poll = polls.find_by_number(tx, group_here(tx), 1, None)
        assert poll is not None
        return [
            entry.stakeholder
            for number in range(1, 5)
            if (entry := voter_rolls.by_number(tx, poll.id, number))
        ]

    assert await world.reads(list_groups) == ["users", "users", "vendors", "vendors"]


async def test_nobody_enters_a_vote_for_somebody_else(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await accept(ana, '/group create "Steering" stakeholders:none')
    await accept(ana, '/member import "@ben | Zoe" send:yes')
    await accept(ana, "/group charter propose w3c-vote")
    await accept(ben, "/member replace @ana")
    assert "about people, so everybody votes for themselves" in await refuse(ana, "/vote P-1 no for:Zoe")


async def test_a_snap_election_adds_no_coordinator_where_nobody_could_appoint_one(world: World) -> None:
    ana, ben, *_ = await established(world)
    line = '/election open "Who?" coordinator until:2030-12-31 closes:"in {}"'
    await accept(ben, "/member replace @ana")
    assert "a week to stand" in await refuse(ana, line.format("2 minutes"))
    await cast("P-2", "yes", *world.people(*NAMES))
    await finish(world)
    assert "a week to stand" in await refuse(ben, line.format("2 minutes"))
    await accept(ben, line.format("7 days"))


async def test_a_snap_election_does_not_reverse_a_recall(world: World) -> None:
    ana, ben, chi, dan, eve, _, gus = await with_elected(world, "facilitator")
    await accept(ben, "/member replace @gus")
    await cast("P-4", "yes", ben, chi, dan, eve)
    await finish(world)
    await accept(ana, '/election open "Who?" facilitator until:2030-12-31 closes:"in 2 minutes"')
    assert "a week of nominations" in await refuse(gus, '/election stand P-5 "Me again."')
    await world.passes(minutes=2)
    await open_nominations(ana, gus, role="facilitator", poll="P-6")


@pytest.mark.parametrize("is_contested", [False, True])
async def test_an_earlier_election_does_not_return_a_defeated_incumbent(
    world: World, is_contested: bool
) -> None:
    ana, ben, chi, dan, eve, fay, gus = await with_elected(world, "facilitator")
    await accept(ana, "/member role @fay facilitator until:2027-03-31")
    await open_nominations(ana, fay, *([chi] if is_contested else []), role="facilitator", poll="P-4")
    await finish(world)
    await cast("P-5", "chi > fay" if is_contested else "no", ben, chi, dan, eve)
    await finish(world)
    await accept(gus, "/member resign")
    await refuse(fay, "/election stand P-3")
    if is_contested:  # In the later election she is still the runner-up.
        await accept(chi, "/member resign")
        await accept(fay, "/election stand P-5")


async def test_an_election_is_not_marked_as_discontinued(world: World) -> None:
    ana, *_ = await with_elected(world, "facilitator")
    assert "Only an election or a recall" in await refuse(ana, '/decision status D-2 stopped "I disagree."')


@pytest.mark.slow
@pytest.mark.parametrize("preset", PRESETS)
async def test_members_recall_and_elect_under_every_preset(world: World, preset: str) -> None:
    ana, ben, chi, *_ = actors = world.people(*NAMES)
    stakeholders = ("government", "civil society", "private sector")
    rows = " | ".join(f"@{name}, {stakeholders[index % 3]}" for index, name in enumerate(NAMES))
    await accept(ana, '/group create "Steering" zone:UTC')
    await accept(ana, f'/member import "{rows}" send:yes')
    if preset != "majority":
        await accept(ana, f"/group charter propose {preset}")
    await world.passes(days=15)
    await accept(ben, "/member replace @ana")
    await cast("P-1", "yes", *actors[1:])
    await cast("P-1", "no", ana)
    await world.passes(days=32)
    assert await list_holders(world) == {"ben"}
    await open_nominations(ben, ana, chi, role="facilitator")
    await world.passes(days=7)
    await cast("P-3", "chi > ana", *actors)
    await world.passes(days=32)
    assert await list_holders(world, Role.FACILITATOR) == {"chi"}
