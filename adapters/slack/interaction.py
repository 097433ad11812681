"""Parsing Slack payloads into interactions: the user, the channel, how to respond and an idempotency key."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from dataclasses import field
from typing import Any

from adapters.slack.markup import JOINER, PLATFORM, with_emoji
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.frozen import frozen
from bot.system import generate_key

Payload = Mapping[str, Any]
_ODD = "\ufffd"
_PRIVATE, _DIRECT = "privategroup", "directmessage"
"""The placeholder names that Slack sends for all private channels and all direct messages."""


@frozen(kw_only=True)
class Interaction:
    """One request from a Slack user. A field is empty if the payload did not include it."""

    id: str
    """The idempotency key, which stays the same if Slack delivers the request again."""
    team: str
    """The id of the workspace or organisation that installed the app."""
    user: str
    own_team: str = ""
    """The id of the user's own workspace, which may differ from `team` in a shared channel."""
    workspace: str = ""
    """The workspace of the interaction. An organisation has several, each with its own user groups."""
    channel: str = ""
    channel_name: str = ""
    """Empty for private channels."""
    thread: str = ""
    name: str = ""
    response_url: str = ""
    trigger: str = ""
    """The token that allows one modal to be opened, within three seconds."""
    view: str = ""
    """The id of the modal in which the interaction took place."""
    home: bool = False
    """Whether the interaction started on the app's Home tab."""
    message: str = ""
    private: bool = False
    """Whether the source message is ephemeral, so that the reply can replace it."""
    stored: asyncio.Event = field(default_factory=asyncio.Event, compare=False, repr=False)
    """An event that is set once the request's transaction has finished."""

    @property
    def account(self) -> AccountRef:
        """The account of the user who sent the request."""
        return AccountRef(PLATFORM, self.own_team or self.team, self.user)

    @property
    def where(self) -> ChannelRef:
        """The channel of the interaction, or the user's direct messages with the bot."""
        if not self.channel or self.channel.startswith("D"):
            return ChannelRef.private(self.account)
        return ChannelRef(PLATFORM, self.team, self.channel, self.thread)

    @property
    def card(self) -> MessageRef | None:
        """The message on which the user acted, or None if there is none."""
        return MessageRef(self.where, self.message) if self.message and self.channel else None


def _first(*values: object) -> str:
    """Return the first non-empty string, replacing unprintable characters that databases may reject."""
    for value in values:
        if isinstance(value, str) and value:
            if value.isprintable():
                return value
            return "".join(char if char.isprintable() else _ODD for char in value)
    return ""


def normalize_text(text: object) -> str:
    """Convert emoji shortcodes in user input to Unicode, and remove the word joiners used for escaping."""
    return with_emoji(str(text or "").replace(JOINER, ""))


def get_section(payload: Payload, name: str) -> Payload:
    """Return the nested JSON object called `name`, or an empty mapping if there is none."""
    value = payload.get(name)
    return value if isinstance(value, dict) else {}


def is_routable(body: Payload) -> bool:
    """Return whether a payload has the field that Bolt routes by. Bolt raises if it is missing."""
    match body.get("type"):
        case "block_actions":
            match body.get("actions"):
                case [{"action_id": str()}, *_]:
                    return True
                case _:
                    return False
        case "event_callback":
            return isinstance(get_section(body, "event").get("type"), str)
        case "message_action" | "shortcut":
            return isinstance(body.get("callback_id"), str)
        case "view_submission":
            return isinstance(get_section(body, "view").get("callback_id"), str)
        case _:
            return True


def of_command(team: str, body: Payload) -> Interaction:
    """Build an interaction from a slash command payload."""
    return _interaction(team, body, "command", _first(body.get("trigger_id")))


def of_press(team: str, body: Payload, action: Payload) -> Interaction:
    """Build an interaction from a `block_actions` payload.

    The id combines the message or view, the action's timestamp, the user and the action id, which are all
    unchanged in a redelivery.
    """
    container = _first(_message_of(body), get_section(body, "view").get("id"))
    action_ts = _first(action.get("action_ts")) or generate_key()
    key_parts = (
        container,
        action_ts,
        _first(get_section(body, "user").get("id")),
        _first(action.get("action_id")),
    )
    return _interaction(team, body, "press", " ".join(key_parts))


def of_submission(team: str, body: Payload) -> Interaction:
    """Build an interaction from a `view_submission` payload."""
    view = get_section(body, "view")
    return _interaction(
        team, body, "view", f"{_first(view.get('id')) or generate_key()} {_first(view.get('hash'))}"
    )


def of_shortcut(team: str, body: Payload) -> Interaction:
    """Build an interaction from a global or message shortcut payload."""
    return _interaction(team, body, "shortcut", _first(body.get("trigger_id")))


def of_event(team: str, body: Payload) -> Interaction:
    """Build an interaction from an Events API payload.

    Slack reports a mention again when its message is edited, so a mention's id is derived from the message
    and not from the event.
    """
    event = get_section(body, "event")
    channel, ts = _first(event.get("channel")), _first(event.get("ts"))
    mention = f"{channel} {ts}" if channel and ts and event.get("type") == "app_mention" else ""
    return _interaction(team, body, "event", mention or _first(body.get("event_id")))


def _message_of(body: Payload) -> str:
    return _first(get_section(body, "container").get("message_ts"), get_section(body, "message").get("ts"))


def _interaction(team: str, body: Payload, kind: str, mark: str) -> Interaction:
    """Build an interaction. A random id is generated if `slack_id` is empty."""
    user = get_section(body, "user")
    channel = get_section(body, "channel")
    container = get_section(body, "container")
    event, view = get_section(body, "event"), get_section(body, "view")
    channel_name = _first(channel.get("name"), body.get("channel_name"))
    return Interaction(
        id=f"{PLATFORM} {team} {kind} {mark or generate_key()}",
        team=team,
        workspace=_first(get_section(body, "team").get("id"), body.get("team_id")),
        user=_first(user.get("id"), body.get("user_id"), event.get("user")),
        own_team=_first(user.get("team_id"), event.get("user_team"), event.get("team")),
        channel=_first(
            channel.get("id"), container.get("channel_id"), body.get("channel_id"), event.get("channel")
        ),
        # Slack sends only a placeholder name for private channels.
        channel_name="" if channel_name in (_PRIVATE, _DIRECT) else channel_name,
        # Replies stay in the thread.
        thread=_first(
            container.get("thread_ts"), get_section(body, "message").get("thread_ts"), event.get("thread_ts")
        ),
        name=_first(user.get("name"), user.get("username"), body.get("user_name")),
        response_url=_first(body.get("response_url")),
        trigger=_first(body.get("trigger_id")),
        view=_first(view.get("id")) if view.get("type") == "modal" else "",
        home=view.get("type") == "home" or event.get("type") == "app_home_opened",
        message=_message_of(body),
        private=container.get("is_ephemeral") is True,
    )
