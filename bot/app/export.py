"""`convenor export`: writes the calendar of a group to a file. It reads beside a Convenor that runs on the
same database."""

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
"""The most groups that an error names."""


class NoGroup(Exception):
    """There is no such group, or several. `str()` names the groups."""


@frozen
class Exported:
    """A file to write."""

    group: str
    count: int
    content: bytes


def add_arguments(parser: ArgumentParser) -> None:
    parser.add_argument("group", metavar="GROUP", help="its name, or its key where several have one name")
    parser.add_argument("--out", required=True, metavar="FILE.ics", help="the file to write")


def export(url: str, name: str) -> Exported:
    """The calendar of the group. Raises NoGroup, StorageError."""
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

    called = groups.called(tx, name)
    # A closed group counts only if no other has the name.
    matches = [each for each in called if each.stage != "closed"] or called
    if len(matches) > 1:
        keys = ", ".join(each.key for each in matches)
        raise NoGroup(f"Several groups are called “{name}”. Give the key of the one you mean: {keys}.")
    if not matches:
        names = ", ".join(groups.names(tx, _NAMED)) or "none"
        raise NoGroup(f"There is no group “{name}” in this database. It has: {names}.")
    group = matches[0]
    calendars = hooks.calendar_events.select(hook for feature in all_features() for hook in feature.hooks)
    return group, [event for calendar in calendars for event in calendar(tx, group.id, _ALWAYS)]
