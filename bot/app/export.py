"""`convenor export`: writes a group's calendar to a file. It only reads, so it works beside a running instance."""

from __future__ import annotations

from argparse import ArgumentParser
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Final

from bot.framework import hooks
from bot.frozen import frozen

if TYPE_CHECKING:
    from bot.models.calendar_event import CalendarEvent
    from bot.models.members import Group
    from storage.session import UnitOfWork

ABOUT: Final = "a group's calendar as an .ics file: deadlines, turns and due actions"
SUFFIX: Final = ".ics"
_ALWAYS: Final = datetime(1970, 1, 1, tzinfo=UTC)
_NAMED: Final = 10
"""The number of groups that an error message lists."""


class NoGroup(Exception):
    """The database is missing, or the name matches no group or several. The message lists the candidates."""


@frozen
class Exported:
    """A group's calendar as the content of an iCalendar file."""

    group: str
    count: int
    content: bytes


def add_arguments(parser: ArgumentParser) -> None:
    """Declare the options of the command."""
    parser.add_argument("group", metavar="GROUP", help="its name, or its key where several have one name")
    parser.add_argument("--out", required=True, metavar="FILE.ics", help="the file to write")


def export(url: str, name: str) -> Exported:
    """Render the calendar of the group with the given name or key.

    Raises:
        GroupLookupError: The database is missing, or the name does not identify one group.
        StorageError: The database cannot be read.
    """
    import asyncio

    from bot.app.plugins import load_capabilities
    from bot.rendering.icalendar import render_calendar
    from storage.db.database import Database
    from storage.db.store import Store

    database = Database(url)
    if database.path is not None and not database.path.exists():
        raise NoGroup(f"There is no database at {database.path}. Say with --database where it is.")
    database.prepare()
    store = Store(database, load_capabilities())
    try:
        group, events = asyncio.run(store.read(lambda tx: _look(tx, name)))
    finally:
        store.close()
    return Exported(group.name, len(events), render_calendar(events, group.name, group.reader))


def _look(tx: UnitOfWork, name: str) -> tuple[Group, list[CalendarEvent]]:
    from bot.app.plugins import all_features
    from storage.groups import groups

    candidates = groups.called(tx, name)
    # A closed group counts only if no other has the name.
    matches = [group for group in candidates if group.stage != "closed"] or candidates
    if len(matches) > 1:
        keys = ", ".join(group.key for group in matches)
        raise NoGroup(f"Several groups are called “{name}”. Give the key of the one you mean: {keys}.")
    if not matches:
        names = ", ".join(groups.names(tx, _NAMED)) or "none"
        raise NoGroup(f"There is no group “{name}” in this database. It has: {names}.")
    group = matches[0]
    calendars = hooks.calendar_events.select(hook for feature in all_features() for hook in feature.hooks)
    return group, [event for calendar in calendars for event in calendar(tx, group.id, _ALWAYS)]
