"""The mark by which an **Undo** that runs an opposite command names the act that it reverses.

A view gives the button its `UndoGuard`. The engine adds the act's place in the audit log, and has the guard checked
before it runs the opposite command.
"""

import re
from collections.abc import Callable, Mapping
from dataclasses import replace
from enum import StrEnum
from typing import Final, NamedTuple, Self

from bot.blocks import Block, Button, ButtonRow
from bot.framework.commands import Command
from bot.framework.signature import OPEN_FORM_FLAG, UNDO_FLAG

MAX_SEQ: Final = 999_999_999


class UndoGuard(StrEnum):
    """What nobody else may have acted on since. The values are short, because a payload is."""

    ITEM = "i"
    """The entity that the opposite command names, and its children, such as the comments on a poll."""
    SETTING = "s"
    """A setting of the group, and whatever it has made possible."""
    GROUP = "g"
    """The whole group."""


class UndoMark(NamedTuple):
    """The value of `UNDO_FLAG` on such a button, such as "i412"."""

    guard: UndoGuard
    seq: int
    """The number of the group's last audit entry after the act."""

    @classmethod
    def parse(cls, text: str) -> Self | None:
        """Return the mark, or None if the text is none."""
        match = re.fullmatch(f"([{''.join(UndoGuard)}])([0-9]{{1,9}})", text)
        return cls(UndoGuard(match[1]), int(match[2])) if match else None


def is_undo_button(button: Button) -> bool:
    """Return whether a button is an **Undo** of any kind."""
    return any(name == UNDO_FLAG for name, _ in button.values)


def mark_button(button: Button, seq: int) -> Button:
    """Complete the mark of a button from `undo_buttons_for`, with the number of the act's last audit entry."""
    *values, (flag, guard) = button.values
    return replace(button, values=(*values, (flag, f"{guard}{seq}")))


def mark_buttons(blocks: tuple[Block, ...], get_last_seq: Callable[[Button], int]) -> tuple[Block, ...]:
    """Complete the marks of a reply's buttons. `get_last_seq` reads the log of a button's group."""

    def is_unmarked(button: Button) -> bool:
        return any(name == UNDO_FLAG and value in UndoGuard for name, value in button.values[-1:])

    def mark_row(row: ButtonRow) -> ButtonRow:
        buttons = [mark_button(each, get_last_seq(each)) if is_unmarked(each) else each for each in row.buttons]
        return ButtonRow(buttons, is_beside_text=row.is_beside_text)

    rows = [block for block in blocks if isinstance(block, ButtonRow) and any(map(is_unmarked, block.buttons))]
    return tuple(mark_row(each) if isinstance(each, ButtonRow) else each for each in blocks) if rows else blocks


def make_ordinary_button(command: type[Command], arguments: Mapping[str, str]) -> Button:
    """Make the button that a refused **Undo** offers instead. It opens the form if that asks for a reason."""
    form = ((OPEN_FORM_FLAG, "yes"),) if "reason" in command.form.fields else ()
    return Button(command.title or command.description, command.path, (*arguments.items(), *form))
