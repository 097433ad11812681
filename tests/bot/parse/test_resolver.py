"""Binding a typed line to a command's parameters: positional and named arguments, lists and errors."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.addresses import AccountRef
from bot.blocks import Paragraph
from bot.engine.dispatcher import Engine
from bot.errors import CommandError, ErrorCode
from bot.framework.payloads import KEY_MARK
from bot.models.arguments import quote
from bot.models.interactions import Reply, Request, RequestSource, UserLocale
from bot.parse.parser import PreparedCommand
from bot.parse.values import check_letters
from bot.rendering.plain_text import render_plain_reply
from bot.system import SystemClock, generate_key
from storage.session import UnitOfWork
from tests.support import sample_feature
from tests.support.strategies import CHARACTERS
from tests.support.table_cases import each_row

PARAMS = ("title", "notes", "sort", "sides", "with", "until", "spoons", "group", "milk")
"""Parameters of `/tea brew`, which has one of each type."""
ENGINE: Engine[UnitOfWork] = Engine(sample_feature.REGISTRY, None, SystemClock(), generate_key)  # type: ignore[arg-type]
"""Parsing does not need a store."""


def request(line: str) -> Request:
    return Request(
        "1", AccountRef("console", "local", "ana"), sample_feature.channel(), RequestSource.LINE, line=line
    )


def prepared(line: str) -> PreparedCommand[UnitOfWork]:
    return ENGINE.parser.parse(request(line))


def read(asked: Request) -> PreparedCommand[UnitOfWork] | CommandError:
    """Return the prepared command or the `CommandError`. Any other exception is a bug."""
    try:
        return ENGINE.parser.parse(asked)
    except CommandError as error:
        return error


def check_words(answer: PreparedCommand[UnitOfWork] | CommandError) -> None:
    """Assert that every error message in the result can be rendered."""
    for text in (
        (answer.text,) if isinstance(answer, CommandError) else [error.text for error in answer.errors]
    ):
        assert written(text)


def written(text: Any) -> str:
    return render_plain_reply(Reply((Paragraph(text),)), UserLocale())


def faults(line: str) -> dict[str, str]:
    """Return the rendered errors of a line, by parameter name."""
    return {error.field: written(error.text) for error in prepared(line).errors}


def test_required_parameters_stand_by_position_and_the_last_takes_what_remains() -> None:
    parsed = prepared("/tea brew 2 Strong tea for all")
    assert parsed.arguments == {"strength": "2", "title": "Strong tea for all"}
    assert parsed.values == {"strength": 2, "title_": "Strong tea for all"}


@pytest.mark.parametrize(
    "line",
    [
        '/tea brew 2 "Strong tea" sort:green',
        "/tea brew sort:green 2 Strong tea",
        '/tea brew sort:green title:"Strong tea" strength:2',
        "/tea brew title:“Strong tea” 2 sort:green",
        "/tea brew 2 Strong sort:green tea",
        "tea brew 2 Strong tea sort:green",
        "/wg tea brew 2 Strong tea sort:green",
        "/WG Tea BREW 2 Strong tea Sort:green",
        "  /tea   brew 2\tStrong   tea sort:Green ",
        "/tea brew 2 Strong tea sort:green notes:",
    ],
)
def test_all_ways_to_say_the_same(line: str) -> None:
    parsed = prepared(line)
    assert parsed.signature.path == "tea brew"
    assert parsed.values == {"strength": 2, "title_": "Strong tea", "sort": sample_feature.Sort.GREEN}
    assert (parsed.missing, parsed.errors) == ((), ())


@pytest.mark.parametrize(
    ("raw", "name", "value"),
    [
        ("sort:earl-grey", "sort", sample_feature.Sort.EARL_GREY),
        ('sort:"Earl Grey"', "sort", sample_feature.Sort.EARL_GREY),
        ("sort:EARL_GREY", "sort", sample_feature.Sort.EARL_GREY),
        ("milk:yes", "milk", True),
        ("milk:Non", "milk", False),
        ("sides:a,b", "sides", ("a", "b")),
        ("sides:a, b, c", "sides", ("a", "b", "c")),
        ("sides:a | b, c", "sides", ("a", "b, c")),
        ('sides:"a, b | c"', "sides", ("a, b", "c")),
        ('sides:"Scones"', "sides", ("Scones",)),
        ("spoons:4", "spoons", 4),
        # Dates, people and entities are resolved later, in a transaction.
        ("until:friday", "until", "friday"),
        ("with:@ben", "with_", "@ben"),  # A parameter name may be a Python keyword.
        ('notes:"one\ntwo"', "notes", "one\ntwo"),
        ("group:Tea", "group", "Tea"),
    ],
)
def test_named_values(raw: str, name: str, value: object) -> None:
    parsed = prepared(f"/tea brew 2 Strong {raw}")
    assert parsed.errors == ()
    assert parsed.values == {"strength": 2, "title_": "Strong", name: value}


def test_a_list_in_quotes_ends_with_its_quotes() -> None:
    parsed = prepared('/tea brew 2 sides:"Milk," Strong')
    assert parsed.values["sides"] == ("Milk",)
    assert parsed.values["title_"] == "Strong"


def test_a_command_without_required_parameters_takes_its_first_by_position() -> None:
    assert prepared("/tea cup the blue one").values == {"note": "the blue one"}


def test_a_pasted_list_keeps_its_lines() -> None:
    assert prepared("/tea cup one\ntwo\n three").arguments == {"note": "one\ntwo\n three"}


def test_a_line_of_text_becomes_one_line() -> None:
    assert prepared('/tea cup "one\n two\tthree"').values == {"note": "one two three"}


def test_what_is_missing_is_named_and_no_fault() -> None:
    assert prepared("/tea brew").missing == ("strength", "title")
    assert prepared('/tea brew 2 "  "').missing == ("title",)
    assert prepared("/tea brew title:x").missing == ("strength",)


def test_all_faults_of_a_line_are_told_together() -> None:
    title = "x" * 41
    errors = faults(f'/tea brew 9 "{title}" spons:"2" sort:pink milk:perhaps sides:a,b,c,d spoons:3')
    assert set(errors) == {"strength", "title", "sort", "milk", "sides", "spoons", ""}
    assert "from 1 to 5" in errors["strength"]
    assert "41" in errors["title"]
    assert "40" in errors["title"]
    assert "yes" in errors["milk"]
    assert "4 items" in errors["sides"]
    assert "even number" in errors["spoons"]
    assert "spoons:" in errors[""]


@pytest.mark.parametrize(
    ("raw", "field", "expected"),
    [
        ("sort:pink", "sort", "green"),
        ("strength:two", "strength", "whole number"),
        ("strength:1e3", "strength", "whole number"),
        (f"strength:{'9' * 5000}", "strength", "characters"),
        ("sides:abcdefghijklm", "sides", "10"),
        ("spoons:many", "spoons", "even number"),
        (f"with:{'x' * 201}", "with", "200"),
        (f"until:{'x' * 201}", "until", "200"),
        (f"group:{'x' * 101}", "group", "100"),
        ('sort:green sorts:"black"', "", "sort:"),
        ("sort:green sort:black", "", "twice"),
    ],
)
def test_each_fault_says_what_to_do(raw: str, field: str, expected: str) -> None:
    errors = faults(f'/tea brew title:"Strong" {raw}')
    assert expected in errors[field]


def test_a_word_with_a_colon_that_is_no_parameter_is_a_word() -> None:
    assert prepared("/tea brew 2 Tea: strong and a:b").values["title_"] == "Tea: strong and a:b"
    assert prepared("/tea cup https://example.org/a?b").values == {"note": "https://example.org/a?b"}


@pytest.mark.parametrize("control", ["\x00", "\x07", "\x1b[31m", "\x7f", "\ud800"])
@each_row("param", PARAMS)
def test_control_characters_are_refused_everywhere(control: str, param: str) -> None:
    errors = faults(f'/tea brew strength:2 {param}:"a{control}b"')
    assert "control characters" in errors[param]


@pytest.mark.parametrize("end", ["\r\n", "\x0b", "\x85", "\u2028"])
def test_pasted_lines_end_like_others(end: str) -> None:
    parsed = prepared(f'/tea brew 2 sides:"\ufeffMilk{end}Ice, bro\u00adwn"')
    assert (parsed.values["sides"], parsed.errors) == (("Milk", "Ice, brown"), ())


@pytest.mark.parametrize("character", ["\x00", "\ud83d", KEY_MARK])
def test_what_no_database_keeps_is_refused_at_every_door(character: str) -> None:
    incoming = request("/tea cup")
    for wrong in (
        replace(incoming, line=f"/tea cup {character}"),
        replace(
            incoming, line="", path="tea cup", given={"note": f"a{character}"}, source=RequestSource.FORM
        ),
        replace(incoming, line="", path="tea cup", given={character: "a"}, source=RequestSource.PRESS),
        replace(incoming, line="", draft=character, source=RequestSource.FORM),
    ):
        with pytest.raises(CommandError) as raised:
            check_letters(wrong)
        assert raised.value.why is ErrorCode.MALFORMED
    check_letters(replace(incoming, line="/tea cup “Thé\n🍵”\t"))


def test_what_is_too_long_is_refused_before_it_is_looked_at() -> None:
    with pytest.raises(CommandError) as raised:
        prepared("/tea cup " + "x" * 300_000)
    assert raised.value.why is ErrorCode.MALFORMED
    assert "100000" in faults("/tea cup " + "x" * 100_000)["note"].replace(",", "")


# Finding the command


@pytest.mark.parametrize(
    ("raw", "nearest"),
    [
        ("/tea cupp", "/tea cup"),
        ("/teaa cup", "/tea cup"),
        ("/tea watsch", "/tea watch"),
    ],
)
def test_an_unknown_command_is_answered_with_the_nearest(raw: str, nearest: str) -> None:
    with pytest.raises(CommandError) as raised:
        prepared(raw)
    assert raised.value.why is ErrorCode.UNKNOWN_COMMAND
    assert nearest in written(raised.value.text)


@pytest.mark.parametrize("raw", ["", "/", "/wg", "/xyzzy", "qqq zzz", '""', "/wg wg"])
def test_what_is_like_nothing_is_not_guessed(raw: str) -> None:
    with pytest.raises(CommandError) as raised:
        prepared(raw)
    assert raised.value.why is ErrorCode.UNKNOWN_COMMAND
    assert "Do you mean" not in written(raised.value.text)


def test_commands_of_the_clock_cannot_be_typed() -> None:
    for line in ("/tea whistle C-1", "/tea rattle C-1", "/wg tea burst C-1"):
        with pytest.raises(CommandError) as raised:
            prepared(line)
        assert raised.value.why is ErrorCode.UNKNOWN_COMMAND
        assert "whistle" not in written(raised.value.text).partition("nearest")[2]


def test_commands_of_the_clock_cannot_be_pressed() -> None:
    incoming = Request(
        "1",
        AccountRef("console", "local", "ana"),
        sample_feature.channel(),
        RequestSource.PRESS,
        path="tea whistle",
    )
    with pytest.raises(CommandError) as raised:
        ENGINE.parser.parse(incoming)
    assert raised.value.why is ErrorCode.UNKNOWN_COMMAND


# Arbitrary input

paths = st.sampled_from(sorted(ENGINE.specs))
names = st.sampled_from([*PARAMS, "strength", "xyz"])
text = st.text(CHARACTERS, max_size=30) | st.text(
    st.sampled_from('"“”«»„:|,\\ \n\x00\x1f0123456789aé=@#/-'), max_size=30
)
parts = text | st.builds(lambda name, text: f"{name}:{text}", names, text) | text.map(quote)


@given(paths, st.lists(parts, max_size=5))
@example("tea brew", [f'title:"{KEY_MARK}x"'])
@example("tea brew", ["strength:٣"])
def test_reading_never_raises_anything_but_a_refusal(path: str, expected: list[str]) -> None:
    check_words(read(request(f"/{path} {' '.join(expected)}")))


@given(st.text(CHARACTERS, max_size=60))
def test_no_line_at_all_raises_anything_but_a_refusal(line: str) -> None:
    check_words(read(request(line)))


@given(paths, st.dictionaries(names, text, max_size=5))
def test_no_form_raises_anything_but_a_refusal(path: str, arguments: dict[str, str]) -> None:
    check_words(read(replace(request(""), source=RequestSource.FORM, path=path, given=arguments)))


clean = st.text(
    st.characters(exclude_categories=("Cc", "Cs", "Zl", "Zp"), exclude_characters="\u00ad\u200b\u2060\ufeff"),
    max_size=19,
)


@given(clean, clean)
def test_what_is_written_in_quotes_reaches_the_command(before: str, after: str) -> None:
    title = f"{before}x{after}"
    assert prepared(f"/tea brew 2 {quote(title)}").values["title_"] == title.strip()


@pytest.mark.parametrize(
    "blank", ["", "  ", "\N{NO-BREAK SPACE}", "\N{ZERO WIDTH SPACE}", "\N{HANGUL FILLER} "]
)
def test_what_cannot_be_seen_is_nothing(blank: str) -> None:
    assert prepared(f"/tea brew 2 {quote(blank)}").missing == ("title",)
