"""Finding, searching and suggesting decisions, and converting them for lists."""

from collections.abc import Sequence
from typing import Final

from bot.contracts.form_fields import Suggestion
from bot.contracts.interactions import SystemActor
from bot.errors import not_found_error
from bot.framework.feature import SuggestionFilter
from bot.framework.form_limits import MAX_MENU_OPTIONS
from bot.i18n import Code, Text, verbatim_text
from bot.normalize import contains_words, normalize_name
from bot.parse.tokenizer import parse_short_id_number
from commands.common.context import Context
from commands.governance.decisions.schemas import DecisionListItem
from commands.governance.decisions.views import cards
from commands.polls.domain.outcome import PollOutcome
from commands.polls.selectors.outcome import list_outcomes
from commands.polls.selectors.read_models import make_outcome
from storage.db.normalize import filter_matches
from storage.decisions import appeals, decisions
from storage.decisions.decisions import Decision, DecisionStatus
from storage.groups import group_locks
from storage.polls import closed
from storage.polls.closed import EndedPoll

MAX_DECISIONS_SEARCHED = 1000
_STATE_LABELS: Final = {
    DecisionStatus.IN_FORCE: Text("In force"),
    DecisionStatus.CHALLENGED: Text("Challenged"),
    DecisionStatus.ANSWERED: Text("Challenge answered"),
    DecisionStatus.APPEALED: Text("Under appeal"),
    DecisionStatus.SUPERSEDED: Text("Superseded"),
    DecisionStatus.SET_ASIDE: Text("Set aside"),
}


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
        decision = decisions.find_by_poll_number(ctx.tx, ctx.group.id, parse_short_id_number(raw, "p"))
        if decision is None and (number := parse_short_id_number(raw, "p")):
            text = Text(
                "No decision matches “{input}”. To view a poll, or a record that is not yet final, use {command}.",
                input=raw,
                command=Code(f"/poll show P-{number}"),
            )
            raise not_found_error(text)
    else:
        decision = decisions.find_by_number(ctx.tx, ctx.group.id, parse_short_id_number(raw, "d"))
    if decision is None or not (is_job or decision.group_id == ctx.group.id):
        raise not_found_error(
            Text("That decision was not found in this group.")
            if is_key
            else Text("No decision matches “{input}”.", input=raw)
        )
    if is_job:
        group_locks.lock_group_and_refresh(ctx.tx, decision.group_id, decision, decision.poll)
    return decision


def search_decisions(
    ctx: Context,
    state: DecisionStatus | None,
    search: str,
    limit: int,
    before_number: int | None = None,
) -> list[EndedPoll]:
    """List the decisions that the caller may see and that contain the search words, newest first."""
    words = normalize_name(search)
    rows = closed.list_decided_polls(
        ctx.tx,
        ctx.group.id,
        state or "",
        MAX_DECISIONS_SEARCHED if words else limit,
        ctx.visible_since,
        before_number,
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


def make_list_item(
    ctx: Context,
    outcome: PollOutcome,
    decision: Decision,
) -> DecisionListItem:
    """Convert a decision, given its outcome."""
    return DecisionListItem(
        id=decision.short_id,
        poll_id=decision.poll.short_id,
        question=ctx.localize(verbatim_text(decision.poll.question)),
        state=decision.state,
        state_label=ctx.localize(_STATE_LABELS[decision.state]),
        outcome=make_outcome(ctx, outcome),
        decided_at=decision.decided_at,
    )


def has_own_minority_view(ctx: Context, decision: Decision) -> bool:
    """Return whether the caller has added a minority view to a decision."""
    return appeals.find_minority_view(ctx.tx, decision.id, ctx.membership.participant_number) is not None
