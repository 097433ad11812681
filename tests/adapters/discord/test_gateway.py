"""Posts and edits of what was promised: what arrived, what was lost, what nobody knows."""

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
    discord: Discord
    clock: VirtualClock
    gateway: DiscordGateway

    @property
    def said(self) -> list[str]:
        return [text_of(each) for each in self.discord.messages.values()]

    def lies(self, method: str, status: int = 500, *, after: bool = False, code: int = 0) -> None:
        """The next request to the home meets a fault."""
        self.discord.faults.append(
            Fault(POSTS, status, after=after, body={"message": "no", "code": code}, method=method)
        )


@pytest.fixture
async def wire(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Wire]:
    double = Discord()
    await double.start()
    monkeypatch.setattr(Route, "BASE", f"{double.base}/api/v10")
    clock = VirtualClock(NOW)
    gateway = DiscordGateway(clock)
    async with Client() as client:
        await client.login(double.token)
        gateway.client = client
        yield Wire(double, clock, gateway)
    await double.stop()
    assert double.wrong == []


async def test_a_post_can_be_deleted(wire: Wire) -> None:
    posted = await wire.gateway.post(HOME, view())
    await wire.gateway.delete(posted)
    assert not wire.discord.messages
    await wire.gateway.delete(posted)  # Somebody else was faster.


async def test_what_nobody_knows_is_sent_again_while_discord_knows_the_nonce(wire: Wire) -> None:
    wire.lies("POST", after=True)
    with pytest.raises(GatewayError) as cut:
        await wire.gateway.post(HOME, view())
    assert cut.value.fate is DeliveryOutcome.UNKNOWN
    wire.clock.move(timedelta(seconds=90))
    assert await wire.gateway.find(HOME, NONCE, NOW) is None
    assert not [each for each in wire.discord.requests if each.method == "GET" and each.path == POSTS]
    posted = await wire.gateway.post(HOME, view())
    assert [posted.message] == list(wire.discord.messages)


@pytest.mark.parametrize("lost", ["POST", "PATCH"])
async def test_later_it_is_looked_for_and_completed(wire: Wire, lost: str) -> None:
    """A post is created with its line for notifications, then edited into the card: any of it may get lost."""
    wire.lies(lost, 503, after=lost == "POST")
    with pytest.raises(GatewayError) as cut:
        await wire.gateway.post(HOME, view())
    assert cut.value.fate is DeliveryOutcome.UNKNOWN
    first = next(iter(wire.discord.messages))
    assert wire.discord.messages[first]["content"] == "Tea at four.", "a readable line remains"
    await wire.gateway.post(HOME, view(nonce="b" * 24))
    wire.clock.move(timedelta(minutes=10))
    with pytest.raises(Incomplete) as found:
        await wire.gateway.find(HOME, NONCE, NOW)
    assert found.value.message.message == first
    await wire.gateway.edit(found.value.message, view(Paragraph(Text("Tea at five."))))
    assert wire.said == ["Tea at five.", "Tea at four."]
    assert await wire.gateway.find(HOME, NONCE, NOW) == found.value.message


async def test_phones_show_a_line_of_its_own(wire: Wire) -> None:
    """They show nothing of a card. An edit pings nobody, so who is meant is named before it."""
    ana = AccountRef("discord", "", "700000000000000001")
    vote = ButtonRow((Button(Text("Yes"), "me"),))
    shown = view(Heading(Text("Send the follow-up?")), Paragraph(Text("{who} asked.", who=ana)), vote)
    push = Text(
        "{question} Vote by {closes}.",
        question="Send the [follow-up](https://a.example)?",
        closes=RelativeTime(NOW),
    )
    await wire.gateway.post(HOME, replace(shown, push=push, reader=UserLocale(now=NOW)))
    created, edited = (each.body for each in wire.discord.requests[-2:])
    line = "Send the [follow-up] (https://a.example)? Vote by Tue 1 Dec, 09:00 UTC. <@700000000000000001>"
    assert created["content"] == line
    assert [button["label"] for row in created["components"] for button in row["components"]] == ["Yes"]
    assert created["allowed_mentions"]["users"] == [700000000000000001]
    assert (edited["content"], edited["flags"]) == (None, 1 << 15)
    (message,) = wire.discord.messages.values()
    assert text_of(message) == "### Send the follow-up?\n<@700000000000000001> asked."


