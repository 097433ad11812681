"""What lets a group last for years. Each subject has a function of its own."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0030"
down_revision = "0029"


def upgrade() -> None:
    check_ins()


def check_ins() -> None:
    op.add_column("poll", sa.Column("is_check_in", sa.Boolean(), server_default=sa.false(), nullable=False))
    with op.batch_alter_table("change_notice") as table:
        table.add_column(sa.Column("offers", sa.String(), server_default="", nullable=False))
    with op.batch_alter_table("change_notice") as table:
        table.alter_column("offers", server_default=None)
