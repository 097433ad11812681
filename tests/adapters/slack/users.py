"""Simulated Slack users who send commands, click buttons and submit modals over either transport."""

from __future__ import annotations

import hashlib
import hmac
import json
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from datetime import timedelta
from io import BytesIO
from typing import Any
from urllib.parse import urlencode

from aiohttp import ClientSession

from tests.adapters.slack.fake_server import APP, TEAM, Json, Loopback, Message
from tests.support.harness import START

SECRET = "shhh"
CHANNEL = "C0TEA"
HOME = "V0HOME"
VIEW = ("id", "hash", "type", "callback_id", "private_metadata", "blocks", "title")
"""The keys of a view that Slack includes in payloads."""
Deliver = Callable[[str, Json], Awaitable[Json]]
"""A function that sends a payload of a given envelope type and returns its acknowledgement."""


def by_socket(slack: Loopback) -> Deliver:
    async def deliver(kind: str, payload: Json) -> Json:
        return await slack.send(kind, payload, accepts_response_payload=kind != "events_api")

    return deliver


def by_http(url: str) -> Deliver:
    async def deliver(kind: str, payload: Json) -> Json:
        status, text = await post(url, *body_of(kind, payload))
        assert status == 200, (status, text)
        return dict(json.loads(text)) if text.startswith("{") else {}

    return deliver


def body_of(kind: str, payload: Json) -> tuple[bytes, str]:
    """Return the HTTP body and content type that Slack uses for a payload."""
    if kind == "events_api":
        return json.dumps(payload).encode(), "application/json"
    form = payload if kind == "slash_commands" else {"payload": json.dumps(payload)}
    return urlencode(form).encode(), "application/x-www-form-urlencoded"


def signed(body: bytes, *, secret: str = SECRET, stamp: str = "") -> dict[str, str]:
    stamp = stamp or str(int(time.time()))  # noqa: TID251 - Slack's clock is the real one
    digest = hmac.new(secret.encode(), f"v0:{stamp}:".encode() + body, hashlib.sha256).hexdigest()
    return {"X-Slack-Request-Timestamp": stamp, "X-Slack-Signature": f"v0={digest}"}


async def post(url: str, body: bytes, kind: str, headers: Mapping[str, str] | None = None) -> tuple[int, str]:
    all_headers = {"Content-Type": kind, **(signed(body) if headers is None else headers)}
    async with (
        ClientSession() as session,
        session.post(url, data=BytesIO(body), headers=all_headers) as response,
    ):
        return response.status, await response.text()


