"""What a feature is given to read a line once more, and what it gives back (`bot.second_reading`)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import field

from bot.blocks import Block
from bot.boundary import Answer, Form
from bot.commands import Command
from bot.frozen import frozen
from bot.refusals import Why
from bot.text import Words


@frozen
class FirstReading:
    """What became of a line. `words`: all behind its first word, the `name`. `path` is empty if it named no command."""

    name: str
    words: str
    answer: Answer
    path: str = ""
    given: Mapping[str, str] = field(default_factory=dict)
    is_slip: bool = False
    """It nearly named a command."""

    @property
    def leads_on(self) -> bool:
        """Whether the answer has an idea of its own."""
        if isinstance(self.answer, Form) or self.answer.why is Why.INCOMPLETE:
            return True
        return self.is_slip or [bool(each.answers) for each in self.answer.faults] == [True]


@frozen
class Wish:
    """A command with its values as one would type them. `says` them in words; without that its `label` says all."""

    command: type[Command]
    given: Mapping[str, str]
    label: Words | None = None
    says: Words | None = None


@frozen
class Wishes:
    """`before` and `after`: what stands around the offers. Without offers it is the answer to a question."""

    offers: Sequence[Wish] = ()
    before: Sequence[Block] = ()
    after: Sequence[Block] = ()
    why: Why | None = Why.INCOMPLETE
