"""Approving requests to join a group, or to change one's stakeholder group or role.

A name alone never gives access to a listed membership. It takes the invited account, or a coordinator's
confirmation.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from itertools import islice
from typing import Any

from bot.blocks import Block, ButtonRow, Paragraph
from bot.errors import CommandError
from bot.framework import joining
from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft, MembersChanged, MembershipClaimed
from bot.framework.permissions import can_use
from bot.framework.signature import get_signature
from bot.i18n import Text
from bot.models.interactions import Form, Reply
from bot.models.members import JoinMethod, Role
from commands.general.members.commands import Admit, ConfirmMember
from commands.general.members.handlers import changes
from commands.general.members.lookup import get_member, listed_as
from commands.general.members.models import MembershipRequest
from commands.general.members.notifications import SHOWN, list_review_items
from commands.general.members.permissions import DAY, must_have_chat
from commands.general.members.views import admission as views
from commands.general.members.views import members as member_views
from storage.account import delivery_log, erased_accounts, linking
from storage.groups import groups, seat_limits
from storage.members import memberships, offices, terms_of_office
from storage.members.memberships import Member
from storage.session import UnitOfWork


def confirm(ctx: CommandContext[UnitOfWork], command: ConfirmMember) -> Reply:
    """Approve or decline a request to join or to change, or confirm that a member is their listed namesake."""
    member = get_member(ctx, command.who)
    if command.seat:
        return _give_seat(ctx, member)
    if member.pending:
        return _decline(ctx, member) if command.decline else _let_in(ctx, member)
    if member.is_present and member.is_new(ctx.now) and not (command.decline or member.asked_role):
        # A coordinator vouches for them, so they no longer count as a new member.
        return _let_in(ctx, member)
    if member.namesake and command.decline:
        memberships.get_row(ctx.tx, member.id).namesake = 0
        return views.somebody_else(member.name)
    if not member.asked_role:
        raise CommandError(member_views.is_member(member))
    open_ids = [
        None,
        *(stakeholder.id for stakeholder in groups.list_open_stakeholders(ctx.tx, ctx.group.id)),
    ]
    if member.asked_id not in open_ids and not command.decline:
        closed_name = member.asked_stakeholder
        raise CommandError(Text("The stakeholder group “{name}” no longer exists.", name=closed_name))
    if not command.decline and member.asked_role != Role.OBSERVER:
        seat_limits.must_have_room(
            ctx.tx, ctx.group.id, ctx.now + terms_of_office.SOON, [(member, member.asked_id)]
        )
    changes.answer(ctx, member, agreed=not command.decline)
    ctx.emit(MembersChanged((member.number,)))
    delivery_log.wake(ctx.tx, member.person_id, ctx.now)
    return member_views.answered(memberships.find_member(ctx.tx, member.id) or member)


def _let_in(ctx: CommandContext[UnitOfWork], seat: Member) -> Reply:
    _must_have_room(ctx, [seat])
    changes.confirm(ctx, seat, JoinMethod.LET_IN)
    ctx.emit(MembersChanged((seat.number,)))
    joining.let_in(ctx, linking.list_accounts(ctx.tx, seat.person_id))
    # They are waiting for the answer.
    delivery_log.wake(ctx.tx, seat.person_id, ctx.now, urgent=True)
    return views.let_in(seat)


def _must_have_room(ctx: CommandContext[UnitOfWork], coming: Iterable[Member]) -> None:
    changes.require_free_seats(
        ctx, ((member, MembershipRequest(None, member.role, votes=member.votes)) for member in coming)
    )


def _decline(ctx: CommandContext[UnitOfWork], seat: Member) -> Reply:
    changes.end_membership(ctx, seat)
    delivery_log.wake(ctx.tx, seat.person_id, ctx.now)
    return views.not_let_in(seat.name)


def _give_seat(ctx: CommandContext[UnitOfWork], seat: Member) -> Reply:
    """Give a member the listed membership that has their name, with its role and stakeholder group.

    What they have done since joining is transferred to it.
    """
    listed = listed_as(ctx, seat)
    if listed is None:
        raise CommandError(Text("Nobody on your list is called {name}.", name=seat.name))
    offices.require_can_remove(ctx, seat)
    # This applies to the caller too, because a vote identifies them by this membership.
    offices.require_not_party(ctx, seat)
    memberships.end_membership(ctx.tx, seat.id, ctx.now)
    changes.claim_seat(ctx, listed, seat.person_id, seat.number)
    ctx.emit(MembershipClaimed(seat.number, listed.number))
    ctx.emit(MemberLeft(seat.number))
    ctx.emit(MembersChanged((listed.number,)))
    joining.let_in(ctx, linking.list_accounts(ctx.tx, seat.person_id))
    delivery_log.wake(ctx.tx, seat.person_id, ctx.now)
    return views.let_in(listed)


def admit_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Return the form unchanged, after checking that the group has a chat channel."""
    must_have_chat(ctx)
    return form


def admit(ctx: CommandContext[UnitOfWork], command: Admit) -> Reply:
    """Approve all requests to join from a chat, and lift the daily join limit for a day.

    Nobody was reviewed individually, so they all count as new members. People who came from the web or were
    removed before still need approval.
    """
    must_have_chat(ctx)
    pending = [member for member in memberships.waiting(ctx.tx, ctx.group.id) if member.pending]
    newcomers = [member for member in pending if _is_guarded(ctx, member)]
    _must_have_room(ctx, newcomers)
    for member in newcomers:
        changes.confirm(ctx, member, JoinMethod.JOINED)
        delivery_log.wake(ctx.tx, member.person_id, ctx.now)
    groups.get_row(ctx.tx, ctx.group.id).crowd_until = ctx.now + DAY
    ctx.emit(MembersChanged(tuple(member.number for member in newcomers)))
    for member in newcomers:
        joining.let_in(ctx, linking.list_accounts(ctx.tx, member.person_id))
    return views.admitted([member.name for member in newcomers], len(pending) - len(newcomers))


def _is_guarded(ctx: CommandContext[UnitOfWork], seat: Member) -> bool:
    accounts = linking.list_accounts(ctx.tx, seat.person_id)
    was_removed = memberships.was_removed(ctx.tx, seat.group_id, seat.number) or erased_accounts.was_removed(
        ctx.tx, accounts, seat.group_id
    )
    return not was_removed and any(not account.is_email for account in accounts)


def waiting(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """List the requests that await review when the command has no arguments.

    Returns:
        None unless the caller may approve members, because the list contains email addresses.
    """
    if ctx.group_or_none is None or not can_use(ctx, get_signature(ConfirmMember)):
        return None
    items = [*list_review_items(ctx, memberships.waiting(ctx.tx, ctx.group.id))]
    return views.listed(items) if items else Reply.of(Text("Nobody wants to join now."))


def same_names(ctx: CommandContext[UnitOfWork], numbers: Iterable[int]) -> tuple[Block, ...]:
    """Render questions that ask a coordinator whether newly added members are their listed namesakes."""
    added = (memberships.find_by_number(ctx.tx, ctx.group.id, number) for number in islice(numbers, SHOWN))
    items = list_review_items(ctx, [member for member in added if member is not None and member.namesake])
    return tuple(block for item in items for block in (Paragraph(item.text), ButtonRow(item.buttons)))
