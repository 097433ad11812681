"""Alternates and proxies, who vote for another member.

Rows are ended, never deleted. Whether an alternate can act in a given poll is decided in `storage.polls.alternates`.
An alternate has no vote of their own. A proxy has one, and acts for a limited time.
"""

from datetime import datetime

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import Field, Relationship, col, select

from bot.i18n import Text
from bot.ids import MembershipId, ParticipantNumber, PersonId
from storage.db.base import Model, datetime_column, personal_column
from storage.db.session import Session
from storage.groups.tables import Membership


class Alternate(Model, table=True):
    """A request from one member to another to be their alternate or proxy.

    A member has one alternate or proxy at a time, and is the alternate of at most one member.
    """

    __tablename__ = "alternate"
    __table_args__ = (
        sa.Index("ix_alternate_member", "membership_id", unique=True, sqlite_where=sa.text("ended_at IS NULL")),
        sa.Index(
            "ix_alternate_accepted",
            "alternate_membership_id",
            unique=True,
            sqlite_where=sa.text("ended_at IS NULL AND accepted_at IS NOT NULL AND proxy_until IS NULL"),
        ),
    )

    id: int = Field(default=None, primary_key=True)
    membership_id: MembershipId = personal_column(
        Text("alternates"), survives_erasure=True, foreign_key="membership.id", sa_type=sa.Integer
    )
    alternate_membership_id: MembershipId = personal_column(
        survives_erasure=True, foreign_key="membership.id", index=True, sa_type=sa.Integer
    )
    requested_at: datetime = datetime_column()
    accepted_at: datetime | None = datetime_column(default=None, nullable=True)
    ended_at: datetime | None = datetime_column(default=None, nullable=True)
    proxy_until: datetime | None = datetime_column(default=None, nullable=True)
    """When the proxy expires. None for an alternate."""

    member: Membership = Relationship(
        sa_relationship_kwargs={"foreign_keys": "Alternate.membership_id", "lazy": "joined"}
    )
    """The member who asked."""
    stand_in: Membership = Relationship(
        sa_relationship_kwargs={"foreign_keys": "Alternate.alternate_membership_id", "lazy": "joined"}
    )
    """The member who was asked."""

    def has_lapsed(self, now: datetime) -> bool:
        """Return whether either membership has ended, or the proxy has expired."""
        if self.member.ended_at or self.stand_in.ended_at:
            return True
        return self.proxy_until is not None and self.proxy_until <= now


_HOLDER = aliased(Membership, name="holder")
_OTHER = aliased(Membership, name="other")
_BOTH_CURRENT = col(_HOLDER.ended_at).is_(None) & col(_OTHER.ended_at).is_(None)
_ALTERNATES = (
    select(Alternate)
    .join(_HOLDER, col(_HOLDER.id) == Alternate.membership_id)
    .join(_OTHER, col(_OTHER.id) == Alternate.alternate_membership_id)
    .where(col(Alternate.ended_at).is_(None))
)


def find_for_member(session: Session, membership_id: MembershipId) -> Alternate | None:
    """Return a member's requested or accepted alternate or proxy, even if it has lapsed."""
    return session.exec(_ALTERNATES.where(col(Alternate.membership_id) == membership_id)).first()


def find_accepted_by_alternate(session: Session, membership_id: MembershipId) -> Alternate | None:
    """Return the accepted request that makes this member somebody's alternate."""
    query = _ALTERNATES.where(col(Alternate.alternate_membership_id) == membership_id, _BOTH_CURRENT)
    return session.exec(
        query.where(col(Alternate.accepted_at).is_not(None), col(Alternate.proxy_until).is_(None))
    ).first()


def find_accepted_for_member(session: Session, membership_id: MembershipId, now: datetime) -> Alternate | None:
    """Return the alternate or proxy who has agreed to vote for a member, unless the arrangement has lapsed."""
    found = find_for_member(session, membership_id)
    return found if found and found.accepted_at and not found.has_lapsed(now) else None


