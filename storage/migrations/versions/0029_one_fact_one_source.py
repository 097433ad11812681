"""One fact, one source. Each subject has a function of its own."""

from __future__ import annotations

import json
from collections import Counter

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0029"
down_revision = "0028"


def upgrade() -> None:
    confirmed_signatures()
    ask_platforms_about_people()
    one_outcome()
    index_what_is_open()
    parts_without_rolls()
    votes_for_what_was_read()
    true_minutes()
    usual_number_of_votes()
    whose_email_it_is()
    change_notices()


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
    for name in ("account", "roll"):
        op.add_column(name, sa.Column("roles", sa.Text(), server_default="[]", nullable=False))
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
        free = {name: (seats - met[name], 0) for name, seats, *_ in json.loads(roll) if seats > met[name]}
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


def index_what_is_open() -> None:
    op.drop_index("ix_absence_seat_id", "absence")
    op.create_index("ix_absence_end", "absence", ["seat_id", "until"])
    op.drop_index("ix_outbox_address", "outbox")
    op.create_index("ix_outbox_address", "outbox", ["address", "state"])
    op.drop_index("ix_seat_person_id", "seat")
    op.create_index("ix_seat_person", "seat", ["person_id", "group_id"])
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
        now = sa.literal_column("(SELECT version FROM poll WHERE id = poll_id)", sa.Integer)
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


def usual_number_of_votes() -> None:
    """Three after three days was what all groups had, and it grew with them. Now it would mean three."""
    old, new = "1/2, or 3 after 3 days", "1/2, or the usual number after 3 days"
    op.execute(sa.text("UPDATE charter SET rules = replace(rules, :old, :new)").bindparams(old=old, new=new))


def whose_email_it_is() -> None:
    # Older e-mails have no digest, so no answer to them is a vote: strangers could work out their marks.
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
