"""The comparison with expected views detects extra words and reordered or changed buttons."""

from __future__ import annotations

from typing import Any

import pytest

from bot.blocks import Block, Button, ButtonRow, Footnote, Heading
from bot.i18n import RelativeTime, Text, verbatim
from tests.support import expected_views
from tests.support.expected_views import as_in_book
from tests.support.harness import START

QUESTION = "Send the draft report?"


def card(*labels: str, small: str = "From Ana.") -> tuple[Block, ...]:
    buttons = ButtonRow(tuple(Button(verbatim(label), "poll vote", (("choice", label),)) for label in labels))
    line = Text(
        "Closes {closes}. {n} of {m} voted. {small}", closes=RelativeTime(START), n=7, m=12, small=small
    )
    return Heading(verbatim(QUESTION)), buttons, Footnote(line, "P-1")


VALUES: dict[str, Any] = {
    "question": QUESTION,
    "closes": "Tue 1 Dec, 09:00",
    "n": 7,
    "m": 12,
    "name": "Ana",
    "id": "P-1",
}


def test_what_reads_as_the_book_has_it_passes() -> None:
    as_in_book("poll-yesno", card("Yes", "No", "Abstain", "Details"), **VALUES)


def test_another_order_or_word_is_noticed() -> None:
    with pytest.raises(AssertionError):
        as_in_book("poll-yesno", card("No", "Yes", "Abstain", "Details"), **VALUES)
    with pytest.raises(AssertionError):
        as_in_book("poll-yesno", card("Yes", "No", "Abstain", "Details", small="Majority vote."), **VALUES)


def test_words_are_counted_as_people_read_them() -> None:
    shown = expected_views.payloads(card("Yes", "No", "Abstain", "Details"))
    assert {platform: expected_views.words(texts, [QUESTION]) for platform, texts in shown.items()} == {
        "slack": 15,
        "discord": 15,
    }


def test_every_surface_has_a_name_and_a_line() -> None:
    assert len(expected_views.surfaces()) > 60
    assert all(surface.lines for surface in expected_views.surfaces().values())
