"""Inbox items for outcomes, challenges, appeals, reviews and implementation updates."""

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
"""Maximum number of pending outcomes, of disputes and of reviews in an inbox."""


MAX_QUESTIONS: Final = 5
"""Maximum number of requests for a status update, and of suspension reviews, in an inbox."""


MAX_NAMED = 3


def to_declare(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each poll whose outcome the caller should determine.

    After the deadline, everyone who is allowed to determine it is asked. Coordinators are notified if
    nobody is eligible.
    """
    tx, person_id = ctx.tx, ctx.person.id
    if person_id is None:
        return
    for pending in pending_outcomes.for_person(tx, person_id, MOST):
        poll, membership = (
            polls.find_in_any_group(tx, pending.poll_key),
            memberships.find_latest(tx, pending.group_id, person_id),
        )
        if poll is None or membership is None:
            continue
        eligible = determination.declarers(tx, poll)
        may_help = ctx.now >= pending.due_at and determination.why_not_declarer(tx, poll, membership) is None
        if may_help or membership.number in (declarer.number for declarer in eligible):
            yield cards.to_declare(poll, determination.evidence(tx, poll), pending.due_at)
        elif membership.coordinates and not eligible:
            yield cards.nobody_declares(poll)


def contested(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield inbox items for the challenges, responses, appeals and reviews that need the caller."""
    if ctx.person.id is None:
        return
    for decision in decisions.contested(ctx.tx, ctx.person.id, MOST):
        membership = memberships.find_latest(ctx.tx, decision.group_id, ctx.person.id)
        if membership is not None:
            yield from _contested(ctx, decision, membership)
    yield from map(cards.to_review, decisions.to_review(ctx.tx, ctx.person.id, ctx.now, MOST))


def _contested(ctx: CommandContext[UnitOfWork], decision: Decision, own: Member) -> Iterable[InboxItem]:
    number, neutral = (
        own.number,
        deciders(ctx.tx, decision) if decision.state == DecisionStatus.APPEALED else [],
    )
    for case in appeals.current(appeals.list_for_decision(ctx.tx, decision.id)):
        if case.settled:
            continue
        is_overdue = case.due_at is not None and ctx.now >= case.due_at
        match AppealStatus(case.state):
            case AppealStatus.OPEN if case.step and number in neutral:
                yield cards.to_rule(decision, case)
            case AppealStatus.OPEN if case.step and is_overdue and number == case.raised_by:
                yield cards.undecided(decision, appeal=can_appeal_further(ctx.tx, decision))
            case AppealStatus.OPEN if case.step and own.coordinates and not neutral:
                yield cards.nobody_decides(decision, case)
            case AppealStatus.OPEN if not case.step and number in answerers(ctx.tx, decision):
                yield cards.to_answer(decision, case)
            case AppealStatus.OPEN if not case.step and is_overdue and number == case.raised_by:
                yield cards.to_accept(decision, case)
            case AppealStatus.KEPT | AppealStatus.CHANGED if (
                number == case.raised_by and decision.state == DecisionStatus.ANSWERED
            ):
                yield cards.to_accept(decision, case)
            case _:
                pass


def questions(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each decision on which the caller is asked for a status update."""
    if ctx.person.id is None:
        return
    for decision in implementation.to_follow_up(ctx.tx, ctx.person.id, MAX_QUESTIONS):
        history = history_of(ctx.tx, decision)
        progress = history.progress(ctx.now)
        if needs_follow_up(decision, history, progress):
            yield views.question(
                decision,
                history,
                progress,
                groups.get_other_group_name(ctx.tx, ctx.group_or_none, decision.group_id),
            )


def list_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterator[InboxItem]:
    """Yield inbox items that ask a facilitator to keep or cancel suspended action items."""
    for key in action_items.list_decisions_to_review(ctx.tx, ctx.person.id or 0, MAX_QUESTIONS):
        decision = decisions.by_key(ctx.tx, key)
        assert decision is not None, "a decision is never deleted"
        suspended = action_items.list_suspended(ctx.tx, decision.group_id, key)
        text = Plural(
            "This decision no longer applies, and has {n} open action item: {items}.",
            "This decision no longer applies, and has {n} open action items: {items}.",
            n=len(suspended),
            items=list_with_overflow([action_item.short for action_item in suspended], MAX_NAMED),
        )
        buttons = (
            button(decision, Text("Cancel them"), ReviewActions.path, choice=ActionChoice.CANCEL.value),
            button(decision, Text("Keep them"), ReviewActions.path, choice=ActionChoice.KEEP.value),
        )
        group_name = groups.get_other_group_name(ctx.tx, ctx.group_or_none, decision.group_id)
        title = Text("{title}", title=Bold(decision.question))
        yield InboxItem(
            with_group_name(group_name, join_lines(title, text)),
            buttons,
            key=f"{key} actions",
            page=decision.short,
        )
