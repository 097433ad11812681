"""Alerts about persistent failures."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Awaitable, Callable
from datetime import datetime, timedelta

from bot.engine.dispatcher import Engine
from bot.ports.clock import Clock
from bot.ports.queues import OutageStatus
from bot.ports.store import UnavailableError
from storage.services import outages
from storage.services.outages import QueueBacklog
from storage.session import UnitOfWork

log = logging.getLogger(__name__)

MIN_FAILURE_DURATION_FOR_ALERT = timedelta(minutes=10)
"""How long a failure must last before the operator is alerted."""
CHECK_INTERVAL_SECONDS = 60.0
SendAlert = Callable[[str], Awaitable[None]]


class Monitor:
    """The sender of alerts. `send` delivers one."""

    def __init__(self, engine: Engine[UnitOfWork], clock: Clock, send: SendAlert) -> None:
        self._engine = engine
        self._clock = clock
        self._send = send
        self._active_alerts: dict[str, str] = {}
        """The recovery message for each alert that has been sent."""
        self._stuck_count = 0

    async def run(self) -> None:
        """Check for failures once a minute, until cancelled."""
        while True:
            await self.send_alerts()
            await asyncio.sleep(CHECK_INTERVAL_SECONDS)

    async def send_alerts(self) -> None:
        """Send an alert about new failures and recoveries. If sending fails, the next call tries again.

        Failures are lasting outages, a wrong system clock, refused emails and old dead letters.
        """
        try:
            before = self._clock.now() - MIN_FAILURE_DURATION_FOR_ALERT
            backlog, current_outages = await self._read_backlog(before)
            alerts = {
                _format_outage_alert(outage): f"{outage.platform_display_name} is accepting messages again."
                for outage in current_outages
                if outage.started_at <= before
            }
            if backlog.has_deferred_emails:
                alerts["The mail server is refusing emails, which are queued. For its reason, run: convenor check"] = (
                    "No refused emails are queued any more."
                )
            if self._clock.skew:
                alerts["The system clock is wrong. No scheduled job runs until it is corrected."] = (
                    "The system clock is correct again."
                )
            lines = [alert for alert in alerts if alert not in self._active_alerts]
            lines += [recovery for alert, recovery in self._active_alerts.items() if alert not in alerts]
            if backlog.old_dead_letter_count > self._stuck_count:
                lines.append(
                    f"Messages that could not be posted: {backlog.old_dead_letter_count}."
                    " Coordinators can view the reasons in /inbox."
                )
            if lines:
                await self._send("\n".join(("Convenor:", *lines)))
            self._active_alerts = alerts
            self._stuck_count = backlog.old_dead_letter_count
        except (UnavailableError, OSError) as error:
            log.warning("cannot send alert: %s", error, extra={"action": "alert_failed"})

    async def _read_backlog(self, before: datetime) -> tuple[QueueBacklog, list[OutageStatus]]:
        def read(tx: UnitOfWork) -> tuple[QueueBacklog, list[OutageStatus]]:
            return outages.get_queue_backlog(tx, before), outages.list_outages(tx)

        return await self._engine.store.read(read)


def _format_outage_alert(outage: OutageStatus) -> str:
    since = f"{outage.started_at:%Y-%m-%d %H:%M} UTC"
    return (
        f"{outage.platform_display_name} has not accepted messages"
        f" since {since}. Messages are queued until it responds."
    )
