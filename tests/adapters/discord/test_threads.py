"""Tests of long messages, whose first page is in the channel and whose other pages are in a thread."""

from dataclasses import replace
from datetime import timedelta

import pytest

from adapters.discord.bot_permissions import CREATE_THREADS_PERMISSION, SEND_IN_THREADS_PERMISSION
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.blocks import Block, Button, ButtonRow, Paragraph
from bot.delivery_failures import DeliveryFailure
from bot.errors import DeliveryOutcome, GatewayError
from bot.i18n import Text, verbatim_text
from bot.ports.gateways import MessageSearchUnsupportedError, PartialDeliveryError
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import InjectedFault
from tests.adapters.discord.test_gateway import (
    CHANNEL,
    MESSAGES_PATH,
    NONCE,
    NOW,
    GatewayHarness,
    harness,
    make_content,
)
from tests.adapters.discord.users import get_buttons, get_text

__all__ = ["harness"]

LONG_BLOCKS = tuple(Paragraph(verbatim_text(letter * 3000)) for letter in "xyz")
VOTE_BUTTONS = ButtonRow((Button(Text("Vote"), "inbox"), Button(Text("Read it"), "help")))
CONTINUATION_NOTICE = "Continued in the next message."
TRUNCATION_NOTICE = "This message has been shortened because it was too long."


def get_texts_by_location(harness: GatewayHarness) -> dict[str, list[str]]:
    """Return the message texts, grouped under "channel" and "thread"."""
    texts: dict[str, list[str]] = {}
    for message in harness.server.messages.values():
        texts.setdefault("channel" if message["channel_id"] == payloads.CHANNEL_ID else "thread", []).append(
            get_text(message)
        )
    return texts


def join_pages(*texts: str) -> str:
    return "".join("".join(texts).replace(CONTINUATION_NOTICE, "").split())


FULL_TEXT = "".join(letter * 3000 for letter in "xyz")


async def test_overflow_pages_are_posted_in_thread(harness: GatewayHarness) -> None:
    posted = await harness.gateway.post(
        CHANNEL, make_content(Paragraph(Text("Tea, at length")), *LONG_BLOCKS, VOTE_BUTTONS)
    )
    texts = get_texts_by_location(harness)
    assert len(texts["channel"]) == 1
    assert texts["channel"][0].endswith(CONTINUATION_NOTICE)
    assert join_pages(*texts["channel"], *texts["thread"]) == "Tea,atlength" + FULL_TEXT
    first = next(iter(harness.server.messages))
    assert list(get_buttons(harness.server.messages[first])) == ["Vote", "Read it"]
    assert {message["channel_id"] for message in harness.server.messages.values()} == {
        payloads.CHANNEL_ID,
        first,
    }
    assert harness.server.threads.by_id[first]["name"] == "Tea, at length"
    assert MessageRef.parse(str(posted)) == posted
    nonces = [request.body["nonce"] for request in harness.server.requests if request.path.endswith("/messages")]
    assert len(set(nonces)) == 3
    assert max(map(len, nonces)) <= 25


async def test_resending_does_not_duplicate_pages(harness: GatewayHarness) -> None:
    """After a crash between two requests, the thread may already exist (error 160004)."""
    posted = await harness.gateway.post(CHANNEL, make_content(*LONG_BLOCKS))
    assert await harness.gateway.post(CHANNEL, make_content(*LONG_BLOCKS)) == posted
    harness.clock.advance(timedelta(minutes=10))
    with pytest.raises(PartialDeliveryError) as first:  # An edit finds or adds the other pages.
        await harness.gateway.find(CHANNEL, NONCE, NOW)
    assert (
        await harness.gateway.edit(first.value.message, replace(make_content(*LONG_BLOCKS), may_be_duplicate=True))
        == posted
    )
    assert len(harness.server.messages) == 3


