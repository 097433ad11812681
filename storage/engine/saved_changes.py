"""What **Undo** needs to restore the rows that a command has changed.

Saved rows hold other people's data. They are therefore deleted once Undo has expired, and at any erasure or hiding in
their group. Backups and exports omit them, and on PostgreSQL their table is UNLOGGED.
"""

import logging
from collections.abc import Callable, Collection, Iterable, Sequence
from datetime import datetime
from functools import cache
from typing import Final, NamedTuple

import sqlalchemy as sa
from pydantic import TypeAdapter
from sqlmodel import Field, col, delete, select

from bot.frozen import frozen
from storage import audit
from storage.account.planner_jobs import NOTIFICATION_PLANNING_BATCH_JOB, NOTIFICATION_PLANNING_JOB
from storage.db import saved_rows
from storage.db.base import Model, OnUndo, RetainedText, datetime_column, get_table, list_parent_keys, metadata
from storage.db.database import get_latest_schema_version
from storage.db.saved_rows import SavedRow
from storage.db.session import Session
from storage.engine import outbox

log = logging.getLogger(__name__)

_ENTITY_KIND_BY_TABLE: Final = {
    "action_item": "action",
    "glossary_entry": "glossary word",
    **{name: name for name in ("meeting", "poll", "reminder", "rotation", "turn")},
}
"""The `EntityLookup.kind` of the rows that members refer to."""
_PLANNING_JOB_KINDS: Final = (NOTIFICATION_PLANNING_JOB.kind, NOTIFICATION_PLANNING_BATCH_JOB.kind)
"""Several commands can rely on one such job, so Undo deletes none."""


class StoredChange(Model, table=True):
    """A `SavedChange`. One that concerns several groups has a row for each, and is void once any is deleted."""

    __tablename__ = "saved_change"
    __undo__ = OnUndo.KEEP

    key: RetainedText = Field(primary_key=True)
    group_id: int = Field(foreign_key="group.id", primary_key=True, index=True)
    created_at: datetime = datetime_column(index=True)
    content: RetainedText
    """The change as JSON. It cannot be searched for a person, so an erasure deletes the whole row."""


@sa.event.listens_for(get_table(StoredChange), "after_create")
def _set_unlogged(_table: sa.Table, connection: sa.Connection, **_options: object) -> None:
    if connection.dialect.name == "postgresql":
        connection.execute(sa.text("ALTER TABLE saved_change SET UNLOGGED, ALTER content SET STATISTICS 0"))


class SavedEntity(NamedTuple):
    """An entity whose row, or one of whose parts, a command has changed."""

    kind: str
    key: str
    is_added: bool


@frozen(kw_only=True)
class SavedChange:
    """Everything that one command wrote."""

    schema_version: str
    """Rows of another version may have other columns."""
    made_at: datetime
    rows: list[SavedRow]
    entities: list[SavedEntity]
    entries: list[tuple[int, int]]
    """The group id and number of each of its audit entries."""
    last_seqs: dict[int, int]
    """For each group that it concerns, by id, the number of the last audit entry afterwards."""
    cards: list[tuple[str, str]]
    """The kind and subject of the cards that it refreshed."""

    def list_keys(self, kind: str) -> list[str]:
        """List the keys of its entities of one kind."""
        return [entity.key for entity in self.entities if entity.kind == kind]

    def list_row_keys(self, model: type[Model], column: str) -> list[int]:
        """List the values that its rows of a table have in one column of their key, which must be a number."""
        values = (row.key[column] for row in self.rows if row.table_name == model.__tablename__)
        return sorted({value for value in values if isinstance(value, int)})

    def has_changed(self, model: type[Model], column: str = "", **key: int) -> bool:
        """Return whether it changed a table or, if given, updated one column, in the row with a given key."""
        return any(
            row.table_name == model.__tablename__
            and key.items() <= row.key.items()
            and (not column or (row.before is not None and row.after is not None and column in row.after))
            for row in self.rows
        )


_ADAPTER: Final = TypeAdapter(SavedChange)
_get_schema_version: Final = cache(get_latest_schema_version)


