"""Decisions in digests, agendas, minutes, calendars, reports and webhooks."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from datetime import datetime

from bot.contracts.calendar_event import CalendarEvent
from bot.framework.summaries import DecisionSummary, MinutesLine, SummaryContext, SummaryItem
from bot.i18n import ShortDateTime, Text
from bot.parse.tokenizer import parse_short_id_number, parse_short_id_with_item
from bot.rendering.phrases import with_label
from commands.common.context import Context
from commands.governance.decisions.domain.progress import (
    WHOLE_DECISION_ITEM_NUMBER,
    ImplementationHistory,
    ImplementationProgress,
    ImplementationStatus,
)
from commands.governance.decisions.selectors import entities
from commands.governance.decisions.selectors.implementation import (
    load_implementation_histories,
    load_implementation_history,
)
from commands.governance.decisions.views import cards, implementation
from commands.polls.domain.outcome import PollOutcome
from commands.polls.selectors.outcome import get_outcome, list_outcomes
from commands.polls.summaries import minutes
from storage.decisions import decisions
from storage.decisions.decisions import Decision
from storage.polls import closed, pending_outcomes
from storage.session import UnitOfWork


def list_deadline_digest_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield digest lines for the determinations and reviews that are due by the end of the period.

    Overdue determinations are included and marked as urgent. Reviews that are past, or whose decision is no
    longer in force, are left out.
    """
    for pending in pending_outcomes.list_for_group(context.tx, context.group.id):
        due_at = pending.due_at
        if due_at < context.until:
            text = Text("Outcome due: {title}", title=pending.poll.question)
            yield SummaryItem(due_at, text, is_urgent=due_at <= context.now, short_id=pending.poll.short_id)
    for decision in decisions.list_with_upcoming_challenge_or_review(context.tx, context.group.id, context.now):
        review_at = decision.review_at
        if review_at is not None and context.now < review_at < context.until and decision.is_in_force:
            yield SummaryItem(
                review_at, Text("Review due: {title}", title=decision.poll.question), short_id=decision.short_id
            )