async def test_interrupted_post_is_uncertain_and_can_be_completed(harness: GatewayHarness) -> None:
    # This prefix matches thread ids, but not the channel's id.
    thread = InjectedFault("/channels/1", 503, method="POST")
    for fault in (
        InjectedFault(MESSAGES_PATH, after=True, method="POST"),
        thread,
        replace(thread, status=0, after=True),
    ):
        harness.server.faults.append(fault)
        with pytest.raises(GatewayError) as raised:
            await harness.gateway.post(CHANNEL, make_content(*LONG_BLOCKS))
        assert raised.value.outcome is DeliveryOutcome.UNKNOWN
    harness.clock.advance(timedelta(minutes=10))
    with pytest.raises(PartialDeliveryError) as incomplete:
        await harness.gateway.find(CHANNEL, NONCE, NOW)
    harness.server.expire_nonces()
    harness.server.faults.append(thread)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.edit(incomplete.value.message, replace(make_content(*LONG_BLOCKS), may_be_duplicate=True))
    with pytest.raises(PartialDeliveryError) as incomplete:  # The first page keeps its marker after the edit.
        await harness.gateway.find(CHANNEL, NONCE, NOW)
    posted = await harness.gateway.edit(
        incomplete.value.message, replace(make_content(*LONG_BLOCKS), may_be_duplicate=True)
    )
    assert (
        join_pages(*get_texts_by_location(harness)["channel"], *get_texts_by_location(harness)["thread"]) == FULL_TEXT
    )
    assert await harness.gateway.edit(posted, make_content(*LONG_BLOCKS)) == posted
    assert len(harness.server.messages) == 3


async def test_deduplicated_card_is_updated_to_current_content(harness: GatewayHarness) -> None:
    """Discord recognises the nonce and keeps the content that it received first."""
    before, now = (
        replace(make_content(), is_card=True),
        replace(make_content(*LONG_BLOCKS), is_card=True, may_be_duplicate=True),
    )
    harness.fail_next_request("POST", after=True)
    with pytest.raises(GatewayError):
        await harness.gateway.post(CHANNEL, before)
    assert await harness.gateway.find(CHANNEL, NONCE, NOW) is None
    await harness.gateway.post(CHANNEL, now)
    assert (
        join_pages(*get_texts_by_location(harness)["channel"], *get_texts_by_location(harness)["thread"]) == FULL_TEXT
    )


async def test_partly_applied_edit_is_uncertain(harness: GatewayHarness) -> None:
    """One page is added, the next is rejected, and the fallback edit of the first page is rate limited."""
    single_page = await harness.gateway.post(CHANNEL, make_content())
    first = next(iter(harness.server.messages))
    denied = {"message": "Missing Permissions", "code": 50013}
    limited = {"message": "no", "retry_after": 7.5, "global": False}
    headers = {"Via": "1.1 google"}

    def inject_faults() -> None:
        harness.server.faults += [
            InjectedFault(f"/channels/{first}/messages", 403, body=denied, method="POST"),
            InjectedFault(f"{MESSAGES_PATH}/", 429, headers=headers, body=limited, method="PATCH"),
        ]

    harness.server.on_next_post = inject_faults
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.edit(single_page, make_content(*LONG_BLOCKS))
    assert raised.value.outcome is DeliveryOutcome.UNKNOWN


async def test_thread_rate_limit_does_not_block_channel(harness: GatewayHarness) -> None:
    limited = {"message": "no", "retry_after": 2999.5, "global": False}
    headers = {"Via": "1.1 google"}
    harness.server.faults.append(InjectedFault("/channels/1", 429, headers=headers, body=limited, method="POST"))
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(CHANNEL, make_content(*LONG_BLOCKS))
    assert (raised.value.outcome, raised.value.permanent) == (DeliveryOutcome.UNKNOWN, False)
    assert 2000 < (raised.value.retry_after or 0) <= 2999.5
    await harness.gateway.post(CHANNEL, make_content(nonce="b" * 24))


@pytest.mark.parametrize("permission", [CREATE_THREADS_PERMISSION, SEND_IN_THREADS_PERMISSION])
async def test_pages_are_posted_in_channel_without_thread_permission(harness: GatewayHarness, permission: int) -> None:
    harness.server.bot_permissions &= ~permission
    posted = await harness.gateway.post(CHANNEL, make_content(*LONG_BLOCKS, VOTE_BUTTONS))
    assert join_pages(*get_texts_by_location(harness)["channel"]) == FULL_TEXT
    assert await harness.gateway.post(CHANNEL, make_content(*LONG_BLOCKS, VOTE_BUTTONS)) == posted
    harness.clock.advance(timedelta(minutes=10))
    assert await harness.gateway.find(CHANNEL, NONCE, NOW) == posted
    await harness.gateway.edit(posted, make_content())
    assert get_texts_by_location(harness) == {
        "channel": [
            "Tea at four.",
            *["This message continued the text above, which has since been shortened."] * 2,
        ]
    }
    assert await harness.gateway.edit(posted, make_content(*LONG_BLOCKS, *LONG_BLOCKS)) == posted
    assert get_texts_by_location(harness)["channel"][-1].endswith(TRUNCATION_NOTICE), "the page count is fixed"
    del harness.server.messages[next(reversed(harness.server.messages))]
    single_page = await harness.gateway.edit(posted, make_content(*LONG_BLOCKS))
    first, second = get_texts_by_location(harness)["channel"]
    assert first.endswith(TRUNCATION_NOTICE), "a deleted page is not reposted"
    assert second == "This message continued the text above, which has since been shortened."
    assert await harness.gateway.edit(single_page, make_content()) == single_page


