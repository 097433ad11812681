"""Saving the earlier and later values of the rows that a command writes, and putting the earlier ones back.

`RowRecorder` sees every statement of its session, those of a flush too, and reads the rows that it is about to change.
`storage.engine.saved_changes` keeps the result for **Undo**. Each table's `OnUndo` says whether it is saved.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache
from typing import Any, Final, NamedTuple

import sqlalchemy as sa
from sqlalchemy.dialects import sqlite

from storage.db import row_changes
from storage.db.base import OnUndo, get_model_for_table, metadata
from storage.db.session import Session

Values = dict[str, str | int | None]
"""Values by column name, as SQLite stores them, whichever database is in use."""
_Row = Mapping[str, Any]
_Key = tuple[Any, ...]

_KEPT_COLUMNS: Final = frozenset(("audit_seq", "audit_hash", "last_entry_at"))
"""The head of a group's log."""
_REVISION_COLUMNS: Final = frozenset(("calendar_sequence", "event_revision"))
"""Calendars ignore a change with a lower number (RFC 5545, 3.8.7.4), so Undo increases these."""
_UNCOMPARED_COLUMNS: Final = _REVISION_COLUMNS | {"changed_at"}
"""They only say that something has changed, which the other columns and the log show more exactly."""
_TURN_ROLE_COLUMNS: Final = frozenset(("temporary_role", "temporary_role_until"))
_UNOPENED_POLL_STATES: Final = frozenset(("scheduled", "cancelled"))
_SQLITE: Final = sqlite.dialect()


class SavedRow(NamedTuple):
    """One row's change. An update has only the columns that changed."""

    table_name: str
    key: Values
    before: Values | None
    """None if the row was added."""
    after: Values | None
    """None if the row was deleted."""


class RowConflictError(Exception):
    """A saved row has changed again, or a newer row depends on it."""


class RowRecorder:
    """The changes that a session makes within `record_rows`."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._before: dict[sa.Table, dict[_Key, _Row | None]] = {}
        self.is_paused = False
        self.fault = ""
        """Why the changes cannot be restored, or "". It is known for certain once `list_rows` has run."""
        self.entries: list[tuple[int, int]] = []
        """The group id and number of each new audit entry."""

    def read_rows_before(self, _connection: object, statement: Any, many: Sequence[_Row], one: _Row, _: object) -> None:
        """Read the rows that a statement may overwrite. This is SQLAlchemy's event `before_execute`."""
        if (table := self._find_recorded_table(statement)) is None:
            if statement.is_insert and statement.table.name == "audit_entry" and not self.is_paused:
                self.entries += ((row["group_id"], row["seq"]) for row in many or [one])
            return
        before = self._before.setdefault(table, {})
        names = _list_key_names(table)
        if statement.is_insert:
            rows = self._list_inserted(statement, many or [one])
            keys = [tuple(row[name] for name in names) for row in rows if row.keys() >= set(names)]
            # SQLAlchemy has no public way to tell whether an insert has ON CONFLICT.
            existing = read_rows(self._session, table, keys) if statement._post_values_clause is not None else {}
            for key in keys:
                before.setdefault(key, existing.get(key))
            return
        if statement.is_update and not _list_assigned_names(statement).isdisjoint(names):
            self.fault = f"a key of {table.name} is changed"
        query = sa.select(table).where(sa.true() if statement.whereclause is None else statement.whereclause)
        for params in many or [one]:
            for row in self._session.connection().execute(query, params).mappings().all():
                before.setdefault(tuple(row[name] for name in names), dict(row))

    def note_generated_ids(
        self, _connection: object, statement: Any, many: Sequence[_Row], one: _Row, _: object, result: Any
    ) -> None:
        """Note the rows to which the database has given an id. This is SQLAlchemy's event `after_execute`."""
        table = self._find_recorded_table(statement) if statement.is_insert else None
        if table is None or _list_key_names(table) != ["id"] or "id" in (many or [one])[0]:
            return
        ids = result.context.inserted_primary_key_rows if not statement._returning else ()
        if not ids or any(None in key for key in ids):
            self.fault = f"the ids of new rows in {table.name} are unknown"
            return
        for key in ids:
            self._before[table].setdefault(tuple(key), None)

    def _find_recorded_table(self, statement: Any) -> sa.Table | None:
        if not statement.is_dml or self.is_paused or self.fault:
            return None
        table = metadata.tables[statement.table.name]
        if table.info["undo"] is OnUndo.KEEP:
            return None
        if statement.is_update and (assigned := _list_assigned_names(statement)) and assigned <= _KEPT_COLUMNS:
            return None
        if table.info["undo"] is OnUndo.FORBID:
            self.fault = f"{table.name} is written"
            return None
        return table

    def _list_inserted(self, statement: Any, params: Sequence[_Row]) -> Sequence[_Row]:
        if statement.select is not None:
            selected = self._session.connection().execute(statement.select, params[0])
            return [dict(zip(statement._select_names, row, strict=False)) for row in selected]
        given = {getattr(name, "key", name): value.value for name, value in (statement._values or {}).items()}
        return [given | dict(row) for row in params]

    def list_rows(self) -> list[SavedRow]:
        """Compare the rows with their earlier values, and list those that differ, in the order of their writing."""
        saved = []
        for table, before in self._before.items():
            after = read_rows(self._session, table, before)
            for key, old in before.items():
                if row := _compare(table, key, old, after.get(key)):
                    saved.append(row)
                    if not _is_restorable(row, old, after.get(key)):
                        self.fault = f"an audited row of {table.name} is changed"
        return saved


