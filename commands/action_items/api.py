"""What other features may do with action items."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from commands.action_items import services, views
from commands.action_items.commands import AddActionItem, MediationCommand
from commands.action_items.notifications import render_delivery_notes
from commands.common.context import Context


def add_mediation(
    ctx: Context, command: MediationCommand, *, decision_id: int | None = None, objection_id: int | None = None
) -> Reply:
    """Add an action item for a mediator, and return its confirmation.

    Without a decision or an objection it is an ordinary action item, which facilitators can manage too.

    Raises:
        CommandError: The mediator has left, the due date is invalid, or the daily quota is used up.
    """
    task = AddActionItem(text=command.text, who=command.who, due=command.due, each=False)
    item = services.add_item(ctx, task, mediated_decision_id=decision_id, mediated_objection_id=objection_id)
    return views.render_added(item, ctx.now).followed_by(render_delivery_notes(ctx, item))
