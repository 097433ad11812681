"""What became of a question that is over: the one source for all places that tell of it.

Cards, lists, *This week*, minutes, pages and e-mails show an `Outcome`, or its word alone. None of them reads
stored results or decisions: an import rule sees to that.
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
    """What became of a poll that is over, or of one part. Lists pass rows of `storage.polls.closed`, and save a query.

    `public`: for readers outside the group, who learn nothing of a stakeholder group in which very few voted.
    """
    row = poll if isinstance(poll, Over) else closed.of(tx, poll.id)
    outcome, decision = _before_replacement(tx, row, public=public), row.decision
    if row.poll.failure:
        outcome = result.not_done(outcome, failure_of(row.poll)[0])
    if decision is not None and decision.state == DecisionStatus.SUPERSEDED:
        outcome = status.replaced(outcome, decision)
    return outcome


def failure_of(poll: PollBase) -> tuple[LazyText, tuple[Button, ...]]:
    """Why its consequence could not be carried out, and the buttons for who asked."""
    why, offered = deserialize_reply(poll.failure).blocks
    assert isinstance(why, Paragraph)
    assert isinstance(offered, ButtonRow)
    return why.text, offered.buttons


def outcomes_of_parts(tx: UnitOfWork, whole: PollBase, *, public: bool = False) -> dict[str, PollOutcome]:
    """By the number of each part that is over."""
    rows = closed.parts(tx, whole.id)
    return {row.poll.part: get_outcome(tx, row, public=public) for row in rows if is_over(row.poll)}


def outcomes_of(
    tx: UnitOfWork, listed: Iterable[PollBase], *, public: bool = False
) -> dict[int, PollOutcome]:
    """By the id of each of these polls that is over."""
    return {poll.id: get_outcome(tx, poll, public=public) for poll in listed if is_over(poll)}


def visible_result(poll: PollBase, counted: PollResult, *, public: bool) -> PollResult:
    """The counted votes as a reader may see them. Those of a secret poll never had small numbers."""
    return without_small_numbers(counted) if public and poll.visibility != Visibility.SECRET else counted


def _before_replacement(tx: UnitOfWork, row: Over, *, public: bool) -> PollOutcome:
    """What it is, or what it was until a later decision took its place."""
    poll, due_at, decision = row
    counted = (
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
    elif counted is None:
        outcome = result.commented(comments.heard(tx, poll.id))
    elif poll.is_check_in and not poll.is_graded:
        outcome = result.checked_in(poll, counted)
    elif due_at is not None:
        able = [] if poll.part else declarers(tx, poll)  # A report would ask that for each of its parts.
        tie = result.by_votes(poll, counted).text if tied_answers(poll) else None
        outcome = status.waits(able[0].name if len(able) == 1 else "", due_at, tie)
    elif poll.parts and (not poll.is_graded or (decision is not None and decision.is_declared)):
        outcome = _of_whole(tx, row, public=public)
    elif decision is not None and decision.is_declared:
        outcome = _as_declared(tx, decision)
    else:
        outcome = result.by_votes(poll, counted)
    if poll.purpose == elections.VOTE:
        outcome = election_views.of_vote(
            outcome, elections.get_by_key(tx, poll.subject), elections.list_candidates_for_poll(tx, poll)
        )
    return replace(outcome, result=counted, decision=decision.short if decision else "")


def _of_whole(tx: UnitOfWork, row: Over, *, public: bool) -> PollOutcome:
    """A whole has no outcome of its own: it tells those of its parts."""
    is_replaced = row.decision is not None and row.decision.state == DecisionStatus.SUPERSEDED
    of_part = _before_replacement if is_replaced else get_outcome
    parts = {part.poll.part: of_part(tx, part, public=public) for part in closed.parts(tx, row.poll.id)}
    outcome = multipart.by_parts(row.poll, parts)
    if row.decision is None or not row.decision.is_declared:
        return outcome
    return status.whole(outcome, row.decision, [*parts.values()])


def _as_declared(tx: UnitOfWork, decision: Decision) -> PollOutcome:
    if decision.state == DecisionStatus.SET_ASIDE:
        return status.set_aside(
            decision, max(appeals.list_for_decision(tx, decision.id), key=lambda each: each.answer_seq)
        )
    is_untouched = decision.state == DecisionStatus.STANDS and decision.changed_seq == decision.rationale_seq
    rows = [] if is_untouched else appeals.current(appeals.list_for_decision(tx, decision.id))
    gathering = next((each for each in reversed(rows) if each.state == AppealStatus.GATHERING), None)
    supporters = 1 + len(appeals.supporters(tx, gathering.id)) if gathering else 0
    return status.by_person(decision, rows, supporters)
