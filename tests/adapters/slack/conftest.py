"""Fixtures for a fake Slack server and for the bot, either in-process or as a subprocess."""

from __future__ import annotations

import asyncio
import signal
from collections.abc import AsyncIterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.adapters.slack.fake_server import APP_TOKEN, BOT_TOKEN, PATIENCE, Loopback
from tests.adapters.slack.users import SECRET
from tests.support.fork_server import Started
from tests.support.program import environment, free_port, started

SECRETS = ("hush", "a-long-random-text", "c0de")
"""Secrets used by the OAuth tests, which must never appear in the log."""


@dataclass(slots=True)
class Bot:
    """A `convenor run` subprocess that is connected to the fake Slack server."""

    slack: Loopback
    folder: Path
    port: int
    process: Started | None = None

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.port}"

    @property
    def alive(self) -> bool:
        return self.process is not None and self.process.returncode is None

    async def start(self, **more: str) -> None:
        """Start the process in Socket Mode, or in HTTP mode if SLACK_SIGNING_SECRET is given."""
        transport = {} if "SLACK_SIGNING_SECRET" in more else {"SLACK_APP_TOKEN": APP_TOKEN}
        settings = {
            "SLACK_BOT_TOKEN": BOT_TOKEN,
            "CONVENOR_SLACK_API_URL": f"{self.slack.address}/api",
            "CONVENOR_WEB_PORT": str(self.port),
            **transport,
            **more,
        }
        env = environment(self.folder, **{name: value for name, value in settings.items() if value})
        with (self.folder / "log").open("ab") as log:
            self.process = started(["run", "--verbose"], self.folder, env, out=log, err=log)

    async def connected(self) -> None:
        await self.slack.until(lambda: self.slack.sockets, f"a connection; {self.log()}")

    async def ends(self, number: int = signal.SIGTERM) -> int:
        """Send a signal to the process and return its exit code."""
        assert self.process is not None
        if self.process.returncode is None:
            self.process.send_signal(number)
        return await self._over(PATIENCE)

    async def ended(self) -> int:
        """Wait for the process to exit without a signal, and return its exit code."""
        return await self._over(PATIENCE)

    async def _over(self, seconds: float) -> int:
        assert self.process is not None
        code = await asyncio.wait_for(self.process.wait(), seconds)
        # Wait until the server notices, so that this connection is not mistaken for the next one.
        await self.slack.until(lambda: not self.slack.sockets, "the end of the connection")
        return code

    def log(self) -> str:
        return (self.folder / "log").read_text(encoding="utf-8")


@pytest.fixture
async def bot(slack: Loopback, tmp_path: Path) -> AsyncIterator[Bot]:
    bot = Bot(slack, tmp_path, free_port())
    yield bot
    if bot.process is not None and bot.process.returncode is None:
        await bot.ends(signal.SIGKILL)
    assert "Traceback" not in bot.log()
    for secret in (BOT_TOKEN, APP_TOKEN, SECRET, "/respond/", *SECRETS):
        assert secret not in bot.log(), "a secret in the log"


__all__ = ["SECRET", "Bot", "free_port"]
