"""The notice that tells a member of a coordinator's decision on their role or stakeholder group."""

from datetime import datetime

from bot.frozen import frozen
from commands.common.context import Context
from storage.account import notifications
from storage.members import memberships
from storage.members.memberships import Member


def make_notice_key(group_id: int) -> str:
    """Return the key of the notice's inbox item."""
    return f"group show {group_id}"


@frozen
class MembershipNotice:
    """The times from which a member's notice is made."""

    reviewed_at: datetime | None
    role_changed_at: datetime | None

    @classmethod
    def from_member(cls, member: Member) -> MembershipNotice:
        """Return the notice that a member has."""
        return cls(member.reviewed_at, member.role_changed_at)

    def restore(self, ctx: Context, changed: Member) -> None:
        """Put this notice back after **Undo**, so that a member who has not heard of the change hears of neither.

        Args:
            changed: The membership between the change and its reversal.
        """
        since = max(filter(None, (changed.reviewed_at, changed.role_changed_at)), default=ctx.now)
        told = notifications.list_notified_person_ids(ctx.tx, ctx.group.id, make_notice_key(ctx.group.id), since)
        if changed.person_id not in told:
            row = memberships.get_membership_row(ctx.tx, changed.id)
            row.reviewed_at = self.reviewed_at
            row.role_changed_at = self.role_changed_at
