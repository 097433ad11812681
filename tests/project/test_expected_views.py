"""The comparison with expected views detects extra words and reordered or changed buttons."""

from __future__ import annotations

from typing import Any

import pytest

from bot.blocks import Block, Button, ButtonRow, Chart, ChartRow, Footnote, Heading, Paragraph
from bot.i18n import RelativeTime, Text, verbatim_text
from tests.support.chat import expected_views
from tests.support.chat.expected_views import assert_matches_view
from tests.support.harness import START

QUESTION = "Send the draft report?"


def make_card(*labels: str, footnote: str = "Proposed by Ana.") -> tuple[Block, ...]:
    buttons = ButtonRow(tuple(Button(verbatim_text(label), "poll vote", (("choice", label),)) for label in labels))
    turnout = (("Government", 3, 3), ("Private sector", 3, 3), ("Civil society", 1, 4), ("Youth", 0, 2))
    rows = tuple(ChartRow(verbatim_text(f"{name}: {part} of {whole}"), part, whole) for name, part, whole in turnout)
    return (
        Heading(verbatim_text(QUESTION)),
        Paragraph(Text("Passes with a majority, if at least 3 members vote.")),
        buttons,
        Chart(rows, verbatim_text("Turnout: 7 of 12"), is_head_count=True),
        Footnote(Text("Closes {closes}. {small}", closes=RelativeTime(START), small=footnote), "P-1"),
    )


VALUES: dict[str, Any] = {
    "question": QUESTION,
    "closes": "Tue 1 Dec, 09:00",
    "n": 7,
    "m": 12,
    "name": "Ana",
    "id": "P-1",
}


def test_matching_view_passes() -> None:
    assert_matches_view("poll-yesno", make_card("Yes", "No", "Abstain", "Details"), **VALUES)


def test_different_order_or_wording_fails() -> None:
    with pytest.raises(AssertionError):
        assert_matches_view("poll-yesno", make_card("No", "Yes", "Abstain", "Details"), **VALUES)
    with pytest.raises(AssertionError):
        assert_matches_view(
            "poll-yesno", make_card("Yes", "No", "Abstain", "Details", footnote="Majority vote."), **VALUES
        )


def test_every_expected_view_has_content() -> None:
    assert len(expected_views.load_expected_views()) > 60
    assert all(expected_views.load_expected_views().values())
