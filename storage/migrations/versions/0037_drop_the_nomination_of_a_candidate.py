"""Drop a candidate's link to their nomination, which nothing reads. The audit log keeps the entry."""

from __future__ import annotations

from alembic import op

revision = "0037"
down_revision = "0036"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("candidate") as batch_op:
        batch_op.drop_column("nomination_seq")
