"""One fact, one source. Each subject has a function of its own."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    confirmed_signatures()
    index_what_is_open()


def confirmed_signatures() -> None:
    with op.batch_alter_table("signature") as table:
        table.add_column(sa.Column("confirmed_by", sa.Integer(), server_default=sa.text("0"), nullable=False))
        table.add_column(sa.Column("domain", sa.String(), server_default="", nullable=False))
    with op.batch_alter_table("signature") as table:
        table.alter_column("confirmed_by", server_default=None)
        table.alter_column("domain", server_default=None)


def index_what_is_open() -> None:
    op.drop_index("ix_absence_seat_id", "absence")
    op.create_index("ix_absence_end", "absence", ["seat_id", "until"])
    op.drop_index("ix_outbox_address", "outbox")
    op.create_index("ix_outbox_address", "outbox", ["address", "state"])
    op.create_index("ix_poll_group_end", "poll", ["group_id", "ended_at"])
    op.create_index("ix_turn_group_state", "turn", ["group_id", "state"])
    op.create_index("ix_decision_review", "decision", ["group_id", "review_at"])
    op.create_index("ix_reminder_due", "reminder", ["group_id", "author", "due_at"])
    op.create_index("ix_reminder_told", "reminder", ["group_id", "author", "told_at"])

    op.add_column(
        "objection", sa.Column("was_asked_for", sa.Boolean(), server_default=sa.false(), nullable=False)
    )
    op.execute(
        "UPDATE objection SET was_asked_for = poll_id IN (SELECT id FROM poll WHERE method = 'comments')"
    )
    op.create_index("ix_objection_asked_for", "objection", ["group_id", "was_asked_for", "state"])

    op.add_column("poll_tie", sa.Column("group_id", sa.Integer()))
    op.execute("UPDATE poll_tie SET group_id = (SELECT group_id FROM poll WHERE poll.id = poll_tie.poll_id)")
    with op.batch_alter_table("poll_tie", table_kwargs={"sqlite_with_rowid": False}) as tie:
        tie.alter_column("group_id", existing_type=sa.Integer(), nullable=False)
        tie.create_foreign_key("fk_poll_tie_group_id_group", "group", ["group_id"], ["id"])
    op.create_index("ix_tie_open", "poll_tie", ["group_id", "taken"])

    op.add_column("home", sa.Column("listed_in", sa.String(), server_default="", nullable=False))
    op.create_index("ix_home_listed", "home", ["listed_in", "group_id"])
    database = op.get_bind()
    public = 'SELECT channel FROM home JOIN "group" ON "group".id = group_id WHERE public_from IS NOT NULL'
    for channel in database.scalars(sa.text(public)).all():
        listed = {"space": channel.partition("/")[0] + "/", "channel": channel}
        database.execute(sa.text("UPDATE home SET listed_in = :space WHERE channel = :channel"), listed)
