"""Storing an answer with its audit entry."""

from __future__ import annotations

from typing import Final

from bot.domain.audit_chain import AuditValue
from bot.domain.disclosures import DisclosureQuestion
from bot.framework.quotas import DailyQuota, require_remaining_quota
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.disclosures.domain import Answer
from storage import audit
from storage.audit_kinds import MemberAudit, PolicyAudit
from storage.disclosures import Disclosure
from storage.engine import outbox
from storage.polls.polls import Poll

_QUOTA: Final = DailyQuota(
    member_limit=30,
    new_member_limit=15,
    facilitator_limit=60,
    format_limit_reached=lambda count: Text(
        "You have reached the daily limit of {maximum} disclosures. Try again tomorrow.", maximum=count
    ),
    audit_kinds=(MemberAudit.INTEREST_DECLARED, PolicyAudit.QUESTION_ANSWERED),
)


def save_answer(
    ctx: Context,
    question: DisclosureQuestion,
    poll: Poll | None,
    answer: Answer,
    previous: Disclosure | None,
) -> Disclosure:
    """Store the caller's answer in place of `previous`, and log it.

    Raises:
        CommandError: The caller has used up the daily quota.
    """
    row = Disclosure(
        group_id=ctx.group.id,
        author_number=ctx.membership.participant_number,
        question=question,
        poll_id=poll.id if poll else None,
        prompt=previous.prompt if previous else "",
        answered_at=ctx.now,
        **answer._asdict(),
    )
    require_remaining_quota(ctx, _QUOTA)
    facts: dict[str, AuditValue] = {
        "participant": row.author_number,
        "question": row.prompt or question.value,
    }
    kind = MemberAudit.INTEREST_DECLARED if question is DisclosureQuestion.INTEREST else PolicyAudit.QUESTION_ANSWERED
    subject = poll or audit.AuditSubject(row.group_id, f"#{row.author_number}")
    row.seq = audit.log_event(
        ctx, kind, subject, facts, jurisdiction=row.jurisdiction, choice=row.choice or "", text=row.text
    )
    if previous is not None:
        ctx.tx.delete(previous)
    ctx.tx.add(row)
    if poll is not None and question in (DisclosureQuestion.AI, DisclosureQuestion.INTEREST):
        outbox.refresh_cards(ctx.tx, ctx.registry.entities["poll"].card_message_kind, poll.key)
    return row
