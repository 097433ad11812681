"""A fake Discord server on loopback, with the REST API and WebSocket gateway that a bot uses.

Requests are validated against Discord's published contract and documented limits, and events against the
published schemas. Tests inject faults in advance: errors, rate limits and dropped connections.
"""

from __future__ import annotations

import asyncio
import json
import sys
import zlib
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from aiohttp import WSMsgType, web

from tests.adapters.discord import fake_permissions, payloads, request_schemas
from tests.adapters.discord.contract import faults, inbound
from tests.adapters.discord.threads import Threads

V2 = 1 << 15
PATIENCE = 60.0
"""The timeout for any wait. It is long enough that only a failure reaches it, even on a busy machine."""
ELSEWHERE = "ws://127.0.0.1:1/gateway"
"""The gateway URL that the server announces. Nothing listens there, so the bot must use its configured URL."""


@dataclass(slots=True)
class Seen:
    """A request that the bot sent."""

    method: str
    path: str
    body: Any


@dataclass(slots=True)
class Fault:
    """A failure of the next request whose path starts with `path`.

    The response has `status`, or the connection is dropped if that is 0. With `after`, the request is
    carried out and the connection is then dropped.
    """

    path: str
    status: int = 0
    after: bool = False
    headers: dict[str, str] = field(default_factory=dict)
    body: dict[str, Any] = field(default_factory=dict)
    method: str = ""
    """The HTTP method to match, or "" for any."""

    def meets(self, method: str, path: str) -> bool:
        """Return whether the fault applies to a request."""
        return path.startswith(self.path) and self.method in ("", method)


@dataclass(slots=True)
class Line:
    """A WebSocket connection to the gateway."""

    socket: web.WebSocketResponse
    pack: Callable[[bytes], bytes]
    session: str
    shard: int = 0

    async def send(self, message: dict[str, Any]) -> None:
        """Send a compressed gateway message."""
        await self.socket.send_bytes(self.pack(json.dumps(message).encode()))


