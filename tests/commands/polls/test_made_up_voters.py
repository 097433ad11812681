"""Members whom a coordinator has made up hide nobody's secret vote from that coordinator."""

from __future__ import annotations

from dataclasses import replace

import pytest

from bot.contracts.auth import AuthLevel
from bot.contracts.interactions import Reply
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group

DELEGATES = ("cleo", "dan", "eve", "fay")
MADE_UP_NAMES = " | ".join(f"Delegate {letter}, {CIVIL}" for letter in "ABCD")


async def vote_through_link(member: Actor, choice: str) -> None:
    """Vote with the authentication level of a coordinator's link."""
    request = member.make_request(f'/vote P-1 "{choice}"')
    through_link = replace(request.platform_info, auth_level=AuthLevel.DELEGATED)
    reply = await member.world.dispatch(replace(request, platform_info=through_link))
    assert isinstance(reply, Reply)
    assert reply.is_successful


@pytest.mark.postgres
async def test_single_independent_vote_gives_no_result(world: World) -> None:
    """The coordinator splits the other votes, so that even the outcome would be Ben's vote."""
    ana, ben, *delegates = await create_group(world, members=dict.fromkeys(("ana", "ben", *DELEGATES), CIVIL))
    await ana.send('/poll "Is the chair doing well?" votes:secret closes:"in 1 hour"')
    for delegate, choice in zip(delegates, ("yes", "yes", "no", "no"), strict=True):
        await vote_through_link(delegate, choice)
    await ben.send("/vote P-1 no")

    await world.advance(hours=1)

    details = (await ana.send("/poll show P-1")).text
    assert "Too few members voted through their own account" in details
    assert "No: 3" not in details


async def test_votes_through_links_count_once_enough_others_have_voted(world: World) -> None:
    members = await create_group(world, members=dict.fromkeys(("ana", "ben", *DELEGATES), CIVIL))
    await members[0].send('/poll "Is the chair doing well?" votes:secret closes:"in 1 hour"')
    for member in members[:4]:
        await member.send("/vote P-1 yes")
    for member in members[4:]:
        await vote_through_link(member, "no")

    await world.advance(hours=1)

    assert "Yes: 4. No: 2." in (await members[0].send("/poll show P-1")).text


async def test_hum_needs_five_independent_votes(world: World) -> None:
    members = await create_group(world, members=dict.fromkeys(("ana", "ben", *DELEGATES), CIVIL))
    await members[0].send('/poll "Which tea?" options:"Green | Black" method:hum closes:"in 1 hour"')
    for member in members[:4]:
        await member.send('/vote P-1 "1=loud"')
    await vote_through_link(members[4], "1=loud")

    await world.advance(hours=1)

    assert "only if at least 5 people take part" in (await members[0].send("/poll show P-1")).text


async def test_secret_ballot_needs_two_voters_with_their_own_account(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send(f'/member import "{MADE_UP_NAMES}"')

    refused = await ana.send('/poll "Tea?" votes:secret', expect="refusal")

    assert "at least two voters with their own chat account or email address" in refused.text


async def test_made_up_members_do_not_enlarge_a_stakeholder_group(world: World) -> None:
    ana, *_ = await create_group(world, members={**dict.fromkeys(("ana", *DELEGATES), GOVERNMENT), "ben": CIVIL})
    await ana.send(f'/member import "{MADE_UP_NAMES}"')

    refused = await ana.send('/poll "Tea?" votes:secret group_threshold:majority', expect="refusal")

    assert "very small groups" in refused.text


async def test_stakeholder_group_without_any_own_account_is_too_small(world: World) -> None:
    ana, *_ = await create_group(world, members=dict.fromkeys(("ana", *DELEGATES), GOVERNMENT))
    await ana.send(f'/member import "Delegate A, {CIVIL}"')

    refused = await ana.send('/poll "Tea?" votes:secret group_threshold:majority', expect="refusal")

    assert "very small groups" in refused.text
