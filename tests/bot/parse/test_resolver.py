"""Binding a typed line to a command's parameters: positional and named arguments, lists and errors."""

from dataclasses import replace
from typing import Any

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.addresses import AccountRef
from bot.blocks import Paragraph
from bot.contracts.arguments import quote_argument
from bot.contracts.interactions import Reply, Request, RequestSource, UserLocale
from bot.engine.dispatcher import Engine
from bot.errors import CommandError, ErrorCode
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.parse.parser import PreparedCommand
from bot.parse.values import require_valid_input
from bot.rendering.plain_text import render_plain_reply
from bot.system import SystemClock, generate_key
from storage.session import UnitOfWork
from tests.support.samples import sample_feature
from tests.support.samples.strategies import CHARACTERS

PARAMS = ("title", "notes", "sort", "sides", "with", "until", "spoons", "group", "milk")
"""Parameters of `/tea brew`, which has one of each type."""
ENGINE: Engine[UnitOfWork] = Engine(sample_feature.REGISTRY, None, SystemClock(), generate_key)  # type: ignore[arg-type]
"""Parsing does not need a store."""


def make_request(line: str) -> Request:
    return Request(
        "1",
        AccountRef("console", "local", "ana"),
        sample_feature.make_channel(),
        RequestSource.LINE,
        line=line,
    )


def parse_line(line: str) -> PreparedCommand[UnitOfWork]:
    return ENGINE.parser.parse(make_request(line))


def parse_or_error(incoming: Request) -> PreparedCommand[UnitOfWork] | CommandError:
    """Return the prepared command or the `CommandError`. Any other exception is a bug."""
    try:
        return ENGINE.parser.parse(incoming)
    except CommandError as error:
        return error


def assert_errors_render(result: PreparedCommand[UnitOfWork] | CommandError) -> None:
    """Assert that every error message in the result can be rendered."""
    for text in (result.text,) if isinstance(result, CommandError) else [error.text for error in result.errors]:
        assert render_text(text)


def render_text(text: Any) -> str:
    return render_plain_reply(Reply((Paragraph(text),)), UserLocale())


def map_errors(line: str) -> dict[str, str]:
    """Return the rendered errors of a line, by parameter name."""
    return {error.field: render_text(error.text) for error in parse_line(line).errors}


def test_required_parameters_are_positional_and_the_last_takes_the_rest() -> None:
    parsed = parse_line("/tea brew 2 Strong tea for all")
    assert parsed.raw_arguments == {"strength": "2", "title": "Strong tea for all"}
    assert parsed.converted_values == {"strength": 2, "title_": "Strong tea for all"}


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
def test_equivalent_lines_parse_alike(line: str) -> None:
    parsed = parse_line(line)
    assert parsed.signature.path == "tea brew"
    assert parsed.converted_values == {
        "strength": 2,
        "title_": "Strong tea",
        "sort": sample_feature.TeaVariety.GREEN,
    }
    assert (parsed.missing_param_names, parsed.errors) == ((), ())


