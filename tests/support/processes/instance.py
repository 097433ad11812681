"""An instance of `convenor run` as a separate process, which a test can kill and start again."""

import asyncio
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager, suppress
from pathlib import Path

from aiohttp import ClientError, ClientSession

from tests.support.processes.child import ChildProcess
from tests.support.processes.program import get_free_port, make_environment, start_program

START_TIMEOUT_SECONDS = 120


class Instance:
    """A process with its own folder and HTTP port. `settings` are environment variables."""

    process: ChildProcess

    def __init__(self, folder: Path, settings: Mapping[str, str]) -> None:
        port = get_free_port()
        folder.mkdir(exist_ok=True)
        self.url = f"http://127.0.0.1:{port}"
        self._folder = folder
        self._environment = make_environment(folder, CONVENOR_WEB_PORT=str(port), **settings)

    def start(self) -> None:
        """Start the process, without waiting for it."""
        with (self._folder / "log").open("ab") as log:
            self.process = start_program(["run"], self._folder, self._environment, out=log, err=log)

    async def wait_until_ready(self) -> None:
        """Poll `/readyz` until it succeeds."""
        async with asyncio.timeout(START_TIMEOUT_SECONDS), ClientSession() as session:
            while True:
                assert self.process.returncode is None, self.read_log()
                with suppress(ClientError):
                    async with session.get(f"{self.url}/readyz") as response:
                        if response.ok:
                            return
                await asyncio.sleep(0.05)

    async def kill(self) -> None:
        """End the process with SIGKILL, if it is running."""
        self.process.kill()
        await self.process.wait()

    def read_log(self) -> str:
        """Return the output of all runs."""
        return (self._folder / "log").read_text("utf-8")


@asynccontextmanager
async def run_instance(folder: Path, settings: Mapping[str, str]) -> AsyncIterator[Instance]:
    """Run an instance within this context. It is ready when the context begins."""
    instance = Instance(folder, settings)
    instance.start()
    try:
        await instance.wait_until_ready()
        yield instance
    finally:
        await instance.kill()
