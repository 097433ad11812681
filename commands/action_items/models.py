"""Values that the permission checks and the services pass to the views."""

from __future__ import annotations

from datetime import datetime

from bot.dates.series import Series
from bot.frozen import frozen
from bot.ids import ParticipantNumber
from commands.action_items.commands import AddActionItem
from storage.action_items import ActionItem, ActionItemStatus


@frozen(kw_only=True)
class Access:
    """A viewer's relation to an action item, which determines its buttons."""

    is_assignee: bool = False
    has_done_part: bool = False
    can_decline: bool = False
    can_add_note: bool = False
    can_manage: bool = False
    can_remind: bool = False
    can_take: bool = False

    @property
    def can_edit(self) -> bool:
        """Whether they may complete, reschedule, reassign, edit or reopen it."""
        return self.is_assignee or self.can_manage


@frozen(kw_only=True)
class DueDates:
    """When an action item is due, and how it repeats. The attributes are those of `ActionItem`."""

    due_at: datetime | None = None
    series: Series | None = None
    occurrence_at: datetime | None = None


@frozen(kw_only=True)
class ItemSnapshot:
    """Everything about an action item that a member can change."""

    text: str
    label: str
    poll_id: int | None
    dates: DueDates
    assignees: list[ParticipantNumber]
    is_for_each: bool
    done_times: dict[ParticipantNumber, datetime]
    state: ActionItemStatus
    result: str
    ended_at: datetime | None

    @classmethod
    def from_item(cls, item: ActionItem) -> ItemSnapshot:
        """Copy the current values of an action item."""
        return cls(
            text=item.text,
            label=item.label,
            poll_id=item.poll_id,
            dates=DueDates(due_at=item.due_at, series=item.series, occurrence_at=item.occurrence_at),
            assignees=item.assignee_numbers,
            is_for_each=item.is_for_each,
            done_times=item.done_times,
            state=item.state,
            result=item.result,
            ended_at=item.ended_at,
        )


@frozen
class ItemChange:
    """What Undo needs to reverse a change."""

    item_key: str
    before: ItemSnapshot
    after: ItemSnapshot


@frozen
class PastedItem:
    """A valid line of a pasted list."""

    command: AddActionItem
    dates: DueDates
