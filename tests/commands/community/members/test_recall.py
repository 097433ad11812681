"""Recall of coordinators, and what protects an elected one."""

from random import Random  # noqa: TID251 - the same orders in each run

import pytest
from syrupy.assertion import SnapshotAssertion

from adapters.console.users import MAIN_CHANNEL, make_console_account, make_console_channel
from bot.contracts.interactions import Form
from bot.domain.members import Role
from storage.members import sync_state
from tests.support.chat.notation import format_view
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.elections import (
    OPEN_ELECTION_LINE,
    cast_election_votes,
    get_term_ends,
    import_electorate,
    nominate_selves,
)
from tests.support.scenarios.new_groups import activate_group, read_memberships
from tests.support.scenarios.poll_group import list_audit_facts
from tests.support.snapshot import cached_setup


async def test_recall_is_a_seven_day_poll_with_a_quorum_and_a_cooldown(
    world: World, snapshot: SnapshotAssertion
) -> None:
    """For comparison, an IETF recall needs 20 signatures and a committee (RFC 8713, section 7)."""
    ana, ben, chi, dan, eve, fay = await import_electorate(world, "ben", "chi", "dan", "eve", "fay")
    await activate_group(world)
    await ana.send("/member role @chi coordinator until:2028-12-31")
    assert "Remove" in (await ana.send("/member show @chi")).text
    await ben.send("/member show @chi")
    await ben.click("Propose replacement", expect="prompt")
    assert isinstance(world.last_response, Form)
    await ben.submit_form(world.last_response)
    assert format_view(world.get_message("as coordinator?")) == snapshot
    for line in ("/poll P-1 close", '/poll P-1 cancel "No"', '/poll P-1 until "in 300 days" "Later"'):
        await chi.send(line, expect="refusal")
    await cast_election_votes("yes", ben, dan, on="P-1")
    await world.advance(days=7)
    assert await get_term_ends(world, Role.COORDINATOR) == {"ana": "", "chi": "2028"}, "half must vote"

    assert "You can propose it again on Thu 7 Jan" in (await ben.send("/member recall @chi", expect="refusal")).text
    await world.advance(days=30)
    await eve.send("/member recall @chi by:@ben")
    await cast_election_votes("yes", ben, eve, fay, on="P-2")
    await world.advance(days=7)
    assert await get_term_ends(world, Role.COORDINATOR) == {"ana": "", "ben": "2028"}
    replacements = [
        (entry["participant"], entry["role"], entry["poll"])
        for entry in await list_audit_facts(world, "office.changed_by_vote")
    ]
    assert replacements == [(3, "member", "P-2"), (2, "coordinator", "P-2")]


async def test_recall_is_not_applied_if_the_successor_has_left(world: World) -> None:
    ana, ben, chi, dan = await import_electorate(world, "ben", "chi", "dan")
    await ana.send("/charter propose consent")  # Under consent, one objection would block it.
    await ben.send("/member recall @ana by:@dan")
    await cast_election_votes("yes", ben, chi, dan, on="P-1")
    await cast_election_votes("no", ana, on="P-1")
    await dan.send("/member leave")
    assert (await world.advance(days=7)).get_poll_outcome().startswith("Passed, but not applied.")
    assert await get_term_ends(world, Role.COORDINATOR) == {"ana": ""}
    assert "Repeat the poll with a different candidate." in " ".join((await ben.send("/inbox")).text.split())


@pytest.mark.parametrize(("members", "needed"), [(100, 50), (101, 15)])
async def test_recall_in_a_large_group_uses_the_normal_quorum(world: World, members: int, needed: int) -> None:
    _, ben, *_ = await import_electorate(world, "ben", *(f"m{number}" for number in range(members - 2)))
    card = (await ben.send("/member recall @ana")).get_post()
    assert f"if at least {needed} members vote." in card
    assert f"Turnout: 0 of {members}" in card


async def test_coordinator_by_platform_role_loses_office_with_the_mapping(world: World) -> None:
    ana, cho = (await import_electorate(world, "ben", "dan"))[0], world.get_actor("cho")
    await cho.add_platform_role("@chairs")
    await ana.send("/member role @chairs coordinator")
    await cho.send("/member away friday")
    await activate_group(world)
    assert "Remove that role there" in (await ana.send("/member role @cho member", expect="refusal")).text
    await ana.send("/member remove @chairs")
    await cho.send("/member role @ben facilitator", expect="refusal")


