"""Events, by which features react to each other without importing each other.

A handler calls `CommandContext.emit_event`, and every `Feature.listeners` entry runs in the same transaction.
"""

from __future__ import annotations

from datetime import datetime
from enum import StrEnum

from bot.addresses import ChannelRef
from bot.contracts.interactions import Reply
from bot.frozen import frozen
from bot.ids import ParticipantNumber


@frozen
class Event:
    """The base of all events. A feature may declare its own."""


@frozen
class GroupCreated(Event):
    """The event that a group was created."""

    group_id: int
    timezone: str


@frozen
class GroupTimezoneChanged(Event):
    """The event that the context's group has a new time zone. Listeners move their series, and may report on them."""

    old_timezone: str
    timezone: str


@frozen
class GroupHolidayChanged(Event):
    """The event that `ctx.group.holidays` have changed. Listeners reschedule their series, and may report on them."""

    has_ended_early: bool
    """Whether today was a holiday until now."""


@frozen
class GroupClosing(Event):
    """The event that the context's group is about to close permanently. Its audit log still accepts entries."""


@frozen
class ChannelAdded(Event):
    """The event that a channel was added to the group. Features post their current cards there."""

    channel_address: ChannelRef


@frozen
class MemberLeft(Event):
    """The event that a member has left the group, so that their duties must be reassigned."""

    participant_number: ParticipantNumber


@frozen(kw_only=True)
class MembersRemoved(Event):
    """The event that a coordinator removed members. `MemberLeft` has already been emitted for each."""

    participant_numbers: tuple[ParticipantNumber, ...]
    were_never_eligible: bool
    """Whether they should never have been members. Their contributions to open polls then do not count."""
    should_cancel_posts: bool
    """Whether what they posted is cancelled as well."""


@frozen
class ParticipantErasing(Event):
    """The event that a participant's personal data is about to be erased. Features refresh the cards that show it."""

    group_id: int
    participant_number: ParticipantNumber


@frozen
class PlaceholderMembershipClaimed(Event):
    """The event that a person who had joined by themselves took over the membership created for them."""

    old_participant_number: ParticipantNumber
    new_participant_number: ParticipantNumber


@frozen
class FirstCommandUsed(Event):
    """The event that a non-member, or a member who was added by others, makes their first change in a group.

    Listeners may return a greeting.
    """

    command_path: str
    """The path of the command."""


@frozen
class MembersChanged(Event):
    """The event that members joined, or that their role, stakeholder group or absences changed."""

    participant_numbers: tuple[ParticipantNumber, ...]
    joined_server_at: datetime | None = None
    """When members by a platform role joined the server. They cannot vote in polls that opened earlier."""


@frozen
class ActionItemChanged(Event):
    """The event that an action item for a poll, such as P-1.7, was added, completed, cancelled or reopened."""

    group_id: int
    poll_short_id: str


@frozen
class DecisionSuspensionEnded(Event):
    """The event that the action items suspended with a decision are resumed or cancelled."""

    decision_id: int
    should_cancel_action_items: bool = False


@frozen
class PrivateButtonClicked(Event):
    """The event that a button or form in a private conversation changed something. `reply` is the answer."""

    reply: Reply


@frozen
class DatabaseRestored(Event):
    """The event that the database was restored from a backup. Later changes are lost."""

    backup_made_at: datetime


@frozen
class ClickedEntityNotFound(Event):
    """The event that a clicked button refers to an entity that does not exist. Listeners may explain why."""


class PollEndReason(StrEnum):
    """How a poll ended."""

    PASSED = "passed"
    FAILED = "failed"
    CANCELLED = "cancelled"
    COMMENTS_CLOSED = "comments_closed"
    """It collected comments instead of votes."""


@frozen(kw_only=True)
class PollEnded(Event):
    """The event that a poll has ended. It is emitted after the result has been stored."""

    poll_key: str
    short_id: str
    """The id that users type, such as P-12."""
    group_id: int
    end_reason: PollEndReason


@frozen
class MeetingDatesChanged(Event):
    """A meeting was scheduled, moved, cancelled or restored."""

    group_id: int
    is_routine: bool = False
    """Whether a series has merely reached its next meeting."""
