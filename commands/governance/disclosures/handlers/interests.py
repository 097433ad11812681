"""Statements of interest, which are shown on the member's page or in the poll that they concern."""

from __future__ import annotations

import re
import textwrap
from functools import partial

from bot.blocks import Paragraph
from bot.contracts.arguments import SHORT_ID_ITEM_SUFFIX_PATTERN
from bot.contracts.interactions import Reply
from bot.domain.disclosures import DisclosureChoice, DisclosureQuestion
from bot.errors import CommandError, FormRequired, invalid_argument_error
from bot.framework.events import MembersChanged
from bot.i18n import Bold, Code, Text
from bot.parse.values import uses_entity_keys
from commands.common.context import Context
from commands.governance.disclosures.buttons import make_disclose_button
from commands.governance.disclosures.commands import Disclose
from commands.governance.disclosures.domain import ANSWER_CHOICES, Answer
from commands.governance.disclosures.handlers.saving import save_answer
from commands.governance.disclosures.jobs import schedule_yearly_request
from commands.governance.disclosures.selectors import find_previous_answer
from commands.polls.commands.managing import RecuseFromPoll
from commands.polls.selectors.own_vote import find_own_voter
from storage import audit, disclosures
from storage.account import delivery_log
from storage.audit_kinds import PolicyAudit
from storage.charters import policies
from storage.members import memberships
from storage.members.memberships import Member
from storage.polls import alternates
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

_INTEREST = DisclosureQuestion.INTEREST
_MAX_REASON_LENGTH = 500
"""The length to which a statement is shortened for the list of recusals."""
MUST_RECUSE_TEXT = Text("You cannot score a proposal in which you have a conflict of interest.")
_POLL_ID_PATTERN = rf"(?i)P-[0-9]{{1,9}}(?:{SHORT_ID_ITEM_SUFFIX_PATTERN})?"


def has_vote(ctx: Context, poll: Poll) -> bool:
    """Return whether the caller can vote in an open poll, even if an alternate is standing in for them."""
    is_open = poll.state == PollStatus.OPEN and ctx.now < poll.closes_at
    return is_open and (
        find_own_voter(ctx, poll) is not None or alternates.is_replaced_by_alternate(ctx.tx, poll, ctx.person.id)
    )


def declare_interest(ctx: Context, command: Disclose) -> Reply:
    """Save a statement of interest, and recuse the caller from the poll if they ask for that.

    A general statement affects no vote. A voter in the poll must say in the form whether they will vote.
    """
    text = command.answer
    poll = command.poll
    if re.fullmatch(_POLL_ID_PATTERN, text):
        raise invalid_argument_error("answer", Text("What interest do you have in {poll}?", poll=Code(text.upper())))
    if poll is None and command.recuse:
        raise invalid_argument_error("poll", Text("Which poll do you mean?"))
    if poll is None and ANSWER_CHOICES.find_choice(text) is DisclosureChoice.UNCHANGED:
        return _confirm_statement(ctx)
    if poll is None or not (command.recuse or has_vote(ctx, poll)):
        return _save_statement(ctx, text, poll)
    if command.recuse is None:
        raise FormRequired(
            Disclose.path,
            {"answer": text, "poll": poll.key if uses_entity_keys(ctx.request) else poll.short_id},
        )
    if not command.recuse and poll.is_scored:
        raise invalid_argument_error("recuse", MUST_RECUSE_TEXT)
    if not command.recuse:
        return _save_statement(ctx, text, poll)
    previous = find_previous_answer(ctx, _INTEREST, poll)
    is_unchanged = previous is not None and previous.text == text
    saved = () if is_unchanged else _save_statement(ctx, text, poll).blocks
    reason = textwrap.shorten(text, _MAX_REASON_LENGTH, placeholder="…")
    return Reply((*saved, *ctx.run_command(partial(RecuseFromPoll, poll=poll, reason=reason, confirmed=True)).blocks))


def _save_statement(ctx: Context, text: str, poll: Poll | None) -> Reply:
    """Save a statement, which supersedes the previous one.

    An interest in a poll cannot be withdrawn, and bars the member from judging that poll.
    """
    membership = ctx.membership
    previous = find_previous_answer(ctx, _INTEREST, poll)
    if previous is not None and previous.text == text and previous.requested_at is None:
        raise CommandError(Text("Your statement of interest is unchanged."))
    save_answer(ctx, _INTEREST, poll, Answer(text=text), previous)
    saved = Paragraph(Text("{saved} “{text}”", saved=Bold(Text("Saved:")), text=text))
    if poll is None:
        schedule_yearly_request(ctx, _get_caller(ctx))
        return Reply((saved, Paragraph(Text("Members can read your statement on your profile."))))
    if not membership.can_facilitate and poll.proposer_number != membership.participant_number:
        return Reply((saved, Paragraph(Text("Members can read your statement in {poll}.", poll=Code(poll.short_id)))))
    if previous is None:
        assert ctx.person.id is not None
        delivery_log.schedule_notification_planning(ctx.tx, ctx.person.id, ctx.now)
    return Reply(
        (
            saved,
            Paragraph(
                Text(
                    "Because you have declared an interest, someone else must determine the outcome of {poll}.",
                    poll=Code(poll.short_id),
                )
            ),
        )
    )


def _confirm_statement(ctx: Context) -> Reply:
    """Confirm that the caller's general statement is still correct, closing any request to do so."""
    group_id = ctx.group.id
    number = ctx.membership.participant_number
    row = find_previous_answer(ctx, _INTEREST, None)
    if row is None or not row.text:
        declare = make_disclose_button(_INTEREST, group_id)
        raise CommandError(Text("You have not submitted a statement of interest."), buttons=(declare,))
    if row.requested_at is not None:
        row.requested_at = None
        subject = audit.AuditSubject(group_id, f"#{number}")
        audit.log_event(ctx, PolicyAudit.STATEMENT_CONFIRMED, subject, {"participant": number})
        schedule_yearly_request(ctx, _get_caller(ctx))
    return Reply.from_text(Text("You have confirmed your statement of interest: “{statement}”", statement=row.text))


def request_newcomer_statements(ctx: Context, event: MembersChanged) -> None:
    """Ask the changed members who have never made a statement for one, if the group asks for statements."""
    tx = ctx.tx
    group = ctx.group_or_none
    if group is None or not policies.get_policy(tx, group.id).asks(_INTEREST):
        return
    rows = disclosures.list_for_question(tx, _INTEREST, group.id, event.participant_numbers, None)
    newcomers = sorted({*event.participant_numbers} - {row.author_number for row in rows if row.is_answered})
    disclosures.request_statements(tx, group.id, newcomers, ctx.now)
    delivery_log.schedule_participant_notification_planning(tx, group.id, newcomers, ctx.now)


def _get_caller(ctx: Context) -> Member:
    member = memberships.find_member(ctx.tx, ctx.membership.id)
    assert member is not None, "a membership is never deleted"
    return member
