"""The coordinators' digest: its schedule, and when it is skipped."""

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from bot.errors import ErrorCode
from tests.support.harness import Actor, InteractionResult, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_facts


def list_digests(response: InteractionResult, name: str = "ana") -> list[str]:
    return [text for text in response.list_dms(name) if "Your week in" in text]


def local_to_utc(timezone: str, *date_parts: int) -> datetime:
    year, month, day, hour, minute = date_parts
    return datetime(year, month, day, hour, minute, tzinfo=ZoneInfo(timezone)).astimezone(UTC)


async def open_weekly_poll(actor: Actor, question: str, closes: str) -> None:
    await actor.send(f'/poll open "{question}" closes:"{closes}"')


@pytest.mark.ci
@pytest.mark.postgres
async def test_digest_is_sent_on_monday_at_nine_only_if_there_is_activity(world: World) -> None:
    ana, *_ = await create_group(world)  # It is Tuesday 1 December, and Ana is the coordinator.
    quiet = await world.advance_to(local_to_utc("UTC", 2026, 12, 14, 8, 0))
    assert not list_digests(quiet, "ana")
    await open_weekly_poll(ana, "Tea?", "in 10 days")
    assert not list_digests(await world.advance(minutes=59))
    reply = await world.advance(minutes=1)
    assert len(list_digests(reply, "ana")) == 1
    assert not list_digests(reply, "ben"), "he does not coordinate"
    response = await world.advance_to(local_to_utc("UTC", 2026, 12, 28, 9, 0))
    assert [("Vote by" in text, "Tea?\nNo result" in text) for text in list_digests(response)] == [
        (True, False),
        (False, True),
    ]
    assert not list_digests(await world.advance(days=30)), "what was told is not told again"


async def test_digests_missed_during_downtime_are_sent_as_one(world: World) -> None:
    ana, *_ = await create_group(world)
    await open_weekly_poll(ana, "Tea?", "in 60 days")
    world.simulation.clock.advance(timedelta(days=30))
    response = await world.restart()
    messages = [*response.list_dms("ana"), *(await world.advance(minutes=1)).list_dms("ana")]
    assert [text.splitlines()[0] for text in messages if "Audit log hash" in text] == [
        "Digest for Tea · Tue 1 Dec to Thu 31 Dec"
    ]


async def test_coordinator_can_reschedule_or_disable_the_digest(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await open_weekly_poll(ana, "Tea?", "in 60 days")
    response = await ana.send('/digest schedule "every thursday 9:00"')
    assert response.text.splitlines() == [
        "Schedule saved for coordinators and subscribers. Your next digest is due Thu 3 Dec, 09:00.",
        "[1] Undo  [2] Pause digest",
    ]
    assert len(list_digests(await world.advance(days=2))) == 1
    await open_weekly_poll(ana, "Coffee?", "in 10 days")
    assert len(list_digests(await world.advance(days=7))) == 1
    assert (await ana.send("/digest schedule never")).text.startswith("Digest turned off for all")
    assert not list_digests(await world.advance(days=7))
    assert (await ben.send("/digest schedule never", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert [fact["every"] for fact in await list_audit_facts(world, "digest.scheduled")][-1] == "never"


@pytest.mark.parametrize(
    "text", ["hourly", "FREQ=DAILY;BYHOUR=9,17", "whenever", "FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=30"]
)
async def test_invalid_recurrence_is_rejected(world: World, text: str) -> None:
    ana, *_ = await create_group(world)
    assert (await ana.send(f'/digest schedule "{text}"', expect="refusal")).error_code is ErrorCode.MALFORMED


async def test_closed_group_sends_no_digest(world: World) -> None:
    ana, *_ = await create_group(world)
    await open_weekly_poll(ana, "Tea?", "in 10 days")
    await ana.send('/poll cancel P-1 "A mistake."')
    await ana.send('/group close "Done." confirmed:yes')
    assert not (await world.advance(days=30)).posts


async def test_first_digest_after_an_hour_names_that_hour(world: World) -> None:
    await world.advance_to(datetime(2026, 12, 7, 8, tzinfo=UTC))
    ana = world.get_actor("ana")
    await ana.send("/group create Tea")
    await ana.send('/poll "Adopt?"')
    titles = [text.splitlines()[0] for text in (await world.advance(hours=1)).list_dms("ana")]
    assert "Digest for Tea · Mon 7 Dec, 08:00–09:00" in titles