@dataclass(slots=True)
class Member:
    """A user in the fake workspace."""

    slack: Loopback
    deliver: Deliver
    id: str
    name: str

    @property
    def _user(self) -> Json:
        return {"id": self.id, "username": self.name, "name": self.name, "team_id": TEAM}

    def _base(self, channel: str = "") -> Json:
        """Build the common payload fields, with a response URL if a channel is given."""
        trigger = self.slack.trigger(self.id)
        response_url = {"response_url": self.slack.response_url(channel, trigger)} if channel else {}
        return {
            "team": {"id": TEAM, "domain": "loop"},
            "user": self._user,
            "api_app_id": APP,
            "token": "verification",
            "trigger_id": trigger,
            "is_enterprise_install": False,
            "enterprise": None,
            **response_url,
        }

    def typed(self, text: str, channel: str = CHANNEL, command: str = "/wg") -> Json:
        trigger = self.slack.trigger(self.id)
        return {
            "token": "verification",
            "team_id": TEAM,
            "team_domain": "loop",
            "channel_id": channel,
            "channel_name": self.slack.name_of(channel),
            "user_id": self.id,
            "user_name": self.name,
            "command": command,
            "text": text,
            "api_app_id": APP,
            "is_enterprise_install": "false",
            "response_url": self.slack.response_url(channel, trigger),
            "trigger_id": trigger,
        }

    async def asks(self, kind: str, payload: Json) -> Message:
        """Send a payload and return the reply to it, ignoring any other messages."""
        request = self.slack.request_of(payload)

        def list_replies() -> list[Message]:
            """Include replies without a request id, which answer mentions, but not channel posts."""
            return [
                message
                for message in self.heard()
                if message.answers == request or not (message.answers or message.unasked)
            ]

        before = len(list_replies())
        await self.sends(kind, payload)
        messages = await self.slack.until(
            lambda: list_replies()[before:], f"an answer to {self.name}: {payload}"
        )
        message: Message = messages[0]
        return message

    async def asks_for_modal(self, kind: str, payload: Json) -> Json:
        """Send a payload and return the modal that it opens or updates."""
        request = self.slack.request_of(payload)

        def get_views() -> dict[str, Json]:
            return {view["hash"]: view for view in self.slack.views.values() if view["request"] == request}

        before = get_views()
        await self.sends(kind, payload)
        opened = await self.slack.until(lambda: get_views().keys() - before, f"a modal after {payload}")
        return get_views()[opened.pop()]

    async def sends(self, kind: str, payload: Json) -> None:
        """Send a payload and apply its acknowledgement as Slack would.

        A slash command's acknowledgement may contain the reply. A view submission's may contain the
        progress view, which keeps the modal open. Any other content fails the test.
        """
        response = await self.deliver(kind, payload)
        if response and kind == "slash_commands":
            await self.slack.shows(payload, response)
        elif response:
            assert "Working on it" in str(response), response
            self.slack.views[payload["view"]["id"]] |= response["view"]

    async def types(self, text: str, channel: str = CHANNEL) -> Message:
        """Run `/wg …` and return the reply."""
        return await self.asks("slash_commands", self.typed(text, channel))

    async def opens(self, text: str, channel: str = CHANNEL) -> Json:
        """Run `/wg …` and return the modal that it opens."""
        return await self.asks_for_modal("slash_commands", self.typed(text, channel))

    def heard(self) -> list[Message]:
        """List the ephemeral and direct messages that this user has received."""
        return [message for message in self.slack.messages if self.id in (message.whom, message.channel[1:])]

    def pressed(self, message: Message, button: Json, *, at: str = "") -> Json:
        action = {
            "type": "button",
            "action_id": button["action_id"],
            "text": button["text"],
            "value": button["value"],
        }
        return self._acted(message, action, at)

    def picked(self, message: Message, label: str, *, at: str = "") -> Json:
        """Build the payload for selecting the menu option with this label."""
        select, option = next(
            (menu, option)
            for menu in message.selects
            for option in menu["options"]
            if option["text"]["text"] == label
        )
        action = {
            "type": "static_select",
            "action_id": select["action_id"],
            "placeholder": select["placeholder"],
            "selected_option": option,
        }
        return self._acted(message, action, at)

    def _acted(self, message: Message, did: Json, at: str) -> Json:
        actions = [{"block_id": "b", "action_ts": at or self.slack.new("1796115600."), **did}]
        view = (
            {"id": HOME, "type": "home"} if message.channel == HOME else self.slack.views.get(message.channel)
        )
        if view is not None:
            return {
                **self._base(),
                "type": "block_actions",
                "actions": actions,
                "container": {"type": "view", "view_id": view["id"]},
                "view": {key: view[key] for key in VIEW if key in view} | {"team_id": TEAM},
            }
        return {
            **self._base(message.channel),
            "type": "block_actions",
            "actions": actions,
            "container": {
                "type": "message",
                "message_ts": message.ts,
                "channel_id": message.channel,
                "is_ephemeral": bool(message.whom),
            },
            "channel": {"id": message.channel, "name": self.slack.name_of(message.channel)},
            "message": {"type": "message", "ts": message.ts, "text": message.text, "user": "U0CONVENOR"},
        }

    async def presses(self, label: str, message: Message) -> Message:
        return await self.asks("interactive", self.pressed(message, button(message.buttons, label)))

    async def picks(self, label: str, message: Message) -> Message:
        return await self.asks("interactive", self.picked(message, label))

    async def presses_for_modal(self, label: str, message: Message) -> Json:
        return await self.asks_for_modal("interactive", self.pressed(message, button(message.buttons, label)))

    def filled(self, view: Json, given: Mapping[str, str]) -> Json:
        values: dict[str, Json] = {}
        for block in view["blocks"]:
            if block["type"] == "input":
                element = block["element"]
                values[block["block_id"]] = {
                    element["action_id"]: _state(element, given.get(block["block_id"]))
                }
        unknown = set(given) - set(values)
        assert not unknown, f"the form does not ask for {unknown}"
        return {
            **self._base(),
            "type": "view_submission",
            "response_urls": [],
            "view": {key: view[key] for key in VIEW} | {"state": {"values": values}, "team_id": TEAM},
        }

    async def fills(self, view: Json, given: Mapping[str, str]) -> Json:
        """Submit a modal and return the acknowledgement. An empty one closes the modal."""
        return await self.deliver("interactive", self.filled(view, given))

    async def submits(self, view: Json, given: Mapping[str, str]) -> Message:
        """Submit a valid modal and return the reply."""
        return await self.asks("interactive", self.filled(view, given))

    async def uses(self, callback: str, message: Message | None = None) -> Json:
        """Use a global or message shortcut and return the modal that it opens."""
        return await self.asks_for_modal("interactive", self.shortcut(callback, message))

    def shortcut(self, callback: str, message: Message | None = None) -> Json:
        channel = message.channel if message is not None else ""
        payload = {**self._base(channel), "type": "shortcut", "callback_id": callback, "action_ts": "1.1"}
        if message is not None:
            payload |= {
                "type": "message_action",
                "message_ts": message.ts,
                "channel": {"id": message.channel, "name": self.slack.name_of(message.channel)},
                "message": {"type": "message", "user": self.id, "ts": message.ts, "text": message.text},
            }
        return payload

    def event(self, **event: Any) -> Json:
        return {
            "token": "verification",
            "team_id": TEAM,
            "api_app_id": APP,
            "type": "event_callback",
            "event_id": self.slack.new("Ev"),
            "event_time": int(time.time()),  # noqa: TID251 - Slack's clock is the real one
            "authorizations": [
                {
                    "enterprise_id": None,
                    "team_id": TEAM,
                    "user_id": "U0CONVENOR",
                    "is_bot": True,
                    "is_enterprise_install": False,
                }
            ],
            "event": {"user": self.id, "event_ts": "1796115600.000001", **event},
        }

    async def mentions(self, text: str, channel: str = CHANNEL, thread: str = "") -> Message:
        extra = {"thread_ts": thread} if thread else {}
        event = self.event(
            type="app_mention", text=f"<@U0CONVENOR> {text}", channel=channel, ts="1796115600.9", **extra
        )
        return await self.asks("events_api", event)

    async def looks_at_home(self) -> Json:
        await self.deliver(
            "events_api", self.event(type="app_home_opened", tab="home", channel=f"D{self.id}")
        )
        home: Json = await self.slack.until(lambda: self.slack.homes.get(self.id), "the Home tab")
        return home

    async def page(self) -> Message:
        """Open the Home tab and return it as a message whose buttons can be clicked."""
        home = await self.looks_at_home()
        self.slack.homes.clear()
        return Message(HOME, "", "", home["blocks"], whom=self.id)


