"""The versions of a poll's wording, which are derived from its current texts and its edits."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from bot.frozen import frozen
from commands.polls.domain.differences import Passage, compare_texts
from storage.polls.poll_changes import PollChange
from storage.polls.polls import Poll


@frozen
class Wording:
    """The texts of one version."""

    question: str
    text: str
    link: str
    options: tuple[str, ...]

    @classmethod
    def from_poll(cls, poll: Poll) -> Wording:
        """Return a poll's current wording."""
        return cls(poll.question, poll.text, poll.link, poll.options)

    def revert(self, change: PollChange) -> Wording:
        """Return the wording before an edit."""
        values: dict[str, Any] = dict(change.edit.previous_values) if change.edit else {}
        return replace(self, **values)

    def compare_with(self, old: Wording) -> tuple[Passage, ...]:
        """Return how the question, the background and the link differ from an earlier wording."""
        pairs = ((old.question, self.question), (old.text, self.text), (old.link, self.link))
        return tuple(passage for before, after in pairs for passage in compare_texts(before, after))


@frozen
class Version:
    """A numbered wording. The first has neither a change nor passages."""

    number: int
    wording: Wording
    change: PollChange | None = None
    passages: tuple[Passage, ...] = ()


@frozen
class Amendment:
    """All that has changed since somebody cast a vote that no longer counts."""

    passages: tuple[Passage, ...]
    edits: tuple[PollChange, ...]
    can_keep_vote: bool


def list_rewordings(poll: Poll, changes: Iterable[PollChange]) -> list[PollChange]:
    """List the changes that made a new version of the poll itself, rather than of one of its items."""
    return [
        change
        for change in changes
        if change.edit and change.edit.previous_values and change.edit.item_number == poll.item_number
    ]


def compare_since(poll: Poll, changes: Iterable[PollChange]) -> tuple[Passage, ...]:
    """Return the combined difference that a poll's latest changes have made."""
    old = current = Wording.from_poll(poll)
    for change in reversed(list_rewordings(poll, changes)):
        old = old.revert(change)
    return current.compare_with(old)


def supports_keeping_votes(poll: Poll) -> bool:
    """Return whether a vote can be confirmed after an edit. An edit destroys secret ballots."""
    return not (poll.rules.is_secret or poll.is_open_call or poll.item_count or poll.parent_id)
