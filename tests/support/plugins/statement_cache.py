"""Caches of compiled statements that all databases of a process share, enabled by importing this module.

SQLAlchemy caches compiled queries for each engine, so a test with a database of its own would spend most of its
time compiling. It does not cache DDL at all, and on SQLite compiling takes longer than creating the tables.
"""

from typing import Any, override
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, Index, Table
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.schema import CreateIndex, CreateTable
from sqlalchemy.sql.compiler import DDLCompiler

from storage.db.database import Database


class _QueryCache(dict[tuple[Any, ...], Any]):
    """A `compiled_cache` for any number of engines. Its keys begin with a dialect's name instead of the dialect."""

    @override
    def get(self, key: tuple[Any, ...], default: Any = None, /) -> Any:
        return super().get((key[0].name, *key[1:]), default)

    @override
    def __setitem__(self, key: tuple[Any, ...], compiled: Any) -> None:
        super().__setitem__((key[0].name, *key[1:]), compiled)


_QUERY_CACHE = _QueryCache()
_get_session_engine = Database.get_session_engine


def _get_engine_with_shared_cache(database: Database, *, writes: bool) -> Engine:
    engine = _get_session_engine(database, writes=writes)
    engine.update_execution_options(compiled_cache=_QUERY_CACHE)
    return engine


Database.get_session_engine = _get_engine_with_shared_cache  # type: ignore[method-assign,assignment]

_DDL_CACHE: WeakKeyDictionary[Table | Index, dict[tuple[str, ...], str]] = WeakKeyDictionary()
"""Compiled statements, keyed by column names as well, because a test may add a column."""


@compiles(CreateTable, "sqlite")
@compiles(CreateIndex, "sqlite")
def _compile_cached(create: CreateTable | CreateIndex, compiler: DDLCompiler, **options: Any) -> str:
    cached, columns = _DDL_CACHE.setdefault(create.element, {}), tuple(create.element.columns.keys())
    if columns not in cached:
        cached[columns] = getattr(compiler, f"visit_{create.__visit_name__}")(create, **options)
    return cached[columns]
