"""The values that describe a new group's checklist."""

from __future__ import annotations

from bot.blocks import Button
from bot.frozen import frozen
from bot.i18n import LazyText, Text


@frozen
class ChecklistItem:
    """One task, with the button that begins it."""

    title: LazyText
    description: LazyText
    button: Button
    is_done: bool


@frozen
class Checklist:
    """The tasks of a new group. The first unfinished one has the primary button."""

    introduction: LazyText
    items: tuple[ChecklistItem, ...]

    @property
    def progress_label(self) -> Text:
        """The number of finished tasks: "1 of 4 done"."""
        return Text("{done} of {total} done", done=sum(item.is_done for item in self.items), total=len(self.items))
