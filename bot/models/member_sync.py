"""What a platform tells of a place and its people."""

from __future__ import annotations

from datetime import datetime

from bot.addresses import AccountRef, ChannelRef
from bot.frozen import frozen


@frozen
class MemberStatus:
    """What the platform says of one account in one channel, or in a whole server or workspace."""

    account: AccountRef
    here: bool | None = None
    """None: it does not say."""
    marks: frozenset[str] = frozenset()
    """The ids of roles or user groups that they have."""
    lost: frozenset[str] | None = frozenset()
    """Those that they surely do not have. None: all others."""
    since: datetime | None = None
    """On the server since then, where the platform tells."""

    def has(self, mark: str) -> bool | None:
        """Whether they have this role or user group. None: it does not say."""
        if mark in self.marks:
            return True
        return False if self.lost is None or mark in self.lost else None


@frozen
class SyncRequest:
    """What to ask a platform about a channel: how many people have these roles, and who of these people is there."""

    where: ChannelRef
    marks: tuple[str, ...]
    accounts: tuple[AccountRef, ...]
    """Empty: the roles are only counted."""