def save_changes[R](
    session: Session,
    key: str,
    group_id: int | None,
    now: datetime,
    write: Callable[[], R],
    is_wanted: Callable[[R], bool],
) -> tuple[R, bool]:
    """Call `write`, and save what it changes under a key if its result `is_wanted`.

    Returns:
        Its result, and whether anything was saved. Writing a row that must not be restored is a bug, and is logged.
    """
    with saved_rows.record_rows(session) as recorder:
        result = write()
    if not is_wanted(result):
        return result, False
    rows = [row for row in recorder.list_rows() if _is_restored(row)]
    if recorder.fault:
        log.error("cannot offer Undo: %s", recorder.fault, extra={"action": "undo_unavailable"})
    if recorder.fault or not (rows or recorder.entries):
        return result, False
    group_ids = {group_id} if group_id else {*_list_values(rows, "group_id")}
    group_ids.update(logged_id for logged_id, _ in recorder.entries)
    change = SavedChange(
        schema_version=_get_schema_version(),
        made_at=now,
        rows=rows,
        entities=_list_entities(session, rows),
        entries=recorder.entries,
        last_seqs={each: audit.get_last_seq(session, each) for each in sorted(group_ids)},
        cards=[*session.batch_state.get(outbox.refresh_cards, ())],
    )
    row = {"key": key, "created_at": now, "content": _ADAPTER.dump_json(change).decode()}
    if group_ids:
        session.send(sa.insert(get_table(StoredChange)), [row | {"group_id": each} for each in group_ids])
    return result, bool(group_ids)


def _is_restored(row: SavedRow) -> bool:
    if row.table_name == "change_notice":  # Whoever has read a new one must hear that it is undone.
        return row.before is not None
    return row.table_name != "job" or row.key["kind"] not in _PLANNING_JOB_KINDS


def _list_values(rows: Iterable[SavedRow], name: str) -> list[int]:
    values = ((row.key | (row.after or row.before or {})).get(name) for row in rows)
    return [value for value in values if isinstance(value, int)]


def _list_entities(session: Session, rows: Sequence[SavedRow]) -> list[SavedEntity]:
    """List the entities among the rows, and then those that the other rows are parts of."""
    entities: dict[str, SavedEntity] = {}
    known = set()
    wanted: dict[sa.Table, set[tuple[object, ...]]] = {}
    for row in rows:
        table = metadata.tables[row.table_name]
        kind = _ENTITY_KIND_BY_TABLE.get(table.name)
        if kind and isinstance(key := (row.after or row.before or {}).get("key"), str):
            entities[key] = SavedEntity(kind, key, is_added=row.before is None)
            known.add((table, *row.key.values()))
        elif kind:
            wanted.setdefault(table, set()).add(tuple(row.key.values()))
        else:
            for parent in list_parent_keys(table):
                if parent.column.table.name in _ENTITY_KIND_BY_TABLE:
                    ids = _list_values([row], parent.parent.name)
                    wanted.setdefault(parent.column.table, set()).update((each,) for each in ids)
    for table, keys in wanted.items():
        unknown = [each for each in keys if (table, *each) not in known]
        for stored in saved_rows.read_rows(session, table, unknown).values():
            entities[stored["key"]] = SavedEntity(_ENTITY_KIND_BY_TABLE[table.name], stored["key"], is_added=False)
    return [*entities.values()]


def find_change(session: Session, key: str) -> SavedChange | None:
    """Return a saved change, or None if it was deleted or saved by a version with another schema."""
    contents = session.exec(select(StoredChange.content).where(StoredChange.key == key)).all()
    change = _ADAPTER.validate_json(contents[0]) if contents else None
    is_whole = change and len(contents) == len(change.last_seqs)
    return change if change and is_whole and change.schema_version == _get_schema_version() else None


def restore_change(session: Session, key: str, change: SavedChange) -> None:
    """Restore a change's rows and jobs, refresh its cards, drop its unsent announcements, and forget it.

    Raises:
        RowConflictError: A row has changed again. The transaction must be rolled back.
    """
    saved_rows.restore_rows(session, change.rows)
    for kind, subject in change.cards:
        outbox.refresh_cards(session, kind, subject)
    outbox.refresh_cards_of_subjects(session, [entity.key for entity in change.entities])
    announced = [f"{group_id}/{seq}" for group_id, seq in change.entries]
    outbox.delete_untried_about(session, [*announced, *(entity.key for entity in change.entities if entity.is_added)])
    session.exec(delete(StoredChange).where(col(StoredChange.key) == key))


def delete_changes_in_groups(session: Session, group_ids: Collection[int]) -> None:
    """Delete the saved changes of some groups, so that no Undo brings back what was erased or hidden."""
    session.exec(delete(StoredChange).where(col(StoredChange.group_id).in_(group_ids)))


def purge_expired(session: Session, before: datetime) -> None:
    """Delete the changes that were saved up to a time."""
    session.exec(delete(StoredChange).where(col(StoredChange.created_at) <= before))
