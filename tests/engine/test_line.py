"""The grammar of a typed line: what is written in quotes comes back exactly, wherever it stands."""

from __future__ import annotations

from string import ascii_lowercase

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.parse.lists import read_list
from bot.parse.tokenizer import MOST, Unclosed, Word, join_list, quote, split_list, split_words
from tests.tables import each_row

anything = st.text(st.characters(exclude_categories=("Cc", "Cs")), max_size=60)
"""Any text without control characters: curly quotes, colons, bars, backslashes and blanks included."""
tricky = st.text(st.sampled_from("\"“”„«»'\\:|, abπ\N{NO-BREAK SPACE}\N{LINE SEPARATOR}é=/@#-"), max_size=20)
written = anything | tricky
name = st.text(ascii_lowercase + "_", min_size=1, max_size=12)


def values(line: str) -> list[str]:
    return [word.value for word in split_words(line)]


@given(st.lists(written, min_size=1, max_size=6))
@example(["“", "”"])
@example(['"'])
@example(["\\"])
@example(["a:b", "C:\\", "x|y"])
def test_what_quote_writes_comes_back_exactly_at_any_position(values_: list[str]) -> None:
    line = " ".join(quote(value) for value in values_)
    assert [word.text for word in split_words(line)] == values_
    assert [word.name for word in split_words(line)] == [""] * len(values_)


@given(st.lists(st.tuples(name, written), min_size=1, max_size=6))
def test_it_comes_back_behind_a_name_too(pairs: list[tuple[str, str]]) -> None:
    line = " ".join(f"{name}:{quote(value)}" for name, value in pairs)
    assert [(word.name, word.value) for word in split_words(line)] == pairs


@given(st.text(st.characters(exclude_categories=["Cs"]), max_size=80))
def test_reading_any_line_gives_words_or_says_which_quote_is_open(line: str) -> None:
    found: list[Word] | Unclosed
    try:
        found = split_words(line)
    except Unclosed as unclosed:
        found = unclosed
    if isinstance(found, Unclosed):
        assert found.start in line
    else:
        assert all(word.text.strip() or word.quoted for word in found)


@given(anything.filter(lambda text: not set(text) & set('"“„”«»') and not text.isspace()))
def test_a_line_without_quotes_is_split_at_its_blanks(line: str) -> None:
    assert [word.text for word in split_words(line)] == line.split()


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ('"Adopt the draft?"', ["Adopt the draft?"]),
        ("“Adopt the draft?”", ["Adopt the draft?"]),
        ("„Entwurf annehmen?”", ["Entwurf annehmen?"]),
        ("«Adopter le projet ?»", ["Adopter le projet ?"]),
        ('"she said \\"no\\""', ['she said "no"']),
        ('"C:\\\\temp"', ["C:\\temp"]),
        ('"a\\nb"', ["a\\nb"]),  # only a quote and a backslash are kept from meaning something
        ("don't stop", ["don't", "stop"]),
        ('7" pipe', ['7"', "pipe"]),  # a quote inside a word is a letter of it
        ("l’accord", ["l’accord"]),
        ('""', [""]),
        ('"a""b"', ["a", "b"]),
        ("", []),
        ("   ", []),
    ],
)
def test_words(line: str, expected: list[str]) -> None:
    assert values(line) == expected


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
def test_names(line: str, expected: tuple[str, str]) -> None:
    (word,) = split_words(line)
    assert (word.name, word.value) == expected


@pytest.mark.parametrize("line", ['"open', "x “open", "closes:„open", "«", '"half \\"'])
def test_an_open_quote_is_said_to_be_open(line: str) -> None:
    with pytest.raises(Unclosed):
        split_words(line)


def test_new_lines_are_remembered() -> None:
    assert [word.newline for word in split_words("one two\nthree\n\n four")] == [False, False, True, True]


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


@each_row(
    ("typed", "items"),
    [
        ("Red, Green and Blue", ["Red", "Green", "Blue"]),
        ("red, green, and blue", ["red", "green", "blue"]),
        ("lundi, mardi et mercredi", ["lundi", "mardi", "mercredi"]),
        ("Red or Green?", ["Red", "Green"]),
        ("Food and drinks, Venue and travel", ["Food and drinks", "Venue and travel"]),
        ("Mon/Tue/Wed", ["Mon", "Tue", "Wed"]),
        ("https://example.org/tea", ["https://example.org/tea"]),
        ("1. Tea 2. Coffee", ["Tea", "Coffee"]),
        ("a) Tea, b) Coffee", ["Tea", "Coffee"]),
        ("- Tea, green - Tea, black", ["Tea, green", "Tea, black"]),
        ("• Tea\n• Coffee, black", ["Tea", "Coffee, black"]),
        ("[Red, Green]", ["Red", "Green"]),
        ('["Paris, France","Rome"]', ["Paris, France", "Rome"]),
        ("'Paris, Rome'", ["Paris", "Rome"]),
        ("'Red' 'Green'", ["Red", "Green"]),
        ('"Paris, France" and "Rome"', ["Paris, France", "Rome"]),
        ("1,000, 2,500", ["1,000", "2,500"]),
        ("€1,000; €2,500", ["€1,000", "€2,500"]),
        ("10,20,30", ["10", "20", "30"]),
        ("Red, Blue (new, round);", ["Red", "Blue (new, round)"]),
        ("-> either Red or Green", ["Red", "Green"]),
        ("1 000 €, 3,5 k€", ["1 000 €", "3,5 k€"]),
        ("1, 2,3, 4", ["1", "2", "3", "4"]),
        ("茶、咖啡", ["茶", "咖啡"]),
        ("شاي، قهوة", ["شاي", "قهوة"]),
        ("Ana Ltd., Ben Inc.", ["Ana Ltd.", "Ben Inc."]),
        ("$5 or less, $10 or more", ["$5 or less", "$10 or more"]),
    ],
)
def test_a_typed_list_is_read_as_people_mean_it(typed: str, items: list[str]) -> None:
    read = read_list(typed)
    assert ([*read.items], read.also) == (items, ())


@pytest.mark.parametrize(
    ("typed", "readings"),
    [
        ("tea, bread and butter", (("tea", "bread", "butter"), ("tea", "bread and butter"))),
        ("Pizza, Fish and chips", (("Pizza", "Fish", "chips"), ("Pizza", "Fish and chips"))),
        ("Staff, Food & Drink", (("Staff", "Food", "Drink"), ("Staff", "Food & Drink"))),
        ("Oslo or Rome, Italy", (("Oslo", "Rome", "Italy"), ("Oslo", "Rome, Italy"))),
        ("Paris, France; Rome", (("Paris", "France; Rome"), ("Paris, France", "Rome"))),
    ],
)
def test_a_list_with_two_meanings_has_both(typed: str, readings: tuple[tuple[str, ...], ...]) -> None:
    read = read_list(typed)
    assert (read.items, read.also) == readings


@given(st.lists(st.text(st.sampled_from("ab1-.)?/ ,;'()")).map(str.strip), min_size=2, max_size=4))
def test_a_list_that_we_wrote_keeps_its_items(items: list[str]) -> None:
    items = [f"x{item}" for item in items]
    assert read_list(join_list(items)).items == tuple(items)


def test_the_longest_line_is_read_in_a_moment() -> None:
    # No pattern may go back and forth over what was typed: this would take minutes.
    for line in ('"' + "\\" * (MOST - 1), "a:" * (MOST // 2), '"x" ' * (MOST // 4), "“" * (MOST - 1) + "”"):
        try:
            split_words(line)
        except Unclosed:
            continue
