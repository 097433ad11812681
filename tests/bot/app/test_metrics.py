"""Prometheus metrics, and the example alert rules that use them."""

import re

import httpx
import pytest
from fastapi import APIRouter
from prometheus_client.parser import text_string_to_metric_families

from bot import __version__
from bot.app.bootstrap import App
from bot.app.http import create_http_app
from bot.app.metrics import Metrics
from tests.support.chat.flaky_gateway import make_outage_error
from tests.support.chat.outbox_harness import OutboxHarness
from tests.support.harness import World
from tests.support.processes.program import ROOT


@pytest.fixture
def metrics(outbox: OutboxHarness) -> Metrics:
    return Metrics(outbox.app.engine, outbox.app.dispatcher, outbox.clock, lambda: 2)


async def read_samples(metrics: Metrics) -> dict[tuple[str, ...], float]:
    """Return each value by its metric's name, followed by the values of its labels in alphabetical order."""
    return {
        (sample.name, *(value for _, value in sorted(sample.labels.items()))): sample.value
        for family in text_string_to_metric_families((await metrics.render()).decode())
        for sample in family.samples
    }


async def test_outbox_age_and_delivery_delay_include_an_outage(outbox: OutboxHarness, metrics: Metrics) -> None:
    outbox.gateway.outage = make_outage_error()
    await outbox.enqueue_message("ready")
    await outbox.advance(60)
    samples = await read_samples(metrics)
    assert samples["convenor_outbox_messages", "queued"] == 1
    assert samples["convenor_outbox_messages", "dead_letter"] == 0
    assert samples["convenor_outbox_age_seconds", "console"] == 60
    assert samples["convenor_platform_outage", "console"] == 1
    assert samples["convenor_job_age_seconds",] == 0
    assert samples["convenor_unreadable_emails_total",] == 2
    assert samples["convenor_build_info", __version__] == 1

    outbox.gateway.outage = None
    await outbox.advance(60)
    samples = await read_samples(metrics)
    assert samples["convenor_outbox_age_seconds", "console"] == 0
    assert samples["convenor_delivery_delay_seconds_count", "console"] == 1
    assert 60 <= samples["convenor_delivery_delay_seconds_sum", "console"] <= 120


@pytest.mark.parametrize(
    ("method", "path", "labels"),
    [
        ("GET", "/in/personal", ("GET", "/in/{token}", "200")),
        ("GET", "/in/broken", ("GET", "/in/{token}", "500")),
        ("BREW", "/personal", ("other", "other", "404")),
    ],
)
async def test_http_labels_never_come_from_the_client(
    metrics: Metrics, method: str, path: str, labels: tuple[str, ...]
) -> None:
    router = APIRouter()

    @router.get("/in/{token}")
    async def sign_in(token: str) -> None:
        assert token != "broken"

    app = create_http_app([router], observe_request=metrics.observe_http_request)
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app, raise_app_exceptions=False)) as client:
        await client.request(method, f"http://localhost{path}")
    assert (await read_samples(metrics))["convenor_http_request_duration_seconds_count", *labels] == 1


async def test_every_metric_in_the_alert_rules_and_the_reference_is_exported(world: World) -> None:
    assert isinstance(world.app, App)
    metrics = Metrics(world.app.engine, world.app.dispatcher, world.simulation.clock, lambda: 0)
    await world.get_actor("ana").send("/group create Tea")
    metrics.observe_http_request("GET", "/healthz", 200, 0.1)
    samples = await read_samples(metrics)
    assert samples["convenor_command_duration_seconds_count", "group create", "ok"] == 1
    exported = {name for name, *_ in samples}
    rules, reference = (
        set(re.findall(r"\bconvenor_\w+", (ROOT / name).read_text("utf-8")))
        for name in ("deploy/alerts.yaml", "docs/reference/configuration.md")
    )
    assert rules
    assert rules <= exported
    assert reference == {
        re.sub("_(bucket|count|sum|created)$", "", name) for name in exported if name.startswith("convenor_")
    }
