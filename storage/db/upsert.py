"""INSERT … ON CONFLICT, which SQLAlchemy spells separately for each database.

session.exec(upsert(session, Ballot), params={"poll_id": 1, "membership_id": 2, "choice": "yes"})
"""

from functools import cache
from importlib import import_module

import sqlalchemy as sa
from sqlalchemy.dialects import sqlite

from storage.db.base import Model, get_table
from storage.db.session import Session


def upsert(session: Session, model: type[Model]) -> sa.Insert:
    """Return an insert that overwrites the row with the same primary key."""
    return _make_upsert(session.is_postgresql, model)


def insert_or_ignore(
    session: Session, model: type[Model], *, on: tuple[str, ...], where: str = ""
) -> sa.Insert:
    """Return an insert that does nothing if there is a row with the same columns `on`.

    `where` is the condition of their index, if it is a partial one.
    """
    return _make_insert_or_ignore(session.is_postgresql, model, on, where)


@cache
def _make_upsert(is_postgresql: bool, model: type[Model]) -> sa.Insert:
    insert, key = _make_insert(is_postgresql, model), get_table(model).primary_key.columns.keys()
    new = {column.name: column for column in insert.excluded if column.name not in key}
    return insert.on_conflict_do_update(index_elements=key, set_=new)


@cache
def _make_insert_or_ignore(
    is_postgresql: bool, model: type[Model], on: tuple[str, ...], where: str
) -> sa.Insert:
    condition = sa.text(where) if where else None
    return _make_insert(is_postgresql, model).on_conflict_do_nothing(index_elements=on, index_where=condition)


def _make_insert(is_postgresql: bool, model: type[Model]) -> sqlite.Insert:
    # The PostgreSQL dialect is slow to import. Its insert has the same methods.
    dialect = import_module("sqlalchemy.dialects.postgresql") if is_postgresql else sqlite
    insert: sqlite.Insert = dialect.insert(get_table(model))
    return insert.inline()
