"""Tests of posting, editing and finding messages, including failed and uncertain deliveries."""

from __future__ import annotations

import zlib
from collections.abc import AsyncIterator
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

import pytest
from discord.http import Route

from adapters.discord.gateway import DiscordGateway
from adapters.discord.listeners import Client
from adapters.discord.result_bars import drawn
from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Block, Breakdown, Button, ButtonRow, Heading, Paragraph, StatusLine, Tone
from bot.errors import DeliveryFailure, DeliveryOutcome, GatewayError
from bot.i18n import RelativeTime, Text
from bot.models.interactions import MessageContent, UserLocale
from bot.ports import Incomplete, SearchUnsupportedError
from bot.system import VirtualClock
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_permissions import GIVE, PIN
from tests.adapters.discord.fake_server import Discord, Fault
from tests.adapters.discord.users import buttons, text_of

NOW = datetime.fromisoformat(payloads.NOW)
HOME = ChannelRef("discord", payloads.GUILD, payloads.HOME)
POSTS = f"/channels/{payloads.HOME}/messages"
NONCE = "a" * 24
PRIVATE = ChannelRef.private(AccountRef("discord", "", "700000000000000001"))


def view(*blocks: Block, nonce: str = NONCE) -> MessageContent:
    return MessageContent(blocks or (Paragraph(Text("Tea at four.")),), UserLocale("en"), nonce)


@dataclass(slots=True)
class Wire:
    """A Discord gateway connected to a fake server, with a virtual clock."""

    discord: Discord
    clock: VirtualClock
    gateway: DiscordGateway

    @property
    def said(self) -> list[str]:
        """The texts of all messages on the server."""
        return [text_of(message) for message in self.discord.messages.values()]

    def lies(self, method: str, status: int = 500, *, after: bool = False, code: int = 0) -> None:
        """Inject a fault into the next message request for the default channel."""
        self.discord.faults.append(
            Fault(POSTS, status, after=after, body={"message": "no", "code": code}, method=method)
        )


@pytest.fixture
async def harness(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Wire]:
    server = Discord()
    await server.start()
    monkeypatch.setattr(Route, "BASE", f"{server.base}/api/v10")
    clock = VirtualClock(NOW)
    gateway = DiscordGateway(clock)
    async with Client() as client:
        await client.login(server.token)
        gateway.client = client
        yield Wire(server, clock, gateway)
    await server.stop()
    assert server.wrong == []


async def test_a_post_can_be_deleted(harness: Wire) -> None:
    posted = await harness.gateway.post(HOME, view())
    await harness.gateway.delete(posted)
    assert not harness.discord.messages
    await harness.gateway.delete(posted)  # The message is already deleted.


async def test_what_nobody_knows_is_sent_again_while_discord_knows_the_nonce(harness: Wire) -> None:
    harness.lies("POST", after=True)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(HOME, view())
    assert raised.value.fate is DeliveryOutcome.UNKNOWN
    harness.clock.move(timedelta(seconds=90))
    assert await harness.gateway.find(HOME, NONCE, NOW) is None
    assert not [
        request for request in harness.discord.requests if request.method == "GET" and request.path == POSTS
    ]
    posted = await harness.gateway.post(HOME, view())
    assert [posted.message] == list(harness.discord.messages)


@pytest.mark.parametrize("failing_method", ["POST", "PATCH"])
async def test_later_it_is_looked_for_and_completed(harness: Wire, failing_method: str) -> None:
    """A post is created as a notification line and then edited into a card. Either request may fail."""
    harness.lies(failing_method, 503, after=failing_method == "POST")
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(HOME, view())
    assert raised.value.fate is DeliveryOutcome.UNKNOWN
    first = next(iter(harness.discord.messages))
    assert harness.discord.messages[first]["content"] == "Tea at four.", "a readable line remains"
    await harness.gateway.post(HOME, view(nonce="b" * 24))
    harness.clock.move(timedelta(minutes=10))
    with pytest.raises(Incomplete) as incomplete:
        await harness.gateway.find(HOME, NONCE, NOW)
    assert incomplete.value.message.message == first
    await harness.gateway.edit(incomplete.value.message, view(Paragraph(Text("Tea at five."))))
    assert harness.said == ["Tea at five.", "Tea at four."]
    assert await harness.gateway.find(HOME, NONCE, NOW) == incomplete.value.message


