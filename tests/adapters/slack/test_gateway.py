"""Posting and editing in Slack, and what is made of everything that can go wrong there."""

from __future__ import annotations

from collections.abc import AsyncIterator
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from adapters.slack.gateway import SlackGateway
from adapters.slack.rate_limit import RateLimiter
from adapters.slack.workspaces import Installation, Workspaces
from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Breakdown, Button, ButtonRow, Heading, Paragraph, StatusLine, Tone
from bot.errors import DeliveryFailure, DeliveryOutcome, GatewayError
from bot.i18n import RelativeTime, Text, verbatim
from bot.models.interactions import MessageContent, UserLocale
from bot.ports import SearchUnsupportedError
from tests.adapters.slack import contract
from tests.adapters.slack.conftest import free_port
from tests.adapters.slack.fake_server import BOT_TOKEN, TEAM, Fault, Loopback

AT = datetime(2026, 12, 1, 9, 0, tzinfo=UTC)
TEA = ChannelRef("slack", TEAM, "C0TEA")
BOARD = ChannelRef("slack", TEAM, "C0BOARD")
ANA = AccountRef("slack", TEAM, "U0ANA")


def view(text: str = "Tea?", nonce: str = "n1") -> MessageContent:
    blocks = (Heading(Text("A poll")), Paragraph(verbatim(text)), ButtonRow((Button(Text("Yes"), "me"),)))
    return MessageContent(blocks, UserLocale(), nonce)


@pytest.fixture
async def gateway(slack: Loopback) -> AsyncIterator[SlackGateway]:
    """Without pauses: they have tests of their own."""
    slack.people["U0ANA"] = {"id": "U0ANA"}
    workspaces = Workspaces(f"{slack.address}/api", BOT_TOKEN)
    await workspaces.open()
    yield SlackGateway(workspaces, RateLimiter(0.0))
    await workspaces.close()


async def refused(gateway: SlackGateway, channel: ChannelRef = TEA) -> GatewayError:
    with pytest.raises(GatewayError) as caught:
        await gateway.post(channel, view())
    return caught.value


async def test_a_post_can_be_edited_in_place(slack: Loopback, gateway: SlackGateway) -> None:
    ref = await gateway.post(TEA, view())
    (message,) = slack.messages
    assert (ref.channel, ref.message) == (TEA, message.ts)
    assert (message.text, message.words) == ("A poll", "A poll\nTea?")
    await gateway.edit(ref, view("Coffee?"))
    assert (message.words, message.edits) == ("A poll\nCoffee?", 1)
    # Left to itself Slack would read an edit as it reads what people type: @channel, and names.
    for method in ("chat.postMessage", "chat.update"):
        (given,) = slack.called(method)
        assert (given["parse"], given["link_names"]) == ("none", False)


async def test_a_private_message_can_be_edited_too(slack: Loopback, gateway: SlackGateway) -> None:
    ref = await gateway.post(ChannelRef.private(ANA), view())
    (message,) = slack.messages
    assert message.channel == "DU0ANA"
    await gateway.edit(ref, view("Coffee?"))
    assert message.edits == 1


async def test_a_post_can_be_deleted(slack: Loopback, gateway: SlackGateway) -> None:
    ref = await gateway.post(TEA, view())
    await gateway.delete(ref)
    assert not slack.messages
    await gateway.delete(ref)  # Somebody else was faster.


async def test_a_post_in_a_thread_stays_there(slack: Loopback, gateway: SlackGateway) -> None:
    await gateway.post(ChannelRef("slack", TEAM, "C0TEA", "1.5"), view())
    assert slack.messages[0].thread == "1.5"


