"""Alerts about persistent failures."""

import asyncio
import logging
from collections.abc import Awaitable, Callable
from datetime import datetime, timedelta

from bot.engine.dispatcher import Engine
from bot.ports.clock import Clock
from bot.ports.queues import OutageStatus
from bot.ports.store import UnavailableError
from storage.engine import idempotency
from storage.services import outages
from storage.services.outages import QueueBacklog
from storage.session import UnitOfWork

log = logging.getLogger(__name__)

MIN_FAILURE_DURATION_FOR_ALERT = timedelta(minutes=10)
"""How long a failure must last before the operator is alerted."""
CHECK_INTERVAL_SECONDS = 60.0
DATABASE_TIMEOUT_SECONDS = 30.0
"""A frozen server keeps its connections open, so that a query neither fails nor returns."""
_DATABASE_RECOVERY = "The database is working again."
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
        self._database_failed_at: datetime | None = None

    async def run(self) -> None:
        """Check for failures once a minute, until cancelled."""
        while True:
            await self.send_alerts()
            await asyncio.sleep(CHECK_INTERVAL_SECONDS)

    async def send_alerts(self) -> None:
        """Send an alert about new failures and recoveries. If sending fails, the next call tries again.

        Failures are lasting outages of the database or a platform, a wrong system clock, refused emails and old dead
        letters.
        """
        now = self._clock.now()
        try:
            backlog, current_outages = await self._probe_database(now)
        except Exception as error:
            log.warning("cannot check the database", exc_info=True, extra={"action": "monitor_failed"})
            reason = str(error) if isinstance(error, UnavailableError) else "For the reason, run: convenor check"
            # Nothing is known about the other failures meanwhile, so their alerts stand.
            alerts = self._active_alerts | self._record_database_failure(now, reason)
            stuck_count = self._stuck_count
        else:
            self._database_failed_at = None
            alerts = self._make_alerts(now, backlog, current_outages)
            stuck_count = backlog.old_dead_letter_count
        lines = [alert for alert in alerts if alert not in self._active_alerts]
        lines += [recovery for alert, recovery in self._active_alerts.items() if alert not in alerts]
        if stuck_count > self._stuck_count:
            lines.append(
                f"Messages that could not be posted: {stuck_count}. Coordinators can view the reasons in /inbox."
            )
        try:
            if lines:
                await self._send("\n".join(("Convenor:", *lines)))
        except OSError as error:
            log.warning("cannot send alert: %s", error, extra={"action": "alert_failed"})
            return
        self._active_alerts = alerts
        self._stuck_count = stuck_count

    async def _probe_database(self, now: datetime) -> tuple[QueueBacklog, list[OutageStatus]]:
        """Read the state of deliveries. Write too, because a full or read-only database can still be read."""

        def read(tx: UnitOfWork) -> tuple[QueueBacklog, list[OutageStatus]]:
            return outages.get_queue_backlog(tx, now - MIN_FAILURE_DURATION_FOR_ALERT), outages.list_outages(tx)

        async with asyncio.timeout(DATABASE_TIMEOUT_SECONDS):
            await self._engine.store.write(lambda tx: idempotency.write_test_row(tx, now))
            return await self._engine.store.read(read)

    def _record_database_failure(self, now: datetime, reason: str) -> dict[str, str]:
        """Note when the failure began, and return its alert and recovery message if they are due."""
        self._database_failed_at = self._database_failed_at or now
        since = self._database_failed_at
        if now - since < MIN_FAILURE_DURATION_FOR_ALERT or _DATABASE_RECOVERY in self._active_alerts.values():
            return {}
        return {f"The database has not worked since {since:%Y-%m-%d %H:%M} UTC. {reason}": _DATABASE_RECOVERY}

    def _make_alerts(self, now: datetime, backlog: QueueBacklog, current_outages: list[OutageStatus]) -> dict[str, str]:
        """Return the alerts about deliveries and the clock, each with its recovery message."""
        alerts = {
            _format_outage_alert(outage): f"{outage.platform_display_name} is accepting messages again."
            for outage in current_outages
            if now - outage.started_at >= MIN_FAILURE_DURATION_FOR_ALERT
        }
        if backlog.has_deferred_emails:
            alerts["The mail server is refusing emails, which are queued. For its reason, run: convenor check"] = (
                "No refused emails are queued any more."
            )
        if self._clock.skew:
            alerts["The system clock is wrong. No scheduled job runs until it is corrected."] = (
                "The system clock is correct again."
            )
        return alerts


def _format_outage_alert(outage: OutageStatus) -> str:
    since = f"{outage.started_at:%Y-%m-%d %H:%M} UTC"
    return (
        f"{outage.platform_display_name} has not accepted messages"
        f" since {since}. Messages are queued until it responds."
    )
