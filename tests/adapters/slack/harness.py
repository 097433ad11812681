"""An in-process Slack adapter with a real engine and database, connected to the fake server."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

import httpx

from adapters.slack.directory import UserDirectory
from adapters.slack.dispatch import InteractionDispatcher
from adapters.slack.gateway import SlackGateway
from adapters.slack.http_mode import EVENTS_PATH, HttpModeHandler
from adapters.slack.listeners import SlackListeners
from adapters.slack.manifest import collect_shortcuts
from adapters.slack.member_events import SlackMemberEvents
from adapters.slack.rate_limit import RateLimiter
from adapters.slack.responses import PrivateResponder
from adapters.slack.user_groups import UserGroupResolver
from adapters.slack.workspaces import WorkspaceRegistry
from bot.app.bootstrap import App, build_app
from bot.app.http import create_http_app
from bot.ports.web import WebServices
from bot.system import SystemClock, VirtualClock
from tests.adapters.slack.fake_server import BOT_TOKEN, TIMEOUT_SECONDS, FakeMessage, FakeSlack
from tests.adapters.slack.users import CHANNEL, SIGNING_SECRET, SlackUser, encode_body, make_signature_headers
from tests.support.harness import START


@dataclass(slots=True)
class SlackRig:
    """The in-process Slack adapter.

    Its acknowledgement timeout is much longer than Slack's. Tests of slow requests set their own.
    """

    slack: FakeSlack
    app: App
    workspaces: WorkspaceRegistry
    responder: PrivateResponder
    listeners: SlackListeners
    http: httpx.AsyncClient

    async def run_pending(self) -> None:
        """Run all due jobs and deliver the pending messages."""
        await self.app.scheduler.run_until_idle()

    async def advance(self, **duration: float) -> None:
        """Deliver what is pending, move the clock by the arguments of a `timedelta`, and run what is then due."""
        assert isinstance(self.app.clock, VirtualClock)
        await self.run_pending()
        self.app.clock.advance(timedelta(**duration))
        await self.run_pending()

    def list_messages(self, text: str, *, to: SlackUser | None = None) -> list[FakeMessage]:
        """List the posts in #tea, or a user's direct messages, that contain `text`, oldest first."""
        channel = f"D{to.id}" if to else CHANNEL
        posts = [message for message in self.slack.messages if message.channel == channel and not message.visible_to]
        return [message for message in posts if text in message.block_text]

    def get_message(self, text: str, *, to: SlackUser | None = None) -> FakeMessage:
        """Return the newest post in #tea, or direct message to a user, that contains `text`."""
        messages = self.list_messages(text, to=to)
        assert messages, "\n\n".join(message.block_text for message in self.slack.messages)
        return messages[-1]

    async def deliver(self, kind: str, payload: dict[str, Any]) -> dict[str, Any]:
        response = await self.post_payload(kind, payload)
        assert response.status_code == 200, response
        return dict(response.json()) if response.content.startswith(b"{") else {}

    async def post_payload(self, kind: str, payload: dict[str, Any]) -> httpx.Response:
        body, content_type = encode_body(kind, payload)
        headers = {**make_signature_headers(body), "Content-Type": content_type}
        return await self.http.post(EVENTS_PATH, content=body, headers=headers)


@asynccontextmanager
async def open_rig(
    slack: FakeSlack, database_url: str, *, all_modules: bool = True, web: WebServices | None = None
) -> AsyncIterator[SlackRig]:
    workspaces = WorkspaceRegistry(f"{slack.address}/api", BOT_TOKEN)
    await workspaces.open()
    # Every test starts on the same day, because "friday" means something else on a Friday.
    app = build_app(
        database_url,
        {"slack": SlackGateway(workspaces, RateLimiter(0.0))},
        clock=VirtualClock(START),
        all_modules=all_modules,
        web=web,
    )
    async with attach_rig(slack, workspaces, app) as rig:
        yield rig
    await app.close()
    await workspaces.close()


@asynccontextmanager
async def attach_rig(slack: FakeSlack, workspaces: WorkspaceRegistry, app: App) -> AsyncIterator[SlackRig]:
    """Connect the fake Slack to an existing app, which may also serve other platforms."""
    responder = PrivateResponder(workspaces, TIMEOUT_SECONDS)
    directory = UserDirectory(workspaces, app.store)
    dispatcher = InteractionDispatcher(app.engine, directory, responder, UserGroupResolver(workspaces, directory))
    listeners = SlackListeners(
        workspaces,
        dispatcher,
        responder,
        collect_shortcuts(app.engine.signatures),
        None,
        SlackMemberEvents(app.engine, directory, workspaces),
    )
    handler = HttpModeHandler(SIGNING_SECRET, SystemClock(), lambda: listeners.bolt_app)
    transport = httpx.ASGITransport(create_http_app([handler.router]))
    async with httpx.AsyncClient(transport=transport, base_url="http://convenor.test") as http:
        yield SlackRig(slack, app, workspaces, responder, listeners, http)
    await listeners.close()
