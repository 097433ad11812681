"""SQLAlchemy keeps compiled queries, but compiles each CREATE anew. For SQLite that takes longer than making the
tables. From the import of this module on, the text for each table and index is kept."""

from __future__ import annotations

from typing import Any
from weakref import WeakKeyDictionary

from sqlalchemy import Index, Table
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.schema import CreateIndex, CreateTable
from sqlalchemy.sql.compiler import DDLCompiler

_KEPT: WeakKeyDictionary[Table | Index, dict[tuple[str, ...], str]] = WeakKeyDictionary()
"""By the names of the columns: a test may add one."""


@compiles(CreateTable, "sqlite")
@compiles(CreateIndex, "sqlite")
def _compiled_once(create: CreateTable | CreateIndex, compiler: DDLCompiler, **options: Any) -> str:
    kept, columns = _KEPT.setdefault(create.element, {}), tuple(create.element.columns.keys())
    if columns not in kept:
        kept[columns] = getattr(compiler, f"visit_{create.__visit_name__}")(create, **options)
    return kept[columns]