async def test_a_result_is_a_plain_post_without_a_sound(wire: Wire) -> None:
    card = await wire.gateway.post(HOME, view())
    answer = replace(view(Paragraph(Text("Passed.")), nonce="b" * 24), answers=card, is_silent=True)
    await wire.gateway.post(HOME, answer)
    created = wire.discord.requests[-2].body
    assert "message_reference" not in created
    assert created["flags"] & 1 << 12


async def test_the_line_about_a_pin_is_deleted(wire: Wire) -> None:
    wire.discord.may |= PIN
    card = await wire.gateway.post(HOME, replace(view(), is_pinned=True))
    assert wire.discord.pinned == list(wire.discord.messages) == [card.message]


async def test_what_never_arrived_is_not_found(wire: Wire) -> None:
    wire.lies("POST", 503)
    with pytest.raises(GatewayError) as lost:
        await wire.gateway.post(HOME, view())
    assert lost.value.fate is DeliveryOutcome.UNKNOWN
    wire.clock.move(timedelta(minutes=10))
    assert await wire.gateway.find(HOME, NONCE, NOW) is None


async def test_where_the_history_is_closed_nobody_can_say(wire: Wire) -> None:
    wire.clock.move(timedelta(minutes=10))
    wire.lies("GET", 403, code=50001)
    with pytest.raises(SearchUnsupportedError):
        await wire.gateway.find(HOME, NONCE, NOW)


async def test_who_stands_before_discord_is_asked_again(wire: Wire) -> None:
    wire.clock.move(timedelta(minutes=10))
    wire.lies("GET", 403)
    with pytest.raises(GatewayError) as passing:
        await wire.gateway.find(HOME, NONCE, NOW)
    assert not passing.value.permanent


async def test_nor_where_too_much_was_said_since_unless_it_is_among_it(wire: Wire) -> None:
    first = await wire.gateway.post(HOME, view())
    for number in range(110):
        other = payloads.snowflake()
        body = {"components": [{"type": 10, "content": str(number), "id": 1}]}
        wire.discord.messages[other] = payloads.message(other, payloads.HOME, body)
    wire.clock.move(timedelta(minutes=10))
    assert await wire.gateway.find(HOME, NONCE, NOW) == first
    with pytest.raises(SearchUnsupportedError):
        await wire.gateway.find(HOME, "b" * 24, NOW)


async def test_a_failure_of_the_search_is_tried_again(wire: Wire) -> None:
    wire.clock.move(timedelta(minutes=10))
    wire.lies("GET", 503)
    with pytest.raises(GatewayError):
        await wire.gateway.find(HOME, NONCE, NOW)
    assert await wire.gateway.find(HOME, NONCE, NOW) is None


async def test_an_answer_that_cannot_be_read_leaves_a_post_in_doubt_and_an_edit_done(wire: Wire) -> None:
    posted = await wire.gateway.post(HOME, view())
    wire.lies("PATCH", 200)
    assert await wire.gateway.edit(posted, view()) == posted
    wire.lies("POST", 200)
    with pytest.raises(GatewayError) as odd:
        await wire.gateway.post(HOME, view(nonce="b" * 24))
    assert odd.value.fate is DeliveryOutcome.UNKNOWN


async def test_an_edit_of_what_is_gone_is_given_up(wire: Wire) -> None:
    posted = await wire.gateway.post(HOME, view())
    wire.discord.messages.clear()
    with pytest.raises(GatewayError) as gone:
        await wire.gateway.edit(posted, view())
    assert gone.value.permanent
    assert gone.value.hindrance is DeliveryFailure.DELETED


async def test_what_somebody_deleted_while_it_was_doubtful_is_not_said_again(wire: Wire) -> None:
    """Sent again with its nonce, Discord says that it was there and is not any more."""
    wire.lies("POST", after=True)
    with pytest.raises(GatewayError):
        await wire.gateway.post(HOME, view())
    wire.discord.messages.clear()
    assert await wire.gateway.find(HOME, NONCE, NOW) is None
    with pytest.raises(GatewayError) as gone:
        await wire.gateway.post(HOME, view())
    assert gone.value.permanent
    assert gone.value.hindrance is DeliveryFailure.DELETED
    assert wire.said == []


@pytest.mark.parametrize(
    ("status", "code", "permanent", "hindrance"),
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
    wire: Wire, status: int, code: int, permanent: bool, hindrance: DeliveryFailure | None
) -> None:
    wire.lies("POST", status, code=code)
    with pytest.raises(GatewayError) as refused:
        await wire.gateway.post(HOME, view())
    assert (refused.value.permanent, refused.value.hindrance) == (permanent, hindrance)
    assert bool(refused.value.retry_after) is (code == 40003), "it passes"
    assert refused.value.away is (status in (401, 403) and code == 0), "it is not about this message"


