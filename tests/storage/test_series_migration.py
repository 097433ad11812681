"""A series that was handed from meeting to meeting goes on from its template.

In the saved group, M-1 is in progress, and M-4 follows it on 8 December. An Undo has left M-5 cancelled on the 15th.
The board's M-2 was really cancelled, and M-6 follows it on 11 December.
"""

from datetime import datetime

import pytest
import sqlalchemy as sa

from storage.db.database import Database
from storage.optional.meetings import meetings
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.web.site import open_site

NOW = datetime.fromisoformat("2026-12-01T10:05Z")
CASES = {
    "moved past the next": (
        "UPDATE meeting SET starts_at = '2026-12-19 10:00:00.000000' WHERE id = 6",
        "",
        "M-4 8, M-5 15, M-7 18, M-6 19, M-3 20",
    ),
    "cancelled during a call": (
        "UPDATE meeting SET state = 'cancelled' WHERE id = 4",
        "/meeting cancel M-3 confirmed:yes",
        "M-6 11",
    ),
    "ended by a holiday": (
        "UPDATE meeting SET state = 'cancelled', resumes_after = planned_at WHERE id = 6",
        "/meeting cancel M-3 confirmed:yes",
        "M-4 8, M-6 11, M-5 15",
    ),
    "cancelled before a holiday": (
        "UPDATE meeting SET state = 'cancelled', resumes_after = '2026-12-11 23:59:59.999999' WHERE id = 6",
        "/meeting cancel M-3 confirmed:yes",
        "M-4 8, M-5 15, M-7 18",
    ),
}


@pytest.mark.ci
@pytest.mark.postgres
@pytest.mark.parametrize("case", CASES)
async def test_series_goes_on_or_stays_ended(empty_database_url: str, case: str) -> None:
    statement, line, planned = CASES[case]
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.5.0/meetings")
    with database.engine.begin() as connection:
        connection.execute(sa.text(statement))

    migrate_database(database, NOW)

    async with open_site(empty_database_url, start=NOW) as site:
        await site.world.advance(minutes=1)
        if line:  # Any change of a meeting brings all series up to date.
            await site.world.get_actor("ana").send(line)
        rows = await site.world.read_db(lambda tx: meetings.list_upcoming(tx, 1, 10))
        assert ", ".join(f"{row.short_id} {row.starts_at.day}" for row in rows if not row.began_at) == planned
