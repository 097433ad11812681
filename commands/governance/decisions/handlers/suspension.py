"""Action items of a decision that was superseded or set aside. They rest until a facilitator keeps or cancels them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.events import SuspensionEnded
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Code, Plural, Text
from bot.models.interactions import Reply
from bot.rendering.phrases import join_lines, list_with_overflow, with_group_name
from commands.governance.decisions.commands import ActionChoice, ReviewActions
from commands.governance.decisions.views.cards import button
from storage import action_items, audit
from storage.account import delivery_log
from storage.decisions import decisions
from storage.decisions.decisions import Decision
from storage.digests import pinned_card
from storage.groups import groups
from storage.members import memberships
from storage.session import UnitOfWork

MAX_QUESTIONS = 5
MAX_NAMED = 3


def suspend_actions(
    ctx: CommandContext[UnitOfWork], decision: Decision, parts: Iterable[Decision] = ()
) -> None:
    """Suspend the open action items of a decision and of these parts of it, and ask the facilitators about them."""
    tx, group_id = ctx.tx, decision.group_id
    if sum(action_items.suspend(tx, group_id, each.poll, decision.key) for each in (decision, *parts)):
        pinned_card.refresh(tx, group_id)
        for seat in memberships.list_facilitators(tx, group_id):
            delivery_log.wake(tx, seat.person_id, ctx.now)


def require_suspended(ctx: CommandContext[UnitOfWork], decision: Decision) -> None:
    """Check that a decision has action items that await a facilitator's answer."""
    if not action_items.list_suspended(ctx.tx, decision.group_id, decision.key):
        text = Text("No action items of {decision} are suspended.", decision=Code(decision.short))
        raise CommandError(text, buttons=(button(decision, Text("Details"), "decision show"),))


def review_actions(ctx: CommandContext[UnitOfWork], command: ReviewActions) -> Reply:
    """Cancel all suspended action items of a decision, or keep them as ordinary tasks."""
    decision, cancel = command.decision, command.choice is ActionChoice.CANCEL
    require_suspended(ctx, decision)
    n = len(action_items.list_suspended(ctx.tx, decision.group_id, decision.key))
    ctx.emit(SuspensionEnded(decision.key, cancel))
    if cancel:
        return Reply.of(Plural("{n} action item is cancelled.", "{n} action items are cancelled.", n=n))
    audit.log_event(ctx, "decision.actions-kept", decision)
    return Reply.of(
        Plural(
            "{n} action item is kept, with its reminders.",
            "{n} action items are kept, with their reminders.",
            n=n,
        )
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
