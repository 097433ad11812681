"""The limits that keep a frozen instance from holding its locks on PostgreSQL, and others from waiting for ever.

They are set for each transaction. A setting of the session would reach the other clients of a pooler, including
copies and migrations, which may take any time.
"""

from datetime import timedelta

import sqlalchemy as sa

MAX_LOCK_WAIT = timedelta(seconds=10)
"""How long a command waits for another transaction, before its sender is asked to try again."""
MAX_IDLE_TIME = timedelta(seconds=45)
"""How long a transaction may wait for its instance's next statement, before PostgreSQL ends it."""

_SELECT_VERSION = "SELECT version_num FROM alembic_version"
_SELECT_VERSION_AND_SET_TIMEOUTS = sa.text(
    f"SELECT ({_SELECT_VERSION}),"
    " set_config('lock_timeout', :lock, true), set_config('idle_in_transaction_session_timeout', :idle, true)"
)
_STALLED_TRANSACTIONS = (
    sa.select(sa.column("pid", sa.Integer))
    .select_from(sa.table("pg_stat_activity"))
    .where(
        sa.text("datname = current_database() AND usename = current_user AND backend_xid IS NOT NULL"),
        sa.text("wait_event_type = 'Client' AND state_change < clock_timestamp() - :age"),
    )
)
"""The writing transactions that have been waiting for their client for longer than `age`."""


def prepare_transaction(connection: sa.Connection, lock_wait: timedelta) -> str:
    """Limit how long the current transaction waits for each lock and for this instance, and return the schema version.

    One statement does both, which saves every transaction a round trip. SQLite needs no limits.
    """
    if connection.dialect.name == "sqlite":
        return str(connection.connection.execute(_SELECT_VERSION).fetchone()[0])
    limits = {"lock": _format_timeout(lock_wait), "idle": _format_timeout(MAX_IDLE_TIME)}
    return str(connection.scalar(_SELECT_VERSION_AND_SET_TIMEOUTS, limits))


def _format_timeout(timeout: timedelta) -> str:
    return f"{max(timeout // timedelta(milliseconds=1), 1)}ms"  # Zero would mean no limit.


def has_stalled_transaction(connection: sa.Connection) -> bool:
    """Return whether a client has left a writing transaction open for so long that commands may be refused."""
    if connection.dialect.name != "postgresql":
        return False
    return connection.scalar(_STALLED_TRANSACTIONS, {"age": MAX_LOCK_WAIT}) is not None


def end_stalled_statements(connection: sa.Connection) -> None:
    """End the transactions of instances that froze while they sent a bulk write or received a result.

    PostgreSQL counts those as active, so its own timeout for idle transactions never starts.
    """
    is_ours = sa.text("state = 'active' AND application_name = current_setting('application_name')")
    query = _STALLED_TRANSACTIONS.where(is_ours).with_only_columns(sa.func.pg_terminate_backend(sa.column("pid")))
    connection.execute(query, {"age": MAX_IDLE_TIME})
