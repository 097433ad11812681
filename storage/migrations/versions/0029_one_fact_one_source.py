"""One fact, one source."""

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    confirmed_signatures()
    whose_email_it_is()


def confirmed_signatures() -> None:
    with op.batch_alter_table("signature") as table:
        table.add_column(sa.Column("confirmed_by", sa.Integer(), server_default=sa.text("0"), nullable=False))
        table.add_column(sa.Column("domain", sa.String(), server_default="", nullable=False))
    with op.batch_alter_table("signature") as table:
        table.alter_column("confirmed_by", server_default=None)
        table.alter_column("domain", server_default=None)


def whose_email_it_is() -> None:
    # Strangers could work out the marks of these e-mails. Those of mailing lists are public anyway.
    op.execute("DELETE FROM letter WHERE account NOT LIKE '%@%'")
    op.add_column("letter", sa.Column("digest", sa.String(), server_default="", nullable=False))
    op.create_table(
        "letter_answer",
        *(sa.Column(name, sa.String(), nullable=False) for name in ("key", "account", "replies_to", "reply")),
        sa.Column("at", UtcDateTime(), nullable=False),
        sa.PrimaryKeyConstraint("key", name=op.f("pk_letter_answer")),
    )
    op.create_index(op.f("ix_letter_answer_account"), "letter_answer", ["account"])
    op.create_index(op.f("ix_letter_answer_at"), "letter_answer", ["at"])
    op.create_table(
        "new_addresses",
        sa.Column("kind", sa.String(), nullable=False),
        sa.Column("day", sa.String(), nullable=False),
        sa.Column("sent", sa.Integer(), nullable=False),
        sa.PrimaryKeyConstraint("kind", name=op.f("pk_new_addresses")),
    )
    with op.batch_alter_table("objection", table_kwargs={"sqlite_autoincrement": True}) as table:
        table.add_column(sa.Column("unconfirmed", sa.Boolean(), server_default=sa.false(), nullable=False))
        table.drop_constraint(op.f("uq_objection_poll_id_raised_by_kind"), type_="unique")
    op.execute("UPDATE objection SET unconfirmed = TRUE WHERE heard_at <> ''")
    op.create_index("ix_objection_poll_id", "objection", ["poll_id", "raised_by"])
    own, confirmed = ["poll_id", "raised_by", "kind"], sa.text("NOT unconfirmed")
    op.create_index(
        "ix_objection_own", "objection", own, unique=True, sqlite_where=confirmed, postgresql_where=confirmed
    )
