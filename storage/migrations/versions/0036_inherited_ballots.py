"""Mark ballots that a previous holder of the membership cast.

Version 0036, after 0035.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0036"
down_revision = "0035"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column(
        "ballot", sa.Column("is_inherited", sa.Boolean(), server_default=sa.false(), nullable=False)
    )
