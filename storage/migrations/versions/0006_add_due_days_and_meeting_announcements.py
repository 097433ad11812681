"""Store the time zone and the series of an action item, and whether a meeting is announced.

Version 0006, after 0005.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0006"
down_revision = "0005"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("meeting", sa.Column("announced_at", sa.DateTime(timezone=True), nullable=True))
    # Version 0.1.0 announced a meeting only when it was near. Those that it has not reached become news now.
    op.execute(
        "UPDATE meeting SET announced_at = (SELECT max(created_at) FROM audit_entry WHERE group_id = meeting.group_id)"
        " WHERE state = 'planned' AND key NOT IN (SELECT entity_key FROM notification)"
    )
    with op.batch_alter_table("action_item", table_kwargs={"sqlite_autoincrement": True}) as batch_op:
        batch_op.add_column(sa.Column("due_timezone", sa.String(), nullable=True))
        batch_op.add_column(sa.Column("first_id", sa.Integer(), nullable=True))
        batch_op.create_foreign_key(
            batch_op.f("fk_action_item_first_id_action_item"), "action_item", ["first_id"], ["id"]
        )

    op.execute('UPDATE action_item SET due_timezone = (SELECT timezone FROM "group" WHERE "group".id = group_id)')
    op.execute(
        "UPDATE action_item SET first_id = ("
        " WITH RECURSIVE earlier(id) AS ("
        "  SELECT action_item.previous_id"
        "  UNION SELECT other.previous_id FROM action_item AS other JOIN earlier ON other.id = earlier.id"
        " ) SELECT min(id) FROM earlier"
        ") WHERE previous_id IS NOT NULL"
    )
