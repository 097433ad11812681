"""Read-only checks of a database, for `convenor check`."""

from __future__ import annotations

import shutil
import sqlite3
from collections.abc import Iterator, Sequence
from contextlib import closing
from datetime import datetime, timedelta
from itertools import groupby
from typing import Any

import sqlalchemy as sa

from bot.addresses import ChannelRef
from bot.models import audit_chain
from bot.models.members import GroupStatus
from bot.ports import CheckResult
from storage.audit import ENTRY
from storage.db import restore_check
from storage.db.base import metadata
from storage.db.database import Database, as_trouble, head_version
from storage.db.errors import StorageError, StorageErrorKind
from storage.db.restore_check import last_moment
from storage.engine import vault
from storage.engine.outages import OUTAGE
from storage.engine.outbox import OUTBOX, OutboxState
from storage.groups.tables import CHANNEL, GROUP, IS_COORDINATOR, MEMBERSHIP

ROOM = 100 * 2**20
SLACK = timedelta(minutes=2)
READ_AT_ONCE = 1000
_MEETS = GROUP.c.stage != GroupStatus.CLOSED.value


def findings(database: Database, now: datetime) -> Iterator[CheckResult]:
    """Yield the result of each check. It stops early if the database cannot be read."""
    path = database.path
    if path is not None:
        if not path.parent.is_dir():
            yield CheckResult(
                "database",
                f"the folder {path.parent} does not exist",
                "Make it, or set CONVENOR_DATABASE_URL.",
            )
            return
        yield _room(database)
        if not path.exists():
            yield CheckResult("database", f"{path} will be made at the first start")
            return
    try:
        version, head = database.version(), head_version()
        if version is None:
            yield CheckResult("database", "empty; its tables will be made at the first start")
            return
        yield _version(version, head)
        if database.sqlite:
            yield from _file(database)
        if version == head:
            if (since := restore_check.lost_since(database)) is not None:
                yield CheckResult(
                    "copy", f"this is a copy of {restore_check.named(since)}", "Run: convenor restore"
                )
            yield from _contents(database, now)
    except StorageError as error:
        yield CheckResult("database", "cannot be used", str(error))


def homes(database: Database, platform: str) -> list[ChannelRef]:
    """List the channels of all open groups on a platform. The list is empty if the database cannot be read."""
    query = sa.select(CHANNEL.c.channel).join(GROUP, GROUP.c.id == CHANNEL.c.group_id)
    query = query.where(CHANNEL.c.channel.like(f"{platform}:%"), _MEETS).order_by(CHANNEL.c.channel)
    return [ChannelRef.parse(address) for (address,) in _read(database, query)]


def coordinators(database: Database) -> list[tuple[str, int]]:
    """List each open group's name and number of coordinators. The list is empty if the database cannot be read."""
    coordinator_count = (
        sa.select(sa.func.count())
        .select_from(MEMBERSHIP)
        .where(MEMBERSHIP.c.group_id == GROUP.c.id, IS_COORDINATOR)
    )
    query = sa.select(GROUP.c.name, coordinator_count.scalar_subquery()).where(_MEETS).order_by(GROUP.c.name)
    return [(name, count) for name, count in _read(database, query)]


def secret_key(database: Database, secret: str | None) -> Iterator[CheckResult]:
    """Yield whether CONVENOR_SECRET_KEY decrypts all values in the vault, or nothing if there are none."""
    encrypted = sa.select(vault.VAULT.c.value).where(~vault.VAULT.c.space.startswith(vault.PLAIN))
    values = [value for (value,) in _read(database, encrypted)]
    if unreadable := vault.count_unreadable(values, secret):
        yield CheckResult(
            "secret key",
            f"{unreadable:,} of {len(values):,} stored addresses and tokens cannot be read with it",
            "Put the earlier CONVENOR_SECRET_KEY back, from your copy of the file .env.",
        )
    elif values:
        yield CheckResult("secret key", "it opens all stored addresses and tokens")


def _read(database: Database, query: sa.Executable) -> Sequence[Sequence[Any]]:
    if database.path is not None and not database.path.exists():
        return []
    try:
        if database.version() != head_version():
            return []
        with as_trouble(), database.engine.connect() as connection:
            return connection.execute(query).all()
    except StorageError:
        return []


def _room(database: Database) -> CheckResult:
    assert database.path is not None
    free = shutil.disk_usage(database.path.parent).free
    space = f"{free // 2**20:,} MiB are free"
    return CheckResult(
        "disk", space, "" if free >= ROOM else "Free some space: 100 MiB are the least to run with."
    )


def _version(version: str, head: str) -> CheckResult:
    difference = f"its version is {version}, ours is {head}"
    if version < head:
        return CheckResult("version", difference, "Run: convenor migrate")
    if version > head:
        return CheckResult(
            "version", difference, "Update Convenor, or use a copy of the database from before."
        )
    return CheckResult("version", f"{version}, which is ours")


