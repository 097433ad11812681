"""Display names of members on platforms that identify users by id."""

from __future__ import annotations

from dataclasses import replace

import pytest

from bot.addresses import AccountRef
from bot.errors import ErrorCode
from bot.models.interactions import Form, PlatformInfo, RequestSource
from tests.support.harness import World, text_of

pytestmark = pytest.mark.postgres

U7 = AccountRef("console", "local", "u7")


async def test_whoever_was_named_by_an_id_gets_their_name_once_they_come(world: World) -> None:
    ana, u7 = world.people("ana", "u7")
    await ana.says('/group create "Tea"')
    assert (await ana.says("/member add @u7 government")).text.startswith("Added: u7")
    # A read-only command does not store the name, but a writing command does.
    read_request = replace(u7.request("/member list"), known=PlatformInfo(name="Ben Okri"))
    assert "Ben" not in text_of(await world.sends(read_request))
    write_request = replace(u7.request("/settings zone:Nairobi"), known=PlatformInfo(name="Ben Okri"))
    await world.sends(write_request)
    listed = (await ana.says("/member list")).text
    assert "Ben Okri" in listed
    assert "u7" not in listed
    assert (await ana.says('/member role "ben okri" facilitator')).ok
    # A stored name changes only if the platform marks the new one as current.
    await world.sends(replace(u7.request("/settings zone:Paris"), known=PlatformInfo(name="Someone Else")))
    assert "Ben Okri" in (await ana.says("/member list")).text
    await world.sends(
        replace(u7.request("/settings zone:Nairobi"), known=PlatformInfo(name="Ben Okri-Lind", current=True))
    )
    assert "Ben Okri-Lind" in (await ana.says("/member list")).text
    assert (await ana.says('/member remove "ben okri-lind" "Moved."')).ok
    assert (await ana.says("/record verify")).ok


async def test_a_mention_can_bring_the_name_along(world: World) -> None:
    (ana,) = world.people("ana")
    await ana.says('/group create "Tea"')
    platform_info = PlatformInfo(name="ana", mentions={"@ben": U7}, names={U7: "Ben Okri"})
    response = await world.sends(replace(ana.request("/member add @ben government"), known=platform_info))
    assert text_of(response).startswith("Added: Ben Okri")
    request = replace(
        ana.request("/member import @chloe, civil society"),
        known=replace(
            platform_info,
            mentions={"@chloe": AccountRef("console", "local", "u8")},
            names={AccountRef("console", "local", "u8"): "Chloe"},
        ),
    )
    await world.sends(request)
    assert "Chloe" in (await ana.says("/member list")).text


async def test_a_first_name_is_enough_if_only_one_member_has_it(world: World) -> None:
    (ana,) = world.people("ana")
    await ana.says('/group create "Tea"')
    await ana.says('/member import "Maria Lopez | Paul Diop | Paul Ndiaye"')
    assert "Maria Lopez" in (await ana.says("/member show maria")).text
    assert "Several people are called “paul”" in (await ana.says("/member show paul")).text
    assert (await ana.says("/member show mar")).why is ErrorCode.NOT_FOUND


async def test_whoever_is_mentioned_is_meant_until_the_form_comes_back(world: World) -> None:
    (ana,) = world.people("ana")
    await ana.says('/group create "Tea"')
    robot = AccountRef("console", "local", "u9")
    platform_info = PlatformInfo(
        mentions={"@ben": U7, "@robot": robot}, names={U7: "Ben Okri"}, bots=frozenset((robot,))
    )
    for name, expected in (("@ben", "Added: Ben Okri"), ("@robot", "u9 is a bot")):
        request = replace(ana.request(""), path="member add", given={"who": name}, known=platform_info)
        form = await world.app.engine.form(request)
        assert isinstance(form, Form)
        (field,) = [candidate for candidate in form.fields if candidate.name == "who"]
        assert (field.value, field.accounts) == (name, (platform_info.mentions[name],))
        submission = replace(
            ana.request(""),
            line="",
            source=RequestSource.FORM,
            draft=form.draft,
            given={"stakeholder": "civil"},
        )
        assert expected in text_of(await world.sends(submission))


async def test_letters_are_found_as_people_without_them_type_them(world: World) -> None:
    (ana,) = world.people("ana")
    await ana.says('/group create "Tea" stakeholders:"Łódź | Ærø"')
    await ana.says("/member join lodz")
    assert (await ana.says("/member add @bjørn aero")).ok
    assert await ana.wonders("member show", "who", "bjor") == ["bjørn"]
    assert await ana.wonders("member show", "who", "BJØR") == ["bjørn"]
    assert "Ærø" in (await ana.says("/member show bjorn")).text
