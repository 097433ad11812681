"""The `/manage` menu, from which coordinators run a group."""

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
"""The commands at the top of the menu. The others follow in the order of their features."""

_MOST = 4
"""Groups that get a button for adding the current channel."""
_OF_ADMINISTRATORS = ("member list", "group home")
"""The commands with which a workspace administrator appoints a coordinator or frees a channel."""


def manage(ctx: CommandContext[UnitOfWork], command: Manage) -> Reply:
    """Show the management menu, or offer to create a group in a channel that has none.

    Raises:
        CommandError: The caller is neither a coordinator nor a workspace administrator.
    """
    group = ctx.group_or_none
    if not ctx.request.channel.is_private and (group is None or group.stage is GroupStatus.CLOSED):
        return _begin(ctx)
    if group is None:
        return _choose(ctx)
    if not ctx.is_coordinator and not ctx.request.known.administrator:
        raise permission_denied(role_needed(ctx, Role.COORDINATOR))
    buttons = sorted(in_menu(ctx, Menu.MANAGE), key=_place)
    if not ctx.is_coordinator:
        buttons = [button for button in buttons if button.path in _OF_ADMINISTRATORS]
    return Reply(
        (Heading(Text("Manage {group}", group=group.name)), make_command_menu(Text("Choose"), buttons))
    )


def _begin(ctx: CommandContext[UnitOfWork]) -> Reply:
    """Open the form for a new group. A coordinator can instead add the channel to one of their groups."""
    add_buttons = [
        make_button(Text("Add it to {group}", group=group.name), "group home", group.id, change="add")
        for group in _coordinated(ctx)
    ]
    if not add_buttons:
        raise FormRequired(Create.path)
    create_button = Button(Text("Start a group"), Create.path)
    return Reply.of(Text("No group meets in this channel."), create_button, *add_buttons[:_MOST])


def _choose(ctx: CommandContext[UnitOfWork]) -> Reply:
    """Ask in a direct message which of the caller's groups they want to manage."""
    buttons = [make_button(verbatim(group.name), Manage.path, group.id) for group in _coordinated(ctx)]
    if not buttons:
        raise no_group_error(ctx, "")
    return Reply((Paragraph(Text("Which group do you mean?")), make_command_menu(Text("Choose"), buttons)))


def _coordinated(ctx: CommandContext[UnitOfWork]) -> list[JoinedGroup]:
    own_groups = groups.list_for_person(ctx.tx, ctx.person.id) if ctx.person.id is not None else []
    return [group for group in own_groups if group.coordinates]


def _place(each: Button) -> int:
    return _FIRST.index(each.path) if each.path in _FIRST else len(_FIRST)
