"""A name that an older release has erased from a recall leaves the agenda item that quotes its question."""

import pytest
import sqlalchemy as sa

from storage.db.database import Database
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.harness import START

QUESTION = "Should participant 4 replace ana as coordinator?"


@pytest.mark.ci
@pytest.mark.postgres
def test_agenda_item_takes_the_question_of_its_recall(empty_database_url: str) -> None:
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.8.0" / "harbour")
    with database.engine.begin() as connection:
        polls = "SELECT id, group_id, number FROM poll JOIN poll_motion ON poll_id = id ORDER BY id"
        poll_id, group_id, number = connection.execute(sa.text(polls)).all()[0]
        connection.execute(
            sa.text("UPDATE poll_motion SET audit_question = 'Should participant 4 replace participant 1?'")
        )
        connection.execute(
            sa.text("UPDATE poll SET question = :text WHERE id = :id"), {"text": QUESTION, "id": poll_id}
        )
        items = sa.text("SELECT id FROM agenda_item WHERE group_id = :id AND text_seq IS NULL ORDER BY id")
        about_recall, other, *_ = connection.scalars(items, {"id": group_id})
        for item_id, short_id in ((about_recall, f"P-{number}"), (other, f"P-{number}0")):
            connection.execute(
                sa.text("UPDATE agenda_item SET title = 'Should dan replace ana?', short_ids = :ids WHERE id = :id"),
                {"ids": f'["{short_id}"]', "id": item_id},
            )

    migrate_database(database, START)

    with database.engine.connect() as connection:
        titles = {row.id: row.title for row in connection.execute(sa.text("SELECT id, title FROM agenda_item"))}
    assert (titles[about_recall], titles[other]) == (QUESTION, "Should dan replace ana?")
