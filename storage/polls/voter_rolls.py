"""Voter rolls: who can vote in a poll, fixed when it opens.

An entry is a snapshot of a membership, so joining, leaving and changing stakeholder group do not affect an open poll.
The person is looked up through the membership, so an invited member can vote once they arrive. Anyone who stops taking
part stays on the roll, with the reason in `exclusion`.

An item uses the roll of its multipart poll. It has entries only for those who recused themselves from that item alone.
"""

from collections import Counter
from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from bot.i18n import Text
from bot.models.members import Role
from storage.db.base import Model, StoredStrings, StoredText, enum, personal_column, strings_column, table
from storage.db.session import Session
from storage.groups.tables import (
    ACCOUNT,
    BY_PERSON,
    GONE,
    IS_ACTIVE,
    IS_CURRENT,
    MEMBERSHIP,
    STAKEHOLDER,
    is_new,
)
from storage.members import role_mappings
from storage.members.memberships import ABSENCE
from storage.polls.states import OffReason


class RollRow(Model, table=True):
    """One membership on the voter roll of one poll."""

    __tablename__ = "roll_entry"
    __table_args__ = ({"sqlite_with_rowid": False},)

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    seat_id: int = personal_column(
        Text("places on rolls"), kept=True, foreign_key="membership.id", primary_key=True
    )
    number: int
    stakeholder: StoredText
    role: StoredText
    region: StoredText
    affiliation: StoredText
    available: bool
    """False if the member is away for the whole poll."""
    off: OffReason = enum(OffReason, default=OffReason.NONE, sa_column_kwargs={"server_default": ""})
    off_seq: int = Field(default=0, sa_column_kwargs={"server_default": sa.text("0")})
    """The audit entry that explains `exclusion`, or 0."""
    stands_for: int = Field(default=0, sa_column_kwargs={"server_default": sa.text("0")})
    """The participant for whom this alternate votes, or 0."""
    roles: StoredStrings = strings_column(sa_column_kwargs={"server_default": "[]"})
    """For a member by platform role, the roles that they can represent in this poll."""


ROLL = table(RollRow)
ON_ROLL = ROLL.c.off == OffReason.NONE
"""The entries that take part, including alternates."""
# `polls.py` imports this module, so its table is only named here.
_POLL = sa.table("poll", *(sa.column(name, sa.Integer) for name in ("id", "parent_id", "group_id"))).alias(
    "roll_poll"
)
_ASIDE, _NUMBERED = ROLL.alias("item_entry"), MEMBERSHIP.alias("numbered")


def roll_id(poll_id: int | sa.ColumnElement[int]) -> sa.ScalarSelect[int]:
    """Select the id of the poll whose roll applies: the multipart poll for an item, and otherwise the poll itself."""
    owner_id = func.coalesce(_POLL.c.parent_id, _POLL.c.id)
    return sa.select(owner_id).where(_POLL.c.id == poll_id).scalar_subquery()


def places_of(poll_id: int | sa.ColumnElement[int]) -> sa.ColumnElement[bool]:
    """Build the condition for a poll's roll. An item's own entries override those of its multipart poll."""
    has_own = sa.exists().where(_ASIDE.c.poll_id == poll_id, _ASIDE.c.seat_id == ROLL.c.seat_id)
    return ROLL.c.poll_id.in_([poll_id, roll_id(poll_id)]) & ((ROLL.c.poll_id == poll_id) | ~has_own)


def has_number(poll_id: int, number: int) -> sa.ColumnElement[bool]:
    """Build the condition for a participant's entries. It uses memberships, as the roll has no index on numbers."""
    group_id = sa.select(_POLL.c.group_id).where(_POLL.c.id == poll_id).scalar_subquery()
    membership_ids = sa.select(_NUMBERED.c.id).where(
        _NUMBERED.c.group_id == group_id, _NUMBERED.c.number == number
    )
    return ROLL.c.seat_id.in_(membership_ids)


def stepped_aside(part_id: sa.ColumnElement[int], seat_id: int | sa.ColumnElement[int]) -> sa.Exists:
    """Build the condition that a membership is recused from this item alone."""
    own = _ASIDE.c.poll_id == part_id, _ASIDE.c.seat_id == seat_id
    return sa.exists().where(*own).correlate_except(_ASIDE)


class Size(NamedTuple):
    """The number of voters that a stakeholder group has on a roll, and how many of them are available."""

    stakeholder: str
    seats: int
    available: int


class RollEntry(NamedTuple):
    """A snapshot of a participant's roll entry."""

    stakeholder: str
    number: int
    available: bool


class RollSection(NamedTuple):
    """The participants on a roll who have the same stakeholder group and availability."""

    stakeholder: str
    available: bool
    numbers: list[int]


