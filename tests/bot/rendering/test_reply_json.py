"""Tests for serialising and restoring stored replies."""

from datetime import datetime, timedelta, timezone
from fractions import Fraction
from typing import get_args

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.blocks import (
    Block,
    Breakdown,
    Button,
    ButtonRow,
    ButtonStyle,
    Chart,
    ChartRow,
    Divider,
    FieldList,
    Footnote,
    Heading,
    ListItem,
    Paragraph,
    Quote,
    Select,
    SelectOption,
    StatusLine,
    Table,
)
from bot.contracts.interactions import Reply
from bot.errors import ErrorCode, FieldError
from bot.i18n import (
    Badge,
    Bold,
    Changed,
    Code,
    Deadline,
    InTimezone,
    LazyText,
    Link,
    LongDate,
    Plural,
    Preformatted,
    Quoted,
    ShortDateTime,
    ShortDay,
    StakeholderName,
    Symbol,
    Text,
    TextArg,
    TextList,
    TimezoneCity,
    verbatim_text,
)
from bot.rendering.reply_json import deserialize_reply, serialize_reply
from tests.support.samples.strategies import CHARACTERS

TEXT = st.text(CHARACTERS, max_size=20)
NAMES = st.text("abcn_", min_size=1, max_size=4) | st.just("self") | st.just("source")
OFFSETS = st.integers(-14 * 60, 14 * 60).map(lambda minutes: timezone(timedelta(minutes=minutes)))
DATETIMES = st.datetimes(timezones=OFFSETS)
CARD = MessageRef(ChannelRef("discord", "1", "2"), "3+4")
PLAIN_ARGS: st.SearchStrategy[TextArg] = st.one_of(
    TEXT,
    # Some platforms let users send a lone surrogate.
    st.characters(categories=["Cs", "Cc"]),
    st.integers(),
    st.fractions(),
    DATETIMES,
    st.timedeltas(),
    *(DATETIMES.map(kind) for kind in (ShortDateTime, ShortDay, LongDate)),
    DATETIMES.map(Deadline),
    st.builds(AccountRef, TEXT, TEXT, TEXT),
    st.builds(ChannelRef, TEXT, TEXT, TEXT, TEXT),
    TEXT.map(Code),
    TEXT.map(Preformatted),
    st.builds(Symbol, TEXT, TEXT),
)


def make_message_strategy(args: st.SearchStrategy[TextArg]) -> st.SearchStrategy[LazyText]:
    named = st.dictionaries(NAMES, args, max_size=3)
    counted = named.map(lambda args: {name: arg for name, arg in args.items() if name != "n"})
    return st.one_of(
        st.builds(lambda source, args: Text(source, **args), TEXT, named),
        st.builds(
            lambda singular, plural, n, args: Plural(singular, plural, n=n, **args),
            TEXT,
            TEXT,
            st.integers(),
            counted,
        ),
    )


ARGS: st.SearchStrategy[TextArg] = st.recursive(
    PLAIN_ARGS,
    lambda args: st.one_of(
        make_message_strategy(args),
        args.map(Bold),
        st.builds(Changed, args, st.booleans()),
        st.builds(InTimezone, args, TEXT),
        args.map(Quoted),
        make_message_strategy(args).map(Badge),
        args.map(lambda arg: Link(arg, CARD)),
        st.lists(args, max_size=3).map(tuple).map(TextList),
    ),
    max_leaves=6,
)
MESSAGES = make_message_strategy(ARGS)


def make_tuple_strategy(elements: st.SearchStrategy[object]) -> st.SearchStrategy[tuple[object, ...]]:
    return st.lists(elements, max_size=3).map(tuple)


