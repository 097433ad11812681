"""Mandates, disqualifications, voter history, nominations and suspended action items.

Version 0035, after 0034.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0035"
down_revision = "0034"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "disqualification",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("seat_id", sa.Integer(), nullable=False),
        sa.Column("role", sa.String(), nullable=False),
        sa.Column("until", UtcDateTime(), nullable=False),
        sa.ForeignKeyConstraint(["seat_id"], ["seat.id"], name=op.f("fk_disqualification_seat_id_seat")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_disqualification")),
        info={"is_ours": True},
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("disqualification", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_disqualification_seat_id"), ["seat_id"], unique=False)

    op.create_table(
        "voter_history",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("seat_id", sa.Integer(), nullable=False),
        sa.Column("changed_at", UtcDateTime(), nullable=False),
        sa.Column("had_vote", sa.Boolean(), nullable=False),
        sa.Column("stakeholder_id", sa.Integer(), nullable=True),
        sa.Column("affiliation", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(["seat_id"], ["seat.id"], name=op.f("fk_voter_history_seat_id_seat")),
        sa.ForeignKeyConstraint(
            ["stakeholder_id"], ["stakeholder.id"], name=op.f("fk_voter_history_stakeholder_id_stakeholder")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_voter_history")),
        info={"is_ours": True},
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("voter_history", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_voter_history_seat_id"), ["seat_id"], unique=False)

    with op.batch_alter_table("candidate", schema=None) as batch_op:
        batch_op.add_column(sa.Column("at_stake", sa.Boolean(), server_default=sa.false(), nullable=False))
        batch_op.add_column(
            sa.Column("nomination_seq", sa.Integer(), server_default=sa.text("0"), nullable=False)
        )
        batch_op.add_column(sa.Column("offered_at", UtcDateTime(), nullable=True))
        batch_op.add_column(sa.Column("passed_over", sa.String(), server_default="", nullable=False))

    with op.batch_alter_table("candidate", schema=None) as batch_op:
        batch_op.alter_column("at_stake", server_default=None)
        batch_op.alter_column("nomination_seq", server_default=None)
        batch_op.alter_column("passed_over", server_default=None)

    with op.batch_alter_table("seat", schema=None) as batch_op:
        batch_op.add_column(sa.Column("mandate_poll_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("mapped_role", sa.String(), server_default="", nullable=False))
        batch_op.add_column(
            sa.Column(
                "held_since", UtcDateTime(), server_default="1970-01-01 00:00:00.000000", nullable=False
            )
        )
        batch_op.create_foreign_key(
            batch_op.f("fk_seat_mandate_poll_id_poll"), "poll", ["mandate_poll_id"], ["id"]
        )

    with op.batch_alter_table("seat", schema=None) as batch_op:
        batch_op.alter_column("held_since", server_default=None)

    op.add_column("action", sa.Column("suspended_by", sa.String(), server_default="", nullable=False))

    op.execute("UPDATE seat SET held_since = since")
    op.execute(
        "UPDATE poll SET purpose = 'recall', subject = subject || '/coordinator/' WHERE purpose = 'coordinator'"
    )
    op.execute(
        """
        UPDATE seat SET mandate_poll_id = (
            SELECT max(poll.id) FROM candidate
            JOIN election ON election.id = candidate.election_id
            JOIN poll ON poll.subject = election.key AND poll.purpose = 'election'
            WHERE candidate.group_id = seat.group_id AND candidate.participant = seat.number
            AND candidate.has_place AND election.role = seat.role
        ) WHERE until IS NULL
        """
    )
