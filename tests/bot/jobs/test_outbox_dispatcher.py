"""The outbox dispatcher delivers each message once and in order, however the platform fails."""

from __future__ import annotations

import asyncio
import logging
from datetime import timedelta

import pytest

from bot.addresses import ChannelRef
from bot.errors import DeliveryFailure
from bot.i18n import Text
from bot.jobs import outbox_dispatcher
from bot.jobs.outbox_dispatcher import BATCH_SIZE, MAX_ATTEMPTS, OutboxDispatcher
from bot.ports import Priority, UnavailableError
from storage.engine import dead_letters
from storage.session import UnitOfWork
from tests.support.flaky_gateway import Arrived, Faulty, Vanished, refused
from tests.support.harness import PATIENCE, START
from tests.support.outbox_harness import Post

BROKEN = RuntimeError("the vendor's library stumbled")
SILENT = TimeoutError()


# Retries


@pytest.mark.logs_errors("message_error")
async def test_it_is_tried_again_with_longer_and_longer_pauses(post: Post) -> None:
    post.gateway.fails(refused(), refused(), BROKEN)
    await post.says("ready")
    delays = []
    for _ in range(3):
        before = post.clock.now()
        await post.room.scheduler.run_pending()
        due = await post.room.scheduler.find_next_due()
        assert due is not None
        delays.append((due - before).total_seconds())
        post.clock.move_to(due)
    assert delays == [2, 4, 8]
    await post.after(0)
    assert post.gateway.posted == ["Tea! ready"]
    assert await post.room.scheduler.find_next_due() is None


async def test_after_many_tries_it_is_parked_with_the_reason(post: Post) -> None:
    post.gateway.fails(*[refused()] * 50)
    await post.says("ready")
    await post.after(10_000)
    assert len(post.gateway.tries) == MAX_ATTEMPTS
    assert await post.parked() == [("ready", "no")]
    await post.restarts()
    await post.after(10_000)
    assert len(post.gateway.tries) == MAX_ATTEMPTS


async def test_what_cannot_be_said_any_more_is_parked_at_once(post: Post) -> None:
    post.gateway.fails(refused(permanent=True))
    await post.says("ready")
    await post.says("again")
    await post.after(0)
    assert await post.parked() == [("ready", "no")]
    assert post.gateway.posted == ["Tea! again"]


async def test_a_rate_limit_holds_its_channel_for_as_long_as_it_says_and_no_other(post: Post) -> None:
    post.gateway.fails(refused(retry_after=60))
    for subject in ("one", "two", "three"):
        await post.says(subject)
        await post.says(subject, channel="kitchen")
    await post.after(59)
    assert post.gateway.tries.count("main") == 1
    assert post.gateway.posted == ["Tea! one", "Tea! two", "Tea! three"]
    await post.after(1)
    assert post.gateway.posted[3:] == ["Tea! one", "Tea! two", "Tea! three"]


async def test_what_a_platform_asks_for_counts_from_when_it_does(post: Post) -> None:
    async def advance_clock(channel: ChannelRef) -> None:
        post.gateway.meanwhile = None
        post.clock.move(timedelta(seconds=10))

    post.gateway.meanwhile = advance_clock
    post.gateway.fails(refused(retry_after=5))
    await post.says("ready")
    await post.says("ready too")
    await post.room.scheduler.run_pending()
    assert post.gateway.tries == ["main"]
    assert await post.room.scheduler.find_next_due() == START + timedelta(seconds=15)


async def test_a_limit_on_one_message_holds_no_other(post: Post) -> None:
    post.gateway.fails(refused(retry_after=60, alone=True))
    await post.says("old")
    await post.says("new")
    await post.after(59)
    assert post.gateway.posted == ["Tea! new"]
    await post.after(1)
    assert post.gateway.posted == ["Tea! new", "Tea! old"]


async def test_patience_with_rate_limits_has_no_end(post: Post) -> None:
    post.gateway.fails(*[refused(retry_after=5)] * (MAX_ATTEMPTS * 3))
    await post.says("ready")
    await post.after(5 * MAX_ATTEMPTS * 3)
    assert post.gateway.posted == ["Tea! ready"]


