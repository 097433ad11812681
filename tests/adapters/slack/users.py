"""People in the loopback Slack: they type, press, fill in and look, by either transport."""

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
"""What comes back of a view."""
Deliver = Callable[[str, Json], Awaitable[Json]]
"""(kind of envelope, payload): what it was acknowledged with."""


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
    """A payload as Slack posts it, and its content type."""
    if kind == "events_api":
        return json.dumps(payload).encode(), "application/json"
    form = payload if kind == "slash_commands" else {"payload": json.dumps(payload)}
    return urlencode(form).encode(), "application/x-www-form-urlencoded"


def signed(body: bytes, *, secret: str = SECRET, stamp: str = "") -> dict[str, str]:
    stamp = stamp or str(int(time.time()))  # noqa: TID251 - Slack's clock is the real one
    digest = hmac.new(secret.encode(), f"v0:{stamp}:".encode() + body, hashlib.sha256).hexdigest()
    return {"X-Slack-Request-Timestamp": stamp, "X-Slack-Signature": f"v0={digest}"}


async def post(url: str, body: bytes, kind: str, headers: Mapping[str, str] | None = None) -> tuple[int, str]:
    sent = {"Content-Type": kind, **(signed(body) if headers is None else headers)}
    async with ClientSession() as session, session.post(url, data=BytesIO(body), headers=sent) as answer:
        return answer.status, await answer.text()


