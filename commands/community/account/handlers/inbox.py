"""The inbox command."""

from __future__ import annotations

from bot.blocks import Button, ButtonStyle
from bot.contracts.interactions import Reply
from bot.domain.members import GroupStatus
from bot.framework import hooks
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.action_items.commands import AddActionItem
from commands.common.context import Context
from commands.community.account.commands import ShowInbox, UpdatePersonalSettings
from commands.community.account.views import inbox
from commands.community.groups.commands import CreateGroup, ShowManageMenu
from commands.community.members.commands import JoinGroup
from commands.community.privacy.commands import ShowPrivacySummary
from commands.polls.commands.opening import OpenPoll
from commands.reminders.commands import AddReminder
from storage.members import people
from storage.services import activity

router = CommandRouter()

MAX_EXPANDED_GROUPS = 3
"""The most groups whose overview a Home tab shows. Slack allows it 100 blocks."""


def make_create_buttons(group_id: int | None) -> list[Button]:
    """Make the inbox's buttons for new work, whether or not the caller may use them."""
    return [
        button_for(Text("New poll"), OpenPoll, group_id),
        button_for(Text("Add action item"), AddActionItem, group_id),
        button_for(Text("Remind me"), AddReminder, group_id),
    ]


@router.command()
def show_inbox(ctx: Context, command: ShowInbox) -> Reply:
    """Show the caller's pending items and groups, with buttons for common actions."""
    own_groups = [] if ctx.person.id is None else activity.list_group_activity(ctx.tx, ctx.person.id, ctx.now)
    group = ctx.group_or_none
    group_id = group.id if group else None
    if group is not None:  # List the group of this channel first.
        own_groups.sort(key=lambda own_group: own_group.group_id != group.id)
    join_button = None
    if group is not None and ctx.membership_or_none is None and group.status is not GroupStatus.CLOSED:
        join_button = (
            None
            if ctx.person.is_awaiting_approval or ctx.person.is_deactivated
            else button_for(Text("Join"), JoinGroup, group_id)
        )
    elif not own_groups and (ctx.request.platform_info.channel_picker_workspace or not ctx.request.channel.is_private):
        join_button = button_for(Text("Create a group"), CreateGroup, style=ButtonStyle.PRIMARY)
    footer_buttons: list[Button] = []
    if any(own_group.is_active for own_group in own_groups):
        footer_buttons += make_create_buttons(group_id)
    footer_buttons.append(button_for(Text("Settings"), UpdatePersonalSettings))
    if not ctx.tx.capabilities.get(ctx.account).has_commands:
        footer_buttons.append(button_for(Text("My data"), ShowPrivacySummary))
    if any(own_group.is_coordinator for own_group in own_groups):
        footer_buttons.append(button_for(Text("Manage group"), ShowManageMenu, group_id))
    items = ctx.registry.list_inbox_items(ctx)
    if ctx.request.platform_info.is_home_tab:
        active_ids = [own_group.group_id for own_group in own_groups if own_group.is_active]
        overviews = {
            active_id: tuple(render(ctx, people.get_group(ctx.tx, active_id)))
            for active_id in active_ids[:MAX_EXPANDED_GROUPS]
            for render in ctx.registry.get_hooks(hooks.group_overview_hook)
        }
        return inbox.render_home(items, own_groups, overviews, join_button, footer_buttons)
    page_time = ctx.now if ctx.tx.capabilities.get(ctx.account).renders_web_pages else None
    return inbox.render_inbox(items, command.page, own_groups, join_button, footer_buttons, page_time)
