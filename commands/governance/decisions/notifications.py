"""What decisions tell people: what waits for them, *This week* and calendars."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Final

from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Plural, Text
from bot.rendering.phrases import join_lines, list_with_overflow, with_group_name
from commands.governance.decisions.commands import ActionChoice, ReviewActions
from commands.governance.decisions.handlers.implementation import needs_follow_up
from commands.governance.decisions.lookup import can_appeal_further, history_of
from commands.governance.decisions.permissions import answerers, deciders
from commands.governance.decisions.views import cards
from commands.governance.decisions.views import implementation as views
from commands.governance.decisions.views.cards import button
from commands.polls.api.results import determination
from storage import action_items
from storage.decisions import appeals, decisions, implementation
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import Decision, DecisionStatus
from storage.groups import groups
from storage.members import memberships
from storage.members.memberships import Member
from storage.polls import pending_outcomes, polls
from storage.session import UnitOfWork

MOST = 10
"""Things of one kind in a message."""


MAX_QUESTIONS: Final = 5
"""Questions in one inbox."""


MAX_NAMED = 3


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


def questions(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """For the inbox of facilitators."""
    if ctx.person.id is None:
        return
    for whole in implementation.to_follow_up(ctx.tx, ctx.person.id, MAX_QUESTIONS):
        history = history_of(ctx.tx, whole)
        now = history.progress(ctx.now)
        if needs_follow_up(whole, history, now):
            yield views.question(
                whole, history, now, groups.get_other_group_name(ctx.tx, ctx.group_or_none, whole.group_id)
            )


def list_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterator[InboxItem]:
    """Yield the question for facilitators whether suspended action items are still wanted."""
    for key in action_items.list_decisions_to_review(ctx.tx, ctx.person.id or 0, MAX_QUESTIONS):
        decision = decisions.by_key(ctx.tx, key)
        assert decision is not None, "a decision is never deleted"
        suspended = action_items.list_suspended(ctx.tx, decision.group_id, key)
        text = Plural(
            "This decision no longer applies, and has {n} open action item: {items}.",
            "This decision no longer applies, and has {n} open action items: {items}.",
            n=len(suspended),
            items=list_with_overflow([action.short for action in suspended], MAX_NAMED),
        )
        buttons = (
            button(decision, Text("Cancel them"), ReviewActions.path, choice=ActionChoice.CANCEL.value),
            button(decision, Text("Keep them"), ReviewActions.path, choice=ActionChoice.KEEP.value),
        )
        elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, decision.group_id)
        title = Text("{title}", title=Bold(decision.question))
        yield InboxItem(
            with_group_name(elsewhere, join_lines(title, text)),
            buttons,
            key=f"{key} actions",
            page=decision.short,
        )
