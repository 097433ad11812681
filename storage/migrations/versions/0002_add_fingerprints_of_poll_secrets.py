"""Add the fingerprints of poll secrets, and keep the secrets out of PostgreSQL's statistics.

Version 0002, after 0001.
"""

from __future__ import annotations

from hashlib import sha256

import sqlalchemy as sa
from alembic import op

revision = "0002"
down_revision = "0001"
branch_labels = None
depends_on = None


def upgrade() -> None:
    fingerprints = op.create_table(
        "secret_fingerprint",
        sa.Column("poll_id", sa.Integer(), nullable=False),
        sa.Column("fingerprint", sa.String(), nullable=False),
        sa.ForeignKeyConstraint(["poll_id"], ["poll.id"], name=op.f("fk_secret_fingerprint_poll_id_poll")),
        sa.PrimaryKeyConstraint("poll_id", name=op.f("pk_secret_fingerprint")),
    )
    connection = op.get_bind()
    for poll_id, secret in connection.execute(sa.text("SELECT poll_id, secret FROM poll_secret")).all():
        fingerprint = sha256(f"fingerprint|{secret}".encode()).hexdigest()
        connection.execute(fingerprints.insert().values(poll_id=poll_id, fingerprint=fingerprint))
    if connection.dialect.name == "postgresql":
        # Setting the type, even to the same one, deletes the statistics that have already been collected.
        op.execute("ALTER TABLE poll_secret ALTER secret TYPE varchar, ALTER secret SET STATISTICS 0")
