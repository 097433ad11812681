"""Tests for long posts that continue in a thread, paginated replies and posts in threads."""

from collections.abc import AsyncIterator
from dataclasses import replace
from datetime import timedelta

import pytest

from adapters.slack.gateway import SlackGateway
from adapters.slack.page_ids import PageIds
from adapters.slack.pagination import get_reply_page_with_buttons
from adapters.slack.rate_limit import RateLimiter
from adapters.slack.rendering import get_block_text, render_message
from adapters.slack.workspaces import WorkspaceRegistry
from bot.addresses import ChannelRef
from bot.blocks import Block, Button, ButtonRow, FieldList, Heading, Paragraph
from bot.contracts.interactions import MessageContent, UserLocale
from bot.errors import DeliveryOutcome, GatewayError
from bot.i18n import Text, verbatim_text
from bot.system import VirtualClock
from tests.adapters.slack import limit_checks
from tests.adapters.slack.fake_server import BOT_TOKEN, FakeSlack, InjectedFault
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.test_gateway import ANA, TEA
from tests.adapters.slack.users import add_slack_user

LONG = tuple(Paragraph(verbatim_text(letter * 9000)) for letter in "xyz")
VOTE = ButtonRow((Button(Text("Vote"), "inbox"),))
FOLLOWS = "Continued in the next message."
TRUNCATED = "This message has been shortened to fit Slack’s length limit."
ALL_TEXT = "".join(letter * 9000 for letter in "xyz")


def make_content(*blocks: Block, nonce: str = "n1", in_doubt: bool = False) -> MessageContent:
    return MessageContent(
        blocks or (Paragraph(Text("Tea at four.")),),
        UserLocale(),
        nonce,
        is_card=True,
        may_be_duplicate=in_doubt,
    )


@pytest.fixture
async def gateway(slack: FakeSlack) -> AsyncIterator[SlackGateway]:
    slack.users["U0ANA"] = {"id": "U0ANA"}
    workspaces = WorkspaceRegistry(f"{slack.address}/api", BOT_TOKEN)
    await workspaces.open()
    yield SlackGateway(workspaces, RateLimiter(0.0))
    await workspaces.close()


def join_posted_text(slack: FakeSlack) -> str:
    return "".join("".join(message.block_text for message in slack.messages).replace(FOLLOWS, "").split())


@pytest.mark.parametrize("channel", [TEA, ChannelRef.for_private_conversation(ANA), replace(TEA, thread="1.5")])
async def test_continuation_pages_are_posted_in_the_thread(
    slack: FakeSlack, gateway: SlackGateway, channel: ChannelRef
) -> None:
    posted = await gateway.post(channel, make_content(*LONG, VOTE, Paragraph(Text("Or type it."))))
    first, *others = slack.messages
    assert join_posted_text(slack) == ALL_TEXT + "Ortypeit."
    assert first.thread == channel.thread
    assert {message.thread for message in others} == {channel.thread or first.ts}
    assert [button["text"]["text"] for button in first.buttons] == ["Vote"]
    assert first.text.startswith("xxx"), "the fallback text starts with the content"
    assert all(0 < len(message.text) <= 4000 for message in slack.messages)
    assert PageIds.parse(posted.message).overflow_message_timestamps == tuple(message.ts for message in others)
    assert await gateway.edit(posted, make_content()) == posted
    assert [message.block_text for message in slack.messages] == [
        "Tea at four.",
        *["This message continued the text above, which has since been shortened."] * 2,
    ]


async def test_continuation_pages_share_the_channel_rate_limit(slack: FakeSlack, gateway: SlackGateway) -> None:
    limited = SlackGateway(gateway._workspaces, RateLimiter(0.05))
    await limited.post(TEA, make_content(*LONG))
    assert join_posted_text(slack) == ALL_TEXT
    slow = SlackGateway(gateway._workspaces, RateLimiter(3000.0))
    with pytest.raises(GatewayError) as caught:
        await slow.post(TEA, make_content(*LONG, nonce="n2"))
    assert caught.value.outcome is DeliveryOutcome.UNKNOWN
    assert 2000 < (caught.value.retry_after or 0) <= 3000


