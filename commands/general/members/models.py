"""Module."""

from __future__ import annotations

from datetime import datetime

from bot.framework.params import PersonRef
from bot.frozen import frozen
from bot.models.members import Role
from storage.groups.groups import StakeholderGroup
from storage.members.memberships import Member


@frozen
class MembershipRequest:
    """The seat that somebody shall have."""

    stakeholder: StakeholderGroup | None
    role: Role
    region: str = ""
    affiliation: str = ""
    votes: bool = True
    held_by: str = ""
    """The role or user group by which they shall have it."""
    until: datetime | None = None
    """The last day of their term."""


@frozen
class Planned:
    """Somebody on a pasted list. Nobody we know has neither account nor person. `seat` is the one that they have, or
    had."""

    who: PersonRef
    wish: MembershipRequest
    seat: Member | None
    address: str = ""
    language: str = ""

    @property
    def is_only_name(self) -> bool:
        return not self.address and self.who.account is None
