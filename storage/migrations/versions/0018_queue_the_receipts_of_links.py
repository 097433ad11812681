"""Queue the receipts of links."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0018"
down_revision = "0017"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "link_receipt",
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=True),
        sa.Column("language", sa.String(), nullable=False),
        sa.Column("timezone", sa.String(), nullable=False),
        sa.Column("subject", sa.String(), nullable=False),
        sa.Column("body", sa.String(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id"], ["group.id"], name=op.f("fk_link_receipt_group_id_group"), ondelete="SET NULL"
        ),
        sa.PrimaryKeyConstraint("key", name=op.f("pk_link_receipt")),
    )
    with op.batch_alter_table("link_receipt", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_link_receipt_account"), ["account"], unique=False)
        batch_op.create_index(batch_op.f("ix_link_receipt_created_at"), ["created_at"], unique=False)
        batch_op.create_index(batch_op.f("ix_link_receipt_group_id"), ["group_id"], unique=False)
