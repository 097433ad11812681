"""The questions that are asked when a member joins, or when a proposal is posted or reworded."""

from __future__ import annotations

from collections.abc import Iterator

from bot.blocks import Block, ButtonRow, Paragraph
from bot.domain.disclosures import PROPOSER_QUESTIONS, DisclosureChoice, DisclosureQuestion
from bot.framework.events import MembersChanged
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.disclosures import views
from commands.governance.disclosures.commands import make_disclose_button
from storage import disclosures
from storage.account import delivery_log
from storage.charters import policies
from storage.disclosures import Disclosure
from storage.polls.polls import Poll


def request_newcomer_statements(ctx: Context, event: MembersChanged) -> None:
    """Ask the changed members who have never made a statement for one, if the group asks for statements."""
    tx = ctx.tx
    group = ctx.group_or_none
    if group is None or not policies.get_policy(tx, group.id).asks(DisclosureQuestion.INTEREST):
        return
    rows = disclosures.list_for_question(tx, DisclosureQuestion.INTEREST, group.id, event.participant_numbers, None)
    newcomers = sorted({*event.participant_numbers} - {row.author_number for row in rows if row.is_answered})
    disclosures.request_statements(tx, group.id, newcomers, ctx.now)
    delivery_log.schedule_participant_notification_planning(tx, group.id, newcomers, ctx.now)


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
        for row in disclosures.list_for_question(ctx.tx, question, poll.group_id, None, poll.id):
            if row.is_answered and row.choice in (None, DisclosureChoice.NONE):
                blocks += _ask_again(ctx, poll, row)
    for poll_id in {poll.id, poll.id}:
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
        key = poll.key
        blocks.append(ButtonRow((make_disclose_button(row.question, poll.group_id, key),)))
    return blocks
