"""The handler of `/disclose`, and the disclosures in the details of polls and decisions."""

from __future__ import annotations

import re
import textwrap
from functools import partial
from typing import Final

from bot.blocks import Block, Button, ButtonRow, to_blocks
from bot.contracts.interactions import Reply
from bot.domain.disclosures import DisclosureChoice, DisclosureQuestion
from bot.errors import FormRequired, invalid_argument_error
from bot.framework.feature import RelatedDetails
from bot.framework.router import CommandRouter
from bot.i18n import Bold, Code, LazyText, Text, verbatim_text
from bot.parse.values import uses_entity_keys
from bot.rendering.phrases import join_lines
from commands.common.context import Context
from commands.governance.disclosures import domain, forms, notifications, permissions, selectors, services, views
from commands.governance.disclosures.commands import Disclose, make_disclose_button
from commands.governance.disclosures.domain import ANSWER_CHOICES
from commands.governance.disclosures.permissions import POLL_QUESTIONS
from commands.polls.commands.managing import RecuseFromPoll
from commands.polls.permissions import list_recusal_buttons
from storage import disclosures
from storage.charters import policies
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

_MAX_SUGGESTED_POLLS = 5

router = CommandRouter()
_MAX_REASON_LENGTH = 500
"""The length to which a statement is shortened for the list of recusals."""
_POLL_ID_PATTERN = r"(?i)P-[0-9]{1,9}"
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
    general = [question for question in _GENERAL_QUESTIONS if permissions.can_answer(ctx, policy, question, None)]
    items = (*notifications.list_statement_items(ctx), *notifications.list_capacity_items(ctx))
    pending: list[tuple[LazyText, tuple[Button, ...]]] = [
        (join_lines(Bold(item.title), item.news, item.note.text if item.note else None), item.buttons)
        for item in items
        if item.group_id == group_id
    ]
    pending += (
        (
            join_lines(Bold(row.poll_question), views.format_prompt(row)),
            (make_disclose_button(row.question, group_id, row.poll_key),),
        )
        for row in reversed(disclosures.list_for_participant(ctx.tx, group_id, ctx.membership.participant_number))
        if row.poll_key and row.poll_question and row.is_poll_unfinished
        if row.requested_at and (row.prompt or policy.asks(row.question))
    )
    return Reply(views.render_pending_questions(pending, general, group_id))


@router.command(
    suggestion_filters={"poll": lambda ctx, poll: poll.state != PollStatus.CANCELLED},
    customize_form=forms.customize_disclosure_form,
    render_overview_without_arguments=show_pending_questions,
)
def submit_disclosure(ctx: Context, command: Disclose) -> Reply:
    """Save the caller's answer to a question, in place of their earlier one."""
    question = command.question
    poll = command.poll
    permissions.require_can_answer(ctx, policies.get_policy(ctx.tx, ctx.group.id), question, poll)
    answer = domain.parse_answer(question, command.answer, command.jurisdiction, command.note)
    if question is DisclosureQuestion.INTEREST:
        return _declare_interest(ctx, command)
    if command.recuse:
        raise invalid_argument_error("recuse", Text("To recuse yourself, declare an interest in the poll."))
    if poll is None and question in POLL_QUESTIONS:
        proposals = selectors.list_own_proposals(ctx, question)[:_MAX_SUGGESTED_POLLS]
        suggestions = [(verbatim_text(proposal.question), proposal.short_id) for proposal in proposals]
        raise invalid_argument_error("poll", Text("Which poll do you mean?"), *suggestions)
    return Reply(views.render_saved(services.answer_question(ctx, question, poll, answer)))


def _declare_interest(ctx: Context, command: Disclose) -> Reply:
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
        services.confirm_statement(ctx)
        return Reply.from_text(Text("You have confirmed your statement of interest."))
    if poll is not None and command.recuse:
        return _declare_and_recuse(ctx, text, poll)
    if poll is not None and selectors.has_vote(ctx, poll):
        _require_choice_to_vote(ctx, command, poll)
    is_barred = services.save_statement(ctx, text, poll)
    buttons = list_recusal_buttons(ctx, poll) if poll else ()
    return Reply.from_parts(views.render_statement_saved(poll, is_barred=is_barred), ButtonRow(buttons))


def _require_choice_to_vote(ctx: Context, command: Disclose, poll: Poll) -> None:
    if command.recuse is None:
        reference = poll.key if uses_entity_keys(ctx.request) else poll.short_id
        raise FormRequired(Disclose.path, {"answer": command.answer, "poll": reference})


def _declare_and_recuse(ctx: Context, text: str, poll: Poll) -> Reply:
    previous = selectors.find_previous_answer(ctx, DisclosureQuestion.INTEREST, poll)
    saved: tuple[Block, ...] = ()
    if previous is None or previous.text != text:
        is_barred = services.save_statement(ctx, text, poll)
        saved = views.render_statement_saved(poll, is_barred=is_barred)
    reason = textwrap.shorten(text, _MAX_REASON_LENGTH, placeholder="…")
    return Reply((*saved, *ctx.run_command(partial(RecuseFromPoll, poll=poll, reason=reason, confirmed=True)).blocks))


def get_poll_details(ctx: Context, poll: Poll) -> RelatedDetails:
    """Return the disclosures about a poll, with the caller's buttons. Pages read them with their own query."""
    if ctx.is_web_page_request:
        return RelatedDetails()
    loaded = selectors.load_poll_disclosures(ctx, poll)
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
