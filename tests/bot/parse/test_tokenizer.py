"""Tokenising a typed line: quotes, named arguments and lists."""

from string import ascii_lowercase

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.contracts.arguments import join_list, quote_argument, split_list
from bot.parse.lists import parse_list
from bot.parse.tokenizer import (
    MAX_LINE_LENGTH,
    Token,
    UnclosedQuoteError,
    join_tokens_as_typed,
    tokenize_line,
)

ANY_TEXT = st.text(st.characters(exclude_categories=("Cc", "Cs")), max_size=60)
"""Any text without control characters, including curly quotes, colons, bars, backslashes and spaces."""
TRICKY_TEXT = st.text(st.sampled_from("\"“”„«»'\\:|, abπ\N{NO-BREAK SPACE}\N{LINE SEPARATOR}é=/@#-"), max_size=20)
QUOTABLE_TEXT = ANY_TEXT | TRICKY_TEXT
name = st.text(ascii_lowercase + "_", min_size=1, max_size=12)


def list_values(line: str) -> list[str]:
    return [token.value for token in tokenize_line(line)]


@given(st.lists(QUOTABLE_TEXT, min_size=1, max_size=6))
@example(["“", "”"])
@example(['"'])
@example(["\\"])
@example(["a:b", "C:\\", "x|y"])
def test_quoted_value_round_trips_at_any_position(texts: list[str]) -> None:
    line = " ".join(quote_argument(value) for value in texts)
    assert list_values(line) == texts
    assert [token.name for token in tokenize_line(line)] == [""] * len(texts)


@given(st.lists(st.tuples(name, QUOTABLE_TEXT), min_size=1, max_size=6))
def test_quoted_value_round_trips_as_a_named_argument(pairs: list[tuple[str, str]]) -> None:
    line = " ".join(f"{name}:{quote_argument(value)}" for name, value in pairs)
    assert [(token.name, token.value) for token in tokenize_line(line)] == pairs


@given(st.text(st.characters(exclude_categories=["Cs"]), max_size=80))
def test_any_line_yields_tokens_or_an_unclosed_quote_error(line: str) -> None:
    result: list[Token] | UnclosedQuoteError
    try:
        result = tokenize_line(line)
    except UnclosedQuoteError as unclosed:
        result = unclosed
    if isinstance(result, UnclosedQuoteError):
        assert result.excerpt in line
    else:
        assert all(token.raw.strip() for token in result)


@given(ANY_TEXT.filter(lambda text: not set(text) & set('"“„”«»') and not text.isspace()))
def test_unquoted_line_is_split_at_whitespace(line: str) -> None:
    assert [token.raw for token in tokenize_line(line)] == line.split()


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ('"Adopt the draft?"', ["Adopt the draft?"]),
        ("“Adopt the draft?”", ["Adopt the draft?"]),
        ("„Entwurf annehmen?”", ["Entwurf annehmen?"]),
        ("«Adopter le projet ?»", ["Adopter le projet ?"]),
        ('"she said \\"no\\""', ['she said "no"']),
        ('"C:\\\\temp"', ["C:\\temp"]),
        ('"a\\nb"', ["a\\nb"]),  # Only quotes and backslashes can be escaped.
        ("don't stop", ["don't", "stop"]),
        ('7" pipe', ['7"', "pipe"]),  # A quote inside a word is an ordinary character.
        ("l’accord", ["l’accord"]),
        ('""', [""]),
        ('"a""b"', ["a", "b"]),
        ("", []),
        ("   ", []),
    ],
)
def test_quotes_and_escapes_are_removed(line: str, expected: list[str]) -> None:
    assert list_values(line) == expected


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("method:consent", ("method", "consent")),
        ("Method:consent", ("method", "consent")),
        ('closes:"in 7 days"', ("closes", "in 7 days")),
        ("closes:“in 7 days”", ("closes", "in 7 days")),
        ("closes:”in 7 days”", ("closes", "in 7 days")),
        ("closes:„in 7 days“", ("closes", "in 7 days")),
        ('closes:“in 7 days"', ("closes", "in 7 days")),
        ('closes:"in 7 days”', ("closes", "in 7 days")),
        ("closes:»in 7 days«", ("closes", "in 7 days")),
        ("closes:»in 7 days»", ("closes", "in 7 days")),
        ("closes:5”", ("closes", "5”")),
        ("closes:»", ("closes", "»")),
        ("note:", ("note", "")),
        ("link:https://example.org/a?b=c", ("link", "https://example.org/a?b=c")),
        ("15:00", ("", "15:00")),
        ('"note:x"', ("", "note:x")),
        (":x", ("", ":x")),
    ],
)
def test_named_argument_is_split_into_name_and_value(line: str, expected: tuple[str, str]) -> None:
    (token,) = tokenize_line(line)
    assert (token.name, token.value) == expected


