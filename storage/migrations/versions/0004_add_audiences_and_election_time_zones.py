"""Add the audiences of action items, and the time zones of elections.

Version 0004, after 0003.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0004"
down_revision = "0003"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "action_audience",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("action_item_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=True),
        sa.Column("stakeholder_id", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["action_item_id"], ["action_item.id"], name=op.f("fk_action_audience_action_item_id_action_item")
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_action_audience_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["stakeholder_id"], ["stakeholder.id"], name=op.f("fk_action_audience_stakeholder_id_stakeholder")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_action_audience")),
        sqlite_autoincrement=True,
    )
    op.create_index(op.f("ix_action_audience_action_item_id"), "action_audience", ["action_item_id"])
    # Until now, each date of a series copied the assignees of the one before.
    op.execute(
        "INSERT INTO action_audience (action_item_id, group_id, participant_number)"
        " SELECT action_item_id, group_id, participant_number FROM action_assignee"
        " WHERE action_item_id IN (SELECT id FROM action_item WHERE occurrence_at IS NOT NULL)"
    )

    op.add_column("election", sa.Column("timezone", sa.String(), nullable=False, server_default=""))
    op.execute('UPDATE election SET timezone = (SELECT timezone FROM "group" WHERE "group".id = election.group_id)')
    with op.batch_alter_table("election") as batch_op:
        batch_op.alter_column("timezone", server_default=None)
