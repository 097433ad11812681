"""A cache for compiled CREATE TABLE and CREATE INDEX statements on SQLite, enabled by importing this module.

SQLAlchemy caches compiled queries but not DDL. On SQLite, compiling takes longer than creating the tables.
"""

from __future__ import annotations

from typing import Any
from weakref import WeakKeyDictionary

from sqlalchemy import Index, Table
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.schema import CreateIndex, CreateTable
from sqlalchemy.sql.compiler import DDLCompiler

_CACHE: WeakKeyDictionary[Table | Index, dict[tuple[str, ...], str]] = WeakKeyDictionary()
"""Compiled statements, keyed by column names as well, because a test may add a column."""


@compiles(CreateTable, "sqlite")
@compiles(CreateIndex, "sqlite")
def _compile_cached(create: CreateTable | CreateIndex, compiler: DDLCompiler, **options: Any) -> str:
    cached, columns = _CACHE.setdefault(create.element, {}), tuple(create.element.columns.keys())
    if columns not in cached:
        cached[columns] = getattr(compiler, f"visit_{create.__visit_name__}")(create, **options)
    return cached[columns]
