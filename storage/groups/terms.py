"""Who has which role until when, and the one guard for all ways to take a coordinator's place.

A term is one date on a seat. The date alone ends nothing: somebody follows, or a coordinator lets the person go.
"""

from __future__ import annotations

from datetime import UTC, datetime, time, timedelta
from typing import Final, Protocol

from bot.blocks import Button
from bot.daily import Rhythm
from bot.frozen import frozen
from bot.people import Group, Person, Role, Stage
from bot.record.chain import Canonical
from bot.refusals import malformed, not_allowed
from bot.text import Text
from storage import outbox
from storage.db.transaction import Transaction
from storage.groups import marks, page, presence, seats
from storage.groups.seats import MemberSeat
from storage.groups.tables import COORDINATES, SEAT, in_own_groups, is_sitting

SOON: Final = timedelta(days=90)
"""A term that ends within this time is up for election, and a new date for it begins the next term."""
ENDS: Final = "election terms"
"""A timer of a group: terms have ended."""

_holder = SEAT.alias("holder")
COORDINATED = in_own_groups(_holder, COORDINATES, is_sitting(_holder), _holder.c.term_until.is_not(None))
"""For `Overview.sought`: terms in the groups that the person coordinates."""


@frozen
class Position:
    """What somebody is in a group."""

    role: Role
    until: datetime | None = None
    votes: bool = True

    @staticmethod
    def after_term(seat: MemberSeat) -> Position:
        """What somebody is once their term has ended. Staff had no vote, and get none."""
        return Position(Role.MEMBER if seat.role.rank > Role.MEMBER.rank and seat.votes else Role.OBSERVER)

    @property
    def facts(self) -> dict[str, Canonical]:
        """For the record."""
        return {"role": self.role.value, **({"until": f"{self.until:%Y-%m-%d}"} if self.until else {})}


# The guard


class Caller(Protocol):
    """What the guard needs of a `bot.feature.Call`."""

    @property
    def tx(self) -> Transaction: ...
    @property
    def group(self) -> Group: ...
    @property
    def person(self) -> Person: ...


def is_protected(call: Caller, seat: MemberSeat) -> bool:
    """Whether the caller needs a vote of the members to take this seat's place as coordinator.

    That is so once the group's first poll has closed. An invitation that nobody has accepted can still be corrected.
    """
    if call.group.stage is Stage.FORMING or seat.until or seat.expected or seat.person_id == call.person.id:
        return False
    return seat.role is Role.COORDINATOR or bool(coordinating_role(call.tx, seat))


def coordinating_role(tx: Transaction, seat: MemberSeat) -> str:
    """The name of the platform's role by which they coordinate. Empty: there is none."""
    followed = [mark for mark in marks.of_group(tx, seat.group_id) if mark.role is Role.COORDINATOR]
    own = presence.roles_of(tx, seat.person_id) if followed else ()
    return next((mark.name for mark in followed if mark.mark in own), "")


def guard(call: Caller, seat: MemberSeat, wanted: Position | None = None) -> None:
    """Raises Refusal if another coordinator would lose their role, their vote, or a day of their term.

    Each command that changes somebody else's seat asks here first. Without `wanted` the seat would end, or pass into
    other hands.
    """
    if is_protected(call, seat) and (wanted is None or _is_less(wanted, seat)):
        text = Text("{name} is a coordinator. Only the members can change that, by a vote.", name=seat.name)
        raise not_allowed(
            text, Button(Text("Ask members"), "member replace", (*seat.mark, ("window", "yes")))
        )


def _is_less(wanted: Position, seat: MemberSeat) -> bool:
    if seat.votes and not wanted.votes:
        return True
    is_shorter = wanted.until is not None and (seat.term_until is None or wanted.until < seat.term_until)
    return seat.role is Role.COORDINATOR and (wanted.role is not Role.COORDINATOR or is_shorter)


# Changes


def last_day(moment: datetime, zone: str) -> datetime:
    """The day of this moment in a zone, as a term keeps it: it is the same day for all readers."""
    return datetime.combine(Rhythm(zone).day(moment), time(23, 59), UTC)


def wanted_end(typed: datetime | None, role: Role, zone: str, at: datetime) -> datetime | None:
    """The end of a term from a parameter `until`. Raises Refusal."""
    if typed is None:
        return None
    if role is Role.OBSERVER:
        raise malformed("until", Text("An observer has no term. Leave the date out."))
    if typed <= at:
        raise malformed("until", Text("This day has passed. Choose a later one."))
    return last_day(typed, zone)


def next_term(seat: MemberSeat, role: Role) -> int:
    """Which term in a row they would begin in this role."""
    return 1 + (seat.terms if seat.role is role else 0)


def give(tx: Transaction, seat: MemberSeat, new: Position, at: datetime, *, is_elected: bool = False) -> None:
    """Changes the role or the term of a seat. A new date for a term that is not near its end is a
    correction, and no new term."""
    terms = 0 if new.until is None else next_term(seat, new.role)
    if new.until and seat.term_until and seat.role is new.role and not is_elected:
        is_renewed = seat.term_until <= at + SOON and new.until > seat.term_until + SOON
        terms = terms if is_renewed else seat.terms
    seats.change(tx, seat.id, role=new.role.value, votes=new.votes, term_until=new.until, terms=terms)
    if seat.term_until or new.until:
        watch(tx, seat.group_id, new.until, at)


def watch(tx: Transaction, group_id: int, until: datetime | None, at: datetime) -> None:
    """A term is new or has changed. The pinned card and the coordinators tell when it is over."""
    page.refresh(tx, group_id)
    if until is not None and until > at:
        outbox.add_timer(tx, ENDS, str(group_id), until + timedelta(minutes=1))


def carry_over(tx: Transaction, ended: MemberSeat, kept: MemberSeat) -> None:
    """Two seats were those of one person. The one that stays has the higher role, with its term."""
    if ended.role.rank > kept.role.rank:
        seats.change(tx, kept.id, role=ended.role.value, term_until=ended.term_until, terms=ended.terms)


def over(tx: Transaction, group_id: int, at: datetime) -> list[MemberSeat]:
    """Those whose term is over, and whom nobody has followed yet."""
    return [seat for seat in seats.with_term(tx, group_id) if seat.term_until and seat.term_until < at]


def to_release(tx: Transaction, group_id: int, at: datetime) -> list[MemberSeat]:
    """The same without coordinators, who stay until members have voted."""
    return [seat for seat in over(tx, group_id, at) if seat.role is not Role.COORDINATOR]
