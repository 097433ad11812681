"""Adding the members of a platform's user group to a stakeholder group."""

from __future__ import annotations

from dataclasses import replace

import pytest

from bot.errors import ErrorCode
from bot.models.interactions import UserGroup, UserGroupFailure
from tests.support.harness import Heard, World
from tests.support.sample_member_lists import civil
from tests.support.scenarios.new_groups import seats_of
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, facts, four, seated


def unreadable(name: str, why: UserGroupFailure) -> UserGroup:
    return UserGroup(name=name, unread=why, lacks="groups:read")


def words(response: Heard) -> str:
    return " ".join(response.text.split())


async def seats(world: World) -> dict[str, str]:
    return {name: membership.stakeholder for name, membership in (await seats_of(world)).items()}


async def test_all_who_are_in_it_get_a_seat(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, zoe="")
    user_group = civil("ben", "cleo", "dan", left_out=["robot"], unsure=1)
    response = await ana.says_of('/member add @civil "civil society" affiliation:Net', user_group)
    assert response.ok, response.text
    assert words(response) == (
        "Added: cleo and dan (civil society) Already members: ben Left out: robot"
        " 1 person could not be read. Try again in a minute."
    )
    assert await seats(world) == {"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": CIVIL, "dan": CIVIL}
    assert (await seats_of(world))["dan"].affiliation == "Net"
    assert [fact["user_group"] for fact in await facts(world, "member.added")] == ["@civil", "@civil"]
    # Repeating the command adds nobody.
    again = await ana.says_of("/member add @civil civil", user_group)
    assert again.ok
    assert "Nobody was added." in words(again)
    assert len(await seats_of(world)) == 4


async def test_whoever_stood_on_a_list_or_had_no_stakeholder_group_takes_that_seat(world: World) -> None:
    ana, _ben = await seated(world, ana="", ben=GOVERNMENT)
    assert (await ana.says("/member import Gita, civil society")).ok
    response = await ana.says_of("/member add @civil civil", civil("ana", "Gita", "dan"))
    assert response.ok, response.text
    members = await seats_of(world)
    assert {name for name, membership in members.items() if membership.stakeholder == CIVIL} == {
        "ana",
        "Gita",
        "dan",
    }
    assert not members["Gita"].expected


async def test_only_coordinators_add_and_only_the_platform_says_who_is_in_it(world: World) -> None:
    ana, ben, *_ = await four(world)
    rejected = await ben.says_of("/member add @civil civil", civil("eve"))
    assert rejected.why is ErrorCode.NOT_ALLOWED
    for text in ("<!subteam^S1|@civil>", "<@&42>", "civil"):
        unknown = await ana.says(f"/member add {text} civil")
        assert unknown.why is ErrorCode.NOT_FOUND, text
    # A user group is not accepted where one person is expected.
    assert (await ana.says_of("/member show @civil", civil("dan"))).why is ErrorCode.NOT_FOUND
    assert set(await seats(world)) == {"ana", "ben", "cleo", "dan"}


async def test_a_bare_name_means_a_seat_first(world: World) -> None:
    ana, *_ = await four(world)
    user_group = replace(civil("eve"), name="dan")
    assert "dan is a member already." in words(
        await ana.says_of("/member add who:dan stakeholder:government", user_group)
    )
    assert (
        await ana.says_of("/member add who:civil stakeholder:government", replace(user_group, name="civil"))
    ).ok
    assert (await seats(world))["eve"] == GOVERNMENT


async def test_what_cannot_be_read_may_be_a_person(world: World) -> None:
    ana, *_ = await four(world)
    for failure in (UserGroupFailure.DENIED, UserGroupFailure.FAILED):
        response = await ana.says_of("/member add @dan government", unreadable("@dan", failure))
        assert "dan is a member already." in words(response)


@pytest.mark.parametrize(
    ("failure", "expected"),
    [
        (UserGroupFailure.NEVER, "Name the people instead."),
        (UserGroupFailure.DENIED, "to add groups:read."),
        (UserGroupFailure.GONE, "There is no user group @civil."),
        (UserGroupFailure.DISABLED, "The user group @civil is disabled."),
        (UserGroupFailure.LARGE, "More than 2,000 people are in @civil."),
        (UserGroupFailure.FAILED, "Try again in a minute."),
    ],
)
async def test_what_cannot_be_read_adds_nobody(
    world: World, failure: UserGroupFailure, expected: str
) -> None:
    ana, *_ = await four(world)
    response = await ana.says_of("/member add @civil civil", unreadable("@civil", failure))
    assert not response.ok
    assert expected in words(response)
    assert len(await seats(world)) == 4


async def test_a_name_in_a_user_group_takes_no_powers_from_a_list(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT)
    assert (await ana.says("/member import Gita, civil society, coordinator | Hana, civil society")).ok
    response = await ana.says_of("/member add @civil civil", civil("Gita", "Hana"))
    assert "Added: Gita and Hana (civil society)" in words(response)
    assert (await world.person("Gita").says('/group set name:"Gita WG"')).why is ErrorCode.NOT_ALLOWED
    listed = (await ana.says("/member list")).text.partition("Choose")[0]
    assert listed.count("Gita") == 2, (
        "whoever is called like a coordinator of the list is a member like all others"
    )
    assert listed.count("Hana") == 1
