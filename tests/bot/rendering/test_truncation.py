"""Labels in lists to choose from: the title is cut, and not what says how things are."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.i18n import Code, LazyText, Plural, Text, verbatim
from bot.models.interactions import UserLocale
from bot.rendering.truncation import format_one_line
from tests.support.strategies import CHARACTERS

LONG = "Shall we adopt the second draft, with the changes of yesterday, as it stands?"


def title(text: str | LazyText) -> Text:
    return Text("{poll}: {text} ({state})", poll=Code("P-12"), text=text, state=Text("open"))


@pytest.mark.parametrize(
    ("words", "line"),
    [
        (title("Tea?"), "P-12: Tea? (open)"),
        (title(LONG), "P-12: Shall we adopt the second draft, wit… (open)"),
        (title(verbatim(LONG)), "P-12: Shall we adopt the second draft, wit… (open)"),
        (title("two\nlines"), "P-12: two lines (open)"),
        (verbatim("x" * 60), "x" * 49 + "…"),
        (
            Text("{who} and somebody with a very long name of office: {a}", who="Ana", a="Ben"),
            "Ana and somebody",
        ),
        (
            Plural("{n} ballot", "{n} ballots of everybody who has a seat in this group", n=3),
            "3 ballots of everybody",
        ),
    ],
)
def test_what_is_cut(words: LazyText, line: str) -> None:
    assert format_one_line(words, UserLocale("en"), 50).startswith(line)


@given(text=st.text(CHARACTERS, max_size=200), most=st.integers(1, 120))
def test_it_always_fits(text: str, most: int) -> None:
    assert len(format_one_line(title(text), UserLocale("fr"), most)) <= most
