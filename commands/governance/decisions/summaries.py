"""New."""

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
    """Outcomes that have to be declared, and reviews."""
    for awaited in pending_outcomes.within(context.tx, context.group.id):
        due_at, card = awaited.due_at, ("poll card", awaited.poll_key)
        if due_at < context.until:
            text, urgent = Text("The outcome is due {due}.", due=RelativeTime(due_at)), due_at <= context.now
            yield SummaryItem(due_at, text, urgent=urgent, title=awaited.question, card=card)
    for decision in decisions.ahead(context.tx, context.group.id, context.now):
        at = decision.review_at
        if at is not None and context.now < at < context.until and decision.is_in_force:
            text = Text("Review {due}.", due=RelativeTime(at))
            yield SummaryItem(at, text, title=decision.question, card=("poll card", decision.poll_key))


def topics(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For a meeting: polls whose outcome nobody has declared, and decisions that are due for review."""
    for awaited in pending_outcomes.within(context.tx, context.group.id):
        poll = polls.find_in_any_group(context.tx, awaited.poll_key)
        if poll is not None:
            text = Text("The outcome is due {due}.", due=RelativeTime(awaited.due_at))
            yield SummaryItem(awaited.since, text, title=awaited.question, about=poll.short)
    for decision in decisions.ahead(context.tx, context.group.id, context.since):
        at = decision.review_at
        if at is not None and at < context.until and decision.is_in_force:
            yield SummaryItem(
                at, Text("Review {due}.", due=RelativeTime(at)), title=decision.question, about=decision.poll
            )


def minutes_of_outcome(tx: UnitOfWork, group_id: int, short: str, name: str) -> MinutesLine | None:
    decision = decisions.find_by_number(tx, group_id, *parse_item_id(short, "d"))
    return None if decision is None else results.minutes_line(tx, get_poll(tx, decision))


def dates(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """The same dates, for a calendar."""
    for awaited in pending_outcomes.within(tx, group_id):
        poll = polls.find_in_any_group(tx, awaited.poll_key)
        if awaited.due_at > since and poll is not None:
            yield CalendarEvent(
                uid=f"{awaited.poll_key}-outcome",
                sequence=0,
                title=Text("Outcome is due: {question}", question=awaited.question),
                starts=awaited.due_at,
                changed=awaited.since,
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
    """The decisions of that time, and earlier ones that were open or changed in it. Each as it was at its end."""
    tx, public = context.tx, context.is_outside
    for row in closed.decided_between(tx, context.group.id, context.since, context.until, context.begins):
        assert row.decision is not None
        history = history_of(tx, row.decision)
        then = history.progress(context.until)
        if not row.decision.is_in_force and row.decision.changed_at <= context.until:
            then = Progress(context.until, {})  # Nobody carries out what was replaced or set aside.
        has_changed = any(context.since < step.at <= context.until for step in history.steps)
        is_worked_on = then.is_followed and (has_changed or then.is_open)
        if row.decision.decided_at > context.since or is_worked_on:
            yield row.decision, results.get_outcome(tx, row, public=public), history, then


def carried_out(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    for decision, outcome, _, then in _in_period(context):
        how_far = views.brief(then)
        text = Text("{word} {text}", word=outcome.brief, text=how_far) if how_far else outcome.brief
        yield SummaryItem(decision.decided_at, text, title=decision.question, about=decision.short)


def summary(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """The decisions of the period, in numbers. Outcomes that were set aside on appeal do not count."""
    every = [each for each in _in_period(context) if each[1].adopted is not None]
    new = [(history, then) for decision, _, history, then in every if decision.decided_at > context.since]
    in_force, declined = (
        [then for _, then in new if then.parts],
        sum(not history.adopted for history, _ in new),
    )
    yield SummaryItem(
        context.since, views.decided(len(new), in_force, declined, len(new) - len(in_force) - declined)
    )
    if earlier := [then for decision, _, _, then in every if decision.decided_at <= context.since]:
        yield SummaryItem(context.since, with_label(Text("Earlier decisions:"), views.of_several(earlier)))
    if parts := [then for _, _, history, then in every if history.titles and then.is_followed]:
        states = Counter(part.state for then in parts for part in then.parts.values())
        late = sum(len({number for number, _ in then.late}) for then in parts)
        yield SummaryItem(context.since, with_label(Text("Their parts:"), views.counted(states, late)))


def summary_of(ctx: CommandContext[UnitOfWork], short: str) -> DecisionSummary | None:
    """None while parts wait for their outcome."""
    tx = ctx.tx
    decision = decisions.find_by_number(tx, ctx.group.id, parse_id_number(short, "d"))
    if decision is None:
        return None
    row = closed.of(tx, decision.poll_id)
    outcome = results.get_outcome(tx, row, public=True)
    now = history_of(tx, decision).progress(ctx.now)
    return DecisionSummary(
        entry=web_pages.entry(ctx, row, outcome),
        poll=decision.poll,
        asked_at=decision.asked_at,
        adopted=outcome.adopted,
        progress=now.state.value if now.parts else "",
        is_done=now.state is ImplementationStatus.DONE,
        parts={number: part.state.value for number, part in now.parts.items() if number != WHOLE},
    )
