"""Finding and suggesting decisions, their appeals and their possible outcomes."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from typing import TypeVar

from bot.contracts.interactions import Suggestion, SystemActor
from bot.domain.charter_values import AppealStage
from bot.errors import CommandError, not_found_error
from bot.framework.feature import SuggestionFilter
from bot.framework.form_limits import MAX_MENU_OPTIONS
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.i18n import Text
from bot.parse.tokenizer import parse_short_id_with_item
from bot.parse.values import uses_entity_keys
from commands.common.context import Context
from commands.governance.decisions.domain import (
    DEFAULT_DESIGNATIONS,
    find_designation_exclusion_reason,
    list_appeal_stages,
)
from commands.governance.decisions.models import WHOLE_DECISION_ITEM_NUMBER, ImplementationHistory
from commands.governance.decisions.views import cards
from commands.polls.selectors import determination, group_rules
from commands.polls.selectors.outcome import list_outcomes
from commands.polls.views.determinations import format_consensus_level
from storage.action_items import ActionItem, ActionItemEvent
from storage.db.normalize import contains_words, filter_matches, normalize_name
from storage.decisions import appeals, decisions, implementation
from storage.decisions.appeals import AppealCase, AppealStatus
from storage.decisions.decisions import Decision, DecisionStatus
from storage.members import people
from storage.polls import closed
from storage.polls.closed import EndedPoll
from storage.polls.polls import Poll
from storage.session import UnitOfWork

R = TypeVar("R")
MAX_DECISIONS_SEARCHED = 1000


ADOPTED_MEANING = "adopted"
NOT_ADOPTED_MEANING = "not adopted"
"""The meanings that can be chosen when a designation does not imply one."""


def get_decision(ctx: Context, raw: str, *, is_key: bool) -> Decision:
    """Return the decision that a key, its short id or its poll's short id refers to.

    Users can reach only the current group's decisions. A job can reach any group's, and locks that group
    before the decision is read.

    Raises:
        CommandError: There is no such decision.
    """
    is_job = ctx.request.actor is SystemActor.SCHEDULER
    if is_key or is_job:
        decision = decisions.find_by_key(ctx.tx, raw)
    elif raw.strip()[:1] in "pP":
        decision = decisions.find_by_poll_number(ctx.tx, ctx.group.id, *parse_short_id_with_item(raw, "p"))
    else:
        decision = decisions.find_by_number(ctx.tx, ctx.group.id, *parse_short_id_with_item(raw, "d"))
    if decision is None or not (is_job or decision.group_id == ctx.group.id):
        raise not_found_error(Text("That decision was not found in this group."))
    if is_job:
        people.lock_group(ctx.tx, decision.group_id)
        ctx.tx.refresh(decision)
        ctx.tx.refresh(decision.poll)
    return decision


def search_decisions(
    ctx: Context,
    state: DecisionStatus | None,
    search: str,
    limit: int,
    after_poll_id: int | None = None,
) -> list[EndedPoll]:
    """List the decisions that the caller may see and that contain the search words, newest first."""
    words = normalize_name(search)
    rows = closed.list_decided_polls(
        ctx.tx,
        ctx.group.id,
        state or "",
        MAX_DECISIONS_SEARCHED if words else limit,
        ctx.visible_since,
        after_poll_id,
    )
    return [row for row in rows if row.decision and contains_words(_make_search_text(row.decision), words)][:limit]


def _make_search_text(decision: Decision) -> str:
    poll = decision.poll
    return f"{decision.short_id} {poll.short_id} {poll.question} {poll.text} {decision.rationale}"


def suggest_decisions(ctx: Context, raw: str, accepts: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the group's recent decisions that match the input, newest first."""
    if ctx.group_or_none is None:
        return ()
    newest = closed.list_decided_polls(ctx.tx, ctx.group.id, "", 4 * MAX_MENU_OPTIONS)
    rows = {row.decision.id: row for row in newest if row.decision}
    candidates = [row.decision for row in newest if row.decision]
    matches = filter_matches(candidates, raw, accepts, lambda decision: f"{decision.short_id} {decision.poll.question}")
    shown = matches[:MAX_MENU_OPTIONS]
    outcomes = list_outcomes(ctx.tx, [rows[decision.id] for decision in shown], public=ctx.is_outsider)
    return [
        Suggestion(decision.short_id, cards.format_decision_line(decision, outcomes[decision.poll_id]))
        for decision in shown
    ]