@contextmanager
def record_rows(session: Session) -> Iterator[RowRecorder]:
    """Record what a block writes. A session has one recorder at a time."""
    session.flush()
    recorder = session.batch_state[record_rows] = RowRecorder(session)
    listeners: dict[str, Callable[..., None]] = {
        "before_execute": recorder.read_rows_before,
        "after_execute": recorder.note_generated_ids,
    }
    for event, listener in listeners.items():
        sa.event.listen(session.connection(), event, listener)
    try:
        yield recorder
        session.flush()
    finally:
        del session.batch_state[record_rows]
        for event, listener in listeners.items():
            sa.event.remove(session._connection, event, listener)


def is_recording_rows(session: Session) -> bool:
    """Return whether the caller is within `record_rows`."""
    return record_rows in session.batch_state


@contextmanager
def keep_after_undo(session: Session) -> Iterator[None]:
    """Leave a block's rows and audit entries out of the recording, so that they outlast an Undo."""
    recorder: RowRecorder | None = session.batch_state.get(record_rows)
    if recorder is None or recorder.is_paused:
        yield
        return
    session.flush()
    recorder.is_paused = True
    try:
        yield
        session.flush()
    finally:
        recorder.is_paused = False


def _list_key_names(table: sa.Table) -> list[str]:
    # A job that is cancelled and scheduled again is the same job, although its id is new.
    return ["kind", "subject", "due_at"] if table.name == "job" else table.primary_key.columns.keys()


def _list_assigned_names(statement: sa.Update) -> set[str]:
    # SQLAlchemy has no public way to list the columns that an update sets.
    return {column if isinstance(column, str) else column.key for column in statement._values or ()}


def read_rows(session: Session, table: sa.Table, keys: Collection[_Key]) -> dict[_Key, _Row]:
    """Return the rows with some keys, by key. It does not flush, so it can run during a flush."""
    if not keys:
        return {}
    names = _list_key_names(table)
    params = {name: list({key[index] for key in keys}) for index, name in enumerate(names)}
    rows = session.connection().execute(_select_by_keys(table), params).mappings()
    return {tuple(row[name] for name in names): dict(row) for row in rows}


@cache
def _select_by_keys(table: sa.Table) -> sa.Select[Any]:
    # For an IN of tuples, SQLite would read the whole table.
    conditions = (table.c[name].in_(sa.bindparam(name, expanding=True)) for name in _list_key_names(table))
    return sa.select(table).where(*conditions)


