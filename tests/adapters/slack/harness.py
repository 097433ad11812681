"""An in-process Slack adapter with a real engine and database, connected to the fake server."""

from __future__ import annotations

import json
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import Any

from adapters.slack.directory import Directory
from adapters.slack.dispatch import InteractionDispatcher
from adapters.slack.gateway import SlackGateway
from adapters.slack.http_mode import Http
from adapters.slack.listeners import Listeners
from adapters.slack.member_events import SlackMemberEvents
from adapters.slack.rate_limit import RateLimiter
from adapters.slack.responses import Responder
from adapters.slack.user_groups import UserGroups
from adapters.slack.workspaces import Workspaces
from bot.app.bootstrap import App, build
from bot.engine.platform import HttpRequest, HttpResponse
from bot.framework.commands import Shortcut
from bot.i18n import Text
from bot.system import SystemClock, VirtualClock
from tests.adapters.slack.fake_server import BOT_TOKEN, PATIENCE, Loopback
from tests.adapters.slack.users import SECRET, body_of, signed
from tests.support.harness import START

SHORTCUT = Shortcut(name=Text("Ask about it"), description=Text("Ask"), message="question")


@dataclass(slots=True)
class Rig:
    """The in-process Slack adapter, with one message shortcut.

    Its acknowledgement timeout is much longer than Slack's. Tests of slow requests set their own.
    """

    slack: Loopback
    app: App
    workspaces: Workspaces
    answers: Responder
    listening: Listeners
    http: Http

    async def posts(self) -> None:
        """Run all due jobs and deliver the pending messages."""
        await self.app.scheduler.run_pending()

    async def deliver(self, kind: str, payload: dict[str, Any]) -> dict[str, Any]:
        response = await self.sends(kind, payload)
        assert response.status == 200, response
        return dict(json.loads(response.body)) if response.body.startswith(b"{") else {}

    async def sends(self, kind: str, payload: dict[str, Any]) -> HttpResponse:
        body, content_type = body_of(kind, payload)
        headers = {name.lower(): value for name, value in signed(body).items()}
        return await self.http.serve(
            HttpRequest("POST", "/", {}, {**headers, "content-type": content_type}, body)
        )


@asynccontextmanager
async def rigged(slack: Loopback, database_url: str) -> AsyncIterator[Rig]:
    workspaces = Workspaces(f"{slack.address}/api", BOT_TOKEN)
    await workspaces.open()
    # Every test starts on the same day, because "friday" means something else on a Friday.
    app = build(
        database_url, {"slack": SlackGateway(workspaces, RateLimiter(0.0))}, clock=VirtualClock(START)
    )
    async with beside(slack, workspaces, app) as rig:
        yield rig
    await app.close()
    await workspaces.close()


@asynccontextmanager
async def beside(slack: Loopback, workspaces: Workspaces, app: App) -> AsyncIterator[Rig]:
    """Connect the fake Slack to an existing app, which may also serve other platforms."""
    responder = Responder(workspaces, PATIENCE)
    directory = Directory(workspaces)
    dispatcher = InteractionDispatcher(app.engine, directory, responder, UserGroups(workspaces, directory))
    listeners = Listeners(
        workspaces,
        dispatcher,
        responder,
        {"poll open": SHORTCUT},
        None,
        SlackMemberEvents(app.engine, directory, workspaces),
    )
    yield Rig(slack, app, workspaces, responder, listeners, Http(SECRET, SystemClock(), listeners.app))
    await listeners.close()