@pytest.mark.parametrize("pause", [0, -3, 0.001])
async def test_a_platform_that_wants_it_at_once_gets_a_breath_all_the_same(post: Post, pause: float) -> None:
    post.gateway.fails(*[refused(retry_after=pause)] * 5)
    await post.says("ready")
    await asyncio.wait_for(post.room.scheduler.run_pending(), PATIENCE)
    assert len(post.gateway.tries) == 1
    await post.after(5)
    assert post.gateway.posted == ["Tea! ready"]


async def test_waiting_for_a_rate_limit_is_no_failure(post: Post) -> None:
    post.gateway.fails(*[refused(retry_after=1)] * (MAX_ATTEMPTS * 2), refused())
    await post.says("first")
    await post.says("second")
    await post.after(MAX_ATTEMPTS * 2)
    post.gateway.fails(refused())
    await post.after(100)
    assert sorted(post.gateway.posted) == ["Tea! first", "Tea! second"]
    assert await post.parked() == []


async def test_a_message_that_fails_does_not_hold_up_its_channel(post: Post) -> None:
    post.gateway.fails(refused())
    await post.says("difficult")
    await post.says("easy")
    await post.after(0)
    assert post.gateway.posted == ["Tea! easy"]
    await post.after(60)
    assert post.gateway.posted == ["Tea! easy", "Tea! difficult"]


async def test_in_a_channel_the_order_of_the_promises_is_kept(post: Post) -> None:
    for number in range(50):
        await post.says(str(number), channel="main" if number % 2 else "kitchen")
    post.gateway.fails(refused(retry_after=3), channel="kitchen")
    await post.after(10)
    sent = [int(text.removeprefix("Tea! ")) for text in post.gateway.posted]
    assert [number for number in sent if number % 2] == list(range(1, 50, 2))
    assert [number for number in sent if not number % 2] == list(range(0, 50, 2))


