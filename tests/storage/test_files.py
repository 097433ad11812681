"""Database files: permissions, removal of deleted secrets, and backups while the bot is running."""

from __future__ import annotations

import asyncio
import re
import sqlite3
import time
from contextlib import closing
from pathlib import Path

import psycopg
import pytest

from bot.models.interactions import CapabilityRegistry
from storage.db.backup import copy
from storage.db.database import Database
from storage.db.errors import StorageError, StorageErrorKind
from storage.db.store import Connection, Store
from storage.polls import polls, secret_ballots, secret_keys
from storage.session import UnitOfWork
from tests.support.harness import START, World
from tests.support.scenarios.poll_group import CIVIL, seated
from tests.support.stores import count, make_group

pytestmark = pytest.mark.threads


def contents(url: str) -> bytes:
    """Return the bytes of all database files, including PostgreSQL's write-ahead log and our key file."""
    database = Database(url)
    if database.sqlite:
        files = [*database.beside("").parent.glob("convenor.db*")]
    else:
        with psycopg.connect(url.replace("+psycopg", ""), autocommit=True) as connection:
            connection.execute("CHECKPOINT")
            (folder,) = connection.execute("SHOW data_directory").fetchone() or ("",)
            (number,) = connection.execute(
                "SELECT oid FROM pg_database WHERE datname = current_database()"
            ).fetchone() or ("",)
        files = [*Path(folder, "base", str(number)).iterdir(), *Path(folder, "pg_wal").glob("0*")]
        files.append(database.beside(secret_keys.KEYS))
    return b"".join(file.read_bytes() for file in files)


async def test_after_the_close_nobody_can_be_linked_to_a_secret_vote(world: World) -> None:
    """The attacker has every file and knows the membership ids of the twelve voters.

    The files are read as soon as the reply arrives, which is equivalent to a crash at that time.
    """
    voters = await seated(world, **dict.fromkeys((f"p{number}" for number in range(12)), CIVIL))
    assert (await voters[0].says('/poll open "Where?" options:"Nairobi | Geneva" secret:yes')).ok
    for number, voter in enumerate(voters):
        assert (await voter.says(f"/poll vote P-1 {'Nairobi' if number % 3 else 'Geneva'}")).ok

    def read_secrets(tx: UnitOfWork) -> tuple[bytes, list[bytes]]:
        poll = polls.find_by_number(tx, 1, 1, None)
        assert poll is not None
        secret = secret_ballots.secret_of(tx, poll.id)
        assert secret is not None
        return secret.encode(), [
            secret_ballots.tag(secret, membership_id).encode() for membership_id in range(1, 13)
        ]

    key, tags = await world.reads(read_secrets)
    before = contents(world.url)
    assert key in before
    assert all(tag in before for tag in tags)
    assert (await voters[0].says("/poll close P-1")).ok
    after = contents(world.url)
    assert key not in after
    assert not [tag for tag in tags if re.search(tag + rb".{0,9}#[12]", after, re.DOTALL)], (
        "nor read without it"
    )


async def test_a_backup_has_neither_the_key_nor_the_votes_of_a_secret_poll(tmp_path: Path) -> None:
    world = World(f"sqlite:///{tmp_path / 'convenor.db'}")
    await world.stage.open()
    ana, _ = await seated(world, ana=CIVIL, ben=CIVIL)
    for line in ('/poll open "Green tea?" secret:yes', "/poll vote P-1 yes"):
        assert (await ana.says(line)).ok
    key = await world.reads(lambda tx: secret_ballots.secret_of(tx, 1))
    assert key is not None
    copy(Database(world.url), tmp_path / "backup.db", world.now)
    await world.stage.close()
    for secret in (key, secret_ballots.tag(key, 1)):
        assert secret.encode() in contents(world.url)
        assert secret.encode() not in (tmp_path / "backup.db").read_bytes()


def rights(folder: Path, files: str) -> dict[str, str]:
    return {file.name: oct(file.stat().st_mode & 0o777) for file in folder.glob(files)}


async def test_only_the_owner_can_read_the_files(tmp_path: Path) -> None:
    database = Database(f"sqlite:///{tmp_path}/convenor.db")
    (tmp_path / "convenor.db").touch(0o644)
    database.take()
    database.prepare()
    store = Store(database)
    try:
        await make_group(store)
        assert rights(tmp_path, "*") == {
            f"convenor.db{end}": "0o600" for end in ("", "-wal", "-shm", ".lock")
        }
    finally:
        store.close()
        database.release()


def test_a_second_bot_is_kept_off_also_behind_a_link(tmp_path: Path) -> None:
    one = Database(f"sqlite:///{tmp_path}/convenor.db")
    one.take()
    (tmp_path / "link.db").symlink_to(tmp_path / "convenor.db")
    with pytest.raises(StorageError) as raised:
        Database(f"sqlite:///{tmp_path}/link.db").take()
    assert raised.value.kind is StorageErrorKind.IN_USE
    one.release()


async def test_a_copy_is_whole_and_private_while_the_bot_writes(tmp_path: Path) -> None:
    database = Database(f"sqlite:///{tmp_path}/convenor.db")
    database.prepare()
    store = Store(database)
    try:
        group = await make_group(store)
        writing = [asyncio.ensure_future(store.write(lambda tx: count(tx, group))) for _ in range(50)]
        backup = tmp_path / "copy.db"
        assert await asyncio.to_thread(copy, database, backup, START) == 1
        await asyncio.gather(*writing)
        assert rights(tmp_path, "copy*") == {"copy.db": "0o600"}
        assert Database(f"sqlite:///{backup}").version() == database.version()
    finally:
        store.close()


async def test_when_another_program_holds_the_file_all_are_told_at_once(tmp_path: Path) -> None:
    database = Database(f"sqlite:///{tmp_path}/convenor.db")
    database.patience = 0.5
    database.prepare()
    store = Store(database)
    try:
        group = await make_group(store)
        with closing(sqlite3.connect(tmp_path / "convenor.db", isolation_level=None)) as other:
            other.execute("BEGIN IMMEDIATE")
            started = time.monotonic()
            writes = [store.write(lambda tx: count(tx, group), long=number % 2 == 0) for number in range(40)]
            results = await asyncio.gather(*writes, return_exceptions=True)
            elapsed = time.monotonic() - started
        assert {type(result) for result in results} == {StorageError}
        assert elapsed < 10 * database.patience, "each waited for itself"
        assert await store.write(lambda tx: count(tx, group)) == 1
    finally:
        store.close()


async def test_a_fault_of_the_disk_is_told_though_sqlite_has_ended_the_transaction(tmp_path: Path) -> None:
    database = Database(f"sqlite:///{tmp_path}/convenor.db")
    database.prepare()
    store = Store(database)

    def fail(tx: UnitOfWork) -> None:
        tx.connection().exec_driver_sql("ROLLBACK")  # SQLite does this by itself.
        raise sqlite3.OperationalError("disk I/O error")

    try:
        for run in (store.read, store.write):
            with pytest.raises(StorageError, match="The disk refuses"):
                await run(fail)
    finally:
        store.close()


def test_deleted_secrets_leave_the_files_though_the_connection_was_closed(tmp_path: Path) -> None:
    database = Database(f"sqlite:///{tmp_path}/convenor.db")
    database.prepare()
    connection = Connection(database, CapabilityRegistry(), writes=True)
    assert connection.pause == 0.0, "we may have been killed before"
    connection.clean()
    connection.close()
    assert connection.pause is None
