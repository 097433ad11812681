"""A minimal Slack that sends commands over HTTP. It checks only the replies, so that it costs little time."""

import asyncio
import json
import math
import re
import time
from collections import deque
from collections.abc import Awaitable, Callable, Mapping, Sequence
from itertools import count
from typing import Any, Self
from urllib.parse import urlencode

from aiohttp import ClientSession, TCPConnector, web

from benchmarks.slack_floor import SECRET
from bot.frozen import frozen
from tests.adapters.slack.users import make_signature_headers

VOTE_RECEIPT = "You voted|has been changed"
"""The pattern of the reply to a vote that was stored."""
MESSAGE_TIMEOUT_SECONDS = 60
EDITS_PER_MINUTE = 50
"""What Slack's Tier 3 guarantees for `chat.update` in a workspace. The bursts that it may tolerate are not promised."""


@frozen
class PostedMessage:
    """A message as the bot has posted or edited it."""

    ts: str
    """Slack's id of the message."""
    text: str
    """Its blocks, as JSON."""
    buttons: Mapping[str, str]
    """The values of its buttons, by label."""
    arrived_at: float
    """When Slack got it, on the clock of `time.perf_counter`."""

    def is_changed_by(self, other: PostedMessage) -> bool:
        return other.ts == self.ts and other.text != self.text


class SlackLoad:
    """The Web API and the sender of slash commands of the workspace T1."""

    def __init__(self) -> None:
        self.call_seconds = 0.0
        """How long each call to Slack takes."""
        self.call_count = 0
        self.limits_edits = False
        """Whether edits beyond `EDITS_PER_MINUTE` within any minute are refused."""
        self.refusal_count = 0
        self._edit_times: deque[float] = deque(maxlen=EDITS_PER_MINUTE)
        self.button_values: dict[str, str] = {}
        """The values of the posted buttons, by label."""
        self._numbers = count(1)
        self._replies: dict[str, asyncio.Future[str]] = {}
        self._expected: dict[asyncio.Future[PostedMessage], Callable[[PostedMessage], bool]] = {}

    async def __aenter__(self) -> Self:
        app = web.Application()
        app.router.add_post("/respond/{trigger}", self._handle_response)
        app.router.add_route("*", "/api/{method}", self._handle_api_call)
        self._runner = web.AppRunner(app, access_log=None)
        await self._runner.setup()
        await web.TCPSite(self._runner, "127.0.0.1", 0).start()
        self.url = f"http://127.0.0.1:{self._runner.addresses[0][1]}"
        # An idle connection is dropped before the server closes it, which would reset the next request.
        self._session = ClientSession(connector=TCPConnector(limit=0, keepalive_timeout=1))
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self._session.close()
        await self._runner.cleanup()

    @property
    def settings(self) -> dict[str, str]:
        """The environment variables that connect Convenor to this workspace."""
        return {
            "SLACK_BOT_TOKEN": "xoxb-1",
            "SLACK_SIGNING_SECRET": SECRET,
            "CONVENOR_SLACK_API_URL": f"{self.url}/api",
        }

    async def run_command(self, bot_url: str, line: str, user: str, channel: str, *, expect: str) -> float:
        """Send a command, and return the seconds until it was acknowledged. Its reply must match `expect`."""
        trigger = str(next(self._numbers))
        reply = self._replies[trigger] = asyncio.get_running_loop().create_future()
        start = time.perf_counter()
        acknowledgement = await self.send_command(bot_url, line, user, channel, trigger)
        latency = time.perf_counter() - start
        text = acknowledgement or await reply
        del self._replies[trigger]
        assert re.search(expect, text), (line, text)
        return latency

    async def send_command(self, bot_url: str, line: str, user: str, channel: str, trigger: str = "") -> str:
        """Send a command, and return its acknowledgement, which is either empty or the reply."""
        return await self._send_form(
            bot_url,
            {
                "command": "/wg",
                "text": line,
                "team_id": "T1",
                "user_id": user,
                "user_name": user,
                "channel_id": channel,
                "response_url": f"{self.url}/respond/{trigger}",
                "trigger_id": trigger,
            },
        )

    async def click_button(self, bot_url: str, value: str, user: str, channel: str, *, expect: str) -> float:
        """Click a card's button, and return the seconds until it was acknowledged. Its reply must match `expect`."""
        trigger = str(next(self._numbers))
        reply = self._replies[trigger] = asyncio.get_running_loop().create_future()
        payload = {
            "type": "block_actions",
            "team": {"id": "T1"},
            "user": {"id": user, "team_id": "T1"},
            "container": {"channel_id": channel, "message_ts": "1.0"},
            "actions": [{"type": "button", "action_id": "button", "action_ts": trigger, "value": value}],
            "response_url": f"{self.url}/respond/{trigger}",
            "trigger_id": trigger,
        }
        start = time.perf_counter()
        await self._send_form(bot_url, {"payload": json.dumps(payload)})
        latency = time.perf_counter() - start
        text = await reply
        assert re.search(expect, text), text
        return latency

    def expect_message(self, matches: Callable[[PostedMessage], bool]) -> Awaitable[PostedMessage]:
        """Begin to watch for a post or an edit. Awaiting the result gives the first one that matches."""
        arrival: asyncio.Future[PostedMessage] = asyncio.get_running_loop().create_future()
        self._expected[arrival] = matches
        arrival.add_done_callback(self._expected.pop)
        return asyncio.wait_for(arrival, MESSAGE_TIMEOUT_SECONDS)

    async def wait_for_last_call(self, quiet_seconds: float) -> None:
        """Wait until the bot has made no call for some time."""
        counted = None
        while counted != self.call_count:
            counted = self.call_count
            await asyncio.sleep(quiet_seconds)

    async def _send_form(self, bot_url: str, fields: Mapping[str, str]) -> str:
        body = urlencode(fields).encode()
        headers = {
            "Content-Type": "application/x-www-form-urlencoded",
            **make_signature_headers(body, secret=SECRET),
        }
        async with self._session.post(f"{bot_url}/slack/events", data=body, headers=headers) as response:
            response.raise_for_status()
            return await response.text()

    async def _handle_api_call(self, request: web.Request) -> web.Response:
        self.call_count += 1
        arrived_at = time.perf_counter() + self.call_seconds / 2  # The other half is the response's way back.
        as_json = request.content_type == "application/json"
        params = {**request.query, **(await request.json() if as_json else await request.post())}
        retry_after = self._admit_edit(arrived_at) if request.match_info["method"] == "chat.update" else 0
        await asyncio.sleep(self.call_seconds)  # The body is read first, because the bot may be stopped meanwhile.
        if retry_after:
            refusal = {"ok": False, "error": "ratelimited"}
            return web.json_response(refusal, status=429, headers={"Retry-After": str(retry_after)})
        ts = params.get("ts", f"{next(self._numbers)}.0")
        if blocks := params.get("blocks"):
            self._receive_message(ts, blocks, arrived_at)
        if request.match_info["method"] == "views.update":  # A slow reply fills the modal that was opened for it.
            self._receive_reply(params["view_id"], json.dumps(params["view"]))
        user = params.get("user", "")
        return web.json_response(
            {
                "ok": True,
                "team_id": "T1",
                "user_id": "UBOT",
                "bot_id": "B1",
                "user": {"id": user, "team_id": "T1", "name": user, "profile": {"display_name": user.lower()}},
                "channel": params.get("channel"),
                "view": {"id": params.get("trigger_id")},
                "ts": ts,
            }
        )

    def _admit_edit(self, now: float) -> int:
        """Count an edit and return 0, or refuse it and return the seconds until there is room."""
        times = self._edit_times
        if self.limits_edits and len(times) == EDITS_PER_MINUTE and (seconds := times[0] + 60 - now) > 0:
            self.refusal_count += 1
            return math.ceil(seconds)
        times.append(now)
        return 0

    async def _handle_response(self, request: web.Request) -> web.Response:
        self.call_count += 1
        await asyncio.sleep(self.call_seconds)
        self._receive_reply(request.match_info["trigger"], await request.text())
        return web.Response(text="ok")

    def _receive_message(self, ts: str, blocks: Sequence[Mapping[str, Any]], arrived_at: float) -> None:
        elements = (element for block in blocks for element in block.get("elements", ()))
        buttons = {element["text"]["text"]: element["value"] for element in elements if "value" in element}
        self.button_values |= buttons
        for arrival, matches in self._expected.items():
            message = PostedMessage(ts, json.dumps(blocks), buttons, arrived_at)
            if not arrival.done() and matches(message):
                arrival.set_result(message)

    def _receive_reply(self, trigger: str, text: str) -> None:
        if (reply := self._replies.get(trigger)) and not reply.done():
            reply.set_result(text)


