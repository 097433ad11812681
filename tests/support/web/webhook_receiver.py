"""A webhook endpoint on loopback, and a step that triggers a delivery."""

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from aiohttp import web

from tests.support.harness import Actor


@dataclass
class WebhookReceiver:
    """A webhook endpoint that records its requests and responds with `status`."""

    port: int
    status: int = 204
    received: list[tuple[Mapping[str, str], bytes]] = field(default_factory=list)

    @property
    def url(self) -> str:
        """The endpoint's URL, whose path stands for a secret."""
        return f"http://127.0.0.1:{self.port}/hook/s3cret-path"

    async def handle_request(self, request: web.BaseRequest) -> web.Response:
        """Record a request's headers and body, and respond with the configured status."""
        self.received.append((request.headers, await request.read()))
        return web.Response(status=self.status, headers={"Location": "/elsewhere"})

    def take_payloads(self) -> list[Any]:
        """Return and clear the decoded bodies received so far."""
        received, self.received = self.received, []
        return [json.loads(body) for _, body in received]


async def adopt_proposal(actors: list[Actor], question: str, short_id: str) -> None:
    """Open a poll, have every actor vote yes, and close it. `short_id` is the id that the poll will get."""
    await actors[0].send(f'/poll "{question}"')
    for actor in actors:
        await actor.send(f'/vote {short_id} yes "For my own reasons"')
    await actors[0].send(f"/poll close {short_id}")
