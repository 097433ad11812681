"""A decision's history, which its page, the API, chat, minutes, reports and files all read from here."""

from bisect import insort
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from operator import attrgetter
from typing import Final

from bot.framework.visibility import is_short_id_visible
from commands.common.context import Context
from commands.governance.decisions.domain.history import DecisionEvent, DecisionEventKind
from commands.governance.decisions.domain.outcomes import AppealRuling, DeterminedOutcome
from storage import history
from storage.audit_kinds import DecisionAudit
from storage.decisions import appeals
from storage.decisions.appeals import AppealCase
from storage.decisions.decisions import (
    Decision,
    find_by_poll_number,
    get_private_short_ids,
    select_short_ids_with_superseded,
)
from storage.history import LoggedEvent
from storage.session import UnitOfWork

EVENT_KINDS: Final[Mapping[DecisionAudit, DecisionEventKind]] = {
    DecisionAudit.ADOPTED: DecisionEventKind.ADOPTED,
    DecisionAudit.REJECTED: DecisionEventKind.REJECTED,
    DecisionAudit.UNOPPOSED: DecisionEventKind.RECORDED,
    DecisionAudit.DETERMINED: DecisionEventKind.DETERMINED,
    DecisionAudit.CHALLENGED: DecisionEventKind.CHALLENGED,
    DecisionAudit.CHALLENGE_ANSWERED: DecisionEventKind.MAINTAINED,
    DecisionAudit.RESPONSE_ACCEPTED: DecisionEventKind.RESPONSE_ACCEPTED,
    DecisionAudit.APPEALED: DecisionEventKind.APPEALED,
    DecisionAudit.APPEAL_SUPPORTED: DecisionEventKind.APPEAL_SUPPORTED,
    DecisionAudit.APPEAL_LAPSED: DecisionEventKind.APPEAL_LAPSED,
    DecisionAudit.APPEAL_DECIDED: DecisionEventKind.CONFIRMED,
    DecisionAudit.SUPERSEDED: DecisionEventKind.SUPERSEDED,
    DecisionAudit.RESTORED: DecisionEventKind.REINSTATED,
}
"""The audit entries that are events. A response may also change the outcome, and a ruling set it aside."""


def get_histories(tx: UnitOfWork, decisions: Sequence[Decision]) -> dict[int, list[DecisionEvent]]:
    """Return the history of some of a group's decisions by their ids, oldest event first, in two statements.

    Before the events are shown one by one, they must pass `omit_private_events`.
    """
    if not decisions:
        return {}
    ids = {decision.short_id: decision.id for decision in decisions}
    # That one decision supersedes another is logged about the earlier one.
    subjects = select_short_ids_with_superseded(ids.values())
    entries = history.list_events(tx, decisions[0].group_id, list(EVENT_KINDS), history.is_about_condition(subjects))
    is_disputed = any(entry.kind == DecisionAudit.CHALLENGED for entry in entries)
    cases = appeals.list_for_decisions(tx, list(ids.values())) if is_disputed else []
    histories: dict[int, list[DecisionEvent]] = {decision.id: [] for decision in decisions}
    for entry in entries:
        if entry.subject in ids:
            events = histories[ids[entry.subject]]
            event = _make_event(entry, events, cases)
            if event.kind is DecisionEventKind.SUPERSEDED:  # Public minutes and reports are made without a caller.
                private = get_private_short_ids(tx, decisions[0].group_id)
                if event.other_decision_id in private and entry.subject not in private:
                    event = replace(event, other_decision_id="")
            events.append(event)
    for entry in _list_standing_supersessions(entries):
        if (later := entry.facts["by"]) in ids:
            event = replace(
                _make_event(entry, (), ()), kind=DecisionEventKind.SUPERSEDES, other_decision_id=entry.subject
            )
            insort(histories[ids[later]], event, key=attrgetter("seq"))
    return histories


def _list_standing_supersessions(entries: Sequence[LoggedEvent]) -> list[LoggedEvent]:
    """List the entries that superseded a decision which has not been reinstated since."""
    kinds = DecisionAudit.SUPERSEDED, DecisionAudit.RESTORED
    latest = {entry.subject: entry for entry in entries if entry.kind in kinds}
    return [entry for entry in latest.values() if entry.kind == DecisionAudit.SUPERSEDED]


def get_history(tx: UnitOfWork, decision: Decision) -> list[DecisionEvent]:
    """Return a decision's history, oldest event first."""
    return get_histories(tx, [decision])[decision.id]


def omit_private_events(ctx: Context, events: Iterable[DecisionEvent]) -> list[DecisionEvent]:
    """Leave out that a decision supersedes one which the caller may not see."""
    return [
        event
        for event in events
        if event.kind is not DecisionEventKind.SUPERSEDES or is_short_id_visible(ctx, event.other_decision_id)
    ]


def get_visible_history(ctx: Context, decision: Decision) -> list[DecisionEvent]:
    """Return a decision's history as the caller may see it."""
    return omit_private_events(ctx, get_history(ctx.tx, decision))


def list_events_after(
    ctx: Context, group_id: int, poll_numbers: Iterable[int], seq: int
) -> list[tuple[DecisionEvent, Decision]]:
    """List what has happened to the decisions of some polls since an audit entry, oldest first."""
    found = [decision for number in poll_numbers if (decision := find_by_poll_number(ctx.tx, group_id, number))]
    histories = {key: omit_private_events(ctx, events) for key, events in get_histories(ctx.tx, found).items()}
    events = [(event, decision) for decision in found for event in histories[decision.id] if event.seq > seq]
    return sorted(events, key=lambda pair: (pair[0].seq, pair[1].id))


def _make_event(entry: LoggedEvent, earlier: Sequence[DecisionEvent], cases: Sequence[AppealCase]) -> DecisionEvent:
    facts = entry.facts
    kind = EVENT_KINDS[DecisionAudit(entry.kind)]
    outcome = None
    if "outcome" in facts:
        outcome = DeterminedOutcome(facts["outcome"], facts["adopted"] == "yes", tuple(facts.get("options", ())))
    previous = next((event.outcome for event in reversed(earlier) if event.outcome), None)
    if kind is DecisionEventKind.MAINTAINED and outcome != previous:
        kind = DecisionEventKind.CHANGED
    if facts.get("disposition") == AppealRuling.SET_ASIDE:
        kind = DecisionEventKind.SET_ASIDE
    return DecisionEvent(
        entry.seq,
        entry.occurred_at,
        kind,
        entry.actor_number,
        entry.actor_name,
        text=entry.texts.get("answer") or entry.texts.get("rationale") or entry.texts.get("reason", ""),
        outcome=outcome,
        other_decision_id=facts.get("by", ""),
        cases=tuple(case for case in cases if entry.seq in (case.reason_seq, case.response_seq)),
    )