async def test_a_private_conversation_is_opened_once(wire: Wire) -> None:
    ana = ChannelRef.private(AccountRef("discord", "", "700000000000000001"))
    for nonce in ("a" * 24, "b" * 24):
        await wire.gateway.post(ana, view(nonce=nonce))
    assert [each.path for each in wire.discord.requests].count("/users/@me/channels") == 1
    assert {each["channel_id"] for each in wire.discord.messages.values()} == {
        wire.discord.private["700000000000000001"]
    }


async def test_private_conversations_are_opened_slowly(wire: Wire) -> None:
    people = [
        ChannelRef.private(AccountRef("discord", "", f"70000000000000000{number}")) for number in range(6)
    ]
    for number, each in enumerate(people[:5]):
        await wire.gateway.post(each, view(nonce=f"{number}" * 24))
    with pytest.raises(GatewayError) as later:
        await wire.gateway.post(people[5], view(nonce="5" * 24))
    assert later.value.retry_after == 60
    wire.clock.move(timedelta(minutes=1))
    await wire.gateway.post(people[5], view(nonce="5" * 24))


def item(title: str, *labels: str) -> tuple[Block, ...]:
    about = Text("{text}", text=title)
    row = (
        Button(Text("{text}", text=label), "me", (("page", f"{title} {label}"),), about=about)
        for label in labels
    )
    return Paragraph(about), ButtonRow(tuple(row))


async def test_a_private_message_is_one_request_with_its_text_as_content(wire: Wire) -> None:
    await wire.gateway.open_conversation(PRIVATE)
    wire.discord.requests.clear()
    posted = await wire.gateway.post(PRIVATE, view(*item("Adopt", "Yes", "No")))
    (request,) = wire.discord.requests
    assert (request.method, request.body["content"]) == ("POST", "Adopt")
    assert not request.body.get("flags", 0) & (1 << 15 | 1 << 12), "no layout, and not silent"
    assert list(buttons(request.body)) == ["Yes", "No"]
    await wire.gateway.edit(posted, view(Paragraph(Text("You voted yes."))))
    assert wire.said == ["You voted yes."]


async def test_in_a_private_message_items_and_their_buttons_share_a_number(wire: Wire) -> None:
    items = (block for title in "ABCDE" for block in item(title, "Yes", "No", "Abstain"))
    await wire.gateway.post(PRIVATE, view(*items, ButtonRow((Button(Text("Settings"), "settings"),))))
    (message,) = wire.discord.messages.values()
    assert message["content"].startswith("1 · A\n\n2 · B")
    rows = [[button["label"] for button in row["components"]] for row in message["components"]]
    assert rows[0] == ["1 · Yes", "1 · No", "1 · Abstain"]
    assert rows[4] == ["5 · Yes", "5 · No", "5 · Abstain", "Settings"]


async def test_in_a_private_message_an_item_stays_with_its_buttons(wire: Wire) -> None:
    items = (block for title in "ABCDEF" for block in item(title, "Yes", "No", "Abstain"))
    await wire.gateway.post(PRIVATE, view(*items))
    _, second = wire.discord.messages.values()
    assert (second["content"], list(buttons(second))) == ("6 · F", ["6 · Yes", "6 · No", "6 · Abstain"])


@pytest.mark.parametrize("paragraphs", [1, 5])
async def test_a_private_message_is_found_again_even_if_it_is_long_or_has_no_buttons(
    wire: Wire, paragraphs: int
) -> None:
    texts = [str(number) * 900 for number in range(paragraphs)]
    posted = await wire.gateway.post(PRIVATE, view(*(Paragraph(Text("{text}", text=text)) for text in texts)))
    assert "\n\n".join(wire.said) == "\n\n".join(texts)
    wire.clock.move(timedelta(minutes=10))
    assert await wire.gateway.find(PRIVATE, NONCE, NOW) == posted


async def test_a_thread_is_written_to_itself(wire: Wire) -> None:
    thread = ChannelRef("discord", payloads.GUILD, payloads.HOME, "400000000000000009")
    await wire.gateway.post(thread, view())
    assert [each["channel_id"] for each in wire.discord.messages.values()] == ["400000000000000009"]


async def test_twenty_five_buttons_fit_one_message(wire: Wire) -> None:
    label = Text("x")
    rows = tuple(
        ButtonRow(tuple(Button(label, "poll show", (("poll", f"{row}-{each}"),)) for each in range(5)))
        for row in range(5)
    )
    posted = await wire.gateway.post(HOME, view(Paragraph(Text("Which?")), *rows))
    assert "." not in posted.message


