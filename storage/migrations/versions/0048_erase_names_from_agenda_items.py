"""Take the names that have been erased out of the agenda items that were generated for a recall."""

from alembic import op

revision = "0048"
down_revision = "0047"
branch_labels = None
depends_on = None


def upgrade() -> None:
    # An erasure has already rewritten the poll's own question.
    op.execute(
        """
        UPDATE agenda_item SET title = COALESCE(
            (
                SELECT poll.question FROM poll
                JOIN poll_motion ON poll_motion.poll_id = poll.id
                LEFT JOIN decision ON decision.poll_id = poll.id
                WHERE poll.group_id = agenda_item.group_id AND poll_motion.audit_question IS NOT NULL
                AND agenda_item.short_ids IN (
                    '["P-' || CAST(poll.number AS TEXT) || '"]', '["D-' || CAST(decision.number AS TEXT) || '"]'
                )
            ),
            title
        )
        WHERE title <> ''
        """
    )
