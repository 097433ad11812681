"""One fact, one source. Each subject has a function of its own."""

import json
from collections import Counter

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    change_notices()
    confirmed_signatures()
    ask_platforms_about_people()
    one_outcome()


def confirmed_signatures() -> None:
    with op.batch_alter_table("signature") as table:
        table.add_column(sa.Column("confirmed_by", sa.Integer(), server_default=sa.text("0"), nullable=False))
        table.add_column(sa.Column("domain", sa.String(), server_default="", nullable=False))
    with op.batch_alter_table("signature") as table:
        table.alter_column("confirmed_by", server_default=None)
        table.alter_column("domain", server_default=None)


def ask_platforms_about_people() -> None:
    """What platforms say of people and accounts is kept. Looks belong to channels. Who is gone is not `pending`."""
    for column in ("heard_locale", "heard_zone"):
        op.add_column("person", sa.Column(column, sa.String(), server_default="", nullable=False))
    op.add_column("account", sa.Column("roles", sa.Text(), server_default="[]", nullable=False))
    for column in ("lost_role", "by_mail"):
        op.add_column("seat", sa.Column(column, sa.Boolean(), server_default=sa.false(), nullable=False))
    for column in ("look_at", "looked_at"):
        op.add_column("home", sa.Column(column, UtcDateTime(), nullable=True))
    op.execute("UPDATE home SET look_at = since")
    op.create_index("ix_home_look_at", "home", ["look_at"])
    op.execute("UPDATE seat SET pending = false WHERE gone_at IS NOT NULL")
    op.execute("UPDATE mark SET people = 0 WHERE gone OR space LIKE 'slack:%'")

    run = op.get_bind().execute
    held = (
        "SELECT account.id, gone_from, seat.id, held_by, other_roles FROM account JOIN seat USING (person_id)"
    )
    roles: dict[int, set[str]] = {}
    for account, written, seat, held_by, others in run(
        sa.text(f"{held} WHERE held_by != '' AND until IS NULL")
    ).all():
        left, has = json.loads(written), roles.setdefault(account, set())
        has |= {role for role in (held_by, *json.loads(others)) if f"@{role}" not in left}
        places = [place for place in left if not place.startswith("@")]
        new = {"id": account, "roles": json.dumps(sorted(has)), "places": json.dumps(places)}
        run(sa.text("UPDATE account SET roles = :roles, gone_from = :places WHERE id = :id"), new)
        if f"@{held_by}" in left:
            run(sa.text("UPDATE seat SET lost_role = true WHERE id = :id"), {"id": seat})
    for poll, roll in run(sa.text("SELECT id, roll FROM poll WHERE marks != '' AND state = 'open'")).all():
        on_roll = "SELECT stakeholder FROM roll WHERE poll_id = :id AND roll.off != 'gone'"
        met = Counter(run(sa.text(on_roll), {"id": poll}).scalars())
        free = {name: seats - met[name] for name, seats, *_ in json.loads(roll) if seats > met[name]}
        run(sa.text("UPDATE poll SET marks = :free WHERE id = :id"), {"id": poll, "free": json.dumps(free)})
    op.execute("UPDATE poll SET marks = '' WHERE state != 'open'")

    op.drop_index("ix_group_look_at", "group")
    for table, column in (
        ("group", "look_at"),
        ("group", "kept_in"),
        ("seat", "seen_at"),
        ("seat", "other_roles"),
    ):
        op.drop_column(table, column)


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


def change_notices() -> None:
    op.create_table(
        "change_notice",
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("thing", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("seq", sa.Integer(), nullable=False),
        sa.Column("title", sa.String(), nullable=False),
        sa.Column("is_undone", sa.Boolean(), nullable=False),
        sa.Column("at", UtcDateTime(), nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_change_notice_person_id_person")),
        sa.PrimaryKeyConstraint("person_id", "thing", name=op.f("pk_change_notice")),
    )
    op.create_index(op.f("ix_change_notice_group_id"), "change_notice", ["group_id"])
    op.create_index(op.f("ix_change_notice_thing"), "change_notice", ["thing"])
