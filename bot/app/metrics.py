"""Prometheus metrics. `deploy/alerts.yaml` has example alert rules for them."""

from collections.abc import Callable, Iterable
from datetime import datetime
from typing import Final, override

from prometheus_client import CollectorRegistry, Histogram, Info, Metric, ProcessCollector, generate_latest
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily
from prometheus_client.registry import Collector

from bot import __version__
from bot.engine.dispatcher import Engine
from bot.jobs.outbox_dispatcher import OutboxDispatcher
from bot.ports.clock import Clock
from storage.services import outages
from storage.session import UnitOfWork

RESPONSE_BUCKETS_SECONDS: Final = (0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 3, 10)
"""Slack and Discord expect a response within three seconds."""
DELIVERY_BUCKETS_SECONDS: Final = (0.1, 0.5, 1, 2.5, 5, 15, 60, 300, 900, 3600)


class _SnapshotCollector(Collector):
    """The values that were read for the current scrape. A collector cannot wait for the database itself."""

    metrics: Iterable[Metric] = ()

    @override
    def collect(self) -> Iterable[Metric]:
        return self.metrics


class Metrics:
    """The metrics of one instance. Creating it subscribes to the engine and the outbox dispatcher."""

    def __init__(
        self,
        engine: Engine[UnitOfWork],
        dispatcher: OutboxDispatcher[UnitOfWork],
        clock: Clock,
        count_unreadable_emails: Callable[[], int],
    ) -> None:
        self._store = engine.store
        self._platforms = sorted(dispatcher.platforms)
        self._clock = clock
        self._count_unreadable_emails = count_unreadable_emails
        registry = CollectorRegistry()
        self._registry = registry
        self._snapshot = _SnapshotCollector()
        registry.register(self._snapshot)
        ProcessCollector(registry=registry)
        Info("convenor_build", "The version of Convenor.", registry=registry).info({"version": __version__})
        commands = Histogram(
            "convenor_command_duration_seconds",
            "The time from receiving a command until its reply is ready.",
            ("command", "outcome"),
            buckets=RESPONSE_BUCKETS_SECONDS,
            registry=registry,
        )
        self._http_requests = Histogram(
            "convenor_http_request_duration_seconds",
            "The time from receiving an HTTP request until its response starts.",
            ("method", "route", "status"),
            buckets=RESPONSE_BUCKETS_SECONDS,
            registry=registry,
        )
        deliveries = Histogram(
            "convenor_delivery_delay_seconds",
            "The time from when a new message was first due until the platform accepted it.",
            ("platform",),
            buckets=DELIVERY_BUCKETS_SECONDS,
            registry=registry,
        )
        engine.on_command_handled = lambda path, outcome, seconds: commands.labels(path, outcome).observe(seconds)
        dispatcher.on_message_posted = lambda platform, seconds: deliveries.labels(platform).observe(seconds)

    def observe_http_request(self, method: str, route: str, status: int, seconds: float) -> None:
        """Record an HTTP request. `route` is a template, never the requested path."""
        self._http_requests.labels(method, route, status).observe(seconds)

    async def render(self) -> bytes:
        """Return the metrics in Prometheus' text format.

        Raises:
            UnavailableError: The database is unavailable.
        """
        self._snapshot.metrics = await self._store.read(self._read_gauges)
        return generate_latest(self._registry)

    def _read_gauges(self, tx: UnitOfWork) -> list[Metric]:
        now = self._clock.now()

        def get_age_seconds(due_at: datetime | None) -> float:
            return max((now - (due_at or now)).total_seconds(), 0)

        backlog = outages.get_queue_backlog(tx, now)
        due_times = outages.get_oldest_due_times(tx)
        failing = {outage.address_prefix.partition(":")[0] for outage in outages.list_outages(tx)}
        depth = GaugeMetricFamily("convenor_outbox_messages", "Messages in the outbox.", labels=["state"])
        depth.add_metric(["queued"], backlog.queued_count)
        depth.add_metric(["dead_letter"], backlog.dead_letter_count)
        age = GaugeMetricFamily(
            "convenor_outbox_age_seconds", "How overdue the oldest new message is.", labels=["platform"]
        )
        outage = GaugeMetricFamily(
            "convenor_platform_outage", "Whether the platform is not accepting messages.", labels=["platform"]
        )
        for platform in self._platforms:
            age.add_metric([platform], get_age_seconds(due_times.get(platform)))
            outage.add_metric([platform], platform in failing)
        job_age = GaugeMetricFamily(
            "convenor_job_age_seconds",
            "How overdue the oldest scheduled job is.",
            get_age_seconds(backlog.next_job_at),
        )
        unreadable = CounterMetricFamily(
            "convenor_unreadable_emails",
            "Emails that could not be parsed, and were flagged in the mailbox.",
            self._count_unreadable_emails(),
        )
        return [depth, age, outage, job_age, unreadable]
