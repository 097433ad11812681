"""Store an election's timetable and annulment, and who admitted themselves. Schedule the notices of ending terms."""

from __future__ import annotations

from datetime import timedelta

import sqlalchemy as sa
from alembic import op

revision = "0044"
down_revision = "0043"
branch_labels = None
depends_on = None

_TIME = sa.DateTime(timezone=True)
# Every approval leaves `reviewed_at`. The voter history says when an observer took a vote, unless that has expired.
_NOTE_SELF_ADMISSIONS = """
UPDATE membership SET self_admitted_at = COALESCE(
    (SELECT MAX(changed_at) FROM voter_history WHERE membership_id = membership.id AND NOT had_vote), joined_at
)
WHERE join_method IN ('joined', 'founder') AND reviewed_at IS NULL AND NOT is_pending_approval
"""
_ELECTED_TERMS = """
SELECT DISTINCT group_id, term_ends_at FROM membership
WHERE mandate_poll_id IS NOT NULL AND term_ends_at IS NOT NULL AND ended_at IS NULL
"""
_SCHEDULE_NOTICE = """
INSERT INTO job (kind, subject, due_at, available_at, priority)
VALUES ('election expired_terms', :subject, :due_at, :due_at, 0) ON CONFLICT DO NOTHING
"""


def upgrade() -> None:
    op.add_column("membership", sa.Column("self_admitted_at", _TIME, nullable=True))
    op.execute(_NOTE_SELF_ADMISSIONS)

    op.add_column("election", sa.Column("mirrors_nominations", sa.Boolean(), nullable=False, server_default=sa.true()))
    with op.batch_alter_table("election") as batch_op:
        batch_op.alter_column("mirrors_nominations", server_default=None)
        batch_op.add_column(sa.Column("vote_opens_at", _TIME, nullable=True))
        batch_op.add_column(sa.Column("annulling_poll_id", sa.Integer(), nullable=True))
        batch_op.create_index(batch_op.f("ix_election_annulling_poll_id"), ["annulling_poll_id"])
        batch_op.create_foreign_key(
            batch_op.f("fk_election_annulling_poll_id_poll"), "poll", ["annulling_poll_id"], ["id"]
        )

    connection = op.get_bind()
    schedule = sa.text(_SCHEDULE_NOTICE).bindparams(sa.bindparam("due_at", type_=_TIME))
    for term in connection.execute(sa.text(_ELECTED_TERMS).columns(term_ends_at=_TIME)).all():
        connection.execute(schedule, {"subject": str(term.group_id), "due_at": term.term_ends_at - timedelta(weeks=6)})