def _compare(table: sa.Table, key: _Key, old: _Row | None, new: _Row | None) -> SavedRow | None:
    names = [name for name in table.c.keys() if name not in _KEPT_COLUMNS]  # noqa: SIM118 - it is no dictionary
    if table.name == "job":
        names = [] if old and new else [name for name in names if name != "id"]
    if old and new:
        names = [name for name in names if old[name] != new[name]]
    if not names or not (old or new):
        return None
    before, after = (_encode(table, {name: row[name] for name in names}) if row else None for row in (old, new))
    return SavedRow(table.name, _encode(table, dict(zip(_list_key_names(table), key, strict=True))), before, after)


def _is_restorable(row: SavedRow, old: _Row | None, new: _Row | None) -> bool:
    """Return False for an audited row, unless only a turn's role has changed, or it is a poll that never opened."""
    audited = row_changes.AUDITED_TABLES.get(row.table_name)
    if audited is None or (old and new and {*audited.list_affected_names(row.after or ())} <= _TURN_ROLE_COLUMNS):
        return True
    return row.table_name == "poll" and all(poll["state"] in _UNOPENED_POLL_STATES for poll in (old, new) if poll)


def _encode(table: sa.Table, row: _Row) -> Values:
    converters = {name: table.c[name].type.dialect_impl(_SQLITE).bind_processor(_SQLITE) for name in row}
    return {name: convert(row[name]) if convert else row[name] for name, convert in converters.items()}


def _decode(table: sa.Table, values: Values) -> dict[str, Any]:
    converters = {name: table.c[name].type.dialect_impl(_SQLITE).result_processor(_SQLITE, None) for name in values}
    return {name: convert(values[name]) if convert else values[name] for name, convert in converters.items()}


# Restoring


def restore_rows(session: Session, rows: Sequence[SavedRow]) -> None:
    """Put the earlier values back, and detach the session's loaded rows, which go on showing the later ones.

    Raises:
        RowConflictError: A row has changed again or is referred to. The transaction must be rolled back.
    """
    session.flush()
    session.expunge_all()
    tables = [table for table in metadata.sorted_tables if any(row.table_name == table.name for row in rows)]
    ordered = [(table, row) for table in tables for row in _select_unchanged(session, table, rows)]
    try:
        # Parents come back before their children, and go after them.
        for table, row in ordered:
            if row.before is not None and row.after is None:
                _insert(session, table, _decode(table, row.before))
        for table, row in ordered:
            if row.before is not None and row.after is not None:
                revisions = {name: table.c[name] + 1 for name in _REVISION_COLUMNS if name in row.before}
                values = _decode(table, row.before) | revisions
                row_changes.update_rows(session, get_model_for_table(table), *_match_key(table, row), **values)
        for table, row in reversed(ordered):
            if row.before is None:
                row_changes.delete_rows(session, get_model_for_table(table), *_match_key(table, row))
    except sa.exc.IntegrityError:
        raise RowConflictError from None


def _select_unchanged(session: Session, table: sa.Table, rows: Iterable[SavedRow]) -> Iterator[SavedRow]:
    """Yield a table's rows that are as the command left them, or raise `RowConflictError` for one that is not."""
    saved = {tuple(_decode(table, row.key).values()): row for row in rows if row.table_name == table.name}
    stored = read_rows(session, table, saved)
    for key, row in saved.items():
        current = stored.get(key)
        if current is None or row.after is None:
            is_unchanged = current is None and row.after is None
        else:
            expected = _decode(table, row.after)
            is_unchanged = all(current[name] == expected[name] for name in expected.keys() - _UNCOMPARED_COLUMNS)
        if is_unchanged:
            yield row
        elif table.info["undo"] is not OnUndo.RESTORE_IF_UNCHANGED:
            raise RowConflictError


def _match_key(table: sa.Table, row: SavedRow) -> list[sa.ColumnElement[bool]]:
    return [table.c[name] == value for name, value in _decode(table, row.key).items()]


def _insert(session: Session, table: sa.Table, values: _Row) -> None:
    if table.name in row_changes.AUDITED_TABLES:
        row_changes.insert_rows(session, sa.insert(table), [values])
    else:
        session.send(sa.insert(table), values)
