"""Let the edits of pinned cards that are already posted wait for the messages that they announce."""

from alembic import op

revision = "0043"
down_revision = "0042"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.execute("UPDATE outbox SET priority = 1 WHERE kind = 'pinned card' AND message_ref IS NOT NULL")
