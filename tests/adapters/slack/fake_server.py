"""A fake Slack server on loopback, with the Web API, Socket Mode, response URLs and fault injection.

Every call is validated against Slack's published method reference and its block and view schemas.
Violations are collected in `FakeSlack.violations`.
"""

from __future__ import annotations

import asyncio
import itertools
import json
from collections import defaultdict, deque
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from aiohttp import WSMsgType, web

from adapters.slack.manifest import SCOPES
from tests.adapters.slack import contract, limit_checks

TEAM, BOT, APP = "T0LOOP", "U0CONVENOR", "A0CONVENOR"
BOT_TOKEN, APP_TOKEN = "xoxb-loopback", "xapp-loopback"
PATIENCE = 60.0
USES = 5
OUR_ARGS = {"team_id"}
"""Arguments that Bolt adds to every call and that Slack documents as ignored."""
_OF_ALL = {"tokens.basic"}
"""Scopes that every app has."""
Json = dict[str, Any]


@dataclass(slots=True)
class Message:
    """The current state of a message on the fake server."""

    channel: str
    ts: str
    text: str
    blocks: list[Json]
    whom: str = ""
    """The only user who can see the message, or "" if everyone can."""
    thread: str = ""
    in_channel: bool = True
    """Whether the message appears in the channel, and not only in its thread."""
    unasked: bool = False
    """Whether the bot posted it to a channel, as opposed to replying to a user."""
    edits: int = 0
    answers: str = ""
    """The trigger id of the request that it replies to, or of the request that opened its modal.

    It is empty for replies to mentions and for channel posts.
    """
    replaces: bool = False
    """Whether it replaces the message in which the user clicked."""

    @property
    def words(self) -> str:
        return "\n".join(limit_checks.texts(self.blocks))

    @property
    def buttons(self) -> list[Json]:
        return [element for element in self._elements if element["type"] == "button"]

    @property
    def selects(self) -> list[Json]:
        return [element for element in self._elements if element["type"] == "static_select"]

    @property
    def _elements(self) -> list[Json]:
        rows = [block["elements"] for block in self.blocks if block["type"] == "actions"]
        return list(itertools.chain.from_iterable(rows))


@dataclass(slots=True)
class Fault:
    """A failure that replaces the response to one API call."""

    status: int = 200
    error: str = ""
    headers: dict[str, str] = field(default_factory=dict)
    done: bool = False
    """Whether the call is still carried out, so that only its response is lost."""
    until: asyncio.Event | None = None
    """If set, the call succeeds, but only after this event."""


