"""Add records of what was already agreed.

Version 0007, after 0006.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0007"
down_revision = "0006"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "agreement",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("agreed_on", sa.Date(), nullable=False),
        sa.Column("needs_confirmation", sa.Boolean(), nullable=False),
        sa.Column("replaced_poll_id", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_agreement_poll_id_poll")),
        sa.ForeignKeyConstraint(["replaced_poll_id"], ["poll.id"], name=op.f("fk_agreement_replaced_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", name=op.f("pk_agreement")),
    )
    op.create_table(
        "agreement_attendee",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_agreement_attendee_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_agreement_attendee_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", "participant_number", name=op.f("pk_agreement_attendee")),
    )
