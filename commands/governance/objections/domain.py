"""Pure rules for comparing the wording of amendments."""

from __future__ import annotations

from commands.governance.objections.commands import ObjectionKindChoice
from storage.objections.objections import ObjectionKind
from storage.polls.polls import Poll


def collapse_whitespace(text: str) -> str:
    """Replace each run of whitespace with one space, and strip both ends."""
    return " ".join(text.split())


def is_new_wording(item: Poll, wording: str) -> bool:
    """Return whether a proposed wording differs from an item's text in more than whitespace.

    A wording without letters or digits does not count, because people enter a dash when they have nothing
    to propose.
    """
    current = item.text or item.question
    return any(char.isalnum() for char in wording) and collapse_whitespace(wording) != collapse_whitespace(current)


def is_comment_requested(poll: Poll, choice: ObjectionKindChoice | None) -> bool:
    """Return whether a submission is a comment. A call to the public has no vote to object in."""
    return poll.is_open_call or choice is ObjectionKindChoice.COMMENT


def get_comment_kind(poll: Poll) -> ObjectionKind:
    """Return the kind of a poll's comments that need a response."""
    return ObjectionKind.PUBLIC_COMMENT if poll.is_open_call else ObjectionKind.COMMENT
