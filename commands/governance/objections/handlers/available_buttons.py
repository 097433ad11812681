"""The buttons that are offered on an objection or comment."""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial

from bot.blocks import Button
from bot.framework.calls import button_for
from bot.framework.feature import passes_guard
from bot.i18n import Text
from bot.models.members import Role
from commands.context import Context
from commands.governance.objections import permissions
from commands.governance.objections.commands import (
    UNRESOLVED_STATUSES,
    ConfirmEmailedComment,
    DeleteComment,
    EditComment,
    EscalateCommentToObjection,
    HideComment,
    OverruleObjection,
    RespondToObjection,
    SupportObjection,
    WithdrawObjection,
)
from commands.governance.objections.handlers import amendments
from commands.governance.objections.views import cards, discussion
from storage.objections.objections import Objection, ObjectionStatus
from storage.polls.states import PollStatus


def list_objection_buttons(ctx: Context, objection: Objection) -> Iterable[Button]:
    """Yield a button for each action that the caller can currently take on an objection or comment."""
    if objection.state == ObjectionStatus.POSTED and ctx.membership_or_none is not None:
        yield from _list_discussion_buttons(ctx, objection)
    if objection.state not in UNRESOLVED_STATUSES:
        return
    rank = ctx.membership_or_none.effective_role.rank if ctx.membership_or_none else -1
    is_done = objection.is_public_comment and objection.response_seq != 0
    if rank >= Role.MEMBER.rank and not is_done and passes_guard(permissions.require_can_respond, ctx, objection):
        yield button_for(Text("Respond"), partial(RespondToObjection, objection=objection), objection.group_id)
    if rank >= Role.FACILITATOR.rank:
        yield from amendments.list_amendment_buttons(ctx, objection)
    if objection.state == ObjectionStatus.ANSWERED and passes_guard(permissions.require_can_maintain, ctx, objection):
        yield from cards.make_resolve_or_maintain_buttons(objection)
    if rank >= Role.MEMBER.rank and passes_guard(permissions.require_can_support, ctx, objection):
        yield button_for(Text("Support"), partial(SupportObjection, objection=objection), objection.group_id)
    if rank >= Role.FACILITATOR.rank and passes_guard(permissions.require_can_overrule, ctx, objection):
        yield button_for(Text("Overrule"), partial(OverruleObjection, objection=objection), objection.group_id)
    if rank >= Role.FACILITATOR.rank and passes_guard(permissions.require_can_escalate_comment, ctx, objection):
        yield button_for(
            Text("Treat as objection"), partial(EscalateCommentToObjection, objection=objection), objection.group_id
        )
    if rank >= Role.FACILITATOR.rank and passes_guard(permissions.require_can_hide, ctx, objection):
        yield button_for(Text("Hide"), partial(HideComment, objection=objection), objection.group_id)
    if objection.is_unconfirmed and passes_guard(permissions.require_can_confirm_emailed_comment, ctx, objection):
        yield button_for(
            Text("Confirm my comment"),
            partial(ConfirmEmailedComment, objection=objection, version=str(objection.text_seq)),
            objection.group_id,
        )
    is_party = ctx.membership_or_none is not None and ctx.membership.participant_number in (
        objection.author_number,
        objection.proposer_number,
    )
    if objection.is_maintained and rank >= Role.MEMBER.rank and (is_party or rank >= Role.FACILITATOR.rank):
        yield cards.make_mediator_button(objection)
    if passes_guard(permissions.require_can_withdraw, ctx, objection):
        yield button_for(Text("Withdraw"), partial(WithdrawObjection, objection=objection), objection.group_id)


def _list_discussion_buttons(ctx: Context, comment: Objection) -> Iterable[Button]:
    if passes_guard(permissions.require_can_reply, ctx, comment):
        yield discussion.make_reply_button(comment)
    if passes_guard(permissions.require_can_edit_comment, ctx, comment):
        yield button_for(Text("Edit"), partial(EditComment, objection=comment), comment.group_id)
    if passes_guard(permissions.require_can_delete_comment, ctx, comment):
        yield button_for(Text("Delete"), partial(DeleteComment, objection=comment), comment.group_id)
    elif ctx.membership.can_facilitate:
        yield button_for(Text("Hide"), partial(HideComment, objection=comment), comment.group_id)


def list_buttons_with_edit(ctx: Context, objection: Objection) -> list[Button]:
    """List the buttons of an objection that is shown by itself, where its author can also edit it."""
    buttons = [*list_objection_buttons(ctx, objection)]
    membership = ctx.membership_or_none
    if objection.is_discussion:
        # A list omits this button, because its guard costs statements for each comment.
        is_facilitator = membership is not None and membership.can_facilitate
        if is_facilitator and passes_guard(permissions.require_can_escalate_comment, ctx, objection):
            escalate = partial(EscalateCommentToObjection, objection=objection)
            buttons.append(button_for(Text("Treat as objection"), escalate, objection.group_id))
        return buttons
    is_own = membership is not None and membership.participant_number == objection.author_number
    if is_own and buttons and objection.poll_state == PollStatus.OPEN and not objection.is_public_comment:
        buttons.append(cards.make_edit_objection_button(objection))
    return buttons
