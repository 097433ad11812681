"""Platform outages: delivery pauses, and no message becomes a dead letter."""

from datetime import timedelta

import pytest

from bot.errors import DeliveryOutcome
from bot.jobs.outbox_dispatcher import MAX_SEND_ATTEMPTS
from bot.ports.queues import OutageStatus
from storage.services import outages
from tests.support.chat.flaky_gateway import ResponseLostError, make_outage_error
from tests.support.chat.outbox_harness import OutboxHarness
from tests.support.harness import START

TWO_DAYS_SECONDS = 2 * 24 * 3600


async def list_outages(outbox: OutboxHarness) -> list[OutageStatus]:
    return await outbox.app.store.read(outages.list_outages)


async def test_platform_is_probed_with_exponential_backoff(outbox: OutboxHarness) -> None:
    outbox.gateway.outage = make_outage_error()
    await outbox.enqueue_message("ready")
    delays = []
    for _ in range(10):
        await outbox.advance(0)
        (outage,) = await list_outages(outbox)
        delays.append((outage.retry_at - outage.last_attempt_at).total_seconds())
        outbox.clock.advance_to(outage.retry_at)
    assert delays == [2, 4, 8, 16, 32, 64, 128, 256, 300, 300]
    assert len(outbox.gateway.attempts) == 1, "it is asked, and nothing is sent in vain"
    assert (await list_outages(outbox))[0].started_at == START


@pytest.mark.slow
@pytest.mark.parametrize("outcome", DeliveryOutcome)
async def test_every_message_is_delivered_once_after_a_long_outage(
    outbox: OutboxHarness, outcome: DeliveryOutcome
) -> None:
    await outbox.update_card()
    await outbox.advance(0)
    outbox.gateway.outage = make_outage_error(outcome)
    await outbox.update_card()
    await outbox.advance(600)
    for subject in ("one", "two", "three"):
        await outbox.update_card()
        await outbox.enqueue_message(subject)
        await outbox.advance(600)
    await outbox.enqueue_message("alone", channel="kitchen")
    await outbox.restart()
    await outbox.advance(TWO_DAYS_SECONDS)
    outbox.gateway.outage = None
    await outbox.advance(600)
    assert await outbox.list_dead_letters() == []
    assert await list_outages(outbox) == []
    assert outbox.gateway.edits == ["Cups on the shelf: 5"]
    card, *messages = outbox.gateway.posted
    assert card == "Cups on the shelf: 1"
    assert sorted(messages) == [
        "Tea! alone",
        "These messages could not be posted here earlier:\n\nTea! one\n\nTea! two\n\nTea! three",
    ]


async def test_backlog_summary_with_unknown_outcome_is_not_duplicated(outbox: OutboxHarness) -> None:
    outbox.gateway.outage = make_outage_error()
    await outbox.enqueue_message("one")
    await outbox.enqueue_message("two")
    await outbox.advance(60)
    outbox.gateway.outage = None
    outbox.gateway.queue_failures(ResponseLostError())
    await outbox.advance(60)
    assert len(outbox.gateway.posted) == 1
    assert await outbox.list_dead_letters() == []


async def test_single_failing_message_does_not_cause_a_lasting_outage(outbox: OutboxHarness) -> None:
    outbox.gateway.queue_failures(*[make_outage_error()] * 50)
    await outbox.enqueue_message("odd")
    await outbox.advance(1)
    await outbox.enqueue_message("ready", channel="kitchen")
    await outbox.advance(10)
    assert outbox.gateway.posted == ["Tea! ready"]
    assert await list_outages(outbox) == []
    await outbox.advance(3600)
    assert await outbox.list_dead_letters() == [("odd", "no route")]
    assert outbox.gateway.attempts.count("main") <= MAX_SEND_ATTEMPTS + 2


async def test_new_message_waits_for_the_end_of_the_outage(outbox: OutboxHarness) -> None:
    outbox.gateway.outage = make_outage_error()
    await outbox.enqueue_message("one")
    await outbox.advance(1000)
    (outage,) = await list_outages(outbox)
    await outbox.enqueue_message("two")
    await outbox.advance(0)
    assert await outbox.app.scheduler.find_next_due_time() == outage.retry_at
    assert outage.retry_at - outbox.clock.now() <= timedelta(minutes=5)
