"""INSERT … ON CONFLICT, which SQLAlchemy spells separately for each database.

session.exec(upsert(session, Ballot), params={"poll_id": 1, "membership_id": 2, "choice": "yes"})
"""

from functools import cache
from importlib import import_module

import sqlalchemy as sa
from sqlalchemy.dialects import sqlite

from storage.db.base import Model, table
from storage.db.session import Session


def upsert(session: Session, model: type[Model]) -> sa.Insert:
    """Return an insert that overwrites the row with the same primary key."""
    return _upsert(session.postgresql, model)


def insert_or_ignore(
    session: Session, model: type[Model], *, on: tuple[str, ...], where: str = ""
) -> sa.Insert:
    """Return an insert that does nothing if there is a row with the same columns `on`.

    `where` is the condition of their index, if it is a partial one.
    """
    return _insert_or_ignore(session.postgresql, model, on, where)


@cache
def _upsert(postgresql: bool, model: type[Model]) -> sa.Insert:
    insert, key = _insert(postgresql, model), table(model).primary_key.columns.keys()
    new = {column.name: column for column in insert.excluded if column.name not in key}
    return insert.on_conflict_do_update(index_elements=key, set_=new)


@cache
def _insert_or_ignore(postgresql: bool, model: type[Model], on: tuple[str, ...], where: str) -> sa.Insert:
    condition = sa.text(where) if where else None
    return _insert(postgresql, model).on_conflict_do_nothing(index_elements=on, index_where=condition)


def _insert(postgresql: bool, model: type[Model]) -> sqlite.Insert:
    # The PostgreSQL dialect is slow to import. Its insert has the same methods.
    dialect = import_module("sqlalchemy.dialects.postgresql") if postgresql else sqlite
    insert: sqlite.Insert = dialect.insert(table(model))
    return insert.inline()
