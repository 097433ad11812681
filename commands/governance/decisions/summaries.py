"""Decisions in digests, agendas, minutes, calendars, reports and webhooks."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from datetime import datetime

from bot.framework.context import CommandContext
from bot.framework.summaries import DecisionSummary, MinutesLine, SummaryContext, SummaryItem
from bot.i18n import RelativeTime, Text
from bot.models.calendar_event import CalendarEvent
from bot.parse.tokenizer import parse_id_number, parse_item_id
from bot.rendering.phrases import with_label
from commands.governance.decisions.handlers import web_pages
from commands.governance.decisions.lookup import get_poll, history_of
from commands.governance.decisions.models import WHOLE, History, ImplementationStatus, Progress
from commands.governance.decisions.views import implementation as views
from commands.polls.api import results
from commands.polls.api.results import PollOutcome
from storage.decisions import decisions
from storage.decisions.decisions import Decision
from storage.polls import closed, pending_outcomes, polls
from storage.session import UnitOfWork


def coming(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield digest lines for the determinations and reviews that are due by the end of the period."""
    for pending in pending_outcomes.within(context.tx, context.group.id):
        due_at, card = pending.due_at, ("poll card", pending.poll_key)
        if due_at < context.until:
            text, urgent = Text("The outcome is due {due}.", due=RelativeTime(due_at)), due_at <= context.now
            yield SummaryItem(due_at, text, urgent=urgent, title=pending.question, card=card)
    for decision in decisions.ahead(context.tx, context.group.id, context.now):
        review_at = decision.review_at
        if review_at is not None and context.now < review_at < context.until and decision.is_in_force:
            text = Text("Review {due}.", due=RelativeTime(review_at))
            yield SummaryItem(review_at, text, title=decision.question, card=("poll card", decision.poll_key))


def topics(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield agenda suggestions for polls without an outcome and decisions that are due for review."""
    for pending in pending_outcomes.within(context.tx, context.group.id):
        poll = polls.find_in_any_group(context.tx, pending.poll_key)
        if poll is not None:
            text = Text("The outcome is due {due}.", due=RelativeTime(pending.due_at))
            yield SummaryItem(pending.since, text, title=pending.question, about=poll.short)
    for decision in decisions.ahead(context.tx, context.group.id, context.since):
        review_at = decision.review_at
        if review_at is not None and review_at < context.until and decision.is_in_force:
            yield SummaryItem(
                review_at,
                Text("Review {due}.", due=RelativeTime(review_at)),
                title=decision.question,
                about=decision.poll,
            )


def minutes_of_outcome(tx: UnitOfWork, group_id: int, short: str, name: str) -> MinutesLine | None:
    """Return the line in the minutes for a determined outcome, or None if there is no such decision."""
    decision = decisions.find_by_number(tx, group_id, *parse_item_id(short, "d"))
    return None if decision is None else results.minutes_line(tx, get_poll(tx, decision))


def dates(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """Yield calendar events for the determination deadlines and review dates after `since`."""
    for pending in pending_outcomes.within(tx, group_id):
        poll = polls.find_in_any_group(tx, pending.poll_key)
        if pending.due_at > since and poll is not None:
            yield CalendarEvent(
                uid=f"{pending.poll_key}-outcome",
                sequence=0,
                title=Text("Outcome is due: {question}", question=pending.question),
                starts=pending.due_at,
                changed=pending.since,
                began=poll.opens_at,
            )
    for decision in decisions.ahead(tx, group_id, since):
        if decision.review_at is not None and decision.review_at > since:
            yield CalendarEvent(
                uid=f"{decision.key}-review",
                sequence=decision.changed_seq,
                title=Text("Review: {question}", question=decision.question),
                starts=decision.review_at,
                changed=decision.changed_at,
                began=decision.asked_at,
                cancelled=not decision.is_in_force,
            )


def _in_period(
    context: SummaryContext[UnitOfWork],
) -> Iterable[tuple[Decision, PollOutcome, History, Progress]]:
    """Yield the period's decisions and earlier ones still worked on, with their progress at its end."""
    tx, public = context.tx, context.is_outside
    for row in closed.decided_between(tx, context.group.id, context.since, context.until, context.begins):
        assert row.decision is not None
        history = history_of(tx, row.decision)
        progress = history.progress(context.until)
        if not row.decision.is_in_force and row.decision.changed_at <= context.until:
            # A decision that was superseded or set aside is not implemented.
            progress = Progress(context.until, {})
        has_changed = any(context.since < event.at <= context.until for event in history.steps)
        is_worked_on = progress.is_followed and (has_changed or progress.is_open)
        if row.decision.decided_at > context.since or is_worked_on:
            yield row.decision, results.get_outcome(tx, row, public=public), history, progress


def carried_out(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a report line with the outcome and status of each decision made or worked on in the period."""
    for decision, outcome, _, progress in _in_period(context):
        status = views.brief(progress)
        text = Text("{word} {text}", word=outcome.brief, text=status) if status else outcome.brief
        yield SummaryItem(decision.decided_at, text, title=decision.question, about=decision.short)


def summary(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield report lines that count the period's decisions by implementation status.

    Outcomes that were set aside on appeal are not counted.
    """
    rows = [row for row in _in_period(context) if row[1].adopted is not None]
    new = [
        (history, progress) for decision, _, history, progress in rows if decision.decided_at > context.since
    ]
    in_force, not_adopted = (
        [progress for _, progress in new if progress.parts],
        sum(not history.adopted for history, _ in new),
    )
    yield SummaryItem(
        context.since, views.decided(len(new), in_force, not_adopted, len(new) - len(in_force) - not_adopted)
    )
    if earlier := [progress for decision, _, _, progress in rows if decision.decided_at <= context.since]:
        yield SummaryItem(context.since, with_label(Text("Earlier decisions:"), views.of_several(earlier)))
    if multipart := [progress for _, _, history, progress in rows if history.titles and progress.is_followed]:
        statuses = Counter(item.state for progress in multipart for item in progress.parts.values())
        overdue = sum(len({number for number, _ in progress.late}) for progress in multipart)
        yield SummaryItem(context.since, with_label(Text("Their parts:"), views.counted(statuses, overdue)))


def summary_of(ctx: CommandContext[UnitOfWork], short: str) -> DecisionSummary | None:
    """Return a decision's public outcome and implementation status, for use by integrations.

    Returns:
        None if there is no such decision, as is the case while some of its items have no outcome.
    """
    tx = ctx.tx
    decision = decisions.find_by_number(tx, ctx.group.id, parse_id_number(short, "d"))
    if decision is None:
        return None
    row = closed.of(tx, decision.poll_id)
    outcome = results.get_outcome(tx, row, public=True)
    progress = history_of(tx, decision).progress(ctx.now)
    return DecisionSummary(
        entry=web_pages.entry(ctx, row, outcome),
        poll=decision.poll,
        asked_at=decision.asked_at,
        adopted=outcome.adopted,
        progress=progress.state.value if progress.parts else "",
        is_done=progress.state is ImplementationStatus.DONE,
        parts={number: item.state.value for number, item in progress.parts.items() if number != WHOLE},
    )