@dataclass(slots=True)
class Member:
    """Somebody in the workspace."""

    slack: Loopback
    deliver: Deliver
    id: str
    name: str

    @property
    def _user(self) -> Json:
        return {"id": self.id, "username": self.name, "name": self.name, "team_id": TEAM}

    def _base(self, channel: str = "") -> Json:
        """`channel`: where it can be answered."""
        trigger = self.slack.trigger(self.id)
        answered = {"response_url": self.slack.response_url(channel, trigger)} if channel else {}
        return {
            "team": {"id": TEAM, "domain": "loop"},
            "user": self._user,
            "api_app_id": APP,
            "token": "verification",
            "trigger_id": trigger,
            "is_enterprise_install": False,
            "enterprise": None,
            **answered,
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
        """Sends something; returns the answer to it, whatever else arrives meanwhile."""
        request = self.slack.request_of(payload)

        def answers() -> list[Message]:
            """Those without an address are for mentions. What we post unasked is none."""
            return [one for one in self.heard() if one.answers == request or not (one.answers or one.unasked)]

        before = len(answers())
        await self.sends(kind, payload)
        messages = await self.slack.until(lambda: answers()[before:], f"an answer to {self.name}: {payload}")
        message: Message = messages[0]
        return message

    async def asks_for_modal(self, kind: str, payload: Json) -> Json:
        """Sends something; returns the modal that it opens, or what stands in its own one afterwards."""
        request = self.slack.request_of(payload)

        def shown() -> dict[str, Json]:
            return {view["hash"]: view for view in self.slack.views.values() if view["request"] == request}

        before = shown()
        await self.sends(kind, payload)
        opened = await self.slack.until(lambda: shown().keys() - before, f"a modal after {payload}")
        return shown()[opened.pop()]

    async def sends(self, kind: str, payload: Json) -> None:
        """What a command is acknowledged with is shown. Nothing else brings anything with it, but a modal that was
        sent in may say that its answer takes longer: then it stays open, and has the answer later."""
        answer = await self.deliver(kind, payload)
        if answer and kind == "slash_commands":
            await self.slack.shows(payload, answer)
        elif answer:
            assert "Working on it" in str(answer), answer
            self.slack.views[payload["view"]["id"]] |= answer["view"]

    async def types(self, text: str, channel: str = CHANNEL) -> Message:
        """Types `/wg …`; returns the answer."""
        return await self.asks("slash_commands", self.typed(text, channel))

    async def opens(self, text: str, channel: str = CHANNEL) -> Json:
        """Types something that a modal is the answer to."""
        return await self.asks_for_modal("slash_commands", self.typed(text, channel))

    def heard(self) -> list[Message]:
        """What only this person sees, in channels and privately."""
        return [one for one in self.slack.messages if self.id in (one.whom, one.channel[1:])]

    def pressed(self, message: Message, button: Json, *, at: str = "") -> Json:
        did = {
            "type": "button",
            "action_id": button["action_id"],
            "text": button["text"],
            "value": button["value"],
        }
        return self._acted(message, did, at)

    def picked(self, message: Message, label: str, *, at: str = "") -> Json:
        """Picks from a select."""
        select, option = next(
            (each, option)
            for each in message.selects
            for option in each["options"]
            if option["text"]["text"] == label
        )
        did = {
            "type": "static_select",
            "action_id": select["action_id"],
            "placeholder": select["placeholder"],
            "selected_option": option,
        }
        return self._acted(message, did, at)

    def _acted(self, message: Message, did: Json, at: str) -> Json:
        acts = [{"block_id": "b", "action_ts": at or self.slack.new("1796115600."), **did}]
        view = (
            {"id": HOME, "type": "home"} if message.channel == HOME else self.slack.views.get(message.channel)
        )
        if view is not None:
            return {
                **self._base(),
                "type": "block_actions",
                "actions": acts,
                "container": {"type": "view", "view_id": view["id"]},
                "view": {key: view[key] for key in VIEW if key in view} | {"team_id": TEAM},
            }
        return {
            **self._base(message.channel),
            "type": "block_actions",
            "actions": acts,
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
        """Sends a modal; returns what Slack was told: `{}` closes it."""
        return await self.deliver("interactive", self.filled(view, given))

    async def submits(self, view: Json, given: Mapping[str, str]) -> Message:
        """Sends a modal that is accepted; returns the answer."""
        return await self.asks("interactive", self.filled(view, given))

    async def uses(self, callback: str, message: Message | None = None) -> Json:
        """A shortcut, from the menu or on a message; returns the modal that it opens."""
        return await self.asks_for_modal("interactive", self.shortcut(callback, message))

    def shortcut(self, callback: str, message: Message | None = None) -> Json:
        where = message.channel if message is not None else ""
        payload = {**self._base(where), "type": "shortcut", "callback_id": callback, "action_ts": "1.1"}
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
        more = {"thread_ts": thread} if thread else {}
        event = self.event(
            type="app_mention", text=f"<@U0CONVENOR> {text}", channel=channel, ts="1796115600.9", **more
        )
        return await self.asks("events_api", event)

    async def looks_at_home(self) -> Json:
        await self.deliver(
            "events_api", self.event(type="app_home_opened", tab="home", channel=f"D{self.id}")
        )
        home: Json = await self.slack.until(lambda: self.slack.homes.get(self.id), "the page of the bot")
        return home

    async def page(self) -> Message:
        """The bot's page, to press something there."""
        home = await self.looks_at_home()
        self.slack.homes.clear()
        return Message(HOME, "", "", home["blocks"], whom=self.id)


def button(buttons: list[Json], label: str) -> Json:
    for each in buttons:
        if each["text"]["text"] == label:
            return each
    raise AssertionError(f"no button {label!r} among {[each['text']['text'] for each in buttons]}")


def picked_date(days: int) -> str:
    """What a picker of dates gives for some days after the start of a test."""
    return str(int((START + timedelta(days=days)).timestamp()))


def _state(element: Json, given: str | None) -> Json:
    """What Slack says of an element: what was given (several parted by `|`), else what stood in it."""
    options = {option["value"]: option for option in element.get("options", ())}
    several = [value.strip() for value in given.split("|")] if given else []
    several = (
        [given] if given and given in options else several
    )  # The mention of a user group has a bar in it.
    chosen: object = given or None
    match element["type"]:
        case "static_select" | "radio_buttons":
            name, chosen = "option", options[given] if given else None
        case "multi_static_select" | "checkboxes":
            name, chosen = "options", [options[value] for value in several]
        case "datetimepicker":
            name, chosen = "date_time", int(given) if given else None
        case "datepicker":
            name = "date"
        case "conversations_select":
            name = "conversation"
        case "users_select":
            name = "user"
        case "multi_users_select":
            name, chosen = "users", several
        case _:
            return {
                "type": element["type"],
                "value": element.get("initial_value") if given is None else chosen,
            }
    chosen = element.get(f"initial_{name}", chosen) if given is None else chosen
    return {"type": element["type"], f"selected_{name}": chosen}


def user_group(slack: Loopback, handle: str, *people: Member, deleted: bool = False) -> None:
    """Somebody makes a user group, or edits it. We may read it."""
    slack.granted.add("usergroups:read")
    id_ = f"S0{handle.upper()}"
    slack.user_groups[id_] = {
        "id": id_,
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
        "users": [one.id for one in people],
    }


def member(slack: Loopback, deliver: Deliver, name: str, **more: Any) -> Member:
    """Somebody joins the workspace."""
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
