"""Doors of a group. One has a guard, or it has a coordinator: a workspace guards its channels, nobody guards the web.

No seat opens by a name that somebody has. It opens by its own account, or a coordinator gives it.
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
    """Somebody who waits, or who has the name of somebody on the list, or what a member asks for."""
    seat = get_member(ctx, command.who)
    if command.seat:
        return _give_seat(ctx, seat)
    if seat.pending:
        return _decline(ctx, seat) if command.decline else _let_in(ctx, seat)
    if seat.is_present and seat.is_new(ctx.now) and not (command.decline or seat.asked_role):
        return _let_in(ctx, seat)  # A coordinator knows them: they are no new member any more.
    if seat.namesake and command.decline:
        memberships.get_row(ctx.tx, seat.id).namesake = 0
        return views.somebody_else(seat.name)
    if not seat.asked_role:
        raise CommandError(member_views.is_member(seat))
    offered = [None, *(each.id for each in groups.list_open_stakeholders(ctx.tx, ctx.group.id))]
    if seat.asked_id not in offered and not command.decline:
        gone = seat.asked_stakeholder
        raise CommandError(Text("The stakeholder group “{name}” no longer exists.", name=gone))
    if not command.decline and seat.asked_role != Role.OBSERVER:
        seat_limits.must_have_room(
            ctx.tx, ctx.group.id, ctx.now + terms_of_office.SOON, [(seat, seat.asked_id)]
        )
    changes.answer(ctx, seat, agreed=not command.decline)
    ctx.emit(MembersChanged((seat.number,)))
    delivery_log.wake(ctx.tx, seat.person_id, ctx.now)
    return member_views.answered(memberships.find_member(ctx.tx, seat.id) or seat)


def _let_in(ctx: CommandContext[UnitOfWork], seat: Member) -> Reply:
    _must_have_room(ctx, [seat])
    changes.confirm(ctx, seat, JoinMethod.LET_IN)
    ctx.emit(MembersChanged((seat.number,)))
    joining.let_in(ctx, linking.list_accounts(ctx.tx, seat.person_id))
    delivery_log.wake(ctx.tx, seat.person_id, ctx.now, urgent=True)  # They wait.
    return views.let_in(seat)


def _must_have_room(ctx: CommandContext[UnitOfWork], coming: Iterable[Member]) -> None:
    changes.require_free_seats(
        ctx, ((seat, MembershipRequest(None, seat.role, votes=seat.votes)) for seat in coming)
    )


def _decline(ctx: CommandContext[UnitOfWork], seat: Member) -> Reply:
    changes.end_membership(ctx, seat)
    delivery_log.wake(ctx.tx, seat.person_id, ctx.now)
    return views.not_let_in(seat.name)


def _give_seat(ctx: CommandContext[UnitOfWork], seat: Member) -> Reply:
    """They are who was expected: the seat on the list is theirs, with its role and stakeholder group. What they did
    since they joined goes along."""
    listed = listed_as(ctx, seat)
    if listed is None:
        raise CommandError(Text("Nobody on your list is called {name}.", name=seat.name))
    offices.require_can_remove(ctx, seat)
    offices.require_not_party(ctx, seat)  # Also the caller's own: a vote knows them by this membership.
    memberships.end_membership(ctx.tx, seat.id, ctx.now)
    changes.claim_seat(ctx, listed, seat.person_id, seat.number)
    ctx.emit(MembershipClaimed(seat.number, listed.number))
    ctx.emit(MemberLeft(seat.number))
    ctx.emit(MembersChanged((listed.number,)))
    joining.let_in(ctx, linking.list_accounts(ctx.tx, seat.person_id))
    delivery_log.wake(ctx.tx, seat.person_id, ctx.now)
    return views.let_in(listed)


def admit_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    must_have_chat(ctx)
    return form


def admit(ctx: CommandContext[UnitOfWork], command: Admit) -> Reply:
    """All at once, so nobody has looked at each of them: they are new members. Who came by the web, or was removed
    before, waits on."""
    must_have_chat(ctx)
    waiting = [seat for seat in memberships.waiting(ctx.tx, ctx.group.id) if seat.pending]
    coming = [seat for seat in waiting if _is_guarded(ctx, seat)]
    _must_have_room(ctx, coming)
    for seat in coming:
        changes.confirm(ctx, seat, JoinMethod.JOINED)
        delivery_log.wake(ctx.tx, seat.person_id, ctx.now)
    groups.get_row(ctx.tx, ctx.group.id).crowd_until = ctx.now + DAY
    ctx.emit(MembersChanged(tuple(seat.number for seat in coming)))
    for seat in coming:
        joining.let_in(ctx, linking.list_accounts(ctx.tx, seat.person_id))
    return views.admitted([seat.name for seat in coming], len(waiting) - len(coming))


def _is_guarded(ctx: CommandContext[UnitOfWork], seat: Member) -> bool:
    accounts = linking.list_accounts(ctx.tx, seat.person_id)
    was_removed = memberships.was_removed(ctx.tx, seat.group_id, seat.number) or erased_accounts.was_removed(
        ctx.tx, accounts, seat.group_id
    )
    return not was_removed and any(not account.is_email for account in accounts)


def waiting(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """`/member confirm` alone: addresses are for coordinators."""
    if ctx.group_or_none is None or not can_use(ctx, get_signature(ConfirmMember)):
        return None
    here = [*list_review_items(ctx, memberships.waiting(ctx.tx, ctx.group.id))]
    return views.listed(here) if here else Reply.of(Text("Nobody wants to join now."))


def same_names(ctx: CommandContext[UnitOfWork], numbers: Iterable[int]) -> tuple[Block, ...]:
    """For the coordinator who adds people: whether some of them are those who have these names on the list."""
    added = (memberships.find_by_number(ctx.tx, ctx.group.id, number) for number in islice(numbers, SHOWN))
    asked = list_review_items(ctx, [seat for seat in added if seat is not None and seat.namesake])
    return tuple(block for need in asked for block in (Paragraph(need.text), ButtonRow(need.buttons)))
