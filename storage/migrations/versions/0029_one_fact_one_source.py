"""One fact, one source."""

import sqlalchemy as sa
from alembic import op

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    confirmed_signatures()


def confirmed_signatures() -> None:
    with op.batch_alter_table("signature") as table:
        table.add_column(sa.Column("confirmed_by", sa.Integer(), server_default=sa.text("0"), nullable=False))
        table.add_column(sa.Column("domain", sa.String(), server_default="", nullable=False))
    with op.batch_alter_table("signature") as table:
        table.alter_column("confirmed_by", server_default=None)
        table.alter_column("domain", server_default=None)
