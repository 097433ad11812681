"""Let coordinators unsubscribe from digests.

Version 0009, after 0008.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0009"
down_revision = "0008"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.add_column("digest_subscription", sa.Column("is_active", sa.Boolean(), nullable=False, server_default=sa.true()))
    with op.batch_alter_table("digest_subscription") as batch_op:
        batch_op.alter_column("is_active", server_default=None)