_STAKEHOLDER_NAME = func.coalesce(STAKEHOLDER.c.name, "")
_SEATS = MEMBERSHIP.outerjoin(STAKEHOLDER, STAKEHOLDER.c.id == MEMBERSHIP.c.stakeholder_id)
_HAS_VOTE = MEMBERSHIP.c.votes & (MEMBERSHIP.c.role != Role.OBSERVER.value)

Moment = datetime | sa.ColumnElement[datetime]


def is_away(seat_id: sa.ColumnElement[int], opens: Moment, closes: Moment) -> sa.ColumnElement[bool]:
    """Build the condition that a membership is away for a whole period."""
    return sa.exists().where(
        ABSENCE.c.seat_id == seat_id, ABSENCE.c.since <= opens, ABSENCE.c.until >= closes
    )


def _can_vote(group_id: int) -> sa.ColumnElement[bool]:
    return (MEMBERSHIP.c.group_id == group_id) & IS_ACTIVE & _HAS_VOTE


# Eligible voters


def sizes_now(session: Session, group_id: int, opens: datetime, closes: datetime) -> list[Size]:
    """Return the sizes of the roll of a poll that opens now."""
    available = func.sum(sa.case((is_away(MEMBERSHIP.c.id, opens, closes), 0), else_=1))
    name = (
        sa.select(STAKEHOLDER.c.name).where(STAKEHOLDER.c.id == MEMBERSHIP.c.stakeholder_id).scalar_subquery()
    )
    sizes = sa.select(func.coalesce(name, ""), func.count(), available).select_from(MEMBERSHIP)
    query = sizes.where(_can_vote(group_id)).group_by(MEMBERSHIP.c.stakeholder_id)
    return [Size(*row) for row in session.exec(query).all()]


def count_eligible_voters(session: Session, group_id: int) -> Counter[str]:
    """Count by stakeholder group who could vote in a poll that opens now, including unidentified role holders."""
    sizes = sa.select(_STAKEHOLDER_NAME, func.count()).select_from(_SEATS)
    query = sizes.where(_can_vote(group_id), BY_PERSON).group_by(_STAKEHOLDER_NAME)
    members: dict[str, int] = dict(session.exec(query).all())
    return Counter(members) + role_mappings.count_unseen_voters(session, group_id)


def electorate(session: Session, group_id: int, opens: datetime, closes: datetime, new_from: datetime) -> int:
    """Count the members on whom the quorum is based.

    Members who admitted themselves since `new_since` are left out. Members who were removed or made observers since
    then still count, so that nobody can decide alone by sending the others away.
    """
    was_removed = MEMBERSHIP.c.removed & (MEMBERSHIP.c.until > new_from)
    was_demoted = (
        IS_CURRENT & (MEMBERSHIP.c.answered_at > new_from) & (MEMBERSHIP.c.since < MEMBERSHIP.c.answered_at)
    )
    lost_vote = ~MEMBERSHIP.c.pending & ~GONE & sa.case((_HAS_VOTE, was_removed), else_=was_demoted)
    query = select(func.count()).where(
        MEMBERSHIP.c.group_id == group_id,
        MEMBERSHIP.c.number
        > 0,  # Always true. It selects the index that reads memberships in their stored order.
        ~is_new(new_from),
        (_can_vote(group_id) & ~is_away(MEMBERSHIP.c.id, opens, closes)) | lost_vote,
    )
    return session.exec(query.select_from(MEMBERSHIP)).one()


# Writing a roll


def _insert_voters(
    poll_id: int, group_id: int, opens: datetime, closes: datetime, *conditions: sa.ColumnElement[bool]
) -> sa.Insert:
    """Build the statement that copies the memberships that can vote now onto a roll."""
    roles = sa.type_coerce(ACCOUNT.c.roles, sa.Text)
    of_accounts = sa.select(roles).where(ACCOUNT.c.person_id == MEMBERSHIP.c.person_id)
    most_roles = of_accounts.order_by(func.length(roles).desc()).limit(1).scalar_subquery()
    columns = {
        "poll_id": sa.literal(poll_id),
        "membership_id": MEMBERSHIP.c.id,
        "number": MEMBERSHIP.c.number,
        "stakeholder": _STAKEHOLDER_NAME,
        "role": MEMBERSHIP.c.role,
        "region": MEMBERSHIP.c.region,
        "affiliation": MEMBERSHIP.c.affiliation,
        "available": ~is_away(MEMBERSHIP.c.id, opens, closes),
        "roles": func.coalesce(sa.case((MEMBERSHIP.c.held_by != "", most_roles)), "[]"),
    }
    query = sa.select(*columns.values()).select_from(_SEATS).where(_can_vote(group_id), *conditions)
    return sa.insert(ROLL).from_select(list(columns), query, include_defaults=False)


