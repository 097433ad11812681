"""Inbox items: what is pending for a person."""

from __future__ import annotations

from dataclasses import field, replace
from datetime import datetime

from bot.blocks import Button, ListItem
from bot.frozen import frozen
from bot.i18n import LazyText, source_of, verbatim
from bot.models.calendar_event import CalendarEvent
from bot.rendering.phrases import join_lines, split_lines


@frozen
class InboxItem:
    """Something that waits for a person: for the inbox, the daily message, digests and suggestions."""

    text: LazyText
    buttons: tuple[Button, ...] = ()
    due: datetime | None = None
    """When it closes or is due. Needs are sorted by it, and those without it are last."""
    names: bool = False
    """The channel names the person for it where no private message reaches them: for actions, turns and objections,
    never for a missing vote."""
    trouble: bool = False
    """Something is broken. It comes before all else."""
    push: LazyText | None = None
    """The line for phones, and the subject of an e-mail, where it is the only need: what to do by when. None:
    `text`."""
    at_once: bool = True
    """Announce it privately when it is new, and again when its text changes."""
    has_reminder: bool = False
    """Remind the person before `due`. The feature must list it, and wake the planner, `REMINDER_WINDOW` ahead."""
    has_card: bool = False
    """A channel's card announces it. Members by email see no cards, so they are always told when it is new."""
    expires: datetime | None = None
    """When it disappears by itself. It is announced before then, and is never overdue."""
    revision: str = ""
    """What counts as a change instead of the text, where the text also changes for other reasons."""
    as_reminder: InboxItem | None = None
    """What its reminder shows, if that differs."""
    key: str = ""
    """The key of the record that it is about, if its first button is about another one."""
    date: CalendarEvent | None = None
    """What it invites to."""
    is_minor: bool = False
    """Its announcement gets no email of its own, but may join another."""
    page: str | ListItem | Button | None = field(kw_only=True)
    """Where its first line leads on the web: the short id of its thing, or else the button that shows it. An entry
    brings words of its own, and perhaps buttons. None: the reader can look at it nowhere."""

    def on_page(self, now: datetime, address: str = "") -> ListItem:
        """In a list on the web. Each button says what it is about. `address`: of its group, if the list has several."""
        title, *rest = split_lines(self.text)
        entry = ListItem("", title, join_lines(*rest or (verbatim(""),)), now)
        match self.page:
            case ListItem():
                entry = self.page
            case str():
                entry = replace(entry, id=self.page)
            case _:
                entry = replace(entry, shown_by=self.page)
        buttons = (replace(each, about=each.about or entry.title) for each in entry.buttons or self.buttons)
        return replace(entry, buttons=tuple(buttons), address=address)

    @property
    def short_id(self) -> str:
        """The id of its entity, such as P-3, or "" if there is none."""
        return (
            self.page.id
            if isinstance(self.page, ListItem)
            else self.page
            if isinstance(self.page, str)
            else ""
        )

    @property
    def urgency(self) -> tuple[bool, bool, float]:
        """A key to sort needs by: what should be done first is the smallest."""
        return not self.trouble, self.due is None, self.due.timestamp() if self.due else 0.0

    @property
    def thing(self) -> str:
        """Identifies what it is about: the key of a record, or else the path and the group of its first button."""
        if self.key:
            return self.key
        values = [(name, value) for button in self.buttons for name, value in button.values]
        keys = [value for name, value in values if name != "group"]
        if keys:
            return keys[0]
        return f"{self.buttons[0].path} {self.group}" if self.buttons else source_of(self.text)

    @property
    def group(self) -> int | None:
        """The id of the group that it concerns."""
        ids = [value for button in self.buttons for name, value in button.values if name == "group"]
        return int(ids[0]) if ids else None
