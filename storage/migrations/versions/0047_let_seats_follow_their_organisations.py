"""Mark late delegates and the votes that replaced a colleague's, and give a record its meeting's number of seats."""

import sqlalchemy as sa
from alembic import op

revision = "0047"
down_revision = "0046"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("roll_entry", sa.Column("is_late", sa.Boolean(), nullable=True))
    op.add_column("roll_entry", sa.Column("has_replaced", sa.Boolean(), nullable=True))
    op.add_column("roll_entry", sa.Column("vacancy_key", sa.String(), nullable=True))
    op.add_column("agreement", sa.Column("meeting_seat_count", sa.Integer(), nullable=True))
    # Whoever holds the ballot of a seat on which a vote was replaced has replaced it. Without a ballot, this is unread.
    op.execute(
        """
        UPDATE roll_entry SET has_replaced = TRUE
        WHERE seat IS NOT NULL AND replacement_key IS NULL
        AND poll_id IN (SELECT id FROM poll WHERE state = 'open')
        AND EXISTS (
            SELECT 1 FROM roll_entry AS colleague
            WHERE colleague.poll_id = roll_entry.poll_id AND colleague.seat = roll_entry.seat
            AND colleague.replacement_key IS NOT NULL
        )
        """
    )
