"""Parsing of emails in a subprocess with limited processor time and memory.

A hostile email therefore cannot delay other work. Each request is a 4-byte length followed by the email,
and each response is one line of JSON.
"""

import asyncio
import json
import os
import sys
from asyncio.subprocess import DEVNULL, PIPE, Process
from contextlib import suppress
from typing import Any, Final

from adapters.email.inbound.parser import InboundEmail

CPU_LIMIT_SECONDS: Final = 1.0
"""Processor time for one email. A long legitimate email takes a tenth of this."""
PARSE_TIMEOUT_SECONDS: Final = 60.0
"""Wall-clock time for one email. Exceeding it points to a problem with the machine, not with the email."""
_MAX_RESPONSE_BYTES: Final = 1024 * 1024


class UnreadableEmailError(Exception):
    """An email is malformed, or takes too much time or memory to parse."""


class SandboxedEmailParser:
    """A client of the parser subprocess, which it starts on first use and again after a crash.

    Args:
        own_address: The address from which Convenor sends.
        cpu_seconds: The processor time limit for one email.
    """

    def __init__(self, own_address: str, cpu_seconds: float = CPU_LIMIT_SECONDS) -> None:
        self.own_address = own_address
        self._command = (
            sys.executable,
            "-P",
            "-m",
            "adapters.email.inbound.sandbox_worker",
            own_address,
            str(cpu_seconds),
        )
        self._process: Process | None = None

    async def parse(self, raw: bytes) -> InboundEmail:
        """Parse an email in the subprocess. Calls must not overlap.

        Raises:
            UnreadableEmailError: The email is malformed or exceeds a limit.
            OSError: The subprocess does not start or does not respond.
        """
        try:
            async with asyncio.timeout(PARSE_TIMEOUT_SECONDS):
                line = await self._exchange(raw)
        except BaseException:
            await self.aclose()  # A late response would be mistaken for that of the next email.
            raise
        if not line:
            await self.aclose()
        if not line or (values := json.loads(line)) is None:
            raise UnreadableEmailError
        return InboundEmail(*_to_tuples(values))

    async def _exchange(self, raw: bytes) -> bytes:
        is_new = self._process is None or self._process.returncode is not None
        if self._process is None or is_new:
            # Pass a minimal environment, so that the subprocess gets no secrets.
            environment = {"PYTHONPATH": os.pathsep.join(map(os.path.abspath, sys.path))}
            self._process = await asyncio.create_subprocess_exec(
                *self._command,
                stdin=PIPE,
                stdout=PIPE,
                stderr=DEVNULL,
                env=environment,
                limit=_MAX_RESPONSE_BYTES,
            )
        stdin = self._process.stdin
        stdout = self._process.stdout
        assert stdin is not None
        assert stdout is not None
        if is_new and not await stdout.readline():
            raise OSError("the email parser process did not start")
        stdin.write(len(raw).to_bytes(4) + raw)
        await stdin.drain()
        return await stdout.readline()

    async def aclose(self) -> None:
        """Kill the subprocess, if there is one, and wait for it to exit."""
        process = self._process
        self._process = None
        if process is not None:
            with suppress(ProcessLookupError):
                process.kill()
            await process.communicate(b"")


def _to_tuples(value: Any) -> Any:
    return tuple(map(_to_tuples, value)) if isinstance(value, list) else value
