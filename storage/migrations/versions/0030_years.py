"""What lets a group last for years. Each subject has a function of its own."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0030"
down_revision = "0029"


def upgrade() -> None:
    check_ins()
    one_card_for_a_meeting()
    consequences_of_polls()
    calm_channel()
    follow_up_and_reports()
    settings_in_the_first_message()
    own_words()
    other_tools()
    hosts_forget()
    groups_ask_each_other()
    rotation_among_people()
    terms_and_places()
    elections()


def one_card_for_a_meeting() -> None:
    op.create_index("ix_objection_state", "objection", ["group_id", "kind", "state"])
    op.create_index("ix_decision_challenge", "decision", ["group_id", "challenge_until"])
    op.create_index("ix_decision_changed", "decision", ["group_id", "changed_at"])
    op.execute("DELETE FROM outbox WHERE kind IN ('meeting soon', 'meeting minutes', 'meeting changed')")


def check_ins() -> None:
    op.add_column("poll", sa.Column("is_check_in", sa.Boolean(), server_default=sa.false(), nullable=False))
    with op.batch_alter_table("change_notice") as table:
        table.add_column(sa.Column("offers", sa.String(), server_default="", nullable=False))
    with op.batch_alter_table("change_notice") as table:
        table.alter_column("offers", server_default=None)


def consequences_of_polls() -> None:
    """A poll knows its consequence, and why that failed."""
    for column in ("purpose", "subject", "people", "wording", "failure"):
        op.add_column("poll", sa.Column(column, sa.String(), server_default="", nullable=False))
    op.add_column("poll", sa.Column("needs_half", sa.Boolean(), server_default=sa.false(), nullable=False))
    op.add_column("poll", sa.Column("failed_at", UtcDateTime(), nullable=True))
    op.execute(
        "UPDATE poll SET needs_half = true, purpose = old.purpose, subject = old.subject"
        " FROM poll_charter AS old WHERE old.poll_id = poll.id AND old.purpose != ''"
    )
    op.create_index("ix_poll_subject", "poll", ["subject"])
    op.create_index("ix_poll_group_failed", "poll", ["group_id", "failed_at"])
    op.drop_index("ix_poll_charter_subject", "poll_charter")
    op.drop_column("poll_charter", "purpose")
    op.drop_column("poll_charter", "subject")


def calm_channel() -> None:
    """The pinned card takes the place of several posts, and no timer reminds a channel of a poll."""
    op.drop_column("group", "reminders")
    op.execute("DELETE FROM timer WHERE kind = 'poll remind'")
    op.execute(
        "DELETE FROM outbox WHERE kind IN ('rota began', 'rota changed', 'daily names', 'weekly post')"
    )
    op.execute(
        "DELETE FROM called WHERE day != (SELECT min(day) FROM called AS same WHERE"
        " same.group_id = called.group_id AND same.person_id = called.person_id)"
    )
    with op.batch_alter_table("called") as table:
        table.drop_constraint("pk_called", type_="primary")
        table.drop_column("day")
        table.create_primary_key("pk_called", ["group_id", "person_id"])


def follow_up_and_reports() -> None:
    """How far a decision is stands in the record alone."""
    op.drop_column("decision", "work")
    op.drop_column("decision", "work_seq")
    op.add_column("decision", sa.Column("follow_up_at", UtcDateTime(), nullable=True))
    op.create_index("ix_decision_follow_up", "decision", ["group_id", "follow_up_at"])
    op.create_index("ix_action_poll", "action", ["group_id", "poll"])
    for column in ("sent_to", "questions"):
        op.add_column("digest", sa.Column(column, sa.String(), server_default="", nullable=False))


def settings_in_the_first_message() -> None:
    op.add_column("mailbox", sa.Column("is_first", sa.Boolean(), server_default=sa.true(), nullable=False))


def other_tools() -> None:
    """Tokens and webhooks."""
    op.create_table(
        "token",
        sa.Column("key", sa.String(), primary_key=True),
        sa.Column("account", sa.String(), nullable=False, index=True),
        sa.Column("name", sa.String(), nullable=False),
        sa.Column("hash", sa.String(), nullable=False, unique=True),
        sa.Column("at", UtcDateTime(), nullable=False),
    )
    op.create_table(
        "webhook",
        sa.Column("key", sa.String(), primary_key=True),
        sa.Column("group_id", sa.Integer(), sa.ForeignKey("group.id"), nullable=False, index=True),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("host", sa.String(), nullable=False),
        sa.Column("since", UtcDateTime(), nullable=False),
    )
    op.create_table(
        "webhook_heard",
        sa.Column("webhook_key", sa.String(), sa.ForeignKey("webhook.key"), primary_key=True),
        sa.Column("decision", sa.String(), primary_key=True),
        sa.Column("digest", sa.String(), nullable=False),
        sa.Column("is_done", sa.Boolean(), nullable=False),
    )


def hosts_forget() -> None:
    op.create_table(
        "forgetting",
        sa.Column(
            "person_id", sa.Integer(), sa.ForeignKey("person.id"), primary_key=True, autoincrement=False
        ),
        sa.Column("is_kept", sa.Boolean(), nullable=False),
        sa.Column("at", UtcDateTime(), nullable=False),
        sa.Column("is_warned", sa.Boolean(), nullable=False),
        sa.Column("days", sa.Integer(), nullable=False),
        sa.Column("counted_at", UtcDateTime(), nullable=False),
    )


def own_words() -> None:
    """Three texts of a group's own, and its glossary."""
    for column in ("terms", "proposal_question", "member_question"):
        op.add_column("group", sa.Column(column, sa.String(), server_default="", nullable=False))
    op.create_table(
        "proposal_answer",
        sa.Column("poll_id", sa.Integer(), sa.ForeignKey("poll.id"), primary_key=True, autoincrement=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("question", sa.String(), nullable=False),
        sa.Column("seq", sa.Integer(), nullable=False),
    )
    op.create_table(
        "asked_member",
        sa.Column("group_id", sa.Integer(), sa.ForeignKey("group.id"), primary_key=True),
        sa.Column("participant", sa.Integer(), primary_key=True),
        sa.Column("since", UtcDateTime(), nullable=False),
    )
    op.create_table(
        "glossary_word",
        sa.Column("group_id", sa.Integer(), sa.ForeignKey("group.id"), primary_key=True),
        sa.Column("folded", sa.String(), primary_key=True),
        sa.Column("key", sa.String(), nullable=False, unique=True),
        sa.Column("word", sa.String(), nullable=False),
        sa.Column("meaning", sa.String(), nullable=False),
        sa.Column("author", sa.Integer(), nullable=False),
        sa.Column("at", UtcDateTime(), nullable=False),
    )


def rotation_among_people() -> None:
    op.add_column("rota", sa.Column("people", sa.String(), server_default="", nullable=False))


def groups_ask_each_other() -> None:
    op.create_table(
        "family_link",
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("larger_id", sa.Integer(), nullable=False),
        sa.Column("state", sa.String(), nullable=False),
        sa.Column("until", UtcDateTime(), nullable=True),
        sa.Column("reason", sa.String(), nullable=False),
        sa.Column("changed_by", sa.Integer(), nullable=False),
        sa.Column("changed_at", UtcDateTime(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"]),
        sa.ForeignKeyConstraint(["larger_id"], ["group.id"]),
        sa.PrimaryKeyConstraint("group_id", "larger_id"),
    )
    op.create_index("ix_family_link_larger_id", "family_link", ["larger_id"])
    op.create_table(
        "group_request",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("asker_id", sa.Integer(), nullable=False),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("asked_at", UtcDateTime(), nullable=False),
        sa.Column("is_offer", sa.Boolean(), nullable=False),
        sa.Column("state", sa.String(), nullable=False),
        sa.Column("holder_id", sa.Integer(), nullable=False),
        sa.Column("taken_by", sa.Integer(), nullable=False),
        sa.Column("due_at", UtcDateTime(), nullable=False),
        sa.ForeignKeyConstraint(["asker_id"], ["group.id"]),
        sa.PrimaryKeyConstraint("id"),
        sa.UniqueConstraint("key"),
        sqlite_autoincrement=True,
    )
    op.create_table(
        "request_side",
        sa.Column("request_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("from_id", sa.Integer(), nullable=False),
        sa.Column("since", UtcDateTime(), nullable=False),
        sa.Column("is_advice", sa.Boolean(), nullable=False),
        sa.Column("is_unknown", sa.Boolean(), nullable=False),
        sa.Column("left_at", sa.Integer(), nullable=False),
        sa.Column("is_open", sa.Boolean(), nullable=False),
        sa.Column("changed_at", UtcDateTime(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"]),
        sa.ForeignKeyConstraint(["request_id"], ["group_request.id"]),
        sa.PrimaryKeyConstraint("request_id", "group_id"),
        sa.UniqueConstraint("group_id", "number"),
    )
    op.create_index("ix_request_side_given", "request_side", ["from_id", "group_id", "since"])
    op.create_index("ix_request_side_open", "request_side", ["group_id", "is_open", "changed_at"])
    op.create_table(
        "request_step",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("request_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("kind", sa.String(), nullable=False),
        sa.Column("to_id", sa.Integer(), nullable=False),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("poll_key", sa.String(), nullable=False),
        sa.Column("due_at", UtcDateTime(), nullable=False),
        sa.Column("at", UtcDateTime(), nullable=False),
        sa.ForeignKeyConstraint(["request_id"], ["group_request.id"]),
        sa.PrimaryKeyConstraint("id"),
        sqlite_autoincrement=True,
    )
    op.create_index("ix_request_step_request_id", "request_step", ["request_id"])


def elections() -> None:
    op.create_table(
        "election",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("role", sa.String(), nullable=False),
        sa.Column("places", sa.Integer(), nullable=False),
        sa.Column("until", UtcDateTime(), nullable=False),
        sa.Column("per_organisation", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_election_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_election")),
        sa.UniqueConstraint("key", name=op.f("uq_election_key")),
        sqlite_autoincrement=True,
    )
    op.create_index("ix_election_until", "election", ["group_id", "until"])
    numbers = ("election_id", "participant", "group_id", "term", "option", "rank")
    op.create_table(
        "candidate",
        *(sa.Column(name, sa.Integer(), nullable=False) for name in numbers),
        *(sa.Column(name, sa.String(), nullable=False) for name in ("stage", "statement", "organisation")),
        *(sa.Column(name, sa.Boolean(), nullable=False) for name in ("has_place", "term_ended")),
        sa.Column("at", UtcDateTime(), nullable=False),
        sa.ForeignKeyConstraint(
            ["election_id"], ["election.id"], name=op.f("fk_candidate_election_id_election")
        ),
        sa.PrimaryKeyConstraint("election_id", "participant", name=op.f("pk_candidate")),
    )
    op.create_index("ix_candidate_group_id", "candidate", ["group_id"])
    op.add_column("rota", sa.Column("draw_limit", sa.Integer(), server_default=sa.text("0"), nullable=False))
    op.add_column("rota", sa.Column("draw_together", sa.String(), server_default="", nullable=False))


def terms_and_places() -> None:
    op.add_column("seat", sa.Column("term_until", UtcDateTime(), nullable=True))
    op.add_column("seat", sa.Column("terms", sa.Integer(), server_default=sa.text("0"), nullable=False))
    op.add_column("stakeholder", sa.Column("places", sa.String(), server_default="", nullable=False))
