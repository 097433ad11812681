"""Module."""

from __future__ import annotations

from bot.errors import (
    CommandError,
    invalid_argument,
    permission_denied,
)
from bot.framework.buttons import undo_expired_error
from bot.framework.context import CommandContext
from bot.framework.quotas import DailyQuota
from bot.framework.undo import undo_conflict_error
from bot.i18n import Code, Plural, Text
from bot.models.members import Role
from commands.action_items import views
from commands.action_items.commands import (
    Decided,
    Owners,
)
from commands.action_items.rules import DAY
from storage import action_items, audit
from storage.action_items import ActionView
from storage.polls.polls import Poll
from storage.session import UnitOfWork

GIVEN = DailyQuota(
    member=10,
    new=3,
    facilitator=100,
    text=lambda n: Plural(
        "You gave {n} action to others today. You can add more tomorrow.",
        "You gave {n} actions to others today. You can add more tomorrow.",
        n=n,
    ),
)


def is_assignee(ctx: CommandContext[UnitOfWork], action: ActionView) -> bool:
    return ctx.membership.number in action_items.participants(ctx.tx, action.id)


def can_manage(ctx: CommandContext[UnitOfWork], action: ActionView) -> bool:
    return ctx.membership.number == action.opened_by or ctx.membership.acts_as.rank >= Role.FACILITATOR.rank


def may_follow_up(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """What a meeting has agreed on is worked on at once, while those who were absent can still object."""
    if poll.state != "closed" and not (poll.agreed_in and poll.state == "open"):
        raise invalid_argument(
            "poll", Text("{poll} is still open. Add the action once it has closed.", poll=poll.short)
        )


def may_carry_out(ctx: CommandContext[UnitOfWork], decision: Decided) -> None:
    if not decision.is_in_force:
        raise invalid_argument("decision", Text("This decision no longer counts."))


def may_edit(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Owners, the person who added it, and facilitators. **Undo** works for a day, and takes back nothing of others."""
    if ctx.is_undo and ctx.now - action.changed_at > DAY:
        raise undo_expired_error(Text("A day has passed."), views.instead_of_undo(action))
    if not (is_assignee(ctx, action) or can_manage(ctx, action)):
        raise permission_denied(views.who_can_change(action))
    if ctx.is_undo and audit.last_actor(ctx.tx, action.group_id, action.short) != ctx.membership.number:
        raise undo_conflict_error()


def may_change(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    may_edit(ctx, action)
    if action.ended_at is not None:
        raise CommandError(Text("This action is no longer open."), buttons=(views.reopen(action),))


def may_decline(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    may_change(ctx, action)
    if not is_assignee(ctx, action) or action.opened_by == ctx.membership.number:
        raise permission_denied(Text("You can only give back what somebody gave to you."))


def may_cancel(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    may_change(ctx, action)
    if not can_manage(ctx, action):
        text = Text("Only {name} or a facilitator can cancel this. You can reassign it.", name=action.adder)
        raise permission_denied(text)


def require_can_remind(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Check that the assignees can be reminded, which they are not while the action item is suspended."""
    may_change(ctx, action)
    if action.suspended_by:
        raise CommandError(
            Text(
                "This action item is suspended with its decision. A facilitator must first keep it, with {command}.",
                command=Code("/decision actions"),
            )
        )


def may_reopen(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    may_edit(ctx, action)
    if action.ended_at is None:
        raise CommandError(Text("This action is open already."))


def require_current_members(owners: Owners) -> None:
    for seat in owners:
        if seat.until is not None:
            raise invalid_argument(
                "who", Text("{name} has left the group. Name somebody else.", name=seat.name)
            )