async def test_appointed_coordinator_keeps_office_when_their_member_mapping_is_removed(world: World) -> None:
    ana, chi = (await import_electorate(world, "ben"))[0], world.get_actor("chi")
    await chi.add_platform_role("@delegates")
    await ana.send("/member add @delegates")
    await chi.send("/member away tomorrow")
    await ana.send("/member role @chi coordinator")
    await activate_group(world)
    assert "no longer linked to this group" in (await ana.send("/member remove @delegates")).text
    assert await get_term_ends(world, Role.COORDINATOR) == {"ana": "", "chi": ""}


async def elect_coordinator(world: World, name: str, poll: str) -> None:
    """Let Ana, Ben and Chi elect an additional coordinator."""
    await world.get_actor("ana").send(f"/member recall by:@{name}")
    await cast_election_votes("yes", *world.get_actors("ana", "ben", "chi"), on=poll)
    await world.advance(days=7)


@cached_setup
async def establish_two_coordinators(world: World) -> list[Actor]:
    """Create an established group coordinated by Ana and by Chi, whose term is about to end."""
    people = await import_electorate(world, "ben", "chi", "dan", "eve", "fay")
    await people[0].send("/member role @chi coordinator until:2027-01-31")
    await people[0].send('/poll "Tea?" closes:"in 1 hour"')
    await world.advance(hours=1)
    await activate_group(world)
    return people


async def test_coordinator_cannot_shrink_the_recall_roll_by_absences_or_removals(world: World) -> None:
    ana, ben, *_ = await establish_two_coordinators(world)
    for name in ("chi", "dan", "eve", "fay"):
        await ana.send(f'/member away "in 30 days" who:@{name}')
    await ana.send("/member recall @chi")
    await ana.send('/member remove @dan @eve "Coup" confirmed:yes')
    await cast_election_votes("yes", ana, ben)
    await world.advance(days=7)
    assert "chi" in await get_term_ends(world, Role.COORDINATOR)


async def test_nominations_last_a_week_and_candidates_cannot_be_removed(world: World) -> None:
    ana, ben, *_ = await establish_two_coordinators(world)
    assert (
        "This election could replace a serving coordinator or elected member, so nominations must stay"
        " open for at least one week"
    ) in (await ana.send(OPEN_ELECTION_LINE, expect="refusal")).text
    await ana.send(OPEN_ELECTION_LINE.replace("1 hour", "1 week"))
    await nominate_selves(ben)
    assert (
        "Please wait until the vote has concluded."
        in (await ana.send('/member remove @ben "Rival"', expect="refusal")).text
    )


async def test_removing_a_role_mapping_takes_no_vote_in_a_recall(world: World) -> None:
    ana, ben, *_ = await establish_two_coordinators(world)
    await world.get_actor("gus").add_platform_role("@delegates")
    await ana.send("/member add @delegates")
    await world.get_actor("gus").send("/member away tomorrow")
    await ben.send("/member recall @ana")
    await ana.send("/member remove @delegates")
    await world.get_actor("gus").send("/vote P-2 yes")


async def test_recalled_coordinator_cannot_regain_office_by_undoing_a_departure(world: World) -> None:
    ana, ben, chi, dan, *_ = await establish_two_coordinators(world)
    await ben.send("/member recall @chi")
    await cast_election_votes("yes", ana, ben, dan)
    await world.advance(days=7, minutes=-5)
    await chi.send("/member leave")
    await world.advance(minutes=5)
    await chi.send("/undo confirmed:yes")
    assert "chi" not in await get_term_ends(world, Role.COORDINATOR)


async def test_only_channel_of_an_elected_coordinator_cannot_be_removed(world: World) -> None:
    ana, *_ = await import_electorate(world, "ben", "chi")
    await elect_coordinator(world, "chi", "P-1")
    await ana.send("/group channel group:Steering", "#second")
    first = make_console_channel("chi", MAIN_CHANNEL)  # The console can only report leaving all channels.
    await world.app.store.write(
        lambda tx: sync_state.set_channel_presence(tx, make_console_account("chi"), first, is_present=False)
    )
    assert "chi was elected" in (await ana.send("/group channel remove", "#second", expect="refusal")).text


