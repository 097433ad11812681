"""A Slack of our own on this machine: Web API, Socket Mode, response URLs, and faults on order.

It believes nothing: every call of the bot is held against the published reference of methods and the
published schemas of blocks and views; what is wrong with one stands in `wrong`.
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
"""Of one response URL."""
OUR_ARGS = {"team_id"}
"""Bolt adds it to every call; the documentation says that it is ignored."""
_OF_ALL = {"tokens.basic"}
"""Every app has it."""
Json = dict[str, Any]


@dataclass(slots=True)
class Message:
    """As it stands now. `whom`: only this person sees it."""

    channel: str
    ts: str
    text: str
    blocks: list[Json]
    whom: str = ""
    thread: str = ""
    in_channel: bool = True
    """Whether it is seen there, and not only in its thread."""
    unasked: bool = False
    """It was posted by itself."""
    edits: int = 0
    answers: str = ""
    """The request that it answers, by its trigger; or the one that opened the window in which something was done.
    Empty if it came without an address: to a mention, or unasked."""
    replaces: bool = False
    """It takes the place of the message in which something was pressed."""

    @property
    def words(self) -> str:
        return "\n".join(limit_checks.texts(self.blocks))

    @property
    def buttons(self) -> list[Json]:
        return [each for each in self._elements if each["type"] == "button"]

    @property
    def selects(self) -> list[Json]:
        return [each for each in self._elements if each["type"] == "static_select"]

    @property
    def _elements(self) -> list[Json]:
        rows = [block["elements"] for block in self.blocks if block["type"] == "actions"]
        return list(itertools.chain.from_iterable(rows))


@dataclass(slots=True)
class Fault:
    """What a call is answered instead. `done`: it was done all the same, and the answer got lost."""

    status: int = 200
    error: str = ""
    headers: dict[str, str] = field(default_factory=dict)
    done: bool = False
    until: asyncio.Event | None = None
    """It is answered as usual, once this has happened."""


class Loopback:
    def __init__(self) -> None:
        self.calls: list[tuple[str, Json]] = []
        self.wrong: list[str] = []
        self.messages: list[Message] = []
        self.views: dict[str, Json] = {}
        self.homes: dict[str, Json] = {}
        self.people: dict[str, Json] = {}
        self.inside: set[str] | None = None
        """The channels that the bot is a member of; None: all."""
        self.granted: set[str] = set()
        """Optional scopes. What needs others is refused."""
        self.withheld: set[str] = set()
        """Needed scopes that were not given."""
        self.outside: set[tuple[str, str]] = set()
        """Channels, each with a person who is not in it."""
        self.private: set[str] = set()
        """Channels that are. Nobody is told their names."""
        self.pinned: list[str] = []
        self.user_groups: dict[str, Json] = {}
        self.new_ids: dict[str, str] = {}
        """Of people, once the workspace has become part of an organisation."""
        self.faults: dict[str, deque[Fault | None]] = defaultdict(deque)
        """What the next calls of each method meet; None meets nothing."""
        self.down: Fault | None = None
        """What every call meets."""
        self.refused_tokens: set[str] = set()
        self.acks: dict[str, asyncio.Future[Json]] = {}
        self.sockets: list[web.WebSocketResponse] = []
        self.greets = True
        self.ends_at_once = ""
        """Why each new connection of Socket Mode is ended."""
        self.opened = 0
        self.links = 0
        self._urls: dict[str, tuple[str, int]] = {}
        """The channels of response URLs, and how often each was used, by the triggers of their requests."""
        self._triggers: dict[str, str] = {}
        """Who made each request."""
        self._numbers = itertools.count(1)
        self._changed = asyncio.Condition()
        self._runner: web.AppRunner | None = None
        self.address = ""

    # Living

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
        """What `look` gives once it gives something."""
        try:
            async with asyncio.timeout(PATIENCE), self._changed:
                while not (value := look()):
                    await self._changed.wait()
                return value
        except TimeoutError:
            messages = [f"{one.channel} {one.whom}: {one.text}" for one in self.messages]
            raise AssertionError(
                f"never: {what}; said: {messages}; calls: {[name for name, _ in self.calls]}"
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
        return [given for name, given in self.calls if name == method]

    def new(self, prefix: str) -> str:
        return f"{prefix}{next(self._numbers):06}"

    def trigger(self, user: str) -> str:
        """With it a window opens for this person. It stands for their request."""
        trigger = self.new("trigger")
        self._triggers[trigger] = user
        return trigger

    def response_url(self, channel: str, trigger: str) -> str:
        self._urls[trigger] = (channel, 0)
        return f"{self.address}/respond/{trigger}"

    def request_of(self, payload: Json) -> str:
        """What its answers say that they answer (`Message.answers`)."""
        window = self.views.get(payload.get("view", {}).get("id", ""))
        if window is not None:
            return str(window["request"])
        return str(payload.get("response_url", "")).rpartition("/")[2] or str(payload.get("trigger_id", ""))

    # Web API

    async def _api(self, request: web.Request) -> web.Response:
        method = request.match_info["method"]
        given = await self._given(method, request)
        token = request.headers.get("Authorization", "").removeprefix("Bearer ") or given.pop("token", "")
        self.calls.append((method, given))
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
            answer = getattr(self, "_" + method.replace(".", "_"))(given)
            scopes = {"x-oauth-scopes": ",".join(sorted(self.scopes))}
            return self._failed(fault) if fault else web.json_response({"ok": True, **answer}, headers=scopes)
        except _Refused as refused:
            return web.json_response({"ok": False, "error": str(refused)})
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
            given: Json = await request.json()
        else:
            given = {name: _read(str(value)) for name, value in (await request.post()).items()}
        given |= {name: _read(value) for name, value in request.query.items()}
        self._check(method, given, request.content_type == "application/json")
        return given

    def _check(self, method: str, given: Json, as_json: bool) -> None:
        if not contract.FOLDER.is_dir():
            return
        known = contract.method(method)
        if known is None:
            self.wrong.append(f"{method}: no such method")
            return
        args = known["args"]
        odd = set(given) - set(args["properties"]) - OUR_ARGS - {"token"}
        lacking = set(args.get("required", ())) - set(given) - {"token"}
        if odd or lacking:
            self.wrong.append(f"{method}: unknown {odd}, missing {lacking}")
        if as_json and not known.get("json_input_supported"):
            self.wrong.append(f"{method} takes no JSON")
        self._check_blocks(method, given)
        for fault in contract.view_faults(given["view"]) if given.get("view") else ():
            self.wrong.append(f"{method}: {fault}")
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
        everybody = list(self.people.values())
        begin, size = int(given.get("cursor") or 0), int(given["limit"])
        more = str(begin + size) if begin + size < len(everybody) else ""
        return {"members": everybody[begin : begin + size], "response_metadata": {"next_cursor": more}}

    def _conversations_info(self, given: Json) -> Json:
        is_private = given["channel"] in self.private
        if ("groups:read" if is_private else "channels:read") not in self.scopes:
            raise _Refused("missing_scope")
        if is_private and self.inside is not None and given["channel"] not in self.inside:
            raise _Refused("channel_not_found")
        return {"channel": {"id": given["channel"], "is_private": is_private, "context_team_id": TEAM}}

    def _conversations_members(self, given: Json) -> Json:
        """Slack may give fewer than were asked for."""
        self._conversations_info(given)
        members = [user for user in self.people if (given["channel"], user) not in self.outside]
        begin = int(given.get("cursor") or 0)
        end = begin + len(members) // 2 + 1
        return {
            "members": members[begin:end],
            "response_metadata": {"next_cursor": str(end) * (end < len(members))},
        }

    def _migration_exchange(self, given: Json) -> Json:
        new = {old: self.new_ids[old] for old in given["users"].split(",") if old in self.new_ids}
        return {"team_id": TEAM, "enterprise_id": "E0ALL", "user_id_map": new, "invalid_user_ids": []}

    def _usergroups_list(self, given: Json) -> Json:
        wanted = [
            one
            for one in self.user_groups.values()
            if given.get("include_disabled") or not one["date_delete"]
        ]
        return {
            "usergroups": [{name: value for name, value in one.items() if name != "users"} for one in wanted]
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
        """By the published reference."""
        known = contract.method(method) if contract.FOLDER.is_dir() else None
        one_of = set(known["scope"].get("bot") or ()) if known else set()
        if one_of - _OF_ALL and not one_of & self.scopes:
            raise _Refused("missing_scope")

    def tells(self, event: str) -> bool:
        """Whether an app with these scopes hears of such an event."""
        known = contract.event(event)["scopes"] if contract.FOLDER.is_dir() else ()
        scopes = {scope.replace(".", ":") for scope in known}
        return not scopes or bool(scopes & self.scopes)

    def _chat_postMessage(self, given: Json) -> Json:  # noqa: N802 - as Slack spells it
        channel = str(given["channel"])
        if channel in self.people:
            channel = "D" + channel
        elif self.inside is not None and channel not in self.inside:
            raise _Refused("not_in_channel")
        message = self._keep(channel, given)
        message.unasked = channel[:1] != "D"  # An answer to a shortcut comes privately, too.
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
        there = [one for one in self.messages if (one.channel, one.ts) == (given["channel"], given["ts"])]
        if not there:
            raise _Refused("message_not_found")
        self.messages.remove(there[0])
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
        whom = self._triggers[given["trigger_id"]]
        return self._seen(
            {**given["view"], "id": self.new("V"), "whom": whom, "request": given["trigger_id"]}
        )

    def _views_update(self, given: Json) -> Json:
        if given.get("view_id") not in self.views:
            raise _Refused("not_found")
        return self._seen({**self.views[given["view_id"]], **given["view"]})

    def _seen(self, view: Json) -> Json:
        """A window. One that asks for nothing is an answer, like a message."""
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

    # Answers

    async def shows(self, payload: Json, answer: Json) -> None:
        """What came with the acknowledgement of a command."""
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
        self.wrong += [f"{where}: {fault}" for fault in contract.message_faults(blocks)] if blocks else []

    async def _respond(self, request: web.Request) -> web.Response:
        trigger = request.match_info["trigger"]
        channel, uses = self._urls.get(trigger, ("", USES))
        if uses >= USES:
            return web.Response(status=404, text="used_url")
        self._urls[trigger] = (channel, uses + 1)
        given = await request.json()
        self._check_blocks("response_url", given)
        self._answer(channel, self._triggers[trigger], given, trigger)
        await self._change()
        return web.Response(text="ok")

    # Socket Mode

    async def _link(self, request: web.Request) -> web.WebSocketResponse:
        socket = web.WebSocketResponse()
        await socket.prepare(request)
        if request.transport is None:  # The bot was killed meanwhile. We would never hear of its end.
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
                answer = json.loads(message.data)
                waiting = self.acks.pop(answer.get("envelope_id", ""), None)
                if waiting is not None and not waiting.done():
                    waiting.set_result(answer.get("payload") or {})
        self.sockets.remove(socket)
        await self._change()
        return socket

    async def send(self, kind: str, payload: Json, **more: Any) -> Json:
        """Sends an envelope; returns what it was acknowledged with."""
        await self.until(lambda: self.sockets, "a connection")
        envelope = self.new("e")
        waiting: asyncio.Future[Json] = asyncio.get_running_loop().create_future()
        self.acks[envelope] = waiting
        await self.sockets[-1].send_json({"envelope_id": envelope, "type": kind, "payload": payload, **more})
        async with asyncio.timeout(PATIENCE):
            return await waiting


class _Refused(Exception):
    """`str()` is the code of the error."""


def _read(value: str) -> Any:
    """A field of a form: JSON where it is an object or a list."""
    return json.loads(value) if value[:1] in ("{", "[") else value
