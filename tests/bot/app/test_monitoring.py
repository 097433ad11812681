"""Operator alerts."""

from datetime import timedelta

import pytest
import sqlalchemy as sa

from bot.app.bootstrap import build_app
from bot.app.monitoring import Monitor
from bot.system import VirtualClock
from tests.support.chat.flaky_gateway import make_outage_error, make_rejection_error
from tests.support.chat.outbox_harness import OutboxHarness
from tests.support.database.postgres import DatabasePool
from tests.support.harness import START


async def test_persistent_problem_is_alerted_once(outbox: OutboxHarness) -> None:
    alerts: list[str] = []

    async def send(text: str) -> None:
        alerts.append(text)

    monitor = Monitor(outbox.app.engine, outbox.clock, send)
    outbox.gateway.queue_failures(make_rejection_error(permanent=True), channel="kitchen")
    await outbox.enqueue_message("odd", channel="kitchen")
    await outbox.advance(0)
    outbox.gateway.outage = make_outage_error()
    await outbox.enqueue_message("ready")
    for minutes, expected in (
        (5, []),
        (6, ["Console has not accepted messages since", "could not be posted: 1."]),
        (60, []),
    ):
        await outbox.advance(60 * minutes)
        await monitor.send_alerts()
        assert len(alerts) == bool(expected)
        assert all(words in alerts[0] for words in expected)
        alerts.clear()
    outbox.gateway.outage = None
    await outbox.advance(600)
    await monitor.send_alerts()
    assert alerts == ["Convenor:\nConsole is accepting messages again."]


async def test_failed_alert_is_retried(outbox: OutboxHarness) -> None:
    attempts: list[str] = []

    async def send(text: str) -> None:
        attempts.append(text)
        if len(attempts) == 1:
            raise OSError

    monitor = Monitor(outbox.app.engine, outbox.clock, send)
    outbox.gateway.outage = make_outage_error()
    await outbox.enqueue_message("ready")
    await outbox.advance(660)
    for _ in range(3):
        await monitor.send_alerts()
    assert len(attempts) == 2


@pytest.mark.threads
@pytest.mark.logs_errors("store_unavailable")
@pytest.mark.parametrize(
    ("fault", "repair"),
    [("ALLOW_CONNECTIONS false", "ALLOW_CONNECTIONS true"), ("SET default_transaction_read_only = on", "RESET ALL")],
    ids=["unreachable", "read-only"],
)
async def test_lasting_failure_of_the_database_and_its_end_are_alerted(
    databases: DatabasePool, fault: str, repair: str
) -> None:
    url = databases.create_database()
    name = sa.make_url(url).database
    clock = VirtualClock(START)
    app = build_app(url, {}, clock=clock)
    alerts: list[str] = []

    async def send(text: str) -> None:
        alerts.append(f"{clock.now():%H:%M} {text}")

    monitor = Monitor(app.engine, clock, send)
    for change, minutes in ((fault, 9), (repair, 1), (fault, 13), (repair, 2)):
        databases.admin.execute(f'ALTER DATABASE "{name}" {change}')
        databases.admin.execute(
            "SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_activity WHERE datname = %s", [name]
        )
        for _ in range(minutes):
            await monitor.send_alerts()
            clock.advance(timedelta(minutes=1))
    await app.close()

    failure, recovery = alerts
    assert failure.startswith("09:20 Convenor:\nThe database has not worked since 2026-12-01 09:10 UTC. The PostgreSQL")
    assert recovery == "09:23 Convenor:\nThe database is working again."


@pytest.mark.threads
async def test_database_that_does_not_answer_is_alerted_and_ends_no_other_alert(
    outbox: OutboxHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    alerts: list[str] = []

    async def send(text: str) -> None:
        alerts.append(text)

    monitor = Monitor(outbox.app.engine, outbox.clock, send)
    outbox.gateway.outage = make_outage_error()
    await outbox.enqueue_message("ready")
    await outbox.advance(660)
    await monitor.send_alerts()

    monkeypatch.setattr("bot.app.monitoring.DATABASE_TIMEOUT_SECONDS", 0)
    for _ in range(2):
        await monitor.send_alerts()
        outbox.clock.advance(timedelta(minutes=10))

    _, alert = alerts
    assert "The database has not worked" in alert
    assert "Console" not in alert
