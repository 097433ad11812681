"""One fact, one source. Each subject has a function of its own."""

import sqlalchemy as sa
from alembic import op

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    confirmed_signatures()
    one_outcome()


def confirmed_signatures() -> None:
    with op.batch_alter_table("signature") as table:
        table.add_column(sa.Column("confirmed_by", sa.Integer(), server_default=sa.text("0"), nullable=False))
        table.add_column(sa.Column("domain", sa.String(), server_default="", nullable=False))
    with op.batch_alter_table("signature") as table:
        table.alter_column("confirmed_by", server_default=None)
        table.alter_column("domain", server_default=None)


def one_outcome() -> None:
    """A whole tells the outcomes of its parts, which are replaced with it. Declared outcomes are ordinary results."""
    op.execute("UPDATE decision SET outcome = '' WHERE poll_id IN (SELECT id FROM poll WHERE parts > 0)")
    replacement = """(SELECT whole.replaced_by_id FROM decision AS whole
        WHERE whole.group_id = decision.group_id AND whole.number = decision.number AND whole.part = '')"""
    op.execute(
        f"""UPDATE decision SET state = 'superseded', replaced_by_id = {replacement}
        WHERE state = 'stands' AND {replacement} IS NOT NULL"""  # noqa: S608
    )
    op.execute(
        "UPDATE poll SET told_in = key WHERE key IN (SELECT subject FROM outbox WHERE kind = 'decision reply')"
    )
    op.execute("UPDATE outbox SET kind = 'poll result' WHERE kind = 'decision reply'")
