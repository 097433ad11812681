"""Saving answers and statements of interest."""

from __future__ import annotations

from typing import Final

from dateutil.relativedelta import relativedelta

from bot.domain.audit_chain import AuditValue
from bot.domain.disclosures import DisclosureQuestion
from bot.errors import CommandError, require_change
from bot.framework.quotas import DailyQuota, require_remaining_quota
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.disclosures import selectors
from commands.governance.disclosures.commands import make_disclose_button
from commands.governance.disclosures.domain import Answer
from commands.governance.disclosures.selectors import STATEMENT_AUTHOR_KIND
from storage import audit, disclosures
from storage.account import delivery_log
from storage.audit_kinds import MemberAudit, PolicyAudit
from storage.disclosures import Disclosure
from storage.engine import outbox
from storage.engine.outbox import JobType
from storage.members import memberships
from storage.members.memberships import Member
from storage.polls.polls import Poll

MAX_ANSWERS_PER_POLL: Final = 30
"""The number of jurisdictions, and of contacts, that one member can record for one poll."""

YEARLY_STATEMENT_JOB: Final = JobType[Member](
    "policy yearly_statement",
    STATEMENT_AUTHOR_KIND,
    format_subject=lambda author: f"{author.group_id}/{author.participant_number}",
    subject_table="group",
)
"""The job that fires when a member's statement is a year old. Its subject is "group/participant"."""

_QUOTA: Final = DailyQuota(
    member_limit=30,
    new_member_limit=15,
    facilitator_limit=60,
    format_limit_reached=lambda count: Text(
        "You have reached the daily limit of {maximum} disclosures. Try again tomorrow.", maximum=count
    ),
    audit_kinds=(MemberAudit.INTEREST_DECLARED, PolicyAudit.QUESTION_ANSWERED),
)


def answer_question(ctx: Context, question: DisclosureQuestion, poll: Poll | None, answer: Answer) -> Disclosure:
    """Save the caller's answer, or raise `CommandError` if it is unchanged or exceeds a limit."""
    previous = selectors.find_previous_answer(ctx, question, poll, answer.jurisdiction)
    if previous is not None:
        require_change((previous.jurisdiction, previous.choice, previous.text), answer)
    elif poll is not None:
        _require_below_answer_limit(ctx, question, poll)
    return _save_answer(ctx, question, poll, answer, previous)


def _require_below_answer_limit(ctx: Context, question: DisclosureQuestion, poll: Poll) -> None:
    own = disclosures.list_for_question(ctx.tx, question, poll.group_id, [ctx.membership.participant_number], poll.id)
    if len(own) >= MAX_ANSWERS_PER_POLL:
        raise CommandError(
            Text("You have reached the limit of {maximum} answers to this question for one poll.", maximum=len(own))
        )


def save_statement(ctx: Context, text: str, poll: Poll | None) -> bool:
    """Save a statement, which supersedes the previous one. Return whether the caller could have judged the poll.

    An interest in a poll cannot be withdrawn, and bars the member from judging that poll.
    """
    membership = ctx.membership
    previous = selectors.find_previous_answer(ctx, DisclosureQuestion.INTEREST, poll)
    if previous is not None and previous.text == text and previous.requested_at is None:
        raise CommandError(Text("Your statement of interest is unchanged."))
    _save_answer(ctx, DisclosureQuestion.INTEREST, poll, Answer(text=text), previous)
    if poll is None:
        schedule_yearly_request(ctx, _get_caller(ctx))
        return False
    is_barred = membership.can_facilitate or poll.proposer_number == membership.participant_number
    if is_barred and previous is None:
        delivery_log.schedule_notification_planning(ctx.tx, ctx.person_id, ctx.now)
    return is_barred


def confirm_statement(ctx: Context) -> None:
    """Confirm that the caller's general statement is still correct, closing any request to do so."""
    group_id = ctx.group.id
    number = ctx.membership.participant_number
    row = selectors.find_previous_answer(ctx, DisclosureQuestion.INTEREST, None)
    if row is None or not row.text:
        declare = make_disclose_button(DisclosureQuestion.INTEREST, group_id)
        raise CommandError(Text("You have not submitted a statement of interest."), buttons=(declare,))
    if row.requested_at is not None:
        row.requested_at = None
        subject = audit.AuditSubject(group_id, f"#{number}")
        audit.log_event(ctx, PolicyAudit.STATEMENT_CONFIRMED, subject, {"participant": number})
        schedule_yearly_request(ctx, _get_caller(ctx))


def schedule_yearly_request(ctx: Context, author: Member) -> None:
    """Schedule the next request to a member for a year from now, replacing any other."""
    YEARLY_STATEMENT_JOB.cancel(ctx.tx, author)
    YEARLY_STATEMENT_JOB.schedule(ctx.tx, author, ctx.now + relativedelta(years=1))


def _save_answer(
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


def _get_caller(ctx: Context) -> Member:
    return memberships.get_member(ctx.tx, ctx.membership.id)
