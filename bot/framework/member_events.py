"""Events about people's profiles and their platform roles, which are Discord roles and Slack user groups."""

from datetime import timedelta

from bot.addresses import AccountRef
from bot.contracts.platform_info import PlatformUserGroup
from bot.domain.members import Role
from bot.framework.events import Event
from bot.frozen import frozen
from bot.ids import MembershipId, PersonId


@frozen
class MemberStatusReported(Event):
    """The event that asks the member sync to update the caller's membership from `ctx.request.platform_info`.

    The caller may be admitted because of a platform role, reactivated, or deactivated because they have lost the role.
    """


@frozen
class ProfileReported(Event):
    """The event that a request reports a new name, language or time zone for an account."""

    account: AccountRef


@frozen
class PersonTimezoneChanged(Event):
    """The event that a person has chosen another time zone, or that their platform reports one."""

    person_id: PersonId
    old_timezone: str
    """What they had chosen or their platform had reported, or "" if their group's applied."""


@frozen
class RoleMappingRemoved(Event):
    """The event that a platform role or user group no longer confers membership."""

    platform_role: PlatformUserGroup


@frozen
class RoleMappingAdded(Event):
    """The event that a platform role or user group now confers membership.

    The member sync stores this mapping, and returns a text that says how many people are affected.
    """

    platform_role: PlatformUserGroup
    stakeholder: str
    """The stakeholder group that its holders represent, or "" for none."""
    group_role: Role = Role.MEMBER
    """The role in the group that its holders get."""
    sync_delay: timedelta = timedelta(0)
    """How long to postpone the member sync, so that the remaining `RoleHoldersListed` batches are saved first."""


@frozen
class RoleHoldersListed(Event):
    """The event that asks the member sync to add the people in `platform_role.accounts` to the group.

    A role with many holders is saved in batches. This follows `RoleMappingAdded`, once for each further batch.
    """

    platform_role: PlatformUserGroup


@frozen
class RoleHoldersDismissed(Event):
    """The event that asks the member sync to take away the membership or office that a platform role gave.

    When a role's mapping is removed, this is emitted for each batch of its holders. `RoleMappingRemoved` follows.
    """

    platform_role_id: str
    membership_ids: tuple[MembershipId, ...]
