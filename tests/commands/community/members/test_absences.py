"""Declaring and withdrawing absences."""

import pytest

from bot.errors import ErrorCode
from tests.support.harness import World
from tests.support.scenarios.groups import FOUNDER_ONLY, GOVERNMENT, create_group


async def test_absences_are_recorded_merged_and_withdrawn(world: World) -> None:
    _, ben = await create_group(world, members={"ana": "", "ben": GOVERNMENT})
    assert (await ben.send("/away friday")).text.startswith("You are away until Fri 4 Dec.")
    await ben.click("Undo")
    recorded = await ben.send("/away since:monday until:friday")
    assert recorded.text.startswith("You are away from Mon 7 Dec until Fri 11 Dec.")
    longer = await ben.send("/away 2026-12-10 2026-12-20")
    assert longer.text.startswith("You are away from Mon 7 Dec until Sun 20 Dec.")
    assert (await ben.send("/away 2026-12-09 2026-12-10", expect="refusal")).error_code is ErrorCode.CONFLICT, (
        "that is known already"
    )
    apart = await ben.send("/away 2027-01-04 2027-01-05")
    assert apart.text.count("You are away") == 2
    assert "You are no longer marked as away." in (await ben.send("/away 2026-12-01 2027-01-31 cancel:yes")).text
    assert (await ben.send("/away 2026-12-01 2026-12-31 cancel:yes", expect="refusal")).error_code is ErrorCode.CONFLICT


async def test_earlier_end_date_shortens_a_current_absence(world: World) -> None:
    _, ben = await create_group(world, members={"ana": "", "ben": GOVERNMENT})
    await ben.send('/away until:"10 january"')
    assert (await ben.send('/away until:"3 december"')).text.startswith("You are away until Thu 3 Dec.")
    assert "Sun 10 Jan" in (await ben.send('/away until:"10 january"')).text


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
async def test_date_range_is_parsed_from_one_phrase(world: World, text: str, expected: str) -> None:
    _, ben = await create_group(world, members={"ana": "", "ben": GOVERNMENT})
    assert (await ben.send(f"/away {text}")).text.startswith(f"You are away {expected}.")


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
async def test_ambiguous_dates_are_rejected(world: World, text: str) -> None:
    _, ben = await create_group(world, members={"ana": "", "ben": GOVERNMENT})
    assert (await ben.send(f"/away {text}", expect="refusal")).error_code is ErrorCode.MALFORMED


@pytest.mark.parametrize("again", ["until 9 december", "7-9 dec", "from monday until 9 december"])
async def test_new_end_date_applies_to_a_future_absence(world: World, again: str) -> None:
    _, ben = await create_group(world, members={"ana": "", "ben": GOVERNMENT})
    await ben.send("/away next week")
    assert "from Mon 7 Dec until Wed 9 Dec." in (await ben.send(f"/away {again}")).text
    await ben.click("Undo")
    assert "until Fri 11 Dec." in (await ben.send("/away")).text
    assert "until Wed 9 Dec." in (await ben.send(f"/away {again}")).text
    assert "Wed 9 Dec" in (await ben.send("/away 8-9 dec", expect="refusal")).text, "that is known already, and told"


@pytest.mark.parametrize("line", ["/back", "/away back"])
async def test_one_command_ends_an_absence_early(world: World, line: str) -> None:
    _, ben = await create_group(world, members={"ana": "", "ben": GOVERNMENT})
    await ben.send("/away friday")
    await world.advance(days=1)
    assert (await ben.send(line)).text.startswith("You are no longer marked as away.")
    await ben.click("Undo")
    assert "You are away until Fri 4 Dec." in (await ben.send("/away")).text
    await ben.send("/away")
    assert (await ben.click("End my absence")).text.startswith("You are no longer marked as away.")
    assert (await ben.send(line, expect="refusal")).text == "You have no current or upcoming absence."


async def test_undoing_an_extension_restores_the_original_absence(world: World) -> None:
    _, ben = await create_group(world, members={"ana": "", "ben": GOVERNMENT})
    await ben.send("/away friday")
    assert "until Mon 21 Dec." in (await ben.send("/away 3 weeks")).text
    await ben.click("Undo")
    assert "You are away until Fri 4 Dec." in (await ben.send("/away")).text


