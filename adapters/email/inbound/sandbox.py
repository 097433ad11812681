"""Reads e-mails in a process of its own, which has little time and memory for each. So a hostile e-mail holds up no
vote, whatever it makes a parser do. Each request is a length and so many bytes, and each answer a line of JSON."""

from __future__ import annotations

import asyncio
import json
import os
import sys
from asyncio.subprocess import DEVNULL, PIPE, Process
from contextlib import suppress
from typing import Any, Final

from adapters.email.inbound.parser import IncomingEmail

SECONDS: Final = 1.0
"""Of the processor, for one e-mail. A long and honest one takes a tenth."""
PATIENCE: Final = 60.0
"""Seconds on the clock. If the process is silent so long, the machine is at fault, and not the e-mail."""
_LINE: Final = 1024 * 1024
"""Bytes of an answer at most."""


class Unreadable(Exception):
    """An e-mail is broken, or takes too much time or memory."""


class MailReader:
    """Starts its process with the first e-mail, and again after one that ended it. `us`: the address from which our
    e-mails come."""

    def __init__(self, us: str, seconds: float = SECONDS) -> None:
        self.us = us
        self._words = sys.executable, "-P", "-m", "adapters.email.inbound.sandbox_worker", us, str(seconds)
        self._process: Process | None = None

    async def read(self, raw: bytes) -> IncomingEmail:
        """One at a time. Raises Unreadable, and OSError where the process does not work."""
        try:
            async with asyncio.timeout(PATIENCE):
                line = await self._ask(raw)
        except BaseException:
            await self.aclose()  # Its answer would be taken for that to the next e-mail.
            raise
        if not line:
            await self.aclose()
        if not line or (values := json.loads(line)) is None:
            raise Unreadable
        return IncomingEmail(*_tuples(values))

    async def _ask(self, raw: bytes) -> bytes:
        is_new = self._process is None or self._process.returncode is not None
        if self._process is None or is_new:
            # It is told none of our secrets.
            given = {"PYTHONPATH": os.pathsep.join(map(os.path.abspath, sys.path))}
            self._process = await asyncio.create_subprocess_exec(
                *self._words, stdin=PIPE, stdout=PIPE, stderr=DEVNULL, env=given, limit=_LINE
            )
        asks, answers = self._process.stdin, self._process.stdout
        assert asks is not None
        assert answers is not None
        if is_new and not await answers.readline():
            raise OSError("the process that reads e-mails does not start")
        asks.write(len(raw).to_bytes(4) + raw)
        await asks.drain()
        return await answers.readline()

    async def aclose(self) -> None:
        process, self._process = self._process, None
        if process is not None:
            with suppress(ProcessLookupError):
                process.kill()
            await process.communicate(b"")


def _tuples(value: Any) -> Any:
    return tuple(map(_tuples, value)) if isinstance(value, list) else value
