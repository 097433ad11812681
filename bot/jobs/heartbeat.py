"""Does what is due, and sleeps until the next time.

APScheduler only wakes us: when the next thing is due, and every 30 seconds. What is due is in the database,
so a crash or a second instance loses nothing.
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable, Coroutine
from datetime import datetime, timedelta
from importlib import import_module
from typing import TYPE_CHECKING, Any, Generic

from bot.engine import Engine
from bot.frozen import frozen
from bot.jobs.courier import Courier
from bot.jobs.timers import run_timer
from bot.ports import Clock, Jobs, T, Timer
from bot.system import SystemClock

if TYPE_CHECKING:
    from apscheduler.schedulers.asyncio import AsyncIOScheduler

log = logging.getLogger(__name__)

SWEEP = timedelta(seconds=30)
CLAIM = 50
RETRY = timedelta(minutes=1)
LONGEST_RETRY = timedelta(minutes=15)
"""After an error of ours, a timer is tried again. The pause doubles each time."""
HANGING = 0.25
"""Seconds. Then timers and other channels go on, even if a channel is slow or a platform does not answer."""
FIRST_BEAT = 0.5
"""Seconds after the start. Those who already wait for an answer come first: the scheduler takes long to load."""
_WAKE = "wake"
Work = Callable[[], Coroutine[Any, Any, None]]


@frozen
class _Delivery:
    platform: str
    slow_at: float
    """By the clock of the loop."""


class Heartbeat(Generic[T]):
    def __init__(self, engine: Engine[T], courier: Courier[T], jobs: Jobs, clock: Clock) -> None:
        self._engine = engine
        self._courier = courier
        self._jobs = jobs
        self._clock = clock
        self._beating = asyncio.Lock()
        self._again = False
        self._leapt = False
        self._stopped = False
        self._scheduler: AsyncIOScheduler | None = None
        self._tasks: set[asyncio.Task[None]] = set()

    async def tick(self) -> None:
        """Does all that is due: timers in order, and messages. When it returns, nothing is due any more."""
        async with self._beating:
            loop = asyncio.get_running_loop()
            sending: dict[asyncio.Task[int], _Delivery] = {}
            self._again = True
            try:
                while self._again or sending:
                    if self._again:
                        self._again = False
                        # Timers and messages take turns.
                        self._again = bool(await self._run_due_timers()) or self._again
                        served = {each.platform for each in sending.values() if each.slow_at > loop.time()}
                        for platform in self._courier.platforms - served:
                            task = loop.create_task(self._courier.deliver(platform))
                            sending[task] = _Delivery(platform, loop.time() + HANGING)
                    if sending:
                        await self._wait_for_one(sending)
                    self._again = self._again and not self._stopped  # The rest waits for the next start.
            except asyncio.CancelledError:
                for task in sending:
                    task.cancel()
                raise
            finally:
                if sending:  # Nothing that is on its way is left behind.
                    await asyncio.wait(sending)
        await self._set_alarm()

    async def _wait_for_one(self, sending: dict[asyncio.Task[int], _Delivery]) -> None:
        """Waits until a delivery is done, or takes long. Then timers run, and the next one starts beside it."""
        done, _ = await asyncio.wait(sending, timeout=HANGING, return_when=asyncio.FIRST_COMPLETED)
        self._again = self._again or not done
        for task in done:
            del sending[task]
            self._again = bool(task.result()) or self._again

    async def _run_due_timers(self) -> int:
        if leap := self._clock.leap:
            if not self._leapt:
                log.error(
                    "the system's clock leapt by %s: no timer runs", leap, extra={"action": "clock_leapt"}
                )
            self._leapt = True
            return 0
        self._leapt = False
        timers = await self._jobs.due_timers(self._clock.now(), CLAIM)
        # The store keeps this order. Quick ones share a commit.
        await asyncio.gather(*(self._run(timer) for timer in sorted(timers, key=self._order)))
        return len(timers)

    async def _run(self, timer: Timer) -> None:
        try:
            await run_timer(self._engine, timer)
        except Exception:
            log.exception("timer %s failed", timer.kind, extra={"action": "timer_failed"})
            now = self._clock.now()
            pause = min(max(now - timer.due_at, RETRY), LONGEST_RETRY)
            await self._jobs.postpone_timer(timer.id, now + pause)

    def _order(self, timer: Timer) -> tuple[datetime, bool]:
        """By time. Commands with `last` come after the others."""
        handler = self._engine.registry.commands.get(timer.kind)
        return timer.due_at, handler is not None and handler.command.last

    async def next_due(self) -> datetime | None:
        return await self._jobs.next_due(self._courier.platforms)

    # Beating by itself

    async def start(self) -> None:
        """Does all that is due, and then goes on by itself. Returns at once."""
        asyncio.get_running_loop().call_later(FIRST_BEAT, self._begin, self._schedule)

    async def _schedule(self) -> None:
        await asyncio.to_thread(import_module, "apscheduler.schedulers.asyncio")
        from apscheduler.schedulers.asyncio import AsyncIOScheduler

        if self._stopped:
            return
        scheduler: Any = AsyncIOScheduler(timezone="UTC")
        scheduler.add_job(
            self._scheduled, "interval", (self._sweep,), seconds=SWEEP.total_seconds(), misfire_grace_time=None,
            coalesce=True,
        )  # fmt: skip
        scheduler.start()
        self._scheduler = scheduler
        self.nudge()

    def nudge(self) -> None:
        """There is a new timer or message: looks now."""
        self._begin(self._beat)

    async def stop(self) -> None:
        """Finishes what was begun, and stops, even if more is due."""
        self._stopped = True
        if self._scheduler is not None:
            self._scheduler.shutdown(wait=False)
            self._scheduler = None
        while self._tasks:
            await asyncio.gather(*self._tasks, return_exceptions=True)

    def _begin(self, work: Work) -> None:
        if self._stopped:
            return
        task = asyncio.get_running_loop().create_task(work())
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _scheduled(self, work: Work) -> None:
        """Called by the scheduler. The work is a task of ours: the scheduler would cancel its own in the middle of a
        post."""
        self._begin(work)

    async def _beat(self) -> None:
        if self._beating.locked():
            # The one that runs will look once more.
            self._again = True
            return
        try:
            await self.tick()
        except Exception:
            log.exception(
                "heartbeat failed; the next sweep tries again", extra={"action": "heartbeat_failed"}
            )

    async def _sweep(self) -> None:
        await self._beat()
        try:
            await self._jobs.sweep(self._clock.now())
        except Exception:
            log.exception("sweep failed", extra={"action": "sweep_failed"})

    async def _set_alarm(self) -> None:
        due = None if self._scheduler is None else await self.next_due()
        scheduler = self._scheduler  # It may have been stopped meanwhile.
        if scheduler is None or due is None:
            return
        # The scheduler uses the system's clock. Ours can be ahead of it.
        pause = max(due - self._clock.now(), timedelta(0))
        scheduler.add_job(
            self._scheduled, "date", (self._beat,), run_date=SystemClock().now() + pause, id=_WAKE,
            replace_existing=True, misfire_grace_time=None,
        )  # fmt: skip
