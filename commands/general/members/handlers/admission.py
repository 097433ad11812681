"""Doors of a group. One has a guard, or it has a coordinator: a workspace guards its channels, nobody guards the web.

No seat opens by a name that somebody has. It opens by its own account, or a coordinator gives it.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timedelta
from itertools import islice
from typing import Any

from bot.blocks import Block, ButtonRow, Paragraph, make_button
from bot.errors import CommandError, permission_denied
from bot.framework import joining
from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft, MembersChanged, MembershipClaimed
from bot.framework.inbox import InboxItem
from bot.framework.permissions import can_use
from bot.framework.signature import get_signature
from bot.i18n import Text, join_and
from bot.models.interactions import Form, Reply
from bot.models.members import GroupStatus, JoinMethod, JoinPolicy, Role
from commands.general.members.commands import Admit, ConfirmMember
from commands.general.members.handlers import changes
from commands.general.members.lookup import get_email_address, get_member
from commands.general.members.views import admission as views
from commands.general.members.views import members as member_views
from storage.account import delivery_log, erased_accounts, linking
from storage.groups import groups, seat_limits
from storage.groups.groups import JoinedGroup
from storage.members import memberships, offices, people, terms_of_office
from storage.members.memberships import Member
from storage.session import UnitOfWork

DAY = timedelta(days=1)
CROWD, SHARE = 5, 4
"""So many can join by themselves within a day, or one in `SHARE` of the members, if that is more."""
PAUSE = timedelta(days=7)
"""After which somebody who was not let in can ask again."""
SHOWN = 3
"""People who wait, each with buttons in the inbox. More are counted."""


# Who waits


def must_wait(ctx: CommandContext[UnitOfWork], before: Member | None) -> bool:
    """Whether a coordinator looks at somebody before they come in; `before` is the seat that they had."""
    if ctx.group.joining is JoinPolicy.APPROVED or _was_removed(ctx, before):
        return True
    if ctx.group.joining is JoinPolicy.EVERYBODY or (
        before is not None and not before.pending and before.arrival != JoinMethod.GUEST
    ):
        return False
    return not _is_in_channel(ctx) or crowd(ctx.tx, ctx.group.id, ctx.group.stage, ctx.now) > 0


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


def crowd(tx: UnitOfWork, group_id: int, stage: GroupStatus, at: datetime) -> int:
    """How many joined by themselves today, if that is as many as can. Who comes now waits. 0: more can."""
    if stage is GroupStatus.FORMING:
        return 0
    joined = memberships.joined_since(tx, group_id, at - DAY)
    if joined < max(CROWD, (memberships.count_members(tx, group_id) - joined) // SHARE):
        return 0
    until = groups.get_row(tx, group_id).crowd_until
    return 0 if until is not None and at < until else joined


# What coordinators do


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
        ctx, ((seat, changes.MembershipRequest(None, seat.role, votes=seat.votes)) for seat in coming)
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


def listed_as(ctx: CommandContext[UnitOfWork], seat: Member) -> Member | None:
    """The seat on the list that has the same name, while nobody has come for it."""
    listed = memberships.find_by_number(ctx.tx, seat.group_id, seat.namesake) if seat.namesake else None
    return listed if listed is not None and listed.expected else None


def must_have_chat(ctx: CommandContext[UnitOfWork]) -> None:
    """Raises CommandError: who comes by the web is never let in unseen."""
    if not groups.has_chat(ctx.tx, ctx.group.id):
        see = make_button(Text("See them"), ConfirmMember.path, ctx.group.id)
        raise CommandError(Text("People who ask to join on the web are let in one by one."), buttons=(see,))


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


# Who waits, as coordinators see it


def waiting(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """`/member confirm` alone: addresses are for coordinators."""
    if ctx.group_or_none is None or not can_use(ctx, get_signature(ConfirmMember)):
        return None
    here = [*_needs(ctx, memberships.waiting(ctx.tx, ctx.group.id))]
    return views.listed(here) if here else Reply.of(Text("Nobody wants to join now."))


def needs(ctx: CommandContext[UnitOfWork], mine: JoinedGroup) -> Iterator[InboxItem]:
    """For the inbox of somebody who coordinates the group. A crowd is one line."""
    here = memberships.waiting(ctx.tx, mine.id)
    strangers = sum(seat.pending for seat in here)
    joined = (
        crowd(ctx.tx, mine.id, mine.stage, ctx.now) if strangers and groups.has_chat(ctx.tx, mine.id) else 0
    )
    if joined or strangers > SHOWN:
        yield views.crowd(mine, joined) if joined else views.many(mine, strangers)
        here = [seat for seat in here if not seat.pending]
    yield from _needs(ctx, here, mine.name)


def same_names(ctx: CommandContext[UnitOfWork], numbers: Iterable[int]) -> tuple[Block, ...]:
    """For the coordinator who adds people: whether some of them are those who have these names on the list."""
    added = (memberships.find_by_number(ctx.tx, ctx.group.id, number) for number in islice(numbers, SHOWN))
    asked = _needs(ctx, [seat for seat in added if seat is not None and seat.namesake])
    return tuple(block for need in asked for block in (Paragraph(need.text), ButtonRow(need.buttons)))


def _needs(
    ctx: CommandContext[UnitOfWork], waiting: Iterable[Member], group: str = ""
) -> Iterator[InboxItem]:
    for seat in waiting:
        listed = listed_as(ctx, seat)
        if seat.asked_role:
            yield member_views.asks(group, seat)
        elif seat.pending or listed is not None:
            yield views.waits(
                group, seat, get_email_address(ctx.tx, ctx.web, seat), listed, _together(ctx, seat)
            )


def _together(ctx: CommandContext[UnitOfWork], seat: Member) -> int:
    """How many people asked today from the connection of somebody who comes by the web."""
    known = linking.list_accounts(ctx.tx, seat.person_id) if ctx.web is not None and seat.pending else ()
    return max((ctx.web.asked_together(each) for each in known if ctx.web), default=0)
