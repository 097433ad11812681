"""Add indexes for large groups."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0036"
down_revision = "0035"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.drop_index("ix_audit_entry_group_subject", "audit_entry")
    op.create_index("ix_audit_entry_group_subject", "audit_entry", ["group_id", "subject", "seq"])
    names_participant = sa.text("""body LIKE '%"participant"%'""")
    op.create_index(
        "ix_audit_entry_about_participant",
        "audit_entry",
        ["group_id"],
        sqlite_where=names_participant,
        postgresql_where=names_participant,
    )
    op.create_index("ix_action_assignee_assigner", "action_assignee", ["group_id", "assigner_number", "assigned_at"])
    op.create_index("ix_participant_normalized_name", "participant", ["group_id", "normalized_name", "number"])
    has_seat = sa.text("seat IS NOT NULL")
    op.create_index(
        "ix_roll_entry_seat", "roll_entry", ["poll_id", "seat"], sqlite_where=has_seat, postgresql_where=has_seat
    )
