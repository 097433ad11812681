"""Asks the database for the plan of each statement that a test runs: none may read more as the installation grows."""

from __future__ import annotations

import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from types import FrameType
from typing import Any, Final

import sqlalchemy as sa

from storage.db.registry import metadata

ADVICE: Final = "give these an index, or a condition that names the group or the person"
GROWING: Final = metadata.tables.keys() - {"outage", "erased_secret", "link_code", "link_try"}
"""All tables but those that are soon empty again."""
WHOLE: Final = {
    "groups.groups.are_there_any": "whether there is any group: one row is read",
    "integrations.recipients.pause_all": "a backup is restored",
    "engine.job_queue._renew_polls_without_key": "as `secret_ballots.lost`",
    "groups.groups.ids": "a backup is restored",
    "groups.groups.names": "an export from a terminal that names no group",
    "groups.groups.on_web": "the first page of the web: public groups only, and so many at most",
    "engine.outbox.release_all_leases": "once, at the start",
    "account.delivery_log.drop_unqueued": "a backup is restored",
    "account.delivery_log.list_log": "an operator asks for the delivery log",
    "engine.outbox.doubt_unposted": "a backup is restored",
    "polls.secret_ballots.lost": "once, at the start, and after an outage of PostgreSQL",
    "engine.vault.forget": "an account is erased",
}
"""These may read a table to its end."""
RARE: Final = (
    "account.contributions",
    "account.erased_accounts",
    "account.erasure",
    "account.merging",
    "account.personal_data",
    "account.retention",
    "db.database",
    "db.health",
    "db.migrate",
    "db.restore_check",
    "engine.address_changes",
    "migrations",
)
"""So may these modules: people are erased, merged and exported, addresses change, an operator looks."""
_SEEN: set[str] = set()


def is_daily(name: str) -> bool:
    return name not in WHOLE and not any(name.startswith(f"{module}.") for module in RARE)


def scanned_by_sqlite(cursor: Any, sql: str, values: Any) -> set[str]:
    """Return the growing tables that the statement reads whole."""
    if re.match(r"INSERT [^\n]* VALUES ", sql):  # Its plan has checks of foreign keys that never run.
        return set()
    plan = cursor.execute(f"EXPLAIN QUERY PLAN {sql}", values).fetchall()
    called = {alias: table for table, alias in re.findall(r'(\w+)"? AS "?(\w+)', sql)}
    scanned = [step.split()[1] for *_, step in plan if step.startswith("SCAN")]
    return {called.get(name, name) for name in scanned} & GROWING


def _asker() -> str:
    """Return the function of the storage that runs the statement; nothing for a test's own."""
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        module = frame.f_globals["__name__"]
        if module.startswith("storage.") and not module.startswith("storage.db.session"):
            name = frame.f_code.co_qualname.partition(".<")[0]
            return "" if module == "storage.db.store" else f"{module.removeprefix('storage.')}.{name}"
        frame = frame.f_back
    return ""


@contextmanager
def watched() -> Iterator[None]:
    """Explain each new statement on SQLite meanwhile. Raises AssertionError at the end."""
    whole: dict[str, set[str]] = {}

    def explain(connection: sa.Connection, cursor: Any, sql: str, values: Any, _: object, many: bool) -> None:
        if sql in _SEEN or connection.dialect.name != "sqlite":
            return
        _SEEN.add(sql)
        is_query = sql.startswith(("SELECT", "INSERT", "UPDATE", "DELETE"))
        if is_query and (name := _asker()) and is_daily(name):
            whole[name] = whole.get(name, set()) | scanned_by_sqlite(
                cursor, sql, values[0] if many else values
            )

    sa.event.listen(sa.Engine, "before_cursor_execute", explain)
    try:
        yield
    finally:
        sa.event.remove(sa.Engine, "before_cursor_execute", explain)
    found = {name: tables for name, tables in whole.items() if tables}
    assert not found, f"{ADVICE}: {found}"
