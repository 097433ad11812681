"""Encoding and decoding of button payloads and addresses."""

import contextlib
from string import ascii_lowercase

import pytest
from hypothesis import example, given, reject
from hypothesis import strategies as st

from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.framework.payloads import MAX_PAYLOAD_LENGTH, PayloadTooLongError, decode_payload, encode_payload
from bot.system import generate_key
from tests.support.samples.strategies import CHARACTERS

path = st.lists(st.text(ascii_lowercase, min_size=1, max_size=8), min_size=1, max_size=3).map(" ".join)
name = st.text(ascii_lowercase + "_", min_size=1, max_size=10)
text = st.text("~=%. @aé1", max_size=10) | st.text(CHARACTERS, max_size=4)


@given(path, st.dictionaries(name, text, max_size=4))
@example("poll vote", {"choice": "yes~and=no%7E."})
def test_payload_round_trips_or_is_rejected_when_encoded(path: str, values: dict[str, str]) -> None:
    try:
        payload = encode_payload(path, values.items())
    except PayloadTooLongError:
        reject()
    assert len(payload) <= MAX_PAYLOAD_LENGTH
    assert payload.isascii()
    assert payload.isprintable()
    assert decode_payload(payload) == (path, values)


def test_overlong_payload_is_rejected_when_encoded() -> None:
    with pytest.raises(PayloadTooLongError):
        encode_payload("poll vote", [("choice", "x" * MAX_PAYLOAD_LENGTH)])


def test_vote_payload_fits_the_limit() -> None:
    payload = encode_payload("poll vote", [("group", "2147483647"), ("poll", generate_key()), ("choice", "abstain")])
    assert len(payload) <= MAX_PAYLOAD_LENGTH


@given(st.text(CHARACTERS, max_size=120))
def test_arbitrary_payload_raises_only_value_error(payload: str) -> None:
    with contextlib.suppress(ValueError):
        decode_payload(payload)


@given(st.text(st.sampled_from("1~=%.abcdefAF09 \x00é"), max_size=20).map(lambda rest: f"1~{rest}"))
def test_garbage_with_a_valid_prefix_raises_only_value_error(payload: str) -> None:
    with contextlib.suppress(ValueError):
        decode_payload(payload)


@pytest.mark.parametrize(
    "payload",
    [
        "",
        "1",
        "1~",
        "2~poll.vote~poll=x",
        "poll.vote~poll=x",
        "1~poll.vote~poll",
        "1~poll.vote~=x",
        "1~poll.vote~a-b=x",
        "1~poll.vote~poll=%ff",
        "1~poll.vote~poll=1~poll=2",
        "1~" + "x" * MAX_PAYLOAD_LENGTH,
    ],
)
def test_malformed_payload_is_rejected(payload: str) -> None:
    with pytest.raises(ValueError, match=r"invalid button payload|decode"):
        decode_payload(payload)


# Addresses

platform = st.text(ascii_lowercase, min_size=1, max_size=10)
part = st.text("/#%:@~ aé", max_size=6) | st.text(CHARACTERS, max_size=20)
channels = st.builds(ChannelRef, platform, part, part, part)


@given(st.builds(AccountRef, platform, part, part))
def test_account_ref_round_trips(account: AccountRef) -> None:
    assert AccountRef.parse(str(account)) == account


@given(channels)
def test_channel_ref_round_trips(channel: ChannelRef) -> None:
    assert ChannelRef.parse(str(channel)) == channel


@given(st.builds(MessageRef, channels, part))
def test_message_ref_round_trips(message: MessageRef) -> None:
    assert MessageRef.parse(str(message)) == message


@given(channels, channels)
def test_distinct_channels_have_distinct_strings(one: ChannelRef, other: ChannelRef) -> None:
    assert (str(one) == str(other)) == (one == other)


@given(st.text(CHARACTERS, max_size=40))
def test_arbitrary_address_raises_only_value_error(text: str) -> None:
    for kind in (AccountRef, ChannelRef, MessageRef):
        with contextlib.suppress(ValueError):
            kind.parse(text)


@pytest.mark.parametrize("text", ["", "slack", ":T1/U2", "slack:", "slack:T1", "slack:T1/U2/x/y"])
def test_malformed_address_is_rejected(text: str) -> None:
    with pytest.raises(ValueError, match="not an address"):
        AccountRef.parse(text)


def test_private_and_thread_addresses_are_recognized() -> None:
    ana = AccountRef("slack", "T1", "U2")
    assert str(ana) == "slack:T1/U2"
    assert ChannelRef.for_private_conversation(ana).is_private
    assert not ChannelRef("slack", "T1", "C3").is_private
    assert ChannelRef("slack", "T1", "C3", "1.2").without_thread == ChannelRef("slack", "T1", "C3")
