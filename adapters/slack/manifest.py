"""The Slack app manifest. docs/how-to/slack.md explains each scope."""

import json
from collections.abc import Mapping
from enum import StrEnum
from typing import Any

from adapters.slack.http_mode import EVENTS_PATH
from adapters.slack.member_events import CHANNEL_MEMBER_EVENTS, USER_GROUP_EVENTS, WORKSPACE_EVENTS
from bot.engine.platform import PlatformSettingsError
from bot.framework.commands import Shortcut
from bot.framework.signature import CommandSignature
from bot.parse.command_finder import ROOT_COMMAND
from bot.rendering.truncation import truncate_text
from bot.settings import Settings

REQUIRED_OAUTH_SCOPES = ("app_mentions:read", "chat:write", "commands", "groups:read", "users:read")
OPTIONAL_OAUTH_SCOPE_CONSEQUENCES = {
    "channels:read": (
        "a public channel is not greeted, mentioned channels may be saved without their names,"
        " queued messages are posted with a delay after Convenor is invited to a channel,"
        " and a group cannot be created in a public channel from the Home tab"
    ),
    "usergroups:read": "user groups cannot vote",
    "usergroups:write": "a rotation cannot update a user group",
    "im:history": "the Messages tab accepts only commands that begin with /wg",
    "pins:write": "the group's card is not pinned to its channel",
    "chat:write.public": "Convenor must be invited to a public channel before it can post there",
}
"""The scopes that a workspace may withhold, each with the consequence of doing so."""
SUBSCRIBED_BOT_EVENTS = (
    "app_home_opened",
    "app_mention",
    "message.im",
    *WORKSPACE_EVENTS,
    *CHANNEL_MEMBER_EVENTS,
    *USER_GROUP_EVENTS,
)
UNINSTALL_EVENTS = ("app_uninstalled", "tokens_revoked")
"""Events that end an installation. They are subscribed to only if OAuth is configured."""
_MAX_NAME_LENGTH = 35
_MAX_DESCRIPTION_LENGTH = 140
_MAX_SHORTCUT_NAME_LENGTH = 24
_MAX_SHORTCUT_DESCRIPTION_LENGTH = 150
_MAX_SHORTCUTS = 10
_MISSING_URL = (
    "The manifest needs your public address. Set CONVENOR_WEB_URL, such as https://convenor.example.org, and print "
    "the manifest again."
)


class ConnectionMode(StrEnum):
    """The way in which Slack delivers requests: Socket Mode or HTTP."""

    SOCKET = "socket"
    HTTP = "http"


def render_slack_manifest(
    signatures: Mapping[str, CommandSignature], settings: Settings, mode: ConnectionMode | None
) -> str:
    """Return the app manifest as JSON, ready to be pasted into Slack.

    If `mode` is None, it is inferred from the configured credentials.

    Raises:
        PlatformSettingsError: HTTP mode or OAuth is used, but no public URL is configured.
    """
    if mode is None:
        http = settings.slack_app_token is None and settings.slack_signing_secret is not None
        mode = ConnectionMode.HTTP if http else ConnectionMode.SOCKET
    uses_oauth = settings.slack_client_id is not None
    url = settings.web_url
    if url is None and (uses_oauth or mode is ConnectionMode.HTTP):
        raise PlatformSettingsError(_MISSING_URL)
    address = f"{url}{EVENTS_PATH}" if mode is ConnectionMode.HTTP else None
    request_url = {"request_url": address} if address else {}
    optional = [*OPTIONAL_OAUTH_SCOPE_CONSEQUENCES]
    oauth: dict[str, Any] = {"scopes": {"bot": [*REQUIRED_OAUTH_SCOPES, *optional], "bot_optional": optional}}
    if uses_oauth:
        oauth["redirect_urls"] = [f"{url}/slack/oauth_redirect"]
    document = {
        "_metadata": {"major_version": 2, "minor_version": 0},
        "display_information": {
            "name": truncate_text("Convenor", _MAX_NAME_LENGTH),
            "description": truncate_text(
                "Keeps the decisions of working groups fair and on the record", _MAX_DESCRIPTION_LENGTH
            ),
        },
        "features": {
            "app_home": {
                "home_tab_enabled": True,
                "messages_tab_enabled": True,
                "messages_tab_read_only_enabled": False,
            },
            "bot_user": {"display_name": "Convenor", "always_online": True},
            "shortcuts": [_render_shortcut(*entry) for entry in collect_shortcuts(signatures).items()],
            "slash_commands": [
                {
                    "command": f"/{ROOT_COMMAND}",
                    "description": "View your pending items and all commands",
                    "usage_hint": "inbox | vote … | poll … | help",
                    "should_escape": True,
                    **({"url": address} if address else {}),
                }
            ],
        },
        "oauth_config": oauth,
        "settings": {
            "event_subscriptions": {
                **request_url,
                "bot_events": sorted((*SUBSCRIBED_BOT_EVENTS, *(UNINSTALL_EVENTS if uses_oauth else ()))),
            },
            "interactivity": {"is_enabled": True, **request_url},
            "org_deploy_enabled": True,
            "socket_mode_enabled": mode is ConnectionMode.SOCKET,
            "token_rotation_enabled": False,
        },
    }
    return json.dumps(document, indent=2, ensure_ascii=False)


def collect_shortcuts(signatures: Mapping[str, CommandSignature]) -> dict[str, Shortcut]:
    """Return the shortcuts that commands declare, by callback id, up to Slack's limit of ten.

    The id is the command's path. Slack needs unique ids, so a command's further shortcuts add a number: `poll open:1`.
    """
    by_id = {
        f"{signature.path}:{index}" if index else signature.path: shortcut
        for signature in signatures.values()
        for index, shortcut in enumerate(signature.command.list_entry_points(Shortcut))
    }
    return dict(list(by_id.items())[:_MAX_SHORTCUTS])


def _render_shortcut(callback_id: str, shortcut: Shortcut) -> dict[str, str]:
    return {
        "name": truncate_text(shortcut.name.source, _MAX_SHORTCUT_NAME_LENGTH),
        "type": "message" if shortcut.message_param else "global",
        "callback_id": callback_id,
        "description": truncate_text(shortcut.description.source, _MAX_SHORTCUT_DESCRIPTION_LENGTH),
    }
