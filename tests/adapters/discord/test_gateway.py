"""Tests of posting, editing and finding messages, including failed and uncertain deliveries."""

from collections.abc import AsyncIterator
from dataclasses import dataclass, replace
from datetime import datetime, timedelta

import pytest
from discord.http import Route

from adapters.discord.gateway import DiscordGateway
from adapters.discord.listeners import DiscordClient
from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph
from bot.contracts.interactions import MessageContent, UserLocale
from bot.delivery_failures import DeliveryFailure
from bot.errors import DeliveryOutcome, GatewayError
from bot.i18n import ShortDateTime, Text
from bot.ports.gateways import MessageSearchUnsupportedError, PartialDeliveryError
from bot.system import VirtualClock
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_permissions import MANAGE_ROLES
from tests.adapters.discord.fake_server import FakeDiscord, InjectedFault
from tests.adapters.discord.users import get_buttons, get_text

NOW = datetime.fromisoformat(payloads.NOW)
CHANNEL = ChannelRef("discord", payloads.GUILD_ID, payloads.CHANNEL_ID)
MESSAGES_PATH = f"/channels/{payloads.CHANNEL_ID}/messages"
NONCE = "a" * 24
DM_CHANNEL = ChannelRef.for_private_conversation(AccountRef("discord", "", "700000000000000001"))


def make_content(*blocks: Block, nonce: str = NONCE) -> MessageContent:
    return MessageContent(blocks or (Paragraph(Text("Tea at four.")),), UserLocale("en"), nonce)


@dataclass(slots=True)
class GatewayHarness:
    """A Discord gateway connected to a fake server, with a virtual clock."""

    server: FakeDiscord
    clock: VirtualClock
    gateway: DiscordGateway

    @property
    def message_texts(self) -> list[str]:
        """The texts of all messages on the server."""
        return [get_text(message) for message in self.server.messages.values()]

    def fail_next_request(self, method: str, status: int = 500, *, after: bool = False, code: int = 0) -> None:
        """Inject a fault into the next message request for the default channel."""
        self.server.faults.append(
            InjectedFault(MESSAGES_PATH, status, after=after, body={"message": "no", "code": code}, method=method)
        )