async def test_phones_show_a_line_of_its_own(harness: Wire) -> None:
    """Push notifications show nothing of a card, and edits notify nobody, so the line has the mentions."""
    ana = AccountRef("discord", "", "700000000000000001")
    vote = ButtonRow((Button(Text("Yes"), "me"),))
    content = view(Heading(Text("Send the follow-up?")), Paragraph(Text("{who} asked.", who=ana)), vote)
    push = Text(
        "{question} Vote by {closes}.",
        question="Send the [follow-up](https://a.example)?",
        closes=RelativeTime(NOW),
    )
    await harness.gateway.post(HOME, replace(content, push=push, reader=UserLocale(now=NOW)))
    created, edited = (request.body for request in harness.discord.requests[-2:])
    line = "Send the [follow-up] (https://a.example)? Vote by Tue 1 Dec, 09:00 UTC. <@700000000000000001>"
    assert created["content"] == line
    assert [button["label"] for row in created["components"] for button in row["components"]] == ["Yes"]
    assert created["allowed_mentions"]["users"] == [700000000000000001]
    assert (edited["content"], edited["flags"]) == (None, 1 << 15)
    (message,) = harness.discord.messages.values()
    assert text_of(message) == "### Send the follow-up?\n<@700000000000000001> asked."


async def test_a_result_is_a_plain_post_without_a_sound(harness: Wire) -> None:
    card = await harness.gateway.post(HOME, view())
    result = replace(view(Paragraph(Text("Passed.")), nonce="b" * 24), answers=card, is_silent=True)
    await harness.gateway.post(HOME, result)
    created = harness.discord.requests[-2].body
    assert "message_reference" not in created
    assert created["flags"] & 1 << 12


async def test_the_line_about_a_pin_is_deleted(harness: Wire) -> None:
    harness.discord.may |= PIN
    card = await harness.gateway.post(HOME, replace(view(), is_pinned=True))
    assert harness.discord.pinned == list(harness.discord.messages) == [card.message]


async def test_what_never_arrived_is_not_found(harness: Wire) -> None:
    harness.lies("POST", 503)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(HOME, view())
    assert raised.value.fate is DeliveryOutcome.UNKNOWN
    harness.clock.move(timedelta(minutes=10))
    assert await harness.gateway.find(HOME, NONCE, NOW) is None


async def test_where_the_history_is_closed_nobody_can_say(harness: Wire) -> None:
    harness.clock.move(timedelta(minutes=10))
    harness.lies("GET", 403, code=50001)
    with pytest.raises(SearchUnsupportedError):
        await harness.gateway.find(HOME, NONCE, NOW)


async def test_who_stands_before_discord_is_asked_again(harness: Wire) -> None:
    harness.clock.move(timedelta(minutes=10))
    harness.lies("GET", 403)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.find(HOME, NONCE, NOW)
    assert not raised.value.permanent


async def test_nor_where_too_much_was_said_since_unless_it_is_among_it(harness: Wire) -> None:
    first = await harness.gateway.post(HOME, view())
    for number in range(110):
        other = payloads.snowflake()
        body = {"components": [{"type": 10, "content": str(number), "id": 1}]}
        harness.discord.messages[other] = payloads.message(other, payloads.HOME, body)
    harness.clock.move(timedelta(minutes=10))
    assert await harness.gateway.find(HOME, NONCE, NOW) == first
    with pytest.raises(SearchUnsupportedError):
        await harness.gateway.find(HOME, "b" * 24, NOW)


