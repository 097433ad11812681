"""Something with a date, as calendars know it. Feeds, e-mails and the events of a server are made of it."""

from __future__ import annotations

from datetime import datetime

from bot.frozen import frozen
from bot.i18n import LazyText


@frozen(kw_only=True)
class CalendarEvent:
    """Something with a date. `uid` never changes and is unique in the world (a record's key will do);
    `sequence` grows whenever anything about it changed; `ends` is None for a moment such as a deadline."""

    uid: str
    sequence: int
    title: LazyText
    starts: datetime
    changed: datetime
    began: datetime
    """When the thing itself began: the public reads only what did since its group is public."""
    ends: datetime | None = None
    about: LazyText | None = None
    cancelled: bool = False
    people: tuple[str, ...] = ()
    """The names of the people concerned. Empty: everybody."""
    place: str = ""
    """Where people meet: a room, or the link to a call. Only members read it."""
    busy: bool = False
    """Whether people have no time for anything else."""
