"""The single source of a poll's outcome.

Cards, lists, digests, minutes, pages and emails all show a `PollOutcome`, or only its label. An import
contract stops them from reading stored results or decisions themselves.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from bot.blocks import Button, ButtonRow, Paragraph
from bot.i18n import LazyText
from bot.rendering.reply_json import deserialize_reply
from commands.polls.handlers.closing import result_json
from commands.polls.handlers.closing.determination import declarers, tied_answers
from commands.polls.models import PollOutcome, is_over
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.results import PollResult
from commands.polls.rules.secrecy import without_small_numbers
from commands.polls.views import elections as election_views
from commands.polls.views import multipart, result, status
from storage import elections
from storage.decisions import appeals
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import Decision, DecisionStatus
from storage.objections import comments
from storage.polls import closed, polls, signatures
from storage.polls.closed import Over
from storage.polls.polls import PollBase
from storage.polls.states import PollStatus, Visibility
from storage.session import UnitOfWork


def get_outcome(tx: UnitOfWork, poll: PollBase | Over, *, public: bool = False) -> PollOutcome:
    """Return the outcome of a poll or item that has ended.

    Args:
        tx: The unit of work.
        poll: The poll, or its row from `storage.polls.closed`, which saves a query.
        public: Whether the viewer is outside the group. Stakeholder groups with very few votes are then hidden.

    Returns:
        The outcome, taking account of determinations, appeals and later decisions.
    """
    row = poll if isinstance(poll, Over) else closed.of(tx, poll.id)
    outcome, decision = _before_replacement(tx, row, public=public), row.decision
    if row.poll.failure:
        outcome = result.not_done(outcome, failure_of(row.poll)[0])
    if decision is not None and decision.state == DecisionStatus.SUPERSEDED:
        outcome = status.replaced(outcome, decision)
    return outcome


def failure_of(poll: PollBase) -> tuple[LazyText, tuple[Button, ...]]:
    """Return why a poll's result could not be carried out, and the buttons for its proposer."""
    paragraph, button_row = deserialize_reply(poll.failure).blocks
    assert isinstance(paragraph, Paragraph)
    assert isinstance(button_row, ButtonRow)
    return paragraph.text, button_row.buttons


def outcomes_of_parts(tx: UnitOfWork, whole: PollBase, *, public: bool = False) -> dict[str, PollOutcome]:
    """Return the outcome of each item that has ended, by item number."""
    rows = closed.parts(tx, whole.id)
    return {row.poll.part: get_outcome(tx, row, public=public) for row in rows if is_over(row.poll)}


def outcomes_of(
    tx: UnitOfWork, listed: Iterable[PollBase], *, public: bool = False
) -> dict[int, PollOutcome]:
    """Return the outcome of each given poll that has ended, by poll id."""
    return {poll.id: get_outcome(tx, poll, public=public) for poll in listed if is_over(poll)}


def visible_result(poll: PollBase, counted: PollResult, *, public: bool) -> PollResult:
    """Return a result with small counts suppressed if the viewer is the public.

    A secret poll's result is returned as it is, because it never contains small counts.
    """
    return without_small_numbers(counted) if public and poll.visibility != Visibility.SECRET else counted


def _before_replacement(tx: UnitOfWork, row: Over, *, public: bool) -> PollOutcome:
    """Return a poll's outcome, ignoring any later decision that superseded it."""
    poll, due_at, decision = row
    visible = (
        visible_result(poll, result_json.load_result(poll.result), public=public) if poll.result else None
    )
    if poll.state == PollStatus.WITHDRAWN:
        outcome = status.cancelled(
            polls.list_changes(tx, poll.id) or polls.list_changes(tx, poll.part_of or 0)
        )
    elif poll.method == VotingMethod.NAMES:
        outcome = election_views.of_call(elections.list_candidates_for_poll(tx, poll))
    elif poll.method == VotingMethod.SIGNATURES:
        outcome = result.signed(signatures.signed(tx, poll.id))
    elif visible is None:
        outcome = result.commented(comments.heard(tx, poll.id))
    elif poll.is_check_in and not poll.is_graded:
        outcome = result.checked_in(poll, visible)
    elif due_at is not None:
        # Items skip this query, which a report would repeat for each of them.
        determiners = [] if poll.part else declarers(tx, poll)
        tie = result.by_votes(poll, visible).text if tied_answers(poll) else None
        outcome = status.waits(determiners[0].name if len(determiners) == 1 else "", due_at, tie)
    elif poll.parts and (not poll.is_graded or (decision is not None and decision.is_declared)):
        outcome = _of_whole(tx, row, public=public)
    elif decision is not None and decision.is_declared:
        outcome = _as_declared(tx, decision)
    else:
        outcome = result.by_votes(poll, visible)
    if poll.purpose == elections.VOTE:
        outcome = election_views.of_vote(
            outcome, elections.get_by_key(tx, poll.subject), elections.list_candidates_for_poll(tx, poll)
        )
    return replace(outcome, result=visible, decision=decision.short if decision else "")


def _of_whole(tx: UnitOfWork, row: Over, *, public: bool) -> PollOutcome:
    """Summarise the outcomes of the items, because a multipart poll has none of its own."""
    is_superseded = row.decision is not None and row.decision.state == DecisionStatus.SUPERSEDED
    get_item_outcome = _before_replacement if is_superseded else get_outcome
    item_outcomes = {
        item.poll.part: get_item_outcome(tx, item, public=public) for item in closed.parts(tx, row.poll.id)
    }
    outcome = multipart.by_parts(row.poll, item_outcomes)
    if row.decision is None or not row.decision.is_declared:
        return outcome
    return status.whole(outcome, row.decision, [*item_outcomes.values()])


def _as_declared(tx: UnitOfWork, decision: Decision) -> PollOutcome:
    if decision.state == DecisionStatus.SET_ASIDE:
        return status.set_aside(
            decision, max(appeals.list_for_decision(tx, decision.id), key=lambda appeal: appeal.answer_seq)
        )
    is_untouched = decision.state == DecisionStatus.STANDS and decision.changed_seq == decision.rationale_seq
    rows = [] if is_untouched else appeals.current(appeals.list_for_decision(tx, decision.id))
    gathering = next((appeal for appeal in reversed(rows) if appeal.state == AppealStatus.GATHERING), None)
    supporters = 1 + len(appeals.supporters(tx, gathering.id)) if gathering else 0
    return status.by_person(decision, rows, supporters)
