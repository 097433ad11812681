"""Tests of long messages, whose first page is in the channel and whose other pages are in a thread."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest

from adapters.discord.permissions import IN_THREADS, THREADS
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.blocks import Block, Button, ButtonRow, Paragraph
from bot.errors import DeliveryFailure, DeliveryOutcome, GatewayError
from bot.i18n import Text, verbatim
from bot.ports import Incomplete, SearchUnsupportedError
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import Fault
from tests.adapters.discord.test_gateway import HOME, NONCE, NOW, POSTS, Wire, view, harness
from tests.adapters.discord.users import buttons, text_of

__all__ = ["harness"]

LONG = tuple(Paragraph(verbatim(letter * 3000)) for letter in "xyz")
VOTE = ButtonRow((Button(Text("Vote"), "me"), Button(Text("Read it"), "help")))
FOLLOWS = "More of it follows below."
CUT = "The rest does not fit into this message."


def standing(harness: Wire) -> dict[str, list[str]]:
    """Return the message texts, grouped under "channel" and "thread"."""
    texts: dict[str, list[str]] = {}
    for message in harness.discord.messages.values():
        texts.setdefault("channel" if message["channel_id"] == payloads.HOME else "thread", []).append(
            text_of(message)
        )
    return texts


def whole(*texts: str) -> str:
    return "".join("".join(texts).replace(FOLLOWS, "").split())


ALL = "".join(letter * 3000 for letter in "xyz")


async def test_the_first_stands_in_the_channel_and_the_others_in_its_thread(harness: Wire) -> None:
    posted = await harness.gateway.post(HOME, view(Paragraph(Text("Tea, at length")), *LONG, VOTE))
    texts = standing(harness)
    assert len(texts["channel"]) == 1
    assert texts["channel"][0].endswith(FOLLOWS)
    assert whole(*texts["channel"], *texts["thread"]) == "Tea,atlength" + ALL
    first = next(iter(harness.discord.messages))
    assert list(buttons(harness.discord.messages[first])) == ["Vote", "Read it"]
    assert {message["channel_id"] for message in harness.discord.messages.values()} == {payloads.HOME, first}
    assert harness.discord.threads.known[first]["name"] == "Tea, at length"
    assert MessageRef.parse(str(posted)) == posted
    nonces = [
        request.body["nonce"] for request in harness.discord.requests if request.path.endswith("/messages")
    ]
    assert len(set(nonces)) == 3
    assert max(map(len, nonces)) <= 25


async def test_sent_again_each_page_stands_there_once(harness: Wire) -> None:
    """After a crash between two requests, the thread may already exist (error 160004)."""
    posted = await harness.gateway.post(HOME, view(*LONG))
    assert await harness.gateway.post(HOME, view(*LONG)) == posted
    harness.clock.move(timedelta(minutes=10))
    with pytest.raises(Incomplete) as first:  # An edit finds or adds the other pages.
        await harness.gateway.find(HOME, NONCE, NOW)
    assert await harness.gateway.edit(first.value.message, replace(view(*LONG), doubted=True)) == posted
    assert len(harness.discord.messages) == 3


async def test_what_stops_in_the_midst_is_doubtful_and_completed(harness: Wire) -> None:
    # This prefix matches thread ids, but not the channel's id.
    thread = Fault("/channels/1", 503, method="POST")
    for fault in (Fault(POSTS, after=True, method="POST"), thread, replace(thread, status=0, after=True)):
        harness.discord.faults.append(fault)
        with pytest.raises(GatewayError) as raised:
            await harness.gateway.post(HOME, view(*LONG))
        assert raised.value.fate is DeliveryOutcome.UNKNOWN
    harness.clock.move(timedelta(minutes=10))
    with pytest.raises(Incomplete) as incomplete:
        await harness.gateway.find(HOME, NONCE, NOW)
    harness.discord.forgets()
    harness.discord.faults.append(thread)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.edit(incomplete.value.message, replace(view(*LONG), doubted=True))
    with pytest.raises(Incomplete) as incomplete:  # The first page keeps its marker after the edit.
        await harness.gateway.find(HOME, NONCE, NOW)
    posted = await harness.gateway.edit(incomplete.value.message, replace(view(*LONG), doubted=True))
    assert whole(*standing(harness)["channel"], *standing(harness)["thread"]) == ALL
    assert await harness.gateway.edit(posted, view(*LONG)) == posted
    assert len(harness.discord.messages) == 3


async def test_a_card_that_was_there_already_shows_what_is_true_now(harness: Wire) -> None:
    """Discord recognises the nonce and keeps the content that it received first."""
    before, now = replace(view(), card=True), replace(view(*LONG), card=True, doubted=True)
    harness.lies("POST", after=True)
    with pytest.raises(GatewayError):
        await harness.gateway.post(HOME, before)
    assert await harness.gateway.find(HOME, NONCE, NOW) is None
    await harness.gateway.post(HOME, now)
    assert whole(*standing(harness)["channel"], *standing(harness)["thread"]) == ALL


async def test_what_was_added_before_a_refusal_is_in_doubt(harness: Wire) -> None:
    """One page is added, the next is rejected, and the fallback edit of the first page is rate limited."""
    single_page = await harness.gateway.post(HOME, view())
    first = next(iter(harness.discord.messages))
    denied = {"message": "Missing Permissions", "code": 50013}
    limited = {"message": "no", "retry_after": 7.5, "global": False}
    headers = {"Via": "1.1 google"}

    def inject_faults() -> None:
        harness.discord.faults += [
            Fault(f"/channels/{first}/messages", 403, body=denied, method="POST"),
            Fault(f"{POSTS}/", 429, headers=headers, body=limited, method="PATCH"),
        ]

    harness.discord.once_posted = inject_faults
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.edit(single_page, view(*LONG))
    assert raised.value.fate is DeliveryOutcome.UNKNOWN


async def test_the_limit_of_a_thread_says_nothing_of_the_channel(harness: Wire) -> None:
    limited = {"message": "no", "retry_after": 2999.5, "global": False}
    headers = {"Via": "1.1 google"}
    harness.discord.faults.append(Fault("/channels/1", 429, headers=headers, body=limited, method="POST"))
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(HOME, view(*LONG))
    assert (raised.value.fate, raised.value.permanent) == (DeliveryOutcome.UNKNOWN, False)
    assert 2000 < (raised.value.retry_after or 0) <= 2999.5
    await harness.gateway.post(HOME, view(nonce="b" * 24))


@pytest.mark.parametrize("permission", [THREADS, IN_THREADS])
async def test_where_a_permission_is_missing_they_follow_in_the_channel(
    harness: Wire, permission: int
) -> None:
    harness.discord.may &= ~permission
    posted = await harness.gateway.post(HOME, view(*LONG, VOTE))
    assert whole(*standing(harness)["channel"]) == ALL
    assert await harness.gateway.post(HOME, view(*LONG, VOTE)) == posted
    harness.clock.move(timedelta(minutes=10))
    assert await harness.gateway.find(HOME, NONCE, NOW) == posted
    await harness.gateway.edit(posted, view())
    assert standing(harness) == {"channel": ["Tea at four.", *["This part is no longer needed."] * 2]}
    assert await harness.gateway.edit(posted, view(*LONG, *LONG)) == posted
    assert standing(harness)["channel"][-1].endswith(CUT), "the page count is fixed"
    del harness.discord.messages[next(reversed(harness.discord.messages))]
    single_page = await harness.gateway.edit(posted, view(*LONG))
    first, second = standing(harness)["channel"]
    assert first.endswith(CUT), "a deleted page is not reposted"
    assert second == "This part is no longer needed."
    assert await harness.gateway.edit(single_page, view()) == single_page


@pytest.mark.parametrize(
    "channel",
    [
        ChannelRef.private(AccountRef("discord", "", "700000000000000001")),
        ChannelRef("discord", payloads.GUILD, payloads.HOME, "400000000000000009"),
    ],
)
async def test_there_is_no_thread_in_a_thread_nor_in_private(harness: Wire, channel: ChannelRef) -> None:
    posted = await harness.gateway.post(channel, view(*LONG))
    assert not harness.discord.threads.known
    assert len({message["channel_id"] for message in harness.discord.messages.values()}) == 1
    assert whole(*map(text_of, harness.discord.messages.values())) == ALL
    last = next(reversed(harness.discord.messages))
    harness.clock.move(timedelta(minutes=10))
    del harness.discord.messages[last]
    with pytest.raises(SearchUnsupportedError):
        await harness.gateway.find(channel, NONCE, NOW)
    short = await harness.gateway.post(channel, view(nonce="b" * 24))
    assert await harness.gateway.edit(short, view(*LONG)) == short
    assert posted != short


async def test_a_card_that_grows_and_shrinks(harness: Wire) -> None:
    single_page = await harness.gateway.post(HOME, view())
    grown = await harness.gateway.edit(single_page, view(*LONG, VOTE))
    assert whole(*standing(harness)["channel"], *standing(harness)["thread"]) == ALL
    assert await harness.gateway.edit(grown, view()) == grown
    assert standing(harness) == {
        "channel": ["Tea at four."],
        "thread": ["This part is no longer needed."] * 2,
    }
    longer = await harness.gateway.edit(grown, view(*LONG, *LONG[:1]))
    assert whole(*standing(harness)["channel"], *standing(harness)["thread"]) == ALL + "x" * 3000
    again = await harness.gateway.edit(grown, replace(view(*LONG, *LONG[:1]), doubted=True))
    assert again == longer, "pages from an uncertain attempt are reused"
    assert len(harness.discord.messages) == 4
    assert await harness.gateway.edit(single_page, replace(view(), doubted=True)) == longer
    assert standing(harness)["thread"] == ["This part is no longer needed."] * 3, (
        "recovered pages are blanked"
    )


async def test_what_was_added_is_looked_for_and_else_nothing_is_added(harness: Wire) -> None:
    single_page = await harness.gateway.post(HOME, view())
    grown = await harness.gateway.edit(single_page, view(*LONG))
    harness.discord.forgets()
    uncertain = replace(view(*LONG), doubted=True)
    assert await harness.gateway.edit(single_page, uncertain) == grown
    first = next(iter(harness.discord.messages))
    denied = {"message": "Missing Access", "code": 50001}
    harness.discord.faults.append(Fault(f"/channels/{first}/messages", 403, body=denied, method="GET"))
    truncated = await harness.gateway.edit(single_page, uncertain)
    assert standing(harness)["channel"][0].endswith(CUT)
    assert await harness.gateway.edit(truncated, view(*LONG)) == truncated
    assert len(harness.discord.messages) == 3


async def test_a_thread_that_was_put_away_is_taken_out_again(harness: Wire) -> None:
    posted = await harness.gateway.post(HOME, view(*LONG))
    first = next(iter(harness.discord.messages))
    harness.discord.threads.archived.add(first)
    assert await harness.gateway.edit(posted, view()) == posted
    assert standing(harness)["thread"] == ["This part is no longer needed."] * 2
    assert not harness.discord.threads.archived
    assert await harness.gateway.edit(posted, view()) == posted


@pytest.mark.parametrize("condition", ["deleted", "a message of it deleted", "closed", "never allowed"])
async def test_without_its_thread_the_first_message_has_to_do(harness: Wire, condition: str) -> None:
    posted = await harness.gateway.post(HOME, view(*(() if condition == "never allowed" else LONG)))
    first = next(iter(harness.discord.messages))
    match condition:
        case "deleted":
            harness.discord.threads.delete(first)
        case "a message of it deleted":
            del harness.discord.messages[next(reversed(harness.discord.messages))]
        case "closed":
            harness.discord.threads.archived.add(first)
            harness.discord.threads.locked.add(first)
        case _:
            harness.discord.may &= ~THREADS
    single_page = await harness.gateway.edit(posted, view(*LONG, VOTE))
    message = harness.discord.messages[first]
    assert text_of(message).endswith(CUT)
    assert list(buttons(message)) == ["Vote", "Read it"]
    if condition == "a message of it deleted":
        assert standing(harness)["thread"] == ["This part is no longer needed."], (
            "the remaining page is blanked"
        )
    before = len(harness.discord.requests)
    assert await harness.gateway.edit(single_page, view(*LONG)) == single_page, "no new thread is created"
    assert len(harness.discord.requests) == before + 1


async def test_when_the_first_was_deleted_the_rest_is_left(harness: Wire) -> None:
    posted = await harness.gateway.post(HOME, view(*LONG))
    del harness.discord.messages[next(iter(harness.discord.messages))]
    before = standing(harness)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.edit(posted, view())
    assert (raised.value.permanent, raised.value.hindrance) == (True, DeliveryFailure.DELETED)
    assert standing(harness) == before


async def test_nothing_follows_what_was_deleted_meanwhile(harness: Wire) -> None:
    deleted = {"message": "Unknown Message", "code": 10008}
    harness.discord.faults.append(Fault(f"{POSTS}/", 404, body=deleted, method="POST"))
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(HOME, view(*LONG))
    assert raised.value.hindrance is DeliveryFailure.DELETED
    assert len(harness.discord.messages) == 1


async def test_of_a_card_all_buttons_are_in_the_channel(harness: Wire) -> None:
    blocks: tuple[Block, ...] = (
        *LONG[:2],
        VOTE,
        Paragraph(Text("Or type it.")),
        LONG[2],
        ButtonRow((Button(Text("Details"), "me", (("a", "b"),)),)),
    )
    await harness.gateway.post(HOME, replace(view(*blocks), card=True))
    await harness.gateway.post(HOME, view(*blocks, nonce="b" * 24))
    card, post = (
        message for message in harness.discord.messages.values() if message["channel_id"] == payloads.HOME
    )
    assert list(buttons(card)) == ["Vote", "Read it", "Details"]
    assert list(buttons(post)) == ["Details"], "other messages keep buttons with their text"
    shown = [
        list(buttons(message))
        for message in harness.discord.messages.values()
        if message["channel_id"] != payloads.HOME
    ]
    assert shown.count(["Vote", "Read it"]) == 1


async def test_many_buttons_stand_close_together(harness: Wire) -> None:
    rows = tuple(ButtonRow((Button(Text("Vote"), "me", (("a", str(index)),)),)) for index in range(25))
    await harness.gateway.post(HOME, replace(view(*LONG, *rows), card=True))
    first, *others = harness.discord.messages.values()
    assert (
        len([component for component in first["components"][0]["components"] if component["type"] == 1]) == 5
    )
    assert not any(map(buttons, others))
