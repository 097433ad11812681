"""Numbers for Prometheus, and alerts when something stays broken."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Awaitable, Callable
from datetime import datetime, timedelta
from typing import Any

from bot.engine.dispatcher import Engine
from bot.engine.platform import HttpRequest, HttpResponse
from bot.ports import Clock, Outage, UnavailableError
from storage.engine import outages
from storage.engine.outages import Backlog
from storage.session import UnitOfWork

log = logging.getLogger(__name__)

STAYS = timedelta(minutes=10)
"""We tell the operator when something is broken for so long."""
LOOK = 60.0
"""Seconds between two looks."""
Send = Callable[[str], Awaitable[None]]


class Monitor:
    """`send` sends an alert. None: no alerts. `set_aside` says how many e-mails could not be read."""

    def __init__(
        self,
        engine: Engine[UnitOfWork],
        clock: Clock,
        platforms: frozenset[str],
        send: Send | None,
        set_aside: Callable[[], int] = lambda: 0,
    ) -> None:
        self._set_aside = set_aside
        self._engine = engine
        self._clock = clock
        self._platforms = platforms
        self._send = send
        self._wrong: dict[str, str] = {}
        """The alerts that were sent, and what to say when it is well again."""
        self._stuck = 0

    # Alerts

    async def run(self) -> None:
        """Until it is cancelled."""
        while True:
            await self.look()
            await asyncio.sleep(LOOK)

    async def look(self) -> None:
        """Sends alerts. If that fails, the next look tries again."""
        if self._send is None:
            return
        try:
            before = self._clock.now() - STAYS
            backlog, away = await self._read_backlog(before)
            wrong = {
                _silent(each): f"{each.platform} takes messages again."
                for each in away
                if each.since <= before
            }
            if self._clock.leap:
                wrong["The system's clock is wrong. No timer runs until it is right."] = (
                    "The clock is right again."
                )
            lines = [trouble for trouble in wrong if trouble not in self._wrong]
            lines += [well for trouble, well in self._wrong.items() if trouble not in wrong]
            if backlog.stuck > self._stuck:
                lines.append(
                    f"Messages that could not be posted: {backlog.stuck}. Coordinators see why in /inbox."
                )
            if lines:
                await self._send("\n".join(("Convenor:", *lines)))
            self._wrong, self._stuck = wrong, backlog.stuck
        except (UnavailableError, OSError) as trouble:
            log.warning("no alert: %s", trouble, extra={"action": "alert_failed"})

    async def _read_backlog(self, before: datetime) -> tuple[Backlog, list[Outage]]:
        def look(tx: UnitOfWork) -> tuple[Backlog, list[Outage]]:
            return outages.backlog(tx, before), outages.present(tx)

        return await self._engine.store.read(look)

    # Numbers

    async def metrics(self, arrived: HttpRequest) -> HttpResponse:
        """For Prometheus, in its text format."""
        import prometheus_client

        library: Any = prometheus_client  # Not all of it has types.
        try:
            backlog, away = await self._read_backlog(self._clock.now())
        except UnavailableError as trouble:
            return HttpResponse(503, str(trouble).encode())
        library.disable_created_metrics()
        registry = library.CollectorRegistry()
        library.ProcessCollector(registry=registry)
        about = "Commands that people used, and what became of them."
        commands = library.Counter("convenor_commands", about, ("command", "became"), registry=registry)
        for (path, became), count in sorted(self._engine.answered.items()):
            commands.labels(path, became).inc(count)
        about = "E-mails that could not be read. They have a flag in the mailbox."
        library.Counter("convenor_mails_set_aside", about, registry=registry).inc(self._set_aside())
        about = "Messages that were not posted yet."
        messages = library.Gauge("convenor_messages", about, ("state",), registry=registry)
        messages.labels("waiting").set(backlog.waiting)
        messages.labels("parked").set(backlog.parked)
        late = self._clock.now() - backlog.timer if backlog.timer else timedelta(0)
        oldest = library.Gauge(
            "convenor_oldest_timer_seconds", "How late the oldest timer is.", registry=registry
        )
        oldest.set(max(late.total_seconds(), 0))
        about = "Whether the platform takes no messages now."
        closed = library.Gauge("convenor_platform_closed", about, ("platform",), registry=registry)
        for name in sorted(self._platforms):
            closed.labels(name).set(any(each.place.startswith(f"{name}:") for each in away))
        return HttpResponse(200, library.generate_latest(registry), library.CONTENT_TYPE_LATEST)


def _silent(outage: Outage) -> str:
    since = f"{outage.since:%Y-%m-%d %H:%M} UTC"
    return f"{outage.platform} takes no messages since {since}. They wait, and are posted when it answers."
