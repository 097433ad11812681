"""The jobs of data retention, and the pagination of a data export within the limits of every platform."""

from collections.abc import Sequence
from typing import Final

from bot.i18n import Text
from storage.engine.scheduled_jobs import JobType

# The kinds of jobs. They are stored in the database, so changing one needs a migration.
ERASURE_WARNING_DELIVERED_JOB: Final = JobType[str](
    "retention warned", None, format_subject=str, subject_table="person"
)
ERASE_IDLE_PERSON_JOB: Final = JobType[str]("retention erase", None, format_subject=str, subject_table="person")

MAX_EXPORT_PAGE_ROWS = 12
MAX_EXPORT_PAGE_LENGTH = 2400
"""Characters per page, unless a single row is longer."""
MAX_EXPORT_CHUNK_LENGTH = 1800
"""Characters per paragraph. A longer row continues in the next chunk."""

ExportRow = tuple[Text, str]
"""A title that says what a row is, and the row as JSON."""


def paginate_export_rows(rows: Sequence[ExportRow]) -> list[list[ExportRow]]:
    """Divide rows into pages in their order, splitting rows that are too long for one paragraph."""
    pages: list[list[ExportRow]] = [[]]
    room = MAX_EXPORT_PAGE_LENGTH
    for title, row in rows:
        for chunk in _split_row(row):
            if pages[-1] and (len(pages[-1]) == MAX_EXPORT_PAGE_ROWS or len(chunk) > room):
                pages.append([])
                room = MAX_EXPORT_PAGE_LENGTH
            pages[-1].append((title, chunk))
            room -= len(chunk)
    return pages


def _split_row(row: str) -> list[str]:
    """Split a row into chunks that each fit into one paragraph."""
    return [row[start : start + MAX_EXPORT_CHUNK_LENGTH] for start in range(0, len(row), MAX_EXPORT_CHUNK_LENGTH)] or [
        row
    ]