@pytest.mark.parametrize(
    ("fault", "fate", "permanent", "away"),
    [
        (Fault(error="is_archived"), DeliveryOutcome.NOT_SENT, True, False),
        (Fault(error="channel_not_found"), DeliveryOutcome.NOT_SENT, True, False),
        (Fault(error="token_revoked"), DeliveryOutcome.NOT_SENT, False, True),
        (Fault(error="missing_scope"), DeliveryOutcome.NOT_SENT, True, False),
        (Fault(error="invalid_blocks"), DeliveryOutcome.NOT_SENT, True, False),
        (Fault(error="restricted_action_read_only_channel"), DeliveryOutcome.NOT_SENT, True, False),
        (Fault(error="something_new"), DeliveryOutcome.NOT_SENT, False, False),
        (Fault(error="internal_error"), DeliveryOutcome.UNKNOWN, False, True),
        (Fault(500), DeliveryOutcome.UNKNOWN, False, True),
        (Fault(503, done=True), DeliveryOutcome.UNKNOWN, False, True),
        (Fault(200), DeliveryOutcome.UNKNOWN, False, True),
    ],
)
async def test_what_a_fault_means(
    fault: Fault, fate: DeliveryOutcome, permanent: bool, away: bool, slack: Loopback, gateway: SlackGateway
) -> None:
    slack.faults["chat.postMessage"].append(fault)
    error = await refused(gateway)
    assert (error.fate, error.permanent, error.away) == (fate, permanent, away)
    # It was tried once: what is in doubt is for the dispatcher to look for.
    assert len(slack.called("chat.postMessage")) == 1


async def test_nobody_at_home_means_not_sent() -> None:
    workspaces = Workspaces(f"http://127.0.0.1:{free_port()}/api", None, nowhere)
    assert (await refused(SlackGateway(workspaces, RateLimiter()))).fate is DeliveryOutcome.NOT_SENT
    await workspaces.close()


async def test_where_we_are_not_installed_nothing_is_tried_again() -> None:
    workspaces = Workspaces(f"http://127.0.0.1:{free_port()}/api", None)
    assert (await refused(SlackGateway(workspaces, RateLimiter()))).permanent


async def nowhere(team: str) -> Installation:
    return Installation(team, BOT_TOKEN)


async def test_where_we_are_not_invited_it_says_so(slack: Loopback, gateway: SlackGateway) -> None:
    slack.inside = {"C0BOARD"}
    error = await refused(gateway)
    assert "/invite @Convenor" in str(error)
    assert (error.permanent, error.hindrance) == (True, DeliveryFailure.SHUT_OUT)
    await gateway.post(BOARD, view())


async def test_notifications_have_a_line_of_their_own(slack: Loopback, gateway: SlackGateway) -> None:
    push = Text("{question} Vote by {closes}.", question="Tea & <cake>?", closes=RelativeTime(AT))
    await gateway.post(TEA, replace(view(), reader=UserLocale(now=AT), push=push))
    assert slack.messages[0].text == "Tea &amp; &lt;cake&gt;? Vote by Tue 1 Dec, 09:00 UTC."


async def test_an_answer_stands_in_the_thread_and_in_the_channel(
    slack: Loopback, gateway: SlackGateway
) -> None:
    card = await gateway.post(TEA, view())
    answer = replace(view("Passed.", nonce="n2"), answers=card)
    posted = await gateway.post(TEA, answer)
    first, reply = slack.messages
    assert (reply.thread, reply.in_channel) == (first.ts, True)
    long = replace(answer, blocks=tuple(Paragraph(verbatim("x" * 9000)) for _ in range(2)))
    assert await gateway.edit(posted, long) == posted
    assert len(slack.messages) == 2, "a thread has no threads"


async def test_where_the_card_is_gone_its_answer_stands_alone(slack: Loopback, gateway: SlackGateway) -> None:
    card = await gateway.post(TEA, view())
    slack.faults["chat.postMessage"].append(Fault(error="cannot_reply_to_message"))
    await gateway.post(TEA, replace(view("Passed.", nonce="n2"), answers=card))
    assert [message.thread for message in slack.messages] == ["", ""]


async def test_within_a_thread_an_answer_is_one_more_message(slack: Loopback, gateway: SlackGateway) -> None:
    thread = replace(TEA, thread="1.5")
    card = await gateway.post(thread, view())
    await gateway.post(thread, replace(view("Passed.", nonce="n2"), answers=card))
    assert [(message.thread, message.in_channel) for message in slack.messages] == [("1.5", True)] * 2


# Limits


async def test_a_rate_limit_closes_one_channel_for_as_long_and_no_other(
    slack: Loopback, gateway: SlackGateway
) -> None:
    slack.faults["chat.postMessage"].append(Fault(429, "ratelimited", {"Retry-After": "3000"}))
    assert (await refused(gateway)).retry_after == 3000
    again = await refused(gateway)
    assert again.retry_after is not None
    assert 2000 < again.retry_after <= 3000
    assert len(slack.called("chat.postMessage")) == 1, "Slack was asked though it said when"
    await gateway.post(BOARD, view())


