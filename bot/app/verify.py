"""`convenor verify`: checks a record that somebody downloaded, and compares it with what they kept. It needs no
database, and asks no server."""

from __future__ import annotations

from argparse import ArgumentParser
from typing import TYPE_CHECKING, Final

from bot.frozen import frozen

if TYPE_CHECKING:
    from datetime import datetime

    from bot.models.audit_export import PublishedRecord

ABOUT: Final = "check a record.json from a group's page: has anybody changed it?"
EXAMPLES: Final = """
A file alone cannot show whether it was changed. Compare it with what you kept:

  convenor verify record.json --seen 380-ee51…   a fingerprint, or the link from a digest
  convenor verify record.json older.json         a record that you downloaded before
"""


class Unfit(Exception):
    """The fingerprint is not whole. `str()` says what to do."""


@frozen
class Verdict:
    """What to say, and whether all is as it was."""

    text: str
    unchanged: bool


def add_arguments(parser: ArgumentParser) -> None:
    parser.description = f"{parser.description}\n{EXAMPLES.rstrip()}"
    parser.add_argument("file", metavar="FILE", help="the record, as it was downloaded")
    parser.add_argument("older", metavar="OLDER", nargs="?", help="an older file of the same record")
    parser.add_argument("--seen", metavar="FINGERPRINT", help="one that you kept, with all its 64 signs")


def verify(text: str, older: str | None, seen: str | None, now: datetime) -> Verdict:
    """Raises `published.NoRecord` for a file that is none, and Unfit."""
    from bot.models import audit_export

    kept = audit_export.read_fingerprint(seen) if seen is not None else None
    if seen is not None and kept is None:
        raise Unfit("--seen needs all 64 signs of a fingerprint, or its link: fewer could be forged.")
    try:
        record = audit_export.read(text)
        same = [audit_export.find_seen(record, kept)] if kept is not None else []
        same += [audit_export.compare(record, audit_export.read(older))] if older is not None else []
    except audit_export.Changed as changed:
        return Verdict(f"Changed: {changed}.", False)
    return Verdict(_unchanged(record, max(same), now) if same else _alone(record), True)


def _unchanged(record: PublishedRecord, count: int, now: datetime) -> str:
    from bot.i18n import catalog

    last = record.last_moment(count)
    since = f" since {catalog.short_day(last, 'en', year=last.year != now.year)}" if last else ""
    return f"Unchanged{since}: {'entry 1' if count == 1 else f'entries 1 to {count:,}'}."


def _alone(record: PublishedRecord) -> str:
    count = len(record.hashes)
    return (
        f"{'1 entry fits' if count == 1 else f'{count:,} entries fit'} together."
        f" {len(record.moments):,} can be read.\n"
        "Whether they were changed, only a fingerprint tells that you kept.\n"
        f"The newest one, to keep: {record.newest}"
    )
