"""Simulated Slack users who send commands, click buttons and submit modals over either transport."""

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

from adapters.slack.modals import LOADING_MODAL_CALLBACK_ID
from tests.adapters.slack.fake_server import APP, TEAM, FakeMessage, FakeSlack, Json
from tests.support.harness import START

SIGNING_SECRET = "shhh"
CHANNEL = "C0TEA"
HOME_VIEW = "V0HOME"
VIEW_KEYS = ("id", "hash", "type", "callback_id", "private_metadata", "blocks", "title")
"""The keys of a view that Slack includes in payloads."""
Deliver = Callable[[str, Json], Awaitable[Json]]
"""A function that sends a payload of a given envelope type and returns its acknowledgement."""


def make_socket_transport(slack: FakeSlack) -> Deliver:
    async def deliver(kind: str, payload: Json) -> Json:
        return await slack.send_envelope(kind, payload, accepts_response_payload=kind != "events_api")

    return deliver


def make_http_transport(url: str) -> Deliver:
    async def deliver(kind: str, payload: Json) -> Json:
        status, text = await post_request(url, *encode_body(kind, payload))
        assert status == 200, (status, text)
        return dict(json.loads(text)) if text.startswith("{") else {}

    return deliver


def encode_body(kind: str, payload: Json) -> tuple[bytes, str]:
    """Return the HTTP body and content type that Slack uses for a payload."""
    if kind == "events_api":
        return json.dumps(payload).encode(), "application/json"
    form = payload if kind == "slash_commands" else {"payload": json.dumps(payload)}
    return urlencode(form).encode(), "application/x-www-form-urlencoded"


def make_signature_headers(body: bytes, *, secret: str = SIGNING_SECRET, timestamp: str = "") -> dict[str, str]:
    timestamp = timestamp or str(int(time.time()))  # noqa: TID251 - Slack's clock is the real one
    digest = hmac.new(secret.encode(), f"v0:{timestamp}:".encode() + body, hashlib.sha256).hexdigest()
    return {"X-Slack-Request-Timestamp": timestamp, "X-Slack-Signature": f"v0={digest}"}


async def post_request(
    url: str, body: bytes, content_type: str, headers: Mapping[str, str] | None = None
) -> tuple[int, str]:
    all_headers = {
        "Content-Type": content_type,
        **(make_signature_headers(body) if headers is None else headers),
    }
    async with (
        ClientSession() as session,
        session.post(url, data=BytesIO(body), headers=all_headers) as response,
    ):
        return response.status, await response.text()


