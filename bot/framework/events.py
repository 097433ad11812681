"""Events, by which features react to each other without importing each other.

A handler calls `CommandContext.emit`, and every `Feature.listeners` entry runs in the same transaction.
"""

from __future__ import annotations

from datetime import datetime
from enum import StrEnum

from bot.frozen import frozen
from bot.models.interactions import Reply


@frozen
class Event:
    """Something that concerns other features. A feature may declare its own."""


@frozen
class GroupCreated(Event):
    """There is a new group in this time zone."""

    group_id: int
    zone: str


@frozen
class GroupZoneChanged(Event):
    """The caller's group has a new time zone."""

    zone: str


@frozen
class GroupClosing(Event):
    """The caller's group is about to close for good. Its record still takes entries."""


@frozen
class ChannelAdded(Event):
    """A channel became a home of the group: what is going on is shown there, too."""

    channel: str


@frozen
class MemberLeft(Event):
    """Others have to take over what this participant did."""

    participant: int


@frozen(kw_only=True)
class MembersRemoved(Event):
    """A coordinator removed these participants. `MemberLeft` was told of each of them before."""

    participants: tuple[int, ...]
    never: bool
    """They never belonged here: what they did in open polls does not count."""
    cancels: bool
    """What they posted is cancelled, too."""


@frozen
class MembershipClaimed(Event):
    """Somebody who had let themselves in has the seat that waited for them: participant `old` is `new` now."""

    old: int
    new: int


@frozen
class FirstCommandUsed(Event):
    """Somebody without a seat uses a command in a group, or somebody whom others added uses their first one. Features
    may return a greeting."""

    path: str
    """Of the command that they use."""


@frozen
class MembersChanged(Event):
    """These participants joined, or their role, stakeholder group or absences changed."""

    participants: tuple[int, ...]
    by_role: bool = False
    """They have a role of the group, so they can also vote in polls that are open."""
    since: datetime | None = None
    """On the server since then: they cannot vote in polls that opened before."""


@frozen
class ActionItemChanged(Event):
    """An action that follows up a poll, such as P-1.7, was added, done, cancelled or opened again."""

    group_id: int
    poll: str


@frozen
class SuspensionEnded(Event):
    """The action items that were suspended with this decision are followed up again, or cancelled."""

    decision_key: str
    cancel: bool = False


@frozen
class ButtonPressed(Event):
    """Somebody changed something by a button in their private conversation. `reply` is the answer."""

    reply: Reply


@frozen
class DatabaseRestored(Event):
    """The database is a copy. What people did `since` then is lost."""

    since: datetime


@frozen
class EntityMissing(Event):
    """Somebody pressed a button of a thing that is not there. A feature may say why."""


@frozen
class ProposalPosted(Event):
    """Somebody has posted a proposal. A feature may return a question, which they answer by `words answer`."""

    poll_id: int


class PollEnding(StrEnum):
    """How a poll ended."""

    PASSED = "passed"
    FAILED = "failed"
    WITHDRAWN = "withdrawn"
    HEARD = "heard"
    """People commented, and nobody voted."""


@frozen(kw_only=True)
class PollEnded(Event):
    """A poll is over. Called after it was written down."""

    key: str
    short: str
    """As people type it: P-12."""
    group_id: int
    ending: PollEnding
