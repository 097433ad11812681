"""The `/manage` menu, from which coordinators and facilitators run a group."""

from __future__ import annotations

from functools import partial

from bot.blocks import Button, Heading, Paragraph
from bot.contracts.interactions import Reply
from bot.domain.members import GroupStatus, MemberAccess, Role
from bot.errors import FormRequired, permission_denied_error
from bot.framework.buttons import make_command_menu
from bot.framework.calls import button_for
from bot.framework.commands import Menu
from bot.framework.error_replies import explain_required_role, no_group_error
from bot.framework.permissions import list_menu_buttons, make_button_filter
from bot.framework.router import CommandRouter
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.common.offices import office_holders
from commands.community.groups.commands import ChannelChangeChoice, CreateGroup, ManageChannels, ShowManageMenu
from storage.groups import groups
from storage.groups.groups import JoinedGroup

router = CommandRouter()


_MENU_ORDER = ("member list", "charter show", "rotation show", "digest show")
"""The commands at the top of the menu. The others follow in the order of their features."""

_MAX_ADD_BUTTONS = 4
"""Groups that get a button for adding the current channel."""
_ADMINISTRATOR_COMMANDS = ("member list", "group channel")
"""The commands with which a workspace administrator appoints a coordinator or frees a channel."""


@router.command()
def show_manage_menu(ctx: Context, command: ShowManageMenu) -> Reply:
    """Show the management menu, or offer to create a group in a channel that has none.

    In a direct message, it first asks which group is meant.

    Raises:
        CommandError: The caller is not a facilitator, a coordinator or a workspace administrator.
    """
    group = ctx.group_or_none
    if not ctx.request.channel.is_private and (group is None or group.status is GroupStatus.CLOSED):
        return _offer_group_creation(ctx)
    if group is None:
        return _ask_which_group(ctx)
    is_officer = _is_officer(ctx.membership_or_none)
    if not is_officer and not office_holders.is_workspace_administrator(ctx):
        raise permission_denied_error(explain_required_role(ctx, Role.FACILITATOR))
    buttons = sorted(filter(make_button_filter(ctx), list_menu_buttons(ctx, Menu.MANAGE)), key=_get_menu_position)
    if not is_officer:
        buttons = [button for button in buttons if button.path in _ADMINISTRATOR_COMMANDS]
    return Reply((Heading(Text("Manage {group}", group=group.name)), make_command_menu(Text("Choose"), buttons)))


def _is_officer(membership: MemberAccess | None) -> bool:
    return membership is not None and membership.can_facilitate


def _offer_group_creation(ctx: Context) -> Reply:
    """Open the form for a new group. A coordinator can instead add the channel to one of their groups."""
    add_buttons = [
        button_for(
            Text("Add to {group}", group=group.group_name),
            partial(ManageChannels, change=ChannelChangeChoice.ADD),
            group.group_id,
        )
        for group in _list_coordinated_groups(ctx)
    ]
    if not add_buttons:
        raise FormRequired(CreateGroup.path)
    create_button = button_for(Text("Create a group"), CreateGroup)
    return Reply.from_text(
        Text("This channel is not linked to a group."), create_button, *add_buttons[:_MAX_ADD_BUTTONS]
    )


def _ask_which_group(ctx: Context) -> Reply:
    """Ask in a direct message which of the caller's groups they want to manage."""
    buttons = [
        button_for(verbatim_text(caller.group.name), ShowManageMenu, caller.group.id)
        for caller in groups.iter_caller_info_per_group(ctx.tx, ctx.account, ctx.person.id)
        if caller.group is not None and _is_officer(caller.membership)
    ]
    if not buttons:
        raise no_group_error(ctx, "")
    return Reply((Paragraph(Text("Which group do you mean?")), make_command_menu(Text("Choose"), buttons)))


def _list_coordinated_groups(ctx: Context) -> list[JoinedGroup]:
    own_groups = groups.list_joined_groups(ctx.tx, ctx.person.id) if ctx.person.id is not None else []
    return [group for group in own_groups if group.is_coordinator]


def _get_menu_position(button: Button) -> int:
    return _MENU_ORDER.index(button.path) if button.path in _MENU_ORDER else len(_MENU_ORDER)