@pytest.mark.parametrize("line", ['"open', "x “open", "closes:„open", "«", '"half \\"'])
def test_unclosed_quote_is_an_error(line: str) -> None:
    with pytest.raises(UnclosedQuoteError):
        tokenize_line(line)


def test_line_breaks_are_preserved() -> None:
    assert join_tokens_as_typed(tokenize_line('one   "two"\nthree\n\n four')) == 'one "two"\nthree\n\n four'


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ("a, b , c", ("a", "b", "c")),
        ("a, b | c", ("a, b", "c")),
        ("|a||b|", ("a", "b")),
        ("a,,", ("a",)),
        ("one", ("one",)),
        (" | ", ()),
        ("a, b\nc\n", ("a, b", "c")),
        ("a, b,\nc", ("a, b", "c")),
        ("Geneva\nNairobi, Kenya\nonline", ("Geneva", "Nairobi, Kenya", "online")),
        ('"Paris, France", "Rome, Italy"', ("Paris, France", "Rome, Italy")),
        ("a; b", ("a", "b")),
        ("a, b\n", ("a", "b")),
    ],
)
def test_lists_are_separated_by_bars_or_lines_or_commas(value: str, expected: tuple[str, ...]) -> None:
    assert split_list(value) == expected


@pytest.mark.parametrize(
    ("text", "items"),
    [
        ("Food and drinks, Venue and travel", ["Food and drinks", "Venue and travel"]),
        ("$5 or less, $10 or more", ["$5 or less", "$10 or more"]),
        ("Red or Green", ["Red or Green"]),
        ("Paris, France; Rome, Italy", ["Paris, France", "Rome, Italy"]),
        ('"Paris, France", "Rome"', ["Paris, France", "Rome"]),
        ("a) Tea, b) Coffee", ["Tea", "Coffee"]),
        ("• Tea\n• Coffee, black", ["Tea", "Coffee, black"]),
        ("2. Tea\n5. Coffee", ["2. Tea", "5. Coffee"]),
        ("Tea\tCoffee", ["Tea", "Coffee"]),
        ("1,000, 2,500", ["1,000", "2,500"]),
        ("10,20,30", ["10", "20", "30"]),
        ("Red, Blue (new, round);", ["Red", "Blue (new, round)"]),
        ("茶、咖啡", ["茶", "咖啡"]),
        ("شاي، قهوة", ["شاي", "قهوة"]),
    ],
)
def test_only_punctuation_separates_the_items_of_a_list(text: str, items: list[str]) -> None:
    assert [*parse_list(text)] == items


@given(st.lists(st.text(st.sampled_from("ab1-.)?/ ,;'()")).map(str.strip), min_size=2, max_size=4))
def test_joined_list_round_trips(items: list[str]) -> None:
    items = [f"x{item}" for item in items]
    assert parse_list(join_list(items)) == tuple(items)


def test_longest_line_is_tokenized_without_backtracking() -> None:
    # With a backtracking pattern, these lines would take minutes.
    for line in (
        '"' + "\\" * (MAX_LINE_LENGTH - 1),
        "a:" * (MAX_LINE_LENGTH // 2),
        '"x" ' * (MAX_LINE_LENGTH // 4),
        "“" * (MAX_LINE_LENGTH - 1) + "”",
    ):
        try:
            tokenize_line(line)
        except UnclosedQuoteError:
            continue