async def test_a_failure_of_the_search_is_tried_again(harness: Wire) -> None:
    harness.clock.move(timedelta(minutes=10))
    harness.lies("GET", 503)
    with pytest.raises(GatewayError):
        await harness.gateway.find(HOME, NONCE, NOW)
    assert await harness.gateway.find(HOME, NONCE, NOW) is None


async def test_an_answer_that_cannot_be_read_leaves_a_post_in_doubt_and_an_edit_done(harness: Wire) -> None:
    posted = await harness.gateway.post(HOME, view())
    harness.lies("PATCH", 200)
    assert await harness.gateway.edit(posted, view()) == posted
    harness.lies("POST", 200)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(HOME, view(nonce="b" * 24))
    assert raised.value.fate is DeliveryOutcome.UNKNOWN


async def test_an_edit_of_what_is_gone_is_given_up(harness: Wire) -> None:
    posted = await harness.gateway.post(HOME, view())
    harness.discord.messages.clear()
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.edit(posted, view())
    assert raised.value.permanent
    assert raised.value.hindrance is DeliveryFailure.DELETED


async def test_what_somebody_deleted_while_it_was_doubtful_is_not_said_again(harness: Wire) -> None:
    """Discord answers a repeated nonce with Unknown Message if the message has been deleted."""
    harness.lies("POST", after=True)
    with pytest.raises(GatewayError):
        await harness.gateway.post(HOME, view())
    harness.discord.messages.clear()
    assert await harness.gateway.find(HOME, NONCE, NOW) is None
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(HOME, view())
    assert raised.value.permanent
    assert raised.value.hindrance is DeliveryFailure.DELETED
    assert harness.said == []


@pytest.mark.parametrize(
    ("status", "code", "permanent", "failure"),
    [
        (403, 50001, True, DeliveryFailure.SHUT_OUT),
        (403, 50013, True, DeliveryFailure.SHUT_OUT),
        (403, 50007, True, DeliveryFailure.CLOSED),
        (403, 50278, True, DeliveryFailure.NO_SHARED_SERVER),
        (400, 40003, False, None),
        (403, 160005, True, DeliveryFailure.LOCKED),
        (400, 200000, True, DeliveryFailure.BLOCKED),
        (403, 0, False, None),
        (404, 0, False, None),
        (404, 10003, True, DeliveryFailure.NO_CHANNEL),
        (400, 50035, True, DeliveryFailure.UNFIT),
        (401, 0, False, None),
    ],
)
async def test_what_discord_refuses(
    harness: Wire, status: int, code: int, permanent: bool, failure: DeliveryFailure | None
) -> None:
    harness.lies("POST", status, code=code)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(HOME, view())
    assert (raised.value.permanent, raised.value.hindrance) == (permanent, failure)
    assert bool(raised.value.retry_after) is (code == 40003), "only this error has a retry delay"
    assert raised.value.away is (status in (401, 403) and code == 0), "these errors are outages"


async def test_a_private_conversation_is_opened_once(harness: Wire) -> None:
    ana = ChannelRef.private(AccountRef("discord", "", "700000000000000001"))
    for nonce in ("a" * 24, "b" * 24):
        await harness.gateway.post(ana, view(nonce=nonce))
    assert [request.path for request in harness.discord.requests].count("/users/@me/channels") == 1
    assert {message["channel_id"] for message in harness.discord.messages.values()} == {
        harness.discord.private["700000000000000001"]
    }


async def test_private_conversations_are_opened_slowly(harness: Wire) -> None:
    channels = [
        ChannelRef.private(AccountRef("discord", "", f"70000000000000000{number}")) for number in range(6)
    ]
    for number, channel in enumerate(channels[:5]):
        await harness.gateway.post(channel, view(nonce=f"{number}" * 24))
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(channels[5], view(nonce="5" * 24))
    assert raised.value.retry_after == 60
    harness.clock.move(timedelta(minutes=1))
    await harness.gateway.post(channels[5], view(nonce="5" * 24))


