"""Tests for serialising and restoring stored replies."""

from __future__ import annotations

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
    Divider,
    Expandable,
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
from bot.errors import ErrorCode, FieldError
from bot.i18n import (
    Bold,
    Code,
    Deadline,
    DueDate,
    LazyText,
    Link,
    LongDate,
    Plural,
    Quoted,
    RelativeTime,
    ShortDateTime,
    ShortDay,
    StakeholderName,
    Text,
    TextArg,
    TextList,
    TimezoneCity,
    verbatim,
)
from bot.models.interactions import Reply
from bot.rendering.reply_json import deserialize_reply, serialize_reply
from tests.support.strategies import CHARACTERS

TEXT = st.text(CHARACTERS, max_size=20)
NAMES = st.text("abcn_", min_size=1, max_size=4) | st.just("self") | st.just("source")
OFFSETS = st.integers(-14 * 60, 14 * 60).map(lambda minutes: timezone(timedelta(minutes=minutes)))
MOMENTS = st.datetimes(timezones=OFFSETS)
CARD = MessageRef(ChannelRef("discord", "1", "2"), "3+4")
PLAIN_ARGS: st.SearchStrategy[TextArg] = st.one_of(
    TEXT,
    # Some platforms let users send a lone surrogate.
    st.characters(categories=["Cs", "Cc"]),
    st.integers(),
    st.fractions(),
    MOMENTS,
    st.timedeltas(),
    *(MOMENTS.map(kind) for kind in (RelativeTime, ShortDateTime, DueDate, ShortDay, LongDate)),
    MOMENTS.map(Deadline),
    st.builds(AccountRef, TEXT, TEXT, TEXT),
    st.builds(ChannelRef, TEXT, TEXT, TEXT, TEXT),
    TEXT.map(Code),
)


def texts(args: st.SearchStrategy[TextArg]) -> st.SearchStrategy[LazyText]:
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
        texts(args),
        args.map(Bold),
        args.map(Quoted),
        args.map(lambda arg: Link(arg, CARD)),
        st.lists(args, max_size=3).map(tuple).map(TextList),
    ),
    max_leaves=6,
)
WORDS = texts(ARGS)


def tuples(of: st.SearchStrategy[object]) -> st.SearchStrategy[tuple[object, ...]]:
    return st.lists(of, max_size=3).map(tuple)


PRESSED = st.builds(
    Button, WORDS, TEXT, tuples(st.tuples(TEXT, TEXT)), st.sampled_from(ButtonStyle), st.none() | WORDS
)
OFFERED = st.builds(SelectOption, WORDS, TEXT, st.none() | WORDS)
PLAIN_BLOCKS: st.SearchStrategy[Block] = st.one_of(
    st.builds(Heading, WORDS),
    st.builds(Paragraph, WORDS),
    st.builds(Footnote, WORDS, TEXT),
    st.builds(StatusLine, WORDS, WORDS),
    st.builds(FieldList, tuples(st.tuples(WORDS, WORDS))),
    st.builds(Breakdown, tuples(WORDS), tuples(st.tuples(WORDS, tuples(st.integers())))),
    st.builds(Table, tuples(WORDS), tuples(tuples(WORDS))),
    st.builds(Quote, WORDS, st.none() | WORDS),
    st.builds(Divider),
    st.builds(ListItem, TEXT, WORDS, WORDS, MOMENTS),
    st.builds(ButtonRow, tuples(PRESSED)),
    st.builds(Select, WORDS, TEXT, tuples(st.tuples(TEXT, TEXT)), TEXT, tuples(OFFERED), st.integers()),
)
BLOCKS = PLAIN_BLOCKS | st.builds(Expandable, PRESSED, tuples(PLAIN_BLOCKS))
REPLIES = st.builds(
    Reply, tuples(BLOCKS), st.none() | st.sampled_from(ErrorCode), tuples(st.builds(FieldError, TEXT, WORDS))
)


def kinds(value: object) -> object:
    """Return the nested types of a value, because equality does not distinguish 1 from True."""
    if isinstance(value, tuple | list):
        return [kinds(item) for item in value]
    if isinstance(value, Text | Plural):
        return type(value), {name: kinds(arg) for name, arg in value.args.items()}
    slots = getattr(value, "__slots__", ()) if type(value).__module__.startswith("bot.") else ()
    return type(value), [kinds(getattr(value, slot)) for slot in slots]


def test_every_kind_of_block_and_argument_is_tried() -> None:
    """A new member of either union must be added to the strategies above."""
    blocks = (
        Heading,
        Paragraph,
        Footnote,
        StatusLine,
        FieldList,
        Breakdown,
        Table,
        Quote,
        Expandable,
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
        RelativeTime,
        ShortDateTime,
        DueDate,
        ShortDay,
        LongDate,
        Deadline,
        AccountRef,
        ChannelRef,
        Code,
        Bold,
        Link,
        Text,
        Plural,
        TextList,
        TimezoneCity,
        StakeholderName,
        Quoted,
    )
    assert set(args) == set(get_args(TextArg))


@settings(max_examples=20)
@given(REPLIES)
def test_a_reply_comes_back_exactly(reply: Reply) -> None:
    serialized = serialize_reply(reply)
    restored = deserialize_reply(serialized)
    assert restored == reply
    assert serialize_reply(restored) == serialized
    assert kinds(restored.blocks) == kinds(reply.blocks)
    assert serialized.isascii()


def test_an_accepted_answer_is_short() -> None:
    reply = Reply((Paragraph(Text("Voted {choice} on {poll}.", choice="yes", poll=Code("P-1"))),))
    text = '["t","Voted {choice} on {poll}.",{"choice":"yes","poll":["c","P-1"]}]'
    assert serialize_reply(reply) == f'[["",["p",{text}]],null,[""]]'


@pytest.mark.parametrize("name", ["self", "source", "n", "args", "one"])
def test_an_argument_may_have_any_name(name: str) -> None:
    reply = Reply((Paragraph(Text("{" + name + "}", **{name: verbatim("x")})),))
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
        '[["",["p",["t","{a}",{"a":["moment","noon"]}]]],null,[""]]',
    ],
)
def test_what_was_not_packed_here_is_refused(serialized: str) -> None:
    with pytest.raises(ValueError):
        deserialize_reply(serialized)