def suggest_consensus_designations(ctx: Context, raw: str, accepts: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the designations that the poll's votes and objections do not contradict.

    Only those that match the input are suggested. Without a poll that has a result, the defaults are used.
    """
    poll = _find_named_poll(ctx)
    outcomes = (
        list_designations_consistent_with_votes(ctx.tx, poll)
        if poll is not None and poll.has_result
        else DEFAULT_DESIGNATIONS
    )
    query = normalize_name(raw)
    return [
        Suggestion(outcome, format_consensus_level(outcome))
        for outcome in outcomes
        if query in normalize_name(outcome) and accepts(outcome)
    ]


def suggest_adoption_meanings_of_designation(ctx: Context, raw: str, accepts: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest meanings, such as "adopted", for designations that do not imply one."""
    poll = _find_named_poll(ctx)
    query = normalize_name(raw)
    meanings = (
        _list_meanings(ctx, poll) if poll is not None and poll.has_result else (ADOPTED_MEANING, NOT_ADOPTED_MEANING)
    )
    return [
        Suggestion(meaning, format_consensus_level(meaning))
        for meaning in meanings
        if query in normalize_name(meaning) and accepts(meaning)
    ]


def _list_meanings(ctx: Context, poll: Poll) -> tuple[str, ...]:
    per_outcome = (
        determination.list_possible_designation_outcomes(poll, outcome)
        for outcome in list_designations_consistent_with_votes(ctx.tx, poll)
    )
    return tuple(dict.fromkeys(meaning for choices in per_outcome for meaning in choices))


def _find_named_poll(ctx: Context) -> Poll | None:
    """Return the poll that the request names, directly or through its decision, or None."""
    arguments = ctx.request.arguments
    for name in ("poll", "decision"):
        if ctx.group_or_none is not None and (raw := arguments.get(name)):
            is_key = uses_entity_keys(ctx.request) or raw.startswith(ENTITY_KEY_PREFIX)
            try:
                entity = ctx.registry.entities[name].get(ctx, raw.removeprefix(ENTITY_KEY_PREFIX), is_key=is_key)
            except CommandError:
                return None
            return entity.poll if isinstance(entity, Decision) else entity
    return None


def list_consensus_designations(tx: UnitOfWork, poll: Poll) -> tuple[str, ...]:
    """List the designations that the poll's rules allow, or the tied options after a tie.

    If the rules name none, `DEFAULT_DESIGNATIONS` apply.
    """
    return (
        determination.list_casting_vote_options(poll)
        or group_rules.get_poll_policy(tx, poll).designations
        or DEFAULT_DESIGNATIONS
    )


def list_designations_consistent_with_votes(tx: UnitOfWork, poll: Poll) -> Sequence[str]:
    """List the poll's designations that its votes and objections do not contradict."""
    designations = list_consensus_designations(tx, poll)
    evidence = determination.collect_evidence(tx, poll)
    return [
        designation
        for designation in designations
        if find_designation_exclusion_reason(designation, designations, evidence) is None
    ]


def list_current_challenges_and_appeals(tx: UnitOfWork, decision: Decision) -> list[AppealCase]:
    """List the challenges and appeals against a decision's current outcome."""
    return appeals.filter_current_cases(appeals.list_for_decision(tx, decision.id))


def list_own_challenges_and_appeals(ctx: Context, decision: Decision) -> list[AppealCase]:
    """List the caller's challenges and appeals against a decision's current outcome."""
    return [
        case
        for case in list_current_challenges_and_appeals(ctx.tx, decision)
        if case.appellant_number == ctx.membership.participant_number
    ]


def is_challenge_response_awaiting_acceptance(case: AppealCase) -> bool:
    """Return whether a challenge has a response that its author has neither accepted nor appealed."""
    return case.is_response_awaiting_acceptance


def filter_open_challenges_and_appeals(cases: Iterable[AppealCase]) -> list[AppealCase]:
    """Return the challenges and appeals that are awaiting a response or a ruling."""
    return [case for case in cases if case.state == AppealStatus.OPEN and not case.is_settled]


def find_next_appeal_stage(tx: UnitOfWork, decision: Decision) -> tuple[int, AppealStage] | None:
    """Return the level (from 1) and the stage of the next appeal, or None if no stage is left.

    No appeal body is asked twice.
    """
    stages = list_appeal_stages(group_rules.get_poll_policy(tx, decision.poll).appeal_stages)
    levels = [
        case.level
        for case in list_current_challenges_and_appeals(tx, decision)
        if case.state in (AppealStatus.CONFIRMED, AppealStatus.OPEN)
    ]
    level = max(levels, default=0)
    return (level + 1, stages[level]) if level < len(stages) else None


def can_appeal_further(tx: UnitOfWork, decision: Decision) -> bool:
    """Return whether the poll's rules provide another appeal stage."""
    return find_next_appeal_stage(tx, decision) is not None


def find_parent_decision(tx: UnitOfWork, decision: Decision) -> Decision | None:
    """Return the decision on the multipart poll that an item's decision belongs to.

    Returns:
        The given decision if it is not about an item. None while other items have no outcome yet.
    """
    return decisions.find_by_number(tx, decision.group_id, decision.number) if decision.item_number else decision


def load_implementation_history(tx: UnitOfWork, decision: Decision) -> ImplementationHistory:
    """Load the status updates and action item events of a top-level decision."""
    return load_implementation_histories(tx, [decision])[decision.id]


def load_implementation_histories(tx: UnitOfWork, parents: Sequence[Decision]) -> dict[int, ImplementationHistory]:
    """Load the histories of one group's top-level decisions by their ids, in at most five statements."""
    if not parents:
        return {}
    group_id = parents[0].group_id
    poll_ids = [parent.poll_id for parent in parents]
    action_items = implementation.list_follow_up_action_items(tx, group_id, poll_ids)
    updates = implementation.list_status_updates(tx, group_id, [parent.number for parent in parents])
    events = implementation.list_follow_up_events(tx, group_id, poll_ids) if action_items else []
    item_decisions = decisions.list_for_poll_items(
        tx, *(parent.poll_id for parent in parents if parent.poll.item_count)
    )
    titles = implementation.list_poll_item_titles(tx, poll_ids) if item_decisions else []

    items_by_poll = _group_by(action_items, lambda item: item.poll and item.poll.number)
    decisions_by_number = _group_by(item_decisions, lambda decision: decision.number)
    titles_by_poll = _group_by(titles, lambda title: title[0])
    updates_by_decision = _group_by(updates, lambda update: update.subject.partition(".")[0])
    events_by_item = _group_by(events, lambda event: event.action_item_number)

    def make_history(parent: Decision) -> ImplementationHistory:
        own_items = {item.number: item for item in items_by_poll[parent.poll.number]}
        return _make_history(
            parent,
            decisions_by_number[parent.number],
            {number: title for _, number, title in titles_by_poll[parent.poll_id]},
            [
                *updates_by_decision[parent.short_id],
                *(event for number in own_items for event in events_by_item[number]),
            ],
            own_items,
        )

    return {parent.id: make_history(parent) for parent in parents}


def _group_by(rows: Iterable[R], get_key: Callable[[R], object]) -> defaultdict[object, list[R]]:
    groups = defaultdict[object, list[R]](list)
    for row in rows:
        groups[get_key(row)].append(row)
    return groups


def _make_history(
    decision: Decision,
    item_decisions: Sequence[Decision],
    item_titles: dict[str, str],
    events: Sequence[implementation.StatusUpdate | ActionItemEvent],
    action_items: dict[int, ActionItem],
) -> ImplementationHistory:
    titles = item_titles if item_decisions else {}
    adopted = {
        item_decision.item_number
        for item_decision in item_decisions or (decision,)
        if item_decision.is_adopted and item_decision.state != DecisionStatus.SET_ASIDE
    }
    in_order = [number for number in titles or (WHOLE_DECISION_ITEM_NUMBER,) if number in adopted]
    superseded_at = {  # A decision that is superseded in full keeps its history.
        item_decision.item_number: item_decision.changed_at
        for item_decision in item_decisions
        if item_decision.replaced_by_number
        and (decision.is_in_force or item_decision.changed_seq != decision.changed_seq)
    }
    return ImplementationHistory(
        titles, in_order, superseded_at, sorted(events, key=lambda event: event.seq), action_items
    )
