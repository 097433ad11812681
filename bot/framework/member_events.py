"""What happens at the place where a group meets: who comes and goes there, and who has its roles."""

from __future__ import annotations

from datetime import datetime

from bot.addresses import AccountRef
from bot.framework.events import Event
from bot.frozen import frozen
from bot.models.interactions import UserGroup
from bot.models.members import Role


@frozen
class MemberDeactivated(Event):
    """This participant left the group, or the place where it meets. They are out until `MembersChanged` has them."""

    participant: int


@frozen
class PersonSeen(Event):
    """The platform may say something new of somebody who acts: that they are back, or have or lost a role."""


@frozen
class ProfileSeen(Event):
    """The request says how this account is called, and which language and time zone it has."""

    account: AccountRef


@frozen
class RolesCounted(Event):
    """The platform said how many people have the roles of the group. Before, the count was of `last_at`."""

    last_at: datetime


@frozen
class RoleMappingRemoved(Event):
    """It does not matter any more who has it."""

    role: UserGroup


@frozen
class RoleMappingAdded(Event):
    """From now on, who has this role or user group has this part in the group. Whoever follows it says how many."""

    role: UserGroup
    stakeholder: str
    """For which stakeholder group they speak; empty for none."""
    part: Role = Role.MEMBER


@frozen
class StakeholderChosen(Event):
    """This participant has several roles of the group, and speaks for another one from now on."""

    participant: int
    role: str
    """As the platform calls it."""
    stakeholder: str
