"""Declaring and withdrawing absences."""

from __future__ import annotations

import pytest

from bot.errors import ErrorCode
from tests.support.harness import Actor, World
from tests.support.scenarios.new_groups import tea
from tests.support.snapshot import played_once


@played_once
async def two(world: World) -> tuple[Actor, Actor]:
    ana, ben = await tea(world), world.person("ben")
    await ben.says("/join government")
    return ana, ben


async def test_absences_are_noted_united_and_taken_back(world: World) -> None:
    _, ben = await two(world)
    assert (await ben.says("/away friday")).text.startswith("You are away until Fri 4 Dec.")
    assert "You are here." in (await ben.presses("Undo")).text
    recorded = await ben.says("/away since:monday until:friday")
    assert recorded.text.startswith("You are away from Mon 7 Dec until Fri 11 Dec.")
    longer = await ben.says("/away 2026-12-10 2026-12-20")
    assert longer.text.startswith("You are away from Mon 7 Dec until Sun 20 Dec.")
    assert (await ben.says("/away 2026-12-09 2026-12-10")).why is ErrorCode.CONFLICT, "that is known already"
    apart = await ben.says("/away 2027-01-04 2027-01-05")
    assert apart.text.count("You are away") == 2
    assert "You are here." in (await ben.says("/away 2026-12-01 2027-01-31 back:yes")).text
    assert (await ben.says("/away 2026-12-01 2026-12-31 back:yes")).why is ErrorCode.CONFLICT


async def test_an_earlier_end_brings_back_who_is_away(world: World) -> None:
    _, ben = await two(world)
    await ben.says('/away until:"10 january"')
    assert (await ben.says('/away until:"3 december"')).text.startswith("You are away until Thu 3 Dec.")
    assert "Sun 10 Jan" in (await ben.says('/away until:"10 january"')).text


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("10-20 dec", "from Thu 10 Dec until Sun 20 Dec"),
        ("dec 10 to 20", "from Thu 10 Dec until Sun 20 Dec"),
        ("10/12 - 20/12", "from Thu 10 Dec until Sun 20 Dec"),
        ("24/12 - 2/1", "from Thu 24 Dec until Sat 2 Jan 2027"),
        ("14.12.-18.12.", "from Mon 14 Dec until Fri 18 Dec"),
        ("between 10 and 20 december", "from Thu 10 Dec until Sun 20 Dec"),
        ("du 10 au 20 décembre", "from Thu 10 Dec until Sun 20 Dec"),
        ("28 dec - 3 jan", "from Mon 28 Dec until Sun 3 Jan 2027"),
        ("monday to friday", "from Mon 7 Dec until Fri 11 Dec"),
        ("next week", "from Mon 7 Dec until Fri 11 Dec"),
        ("for all of next week", "from Mon 7 Dec until Fri 11 Dec"),
        ("la semaine prochaine", "from Mon 7 Dec until Fri 11 Dec"),
        ("january", "from Fri 1 Jan 2027 until Sun 31 Jan 2027"),
        ("for two weeks from monday", "from Mon 7 Dec until Sun 20 Dec"),
        ("2 weeks starting monday", "from Mon 7 Dec until Sun 20 Dec"),
        ("from monday to tuesday", "from Mon 7 Dec until Tue 8 Dec"),
        ("monday for 3 days", "from Mon 7 Dec until Wed 9 Dec"),
        ("lundi pendant 3 jours", "from Mon 7 Dec until Wed 9 Dec"),
        ("for 3 days", "until Thu 3 Dec"),
        ("3 days", "until Thu 3 Dec"),
        ("pendant trois jours", "until Thu 3 Dec"),
        ("in 3 days", "until Fri 4 Dec"),
        ("10 dec 20 dec", "from Thu 10 Dec until Sun 20 Dec"),
        ("du 10 au 20", "from Thu 10 Dec until Sun 20 Dec"),
        ("thursday and friday", "from Thu 3 Dec until Fri 4 Dec"),
        ('"" friday', "until Fri 4 Dec"),
        ('until:"10-20 dec"', "from Thu 10 Dec until Sun 20 Dec"),
        ("25 november - 3 december", "until Thu 3 Dec"),
    ],
)
async def test_first_and_last_day_in_one_phrase(world: World, text: str, expected: str) -> None:
    _, ben = await two(world)
    assert (await ben.says(f"/away {text}")).text.startswith(f"You are away {expected}.")


@pytest.mark.parametrize(
    "text",
    [
        "20 dec to 10 dec",
        "tomorrow and friday",
        "10 dec, 12 dec",
        "until next week",
        "until january",
        "until 25 november",
    ],
)
async def test_days_that_may_mean_others_are_asked_about(world: World, text: str) -> None:
    _, ben = await two(world)
    assert (await ben.says(f"/away {text}")).why is ErrorCode.MALFORMED


@pytest.mark.parametrize("again", ["until 9 december", "7-9 dec", "from monday until 9 december"])
async def test_a_new_end_counts_for_an_absence_ahead_too(world: World, again: str) -> None:
    _, ben = await two(world)
    await ben.says("/away next week")
    assert "from Mon 7 Dec until Wed 9 Dec." in (await ben.says(f"/away {again}")).text
    assert "until Fri 11 Dec." in (await ben.presses("Undo")).text
    assert "until Wed 9 Dec." in (await ben.says(f"/away {again}")).text
    assert "Wed 9 Dec" in (await ben.says("/away 8-9 dec")).text, "that is known already, and told"


