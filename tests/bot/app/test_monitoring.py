"""Operator alerts."""

from __future__ import annotations

from bot.app.monitoring import Monitor
from tests.support.chat.flaky_gateway import make_outage_error, make_rejection_error
from tests.support.chat.outbox_harness import OutboxHarness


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
