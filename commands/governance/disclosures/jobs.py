"""The yearly request to confirm a statement of interest (GNSO Operating Procedures, 5.3)."""

from __future__ import annotations

from commands.common.context import Context
from commands.governance.disclosures import notifications, services
from storage import disclosures
from storage.account import delivery_log
from storage.members.memberships import Member


def request_yearly_statement_confirmation(ctx: Context, author: Member) -> None:
    """Ask a member to confirm a year-old statement of interest, and schedule next year's request."""
    disclosures.request_statements(ctx.tx, author.group_id, [author.participant_number], ctx.now)
    services.schedule_yearly_request(ctx, author)
    # The request has the same text as last year's, so it has to be marked as a repeat.
    delivery_log.schedule_notification_planning(
        ctx.tx, author.person_id, ctx.now, repeat=notifications.get_confirmation_key(author.group_id)
    )