# Random command sequences

TAKEOVER_ATTEMPTS = (
    '/member remove @{other} "Coup"',
    '/member remove @{other} @{anybody} "Coup"',
    '/member remove @{other} "Coup" cancel:yes',
    '/member remove @{role} "Coup"',
    "/member reinstate @{anybody}",
    "/member role @{other} {lower}",
    "/member role @{other} coordinator until:{day}",
    "/member role @{other} coordinator vote:no",
    "/member role @{anybody} {lower} until:{day}",
    "/member role @{role} {lower}",
    "/member add @{role}",
    "/member add @{other} until:{day}",
    "/member add @{other} role:{lower} until:{day}",
    "/member import @{other}, , {lower}, , , {past} | @{anybody} send:yes skip:yes",
    "/member import @{other} | @{anybody} until:{day} send:yes",
    "/member import {Other} 2, , observer",
    "/member approve @{other} same_person:yes",
    "/member approve @{other} decline:yes",
    "/account link who:@{other}",
    "/member away friday who:@{other}",
    "/election expire",
    "/member recall @{other}",
    '/election open "Who?" seats:2 until:2031-12-31 closes:"in 1 minute"',
    '/election nominate "Me"',
    "/election nominate @{anybody}",
    "/vote P-{poll} yes",
    "/poll P-{poll} close",
    '/poll P-{poll} cancel "Again"',
    "/undo confirmed:yes",
    "loses",
    "+",
)


@pytest.mark.seeds(1, fuzz=1)
async def test_no_command_sequence_displaces_an_elected_coordinator(world: World, seed: int) -> None:
    """Only Ana acts. Chi joined through a role, and Ben shares his name with an imported member."""
    rng = Random(seed)
    ana, ben = (await import_electorate(world, "dan", "eve"))[0], world.get_actor("ben")
    await ana.send("/member import Ben, , observer")
    await ana.send("/member add @ben")
    await world.get_actor("chi").add_platform_role("@delegates")
    await ben.add_platform_role("@staff")
    await ana.send("/member add @delegates")
    await world.get_actor("chi").send("/member away tomorrow")
    await elect_coordinator(world, "ben", "P-1")
    await elect_coordinator(world, "chi", "P-2")
    before = {
        membership.id: membership
        for membership in (await read_memberships(world)).values()
        if membership.role is Role.COORDINATOR
    }
    del before[min(before)]
    tried = []
    for line in rng.sample(TAKEOVER_ATTEMPTS * 3, 3 * len(TAKEOVER_ATTEMPTS)):
        other = rng.choice([*before.values()])
        tried.append(
            line.format(
                other=other.name.split()[0].lower(),
                Other=other.name,
                anybody=rng.choice(("dan", "eve", "zoe")),
                role=rng.choice(("delegates", "staff")),
                lower=rng.choice(("observer", "member", "facilitator")),
                day=rng.choice(("today", "tomorrow", "2027-02-01")),
                past=rng.choice(("2020", "2026-12-01")),
                poll=rng.randint(3, 5),
            )
        )
        if line == "+":
            await world.advance(days=rng.choice((1, 8)))
        elif line == "loses":
            await world.get_actor("chi").remove_platform_role("@delegates")
        elif "{role}" in line:  # The platform must supply the role's holders.
            await ana.send(tried[-1], expect="any")
        else:
            await world.dispatch(ana.make_request(tried[-1]), expect="any")
        current = {membership.id: membership for membership in (await read_memberships(world)).values()}
        for previous in before.values():
            membership = current.get(previous.id)
            assert membership is not None, tried
            assert (membership.effective_role, membership.can_vote, membership.person_id) == (
                Role.COORDINATOR,
                True,
                previous.person_id,
            ), tried
            assert membership.term_ends_at is None or (
                previous.term_ends_at and membership.term_ends_at >= previous.term_ends_at
            ), tried
            before[previous.id] = membership
    await assert_verified(world)
