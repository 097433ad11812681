"""Input as users naturally type it, including unquoted values and invisible characters."""

import pytest

from bot.errors import ErrorCode
from tests.support.harness import World
from tests.support.scenarios.groups import FOUNDER_ONLY, GOVERNMENT, create_group
from tests.support.scenarios.new_groups import read_memberships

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
async def test_datetime_needs_no_quotes(world: World, line: str, closes: str) -> None:
    (ana,) = await create_group(world, name="Tea WG", members={"ana": GOVERNMENT})
    opened = await ana.send(line)
    assert closes in opened.get_post()
    assert opened.get_post().startswith("P-1  Tea?\n")


async def test_multiword_setting_does_not_rename_the_group(world: World) -> None:
    (ana,) = await create_group(world, name="Tea WG", members=FOUNDER_ONLY)
    await ana.send('/group settings about:"Drafts the report"')
    await ana.send("/group settings zone:New York")
    assert (await ana.send("/group show")).text.startswith("Tea WG\nDrafts the report\n")
    assert "New York" in (await ana.send("/group settings")).text


async def test_unknown_parameter_is_rejected_instead_of_joining_the_question(world: World) -> None:
    (ana,) = await create_group(world, name="Tea WG", members={"ana": GOVERNMENT})
    rejected = await ana.send('/poll open "Tea?" colour:green', expect="refusal")
    assert rejected.error_code is ErrorCode.MALFORMED
    assert not rejected.posts


async def test_text_with_a_colon_is_kept_intact(world: World) -> None:
    (ana,) = await create_group(world, name="Tea WG", members={"ana": GOVERNMENT})
    for text in ("Agenda: budget", "Dues: collect them", "See https://example.org/by:x", "Tea at 10:30"):
        await ana.send(f"/action add {text} due:friday", expect="prompt")
        await ana.click("Confirm")
        assert text in (await ana.send("/action list")).text
    await ana.send('/action add "by:friday note: call" due:friday')


async def test_colon_in_a_question_is_not_a_parameter(world: World) -> None:
    (ana,) = await create_group(world, name="Tea WG", members={"ana": GOVERNMENT})
    await ana.send("/poll open Fridays: shall we have tea: green?", expect="prompt")
    opened = await ana.click("Confirm")
    assert opened.get_post().startswith("P-1  Fridays: shall we have tea: green?\n")


async def test_a_role_may_follow_the_stakeholder_group(world: World) -> None:
    (ana,) = await create_group(world, name="Tea WG", members=FOUNDER_ONLY)
    await ana.send("/member add @ben civil society facilitator")
    await world.get_actor("cam").send("/member join technical community observer")
    memberships = await read_memberships(world)
    assert (memberships["ben"].stakeholder, memberships["ben"].role) == ("civil society", "facilitator")
    assert (memberships["cam"].stakeholder, memberships["cam"].role) == ("technical community", "observer")


