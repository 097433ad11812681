"""Values that the permission checks and the services pass to the views."""

from __future__ import annotations

from datetime import datetime

from bot.frozen import frozen


@frozen(kw_only=True)
class Access:
    """A viewer's relation to an action item, which determines its buttons."""

    is_assignee: bool = False
    can_manage: bool = False
    can_remind: bool = False
    can_take: bool = False

    @property
    def can_edit(self) -> bool:
        """Whether they may complete, reschedule, reassign, edit or reopen it."""
        return self.is_assignee or self.can_manage


@frozen
class ActionItemEdit:
    """What Undo needs to reverse an edit."""

    item_key: str
    old_text: str
    new_text: str
    old_due_at: datetime | None
    """None if the due date did not change."""
