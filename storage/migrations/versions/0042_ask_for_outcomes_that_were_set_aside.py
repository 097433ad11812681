"""Ask for a new determination of each outcome that an appeal has set aside."""

import json
from datetime import timedelta

import sqlalchemy as sa
from alembic import op

revision = "0042"
down_revision = "0041"
branch_labels = None
depends_on = None

_TIME_LIMIT = timedelta(days=7)
_SET_ASIDE = """
SELECT decision.poll_id, decision.group_id, decision.changed_at, poll.rules
FROM decision JOIN poll ON poll.id = decision.poll_id
WHERE decision.state = 'set-aside' AND decision.poll_id NOT IN (SELECT poll_id FROM pending_outcome)
"""
_PENDING = sa.table(
    "pending_outcome",
    sa.column("poll_id"),
    sa.column("group_id"),
    sa.column("pending_since", sa.DateTime(timezone=True)),
    sa.column("due_at", sa.DateTime(timezone=True)),
)


def upgrade() -> None:
    connection = op.get_bind()
    for row in connection.execute(sa.text(_SET_ASIDE).columns(changed_at=sa.DateTime(timezone=True))).all():
        if json.loads(row.rules).get("is_determined_by_facilitator"):
            dates = {"pending_since": row.changed_at, "due_at": row.changed_at + _TIME_LIMIT}
            connection.execute(_PENDING.insert().values(poll_id=row.poll_id, group_id=row.group_id, **dates))
