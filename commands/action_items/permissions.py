"""Permission checks and quotas for action items.

Handlers, buttons and autocomplete share these guards, so a step that would fail is not offered.
"""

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
"""The daily limit on action items that a member assigns to others."""


def is_assignee(ctx: CommandContext[UnitOfWork], action: ActionView) -> bool:
    """Return whether the action item is assigned to the caller."""
    return ctx.membership.number in action_items.participants(ctx.tx, action.id)


def can_manage(ctx: CommandContext[UnitOfWork], action: ActionView) -> bool:
    """Return whether the caller created the action item, or is a facilitator or coordinator."""
    return ctx.membership.number == action.opened_by or ctx.membership.acts_as.rank >= Role.FACILITATOR.rank


def may_follow_up(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Check that the poll has closed, so that action items can follow it up.

    An open poll also qualifies if a meeting has agreed on it: work starts at once, while those who were
    absent can still object.
    """
    if poll.state != "closed" and not (poll.agreed_in and poll.state == "open"):
        raise invalid_argument(
            "poll", Text("{poll} is still open. Add the action once it has closed.", poll=poll.short)
        )


def may_carry_out(ctx: CommandContext[UnitOfWork], decision: Decided) -> None:
    """Check that the decision to be implemented still applies."""
    if not decision.is_in_force:
        raise invalid_argument("decision", Text("This decision no longer counts."))


def may_edit(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Check that the caller is an assignee, the creator of the action item, or a facilitator.

    Raises:
        CommandError: The caller is none of these. For Undo also: the last change is over a day old, or was
            made by someone else.
    """
    if ctx.is_undo and ctx.now - action.changed_at > DAY:
        raise undo_expired_error(Text("A day has passed."), views.instead_of_undo(action))
    if not (is_assignee(ctx, action) or can_manage(ctx, action)):
        raise permission_denied(views.who_can_change(action))
    if ctx.is_undo and audit.last_actor(ctx.tx, action.group_id, action.short) != ctx.membership.number:
        raise undo_conflict_error()


def may_change(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Check that the caller may edit the action item, and that it is still open."""
    may_edit(ctx, action)
    if action.ended_at is not None:
        raise CommandError(Text("This action is no longer open."), buttons=(views.reopen(action),))


def may_decline(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Check that the action item is open, is assigned to the caller, and was created by someone else."""
    may_change(ctx, action)
    if not is_assignee(ctx, action) or action.opened_by == ctx.membership.number:
        raise permission_denied(Text("You can only give back what somebody gave to you."))


def may_cancel(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Check that the action item is open, and that the caller is its creator or a facilitator."""
    may_change(ctx, action)
    if not can_manage(ctx, action):
        text = Text("Only {name} or a facilitator can cancel this. You can reassign it.", name=action.adder)
        raise permission_denied(text)


def require_can_remind(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Check that the caller may edit the action item, and that it is open and not suspended."""
    may_change(ctx, action)
    if action.suspended_by:
        raise CommandError(
            Text(
                "This action item is suspended with its decision. A facilitator must first keep it, with {command}.",
                command=Code("/decision actions"),
            )
        )


def may_reopen(ctx: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Check that the caller may edit the action item, and that it is done or cancelled."""
    may_edit(ctx, action)
    if action.ended_at is None:
        raise CommandError(Text("This action is open already."))


def require_current_members(owners: Owners) -> None:
    """Check that none of the proposed assignees has left the group."""
    for member in owners:
        if member.until is not None:
            raise invalid_argument(
                "who", Text("{name} has left the group. Name somebody else.", name=member.name)
            )
