"""Events about membership on a platform: who joins or leaves a workspace, and who has its roles."""

from __future__ import annotations

from datetime import timedelta

from bot.addresses import AccountRef
from bot.contracts.interactions import PlatformUserGroup
from bot.domain.members import Role
from bot.framework.events import Event
from bot.frozen import frozen
from bot.ids import MembershipId, ParticipantNumber, PersonId


@frozen
class MemberDeactivated(Event):
    """The event that a member left the group or its workspace.

    They are inactive until a `MembersChanged` event lists them.
    """

    participant_number: ParticipantNumber


@frozen
class MemberStatusReported(Event):
    """The event that a request may show that its caller has returned, or has gained or lost a platform role."""


@frozen
class ProfileReported(Event):
    """The event that a request reports a new name, language or time zone for an account."""

    account: AccountRef


@frozen
class PersonTimezoneChanged(Event):
    """The event that a person has chosen another time zone, or that their platform reports one."""

    person_id: PersonId


@frozen
class RoleMappingRemoved(Event):
    """The event that a platform role or user group no longer confers membership."""

    platform_role: PlatformUserGroup


@frozen
class RoleMappingAdded(Event):
    """The event that a platform role or user group now confers membership.

    The listener that synchronises it returns how many people are affected.
    """

    platform_role: PlatformUserGroup
    stakeholder: str
    """The stakeholder group that its holders represent, or "" for none."""
    group_role: Role = Role.MEMBER
    """The role in the group that its holders get."""
    sync_delay: timedelta = timedelta(0)
    """How long the member sync must wait, because further holders follow in `RoleHoldersListed`."""


@frozen
class RoleHoldersListed(Event):
    """The event that lists a further batch of holders of a platform role that has just been mapped."""

    platform_role: PlatformUserGroup


@frozen
class RoleHoldersDismissed(Event):
    """The event that a batch of members loses what a platform role gave them, ahead of `RoleMappingRemoved`."""

    platform_role_id: str
    membership_ids: tuple[MembershipId, ...]