@pytest.fixture
async def harness(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[GatewayHarness]:
    server = FakeDiscord()
    await server.start()
    monkeypatch.setattr(Route, "BASE", f"{server.base_url}/api/v10")
    clock = VirtualClock(NOW)
    gateway = DiscordGateway(clock)
    async with DiscordClient() as client:
        await client.login(server.token)
        gateway.client = client
        yield GatewayHarness(server, clock, gateway)
    await server.stop()
    assert server.violations == []


async def test_deleting_a_message_is_idempotent(harness: GatewayHarness) -> None:
    posted = await harness.gateway.post(CHANNEL, make_content())
    await harness.gateway.delete(posted)
    assert not harness.server.messages
    await harness.gateway.delete(posted)  # The message is already deleted.


async def test_uncertain_post_is_resent_while_nonce_is_fresh(harness: GatewayHarness) -> None:
    harness.fail_next_request("POST", after=True)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(CHANNEL, make_content())
    assert raised.value.outcome is DeliveryOutcome.UNKNOWN
    harness.clock.advance(timedelta(seconds=90))
    assert await harness.gateway.find(CHANNEL, NONCE, NOW) is None
    assert not [
        request for request in harness.server.requests if request.method == "GET" and request.path == MESSAGES_PATH
    ]
    posted = await harness.gateway.post(CHANNEL, make_content())
    assert [posted.message] == list(harness.server.messages)


@pytest.mark.parametrize("failing_method", ["POST", "PATCH"])
async def test_uncertain_post_is_found_and_completed_later(harness: GatewayHarness, failing_method: str) -> None:
    """A post is created as a notification line and then edited into a card. Either request may fail."""
    harness.fail_next_request(failing_method, 503, after=failing_method == "POST")
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(CHANNEL, make_content())
    assert raised.value.outcome is DeliveryOutcome.UNKNOWN
    first = next(iter(harness.server.messages))
    assert harness.server.messages[first]["content"] == "Tea at four.", "a readable line remains"
    await harness.gateway.post(CHANNEL, make_content(nonce="b" * 24))
    harness.clock.advance(timedelta(minutes=10))
    with pytest.raises(PartialDeliveryError) as incomplete:
        await harness.gateway.find(CHANNEL, NONCE, NOW)
    assert incomplete.value.message.message == first
    await harness.gateway.edit(incomplete.value.message, make_content(Paragraph(Text("Tea at five."))))
    assert harness.message_texts == ["Tea at five.", "Tea at four."]
    assert await harness.gateway.find(CHANNEL, NONCE, NOW) == incomplete.value.message


async def test_card_is_first_posted_as_notification_line(harness: GatewayHarness) -> None:
    """Push notifications show nothing of a card, and edits notify nobody, so the line has the mentions."""
    ana = AccountRef("discord", "", "700000000000000001")
    vote = ButtonRow((Button(Text("Yes"), "inbox"),))
    content = make_content(Heading(Text("Send the follow-up?")), Paragraph(Text("{name} asked.", name=ana)), vote)
    push = Text(
        "{question} Voting closes {closes}.",
        question="Send the [follow-up](https://a.example)?",
        closes=ShortDateTime(NOW),
    )
    await harness.gateway.post(CHANNEL, replace(content, notification_text=push, locale=UserLocale(now=NOW)))
    created, edited = (request.body for request in harness.server.requests[-2:])
    line = "Send the [follow-up] (https://a.example)? Voting closes Tue 1 Dec, 09:00 UTC. <@700000000000000001>"
    assert created["content"] == line
    assert [button["label"] for row in created["components"] for button in row["components"]] == ["Yes"]
    assert created["allowed_mentions"]["users"] == [700000000000000001]
    assert (edited["content"], edited["flags"]) == (None, 1 << 15)
    (message,) = harness.server.messages.values()
    assert get_text(message) == "## Send the follow-up?\n<@700000000000000001> asked."


async def test_silent_result_is_not_sent_as_reply(harness: GatewayHarness) -> None:
    card = await harness.gateway.post(CHANNEL, make_content())
    result = replace(make_content(Paragraph(Text("Passed.")), nonce="b" * 24), reply_to=card, is_silent=True)
    await harness.gateway.post(CHANNEL, result)
    created = harness.server.requests[-2].body
    assert "message_reference" not in created
    assert created["flags"] & 1 << 12


async def test_pin_system_message_is_deleted(harness: GatewayHarness) -> None:
    card = await harness.gateway.post(CHANNEL, replace(make_content(), is_pinned=True))
    assert harness.server.pinned == list(harness.server.messages) == [card.message]


async def test_undelivered_message_is_not_found(harness: GatewayHarness) -> None:
    harness.fail_next_request("POST", 503)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(CHANNEL, make_content())
    assert raised.value.outcome is DeliveryOutcome.UNKNOWN
    harness.clock.advance(timedelta(minutes=10))
    assert await harness.gateway.find(CHANNEL, NONCE, NOW) is None


async def test_search_is_unsupported_without_history_access(harness: GatewayHarness) -> None:
    harness.clock.advance(timedelta(minutes=10))
    harness.fail_next_request("GET", 403, code=50001)
    with pytest.raises(MessageSearchUnsupportedError):
        await harness.gateway.find(CHANNEL, NONCE, NOW)


async def test_proxy_error_during_search_is_temporary(harness: GatewayHarness) -> None:
    harness.clock.advance(timedelta(minutes=10))
    harness.fail_next_request("GET", 403)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.find(CHANNEL, NONCE, NOW)
    assert not raised.value.permanent


async def test_search_in_busy_channel_succeeds_only_within_history_limit(harness: GatewayHarness) -> None:
    first = await harness.gateway.post(CHANNEL, make_content())
    for number in range(110):
        other = payloads.make_snowflake()
        body = {"components": [{"type": 10, "content": str(number), "id": 1}]}
        harness.server.messages[other] = payloads.make_message(other, payloads.CHANNEL_ID, body)
    harness.clock.advance(timedelta(minutes=10))
    assert await harness.gateway.find(CHANNEL, NONCE, NOW) == first
    with pytest.raises(MessageSearchUnsupportedError):
        await harness.gateway.find(CHANNEL, "b" * 24, NOW)


async def test_failed_search_can_be_retried(harness: GatewayHarness) -> None:
    harness.clock.advance(timedelta(minutes=10))
    harness.fail_next_request("GET", 503)
    with pytest.raises(GatewayError):
        await harness.gateway.find(CHANNEL, NONCE, NOW)
    assert await harness.gateway.find(CHANNEL, NONCE, NOW) is None


async def test_malformed_response_makes_post_uncertain_but_edit_succeed(harness: GatewayHarness) -> None:
    posted = await harness.gateway.post(CHANNEL, make_content())
    harness.fail_next_request("PATCH", 200)
    assert await harness.gateway.edit(posted, make_content()) == posted
    harness.fail_next_request("POST", 200)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(CHANNEL, make_content(nonce="b" * 24))
    assert raised.value.outcome is DeliveryOutcome.UNKNOWN


async def test_editing_deleted_message_fails_permanently(harness: GatewayHarness) -> None:
    posted = await harness.gateway.post(CHANNEL, make_content())
    harness.server.messages.clear()
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.edit(posted, make_content())
    assert raised.value.permanent
    assert raised.value.failure is DeliveryFailure.DELETED


async def test_uncertain_post_that_was_deleted_is_not_reposted(harness: GatewayHarness) -> None:
    """Discord answers a repeated nonce with Unknown Message if the message has been deleted."""
    harness.fail_next_request("POST", after=True)
    with pytest.raises(GatewayError):
        await harness.gateway.post(CHANNEL, make_content())
    harness.server.messages.clear()
    assert await harness.gateway.find(CHANNEL, NONCE, NOW) is None
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(CHANNEL, make_content())
    assert raised.value.permanent
    assert raised.value.failure is DeliveryFailure.DELETED
    assert harness.message_texts == []


@pytest.mark.parametrize(
    ("status", "code", "permanent", "failure"),
    [
        (403, 50001, True, DeliveryFailure.NO_ACCESS),
        (403, 50013, True, DeliveryFailure.NO_ACCESS),
        (403, 50007, True, DeliveryFailure.RECIPIENT_REFUSED),
        (403, 50278, True, DeliveryFailure.NO_SHARED_SERVER),
        (400, 40003, False, None),
        (403, 160005, True, DeliveryFailure.LOCKED),
        (400, 200000, True, DeliveryFailure.BLOCKED),
        (403, 0, False, None),
        (404, 0, False, None),
        (404, 10003, True, DeliveryFailure.NO_CHANNEL),
        (400, 50035, True, DeliveryFailure.INVALID_MESSAGE),
        (401, 0, False, None),
    ],
)
async def test_error_code_is_mapped_to_delivery_failure(
    harness: GatewayHarness, status: int, code: int, permanent: bool, failure: DeliveryFailure | None
) -> None:
    harness.fail_next_request("POST", status, code=code)
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(CHANNEL, make_content())
    assert (raised.value.permanent, raised.value.failure) == (permanent, failure)
    assert bool(raised.value.retry_after) is (code == 40003), "only this error has a retry delay"
    assert raised.value.is_outage is (status in (401, 403) and code == 0), "these errors are outages"


async def test_dm_channel_is_opened_once(harness: GatewayHarness) -> None:
    ana = ChannelRef.for_private_conversation(AccountRef("discord", "", "700000000000000001"))
    for nonce in ("a" * 24, "b" * 24):
        await harness.gateway.post(ana, make_content(nonce=nonce))
    assert [request.path for request in harness.server.requests].count("/users/@me/channels") == 1
    assert {message["channel_id"] for message in harness.server.messages.values()} == {
        harness.server.dm_channels["700000000000000001"]
    }


async def test_opening_dm_channels_is_throttled(harness: GatewayHarness) -> None:
    channels = [
        ChannelRef.for_private_conversation(AccountRef("discord", "", f"70000000000000000{number}"))
        for number in range(6)
    ]
    for number, channel in enumerate(channels[:5]):
        await harness.gateway.post(channel, make_content(nonce=f"{number}" * 24))
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(channels[5], make_content(nonce="5" * 24))
    assert raised.value.retry_after == 60
    harness.clock.advance(timedelta(minutes=1))
    await harness.gateway.post(channels[5], make_content(nonce="5" * 24))


def make_item_blocks(title: str, *labels: str) -> tuple[Block, ...]:
    description = Text("{text}", text=title)
    row = (
        Button(
            Text("{text}", text=label),
            "inbox",
            (("page", f"{title} {label}"),),
            screen_reader_context=description,
        )
        for label in labels
    )
    return Paragraph(description), ButtonRow(tuple(row))


async def test_direct_message_is_one_request_with_plain_content(harness: GatewayHarness) -> None:
    await harness.gateway.open_conversation(DM_CHANNEL)
    harness.server.requests.clear()
    posted = await harness.gateway.post(DM_CHANNEL, make_content(*make_item_blocks("Adopt", "Yes", "No")))
    (request,) = harness.server.requests
    assert (request.method, request.body["content"]) == ("POST", "Adopt")
    assert not request.body.get("flags", 0) & (1 << 15 | 1 << 12), "no layout, and not silent"
    assert list(get_buttons(request.body)) == ["Yes", "No"]
    await harness.gateway.edit(posted, make_content(Paragraph(Text("You voted Yes."))))
    assert harness.message_texts == ["You voted Yes."]


async def test_direct_message_numbers_items_and_their_buttons(harness: GatewayHarness) -> None:
    items = (block for title in "ABCDE" for block in make_item_blocks(title, "Yes", "No", "Abstain"))
    await harness.gateway.post(DM_CHANNEL, make_content(*items, ButtonRow((Button(Text("Settings"), "settings"),))))
    (message,) = harness.server.messages.values()
    assert message["content"].startswith("1 · A\n\n2 · B")
    rows = [[button["label"] for button in row["components"]] for row in message["components"]]
    assert rows[0] == ["1 · Yes", "1 · No", "1 · Abstain"]
    assert rows[4] == ["5 · Yes", "5 · No", "5 · Abstain", "Settings"]


async def test_direct_message_keeps_item_on_same_page_as_its_buttons(harness: GatewayHarness) -> None:
    items = (block for title in "ABCDEF" for block in make_item_blocks(title, "Yes", "No", "Abstain"))
    await harness.gateway.post(DM_CHANNEL, make_content(*items))
    _, second = harness.server.messages.values()
    assert (second["content"], list(get_buttons(second))) == ("6 · F", ["6 · Yes", "6 · No", "6 · Abstain"])


@pytest.mark.parametrize("paragraphs", [1, 5])
async def test_direct_message_is_found_even_if_long_or_without_buttons(
    harness: GatewayHarness, paragraphs: int
) -> None:
    texts = [str(number) * 900 for number in range(paragraphs)]
    posted = await harness.gateway.post(
        DM_CHANNEL, make_content(*(Paragraph(Text("{text}", text=text)) for text in texts))
    )
    assert "\n\n".join(harness.message_texts) == "\n\n".join(texts)
    harness.clock.advance(timedelta(minutes=10))
    assert await harness.gateway.find(DM_CHANNEL, NONCE, NOW) == posted


async def test_message_for_thread_is_posted_in_thread(harness: GatewayHarness) -> None:
    thread = ChannelRef("discord", payloads.GUILD_ID, payloads.CHANNEL_ID, "400000000000000009")
    await harness.gateway.post(thread, make_content())
    assert [message["channel_id"] for message in harness.server.messages.values()] == ["400000000000000009"]


async def test_twenty_five_buttons_fit_one_message(harness: GatewayHarness) -> None:
    label = Text("x")
    rows = tuple(
        ButtonRow(tuple(Button(label, "poll show", (("poll", f"{row}-{column}"),)) for column in range(5)))
        for row in range(5)
    )
    posted = await harness.gateway.post(CHANNEL, make_content(Paragraph(Text("Which?")), *rows))
    assert "." not in posted.message


async def test_rate_limit_error_reports_retry_delay(harness: GatewayHarness) -> None:
    headers, body = {"Via": "1.1 google"}, {"message": "no", "retry_after": 2999.5, "global": False}
    harness.server.faults.append(InjectedFault(MESSAGES_PATH, 429, headers=headers, body=body))
    for _ in range(2):
        with pytest.raises(GatewayError) as limited:
            await harness.gateway.post(CHANNEL, make_content())
        assert 2000 < (limited.value.retry_after or 0) <= 2999.5
        assert (limited.value.permanent, limited.value.outcome) == (False, DeliveryOutcome.NOT_SENT)
    assert [request.path for request in harness.server.requests].count(MESSAGES_PATH) == 1


@pytest.mark.parametrize("headers", [{}, {"Via": "1.1 google"}])
async def test_rate_limit_without_delay_is_temporary(harness: GatewayHarness, headers: dict[str, str]) -> None:
    """The limit on editing old messages gives no delay, and neither does a proxy's."""
    posted = await harness.gateway.post(CHANNEL, make_content())
    old = InjectedFault(MESSAGES_PATH, 429, headers=headers, body={"message": "Maximum number of edits", "code": 30046})
    harness.server.faults += [old, old]
    for call, alone in (
        (harness.gateway.edit(posted, make_content()), True),
        (harness.gateway.post(CHANNEL, make_content(nonce="b" * 24)), False),
    ):
        with pytest.raises(GatewayError) as raised:
            await call
        assert raised.value.retry_after
        assert (raised.value.permanent, raised.value.outcome, raised.value.delays_only_this_message) == (
            False,
            DeliveryOutcome.NOT_SENT,
            alone,
        )
    await harness.gateway.post(CHANNEL, make_content(nonce="c" * 24))


async def test_post_without_client_is_reported_as_outage(harness: GatewayHarness) -> None:
    harness.gateway.client = None
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.post(CHANNEL, make_content())
    assert raised.value.is_outage
    assert raised.value.outcome is DeliveryOutcome.NOT_SENT


async def test_role_moves_to_new_assignee(harness: GatewayHarness) -> None:
    role, (ana, ben) = (
        ChannelRef("discord", payloads.GUILD_ID, "&5"),
        (AccountRef("discord", "", user_id) for user_id in "78"),
    )
    harness.server.users |= {user_id: {"id": user_id, "username": user_id} for user_id in "78"}
    assignment = await harness.gateway.post(role, replace(make_content(), accounts_to_hold_role=(ana,)))
    assert harness.server.member_roles == {"7": ["5"]}
    assignment = await harness.gateway.edit(assignment, replace(make_content(), accounts_to_hold_role=(ben,)))
    assert harness.server.member_roles == {"7": [], "8": ["5"]}
    harness.server.bot_permissions &= ~MANAGE_ROLES
    with pytest.raises(GatewayError) as raised:
        await harness.gateway.delete(assignment)
    assert raised.value.failure is DeliveryFailure.NO_ACCESS
    assert not harness.server.messages


async def test_new_card_mentions_roles(harness: GatewayHarness) -> None:
    await harness.gateway.post(CHANNEL, replace(make_content(), notified_role_ids=("5",)))
    first = next(request.body for request in harness.server.requests if request.path.endswith("/messages"))
    assert first["content"] == "<@&5> Tea at four."
    assert first["allowed_mentions"] == {"parse": [], "users": [], "roles": [5]}
