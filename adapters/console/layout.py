"""Lays out a conversation: folded lines, indents, posts under their channel."""

from __future__ import annotations

from datetime import datetime

from adapters.console.simulation import Post, StepResult
from adapters.console.users import MAIN
from bot.errors import ErrorCode
from bot.rendering.text_width import WIDTH, display_width, wrap_lines

FEW = 3
"""If so many lines are new, or fewer, we show only these."""
MARGIN = 4
"""Columns of indent before an answer."""


def fold(text: str, width: int = WIDTH) -> str:
    """Breaks long lines at blanks, and keeps their indent. Words are not broken, except in scripts without
    blanks."""
    return "\n".join(folded for line in text.split("\n") for folded in _folded(line, width))


def _folded(line: str, width: int) -> list[str]:
    if display_width(line) <= width:
        return [line]
    words = line.lstrip(" ")
    margin = line[: len(line) - len(words)]
    return [margin + piece for piece in wrap_lines(words, width - len(margin))]


def news(before: str, text: str) -> str:
    """The first line of a message, and its new lines. If many are new, all of it."""
    known = set(before.split("\n"))
    title, *lines = text.split("\n")
    new = [line for line in lines if line not in known]
    return "\n".join([title, *new]) if len(new) <= FEW else text


def indented(text: str, by: int = MARGIN, width: int = WIDTH) -> str:
    margin = " " * by
    return "\n".join(f"{margin}{line}" if line else "" for line in fold(text, width - by).split("\n"))


def calendar(at: datetime) -> str:
    """Such as: Tue 1 Dec 2026, 09:00 UTC."""
    return f"{at:%a} {at.day} {at:%b %Y}, {at:%H:%M} UTC"


def posted(post: Post, width: int = WIDTH) -> str:
    """A post under the name of its channel."""
    private, _, name = post.channel.rpartition(":")
    place = f"privately to {name}" if private else f"in {post.channel}"
    text = news(post.before, post.text) if post.edited else post.text
    how = ", updated" if post.edited else f", under “{post.answered}”" if post.answered else ""
    return f"{indented(f'{place}{how}:', 2, width)}\n{indented(text, MARGIN, width)}"


def transcript(step: StepResult, channel: str, *, first: bool) -> str:
    """One step as people read it. The first one has the time."""
    parts: list[str] = []
    if step.by is None:
        parts.append(f"{step.said}  ({calendar(step.at)})")
    else:
        if first:
            parts.append(f"({calendar(step.at)})")
        place = "" if channel == MAIN else f" {channel}"
        parts.append(fold(f"{step.by}{place}: {step.said}"))
    if step.code is ErrorCode.INCOMPLETE:
        parts.append("  more is needed:")
    elif step.code is not None:
        parts.append(f"  refused ({step.code.value}):")
    if step.text:
        parts.append(indented(step.text))
    parts.extend(posted(post) for post in step.posts)
    return "\n".join(parts) + "\n"