@dataclass(slots=True, repr=False)  # asyncio formats the repr of a fixture's result.
class Discord:
    """The fake server, with its state and the settings that tests change."""

    requests: list[Seen] = field(default_factory=list)
    wrong: list[str] = field(default_factory=list)
    """Contract violations by either side."""
    people: dict[str, dict[str, Any]] = field(default_factory=dict)
    """The guild's members, by user id."""
    roles: dict[str, list[str]] = field(default_factory=dict)
    """Role ids by user id, including the bot's."""
    kicked: bool = False
    """Whether the bot has been removed from the guild."""
    may: int = fake_permissions.NEEDED
    """The bot's permission bits in the guild."""
    role_counts: dict[str, int] = field(default_factory=dict)
    """Member counts by role id."""
    guild: dict[str, Any] = field(default_factory=payloads.guild)
    channels: list[dict[str, Any]] = field(default_factory=list)
    """The guild's channels and threads that can be fetched."""
    application: dict[str, Any] = field(default_factory=lambda: dict(payloads.APPLICATION))
    commands: list[Any] = field(default_factory=list)
    messages: dict[str, dict[str, Any]] = field(default_factory=dict)
    threads: Threads = field(default_factory=Threads)
    private: dict[str, str] = field(default_factory=dict)
    """DM channel ids by user id."""
    events: dict[str, dict[str, Any]] = field(default_factory=dict)
    pinned: list[str] = field(default_factory=list)
    answers: dict[str, asyncio.Future[dict[str, Any]]] = field(default_factory=dict)
    files: dict[str, bytes] = field(default_factory=dict)
    """Uploaded attachments by file name."""
    followed: dict[str, list[dict[str, Any]]] = field(default_factory=dict)
    faults: list[Fault] = field(default_factory=list)
    down: int = 0
    """If not 0, the HTTP status with which every request fails."""
    lines: list[Line] = field(default_factory=list)
    shards: int = 1
    """The recommended number of shards. Each shard receives only its own guilds' events."""
    other_guilds: list[str] = field(default_factory=list)
    identified: int = 0
    resumed: int = 0
    checks: bool = True
    """Whether to validate requests and events, which is slow."""
    patience: float | None = PATIENCE
    """Seconds to wait for an interaction response, or None to wait indefinitely."""
    token: str = "the-token"
    refuses: int = 0
    """If not 0, the close code with which every IDENTIFY is rejected."""
    refused: int = 0
    hangs_up: list[int] = field(default_factory=list)
    """Codes with which to close the next connections as soon as they are established."""
    slow: str = ""
    """A path whose responses are delayed slightly."""
    once_posted: Callable[[], None] | None = None
    """A callback to run once the next message is stored, before the bot receives the response."""
    limits: dict[str, str] = field(default_factory=dict)
    """Headers to send while `remaining_requests` has values."""
    left: list[int] = field(default_factory=list)
    """The X-RateLimit-Remaining values for successive responses."""
    port: int = 0
    _sent: dict[int, list[dict[str, Any]]] = field(default_factory=dict)
    """The events sent to each shard in its session, for replay on resume."""
    _shard_of_session: dict[str, int] = field(default_factory=dict)
    _nonces: dict[str, str] = field(default_factory=dict)
    _runner: web.AppRunner | None = None
    _changed: asyncio.Condition = field(default_factory=asyncio.Condition)

    @property
    def base(self) -> str:
        """The server's address, once it has been started."""
        return f"http://127.0.0.1:{self.port}"

    async def start(self) -> None:
        """Start listening, on the same port as before if restarted."""
        app = web.Application()
        app.router.add_get("/gateway", self._gateway)
        app.router.add_get("/gateway/", self._gateway)
        app.router.add_route("*", "/api/v10/{path:.*}", self._api)
        self._runner = web.AppRunner(app, shutdown_timeout=0.2)
        await self._runner.setup()
        site = web.TCPSite(self._runner, "127.0.0.1", self.port)
        await site.start()
        self.port = self._runner.addresses[0][1]

    async def stop(self) -> None:
        """Close all connections and stop listening."""
        for connection in self.lines:
            await connection.socket.close(code=1001)
        if self._runner is not None:
            await self._runner.cleanup()
            self._runner = None

    @property
    def reachable(self) -> bool:
        """Whether the server is listening."""
        return self._runner is not None

    async def until(self, holds: Callable[[], bool], seconds: float | None = PATIENCE) -> None:
        """Wait until a condition is true, or raise `TimeoutError`."""
        async with asyncio.timeout(seconds), self._changed:
            await self._changed.wait_for(holds)

    async def _tell(self) -> None:
        async with self._changed:
            self._changed.notify_all()

    # REST API

    async def _api(self, request: web.Request) -> web.StreamResponse:
        path = "/" + request.match_info["path"]
        if request.content_type.startswith("multipart/"):
            form = await request.post()
            body = json.loads(str(form["payload_json"]))
            parts = [part for part in form.values() if isinstance(part, web.FileField)]
            filenames = {file["filename"] for file in body.get("data", body)["attachments"]}
            assert filenames == {part.filename for part in parts}
            self.files |= {part.filename: part.file.read() for part in parts}
        else:
            raw = await request.read()
            body = json.loads(raw) if raw else None
        self.requests.append(Seen(request.method, path, body))
        if self.down:
            return _json({"message": "Sorry", "code": 0}, self.down)
        if self.checks:
            violations = faults(request.method, path, body) + request_schemas.request(
                request.method, path, body
            )
            self.wrong += [f"{request.method} {path}: {fault}" for fault in violations]
        needs_token = not path.startswith(("/interactions", "/webhooks"))
        if needs_token and request.headers.get("Authorization") != f"Bot {self.token}":
            return _json({"message": "401: Unauthorized", "code": 0}, 401)
        fault = next((candidate for candidate in self.faults if candidate.meets(request.method, path)), None)
        if fault is not None:
            self.faults.remove(fault)
            if not fault.after:
                await self._tell()
                if not fault.status:
                    assert request.transport is not None
                    request.transport.close()
                return _json(fault.body, fault.status or 500, fault.headers)
        if path == self.slow:
            await asyncio.sleep(0.1)
        result, status = self._done(request.method, path, body, dict(request.query))
        await self._tell()
        if fault is not None:
            assert request.transport is not None
            request.transport.close()
        headers = {**self.limits, "X-RateLimit-Remaining": str(self.left.pop(0))} if self.left else None
        return _json(result, status, headers)

    def _done(self, method: str, path: str, body: Any, query: dict[str, str]) -> tuple[Any, int]:
        parts = path.strip("/").split("/")
        if parts[0] == "channels" and parts[1] not in self.private.values():
            is_thread = parts[1] in self.threads.known
            error = fake_permissions.refused(self.may, method, parts, is_thread=is_thread)
            if error is None and "messages" in parts[2:3]:
                error = self.threads.refuses(method, parts[1])
            if error is not None:
                return error
        if self.kicked and parts[0] == "guilds":
            return {"message": "Unknown Guild", "code": 10004}, 404
        match method, parts:
            case "GET", ["users", "@me"]:
                return payloads.BOT, 200
            case "GET", ["gateway", "bot"]:
                starts = {"total": 1000, "remaining": 1000, "reset_after": 0, "max_concurrency": 1}
                return {"url": ELSEWHERE, "shards": self.shards, "session_start_limit": starts}, 200
            case "GET", ["oauth2", "applications", "@me"]:
                return self.application, 200
            case "GET", ["guilds", _, "roles"]:
                return self.guild["roles"], 200
            case "GET", ["guilds", _, "roles", "member-counts"]:
                return self.role_counts, 200
            case "GET", ["guilds", _, "members", "search"]:
                prefix = query["query"].casefold()
                return [
                    {"user": user, "nick": None, "roles": [], "joined_at": payloads.NOW}
                    for user in self.people.values()
                    if user["username"].casefold().startswith(prefix)
                ], 200
            case "GET", ["guilds", _, "members", entity_id] if entity_id in {*self.people, payloads.APP}:
                return self._member(entity_id), 200
            case "GET", ["guilds", _, "members", _]:
                return {"message": "Unknown Member", "code": 10007}, 404
            case (("PUT" | "DELETE"), ["guilds", _, "members", entity_id, "roles", role]):
                if not self.may & fake_permissions.GIVE:
                    return fake_permissions.DENIED
                others = [item for item in self.roles.get(entity_id, []) if item != role]
                self.roles[entity_id] = [*others, role] if method == "PUT" else others
                return None, 204
            case _, ["guilds", payloads.GUILD, "scheduled-events", *entity_id]:
                return self._event(method, "".join(entity_id), body)
            case "GET", ["guilds", payloads.GUILD]:
                return self.guild, 200
            case "GET", ["guilds", payloads.GUILD, "channels"]:
                return [channel for channel in self.channels if "thread_metadata" not in channel], 200
            case "GET", ["channels", entity_id]:
                channel_payload = next(
                    (channel for channel in self.channels if channel["id"] == entity_id), None
                )
                if channel_payload is None:
                    return {"message": "Unknown Channel", "code": 10003}, 404
                return {"guild_id": payloads.GUILD, "position": 0, **channel_payload}, 200
            case "POST", ["channels", forum, "threads"]:
                return self._begin_post(forum, body)
            case "DELETE", ["channels", entity_id]:
                self.channels = [channel for channel in self.channels if channel["id"] != entity_id]
                return payloads.post(entity_id, payloads.HOME), 200
            case "PATCH", ["channels", entity_id] if "archived" not in body:
                changed = next(channel for channel in self.channels if channel["id"] == entity_id)
                changed |= body
                return changed, 200
            case "PATCH", ["channels", entity_id]:
                return self.threads.open(entity_id, body)
            case "PUT", ["applications", _, "commands"]:
                self.commands = [payloads.command(item, entity_id) for entity_id, item in enumerate(body)]
                return self.commands, 200
            case "GET", ["applications", _, "commands"]:
                return self.commands, 200
            case "POST", ["users", "@me", "channels"]:
                user = str(body["recipient_id"])
                channel = self.private.setdefault(user, payloads.snowflake())
                return payloads.private_channel(channel, user), 200
            case "POST", ["channels", channel, "messages"]:
                return self._post(channel, body)
            case "GET", ["channels", channel, "messages"]:
                after, limit = int(query.get("after", 0)), int(query.get("limit", 50))
                later = [
                    message
                    for entity_id, message in self.messages.items()
                    if message["channel_id"] == channel and int(entity_id) > after
                ]
                return later[:limit][::-1], 200
            case "POST", ["channels", channel, "messages", entity_id, "threads"]:
                return self.threads.start(channel, entity_id, body, there=entity_id in self.messages)
            case (("PATCH" | "DELETE"), ["channels", channel, "messages", entity_id]):
                if entity_id not in self.messages or self.messages[entity_id]["channel_id"] != channel:
                    return {"message": "Unknown Message", "code": 10008}, 404
                if method == "DELETE":
                    del self.messages[entity_id]
                    return None, 204
                self.messages[entity_id] |= {**body, "content": body.get("content") or ""}
                self.messages[entity_id]["attachments"] = payloads.attachments(body)
                self.messages[entity_id]["edited_timestamp"] = payloads.NOW
                return self.messages[entity_id], 200
            case "PUT", ["channels", channel, "messages", "pins", entity_id]:
                self.pinned.append(entity_id)
                pin_notice = payloads.message(payloads.snowflake(), channel, {})
                self.messages[pin_notice["id"]] = pin_notice | {
                    "type": 6,
                    "message_reference": {"message_id": entity_id},
                }
                return None, 204
            case "POST", ["interactions", entity_id, _, "callback"]:
                return self._called_back(entity_id, body, wanted="with_response" in query)
            case "PATCH", ["webhooks", _, token, "messages", "@original"]:
                self.followed.setdefault(token, []).append(body)
                return payloads.message(payloads.snowflake(), "1", body), 200
            case "POST", ["webhooks", _, token]:
                self.followed.setdefault(token, []).append(body)
                return payloads.message(payloads.snowflake(), "1", body), 200
            case _:
                return {"message": "404: Not Found", "code": 0}, 404

    def _member(self, number: str) -> dict[str, Any]:
        return {
            "user": self.people.get(number, payloads.BOT),
            "nick": None,
            "roles": self.roles.get(number, []),
            "joined_at": payloads.NOW,
            "flags": 0,
        }

    def _event(self, method: str, number: str, body: dict[str, Any]) -> tuple[Any, int]:
        if method == "GET":
            return [*self.events.values()], 200
        if not self.may & fake_permissions.EVENTS:
            return fake_permissions.DENIED
        if method == "DELETE":
            del self.events[number]
            return None, 204
        number = number or payloads.snowflake()
        self.events[number] = {**self.events.get(number, {}), **body, "id": number}
        return self.events[number], 200

    def forgets(self) -> None:
        """Forget all nonces, as Discord does after a few minutes."""
        self._nonces.clear()

    def _post(self, channel: str, body: dict[str, Any]) -> tuple[dict[str, Any], int]:
        channel_type = next((known["type"] for known in self.channels if known["id"] == channel), 0)
        if channel_type in (15, 16):
            return {"message": "Cannot send messages in a non-text channel", "code": 50008}, 400
        nonce = str(body.get("nonce", ""))
        if body.get("enforce_nonce") and nonce in self._nonces:
            existing = self.messages.get(self._nonces[nonce])
            return (existing, 200) if existing else ({"message": "Unknown Message", "code": 10008}, 404)
        message_id = payloads.snowflake()
        self.messages[message_id] = payloads.message(message_id, channel, body)
        self._nonces[nonce] = message_id
        if self.once_posted is not None:
            callback, self.once_posted = self.once_posted, None
            callback()
        return self.messages[message_id], 200

    def _begin_post(self, forum: str, body: dict[str, Any]) -> tuple[dict[str, Any], int]:
        post_id = payloads.snowflake()
        post = payloads.post(post_id, forum) | {
            "name": body["name"],
            "applied_tags": body.get("applied_tags", []),
        }
        self.channels.append(post)
        self.messages[post_id] = payloads.message(post_id, post_id, body["message"])
        return post, 201

    def _called_back(self, number: str, body: dict[str, Any], *, wanted: bool) -> tuple[Any, int]:
        future = self.answers.get(number)
        if future is None:
            return {"message": "Unknown interaction", "code": 10062}, 404
        if future.done():
            return {"message": "Interaction has already been acknowledged.", "code": 40060}, 400
        future.set_result(body)
        return ({"interaction": {"id": number, "type": 2}}, 200) if wanted else (None, 204)

    # WebSocket gateway

    async def _gateway(self, request: web.Request) -> web.WebSocketResponse:
        socket = web.WebSocketResponse()
        await socket.prepare(request)
        connection = Line(socket, _make_compressor(request.query["compress"]), payloads.snowflake())
        await connection.send({"op": 10, "d": {"heartbeat_interval": 30000}, "s": None, "t": None})
        async for frame in socket:
            if frame.type is not WSMsgType.TEXT:
                break
            message = json.loads(frame.data)
            match message["op"]:
                case 1:
                    await connection.send({"op": 11, "d": None, "s": None, "t": None})
                case 2:
                    await self._identify(connection, message)
                case 8:
                    query = message["d"]
                    assert 0 < len(query["user_ids"]) <= 100, "more ids would need a privileged intent"
                    members = [
                        self._member(user_id)
                        for user_id in map(str, query["user_ids"])
                        if user_id in self.people
                    ]
                    chunk = {
                        "guild_id": str(query["guild_id"]),
                        "chunk_index": 0,
                        "chunk_count": 1,
                        "nonce": query["nonce"],
                    }
                    await self._dispatch("GUILD_MEMBERS_CHUNK", {**chunk, "members": members}, schema="")
                case 6:  # Resume: replay the missed events first.
                    self.resumed += 1
                    self.lines.append(connection)
                    connection.shard = self._shard_of_session[message["d"]["session_id"]]
                    for missed in self._sent[connection.shard][message["d"]["seq"] :]:
                        await connection.send(missed)
                    await self._dispatch("RESUMED", {"_trace": []}, schema="", shard=connection.shard)
                    await self._hang_up(connection)
                case _:
                    pass
            await self._tell()
        if connection in self.lines:
            self.lines.remove(connection)
            await self._tell()
        return socket

    async def _identify(self, line: Line, identify: dict[str, Any]) -> None:
        line.shard, shards = identify["d"].get("shard", (0, 1))
        code = (
            4004 if identify["d"]["token"] != self.token else 4011 if shards < self.shards else self.refuses
        )
        if code:
            self.refused += 1
            await line.socket.close(code=code)
            return
        if self.checks:
            self.wrong += [error.message for error in inbound("GatewayIdentify").iter_errors(identify)]
        self.identified += 1
        self.lines.append(line)
        self._sent[line.shard], self._shard_of_session[line.session] = [], line.shard
        guilds = [
            guild_id
            for guild_id in (payloads.GUILD, *self.other_guilds)
            if self.shard_of(guild_id) == line.shard
        ]
        ready = payloads.ready(line.session, ELSEWHERE, guilds) | {"shard": [line.shard, shards]}
        await self._dispatch("READY", ready, shard=line.shard)
        for guild in guilds:
            await self._dispatch("GUILD_CREATE", self.guild | {"id": guild}, shard=line.shard)
        await self._hang_up(line)

    def shard_of(self, guild: object) -> int:
        """Return a guild's shard by Discord's documented formula. Events outside guilds go to shard 0."""
        return (int(guild) >> 22) % self.shards if isinstance(guild, str) and guild.isdecimal() else 0

    async def _hang_up(self, line: Line) -> None:
        if self.hangs_up:
            self.lines.remove(line)
            await line.socket.close(code=self.hangs_up.pop(0))

    async def _dispatch(
        self, event: str, data: dict[str, Any], schema: str | None = None, shard: int | None = None
    ) -> None:
        schema_name = payloads.SCHEMAS.get(event, "") if schema is None else schema
        if schema_name and self.checks:
            self.wrong += [
                f"{event} {error.instance_path}: {error.message[:200]}"
                for error in inbound(schema_name).iter_errors(data)
            ]
        if shard is None:
            shard = self.shard_of(data.get("guild_id")) if self.shards > 1 else 0
        sent = self._sent.setdefault(shard, [])
        message = {"op": 0, "t": event, "s": len(sent) + 1, "d": data}
        sent.append(message)
        for connection in [candidate for candidate in self.lines if candidate.shard == shard][-1:]:
            await connection.send(message)

    async def cut(self) -> None:
        """Close all gateway connections with a code that allows the bot to resume."""
        for connection in list(self.lines):
            self.lines.remove(connection)
            await connection.socket.close(code=4000)

    async def send_odd(self, message: dict[str, Any]) -> None:
        """Send an arbitrary gateway message on the newest connection."""
        await self.lines[-1].send(message)

    # Interactions and events

    async def interact(self, payload: dict[str, Any], schema: str, *, again: bool = False) -> dict[str, Any]:
        """Send an interaction and wait for the bot's initial response."""
        interaction_id = payload["id"]
        if not again:
            self.answers[interaction_id] = asyncio.get_running_loop().create_future()
        await self._dispatch("INTERACTION_CREATE", payload, schema=schema)
        async with asyncio.timeout(self.patience):
            return await asyncio.shield(self.answers[interaction_id])

    async def tells_of_role(self, event: str, number: str, name: str = "") -> None:
        """Send a guild role event. `event` is CREATE, UPDATE or DELETE."""
        role = {"role_id": number} if event == "DELETE" else {"role": payloads.role(number, name)}
        await self._dispatch(f"GUILD_ROLE_{event}", {"guild_id": payloads.GUILD, **role})

    async def send_event(self, event: str, data: dict[str, Any]) -> None:
        """Send an event without validating it, so that it may be malformed."""
        await self._dispatch(event, data, schema="")


def _json(body: Any, status: int = 200, headers: dict[str, str] | None = None) -> web.Response:
    if body is None:
        return web.Response(status=status, headers=headers)
    # discord.py parses JSON only with exactly this content type.
    all_headers = {"Content-Type": "application/json", **(headers or {})}
    return web.Response(body=json.dumps(body).encode(), status=status, headers=all_headers)


def _make_compressor(algorithm: str) -> Callable[[bytes], bytes]:
    """Return the transport compression that a client asked for. From Python 3.14, discord.py prefers Zstandard."""
    if sys.version_info >= (3, 14) and algorithm == "zstd-stream":
        from compression.zstd import ZstdCompressor

        zstd = ZstdCompressor()
        return lambda raw: zstd.compress(raw, ZstdCompressor.FLUSH_BLOCK)
    assert algorithm == "zlib-stream"
    deflate = zlib.compressobj()
    return lambda raw: deflate.compress(raw) + deflate.flush(zlib.Z_SYNC_FLUSH)