@pytest.mark.parametrize(
    "channel",
    [
        ChannelRef.for_private_conversation(AccountRef("discord", "", "700000000000000001")),
        ChannelRef("discord", payloads.GUILD_ID, payloads.CHANNEL_ID, "400000000000000009"),
    ],
)
async def test_no_thread_is_created_in_thread_or_dm(harness: GatewayHarness, channel: ChannelRef) -> None:
    posted = await harness.gateway.post(channel, make_content(*LONG_BLOCKS))
    assert not harness.server.threads.by_id
    assert len({message["channel_id"] for message in harness.server.messages.values()}) == 1
    assert join_pages(*map(get_text, harness.server.messages.values())) == FULL_TEXT
    last = next(reversed(harness.server.messages))
    harness.clock.advance(timedelta(minutes=10))
    del harness.server.messages[last]
    with pytest.raises(MessageSearchUnsupportedError):
        await harness.gateway.find(channel, NONCE, NOW)
    short = await harness.gateway.post(channel, make_content(nonce="b" * 24))
    assert await harness.gateway.edit(short, make_content(*LONG_BLOCKS)) == short
    assert posted != short


async def test_card_can_grow_and_shrink(harness: GatewayHarness) -> None:
    single_page = await harness.gateway.post(CHANNEL, make_content())
    grown = await harness.gateway.edit(single_page, make_content(*LONG_BLOCKS, VOTE_BUTTONS))
    assert (
        join_pages(*get_texts_by_location(harness)["channel"], *get_texts_by_location(harness)["thread"]) == FULL_TEXT
    )
    assert await harness.gateway.edit(grown, make_content()) == grown
    assert get_texts_by_location(harness) == {
        "channel": ["Tea at four."],
        "thread": ["This message continued the text above, which has since been shortened."] * 2,
    }
    longer = await harness.gateway.edit(grown, make_content(*LONG_BLOCKS, *LONG_BLOCKS[:1]))
    assert (
        join_pages(*get_texts_by_location(harness)["channel"], *get_texts_by_location(harness)["thread"])
        == FULL_TEXT + "x" * 3000
    )
    again = await harness.gateway.edit(
        grown, replace(make_content(*LONG_BLOCKS, *LONG_BLOCKS[:1]), may_be_duplicate=True)
    )
    assert again == longer, "pages from an uncertain attempt are reused"
    assert len(harness.server.messages) == 4
    assert await harness.gateway.edit(single_page, replace(make_content(), may_be_duplicate=True)) == longer
    assert (
        get_texts_by_location(harness)["thread"]
        == ["This message continued the text above, which has since been shortened."] * 3
    ), "recovered pages are blanked"


async def test_uncertain_edit_reuses_existing_pages_or_truncates(harness: GatewayHarness) -> None:
    single_page = await harness.gateway.post(CHANNEL, make_content())
    grown = await harness.gateway.edit(single_page, make_content(*LONG_BLOCKS))
    harness.server.expire_nonces()
    uncertain = replace(make_content(*LONG_BLOCKS), may_be_duplicate=True)
    assert await harness.gateway.edit(single_page, uncertain) == grown
    first = next(iter(harness.server.messages))
    denied = {"message": "Missing Access", "code": 50001}
    harness.server.faults.append(InjectedFault(f"/channels/{first}/messages", 403, body=denied, method="GET"))
    truncated = await harness.gateway.edit(single_page, uncertain)
    assert get_texts_by_location(harness)["channel"][0].endswith(TRUNCATION_NOTICE)
    assert await harness.gateway.edit(truncated, make_content(*LONG_BLOCKS)) == truncated
    assert len(harness.server.messages) == 3


