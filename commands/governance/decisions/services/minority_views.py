"""Adding, deleting and restoring minority views."""

from bot.errors import CommandError, require_change
from bot.framework.undo import undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.decisions.selectors.entities import get_decision
from storage import audit
from storage.audit_kinds import DecisionAudit
from storage.decisions import appeals
from storage.decisions.decisions import Decision


def set_minority_view(ctx: Context, decision: Decision, text: str) -> None:
    """Add or replace the caller's minority view."""
    views = {view.author_number: view.text for view in appeals.list_minority_views(ctx.tx, decision.id)}
    require_change(views.get(ctx.membership.participant_number), text)
    seq = audit.log_event(ctx, DecisionAudit.MINORITY_VIEW_ADDED, decision, text=text)
    appeals.set_minority_view(ctx.tx, decision.id, decision.group_id, ctx.membership.participant_number, seq)


@frozen
class DeletedMinorityView:
    """The minority view that Undo restores."""

    decision_key: str
    text_seq: int


def restore_minority_view(ctx: Context, saved: DeletedMinorityView) -> None:
    """Restore the caller's deleted minority view, or raise `CommandError` if they have another."""
    decision = get_decision(ctx, saved.decision_key, is_key=True)
    author = ctx.membership.participant_number
    if appeals.find_minority_view(ctx.tx, decision.id, author) is not None:
        raise undo_conflict_error()
    audit.log_event(ctx, DecisionAudit.MINORITY_VIEW_ADDED, decision, {"restores": saved.text_seq})
    appeals.set_minority_view(ctx.tx, decision.id, decision.group_id, author, saved.text_seq)


def remove_minority_view(ctx: Context, decision: Decision) -> DeletedMinorityView:
    """Delete the caller's minority view, or raise `CommandError` if they have none."""
    view = appeals.find_minority_view(ctx.tx, decision.id, ctx.membership.participant_number)
    if view is None:
        raise CommandError(Text("You have no minority view on this decision. Only its author can delete one."))
    ctx.tx.delete(view)
    audit.log_event(ctx, DecisionAudit.MINORITY_VIEW_DELETED, decision)
    return DeletedMinorityView(decision.key, view.seq)
