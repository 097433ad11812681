"""What lets a group last for years. Each subject has a function of its own."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0030"
down_revision = "0029"


def upgrade() -> None:
    check_ins()
    consequences_of_polls()
    terms_and_places()


def check_ins() -> None:
    op.add_column("poll", sa.Column("is_check_in", sa.Boolean(), server_default=sa.false(), nullable=False))
    with op.batch_alter_table("change_notice") as table:
        table.add_column(sa.Column("offers", sa.String(), server_default="", nullable=False))
    with op.batch_alter_table("change_notice") as table:
        table.alter_column("offers", server_default=None)


def consequences_of_polls() -> None:
    """A poll knows its consequence, and why that failed."""
    for column in ("purpose", "subject", "failure"):
        op.add_column("poll", sa.Column(column, sa.String(), server_default="", nullable=False))
    op.add_column("poll", sa.Column("needs_half", sa.Boolean(), server_default=sa.false(), nullable=False))
    op.add_column("poll", sa.Column("failed_at", UtcDateTime(), nullable=True))
    op.execute(
        "UPDATE poll SET needs_half = true, purpose = old.purpose, subject = old.subject"
        " FROM poll_charter AS old WHERE old.poll_id = poll.id AND old.purpose != ''"
    )
    op.create_index("ix_poll_subject", "poll", ["subject"])
    op.create_index("ix_poll_group_failed", "poll", ["group_id", "failed_at"])
    op.drop_index("ix_poll_charter_subject", "poll_charter")
    op.drop_column("poll_charter", "purpose")
    op.drop_column("poll_charter", "subject")


def terms_and_places() -> None:
    op.add_column("seat", sa.Column("term_until", UtcDateTime(), nullable=True))
    op.add_column("seat", sa.Column("terms", sa.Integer(), server_default=sa.text("0"), nullable=False))
    op.add_column("stakeholder", sa.Column("places", sa.String(), server_default="", nullable=False))
