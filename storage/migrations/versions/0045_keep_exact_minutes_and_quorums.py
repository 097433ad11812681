"""Keep the exact text of approved minutes, a meeting's quorum, and which action items are due at a meeting."""

import sqlalchemy as sa
from alembic import op

revision = "0045"
down_revision = "0044"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "minutes_copy",
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("is_public", sa.Boolean(), nullable=False),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("placeholders", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["meeting_id"], ["meeting.id"], name=op.f("fk_minutes_copy_meeting_id_meeting")),
        sa.PrimaryKeyConstraint("meeting_id", "is_public", name=op.f("pk_minutes_copy")),
    )
    op.create_table(
        "due_at_meeting",
        sa.Column("action_item_id", sa.Integer(), nullable=False),
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("starts_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["action_item_id"], ["action_item.id"], name=op.f("fk_due_at_meeting_action_item_id_action_item")
        ),
        sa.ForeignKeyConstraint(["meeting_id"], ["meeting.id"], name=op.f("fk_due_at_meeting_meeting_id_meeting")),
        sa.PrimaryKeyConstraint("action_item_id", name=op.f("pk_due_at_meeting")),
    )
    op.create_index(op.f("ix_due_at_meeting_meeting_id"), "due_at_meeting", ["meeting_id"])
    op.add_column("meeting", sa.Column("quorum", sa.Integer(), nullable=True))
    op.add_column("meeting", sa.Column("has_complete_list", sa.Boolean(), nullable=False, server_default=sa.false()))
    # A migration cannot render minutes, so a job does.
    op.execute(
        "INSERT INTO job (kind, subject, due_at, available_at, priority)"
        " SELECT 'minutes copy', key, approved_at, approved_at, 1 FROM meeting WHERE approved_at IS NOT NULL"
    )