def list_held_proxies(session: Session, membership_id: MembershipId, now: datetime) -> list[Alternate]:
    """List the proxies that a member has accepted and that have not lapsed."""
    query = _ALTERNATES.where(
        col(Alternate.alternate_membership_id) == membership_id,
        _BOTH_CURRENT,
        col(Alternate.accepted_at).is_not(None),
        col(Alternate.proxy_until) > now,
    )
    return list(session.exec(query.order_by(col(Alternate.id))))


_UNANSWERED = _ALTERNATES.where(
    col(_OTHER.person_id) == sa.bindparam("person_id"), _BOTH_CURRENT, col(Alternate.accepted_at).is_(None)
).order_by(col(Alternate.id))


def list_unanswered_requests(session: Session, person_id: PersonId) -> list[Alternate]:
    """List the requests that a person has not answered, in all their groups."""
    return list(session.exec(_UNANSWERED, params={"person_id": person_id}))


ALTERNATE_REQUEST_INBOX_QUERY = (
    select(Membership.id)
    .join(Alternate, col(Alternate.alternate_membership_id) == Membership.id)
    .where(
        Membership.person_id == sa.bindparam("person"),
        col(Alternate.accepted_at).is_(None),
        col(Alternate.ended_at).is_(None),
    )
)
"""The inbox query for requests that the person has not answered."""


def add_request(
    session: Session,
    membership_id: MembershipId,
    alternate_id: MembershipId,
    now: datetime,
    proxy_until: datetime | None,
) -> None:
    """Add a member's request for an alternate or, with `proxy_until`, a proxy."""
    session.add(
        Alternate(
            membership_id=membership_id, alternate_membership_id=alternate_id, requested_at=now, proxy_until=proxy_until
        )
    )


_PERSON = sa.bindparam("person", type_=sa.Integer)
_LAPSED_AT = sa.func.coalesce(col(_HOLDER.ended_at), col(_OTHER.ended_at))
_LAPSED = _ALTERNATES.where(
    ~_BOTH_CURRENT,
    col(Alternate.accepted_at).is_not(None),
    col(Alternate.proxy_until).is_(None) | (col(Alternate.proxy_until) > _LAPSED_AT),
)
LAPSED_INBOX_QUERIES = tuple(
    _LAPSED.where(col(side.person_id) == _PERSON, col(side.ended_at).is_(None)) for side in (_HOLDER, _OTHER)
)
"""The inbox queries for a person whose alternate or proxy has left, and for one whose represented member has."""


def list_lapsed(session: Session, person_id: PersonId, since: datetime, *, is_stand_in: bool) -> list[Alternate]:
    """List a person's arrangements that lapsed after `since` because the other member left.

    `is_stand_in` selects those in which the person was the alternate or proxy, instead of being represented.
    """
    query = LAPSED_INBOX_QUERIES[is_stand_in].where(since < _LAPSED_AT)
    return list(session.exec(query, params={"person": person_id}))


PROXY_INBOX_QUERIES = tuple(
    _ALTERNATES.where(
        col(side.person_id) == _PERSON,
        _BOTH_CURRENT,
        col(Alternate.accepted_at).is_not(None),
        col(Alternate.proxy_until).is_not(None),
    )
    for side in (_HOLDER, _OTHER)
)
"""The inbox queries for a person who has given a proxy, and for one who has accepted one."""


def list_expired_proxies(session: Session, person_id: PersonId, since: datetime, now: datetime) -> list[Alternate]:
    """List the proxies that a person gave or held, and that have expired since a given time."""
    has_expired = col(Alternate.proxy_until).between(since, now)
    return [
        proxy
        for query in PROXY_INBOX_QUERIES
        for proxy in session.exec(query.where(has_expired), params={"person": person_id})
    ]


def list_partner_numbers(session: Session, group_id: int, number: ParticipantNumber) -> list[ParticipantNumber]:
    """List the participants whose arrangements with a participant have lapsed."""
    query = _LAPSED.where(
        col(_HOLDER.group_id) == group_id, (col(_HOLDER.number) == number) | (col(_OTHER.number) == number)
    )
    sides = (side for lapsed in session.exec(query) for side in (lapsed.member, lapsed.stand_in))
    return [side.number for side in sides if side.number != number]
