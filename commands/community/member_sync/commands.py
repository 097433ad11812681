"""Declarations of the member sync commands. Platforms invoke all but the last to report changes."""

from typing import Annotated

from bot.framework.commands import Command, FormSpec, GroupScope, Permission
from bot.framework.params import EntityParam, ListParam, TextParam
from bot.i18n import Text
from storage.members.role_mappings import RoleMapping

# The kinds of jobs. They are stored in the database, so changing one needs a migration.


DEACTIVATED_MEMBER_ENTITY = "deactivated member"
"""The entity kind of a member who has left the channel or lost their platform role."""
DELETED_ROLE_ENTITY = "deleted role"
"""The entity kind of a role mapping whose role was deleted on its platform."""
MAX_ACCOUNT_ID_CHANGES = 400
"""The number of changed account ids that a platform reports at once."""


class SyncMemberStatus(Command):
    """A report of a member's status. The request carries the status and the channel that it applies to."""

    path = "workspace seen"
    description = Text("Record that a member has left or rejoined a channel")
    permission = Permission.PLATFORM
    scope = GroupScope.NONE


class ResumeChannelDelivery(Command):
    path = "workspace open"
    description = Text("Resume posting in this channel")
    permission = Permission.PLATFORM
    scope = GroupScope.NONE


class UpdateChannelId(Command):
    path = "workspace moved"
    description = Text("Update a channel’s ID")
    permission = Permission.PLATFORM
    scope = GroupScope.NONE
    to: Annotated[str, TextParam(description=Text("the channel’s new ID"))]


class UpdateAccountIds(Command):
    path = "workspace renamed"
    description = Text("Update members’ account IDs")
    permission = Permission.PLATFORM
    scope = GroupScope.NONE
    long_running = True
    people: Annotated[
        tuple[str, ...],
        ListParam(description=Text("pairs of old and new account IDs"), max_items=2 * MAX_ACCOUNT_ID_CHANGES),
    ]


class MarkRolesDeleted(Command):
    path = "workspace deleted"
    description = Text("Record that platform roles or user groups have been deleted")
    permission = Permission.PLATFORM
    scope = GroupScope.NONE
    roles: Annotated[tuple[str, ...], ListParam(description=Text("the IDs of the deleted roles"), max_items=500)]


class ReplaceDeletedRole(Command):
    path = "group remap"
    description = Text("Replace deleted role")
    title = description
    permission = Permission.COORDINATOR
    example = "/group remap @young @youth"
    form = FormSpec(Text("Save"))
    old: Annotated[
        RoleMapping,
        EntityParam(DELETED_ROLE_ENTITY, description=Text("the role that was deleted"), bare=True),
    ]
    role: Annotated[
        tuple[str, ...],
        ListParam(
            description=Text("the replacement role"),
            label=Text("Role or user group"),
            max_items=1,
            allow_user_groups=True,
        ),
    ]