async def test_a_limit_says_how_long(wire: Wire) -> None:
    headers, body = {"Via": "1.1 google"}, {"message": "no", "retry_after": 2999.5, "global": False}
    wire.discord.faults.append(Fault(POSTS, 429, headers=headers, body=body))
    for _ in range(2):
        with pytest.raises(GatewayError) as limited:
            await wire.gateway.post(HOME, view())
        assert 2000 < (limited.value.retry_after or 0) <= 2999.5
        assert (limited.value.permanent, limited.value.fate) == (False, DeliveryOutcome.NOT_SENT)
    assert [each.path for each in wire.discord.requests].count(POSTS) == 1


@pytest.mark.parametrize("headers", [{}, {"Via": "1.1 google"}])
async def test_a_limit_without_a_number_is_no_failure(wire: Wire, headers: dict[str, str]) -> None:
    """Such is the one on edits of old messages, and that of whoever stands before Discord."""
    posted = await wire.gateway.post(HOME, view())
    old = Fault(POSTS, 429, headers=headers, body={"message": "Maximum number of edits", "code": 30046})
    wire.discord.faults += [old, old]
    for limited, alone in (
        (wire.gateway.edit(posted, view()), True),
        (wire.gateway.post(HOME, view(nonce="b" * 24)), False),
    ):
        with pytest.raises(GatewayError) as told:
            await limited
        assert told.value.retry_after
        assert (told.value.permanent, told.value.fate, told.value.alone) == (
            False,
            DeliveryOutcome.NOT_SENT,
            alone,
        )
    await wire.gateway.post(HOME, view(nonce="c" * 24))


async def test_without_a_connection_it_waits(wire: Wire) -> None:
    wire.gateway.client = None
    with pytest.raises(GatewayError) as away:
        await wire.gateway.post(HOME, view())
    assert away.value.away
    assert away.value.fate is DeliveryOutcome.NOT_SENT


async def test_a_result_has_its_colour_and_a_bar_for_each_stakeholder_group(wire: Wire) -> None:
    rows = ((Text("Government"), (3, 1, 0)), (Text("Youth"), (2, 0, 0)))
    votes = Breakdown((Text("yes"), Text("no"), Text("abstained")), rows)
    state = StatusLine(Text("Passed."), Text("5 yes, 1 no."), Tone.DONE)
    ref = await wire.gateway.post(HOME, view(state, votes))
    await wire.gateway.edit(ref, view(state, votes))
    (shown,) = wire.discord.messages.values()
    (frame,) = shown["components"]
    assert frame["accent_color"] == 0x009E73
    said, *bars = frame["components"]
    assert said["content"] == "✓ **Passed.** 5 yes, 1 no."
    assert [bars[0]["content"], bars[2]["content"]] == ["Government: 3 yes, 1 no", "Youth: 2 yes"]
    for line, picture in zip(bars[::2], bars[1::2], strict=True):
        assert picture["items"][0]["description"] == line["content"], "a bar says the same as its line"
    colours = set(zlib.decompress(drawn("bar-3-1-0.png").partition(b"IDAT")[2][:-16])[1:])
    assert colours == {0, 1, 2}, "yes, no, and what is clear between them"


async def test_a_role_has_those_whose_turn_it_is(wire: Wire) -> None:
    wire.discord.may |= GIVE
    role, (ana, ben) = (
        ChannelRef("discord", payloads.GUILD, "&5"),
        (AccountRef("discord", "", each) for each in "78"),
    )
    given = await wire.gateway.post(role, replace(view(), bearers=(ana,)))
    assert wire.discord.roles == {"7": ["5"]}
    given = await wire.gateway.edit(given, replace(view(), bearers=(ben,)))
    assert wire.discord.roles == {"7": [], "8": ["5"]}
    wire.discord.may &= ~GIVE
    with pytest.raises(GatewayError) as refused:
        await wire.gateway.delete(given)
    assert refused.value.hindrance is DeliveryFailure.SHUT_OUT
    assert not wire.discord.messages


async def test_a_new_card_rings_for_roles(wire: Wire) -> None:
    await wire.gateway.post(HOME, replace(view(), rings=("5",)))
    first = next(each.body for each in wire.discord.requests if each.path.endswith("/messages"))
    assert first["content"] == "<@&5> Tea at four."
    assert first["allowed_mentions"] == {"parse": [], "users": [], "roles": [5]}
