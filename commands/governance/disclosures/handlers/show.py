"""The questions that await the caller's answer, and the disclosures in the details of polls and decisions."""

from __future__ import annotations

from typing import Final

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph, to_blocks
from bot.contracts.interactions import Reply
from bot.domain.disclosures import DisclosureQuestion
from bot.framework.feature import RelatedDetails
from bot.i18n import LazyText, Text
from bot.rendering.phrases import with_label
from commands.common.context import Context
from commands.governance.disclosures import notifications, views
from commands.governance.disclosures.buttons import make_disclose_button
from commands.governance.disclosures.permissions import can_answer
from commands.governance.disclosures.selectors import load_poll_disclosures
from storage import disclosures
from storage.charters import policies
from storage.polls.polls import Poll

MAX_PENDING_QUESTIONS: Final = 10
_GENERAL_QUESTIONS: Final = (
    DisclosureQuestion.INTEREST,
    DisclosureQuestion.CAPACITY,
    DisclosureQuestion.CONTACT,
)


def show_pending_questions(ctx: Context) -> Reply | None:
    """List the questions that await the caller's answer, followed by buttons for their other disclosures."""
    if ctx.membership_or_none is None:
        return None
    group_id = ctx.group.id
    policy = policies.get_policy(ctx.tx, ctx.group.id)
    general = [question for question in _GENERAL_QUESTIONS if can_answer(ctx, policy, question, None)]
    items = (*notifications.list_statement_items(ctx), *notifications.list_capacity_items(ctx))
    pending: list[tuple[LazyText, tuple[Button, ...]]] = [
        (item.text, item.buttons) for item in items if item.group_id == group_id
    ]
    pending += (
        (
            with_label(Text("{poll}:", poll=row.poll_short_id), views.format_prompt(row)),
            (make_disclose_button(row.question, group_id, row.poll_key),),
        )
        for row in reversed(disclosures.list_for_participant(ctx.tx, group_id, ctx.membership.participant_number))
        if row.poll_key and row.poll_short_id and row.is_poll_unfinished
        if row.requested_at and (row.prompt or policy.asks(row.question))
    )
    blocks: list[Block] = [Heading(Text("Disclosures"))]
    for prompt, buttons in pending[:MAX_PENDING_QUESTIONS]:
        blocks += Paragraph(prompt), ButtonRow(buttons)
    if not pending:
        blocks.append(Paragraph(Text("No questions need your answer.")))
    offered = {button.values for _, buttons in pending for button in buttons}
    others = (make_disclose_button(question, group_id) for question in general)
    if remaining := tuple(button for button in others if button.values not in offered):
        blocks.append(ButtonRow(remaining))
    return Reply(tuple(blocks))


def get_poll_details(ctx: Context, poll: Poll) -> RelatedDetails:
    """Return the disclosures about a poll, with the caller's buttons. Pages read them with their own query."""
    if ctx.is_web_page_request:
        return RelatedDetails()
    loaded = load_poll_disclosures(ctx, poll)
    buttons = tuple(make_disclose_button(question, poll.group_id, poll.key) for question in loaded.answerable_questions)
    return RelatedDetails(
        to_blocks(
            [
                *views.render_proposer_answers(loaded.proposer_answers),
                *views.render_jurisdictions(loaded.jurisdictions, shows_authors=ctx.membership_or_none is not None),
                *views.render_poll_contacts(loaded.contacts),
                ButtonRow(buttons),
            ]
        )
    )