async def test_a_slow_channel_holds_up_no_other_and_keeps_its_order(
    post: Post, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(outbox_dispatcher, "SLOW_BATCH_SECONDS", 0.01)
    hanging, arrived, resume = asyncio.Event(), asyncio.Event(), asyncio.Event()

    async def meanwhile(channel: ChannelRef) -> None:
        if channel.channel == "quick":
            arrived.set()
        elif not hanging.is_set():
            hanging.set()
            await resume.wait()

    post.gateway.meanwhile = meanwhile
    await post.says("first", channel="slow")
    running = asyncio.ensure_future(post.room.scheduler.run_pending())
    await asyncio.wait_for(hanging.wait(), PATIENCE)
    later = [str(number) for number in range(30)]  # More than one batch.
    for subject in later:
        await post.says(subject, channel="slow")
    await post.says("other", channel="quick")
    await asyncio.wait_for(arrived.wait(), PATIENCE)
    resume.set()
    await asyncio.wait_for(running, PATIENCE)
    assert post.gateway.posted == [f"Tea! {subject}" for subject in ("other", "first", *later)]


async def test_a_channel_whose_task_fails_leaves_no_other_task_behind(post: Post) -> None:
    failed = asyncio.Event()

    async def meanwhile(channel: ChannelRef) -> None:
        if channel.channel == "lost":
            failed.set()
            raise asyncio.CancelledError
        await failed.wait()

    post.gateway.meanwhile = meanwhile
    for channel in ("lost", "slow"):
        await post.says(channel, channel=channel)
    await post.says("later", channel="slow")
    with pytest.raises(asyncio.CancelledError):
        await post.room.scheduler.run_pending()
    assert post.gateway.posted == ["Tea! slow", "Tea! later"]


# Priorities


async def test_urgent_messages_go_before_older_daily_ones(post: Post) -> None:
    for priority in reversed(Priority):
        await post.queues(30, priority)
        post.clock.move(timedelta(seconds=1))
    await post.after(0)
    assert [text.split()[1] for text in post.gateway.posted] == ["HIGH"] * 30 + ["NORMAL"] * 30 + ["LOW"] * 30


async def test_a_card_does_not_wait_for_daily_messages_in_flight(
    post: Post, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(outbox_dispatcher, "SLOW_BATCH_SECONDS", 0.01)
    hanging, arrived = asyncio.Event(), asyncio.Event()

    async def meanwhile(channel: ChannelRef) -> None:
        if channel.is_private:
            hanging.set()
            await arrived.wait()
        else:
            arrived.set()

    post.gateway.meanwhile = meanwhile
    await post.queues(2 * BATCH_SIZE, Priority.LOW)
    running = asyncio.ensure_future(post.room.scheduler.run_pending())
    await asyncio.wait_for(hanging.wait(), PATIENCE)
    await post.card()
    await asyncio.wait_for(running, 10)
    assert post.gateway.posted[0] == "Cups on the shelf: 1"


async def test_nothing_is_rendered_while_the_whole_platform_is_rate_limited(post: Post) -> None:
    post.gateway.down = refused(retry_after=5)
    await post.queues(10 * BATCH_SIZE, Priority.LOW)
    await post.after(4)
    assert len(post.gateway.tries) == BATCH_SIZE
    post.gateway.down = None
    await post.says("urgent")
    await post.after(0)
    assert post.gateway.posted == ["Tea! urgent"], "the pause is only for messages that are no more urgent"
    await post.after(1)
    assert len(post.gateway.posted) == 10 * BATCH_SIZE + 1


async def test_a_message_is_not_rendered_before_its_conversation_can_be_opened(post: Post) -> None:
    class SlowToOpen(Faulty):
        async def open_conversation(self, channel: ChannelRef) -> None:
            if post.clock.now() < START + timedelta(minutes=1):
                raise refused(retry_after=20, alone=True)

    post.gateway = SlowToOpen()
    await post.restarts()
    await post.says("nothing", channel="@ana")  # It is dropped as soon as it is rendered.
    await post.after(59)
    assert await post.room.scheduler.find_next_due() == START + timedelta(minutes=1)
    await post.after(1)
    assert await post.room.scheduler.find_next_due() is None


async def test_a_slow_channel_keeps_its_order_when_leases_run_out(post: Post) -> None:
    async def advance_clock(channel: ChannelRef) -> None:
        post.clock.move(timedelta(seconds=10))

    post.gateway.meanwhile = advance_clock
    for number in range(2 * BATCH_SIZE):
        await post.says(str(number))
    await post.after(0)
    assert post.gateway.posted == [f"Tea! {number}" for number in range(2 * BATCH_SIZE)]


# Unknown delivery outcomes


async def test_what_arrived_although_nobody_knew_is_found_and_not_repeated(post: Post) -> None:
    post.gateway.fails(Arrived())
    await post.says("ready")
    await post.after(60)
    assert post.gateway.posted == ["Tea! ready"]
    assert post.gateway.looked == [START]
    assert await post.parked() == []


async def test_of_what_only_a_part_arrived_the_rest_is_added(post: Post) -> None:
    post.gateway.fails(Arrived())
    post.gateway.incomplete = True
    await post.says("ready")
    await post.after(60)
    assert post.gateway.posted == ["Tea! ready"]
    assert post.gateway.edits == ["Tea! ready"]
    assert await post.parked() == []


async def test_what_got_lost_is_looked_for_and_said_once(post: Post) -> None:
    post.gateway.fails(Vanished(), Vanished())
    await post.says("ready")
    await post.after(60)
    assert post.gateway.posted == ["Tea! ready"]
    # The search starts at the first attempt, because that one may have arrived.
    assert post.gateway.looked == [START, START]


async def test_a_doubt_stays_until_it_is_settled(post: Post) -> None:
    # The message arrives, the retry fails, and only then does searching become possible.
    post.gateway.fails(Arrived())
    post.gateway.searchable = False
    await post.says("ready", kind="tea rumour")
    await post.room.scheduler.run_pending()
    post.gateway.fails(refused())
    await post.after(2)
    assert len(post.gateway.tries) == 2
    post.gateway.searchable = True
    await post.after(60)
    assert post.gateway.posted == ["Tea! ready"]


async def test_a_doubt_outlives_giving_up(post: Post) -> None:
    post.gateway.fails(Arrived(), *[refused()] * (MAX_ATTEMPTS - 1))
    post.gateway.searchable = False
    await post.says("ready", kind="tea rumour")
    await post.after(10_000)
    assert await post.parked() == [("ready", "no")]
    post.gateway.searchable = True
    address = str(ChannelRef("console", "local", "main"))
    assert (
        await post.room.store.write(lambda tx: dead_letters.retry_dead_letters(tx, address, post.clock.now()))
        == 1
    )
    await post.after(0)
    assert post.gateway.posted == ["Tea! ready"]


async def test_where_it_cannot_be_looked_for_the_message_says_that_it_may_be_a_repeat(post: Post) -> None:
    post.gateway.searchable = False
    post.gateway.fails(Vanished())
    await post.says("ready", kind="tea rumour")
    await post.after(60)
    (sent,) = post.gateway.posted
    assert sent.startswith("Tea! ready\nThis may be a repeat")


async def test_where_it_cannot_be_looked_for_and_must_not_be_repeated_it_is_parked(post: Post) -> None:
    post.gateway.searchable = False
    post.gateway.fails(Vanished())
    await post.says("ready", kind="tea secret")
    await post.after(60)
    assert post.gateway.posted == []
    ((subject, reason),) = await post.parked()
    assert (subject, reason) == ("ready", DeliveryFailure.DOUBTFUL)


async def test_a_platform_that_never_answers_is_not_waited_for(post: Post) -> None:
    room = post.room
    room.scheduler._dispatcher = OutboxDispatcher(  # with a shorter timeout
        room.registry,
        room.store,
        room.jobs,
        {"console": post.gateway},
        post.clock,
        send_timeout=timedelta(milliseconds=50),
    )
    post.gateway.fails(SILENT)
    await post.says("ready")
    await post.says("ready too", channel="kitchen")
    await post.after(60)
    assert sorted(post.gateway.posted) == ["Tea! ready", "Tea! ready too"]
    assert len(post.gateway.looked) == 1


async def test_what_was_being_sent_at_a_crash_is_doubtful_and_not_repeated(post: Post) -> None:
    in_flight = asyncio.Event()

    async def meanwhile(channel: ChannelRef) -> None:
        in_flight.set()
        post.gateway.meanwhile = None
        if channel.channel == "main":
            await asyncio.Event().wait()

    post.gateway.meanwhile = meanwhile
    await post.says("ready")
    running = asyncio.ensure_future(post.room.scheduler.run_pending())
    await in_flight.wait()
    running.cancel()
    await asyncio.gather(running, return_exceptions=True)
    post.clock.move(timedelta(hours=1))
    await post.restarts()
    await post.after(0)
    assert post.gateway.posted == ["Tea! ready"]
    assert post.gateway.looked == [START], "however long nobody was there"


@pytest.mark.logs_errors("message_error")
async def test_what_was_posted_but_could_not_be_noted_is_not_repeated(post: Post) -> None:
    """The database fails just after the platform took the message."""

    async def meanwhile(channel: ChannelRef) -> None:
        post.room.store.close()

    post.gateway.meanwhile = meanwhile
    await post.says("ready")
    with pytest.raises(UnavailableError):
        await post.room.scheduler.run_pending()
    post.gateway.meanwhile = None
    await post.restarts()
    await post.after(60)
    assert post.gateway.posted == ["Tea! ready"]


@pytest.mark.logs_errors("message_error")
async def test_when_only_noting_it_failed_it_is_looked_for(post: Post) -> None:
    def fail(tx: UnitOfWork) -> None:
        raise LookupError("the note could not be written")

    original = post.room.jobs.mark_sent

    async def fail_once(*args: object) -> None:
        post.room.jobs.mark_sent = original  # type: ignore[method-assign]
        await post.room.store.write(fail)

    post.room.jobs.mark_sent = fail_once  # type: ignore[method-assign,assignment]
    await post.says("ready")
    await post.after(60)
    assert post.gateway.posted == ["Tea! ready"]
    assert len(post.gateway.looked) == 1


# Messages that cannot be rendered or sent


async def test_what_there_is_no_need_to_say_any_more_is_dropped(post: Post) -> None:
    await post.says("nothing")
    await post.after(60)
    assert post.gateway.tries == []
    assert await post.parked() == []


@pytest.mark.logs_errors("message_error")
async def test_words_that_cannot_be_found_do_not_hold_up_others(
    post: Post, caplog: pytest.LogCaptureFixture
) -> None:
    await post.says("broken", channel="kitchen")
    await post.says("unknown", kind="tea ceremony", channel="garden")
    await post.says("ready")
    with caplog.at_level(logging.ERROR):
        await post.after(0)
    assert post.gateway.posted == ["Tea! ready"]
    assert "the megaphone" in caplog.text
    await post.after(10_000)
    assert [subject for subject, _ in await post.parked()] == ["broken", "unknown"]


async def test_what_is_promised_to_a_platform_that_is_not_connected_waits_in_peace(post: Post) -> None:
    await post.says("ready", platform="telegraph")
    assert await post.room.scheduler.find_next_due() is None
    await asyncio.wait_for(post.room.scheduler.run_pending(), PATIENCE)
    await post.says("ready")
    await post.after(60)
    assert post.gateway.posted == ["Tea! ready"]


# Cards


async def test_many_changes_of_a_card_are_one_edit(post: Post) -> None:
    await post.card()
    await post.after(0)
    assert post.gateway.posted == ["Cups on the shelf: 1"]
    for _ in range(10):
        await post.card()
    await post.after(0)
    assert post.gateway.edits == ["Cups on the shelf: 11"]
    await post.after(60)
    assert (len(post.gateway.posted), len(post.gateway.edits)) == (1, 1)


async def test_many_changes_before_the_card_stands_are_one_post(post: Post) -> None:
    await asyncio.gather(*(post.card() for _ in range(10)))
    await post.after(60)
    assert post.gateway.posted == ["Cups on the shelf: 10"]
    assert post.gateway.edits == []


async def test_a_change_while_the_card_is_on_its_way_is_not_lost(post: Post) -> None:
    async def meanwhile(channel: ChannelRef) -> None:
        post.gateway.meanwhile = None
        await post.card()

    post.gateway.meanwhile = meanwhile
    await post.card()
    await post.after(0)
    assert post.gateway.posted == ["Cups on the shelf: 1"]
    assert post.gateway.edits == ["Cups on the shelf: 2"]
    post.gateway.meanwhile = meanwhile
    await post.card()
    await post.after(0)
    assert post.gateway.edits[-1] == "Cups on the shelf: 4"


async def test_a_card_rests_between_edits(post: Post) -> None:
    post.rest = timedelta(seconds=3)
    await post.restarts()
    await post.card()
    await post.after(0)
    for _ in range(6):
        await post.card()
        await post.after(1)
    assert post.gateway.edits == ["Cups on the shelf: 4", "Cups on the shelf: 7"]
    await post.after(60)
    assert len(post.gateway.edits) == 2


async def test_an_edit_that_fails_is_tried_again_with_what_is_true_then(post: Post) -> None:
    await post.card()
    await post.after(0)
    post.gateway.fails(Vanished(), refused())
    await post.card()
    await post.room.scheduler.run_pending()
    await post.card()
    await post.after(60)
    assert post.gateway.edits == ["Cups on the shelf: 3"]
    assert post.gateway.looked == []  # Edits are idempotent.


async def test_a_card_that_arrived_although_nobody_knew_shows_what_is_true_now(post: Post) -> None:
    post.gateway.fails(Arrived())
    await post.card()
    await post.room.scheduler.run_pending()
    await post.card()
    await post.after(60)
    assert post.gateway.posted == ["Cups on the shelf: 1"]
    assert post.gateway.edits == ["Cups on the shelf: 2"]


async def test_a_post_answers_the_card_of_its_channel(post: Post) -> None:
    await post.says("1", kind="tea toast")
    await post.after(0)
    await post.card()
    await post.says("1", kind="tea toast")
    await post.says("1", kind="tea toast", channel="kitchen")
    await post.after(0)
    messages = post.gateway.messages.values()
    before, card, toast = (message for message in messages if message.channel.channel == "main")
    (elsewhere,) = (message for message in messages if message.channel.channel == "kitchen")
    assert (before.view.answers, toast.view.answers, elsewhere.view.answers) == (None, card.ref, None)
    assert toast.view.push == Text("To all cups")
    assert toast.view.reader.now == START


async def test_a_card_that_was_deleted_is_answered_no_more(post: Post) -> None:
    await post.card()
    await post.after(0)
    post.gateway.fails(refused(permanent=True))
    await post.card()
    await post.says("1", kind="tea toast")
    await post.after(0)
    assert list(post.gateway.messages.values())[-1].view.answers is None


async def test_a_card_stands_after_a_restart(post: Post) -> None:
    await post.card()
    await post.after(0)
    await post.restarts()
    await post.card()
    await post.after(0)
    assert (len(post.gateway.posted), post.gateway.edits) == (1, ["Cups on the shelf: 2"])
