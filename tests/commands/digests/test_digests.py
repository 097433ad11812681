"""The coordinators' digest: its schedule, its content, and when it is skipped."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from bot.errors import ErrorCode
from tests.support.harness import Actor, Heard, World
from tests.support.scenarios.poll_group import facts, four


def digests(response: Heard, name: str = "ana") -> list[str]:
    return [text for text in response.told(name) if "Your week in" in text]


def at(zone: str, *moment: int) -> datetime:
    year, month, day, hour, minute = moment
    return datetime(year, month, day, hour, minute, tzinfo=ZoneInfo(zone)).astimezone(UTC)


async def ask(actor: Actor, question: str, closes: str) -> None:
    response = await actor.says(f'/poll open "{question}" closes:"{closes}"')
    assert response.ok, response.text


async def test_it_comes_on_monday_at_nine_and_only_with_news(world: World) -> None:
    ana, *_ = await four(world)  # It is Tuesday 1 December, and Ana is the coordinator.
    quiet = await world.passes_until(at("UTC", 2026, 12, 14, 8, 0))
    assert not digests(quiet, "ana")
    await ask(ana, "Tea?", "in 10 days")
    assert not digests(await world.passes(minutes=59))
    reply = await world.passes(minutes=1)
    assert len(digests(reply, "ana")) == 1
    assert not digests(reply, "ben"), "he does not coordinate"
    response = await world.passes_until(at("UTC", 2026, 12, 28, 9, 0))
    assert [("Tea? Closes" in text, "Tea? No result." in text) for text in digests(response)] == [
        (True, False),
        (False, True),
    ]
    assert not digests(await world.passes(days=30)), "what was told is not told again"


async def test_the_first_one_tells_what_was_decided_at_the_moment_of_founding(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/group create "New"', "#new")
    await ana.says('/poll "Tea?"', "#new")
    for line in ("/vote yes", "/poll close P-1"):
        assert (await ana.says(line, "#new")).ok
    assert ["Decided\nTea? Passed." in text for text in digests(await world.passes(days=7))] == [True]


async def test_what_was_missed_comes_once(world: World) -> None:
    ana, *_ = await four(world)
    await ask(ana, "Tea?", "in 60 days")
    world.stage.clock.move(timedelta(days=30))
    response = await world.restarts()
    assert len(digests(response) or digests(await world.passes(minutes=1))) == 1


async def test_the_hour_stays_when_clocks_change(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says("/group set zone:Europe/Paris")
    await ana.says('/digest schedule "every monday 9:00"')
    for monday in ((2027, 3, 22), (2027, 3, 29), (2027, 10, 25), (2027, 11, 1)):
        nine = at("Europe/Paris", *monday, 9, 0)
        await world.passes_until(nine - timedelta(hours=2))
        await ask(ana, f"Before {nine:%d %B}?", "in 3 days")
        assert not digests(await world.passes_until(nine - timedelta(minutes=1)))
        assert len(digests(await world.passes(minutes=1))) == 1


async def test_more_than_three_are_counted_and_shown_on_pages(world: World) -> None:
    ana, ben, *_ = await four(world)
    for number in range(5):
        await ask(ana, f"Question {number}?", "in 9 days")
    first, second = (await ben.says("/digest now")).text, (await ben.says("/digest now page:1")).text
    assert "Question 2?" in first
    assert "and 2 more" in first
    assert "Question 3?" not in first
    assert "Question 4?" in second


async def test_coordinators_hear_what_needs_care(world: World) -> None:
    ana, ben, *_ = await four(world)
    for number in range(3):
        await ask(ana, f"Question {number}?", "in 1 day")
        await ben.says(f"/poll vote P-{number + 1} yes")
        await world.passes(days=1)
    await ask(ana, "Who comes?", "in 1 day")
    await world.passes(days=1)
    digest = (await ana.says("/digest now")).text
    assert "Private sector has not voted in the last 3 polls." in digest
    assert digest.index("Needs care") < digest.index("Who comes? No result.")


async def test_a_tie_decides_nothing(world: World) -> None:
    ana, ben, *_ = await four(world)
    for options in ("Nairobi | Geneva", "Tea | Coffee"):
        assert (await ana.says(f'/poll "{options}?" options:"{options}" closes:"in 2 days"')).ok
    for line in ("P-1 Nairobi", "P-2 Tea"):
        await ana.says(f"/vote {line}")
    for line in ("P-1 Geneva", "P-2 Tea"):
        await ben.says(f"/vote {line}")
    await world.passes(days=3)
    digest = (await ben.says("/digest now")).text
    assert "Decided: Tea | Coffee? Tea." in digest
    assert "Not decided: Nairobi | Geneva? Tie." in digest
    assert "Not decided\nNairobi | Geneva? Tie." in (await ana.says("/digest now")).text


async def test_a_coordinator_is_not_offered_to_ask_themselves(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/action "Translate" @ben tomorrow')
    await ana.says('/action "Draft" @ana tomorrow')
    await world.passes(days=10)
    digest = (await ana.says("/digest now")).text
    assert "Draft" not in digest
    assert "ben is a week late: Translate\n[1] Ask ben  [2] Reassign" in digest


async def test_another_rhythm_and_never(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ask(ana, "Tea?", "in 60 days")
    response = await ana.says('/digest schedule "every thursday 9:00"')
    assert response.text.splitlines() == [
        "Changed: the digest comes every Thursday at 09:00.",
        "Time zone: UTC. Next digest: Thu 3 Dec, 09:00.",
    ]
    assert len(digests(await world.passes(days=2))) == 1
    assert (
        "The pinned card is always up to date" in (await ana.says("/digest schedule never to:channel")).text
    )
    assert len(digests(await world.passes(days=7))) == 1
    assert (await ana.says("/digest schedule never")).text == "Changed: no more digests."
    assert not digests(await world.passes(days=7))
    assert (await ben.says("/digest schedule never")).why is ErrorCode.NOT_ALLOWED
    assert [fact["every"] for fact in await facts(world, "digest.scheduled")][-1] == "never"


@pytest.mark.parametrize(
    "text", ["hourly", "FREQ=DAILY;BYHOUR=9,17", "whenever", "FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=30"]
)
async def test_what_is_no_rhythm_for_it_is_refused(world: World, text: str) -> None:
    ana, *_ = await four(world)
    assert (await ana.says(f'/digest schedule "{text}"')).why is ErrorCode.MALFORMED


async def test_a_closed_group_sends_none(world: World) -> None:
    ana, *_ = await four(world)
    await ask(ana, "Tea?", "in 10 days")
    assert (await ana.says('/poll withdraw P-1 "A mistake."')).ok
    assert (await ana.says('/group close "Done." sure:yes')).ok
    assert not (await world.passes(days=30)).posts


async def test_a_rotation_is_offered_once(world: World) -> None:
    ana, *_ = await four(world)
    offered = []
    for week in range(3):
        await ask(ana, f"Week {week}?", "in 9 days")
        (text,) = digests(await world.passes(days=7), "ana")
        offered.append("Do you want to rotate the facilitator?" in text)
    assert offered == [True, False, False]


async def test_a_coordinator_gets_a_digest_for_each_group(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/group create "Coffee"', "#coffee")
    await ask(ana, "Tea?", "8 december 18:00")
    assert (await ana.says('/poll open "Beans?" closes:"8 december 18:00"', "#coffee")).ok
    messages = (await world.passes_until(at("UTC", 2026, 12, 7, 9, 1))).told("ana")
    titles = [message.partition("\n")[0] for message in messages]
    assert titles == ["Your week in Tea", "Your week in Coffee", "2 things wait for you"]


async def test_the_balance_tells_who_voted_and_spoke_in_percent(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await ask(ana, "Tea?", "in 3 days")
    for actor in (ana, ben, cleo):
        await actor.says("/poll vote P-1 yes")
    assert (await dan.says('/object P-1 "It is too late."')).ok
    await world.passes(days=20)
    shown = (await ana.says("/digest balance")).text
    assert "last 7 days" not in shown
    rows = {line.split("  ")[0]: line.split()[-4:] for line in shown.splitlines() if "%" in line}
    assert rows["government"] == ["50", "%", "0", "%"]
    assert rows["civil society"][2:] == ["100", "%"]
