"""Finds the installation of Convenor that a request from Slack belongs to."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any

from slack_bolt.context.async_context import AsyncBoltContext

from adapters.slack.interaction import Payload, get_section
from adapters.slack.modals import Origin
from adapters.slack.workspaces import Installation, Workspaces
from bot.addresses import ChannelRef


class Authorizer:
    """Knows where we are installed, without asking Slack."""

    def __init__(self, workspaces: Workspaces, take_in: Callable[[str, str], Awaitable[None]]) -> None:
        """`take_in` is called when an organisation has installed us in all its workspaces."""
        self._workspaces = workspaces
        self._take_in = take_in

    async def installation(self, context: AsyncBoltContext, body: dict[str, Any]) -> Installation | None:
        """A press belongs to the workspace that has the card, a window to that of its channel. The sender can be
        from another workspace. None: we are not installed there. Raises UnavailableError."""
        installed = self._workspaces.installed
        team, organisation = str(context.team_id or ""), str(context.enterprise_id or "")
        if organisation and await self._workspaces.home(team, organisation) == organisation:
            await self._take_in(team, organisation)
            _belongs(body, organisation)
            team = organisation
        card = get_section(body, "message")
        if posted_in := str(card.get("team") or ""):
            return await installed(posted_in) or await installed(str(card.get("user") or ""))
        return await installed(_opened_in(get_section(body, "view")) or team or organisation)


def _belongs(body: dict[str, Any], organisation: str) -> None:
    """The sender belongs to the organisation, not to one of its workspaces."""
    user, event = body.get("user"), body.get("event")
    if isinstance(user, dict):
        user["team_id"] = organisation
    if isinstance(event, dict) and (event.get("user_team") or event.get("team")) == body.get("team_id"):
        event["user_team"] = organisation


def _opened_in(view: Payload) -> str:
    """The workspace in which a window was opened. Empty: unknown."""
    if not view:
        return ""
    try:
        channel = ChannelRef.parse(Origin.unpacked(str(view.get("private_metadata") or "")).channel)
    except ValueError:
        return ""
    return "" if channel.is_private else channel.space
