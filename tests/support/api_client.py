"""A test client for the HTTP API."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from typing import Any

from tests.support.harness import Actor
from tests.support.site import Site, Visitor


@dataclass
class Tool:
    """A client that calls the HTTP API with a bearer token."""

    visitor: Visitor
    token: str
    status: int = 0
    """The HTTP status of the most recent response."""

    async def sends(self, body: Any, **headers: str) -> Any:
        """Post a body to `/api/commands` and return the decoded JSON. Bytes are sent unchanged."""
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        url, headers = (
            f"{self.visitor.site.url}/api/commands",
            {"Authorization": f"Bearer {self.token}", **headers},
        )
        async with self.visitor.http.post(url, data=data, headers=headers) as response:
            self.status = response.status
            return await response.json()

    async def says(self, line: str, **headers: str) -> Any:
        """Send a command line and return the decoded response."""
        return await self.sends({"line": line}, **headers)

    async def presses(self, label: str, answer: Any) -> Any:
        """Click the button with a label in an earlier response."""
        return await self.sends(
            next(button["send"] for button in answer["buttons"] if button["label"] == label)
        )


async def tool_of(site: Site, person: Actor, name: str = "Script", options: str = "scope:write") -> Tool:
    """Create an API token as an actor, and return a client that uses it."""
    match = re.search(r"convenor_\S+", (await person.says(f'/token add "{name}" {options}')).text)
    assert match
    return Tool(site.visitor(), match[0])
