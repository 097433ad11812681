"""Tests for one-line labels, which truncate the title and keep the status."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.contracts.interactions import UserLocale
from bot.i18n import Code, LazyText, Plural, Text, join_or, verbatim_text
from bot.rendering.truncation import format_one_line
from tests.support.samples.strategies import CHARACTERS

LONG = "Shall we adopt the second draft, with the changes of yesterday, as it stands?"


def make_label(text: str | LazyText) -> Text:
    return Text("{poll}: {text} ({state})", poll=Code("P-12"), text=text, state=Text("open"))


@pytest.mark.parametrize(
    ("message", "line"),
    [
        (make_label("Tea?"), "P-12: Tea? (open)"),
        (make_label(LONG), "P-12: Shall we adopt the second draft, wit… (open)"),
        (make_label(verbatim_text(LONG)), "P-12: Shall we adopt the second draft, wit… (open)"),
        (make_label("two\nlines"), "P-12: two lines (open)"),
        (verbatim_text("x" * 60), "x" * 49 + "…"),
        (
            Text("{name} and somebody with a very long name of office: {a}", name="Ana", a="Ben"),
            "Ana and somebody",
        ),
        (
            Plural("{n} ballot", "{n} ballots of everybody who has a seat in this group", n=3),
            "3 ballots of everybody",
        ),
    ],
)
def test_longest_user_text_is_truncated_first(message: LazyText, line: str) -> None:
    assert format_one_line(message, UserLocale("en"), 50).startswith(line)


@given(text=st.text(CHARACTERS, max_size=200), max_length=st.integers(1, 120))
def test_line_never_exceeds_max_length(text: str, max_length: int) -> None:
    assert len(format_one_line(make_label(text), UserLocale("fr"), max_length)) <= max_length


def test_truncation_keeps_a_list_of_alternatives() -> None:
    message = Text("{question} ({options})", question=LONG, options=join_or("yes", "no"))
    assert format_one_line(message, UserLocale("en"), 50).endswith("… (yes or no)")
