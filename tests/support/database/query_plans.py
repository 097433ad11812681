"""Checks the query plan of each statement that a test runs, so that none scans a growing table."""

import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from types import FrameType
from typing import Any, Final

import sqlalchemy as sa

from storage.db.registry import metadata

FULL_SCAN_ADVICE: Final = "give these an index, or a condition that names the group or the person"
GROWING_TABLES: Final = metadata.tables.keys() - {
    "outage",
    "erasure_secret",
    "link_code",
    "link_attempt",
}
"""All tables except those whose rows are short-lived."""
FULL_SCAN_FUNCTIONS: Final = {
    "groups.groups.has_groups": "whether there is any group: one row is read",
    "integrations.recipients.pause_for_all_groups": "a backup is restored",
    "services.job_queue._restart_polls_without_key": "as `secret_ballots.list_poll_keys_without_secret`",
    "groups.groups.list_group_ids": "a backup is restored",
    "groups.groups.list_group_names": "an export from a terminal that names no group",
    "groups.groups.list_public_groups": "the first page of the web: public groups only, and so many at most",
    "engine.dispatching.release_all_leases": "once, at the start",
    "publication.list_unreviewed_group_ids": "once, at the start",
    "account.delivery_log.drop_orphaned_notifications": "a backup is restored",
    "account.delivery_log.list_log_entries": "an operator asks for the delivery log",
    "engine.dispatching.mark_unposted_cards_uncertain": "a backup is restored",
    "polls.interruptions.resume_after_downtime": "once, when downtime ends",
    "polls.interruptions.postpone_cards": "when a platform answers again after an outage",
    "polls.interruptions.resume_after_outage": "once, when an outage ends",
    "polls.interruptions._list_polls_to_resume": "when downtime or an outage ends",
    "polls.secret_ballots.list_poll_keys_without_secret": "once, at the start, and after an outage of PostgreSQL",
    "polls.secret_ballots.destroy_secrets_of_other_keys": "an operator has lost the secret key",
    "offices.nominations.purge_expired": "hourly, and the table holds only the nominations of open calls",
    "services.verification.verify_all_groups": "an operator verifies every group",
    "services.demo.get_invitee_names": "only the demo runs it, on its own small database",
    "services.demo.get_names_without_account": "once, when the demo's own small database is seeded",
    "engine.vault.delete_in_all_namespaces": "an account is erased",
    "engine.idempotency.discard_undo_states": "a person is erased",
    "engine.vault.delete_undecryptable": "an operator has lost the secret key",
}
"""Functions that may scan a table, each with the reason."""
FULL_SCAN_MODULES: Final = (
    "services.contributions",
    "account.erased_accounts",
    "services.erasure",
    "services.merging",
    "services.personal_data",
    "services.retention",
    "db.database",
    "services.health",
    "services.migrate",
    "services.restore_check",
    "services.address_changes",
    "migrations",
)
"""Modules that may scan tables because they run rarely: erasure, merging, export and maintenance."""
_SEEN: set[str] = set()


def is_routine_query(name: str) -> bool:
    """Return whether the named storage function runs routinely, and so must not scan a table."""
    return name not in FULL_SCAN_FUNCTIONS and not any(name.startswith(f"{module}.") for module in FULL_SCAN_MODULES)


def find_sqlite_scans(cursor: Any, sql: str, values: Any) -> set[str]:
    """Return the growing tables that SQLite scans in full to run the statement."""
    if re.match(r"INSERT [^\n]* VALUES ", sql):  # Its plan has foreign key checks that never run.
        return set()
    plan = cursor.execute(f"EXPLAIN QUERY PLAN {sql}", values).fetchall()
    table_by_alias = {alias: table for table, alias in re.findall(r'(\w+)"? AS "?(\w+)', sql)}
    scanned = [step.split()[1] for *_, step in plan if step.startswith("SCAN")]
    return {table_by_alias.get(name, name) for name in scanned} & GROWING_TABLES


def _find_calling_function() -> str:
    """Return the storage function that runs the statement, or "" if a test runs it directly."""
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        module = frame.f_globals["__name__"]
        if module.startswith("storage.") and module not in ("storage.db.session", "storage.db.row_changes"):
            name = frame.f_code.co_qualname.partition(".<")[0]
            return "" if module == "storage.services.store" else f"{module.removeprefix('storage.')}.{name}"
        frame = frame.f_back
    return ""


@contextmanager
def check_query_plans() -> Iterator[None]:
    """Explain each new SQLite statement that runs inside the block.

    Raises:
        AssertionError: On exit, if a routine query scanned a growing table.
    """
    scans: dict[str, set[str]] = {}

    def explain(cursor: Any, sql: str, values: Any, context: Any) -> None:
        if sql in _SEEN or context.dialect.name != "sqlite":
            return
        _SEEN.add(sql)
        is_query = sql.startswith(("SELECT", "INSERT", "UPDATE", "DELETE"))
        if is_query and (name := _find_calling_function()) and is_routine_query(name):
            scans[name] = scans.get(name, set()) | find_sqlite_scans(cursor, sql, values)

    def explain_first(cursor: Any, sql: str, rows: Any, context: Any) -> None:
        explain(cursor, sql, rows[0], context)

    # These are events of the dialect. Any event of the connection would slow down every statement.
    sa.event.listen(sa.Engine, "do_execute", explain)
    sa.event.listen(sa.Engine, "do_executemany", explain_first)
    try:
        yield
    finally:
        sa.event.remove(sa.Engine, "do_execute", explain)
        sa.event.remove(sa.Engine, "do_executemany", explain_first)
    found = {name: tables for name, tables in scans.items() if tables}
    assert not found, f"{FULL_SCAN_ADVICE}: {found}"
