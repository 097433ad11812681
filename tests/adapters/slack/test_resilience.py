"""Tests that failures of Slack, the database or the network neither block users nor lose data."""

import asyncio
import sqlite3
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import pytest

from adapters.slack.responses import ACK_TIMEOUT_SECONDS
from tests.adapters.slack.conftest import BotProcess
from tests.adapters.slack.fake_server import FakeSlack, InjectedFault
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.test_end_to_end import list_posts, set_up_channel, wait_for_card
from tests.adapters.slack.users import CHANNEL, SlackUser, add_slack_user, get_button, make_socket_transport


@pytest.fixture
async def users(slack: FakeSlack, bot: BotProcess) -> tuple[SlackUser, SlackUser]:
    """Start the bot and return two users who share a group."""
    await bot.start()
    await bot.wait_until_connected()
    ana, ben = (add_slack_user(slack, make_socket_transport(slack), name) for name in ("ana", "ben"))
    await set_up_channel(ana, ben)
    return ana, ben


@contextmanager
def lock_database(bot: BotProcess) -> Iterator[None]:
    """Hold the database's write lock from another connection."""
    connection = sqlite3.connect(bot.folder / "convenor.db", isolation_level=None, timeout=10)
    connection.execute("BEGIN IMMEDIATE")
    try:
        yield
    finally:
        connection.execute("ROLLBACK")
        connection.close()


@pytest.mark.sqlite
async def test_vote_is_committed_before_it_is_acknowledged(slack: FakeSlack, rig: SlackRig, tmp_path: Path) -> None:
    """Slack shows an error only for unacknowledged requests, so a crash would otherwise lose a vote silently."""
    ana, ben = (add_slack_user(slack, rig.deliver, name) for name in ("ana", "ben"))
    await set_up_channel(ana, ben)
    await ana.run_command('poll open "Tea?"')
    await rig.run_pending()
    (poll_card,) = list_posts(slack, "Tea?")
    for number, user in enumerate((ana, ben), 1):
        await user.send_payload("interactive", user.make_click_payload(poll_card, get_button(poll_card.buttons, "Yes")))
        with closing(sqlite3.connect(tmp_path / "convenor.db")) as database:
            assert database.execute("SELECT count(*) FROM ballot").fetchone() == (number,)


@pytest.mark.slow
async def test_slow_database_does_not_delay_acknowledgement(
    slack: FakeSlack, bot: BotProcess, users: tuple[SlackUser, SlackUser]
) -> None:
    ana, ben = users
    await ana.run_command('poll open "Tea?"')
    poll_card = await wait_for_card(slack, "Tea?")

    assert ACK_TIMEOUT_SECONDS < 3, "Slack times out after three seconds"
    clicks = [user.make_click_payload(poll_card, get_button(poll_card.buttons, "Yes")) for user in users]
    with lock_database(bot):  # An acknowledgement that waited for the database would end in a "busy" reply.
        await asyncio.gather(*(slack.send_envelope("interactive", click) for click in clicks))
    await slack.wait_until(
        lambda: any("You voted Yes." in message.text for message in ben.list_private_messages()), "the vote"
    )


@pytest.mark.slow
async def test_slow_submission_shows_progress_then_the_reply(
    slack: FakeSlack, bot: BotProcess, users: tuple[SlackUser, SlackUser]
) -> None:
    ana, _ = users
    view = await ana.open_modal("poll open")
    with lock_database(bot):
        ack = await ana.submit_for_ack(view, {"question": "Slow?"})
        assert ack["response_action"] == "update"
        assert "Your request is being processed" in str(ack["view"])
        slack.views[view["id"]] |= ack["view"]
    await slack.wait_until(lambda: "poll posted" in str(slack.views[view["id"]]), "the answer in the modal")
    await wait_for_card(slack, "Slow?")


