"""Opens a database: its address, its version, its connections."""

from __future__ import annotations

import os
import re
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO, Any

import sqlalchemy as sa
from sqlalchemy.engine import make_url
from sqlalchemy.exc import ArgumentError, NoSuchModuleError

from storage.db.errors import StorageError, StorageErrorKind, hide_values, trouble_of

MIGRATIONS = Path(__file__).parents[1] / "migrations" / "versions"
_VERSION = re.compile(r"[0-9]{4}")
_VERSION_TABLE = """CREATE TABLE alembic_version (
    version_num VARCHAR(32) NOT NULL, CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num)
)"""
"""As Alembic makes it."""
OLDEST_SQLITE = (3, 35, 0)
"""The first version with RETURNING."""
_STATEMENTS = 1000
"""Kept compiled on each connection: more than we have. The drivers would keep about a hundred."""
_SCHEMA_LOCK = 0x436F6E76
"""The number of our lock on PostgreSQL."""


def head_version() -> str:
    """The newest version: the number of the last migration."""
    return max(path.name.partition("_")[0] for path in MIGRATIONS.glob("[0-9]*.py"))


class Database:
    """One database by its URL: `sqlite:///convenor.db` or `postgresql+psycopg://…`.

    Raises StorageError when the URL is none of these.
    """

    patience = 5.0
    """Seconds that SQLite waits while another program has locked the file."""
    folder = Path()
    """Where our files beside a PostgreSQL database are: the folder in which we run."""

    def __init__(self, url: str) -> None:
        try:
            self.url = make_url(url)
            if self.url.get_backend_name() == "sqlite":
                self.url = self.url.set(drivername="sqlite")
            elif self.url.get_backend_name() == "postgresql":
                self.url = self.url.set(drivername="postgresql+psycopg")
            else:
                raise ArgumentError(url)
            self.engine = _create_engine(self.url)
        except (ArgumentError, NoSuchModuleError) as fault:
            raise StorageError(
                StorageErrorKind.UNREACHABLE,
                "The database URL cannot be read. Write sqlite:///FILE or postgresql+psycopg://USER@HOST/NAME.",
            ) from fault
        self.dialect = self.engine.dialect
        self.sqlite = self.dialect.name == "sqlite"
        if self.sqlite and sqlite3.sqlite_version_info < OLDEST_SQLITE:
            raise StorageError(
                StorageErrorKind.UNREACHABLE,
                f"SQLite {sqlite3.sqlite_version} is too old. Use a Python that brings 3.35 or newer.",
            )
        self._lock: IO[str] | None = None
        self._engines: dict[bool, sa.Engine] = {}

    @property
    def path(self) -> Path | None:
        """The file of an SQLite database."""
        return Path(self.url.database) if self.sqlite and self.url.database else None

    def beside(self, end: str) -> Path:
        """A file of ours that belongs to the database."""
        if self.path is not None:
            return self.path.with_name(self.path.name + end)
        return self.folder / f"{self.url.database}.db{end}"

    def connect(self, *, writes: bool) -> Any:
        """A connection of the driver, without automatic transactions. If it does not write, each transaction
        sees one state. Raises StorageError."""
        with as_trouble():
            if not self.sqlite:
                arguments, named = self.dialect.create_connect_args(self.url)
                connection: Any = self.dialect.connect(*arguments, **named)
                connection.prepare_threshold, connection.prepared_max = 0, _STATEMENTS  # From the first use.
                if not writes:
                    self.dialect.set_isolation_level(connection, "REPEATABLE READ")
                    connection.read_only = True
                return connection
            path = self.path
            assert path is not None
            connection = sqlite3.connect(
                path,
                isolation_level=None,
                check_same_thread=False,
                timeout=self.patience,
                cached_statements=_STATEMENTS,
            )
            for pragma in (
                "journal_mode=WAL",
                "synchronous=FULL",
                "foreign_keys=ON",
                "secure_delete=ON",
            ):
                connection.execute(f"PRAGMA {pragma}")
            if not writes:
                connection.execute("PRAGMA query_only=ON")
            return connection

    def session_engine(self, *, writes: bool) -> sa.Engine:
        """Return the engine of the store's writer, or of its readers. Each thread keeps one connection."""
        if writes not in self._engines:
            self._engines[writes] = _create_engine(
                self.url,
                creator=lambda: self.connect(writes=writes),
                query_cache_size=_STATEMENTS,
                execution_options={"preserve_rowcount": True},
            )
        return self._engines[writes]

    def take(self) -> None:
        """Locks an SQLite file against a second bot, until `release`. Raises StorageError."""
        if self.path is None:
            return
        self._lock = _locked(self.path.resolve())
        _keep_private(self.path)

    def release(self) -> None:
        if self._lock is not None:
            self._lock.close()
            self._lock = None

    def version(self) -> str | None:
        """The version of the schema; None for an empty database. Raises StorageError."""
        with as_trouble(), self.engine.connect() as connection:
            tables = set(sa.inspect(connection).get_table_names())
            if "alembic_version" in tables:
                version = connection.execute(sa.text("SELECT version_num FROM alembic_version")).scalar()
                # Other programs use this table, too, with other version numbers.
                if _VERSION.fullmatch(str(version)):
                    return str(version)
        if tables:
            raise StorageError(
                StorageErrorKind.FOREIGN,
                "This database belongs to another program. Give Convenor a database of its own.",
            )
        return None

    def prepare(self) -> None:
        """Makes the tables in an empty database. Raises StorageError, also for another version."""
        version, ours = self.version(), head_version()
        if version is None:
            self._create(ours)
        elif version > ours:
            raise newer(version)
        elif version < ours:
            raise StorageError(
                StorageErrorKind.OLDER,
                f"This database is of an older version ({version}, ours is {ours})."
                " Bring it to ours with: convenor migrate",
            )

    def add_outside_tables(self) -> None:
        """Makes the tables that features of other packages declare, if they are missing. Our migrations know
        nothing of them. Raises StorageError."""
        from storage.db.registry import metadata

        with self.schema_change() as connection:
            metadata.create_all(
                connection, [each for each in metadata.sorted_tables if not each.info["is_ours"]]
            )

    @contextmanager
    def schema_change(self) -> Iterator[sa.Connection]:
        """A transaction for changes of the schema, one instance at a time. On SQLite foreign keys are off:
        else a table that is rebuilt would delete rows that refer to it. Raises StorageError."""
        engine = _create_engine(self.url)
        if self.sqlite:
            sa.event.listen(engine, "connect", _by_hand)
            sa.event.listen(engine, "begin", lambda connection: connection.exec_driver_sql("BEGIN IMMEDIATE"))
        with as_trouble(), engine.begin() as connection:
            if not self.sqlite:
                connection.execute(sa.text("SELECT pg_advisory_xact_lock(:lock)"), {"lock": _SCHEMA_LOCK})
            yield connection

    def _create(self, version: str) -> None:
        from storage.db.registry import metadata, share_conditions

        if not self.sqlite:
            share_conditions()
        with self.schema_change() as connection:
            if sa.inspect(connection).has_table("alembic_version"):
                return  # Another instance was first.
            metadata.create_all(connection, checkfirst=False)
            connection.execute(sa.text(_VERSION_TABLE))
            connection.execute(sa.text("INSERT INTO alembic_version VALUES (:version)"), {"version": version})


