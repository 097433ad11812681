"""A test client for the HTTP API."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from typing import Any

from tests.support.harness import Actor
from tests.support.site import Site, WebClient


@dataclass
class ApiClient:
    """A client that calls the HTTP API with a bearer token."""

    client: WebClient
    token: str
    status: int = 0
    """The HTTP status of the most recent response."""

    async def post(self, body: Any, **headers: str) -> Any:
        """Post a body to `/api/commands` and return the decoded JSON. Bytes are sent unchanged."""
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        url, headers = (
            f"{self.client.site.database_url}/api/commands",
            {"Authorization": f"Bearer {self.token}", **headers},
        )
        async with self.client.http.post(url, data=data, headers=headers) as response:
            self.status = response.status
            return await response.json()

    async def send(self, line: str, **headers: str) -> Any:
        """Send a command line and return the decoded response."""
        return await self.post({"line": line}, **headers)

    async def click(self, label: str, response: Any) -> Any:
        """Click the button with a label in an earlier response."""
        return await self.post(
            next(button["send"] for button in response["buttons"] if button["label"] == label)
        )


async def create_api_client(
    site: Site, actor: Actor, name: str = "Script", options: str = "scope:write"
) -> ApiClient:
    """Create an API token as an actor, and return a client that uses it."""
    match = re.search(r"convenor_\S+", (await actor.send(f'/token add "{name}" {options}')).text)
    assert match
    return ApiClient(site.make_client(), match[0])