@pytest.mark.slow
async def test_blocked_post_is_reported_and_delivered_later(slack: FakeSlack, bot: BotProcess) -> None:
    slack.bot_channels = set()
    await bot.start()
    await bot.wait_until_connected()
    ana = add_slack_user(slack, make_socket_transport(slack), "ana")
    created = await ana.run_command('group create "Tea"')
    assert (
        "Enter `/invite @Convenor` in that channel, and the message will be posted automatically." in created.block_text
    )
    reply = await ana.run_command('poll open "Tea?"')
    assert reply.block_text.startswith("*Not yet posted:* Tea?")
    assert [element["text"]["text"] for element in reply.buttons] == ["Cancel poll"]
    assert slack.messages == [message for message in slack.messages if message.visible_to]
    slack.bot_channels = {CHANNEL}
    await ana.click_button("Resend messages", await ana.run_command(""))
    await wait_for_card(slack, "Tea?")
    assert len(list_posts(slack, "Tea?")) == 1

    slack.faults["chat.postMessage"].append(InjectedFault(error="is_archived"))
    reply = await ana.run_command('poll open "Coffee?"')
    assert reply.block_text.startswith(f"*Not yet posted:* Coffee?\n<#{CHANNEL}> has been archived. Unarchive it")
    assert "Resend messages" not in [element["text"]["text"] for element in (await ana.run_command("")).buttons]


# Unknown outcomes and rate limits


@pytest.mark.slow
async def test_resent_post_is_marked_as_a_possible_repeat(slack: FakeSlack, users: tuple[SlackUser, SlackUser]) -> None:
    ana, _ = users
    slack.faults["chat.postMessage"].append(InjectedFault(503, takes_effect=True))
    await ana.run_command('poll open "Tea?"')
    await slack.wait_until(lambda: len(list_posts(slack, "Tea?")) == 2, "a second post")
    assert (
        "This may be a duplicate, as delivery of the original message could" in list_posts(slack, "Tea?")[1].block_text
    )


@pytest.mark.slow
async def test_rate_limit_is_respected_without_blocking_others(
    slack: FakeSlack, users: tuple[SlackUser, SlackUser]
) -> None:
    ana, ben = users
    slack.faults["chat.postMessage"].append(InjectedFault(429, "ratelimited", {"Retry-After": "2"}))
    start = time.perf_counter()
    await ana.run_command('poll open "Tea?"')
    assert (await ben.run_command("inbox")).text
    assert list_posts(slack, "Tea?") == [] or time.perf_counter() - start >= 2
    await wait_for_card(slack, "Tea?")
    assert time.perf_counter() - start >= 2


# Connection and shutdown


@pytest.mark.slow
async def test_socket_reconnects_after_disconnect_and_abort(
    slack: FakeSlack, bot: BotProcess, users: tuple[SlackUser, SlackUser]
) -> None:
    ana, _ = users
    connections = slack.connection_count
    await slack.sockets[-1].send_json({"type": "disconnect", "reason": "refresh_requested", "debug_info": {}})
    await slack.wait_until(lambda: slack.connection_count > connections, "a new connection")
    assert (await ana.run_command("inbox")).text
    connections = slack.connection_count
    transport = slack.sockets[-1]._req.transport  # type: ignore[union-attr]
    assert transport is not None
    transport.abort()
    await slack.wait_until(lambda: slack.connection_count > connections, "a connection after a cut")
    assert (await ana.run_command("inbox")).text


@pytest.mark.slow
async def test_running_requests_finish_at_shutdown(
    slack: FakeSlack, bot: BotProcess, users: tuple[SlackUser, SlackUser]
) -> None:
    ana, _ = users
    with lock_database(bot):
        await ana.send_payload("slash_commands", ana.make_command_payload('poll open "Last?"'))
        assert bot.process is not None
        bot.process.terminate()
    assert await bot.wait_for_exit() == 128 + 15
    assert any(
        message.text.startswith(("Binding poll posted", "Not yet posted: Last?"))
        for message in ana.list_private_messages()
    )
    await bot.start()
    await wait_for_card(slack, "Last?")
