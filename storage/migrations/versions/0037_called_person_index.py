"""Index `called.person_id`, so that deleting a person does not read the whole table.

Version 0037, after 0036.
"""

from __future__ import annotations

from alembic import op

revision = "0037"
down_revision = "0036"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_index("ix_called_person_id", "called", ["person_id"])
