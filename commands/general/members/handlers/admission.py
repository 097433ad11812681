"""Doors of a group. One has a guard, or it has a coordinator: a workspace guards its channels, nobody guards the web.

No seat opens by a name that somebody has. It opens by its own account, or a coordinator gives it.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timedelta
from itertools import islice
from typing import Any

from bot.blocks import Block, Buttons, Paragraph, button
from bot.engine import auto_join
from bot.errors import Refusal, not_allowed
from bot.framework.commands import Need
from bot.framework.feature import Call, MemberLeft, MembersChanged, SeatGiven
from bot.framework.permissions import can_use
from bot.framework.signature import spec_of
from bot.i18n import Text, listing
from bot.models.interactions import Form, Reply
from bot.models.members import Arrival, JoinPolicy, Role, Stage
from bot.models.notifications import MAILED
from commands.general.members.commands import Admit, Confirm
from commands.general.members.handlers import changes
from commands.general.members.lookup import address_of, seat_of
from commands.general.members.views import admission as views
from commands.general.members.views import members as member_views
from storage.account import delivery_log, erased_accounts, linking
from storage.groups import groups, seat_limits
from storage.groups.groups import Membership
from storage.members import memberships, offices, people, terms_of_office
from storage.members.memberships import MemberSeat
from storage.session import Session

DAY = timedelta(days=1)
CROWD, SHARE = 5, 4
"""So many can join by themselves within a day, or one in `SHARE` of the members, if that is more."""
PAUSE = timedelta(days=7)
"""After which somebody who was not let in can ask again."""
SHOWN = 3
"""People who wait, each with buttons in the inbox. More are counted."""


# Who waits


def must_wait(call: Call[Session], before: MemberSeat | None) -> bool:
    """Whether a coordinator looks at somebody before they come in; `before` is the seat that they had."""
    if call.group.joining is JoinPolicy.APPROVED or _was_removed(call, before):
        return True
    if call.group.joining is JoinPolicy.EVERYBODY or (
        before is not None and not before.pending and before.arrival != Arrival.GUEST
    ):
        return False
    return not _is_in_channel(call) or crowd(call.tx, call.group.id, call.group.stage, call.at) > 0


def must_not_insist(call: Call[Session], before: MemberSeat | None) -> None:
    """Raises Refusal for somebody who was not let in, and asks again at once."""
    if before is None or not (before.pending and before.removed) or before.until is None:
        return
    if call.at - before.until < PAUSE:
        names = [each.name for each in memberships.coordinators(call.tx, call.group.id)]
        raise not_allowed(
            Text(
                "You were not let in to {group}. Please talk to {names}.",
                group=call.group.name,
                names=listing(*names),
            )
        )


def _was_removed(call: Call[Session], before: MemberSeat | None) -> bool:
    """Whether a coordinator ended the seat that one of their accounts had: they never come back unseen. Marks of that
    outlive an erasure, and do not say when they were made: with several accounts one of them is enough."""
    known = [] if call.person.id is None else linking.accounts(call.tx, call.person.id)
    if before is not None and (before.removed or len(known) == 1):
        return before.removed
    return erased_accounts.was_removed(call.tx, known or [call.account], call.group.id)


def _is_in_channel(call: Call[Session]) -> bool:
    """Whether they ask in a channel of the group, to which their workspace or server has let them."""
    tx, where = call.tx, call.request.where
    here = groups.at(tx, str(where.home))
    group_id = here.id if here is not None else people.at_shared(tx, where)
    return call.account.platform != MAILED and group_id == call.group.id


def crowd(tx: Session, group_id: int, stage: Stage, at: datetime) -> int:
    """How many joined by themselves today, if that is as many as can. Who comes now waits. 0: more can."""
    if stage is Stage.FORMING:
        return 0
    joined = memberships.joined_since(tx, group_id, at - DAY)
    if joined < max(CROWD, (memberships.count(tx, group_id) - joined) // SHARE):
        return 0
    until = groups.get_row(tx, group_id).crowd_until
    return 0 if until is not None and at < until else joined


# What coordinators do


def confirm(call: Call[Session], command: Confirm) -> Reply:
    """Somebody who waits, or who has the name of somebody on the list, or what a member asks for."""
    seat = seat_of(call, command.who)
    if command.seat:
        return _give_seat(call, seat)
    if seat.pending:
        return _decline(call, seat) if command.decline else _let_in(call, seat)
    if seat.is_present and seat.is_new(call.at) and not (command.decline or seat.asked_role):
        return _let_in(call, seat)  # A coordinator knows them: they are no new member any more.
    if seat.namesake and command.decline:
        memberships.get_row(call.tx, seat.id).namesake = 0
        return views.somebody_else(seat.name)
    if not seat.asked_role:
        raise Refusal(member_views.is_member(seat))
    offered = [None, *(each.id for each in groups.open_stakeholders(call.tx, call.group.id))]
    if seat.asked_id not in offered and not command.decline:
        gone = seat.asked_stakeholder
        raise Refusal(Text("The stakeholder group “{name}” no longer exists.", name=gone))
    if not command.decline and seat.asked_role != Role.OBSERVER:
        seat_limits.must_have_room(
            call.tx, call.group.id, call.at + terms_of_office.SOON, [(seat, seat.asked_id)]
        )
    changes.answer(call, seat, agreed=not command.decline)
    call.emit(MembersChanged((seat.number,)))
    delivery_log.wake(call.tx, seat.person_id, call.at)
    return member_views.answered(memberships.seat(call.tx, seat.id) or seat)


def _let_in(call: Call[Session], seat: MemberSeat) -> Reply:
    _must_have_room(call, [seat])
    changes.confirm(call, seat, Arrival.LET_IN)
    call.emit(MembersChanged((seat.number,)))
    auto_join.let_in(call, linking.accounts(call.tx, seat.person_id))
    delivery_log.wake(call.tx, seat.person_id, call.at, urgent=True)  # They wait.
    return views.let_in(seat)


def _must_have_room(call: Call[Session], coming: Iterable[MemberSeat]) -> None:
    changes.must_have_room(
        call, ((seat, changes.WantedSeat(None, seat.role, votes=seat.votes)) for seat in coming)
    )


def _decline(call: Call[Session], seat: MemberSeat) -> Reply:
    changes.end(call, seat)
    delivery_log.wake(call.tx, seat.person_id, call.at)
    return views.not_let_in(seat.name)


def _give_seat(call: Call[Session], seat: MemberSeat) -> Reply:
    """They are who was expected: the seat on the list is theirs, with its role and stakeholder group. What they did
    since they joined goes along."""
    listed = listed_as(call, seat)
    if listed is None:
        raise Refusal(Text("Nobody on your list is called {name}.", name=seat.name))
    offices.require_can_remove(call, seat)
    offices.require_not_party(call, seat)  # Also the caller's own: a vote knows them by this membership.
    memberships.end(call.tx, seat.id, call.at)
    changes.claim_seat(call, listed, seat.person_id, seat.number)
    call.emit(SeatGiven(seat.number, listed.number))
    call.emit(MemberLeft(seat.number))
    call.emit(MembersChanged((listed.number,)))
    auto_join.let_in(call, linking.accounts(call.tx, seat.person_id))
    delivery_log.wake(call.tx, seat.person_id, call.at)
    return views.let_in(listed)


def listed_as(call: Call[Session], seat: MemberSeat) -> MemberSeat | None:
    """The seat on the list that has the same name, while nobody has come for it."""
    listed = memberships.by_number(call.tx, seat.group_id, seat.namesake) if seat.namesake else None
    return listed if listed is not None and listed.expected else None


def must_have_chat(call: Call[Session]) -> None:
    """Raises Refusal: who comes by the web is never let in unseen."""
    if not groups.has_chat(call.tx, call.group.id):
        see = button(Text("See them"), Confirm.path, call.group.id)
        raise Refusal(Text("People who ask to join on the web are let in one by one."), buttons=(see,))


def admit_window(call: Call[Session], known: Mapping[str, Any], form: Form) -> Form:
    must_have_chat(call)
    return form


def admit(call: Call[Session], command: Admit) -> Reply:
    """All at once, so nobody has looked at each of them: they are new members. Who came by the web, or was removed
    before, waits on."""
    must_have_chat(call)
    waiting = [seat for seat in memberships.waiting(call.tx, call.group.id) if seat.pending]
    coming = [seat for seat in waiting if _is_guarded(call, seat)]
    _must_have_room(call, coming)
    for seat in coming:
        changes.confirm(call, seat, Arrival.JOINED)
        delivery_log.wake(call.tx, seat.person_id, call.at)
    groups.get_row(call.tx, call.group.id).crowd_until = call.at + DAY
    call.emit(MembersChanged(tuple(seat.number for seat in coming)))
    for seat in coming:
        auto_join.let_in(call, linking.accounts(call.tx, seat.person_id))
    return views.admitted([seat.name for seat in coming], len(waiting) - len(coming))


def _is_guarded(call: Call[Session], seat: MemberSeat) -> bool:
    accounts = linking.accounts(call.tx, seat.person_id)
    was_removed = memberships.was_removed(call.tx, seat.group_id, seat.number) or erased_accounts.was_removed(
        call.tx, accounts, seat.group_id
    )
    return not was_removed and any(account.platform != MAILED for account in accounts)


# Who waits, as coordinators see it


def waiting(call: Call[Session]) -> Reply | None:
    """`/member confirm` alone: addresses are for coordinators."""
    if call.group_or_none is None or not can_use(call, spec_of(Confirm)):
        return None
    here = [*_needs(call, memberships.waiting(call.tx, call.group.id))]
    return views.listed(here) if here else Reply.of(Text("Nobody wants to join now."))


def needs(call: Call[Session], mine: Membership) -> Iterator[Need]:
    """For the inbox of somebody who coordinates the group. A crowd is one line."""
    here = memberships.waiting(call.tx, mine.id)
    strangers = sum(seat.pending for seat in here)
    joined = (
        crowd(call.tx, mine.id, mine.stage, call.at) if strangers and groups.has_chat(call.tx, mine.id) else 0
    )
    if joined or strangers > SHOWN:
        yield views.crowd(mine, joined) if joined else views.many(mine, strangers)
        here = [seat for seat in here if not seat.pending]
    yield from _needs(call, here, mine.name)


def same_names(call: Call[Session], numbers: Iterable[int]) -> tuple[Block, ...]:
    """For the coordinator who adds people: whether some of them are those who have these names on the list."""
    added = (memberships.by_number(call.tx, call.group.id, number) for number in islice(numbers, SHOWN))
    asked = _needs(call, [seat for seat in added if seat is not None and seat.namesake])
    return tuple(block for need in asked for block in (Paragraph(need.text), Buttons(need.buttons)))


def _needs(call: Call[Session], waiting: Iterable[MemberSeat], group: str = "") -> Iterator[Need]:
    for seat in waiting:
        listed = listed_as(call, seat)
        if seat.asked_role:
            yield member_views.asks(group, seat)
        elif seat.pending or listed is not None:
            yield views.waits(group, seat, address_of(call.tx, call.web, seat), listed, _together(call, seat))


def _together(call: Call[Session], seat: MemberSeat) -> int:
    """How many people asked today from the connection of somebody who comes by the web."""
    known = linking.accounts(call.tx, seat.person_id) if call.web is not None and seat.pending else ()
    return max((call.web.asked_together(each) for each in known if call.web), default=0)
