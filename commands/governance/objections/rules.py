"""New."""

from __future__ import annotations

from storage.polls.polls import Poll


def collapse_whitespace(text: str) -> str:
    return " ".join(text.split())


def is_new_wording(part: Poll, wording: str) -> bool:
    """People also write a dash where they have nothing to propose."""
    now = part.text or part.question
    return any(sign.isalnum() for sign in wording) and collapse_whitespace(wording) != collapse_whitespace(
        now
    )