async def test_edit_adds_pages_unless_delivery_is_in_doubt(slack: FakeSlack, gateway: SlackGateway) -> None:
    single = await gateway.post(TEA, make_content())
    grown = await gateway.edit(single, make_content(*LONG, VOTE))
    assert join_posted_text(slack) == ALL_TEXT
    assert await gateway.edit(grown, make_content(*LONG, VOTE, in_doubt=True)) == grown
    collapsed = await gateway.edit(single, make_content(*LONG, VOTE, in_doubt=True))
    assert await gateway.edit(collapsed, make_content(*LONG, VOTE)) == collapsed
    assert len(slack.messages) == 3
    assert TRUNCATED in slack.messages[0].block_text
    assert [button["text"]["text"] for button in slack.messages[0].buttons] == ["Vote"]


@pytest.mark.parametrize("error", ["restricted_action_thread_locked", "cannot_reply_to_message"])
async def test_post_is_truncated_if_its_thread_is_unavailable(
    slack: FakeSlack, gateway: SlackGateway, error: str
) -> None:
    single = await gateway.post(TEA, make_content())
    slack.faults["chat.postMessage"].append(InjectedFault(error=error))
    collapsed = await gateway.edit(single, make_content(*LONG))
    assert TRUNCATED in slack.messages[0].block_text
    assert await gateway.edit(collapsed, make_content(*LONG)) == collapsed
    assert len(slack.messages) == 1


async def test_failed_collapse_has_an_unknown_outcome(slack: FakeSlack, gateway: SlackGateway) -> None:
    """Otherwise the first page would be posted again."""
    slack.faults["chat.postMessage"] += [None, InjectedFault(error="restricted_action_thread_locked")]
    slack.faults["chat.update"].append(InjectedFault(429, "ratelimited", {"Retry-After": "1"}))
    with pytest.raises(GatewayError) as caught:
        await gateway.post(TEA, make_content(*LONG))
    assert caught.value.outcome is DeliveryOutcome.UNKNOWN
    assert len(slack.messages) == 1


async def test_resent_post_includes_all_pages(slack: FakeSlack, gateway: SlackGateway) -> None:
    """The outcome of the earlier attempt is unknown, and the new message's thread is empty."""
    await gateway.post(TEA, make_content(*LONG, in_doubt=True))
    assert join_posted_text(slack) == ALL_TEXT


async def test_edit_rate_limit_does_not_block_new_posts(slack: FakeSlack, gateway: SlackGateway) -> None:
    posted = await gateway.post(TEA, make_content())
    slack.faults["chat.update"].append(InjectedFault(429, "ratelimited", {"Retry-After": "3000"}))
    for _ in range(2):
        with pytest.raises(GatewayError) as caught:
            await gateway.edit(posted, make_content())
        assert caught.value.delays_only_this_message
        assert 2000 < (caught.value.retry_after or 0) <= 3000
    await gateway.post(TEA, make_content(nonce="n2"))


async def test_deleted_page_is_not_posted_again(slack: FakeSlack, gateway: SlackGateway) -> None:
    posted = await gateway.post(TEA, make_content(*LONG))
    slack.messages.pop()
    collapsed = await gateway.edit(posted, make_content(*LONG))
    assert TRUNCATED in slack.messages[0].block_text
    assert slack.messages[1].block_text == "This message continued the text above, which has since been shortened.", (
        "remaining pages are blanked"
    )
    assert PageIds.parse(collapsed.message).is_limited_to_one_page
    slack.messages.clear()
    with pytest.raises(GatewayError) as edit_error:
        await gateway.edit(collapsed, make_content())
    assert edit_error.value.permanent