@pytest.mark.parametrize(
    ("line", "button", "result"),
    [
        ("/vot P-1 yes", "vote P-1 yes", "You voted Yes"),
        ('/pol open "Cake?"', 'poll open "Cake?"', "poll posted"),
        ("/actoin done 1", "action done 1", "Completed"),
        ('/poll "Cake?" closs:friday', "closes:friday", "Fri 4 Dec"),
        ('/remind "Post" mondays 10:00 CET for 2 weeks', "Paris", "10:00 Paris, until Mon 14 Dec"),
        ('/remind "Post" every second monday 4pm UTC', "every 2 weeks on Monday at 16:00", "16:00 UTC"),
    ],
)
async def test_a_suggestion_is_a_button_that_keeps_the_line(world: World, line: str, button: str, result: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Tea?"')
    await ana.send('/action "Brew"')
    await ana.send(line, expect="refusal")
    clicked = await ana.click(button)
    assert result in "\n".join((clicked.text, *clicked.posts))


async def test_a_line_that_would_be_refused_is_not_suggested(world: World) -> None:
    _, ben, *_ = await create_group(world)
    for line, refused in (("/vot P-9 yes", "vote P-9"), ("/digest schedul daily", "digest schedule")):
        rejected = await ben.send(line, expect="refusal")
        assert rejected.error_code is ErrorCode.UNKNOWN_COMMAND
        assert line[1:] in rejected.text
        assert refused not in rejected.text


@pytest.mark.parametrize(
    ("schedule", "meaning"),
    [
        ("at 3pm every monday", "every Monday at 15:00"),
        ("mon and thu 10:00", "every Monday and Thursday at 10:00"),
        ("every monday 14:00 for 4 weeks", "until Mon 28 Dec"),
        ("every tuesday 8:00 for 2 weeks", "until Tue 15 Dec"),
        ("daily 10:00 for a week starting 7 dec", "Sun 13 Dec"),
        ("daily 10:00 for the next two weeks", "until Mon 14 Dec"),
        ("Thursdays at 11:00 PT (Pacific Time) (biweekly)", "every 2 weeks on Thursday at 11:00 Los Angeles"),
        ("Wednesdays at 18:00 UTC (First Wednesday of the month)", "on the first Wednesday at 18:00 UTC"),
        ("Tuesdays at 16:00 PT (monthly - third Tuesday)", "on the third Tuesday at 16:00"),
        ("2nd and 4th Fridays of each month at 11:00 am Eastern time", "the fourth Friday at 11:00 New York"),
    ],
)
async def test_a_schedule_means_the_same_without_quotes(world: World, schedule: str, meaning: str) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    for line in (f'"One" "{schedule}"', f'"Two" {schedule}', f"me to read {schedule}"):
        if line.startswith('"') or not schedule.startswith("mon "):  # In a sentence, these may be two single days.
            assert meaning in (await ana.send(f"/remind {line}")).text


# Invisible and ambiguous text


@pytest.mark.parametrize("blank", ["\u200b", "\u202e\u2066", "\ufeff", "\u3164", "\u2800"])
async def test_invisible_text_counts_as_empty(world: World, blank: str) -> None:
    (ana,) = await create_group(world, name="Tea WG", members={"ana": GOVERNMENT})
    assert (await ana.send(f'/poll open "{blank}"', expect="prompt")).error_code is ErrorCode.INCOMPLETE
    assert (
        await ana.send(f'/poll open "Tea?" method:choice options:"Green | {blank}"', expect="refusal")
    ).error_code is ErrorCode.MALFORMED
    assert (await ana.send(f'/group create "{blank}"', "#two", expect="prompt")).error_code is ErrorCode.INCOMPLETE


async def test_lookalike_options_and_group_names_are_duplicates(world: World) -> None:
    (ana,) = await create_group(world, name="Tea WG", members={"ana": GOVERNMENT})
    rejected = await ana.send('/poll open "Tea?" method:choice options:"Green | Gre\u200ben"', expect="refusal")
    assert "These options are too similar" in rejected.text
    assert (await ana.send('/group create "Tea\u200b WG"', "#two", expect="refusal")).error_code is ErrorCode.MALFORMED


async def test_numeric_label_can_be_distinguished_from_an_option_number(world: World) -> None:
    (ana,) = await create_group(world, name="Tea WG", members={"ana": GOVERNMENT})
    await ana.send('/poll open "How many pots?" method:choice options:"2 | 1"')
    rejected = await ana.send("/poll vote P-1 1", expect="prompt")
    assert rejected.error_code is ErrorCode.INCOMPLETE
    assert "There are several matches: 1 (2) and 2 (1)" in rejected.text
    assert "You voted 2." in (await ana.send("/poll vote P-1 #1")).text


# Several languages


async def test_a_default_stakeholder_group_is_understood_in_every_language(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send('/group create "Tisane" language:fr')
    await ana.send("/member join government")
    await ana.send('/member add @ben "civil society" facilitator')
    await ana.send("/member import @cam, secteur privé | @dan, technical community")
    memberships = await read_memberships(world)
    assert [memberships[name].stakeholder for name in ("ana", "ben", "cam", "dan")] == [
        "pouvoirs publics",
        "société civile",
        "secteur privé",
        "communauté technique",
    ]
    unknown = await ana.send("/member add @eve press", expect="refusal")
    assert unknown.error_code is ErrorCode.NOT_FOUND


# Forms in plain text


async def test_plain_text_form_includes_the_values_of_its_button(world: World) -> None:
    (ana,) = await create_group(world, name="Tea WG", members={"ana": GOVERNMENT})
    await ana.send('/poll open "Tea?" method:consent')
    prompt = await ana.click("Object", on="P-1", expect="prompt")
    assert prompt.error_code is ErrorCode.INCOMPLETE
    line = prompt.text.splitlines()[-1]
    assert line == "/objection raise poll:P-1 text:…"
    await ana.send(line.replace("…", '"Too hot."'))


@pytest.mark.parametrize("threshold", ["simple majority", "two thirds", "unanimous", "majorité simple"])
async def test_common_threshold_names_are_accepted(world: World, threshold: str) -> None:
    (ana,) = await create_group(world, name="Tea WG", members={"ana": GOVERNMENT})
    await ana.send(f'/poll open "Tea?" threshold:"{threshold}"')