class Voter:
    """A member who keeps changing their vote in the poll P-1, so that every command writes."""

    def __init__(self, slack: SlackLoad, user: str, channel: str) -> None:
        self.slack, self.user, self.channel = slack, user, channel
        self._votes = count()

    async def run_command(self, bot_url: str, line: str, *, expect: str) -> float:
        """Send a command as this member. See `SlackLoad.run_command`."""
        return await self.slack.run_command(bot_url, line, self.user, self.channel, expect=expect)

    async def vote(self, bot_url: str) -> None:
        """Vote, and check that the vote was stored."""
        await self.run_command(bot_url, f"vote P-1 {('yes', 'no')[next(self._votes) % 2]}", expect=VOTE_RECEIPT)


async def create_members(slack: SlackLoad, bot_url: str, channel: str, size: int) -> list[Voter]:
    """Create a group of `size` members, the first of whom coordinates it."""
    voters = [Voter(slack, f"U{channel}X{number}", channel) for number in range(size)]
    await voters[0].run_command(bot_url, f"group create {channel}", expect="is ready")
    for voter in voters:
        await voter.run_command(bot_url, "member join government", expect="Welcome")
    return voters


async def create_voters(slack: SlackLoad, bot_url: str, channel: str, size: int) -> list[Voter]:
    """Create a group of `size` members with an open poll."""
    voters = await create_members(slack, bot_url, channel, size)
    await voters[0].run_command(bot_url, 'poll open "Adopt the draft?"', expect="(?i)posted in")
    return voters
