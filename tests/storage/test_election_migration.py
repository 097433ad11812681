"""Elections and terms that 0.8.0 stored keep their timetable, and get the new protections and notices."""

from datetime import UTC, datetime

import pytest
import sqlalchemy as sa

from storage.db.base import get_table
from storage.db.database import Database
from storage.engine.scheduled_jobs import JobEntry
from storage.groups.tables import Membership
from storage.offices.elections import Election
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.harness import START


@pytest.mark.ci
@pytest.mark.postgres
def test_upgrade_keeps_lengths_notes_self_admissions_and_schedules_notices(empty_database_url: str) -> None:
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.8.0" / "forum")
    with database.engine.begin() as connection:
        for statement in (
            "UPDATE membership SET join_method = 'added'",
            "UPDATE membership SET join_method = 'joined', reviewed_at = NULL WHERE id = 2",
            "UPDATE membership SET join_method = 'joined', reviewed_at = joined_at WHERE id = 3",
            "UPDATE membership SET mandate_poll_id = 1, term_ends_at = '2028-12-31 23:59:00.000000' WHERE id = 4",
        ):
            connection.execute(sa.text(statement))

    migrate_database(database, START)

    with database.engine.connect() as connection:
        elections, members, jobs = (
            connection.execute(sa.select(get_table(model))).all() for model in (Election, Membership, JobEntry)
        )
    assert [election.mirrors_nominations for election in elections] == [True]
    assert [member.id for member in members if member.self_admitted_at] == [2]
    notices = [job.due_at for job in jobs if job.kind == "election expired_terms"]
    assert datetime(2028, 11, 19, 23, 59, tzinfo=UTC) in notices