def item(title: str, *labels: str) -> tuple[Block, ...]:
    description = Text("{text}", text=title)
    row = (
        Button(Text("{text}", text=label), "me", (("page", f"{title} {label}"),), about=description)
        for label in labels
    )
    return Paragraph(description), ButtonRow(tuple(row))


async def test_a_private_message_is_one_request_with_its_text_as_content(harness: Wire) -> None:
    await harness.gateway.open_conversation(PRIVATE)
    harness.discord.requests.clear()
    posted = await harness.gateway.post(PRIVATE, view(*item("Adopt", "Yes", "No")))
    (request,) = harness.discord.requests
    assert (request.method, request.body["content"]) == ("POST", "Adopt")
    assert not request.body.get("flags", 0) & (1 << 15 | 1 << 12), "no layout, and not silent"
    assert list(buttons(request.body)) == ["Yes", "No"]
    await harness.gateway.edit(posted, view(Paragraph(Text("You voted yes."))))
    assert harness.said == ["You voted yes."]


async def test_in_a_private_message_items_and_their_buttons_share_a_number(harness: Wire) -> None:
    items = (block for title in "ABCDE" for block in item(title, "Yes", "No", "Abstain"))
    await harness.gateway.post(PRIVATE, view(*items, ButtonRow((Button(Text("Settings"), "settings"),))))
    (message,) = harness.discord.messages.values()
    assert message["content"].startswith("1 · A\n\n2 · B")
    rows = [[button["label"] for button in row["components"]] for row in message["components"]]
    assert rows[0] == ["1 · Yes", "1 · No", "1 · Abstain"]
    assert rows[4] == ["5 · Yes", "5 · No", "5 · Abstain", "Settings"]


async def test_in_a_private_message_an_item_stays_with_its_buttons(harness: Wire) -> None:
    items = (block for title in "ABCDEF" for block in item(title, "Yes", "No", "Abstain"))
    await harness.gateway.post(PRIVATE, view(*items))
    _, second = harness.discord.messages.values()
    assert (second["content"], list(buttons(second))) == ("6 · F", ["6 · Yes", "6 · No", "6 · Abstain"])


@pytest.mark.parametrize("paragraphs", [1, 5])
async def test_a_private_message_is_found_again_even_if_it_is_long_or_has_no_buttons(
    harness: Wire, paragraphs: int
) -> None:
    texts = [str(number) * 900 for number in range(paragraphs)]
    posted = await harness.gateway.post(
        PRIVATE, view(*(Paragraph(Text("{text}", text=text)) for text in texts))
    )
    assert "\n\n".join(harness.said) == "\n\n".join(texts)
    harness.clock.move(timedelta(minutes=10))
    assert await harness.gateway.find(PRIVATE, NONCE, NOW) == posted


async def test_a_thread_is_written_to_itself(harness: Wire) -> None:
    thread = ChannelRef("discord", payloads.GUILD, payloads.HOME, "400000000000000009")
    await harness.gateway.post(thread, view())
    assert [message["channel_id"] for message in harness.discord.messages.values()] == ["400000000000000009"]


async def test_twenty_five_buttons_fit_one_message(harness: Wire) -> None:
    label = Text("x")
    rows = tuple(
        ButtonRow(tuple(Button(label, "poll show", (("poll", f"{row}-{column}"),)) for column in range(5)))
        for row in range(5)
    )
    posted = await harness.gateway.post(HOME, view(Paragraph(Text("Which?")), *rows))
    assert "." not in posted.message


async def test_a_limit_says_how_long(harness: Wire) -> None:
    headers, body = {"Via": "1.1 google"}, {"message": "no", "retry_after": 2999.5, "global": False}
    harness.discord.faults.append(Fault(POSTS, 429, headers=headers, body=body))
    for _ in range(2):
        with pytest.raises(GatewayError) as limited:
            await harness.gateway.post(HOME, view())
        assert 2000 < (limited.value.retry_after or 0) <= 2999.5
        assert (limited.value.permanent, limited.value.fate) == (False, DeliveryOutcome.NOT_SENT)
    assert [request.path for request in harness.discord.requests].count(POSTS) == 1


