"""Decisions in digests, agendas, minutes, calendars, reports and webhooks."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from bot.contracts.calendar_event import CalendarEvent
from bot.framework.summaries import DecisionSummary, MinutesLine, SummaryContext, SummaryItem
from bot.i18n import ShortDateTime, Text
from bot.parse.tokenizer import parse_short_id_number
from commands.common.context import Context
from commands.governance.decisions.selectors import entities
from commands.governance.decisions.views import cards
from commands.polls.domain.outcome import PollOutcome
from commands.polls.selectors.outcome import get_outcome, list_outcomes
from commands.polls.summaries import minutes
from storage.decisions import decisions
from storage.decisions.decisions import Decision
from storage.polls import closed, pending_outcomes
from storage.session import UnitOfWork


def list_deadline_digest_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield digest lines for the determinations that are due by the end of the period. Overdue ones are urgent."""
    for pending in pending_outcomes.list_for_group(context.tx, context.group.id):
        due_at = pending.due_at
        if due_at < context.until:
            text = Text("Outcome due: {title}", title=pending.poll.question)
            yield SummaryItem(due_at, text, is_urgent=due_at <= context.now, short_id=pending.poll.short_id)


def suggest_agenda_items(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield agenda suggestions for polls without an outcome."""
    for pending in pending_outcomes.list_for_group(context.tx, context.group.id):
        text = Text("The outcome of this poll is due to be determined {due}.", due=ShortDateTime(pending.due_at))
        yield SummaryItem(
            pending.pending_since, text, title=pending.poll.question, agenda_short_ids=(pending.poll.short_id,)
        )


def make_outcome_minutes_line(tx: UnitOfWork, group_id: int, short_id: str, name: str) -> MinutesLine | None:
    """Return the line in the minutes for a determined outcome, or None if there is no such decision."""
    decision = decisions.find_by_number(tx, group_id, parse_short_id_number(short_id, "d"))
    return None if decision is None else minutes.make_outcome_minutes_line(tx, decision.poll)


def list_calendar_events(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """Yield calendar events for the determination deadlines after `since`."""
    for pending in pending_outcomes.list_for_group(tx, group_id):
        if pending.due_at > since:
            yield CalendarEvent(
                uid=f"{pending.poll.key}-outcome",
                short_id=pending.poll.short_id,
                sequence=0,
                title=Text("Outcome due: {question}", question=pending.poll.question),
                starts_at=pending.due_at,
                updated_at=pending.pending_since,
                created_at=pending.poll.began_at,
            )


def _list_decisions_in_period(context: SummaryContext[UnitOfWork]) -> list[tuple[Decision, PollOutcome]]:
    """List the decisions of a report, which needs them for two of its sections."""

    def read() -> list[tuple[Decision, PollOutcome]]:
        tx = context.tx
        rows = closed.list_decided_between(tx, context.group.id, context.since, context.until, context.visible_since)
        outcomes = list_outcomes(tx, rows, public=context.is_for_outsider)
        return [(row.decision, outcomes[row.poll.id]) for row in rows if row.decision]

    return context.tx.read_once((_list_decisions_in_period, context), read)


def list_report_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a report line with the outcome of each decision made in the period."""
    for decision, outcome in _list_decisions_in_period(context):
        text = outcome.label_as_sentence
        yield SummaryItem(
            decision.decided_at, text, title=decision.poll.question, agenda_short_ids=(decision.short_id,)
        )


def list_decision_count_report_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the report line that counts the period's decisions, except those that were set aside on appeal."""
    counted = [decision for decision, outcome in _list_decisions_in_period(context) if outcome.is_adopted is not None]
    adopted = [decision for decision in counted if decision.is_adopted]
    superseded = sum(not decision.is_in_force and decision.changed_at <= context.until for decision in adopted)
    yield SummaryItem(
        context.since, cards.format_decision_totals(len(counted), len(counted) - len(adopted), superseded)
    )


def find_decision_summary(ctx: Context, short_id: str) -> DecisionSummary | None:
    """Return a decision's public outcome, for use by integrations.

    Returns:
        None if there is no such decision.
    """
    tx = ctx.tx
    decision = decisions.find_by_number(tx, ctx.group.id, parse_short_id_number(short_id, "d"))
    if decision is None:
        return None
    row = closed.get_ended_poll(tx, decision.poll_id)
    outcome = get_outcome(tx, row, public=True)
    return DecisionSummary(
        list_item=cards.make_list_item(decision, outcome),
        model=entities.make_list_item(ctx, get_outcome(tx, row, public=ctx.is_outsider), decision),
        proposed_at=decision.poll.began_at,
        is_adopted=outcome.is_adopted,
    )