class Loopback:
    """A fake Slack workspace whose state tests can inspect and modify."""

    def __init__(self) -> None:
        self.calls: list[tuple[str, Json]] = []
        self.wrong: list[str] = []
        self.messages: list[Message] = []
        self.views: dict[str, Json] = {}
        self.homes: dict[str, Json] = {}
        self.people: dict[str, Json] = {}
        self.inside: set[str] | None = None
        """The channels that the bot is a member of, or None for all."""
        self.granted: set[str] = set()
        """The optional scopes that were granted. Calls that need any other fail."""
        self.withheld: set[str] = set()
        """The required scopes that were not granted."""
        self.outside: set[tuple[str, str]] = set()
        """Pairs of a channel and a user who is not in it."""
        self.private: set[str] = set()
        """The private channels, whose names are omitted from payloads."""
        self.pinned: list[str] = []
        self.user_groups: dict[str, Json] = {}
        self.new_ids: dict[str, str] = {}
        """New user ids by old id, after a migration to Enterprise Grid."""
        self.faults: dict[str, deque[Fault | None]] = defaultdict(deque)
        """The faults for the next calls of each method. None lets a call succeed."""
        self.down: Fault | None = None
        """A fault that applies to every call."""
        self.refused_tokens: set[str] = set()
        self.acks: dict[str, asyncio.Future[Json]] = {}
        self.sockets: list[web.WebSocketResponse] = []
        self.greets = True
        self.ends_at_once = ""
        """If set, every new Socket Mode connection is immediately disconnected with this reason."""
        self.opened = 0
        self.links = 0
        self._urls: dict[str, tuple[str, int]] = {}
        """The channel and use count of each response URL, by trigger id."""
        self._triggers: dict[str, str] = {}
        """The requesting user, by trigger id."""
        self._numbers = itertools.count(1)
        self._changed = asyncio.Condition()
        self._runner: web.AppRunner | None = None
        self.address = ""

    # Lifecycle and helpers

    async def start(self) -> None:
        app = web.Application()
        app.router.add_route("*", "/api/{method}", self._api)
        app.router.add_get("/link", self._link)
        app.router.add_post("/respond/{trigger}", self._respond)
        self._runner = web.AppRunner(app, access_log=None)
        await self._runner.setup()
        site = web.TCPSite(self._runner, "127.0.0.1", 0)
        await site.start()
        port = site._server.sockets[0].getsockname()[1]  # type: ignore[union-attr]
        self.address = f"http://127.0.0.1:{port}"

    async def stop(self) -> None:
        assert self._runner is not None
        for socket in self.sockets:
            await socket.close()
        await self._runner.cleanup()

    async def until(self, look: Callable[[], Any], what: str = "") -> Any:
        """Wait until `condition` returns a truthy value, and return that value."""
        try:
            async with asyncio.timeout(PATIENCE), self._changed:
                while not (value := look()):
                    await self._changed.wait()
                return value
        except TimeoutError:
            messages = [f"{message.channel} {message.whom}: {message.text}" for message in self.messages]
            raise AssertionError(
                f"timed out waiting for {what}; messages: {messages}; calls: {[name for name, _ in self.calls]}"
            ) from None

    async def _change(self) -> None:
        async with self._changed:
            self._changed.notify_all()

    @property
    def scopes(self) -> set[str]:
        return {*SCOPES, *self.granted} - self.withheld

    def name_of(self, channel: str) -> str:
        return "privategroup" if channel in self.private else "tea"

    def called(self, method: str) -> list[Json]:
        return [params for name, params in self.calls if name == method]

    def new(self, prefix: str) -> str:
        return f"{prefix}{next(self._numbers):06}"

    def trigger(self, user: str) -> str:
        """Issue a trigger id, which identifies a user's request and allows a modal to be opened."""
        trigger = self.new("trigger")
        self._triggers[trigger] = user
        return trigger

    def response_url(self, channel: str, trigger: str) -> str:
        self._urls[trigger] = (channel, 0)
        return f"{self.address}/respond/{trigger}"

    def request_of(self, payload: Json) -> str:
        """Return the value that replies to this payload have in `FakeMessage.request_id`."""
        view = self.views.get(payload.get("view", {}).get("id", ""))
        if view is not None:
            return str(view["request"])
        return str(payload.get("response_url", "")).rpartition("/")[2] or str(payload.get("trigger_id", ""))

    # Web API

    async def _api(self, request: web.Request) -> web.Response:
        method = request.match_info["method"]
        params = await self._given(method, request)
        token = request.headers.get("Authorization", "").removeprefix("Bearer ") or params.pop("token", "")
        self.calls.append((method, params))
        fault = self.down or (self.faults[method].popleft() if self.faults[method] else None)
        try:
            if fault is not None and fault.until is not None:
                await fault.until.wait()
                fault = None
            if fault is not None and not fault.done:
                return self._failed(fault)
            if method == "oauth.v2.access":
                return self._failed(fault) if fault else web.json_response(self._installed())
            expected = APP_TOKEN if method == "apps.connections.open" else BOT_TOKEN
            if token != expected or token in self.refused_tokens:
                return web.json_response({"ok": False, "error": "invalid_auth"})
            self._must_be_granted(method)
            response = getattr(self, "_" + method.replace(".", "_"))(params)
            scopes = {"x-oauth-scopes": ",".join(sorted(self.scopes))}
            return (
                self._failed(fault) if fault else web.json_response({"ok": True, **response}, headers=scopes)
            )
        except _Refused as error:
            return web.json_response({"ok": False, "error": str(error)})
        finally:
            await self._change()

    @staticmethod
    def _failed(fault: Fault) -> web.Response:
        if fault.error:
            return web.json_response(
                {"ok": False, "error": fault.error}, status=fault.status, headers=fault.headers
            )
        return web.Response(status=fault.status, text="<html>Sorry</html>", headers=fault.headers)

    async def _given(self, method: str, request: web.Request) -> Json:
        if request.content_type == "application/json":
            params: Json = await request.json()
        else:
            params = {name: _read(str(value)) for name, value in (await request.post()).items()}
        params |= {name: _read(value) for name, value in request.query.items()}
        self._check(method, params, request.content_type == "application/json")
        return params

    def _check(self, method: str, given: Json, as_json: bool) -> None:
        if not contract.FOLDER.is_dir():
            return
        spec = contract.method(method)
        if spec is None:
            self.wrong.append(f"{method}: no such method")
            return
        args = spec["args"]
        unknown = set(given) - set(args["properties"]) - OUR_ARGS - {"token"}
        missing = set(args.get("required", ())) - set(given) - {"token"}
        if unknown or missing:
            self.wrong.append(f"{method}: unknown {unknown}, missing {missing}")
        if as_json and not spec.get("json_input_supported"):
            self.wrong.append(f"{method} takes no JSON")
        self._check_blocks(method, given)
        for error in contract.view_faults(given["view"]) if given.get("view") else ():
            self.wrong.append(f"{method}: {error}")
        if len(str(given.get("text", ""))) > 4000:
            self.wrong.append(f"{method}: text too long")

    def _auth_test(self, given: Json) -> Json:
        return {
            "team_id": TEAM,
            "team": "Loopback",
            "user_id": BOT,
            "bot_id": "B0CONVENOR",
            "url": self.address,
        }

    @staticmethod
    def _installed() -> Json:
        return {
            "ok": True,
            "app_id": APP,
            "authed_user": {"id": "U0ANA"},
            "scope": "chat:write",
            "token_type": "bot",
            "access_token": BOT_TOKEN,
            "bot_user_id": BOT,
            "team": {"id": TEAM, "name": "Loopback <b>"},
            "enterprise": None,
            "is_enterprise_install": False,
        }

    def _apps_connections_open(self, given: Json) -> Json:
        self.opened += 1
        return {"url": self.address.replace("http", "ws") + "/link"}

    def _users_info(self, given: Json) -> Json:
        if given["user"] not in self.people:
            raise _Refused("user_not_found")
        return {"user": self.people[given["user"]]}

    def _users_list(self, given: Json) -> Json:
        users = list(self.people.values())
        start, size = int(given.get("cursor") or 0), int(given["limit"])
        next_cursor = str(start + size) if start + size < len(users) else ""
        return {"members": users[start : start + size], "response_metadata": {"next_cursor": next_cursor}}

    def _conversations_info(self, given: Json) -> Json:
        is_private = given["channel"] in self.private
        if ("groups:read" if is_private else "channels:read") not in self.scopes:
            raise _Refused("missing_scope")
        if is_private and self.inside is not None and given["channel"] not in self.inside:
            raise _Refused("channel_not_found")
        return {"channel": {"id": given["channel"], "is_private": is_private, "context_team_id": TEAM}}

    def _conversations_members(self, given: Json) -> Json:
        """Return about half of the members per page, since Slack may return fewer than requested."""
        self._conversations_info(given)
        members = [user for user in self.people if (given["channel"], user) not in self.outside]
        start = int(given.get("cursor") or 0)
        end = start + len(members) // 2 + 1
        return {
            "members": members[start:end],
            "response_metadata": {"next_cursor": str(end) * (end < len(members))},
        }

    def _migration_exchange(self, given: Json) -> Json:
        new = {old: self.new_ids[old] for old in given["users"].split(",") if old in self.new_ids}
        return {"team_id": TEAM, "enterprise_id": "E0ALL", "user_id_map": new, "invalid_user_ids": []}

    def _usergroups_list(self, given: Json) -> Json:
        groups = [
            group
            for group in self.user_groups.values()
            if given.get("include_disabled") or not group["date_delete"]
        ]
        return {
            "usergroups": [
                {name: value for name, value in group.items() if name != "users"} for group in groups
            ]
        }

    def _usergroups_users_list(self, given: Json) -> Json:
        user_group = self.user_groups.get(given["usergroup"])
        if user_group is None or user_group["date_delete"]:
            raise _Refused("no_such_subteam")
        return {"users": user_group["users"]}

    def _usergroups_users_update(self, given: Json) -> Json:
        self.user_groups[given["usergroup"]]["users"] = given["users"].split(",")
        return {"usergroup": self.user_groups[given["usergroup"]]}

    def _must_be_granted(self, method: str) -> None:
        """Fail unless the app has one of the scopes that the API reference lists for the method."""
        spec = contract.method(method) if contract.FOLDER.is_dir() else None
        accepted = set(spec["scope"].get("bot") or ()) if spec else set()
        if accepted - _OF_ALL and not accepted & self.scopes:
            raise _Refused("missing_scope")

    def tells(self, event: str) -> bool:
        """Return whether the app's scopes allow it to receive this event."""
        listed = contract.event(event)["scopes"] if contract.FOLDER.is_dir() else ()
        scopes = {scope.replace(".", ":") for scope in listed}
        return not scopes or bool(scopes & self.scopes)

    def _chat_postMessage(self, given: Json) -> Json:  # noqa: N802 - as Slack spells it
        channel = str(given["channel"])
        if channel in self.people:
            channel = "D" + channel
        elif self.inside is not None and channel not in self.inside:
            raise _Refused("not_in_channel")
        message = self._keep(channel, given)
        message.unasked = channel[:1] != "D"  # Replies to shortcuts also arrive as direct messages.
        return {"channel": channel, "ts": message.ts, "message": {"text": message.text, "ts": message.ts}}

    def _chat_postEphemeral(self, given: Json) -> Json:  # noqa: N802
        message = self._keep(str(given["channel"]), given)
        message.whom = str(given["user"])
        return {"message_ts": message.ts}

    def _chat_update(self, given: Json) -> Json:
        for message in self.messages:
            if (message.channel, message.ts) == (given["channel"], str(given["ts"])):
                message.text, message.blocks = str(given["text"]), given["blocks"]
                message.edits += 1
                return {"channel": message.channel, "ts": message.ts, "text": message.text, "message": {}}
        raise _Refused("message_not_found")

    def _chat_delete(self, given: Json) -> Json:
        matches = [
            message
            for message in self.messages
            if (message.channel, message.ts) == (given["channel"], given["ts"])
        ]
        if not matches:
            raise _Refused("message_not_found")
        self.messages.remove(matches[0])
        return {"channel": given["channel"], "ts": given["ts"]}

    def _pins_add(self, given: Json) -> Json:
        self.pinned.append(str(given["timestamp"]))
        return {}

    def _chat_getPermalink(self, given: Json) -> Json:  # noqa: N802
        return {
            "channel": given["channel"],
            "permalink": f"https://loop.slack.com/archives/{given['channel']}/p1",
        }

    def _views_open(self, given: Json) -> Json:
        if given["trigger_id"] not in self._triggers:
            raise _Refused("expired_trigger_id")
        user = self._triggers[given["trigger_id"]]
        return self._seen(
            {**given["view"], "id": self.new("V"), "whom": user, "request": given["trigger_id"]}
        )

    def _views_update(self, given: Json) -> Json:
        if given.get("view_id") not in self.views:
            raise _Refused("not_found")
        return self._seen({**self.views[given["view_id"]], **given["view"]})

    def _seen(self, view: Json) -> Json:
        """Store a modal. One without a submit button is a reply, so it is also recorded as a message."""
        self.views[view["id"]] = view | {"hash": self.new("h")}
        if "submit" not in view:
            text = "\n".join(limit_checks.texts(view["blocks"]))
            self.messages.append(
                Message(view["id"], "", text, view["blocks"], whom=view["whom"], answers=view["request"])
            )
        return {"view": self.views[view["id"]]}

    def _views_publish(self, given: Json) -> Json:
        self.homes[given["user_id"]] = given["view"]
        return {"view": given["view"]}

    def _keep(self, channel: str, given: Json) -> Message:
        ts = f"1796115600.{next(self._numbers):06}"
        message = Message(
            channel,
            ts,
            str(given.get("text", "")),
            given.get("blocks") or [],
            thread=str(given.get("thread_ts", "")),
            in_channel="thread_ts" not in given or bool(given.get("reply_broadcast")),
        )
        self.messages.append(message)
        return message

    # Replies

    async def shows(self, payload: Json, answer: Json) -> None:
        """Record the reply that came with a slash command's acknowledgement."""
        self._check_blocks("acknowledgement", answer)
        self._answer(payload["channel_id"], payload["user_id"], answer, self.request_of(payload))
        await self._change()

    def _answer(self, channel: str, user: str, answer: Json, request: str) -> None:
        message = self._keep(channel, answer)
        message.answers = request
        message.whom = user if answer.get("response_type", "ephemeral") == "ephemeral" else ""
        message.replaces = bool(answer.get("replace_original"))

    def _check_blocks(self, where: str, message: Json) -> None:
        blocks = message.get("blocks") if contract.FOLDER.is_dir() else None
        self.wrong += [f"{where}: {error}" for error in contract.message_faults(blocks)] if blocks else []

    async def _respond(self, request: web.Request) -> web.Response:
        trigger = request.match_info["trigger"]
        channel, uses = self._urls.get(trigger, ("", USES))
        if uses >= USES:
            return web.Response(status=404, text="used_url")
        self._urls[trigger] = (channel, uses + 1)
        params = await request.json()
        self._check_blocks("response_url", params)
        self._answer(channel, self._triggers[trigger], params, trigger)
        await self._change()
        return web.Response(text="ok")

    # Socket Mode

    async def _link(self, request: web.Request) -> web.WebSocketResponse:
        socket = web.WebSocketResponse()
        await socket.prepare(request)
        if request.transport is None:  # The bot was killed in the meantime, so no close frame would arrive.
            return socket
        if self.greets:
            await socket.send_json(
                {"type": "hello", "num_connections": 1, "connection_info": {"app_id": APP}}
            )
        if self.ends_at_once:
            await socket.send_json({"type": "disconnect", "reason": self.ends_at_once, "debug_info": {}})
        self.sockets.append(socket)
        self.links += 1
        await self._change()
        async for message in socket:
            if message.type is WSMsgType.TEXT:
                response = json.loads(message.data)
                future = self.acks.pop(response.get("envelope_id", ""), None)
                if future is not None and not future.done():
                    future.set_result(response.get("payload") or {})
        self.sockets.remove(socket)
        await self._change()
        return socket

    async def send(self, kind: str, payload: Json, **more: Any) -> Json:
        """Send a Socket Mode envelope and return the payload of its acknowledgement."""
        await self.until(lambda: self.sockets, "a connection")
        envelope = self.new("e")
        future: asyncio.Future[Json] = asyncio.get_running_loop().create_future()
        self.acks[envelope] = future
        await self.sockets[-1].send_json({"envelope_id": envelope, "type": kind, "payload": payload, **more})
        async with asyncio.timeout(PATIENCE):
            return await future


class _Refused(Exception):
    """A Web API error, whose message is the error code."""


def _read(value: str) -> Any:
    """Decode a form field as JSON if it is an object or an array."""
    return json.loads(value) if value[:1] in ("{", "[") else value
