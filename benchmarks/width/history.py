"""Turn one played period of a group into many, by copying its rows in an SQLite file.

The period's polls, meetings, turns and so on are repeated, with new numbers, keys and dates. The original becomes the
last repetition, so everything after its start moves forward, including the pending jobs. The audit log is repeated
too, and chained anew, so that it verifies. The file must have one group, and the period must leave nothing open.
"""

import json
import re
import sqlite3
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing
from datetime import date, datetime, timedelta
from functools import cache, partial
from hashlib import sha256
from pathlib import Path
from typing import Any, Final

import sqlalchemy as sa

from bot.domain import audit_chain
from bot.frozen import frozen
from storage.db import row_changes
from storage.db.registry import metadata
from storage.db.row_changes import AUDITED_TABLES, RowChange

_Row = dict[str, Any]
_Shift = Callable[[Any, int], Any]
"""Returns a value as it is in a repetition. Repetitions are counted from 0."""

_TABLES: Final = metadata.tables
_NUMBERED: Final = {
    "P": ("poll", "poll"),
    "D": ("decision", "decision"),
    "O": ("objection", "objection"),
    "A": ("action_item", "action"),
    "N": ("reminder", "reminder"),
    "M": ("meeting", "meeting"),
    "T": ("turn", "turn"),
}
"""What is repeated: by the letter of its short id, its table and the kind of its counter."""
_SEQ: Final = "audit_entry.seq"
_SHORT_LIVED: Final = ("change_notice",)
"""Tables that refer to what is repeated, but whose old rows the application deletes."""
_VOUCHED_FOR: Final = ("personal_value", "approved_minutes", "minutes_copy")
"""Tables whose texts stay as they are, because the log has their hashes."""


@frozen
class Mark:
    """A midnight, and the highest ids and numbers by then, under names such as "poll.id"."""

    at: datetime
    counters: Mapping[str, int]


def read_mark(path: Path, now: datetime) -> Mark:
    """Read the mark for the start or the end of a period."""
    with closing(sqlite3.connect(path)) as database:
        counters = {_SEQ: database.execute("SELECT max(seq) FROM audit_entry").fetchone()[0]}
        for name, _ in _NUMBERED.values():
            # Meetings and turns are planned ahead, but belong to the period in which they take place.
            condition = f"starts_at < '{now:%F}'" if "starts_at" in _TABLES[name].c else "true"
            query = f"SELECT coalesce(max(id), 0), coalesce(max(number), 0) FROM {name} WHERE {condition}"
            counters[f"{name}.id"], counters[f"{name}.number"] = database.execute(query).fetchone()
    return Mark(now, counters)


def repeat_period(path: Path, start: Mark, end: Mark, copies: int) -> timedelta:
    """Insert copies of the period between two marks before it. Return the time by which the present has moved."""
    with closing(sqlite3.connect(path)) as database, database:
        database.execute("PRAGMA synchronous = OFF")
        database.row_factory = sqlite3.Row
        rows = {name: [dict(row) for row in database.execute(f'SELECT * FROM "{name}"')] for name in _TABLES}
        repeater = _Repeater(rows, start, end, copies)
        for name, table in _TABLES.items():
            new_rows = repeater.iter_log() if name == "audit_entry" else repeater.iter_rows(table)
            database.execute(f'DELETE FROM "{name}"')
            columns, values = (", ".join(form.format(c.name) for c in table.c) for form in ('"{}"', ":{}"))
            database.executemany(f'INSERT INTO "{name}" ({columns}) VALUES ({values})', new_rows)
        database.execute(
            'UPDATE "group" SET audit_hash = (SELECT hash FROM audit_entry ORDER BY seq DESC LIMIT 1)',
        )
        for name, kind in _NUMBERED.values():
            database.execute(
                f"UPDATE short_id_counter SET last_number = (SELECT max(number) FROM {name}) WHERE kind = ?", [kind]
            )
        assert not database.execute("PRAGMA foreign_key_check").fetchone(), "a copy refers to a missing row"
    return (end.at - start.at) * copies


