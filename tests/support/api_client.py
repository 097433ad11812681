"""A client of the HTTP API."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from typing import Any

from tests.support.harness import Actor
from tests.support.site import Site, Visitor


@dataclass
class Tool:
    visitor: Visitor
    token: str
    status: int = 0

    async def sends(self, body: Any, **headers: str) -> Any:
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        url, headers = (
            f"{self.visitor.site.url}/api/commands",
            {"Authorization": f"Bearer {self.token}", **headers},
        )
        async with self.visitor.http.post(url, data=data, headers=headers) as answer:
            self.status = answer.status
            return await answer.json()

    async def says(self, line: str, **headers: str) -> Any:
        return await self.sends({"line": line}, **headers)

    async def presses(self, label: str, answer: Any) -> Any:
        return await self.sends(next(each["send"] for each in answer["buttons"] if each["label"] == label))


async def tool_of(site: Site, person: Actor, name: str = "Script", options: str = "scope:write") -> Tool:
    found = re.search(r"convenor_\S+", (await person.says(f'/token add "{name}" {options}')).text)
    assert found
    return Tool(site.visitor(), found[0])
