"""What a platform tells of a place and its people: commands that it gives by itself, as time gives those of timers."""

from __future__ import annotations

from typing import Annotated

from bot.framework.commands import Command, EntityParam, ListParam, Permission, Scope, TextParam
from bot.i18n import Text
from storage.members.memberships import Member
from storage.members.role_mappings import RoleMapping

GONE = "gone member"
"""The kind of record that the seat is of somebody who left the channel."""
ROLE = "deleted role"
"""The kind of record that a role is which somebody deleted on its platform."""
AT_ONCE = 400
"""New ids of people that a platform tells in one answer."""


class Seen(Command):
    """Where is the place of the request, and who is its `known.sighting`."""

    path = "place seen"
    about = Text("Somebody left a channel, or is back")
    right = Permission.PLACE
    scope = Scope.NONE


class Open(Command):
    path = "place open"
    about = Text("We can post in this channel again")
    right = Permission.PLACE
    scope = Scope.NONE


class Moved(Command):
    path = "place moved"
    about = Text("A channel has a new id")
    right = Permission.PLACE
    scope = Scope.NONE
    to: Annotated[str, TextParam(about=Text("the new address"))]


class Renamed(Command):
    path = "place renamed"
    about = Text("People have new ids")
    right = Permission.PLACE
    scope = Scope.NONE
    long = True
    people: Annotated[
        tuple[str, ...], ListParam(about=Text("old and new addresses, in turn"), most=2 * AT_ONCE)
    ]


class Counted(Command):
    path = "place counted"
    about = Text("So many people have these roles")
    right = Permission.PLACE
    scope = Scope.NONE
    people: Annotated[tuple[str, ...], ListParam(about=Text("ids of roles and numbers, in turn"), most=500)]


class Deleted(Command):
    path = "place deleted"
    about = Text("Some roles or user groups were deleted")
    right = Permission.PLACE
    scope = Scope.NONE
    roles: Annotated[tuple[str, ...], ListParam(about=Text("their ids"), most=500)]


class ReplaceRole(Command):
    path = "place role"
    about = title = Text("Choose a role")
    submit = Text("Save")
    right = Permission.COORDINATOR
    example = "/place role @young @youth"
    old: Annotated[RoleMapping, EntityParam(ROLE, about=Text("the role that was deleted"), bare=True)]
    role: Annotated[
        tuple[str, ...],
        ListParam(about=Text("the role in its place"), label=Text("Role or user group"), most=1, roles=True),
    ]


class Ended(Command):
    path = "place ended"
    about = Text("Somebody has been gone for a month")
    right = Permission.CLOCK
    scope = Scope.NONE
    who: Annotated[Member, EntityParam(GONE, about=Text("who is gone"))]
