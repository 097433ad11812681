"""What lets a group last for years. Each subject has a function of its own."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0030"
down_revision = "0029"


def upgrade() -> None:
    follow_up_and_reports()


def follow_up_and_reports() -> None:
    """How far a decision is stands in the record alone."""
    op.drop_column("decision", "work")
    op.drop_column("decision", "work_seq")
    op.add_column("decision", sa.Column("follow_up_at", UtcDateTime(), nullable=True))
    op.create_index("ix_decision_follow_up", "decision", ["group_id", "follow_up_at"])
    op.create_index("ix_action_poll", "action", ["group_id", "poll"])
    for column in ("receiver", "questions"):
        op.add_column("digest", sa.Column(column, sa.String(), server_default="", nullable=False))
