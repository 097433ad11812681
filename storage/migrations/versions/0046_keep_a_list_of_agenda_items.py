"""Let agenda items wait on a list for the next call, and put there what earlier meetings have left."""

import sqlalchemy as sa
from alembic import op

revision = "0046"
down_revision = "0045"
branch_labels = None
depends_on = None


def upgrade() -> None:
    with op.batch_alter_table("agenda_item") as batch_op:
        batch_op.alter_column("meeting_id", existing_type=sa.Integer(), nullable=True)
        for name, table in (("template_id", "meeting_template"), ("from_meeting_id", "meeting")):
            batch_op.add_column(sa.Column(name, sa.Integer(), nullable=True))
            batch_op.create_index(batch_op.f(f"ix_agenda_item_{name}"), [name])
            batch_op.create_foreign_key(batch_op.f(f"fk_agenda_item_{name}_{table}"), table, [name], ["id"])
        batch_op.add_column(sa.Column("put_off_at", sa.DateTime(timezone=True), nullable=True))

    # These are the items that the next calls showed. Each is listed once, with its origin, and so stays in its series.
    # An ended meeting keeps its rows for the minutes. Whichever meeting began after it has already taken copies.
    op.execute(
        "INSERT INTO agenda_item"
        " (group_id, from_meeting_id, position, author_number, text_seq, title, short_ids, duration_minutes)"
        " SELECT i.group_id, m.id, i.position, i.author_number, i.text_seq, i.title, i.short_ids, i.duration_minutes"
        " FROM agenda_item i JOIN meeting m ON m.id = i.meeting_id"
        " WHERE m.state = 'ended' AND i.author_number IS NOT NULL AND i.taken_up_at IS NULL"
        " AND EXISTS (SELECT 1 FROM agenda_item other"
        " WHERE other.meeting_id = m.id AND other.position > 1 AND other.taken_up_at IS NOT NULL)"
        " AND NOT EXISTS (SELECT 1 FROM meeting later"
        " WHERE later.group_id = m.group_id AND later.began_seq > m.ended_seq AND later.began_at >= later.planned_at)"
        " ORDER BY i.id"
    )
    op.execute(
        "UPDATE agenda_item SET from_meeting_id = meeting_id, meeting_id = NULL"
        " WHERE author_number IS NOT NULL AND taken_up_at IS NULL"
        " AND meeting_id IN (SELECT id FROM meeting WHERE state = 'cancelled')"
    )
