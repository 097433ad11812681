"""Give meeting series their own details, and meetings a chair and a note-taker."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0019"
down_revision = "0018"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "meeting_template",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("title", sa.String(), nullable=False),
        sa.Column("link", sa.String(), nullable=False),
        sa.Column("duration_minutes", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_meeting_template_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_meeting_template")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("meeting_template", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_meeting_template_group_id"), ["group_id"], unique=False)

    with op.batch_alter_table("meeting", schema=None) as batch_op:
        batch_op.add_column(sa.Column("template_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("chair_number", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("note_taker_number", sa.Integer(), nullable=True))
        batch_op.create_index(batch_op.f("ix_meeting_template_id"), ["template_id"], unique=False)
        batch_op.create_foreign_key(
            batch_op.f("fk_meeting_group_id_chair_number_participant"),
            "participant",
            ["group_id", "chair_number"],
            ["group_id", "number"],
        )
        batch_op.create_foreign_key(
            batch_op.f("fk_meeting_template_id_meeting_template"), "meeting_template", ["template_id"], ["id"]
        )
        batch_op.create_foreign_key(
            batch_op.f("fk_meeting_group_id_note_taker_number_participant"),
            "participant",
            ["group_id", "note_taker_number"],
            ["group_id", "number"],
        )

    _fill_templates(op.get_bind())


def _fill_templates(connection: sa.Connection) -> None:
    """Give each series the details of its latest meeting, which the next one would have copied."""
    query = "SELECT id, previous_id, group_id, state, resumes_after, title, link, duration_minutes FROM meeting"
    rows = connection.execute(sa.text(f"{query} WHERE series IS NOT NULL ORDER BY id")).all()
    first_ids: dict[int, int] = {}
    for row in rows:
        first_ids[row.id] = first_ids.get(row.previous_id, row.id)
    insert = sa.text(
        "INSERT INTO meeting_template (group_id, title, link, duration_minutes)"
        " VALUES (:group_id, :title, :link, :duration_minutes) RETURNING id"
    )
    update = sa.text("UPDATE meeting SET template_id = :template_id WHERE id = :id")
    template_ids: dict[int, int] = {}
    # An undone cancellation leaves a cancelled meeting that is newer than the one which continues the series.
    for row in sorted(rows, key=lambda row: (row.state == "cancelled" and row.resumes_after is None, -row.id)):
        first_id = first_ids[row.id]
        if first_id not in template_ids or row.state == "planned":
            template_ids[first_id] = connection.execute(insert, row._asdict()).scalar_one()
        connection.execute(update, {"template_id": template_ids[first_id], "id": row.id})