def suggest_agenda_items(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield agenda suggestions for polls without an outcome and decisions that are due for review."""
    for pending in pending_outcomes.list_for_group(context.tx, context.group.id):
        text = Text("The outcome of this poll is due to be determined {due}.", due=ShortDateTime(pending.due_at))
        yield SummaryItem(
            pending.pending_since, text, title=pending.poll.question, agenda_short_ids=(pending.poll.short_id,)
        )
    for decision in decisions.list_with_upcoming_challenge_or_review(context.tx, context.group.id, context.since):
        review_at = decision.review_at
        if review_at is not None and review_at < context.until and decision.is_in_force:
            yield SummaryItem(
                review_at,
                Text("Due for review {due}.", due=ShortDateTime(review_at)),
                title=decision.poll.question,
                agenda_short_ids=(decision.poll.short_id,),
            )


def make_outcome_minutes_line(tx: UnitOfWork, group_id: int, short_id: str, name: str) -> MinutesLine | None:
    """Return the line in the minutes for a determined outcome, or None if there is no such decision."""
    decision = decisions.find_by_number(tx, group_id, *parse_short_id_with_item(short_id, "d"))
    return None if decision is None else minutes.make_outcome_minutes_line(tx, decision.poll)


def list_calendar_events(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """Yield calendar events for the determination deadlines and review dates after `since`."""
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
    for decision in decisions.list_with_upcoming_challenge_or_review(tx, group_id, since):
        if decision.review_at is not None and decision.review_at > since:
            yield CalendarEvent(
                uid=f"{decision.key}-review",
                short_id=decision.short_id,
                sequence=decision.changed_seq,
                title=Text("Decision review: {question}", question=decision.poll.question),
                starts_at=decision.review_at,
                updated_at=decision.changed_at,
                created_at=decision.poll.began_at,
                is_canceled=not decision.is_in_force,
            )


_ReportedDecision = tuple[Decision, PollOutcome, ImplementationHistory, ImplementationProgress]


def _list_decisions_in_period(context: SummaryContext[UnitOfWork]) -> list[_ReportedDecision]:
    """List the decisions of a report, which needs them for two of its sections."""
    return context.tx.read_once((_list_decisions_in_period, context), lambda: [*_iter_decisions_in_period(context)])


def _iter_decisions_in_period(context: SummaryContext[UnitOfWork]) -> Iterable[_ReportedDecision]:
    """Yield the period's decisions and earlier ones still worked on, with their progress at its end."""
    tx = context.tx
    rows = closed.list_decided_between(tx, context.group.id, context.since, context.until, context.visible_since)
    histories = load_implementation_histories(tx, [row.decision for row in rows if row.decision])
    outcomes = list_outcomes(tx, rows, public=context.is_for_outsider)
    for row in rows:
        assert row.decision is not None
        history = histories[row.decision.id]
        progress = history.compute_progress(context.until)
        if not row.decision.is_in_force and row.decision.changed_at <= context.until:
            # A decision that was superseded or set aside is not implemented.
            progress = ImplementationProgress(context.until, {})
        has_changed = any(context.since < event.created_at <= context.until for event in history.events)
        is_worked_on = progress.has_recorded_activity and (has_changed or progress.has_unfinished_items)
        if row.decision.decided_at > context.since or is_worked_on:
            yield row.decision, outcomes[row.poll.id], history, progress


def list_implementation_report_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a report line with the outcome and status of each decision made or worked on in the period."""
    for decision, outcome, _, progress in _list_decisions_in_period(context):
        status = implementation.format_brief_progress(progress)
        text = (
            Text("{word} {text}", word=outcome.label_as_sentence, text=status) if status else outcome.label_as_sentence
        )
        yield SummaryItem(
            decision.decided_at, text, title=decision.poll.question, agenda_short_ids=(decision.short_id,)
        )


def list_decision_count_report_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield report lines that count decisions by implementation status.

    There is a line for the period's decisions and, where applicable, one for earlier decisions that are
    still worked on and one for the items of multipart decisions. Outcomes that were set aside on appeal are
    not counted.
    """
    rows = [row for row in _list_decisions_in_period(context) if row[1].is_adopted is not None]
    new = [(history, progress) for decision, _, history, progress in rows if decision.decided_at > context.since]
    in_force = [progress for _, progress in new if progress.progress_by_item]
    not_adopted = sum(not history.adopted_item_numbers for history, _ in new)
    yield SummaryItem(
        context.since,
        implementation.format_decision_totals(len(new), in_force, not_adopted, len(new) - len(in_force) - not_adopted),
    )
    if earlier := [progress for decision, _, _, progress in rows if decision.decided_at <= context.since]:
        yield SummaryItem(
            context.since,
            with_label(Text("Earlier decisions:"), implementation.format_progress_across_decisions(earlier)),
        )
    if multipart := [
        progress for _, _, history, progress in rows if history.item_titles and progress.has_recorded_activity
    ]:
        statuses = Counter(item.status for progress in multipart for item in progress.progress_by_item.values())
        overdue = sum(len({number for number, _ in progress.overdue_action_items}) for progress in multipart)
        yield SummaryItem(
            context.since,
            with_label(Text("Individual items:"), implementation.format_status_counts(statuses, overdue)),
        )


def find_decision_summary(ctx: Context, short_id: str) -> DecisionSummary | None:
    """Return a decision's public outcome and implementation status, for use by integrations.

    Returns:
        None if there is no such decision, as is the case while some of its items have no outcome.
    """
    tx = ctx.tx
    decision = decisions.find_by_number(tx, ctx.group.id, parse_short_id_number(short_id, "d"))
    if decision is None:
        return None
    row = closed.get_ended_poll(tx, decision.poll_id)
    outcome = get_outcome(tx, row, public=True)
    progress = load_implementation_history(tx, decision).compute_progress(ctx.now)
    return DecisionSummary(
        list_item=cards.make_list_item(
            decision, outcome, implementation.format_brief_progress(progress) if decision.is_in_force else None
        ),
        model=entities.make_list_item(ctx, get_outcome(tx, row, public=ctx.is_outsider), decision, progress),
        proposed_at=decision.poll.began_at,
        is_adopted=outcome.is_adopted,
        implementation_status=progress.status.value if progress.progress_by_item else "",
        is_done=progress.status is ImplementationStatus.IMPLEMENTED,
        implementation_statuses_by_item={
            number: item.status.value
            for number, item in progress.progress_by_item.items()
            if number != WHOLE_DECISION_ITEM_NUMBER
        },
    )
