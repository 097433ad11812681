"""One fact, one source."""

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    confirmed_signatures()
    parts_without_rolls()
    votes_for_what_was_read()


def confirmed_signatures() -> None:
    with op.batch_alter_table("signature") as table:
        table.add_column(sa.Column("confirmed_by", sa.Integer(), server_default=sa.text("0"), nullable=False))
        table.add_column(sa.Column("domain", sa.String(), server_default="", nullable=False))
    with op.batch_alter_table("signature") as table:
        table.alter_column("confirmed_by", server_default=None)
        table.alter_column("domain", server_default=None)


def votes_for_what_was_read() -> None:
    """The texts of earlier versions are not known here. So the number of a version stands for its digest."""
    zero = sa.text("0")
    with op.batch_alter_table("poll") as table:
        table.add_column(sa.Column("checked_seat", sa.Integer(), server_default=zero, nullable=False))
        table.add_column(sa.Column("readings", sa.String(), server_default="", nullable=False))
        table.add_column(sa.Column("edited_at", UtcDateTime(), nullable=True))
        table.add_column(sa.Column("corrected_at", UtcDateTime(), nullable=True))
    with op.batch_alter_table("poll_change") as table:
        table.add_column(sa.Column("edit", sa.String(), server_default="", nullable=False))
    op.execute("""
        UPDATE poll SET readings = replace(
            '{"current": {"": "DIGEST"}, "older": {}, "shown": {"DIGEST": []}}', 'DIGEST', 'version-' || version || '.'
        )
        WHERE state != 'scheduled'
    """)
    op.execute("""
        UPDATE poll SET edited_at = (
            SELECT max(at) FROM entry WHERE entry.group_id = poll.group_id AND kind = 'poll.amended'
            AND subject = 'P-' || poll.number || CASE WHEN poll.part = '' THEN '' ELSE '.' || poll.part END
        ) WHERE version > 1
    """)
    for name in ("ballot", "signature"):
        with op.batch_alter_table(name) as table:
            table.add_column(sa.Column("digest", sa.String(), server_default="", nullable=False))
            table.add_column(sa.Column("changed_seq", sa.Integer(), server_default=zero, nullable=False))
        now = sa.literal_column("(SELECT version FROM poll WHERE id = poll_id)")
        op.execute(
            sa.update(sa.table(name, sa.column("digest"), sa.column("changed_seq"))).values(
                digest=sa.literal_column("'version-' || version || '.'"),
                changed_seq=sa.case((sa.column("version") != now, 1), else_=0),
            )
        )
        with op.batch_alter_table(name, table_kwargs={"sqlite_with_rowid": name != "ballot"}) as table:
            table.alter_column("digest", server_default=None)
            table.drop_column("version")
    with op.batch_alter_table("poll") as table:
        table.drop_column("version")


def parts_without_rolls() -> None:
    with op.batch_alter_table("ballot", table_kwargs={"sqlite_with_rowid": False}) as table:
        table.add_column(sa.Column("unfinished", sa.Boolean(), server_default=sa.false(), nullable=False))
        table.drop_constraint(op.f("fk_ballot_poll_id_seat_id_roll"), type_="foreignkey")
        table.create_foreign_key(op.f("fk_ballot_poll_id_poll"), "poll", ["poll_id"], ["id"])
        table.create_foreign_key(op.f("fk_ballot_seat_id_seat"), "seat", ["seat_id"], ["id"])
    op.execute("""
        DELETE FROM roll WHERE poll_id IN (SELECT id FROM poll WHERE part_of IS NOT NULL) AND off != 'recused'
    """)
    # Who voted on some parts only had no ballot on the whole.
    op.execute("""
        INSERT INTO ballot (poll_id, seat_id, version, choice, choice_salt, reason, reason_salt, entered_by, unfinished)
        SELECT whole.id, vote.seat_id, whole.version, 'parts', '', '', '', min(entered_by), true
        FROM ballot AS vote JOIN poll AS part ON part.id = vote.poll_id JOIN poll AS whole ON whole.id = part.part_of
        WHERE NOT EXISTS (SELECT 1 FROM ballot WHERE poll_id = whole.id AND seat_id = vote.seat_id)
        GROUP BY whole.id, whole.version, vote.seat_id
    """)
