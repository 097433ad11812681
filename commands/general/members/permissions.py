"""Module."""

from __future__ import annotations

from datetime import datetime, timedelta

from bot.blocks import make_button
from bot.errors import CommandError, not_found, permission_denied
from bot.framework.context import CommandContext
from bot.i18n import Text, join_and
from bot.models.members import GroupStatus, JoinMethod, JoinPolicy
from bot.ports import WebLinks
from commands.general.members.commands import ConfirmMember, GiveRole, Leave, List, Replace, Show
from commands.general.members.lookup import find_own_membership, get_member
from storage.account import erased_accounts, linking
from storage.groups import groups
from storage.members import memberships, offices, people
from storage.members.memberships import Member
from storage.polls import office_votes
from storage.polls.polls import Poll
from storage.session import UnitOfWork

DAY = timedelta(days=1)
CROWD = 5
"""People who can join without approval within a day, however small the group is."""
SHARE = 4
"""A larger group can grow by one in this many members a day without approval."""
PAUSE = timedelta(days=7)
"""After which somebody who was not let in can ask again."""


def is_granted_to_administrator(ctx: CommandContext[UnitOfWork], path: str) -> bool:
    """An administrator of the server or workspace can appoint a coordinator, and see whom."""
    return path in (List.path, Show.path, GiveRole.path) and ctx.request.known.administrator


def is_granted_to_officer(ctx: CommandContext[UnitOfWork], path: str) -> bool:
    """Let an office holder use `/member role`, which then accepts only a lower role for themselves."""
    if path != GiveRole.path or ctx.membership_or_none is None:
        return False
    return offices.holds_office(get_member(ctx, None))


def is_granted_to_voter(ctx: CommandContext[UnitOfWork], path: str) -> bool:
    return path == Replace.path and can_propose(ctx)


def can_propose(ctx: CommandContext[UnitOfWork]) -> bool:
    """Return whether the caller is on the roll, so that removing or demoting critics does not prevent a recall."""
    seat = find_own_membership(ctx)
    return seat is not None and office_votes.make_roll(ctx.tx, ctx.group.id, ctx.now, ctx.now).includes(
        seat.number
    )


def require_can_resign(ctx: CommandContext[UnitOfWork]) -> Member:
    """Return the caller's membership if they hold an office that they can give up.

    Raises:
        CommandError: They hold none, hold it by a platform role, or are the only coordinator.
    """
    seat = get_member(ctx, None)
    if seat.mapped_role and not offices.holds_office(seat):
        raise CommandError(
            Text("You hold this office by a role in your chat. To resign, give up that role there.")
        )
    if not offices.holds_office(seat):
        leave = make_button(Text("Leave group"), Leave.path, ctx.group.id)
        raise CommandError(Text("You hold no office to resign from."), buttons=(leave,))
    require_other_coordinator(ctx, seat)
    return seat


def may_leave(ctx: CommandContext[UnitOfWork]) -> Member:
    """Their seat. Raises CommandError where they have none, and for the only coordinator."""
    seat = find_own_membership(ctx)
    if seat is None or seat.until is not None:
        raise not_found(Text("You are no member of {group}.", group=ctx.group.name))
    require_other_coordinator(ctx, seat)
    return seat


def require_other_coordinator(ctx: CommandContext[UnitOfWork], seat: Member) -> None:
    if not memberships.is_last_coordinator(ctx.tx, seat):
        return
    if seat.person_id == ctx.person.id:
        text = Text("You are the only coordinator. Make somebody else coordinator first.")
        if seat.mandate_poll_id or office_votes.list_pending(ctx.tx, seat.group_id):
            text = Text("You are the only coordinator. Propose a successor first, and members will vote.")
        raise CommandError(text, buttons=(offices.make_recall_button(seat),))
    raise CommandError(
        Text("{name} is the only coordinator. Make somebody else coordinator first.", name=seat.name)
    )


def must_wait(ctx: CommandContext[UnitOfWork], before: Member | None) -> bool:
    """Whether a coordinator looks at somebody before they come in; `before` is the seat that they had."""
    if ctx.group.joining is JoinPolicy.APPROVED or _was_removed(ctx, before):
        return True
    if ctx.group.joining is JoinPolicy.EVERYBODY or (
        before is not None and not before.pending and before.arrival != JoinMethod.GUEST
    ):
        return False
    return not _is_in_channel(ctx) or count_join_surge(ctx.tx, ctx.group.id, ctx.group.stage, ctx.now) > 0


def must_not_insist(ctx: CommandContext[UnitOfWork], before: Member | None) -> None:
    """Raises CommandError for somebody who was not let in, and asks again at once."""
    if before is None or not (before.pending and before.removed) or before.until is None:
        return
    if ctx.now - before.until < PAUSE:
        names = [each.name for each in memberships.list_coordinators(ctx.tx, ctx.group.id)]
        raise permission_denied(
            Text(
                "You were not let in to {group}. Please talk to {names}.",
                group=ctx.group.name,
                names=join_and(*names),
            )
        )


def _was_removed(ctx: CommandContext[UnitOfWork], before: Member | None) -> bool:
    """Whether a coordinator ended the seat that one of their accounts had: they never come back unseen. Marks of that
    outlive an erasure, and do not say when they were made: with several accounts one of them is enough."""
    known = [] if ctx.person.id is None else linking.list_accounts(ctx.tx, ctx.person.id)
    if before is not None and (before.removed or len(known) == 1):
        return before.removed
    return erased_accounts.was_removed(ctx.tx, known or [ctx.account], ctx.group.id)


def _is_in_channel(ctx: CommandContext[UnitOfWork]) -> bool:
    """Whether they ask in a channel of the group, to which their workspace or server has let them."""
    tx, where = ctx.tx, ctx.request.channel
    here = groups.find_by_channel(tx, str(where.home))
    group_id = here.id if here is not None else people.at_shared(tx, where)
    return ctx.tx.capabilities.get(ctx.account).has_channels and group_id == ctx.group.id


def count_join_surge(tx: UnitOfWork, group_id: int, stage: GroupStatus, at: datetime) -> int:
    """How many joined by themselves today, if that is as many as can. Who comes now waits. 0: more can."""
    if stage is GroupStatus.FORMING:
        return 0
    joined = memberships.joined_since(tx, group_id, at - DAY)
    if joined < max(CROWD, (memberships.count_members(tx, group_id) - joined) // SHARE):
        return 0
    until = groups.get_row(tx, group_id).crowd_until
    return 0 if until is not None and at < until else joined


def must_have_chat(ctx: CommandContext[UnitOfWork]) -> None:
    """Raises CommandError: who comes by the web is never let in unseen."""
    if not groups.has_chat(ctx.tx, ctx.group.id):
        see = make_button(Text("See them"), ConfirmMember.path, ctx.group.id)
        raise CommandError(Text("People who ask to join on the web are let in one by one."), buttons=(see,))


def can_be_about(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Whether interests can be declared in this poll."""
    return poll.state != "withdrawn"


def must_reach_people(ctx: CommandContext[UnitOfWork]) -> WebLinks:
    """Raises CommandError where no invitation can leave, or its link would not open."""
    if ctx.web is None or not ctx.web.mails:
        raise CommandError(Text("This server cannot send e-mail yet. Ask the person who runs it."))
    if ctx.web.unreachable is not None:
        raise CommandError(Text("{why} Ask the person who runs it.", why=ctx.web.unreachable))
    return ctx.web
