"""Line-based console input and output, for use without an interactive terminal."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Callable, Sequence
from contextlib import suppress

from adapters.console.terminal import LineStyle
from bot.rendering.text_width import WIDTH


class Pipe:
    """A `Terminal` that reads lines from a file descriptor.

    Args:
        input_fd: The file descriptor to read from.
        out: Receives the output.
        show_prompts: Whether to write prompts, for a user at a simple terminal.
    """

    width = WIDTH

    def __init__(self, source: int, out: Callable[[str], None], *, prompts: bool = False) -> None:
        self._out = out
        self._prompts = prompts
        self._lines: asyncio.Queue[str | None] = asyncio.Queue()
        self._left = ""
        """A command that was entered while a form was prompting for a value."""
        # A read can block for ever, so this is a daemon thread that is never joined.
        loop = asyncio.get_running_loop()
        threading.Thread(target=self._listen, args=(source, loop), name="stdin", daemon=True).start()

    def write(self, text: str, style: LineStyle = LineStyle.PLAIN) -> None:
        """Write a line, ignoring the style."""
        self._out(f"{text}\n")

    async def read(self, prompt: str) -> str:
        """Read the next line, or raise EOFError at the end of the input."""
        if self._left:
            line, self._left = self._left, ""
            return line
        if self._prompts:
            self._out(prompt)
        entered = await self._lines.get()
        if entered is None:
            self._lines.put_nowait(None)
            raise EOFError
        return entered

    async def ask(self, prompt: str, value: str, choices: Sequence[str], *, long: bool) -> str:
        """Read a form field's value. A command cancels the form, and is returned by the next read."""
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
        with suppress(RuntimeError):  # The event loop may be closed.
            # Avoid sys.stdin: a thread that is blocked in it stops the interpreter from exiting.
            with suppress(OSError), open(source, encoding="utf-8", errors="replace", closefd=False) as lines:
                for line in lines:
                    loop.call_soon_threadsafe(self._lines.put_nowait, line.rstrip("\n"))
            loop.call_soon_threadsafe(self._lines.put_nowait, None)
