"""Replace the limit on moves between stakeholder groups with approval.

Version 0003, after 0002.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0003"
down_revision = "0002"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("membership", schema=None) as batch_op:
        batch_op.add_column(sa.Column("former_stakeholder_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("proposed_stakeholder_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("move_due_at", sa.DateTime(timezone=True), nullable=True))
        batch_op.create_foreign_key(
            batch_op.f("fk_membership_proposed_stakeholder_id_stakeholder"),
            "stakeholder",
            ["proposed_stakeholder_id"],
            ["id"],
        )
        batch_op.create_foreign_key(
            batch_op.f("fk_membership_former_stakeholder_id_stakeholder"),
            "stakeholder",
            ["former_stakeholder_id"],
            ["id"],
        )
        batch_op.drop_column("stakeholder_changed_at")

    # A request for a move alone used to repeat the member's role.
    op.execute(
        "UPDATE membership SET requested_role = NULL"
        " WHERE requested_role = role AND requested_stakeholder_id <> coalesce(stakeholder_id, 0)"
    )
    # A batch would rebuild the table with row ids.
    op.drop_column("roll_entry", "platform_role_ids")
