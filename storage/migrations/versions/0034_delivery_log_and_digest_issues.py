"""Delivery log and digest issues.

Version 0034, after 0033.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0034"
down_revision = "0033"
branch_labels = None
depends_on = None


def upgrade() -> None:
    add_delivery_log()
    add_digest_issues()
    extend_told()
    op.drop_column("reminder", "exact")
    # The subject of this short-lived timer has a new format.
    op.execute("DELETE FROM timer WHERE kind = 'me note'")
    op.execute("UPDATE timer SET priority = 2 WHERE kind IN ('me tell', 'me planned')")


def add_delivery_log() -> None:
    op.create_table(
        "notification",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=True),
        sa.Column("group_id", sa.Integer(), nullable=True),
        sa.Column("kind", sa.String(), nullable=False),
        sa.Column("thing", sa.String(), nullable=False),
        sa.Column("short_id", sa.String(), nullable=False),
        sa.Column("send_at", UtcDateTime(), nullable=False),
        sa.Column("deadline", UtcDateTime(), nullable=True),
        sa.Column("state", sa.String(), nullable=False),
        sa.Column("reason", sa.String(), nullable=False),
        sa.Column("message", sa.String(), nullable=False),
        sa.Column("address", sa.String(), nullable=False),
        sa.Column("updated_at", UtcDateTime(), nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_notification_person_id_person")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_notification")),
        sqlite_autoincrement=True,
    )
    op.create_index("ix_notification_message", "notification", ["address", "message"])
    op.create_index("ix_notification_person", "notification", ["person_id", "state"])
    op.create_index("ix_notification_thing", "notification", ["thing"])
    op.create_index("ix_notification_updated_at", "notification", ["updated_at"])


def add_digest_issues() -> None:
    op.create_table(
        "digest_issue",
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("digest_id", sa.Integer(), nullable=False),
        sa.Column("period_start", UtcDateTime(), nullable=False),
        sa.Column("period_end", UtcDateTime(), nullable=False),
        sa.Column("results", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["digest_id"], ["digest.id"], name=op.f("fk_digest_issue_digest_id_digest")),
        sa.PrimaryKeyConstraint("key", name=op.f("pk_digest_issue")),
    )
    op.create_index("ix_digest_issue_digest_id", "digest_issue", ["digest_id"])


def extend_told() -> None:
    op.add_column("told", sa.Column("kind", sa.String(), server_default="new", nullable=False))
    op.add_column("told", sa.Column("message", sa.String(), server_default="", nullable=False))
    op.add_column("told", sa.Column("deadline", UtcDateTime(), nullable=True))
    op.add_column("told", sa.Column("is_delivered", sa.Boolean(), server_default=sa.true(), nullable=False))
    with op.batch_alter_table("told") as table:
        for column in ("kind", "message", "is_delivered"):
            table.alter_column(column, server_default=None)
    # Each person had one daily message, whose subject begins with their id.
    op.execute(
        "UPDATE told SET message = outbox.subject FROM outbox WHERE outbox.kind = 'daily message'"
        " AND told.place IS NOT NULL AND outbox.subject LIKE CAST(told.person_id AS TEXT) || '/%'"
    )