@pytest.mark.parametrize("headers", [{}, {"Via": "1.1 google"}])
async def test_a_limit_without_a_number_is_no_failure(harness: Wire, headers: dict[str, str]) -> None:
    """The limit on editing old messages gives no delay, and neither does a proxy's."""
    posted = await harness.gateway.post(HOME, view())
    old = Fault(POSTS, 429, headers=headers, body={"message": "Maximum number of edits", "code": 30046})
    harness.discord.faults += [old, old]
    for call, alone in (
        (harness.gateway.edit(posted, view()), True),
        (harness.gateway.post(HOME, view(nonce="b" * 24)), False),
    ):
        with pytest.raises(GatewayError) as raised:
            await call
        assert raised.value.retry_after
        assert (raised.value.permanent, raised.value.fate, raised.value.alone) == (
            False,
            DeliveryOutcome.NOT_SENT,
            alone,
        )
    await harness.gateway.post(HOME, view(nonce="c" * 24))


async def test_without_a_connection_it_waits(harness: Wire) -> None:
    harness.gateway.client = None
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(HOME, view())
    assert raised.value.away
    assert raised.value.fate is DeliveryOutcome.NOT_SENT


async def test_a_result_has_its_colour_and_a_bar_for_each_stakeholder_group(harness: Wire) -> None:
    rows = ((Text("Government"), (3, 1, 0)), (Text("Youth"), (2, 0, 0)))
    votes = Breakdown((Text("yes"), Text("no"), Text("abstained")), rows)
    state = StatusLine(Text("Passed."), Text("5 yes, 1 no."), Tone.DONE)
    ref = await harness.gateway.post(HOME, view(state, votes))
    await harness.gateway.edit(ref, view(state, votes))
    (message,) = harness.discord.messages.values()
    (container,) = message["components"]
    assert container["accent_color"] == 0x009E73
    status, *bars = container["components"]
    assert status["content"] == "✓ **Passed.** 5 yes, 1 no."
    assert [bars[0]["content"], bars[2]["content"]] == ["Government: 3 yes, 1 no", "Youth: 2 yes"]
    for line, picture in zip(bars[::2], bars[1::2], strict=True):
        assert picture["items"][0]["description"] == line["content"], "the alt text repeats the line"
    colors = set(zlib.decompress(drawn("bar-3-1-0.png").partition(b"IDAT")[2][:-16])[1:])
    assert colors == {0, 1, 2}, "yes, no and the transparent gap"


async def test_a_role_has_those_whose_turn_it_is(harness: Wire) -> None:
    harness.discord.may |= GIVE
    role, (ana, ben) = (
        ChannelRef("discord", payloads.GUILD, "&5"),
        (AccountRef("discord", "", user_id) for user_id in "78"),
    )
    assignment = await harness.gateway.post(role, replace(view(), bearers=(ana,)))
    assert harness.discord.roles == {"7": ["5"]}
    assignment = await harness.gateway.edit(assignment, replace(view(), bearers=(ben,)))
    assert harness.discord.roles == {"7": [], "8": ["5"]}
    harness.discord.may &= ~GIVE
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.delete(assignment)
    assert raised.value.hindrance is DeliveryFailure.SHUT_OUT
    assert not harness.discord.messages


async def test_a_new_card_rings_for_roles(harness: Wire) -> None:
    await harness.gateway.post(HOME, replace(view(), rings=("5",)))
    first = next(request.body for request in harness.discord.requests if request.path.endswith("/messages"))
    assert first["content"] == "<@&5> Tea at four."
    assert first["allowed_mentions"] == {"parse": [], "users": [], "roles": [5]}
