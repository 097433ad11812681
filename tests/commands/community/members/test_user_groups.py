"""Adding the members of a platform's user group to a stakeholder group."""

from dataclasses import replace

import pytest

from bot.contracts.platform_info import PlatformUserGroup, UserGroupLookupFailure
from bot.errors import ErrorCode
from tests.support.harness import InteractionResult, World
from tests.support.samples.sample_member_lists import make_civil_user_group
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.new_groups import read_memberships
from tests.support.scenarios.poll_group import list_audit_facts


def make_unreadable_group(name: str, failure: UserGroupLookupFailure) -> PlatformUserGroup:
    return PlatformUserGroup(name=name, lookup_failure=failure, missing_permission="groups:read")


def flatten_reply(response: InteractionResult) -> str:
    return " ".join(response.text.split())


async def get_stakeholder_by_member(world: World) -> dict[str, str]:
    return {name: membership.stakeholder for name, membership in (await read_memberships(world)).items()}


async def test_everyone_in_the_user_group_becomes_a_member(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT})
    user_group = make_civil_user_group("ben", "cleo", "dan", left_out=["robot"], unsure=1)
    response = await ana.send_with_user_groups('/member add @civil "civil society" affiliation:Net', user_group)
    assert flatten_reply(response) == (
        "Added: cleo and dan (civil society) · Already members: ben ! Skipped: robot ! The details of 1 person"
        " could not be retrieved. Try again in a minute."
    )
    assert await get_stakeholder_by_member(world) == {
        "ana": GOVERNMENT,
        "ben": GOVERNMENT,
        "cleo": CIVIL,
        "dan": CIVIL,
    }
    assert (await read_memberships(world))["dan"].affiliation == "Net"
    assert [fact["user_group"] for fact in await list_audit_facts(world, "member.added")] == [
        "@civil",
        "@civil",
    ]
    # Repeating the command adds nobody.
    again = await ana.send_with_user_groups("/member add @civil civil", user_group)
    assert "No one was added" in flatten_reply(again)
    assert len(await read_memberships(world)) == 4


async def test_invited_and_unassigned_members_keep_their_membership(world: World) -> None:
    ana, _ben = await create_group(world, members={"ana": "", "ben": GOVERNMENT})
    await ana.send("/member import Gita, civil society")
    await ana.send_with_user_groups("/member add @civil civil", make_civil_user_group("ana", "Gita", "dan"))
    members = await read_memberships(world)
    assert {name for name, membership in members.items() if membership.stakeholder == CIVIL} == {
        "ana",
        "Gita",
        "dan",
    }
    assert not members["Gita"].is_yet_to_join


async def test_adding_needs_a_coordinator_and_a_user_group_resolved_by_the_platform(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    rejected = await ben.send_with_user_groups(
        "/member add @civil civil", make_civil_user_group("eve"), expect="refusal"
    )
    assert rejected.error_code is ErrorCode.NOT_ALLOWED
    for text in ("<!subteam^S1|@civil>", "<@&42>", "civil"):
        unknown = await ana.send(f"/member add {text} civil", expect="refusal")
        assert unknown.error_code is ErrorCode.NOT_FOUND, text
    # A user group is not accepted where one person is expected.
    assert (
        await ana.send_with_user_groups("/member show @civil", make_civil_user_group("dan"), expect="refusal")
    ).error_code is ErrorCode.NOT_FOUND
    assert set(await get_stakeholder_by_member(world)) == {"ana", "ben", "cleo", "dan"}


async def test_bare_name_matches_a_member_before_a_user_group(world: World) -> None:
    ana, *_ = await create_group(world)
    user_group = replace(make_civil_user_group("eve"), name="dan")
    assert "dan is already a member." in flatten_reply(
        await ana.send_with_user_groups("/member add who:dan stakeholder:government", user_group, expect="refusal")
    )
    await ana.send_with_user_groups("/member add who:civil stakeholder:government", replace(user_group, name="civil"))
    assert (await get_stakeholder_by_member(world))["eve"] == GOVERNMENT


async def test_unreadable_user_group_falls_back_to_a_person(world: World) -> None:
    ana, *_ = await create_group(world)
    for failure in (UserGroupLookupFailure.DENIED, UserGroupLookupFailure.FAILED):
        response = await ana.send_with_user_groups(
            "/member add @dan government", make_unreadable_group("@dan", failure), expect="refusal"
        )
        assert "dan is already a member." in flatten_reply(response)


@pytest.mark.parametrize(
    ("failure", "expected"),
    [
        (UserGroupLookupFailure.UNSUPPORTED, "Mention the people individually instead."),
        (UserGroupLookupFailure.DENIED, "to add the groups:read permission."),
        (UserGroupLookupFailure.DELETED, "No user group called @civil was found."),
        (UserGroupLookupFailure.DISABLED, "The user group @civil is disabled."),
        (UserGroupLookupFailure.TOO_LARGE, "@civil is too large: it has more than 2,000 members."),
        (UserGroupLookupFailure.FAILED, "Try again in a minute."),
    ],
)
async def test_unreadable_user_group_adds_nobody(world: World, failure: UserGroupLookupFailure, expected: str) -> None:
    ana, *_ = await create_group(world)
    response = await ana.send_with_user_groups(
        "/member add @civil civil", make_unreadable_group("@civil", failure), expect="refusal"
    )
    assert expected in flatten_reply(response)
    assert len(await get_stakeholder_by_member(world)) == 4


async def test_matching_name_does_not_claim_a_privileged_invitation(world: World) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT})
    await ana.send("/member import Gita, civil society, coordinator | Hana, civil society")
    response = await ana.send_with_user_groups("/member add @civil civil", make_civil_user_group("Gita", "Hana"))
    assert "Added: Gita and Hana (civil society)" in flatten_reply(response)
    assert (
        await world.get_actor("Gita").send('/group settings name:"Gita WG"', expect="refusal")
    ).error_code is ErrorCode.NOT_ALLOWED
    listed = (await ana.send("/member list")).text.partition("Notifications")[0]
    assert listed.count("Gita") == 2, "whoever is called like a coordinator of the list is a member like all others"
    assert listed.count("Hana") == 1


@pytest.mark.parametrize(("arguments", "role"), [("", "observer"), (" role:member", "member")])
async def test_user_group_gives_no_vote_back_to_an_observer_who_left(world: World, arguments: str, role: str) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send("/member role @ben observer")
    await ben.send("/member leave")
    await ana.send_with_user_groups(f"/member add @civil civil{arguments}", make_civil_user_group("ben", "dan"))
    members = await read_memberships(world)
    assert (members["ben"].role, members["dan"].role) == (role, "member")