async def test_archived_thread_is_unarchived(harness: GatewayHarness) -> None:
    posted = await harness.gateway.post(CHANNEL, make_content(*LONG_BLOCKS))
    first = next(iter(harness.server.messages))
    harness.server.threads.archived.add(first)
    assert await harness.gateway.edit(posted, make_content()) == posted
    assert (
        get_texts_by_location(harness)["thread"]
        == ["This message continued the text above, which has since been shortened."] * 2
    )
    assert not harness.server.threads.archived
    assert await harness.gateway.edit(posted, make_content()) == posted


@pytest.mark.parametrize("condition", ["deleted", "a message of it deleted", "closed", "never allowed"])
async def test_message_is_truncated_when_thread_is_unusable(harness: GatewayHarness, condition: str) -> None:
    posted = await harness.gateway.post(CHANNEL, make_content(*(() if condition == "never allowed" else LONG_BLOCKS)))
    first = next(iter(harness.server.messages))
    match condition:
        case "deleted":
            harness.server.threads.delete(first)
        case "a message of it deleted":
            del harness.server.messages[next(reversed(harness.server.messages))]
        case "closed":
            harness.server.threads.archived.add(first)
            harness.server.threads.locked.add(first)
        case _:
            harness.server.bot_permissions &= ~CREATE_THREADS_PERMISSION
    single_page = await harness.gateway.edit(posted, make_content(*LONG_BLOCKS, VOTE_BUTTONS))
    message = harness.server.messages[first]
    assert get_text(message).endswith(TRUNCATION_NOTICE)
    assert list(get_buttons(message)) == ["Vote", "Read it"]
    if condition == "a message of it deleted":
        assert get_texts_by_location(harness)["thread"] == [
            "This message continued the text above, which has since been shortened."
        ], "the remaining page is blanked"
    before = len(harness.server.requests)
    assert await harness.gateway.edit(single_page, make_content(*LONG_BLOCKS)) == single_page, (
        "no new thread is created"
    )
    assert len(harness.server.requests) == before + 1


async def test_thread_is_unchanged_when_first_page_is_deleted(harness: GatewayHarness) -> None:
    posted = await harness.gateway.post(CHANNEL, make_content(*LONG_BLOCKS))
    del harness.server.messages[next(iter(harness.server.messages))]
    before = get_texts_by_location(harness)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.edit(posted, make_content())
    assert (raised.value.permanent, raised.value.failure) == (True, DeliveryFailure.DELETED)
    assert get_texts_by_location(harness) == before


async def test_no_pages_follow_a_deleted_first_page(harness: GatewayHarness) -> None:
    deleted = {"message": "Unknown Message", "code": 10008}
    harness.server.faults.append(InjectedFault(f"{MESSAGES_PATH}/", 404, body=deleted, method="POST"))
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(CHANNEL, make_content(*LONG_BLOCKS))
    assert raised.value.failure is DeliveryFailure.DELETED
    assert len(harness.server.messages) == 1


async def test_all_card_buttons_are_on_first_page(harness: GatewayHarness) -> None:
    blocks: tuple[Block, ...] = (
        *LONG_BLOCKS[:2],
        VOTE_BUTTONS,
        Paragraph(Text("Or type it.")),
        LONG_BLOCKS[2],
        ButtonRow((Button(Text("Details"), "inbox", (("a", "b"),)),)),
    )
    await harness.gateway.post(CHANNEL, replace(make_content(*blocks), is_card=True))
    await harness.gateway.post(CHANNEL, make_content(*blocks, nonce="b" * 24))
    card, post = (
        message for message in harness.server.messages.values() if message["channel_id"] == payloads.CHANNEL_ID
    )
    assert list(get_buttons(card)) == ["Vote", "Read it", "Details"]
    assert list(get_buttons(post)) == ["Details"], "other messages keep buttons with their text"
    shown = [
        list(get_buttons(message))
        for message in harness.server.messages.values()
        if message["channel_id"] != payloads.CHANNEL_ID
    ]
    assert shown.count(["Vote", "Read it"]) == 1


async def test_many_buttons_are_packed_into_five_rows(harness: GatewayHarness) -> None:
    rows = tuple(ButtonRow((Button(Text("Vote"), "inbox", (("a", str(index)),)),)) for index in range(25))
    await harness.gateway.post(CHANNEL, replace(make_content(*LONG_BLOCKS, *rows), is_card=True))
    first, *others = harness.server.messages.values()
    assert len([component for component in first["components"] if component["type"] == 1]) == 5
    assert not any(map(get_buttons, others))