@pytest.mark.parametrize(
    ("raw", "name", "value"),
    [
        ("sort:earl-grey", "sort", sample_feature.TeaVariety.EARL_GREY),
        ('sort:"Earl Grey"', "sort", sample_feature.TeaVariety.EARL_GREY),
        ("sort:EARL_GREY", "sort", sample_feature.TeaVariety.EARL_GREY),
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
def test_named_arguments_are_converted(raw: str, name: str, value: object) -> None:
    parsed = parse_line(f"/tea brew 2 Strong {raw}")
    assert parsed.errors == ()
    assert parsed.converted_values == {"strength": 2, "title_": "Strong", name: value}


def test_quoted_list_ends_at_its_closing_quote() -> None:
    parsed = parse_line('/tea brew 2 sides:"Milk," Strong')
    assert parsed.converted_values["sides"] == ("Milk",)
    assert parsed.converted_values["title_"] == "Strong"


def test_first_optional_parameter_is_positional_if_none_is_required() -> None:
    assert parse_line("/tea cup the blue one").converted_values == {"note": "the blue one"}


def test_pasted_list_keeps_its_line_breaks() -> None:
    assert parse_line("/tea cup one\ntwo\n three").raw_arguments == {"note": "one\ntwo\n three"}


def test_single_line_text_collapses_whitespace() -> None:
    assert parse_line('/tea cup "one\n two\tthree"').converted_values == {"note": "one two three"}


def test_missing_parameters_are_listed() -> None:
    assert parse_line("/tea brew").missing_param_names == ("strength", "title")
    assert parse_line('/tea brew 2 "  "').missing_param_names == ("title",)
    assert parse_line("/tea brew title:x").missing_param_names == ("strength",)


def test_all_errors_in_a_line_are_reported_together() -> None:
    title = "x" * 41
    errors = map_errors(f'/tea brew 9 "{title}" spons:"2" sort:pink milk:perhaps sides:a,b,c,d spoons:3')
    assert set(errors) == {"strength", "title", "sort", "milk", "sides", "spoons", ""}
    assert "from 1 to 5" in errors["strength"]
    assert "by 1 character" in errors["title"]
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
        ("sort:green sort:black", "", "more than once"),
    ],
)
def test_each_error_says_how_to_fix_it(raw: str, field: str, expected: str) -> None:
    errors = map_errors(f'/tea brew title:"Strong" {raw}')
    assert expected in errors[field]


def test_colon_in_prose_or_a_url_is_plain_text() -> None:
    assert parse_line("/tea brew 2 Tea: strong").converted_values["title_"] == "Tea: strong"
    assert parse_line("/tea cup https://example.org/a?b").converted_values == {"note": "https://example.org/a?b"}


@pytest.mark.parametrize("control", ["\x00", "\x07", "\x1b[31m", "\x7f", "\ud800"])
@pytest.mark.parametrize("param", PARAMS)
def test_control_characters_are_rejected_in_every_parameter(control: str, param: str) -> None:
    errors = map_errors(f'/tea brew strength:2 {param}:"a{control}b"')
    assert "control characters" in errors[param]


@pytest.mark.parametrize("end", ["\r\n", "\x0b", "\x85", "\u2028"])
def test_unusual_line_endings_are_normalized(end: str) -> None:
    parsed = parse_line(f'/tea brew 2 sides:"\ufeffMilk{end}Ice, bro\u00adwn"')
    assert (parsed.converted_values["sides"], parsed.errors) == (("Milk", "Ice, brown"), ())


@pytest.mark.parametrize("character", ["\x00", "\ud83d", ENTITY_KEY_PREFIX])
def test_unstorable_characters_are_rejected_from_every_source(character: str) -> None:
    incoming = make_request("/tea cup")
    for wrong in (
        replace(incoming, line=f"/tea cup {character}"),
        replace(incoming, line="", path="tea cup", arguments={"note": f"a{character}"}, source=RequestSource.FORM),
        replace(incoming, line="", path="tea cup", arguments={character: "a"}, source=RequestSource.CLICK),
        replace(incoming, line="", draft_key=character, source=RequestSource.FORM),
    ):
        with pytest.raises(CommandError) as raised:
            require_valid_input(wrong)
        assert raised.value.code is ErrorCode.MALFORMED
    require_valid_input(replace(incoming, line="/tea cup “Thé\n🍵”\t"))


def test_overlong_line_is_rejected_before_parsing() -> None:
    with pytest.raises(CommandError) as raised:
        parse_line("/tea cup " + "x" * 300_000)
    assert raised.value.code is ErrorCode.MALFORMED
    assert "99700" in map_errors("/tea cup " + "x" * 100_000)["note"].replace(",", "")


# Finding the command


