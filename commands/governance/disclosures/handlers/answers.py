"""The handler of `/disclose`, and the questions that follow a new proposal."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from bot.blocks import Block, ButtonRow, Paragraph
from bot.contracts.interactions import Reply
from bot.domain.disclosures import PROPOSER_QUESTIONS, DisclosureChoice, DisclosureQuestion
from bot.errors import CommandError, invalid_argument_error, require_change
from bot.framework.router import CommandRouter
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.governance.disclosures import domain, views
from commands.governance.disclosures.buttons import make_disclose_button
from commands.governance.disclosures.commands import Disclose
from commands.governance.disclosures.handlers.forms import customize_disclosure_form
from commands.governance.disclosures.handlers.interests import declare_interest
from commands.governance.disclosures.handlers.saving import save_answer
from commands.governance.disclosures.handlers.show import show_pending_questions
from commands.governance.disclosures.permissions import POLL_QUESTIONS, require_can_answer
from commands.governance.disclosures.selectors import find_previous_answer, list_own_proposals
from storage import disclosures
from storage.charters import policies
from storage.disclosures import Disclosure
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

_MAX_SUGGESTED_POLLS = 5

router = CommandRouter()


MAX_ANSWERS_PER_POLL: Final = 30
"""The number of jurisdictions, and of contacts, that one member can record for one poll."""


@router.command(
    suggestion_filters={"poll": lambda ctx, poll: poll.state != PollStatus.CANCELLED},
    customize_form=customize_disclosure_form,
    render_overview_without_arguments=show_pending_questions,
)
def submit_disclosure(ctx: Context, command: Disclose) -> Reply:
    """Save the caller's answer to a question, in place of their earlier one."""
    question = command.question
    poll = command.poll
    require_can_answer(ctx, policies.get_policy(ctx.tx, ctx.group.id), question, poll)
    answer = domain.parse_answer(question, command.answer, command.jurisdiction, command.note)
    if question is DisclosureQuestion.INTEREST:
        return declare_interest(ctx, command)
    if command.recuse:
        raise invalid_argument_error("recuse", Text("To recuse yourself, declare an interest in the poll."))
    if poll is None and question in POLL_QUESTIONS:
        proposals = list_own_proposals(ctx, question)[:_MAX_SUGGESTED_POLLS]
        suggestions = [(verbatim_text(proposal.short_id), proposal.short_id) for proposal in proposals]
        raise invalid_argument_error("poll", Text("Which poll do you mean?"), *suggestions)
    previous = find_previous_answer(ctx, question, poll, answer.jurisdiction)
    if previous is not None:
        require_change((previous.jurisdiction, previous.choice, previous.text), answer)
    elif poll is not None:
        _require_below_answer_limit(ctx, question, poll)
    return Reply(views.render_saved(save_answer(ctx, question, poll, answer, previous)))


def _require_below_answer_limit(ctx: Context, question: DisclosureQuestion, poll: Poll) -> None:
    own = disclosures.list_for_question(ctx.tx, question, poll.group_id, [ctx.membership.participant_number], poll.id)
    if len(own) >= MAX_ANSWERS_PER_POLL:
        raise CommandError(
            Text("You have reached the limit of {maximum} answers to this question for one poll.", maximum=len(own))
        )


def ask_proposer(ctx: Context, poll: Poll) -> Iterator[Block]:
    """Attach the group's questions to a new proposal, and render them for its proposer.

    They are asked after the proposal is posted, so that they never delay it and no form gets longer.
    """
    policy = policies.get_policy(ctx.tx, poll.group_id)
    for question in filter(policy.asks, PROPOSER_QUESTIONS):
        row = Disclosure(
            group_id=poll.group_id,
            author_number=poll.proposer_number,
            question=question,
            poll_id=poll.id,
            prompt=policy.proposal_question if question is DisclosureQuestion.PROPOSAL else "",
            requested_at=ctx.now,
        )
        ctx.tx.add(row)
        yield Paragraph(views.format_prompt(row))
        yield ButtonRow((make_disclose_button(question, poll.group_id, poll.key),))


def withdraw_assurances(ctx: Context, poll: Poll) -> list[Block]:
    """Withdraw the answers that vouch for a proposal's earlier text, and ask its proposer again.

    A declared use of AI and a reported conflict with a law remain, so that an edit cannot remove a warning.
    The audit log keeps every answer.
    """
    blocks: list[Block] = []
    for question in PROPOSER_QUESTIONS:
        for row in disclosures.list_for_question(ctx.tx, question, poll.group_id, None, poll.parent_id or poll.id):
            if row.is_answered and row.choice in (None, DisclosureChoice.NONE):
                blocks += _ask_again(ctx, poll, row)
    for poll_id in {poll.id, poll.parent_id or poll.id}:
        for row in disclosures.list_for_question(ctx.tx, DisclosureQuestion.JURISDICTION, poll.group_id, None, poll_id):
            if row.choice == DisclosureChoice.COMPATIBLE:
                ctx.tx.delete(row)
                text = Text(
                    "The assessment for {jurisdiction} was about the earlier text, and has been removed.",
                    jurisdiction=row.jurisdiction,
                )
                blocks.append(Paragraph(text))
    return blocks


def _ask_again(ctx: Context, poll: Poll, row: Disclosure) -> list[Block]:
    row.sqlmodel_update({"choice": None, "text": "", "seq": None, "answered_at": None, "requested_at": ctx.now})
    text = Text(
        "The text has changed, so the proposer needs to answer this again: {question}",
        question=views.format_prompt(row),
    )
    blocks: list[Block] = [Paragraph(text)]
    if row.author_number == ctx.membership.participant_number:
        key = polls.get_parent_poll(ctx.tx, poll).key
        blocks.append(ButtonRow((make_disclose_button(row.question, poll.group_id, key),)))
    return blocks