async def test_a_rate_limit_is_spelt_in_two_ways(slack: Loopback, gateway: SlackGateway) -> None:
    slack.faults["chat.postMessage"].append(Fault(200, "rate_limited"))
    assert (await refused(gateway)).retry_after == 30


async def test_a_rate_limit_without_a_body_is_one_too(slack: Loopback, gateway: SlackGateway) -> None:
    slack.faults["chat.update"].append(Fault(429, headers={"Retry-After": "7"}))
    ref = await gateway.post(TEA, view())
    with pytest.raises(GatewayError) as caught:
        await gateway.edit(ref, view())
    assert caught.value.retry_after == 7
    assert caught.value.fate is DeliveryOutcome.NOT_SENT


async def test_one_message_a_second_in_each_channel(slack: Loopback, gateway: SlackGateway) -> None:
    paced = SlackGateway(gateway._workspaces, RateLimiter(3000.0))
    ref = await paced.post(TEA, view())
    early = await refused(paced)
    assert early.retry_after is not None
    assert 2000 < early.retry_after <= 3000
    assert early.fate is DeliveryOutcome.NOT_SENT
    await refused(paced, ChannelRef("slack", TEAM, "C0TEA", "1.5"))  # a thread belongs to its channel
    await paced.post(BOARD, view())
    await paced.edit(ref, view("Coffee?"))


def test_what_is_taken_is_free_again_after_the_pause() -> None:
    pace = RateLimiter(0.0)
    pace.taken("a")
    assert pace.wait("a") == 0
    pace.taken("a", 3000)
    pace.taken("a")
    assert 2000 < pace.wait("a") <= 3000
    assert pace.wait("b") == 0
    for number in range(10_000):
        pace.taken(str(number))
    assert pace.wait("a") > 2000


# Doubt


async def test_nobody_reads_messages_to_look_for_one(slack: Loopback, gateway: SlackGateway) -> None:
    with pytest.raises(SearchUnsupportedError):
        await gateway.find(TEA, "n1", AT)
    with pytest.raises(SearchUnsupportedError):
        await gateway.find(ChannelRef.private(ANA), "n1", AT)


async def test_votes_by_stakeholder_group_are_a_chart_or_lines(
    slack: Loopback, gateway: SlackGateway
) -> None:
    rows = ((Text("Government"), (3, 1, 0)), (Text("Youth of the whole wide world"), (2, 0, 0)))
    votes = Breakdown((Text("yes"), Text("no"), Text("abstained")), rows)
    shown = replace(view(), blocks=(StatusLine(Text("Passed."), Text("5 yes, 1 no."), Tone.DONE), votes))
    await gateway.post(TEA, shown)
    state, chart = slack.messages[-1].blocks
    assert state["text"]["text"] == "✓ *Passed.* 5 yes, 1 no."
    assert [series["name"] for series in chart["chart"]["series"]] == ["yes", "no"], "nobody abstained"
    slack.faults["chat.postMessage"].append(Fault(200, error="invalid_blocks"))
    for _ in range(2):  # After the first refusal there is no second one.
        await gateway.post(TEA, shown)
        assert "Government: 3 yes, 1 no" in slack.messages[-1].words
    assert len(slack.called("chat.postMessage")) == 4


@contract.needed
async def test_user_groups_move_with_the_turns_and_are_notified(
    slack: Loopback, gateway: SlackGateway
) -> None:
    slack.user_groups["S1"] = {"id": "S1", "users": ["U0BEN"]}
    group, given = ChannelRef("slack", TEAM, "&S1"), replace(view(), bearers=(ANA,))
    with pytest.raises(GatewayError) as refused_it:
        await gateway.post(group, given)
    assert refused_it.value.hindrance is DeliveryFailure.SHUT_OUT
    slack.granted.add("usergroups:write")
    turn = await gateway.post(group, given)
    assert slack.user_groups["S1"]["users"] == ["U0ANA"]
    await gateway.edit(turn, view())
    assert slack.user_groups["S1"]["users"] == ["U0ANA"], "Slack does not take an empty one"
    card = await gateway.post(TEA, replace(view(), rings=("S1",)))
    (message,) = slack.messages
    assert "<!subteam^S1>" in message.words
    await gateway.edit(card, view())
    assert "<!subteam^S1>" not in message.words