@pytest.mark.parametrize("line", ["/back", "/away back"])
async def test_coming_back_early_is_one_step(world: World, line: str) -> None:
    _, ben = await two(world)
    await ben.says("/away friday")
    await world.passes(days=1)
    assert (await ben.says(line)).text.startswith("You are here.")
    assert (await ben.presses("Undo")).text.startswith("Undone. You are away until Fri 4 Dec.")
    await ben.says("/away")
    assert (await ben.presses("I am back")).text.startswith("You are here.")
    assert (await ben.says(line)).text == "You are here already."


async def test_undo_of_a_longer_absence_leaves_the_first_one(world: World) -> None:
    _, ben = await two(world)
    await ben.says("/away friday")
    assert "until Mon 21 Dec." in (await ben.says("/away 3 weeks")).text
    assert (await ben.presses("Undo")).text.startswith("Undone. You are away until Fri 4 Dec.")


async def test_the_list_shows_who_is_away(world: World) -> None:
    ana, ben = await two(world)
    await ben.says("/away tomorrow")
    assert "ben (away until Wed 2 Dec)" in (await ana.says("/member list")).text
    await world.passes(days=2)
    assert "away until" not in (await ana.says("/member list")).text


async def test_a_coordinator_notes_the_absence_of_another(world: World) -> None:
    ana = await tea(world)
    await world.person("ben").says("/join government")
    assert "ben is away" in (await ana.says("/away since:monday until:friday who:@ben")).text
    assert "ben is here" in (await ana.presses("Undo")).text


async def test_an_absence_that_cannot_be_is_refused(world: World) -> None:
    ana = await tea(world)
    for line, code, expected in [
        ("/member away since:2026-12-10 until:2026-12-09", ErrorCode.MALFORMED, "is before"),
        ("/member away since:2026-11-01 until:2026-11-30", ErrorCode.MALFORMED, "has passed"),
        ("/member away since:today until:2028-01-01", ErrorCode.MALFORMED, "year"),
        ("/member away since:whenever until:tomorrow", ErrorCode.MALFORMED, "whenever"),
        ("/member away since:today", ErrorCode.INCOMPLETE, "Last day away"),
        ("/member away until:tomorrow who:@zoe", ErrorCode.NOT_FOUND, "zoe"),
    ]:
        rejected = await ana.says(line)
        assert rejected.why is code, line
        assert expected in rejected.text
        assert "away until" not in (await ana.says("/member list")).text


async def test_nobody_is_written_to_who_is_away(world: World) -> None:
    ana, ben = await two(world)
    assert (await ben.says('/away "4 december"')).text.startswith("You are away until Fri 4 Dec.")
    await ana.says('/action "Draft the summary" @ben "10 december"')
    assert (await world.passes(days=5)).told("ben") == []
    (message,) = (await world.passes(days=2)).told("ben")  # Monday morning.
    assert "New for you: Draft the summary." in message


async def test_who_is_away_from_one_group_hears_of_the_others(world: World) -> None:
    ana, ben = await tea(world), world.person("ben")
    await ana.says('/group create "Coffee"', "#coffee")
    for channel in ("#main", "#coffee"):
        await ben.says("/join government", channel)
    await ben.says("/away friday")
    await ana.says('/action "Boil water" @ben "10 december"')
    await ana.says('/action "Grind beans" @ben "10 december"', "#coffee")
    assert ["Boil" in text for text in (await world.passes(days=3)).told("ben")] == [False]
    assert ["Boil" in text for text in (await world.passes(days=3)).told("ben")] == [True]


async def test_one_press_says_the_same_to_another_group(world: World) -> None:
    ana = await tea(world)
    await ana.says('/group create "Coffee"', "#coffee")
    response = await ana.says("/away friday")
    assert response.text == "You are away until Fri 4 Dec.\n[1] Undo  [2] Also in Coffee"
    assert (await ana.presses("Also in Coffee")).text == "You are away until Fri 4 Dec.\n[1] Undo"
    assert "away until Fri 4 Dec" in (await ana.says("/member list", "#coffee")).text
    assert (await ana.says("/back")).text == "You are here.\n[1] Undo  [2] Also in Coffee"
    assert (await ana.presses("Also in Coffee")).text == "You are here.\n[1] Undo"


async def test_a_private_message_says_it_to_all_groups(world: World) -> None:
    ana, ben = await tea(world), world.person("ben")
    await ana.says("/group set zone:Nairobi")
    await ana.says('/group create "Coffee"', "#coffee")
    for channel in ("#main", "#coffee"):
        await ben.says("/join government", channel)
    assert "Time zone: Nairobi" in (await ben.whispers("/settings")).text, "as in the first group"
    assert (await ben.whispers("/away friday")).text == "You are away until Fri 4 Dec.\n[1] Undo"
    assert (await ben.presses("Undo")).text == "Undone. You are here.\n[1] Undo"
    await ben.whispers("/away friday")
    for channel in ("#main", "#coffee"):
        assert "away until Fri 4 Dec" in (await ben.says("/member list", channel)).text
    assert "away until Fri 4 Dec.\n[1] I am back" in (await ben.whispers("/away")).text
    assert (await ben.whispers("/back")).text == "You are here.\n[1] Undo"
    assert (await ben.whispers("/back")).text == "You are here already."
    assert (await world.person("zoe").whispers("/away friday")).why is ErrorCode.NOT_FOUND
