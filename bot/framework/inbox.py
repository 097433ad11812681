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
    """A pending item for one person, shown in the inbox, the daily message, digests and suggestions."""

    text: LazyText
    buttons: tuple[Button, ...] = ()
    due: datetime | None = None
    """When it closes or is due. Items are sorted by this, and those without it come last."""
    names: bool = False
    """Whether the channel names the person if private messages do not reach them.

    Use it for action items, turns and objections, but never for a missing vote.
    """
    trouble: bool = False
    """Whether it reports that something is broken. Such items come first."""
    push: LazyText | None = None
    """The push notification and email subject if it is the only item: what to do by when. Defaults to `text`."""
    at_once: bool = True
    """Announce it privately when it is new, and again when its text changes."""
    has_reminder: bool = False
    """Remind the person before `due_at`. The feature must list it, and wake the planner, `REMINDER_WINDOW` ahead."""
    has_card: bool = False
    """A channel's card announces it. Members by email see no cards, so they are always told when it is new."""
    expires: datetime | None = None
    """When it disappears by itself. It is announced before then, and is never overdue."""
    revision: str = ""
    """What counts as a change instead of the text, where the text also changes for other reasons."""
    as_reminder: InboxItem | None = None
    """What its reminder shows, if that differs."""
    key: str = ""
    """The key of the entity that it is about, if its first button is about another one."""
    date: CalendarEvent | None = None
    """The event that it invites the person to."""
    is_minor: bool = False
    """Its announcement gets no email of its own, but may join another."""
    page: str | ListItem | Button | None = field(kw_only=True)
    """The target of its first line on the web, or None if the person cannot view it anywhere.

    This is the entity's short id, the button that shows it, or a `ListItem` with its own text and perhaps buttons.
    """

    def on_page(self, now: datetime, address: str = "") -> ListItem:
        """Convert the item for a list on a web page. Each button gets the title as its subject.

        Args:
            now: The current time.
            group_address: The web address of the item's group, if the list spans several groups.
        """
        title, *rest = split_lines(self.text)
        item = ListItem("", title, join_lines(*rest or (verbatim(""),)), now)
        match self.page:
            case ListItem():
                item = self.page
            case str():
                item = replace(item, id=self.page)
            case _:
                item = replace(item, shown_by=self.page)
        buttons = (
            replace(button, about=button.about or item.title) for button in item.buttons or self.buttons
        )
        return replace(item, buttons=tuple(buttons), address=address)

    @property
    def short_id(self) -> str:
        """The id of its entity, such as P-3, or "" if there is none."""
        if isinstance(self.page, ListItem):
            return self.page.id
        return self.page if isinstance(self.page, str) else ""

    @property
    def urgency(self) -> tuple[bool, bool, float]:
        """The key that sorts problems first, then items by due time, then items without one."""
        return not self.trouble, self.due is None, self.due.timestamp() if self.due else 0.0

    @property
    def thing(self) -> str:
        """What the item is about: an entity's key, its first button's path and group, or else its text."""
        if self.key:
            return self.key
        values = [(name, value) for button in self.buttons for name, value in button.values]
        keys = [value for name, value in values if name != "group"]
        if keys:
            return keys[0]
        return f"{self.buttons[0].path} {self.group}" if self.buttons else source_of(self.text)

    @property
    def group(self) -> int | None:
        """The id of the group that its buttons concern, or None if they name none."""
        ids = [value for button in self.buttons for name, value in button.values if name == "group"]
        return int(ids[0]) if ids else None