@dataclass(slots=True)
class SlackUser:
    """A user in the fake workspace."""

    slack: FakeSlack
    deliver: Deliver
    id: str
    name: str

    @property
    def _user_object(self) -> Json:
        return {"id": self.id, "username": self.name, "name": self.name, "team_id": TEAM}

    def _make_base_payload(self, channel: str = "") -> Json:
        """Build the common payload fields, with a response URL if a channel is given."""
        trigger = self.slack.make_trigger_id(self.id)
        response_url = {"response_url": self.slack.make_response_url(channel, trigger)} if channel else {}
        return {
            "team": {"id": TEAM, "domain": "loop"},
            "user": self._user_object,
            "api_app_id": APP,
            "token": "verification",
            "trigger_id": trigger,
            "is_enterprise_install": False,
            "enterprise": None,
            **response_url,
        }

    def make_command_payload(self, text: str, channel: str = CHANNEL, command: str = "/wg") -> Json:
        trigger = self.slack.make_trigger_id(self.id)
        return {
            "token": "verification",
            "team_id": TEAM,
            "team_domain": "loop",
            "channel_id": channel,
            "channel_name": self.slack.get_channel_name(channel),
            "user_id": self.id,
            "user_name": self.name,
            "command": command,
            "text": text,
            "api_app_id": APP,
            "is_enterprise_install": "false",
            "response_url": self.slack.make_response_url(channel, trigger),
            "trigger_id": trigger,
        }

    async def send_for_reply(self, kind: str, payload: Json) -> FakeMessage:
        """Send a payload and return the reply to it, ignoring any other messages."""
        request = self.slack.get_request_id(payload)

        def list_replies() -> list[FakeMessage]:
            """Include replies without a request id, which answer mentions, but not channel posts."""
            return [
                message
                for message in self.list_private_messages()
                if message.request_id == request or not (message.request_id or message.is_channel_post)
            ]

        before = len(list_replies())
        await self.send_payload(kind, payload)
        messages = await self.slack.wait_until(lambda: list_replies()[before:], f"a reply to {self.name}: {payload}")
        message: FakeMessage = messages[0]
        return message

    async def send_for_modal(self, kind: str, payload: Json) -> Json:
        """Send a payload and return the modal that it opens or updates."""
        request = self.slack.get_request_id(payload)

        def get_views() -> dict[str, Json]:
            return {
                view["hash"]: view
                for view in self.slack.views.values()
                if view["request"] == request and view["callback_id"] != LOADING_MODAL_CALLBACK_ID
            }

        before = get_views()
        await self.send_payload(kind, payload)
        opened = await self.slack.wait_until(lambda: get_views().keys() - before, f"a modal after {payload}")
        return get_views()[opened.pop()]

    async def send_payload(self, kind: str, payload: Json) -> None:
        """Send a payload and apply its acknowledgement as Slack would.

        A slash command's acknowledgement may contain the reply. A view submission's may contain the
        progress view, which keeps the modal open. Any other content fails the test.
        """
        response = await self.deliver(kind, payload)
        if response and kind == "slash_commands":
            await self.slack.record_ack_reply(payload, response)
        elif response:
            assert "Your request is being processed" in str(response), response
            self.slack.views[payload["view"]["id"]] |= response["view"]

    async def run_command(self, text: str, channel: str = CHANNEL) -> FakeMessage:
        """Run `/wg …` and return the reply."""
        return await self.send_for_reply("slash_commands", self.make_command_payload(text, channel))

    async def open_modal(self, text: str, channel: str = CHANNEL) -> Json:
        """Run `/wg …` and return the modal that it opens."""
        return await self.send_for_modal("slash_commands", self.make_command_payload(text, channel))

    def list_private_messages(self) -> list[FakeMessage]:
        """List the ephemeral and direct messages that this user has received."""
        return [message for message in self.slack.messages if self.id in (message.visible_to, message.channel[1:])]

    def make_click_payload(self, message: FakeMessage, button: Json) -> Json:
        chosen = {"text": button["text"], "value": button["value"]}
        action = {"type": "button", "action_id": button["action_id"], **chosen}
        if button.get("type") == "overflow":
            action = {"type": "overflow", "action_id": button["action_id"], "selected_option": chosen}
        return self._make_action_payload(message, action)

    def make_select_payload(self, message: FakeMessage, label: str) -> Json:
        """Build the payload for selecting the menu option with this label."""
        select, option = next(
            (menu, option) for menu in message.selects for option in menu["options"] if option["text"]["text"] == label
        )
        action = {
            "type": "static_select",
            "action_id": select["action_id"],
            "placeholder": select["placeholder"],
            "selected_option": option,
        }
        return self._make_action_payload(message, action)

    def _make_action_payload(self, message: FakeMessage, action: Json) -> Json:
        actions = [{"block_id": "b", "action_ts": self.slack.make_id("1796115600."), **action}]
        view = (
            {"id": HOME_VIEW, "type": "home"} if message.channel == HOME_VIEW else self.slack.views.get(message.channel)
        )
        if view is not None:
            return {
                **self._make_base_payload(),
                "type": "block_actions",
                "actions": actions,
                "container": {"type": "view", "view_id": view["id"]},
                "view": {key: view[key] for key in VIEW_KEYS if key in view} | {"team_id": TEAM},
            }
        return {
            **self._make_base_payload(message.channel),
            "type": "block_actions",
            "actions": actions,
            "container": {
                "type": "message",
                "message_ts": message.ts,
                "channel_id": message.channel,
                "is_ephemeral": bool(message.visible_to),
            },
            "channel": {"id": message.channel, "name": self.slack.get_channel_name(message.channel)},
            "message": {"type": "message", "ts": message.ts, "text": message.text, "user": "U0CONVENOR"},
        }

    async def click_button(self, label: str, message: FakeMessage) -> FakeMessage:
        return await self.send_for_reply(
            "interactive", self.make_click_payload(message, get_button(message.buttons, label))
        )

    async def select_option(self, label: str, message: FakeMessage) -> FakeMessage:
        return await self.send_for_reply("interactive", self.make_select_payload(message, label))

    async def click_for_modal(self, label: str, message: FakeMessage) -> Json:
        return await self.send_for_modal(
            "interactive", self.make_click_payload(message, get_button(message.buttons, label))
        )

    def make_submission_payload(self, view: Json, inputs: Mapping[str, str]) -> Json:
        values: dict[str, Json] = {}
        for block in view["blocks"]:
            if block["type"] == "input":
                element = block["element"]
                values[block["block_id"]] = {
                    element["action_id"]: _make_element_state(element, inputs.get(block["block_id"]))
                }
        unknown = set(inputs) - set(values)
        assert not unknown, f"the form does not ask for {unknown}"
        return {
            **self._make_base_payload(),
            "type": "view_submission",
            "response_urls": [],
            "view": {key: view[key] for key in VIEW_KEYS}
            | {"state": {"values": values}, "team_id": TEAM, "previous_view_id": view.get("previous_view_id")},
        }

    async def change_form(self, view: Json, inputs: Mapping[str, str], button: str = "") -> Json:
        """Fill in a form, click a button or else pick the last input from its menu, and return the resulting view."""
        if button:
            action = get_button(view["blocks"][-1]["elements"], button)
        else:
            block = next(block for block in view["blocks"] if block.get("block_id") == [*inputs][-1])
            assert block["dispatch_action"]
            action = block["element"]
        payload = self._make_action_payload(FakeMessage(view["id"], "", "", []), action)
        payload["view"] = self.make_submission_payload(view, inputs)["view"]
        return await self.send_for_modal("interactive", payload)

    async def submit_for_ack(self, view: Json, inputs: Mapping[str, str]) -> Json:
        """Submit a modal and return the acknowledgement. An empty one closes the modal."""
        return await self.deliver("interactive", self.make_submission_payload(view, inputs))

    async def submit_modal(self, view: Json, inputs: Mapping[str, str]) -> FakeMessage:
        """Submit a valid modal and return the reply."""
        return await self.send_for_reply("interactive", self.make_submission_payload(view, inputs))

    async def use_shortcut(self, callback_id: str, message: FakeMessage | None = None) -> Json:
        """Use a global or message shortcut and return the modal that it opens."""
        return await self.send_for_modal("interactive", self.make_shortcut_payload(callback_id, message))

    def make_shortcut_payload(self, callback_id: str, message: FakeMessage | None = None) -> Json:
        channel = message.channel if message is not None else ""
        payload = {
            **self._make_base_payload(channel),
            "type": "shortcut",
            "callback_id": callback_id,
            "action_ts": "1.1",
        }
        if message is not None:
            payload |= {
                "type": "message_action",
                "message_ts": message.ts,
                "channel": {"id": message.channel, "name": self.slack.get_channel_name(message.channel)},
                "message": {"type": "message", "user": self.id, "ts": message.ts, "text": message.text},
            }
        return payload

    def make_event_payload(self, **event: Any) -> Json:
        return {
            "token": "verification",
            "team_id": TEAM,
            "api_app_id": APP,
            "type": "event_callback",
            "event_id": self.slack.make_id("Ev"),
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

    async def mention_bot(self, text: str, thread: str = "") -> FakeMessage:
        extra = {"thread_ts": thread} if thread else {}
        event = self.make_event_payload(
            type="app_mention", text=f"<@U0CONVENOR> {text}", channel=CHANNEL, ts="1796115600.9", **extra
        )
        return await self.send_for_reply("events_api", event)

    async def open_home_tab(self) -> Json:
        await self.deliver(
            "events_api", self.make_event_payload(type="app_home_opened", tab="home", channel=f"D{self.id}")
        )
        home: Json = await self.slack.wait_until(lambda: self.slack.home_tabs.get(self.id), "the Home tab")
        return home

    async def open_home_as_message(self) -> FakeMessage:
        """Open the Home tab and return it as a message whose buttons can be clicked."""
        home = await self.open_home_tab()
        self.slack.home_tabs.clear()
        return FakeMessage(HOME_VIEW, "", "", home["blocks"], visible_to=self.id)


def get_button(buttons: list[Json], label: str) -> Json:
    for button in buttons:
        if button["text"]["text"] == label:
            return button
    raise AssertionError(f"no button {label!r} among {[button['text']['text'] for button in buttons]}")


def make_picker_value(days: int) -> str:
    """Return a datetime picker's value for a number of days after the test's start time."""
    return str(int((START + timedelta(days=days)).timestamp()))


def _make_element_state(element: Json, text: str | None) -> Json:
    """Build an element's submitted state from text (values separated by `|`), or from its initial value."""
    options = {option["value"]: option for option in element.get("options", ())}
    values = [value.strip() for value in text.split("|")] if text else []
    values = [text] if text and text in options else values  # A user group mention contains a bar itself.
    chosen: object = text or None
    match element["type"]:
        case "static_select" | "radio_buttons":
            name, chosen = "option", options[text] if text else None
        case "multi_static_select" | "checkboxes":
            name, chosen = "options", [options[value] for value in values]
        case "datetimepicker":
            name, chosen = "date_time", int(text) if text else None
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
                "value": element.get("initial_value") if text is None else chosen,
            }
    chosen = element.get(f"initial_{name}", chosen) if text is None else chosen
    return {"type": element["type"], f"selected_{name}": chosen}


def set_user_group(slack: FakeSlack, handle: str, *users: SlackUser, deleted: bool = False) -> None:
    """Create or replace a user group, and grant the scope to read it."""
    slack.granted_scopes.add("usergroups:read")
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
        "user_count": str(len(users)),
        "users": [user.id for user in users],
    }


def add_slack_user(slack: FakeSlack, deliver: Deliver, name: str, **extra: Any) -> SlackUser:
    """Add a user to the fake workspace."""
    user = f"U0{name.upper()}"
    slack.users[user] = {
        "id": user,
        "team_id": TEAM,
        "name": name,
        "real_name": name.title(),
        "locale": "en-GB",
        "is_admin": False,
        "profile": {"display_name": name.title(), "real_name": name.title()},
        **extra,
    }
    return SlackUser(slack, deliver, user, name)
