"""Find the agenda items that wait for a call without reading those of all earlier meetings."""

from alembic import op

revision = "0049"
down_revision = "0048"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_index("ix_agenda_item_group_id_meeting_id", "agenda_item", ["group_id", "meeting_id"])
    op.drop_index("ix_agenda_item_group_id", "agenda_item")
