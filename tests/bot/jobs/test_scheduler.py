"""The scheduler runs jobs on time and in order, despite failures and downtime."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import AsyncIterator
from datetime import UTC, datetime, timedelta
from functools import partial

import pytest
from apscheduler.events import EVENT_JOB_ERROR

from bot.addresses import ChannelRef
from bot.jobs import scheduler
from bot.jobs.scheduler import MIN_RETRY_DELAY
from bot.ports import Priority
from bot.system import SystemClock
from storage import audit
from storage.engine import outbox
from storage.session import UnitOfWork
from tests.support import sample_feature
from tests.support.flaky_gateway import Faulty, refused
from tests.support.harness import PATIENCE, START, Actor, World


async def kitchen(world: World) -> Actor:
    """Create a group with three cups and return its founder."""
    (ana,) = world.people("ana")
    await ana.says("/tea house Ceylon")
    for _ in range(3):
        await ana.says("/tea cup")
    return ana


async def struck(world: World) -> list[tuple[str, str, timedelta]]:
    """List the kind, the cup and the time since the start of each job that has run."""

    def read(tx: UnitOfWork) -> list[tuple[str, str, timedelta]]:
        entries = audit.entries(tx, 1)
        return [
            (entry.kind, entry.subject, entry.at - START)
            for entry in entries
            if entry.kind in ("tea.whistle", "tea.rattle")
        ]

    return await world.reads(read)


MINUTE = timedelta(minutes=1)
HOUR = timedelta(hours=1)


async def test_what_is_due_is_done_at_its_own_moment_in_order(tearoom: World) -> None:
    ana = await kitchen(tearoom)
    await ana.says('/tea boil C-2 "in 3 hours"')
    await ana.says('/tea boil C-1 "in 2 hours"')
    await ana.says('/tea boil C-3 "in 2 hours"')
    assert await struck(tearoom) == []
    await tearoom.passes(minutes=119)
    assert await struck(tearoom) == []
    result = await tearoom.passes(days=1)
    assert await struck(tearoom) == [
        ("tea.whistle", "C-1", 2 * HOUR),
        ("tea.whistle", "C-3", 2 * HOUR),
        ("tea.whistle", "C-2", 3 * HOUR),
    ]
    assert len(result.posts) == 3


async def test_many_at_once_are_all_done(tearoom: World) -> None:
    await kitchen(tearoom)

    def schedule_jobs(tx: UnitOfWork) -> None:
        for number in range(130):
            outbox.schedule_job(tx, "tea whistle", "cup1x1", START + HOUR - number * timedelta(seconds=1))

    await tearoom.app.store.write(schedule_jobs)
    await tearoom.passes(hours=2)
    times = [offset for _, _, offset in await struck(tearoom)]
    assert len(times) == 130
    assert times == sorted(times)
    assert await tearoom.app.scheduler.find_next_due() is None


async def test_many_that_wait_for_us_are_done_in_order_too(tearoom: World) -> None:
    ana = await kitchen(tearoom)
    for _ in range(67):
        await tearoom.sends(ana.request("/tea cup"))

    def schedule_jobs(tx: UnitOfWork) -> None:
        for number in range(1, 71):
            outbox.schedule_job(
                tx, "tea whistle", f"cup1x{number}", START + HOUR - number * timedelta(seconds=1)
            )

    await tearoom.app.store.write(schedule_jobs)
    await asleep(tearoom, days=1)
    await tearoom.app.scheduler.run_pending()
    assert [cup for _, cup, _ in await struck(tearoom)] == [f"C-{number}" for number in range(70, 0, -1)]


async def test_a_stop_waits_for_what_was_begun_and_not_for_all_that_is_due(tearoom: World) -> None:
    await kitchen(tearoom)

    def schedule_jobs(tx: UnitOfWork) -> None:
        for number in range(130):
            outbox.schedule_job(tx, "tea whistle", "cup1x1", START + HOUR - number * timedelta(seconds=1))

    await tearoom.app.store.write(schedule_jobs)
    tearoom.stage.clock.move(2 * HOUR)
    running = asyncio.ensure_future(tearoom.app.scheduler.run_due_timers())
    await asyncio.sleep(0)
    await tearoom.app.scheduler.stop()
    await running
    assert 0 < len(await struck(tearoom)) < 130
    await asleep(tearoom)
    await tearoom.app.scheduler.run_pending()
    assert len(await struck(tearoom)) == 130


async def test_a_promise_made_twice_is_kept_once(tearoom: World) -> None:
    ana = await kitchen(tearoom)
    assert (await ana.says('/tea boil C-1 "in 2 hours"')).ok
    assert (await ana.says('/tea boil C-1 "in 2 hours"')).ok
    await tearoom.passes(hours=3)
    assert len(await struck(tearoom)) == 1


async def test_a_promise_taken_back_is_not_kept(tearoom: World) -> None:
    ana = await kitchen(tearoom)
    await ana.says('/tea boil C-1 "in 2 hours"')
    await ana.says('/tea boil C-1 "in 3 hours"')
    await ana.says('/tea boil C-2 "in 3 hours"')
    await tearoom.app.store.write(lambda tx: outbox.cancel_jobs(tx, "tea whistle", "cup1x1"))
    await tearoom.passes(hours=4)
    assert await struck(tearoom) == [("tea.whistle", "C-2", 3 * HOUR)]


async def test_urgent_timers_run_before_older_ones_of_lower_priority(tearoom: World) -> None:
    await kitchen(tearoom)

    def add_timers(tx: UnitOfWork) -> None:
        for number, priority in enumerate(reversed(Priority), 1):
            outbox.schedule_job(tx, "tea whistle", f"cup1x{number}", START + number * MINUTE, priority)

    await tearoom.app.store.write(add_timers)
    tearoom.stage.clock.move(HOUR)
    await tearoom.app.scheduler.run_pending()
    assert [cup for _, cup, _ in await struck(tearoom)] == ["C-3", "C-2", "C-1"]


# Misfires


async def asleep(world: World, **by: float) -> None:
    """Stop the bot, advance the clock and start the bot again."""
    await world.stage.close()
    world.stage.clock.move(timedelta(**by))
    await world.stage.open()


async def test_what_is_right_whenever_it_comes_is_done_late(tearoom: World) -> None:
    ana = await kitchen(tearoom)
    await ana.says('/tea boil C-1 "in 1 hour"')
    await asleep(tearoom, days=3)
    await tearoom.app.scheduler.run_pending()
    assert await struck(tearoom) == [("tea.whistle", "C-1", timedelta(days=3))]


@pytest.mark.parametrize(("minutes", "done"), [(70, True), (71, False)])
async def test_what_is_worse_than_silence_when_late_is_not_done(
    tearoom: World, minutes: int, done: bool, caplog: pytest.LogCaptureFixture
) -> None:
    assert timedelta(minutes=10) == sample_feature.LATE
    ana = await kitchen(tearoom)
    await ana.says('/tea boil C-1 "in 1 hour" kind:"tea rattle"')
    await asleep(tearoom, minutes=minutes)
    with caplog.at_level(logging.WARNING):
        await tearoom.app.scheduler.run_pending()
    assert bool(await struck(tearoom)) == done
    assert ("too late" in caplog.text) != done  # A skipped job is always logged.
    assert await tearoom.app.scheduler.find_next_due() is None


async def test_what_became_due_while_we_were_down_is_done_in_the_order_of_its_moments(tearoom: World) -> None:
    ana = await kitchen(tearoom)
    await ana.says('/tea boil C-3 "in 2 hours"')
    await ana.says('/tea boil C-1 "in 3 hours"')
    await ana.says('/tea boil C-2 "in 1 hour"')
    await asleep(tearoom, days=3)
    await tearoom.app.scheduler.run_pending()
    assert [cup for _, cup, _ in await struck(tearoom)] == ["C-2", "C-3", "C-1"]


# Failures


@pytest.mark.logs_errors("timer_failed")
async def test_one_that_fails_holds_up_nobody_and_is_tried_again(
    tearoom: World, caplog: pytest.LogCaptureFixture
) -> None:
    ana = await kitchen(tearoom)
    await ana.says('/tea boil C-1 "in 1 hour" kind:"tea burst"')
    await ana.says('/tea boil C-2 "in 1 hour"')
    with caplog.at_level(logging.ERROR):
        await tearoom.passes(hours=1)
    assert [cup for _, cup, _ in await struck(tearoom)] == ["C-2"]
    assert "steam" in caplog.text
    due = await tearoom.app.scheduler.find_next_due()
    assert due == START + HOUR + MIN_RETRY_DELAY
    await tearoom.passes(minutes=5)
    assert await tearoom.reads(lambda tx: sample_feature.timers_due(tx, "tea burst", "cup1x1")) == [
        START + HOUR
    ]


@pytest.mark.logs_errors("timer_failed")
async def test_a_kind_that_nobody_knows_any_more_is_kept_for_whoever_does(tearoom: World) -> None:
    await kitchen(tearoom)
    await tearoom.app.store.write(lambda tx: outbox.schedule_job(tx, "tea ceremony", "cup1x1", START + HOUR))
    await tearoom.passes(hours=2)
    assert await tearoom.reads(lambda tx: sample_feature.timers_due(tx, "tea ceremony", "cup1x1")) == [
        START + HOUR
    ]


async def test_a_promise_about_something_that_is_gone_is_dropped(tearoom: World) -> None:
    await kitchen(tearoom)
    await tearoom.app.store.write(lambda tx: outbox.schedule_job(tx, "tea whistle", "cup1x99", START + HOUR))
    await tearoom.passes(hours=2)
    assert await tearoom.app.scheduler.find_next_due() is None
    assert await struck(tearoom) == []


@pytest.mark.logs_errors("timer_failed")
async def test_a_fault_leaves_nothing_half_done(tearoom: World) -> None:
    ana = await kitchen(tearoom)
    before = await tearoom.reads(lambda tx: audit.get_head(tx, 1))
    await ana.says('/tea boil C-1 "in 1 hour" kind:"tea burst"')
    await tearoom.passes(hours=2)
    assert await tearoom.reads(lambda tx: audit.get_head(tx, 1)) == before


# Daylight saving time

DST = [
    datetime(2027, 3, 28, 0, 59, 59, tzinfo=UTC),
    datetime(2027, 3, 28, 1, 0, tzinfo=UTC),
    datetime(2027, 10, 31, 0, 30, tzinfo=UTC),
    datetime(2027, 10, 31, 1, 30, tzinfo=UTC),
    datetime(2027, 12, 31, 23, 59, 59, 999_999, tzinfo=UTC),
]


async def test_summer_time_means_nothing_to_a_timer(tearoom: World) -> None:
    await kitchen(tearoom)

    def schedule_jobs(tx: UnitOfWork) -> None:
        for moment in reversed(DST):
            outbox.schedule_job(tx, "tea whistle", "cup1x1", moment)

    await tearoom.app.store.write(schedule_jobs)
    assert await tearoom.reads(lambda tx: sample_feature.timers_due(tx, "tea whistle", "cup1x1")) == DST
    await tearoom.passes_until(datetime(2028, 1, 1, tzinfo=UTC))
    assert [START + offset for _, _, offset in await struck(tearoom)] == DST


# Under APScheduler, on the system clock


@pytest.fixture
async def running_bot(
    story_url: str, monkeypatch: pytest.MonkeyPatch
) -> AsyncIterator[tuple[sample_feature.TeaRoom, Faulty]]:
    """A bot whose APScheduler jobs run only when they are brought forward. It has posted its first card."""
    monkeypatch.setattr(scheduler, "START_DELAY_SECONDS", 0)
    monkeypatch.setattr(scheduler, "INTERVAL_SECONDS", 3600)
    gateway = Faulty()
    room = sample_feature.build(story_url, {"console": gateway, "other": gateway}, SystemClock())
    callers = World(story_url).stage.callers
    await room.engine.handle(callers.says("ana", "/tea house Ceylon", sample_feature.channel()))
    await room.engine.handle(callers.says("ana", "/tea cup", sample_feature.channel()))
    room.store.on_promise = room.scheduler.wake
    await room.scheduler.start()
    await wait_for_post(gateway, "Cups on the shelf: 1")
    yield room, gateway
    await room.close()


async def wait_for_post(gateway: Faulty, text: str) -> None:
    changed = asyncio.Event()
    gateway.on_change = lambda message: changed.set()
    async with asyncio.timeout(PATIENCE):
        while text not in gateway.posted:
            await changed.wait()
            changed.clear()


async def enqueue(room: sample_feature.TeaRoom, subject: str, platform: str = "console") -> None:
    address, now = str(ChannelRef(platform, "local", "main")), SystemClock().now()
    await room.store.write(
        partial(outbox.enqueue_message, kind="tea call", subject=subject, address=address, at=now)
    )


def block_platform(gateway: Faulty, platform: str) -> tuple[asyncio.Event, asyncio.Event]:
    """Make a platform hang. Return the event that says it does, and the one that lets it continue."""
    hanging, resume = asyncio.Event(), asyncio.Event()

    async def meanwhile(channel: ChannelRef) -> None:
        if channel.platform == platform:
            hanging.set()
            await resume.wait()

    gateway.meanwhile = meanwhile
    return hanging, resume


async def test_jobs_have_names_and_triggers(running_bot: tuple[sample_feature.TeaRoom, Faulty]) -> None:
    apscheduler = running_bot[0].scheduler.apscheduler
    assert apscheduler is not None
    jobs = apscheduler.get_jobs()
    assert {job.id: str(job.trigger) for job in jobs} == {
        "run_due_jobs": "interval[1:00:00]",
        "dispatch_outbox:console": "interval[1:00:00]",
        "dispatch_outbox:other": "interval[1:00:00]",
        "recover_leases": "interval[1:00:00]",
        "purge_expired": "cron[minute='17']",
    }
    assert {(job.coalesce, job.max_instances, job.misfire_grace_time) for job in jobs} == {(True, 1, None)}


async def test_a_job_is_moved_forward_to_the_next_timer(
    running_bot: tuple[sample_feature.TeaRoom, Faulty],
) -> None:
    room, gateway = running_bot
    due = SystemClock().now() + timedelta(milliseconds=300)
    await room.store.write(lambda tx: outbox.schedule_job(tx, "tea whistle", "cup1x1", due))
    await wait_for_post(gateway, "Tea! cup1x1")
    assert SystemClock().now() >= due


async def test_a_retry_that_a_running_job_schedules_is_not_skipped(
    running_bot: tuple[sample_feature.TeaRoom, Faulty],
) -> None:
    room, gateway = running_bot
    gateway.fails(refused(retry_after=1))
    await enqueue(room, "ready")
    await wait_for_post(gateway, "Tea! ready")


async def test_a_hanging_platform_delays_neither_timers_nor_other_platforms(
    running_bot: tuple[sample_feature.TeaRoom, Faulty],
) -> None:
    room, gateway = running_bot
    hanging, resume = block_platform(gateway, "other")
    await enqueue(room, "stuck", "other")
    await asyncio.wait_for(hanging.wait(), PATIENCE)
    await room.store.write(lambda tx: outbox.schedule_job(tx, "tea whistle", "cup1x1", SystemClock().now()))
    await wait_for_post(gateway, "Tea! cup1x1")
    assert "Tea! stuck" not in gateway.posted
    resume.set()
    await wait_for_post(gateway, "Tea! stuck")


async def test_a_flood_of_timers_does_not_delay_messages(
    running_bot: tuple[sample_feature.TeaRoom, Faulty],
) -> None:
    room, gateway = running_bot
    now = SystemClock().now()

    def flood(tx: UnitOfWork) -> None:
        for number in range(2000):
            outbox.schedule_job(tx, "tea whistle", "cup1x1", now - timedelta(seconds=number))
        outbox.enqueue_message(tx, "tea call", "ready", str(sample_feature.channel()), now)

    await room.store.write(flood)
    await wait_for_post(gateway, "Tea! ready")
    assert await room.store.read(lambda tx: sample_feature.timers_due(tx, "tea whistle", "cup1x1"))


async def test_the_interval_finds_work_that_nobody_announced(
    story_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """For example a message that another instance claimed before it died."""
    monkeypatch.setattr(scheduler, "INTERVAL_SECONDS", 0.05)
    monkeypatch.setattr(scheduler, "START_DELAY_SECONDS", 0)
    gateway, long_ago = Faulty(), SystemClock().now() - HOUR
    room = sample_feature.build(story_url, {"console": gateway}, SystemClock())
    await room.store.write(
        lambda tx: outbox.enqueue_message(tx, "tea call", "lost", str(sample_feature.channel()), long_ago)
    )
    await room.jobs.claim_messages(long_ago, {Priority.HIGH: 1}, "console")
    await room.scheduler.start()
    await wait_for_post(gateway, "Tea! lost")
    await room.close()


async def test_stopping_finishes_the_message_that_is_being_sent(
    running_bot: tuple[sample_feature.TeaRoom, Faulty], caplog: pytest.LogCaptureFixture
) -> None:
    room, gateway = running_bot
    hanging, resume = block_platform(gateway, "console")
    await enqueue(room, "ready")
    await asyncio.wait_for(hanging.wait(), PATIENCE)
    stopping = asyncio.ensure_future(room.scheduler.stop())
    await room.scheduler.find_next_due()  # Gives a shutdown the time to cancel the job.
    assert not stopping.done()
    resume.set()
    await asyncio.wait_for(stopping, PATIENCE)
    assert await room.scheduler.find_next_due() is None
    await enqueue(room, "late")
    await room.scheduler.run_pending()
    assert gateway.posted[-1] == "Tea! ready"
    assert caplog.messages == []


@pytest.mark.logs_errors("apscheduler.executors.default", "job_failed")
async def test_a_failed_job_is_logged_and_stays_scheduled(
    running_bot: tuple[sample_feature.TeaRoom, Faulty], caplog: pytest.LogCaptureFixture
) -> None:
    room, _ = running_bot
    apscheduler, failed = room.scheduler.apscheduler, asyncio.Event()
    assert apscheduler is not None
    apscheduler.add_listener(lambda event: failed.set(), EVENT_JOB_ERROR)
    await room.scheduler.run_pending()
    room.store.close()
    apscheduler.modify_job("purge_expired", next_run_time=SystemClock().now())
    await asyncio.wait_for(failed.wait(), PATIENCE)
    assert "job purge_expired failed and will run again" in caplog.messages
    assert apscheduler.get_job("purge_expired").next_run_time.minute == 17
