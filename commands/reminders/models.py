"""The audience of a reminder."""

from __future__ import annotations

from bot.frozen import frozen
from bot.models.interactions import ChannelAlert
from storage.reminders import Reminder


@frozen(kw_only=True)
class Audience:
    """Who is reminded. It is the group, members, a stakeholder group, a rotation, or else the author."""

    argument: str
    """What a person would type for it."""
    is_group: bool = False
    member_numbers: tuple[int, ...] = ()
    stakeholder_id: int | None = None
    rotation_id: int | None = None
    alert: ChannelAlert | None = None
    """With `is_group`: the mention that should notify the channel."""

    def apply_to(self, reminder: Reminder) -> None:
        """Address a reminder to this audience."""
        reminder.sqlmodel_update(self._columns)

    def is_audience_of(self, reminder: Reminder) -> bool:
        """Return whether a reminder is addressed to this audience."""
        return all(getattr(reminder, name) == value for name, value in self._columns.items())

    @property
    def _columns(self) -> dict[str, object]:
        return {
            "is_for_group": self.is_group,
            "alert": self.alert,
            "member_numbers": " ".join(map(str, self.member_numbers)),
            "stakeholder_id": self.stakeholder_id,
            "rotation_id": self.rotation_id,
        }


AUTHOR = Audience(argument="me")
WHOLE_GROUP = Audience(argument="group", is_group=True)
