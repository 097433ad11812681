"""Platform outages: delivery pauses, and no message becomes a dead letter."""

from __future__ import annotations

from datetime import timedelta

import pytest

from bot.errors import DeliveryOutcome
from bot.jobs.outbox_dispatcher import MAX_ATTEMPTS
from bot.ports import Outage
from storage.engine import outages
from tests.support.flaky_gateway import Arrived, away
from tests.support.harness import START
from tests.support.outbox_harness import Post

DAYS = 2 * 24 * 3600


async def present(post: Post) -> list[Outage]:
    return await post.room.store.read(outages.present)


async def test_it_is_asked_after_longer_and_longer_pauses(post: Post) -> None:
    post.gateway.down = away()
    await post.says("ready")
    delays = []
    for _ in range(10):
        await post.after(0)
        (outage,) = await present(post)
        delays.append((outage.until - outage.tried_at).total_seconds())
        post.clock.move_to(outage.until)
    assert delays == [2, 4, 8, 16, 32, 64, 128, 256, 300, 300]
    assert len(post.gateway.tries) == 1, "it is asked, and nothing is sent in vain"
    assert (await present(post))[0].since == START


@pytest.mark.parametrize("outcome", DeliveryOutcome)
async def test_after_days_everything_is_said_once(post: Post, outcome: DeliveryOutcome) -> None:
    await post.card()
    await post.after(0)
    post.gateway.down = away(outcome)
    await post.card()
    await post.after(600)
    for subject in ("one", "two", "three"):
        await post.card()
        await post.says(subject)
        await post.after(600)
    await post.says("alone", channel="kitchen")
    await post.restarts()
    await post.after(DAYS)
    post.gateway.down = None
    await post.after(600)
    assert await post.parked() == []
    assert await present(post) == []
    assert post.gateway.edits == ["Cups on the shelf: 5"]
    card, *messages = post.gateway.posted
    assert card == "Cups on the shelf: 1"
    assert sorted(messages) == [
        "Tea! alone",
        "While I could not post here:\n\nTea! one\n\nTea! two\n\nTea! three",
    ]


async def test_a_list_that_may_have_arrived_is_looked_for_and_shows_what_came_since(post: Post) -> None:
    post.gateway.down = away()
    await post.says("one")
    await post.says("two")
    await post.after(60)
    post.gateway.down = None
    post.gateway.fails(Arrived())
    await post.after(60)
    assert len(post.gateway.posted) == 1
    assert await post.parked() == []


async def test_a_message_that_alone_fails_holds_up_nobody(post: Post) -> None:
    post.gateway.fails(*[away()] * 50)
    await post.says("odd")
    await post.after(1)
    await post.says("ready", channel="kitchen")
    await post.after(10)
    assert post.gateway.posted == ["Tea! ready"]
    assert await present(post) == []
    await post.after(3600)
    assert await post.parked() == [("odd", "no route")]
    assert post.gateway.tries.count("main") <= MAX_ATTEMPTS + 2


async def test_what_is_new_waits_too(post: Post) -> None:
    post.gateway.down = away()
    await post.says("one")
    await post.after(1000)
    (outage,) = await present(post)
    await post.says("two")
    await post.after(0)
    assert await post.room.scheduler.find_next_due() == outage.until
    assert outage.until - post.clock.now() <= timedelta(minutes=5)
