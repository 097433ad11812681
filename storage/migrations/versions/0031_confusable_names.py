"""Recompute the look-alike keys of members' names with Unicode's confusables data."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from storage.db.normalize import confusable_skeleton

revision = "0031"
down_revision = "0030"


def upgrade() -> None:
    seat = sa.table("seat", *map(sa.column, ("id", "number", "name", "likeness")))
    connection = op.get_bind()
    # Erased members have an empty key, which must stay empty.
    for row in connection.execute(sa.select(seat).where(seat.c.likeness != "")).all():
        if not row.name.isascii():
            key = confusable_skeleton(row.name.removesuffix(f" {row.number}"))
            connection.execute(sa.update(seat).where(seat.c.id == row.id).values(likeness=key))
