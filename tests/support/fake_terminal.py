"""A terminal that answers prompts from a script and records its output."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from adapters.console.terminal import LineStyle

CTRL_C, CTRL_D = "\x03", "\x04"


@dataclass(slots=True)
class Paper:
    """A terminal that takes form answers from `answers` and records its output and prompts."""

    answers: list[str] = field(default_factory=list)
    width: int = 78
    said: list[str] = field(default_factory=list)
    before: list[str] = field(default_factory=list)
    """All output, including what a test has cleared from `output`."""
    asked: list[str] = field(default_factory=list)

    def write(self, text: str, style: LineStyle = LineStyle.PLAIN) -> None:
        """Record a line of output."""
        self.said.append(text)
        self.before.append(text)

    async def read(self, prompt: str) -> str:
        """Signal the end of input."""
        raise EOFError

    async def ask(self, prompt: str, value: str, choices: Sequence[str], *, long: bool) -> str:
        """Record the prompt and return the next scripted answer, or the default if that is empty."""
        self.asked.append(f"{prompt.strip()} {value}".strip())
        answer = self.answers.pop(0)
        if answer == CTRL_C:
            raise KeyboardInterrupt
        return answer or value
