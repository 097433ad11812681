"""A terminal that answers prompts from a script and records its output."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from adapters.console.terminal import LineStyle

CTRL_C, CTRL_D = "\x03", "\x04"


@dataclass(slots=True)
class Paper:
    """A terminal made of paper: answers to forms are laid out beforehand, what is said stays."""

    answers: list[str] = field(default_factory=list)
    width: int = 78
    said: list[str] = field(default_factory=list)
    before: list[str] = field(default_factory=list)
    """All that was ever said."""
    asked: list[str] = field(default_factory=list)

    def write(self, text: str, style: LineStyle = LineStyle.PLAIN) -> None:
        self.said.append(text)
        self.before.append(text)

    async def read(self, prompt: str) -> str:
        raise EOFError

    async def ask(self, prompt: str, value: str, choices: Sequence[str], *, long: bool) -> str:
        self.asked.append(f"{prompt.strip()} {value}".strip())
        answer = self.answers.pop(0)
        if answer == CTRL_C:
            raise KeyboardInterrupt
        return answer or value
