"""Fixtures for a fake Slack server and for the bot, either in-process or as a subprocess."""

import asyncio
import signal
from collections.abc import AsyncIterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.adapters.slack.fake_server import APP_TOKEN, BOT_TOKEN, TIMEOUT_SECONDS, FakeSlack
from tests.adapters.slack.users import SIGNING_SECRET
from tests.support.processes.child import ChildProcess
from tests.support.processes.program import get_free_port, make_environment, start_program

OAUTH_SECRETS = ("hush", "a-long-random-text", "c0de")
"""Secrets used by the OAuth tests, which must never appear in the log."""


@dataclass(slots=True)
class BotProcess:
    """A `convenor run` subprocess that is connected to the fake Slack server."""

    slack: FakeSlack
    folder: Path
    port: int
    process: ChildProcess | None = None

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.port}"

    @property
    def is_alive(self) -> bool:
        return self.process is not None and self.process.returncode is None

    async def start(self, **overrides: str) -> None:
        """Start the process in Socket Mode, or in HTTP mode if SLACK_SIGNING_SECRET is given."""
        transport = {} if "SLACK_SIGNING_SECRET" in overrides else {"SLACK_APP_TOKEN": APP_TOKEN}
        settings = {
            "SLACK_BOT_TOKEN": BOT_TOKEN,
            "CONVENOR_SLACK_API_URL": f"{self.slack.address}/api",
            "CONVENOR_WEB_PORT": str(self.port),
            **transport,
            **overrides,
        }
        env = make_environment(self.folder, **{name: value for name, value in settings.items() if value})
        with (self.folder / "log").open("ab") as log:
            self.process = start_program(["run", "--verbose"], self.folder, env, out=log, err=log)

    async def wait_until_connected(self) -> None:
        await self.slack.wait_until(lambda: self.slack.sockets, f"a connection; {self.read_log()}")

    async def stop(self, signal_number: int = signal.SIGTERM) -> int:
        """Send a signal to the process and return its exit code."""
        assert self.process is not None
        if self.process.returncode is None:
            self.process.send_signal(signal_number)
        return await self._wait(TIMEOUT_SECONDS)

    async def wait_for_exit(self) -> int:
        """Wait for the process to exit without a signal, and return its exit code."""
        return await self._wait(TIMEOUT_SECONDS)

    async def _wait(self, timeout_seconds: float) -> int:
        assert self.process is not None
        code = await asyncio.wait_for(self.process.wait(), timeout_seconds)
        # Wait until the server notices, so that this connection is not mistaken for the next one.
        await self.slack.wait_until(lambda: not self.slack.sockets, "the end of the connection")
        return code

    def read_log(self) -> str:
        return (self.folder / "log").read_text(encoding="utf-8")


@pytest.fixture
async def bot(slack: FakeSlack, tmp_path: Path) -> AsyncIterator[BotProcess]:
    bot = BotProcess(slack, tmp_path, get_free_port())
    yield bot
    if bot.process is not None and bot.process.returncode is None:
        await bot.stop(signal.SIGKILL)
    assert "Traceback" not in bot.read_log()
    for secret in (BOT_TOKEN, APP_TOKEN, SIGNING_SECRET, "/respond/", *OAUTH_SECRETS):
        assert secret not in bot.read_log(), "a secret in the log"


__all__ = ["SIGNING_SECRET", "BotProcess", "get_free_port"]
