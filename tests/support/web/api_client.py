"""A test client for the HTTP API."""

import asyncio
import json
import os
import re
from collections.abc import Mapping
from dataclasses import dataclass
from io import BytesIO
from pathlib import Path
from typing import Any

from tests.support.harness import Actor
from tests.support.web.site import Site, WebClient, check_status


@dataclass
class ApiResponse:
    """A response of the API. Indexing it reads its JSON body."""

    status: int
    headers: Mapping[str, str]
    text: str

    def __getitem__(self, key: str) -> Any:
        return json.loads(self.text)[key]

    @property
    def problem(self) -> tuple[Any, ...]:
        """The status, the code and the fields with errors, after checking that it is a problem document."""
        assert self.headers["Content-Type"] == "application/problem+json", self.text
        assert self["status"] == self.status
        return self.status, self["code"], *(error["field"] for error in self["errors"])


@dataclass
class ApiClient:
    """A client that calls the API with a bearer token, or as the public if the token is empty.

    A path is relative to `group`, or to `/api/v1` if it begins with a slash.
    """

    client: WebClient
    token: str = ""
    group: str = "~1"

    async def get(self, path: str, **headers: str) -> ApiResponse:
        """Read a resource."""
        return await self.request("GET", path, None, headers)

    async def post(self, path: str, body: Any = None, *, expect: str = "success", **headers: str) -> ApiResponse:
        """Post a body as JSON. Bytes are sent unchanged. `check_status` describes `expect`."""
        data = body if isinstance(body, bytes | None) else json.dumps(body).encode()
        response = await self.request("POST", path, data, {"Content-Type": "application/json", **headers})
        check_status(expect, response.status, path, response.text)
        return response

    async def request(self, method: str, path: str, data: bytes | None, headers: Mapping[str, str]) -> ApiResponse:
        """Send any request."""
        path = path if path.startswith("/") else f"/groups/{self.group}/{path}".removesuffix("/")
        url = f"{self.client.site.url}/api/v1{path}"
        headers = {**({"Authorization": f"Bearer {self.token}"} if self.token else {}), **headers}
        async with self.client.http.request(method, url, data=data and BytesIO(data), headers=headers) as response:
            return ApiResponse(response.status, response.headers, await response.text())


async def create_api_client(site: Site, actor: Actor, options: str = "scope:write") -> ApiClient:
    """Create an API token as an actor, and return a client that uses it."""
    match = re.search(r"convenor_\S+", (await actor.send(f'/token add "Script" {options}')).text)
    assert match
    return ApiClient(site.make_client(), match[0])


async def run_client_program(folder: Path, *command: str, **variables: str) -> str:
    """Run a program while the site keeps serving, and return its output. It must succeed."""
    process = await asyncio.create_subprocess_exec(
        *command,
        cwd=folder,
        env={**os.environ, "no_proxy": "127.0.0.1", **variables},
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.STDOUT,
    )
    output = (await process.communicate())[0].decode()
    assert process.returncode == 0, output
    return output
