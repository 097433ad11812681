"""Permission checks for closing a group and for changing its channels."""

from __future__ import annotations

from bot.domain.members import Role
from bot.errors import CommandError, permission_denied_error
from bot.framework.calls import button_for
from bot.i18n import Code, Text, join_and
from commands.common.context import Context
from commands.common.offices import office_guards, office_holders
from commands.community.groups import commands
from commands.polls.commands.viewing import ListPolls
from storage.members import memberships
from storage.polls import polls
from storage.polls.states import PollStatus

MAX_UNFINISHED_POLLS_LISTED = 5
"""Open polls, and scheduled polls, that the error about unfinished polls names."""


def require_usable_channel(ctx: Context) -> None:
    """Check that a group can use the request's channel.

    Raises:
        CommandError: The caller lacks a permission that the bot would use there, the bot cannot see the channel's
            members, or the channel is a forum rather than a post in one.
    """
    if missing := ctx.request.platform_info.missing_author_permissions:
        raise permission_denied_error(
            Text(
                "Convenor would post and pin messages here for you. Ask an administrator to give you these"
                " permissions first: {permissions}.",
                permissions=", ".join(missing),
            )
        )
    if permission := ctx.request.platform_info.missing_view_permission:
        raise CommandError(
            Text(
                "Convenor cannot see the members of this channel. Grant it this permission: {permission}.",
                permission=permission,
            )
        )
    if ctx.request.platform_info.is_forum and not ctx.request.channel.thread:
        raise CommandError(
            Text("Convenor cannot post directly in a forum channel. Run this command inside one of the forum’s posts.")
        )


def require_can_close_group(ctx: Context) -> None:
    """Check that the caller may close the group now.

    Raises:
        CommandError: A poll is open or scheduled, a vote on an office or a dispute is pending, or the group has an
            elected coordinator and the caller is not one.
    """
    group = ctx.group
    unfinished = [
        poll
        for status in (PollStatus.OPEN, PollStatus.SCHEDULED)
        for poll in polls.list_polls(ctx.tx, group.id, status, MAX_UNFINISHED_POLLS_LISTED)
    ]
    if unfinished:
        names = join_and(*(Code(poll.short_id) for poll in unfinished))
        raise CommandError(
            Text(
                "These polls are still open or scheduled: {polls}. Close or cancel them before closing the group.",
                polls=names,
            ),
            buttons=(button_for(Text("View polls"), ListPolls, group.id),),
        )
    office_guards.require_no_pending_vote(ctx)
    office_guards.require_no_pending_dispute(ctx)
    member = memberships.find_member(ctx.tx, ctx.membership.id)
    if office_holders.has_elected_coordinator(ctx.tx, group.id) and not (
        member and office_holders.has_electoral_mandate(member, ctx.now) and member.role is Role.COORDINATOR
    ):
        raise permission_denied_error(
            Text("This group has an elected coordinator, so only an elected coordinator can close it.")
        )


def can_remove_channel_as_admin(ctx: Context, path: str) -> bool:
    """Return whether the caller may run the channel command because they administer the workspace.

    This lets an administrator remove a channel from a group that they do not coordinate.
    """
    return path == commands.ManageChannels.path and office_holders.is_workspace_administrator(ctx)