async def test_member_list_shows_absences(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": "", "ben": GOVERNMENT})
    await ben.send("/away tomorrow")
    assert "ben (away until Wed 2 Dec)" in (await ana.send("/member list")).text
    await world.advance(days=2)
    assert "away until" not in (await ana.send("/member list")).text


async def test_coordinator_can_record_another_members_absence(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    await world.get_actor("ben").send("/join government")
    assert "ben is away" in (await ana.send("/away since:monday until:friday who:@ben")).text
    await ana.click("Undo")
    await world.get_actor("ben").send("/back", expect="refusal")


async def test_invalid_absence_is_rejected(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    for line, code, expected in [
        ("/member away since:2026-12-10 until:2026-12-09", ErrorCode.MALFORMED, "is before"),
        ("/member away since:2026-11-01 until:2026-11-30", ErrorCode.MALFORMED, "is in the past"),
        ("/member away since:today until:2028-01-01", ErrorCode.MALFORMED, "year"),
        ("/member away since:whenever until:tomorrow", ErrorCode.MALFORMED, "whenever"),
        ("/member away since:today", ErrorCode.INCOMPLETE, "Last day of absence"),
        ("/member away until:tomorrow who:@zoe", ErrorCode.NOT_FOUND, "zoe"),
    ]:
        rejected = await ana.send(line, expect="refusal")
        assert rejected.error_code is code, line
        assert expected in rejected.text
        assert "away until" not in (await ana.send("/member list")).text


async def test_absent_member_gets_no_notifications(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": "", "ben": GOVERNMENT})
    assert (await ben.send('/away "4 december"')).text.startswith("You are away until Fri 4 Dec.")
    await ana.send('/action "Draft the summary" @ben "10 december"')
    assert (await world.advance(days=5)).list_dms("ben") == []
    (message,) = (await world.advance(days=2)).list_dms("ben")  # Monday morning.
    assert "Draft the summary" in message


async def test_absence_from_one_group_does_not_mute_other_groups(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    ben = world.get_actor("ben")
    await ana.send('/group create "Coffee"', "#coffee")
    for channel in ("#main", "#coffee"):
        await ben.send("/join government", channel)
    await ben.send("/away friday")
    await ana.send('/action "Boil water" @ben "10 december"')
    await ana.send('/action "Grind beans" @ben "10 december"', "#coffee")
    assert ["Boil" in text for text in (await world.advance(days=3)).list_dms("ben")] == [False]
    assert ["Boil" in text for text in (await world.advance(days=3)).list_dms("ben")] == [True]


async def test_button_copies_an_absence_to_another_group(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    await ana.send('/group create "Coffee"', "#coffee")
    response = await ana.send("/away friday")
    assert response.text == "You are away until Fri 4 Dec.\n[1] Undo  [2] Also apply to Coffee"
    assert (await ana.click("Also apply to Coffee")).text == "You are away until Fri 4 Dec.\n[1] Undo"
    assert "away until Fri 4 Dec" in (await ana.send("/member list", "#coffee")).text
    assert (await ana.send("/back")).text == "You are no longer marked as away.\n[1] Undo  [2] Also apply to Coffee"
    assert (await ana.click("Also apply to Coffee")).text == "You are no longer marked as away.\n[1] Undo"


async def test_absence_in_a_direct_message_applies_to_all_groups(world: World) -> None:
    (ana,) = await create_group(world, members=FOUNDER_ONLY)
    ben = world.get_actor("ben")
    await ana.send("/group settings zone:Nairobi")
    await ana.send('/group create "Coffee"', "#coffee")
    for channel in ("#main", "#coffee"):
        await ben.send("/join government", channel)
    assert "Time zone: Nairobi" in (await ben.send_dm("/settings")).text, "as in the first group"
    assert (await ben.send_dm("/away friday")).text == "You are away until Fri 4 Dec.\n[1] Undo"
    assert (await ben.click("Undo")).text == "Undone. Everything is as it was before."
    await ben.send_dm("/away friday")
    for channel in ("#main", "#coffee"):
        assert "away until Fri 4 Dec" in (await ben.send("/member list", channel)).text
    assert "away until Fri 4 Dec.\n[1] End my absence" in (await ben.send_dm("/away")).text
    assert (await ben.send_dm("/back")).text == "You are no longer marked as away.\n[1] Undo"
    assert (await ben.send_dm("/back", expect="refusal")).text == "You have no current or upcoming absence."
    assert (await world.get_actor("zoe").send_dm("/away friday", expect="refusal")).error_code is ErrorCode.NOT_FOUND
