"""Prometheus metrics, and alerts about persistent failures."""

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
"""How long a failure must last before the operator is alerted."""
LOOK = 60.0
Send = Callable[[str], Awaitable[None]]


class Monitor:
    """The source of alerts and metrics.

    Args:
        engine: The engine whose store and counters are read.
        clock: The time source.
        platforms: The names of the platforms that this process serves.
        send: Delivers an alert. None disables alerts.
        count_unreadable_emails: Returns how many inbound emails could not be parsed.
    """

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
        """The recovery message for each alert that has been sent."""
        self._stuck = 0

    # Alerts

    async def run(self) -> None:
        """Check for failures once a minute, until cancelled."""
        while True:
            await self.look()
            await asyncio.sleep(LOOK)

    async def look(self) -> None:
        """Send an alert about new failures and recoveries. If sending fails, the next call tries again."""
        if self._send is None:
            return
        try:
            before = self._clock.now() - STAYS
            backlog, current_outages = await self._read_backlog(before)
            alerts = {
                _silent(outage): f"{outage.platform} takes messages again."
                for outage in current_outages
                if outage.since <= before
            }
            if self._clock.leap:
                alerts["The system's clock is wrong. No timer runs until it is right."] = (
                    "The clock is right again."
                )
            lines = [alert for alert in alerts if alert not in self._wrong]
            lines += [recovery for alert, recovery in self._wrong.items() if alert not in alerts]
            if backlog.stuck > self._stuck:
                lines.append(
                    f"Messages that could not be posted: {backlog.stuck}. Coordinators see why in /inbox."
                )
            if lines:
                await self._send("\n".join(("Convenor:", *lines)))
            self._wrong, self._stuck = alerts, backlog.stuck
        except (UnavailableError, OSError) as error:
            log.warning("no alert: %s", error, extra={"action": "alert_failed"})

    async def _read_backlog(self, before: datetime) -> tuple[Backlog, list[Outage]]:
        def read(tx: UnitOfWork) -> tuple[Backlog, list[Outage]]:
            return outages.backlog(tx, before), outages.present(tx)

        return await self._engine.store.read(read)

    # Metrics

    async def metrics(self, arrived: HttpRequest) -> HttpResponse:
        """Respond with the metrics in Prometheus' text format, or with status 503 if the database is unavailable."""
        import prometheus_client

        library: Any = prometheus_client  # The library is only partly typed.
        try:
            backlog, current_outages = await self._read_backlog(self._clock.now())
        except UnavailableError as error:
            return HttpResponse(503, str(error).encode())
        library.disable_created_metrics()
        registry = library.CollectorRegistry()
        library.ProcessCollector(registry=registry)
        description = "Commands that people used, and what became of them."
        commands = library.Counter("convenor_commands", description, ("command", "became"), registry=registry)
        for (path, outcome), count in sorted(self._engine.answered.items()):
            commands.labels(path, outcome).inc(count)
        description = "E-mails that could not be read. They have a flag in the mailbox."
        library.Counter("convenor_mails_set_aside", description, registry=registry).inc(self._set_aside())
        description = "Messages that were not posted yet."
        messages = library.Gauge("convenor_messages", description, ("state",), registry=registry)
        messages.labels("waiting").set(backlog.waiting)
        messages.labels("parked").set(backlog.parked)
        delay = self._clock.now() - backlog.timer if backlog.timer else timedelta(0)
        oldest = library.Gauge(
            "convenor_oldest_timer_seconds", "How late the oldest timer is.", registry=registry
        )
        oldest.set(max(delay.total_seconds(), 0))
        description = "Whether the platform takes no messages now."
        closed = library.Gauge("convenor_platform_closed", description, ("platform",), registry=registry)
        for name in sorted(self._platforms):
            closed.labels(name).set(any(outage.place.startswith(f"{name}:") for outage in current_outages))
        return HttpResponse(200, library.generate_latest(registry), library.CONTENT_TYPE_LATEST)


def _silent(outage: Outage) -> str:
    since = f"{outage.since:%Y-%m-%d %H:%M} UTC"
    return f"{outage.platform} takes no messages since {since}. They wait, and are posted when it answers."
