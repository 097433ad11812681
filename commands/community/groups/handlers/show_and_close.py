"""Showing, listing and closing groups."""

from __future__ import annotations

from functools import partial

from bot.blocks import Block, ButtonRow
from bot.contracts.interactions import Reply
from bot.domain.members import GroupStatus
from bot.framework import hooks
from bot.framework.buttons import undo_expired_error
from bot.framework.calls import button_for
from bot.framework.events import GroupClosing
from bot.framework.router import CommandRouter
from bot.i18n import Text
from bot.rendering import phrases
from bot.rendering.phrases import append_facilitators
from commands.common.context import Context
from commands.community.groups import views
from commands.community.groups.commands import CloseGroup, ListGroups, ShowGroup
from commands.community.groups.holidays import format_holidays, list_holidays
from commands.community.groups.notifications import GROUP_CLOSED_MESSAGE
from commands.community.groups.permissions import require_can_close_group
from storage.audit import append_entry
from storage.audit_kinds import GroupAudit
from storage.charters import charters
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships
from storage.polls import voter_rolls
from storage.services import activity

router = CommandRouter()


MAX_CARDS_REFRESHED_ON_CLOSE = 50
"""The number of recent cards per channel that lose their buttons when the group is closed."""
PAGE_SIZE = 10
"""Public groups per reply."""


@router.command()
def show_group(ctx: Context, command: ShowGroup) -> Reply:
    """Show a group's description, how it decides and what is open."""
    tx = ctx.tx
    group = ctx.group
    description = groups.get_group_row(tx, group.id).description
    voter_count = voter_rolls.count_eligible_voters(tx, group.id).total()
    charter = charters.get_current(tx, group.id).rules
    method_line = views.format_decision_method(voter_count, charter)
    overview: list[Block] = []
    if ctx.membership_or_none is None or group.status is GroupStatus.CLOSED:
        request_count = None if ctx.sees_only_public_content else ctx.registry.find_hook(hooks.open_request_count_hook)
        open_polls, open_actions, open_requests = activity.count_open_items(tx, group.id, request_count)
        lines = [
            append_facilitators(method_line, activity.list_facilitator_names(tx, group.id)),
            phrases.format_open_item_counts(open_polls, open_actions, open_requests or 0),
        ]
    else:
        lines = [method_line]
        overview += (
            block for render in ctx.registry.get_hooks(hooks.group_overview_hook) for block in render(ctx, group)
        )
    if holidays := list_holidays(ctx):
        lines.append(format_holidays(holidays))
    return views.render_group(group, description, lines, overview, can_join=ctx.membership_or_none is None)


@router.command()
def show_group_list(ctx: Context, command: ListGroups) -> Reply:
    """List the caller's groups and the workspace's public groups."""
    tx = ctx.tx
    origin = ctx.request.channel
    offset = (command.page - 1) * PAGE_SIZE
    next_page = ButtonRow((button_for(Text("Next page"), partial(ListGroups, page=command.page + 1)),))
    own_groups = groups.list_joined_groups(tx, ctx.person.id) if ctx.person.id is not None else []
    public_groups = groups.list_public_in_workspace(tx, origin.whole_workspace, PAGE_SIZE + 1, offset)
    own_ids = {group.group_id for group in own_groups}
    blocks = views.render_group_list(
        own_groups, [group for group in public_groups[:PAGE_SIZE] if group.id not in own_ids]
    )
    return Reply((*blocks, next_page) if len(public_groups) > PAGE_SIZE else blocks)


@router.command(precondition=require_can_close_group)
def close_group(ctx: Context, command: CloseGroup) -> Reply:
    """Close a group permanently. Afterwards the engine allows only read-only commands in it.

    Undoing the creation of a group also closes it, without confirmation, as long as nobody else has joined.

    The group's channels are told, unless this is an Undo, and their recent cards lose their buttons.

    Raises:
        CommandError: A poll, a vote on an office or a dispute is unfinished, only an elected coordinator may close the
            group, or others have joined before an Undo.
    """
    tx = ctx.tx
    group = ctx.group
    if ctx.is_undo and memberships.count_active_members(tx, group.id) > 1:
        close_button = button_for(Text("Close group"), CloseGroup, group.id)
        raise undo_expired_error(
            Text("Creating this group can no longer be undone, because other people have already joined."),
            close_button,
        )
    ctx.emit_event(GroupClosing())
    groups.get_group_row(tx, group.id).status = GroupStatus.CLOSED
    reason = {"reason": (ctx.generate_key(), command.reason)} if command.reason else {}
    entry_number = append_entry(
        tx, group.id, GroupAudit.CLOSED, ctx.now, actor=ctx.membership.participant_number, personal=reason
    )
    for channel in groups.list_channel_addresses(tx, group.id):
        outbox.refresh_newest_cards(tx, channel, MAX_CARDS_REFRESHED_ON_CLOSE)
        if not ctx.is_undo:
            outbox.enqueue_message(tx, GROUP_CLOSED_MESSAGE, f"{group.id}/{entry_number}", channel, ctx.now)
    return Reply.from_text(views.format_closed_notice(group))