def freeze(session: Session, poll_id: int, group_id: int, opens: datetime, closes: datetime) -> None:
    """Put everyone who can vote now on a poll's roll."""
    session.exec(_insert_voters(poll_id, group_id, opens, closes))


def admit(
    session: Session, poll_id: int, group_id: int, opens: datetime, closes: datetime, number: int
) -> RollEntry | None:
    """Add a participant to a frozen roll. Return None if they are already on it or cannot vote."""
    # Compare numbers: a member who left and rejoined has a new membership.
    is_listed = sa.exists().where(ROLL.c.poll_id == poll_id, has_number(poll_id, number))
    query = _insert_voters(poll_id, group_id, opens, closes, MEMBERSHIP.c.number == number, ~is_listed)
    return by_number(session, poll_id, number) if session.exec(query).rowcount else None


def remove(session: Session, poll_id: int, seat_id: int) -> None:
    """Delete a membership's roll entry. The caller has already deleted or moved its ballot."""
    session.exec(sa.delete(RollRow).where(col(RollRow.poll_id) == poll_id, col(RollRow.seat_id) == seat_id))


# Reading a roll

_PLACES = select(RollRow.stakeholder, RollRow.number, RollRow.available)


def by_number(session: Session, poll_id: int, number: int) -> RollEntry | None:
    """Return a participant's entry, whether or not they still take part."""
    row = session.exec(_PLACES.where(RollRow.poll_id == poll_id, has_number(poll_id, number))).first()
    return RollEntry(*row) if row else None


def of_seat(session: Session, poll_id: int, seat_id: int) -> RollEntry | None:
    """Return a membership's entry. For an item, this is its entry on the roll of the multipart poll."""
    row = session.exec(_PLACES.where(RollRow.poll_id == roll_id(poll_id), RollRow.seat_id == seat_id)).first()
    return RollEntry(*row) if row else None


def stakeholder_of(session: Session, poll_id: int, seat_id: int) -> str:
    """Return the stakeholder group that a membership represents in a poll, or "" for none."""
    entry = of_seat(session, poll_id, seat_id)
    return entry.stakeholder if entry else ""


def seat_on_roll(session: Session, poll_id: int, number: int) -> int | None:
    """Return the membership with which a participant takes part, or None if they do not."""
    query = select(RollRow.seat_id).where(RollRow.poll_id == poll_id, has_number(poll_id, number), ON_ROLL)
    return session.exec(query).first()


def participants(session: Session, poll_id: int) -> list[RollSection]:
    """List those who take part, grouped by stakeholder group and availability."""
    section = ROLL.c.stakeholder, ROLL.c.available
    # Fetching thousands of rows would take three times as long.
    joined = func.aggregate_strings(sa.cast(ROLL.c.number, sa.Text), ",")
    query = sa.select(*section, joined).where(ROLL.c.poll_id == poll_id, ON_ROLL).group_by(*section)
    return [
        RollSection(stakeholder, available, [int(number) for number in numbers.split(",")])
        for stakeholder, available, numbers in session.exec(query).all()
    ]


def shared_region(session: Session, poll_id: int, number: int, least: int) -> str | None:
    """Return a participant's region, if they take part and at least `min_voters` people from there do."""
    query = (
        sa.select(MEMBERSHIP.c.region)
        .join(ROLL, ROLL.c.seat_id == MEMBERSHIP.c.id)
        .where(ROLL.c.poll_id == roll_id(poll_id), ON_ROLL, IS_CURRENT)
        .group_by(MEMBERSHIP.c.region)
        .having(func.count() >= least, func.count(sa.case((MEMBERSHIP.c.number == number, 1))) > 0)
    )
    return session.scalars(query).first()


def established(session: Session, poll_id: int, new_from: datetime) -> list[int]:
    """List the participants who take part, except those who admitted themselves since `new_since`."""
    query = sa.select(ROLL.c.number).join(MEMBERSHIP, MEMBERSHIP.c.id == ROLL.c.seat_id)
    return list(session.scalars(query.where(ROLL.c.poll_id == poll_id, ON_ROLL, ~is_new(new_from))))


def count_removed(session: Session, poll_id: int) -> int:
    """Count the people on a roll who have since been removed from the group."""
    query = select(func.count()).select_from(ROLL.join(MEMBERSHIP, MEMBERSHIP.c.id == ROLL.c.seat_id))
    return session.exec(query.where(ROLL.c.poll_id == poll_id, MEMBERSHIP.c.removed)).one()