def _create_engine(url: sa.URL, **options: Any) -> sa.Engine:
    """Create an engine without a pool, whose errors contain no votes, names or other values that a log would keep."""
    engine = sa.create_engine(url, poolclass=sa.NullPool, hide_parameters=True, **options)
    sa.event.listen(engine, "handle_error", hide_values)
    return engine


def newer(version: str) -> StorageError:
    return StorageError(
        StorageErrorKind.NEWER,
        f"This database was made by a newer Convenor (its version is {version}, ours is {head_version()})."
        " Update Convenor, or use a copy of the database from before.",
    )


def _by_hand(connection: sqlite3.Connection, _record: object) -> None:
    """Python would commit at each change of the schema."""
    connection.isolation_level = None
    connection.execute("PRAGMA foreign_keys=OFF")


@contextmanager
def as_trouble() -> Iterator[None]:
    """Turns errors of the driver into StorageTrouble, if an operator can mend them."""
    try:
        yield
    except Exception as fault:
        if trouble := trouble_of(fault):
            raise trouble from fault
        raise


PRIVATE = 0o600
"""Only the owner may read what people voted and wrote."""


def _keep_private(path: Path) -> None:
    """SQLite gives its other files the same permissions."""
    path.touch(PRIVATE)
    for file in (path, *(path.with_name(path.name + end) for end in ("-wal", "-shm", ".lock"))):
        if file.exists() and file.stat().st_mode & 0o077:
            file.chmod(PRIVATE)


def _locked(path: Path) -> IO[str]:
    """Locks a file beside the database. If we die, the system frees it."""
    import fcntl

    try:
        handle = Path(f"{path}.lock").open("a+", encoding="ascii")  # noqa: SIM115 - it stays open
    except FileNotFoundError as fault:
        raise StorageError(
            StorageErrorKind.UNREACHABLE,
            f"The folder {path.parent} for the database does not exist. Make it, or set CONVENOR_DATABASE_URL.",
        ) from fault
    except OSError as fault:
        raise StorageError(
            StorageErrorKind.READ_ONLY,
            "The database's folder cannot be written to. Give this user write permission on it.",
        ) from fault
    try:
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as fault:
        handle.close()
        raise StorageError(
            StorageErrorKind.IN_USE,
            "Another Convenor is running on this database. Stop it first, or use another database.",
        ) from fault
    handle.truncate(0)
    handle.write(str(os.getpid()))
    handle.flush()
    return handle
