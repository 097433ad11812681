"""The console without a terminal: lines in, lines out."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Callable, Sequence
from contextlib import suppress

from adapters.console.terminal import LineStyle
from bot.rendering.text_width import WIDTH


class Pipe:
    """Reads lines from the file with this number, and gives answers to `out`. `prompts`: somebody types in a
    simple terminal."""

    width = WIDTH

    def __init__(self, source: int, out: Callable[[str], None], *, prompts: bool = False) -> None:
        self._out = out
        self._prompts = prompts
        self._lines: asyncio.Queue[str | None] = asyncio.Queue()
        self._left = ""
        """A command that came when a form asked for a value."""
        # Reading can hang for ever. Nobody waits for this thread.
        loop = asyncio.get_running_loop()
        threading.Thread(target=self._listen, args=(source, loop), name="stdin", daemon=True).start()

    def write(self, text: str, style: LineStyle = LineStyle.PLAIN) -> None:
        self._out(f"{text}\n")

    async def read(self, prompt: str) -> str:
        if self._left:
            line, self._left = self._left, ""
            return line
        if self._prompts:
            self._out(prompt)
        typed = await self._lines.get()
        if typed is None:
            self._lines.put_nowait(None)
            raise EOFError
        return typed

    async def ask(self, prompt: str, value: str, choices: Sequence[str], *, long: bool) -> str:
        """A command is not taken as a value: it ends the form."""
        if value:
            self.write(f"  [{value}]")
        first = await self.read(prompt)
        if first.startswith("/"):
            self._left = first
            raise KeyboardInterrupt
        if not first:
            return value
        lines = [first]
        while long and lines[-1] != ".":
            lines.append(await self.read(prompt))
        return "\n".join(lines[:-1] if long else lines)

    def _listen(self, source: int, loop: asyncio.AbstractEventLoop) -> None:
        with suppress(RuntimeError):  # The loop is closed.
            # If a thread hangs in sys.stdin, the interpreter cannot end.
            with suppress(OSError), open(source, encoding="utf-8", errors="replace", closefd=False) as lines:
                for line in lines:
                    loop.call_soon_threadsafe(self._lines.put_nowait, line.rstrip("\n"))
            loop.call_soon_threadsafe(self._lines.put_nowait, None)
