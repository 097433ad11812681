"""A nomination that awaits its answer at the upgrade moves from its candidate's row into a table of its own."""

import pytest
import sqlalchemy as sa

from storage.db.database import Database
from storage.services.migrate import migrate_database
from tests.storage.migration_fixtures import DATA_DIR, load_saved_database
from tests.support.harness import START

ADD_CANDIDATE = (
    "INSERT INTO candidate (election_id, participant_number, group_id, entered_at, status, statement, organization,"
    " term_number, has_term_ended, is_term_at_stake, nomination_seq)"
    " VALUES (1, {}, 1, '2026-12-01', '{}', '', '', 1, FALSE, FALSE, 2)"
)
OLD_ROWS = (
    """INSERT INTO election (id, group_id, role, seat_count, term_ends_at, timezone)
        VALUES (1, 1, 'facilitator', 1, '2030-01-01', 'UTC')""",
    "UPDATE poll SET purpose = 'nominations', ended_at = NULL WHERE id = 1",
    "INSERT INTO poll_motion (poll_id, election_id, requires_half_turnout) VALUES (1, 1, FALSE)",
    "UPDATE audit_entry SET actor_number = 1 WHERE seq = 2",
    "INSERT INTO personal_value (group_id, seq, field, salt, value) VALUES (1, 2, 'reason', '', 'She listens.')",
    ADD_CANDIDATE.format(2, "not_standing"),
    ADD_CANDIDATE.format(3, "declined"),
    ADD_CANDIDATE.format(4, "standing"),
)


@pytest.mark.ci
@pytest.mark.postgres
def test_only_a_pending_nomination_is_moved(empty_database_url: str) -> None:
    database = Database(empty_database_url)
    load_saved_database(database, DATA_DIR / "0.7.1")
    with database.engine.begin() as connection:
        for statement in OLD_ROWS:
            connection.execute(sa.text(statement))

    migrate_database(database, START)

    with database.engine.connect() as connection:
        moved = sa.text("SELECT nominee_number, encrypted_nominator, encrypted_reason, status FROM nomination")
        assert connection.execute(moved).all() == [(2, "1", "She listens.", "pending")]
