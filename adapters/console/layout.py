"""Plain text layout of a conversation: line wrapping, indentation and transcripts."""

from datetime import datetime

from adapters.console.simulation import StepPost, StepResult
from adapters.console.users import MAIN_CHANNEL
from bot.errors import ErrorCode
from bot.rendering.text_width import PAGE_WIDTH, display_width, wrap_lines

MAX_EDIT_SUMMARY_LINES = 3
"""An edit that changes more lines than this is shown in full."""
REPLY_INDENT_COLUMNS = 4
"""The indentation of a reply, in columns."""


def wrap_text(text: str, width: int = PAGE_WIDTH) -> str:
    """Wrap long lines at spaces, keeping their indentation.

    Words are broken only in scripts that do not use spaces.
    """
    return "\n".join(piece for line in text.split("\n") for piece in _wrap_line(line, width))


def _wrap_line(line: str, width: int) -> list[str]:
    if display_width(line) <= width:
        return [line]
    words = line.lstrip(" ")
    margin = line[: len(line) - len(words)]
    return [margin + piece for piece in wrap_lines(words, width - len(margin))]


def _summarize_edit(previous: str, text: str) -> str:
    """Return an edited message's first line and its new lines, or all of it if many are new."""
    old_lines = set(previous.split("\n"))
    title, *lines = text.split("\n")
    new_lines = [line for line in lines if line not in old_lines]
    return "\n".join([title, *new_lines]) if len(new_lines) <= MAX_EDIT_SUMMARY_LINES else text


def indent_text(text: str, indent: int = REPLY_INDENT_COLUMNS) -> str:
    """Wrap text to fit the page, and indent each non-empty line by a number of columns."""
    margin = " " * indent
    return "\n".join(f"{margin}{line}" if line else "" for line in wrap_text(text, PAGE_WIDTH - indent).split("\n"))


def format_timestamp(timestamp: datetime) -> str:
    """Format a UTC time as in "Tue 1 Dec 2026, 09:00 UTC"."""
    return f"{timestamp:%a} {timestamp.day} {timestamp:%b %Y}, {timestamp:%H:%M} UTC"


def format_post(post: StepPost) -> str:
    """Format a post, indented below a line that names its channel."""
    private, _, name = post.channel_name.rpartition(":")
    destination = f"privately to {name}" if private else f"in {post.channel_name}"
    text = _summarize_edit(post.previous_text, post.text) if post.is_edited else post.text
    if post.is_edited:
        note = ", updated"
    elif post.parent_message_first_line:
        note = f", under “{post.parent_message_first_line}”"
    else:
        note = ""
    return f"{indent_text(f'{destination}{note}:', 2)}\n{indent_text(text, REPLY_INDENT_COLUMNS)}"


def format_transcript_step(step: StepResult, channel: str, *, is_first: bool) -> str:
    """Format a step's input, reply and posts for a transcript. The first step also shows the time."""
    parts: list[str] = []
    if step.actor_name is None:
        parts.append(f"{step.input_line}  ({format_timestamp(step.finished_at)})")
    else:
        if is_first:
            parts.append(f"({format_timestamp(step.finished_at)})")
        channel_suffix = "" if channel == MAIN_CHANNEL else f" {channel}"
        parts.append(wrap_text(f"{step.actor_name}{channel_suffix}: {step.input_line}"))
    if step.error_code is ErrorCode.INCOMPLETE:
        parts.append("  more is needed:")
    elif step.error_code is not None:
        parts.append(f"  refused ({step.error_code.value}):")
    if step.text:
        parts.append(indent_text(step.text))
    parts.extend(format_post(post) for post in step.posts)
    return "\n".join(parts) + "\n"
