"""What Alembic runs: migrations in the transaction that was opened for them."""

from __future__ import annotations

from typing import Any, Literal

from alembic import context
from alembic.autogenerate.api import AutogenContext
from sqlmodel import AutoString, UTCDateTime

from storage.db.base import Strings, UtcDateTime
from storage.db.registry import metadata, share_conditions


def written(kind: str, item: Any, _context: AutogenContext) -> str | Literal[False]:
    """How our types are written in a new migration."""
    if kind == "type" and isinstance(item, AutoString):
        return "sa.String()"
    if kind == "type" and isinstance(
        item, UtcDateTime | UTCDateTime
    ):  # The latter is a plain `datetime` field.
        return "UtcDateTime()"
    if kind == "type" and isinstance(item, Strings):
        return "sa.Text()"
    return False


def default_changed(
    _context: object, _column: object, _model: object, found: str | None, _default: object, wanted: str | None
) -> bool | None:
    """Alembic takes an empty text on SQLite for a change. None: it compares the others itself."""
    return False if (found, wanted) == ("('')", "") else None


share_conditions()
context.configure(
    connection=context.config.attributes["connection"],
    target_metadata=metadata,
    render_item=written,
    # SQLite cannot change a column: its table is made anew and filled.
    render_as_batch=True,
    compare_server_default=default_changed,
)
with context.begin_transaction():
    context.run_migrations()