BUTTONS = st.builds(
    Button,
    MESSAGES,
    TEXT,
    make_tuple_strategy(st.tuples(TEXT, TEXT)),
    st.sampled_from(ButtonStyle),
    st.none() | MESSAGES,
)
OPTIONS = st.builds(SelectOption, MESSAGES, TEXT, st.none() | MESSAGES)
BLOCKS: st.SearchStrategy[Block] = st.one_of(
    st.builds(Heading, MESSAGES),
    st.builds(Paragraph, MESSAGES),
    st.builds(Footnote, MESSAGES, TEXT),
    st.builds(StatusLine, MESSAGES, MESSAGES),
    st.builds(FieldList, make_tuple_strategy(st.tuples(MESSAGES, MESSAGES))),
    st.builds(
        Breakdown,
        make_tuple_strategy(MESSAGES),
        make_tuple_strategy(st.tuples(MESSAGES, make_tuple_strategy(st.integers()))),
    ),
    st.builds(
        Chart, make_tuple_strategy(st.builds(ChartRow, MESSAGES, st.integers(), st.integers())), st.none() | MESSAGES
    ),
    st.builds(Table, make_tuple_strategy(MESSAGES), make_tuple_strategy(make_tuple_strategy(MESSAGES))),
    st.builds(Quote, MESSAGES, st.none() | MESSAGES),
    st.builds(Divider),
    st.builds(ListItem, TEXT, MESSAGES, MESSAGES, DATETIMES),
    st.builds(ButtonRow, make_tuple_strategy(BUTTONS)),
    st.builds(
        Select, MESSAGES, TEXT, make_tuple_strategy(st.tuples(TEXT, TEXT)), TEXT, make_tuple_strategy(OPTIONS), TEXT
    ),
)
REPLIES = st.builds(
    Reply,
    make_tuple_strategy(BLOCKS),
    st.none() | st.sampled_from(ErrorCode),
    make_tuple_strategy(st.builds(FieldError, TEXT, MESSAGES)),
)


def describe_types(value: object) -> object:
    """Return the nested types of a value, because equality does not distinguish 1 from True."""
    if isinstance(value, tuple | list):
        return [describe_types(item) for item in value]
    if isinstance(value, Text | Plural):
        return type(value), {name: describe_types(arg) for name, arg in value.args.items()}
    slots = getattr(value, "__slots__", ()) if type(value).__module__.startswith("bot.") else ()
    return type(value), [describe_types(getattr(value, slot)) for slot in slots]


def test_strategies_cover_every_block_and_argument_type() -> None:
    """A new member of either union must be added to the strategies above."""
    blocks = (
        Heading,
        Paragraph,
        Footnote,
        StatusLine,
        FieldList,
        Breakdown,
        Chart,
        Table,
        Quote,
        ListItem,
        Divider,
        ButtonRow,
        Select,
    )
    assert set(blocks) == set(get_args(Block))
    args = (
        str,
        int,
        Fraction,
        datetime,
        timedelta,
        ShortDateTime,
        ShortDay,
        LongDate,
        Deadline,
        AccountRef,
        ChannelRef,
        Code,
        Preformatted,
        Bold,
        Changed,
        Link,
        Text,
        Plural,
        TextList,
        TimezoneCity,
        InTimezone,
        StakeholderName,
        Quoted,
        Badge,
        Symbol,
    )
    assert set(args) == set(get_args(TextArg))


@settings(max_examples=20)
@given(REPLIES)
def test_reply_round_trips(reply: Reply) -> None:
    serialized = serialize_reply(reply)
    restored = deserialize_reply(serialized)
    assert restored == reply
    assert serialize_reply(restored) == serialized
    assert describe_types(restored.blocks) == describe_types(reply.blocks)
    assert serialized.isascii()


def test_simple_reply_is_serialized_compactly() -> None:
    reply = Reply((Paragraph(Text("Voted {choice} on {poll}.", choice="yes", poll=Code("P-1"))),))
    text = '["t","Voted {choice} on {poll}.",{"choice":"yes","poll":["c","P-1"]}]'
    assert serialize_reply(reply) == f'[["",["p",{text}]],null,[""]]'


@pytest.mark.parametrize("name", ["self", "source", "n", "args", "one"])
def test_argument_can_have_any_name(name: str) -> None:
    reply = Reply((Paragraph(Text("{" + name + "}", **{name: verbatim_text("x")})),))
    assert deserialize_reply(serialize_reply(reply)) == reply


@pytest.mark.parametrize(
    "serialized",
    [
        "",
        "null",
        "7",
        "[]",
        "{}",
        '"x"',
        '[[""],null]',
        '[[""],"no_such_reason",[""]]',
        '[["",["p"]],null,[""]]',
        '[["",["?",["t","x",{}]]],null,[""]]',
        '[["",["p",["t","x",7]]],null,[""]]',
        '[["",["p",["t","{a}",{"a":["datetime","noon"]}]]],null,[""]]',
    ],
)
def test_malformed_json_is_rejected(serialized: str) -> None:
    with pytest.raises(ValueError):
        deserialize_reply(serialized)
