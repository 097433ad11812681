"""Operator alerts and Prometheus metrics."""

from __future__ import annotations

from datetime import timedelta

from bot.app.monitoring import Monitor
from bot.engine.platform import HttpRequest
from tests.support.flaky_gateway import away, refused
from tests.support.outbox_harness import Post


async def test_who_runs_us_is_told_of_what_stays_broken_once(post: Post) -> None:
    alerts: list[str] = []

    async def send(text: str) -> None:
        alerts.append(text)

    monitor = Monitor(post.room.engine, post.clock, frozenset({"console"}), send)
    post.gateway.fails(refused(permanent=True), channel="kitchen")
    await post.says("odd", channel="kitchen")
    await post.after(0)
    post.gateway.down = away()
    await post.says("ready")
    for minutes, expected in (
        (5, []),
        (6, ["Console takes no messages since", "could not be posted: 1."]),
        (60, []),
    ):
        await post.after(60 * minutes)
        await monitor.look()
        assert len(alerts) == bool(expected)
        assert all(words in alerts[0] for words in expected)
        alerts.clear()
    post.gateway.down = None
    await post.after(600)
    await monitor.look()
    assert alerts == ["Convenor:\nConsole takes messages again."]


async def test_what_cannot_be_told_is_told_next_time(post: Post) -> None:
    attempts: list[str] = []

    async def send(text: str) -> None:
        attempts.append(text)
        if len(attempts) == 1:
            raise OSError

    monitor = Monitor(post.room.engine, post.clock, frozenset({"console"}), send)
    post.gateway.down = away()
    await post.says("ready")
    await post.after(660)
    for _ in range(3):
        await monitor.look()
    assert len(attempts) == 2


async def test_numbers_for_prometheus(post: Post) -> None:
    monitor = Monitor(post.room.engine, post.clock, frozenset({"console"}), None, set_aside=lambda: 2)
    post.gateway.down = away()
    await post.says("ready")
    await post.after(0)
    post.clock.move(timedelta(minutes=1))
    metrics = (await monitor.metrics(HttpRequest("GET", "/metrics", {}, {}, b""))).body.decode()
    assert 'convenor_messages{state="waiting"} 1.0' in metrics
    assert 'convenor_messages{state="parked"} 0.0' in metrics
    assert 'convenor_platform_closed{platform="console"} 1.0' in metrics
    assert "convenor_oldest_timer_seconds 0.0" in metrics
    assert "convenor_mails_set_aside_total 2.0" in metrics
    assert "process_resident_memory_bytes" in metrics
