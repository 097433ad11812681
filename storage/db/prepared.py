"""Core statements that are compiled once and run on the driver's own cursor.

`Connection.execute` costs some 70 microseconds a statement in Python alone; a ballot needs six. A `Prepared`
keeps the compiled text of a Core statement, and its type conversions, for each database. Then a vote costs
little more than the database itself.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import starmap
from typing import TYPE_CHECKING, Any, Generic, TypeVar, cast, overload

import sqlalchemy as sa
from sqlalchemy.dialects import sqlite

from storage.db.base import Model, table

if TYPE_CHECKING:
    from sqlalchemy.dialects import postgresql

Row = TypeVar("Row")
Statement = sa.SelectBase | sa.CompoundSelect[Any] | sa.UpdateBase
Converter = Callable[[Any], Any]


class _Compiled:
    """One statement for one dialect."""

    __slots__ = ("_asked", "_given", "converters", "sql")

    def __init__(self, statement: Statement, dialect: sa.Dialect) -> None:
        compiled = statement.compile(dialect=dialect)
        self.sql = str(compiled)
        # Where each value goes: its places among the question marks, or its name where the driver takes names.
        places: dict[str, list[Any]] = {}
        for place, name in enumerate(compiled.positiontup or () if compiled.positional else compiled.binds):
            places.setdefault(name, []).append(place if compiled.positional else name)
        self._asked: list[tuple[str, Converter | None, list[Any]]] = []
        self._given: Any = [None] * len(compiled.positiontup or ()) if compiled.positional else {}
        """The values that are always the same, and room for the others."""
        for name, bind in compiled.binds.items():
            if name != compiled.bind_names[bind]:  # SQLAlchemy keeps anonymous names beside the real ones
                continue
            processor = bind.type.dialect_impl(dialect).bind_processor(dialect)
            if bind.required:
                self._asked.append((name, processor, places.get(name, [])))
                continue
            value = bind.effective_value
            for place in places.get(name, ()):
                self._given[place] = value if processor is None else processor(value)
        columns = statement.selected_columns if isinstance(statement, sa.SelectBase) else _returned(statement)
        converters = [column.type.dialect_impl(dialect).result_processor(dialect, None) for column in columns]
        self.converters = [
            (place, convert) for place, convert in enumerate(converters) if convert is not None
        ]

    def bound(self, given: Mapping[str, Any]) -> Any:
        """The driver's parameters for the values that are given."""
        values = self._given.copy()
        for name, processor, places in self._asked:
            value = given[name] if processor is None else processor(given[name])
            for place in places:
                values[place] = value
        return values

    def read(self, row: Sequence[Any]) -> Sequence[Any]:
        if not self.converters:
            return row
        values = list(row)
        for place, convert in self.converters:
            values[place] = convert(values[place])
        return values


def _returned(statement: sa.UpdateBase) -> Sequence[sa.ColumnElement[Any]]:
    return [cast(sa.ColumnElement[Any], column) for column in statement._returning]


class Prepared(Generic[Row]):
    """A statement, and what a row of its result becomes: `Prepared(select(...), Poll)`.

    Open values are `sa.bindparam("name")`; they are given by name when it runs.
    """

    __slots__ = ("_into", "_make", "compiled")

    @overload
    def __init__(
        self: Prepared[tuple[Any, ...]], statement: Statement | Callable[[str], Statement]
    ) -> None: ...

    @overload
    def __init__(
        self, statement: Statement | Callable[[str], Statement], into: Callable[..., Row]
    ) -> None: ...

    def __init__(
        self, statement: Statement | Callable[[str], Statement], into: Callable[..., Any] = tuple
    ) -> None:
        self._make = statement if callable(statement) else lambda _dialect: statement
        self._into = into
        self.compiled: dict[str, _Compiled] = {}
        """By the name of the dialect, once it was used there."""

    def for_dialect(self, dialect: sa.Dialect) -> _Compiled:
        compiled = self.compiled.get(dialect.name)
        if compiled is None:
            compiled = self.compiled[dialect.name] = _Compiled(self._make(dialect.name), dialect)
        return compiled

    def made(self, row: Sequence[Any], compiled: _Compiled) -> Row:
        read = compiled.read(row) if compiled.converters else row
        return cast(Row, tuple(read)) if self._into is tuple else self._into(*read)

    def rows(self, cursor: Iterable[Any], compiled: _Compiled) -> Iterator[Row]:
        into, read = self._into, compiled.read
        if not compiled.converters:
            return iter(cursor) if into is tuple else starmap(into, cursor)
        if into is tuple:
            return (cast(Row, tuple(read(row))) for row in cursor)
        return (into(*read(row)) for row in cursor)


def insert(model: type[Model], *columns: str) -> Prepared[tuple[Any, ...]]:
    """An insert of the named columns, each given by its name."""
    return Prepared(lambda _dialect: _given(model, columns).inline())


def insert_new(model: type[Model], *columns: str) -> Prepared[int]:
    """The same for a table whose `id` the database gives; the result is that id."""
    return Prepared(lambda _dialect: _given(model, columns).returning(table(model).c.id), int)


def _given(model: type[Model], columns: Iterable[str]) -> sa.Insert:
    return sa.insert(table(model)).values({name: sa.bindparam(name) for name in columns})


@cache
def update(model: type[Model], *columns: str) -> Prepared[tuple[Any, ...]]:
    """An update of the named columns, in the row with the `id` that is given."""
    row = table(model)
    new: dict[str, Any] = {name: sa.bindparam(name) for name in columns}
    return Prepared(sa.update(row).where(row.c.id == sa.bindparam("id")).values(new))


@cache
def delete(rows: sa.Table, *columns: str) -> Prepared[tuple[Any, ...]]:
    """A deletion of the rows that have the given values in these columns."""
    return Prepared(sa.delete(rows).where(*(rows.c[name] == sa.bindparam(name) for name in columns)))


def insert_absent(
    model: type[Model], *columns: str, where: sa.TextClause | None = None, on: Sequence[str] = ()
) -> Prepared[tuple[Any, ...]]:
    """An insert that does nothing if the row exists (by `on`, or any unique rule)."""
    place: dict[str, Any] = {"index_elements": list(on), "index_where": where} if on else {}
    return Prepared(lambda dialect: _insert(dialect, model, columns).on_conflict_do_nothing(**place))


def upsert(model: type[Model], keys: Sequence[str], *columns: str) -> Prepared[tuple[Any, ...]]:
    """An insert of `keys` and `columns` that overwrites `columns` if the keys exist."""

    def make(dialect: str) -> Statement:
        put = _insert(dialect, model, (*keys, *columns))
        return put.on_conflict_do_update(
            index_elements=list(keys), set_={name: put.excluded[name] for name in columns}
        )

    return Prepared(make)


def _insert(dialect: str, model: type[Model], columns: Iterable[str]) -> postgresql.Insert | sqlite.Insert:
    """An insert that can say what happens if the row exists."""
    values: dict[str, Any] = {name: sa.bindparam(name) for name in columns}
    if dialect == "postgresql":
        from sqlalchemy.dialects import postgresql  # It takes long to load.

        return postgresql.insert(table(model)).values(values).inline()
    return sqlite.insert(table(model)).values(values)
