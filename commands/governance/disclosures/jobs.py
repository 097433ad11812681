"""The yearly request to confirm a statement of interest (GNSO Operating Procedures, 5.3)."""

from __future__ import annotations

from typing import Final

from dateutil.relativedelta import relativedelta

from commands.common.context import Context
from commands.governance.disclosures.notifications import get_confirmation_key
from commands.governance.disclosures.selectors import STATEMENT_AUTHOR_KIND
from storage import disclosures
from storage.account import delivery_log
from storage.engine.outbox import JobType
from storage.members.memberships import Member

YEARLY_STATEMENT_JOB: Final = JobType[Member](
    "policy yearly_statement",
    STATEMENT_AUTHOR_KIND,
    format_subject=lambda author: f"{author.group_id}/{author.participant_number}",
    subject_table="group",
)
"""The job that fires when a member's statement is a year old. Its subject is "group/participant"."""


def schedule_yearly_request(ctx: Context, author: Member) -> None:
    """Schedule the next request to a member for a year from now, replacing any other."""
    YEARLY_STATEMENT_JOB.cancel(ctx.tx, author)
    YEARLY_STATEMENT_JOB.schedule(ctx.tx, author, ctx.now + relativedelta(years=1))


def request_yearly_statement_confirmation(ctx: Context, author: Member) -> None:
    """Ask a member to confirm a year-old statement of interest, and schedule next year's request."""
    disclosures.request_statements(ctx.tx, author.group_id, [author.participant_number], ctx.now)
    schedule_yearly_request(ctx, author)
    # The request has the same text as last year's, so it has to be marked as a repeat.
    delivery_log.schedule_notification_planning(
        ctx.tx, author.person_id, ctx.now, repeat=get_confirmation_key(author.group_id)
    )