async def test_buttons_outside_cards_stay_with_their_content(slack: FakeSlack, gateway: SlackGateway) -> None:
    rows = tuple(
        block
        for number in range(20)
        for block in (Heading(verbatim_text(f"Line {number}")), Paragraph(verbatim_text("x" * 900)), VOTE)
    )
    last = ButtonRow((Button(Text("Balance"), "help"),))
    await gateway.post(
        TEA, replace(make_content(Heading(Text("Digest")), *rows, Heading(Text("End")), last), is_card=False)
    )
    first, second = slack.messages
    assert first.buttons[-1]["text"]["text"] == "Balance"
    assert {button["text"]["text"] for button in second.buttons} == {"Vote"}
    assert len(first.buttons) + len(second.buttons) == 21
    for message in slack.messages:
        assert len(message.blocks) <= limit_checks.MAX_MESSAGE_BLOCKS


async def test_long_reply_is_paginated(slack: FakeSlack, rig: SlackRig) -> None:
    users = [add_slack_user(slack, rig.deliver, name) for name in "ana ben cleo dan eve fay gil hla ida".split()]
    ana = users[0]
    await ana.run_command('group create "Tea"')
    for user in users:
        await user.run_command("member join government")
    await ana.run_command('poll open "Shall we adopt it?"')
    for user in users:
        await user.run_command("vote P-1 yes")
    await ana.run_command("poll close P-1")
    for number, user in enumerate(users):
        await user.run_command(f'decision minority D-1 "{f"because of {number} " * 140}"')
    # Without a trigger id no modal can open, so the reply is a message.
    first = await ana.send_for_reply(
        "slash_commands", ana.make_command_payload("decision show D-1") | {"trigger_id": ""}
    )
    assert first.buttons[-1]["text"]["text"] == "Show more (2 of 2)"
    rest = (await ana.click_button("Show more (2 of 2)", first)).block_text
    assert TRUNCATED not in first.block_text
    for number in range(len(users)):
        assert (f"because of {number} " in first.block_text) is not (f"because of {number} " in rest)


def test_full_field_list_pages_lose_no_rows() -> None:
    """Rows are rejoined with newlines, which also count towards the limit."""
    rows = tuple((verbatim_text(f"n{number:03}"), verbatim_text("x" * 242)) for number in range(150))
    pages = [get_reply_page_with_buttons((FieldList(rows),), UserLocale(), "d" * 22, page) for page in range(1, 5)]
    text = "".join(get_block_text(block) for page in pages for block in render_message(page, UserLocale()).blocks)
    assert all(f"n{number:03}" in text for number in range(150))


async def test_poll_and_result_stay_in_their_thread(slack: FakeSlack, rig: SlackRig) -> None:
    ana = add_slack_user(slack, rig.deliver, "ana")
    await ana.run_command('group create "Tea"')
    await ana.run_command("join government")
    for question, thread in (("Green?", "1.5"), ("Black?", "2.5"), ("White?", "2.5"), ("Milk?", "")):
        payload = ana.make_event_payload(
            type="app_mention", text=f'poll open "{question}" closes:friday', channel=TEA.channel, ts=question
        )
        payload["event"] |= {"thread_ts": thread} if thread else {}
        assert "poll posted" in (await ana.send_for_reply("events_api", payload)).text
    await rig.run_pending()
    assert isinstance(rig.app.clock, VirtualClock)
    rig.app.clock.advance_to(rig.app.clock.now() + timedelta(days=4))
    await rig.run_pending()
    posts = [
        message
        for message in slack.messages
        if message.channel == TEA.channel and not message.visible_to and "?" in message.text
    ]
    assert all(message.in_channel for message in posts)
    cards, results = posts[:4], posts[4:]
    assert [message.thread for message in cards] == ["1.5", "2.5", "2.5", ""]
    assert [message.thread for message in results] == ["1.5", "2.5", cards[3].ts]
    assert f"p{cards[2].ts.replace('.', '')}?thread_ts=2.5|White?>" in results[1].block_text


async def test_post_to_locked_thread_goes_to_the_channel(slack: FakeSlack, gateway: SlackGateway) -> None:
    slack.faults["chat.postMessage"].append(InjectedFault(error="restricted_action_thread_locked"))
    posted = await gateway.post(replace(TEA, thread="1.5"), make_content())
    assert (posted.channel, [message.thread for message in slack.messages]) == (TEA, [""])
