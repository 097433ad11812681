"""Action items from 0.1.0 get the time zone of their due day and the first item of their series."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from storage.db.database import Database
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import load_dump, read_rows


@pytest.mark.postgres
def test_series_and_due_days_are_filled_in(empty_database_url: str) -> None:
    database = Database(empty_database_url)
    now = load_dump(database, "0.1.0")
    with database.begin_schema_change() as connection:
        connection.execute(sa.text("UPDATE action_item SET previous_id = id - 1 WHERE id > 1"))
        connection.execute(sa.text("""UPDATE "group" SET timezone = 'Africa/Accra' WHERE id = 1"""))

    migrate_database(database, now)

    items = read_rows(database)["action_item"]
    assert {item["id"]: item["first_id"] for item in items} == {1: None, 2: 1, 3: 1}
    assert {item["due_timezone"] for item in items} == {"Africa/Accra"}
