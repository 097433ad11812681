"""One fact, one source."""

import sqlalchemy as sa
from alembic import op

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    confirmed_signatures()
    true_minutes()


def confirmed_signatures() -> None:
    with op.batch_alter_table("signature") as table:
        table.add_column(sa.Column("confirmed_by", sa.Integer(), server_default=sa.text("0"), nullable=False))
        table.add_column(sa.Column("domain", sa.String(), server_default="", nullable=False))
    with op.batch_alter_table("signature") as table:
        table.alter_column("confirmed_by", server_default=None)
        table.alter_column("domain", server_default=None)


def true_minutes() -> None:
    """On whose word somebody was there, what the public reads of minutes, points of order, and kept meetings."""
    for name, column, kind, default in (
        ("presence", "said_by", sa.Integer(), sa.text("0")),
        ("approved_minutes", "for_others", sa.String(), sa.text("''")),
        ("speech", "is_order", sa.Boolean(), sa.false()),
        ("speech", "about", sa.String(), sa.text("''")),
        ("meeting", "is_kept", sa.Boolean(), sa.false()),
    ):
        with op.batch_alter_table(name) as table:
            table.add_column(sa.Column(column, kind, server_default=default, nullable=False))
        with op.batch_alter_table(name) as table:
            table.alter_column(column, server_default=None)
