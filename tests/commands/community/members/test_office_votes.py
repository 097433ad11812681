"""When a vote about an office opens, its roll and the terms at stake are frozen."""

from datetime import UTC, datetime

import pytest

from bot.domain.members import Role
from bot.ids import ParticipantNumber
from commands.governance.charters.selectors import load_presets
from storage.polls import polls, voter_rolls
from storage.session import UnitOfWork
from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, World
from tests.support.scenarios.new_groups import get_main_group_id, read_memberships
from tests.support.scenarios.offices import (
    STEERING_NAMES,
    advance_past_poll,
    cast_ballots,
    elect_gus,
    list_holders,
    list_positions,
    list_roll,
    open_nominations,
    read_refusal,
    read_reply,
)
from tests.support.scenarios.poll_group import list_audit_facts, send_batch
from tests.support.table_cases import mark_slow

pytestmark = pytest.mark.all_modules

FRIENDS = [f"f{number}" for number in range(9)]
PRESETS = sorted(load_presets())

# The roll


@pytest.mark.postgres
async def test_recently_promoted_allies_cannot_vote(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *others = steering_group
    await ana.send(f"/member add {' '.join(f'@{name}' for name in FRIENDS)} role:observer")
    await world.advance(days=15)
    await send_batch(world, ((ana, f"/member role @{name} facilitator") for name in FRIENDS))
    card = (await ben.send("/member recall @ana")).get_post()
    assert read_turnout(card) == (0, 7)
    assert "at least 4 members" in card
    assert "You are not eligible to vote." in await read_refusal(world.get_actor("f0"), "/vote P-2 no")
    await cast_ballots("P-2", "yes", ben, *others[:3])
    await advance_past_poll(world)
    assert await list_holders(world) == {"ben"}


@pytest.mark.parametrize(("minutes", "votes"), [(-1, False), (0, True)])
async def test_the_record_date_is_14_days_before_voting_begins(
    world: World, steering_group: list[Actor], minutes: int, votes: bool
) -> None:
    ana, ben, *_ = steering_group
    await ana.send("/member add @zoe")
    await world.advance(days=14, minutes=minutes)
    await ben.send("/member recall @ana")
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
async def test_recently_disenfranchised_members_can_propose_vote_and_take_office(
    world: World, steering_group: list[Actor], lines: list[str]
) -> None:
    ana, *critics = steering_group
    await send_batch(world, ((ana, line.format(critic.name)) for critic in critics for line in lines))
    await world.advance(days=13)
    card = (await critics[0].send("/member recall @ana by:@chi")).get_post()
    assert read_turnout(card) == (0, 7)
    assert "at least 4 members" in card
    await cast_ballots("P-2", "yes", *critics[:4])
    await advance_past_poll(world)
    assert await list_holders(world) == {"chi"}
    await critics[1].send("/member role @ana observer")


async def test_removed_voter_is_notified_of_a_recall_but_cannot_vote_in_later_polls(
    world: World, steering_group: list[Actor]
) -> None:
    ana, ben, chi, *_ = steering_group
    await ana.send('/member remove @chi "Critic"')
    await ana.send('/poll "Coffee?" closes:"in 20 days"')
    await ben.send("/member recall @ana")
    inbox = await read_reply(chi, "/inbox")
    assert "Should ben replace ana as coordinator?" in inbox
    assert "Coffee" not in inbox
    await read_refusal(chi, "/vote P-2 yes")
    await world.advance(days=15)
    await read_refusal(chi, "/member recall @ana by:@dan")


@pytest.mark.parametrize("how", ["taken", "dropped", "taken during the vote"])
async def test_losing_a_platform_role_does_not_remove_a_voter(
    world: World, steering_group: list[Actor], how: str
) -> None:
    ana, ben, *_ = steering_group
    zoe = world.get_actor("zoe")
    await zoe.add_platform_role("@delegates")
    await ana.send("/member add @delegates")
    await zoe.send("/member away tomorrow")
    await world.advance(days=15)
    if how == "taken":
        await zoe.remove_platform_role("@delegates")
    elif how == "dropped":
        await ana.send("/member remove @delegates")
    await ben.send("/member recall @ana")
    if how == "taken during the vote":
        await zoe.remove_platform_role("@delegates")
    assert "zoe" in await list_roll(world, "P-2")
    await zoe.send("/vote P-2 yes")


async def test_unlinking_a_platform_role_keeps_an_elected_office(world: World, steering_group: list[Actor]) -> None:
    ana, *_, gus = steering_group
    await elect_gus(world, "facilitator")
    before = await list_positions(world)
    await gus.add_platform_role("@staff")
    await ana.send("/member role @staff coordinator")
    await gus.send("/member away tomorrow")
    assert await list_holders(world) == {"ana", "gus"}
    await ana.send("/member remove @staff confirmed:yes")
    assert await list_positions(world) == before


async def test_only_members_who_left_the_group_are_not_counted(world: World, steering_group: list[Actor]) -> None:
    _ana, ben, chi, dan, *_ = steering_group
    await chi.send("/member leave")
    await dan.leave_workspace()
    card = (await ben.send("/member recall @ana")).get_post()
    assert read_turnout(card) == (0, 6)
    assert "at least 3 members" in card
    await dan.send_dm("/vote P-2 yes")
    assert await list_roll(world, "P-2") == set(STEERING_NAMES) - {"chi"}


async def test_a_young_group_uses_its_current_roll_and_freezes_it(world: World) -> None:
    ana, ben, zoe = world.get_actors("ana", "ben", "zoe")
    await ana.send('/group create "Steering" stakeholders:none')
    await world.advance(days=13)
    await ana.send("/member add @ben @chi")
    await ben.send("/member recall @ana")
    await ana.send("/member add @zoe")
    await read_refusal(zoe, "/vote P-1 no")
    assert await list_roll(world, "P-1") == {"ana", "ben", "chi"}


async def test_a_founder_who_was_alone_on_the_record_date_does_not_decide_alone(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Steering" stakeholders:none')
    await world.advance(days=20)
    await ana.send("/member add @ben @chi")
    await ben.send("/member recall @ana")
    assert await list_roll(world, "P-1") == {"ana", "ben", "chi"}


async def test_imported_name_without_an_account_is_not_on_the_roll(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send('/member import "Zoe | Yul" send:yes')
    await world.advance(days=15)
    await ana.send("/member add @zoe")
    await ben.send("/member recall @ana")
    await ana.send("/member add @yul")
    assert await list_roll(world, "P-2") == set(STEERING_NAMES)


async def test_affiliations_are_those_of_the_record_date(world: World) -> None:
    ana, *critics = world.get_actors(*STEERING_NAMES[:5])
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send("/member add @ben @chi @dan @eve")
    await ana.send('/charter propose majority overrides:"affiliation_cap=1"')
    await world.advance(days=15)
    rows = " | ".join(f"@{critic.name}, , , , Acme" for critic in critics)
    await ana.send(f'/member import "{rows}" send:yes')
    await critics[0].send("/member recall @ana")
    await cast_ballots("P-1", "yes", *critics)
    await cast_ballots("P-1", "no", ana)
    assert (await advance_past_poll(world)).get_poll_outcome().startswith("Passed. It needed a majority. Yes: 4 No: 1")


async def test_removals_do_not_change_an_open_recall(world: World, steering_group: list[Actor]) -> None:
    ana, _, chi, *_ = steering_group
    zoe, yul = world.get_actors("zoe", "yul")
    await zoe.send("/join")
    await world.advance(days=15)
    await yul.send("/join")
    await yul.send("/member recall @ana by:@ben")
    await zoe.send("/vote P-2 yes")
    for line in ('@chi "Critic"', '@zoe "Stranger"', '@yul "Proposer" cancel:yes'):
        await ana.send(f"/member remove {line}")
    await chi.send("/vote P-2 yes")
    assert "2 of 8 voted." in await read_reply(ana, "/poll show P-2")


# Terms and coordinators


@pytest.mark.parametrize("role", ["coordinator", "facilitator"])
async def test_losing_incumbent_cannot_keep_the_office(world: World, steering_group: list[Actor], role: str) -> None:
    ana, ben, chi, *others = steering_group
    await ana.send(f"/member role @ben {role} until:2027-02-28")
    await open_nominations(ana, ben, chi, role=role)
    for _ in ("nominations", "voting"):
        await read_refusal(ben, f"/member role @ben {role} until:2035-12-31")
        for line in (f"/member role @ben {role} until:2035-12-31", "/member role @chi observer"):
            assert "Please wait until the vote has concluded." in await read_refusal(ana, line)
        await advance_past_poll(world)
        if _ == "nominations":
            await cast_ballots("P-3", "chi > ben", chi, *others)
    assert "ben" not in await list_holders(world, Role(role))
    assert f"only become a {role} through a vote" in await read_refusal(ana, f"/member role @ben {role}")


async def test_a_term_that_members_refused_to_renew_is_not_extended(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *others = steering_group
    await ana.send("/member role @ben coordinator until:2027-02-28")
    await open_nominations(ana, ben)
    await advance_past_poll(world)
    await cast_ballots("P-3", "no", *others)
    await advance_past_poll(world)
    assert "only become a coordinator through a vote" in await read_refusal(
        ana, "/member role @ben coordinator until:2035-12-31"
    )


async def test_leaving_while_nominations_open_does_not_save_a_term(steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send("/member role @ben coordinator until:2027-02-28")
    await ben.send("/member leave")
    await open_nominations(ana)
    assert "opened after you left" in await read_refusal(ben, "/undo confirmed:yes")


async def test_an_election_keeps_the_rules_under_which_it_was_called(world: World) -> None:
    ana, ben, chi = actors = world.get_actors("ana", "ben", "chi")
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send("/member add @ben @chi")
    await open_nominations(ana, ben, poll="P-1")
    await ana.send('/charter propose majority overrides:"threshold=1/1 | min_duration=300 days"')
    await advance_past_poll(world)
    await cast_ballots("P-2", "yes", ben, chi)
    await cast_ballots("P-2", "no", actors[0])
    await advance_past_poll(world)
    assert await list_holders(world) == {"ana", "ben"}


async def test_a_recall_has_the_rules_of_its_record_date(world: World) -> None:
    ana, ben, chi = world.get_actors("ana", "ben", "chi")
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send("/member add @ben @chi")
    await world.advance(days=15)
    await ana.send('/charter propose majority overrides:"threshold=1/1"')
    await ben.send("/member recall @ana")
    await cast_ballots("P-1", "yes", ben, chi)
    await cast_ballots("P-1", "no", ana)
    await advance_past_poll(world)
    assert await list_holders(world) == {"ben"}
    await ben.send('/poll "Reinstate Ana?"')
    await cast_ballots("P-2", "yes", ana, ben, chi)
    await advance_past_poll(world)
    assert "It can only be changed by an election or a recall" in await read_refusal(
        ben, "/decision supersede D-1 by:D-2"
    )


# Control over the vote


async def test_nobody_controls_a_vote_that_is_about_them(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send("/member role @chi facilitator")
    await open_nominations(ana, ana, ben)
    for poll in ("P-2", "P-3"):
        for line in (
            'cancel {} "No"',
            'extend {} "in 40 days" "Later"',
            "remind {}",
            "close {}",
        ):
            await read_refusal(ana, f"/poll {line.format(poll)}")
        assert "You cannot manage this vote because you" in await read_refusal(ana, f'/poll cancel {poll} "No"')
        await advance_past_poll(world)


async def test_ally_cannot_cancel_or_delay_an_office_vote(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = steering_group
    assert "Nominations can stay open for at most 60 days" in await read_refusal(
        ana, '/election open "Who?" until:2030-12-31 closes:"in 61 days"'
    )
    await open_nominations(ana, ben, role="facilitator")
    assert "cannot be cancelled" in await read_refusal(ana, '/poll cancel P-2 "No"')
    assert "An election cannot be changed once there is a candidate for each seat" in await read_refusal(
        ana, '/poll extend P-2 "in 40 days" "Later"'
    )
    await advance_past_poll(world)
    await read_refusal(ana, '/poll cancel P-3 "No"')

    await chi.send("/member recall @ana by:@dan")
    await chi.send('/poll cancel P-4 "A mistake"')
    await read_refusal(chi, "/poll reopen P-4")
    await ben.send("/member recall @ana by:@dan")
    await cast_ballots("P-5", "yes", *world.get_actors(*STEERING_NAMES))
    for line in ('/poll cancel P-5 "No"', "/poll close P-5"):
        await read_refusal(ben, line)
    await world.advance(days=6, hours=23)
    await ana.send('/object P-5 "Not now"')
    await world.advance(hours=1)
    assert not await list_audit_facts(world, "poll.postponed")


async def test_other_polls_cannot_crowd_out_a_recall(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    for number in range(100):
        await world.dispatch(ana.make_request(f'/poll "Question {number}?"'), expect="success")
    assert "Steering has reached the limit of 100 open polls" in await read_refusal(ana, '/poll "One more?"')
    await ben.send("/member recall @ana")


async def test_no_channel_is_removed_during_a_vote(steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send("/group channel group:Steering", "#second")
    await ben.send("/member recall @ana")
    assert "Please wait until the vote has concluded." in await read_refusal(ana, "/group channel remove")


@pytest.mark.slow
async def test_nominations_for_an_elected_office_last_at_least_a_week(
    world: World, steering_group: list[Actor]
) -> None:
    ana, *_ = steering_group
    await elect_gus(world, "facilitator")
    await world.advance_to(datetime(2028, 11, 1, tzinfo=UTC))
    line = '/election open "Who?" facilitator until:2030-12-31 closes:"in {} days"'
    assert (
        "This election could replace a serving coordinator or elected member, so nominations must stay"
        " open for at least one week"
    ) in await read_refusal(ana, line.format(5))
    await ana.send(line.format(7))


async def test_stakeholder_groups_are_those_of_the_record_date(world: World) -> None:
    ana, ben, *_ = world.get_actors(*STEERING_NAMES[:4])
    await ana.send('/group create "Steering" stakeholders:"users | vendors"')
    await ana.send('/member import "@ana, users | @ben, users | @chi, vendors | @dan, vendors" send:yes')
    await world.advance(days=15)
    for name in ("chi", "dan"):
        await ana.send(f"/member move @{name} users")
    assert {membership.stakeholder for membership in (await read_memberships(world)).values()} == {"users"}
    await ben.send("/member recall @ana")

    def list_groups(tx: UnitOfWork) -> list[str]:
        poll = polls.find_by_number(tx, get_main_group_id(tx), 1)
        assert poll is not None
        return [
            entry.stakeholder
            for number in range(1, 5)
            if (entry := voter_rolls.find_by_number(tx, poll.id, ParticipantNumber(number)))
        ]

    assert await world.read_db(list_groups) == ["users", "users", "vendors", "vendors"]


async def test_office_vote_cannot_be_cast_on_behalf_of_another_member(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Steering" stakeholders:none')
    await ana.send('/member import "@ben | Zoe" send:yes')
    await ana.send('/charter propose w3c-vote overrides:"visibility=after"')
    await ben.send("/member recall @ana")
    assert "In an election or recall, members must cast their own votes" in await read_refusal(
        ana, "/vote P-1 no for:Zoe"
    )


async def test_a_snap_election_adds_no_coordinator(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    line = '/election open "Who?" coordinator until:2030-12-31 closes:"in {}"'
    await ben.send("/member recall @ana")
    assert "at least one week" in await read_refusal(ana, line.format("2 minutes"))
    await cast_ballots("P-2", "yes", *world.get_actors(*STEERING_NAMES))
    await advance_past_poll(world)
    assert "at least one week" in await read_refusal(ben, line.format("2 minutes"))
    await ben.send(line.format("7 days"))


async def test_a_snap_election_does_not_reverse_a_recall(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, dan, eve, _, gus = steering_group
    await elect_gus(world, "facilitator")
    await ben.send("/member recall @gus")
    await cast_ballots("P-4", "yes", ben, chi, dan, eve)
    await advance_past_poll(world)
    await ana.send('/election open "Who?" facilitator until:2030-12-31 closes:"in 2 minutes"')
    assert (
        "gus can only return to office through an election with a nomination period of at least one week"
        in await read_refusal(gus, '/election nominate P-5 "Me again."')
    )
    await world.advance(minutes=2)
    await open_nominations(ana, gus, role="facilitator", poll="P-6")


@pytest.mark.slow
@pytest.mark.parametrize("preset", mark_slow(PRESETS, except_for=("majority", "gnso-council")))
async def test_members_recall_and_elect_under_every_preset(world: World, preset: str) -> None:
    ana, ben, chi, *_ = actors = world.get_actors(*STEERING_NAMES)
    stakeholders = ("government", "civil society", "private sector")
    rows = " | ".join(f"@{name}, {stakeholders[index % 3]}" for index, name in enumerate(STEERING_NAMES))
    await ana.send('/group create "Steering" zone:UTC')
    await ana.send(f'/member import "{rows}" send:yes')
    if preset != "majority":
        await ana.send(f"/charter propose {preset}")
    await world.advance(days=15)
    await ben.send("/member recall @ana")
    await cast_ballots("P-1", "yes", *actors[1:])
    await cast_ballots("P-1", "no", ana)
    await world.advance(days=32)
    assert await list_holders(world) == {"ben"}
    await open_nominations(ben, ana, chi, role="facilitator")
    await world.advance(days=7)
    await cast_ballots("P-3", "chi > ana", *actors)
    await world.advance(days=32)
    assert await list_holders(world, Role.FACILITATOR) == {"chi"}


async def test_unlinking_the_last_coordinators_role_does_not_replace_an_elected_term(
    world: World, steering_group: list[Actor]
) -> None:
    ana, *_, gus = steering_group
    await elect_gus(world, "facilitator")
    await gus.add_platform_role("@staff")
    await ana.send("/member role @staff coordinator")
    await gus.send('/action add "Tea"')
    await ana.send("/member resign confirmed:yes")
    assert "the group needs another coordinator first" in await read_refusal(gus, "/member remove @staff confirmed:yes")


async def test_unlinking_the_last_coordinators_role_keeps_the_end_of_an_appointed_term(
    world: World, steering_group: list[Actor]
) -> None:
    ana, *_, gus = steering_group
    await ana.send("/member role @gus facilitator until:2027-06-30")
    await gus.add_platform_role("@staff")
    await ana.send("/member role @staff coordinator")
    await gus.send('/action add "Tea"')
    await ana.send("/member resign confirmed:yes")
    before = await list_positions(world)
    await gus.send("/member remove @staff confirmed:yes")
    assert await list_positions(world) == before


@pytest.mark.parametrize(
    ("seats", "until", "refusal"),
    [
        (1, "in 14 days", "there is a candidate for each seat"),
        (2, "in 61 days", "at most 60 days"),
        (2, "in 50 days", "after the term of office has ended"),
    ],
)
async def test_extended_nominations_keep_their_limits(
    steering_group: list[Actor], seats: int, until: str, refusal: str
) -> None:
    ana, ben, *_ = steering_group
    line = f'/election open "Who?" facilitator seats:{seats} until:2027-02-14 closes:"in 7 days"'
    await ana.send(line)
    await ben.send('/election nominate P-2 "Me."')
    assert refusal in await read_refusal(ana, f'/poll extend P-2 "{until}" "Too few."')
