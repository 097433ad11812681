"""Recall of coordinators. After the first poll has closed, no coordinator can displace another."""

from __future__ import annotations

from random import Random  # noqa: TID251 - the same orders in each run

import pytest

from adapters.console.users import MAIN, account, where
from bot.models.interactions import Form
from bot.models.members import Role
from storage.members import sync_state
from tests.support.expected_views import as_in_book
from tests.support.harness import Actor, World
from tests.support.scenarios.elections import ELECT, group, roles, stand, vote
from tests.support.scenarios.new_groups import formed, seats_of
from tests.support.scenarios.poll_group import facts
from tests.support.snapshot import played_once


async def test_one_card_and_seven_days(world: World) -> None:
    """For comparison, an IETF recall needs 20 signatures and a committee (RFC 8713, section 7)."""
    ana, ben, chi, dan, eve, fay = await group(world, "ben", "chi", "dan", "eve", "fay")
    await ana.says("/member role @chi coordinator")
    assert (await ana.says("/member role @chi member")).ok, "while a group forms, they correct each other"
    await formed(world)
    assert "Only the members" in (await ana.says("/member role @chi coordinator until:2028-12-31")).text

    await ben.says("/member show @chi")
    await ben.presses("Propose somebody else")
    assert isinstance(world.answer, Form)
    assert (await ben.fills(world.answer)).ok
    as_in_book(
        "instead",
        world.card("instead of"),
        who="chi",
        who2="ben",
        closes="Tue 8 Dec, 09:00",
        n=0,
        m=6,
        k=3,
        id="P-1",
    )
    for line in ("/poll P-1 close", '/poll P-1 cancel "No"', '/poll P-1 until "in 300 days" "Later"'):
        assert not (await chi.says(line)).ok
    await vote("yes", ben, dan, on="P-1")
    await world.passes(days=7)
    assert await roles(world, Role.COORDINATOR) == {"ana": "", "chi": "2028"}, "half must vote"

    assert "You can ask again on Thu 7 Jan" in (await ben.says("/member replace @chi")).text
    await world.passes(days=30)
    assert (await eve.says("/member replace @chi by:@ben")).ok
    await vote("yes", ben, eve, fay, on="P-2")
    await world.passes(days=7)
    assert await roles(world, Role.COORDINATOR) == {"ana": "", "ben": "2028"}
    replacements = [
        (entry["participant"], entry["role"], entry["poll"])
        for entry in await facts(world, "member.replaced")
    ]
    assert replacements == [(3, "member", "P-2"), (2, "coordinator", "P-2")]


async def test_nobody_is_replaced_by_somebody_who_has_left(world: World) -> None:
    ana, ben, chi, dan = await group(world, "ben", "chi", "dan")
    await ana.says("/group charter propose consent")  # Under consent, one objection would block it.
    await ben.says("/member replace @ana by:@dan")
    await vote("yes", ben, chi, dan, on="P-1")
    await vote("no", ana, on="P-1")
    await dan.says("/member leave")
    assert (await world.passes(days=7)).outcome().startswith("Passed, but not carried out.")
    assert await roles(world, Role.COORDINATOR) == {"ana": ""}
    assert "Ask again with another name." in " ".join((await ben.says("/inbox")).text.split())


@pytest.mark.parametrize(("members", "needed"), [(100, 50), (101, 15)])
async def test_in_large_groups_the_usual_turnout_is_enough(world: World, members: int, needed: int) -> None:
    _, ben, *_ = await group(world, "ben", *(f"m{number}" for number in range(members - 2)))
    assert f"0 of {members} voted, {needed} needed." in (await ben.says("/member replace @ana")).post()


async def test_who_coordinates_by_a_role_of_the_platform_stays_when_that_counts_no_more(world: World) -> None:
    ana, cho = (await group(world, "ben", "dan"))[0], world.person("cho")
    await cho.gets("@chairs")
    await ana.says("/member role @chairs coordinator")
    await cho.says("/member away friday")
    await formed(world)
    assert "Shall ana coordinate instead of cho?" in (await ana.says('/member remove @cho "Coup"')).text
    assert (await ana.presses("Undo")).ok
    assert (await ana.says("/member remove @chairs")).ok
    await cho.loses("@chairs")
    assert (await cho.says("/member role @ben facilitator")).ok


async def test_a_coordinator_who_came_by_a_role_stays_without_it(world: World) -> None:
    ana, chi = (await group(world, "ben"))[0], world.person("chi")
    await chi.gets("@delegates")
    await ana.says("/member add @delegates")
    await chi.says("/member away tomorrow")
    assert (await ana.says("/member role @chi coordinator")).ok
    await formed(world)
    assert "no longer counts" in (await ana.says("/member remove @delegates")).text
    assert await roles(world, Role.COORDINATOR) == {"ana": "", "chi": ""}


@played_once
async def after_first_poll(world: World) -> list[Actor]:
    """Create an established group coordinated by Ana and by Chi, whose term is about to end."""
    people = await group(world, "ben", "chi", "dan", "eve", "fay")
    await people[0].says("/member role @chi coordinator until:2027-01-31")
    await people[0].says('/poll "Tea?" closes:"in 1 hour"')
    await world.passes(hours=1)
    return people


