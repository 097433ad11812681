"""An outcome that an appeal set aside before the upgrade awaits a new determination afterwards."""

from datetime import timedelta

import pytest
import sqlalchemy as sa

from storage.db.base import get_table
from storage.db.database import Database
from storage.polls.pending_outcomes import PendingOutcome
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.harness import START


@pytest.mark.ci
@pytest.mark.postgres
@pytest.mark.parametrize("is_determined", [True, False])
def test_outcome_is_asked_for_if_a_facilitator_determines_it(empty_database_url: str, *, is_determined: bool) -> None:
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.8.0" / "harbour")
    with database.engine.begin() as connection:
        connection.execute(sa.text("UPDATE decision SET state = 'set-aside' WHERE poll_id = 1"))
        if is_determined:
            rules = '{"method":"consent","is_determined_by_facilitator":true}'
            connection.execute(sa.text("UPDATE poll SET rules = :rules WHERE id = 1"), {"rules": rules})

    migrate_database(database, START)

    with database.engine.connect() as connection:
        rows = connection.execute(sa.select(get_table(PendingOutcome))).all()
    expected = [(1, timedelta(days=7))] if is_determined else []
    assert [(row.poll_id, row.due_at - row.pending_since) for row in rows] == expected