def _file(database: Database) -> Iterator[CheckResult]:
    try:
        database.take()
    except StorageError as error:
        if error.kind is not StorageErrorKind.IN_USE:
            raise
        yield CheckResult("lock", "a Convenor is running on this database")
    else:
        database.release()
        yield CheckResult("lock", "no Convenor is running on this database")
    with closing(database.connect(writes=True)) as connection, as_trouble():
        mode = connection.execute("PRAGMA journal_mode").fetchone()[0]
        yield CheckResult(
            "journal",
            f"write-ahead log ({mode})" if mode == "wal" else f"no write-ahead log is possible here ({mode})",
            "" if mode == "wal" else "Keep the database on a disk of this machine, not on a network share.",
        )
        yield _quick(connection)


def _quick(connection: sqlite3.Connection) -> CheckResult:
    problems = [row[0] for row in connection.execute("PRAGMA quick_check(3)") if row[0] != "ok"]
    dangling = connection.execute("PRAGMA foreign_key_check").fetchall()
    if problems or dangling:
        problem = f"{problems[0]}" if problems else f"{len(dangling)} rows refer to nothing"
        return CheckResult(
            "contents", problem, "Stop Convenor, keep a copy of the file, and restore the last backup."
        )
    return CheckResult("contents", "every page and every reference is whole")


def _contents(database: Database, now: datetime) -> Iterator[CheckResult]:
    """Check the tables, the time of the last audit entry, the outbox and each group's audit log."""
    if missing := _lacking(database):
        yield CheckResult(
            "tables",
            f"this version misses {', '.join(missing[:3])}",
            "Use the Convenor that made this database, or restore a copy.",
        )
        return
    last = last_moment(database)
    if last is not None and last > now + SLACK:
        yield CheckResult(
            "clock",
            f"the last entry was written at {last:%Y-%m-%d %H:%M} UTC, which is still to come",
            "Set this machine's clock. If time was tried out here with /time, start with another database.",
        )
    with as_trouble(), database.engine.connect() as connection:
        yield from _messages(connection)
        yield from _records(connection)


def _messages(connection: sa.Connection) -> Iterator[CheckResult]:
    """Report outages, and the numbers of queued messages and dead letters."""
    for address_prefix, since, reason in connection.execute(
        sa.select(OUTAGE.c.place, OUTAGE.c.since, OUTAGE.c.why)
    ):
        yield CheckResult(
            address_prefix.rstrip(":/"),
            f"takes no messages since {since:%Y-%m-%d %H:%M} UTC: {reason}",
            "They wait, and are posted when it answers. See below whether it accepts our token.",
        )
    states = sa.select(OUTBOX.c.state, sa.func.count()).group_by(OUTBOX.c.state)
    counts: dict[str, int] = {row.state: row[1] for row in connection.execute(states)}
    queued, dead_letters = (
        counts.get(OutboxState.PENDING, 0) + counts.get(OutboxState.SENDING, 0),
        counts.get(OutboxState.PARKED, 0),
    )
    remedy = (
        "The coordinators of these groups see why in /inbox, and can post them again." if dead_letters else ""
    )
    yield CheckResult("messages", f"{queued} wait, {dead_letters} could not be posted", remedy)


def _lacking(database: Database) -> list[str]:
    """List the missing tables, and the missing columns as "table.column"."""
    import storage.db.registry  # noqa: F401 - registers the tables of all features

    with as_trouble(), database.engine.connect() as connection:
        inspector = sa.inspect(connection)
        existing = {
            name: {column["name"] for column in inspector.get_columns(name)}
            for name in inspector.get_table_names()
        }
    missing = (
        f"{name}.{column.name}" if name in existing else name
        for name, table in metadata.tables.items()
        for column in table.columns
        if column.name not in existing.get(name, ())
    )
    return list(dict.fromkeys(missing))


def _records(connection: sa.Connection) -> Iterator[CheckResult]:
    """Verify each group's audit log. All entries are read in one query, because there may be thousands of groups."""
    entries = connection.execution_options(yield_per=READ_AT_ONCE).execute(
        sa.select(GROUP.c.id, GROUP.c.name, GROUP.c.seq, GROUP.c.hash, ENTRY.c.body, ENTRY.c.hash)
        .outerjoin(ENTRY, ENTRY.c.group_id == GROUP.c.id)
        .order_by(GROUP.c.id, ENTRY.c.seq)
    )
    valid_groups = entry_count = 0
    for (_, name, seq, head), rows in groupby(entries, key=lambda row: tuple(row[:4])):
        result = audit_chain.verify((body, digest) for *_, body, digest in rows if body is not None)
        if isinstance(result, audit_chain.ValidChain) and (result.count, result.head) == (
            seq,
            head or audit_chain.GENESIS_HASH,
        ):
            valid_groups, entry_count = valid_groups + 1, entry_count + seq
            continue
        broken = result.seq if isinstance(result, audit_chain.BrokenChain) else min(result.count, seq) + 1
        yield CheckResult(
            f"record of “{name}”",
            f"entry {broken} is missing or was changed",
            "Keep a copy of the database, compare it with the last backup, and tell the group.",
        )
    groups = f"{valid_groups:,} {'group' if valid_groups == 1 else 'groups'}"
    yield CheckResult("records", f"{entry_count:,} entries of {groups}, complete and unchanged")