@pytest.mark.parametrize(
    ("raw", "nearest"),
    [
        ("/tea cupp", "/tea cup"),
        ("/teaa cup", "/tea cup"),
        ("/tea watsch", "/tea watch"),
    ],
)
def test_unknown_command_suggests_the_nearest(raw: str, nearest: str) -> None:
    with pytest.raises(CommandError) as raised:
        parse_line(raw)
    assert raised.value.code is ErrorCode.UNKNOWN_COMMAND
    assert nearest in render_text(raised.value.text)


@pytest.mark.parametrize("raw", ["", "/", "/wg", "/xyzzy", "qqq zzz", '""', "/wg wg"])
def test_dissimilar_command_gets_no_suggestion(raw: str) -> None:
    with pytest.raises(CommandError) as raised:
        parse_line(raw)
    assert raised.value.code is ErrorCode.UNKNOWN_COMMAND
    assert "Did you mean" not in render_text(raised.value.text)


def test_system_commands_cannot_be_typed() -> None:
    for line in ("/tea whistle C-1", "/wg tea burst C-1"):
        with pytest.raises(CommandError) as raised:
            parse_line(line)
        assert raised.value.code is ErrorCode.UNKNOWN_COMMAND
        assert "whistle" not in render_text(raised.value.text).partition("Did you mean")[2]


def test_system_commands_cannot_be_clicked() -> None:
    incoming = Request(
        "1",
        AccountRef("console", "local", "ana"),
        sample_feature.make_channel(),
        RequestSource.CLICK,
        path="tea whistle",
    )
    with pytest.raises(CommandError) as raised:
        ENGINE.parser.parse(incoming)
    assert raised.value.code is ErrorCode.UNKNOWN_COMMAND


# Arbitrary input

paths = st.sampled_from(sorted(ENGINE.signatures))
names = st.sampled_from([*PARAMS, "strength", "xyz"])
text = st.text(CHARACTERS, max_size=30) | st.text(
    st.sampled_from('"“”«»„:|,\\ \n\x00\x1f0123456789aé=@#/-'), max_size=30
)
parts = text | st.builds(lambda name, text: f"{name}:{text}", names, text) | text.map(quote_argument)


@given(paths, st.lists(parts, max_size=5))
@example("tea brew", [f'title:"{ENTITY_KEY_PREFIX}x"'])
@example("tea brew", ["strength:٣"])
def test_arbitrary_arguments_raise_only_command_error(path: str, expected: list[str]) -> None:
    assert_errors_render(parse_or_error(make_request(f"/{path} {' '.join(expected)}")))


@given(st.text(CHARACTERS, max_size=60))
def test_arbitrary_line_raises_only_command_error(line: str) -> None:
    assert_errors_render(parse_or_error(make_request(line)))


@given(paths, st.dictionaries(names, text, max_size=5))
def test_arbitrary_form_raises_only_command_error(path: str, arguments: dict[str, str]) -> None:
    assert_errors_render(
        parse_or_error(replace(make_request(""), source=RequestSource.FORM, path=path, arguments=arguments))
    )


clean = st.text(
    st.characters(exclude_categories=("Cc", "Cs", "Zl", "Zp"), exclude_characters="\u00ad\u200b\u2060\ufeff"),
    max_size=19,
)


@given(clean, clean)
@example("@", "")
def test_quoted_text_reaches_the_command(before: str, after: str) -> None:
    title = f"{before}x{after} "  # Without the space, a single word would get no quotes.
    assert parse_line(f"/tea brew 2 {quote_argument(title)}").converted_values["title_"] == title.strip()


@pytest.mark.parametrize("blank", ["", "  ", "\N{NO-BREAK SPACE}", "\N{ZERO WIDTH SPACE}", "\N{HANGUL FILLER} "])
def test_invisible_text_counts_as_missing(blank: str) -> None:
    assert parse_line(f"/tea brew 2 {quote_argument(blank)}").missing_param_names == ("title",)
