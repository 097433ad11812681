"""User groups of a platform fill stakeholder groups."""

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


def words(heard: Heard) -> str:
    return " ".join(heard.text.split())


async def seats(world: World) -> dict[str, str]:
    return {name: seat.stakeholder for name, seat in (await seats_of(world)).items()}


async def test_all_who_are_in_it_get_a_seat(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT, zoe="")
    of = civil("ben", "cleo", "dan", left_out=["robot"], unsure=1)
    heard = await ana.says_of('/member add @civil "civil society" affiliation:Net', of)
    assert heard.ok, heard.text
    assert words(heard) == (
        "Added: cleo and dan (civil society) Already members: ben Left out: robot"
        " 1 person could not be read. Try again in a minute."
    )
    assert await seats(world) == {"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": CIVIL, "dan": CIVIL}
    assert (await seats_of(world))["dan"].affiliation == "Net"
    assert [fact["user_group"] for fact in await facts(world, "member.added")] == ["@civil", "@civil"]
    # Once more: nothing to do.
    again = await ana.says_of("/member add @civil civil", of)
    assert again.ok
    assert "Nobody was added." in words(again)
    assert len(await seats_of(world)) == 4


async def test_whoever_stood_on_a_list_or_had_no_stakeholder_group_takes_that_seat(world: World) -> None:
    ana, _ben = await seated(world, ana="", ben=GOVERNMENT)
    assert (await ana.says("/member import Gita, civil society")).ok
    heard = await ana.says_of("/member add @civil civil", civil("ana", "Gita", "dan"))
    assert heard.ok, heard.text
    sitting = await seats_of(world)
    assert {name for name, seat in sitting.items() if seat.stakeholder == CIVIL} == {"ana", "Gita", "dan"}
    assert not sitting["Gita"].expected


async def test_only_coordinators_add_and_only_the_platform_says_who_is_in_it(world: World) -> None:
    ana, ben, *_ = await four(world)
    refused = await ben.says_of("/member add @civil civil", civil("eve"))
    assert refused.why is ErrorCode.NOT_ALLOWED
    for typed in ("<!subteam^S1|@civil>", "<@&42>", "civil"):
        unknown = await ana.says(f"/member add {typed} civil")
        assert unknown.why is ErrorCode.NOT_FOUND, typed
    # Where one person is meant, a user group is none.
    assert (await ana.says_of("/member show @civil", civil("dan"))).why is ErrorCode.NOT_FOUND
    assert set(await seats(world)) == {"ana", "ben", "cleo", "dan"}


async def test_a_bare_name_means_a_seat_first(world: World) -> None:
    ana, *_ = await four(world)
    of = replace(civil("eve"), name="dan")
    assert "dan is a member already." in words(
        await ana.says_of("/member add who:dan stakeholder:government", of)
    )
    assert (await ana.says_of("/member add who:civil stakeholder:government", replace(of, name="civil"))).ok
    assert (await seats(world))["eve"] == GOVERNMENT


async def test_what_cannot_be_read_may_be_a_person(world: World) -> None:
    ana, *_ = await four(world)
    for unread in (UserGroupFailure.DENIED, UserGroupFailure.FAILED):
        heard = await ana.says_of("/member add @dan government", unreadable("@dan", unread))
        assert "dan is a member already." in words(heard)


@pytest.mark.parametrize(
    ("unread", "said"),
    [
        (UserGroupFailure.NEVER, "Name the people instead."),
        (UserGroupFailure.DENIED, "to add groups:read."),
        (UserGroupFailure.GONE, "There is no user group @civil."),
        (UserGroupFailure.DISABLED, "The user group @civil is disabled."),
        (UserGroupFailure.LARGE, "More than 2,000 people are in @civil."),
        (UserGroupFailure.FAILED, "Try again in a minute."),
    ],
)
async def test_what_cannot_be_read_adds_nobody(world: World, unread: UserGroupFailure, said: str) -> None:
    ana, *_ = await four(world)
    heard = await ana.says_of("/member add @civil civil", unreadable("@civil", unread))
    assert not heard.ok
    assert said in words(heard)
    assert len(await seats(world)) == 4


async def test_a_name_in_a_user_group_takes_no_powers_from_a_list(world: World) -> None:
    ana, *_ = await seated(world, ana=GOVERNMENT, ben=GOVERNMENT)
    assert (await ana.says("/member import Gita, civil society, coordinator | Hana, civil society")).ok
    heard = await ana.says_of("/member add @civil civil", civil("Gita", "Hana"))
    assert "Added: Gita and Hana (civil society)" in words(heard)
    assert (await world.person("Gita").says('/group set name:"Gita WG"')).why is ErrorCode.NOT_ALLOWED
    listed = (await ana.says("/member list")).text.partition("Choose")[0]
    assert listed.count("Gita") == 2, (
        "whoever is called like a coordinator of the list is a member like all others"
    )
    assert listed.count("Hana") == 1