def button(buttons: list[Json], label: str) -> Json:
    for button in buttons:
        if button["text"]["text"] == label:
            return button
    raise AssertionError(f"no button {label!r} among {[button['text']['text'] for button in buttons]}")


def picked_date(days: int) -> str:
    """Return a datetime picker's value for a number of days after the test's start time."""
    return str(int((START + timedelta(days=days)).timestamp()))


def _state(element: Json, given: str | None) -> Json:
    """Build an element's submitted state from text (values separated by `|`), or from its initial value."""
    options = {option["value"]: option for option in element.get("options", ())}
    values = [value.strip() for value in given.split("|")] if given else []
    values = [given] if given and given in options else values  # A user group mention contains a bar itself.
    chosen: object = given or None
    match element["type"]:
        case "static_select" | "radio_buttons":
            name, chosen = "option", options[given] if given else None
        case "multi_static_select" | "checkboxes":
            name, chosen = "options", [options[value] for value in values]
        case "datetimepicker":
            name, chosen = "date_time", int(given) if given else None
        case "datepicker":
            name = "date"
        case "conversations_select":
            name = "conversation"
        case "users_select":
            name = "user"
        case "multi_users_select":
            name, chosen = "users", values
        case _:
            return {
                "type": element["type"],
                "value": element.get("initial_value") if given is None else chosen,
            }
    chosen = element.get(f"initial_{name}", chosen) if given is None else chosen
    return {"type": element["type"], f"selected_{name}": chosen}


def user_group(slack: Loopback, handle: str, *people: Member, deleted: bool = False) -> None:
    """Create or replace a user group, and grant the scope to read it."""
    slack.granted.add("usergroups:read")
    group_id = f"S0{handle.upper()}"
    slack.user_groups[group_id] = {
        "id": group_id,
        "team_id": TEAM,
        "is_usergroup": True,
        "name": handle.title(),
        "description": "",
        "handle": handle,
        "is_external": False,
        "date_create": 1796115000,
        "date_update": 1796115600,
        "date_delete": 1796115600 if deleted else 0,
        "auto_type": None,
        "created_by": "U0ANA",
        "updated_by": "U0ANA",
        "deleted_by": None,
        "prefs": {"channels": [], "groups": []},
        "user_count": str(len(people)),
        "users": [user.id for user in people],
    }


def member(slack: Loopback, deliver: Deliver, name: str, **more: Any) -> Member:
    """Add a user to the fake workspace."""
    user = f"U0{name.upper()}"
    slack.people[user] = {
        "id": user,
        "team_id": TEAM,
        "name": name,
        "real_name": name.title(),
        "locale": "en-GB",
        "is_admin": False,
        "profile": {"display_name": name.title(), "real_name": name.title()},
        **more,
    }
    return Member(slack, deliver, user, name)
