"""Terms of office. `storage.members.offices` has the rules for changing them.

A term is one date on a membership. The date alone ends nothing: a successor is elected, or a coordinator
releases the member.
"""

from __future__ import annotations

from datetime import UTC, datetime, time, timedelta
from typing import Final

from bot.errors import invalid_argument
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.audit_chain import AuditValue
from bot.models.members import Role
from bot.models.notifications import NotificationSchedule
from storage.db.session import Session
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups.tables import IS_COORDINATOR, MEMBERSHIP, in_own_groups, is_sitting
from storage.members import memberships
from storage.members.memberships import Member

SOON: Final = timedelta(days=90)
"""A term that ends within this time is up for election, and a new date for it begins the next term."""
ENDS: Final = "election terms"
"""The kind of job that reports a group's expired terms."""

_holder = MEMBERSHIP.alias("holder")
COORDINATED = in_own_groups(_holder, IS_COORDINATOR, is_sitting(_holder), _holder.c.term_until.is_not(None))
"""The inbox query for terms in the groups that the person coordinates."""


@frozen
class Office:
    """A member's role, the last day of their term, and whether they vote."""

    role: Role
    until: datetime | None = None
    votes: bool = True

    @staticmethod
    def of(seat: Member) -> Office:
        """Return what a member is now."""
        return Office(seat.role, seat.term_until, seat.votes)

    @staticmethod
    def after_term(seat: Member) -> Office:
        """Return what a member becomes when their term ends. Staff had no vote, and get none."""
        return Office(Role.MEMBER if seat.role.rank > Role.MEMBER.rank and seat.votes else Role.OBSERVER)

    @property
    def facts(self) -> dict[str, AuditValue]:
        """The position as facts for an audit entry."""
        return {"role": self.role.value, **({"until": f"{self.until:%Y-%m-%d}"} if self.until else {})}


def last_day(moment: datetime, zone: str) -> datetime:
    """Return the day of a time in a zone, in the form that terms use: 23:59 UTC, the same for all readers."""
    return datetime.combine(NotificationSchedule(zone).day(moment), time(23, 59), UTC)


def wanted_end(typed: datetime | None, role: Role, zone: str, at: datetime) -> datetime | None:
    """Return the end of a term from a command's parameter `until`.

    Raises:
        CommandError: The day has passed, or the role is observer.
    """
    if typed is None:
        return None
    if role is Role.OBSERVER:
        raise invalid_argument("until", Text("An observer has no term. Leave the date out."))
    if typed <= at:
        raise invalid_argument("until", Text("This day has passed. Choose a later one."))
    return last_day(typed, zone)


def next_term(seat: Member, role: Role) -> int:
    """Return the number of the consecutive term that a member would begin in a role."""
    return 1 + (seat.terms if seat.role is role else 0)


def watch(session: Session, group_id: int, until: datetime | None, at: datetime) -> None:
    """Refresh the pinned card after a term has changed, and schedule the notice of its end."""
    pinned_card.refresh(session, group_id)
    if until is not None and until > at:
        outbox.schedule_job(session, ENDS, str(group_id), until + timedelta(minutes=1))


def over(session: Session, group_id: int, at: datetime) -> list[Member]:
    """List the members whose term has ended and who have no successor yet."""
    return [
        member
        for member in memberships.with_term(session, group_id)
        if member.term_until and member.term_until < at
    ]


def to_release(session: Session, group_id: int, at: datetime) -> list[Member]:
    """List the members whose term has ended, except coordinators, who stay until the members have voted."""
    return [member for member in over(session, group_id, at) if member.role is not Role.COORDINATOR]
