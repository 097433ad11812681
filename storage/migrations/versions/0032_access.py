"""Delegated accounts, revocations, reversible address changes, token scopes and owners of recipients.

Version 0032, after 0031.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from storage.db.base import UtcDateTime

revision = "0032"
down_revision = "0031"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.create_table(
        "delegation",
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("issuer_number", sa.Integer(), nullable=False),
        sa.PrimaryKeyConstraint("account", name=op.f("pk_delegation")),
    )
    op.create_table(
        "email_change",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("key", sa.String(), nullable=False),
        sa.Column("account", sa.String(), nullable=False),
        sa.Column("changed_at", UtcDateTime(), nullable=False),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_email_change")),
        sa.UniqueConstraint("key", name=op.f("uq_email_change_key")),
        sqlite_autoincrement=True,
    )
    with op.batch_alter_table("email_change", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_email_change_account"), ["account"], unique=False)
        batch_op.create_index(batch_op.f("ix_email_change_changed_at"), ["changed_at"], unique=False)

    revocation = op.create_table(
        "revocation",
        sa.Column("subject", sa.String(), nullable=False),
        sa.Column("includes_sessions", sa.Boolean(), nullable=False),
        sa.Column("revoked_at", UtcDateTime(), nullable=False),
        sa.PrimaryKeyConstraint("subject", "includes_sessions", name=op.f("pk_revocation")),
    )
    op.create_table(
        "invitation_quota",
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("day", sa.String(), nullable=False),
        sa.Column("sent", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["person_id"], ["person.id"], name=op.f("fk_invitation_quota_person_id_person")
        ),
        sa.PrimaryKeyConstraint("person_id", name=op.f("pk_invitation_quota")),
    )
    with op.batch_alter_table("digest", schema=None) as batch_op:
        batch_op.add_column(
            sa.Column("owner_number", sa.Integer(), server_default=sa.text("0"), nullable=False)
        )

    with op.batch_alter_table("home", schema=None) as batch_op:
        batch_op.add_column(
            sa.Column("owner_number", sa.Integer(), server_default=sa.text("0"), nullable=False)
        )

    # Existing tokens expire, because a coordinator may have created one in a member's name.
    with op.batch_alter_table("token", schema=None) as batch_op:
        batch_op.add_column(sa.Column("scope", sa.String(), server_default="read", nullable=False))
        batch_op.add_column(
            sa.Column(
                "expires_at", UtcDateTime(), server_default="1970-01-01 00:00:00.000000", nullable=False
            )
        )
        batch_op.add_column(sa.Column("last_used_at", UtcDateTime(), nullable=True))

    with op.batch_alter_table("token", schema=None) as batch_op:
        batch_op.alter_column("scope", server_default=None)
        batch_op.alter_column("expires_at", server_default=None)

    with op.batch_alter_table("turnout", schema=None) as batch_op:
        batch_op.add_column(sa.Column("is_final", sa.Boolean(), server_default=sa.false(), nullable=False))

    with op.batch_alter_table("webhook", schema=None) as batch_op:
        batch_op.add_column(
            sa.Column("owner_number", sa.Integer(), server_default=sa.text("0"), nullable=False)
        )

    # Only a coordinator's link or code could give an account to a person with neither an address nor a chat.
    op.execute(
        """
        INSERT INTO delegation (account, issuer_number)
        SELECT ref, 0 FROM account WHERE person_id NOT IN (
            SELECT person_id FROM account
            WHERE ref NOT LIKE 'web:%' OR ref IN (SELECT key FROM vault WHERE space = 'mail')
        )
        """
    )
    # Existing links end, because a coordinator may hold one for a member who has an address.
    if op.get_bind().scalar(sa.text("SELECT count(*) FROM account WHERE ref LIKE 'web:%'")):
        op.execute(revocation.insert().values(subject="*", includes_sessions=True, revoked_at=sa.func.now()))
