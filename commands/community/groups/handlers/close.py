"""Closing a group."""

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from commands.common.context import Context
from commands.community.groups import permissions
from commands.community.groups.commands import CloseGroup
from commands.community.groups.services import closing
from commands.community.groups.views import overview

router = CommandRouter()


@router.command(precondition=permissions.require_can_close_group)
def close_group(ctx: Context, command: CloseGroup) -> Reply:
    """Close a group permanently, or undo its creation."""
    closing.close_group(ctx, command.reason)
    return Reply.from_text(overview.format_closed_notice(ctx.group))
