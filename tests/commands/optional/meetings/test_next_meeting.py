"""During a call, the next meeting of its series exists, but is not announced yet."""

from datetime import UTC, datetime

import pytest

from storage.optional.meetings import meetings
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group


@pytest.fixture
async def ana(world: World) -> Actor:
    ana, *_ = await create_group(world)
    await ana.send('/meet "Call" "every thursday 14:00"')
    await world.advance_to(datetime(2026, 12, 3, 14, 5, tzinfo=UTC))
    return ana


async def list_planned(world: World) -> list[str]:
    upcoming = await world.read_db(lambda tx: meetings.list_upcoming(tx, 1, 10))
    return [f"{row.title} {row.starts_at:%d %H:%M}" for row in upcoming if not row.began_at]


async def test_next_meeting_is_announced_when_this_one_ends(world: World, ana: Actor) -> None:
    assert await list_planned(world) == ["Call 10 14:00"]
    assert not (await ana.send('/agenda add "next meeting" "Packaging"')).posts
    assert "Packaging" in "".join((await ana.send("/meeting adjourn")).posts)


async def test_phrase_stands_for_a_meeting_or_a_date(ana: Actor) -> None:
    await ana.send('/meet "Drafting team" friday 10:00')
    for line in (
        "/apologies next meeting",
        '/meeting show "next meeting"',
        '/action "Review the list" @ben next meeting',
        '/poll "Publish the report?" "next meeting"',
        '/consensus "Meet monthly?" until the next meeting',
        '/remind me "next meeting" "Bring the list"',
    ):
        result = await ana.send(line)
        assert "10 Dec" in "".join((result.text, *result.posts)), line


async def test_command_without_a_meeting_means_the_running_one(ana: Actor) -> None:
    await ana.send('/agenda add "Next meeting"')
    await ana.send('/minutes add "Call" "We met."')
    for line in ("/meeting show", "/minutes"):
        assert "We met." in (await ana.send(line)).text
    assert "Next meeting" not in (await ana.send("/agenda M-2")).text


@pytest.mark.parametrize(
    ("line", "planned"),
    [
        ('/meeting edit about:"Plenary" series:no', ["Call 10 14:00"]),
        ('/meeting edit about:"Plenary" series:yes', ["Plenary 10 14:00"]),
        ('/meeting series about:"Plenary"', ["Plenary 10 14:00"]),
        ('/meeting series every:"every friday 10:00"', ["Call 04 10:00"]),
        ("/meeting cancel M-1 confirmed:yes", ["Call 10 14:00"]),
        ("/meeting cancel M-1 series:yes", []),
        ("/meeting cancel M-2 confirmed:yes", ["Call 17 14:00"]),
        ("/meeting cancel M-2 series:yes", []),
        ('/group pause "8 dec to 12 dec"', ["Call 17 14:00"]),
    ],
)
async def test_change_during_a_call_reaches_the_series(world: World, ana: Actor, line: str, planned: list[str]) -> None:
    await ana.send(line)
    assert await list_planned(world) == planned
    await ana.click("Undo")
    await world.advance(hours=2)
    assert await list_planned(world) == ["Call 10 14:00"]


@pytest.mark.small
async def test_new_leads_a_coordinator_to_switching_meetings_on(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/new")
    await ana.click("Meeting", expect="refusal")
    await ana.click("Switch on", expect="any")
    await ana.send("/meet thursday 14:00")
