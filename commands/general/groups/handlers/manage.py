"""`/manage`: everything about running a group, from one menu. Where no group meets, it starts one."""

from __future__ import annotations

from bot.blocks import Button, Heading, Paragraph, make_button
from bot.errors import FormRequired, permission_denied
from bot.framework.buttons import make_command_menu
from bot.framework.commands import Menu
from bot.framework.context import CommandContext
from bot.framework.error_replies import no_group_error, role_needed
from bot.framework.permissions import in_menu
from bot.i18n import Text, verbatim
from bot.models.interactions import Reply
from bot.models.members import GroupStatus, Role
from commands.general.groups.commands import Create, Manage
from storage.groups import groups
from storage.groups.groups import JoinedGroup
from storage.session import UnitOfWork

_FIRST = ("member list", "group charter", "rota next", "digest now")
"""What stands first in the menu; the rest comes in the order of the features."""

_MOST = 4
"""Groups to which the channel can be added with one press."""
_OF_ADMINISTRATORS = ("member list", "group home")
"""To appoint a coordinator, and to free a channel."""


def manage(ctx: CommandContext[UnitOfWork], command: Manage) -> Reply:
    group = ctx.group_or_none
    if not ctx.request.channel.is_private and (group is None or group.stage is GroupStatus.CLOSED):
        return _begin(ctx)
    if group is None:
        return _choose(ctx)
    if not ctx.is_coordinator and not ctx.request.known.administrator:
        raise permission_denied(role_needed(ctx, Role.COORDINATOR))
    buttons = sorted(in_menu(ctx, Menu.MANAGE), key=_place)
    if not ctx.is_coordinator:
        buttons = [each for each in buttons if each.path in _OF_ADMINISTRATORS]
    return Reply(
        (Heading(Text("Manage {group}", group=group.name)), make_command_menu(Text("Choose"), buttons))
    )


def _begin(ctx: CommandContext[UnitOfWork]) -> Reply:
    """Starts a group in this channel. Somebody who coordinates a group can also add the channel to that group."""
    add = [
        make_button(Text("Add it to {group}", group=each.name), "group home", each.id, change="add")
        for each in _coordinated(ctx)
    ]
    if not add:
        raise FormRequired(Create.path)
    start = Button(Text("Start a group"), Create.path)
    return Reply.of(Text("No group meets in this channel."), start, *add[:_MOST])


def _choose(ctx: CommandContext[UnitOfWork]) -> Reply:
    """In a private message of somebody who coordinates several groups."""
    mine = [make_button(verbatim(each.name), Manage.path, each.id) for each in _coordinated(ctx)]
    if not mine:
        raise no_group_error(ctx, "")
    return Reply((Paragraph(Text("Which group do you mean?")), make_command_menu(Text("Choose"), mine)))


def _coordinated(ctx: CommandContext[UnitOfWork]) -> list[JoinedGroup]:
    mine = groups.list_for_person(ctx.tx, ctx.person.id) if ctx.person.id is not None else []
    return [each for each in mine if each.coordinates]


def _place(each: Button) -> int:
    return _FIRST.index(each.path) if each.path in _FIRST else len(_FIRST)
