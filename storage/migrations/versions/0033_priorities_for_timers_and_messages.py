"""Priorities for timers and messages.

Version 0033, after 0032.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0033"
down_revision = "0032"
branch_labels = None
depends_on = None


def upgrade() -> None:
    for name in ("outbox", "timer"):
        op.add_column(name, sa.Column("priority", sa.Integer(), server_default=sa.text("0"), nullable=False))
        with op.batch_alter_table(name, table_kwargs={"sqlite_autoincrement": True}) as table:
            table.alter_column("priority", server_default=None)
    op.add_column("outbox", sa.Column("leased_until", UtcDateTime(), nullable=True))
    op.execute("UPDATE outbox SET leased_until = not_before WHERE state = 'sending'")
    op.execute("UPDATE outbox SET priority = 2 WHERE kind = 'daily message'")
    op.execute("UPDATE timer SET priority = 1 WHERE kind = 'digest send'")

    op.drop_index("ix_outbox_due", "outbox")
    op.create_index("ix_outbox_queue", "outbox", ["state", "platform", "priority", "not_before", "id"])
    op.create_index("ix_outbox_subject", "outbox", ["subject", "kind", "state"])
    troubled = sa.text("trouble <> ''")
    op.create_index(
        "ix_outbox_troubled",
        "outbox",
        ["platform", "state", "not_before"],
        sqlite_where=troubled,
        postgresql_where=troubled,
    )
    op.drop_index("ix_timer_held_until", "timer")
    op.create_index("ix_timer_queue", "timer", ["priority", "held_until", "id"])
