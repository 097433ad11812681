"""Minutes say who chaired, and who took the notes."""

from datetime import UTC, datetime

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group


@pytest.fixture
async def ana(world: World) -> Actor:
    """The coordinator, during a call in Ben's turn."""
    ana, *_ = await create_group(world)
    await ana.send('/rotation create facilitator "every wednesday" pool:"@ben @cleo" confirmed:yes')
    await ana.send('/meet "Call" "every thursday 14:00"')
    await world.advance_to(datetime(2026, 12, 3, 14, 5, tzinfo=UTC))
    return ana


async def read_minutes(ana: Actor, short_id: str = "M-1") -> str:
    await ana.world.advance(hours=2)
    return (await ana.send(f"/minutes {short_id}")).text


async def test_named_officers_come_first_and_gain_nothing(world: World, ana: Actor) -> None:
    await ana.send("/meeting edit chair:@dan notes:@cleo")
    await world.get_actor("dan").send("/meeting adjourn", expect="refusal")
    await ana.send("/meeting adjourn")
    assert "Chaired by dan. Notes by cleo." in await read_minutes(ana)
    assert "Facilitator: dan" not in (await ana.send("/meeting show M-2")).text
    await ana.send("/meeting rsvp M-1 present @ben")
    await ana.send("/meeting edit M-1 chair:none")
    assert "Chaired by ana. Notes by cleo." in await read_minutes(ana)


async def test_absent_people_are_not_named(world: World, ana: Actor) -> None:
    await ana.send("/meeting edit chair:@dan")
    await world.get_actor("dan").send("/apologies")
    await ana.send("/meeting rsvp present @ana @cleo")
    assert "Chaired by" not in await read_minutes(ana)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("minutes", "present", "chair"),
    [(5, "@cleo", "cleo"), (5, "@ben @cleo", "ben"), (70, "@ben @cleo", "ben"), (200, "@ben @cleo", "ben")],
)
async def test_handover_does_not_rewrite_who_chaired(
    world: World, ana: Actor, minutes: int, present: str, chair: str
) -> None:
    await ana.send(f"/meeting rsvp present {present}")
    await world.advance(minutes=minutes)
    await ana.send('/rotation assign T-1 @cleo "Ben is travelling"')
    assert f"Chaired by {chair}." in await read_minutes(ana)


async def test_meeting_entered_after_a_handover_names_the_holder_of_its_time(ana: Actor) -> None:
    await ana.send('/rotation assign T-1 @cleo "Ben is travelling"')
    await ana.send('/meet "Board" yesterday 18:00 confirmed:yes')
    await ana.send("/meeting rsvp M-3 present @ben @cleo")
    assert "Chaired by ben." in await read_minutes(ana, "M-3")


async def test_approved_minutes_keep_their_officers_until_one_is_erased(world: World, ana: Actor) -> None:
    await ana.send("/meeting edit chair:@dan")
    await world.advance(hours=2)
    await ana.send("/minutes approve M-1 confirmed:yes")
    await ana.send("/meeting edit M-1 chair:@cleo", expect="refusal")
    assert "Chaired by dan." in await read_minutes(ana)
    await world.get_actor("dan").send("/privacy erase confirmed:yes")
    assert "Chaired by participant 4." in await read_minutes(ana)


@pytest.mark.slow
@pytest.mark.parametrize("line", ["/member leave confirmed:yes", "/privacy erase confirmed:yes"])
async def test_former_member_is_named_only_for_meetings_that_had_begun(world: World, ana: Actor, line: str) -> None:
    for short_id in ("M-1", "M-2"):
        await ana.send(f"/meeting edit {short_id} chair:@dan notes:@dan")
    await world.get_actor("dan").send(line)
    await world.advance(days=7)
    assert "Chaired by" in await read_minutes(ana)
    later = await read_minutes(ana, "M-2")
    assert "Chaired by" not in later
    assert "Notes by" not in later


@pytest.mark.slow
async def test_chair_stays_named_when_their_memberships_are_merged(world: World, ana: Actor) -> None:
    await ana.send("/member import Eva, government")
    await world.get_actor("eva").send("/join government")
    await ana.send("/meeting edit M-2 chair:@eva")
    await ana.send("/inbox")
    await ana.click("Confirm identity")
    assert "facilitator: eva." in (await ana.send("/meeting show M-2")).text.lower()


async def test_absent_chair_is_pointed_out_only_when_named(world: World, ana: Actor) -> None:
    await world.get_actor("dan").send("/apologies")
    assert "listed as absent" in (await ana.send("/meeting edit chair:@dan")).text
    assert "listed as absent" not in (await ana.send("/meeting edit link:Hotel series:no")).text
