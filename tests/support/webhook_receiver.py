"""A webhook endpoint on loopback, and a step that triggers a delivery."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from aiohttp import web

from tests.support.harness import Actor


@dataclass
class Receiver:
    """A webhook endpoint that records its requests and responds with `status`."""

    port: int
    status: int = 204
    came: list[tuple[Mapping[str, str], bytes]] = field(default_factory=list)

    @property
    def url(self) -> str:
        """The endpoint's URL, whose path stands for a secret."""
        return f"http://127.0.0.1:{self.port}/hook/s3cret-path"

    async def answer(self, request: web.BaseRequest) -> web.Response:
        """Record a request's headers and body, and respond with the configured status."""
        self.came.append((request.headers, await request.read()))
        return web.Response(status=self.status, headers={"Location": "/elsewhere"})

    def take(self) -> list[Any]:
        """Return and clear the decoded bodies received so far."""
        received, self.came = self.came, []
        return [json.loads(body) for _, body in received]


async def decides(people: list[Actor], question: str, short: str) -> None:
    """Open a poll, have every actor vote yes, and close it. `short_id` is the id that the poll will get."""
    await people[0].says(f'/poll "{question}"')
    for actor in people:
        await actor.says(f'/vote {short} yes "For my own reasons"')
    assert (await people[0].says(f"/poll close {short}")).ok
