"""Comparison of the text that went to public comment with the text that members now vote on."""

from __future__ import annotations

from collections.abc import Iterator

from bot.framework import visibility
from commands.common.context import Context
from commands.governance.objections.domain import ItemChange
from commands.polls.domain.differences import BoundedMatcher
from storage.objections import comments
from storage.polls import polls
from storage.polls.polls import Poll

MAX_COMMENTS_CREDITED_PER_CHANGE = 100
"""Maximum number of comments that are credited for the change to one item."""


def list_changes_since_comments(ctx: Context, poll: Poll) -> list[ItemChange] | None:
    """Compare a poll with its public comment period, or return None if it has none that the caller can see."""
    earlier = polls.find_by_id(ctx.tx, poll.previous_poll_id) if poll.previous_poll_id else None
    if earlier is None or not visibility.is_entity_visible(ctx, "poll", earlier):
        return None
    passages = [*diff_lines(_get_full_text(earlier), _get_full_text(poll))]
    accepted = comments.list_accepted(ctx.tx, earlier.id, MAX_COMMENTS_CREDITED_PER_CHANGE)
    return [ItemChange(passages, accepted)] if passages else []


def _get_full_text(poll: Poll | None) -> str:
    return f"{poll.question}\n{poll.text}" if poll else ""


def diff_lines(before: str, after: str) -> Iterator[tuple[str, str]]:
    """Yield the old and the new text of each changed run of lines. Either may be empty."""
    old, new = ([line for line in text.splitlines() if line.strip()] for text in (before, after))
    for operation, first, last, start, end in BoundedMatcher(old, new).get_opcodes():
        if operation != "equal":
            yield "\n".join(old[first:last]), "\n".join(new[start:end])
