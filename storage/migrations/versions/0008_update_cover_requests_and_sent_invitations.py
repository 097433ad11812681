"""Update what earlier releases stored about turns, requests for cover and invitations.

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
    _keep_holders_of_next_turns()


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


def _keep_holders_of_next_turns() -> None:
    """Offer each rotation's next turn early, where members without a stakeholder group now change the order.

    Handovers and digests have named its holders. The next replanning chooses its backup, and notifies them.
    """
    op.execute(
        "UPDATE turn SET state = 'assigned' WHERE state = 'planned'"
        " AND NOT EXISTS (SELECT 1 FROM turn AS earlier WHERE earlier.rotation_id = turn.rotation_id"
        " AND earlier.state IN ('planned', 'assigned') AND earlier.starts_at < turn.starts_at)"
        " AND id IN (SELECT turn_id FROM turn_assignment WHERE stakeholder_id IS NOT NULL)"
        " AND group_id IN (SELECT group_id FROM membership"
        " WHERE stakeholder_id IS NULL AND ended_at IS NULL AND role != 'observer')"
    )
