"""Reads what Slack sends: who, where, how to answer, and the id by which it is done once."""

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
"""What Slack calls all private channels, and all private conversations."""


@frozen(kw_only=True)
class Interaction:
    """One request of a person. Empty: Slack did not say."""

    id: str
    team: str
    """The workspace or organisation that installed us."""
    user: str
    own_team: str = ""
    """The workspace of the person. In a shared channel it can be another one."""
    workspace: str = ""
    """The workspace where it happened. An organisation has several, each with its own user groups."""
    channel: str = ""
    channel_name: str = ""
    """Empty for private channels."""
    thread: str = ""
    name: str = ""
    response_url: str = ""
    trigger: str = ""
    """With it we can open one modal, within three seconds."""
    view: str = ""
    """The modal where it happened."""
    home: bool = False
    """On the bot's own page."""
    message: str = ""
    private: bool = False
    """Only they see that message, so the next answer can replace it."""
    stored: asyncio.Event = field(default_factory=asyncio.Event, compare=False, repr=False)
    """Set when it is stored."""

    @property
    def account(self) -> AccountRef:
        return AccountRef(PLATFORM, self.own_team or self.team, self.user)

    @property
    def where(self) -> ChannelRef:
        """The channel, or the private conversation with the bot."""
        if not self.channel or self.channel.startswith("D"):
            return ChannelRef.private(self.account)
        return ChannelRef(PLATFORM, self.team, self.channel, self.thread)

    @property
    def card(self) -> MessageRef | None:
        return MessageRef(self.where, self.message) if self.message and self.channel else None


def _first(*values: object) -> str:
    """The first text. Signs that cannot be printed are replaced: no database keeps them all."""
    for each in values:
        if isinstance(each, str) and each:
            return each if each.isprintable() else "".join(x if x.isprintable() else _ODD for x in each)
    return ""


def normalize_text(text: object) -> str:
    """What somebody typed, with real emoji, and without the joiners that we put into our own texts."""
    return with_emoji(str(text or "").replace(JOINER, ""))


def get_section(payload: Payload, name: str) -> Payload:
    """The part with this name. Empty if there is none."""
    value = payload.get(name)
    return value if isinstance(value, dict) else {}


def is_routable(body: Payload) -> bool:
    """Whether it has the text by which Bolt finds a listener. Without it, Bolt raises."""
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
    return _interaction(team, body, "command", _first(body.get("trigger_id")))


def of_press(team: str, body: Payload, action: Payload) -> Interaction:
    """A press. If it comes again, message, moment, person and button are the same."""
    place = _first(_message_of(body), get_section(body, "view").get("id"))
    moment = _first(action.get("action_ts")) or generate_key()
    marks = (place, moment, _first(get_section(body, "user").get("id")), _first(action.get("action_id")))
    return _interaction(team, body, "press", " ".join(marks))


def of_submission(team: str, body: Payload) -> Interaction:
    """A modal that comes back."""
    view = get_section(body, "view")
    return _interaction(
        team, body, "view", f"{_first(view.get('id')) or generate_key()} {_first(view.get('hash'))}"
    )


def of_shortcut(team: str, body: Payload) -> Interaction:
    return _interaction(team, body, "shortcut", _first(body.get("trigger_id")))


def of_event(team: str, body: Payload) -> Interaction:
    """A mention, or somebody who opened the bot's page. When a message is edited, Slack reports its mention
    again: it has the same id."""
    event = get_section(body, "event")
    channel, ts = _first(event.get("channel")), _first(event.get("ts"))
    mention = f"{channel} {ts}" if channel and ts and event.get("type") == "app_mention" else ""
    return _interaction(team, body, "event", mention or _first(body.get("event_id")))


def _message_of(body: Payload) -> str:
    return _first(get_section(body, "container").get("message_ts"), get_section(body, "message").get("ts"))


def _interaction(team: str, body: Payload, kind: str, mark: str) -> Interaction:
    """`mark` is Slack's id for it. Without one we make one up."""
    user, channel, container = (
        get_section(body, "user"),
        get_section(body, "channel"),
        get_section(body, "container"),
    )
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
        # Slack has only these names for private channels.
        channel_name="" if channel_name in (_PRIVATE, _DIRECT) else channel_name,
        # Answers stay in the thread.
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
