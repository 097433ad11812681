"""A terminal that answers prompts from a script and records its output."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from adapters.console.terminal import LineStyle

CTRL_C, CTRL_D = "\x03", "\x04"


@dataclass(slots=True)
class FakeTerminal:
    """A terminal that takes form answers from `answers` and records its output and prompts."""

    answers: list[str] = field(default_factory=list)
    width: int = 78
    output: list[str] = field(default_factory=list)
    full_output: list[str] = field(default_factory=list)
    """All output, including what a test has cleared from `output`."""
    prompts: list[str] = field(default_factory=list)

    def write(self, text: str, style: LineStyle = LineStyle.PLAIN) -> None:
        """Record a line of output."""
        self.output.append(text)
        self.full_output.append(text)

    async def read_line(self, prompt: str) -> str:
        """Signal the end of input."""
        raise EOFError

    async def prompt_field(self, prompt: str, default: str, choices: Sequence[str], *, multiline: bool) -> str:
        """Record the prompt and return the next scripted answer, or the default if that is empty."""
        self.prompts.append(f"{prompt.strip()} {default}".strip())
        answer = self.answers.pop(0)
        if answer == CTRL_C:
            raise KeyboardInterrupt
        return answer or default
