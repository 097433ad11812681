"""Create the initial schema."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0001"
down_revision = None
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "api_token",
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("name", sa.String(), nullable=False),
        sa.Column("hash", sa.String(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("scope", sa.Enum("read", "write", name="tokenscope", native_enum=False, length=None), nullable=False),
        sa.Column("expires_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("last_used_at", sa.DateTime(timezone=True), nullable=True),
        sa.PrimaryKeyConstraint("key", name=op.f("pk_api_token")),
        sa.UniqueConstraint("hash", name=op.f("uq_api_token_hash")),
    )
    with op.batch_alter_table("api_token", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_api_token_account"), ["account"], unique=False)

    op.create_table(
        "delegation",
        sa.Column("account", sa.String(), nullable=False),
        sa.PrimaryKeyConstraint("account", name=op.f("pk_delegation")),
    )
    op.create_table(
        "draft",
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("account", sa.String(), nullable=True),
        sa.Column("command_path", sa.String(), nullable=False),
        sa.Column("arguments", sa.Text(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("key", name=op.f("pk_draft")),
    )
    with op.batch_alter_table("draft", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_draft_created_at"), ["created_at"], unique=False)

    op.create_table(
        "email_change",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_email_change")),
        sa.UniqueConstraint("key", name=op.f("uq_email_change_key")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("email_change", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_email_change_account"), ["account"], unique=False)
        batch_op.create_index(batch_op.f("ix_email_change_changed_at"), ["changed_at"], unique=False)

    op.create_table(
        "email_response",
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("in_reply_to", sa.String(), nullable=False),
        sa.Column("reply", sa.String(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("key", name=op.f("pk_email_response")),
    )
    with op.batch_alter_table("email_response", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_email_response_account"), ["account"], unique=False)
        batch_op.create_index(batch_op.f("ix_email_response_created_at"), ["created_at"], unique=False)

    op.create_table(
        "erased_account",
        sa.Column("hash", sa.String(), nullable=False),
        sa.PrimaryKeyConstraint("hash", name=op.f("pk_erased_account")),
    )
    op.create_table(
        "erasure_secret",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("secret", sa.String(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_erasure_secret")),
    )
    op.create_table(
        "group",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("name", sa.String(), nullable=False),
        sa.Column("normalized_name", sa.String(), nullable=False),
        sa.Column("description", sa.String(), nullable=False),
        sa.Column("terms", sa.String(), nullable=False),
        sa.Column("proposal_question", sa.String(), nullable=False),
        sa.Column("member_question", sa.String(), nullable=False),
        sa.Column("named_questions", sa.Text(), nullable=False),
        sa.Column("slug", sa.String(), nullable=False),
        sa.Column("public_from", sa.DateTime(timezone=True), nullable=True),
        sa.Column(
            "speaker_order",
            sa.Enum("fair", "first-come", name="speakerorder", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("timezone", sa.String(), nullable=False),
        sa.Column("holidays", sa.Text(), nullable=False),
        sa.Column("language", sa.String(), nullable=False),
        sa.Column(
            "status",
            sa.Enum("forming", "active", "closed", name="groupstatus", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column(
            "role_sync_mode",
            sa.Enum("off", "voters", "all_roles", name="rolesyncmode", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column(
            "join_policy",
            sa.Enum("open", "approved", "everybody", "roles", name="joinpolicy", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("join_limit_lifted_until", sa.DateTime(timezone=True), nullable=True),
        sa.Column("checklist_hidden_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("module_names", sa.Text(), nullable=False),
        sa.Column("audit_seq", sa.Integer(), nullable=False),
        sa.Column("audit_hash", sa.String(), nullable=False),
        sa.Column("last_entry_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_group")),
        sa.UniqueConstraint("key", name=op.f("uq_group_key")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("group", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_group_normalized_name"), ["normalized_name"], unique=False)
        batch_op.create_index(
            "ix_group_public",
            ["normalized_name", "id"],
            unique=False,
            sqlite_where=sa.text("public_from IS NOT NULL"),
            postgresql_where=sa.text("public_from IS NOT NULL"),
        )
        batch_op.create_index(batch_op.f("ix_group_slug"), ["slug"], unique=False)

    op.create_table(
        "handled_request",
        sa.Column("id", sa.String(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("reply", sa.String(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_handled_request")),
    )
    with op.batch_alter_table("handled_request", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_handled_request_created_at"), ["created_at"], unique=False)

    op.create_table(
        "heartbeat",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("seen_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("restoring_since", sa.DateTime(timezone=True), nullable=True),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_heartbeat")),
    )
    op.create_table(
        "job",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("kind", sa.String(), nullable=False),
        sa.Column("subject", sa.String(), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("available_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("priority", sa.Integer(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_job")),
        sa.UniqueConstraint("kind", "subject", "due_at", name=op.f("uq_job_kind_subject_due_at")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("job", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_job_due_at"), ["due_at"], unique=False)
        batch_op.create_index("ix_job_queue", ["priority", "available_at", "id"], unique=False)

    op.create_table(
        "link_attempt",
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("failure_count", sa.Integer(), nullable=False),
        sa.Column("attempted_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("account", name=op.f("pk_link_attempt")),
    )
    op.create_table(
        "linked_account",
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("issuer_account", sa.String(), nullable=False),
        sa.Column("name", sa.String(), nullable=False),
        sa.Column("linked_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("account", name=op.f("pk_linked_account")),
    )
    op.create_table(
        "outage",
        sa.Column("address_prefix", sa.String(), nullable=False),
        sa.Column("started_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("tried_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("delay_seconds", sa.Integer(), nullable=False),
        sa.Column("reason", sa.String(), nullable=False),
        sa.PrimaryKeyConstraint("address_prefix", name=op.f("pk_outage")),
    )
    op.create_table(
        "outbox",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("kind", sa.String(), nullable=False),
        sa.Column("subject", sa.String(), nullable=False),
        sa.Column("address", sa.String(), nullable=False),
        sa.Column("platform", sa.String(), nullable=False),
        sa.Column("is_card", sa.Boolean(), nullable=False),
        sa.Column(
            "state",
            sa.Enum(
                "pending",
                "sending",
                "sent",
                "dead_letter",
                "summarized",
                name="outboxstate",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("is_stale", sa.Boolean(), nullable=False),
        sa.Column("priority", sa.Integer(), nullable=False),
        sa.Column("not_before", sa.DateTime(timezone=True), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("leased_until", sa.DateTime(timezone=True), nullable=True),
        sa.Column("attempt_count", sa.Integer(), nullable=False),
        sa.Column("uncertain_attempt_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("has_duplicate_note", sa.Boolean(), nullable=False),
        sa.Column("message_ref", sa.String(), nullable=True),
        sa.Column("failure", sa.String(), nullable=True),
        sa.Column("summary_subject", sa.String(), nullable=True),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_outbox")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("outbox", schema=None) as batch_op:
        batch_op.create_index("ix_outbox_address", ["address", "state"], unique=False)
        batch_op.create_index(
            "ix_outbox_card",
            ["kind", "subject", "address"],
            unique=True,
            sqlite_where=sa.text("is_card"),
            postgresql_where=sa.text("is_card"),
        )
        batch_op.create_index(
            "ix_outbox_failure",
            ["platform", "state", "not_before"],
            unique=False,
            sqlite_where=sa.text("failure IS NOT NULL"),
            postgresql_where=sa.text("failure IS NOT NULL"),
        )
        batch_op.create_index("ix_outbox_queue", ["state", "platform", "priority", "not_before", "id"], unique=False)
        batch_op.create_index("ix_outbox_subject", ["subject", "kind", "state"], unique=False)

    op.create_table(
        "person",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("name", sa.String(), nullable=False),
        sa.Column("language", sa.String(), nullable=False),
        sa.Column("timezone", sa.String(), nullable=False),
        sa.Column("platform_locale", sa.String(), nullable=False),
        sa.Column("platform_timezone", sa.String(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_person")),
        sqlite_autoincrement=True,
    )
    op.create_table(
        "revocation",
        sa.Column("account_hash", sa.String(), nullable=False),
        sa.Column("includes_sessions", sa.Boolean(), nullable=False),
        sa.Column("revoked_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("account_hash", "includes_sessions", name=op.f("pk_revocation")),
    )
    op.create_table(
        "sent_email",
        sa.Column("message_id", sa.String(), nullable=False),
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("poll_keys", sa.Text(), nullable=False),
        sa.Column("unsubscribe_command", sa.String(), nullable=False),
        sa.Column("subject", sa.String(), nullable=False),
        sa.Column("quoted_poll_hash", sa.String(), nullable=False),
        sa.Column("sent_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("expires_at", sa.DateTime(timezone=True), nullable=False),
        sa.PrimaryKeyConstraint("message_id", name=op.f("pk_sent_email")),
    )
    with op.batch_alter_table("sent_email", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_sent_email_account"), ["account"], unique=False)
        batch_op.create_index(batch_op.f("ix_sent_email_expires_at"), ["expires_at"], unique=False)

    op.create_table(
        "server_email_quota",
        sa.Column("kind", sa.String(), nullable=False),
        sa.Column("day", sa.Date(), nullable=False),
        sa.Column("sent_count", sa.Integer(), nullable=False),
        sa.PrimaryKeyConstraint("kind", name=op.f("pk_server_email_quota")),
    )
    op.create_table(
        "vault",
        sa.Column("namespace", sa.String(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("value", sa.String(), nullable=False),
        sa.PrimaryKeyConstraint("namespace", "key", name=op.f("pk_vault")),
    )
    op.create_table(
        "account",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("ref", sa.String(), nullable=False),
        sa.Column("platform_user_id", sa.String(), nullable=True),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("is_preferred", sa.Boolean(), nullable=False),
        sa.Column("has_opted_in", sa.Boolean(), nullable=False),
        sa.Column("refused_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("left_channels", sa.Text(), nullable=False),
        sa.Column("platform_role_ids", sa.Text(), nullable=False),
        sa.Column("conversation_id", sa.String(), nullable=True),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_account_person_id_person")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_account")),
        sa.UniqueConstraint("ref", name=op.f("uq_account_ref")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("account", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_account_person_id"), ["person_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_account_platform_user_id"), ["platform_user_id"], unique=False)

    op.create_table(
        "change_notice",
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("entity_key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("seq", sa.Integer(), nullable=False),
        sa.Column("title", sa.String(), nullable=False),
        sa.Column("headline", sa.String(), nullable=False),
        sa.Column(
            "speed", sa.Enum("at_once", "daily", "digest", name="speed", native_enum=False, length=None), nullable=False
        ),
        sa.Column("deadline", sa.DateTime(timezone=True), nullable=True),
        sa.Column("is_undone", sa.Boolean(), nullable=False),
        sa.Column("buttons", sa.String(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_change_notice_group_id_group")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_change_notice_person_id_person")),
        sa.PrimaryKeyConstraint("person_id", "entity_key", name=op.f("pk_change_notice")),
    )
    with op.batch_alter_table("change_notice", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_change_notice_entity_key"), ["entity_key"], unique=False)
        batch_op.create_index(batch_op.f("ix_change_notice_group_id"), ["group_id"], unique=False)

    op.create_table(
        "digest_schedule",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column(
            "audience",
            sa.Enum("weekly", "channel", "coordinators", name="scheduleaudience", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("series", sa.Text(), nullable=True),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("period_end", sa.DateTime(timezone=True), nullable=False),
        sa.Column("issue_count", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_digest_schedule_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_digest_schedule")),
        sa.UniqueConstraint("group_id", "audience", name=op.f("uq_digest_schedule_group_id_audience")),
        sa.UniqueConstraint("key", name=op.f("uq_digest_schedule_key")),
        sqlite_autoincrement=True,
    )
    op.create_table(
        "digest_subscription",
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_digest_subscription_group_id_group")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_digest_subscription_person_id_person")),
        sa.PrimaryKeyConstraint("group_id", "person_id", name=op.f("pk_digest_subscription")),
    )
    with op.batch_alter_table("digest_subscription", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_digest_subscription_person_id"), ["person_id"], unique=False)

    op.create_table(
        "election",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column(
            "role",
            sa.Enum("observer", "member", "facilitator", "coordinator", name="role", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("seat_count", sa.Integer(), nullable=False),
        sa.Column("term_ends_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("affiliation_limit", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_election_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_election")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("election", schema=None) as batch_op:
        batch_op.create_index("ix_election_term_end", ["group_id", "term_ends_at"], unique=False)

    op.create_table(
        "invitation_quota",
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("day", sa.Date(), nullable=False),
        sa.Column("sent_count", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_invitation_quota_person_id_person")),
        sa.PrimaryKeyConstraint("person_id", name=op.f("pk_invitation_quota")),
    )
    op.create_table(
        "invitee_email",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("mailbox_digest", sa.String(), nullable=False),
        sa.Column("message_subject", sa.String(), nullable=False),
        sa.Column("is_invitation", sa.Boolean(), nullable=False),
        sa.Column("has_new_poll", sa.Boolean(), nullable=False),
        sa.Column("queued_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_invitee_email_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_invitee_email")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("invitee_email", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_invitee_email_group_id"), ["group_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_invitee_email_mailbox_digest"), ["mailbox_digest"], unique=False)
        batch_op.create_index(batch_op.f("ix_invitee_email_message_subject"), ["message_subject"], unique=False)

    op.create_table(
        "link_code",
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("hash", sa.String(), nullable=False),
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("expires_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_link_code_person_id_person")),
        sa.PrimaryKeyConstraint("person_id", name=op.f("pk_link_code")),
        sa.UniqueConstraint("hash", name=op.f("uq_link_code_hash")),
    )
    op.create_table(
        "notification",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=True),
        sa.Column("sender_id", sa.Integer(), nullable=True),
        sa.Column("group_id", sa.Integer(), nullable=True),
        sa.Column(
            "kind",
            sa.Enum(
                "new",
                "reminder",
                "overdue",
                "result",
                "requested",
                "digest",
                name="notificationkind",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("entity_key", sa.String(), nullable=False),
        sa.Column("short_id", sa.String(), nullable=False),
        sa.Column("send_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("deadline", sa.DateTime(timezone=True), nullable=True),
        sa.Column(
            "state",
            sa.Enum(
                "held", "queued", "sent", "failed", "dropped", name="deliverystate", native_enum=False, length=None
            ),
            nullable=False,
        ),
        sa.Column(
            "reason",
            sa.Enum(
                "scheduled",
                "next_message",
                "before_deadline",
                "deadline_near",
                "at_once",
                "sender_limit",
                "fallback",
                "away",
                "downtime",
                "outage",
                "not_needed",
                "nothing_to_report",
                "not_a_member",
                "invitation_limit",
                "no_address",
                "not_opted_in",
                "opted_out",
                "blocked",
                "bounced",
                "no_shared_server",
                "mention_limit",
                "rejected",
                name="deliveryreason",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("message_subject", sa.String(), nullable=True),
        sa.Column("address", sa.String(), nullable=True),
        sa.Column("is_confidential", sa.Boolean(), nullable=False),
        sa.Column("updated_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_notification_group_id_group")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_notification_person_id_person")),
        sa.ForeignKeyConstraint(
            ["sender_id"], ["person.id"], name=op.f("fk_notification_sender_id_person"), ondelete="SET NULL"
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_notification")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("notification", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_notification_entity_key"), ["entity_key"], unique=False)
        batch_op.create_index("ix_notification_message", ["address", "message_subject"], unique=False)
        batch_op.create_index("ix_notification_person", ["person_id", "state"], unique=False)
        batch_op.create_index(batch_op.f("ix_notification_sender_id"), ["sender_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_notification_updated_at"), ["updated_at"], unique=False)

    op.create_table(
        "notification_settings",
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column(
            "frequency",
            sa.Enum(
                "immediately",
                "daily",
                "weekly",
                "channel",
                "off",
                name="notificationfrequency",
                native_enum=False,
                length=None,
            ),
            nullable=True,
        ),
        sa.Column("delivery_hour", sa.Integer(), nullable=False),
        sa.Column("quiet_days", sa.Text(), nullable=False),
        sa.Column("notified_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("is_first_message", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_notification_settings_person_id_person")),
        sa.PrimaryKeyConstraint("person_id", name=op.f("pk_notification_settings")),
    )
    op.create_table(
        "notified_item",
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("entity_key", sa.String(), nullable=False),
        sa.Column(
            "kind",
            sa.Enum(
                "new",
                "reminder",
                "overdue",
                "result",
                "requested",
                "digest",
                name="notificationkind",
                native_enum=False,
                length=None,
            ),
            nullable=True,
        ),
        sa.Column("message_subject", sa.String(), nullable=True),
        sa.Column("position", sa.Integer(), nullable=True),
        sa.Column("replacement_text", sa.String(), nullable=False),
        sa.Column("text_hash", sa.String(), nullable=False),
        sa.Column("requester_id", sa.Integer(), nullable=True),
        sa.Column("deadline", sa.DateTime(timezone=True), nullable=True),
        sa.Column("notified_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("is_delivered", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_notified_item_person_id_person")),
        sa.ForeignKeyConstraint(
            ["requester_id"], ["person.id"], name=op.f("fk_notified_item_requester_id_person"), ondelete="SET NULL"
        ),
        sa.PrimaryKeyConstraint("person_id", "entity_key", name=op.f("pk_notified_item")),
    )
    with op.batch_alter_table("notified_item", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_notified_item_requester_id"), ["requester_id"], unique=False)

    op.create_table(
        "parent_link",
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("parent_id", sa.Integer(), nullable=False),
        sa.Column(
            "state",
            sa.Enum("proposed", "agreed", "ended", name="parentlinkstatus", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("ends_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("reason", sa.String(), nullable=False),
        sa.Column("changed_by_group_id", sa.Integer(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["changed_by_group_id"], ["group.id"], name=op.f("fk_parent_link_changed_by_group_id_group")
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_parent_link_group_id_group")),
        sa.ForeignKeyConstraint(["parent_id"], ["group.id"], name=op.f("fk_parent_link_parent_id_group")),
        sa.PrimaryKeyConstraint("group_id", "parent_id", name=op.f("pk_parent_link")),
    )
    with op.batch_alter_table("parent_link", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_parent_link_parent_id"), ["parent_id"], unique=False)

    op.create_table(
        "participant",
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("name", sa.String(), nullable=False),
        sa.Column("normalized_name", sa.String(), nullable=False),
        sa.Column("name_skeleton", sa.String(), nullable=False),
        sa.Column("audit_salt", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_participant_group_id_group")),
        sa.PrimaryKeyConstraint("group_id", "number", name=op.f("pk_participant")),
    )
    with op.batch_alter_table("participant", schema=None) as batch_op:
        batch_op.create_index("ix_participant_name_skeleton", ["group_id", "name_skeleton"], unique=False)

    op.create_table(
        "retention_countdown",
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("is_keep_requested", sa.Boolean(), nullable=False),
        sa.Column("started_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("is_warned", sa.Boolean(), nullable=False),
        sa.Column("elapsed_days", sa.Integer(), nullable=False),
        sa.Column("last_counted_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_retention_countdown_person_id_person")),
        sa.PrimaryKeyConstraint("person_id", name=op.f("pk_retention_countdown")),
    )
    op.create_table(
        "rotation",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("role", sa.String(), nullable=False),
        sa.Column("series", sa.Text(), nullable=False),
        sa.Column("follows_meetings", sa.Boolean(), nullable=False),
        sa.Column("balances_named_people", sa.Boolean(), nullable=False),
        sa.Column("reordered_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column(
            "turn_sharing",
            sa.Enum("equal", "members", name="turnsharingrule", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("holders_per_turn", sa.Integer(), nullable=False),
        sa.Column("tiebreak_seed", sa.String(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("has_ended", sa.Boolean(), nullable=False),
        sa.Column("announces_handovers", sa.Boolean(), nullable=False),
        sa.Column("platform_role_address", sa.String(), nullable=True),
        sa.Column("platform_role_name", sa.String(), nullable=True),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_rotation_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_rotation")),
        sa.UniqueConstraint("group_id", "number", name=op.f("uq_rotation_group_id_number")),
        sa.UniqueConstraint("key", name=op.f("uq_rotation_key")),
        sqlite_autoincrement=True,
    )
    op.create_table(
        "short_id_counter",
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("kind", sa.String(), nullable=False),
        sa.Column("last_number", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_short_id_counter_group_id_group")),
        sa.PrimaryKeyConstraint("group_id", "kind", name=op.f("pk_short_id_counter")),
    )
    op.create_table(
        "stakeholder",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("name", sa.String(), nullable=False),
        sa.Column("normalized_name", sa.String(), nullable=False),
        sa.Column("position", sa.Integer(), nullable=False),
        sa.Column("is_closed", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_stakeholder_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_stakeholder")),
        sa.UniqueConstraint("group_id", "normalized_name", name=op.f("uq_stakeholder_group_id_normalized_name")),
        sqlite_autoincrement=True,
    )
    op.create_table(
        "audit_entry",
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("seq", sa.Integer(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("actor_number", sa.Integer(), nullable=True),
        sa.Column("kind", sa.String(), nullable=False),
        sa.Column("subject", sa.String(), nullable=False),
        sa.Column("body", sa.String(), nullable=False),
        sa.Column("hash", sa.String(), nullable=False),
        sa.Column("changes", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "actor_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_audit_entry_group_id_actor_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_audit_entry_group_id_group")),
        sa.PrimaryKeyConstraint("group_id", "seq", name=op.f("pk_audit_entry")),
    )
    with op.batch_alter_table("audit_entry", schema=None) as batch_op:
        batch_op.create_index("ix_audit_entry_actor", ["group_id", "actor_number", "created_at"], unique=False)
        batch_op.create_index("ix_audit_entry_group_subject", ["group_id", "subject"], unique=False)

    op.create_table(
        "candidate",
        sa.Column("election_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("entered_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column(
            "status",
            sa.Enum(
                "not_standing",
                "standing",
                "withdrawn",
                "elected",
                "offered_vacancy",
                "declined",
                "filled_vacancy",
                name="candidatestatus",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("statement", sa.String(), nullable=False),
        sa.Column("organization", sa.String(), nullable=False),
        sa.Column("term_number", sa.Integer(), nullable=False),
        sa.Column("option_number", sa.Integer(), nullable=True),
        sa.Column("rank", sa.Integer(), nullable=True),
        sa.Column("has_seat", sa.Boolean(), nullable=False),
        sa.Column("has_term_ended", sa.Boolean(), nullable=False),
        sa.Column("is_term_at_stake", sa.Boolean(), nullable=False),
        sa.Column("nomination_seq", sa.Integer(), nullable=True),
        sa.Column("offered_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("was_passed_over", sa.Boolean(), nullable=False),
        sa.Column(
            "blocking_seat_limit",
            sa.Enum(
                "stakeholder_group", "region", "organisation", name="seatlimitkind", native_enum=False, length=None
            ),
            nullable=True,
        ),
        sa.Column("blocking_seat_count", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(["election_id"], ["election.id"], name=op.f("fk_candidate_election_id_election")),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_candidate_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_candidate_group_id_group")),
        sa.PrimaryKeyConstraint("election_id", "participant_number", name=op.f("pk_candidate")),
    )
    with op.batch_alter_table("candidate", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_candidate_group_id"), ["group_id"], unique=False)

    op.create_table(
        "channel",
        sa.Column("address", sa.String(), nullable=False),
        sa.Column("shared_address", sa.String(), nullable=False),
        sa.Column("listed_workspace", sa.String(), nullable=True),
        sa.Column("name", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("added_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("next_sync_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("synced_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("is_sync_unfinished", sa.Boolean(), nullable=False),
        sa.Column("owner_number", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "owner_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_channel_group_id_owner_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_channel_group_id_group")),
        sa.PrimaryKeyConstraint("address", name=op.f("pk_channel")),
    )
    with op.batch_alter_table("channel", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_channel_group_id"), ["group_id"], unique=False)
        batch_op.create_index("ix_channel_listed", ["listed_workspace", "group_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_channel_next_sync_at"), ["next_sync_at"], unique=False)
        batch_op.create_index(batch_op.f("ix_channel_shared_address"), ["shared_address"], unique=False)

    op.create_table(
        "charter",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("version", sa.Integer(), nullable=True),
        sa.Column("overrides", sa.Text(), nullable=False),
        sa.Column("rules", sa.Text(), nullable=False),
        sa.Column("proposer_number", sa.Integer(), nullable=False),
        sa.Column("proposed_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("adopted_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "proposer_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_charter_group_id_proposer_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_charter_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_charter")),
        sa.UniqueConstraint("group_id", "version", name=op.f("uq_charter_group_id_version")),
        sa.UniqueConstraint("key", name=op.f("uq_charter_key")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("charter", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_charter_group_id"), ["group_id"], unique=False)

    op.create_table(
        "digest_issue",
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("digest_id", sa.Integer(), nullable=False),
        sa.Column("period_start", sa.DateTime(timezone=True), nullable=False),
        sa.Column("period_end", sa.DateTime(timezone=True), nullable=False),
        sa.Column("result_poll_keys", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(
            ["digest_id"], ["digest_schedule.id"], name=op.f("fk_digest_issue_digest_id_digest_schedule")
        ),
        sa.PrimaryKeyConstraint("key", name=op.f("pk_digest_issue")),
    )
    with op.batch_alter_table("digest_issue", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_digest_issue_digest_id"), ["digest_id"], unique=False)

    op.create_table(
        "glossary_entry",
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("normalized_term", sa.String(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("term", sa.String(), nullable=False),
        sa.Column("definition", sa.String(), nullable=False),
        sa.Column("link", sa.String(), nullable=False),
        sa.Column("author_number", sa.Integer(), nullable=False),
        sa.Column("updated_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "author_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_glossary_entry_group_id_author_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_glossary_entry_group_id_group")),
        sa.PrimaryKeyConstraint("group_id", "normalized_term", name=op.f("pk_glossary_entry")),
        sa.UniqueConstraint("key", name=op.f("uq_glossary_entry_key")),
    )
    op.create_table(
        "liaison_request",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("sender_group_id", sa.Integer(), nullable=False),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("sent_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("is_offer", sa.Boolean(), nullable=False),
        sa.Column("helper_number", sa.Integer(), nullable=True),
        sa.Column(
            "state",
            sa.Enum(
                "offered",
                "waiting",
                "in_progress",
                "answered",
                "disputed",
                "done",
                "declined",
                "withdrawn",
                "lapsed",
                name="liaisonstatus",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("assigned_group_id", sa.Integer(), nullable=True),
        sa.Column("claimant_number", sa.Integer(), nullable=True),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["assigned_group_id", "claimant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_liaison_request_assigned_group_id_claimant_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["assigned_group_id"], ["group.id"], name=op.f("fk_liaison_request_assigned_group_id_group")
        ),
        sa.ForeignKeyConstraint(
            ["sender_group_id", "helper_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_liaison_request_sender_group_id_helper_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["sender_group_id"], ["group.id"], name=op.f("fk_liaison_request_sender_group_id_group")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_liaison_request")),
        sa.UniqueConstraint("key", name=op.f("uq_liaison_request_key")),
        sqlite_autoincrement=True,
    )
    op.create_table(
        "linked_participant",
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_linked_participant_group_id_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_linked_participant_group_id_group")),
        sa.PrimaryKeyConstraint("account", "group_id", "number", name=op.f("pk_linked_participant")),
    )
    op.create_table(
        "mailing_list_request",
        sa.Column("address", sa.String(), nullable=False),
        sa.Column("confirmation_code", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("requester_number", sa.Integer(), nullable=False),
        sa.Column("requested_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "requester_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_mailing_list_request_group_id_requester_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_mailing_list_request_group_id_group")),
        sa.PrimaryKeyConstraint("address", name=op.f("pk_mailing_list_request")),
        sa.UniqueConstraint("confirmation_code", name=op.f("uq_mailing_list_request_confirmation_code")),
    )
    op.create_table(
        "meeting",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column(
            "state",
            sa.Enum("planned", "running", "ended", "cancelled", name="meetingstatus", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("title", sa.String(), nullable=False),
        sa.Column("link", sa.String(), nullable=False),
        sa.Column("starts_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("duration_minutes", sa.Integer(), nullable=False),
        sa.Column("series", sa.Text(), nullable=True),
        sa.Column("occurrence_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("resumes_after", sa.DateTime(timezone=True), nullable=True),
        sa.Column("creator_number", sa.Integer(), nullable=False),
        sa.Column("event_address", sa.String(), nullable=True),
        sa.Column("planned_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("calendar_sequence", sa.Integer(), nullable=False),
        sa.Column("is_agenda_posted", sa.Boolean(), nullable=False),
        sa.Column("is_confirmed", sa.Boolean(), nullable=False),
        sa.Column("began_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("ended_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("approved_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("began_seq", sa.Integer(), nullable=True),
        sa.Column("ended_seq", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "creator_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_meeting_group_id_creator_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_meeting_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_meeting")),
        sa.UniqueConstraint("group_id", "number", name=op.f("uq_meeting_group_id_number")),
        sa.UniqueConstraint("key", name=op.f("uq_meeting_key")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("meeting", schema=None) as batch_op:
        batch_op.create_index("ix_meeting_start", ["group_id", "state", "starts_at"], unique=False)

    op.create_table(
        "reminder",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("author_number", sa.Integer(), nullable=False),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("message_url", sa.String(), nullable=True),
        sa.Column(
            "audience",
            sa.Enum("author", "group", "others", name="audiencekind", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column(
            "alert", sa.Enum("here", "channel", name="channelalert", native_enum=False, length=None), nullable=True
        ),
        sa.Column("alert_address", sa.String(), nullable=True),
        sa.Column("stakeholder_id", sa.Integer(), nullable=True),
        sa.Column("rotation_id", sa.Integer(), nullable=True),
        sa.Column("series", sa.Text(), nullable=True),
        sa.Column("timezone", sa.String(), nullable=False),
        sa.Column("snoozed_until", sa.DateTime(timezone=True), nullable=True),
        sa.Column("completed_until", sa.DateTime(timezone=True), nullable=True),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("fired_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("message_subject", sa.String(), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "author_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_reminder_group_id_author_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_reminder_group_id_group")),
        sa.ForeignKeyConstraint(["rotation_id"], ["rotation.id"], name=op.f("fk_reminder_rotation_id_rotation")),
        sa.ForeignKeyConstraint(
            ["stakeholder_id"], ["stakeholder.id"], name=op.f("fk_reminder_stakeholder_id_stakeholder")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_reminder")),
        sa.UniqueConstraint("group_id", "number", name=op.f("uq_reminder_group_id_number")),
        sa.UniqueConstraint("key", name=op.f("uq_reminder_key")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("reminder", schema=None) as batch_op:
        batch_op.create_index("ix_reminder_due", ["group_id", "author_number", "due_at"], unique=False)
        batch_op.create_index("ix_reminder_fired", ["group_id", "author_number", "fired_at"], unique=False)
        batch_op.create_index(
            "ix_reminder_for_others",
            ["group_id", "fired_at"],
            unique=False,
            sqlite_where=sa.text("audience = 'others'"),
            postgresql_where=sa.text("audience = 'others'"),
        )
        batch_op.create_index(
            "ix_reminder_message",
            ["message_subject"],
            unique=False,
            sqlite_where=sa.text("message_subject IS NOT NULL"),
            postgresql_where=sa.text("message_subject IS NOT NULL"),
        )

    op.create_table(
        "role_mapping",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("workspace", sa.String(), nullable=False),
        sa.Column("platform_role_id", sa.String(), nullable=False),
        sa.Column("name", sa.String(), nullable=False),
        sa.Column("stakeholder_id", sa.Integer(), nullable=True),
        sa.Column(
            "role",
            sa.Enum("observer", "member", "facilitator", "coordinator", name="role", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("is_mentionable", sa.Boolean(), nullable=False),
        sa.Column("verified_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("is_deleted", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_role_mapping_group_id_group")),
        sa.ForeignKeyConstraint(
            ["stakeholder_id"], ["stakeholder.id"], name=op.f("fk_role_mapping_stakeholder_id_stakeholder")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_role_mapping")),
        sa.UniqueConstraint("group_id", "platform_role_id", name=op.f("uq_role_mapping_group_id_platform_role_id")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("role_mapping", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_role_mapping_platform_role_id"), ["platform_role_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_role_mapping_workspace"), ["workspace"], unique=False)

    op.create_table(
        "rotated_role",
        sa.Column("rotation_id", sa.Integer(), nullable=False),
        sa.Column("platform_role_id", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(["rotation_id"], ["rotation.id"], name=op.f("fk_rotated_role_rotation_id_rotation")),
        sa.PrimaryKeyConstraint("rotation_id", "platform_role_id", name=op.f("pk_rotated_role")),
    )
    with op.batch_alter_table("rotated_role", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_rotated_role_platform_role_id"), ["platform_role_id"], unique=False)

    op.create_table(
        "rotation_opt_out",
        sa.Column("rotation_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column("is_opted_out", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_rotation_opt_out_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["rotation_id"], ["rotation.id"], name=op.f("fk_rotation_opt_out_rotation_id_rotation")
        ),
        sa.PrimaryKeyConstraint("rotation_id", "participant_number", name=op.f("pk_rotation_opt_out")),
    )
    op.create_table(
        "rotation_participant",
        sa.Column("rotation_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column("position", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_rotation_participant_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["rotation_id"], ["rotation.id"], name=op.f("fk_rotation_participant_rotation_id_rotation")
        ),
        sa.PrimaryKeyConstraint("rotation_id", "participant_number", name=op.f("pk_rotation_participant")),
    )
    op.create_table(
        "rotation_stakeholder",
        sa.Column("rotation_id", sa.Integer(), nullable=False),
        sa.Column("stakeholder_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["rotation_id"], ["rotation.id"], name=op.f("fk_rotation_stakeholder_rotation_id_rotation")
        ),
        sa.ForeignKeyConstraint(
            ["stakeholder_id"], ["stakeholder.id"], name=op.f("fk_rotation_stakeholder_stakeholder_id_stakeholder")
        ),
        sa.PrimaryKeyConstraint("rotation_id", "stakeholder_id", name=op.f("pk_rotation_stakeholder")),
    )
    op.create_table(
        "seat_limit",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column(
            "kind",
            sa.Enum(
                "stakeholder_group", "region", "organisation", name="seatlimitkind", native_enum=False, length=None
            ),
            nullable=False,
        ),
        sa.Column("stakeholder_id", sa.Integer(), nullable=True),
        sa.Column("region", sa.String(), nullable=False),
        sa.Column("maximum", sa.Integer(), nullable=False),
        sa.Column("is_percentage", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_seat_limit_group_id_group")),
        sa.ForeignKeyConstraint(
            ["stakeholder_id"], ["stakeholder.id"], name=op.f("fk_seat_limit_stakeholder_id_stakeholder")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_seat_limit")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("seat_limit", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_seat_limit_group_id"), ["group_id"], unique=False)

    op.create_table(
        "webhook",
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("host", sa.String(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("owner_number", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "owner_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_webhook_group_id_owner_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_webhook_group_id_group")),
        sa.PrimaryKeyConstraint("key", name=op.f("pk_webhook")),
    )
    with op.batch_alter_table("webhook", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_webhook_group_id"), ["group_id"], unique=False)

    op.create_table(
        "agenda_item",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("position", sa.Integer(), nullable=False),
        sa.Column("author_number", sa.Integer(), nullable=True),
        sa.Column("text_seq", sa.Integer(), nullable=True),
        sa.Column("title", sa.String(), nullable=False),
        sa.Column("short_ids", sa.Text(), nullable=False),
        sa.Column("duration_minutes", sa.Integer(), nullable=True),
        sa.Column("taken_up_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "author_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_agenda_item_group_id_author_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_agenda_item_group_id_group")),
        sa.ForeignKeyConstraint(["meeting_id"], ["meeting.id"], name=op.f("fk_agenda_item_meeting_id_meeting")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_agenda_item")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("agenda_item", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_agenda_item_group_id"), ["group_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_agenda_item_meeting_id"), ["meeting_id"], unique=False)

    op.create_table(
        "approved_minutes",
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("public_text", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(["meeting_id"], ["meeting.id"], name=op.f("fk_approved_minutes_meeting_id_meeting")),
        sa.PrimaryKeyConstraint("meeting_id", name=op.f("pk_approved_minutes")),
    )
    op.create_table(
        "attendance",
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column(
            "rsvp",
            sa.Enum("attending", "apologies", "present", name="rsvpresponse", native_enum=False, length=None),
            nullable=True,
        ),
        sa.Column("arrived_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("marked_by_number", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "marked_by_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_attendance_group_id_marked_by_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_attendance_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_attendance_group_id_group")),
        sa.ForeignKeyConstraint(["meeting_id"], ["meeting.id"], name=op.f("fk_attendance_meeting_id_meeting")),
        sa.PrimaryKeyConstraint("meeting_id", "participant_number", name=op.f("pk_attendance")),
    )
    op.create_table(
        "personal_value",
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("seq", sa.Integer(), nullable=False),
        sa.Column("field", sa.String(), nullable=False),
        sa.Column("salt", sa.String(), nullable=False),
        sa.Column("value", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "seq"],
            ["audit_entry.group_id", "audit_entry.seq"],
            name=op.f("fk_personal_value_group_id_seq_audit_entry"),
        ),
        sa.PrimaryKeyConstraint("group_id", "seq", "field", name=op.f("pk_personal_value")),
    )
    op.create_table(
        "poll",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("proposer_number", sa.Integer(), nullable=False),
        sa.Column("question", sa.String(), nullable=False),
        sa.Column("options", sa.Text(), nullable=False),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("link", sa.String(), nullable=False),
        sa.Column("text_versions", sa.Text(), nullable=False),
        sa.Column("version_number", sa.Integer(), nullable=False),
        sa.Column("edited_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("corrected_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("audit_salt", sa.String(), nullable=False),
        sa.Column("purpose", sa.String(), nullable=True),
        sa.Column("participant_numbers", sa.Text(), nullable=False),
        sa.Column("previous_poll_id", sa.Integer(), nullable=True),
        sa.Column("meeting_number", sa.Integer(), nullable=True),
        sa.Column(
            "method",
            sa.Enum(
                "vote",
                "choice",
                "approval",
                "consent",
                "gradients",
                "fist",
                "lazy-consensus",
                "call-for-consensus",
                "rough-consensus",
                "hum",
                "ranked",
                "score",
                "dots",
                "houses",
                "availability",
                "comments",
                "signatures",
                "nominations",
                name="votingmethod",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("rules", sa.Text(), nullable=False),
        sa.Column(
            "visibility",
            sa.Enum("open", "after", "secret", name="votevisibility", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column(
            "reason_policy",
            sa.Enum("optional", "required", name="reasonpolicy", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("is_binding", sa.Boolean(), nullable=False),
        sa.Column("is_check_in", sa.Boolean(), nullable=False),
        sa.Column("publishes_responses_together", sa.Boolean(), nullable=False),
        sa.Column("roll_sizes", sa.Text(), nullable=False),
        sa.Column(
            "state",
            sa.Enum("scheduled", "open", "closed", "cancelled", name="pollstatus", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("shared_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("opens_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("closes_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("is_extended", sa.Boolean(), nullable=False),
        sa.Column("last_call", sa.Text(), nullable=True),
        sa.Column("holidays", sa.Text(), nullable=False),
        sa.Column("interrupted_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("restore", sa.Text(), nullable=True),
        sa.Column("ended_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("result", sa.Text(), nullable=True),
        sa.Column("event_starts_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("event_updated_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("event_revision", sa.Integer(), nullable=False),
        sa.Column("parent_id", sa.Integer(), nullable=True),
        sa.Column("item_number", sa.String(), nullable=False),
        sa.Column("item_count", sa.Integer(), nullable=False),
        sa.Column("last_checked_membership_id", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "meeting_number"],
            ["meeting.group_id", "meeting.number"],
            name=op.f("fk_poll_group_id_meeting_number_meeting"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "proposer_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_poll_group_id_proposer_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_poll_group_id_group")),
        sa.ForeignKeyConstraint(["parent_id"], ["poll.id"], name=op.f("fk_poll_parent_id_poll")),
        sa.ForeignKeyConstraint(["previous_poll_id"], ["poll.id"], name=op.f("fk_poll_previous_poll_id_poll")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_poll")),
        sa.UniqueConstraint("group_id", "number", "item_number", name=op.f("uq_poll_group_id_number_item_number")),
        sa.UniqueConstraint("key", name=op.f("uq_poll_key")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("poll", schema=None) as batch_op:
        batch_op.create_index("ix_poll_group_end", ["group_id", "ended_at"], unique=False)
        batch_op.create_index("ix_poll_group_event", ["group_id", "event_starts_at"], unique=False)
        batch_op.create_index("ix_poll_group_state", ["group_id", "state"], unique=False)
        batch_op.create_index(batch_op.f("ix_poll_parent_id"), ["parent_id"], unique=False)

    op.create_table(
        "reminder_addressee",
        sa.Column("reminder_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_reminder_addressee_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["reminder_id"], ["reminder.id"], name=op.f("fk_reminder_addressee_reminder_id_reminder")
        ),
        sa.PrimaryKeyConstraint("reminder_id", "participant_number", name=op.f("pk_reminder_addressee")),
    )
    op.create_table(
        "reminder_recipient",
        sa.Column("reminder_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column("is_pending", sa.Boolean(), nullable=False),
        sa.Column("is_muted", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_reminder_recipient_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["reminder_id"], ["reminder.id"], name=op.f("fk_reminder_recipient_reminder_id_reminder")
        ),
        sa.PrimaryKeyConstraint("reminder_id", "participant_number", name=op.f("pk_reminder_recipient")),
    )
    op.create_table(
        "sent_decision",
        sa.Column("webhook_key", sa.String(), nullable=False),
        sa.Column("decision_short_id", sa.String(), nullable=False),
        sa.Column("state_hash", sa.String(), nullable=False),
        sa.Column("is_implemented", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["webhook_key"], ["webhook.key"], name=op.f("fk_sent_decision_webhook_key_webhook")),
        sa.PrimaryKeyConstraint("webhook_key", "decision_short_id", name=op.f("pk_sent_decision")),
    )
    op.create_table(
        "speech",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("meeting_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("speaker_number", sa.Integer(), nullable=False),
        sa.Column("agenda_position", sa.Integer(), nullable=False),
        sa.Column("is_next_speaker", sa.Boolean(), nullable=False),
        sa.Column("speaking_order", sa.Integer(), nullable=True),
        sa.Column("is_point_of_order", sa.Boolean(), nullable=False),
        sa.Column("subject", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "speaker_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_speech_group_id_speaker_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_speech_group_id_group")),
        sa.ForeignKeyConstraint(["meeting_id"], ["meeting.id"], name=op.f("fk_speech_meeting_id_meeting")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_speech")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("speech", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_speech_meeting_id"), ["meeting_id"], unique=False)

    op.create_table(
        "turn",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("rotation_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("starts_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("ends_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column(
            "state",
            sa.Enum(
                "planned",
                "assigned",
                "running",
                "ended",
                "skipped",
                "cancelled",
                name="turnstatus",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("backup_number", sa.Integer(), nullable=True),
        sa.Column("meeting_number", sa.Integer(), nullable=True),
        sa.Column("calendar_sequence", sa.Integer(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("rescheduled_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("swap_requester_number", sa.Integer(), nullable=True),
        sa.Column("swap_partner_number", sa.Integer(), nullable=True),
        sa.Column("swap_turn_id", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "backup_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_turn_group_id_backup_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "meeting_number"],
            ["meeting.group_id", "meeting.number"],
            name=op.f("fk_turn_group_id_meeting_number_meeting"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "swap_partner_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_turn_group_id_swap_partner_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "swap_requester_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_turn_group_id_swap_requester_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_turn_group_id_group")),
        sa.ForeignKeyConstraint(["rotation_id"], ["rotation.id"], name=op.f("fk_turn_rotation_id_rotation")),
        sa.ForeignKeyConstraint(["swap_turn_id"], ["turn.id"], name=op.f("fk_turn_swap_turn_id_turn")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_turn")),
        sa.UniqueConstraint("group_id", "number", name=op.f("uq_turn_group_id_number")),
        sa.UniqueConstraint("key", name=op.f("uq_turn_key")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("turn", schema=None) as batch_op:
        batch_op.create_index("ix_turn_group_end", ["group_id", "ends_at"], unique=False)
        batch_op.create_index("ix_turn_group_state", ["group_id", "state"], unique=False)
        batch_op.create_index("ix_turn_rotation_start", ["rotation_id", "starts_at"], unique=False)
        batch_op.create_index(batch_op.f("ix_turn_swap_turn_id"), ["swap_turn_id"], unique=False)

    op.create_table(
        "decision",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("item_number", sa.String(), nullable=False),
        sa.Column(
            "state",
            sa.Enum(
                "in_force",
                "challenged",
                "answered",
                "appealed",
                "superseded",
                "set-aside",
                name="decisionstatus",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("outcome", sa.String(), nullable=True),
        sa.Column("winning_options", sa.Text(), nullable=False),
        sa.Column("is_adopted", sa.Boolean(), nullable=False),
        sa.Column("declarer_number", sa.Integer(), nullable=True),
        sa.Column("decided_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("rationale_seq", sa.Integer(), nullable=True),
        sa.Column("challenge_until", sa.DateTime(timezone=True), nullable=True),
        sa.Column("appeal_until", sa.DateTime(timezone=True), nullable=True),
        sa.Column("appeal_suspended_until", sa.DateTime(timezone=True), nullable=True),
        sa.Column("review_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("replaced_by_id", sa.Integer(), nullable=True),
        sa.Column("status_requested_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("changed_seq", sa.Integer(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "declarer_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_decision_group_id_declarer_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_decision_group_id_group")),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_decision_poll_id_poll")),
        sa.ForeignKeyConstraint(["replaced_by_id"], ["decision.id"], name=op.f("fk_decision_replaced_by_id_decision")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_decision")),
        sa.UniqueConstraint("group_id", "number", "item_number", name=op.f("uq_decision_group_id_number_item_number")),
        sa.UniqueConstraint("key", name=op.f("uq_decision_key")),
        sa.UniqueConstraint("poll_id", name=op.f("uq_decision_poll_id")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("decision", schema=None) as batch_op:
        batch_op.create_index("ix_decision_challenge", ["group_id", "challenge_until"], unique=False)
        batch_op.create_index("ix_decision_changed", ["group_id", "changed_at"], unique=False)
        batch_op.create_index("ix_decision_follow_up", ["group_id", "status_requested_at"], unique=False)
        batch_op.create_index("ix_decision_group_state", ["group_id", "state"], unique=False)
        batch_op.create_index(batch_op.f("ix_decision_replaced_by_id"), ["replaced_by_id"], unique=False)
        batch_op.create_index("ix_decision_review", ["group_id", "review_at"], unique=False)

    op.create_table(
        "disclosure",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("author_number", sa.Integer(), nullable=False),
        sa.Column(
            "question",
            sa.Enum(
                "impact",
                "ai",
                "jurisdiction",
                "interest",
                "capacity",
                "contact",
                "proposal",
                name="disclosurequestion",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("poll_id", sa.Integer(), nullable=True),
        sa.Column("prompt", sa.String(), nullable=False),
        sa.Column("jurisdiction", sa.String(), nullable=False),
        sa.Column(
            "choice",
            sa.Enum(
                "none",
                "assisted",
                "generated",
                "compatible",
                "conflicts",
                "unknown",
                "personal",
                "organisation",
                "instructed",
                "not-stated",
                "unchanged",
                name="disclosurechoice",
                native_enum=False,
                length=None,
            ),
            nullable=True,
        ),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("seq", sa.Integer(), nullable=True),
        sa.Column("answered_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("requested_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "author_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_disclosure_group_id_author_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_disclosure_group_id_group")),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_disclosure_poll_id_poll")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_disclosure")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("disclosure", schema=None) as batch_op:
        batch_op.create_index("ix_disclosure_participant", ["group_id", "author_number", "question"], unique=False)
        batch_op.create_index(batch_op.f("ix_disclosure_poll_id"), ["poll_id"], unique=False)
        batch_op.create_index(
            "ix_disclosure_requested",
            ["group_id", "author_number", "requested_at"],
            unique=False,
            sqlite_where=sa.text("requested_at IS NOT NULL"),
            postgresql_where=sa.text("requested_at IS NOT NULL"),
        )

    op.create_table(
        "liaison_event",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("request_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column(
            "kind",
            sa.Enum(
                "sent",
                "offered",
                "help_offered",
                "claimed",
                "referred",
                "progress_reported",
                "responded",
                "disputed",
                "accepted",
                "declined",
                "withdrawn",
                "lapsed",
                name="liaisoneventkind",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("to_group_id", sa.Integer(), nullable=True),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("poll_id", sa.Integer(), nullable=True),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_liaison_event_group_id_group")),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_liaison_event_poll_id_poll")),
        sa.ForeignKeyConstraint(
            ["request_id"], ["liaison_request.id"], name=op.f("fk_liaison_event_request_id_liaison_request")
        ),
        sa.ForeignKeyConstraint(["to_group_id"], ["group.id"], name=op.f("fk_liaison_event_to_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_liaison_event")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("liaison_event", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_liaison_event_request_id"), ["request_id"], unique=False)

    op.create_table(
        "membership",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("stakeholder_id", sa.Integer(), nullable=True),
        sa.Column("stakeholder_changed_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column(
            "role",
            sa.Enum("observer", "member", "facilitator", "coordinator", name="role", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("region", sa.String(), nullable=False),
        sa.Column("affiliation", sa.String(), nullable=False),
        sa.Column("is_pending_approval", sa.Boolean(), nullable=False),
        sa.Column("platform_role_id", sa.String(), nullable=True),
        sa.Column("deactivated_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("has_lost_platform_role", sa.Boolean(), nullable=False),
        sa.Column("started_by_email", sa.Boolean(), nullable=False),
        sa.Column(
            "join_method",
            sa.Enum(
                "founder",
                "added",
                "invited",
                "joined",
                "approved",
                "role",
                "guest",
                name="joinmethod",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column(
            "invitation_status",
            sa.Enum(
                "pending",
                "queued",
                "sent",
                "paused",
                "exhausted",
                name="invitationstatus",
                native_enum=False,
                length=None,
            ),
            nullable=True,
        ),
        sa.Column("invitation_note", sa.String(), nullable=True),
        sa.Column("invited_mailbox_digest", sa.String(), nullable=True),
        sa.Column("namesake_number", sa.Integer(), nullable=True),
        sa.Column(
            "requested_role",
            sa.Enum("observer", "member", "facilitator", "coordinator", name="role", native_enum=False, length=None),
            nullable=True,
        ),
        sa.Column("requested_stakeholder_id", sa.Integer(), nullable=True),
        sa.Column("reviewed_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("role_changed_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("can_vote", sa.Boolean(), nullable=False),
        sa.Column("added_by_number", sa.Integer(), nullable=True),
        sa.Column("joined_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("ended_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("is_removed", sa.Boolean(), nullable=False),
        sa.Column(
            "temporary_role",
            sa.Enum("observer", "member", "facilitator", "coordinator", name="role", native_enum=False, length=None),
            nullable=True,
        ),
        sa.Column("temporary_role_until", sa.DateTime(timezone=True), nullable=True),
        sa.Column("term_ends_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("term_count", sa.Integer(), nullable=False),
        sa.Column("mandate_poll_id", sa.Integer(), nullable=True),
        sa.Column(
            "mapped_role",
            sa.Enum("observer", "member", "facilitator", "coordinator", name="role", native_enum=False, length=None),
            nullable=True,
        ),
        sa.Column("held_since", sa.DateTime(timezone=True), nullable=False),
        sa.Column("audit_salt", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "added_by_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_membership_group_id_added_by_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "namesake_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_membership_group_id_namesake_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_membership_group_id_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_membership_group_id_group")),
        sa.ForeignKeyConstraint(["mandate_poll_id"], ["poll.id"], name=op.f("fk_membership_mandate_poll_id_poll")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_membership_person_id_person")),
        sa.ForeignKeyConstraint(
            ["requested_stakeholder_id"],
            ["stakeholder.id"],
            name=op.f("fk_membership_requested_stakeholder_id_stakeholder"),
        ),
        sa.ForeignKeyConstraint(
            ["stakeholder_id"], ["stakeholder.id"], name=op.f("fk_membership_stakeholder_id_stakeholder")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_membership")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("membership", schema=None) as batch_op:
        batch_op.create_index(
            "ix_membership_current",
            ["group_id", "person_id"],
            unique=True,
            sqlite_where=sa.text("ended_at IS NULL"),
            postgresql_where=sa.text("ended_at IS NULL"),
        )
        batch_op.create_index(
            "ix_membership_ended",
            ["group_id", "ended_at"],
            unique=False,
            sqlite_where=sa.text("ended_at IS NOT NULL"),
            postgresql_where=sa.text("ended_at IS NOT NULL"),
        )
        batch_op.create_index(batch_op.f("ix_membership_group_id"), ["group_id"], unique=False)
        batch_op.create_index("ix_membership_number", ["group_id", "number"], unique=False)
        batch_op.create_index("ix_membership_person", ["person_id", "group_id"], unique=False)

    op.create_table(
        "objection",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column(
            "kind",
            sa.Enum(
                "objection",
                "comment",
                "public_comment",
                "discussion_comment",
                name="objectionkind",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column(
            "state",
            sa.Enum(
                "open",
                "answered",
                "response_withheld",
                "resolved",
                "overruled",
                "withdrawn",
                "hidden",
                "posted",
                name="objectionstatus",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("author_number", sa.Integer(), nullable=False),
        sa.Column("is_anonymous", sa.Boolean(), nullable=False),
        sa.Column("stakeholder", sa.String(), nullable=False),
        sa.Column("raised_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("text_seq", sa.Integer(), nullable=False),
        sa.Column(
            "opinion",
            sa.Enum("good", "changes", "not-good", name="commentopinion", native_enum=False, length=None),
            nullable=True,
        ),
        sa.Column(
            "resolution",
            sa.Enum("changes", "unchanged", name="responsedisposition", native_enum=False, length=None),
            nullable=True,
        ),
        sa.Column("responder_number", sa.Integer(), nullable=True),
        sa.Column("response_seq", sa.Integer(), nullable=True),
        sa.Column("ruled_by_number", sa.Integer(), nullable=True),
        sa.Column("ruling_seq", sa.Integer(), nullable=True),
        sa.Column("mailing_list_post", sa.String(), nullable=True),
        sa.Column("is_unconfirmed", sa.Boolean(), nullable=False),
        sa.Column("parent_id", sa.Integer(), nullable=True),
        sa.Column("edited_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "author_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_objection_group_id_author_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "responder_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_objection_group_id_responder_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "ruled_by_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_objection_group_id_ruled_by_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_objection_group_id_group")),
        sa.ForeignKeyConstraint(["parent_id"], ["objection.id"], name=op.f("fk_objection_parent_id_objection")),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_objection_poll_id_poll")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_objection")),
        sa.UniqueConstraint("group_id", "number", name=op.f("uq_objection_group_id_number")),
        sa.UniqueConstraint("key", name=op.f("uq_objection_key")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("objection", schema=None) as batch_op:
        batch_op.create_index(
            "ix_objection_own",
            ["poll_id", "author_number", "kind"],
            unique=True,
            sqlite_where=sa.text("NOT is_unconfirmed AND kind <> 'discussion_comment'"),
            postgresql_where=sa.text("NOT is_unconfirmed AND kind <> 'discussion_comment'"),
        )
        batch_op.create_index(
            "ix_objection_parent",
            ["parent_id"],
            unique=False,
            sqlite_where=sa.text("parent_id IS NOT NULL"),
            postgresql_where=sa.text("parent_id IS NOT NULL"),
        )
        batch_op.create_index("ix_objection_poll_id", ["poll_id", "author_number"], unique=False)
        batch_op.create_index("ix_objection_state", ["group_id", "kind", "state"], unique=False)

    op.create_table(
        "pending_outcome",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("pending_since", sa.DateTime(timezone=True), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_pending_outcome_group_id_group")),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_pending_outcome_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", name=op.f("pk_pending_outcome")),
    )
    with op.batch_alter_table("pending_outcome", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_pending_outcome_group_id"), ["group_id"], unique=False)

    op.create_table(
        "poll_change",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("seq", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column(
            "kind",
            sa.Enum(
                "revised",
                "amended",
                "corrected",
                "options_added",
                "options_removed",
                "option_hidden",
                "extended",
                "postponed",
                "last_call",
                "time_restored",
                "renewed",
                "cancelled",
                "reopened",
                "undone",
                "no_voters",
                "too_few_for_secrecy",
                "over_affiliation_cap",
                "charter_conflict",
                "unanswered",
                name="pollchangekind",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("actor_number", sa.Integer(), nullable=True),
        sa.Column("edit", sa.Text(), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "actor_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_poll_change_group_id_actor_number_participant"),
        ),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_poll_change_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", "seq", name=op.f("pk_poll_change")),
    )
    op.create_table(
        "poll_charter",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("charter_id", sa.Integer(), nullable=False),
        sa.Column("poll_kind", sa.String(), nullable=True),
        sa.Column("is_binding_on_poll", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["charter_id"], ["charter.id"], name=op.f("fk_poll_charter_charter_id_charter")),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_poll_charter_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", name=op.f("pk_poll_charter")),
        sqlite_with_rowid=False,
    )
    op.create_table(
        "poll_motion",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("election_id", sa.Integer(), nullable=True),
        sa.Column("charter_id", sa.Integer(), nullable=True),
        sa.Column("recall", sa.Text(), nullable=True),
        sa.Column("amended_item_id", sa.Integer(), nullable=True),
        sa.Column("amendments", sa.Text(), nullable=True),
        sa.Column("audit_question", sa.String(), nullable=True),
        sa.Column("requires_half_turnout", sa.Boolean(), nullable=False),
        sa.Column("failure", sa.String(), nullable=True),
        sa.Column("failed_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(["amended_item_id"], ["poll.id"], name=op.f("fk_poll_motion_amended_item_id_poll")),
        sa.ForeignKeyConstraint(["charter_id"], ["charter.id"], name=op.f("fk_poll_motion_charter_id_charter")),
        sa.ForeignKeyConstraint(["election_id"], ["election.id"], name=op.f("fk_poll_motion_election_id_election")),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_poll_motion_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", name=op.f("pk_poll_motion")),
    )
    with op.batch_alter_table("poll_motion", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_poll_motion_election_id"), ["election_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_poll_motion_failed_at"), ["failed_at"], unique=False)

    op.create_table(
        "poll_posting",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("thread_address", sa.String(), nullable=True),
        sa.Column("was_posted_late", sa.Boolean(), nullable=False),
        sa.Column("reminded_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("result_message_subject", sa.String(), nullable=True),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_poll_posting_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", name=op.f("pk_poll_posting")),
    )
    with op.batch_alter_table("poll_posting", schema=None) as batch_op:
        batch_op.create_index(
            batch_op.f("ix_poll_posting_result_message_subject"), ["result_message_subject"], unique=False
        )

    op.create_table(
        "poll_reassignment",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("seq", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("from_number", sa.Integer(), nullable=False),
        sa.Column("to_number", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "from_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_poll_reassignment_group_id_from_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "to_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_poll_reassignment_group_id_to_number_participant"),
        ),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_poll_reassignment_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", "seq", name=op.f("pk_poll_reassignment")),
    )
    op.create_table(
        "poll_recurrence",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("series_id", sa.Integer(), nullable=False),
        sa.Column("series", sa.Text(), nullable=False),
        sa.Column("timezone", sa.String(), nullable=False),
        sa.Column("is_interrupted", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_poll_recurrence_poll_id_poll")),
        sa.ForeignKeyConstraint(["series_id"], ["poll.id"], name=op.f("fk_poll_recurrence_series_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", name=op.f("pk_poll_recurrence")),
    )
    with op.batch_alter_table("poll_recurrence", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_poll_recurrence_series_id"), ["series_id"], unique=False)

    op.create_table(
        "poll_secret",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("secret", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_poll_secret_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", name=op.f("pk_poll_secret")),
    )
    op.create_table(
        "poll_tie",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("tied_options", sa.Text(), nullable=False),
        sa.Column("ranking_counts", sa.Text(), nullable=False),
        sa.Column("draw_sources", sa.Text(), nullable=False),
        sa.Column("previous_draw_sources", sa.Text(), nullable=False),
        sa.Column("draw_values", sa.Text(), nullable=False),
        sa.Column("drawn_order", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_poll_tie_group_id_group")),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_poll_tie_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", name=op.f("pk_poll_tie")),
        sqlite_with_rowid=False,
    )
    with op.batch_alter_table("poll_tie", schema=None) as batch_op:
        batch_op.create_index("ix_poll_tie_open", ["group_id", "drawn_order"], unique=False)

    op.create_table(
        "scheduling_poll",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("title", sa.String(), nullable=False),
        sa.Column("link", sa.String(), nullable=False),
        sa.Column("duration_minutes", sa.Integer(), nullable=False),
        sa.Column("event_address", sa.String(), nullable=True),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_scheduling_poll_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", name=op.f("pk_scheduling_poll")),
    )
    op.create_table(
        "secret_ballot",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("tag", sa.String(), nullable=False),
        sa.Column("encrypted_choice", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_secret_ballot_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", "tag", name=op.f("pk_secret_ballot")),
        sqlite_with_rowid=False,
    )
    op.create_table(
        "signature",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("organization", sa.String(), nullable=False),
        sa.Column("normalized_organization", sa.String(), nullable=False),
        sa.Column("text_digest", sa.String(), nullable=False),
        sa.Column("changed_seq", sa.Integer(), nullable=True),
        sa.Column("signed_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("confirmer_number", sa.Integer(), nullable=True),
        sa.Column("verifying_email_domain", sa.String(), nullable=False),
        sa.Column("audit_salt", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "confirmer_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_signature_group_id_confirmer_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_signature_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_signature_group_id_group")),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_signature_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", "participant_number", name=op.f("pk_signature")),
    )
    with op.batch_alter_table("signature", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_signature_group_id"), ["group_id"], unique=False)

    op.create_table(
        "turn_assignment",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("turn_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column("stakeholder_id", sa.Integer(), nullable=True),
        sa.Column("region", sa.String(), nullable=False),
        sa.Column(
            "state",
            sa.Enum(
                "awaiting_confirmation",
                "confirmed",
                "away",
                "stepping_down",
                "handed_over",
                "withdrawn",
                "declined",
                "declined_as_backup",
                "swapped",
                "taken_over",
                "overridden",
                "unavailable",
                name="assigneestatus",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_turn_assignment_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["stakeholder_id"], ["stakeholder.id"], name=op.f("fk_turn_assignment_stakeholder_id_stakeholder")
        ),
        sa.ForeignKeyConstraint(["turn_id"], ["turn.id"], name=op.f("fk_turn_assignment_turn_id_turn")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_turn_assignment")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("turn_assignment", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_turn_assignment_turn_id"), ["turn_id"], unique=False)

    op.create_table(
        "absence",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("membership_id", sa.Integer(), nullable=False),
        sa.Column("starts_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("ends_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["membership_id"], ["membership.id"], name=op.f("fk_absence_membership_id_membership")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_absence")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("absence", schema=None) as batch_op:
        batch_op.create_index("ix_absence_end", ["membership_id", "ends_at"], unique=False)

    op.create_table(
        "action_item",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column(
            "state",
            sa.Enum("open", "done", "cancelled", name="actionitemstatus", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("label", sa.String(), nullable=False),
        sa.Column("normalized_label", sa.String(), nullable=False),
        sa.Column("link", sa.String(), nullable=True),
        sa.Column("result", sa.String(), nullable=False),
        sa.Column("creator_number", sa.Integer(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("ended_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("calendar_sequence", sa.Integer(), nullable=False),
        sa.Column("is_for_each", sa.Boolean(), nullable=False),
        sa.Column("series", sa.Text(), nullable=True),
        sa.Column("occurrence_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("previous_id", sa.Integer(), nullable=True),
        sa.Column("poll_id", sa.Integer(), nullable=True),
        sa.Column("suspending_decision_id", sa.Integer(), nullable=True),
        sa.Column("mediated_decision_id", sa.Integer(), nullable=True),
        sa.Column("mediated_objection_id", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["group_id", "creator_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_action_item_group_id_creator_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_action_item_group_id_group")),
        sa.ForeignKeyConstraint(
            ["mediated_decision_id"], ["decision.id"], name=op.f("fk_action_item_mediated_decision_id_decision")
        ),
        sa.ForeignKeyConstraint(
            ["mediated_objection_id"], ["objection.id"], name=op.f("fk_action_item_mediated_objection_id_objection")
        ),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_action_item_poll_id_poll")),
        sa.ForeignKeyConstraint(
            ["previous_id"], ["action_item.id"], name=op.f("fk_action_item_previous_id_action_item")
        ),
        sa.ForeignKeyConstraint(
            ["suspending_decision_id"], ["decision.id"], name=op.f("fk_action_item_suspending_decision_id_decision")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_action_item")),
        sa.UniqueConstraint("group_id", "number", name=op.f("uq_action_item_group_id_number")),
        sa.UniqueConstraint("key", name=op.f("uq_action_item_key")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("action_item", schema=None) as batch_op:
        batch_op.create_index("ix_action_item_due", ["group_id", "state", "due_at"], unique=False)
        batch_op.create_index("ix_action_item_poll", ["group_id", "poll_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_action_item_previous_id"), ["previous_id"], unique=False)

    op.create_table(
        "alternate",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("membership_id", sa.Integer(), nullable=False),
        sa.Column("alternate_membership_id", sa.Integer(), nullable=False),
        sa.Column("requested_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("accepted_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("ended_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("proxy_until", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["alternate_membership_id"], ["membership.id"], name=op.f("fk_alternate_alternate_membership_id_membership")
        ),
        sa.ForeignKeyConstraint(
            ["membership_id"], ["membership.id"], name=op.f("fk_alternate_membership_id_membership")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_alternate")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("alternate", schema=None) as batch_op:
        batch_op.create_index(
            "ix_alternate_accepted",
            ["alternate_membership_id"],
            unique=True,
            sqlite_where=sa.text("ended_at IS NULL AND accepted_at IS NOT NULL AND proxy_until IS NULL"),
            postgresql_where=sa.text("ended_at IS NULL AND accepted_at IS NOT NULL AND proxy_until IS NULL"),
        )
        batch_op.create_index(
            batch_op.f("ix_alternate_alternate_membership_id"), ["alternate_membership_id"], unique=False
        )
        batch_op.create_index(
            "ix_alternate_member",
            ["membership_id"],
            unique=True,
            sqlite_where=sa.text("ended_at IS NULL"),
            postgresql_where=sa.text("ended_at IS NULL"),
        )

    op.create_table(
        "appeal_case",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("decision_id", sa.Integer(), nullable=False),
        sa.Column("level", sa.Integer(), nullable=False),
        sa.Column("appeal_body", sa.String(), nullable=False),
        sa.Column(
            "state",
            sa.Enum(
                "gathering_support",
                "open",
                "maintained",
                "outcome_changed",
                "lapsed",
                "confirmed",
                "set-aside",
                name="appealstatus",
                native_enum=False,
                length=None,
            ),
            nullable=False,
        ),
        sa.Column("appellant_number", sa.Integer(), nullable=False),
        sa.Column("reason_seq", sa.Integer(), nullable=False),
        sa.Column("required_supporter_count", sa.Integer(), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("responder_number", sa.Integer(), nullable=True),
        sa.Column("response_seq", sa.Integer(), nullable=True),
        sa.Column("is_settled", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(["decision_id"], ["decision.id"], name=op.f("fk_appeal_case_decision_id_decision")),
        sa.ForeignKeyConstraint(
            ["group_id", "appellant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_appeal_case_group_id_appellant_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "responder_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_appeal_case_group_id_responder_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_appeal_case_group_id_group")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_appeal_case")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("appeal_case", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_appeal_case_decision_id"), ["decision_id"], unique=False)

    op.create_table(
        "ballot",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("membership_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("text_digest", sa.String(), nullable=False),
        sa.Column("choice", sa.String(), nullable=False),
        sa.Column("choice_salt", sa.String(), nullable=False),
        sa.Column("reason", sa.String(), nullable=False),
        sa.Column("reason_salt", sa.String(), nullable=False),
        sa.Column("cast_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column(
            "capacity",
            sa.Enum(
                "none",
                "assisted",
                "generated",
                "compatible",
                "conflicts",
                "unknown",
                "personal",
                "organisation",
                "instructed",
                "not-stated",
                "unchanged",
                name="disclosurechoice",
                native_enum=False,
                length=None,
            ),
            nullable=True,
        ),
        sa.Column("entered_by_number", sa.Integer(), nullable=True),
        sa.Column("changed_seq", sa.Integer(), nullable=True),
        sa.Column("is_unfinished", sa.Boolean(), nullable=False),
        sa.Column("is_inherited", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "entered_by_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_ballot_group_id_entered_by_number_participant"),
        ),
        sa.ForeignKeyConstraint(["membership_id"], ["membership.id"], name=op.f("fk_ballot_membership_id_membership")),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_ballot_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", "membership_id", name=op.f("pk_ballot")),
        sqlite_with_rowid=False,
    )
    op.create_table(
        "disqualification",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("membership_id", sa.Integer(), nullable=False),
        sa.Column(
            "role",
            sa.Enum("observer", "member", "facilitator", "coordinator", name="role", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("ends_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(
            ["membership_id"], ["membership.id"], name=op.f("fk_disqualification_membership_id_membership")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_disqualification")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("disqualification", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_disqualification_membership_id"), ["membership_id"], unique=False)

    op.create_table(
        "liaison_side",
        sa.Column("request_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("from_group_id", sa.Integer(), nullable=True),
        sa.Column("received_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("is_from_subgroup", sa.Boolean(), nullable=False),
        sa.Column("is_unsolicited", sa.Boolean(), nullable=False),
        sa.Column("last_visible_event_id", sa.Integer(), nullable=True),
        sa.Column("is_open", sa.Boolean(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["from_group_id"], ["group.id"], name=op.f("fk_liaison_side_from_group_id_group")),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_liaison_side_group_id_group")),
        sa.ForeignKeyConstraint(
            ["last_visible_event_id"],
            ["liaison_event.id"],
            name=op.f("fk_liaison_side_last_visible_event_id_liaison_event"),
        ),
        sa.ForeignKeyConstraint(
            ["request_id"], ["liaison_request.id"], name=op.f("fk_liaison_side_request_id_liaison_request")
        ),
        sa.PrimaryKeyConstraint("request_id", "group_id", name=op.f("pk_liaison_side")),
        sa.UniqueConstraint("group_id", "number", name=op.f("uq_liaison_side_group_id_number")),
    )
    with op.batch_alter_table("liaison_side", schema=None) as batch_op:
        batch_op.create_index(
            batch_op.f("ix_liaison_side_last_visible_event_id"), ["last_visible_event_id"], unique=False
        )
        batch_op.create_index("ix_liaison_side_open", ["group_id", "is_open", "changed_at"], unique=False)
        batch_op.create_index("ix_liaison_side_sender", ["from_group_id", "group_id", "received_at"], unique=False)

    op.create_table(
        "minority_view",
        sa.Column("decision_id", sa.Integer(), nullable=False),
        sa.Column("author_number", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("seq", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["decision_id"], ["decision.id"], name=op.f("fk_minority_view_decision_id_decision")),
        sa.ForeignKeyConstraint(
            ["group_id", "author_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_minority_view_group_id_author_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_minority_view_group_id_group")),
        sa.PrimaryKeyConstraint("decision_id", "author_number", name=op.f("pk_minority_view")),
    )
    op.create_table(
        "objection_supporter",
        sa.Column("objection_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("is_withdrawn", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_objection_supporter_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_objection_supporter_group_id_group")),
        sa.ForeignKeyConstraint(
            ["objection_id"], ["objection.id"], name=op.f("fk_objection_supporter_objection_id_objection")
        ),
        sa.PrimaryKeyConstraint("objection_id", "participant_number", name=op.f("pk_objection_supporter")),
    )
    op.create_table(
        "roll_entry",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("membership_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("stakeholder", sa.String(), nullable=False),
        sa.Column(
            "role",
            sa.Enum("observer", "member", "facilitator", "coordinator", name="role", native_enum=False, length=None),
            nullable=False,
        ),
        sa.Column("region", sa.String(), nullable=False),
        sa.Column("affiliation", sa.String(), nullable=False),
        sa.Column("is_available", sa.Boolean(), nullable=False),
        sa.Column("notified_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column(
            "exclusion",
            sa.Enum(
                "recused",
                "away",
                "left_uncounted",
                "left_still_counted",
                name="exclusionreason",
                native_enum=False,
                length=None,
            ),
            nullable=True,
        ),
        sa.Column("exclusion_seq", sa.Integer(), nullable=True),
        sa.Column("represented_number", sa.Integer(), nullable=True),
        sa.Column("proxy_number", sa.Integer(), nullable=True),
        sa.Column("platform_role_ids", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(
            ["group_id", "number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_roll_entry_group_id_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "proxy_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_roll_entry_group_id_proxy_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "represented_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_roll_entry_group_id_represented_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["membership_id"], ["membership.id"], name=op.f("fk_roll_entry_membership_id_membership")
        ),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_roll_entry_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", "membership_id", name=op.f("pk_roll_entry")),
        sqlite_with_rowid=False,
    )
    op.create_table(
        "voter_history",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("membership_id", sa.Integer(), nullable=False),
        sa.Column("changed_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("had_vote", sa.Boolean(), nullable=False),
        sa.Column("stakeholder_id", sa.Integer(), nullable=True),
        sa.Column("affiliation", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(
            ["membership_id"], ["membership.id"], name=op.f("fk_voter_history_membership_id_membership")
        ),
        sa.ForeignKeyConstraint(
            ["stakeholder_id"], ["stakeholder.id"], name=op.f("fk_voter_history_stakeholder_id_stakeholder")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_voter_history")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("voter_history", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_voter_history_membership_id"), ["membership_id"], unique=False)

    op.create_table(
        "action_assignee",
        sa.Column("action_item_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column("assigner_number", sa.Integer(), nullable=True),
        sa.Column("assigned_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("was_declined", sa.Boolean(), nullable=False),
        sa.Column("done_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["action_item_id"], ["action_item.id"], name=op.f("fk_action_assignee_action_item_id_action_item")
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "assigner_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_action_assignee_group_id_assigner_number_participant"),
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_action_assignee_group_id_participant_number_participant"),
        ),
        sa.PrimaryKeyConstraint("action_item_id", "participant_number", name=op.f("pk_action_assignee")),
    )
    op.create_table(
        "appeal_supporter",
        sa.Column("case_id", sa.Integer(), nullable=False),
        sa.Column("participant_number", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["case_id"], ["appeal_case.id"], name=op.f("fk_appeal_supporter_case_id_appeal_case")),
        sa.ForeignKeyConstraint(
            ["group_id", "participant_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_appeal_supporter_group_id_participant_number_participant"),
        ),
        sa.ForeignKeyConstraint(["group_id"], ["group.id"], name=op.f("fk_appeal_supporter_group_id_group")),
        sa.PrimaryKeyConstraint("case_id", "participant_number", name=op.f("pk_appeal_supporter")),
    )
    op.create_table(
        "progress_note",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("action_item_id", sa.Integer(), nullable=False),
        sa.Column("group_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("author_number", sa.Integer(), nullable=False),
        sa.Column("text", sa.String(), nullable=False),
        sa.Column("text_seq", sa.Integer(), nullable=False),
        sa.Column("created_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("edited_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("is_deleted", sa.Boolean(), nullable=False),
        sa.Column("hiding_seq", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(
            ["action_item_id"], ["action_item.id"], name=op.f("fk_progress_note_action_item_id_action_item")
        ),
        sa.ForeignKeyConstraint(
            ["group_id", "author_number"],
            ["participant.group_id", "participant.number"],
            name=op.f("fk_progress_note_group_id_author_number_participant"),
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_progress_note")),
        sa.UniqueConstraint("action_item_id", "number", name=op.f("uq_progress_note_action_item_id_number")),
        sqlite_autoincrement=True,
    )
    op.create_table(
        "secret_voter",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("membership_id", sa.Integer(), nullable=False),
        sa.Column("is_final", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["poll_id", "membership_id"],
            ["roll_entry.poll_id", "roll_entry.membership_id"],
            name=op.f("fk_secret_voter_poll_id_membership_id_roll_entry"),
        ),
        sa.PrimaryKeyConstraint("poll_id", "membership_id", name=op.f("pk_secret_voter")),
        sqlite_with_rowid=False,
    )

    if op.get_bind().dialect.name == "postgresql":
        # The secrets of open polls must not reach the write-ahead log.
        op.execute("ALTER TABLE poll_secret SET UNLOGGED")