async def test_who_is_said_to_be_away_counts_and_no_voter_is_sent_away(world: World) -> None:
    ana, ben, *_ = await after_first_poll(world)
    for name in ("chi", "dan", "eve", "fay"):
        assert (await ana.says(f'/member away "in 30 days" who:@{name}')).ok
    await ana.says('/member remove @chi "Coup"')
    assert "Wait until that is over." in (await ana.says('/member remove @dan "Coup"')).text
    await vote("yes", ana, ben)
    await world.passes(days=7)
    assert "chi" in await roles(world, Role.COORDINATOR)


async def test_there_is_a_week_to_stand_and_no_candidate_is_removed(world: World) -> None:
    ana, ben, *_ = await after_first_poll(world)
    assert "a week to stand" in (await ana.says(ELECT)).text
    assert (await ana.says(ELECT.replace("1 hour", "1 week"))).ok
    await stand(ben)
    assert "Wait until that is over." in (await ana.says('/member remove @ben "Rival"')).text


async def test_the_role_that_voters_came_by_is_not_dropped_during_a_vote(world: World) -> None:
    ana, ben, *_ = await after_first_poll(world)
    await world.person("gus").gets("@delegates")
    await ana.says("/member add @delegates")
    await world.person("gus").says("/member away tomorrow")
    assert (await ben.says("/member replace @ana")).ok
    assert "Wait until that is over." in (await ana.says("/member remove @delegates")).text
    await world.passes(days=7)
    assert (await ana.says("/member remove @delegates")).ok


async def test_who_leaves_just_before_the_close_does_not_come_back_as_coordinator(world: World) -> None:
    ana, ben, chi, dan, *_ = await after_first_poll(world)
    await ben.says("/member replace @chi")
    await vote("yes", ana, ben, dan)
    await world.passes(days=7, minutes=-5)
    assert (await chi.says("/member leave")).ok
    await world.passes(minutes=5)
    await chi.says("/undo")
    assert "chi" not in await roles(world, Role.COORDINATOR)


async def test_nobody_takes_the_only_channel_of_a_coordinator(world: World) -> None:
    ana, *_ = await after_first_poll(world)
    assert (await ana.says("/group home group:Steering", "#second")).ok
    first = where("chi", MAIN)  # The console can only report leaving all channels.
    await world.app.store.write(lambda tx: sync_state.note(tx, account("chi"), first, here=False))
    assert "Only the members" in (await ana.says("/group home remove", "#second")).text


# Random command sequences

TRIES = (
    '/member remove @{other} "Coup"',
    '/member remove @{other} @{anybody} "Coup"',
    '/member remove @{other} "Coup" never:yes cancel:yes',
    '/member remove @{role} "Coup"',
    "/member restore @{anybody}",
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
    "/member confirm @{other} seat:yes",
    "/member confirm @{other} decline:yes",
    "/member link who:@{other}",
    "/member away friday who:@{other}",
    "/member release",
    "/member replace @{other}",
    '/member elect "Who?" seats:2 until:2031-12-31 closes:"in 1 minute"',
    '/member stand "Me"',
    "/election nominate @{anybody}",
    "/vote P-{poll} yes",
    "/poll P-{poll} close",
    '/poll P-{poll} cancel "Again"',
    "/undo",
    "loses",
    "+",
)


@pytest.mark.parametrize("seed", range(4))
async def test_no_coordinator_takes_the_place_of_another(world: World, seed: int) -> None:
    """Only Ana acts. Chi joined through a role, and Ben shares his name with an imported member."""
    rng = Random(seed)
    ana, ben = (await group(world, "dan", "eve"))[0], world.person("ben")
    await ana.says("/member import Ben, , observer")
    await ana.says("/member add @ben")
    await world.person("chi").gets("@delegates")
    await ben.gets("@staff")
    await ana.says("/member add @delegates")
    await world.person("chi").says("/member away tomorrow")
    for line in ("@ben coordinator until:2026-12-02", "@chi coordinator"):
        response = await ana.says(f"/member role {line}")
        assert response.ok, response.text
    await formed(world)
    before = {
        membership.id: membership
        for membership in (await seats_of(world)).values()
        if membership.role is Role.COORDINATOR
    }
    del before[min(before)]
    tried = []
    for line in rng.sample(TRIES * 3, 3 * len(TRIES)):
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
                poll=rng.randint(1, 3),
            )
        )
        if line == "+":
            await world.passes(days=rng.choice((1, 8)))
        elif line == "loses":
            await world.person("chi").loses("@delegates")
        elif "{role}" in line:  # The platform must supply the role's holders.
            await ana.says(tried[-1])
        else:
            await world.sends(ana.request(tried[-1]))
        current = {membership.id: membership for membership in (await seats_of(world)).values()}
        for previous in before.values():
            membership = current.get(previous.id)
            assert membership is not None, tried
            assert (membership.acts_as, membership.votes, membership.person_id) == (
                Role.COORDINATOR,
                True,
                previous.person_id,
            ), tried
            assert membership.term_until is None or (
                previous.term_until and membership.term_until >= previous.term_until
            ), tried
            before[previous.id] = membership
