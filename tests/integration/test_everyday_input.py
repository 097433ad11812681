"""Input as users naturally type it, including unquoted values and invisible characters."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from tests.support.harness import Actor, World
from tests.support.scenarios.new_groups import seats_of, tea
from tests.support.snapshot import played_once


@played_once
async def facilitated(world: World) -> Actor:
    """Create a group and return its coordinator Ana, who has joined as a voting member."""
    ana = await tea(world)
    await ana.says("/member join government")
    return ana


# Unquoted values


@pytest.mark.parametrize(
    ("line", "closes"),
    [
        ('/poll open "Tea?" closes:in 2 days', "Thu 3 Dec, 09:00"),
        ('/poll open "Tea?" closes: "in 2 days"', "Thu 3 Dec, 09:00"),
        ('/poll open "Tea?" closes:friday 15:00', "Fri 4 Dec, 15:00"),
        (
            '/poll open "Tea?" options:Green, Black closes:tomorrow noon method:choice',
            "Wed 2 Dec, 12:00",
        ),
    ],
)
async def test_a_moment_may_stand_without_quotes(world: World, line: str, closes: str) -> None:
    ana = await facilitated(world)
    opened = await ana.says(line)
    assert opened.ok
    assert closes in opened.text
    assert opened.post().startswith("P-1  Tea?\n")


async def test_a_setting_of_several_words_never_renames_the_group(world: World) -> None:
    ana = await tea(world)
    assert (await ana.says('/group set about:"Drafts the report"')).ok
    assert (await ana.says("/group set zone:New York")).ok
    assert (await ana.says("/group show")).text.startswith("Tea WG\nDrafts the report\n")
    assert "New York" in (await ana.says("/manage reminders")).text


async def test_what_looks_like_a_parameter_never_becomes_part_of_the_question(world: World) -> None:
    ana = await facilitated(world)
    rejected = await ana.says('/poll open "Tea?" colour:green')
    assert rejected.why is ErrorCode.MALFORMED
    assert not rejected.posts


async def test_a_text_with_a_colon_in_it_stays_whole(world: World) -> None:
    ana = await facilitated(world)
    for text in ("Agenda: budget", "Dues: collect them", "See https://example.org/by:x", "Tea at 10:30"):
        await ana.says(f"/action add {text} due:friday")
        assert (await ana.presses("Confirm")).ok
        assert text in (await ana.says("/action list")).text
    assert (await ana.says('/action add "by:friday note: call" due:friday')).ok


async def test_a_colon_in_a_question_is_no_parameter(world: World) -> None:
    ana = await facilitated(world)
    await ana.says("/poll open Fridays: shall we have tea: green?")
    opened = await ana.presses("Confirm")
    assert opened.post().startswith("P-1  Fridays: shall we have tea: green?\n")


async def test_a_role_may_follow_the_stakeholder_group(world: World) -> None:
    ana = await tea(world)
    assert (await ana.says("/member add @ben civil society facilitator")).ok
    assert (await world.person("cam").says("/member join technical community observer")).ok
    memberships = await seats_of(world)
    assert (memberships["ben"].stakeholder, memberships["ben"].role) == ("civil society", "facilitator")
    assert (memberships["cam"].stakeholder, memberships["cam"].role) == ("technical community", "observer")


@pytest.mark.parametrize(
    ("line", "suggestion"),
    [
        ("/vot P-1 yes", "/vote P-1 yes?"),
        ("/objektion answer O-1 No", "/objection answer O-1 No?"),
        ("/pol open Tea?", "/poll open Tea?"),
    ],
)
async def test_an_unknown_command_names_the_one_that_was_meant(
    world: World, line: str, suggestion: str
) -> None:
    rejected = await world.person("ana").says(line)
    assert rejected.why is ErrorCode.UNKNOWN_COMMAND
    assert f"Do you mean {suggestion}" in rejected.text


# Invisible and ambiguous text


@pytest.mark.parametrize("blank", ["\u200b", "\u202e\u2066", "\ufeff", "\u3164", "\u2800"])
async def test_nothing_to_be_seen_is_nothing(world: World, blank: str) -> None:
    ana = await facilitated(world)
    assert (await ana.says(f'/poll open "{blank}"')).why is ErrorCode.INCOMPLETE
    assert (
        await ana.says(f'/poll open "Tea?" method:choice options:"Green | {blank}"')
    ).why is ErrorCode.MALFORMED
    assert (await ana.says(f'/group create "{blank}"', "#two")).why is ErrorCode.INCOMPLETE


async def test_options_and_names_that_only_look_alike_are_the_same(world: World) -> None:
    ana = await facilitated(world)
    rejected = await ana.says('/poll open "Tea?" method:choice options:"Green | Gre\u200ben"')
    assert "These answers read alike" in rejected.text
    assert (await ana.says('/group create "Tea\u200b WG"', "#two")).why is ErrorCode.MALFORMED


async def test_a_number_that_is_also_a_label_can_be_told_apart(world: World) -> None:
    ana = await facilitated(world)
    await ana.says('/poll open "How many pots?" method:choice options:"2 | 1"')
    rejected = await ana.says("/poll vote P-1 1")
    assert rejected.why is ErrorCode.INCOMPLETE
    assert "This could mean 1 (2) and 2 (1)" in rejected.text
    assert "You voted 2." in (await ana.says("/poll vote P-1 #1")).text


# Several languages


async def test_a_default_stakeholder_group_is_understood_in_every_language(world: World) -> None:
    ana = world.person("ana")
    await ana.says('/group create "Tisane" language:fr')
    assert (await ana.says("/member join government")).ok
    assert (await ana.says('/member add @ben "civil society" facilitator')).ok
    assert (await ana.says("/member import @cam, secteur privé | @dan, technical community")).ok
    memberships = await seats_of(world)
    assert [memberships[name].stakeholder for name in ("ana", "ben", "cam", "dan")] == [
        "pouvoirs publics",
        "société civile",
        "secteur privé",
        "communauté technique",
    ]
    unknown = await ana.says("/member add @eve press")
    assert unknown.why is ErrorCode.NOT_FOUND


# Forms in plain text


async def test_a_form_in_plain_text_says_what_the_button_chose(world: World) -> None:
    ana = await facilitated(world)
    await ana.says('/poll open "Tea?" method:consent')
    prompt = await ana.presses("Object", on="P-1")
    assert prompt.why is ErrorCode.INCOMPLETE
    line = prompt.text.splitlines()[-1]
    assert line == "/objection raise poll:P-1 text:…"
    assert (await ana.says(line.replace("…", '"Too hot."'))).ok


@pytest.mark.parametrize("threshold", ["simple majority", "two thirds", "unanimous", "majorité simple"])
async def test_thresholds_have_the_names_that_people_know(world: World, threshold: str) -> None:
    ana = await facilitated(world)
    assert (await ana.says(f'/poll open "Tea?" threshold:"{threshold}"')).ok
