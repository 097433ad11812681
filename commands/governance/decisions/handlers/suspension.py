"""Action items of a decision that was superseded or set aside. They rest until a facilitator keeps or cancels them."""

from __future__ import annotations

from collections.abc import Iterable

from bot.framework.context import CommandContext
from bot.framework.events import SuspensionEnded
from bot.i18n import Plural
from bot.models.interactions import Reply
from commands.governance.decisions.commands import ActionChoice, ReviewActions
from commands.governance.decisions.permissions import require_suspended
from storage import action_items, audit
from storage.account import delivery_log
from storage.decisions.decisions import Decision
from storage.digests import pinned_card
from storage.members import memberships
from storage.session import UnitOfWork


def suspend_actions(
    ctx: CommandContext[UnitOfWork], decision: Decision, parts: Iterable[Decision] = ()
) -> None:
    """Suspend the open action items of a decision and of these parts of it, and ask the facilitators about them."""
    tx, group_id = ctx.tx, decision.group_id
    if sum(action_items.suspend(tx, group_id, each.poll, decision.key) for each in (decision, *parts)):
        pinned_card.refresh(tx, group_id)
        for seat in memberships.list_facilitators(tx, group_id):
            delivery_log.wake(tx, seat.person_id, ctx.now)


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
