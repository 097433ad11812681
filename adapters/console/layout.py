"""Plain text layout of a conversation: line wrapping, indentation and transcripts."""

from __future__ import annotations

from datetime import datetime

from adapters.console.simulation import Post, StepResult
from adapters.console.users import MAIN
from bot.errors import ErrorCode
from bot.rendering.text_width import WIDTH, display_width, wrap_lines

FEW = 3
"""An edit that changes more lines than this is shown in full."""
MARGIN = 4
"""The indentation of a reply, in columns."""


def fold(text: str, width: int = WIDTH) -> str:
    """Wrap long lines at spaces, keeping their indentation.

    Words are broken only in scripts that do not use spaces.
    """
    return "\n".join(piece for line in text.split("\n") for piece in _folded(line, width))


def _folded(line: str, width: int) -> list[str]:
    if display_width(line) <= width:
        return [line]
    words = line.lstrip(" ")
    margin = line[: len(line) - len(words)]
    return [margin + piece for piece in wrap_lines(words, width - len(margin))]


def news(before: str, text: str) -> str:
    """Return an edited message's first line and its new lines, or all of it if many are new."""
    old_lines = set(before.split("\n"))
    title, *lines = text.split("\n")
    new_lines = [line for line in lines if line not in old_lines]
    return "\n".join([title, *new_lines]) if len(new_lines) <= FEW else text


def indented(text: str, by: int = MARGIN, width: int = WIDTH) -> str:
    """Wrap text to fit the width, and indent each non-empty line by a number of columns."""
    margin = " " * by
    return "\n".join(f"{margin}{line}" if line else "" for line in fold(text, width - by).split("\n"))


def calendar(at: datetime) -> str:
    """Format a UTC time as in "Tue 1 Dec 2026, 09:00 UTC"."""
    return f"{at:%a} {at.day} {at:%b %Y}, {at:%H:%M} UTC"


def posted(post: Post, width: int = WIDTH) -> str:
    """Format a post, indented below a line that names its channel."""
    private, _, name = post.channel.rpartition(":")
    destination = f"privately to {name}" if private else f"in {post.channel}"
    text = news(post.before, post.text) if post.edited else post.text
    note = ", updated" if post.edited else f", under “{post.answered}”" if post.answered else ""
    return f"{indented(f'{destination}{note}:', 2, width)}\n{indented(text, MARGIN, width)}"


def transcript(step: StepResult, channel: str, *, first: bool) -> str:
    """Format a step's input, reply and posts for a transcript. The first step also shows the time."""
    parts: list[str] = []
    if step.by is None:
        parts.append(f"{step.said}  ({calendar(step.at)})")
    else:
        if first:
            parts.append(f"({calendar(step.at)})")
        channel_suffix = "" if channel == MAIN else f" {channel}"
        parts.append(fold(f"{step.by}{channel_suffix}: {step.said}"))
    if step.code is ErrorCode.INCOMPLETE:
        parts.append("  more is needed:")
    elif step.code is not None:
        parts.append(f"  refused ({step.code.value}):")
    if step.text:
        parts.append(indented(step.text))
    parts.extend(posted(post) for post in step.posts)
    return "\n".join(parts) + "\n"
