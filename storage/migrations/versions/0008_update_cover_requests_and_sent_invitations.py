"""Update what earlier releases stored about requests for cover and about invitations.

Version 0008, after 0007.
"""

from __future__ import annotations

import re

import sqlalchemy as sa
from alembic import op

revision = "0008"
down_revision = "0007"
branch_labels = None
depends_on = None


def upgrade() -> None:
    _remove_rescheduling_from_cover_requests()
    _stop_votes_by_reply_to_invitations()


def _remove_rescheduling_from_cover_requests() -> None:
    """Remove the time of a turn's rescheduling from each version, so that its backup is not asked again."""
    connection = op.get_bind()
    update = sa.text("UPDATE notified_item SET version = :new WHERE person_id = :person AND entity_key = :key")
    query = sa.text("SELECT person_id, entity_key, version FROM notified_item WHERE version LIKE 'cover %'")
    for person_id, key, version in connection.execute(query).all():
        new = re.sub(r"^(cover \w+) [\d-]+ \S+", r"\1 None", version)
        connection.execute(update, {"new": new, "person": person_id, "key": key})


def _stop_votes_by_reply_to_invitations() -> None:
    """Forget the poll that an invitation quoted. An invitation is the first email that offered to decline."""
    op.execute(
        "UPDATE sent_email SET quoted_poll_hash = '' WHERE unsubscribe_command LIKE '%~member.decline~%'"
        " AND NOT EXISTS (SELECT 1 FROM sent_email AS earlier WHERE earlier.account = sent_email.account"
        " AND earlier.unsubscribe_command = sent_email.unsubscribe_command AND earlier.sent_at < sent_email.sent_at)"
    )