class _Repeater:
    """The rows of the longer history."""

    def __init__(self, rows: Mapping[str, list[_Row]], start: Mark, end: Mark, copies: int) -> None:
        self._rows, self._start, self._end, self._last = rows, start, end, copies
        self._keys = {
            row["key"]
            for name, _ in _NUMBERED.values()
            for row in rows[name]
            if self._is_in_period(f"{name}.id", row["id"])
        }
        self._pattern = re.compile(
            rf"(?<![\w-])(?:(?P<day>\d{{4}}-\d\d-\d\d)|(?P<letter>[{''.join(_NUMBERED)}])-(?P<number>\d+)(?![\w-])"
            rf"|(?P<key>{'|'.join(map(re.escape, self._keys))}))"
        )
        self._get_shifts = cache(self._make_shifts)
        self._shift_match_text = cache(self._shift_part)
        self._hashed_sources = {
            audited.make_logged_value(row, name): row
            for table_name, audited in AUDITED_TABLES.items()
            for row in rows[table_name]
            for name in audited.column_names
            if isinstance(row[name], str)
            and self._pattern.search(row[name])
            and audited.make_logged_value(row, name) != row[name]
        }
        """By their hash in the log, the rows of the texts that differ between repetitions."""

    def iter_rows(self, table: sa.Table) -> Iterator[_Row]:
        """Yield a table's rows. Ids that nothing refers to are left to the database."""
        rows = self._rows[table.name]
        yield from (self._shift_row(table.name, row, self._last) for row in rows)
        has_free_id = "id" in table.c and f"{table.name}.id" not in self._start.counters
        repeated = [row | {"id": None} if has_free_id else row for row in rows if self._is_repeated(table, row)]
        for copy in range(self._last):
            yield from (self._shift_row(table.name, row, copy) for row in repeated)

    def iter_log(self) -> Iterator[_Row]:
        """Yield the entries of the audit log in their order, as a new chain."""
        entries = sorted(self._rows["audit_entry"], key=lambda entry: entry["seq"])
        first, last = self._start.counters[_SEQ], self._end.counters[_SEQ]
        parsed = [(entry, row_changes.parse_changes(entry["changes"] or '{"rows":[]}')) for entry in entries]
        # Earlier entries move too, as far as they name a later day, such as the end of a term.
        parts = [(parsed[:first], self._last), *((parsed[first:last], copy) for copy in range(self._last))]
        head = audit_chain.GENESIS_HASH
        for part, copy in (*parts, (parsed[first:], self._last)):
            for original, changes in part:
                entry = self._shift_row("audit_entry", original | {"changes": ""}, copy)
                body = json.loads(entry["body"]) | {"seq": entry["seq"]}
                if changes:
                    entry["changes"] = row_changes.format_changes([self._shift_change(c, copy) for c in changes])
                    body["changes"] = audit_chain.hash_entry(entry["changes"])
                else:
                    entry["changes"] = original["changes"]
                entry["body"] = audit_chain.to_canonical_json(body)
                entry["hash"] = head = audit_chain.compute_chain_hash(head, audit_chain.hash_entry(entry["body"]))
                yield entry

    def _is_repeated(self, table: sa.Table, row: _Row) -> bool:
        if table.name == "outbox":
            return row["subject"] in self._keys
        if table.name == "absence":
            return bool(f"{self._start.at:%F}" <= row["starts_at"] < f"{self._end.at:%F}")
        # The first column that is counted says what the row is, or what it belongs to.
        for column in (*table.primary_key, *table.c):
            if (counter := self._find_counter(column)) and table.name not in _SHORT_LIVED:
                return self._is_in_period(counter, row[column.name])
        return False

    def _is_in_period(self, counter: str, value: int | None) -> bool:
        return value is not None and self._start.counters[counter] < value <= self._end.counters[counter]

    def _find_counter(self, column: sa.Column[Any]) -> str | None:
        """Find the counter whose values a column has."""
        if re.fullmatch(r"(\w+_)?seq", column.name):
            return _SEQ
        if (name := f"{column.table.name}.{column.name}") in self._start.counters:
            return name
        return next(filter(None, (self._find_counter(key.column) for key in column.foreign_keys)), None)

    def _make_shifts(self, table_name: str) -> dict[str, _Shift]:
        """Return the shift of each column that can differ between repetitions."""
        shifts: dict[str, _Shift] = {}
        for column in _TABLES[table_name].c:
            texts = {row[column.name] for row in self._rows[table_name] if isinstance(row[column.name], str)}
            if counter := self._find_counter(column):
                shifts[column.name] = partial(self._shift_counter, counter)
            elif table_name not in _VOUCHED_FOR and any(map(self._pattern.search, texts)):
                shifts[column.name] = self._shift_text
        return shifts

    def _shift_row(self, table_name: str, row: _Row, copy: int) -> _Row:
        shifts = self._get_shifts(table_name).items()
        return row | {name: shift(row[name], copy) for name, shift in shifts if row.get(name)}

    def _shift_change(self, change: RowChange, copy: int) -> RowChange:
        name, audited = change.table_name, AUDITED_TABLES[change.table_name]
        key = self._shift_row(name, dict(zip(audited.key_names, change.key, strict=False)), copy)
        values = self._shift_row(name, change.values, copy)
        for column, value in change.values.items():
            if source := self._hashed_sources.get(value):
                values[column] = audited.make_logged_value(self._shift_row(name, source, copy), column)
        return RowChange(change.action, name, tuple(key.values()), values)

    def _shift_counter(self, counter: str, value: int, copy: int) -> int:
        first = self._start.counters[counter]
        return value + copy * (self._end.counters[counter] - first) if value > first else value

    def _shift_text(self, text: str, copy: int) -> str:
        return self._pattern.sub(lambda match: self._shift_match_text(match[0], copy), text)

    def _shift_part(self, part: str, copy: int) -> str:
        """Shift a date, a short id or a key."""
        match = self._pattern.fullmatch(part)
        assert match
        if match["day"]:
            day = date.fromisoformat(part)
            return str(day + (self._end.at - self._start.at) * copy) if day >= self._start.at.date() else part
        if letter := match["letter"]:
            return f"{letter}-{self._shift_counter(f'{_NUMBERED[letter][0]}.number', int(match['number']), copy)}"
        return part if copy == self._last else sha256(f"{part} {copy}".encode()).hexdigest()[: len(part)]
