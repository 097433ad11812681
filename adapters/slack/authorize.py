"""Matching incoming Slack requests to installations of the app.

Bolt's own authorisation looks up the sender's workspace, so guests in a shared channel could not vote.
The tests of shared channels show this.
"""

from collections.abc import Awaitable, Callable
from typing import Any

from slack_bolt.context.async_context import AsyncBoltContext

from adapters.slack.interaction import Payload, get_nested_object
from adapters.slack.modals import ModalOrigin
from adapters.slack.workspaces import Installation, WorkspaceRegistry
from bot.addresses import ChannelRef


class RequestInstallationResolver:
    """The lookup of the installation for an incoming request, which needs no Slack API call."""

    def __init__(self, workspaces: WorkspaceRegistry, merge_workspace: Callable[[str, str], Awaitable[None]]) -> None:
        """Create the authorizer.

        Args:
            workspaces: The registry of installations.
            merge_workspace: Called with the workspace id and the enterprise id for each request that falls
                under an org-wide installation.
        """
        self._workspaces = workspaces
        self._merge_workspace = merge_workspace

    async def find_installation(self, context: AsyncBoltContext, body: dict[str, Any]) -> Installation | None:
        """Return the installation that a request belongs to, or None if the app is not installed there.

        The sender may be from another workspace. A click therefore belongs to the workspace of the message,
        and a modal to the workspace of the channel where it was opened. For an org-wide installation, the
        workspace's stored data is merged into the organisation's.

        Raises:
            UnavailableError: Installations cannot be looked up at the moment.
        """
        find = self._workspaces.find_installation
        team = str(context.team_id or "")
        enterprise_id = str(context.enterprise_id or "")
        if enterprise_id and await self._workspaces.resolve_team_or_enterprise_id(team, enterprise_id) == enterprise_id:
            await self._merge_workspace(team, enterprise_id)
            team = enterprise_id
        message = get_nested_object(body, "message")
        # A shortcut can be used on a partner's message, whose workspace has not installed the app.
        if body.get("type") != "message_action" and (message_team := str(message.get("team") or "")):
            return await find(message_team) or await find(str(message.get("user") or ""))
        return await find(_get_modal_team(get_nested_object(body, "view")) or team or enterprise_id)


def _get_modal_team(view: Payload) -> str:
    """Return the id of the workspace in which a modal was opened, or "" if it is unknown."""
    if not view:
        return ""
    try:
        channel = ChannelRef.parse(
            ModalOrigin.from_metadata(str(view.get("private_metadata") or "")).serialized_channel_ref
        )
    except ValueError:
        return ""
    return "" if channel.is_private else channel.workspace
