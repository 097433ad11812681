"""The program in a real pseudo-terminal."""

import asyncio
import os
import termios
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.support.processes.program import start_piped_program

CTRL_C = "\x03"
_TIMEOUT_SECONDS = 60


class Terminal:
    """The operator's side of a pseudo-terminal."""

    def __init__(self, descriptor: int) -> None:
        self._descriptor = descriptor
        self._reader = asyncio.StreamReader(limit=2**20)
        self.output = ""
        asyncio.get_running_loop().add_reader(descriptor, self._receive)

    def _receive(self) -> None:
        data = os.read(self._descriptor, 2**16)
        self.output += data.decode(errors="replace")
        self._reader.feed_data(data)

    async def read_until(self, text: str) -> str:
        """Wait for a text, and return the output since the last call."""
        try:
            return (await asyncio.wait_for(self._reader.readuntil(text.encode()), _TIMEOUT_SECONDS)).decode()
        except TimeoutError:
            raise AssertionError(f"no {text!r} in: {self.output[-3000:]}") from None

    async def answer(self, question: str, text: str) -> None:
        """Wait for a question, and enter a line."""
        await self.read_until(question)
        os.write(self._descriptor, f"{text}\r".encode())


@contextmanager
def start_in_terminal(*arguments: str, folder: Path, **extra_env: str) -> Iterator[Terminal]:
    """Start the program, and kill it on leaving the context if it is still running."""
    own, child = os.openpty()
    termios.tcsetwinsize(child, (40, 120))
    try:
        with start_piped_program(*arguments, folder=folder, terminal=child, **extra_env):
            yield Terminal(own)
    finally:
        asyncio.get_running_loop().remove_reader(own)
        os.close(own)
        os.close(child)
