"""Display names of members on platforms that identify users by id."""

from dataclasses import replace

import pytest

from bot.addresses import AccountRef
from bot.contracts.interactions import Form, RequestSource
from bot.contracts.platform_info import Mentions, PlatformInfo
from bot.errors import ErrorCode
from tests.support.harness import World, format_response

U7 = AccountRef("console", "local", "u7")


async def test_member_added_by_id_gets_a_name_on_their_first_write(world: World) -> None:
    ana, u7 = world.get_actors("ana", "u7")
    await ana.send('/group create "Tea"')
    assert (await ana.send("/member add @u7 government")).text.startswith("Added: u7")
    # A read-only command does not store the name, but a writing command does.
    read_request = replace(u7.make_request("/member list"), platform_info=PlatformInfo(name="Ben Okri"))
    assert "Ben" not in format_response(await world.dispatch(read_request))
    write_request = replace(u7.make_request("/settings zone:Nairobi"), platform_info=PlatformInfo(name="Ben Okri"))
    await world.dispatch(write_request, expect="success")
    listed = (await ana.send("/member list")).text
    assert "Ben Okri" in listed
    assert "u7" not in listed
    await ana.send('/member role "ben okri" facilitator')
    # A stored name changes only if the platform marks the new one as current.
    await world.dispatch(
        replace(u7.make_request("/settings zone:Paris"), platform_info=PlatformInfo(name="Someone Else")),
        expect="success",
    )
    assert "Ben Okri" in (await ana.send("/member list")).text
    await world.dispatch(
        replace(
            u7.make_request("/settings zone:Nairobi"),
            platform_info=PlatformInfo(name="Ben Okri-Lind", is_name_current=True),
        ),
        expect="success",
    )
    assert "Ben Okri-Lind" in (await ana.send("/member list")).text
    await ana.send('/member remove "ben okri-lind" "Moved."')
    await ana.send("/audit verify")


async def test_mention_supplies_the_display_name(world: World) -> None:
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea"')
    platform_info = PlatformInfo(name="ana", mentions=Mentions(accounts={"@ben": U7}, names={U7: "Ben Okri"}))
    response = await world.dispatch(
        replace(ana.make_request("/member add @ben government"), platform_info=platform_info)
    )
    assert format_response(response).startswith("Added: Ben Okri")
    request = replace(
        ana.make_request("/member import @chloe, civil society"),
        platform_info=replace(
            platform_info,
            mentions=replace(
                platform_info.mentions,
                accounts={"@chloe": AccountRef("console", "local", "u8")},
                names={AccountRef("console", "local", "u8"): "Chloe"},
            ),
        ),
    )
    await world.dispatch(request, expect="success")
    assert "Chloe" in (await ana.send("/member list")).text


async def test_unique_first_name_identifies_a_member(world: World) -> None:
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea"')
    await ana.send('/member import "Maria Lopez | Paul Diop | Paul Ndiaye" send:yes')
    assert "Maria Lopez" in (await ana.send("/member show maria")).text
    assert "More than one person matches “paul”" in (await ana.send("/member show paul", expect="refusal")).text
    assert (await ana.send("/member show mar", expect="refusal")).error_code is ErrorCode.NOT_FOUND


async def test_mention_is_remembered_until_the_form_is_submitted(world: World) -> None:
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea"')
    robot = AccountRef("console", "local", "u9")
    platform_info = PlatformInfo(
        mentions=Mentions(accounts={"@ben": U7, "@robot": robot}, names={U7: "Ben Okri"}, bots=frozenset((robot,)))
    )
    for name, expected in (("@ben", "Added: Ben Okri"), ("@robot", "u9 is a bot")):
        request = replace(ana.make_request(""), path="member add", arguments={"who": name}, platform_info=platform_info)
        form = await world.app.engine.open_form(request)
        assert isinstance(form, Form)
        (field,) = [candidate for candidate in form.fields if candidate.name == "who"]
        assert (field.value, field.accounts) == (name, (platform_info.mentions.accounts[name],))
        submission = replace(
            ana.make_request(""),
            line="",
            source=RequestSource.FORM,
            draft_key=form.draft_key,
            arguments={"stakeholder": "civil"},
        )
        assert expected in format_response(await world.dispatch(submission))


@pytest.mark.postgres
async def test_name_search_ignores_diacritics_and_special_letters(world: World) -> None:
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea" stakeholders:"Łódź | Ærø"')
    await ana.send("/member join lodz")
    await ana.send("/member add @bjørn aero")
    assert await ana.autocomplete("member show", "who", "bjor") == ["bjørn"]
    assert await ana.autocomplete("member show", "who", "BJØR") == ["bjørn"]
    assert "Ærø" in (await ana.send("/member show bjorn")).text
