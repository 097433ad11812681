"""What decisions tell people: what waits for them, *This week* and calendars."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.framework.summaries import MinutesLine, SummaryContext, SummaryItem
from bot.i18n import RelativeTime, Text
from bot.models.calendar_event import CalendarEvent
from bot.parse.tokenizer import parse_item_id
from commands.governance.decisions.handlers.appeals import answerers, can_appeal_further, deciders
from commands.governance.decisions.handlers.determination import get_poll
from commands.governance.decisions.views import cards
from commands.polls.api import results
from commands.polls.api.results import determination
from storage.decisions import appeals, decisions
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import Decision, DecisionStatus
from storage.members import memberships
from storage.members.memberships import Member
from storage.polls import pending_outcomes, polls
from storage.session import UnitOfWork

MOST = 10
"""Things of one kind in a message."""


# What waits


def to_declare(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Polls whose outcome the person can declare; coordinators are told where nobody can."""
    tx, person_id = ctx.tx, ctx.person.id
    if person_id is None:
        return
    for awaited in pending_outcomes.for_person(tx, person_id, MOST):
        poll, own = (
            polls.find_in_any_group(tx, awaited.poll_key),
            memberships.find_latest(tx, awaited.group_id, person_id),
        )
        if poll is None or own is None:
            continue
        able = determination.declarers(tx, poll)
        may_help = ctx.now >= awaited.due_at and determination.why_not_declarer(tx, poll, own) is None
        if may_help or own.number in (each.number for each in able):
            yield cards.to_declare(poll, determination.evidence(tx, poll), awaited.due_at)
        elif own.coordinates and not able:
            yield cards.nobody_declares(poll)


def contested(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Challenges to answer, answers to accept, and appeals to decide."""
    if ctx.person.id is None:
        return
    for decision in decisions.contested(ctx.tx, ctx.person.id, MOST):
        own = memberships.find_latest(ctx.tx, decision.group_id, ctx.person.id)
        if own is not None:
            yield from _contested(ctx, decision, own)
    yield from map(cards.to_review, decisions.to_review(ctx.tx, ctx.person.id, ctx.now, MOST))


def _contested(ctx: CommandContext[UnitOfWork], decision: Decision, own: Member) -> Iterable[InboxItem]:
    number, able = (
        own.number,
        deciders(ctx.tx, decision) if decision.state == DecisionStatus.APPEALED else [],
    )
    for each in appeals.current(appeals.list_for_decision(ctx.tx, decision.id)):
        if each.settled:
            continue
        late = each.due_at is not None and ctx.now >= each.due_at
        match AppealStatus(each.state):
            case AppealStatus.OPEN if each.step and number in able:
                yield cards.to_rule(decision, each)
            case AppealStatus.OPEN if each.step and late and number == each.raised_by:
                yield cards.undecided(decision, appeal=can_appeal_further(ctx.tx, decision))
            case AppealStatus.OPEN if each.step and own.coordinates and not able:
                yield cards.nobody_decides(decision, each)
            case AppealStatus.OPEN if not each.step and number in answerers(ctx.tx, decision):
                yield cards.to_answer(decision, each)
            case AppealStatus.OPEN if not each.step and late and number == each.raised_by:
                yield cards.to_accept(decision, each)
            case AppealStatus.KEPT | AppealStatus.CHANGED if (
                number == each.raised_by and decision.state == DecisionStatus.ANSWERED
            ):
                yield cards.to_accept(decision, each)
            case _:
                pass


# For *This week*, digests and calendars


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
