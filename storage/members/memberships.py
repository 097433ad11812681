"""Memberships of groups, and members' absences.

A membership is never deleted. Leaving ends it, and rejoining adds a new one with the same participant number.
"""

import json
import re
from collections.abc import Iterable
from datetime import datetime
from typing import Any

import sqlalchemy as sa
from sqlmodel import Field, col, func, select

from bot.addresses import AccountRef
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.members import (
    NEW_MEMBER_PERIOD,
    ROLE_WORDS,
    GroupStatus,
    InvitationStatus,
    JoinMethod,
    Membership,
    Role,
    higher,
    is_active_member,
)
from storage.account import linking
from storage.db.base import Model, datetime_column, personal_column, table
from storage.db.normalize import confusable_skeleton, in_brackets, normalize_name
from storage.db.session import Session
from storage.groups.tables import (
    ACCOUNT,
    BY_PERSON,
    GROUP,
    HAS_ACCOUNT,
    HAS_COME,
    IS_ACTIVE,
    IS_COORDINATOR,
    IS_CURRENT,
    IS_FACILITATOR,
    MEMBERSHIP,
    PERSON,
    STAKEHOLDER,
    MembershipRow,
    PersonRow,
    in_own_groups,
    is_new,
    is_sitting,
)
from storage.members import people, voter_history
from storage.members.people import SEAT_COLUMNS


class AbsenceRow(Model, table=True):
    """A period for which a member has said that they are away. Those of one membership never overlap."""

    __tablename__ = "absence"
    __table_args__ = (sa.Index("ix_absence_end", "membership_id", "ends_at"),)

    id: int = Field(default=None, primary_key=True)
    seat_id: int = personal_column(Text("absences"), foreign_key="membership.id")
    since: datetime = datetime_column()
    until: datetime = datetime_column()


ABSENCE = table(AbsenceRow)


@frozen
class Member(Membership):
    """A snapshot of a membership, with the names of its stakeholder groups. `MembershipRow` describes the columns."""

    group_id: int
    person_id: int
    name: str
    stakeholder_id: int | None
    region: str
    affiliation: str
    pending: bool
    moved_at: datetime | None
    since: datetime
    until: datetime | None
    removed: bool
    asked_role: str
    asked_id: int | None
    asked_stakeholder: str
    answered_at: datetime | None
    arrival: JoinMethod
    namesake: int
    expected: bool
    """Whether they are listed or invited, and have not taken up the membership yet."""
    invitation: InvitationStatus
    gone_at: datetime | None
    lost_role: bool
    by_mail: bool
    term_until: datetime | None
    terms: int
    mandate_poll_id: int | None
    mapped_role: str

    @property
    def is_present(self) -> bool:
        """Whether the membership is current and approved, and they have not left the group's channels."""
        return self.until is None and is_active_member(self.pending, self.gone_at is not None)

    @property
    def acts_as(self) -> Role:
        """The higher of their own and their temporary role, or observer while they are pending or deactivated."""
        is_active = is_active_member(self.pending, self.gone_at is not None)
        return higher(self.role, self.lent) if is_active else Role.OBSERVER

    def is_new(self, at: datetime) -> bool:
        """Return whether they joined without approval shortly before a given time."""
        return self.arrival is JoinMethod.JOINED and at - self.since < NEW_MEMBER_PERIOD

    @property
    def mark(self) -> tuple[tuple[str, str], ...]:
        """The button payload that identifies this membership."""
        return (("group", str(self.group_id)), ("who", f"#{self.number}"))


_ASKED = STAKEHOLDER.alias("requested")
_MEMBERS = (
    sa.select(
        *SEAT_COLUMNS,
        *MEMBERSHIP.c["group_id", "person_id", "name", "stakeholder_id", "region", "affiliation", "pending"],
        *MEMBERSHIP.c[
            "stakeholder_changed_at",
            "joined_at",
            "ended_at",
            "removed",
            "requested_role",
            "requested_stakeholder_id",
        ],
        sa.func.coalesce(_ASKED.c.name, ""),
        *MEMBERSHIP.c["reviewed_at", "join_method", "namesake_number"],
        ~HAS_COME,
        *MEMBERSHIP.c["invitation", "deactivated_at", "lost_role", "started_by_email"],
        *MEMBERSHIP.c["term_ends_at", "term_count", "mandate_poll_id", "mapped_role"],
    )
    .outerjoin(STAKEHOLDER, STAKEHOLDER.c.id == MEMBERSHIP.c.stakeholder_id)
    .outerjoin(_ASKED, _ASKED.c.id == MEMBERSHIP.c.asked_id)
)
"""Selects the fields of `Member`, in order."""
_LIST_ORDER = sa.func.coalesce(STAKEHOLDER.c.place, -1), MEMBERSHIP.c.folded, MEMBERSHIP.c.id


def _list_members(session: Session, query: sa.Select[*tuple[Any, ...]], **params: object) -> list[Member]:
    return [Member(*row) for row in session.exec(query, params=params).all()]


def _needs_decision(seat: sa.FromClause) -> sa.ColumnElement[bool]:
    return seat.c.pending | (seat.c.requested_role != "") | (seat.c.namesake_number != 0)


# Expressions for other queries

_NEWEST = MEMBERSHIP.alias()


def seat_of(group: sa.ColumnElement[Any], participant: sa.ColumnElement[Any]) -> sa.ScalarSelect[int]:
    """Return a subquery for the id of a participant's newest membership, to join with `MEMBERSHIP.c.id`.

    It uses the index on numbers. With a join on group and number, SQLite reads the whole group for each row.
    """
    return (
        sa.select(sa.func.max(_NEWEST.c.id))
        .where(_NEWEST.c.group_id == group, _NEWEST.c.number == participant)
        .correlate(*(column.table for column in (group, participant) if isinstance(column, sa.Column)))
        .scalar_subquery()
    )


def name_column(group: sa.ColumnElement[Any], participant: sa.ColumnElement[Any]) -> sa.ColumnElement[str]:
    """Return an expression for a participant's name, which is empty if there is none."""
    name = (
        sa.select(MEMBERSHIP.c.name)
        .where(MEMBERSHIP.c.id == seat_of(group, participant))
        .correlate(group.table)
    )
    return sa.func.coalesce(name.scalar_subquery(), "")


# Single memberships. Many commands look one up, so these statements are built once.

_IN_GROUP = _MEMBERS.where(MEMBERSHIP.c.group_id == sa.bindparam("group_id"))
_BY_ID = _MEMBERS.where(MEMBERSHIP.c.id == sa.bindparam("membership_id"))
_CURRENT_BY_NUMBER = _IN_GROUP.where(MEMBERSHIP.c.number == sa.bindparam("number"), IS_CURRENT)
_NEWEST_BY_NUMBER = (
    _IN_GROUP.where(MEMBERSHIP.c.number == sa.bindparam("number")).order_by(MEMBERSHIP.c.id.desc()).limit(1)
)
_IS_SUPERSEDED = sa.exists().where(
    _NEWEST.c.group_id == MEMBERSHIP.c.group_id,
    _NEWEST.c.number == MEMBERSHIP.c.number,
    _NEWEST.c.id > MEMBERSHIP.c.id,
)
_LATEST_BY_PERSON = (
    _IN_GROUP.where(MEMBERSHIP.c.person_id == sa.bindparam("person_id"), ~_IS_SUPERSEDED)
    .order_by(
        IS_CURRENT.desc(), MEMBERSHIP.c.removed.desc(), MEMBERSHIP.c.until.desc(), MEMBERSHIP.c.id.desc()
    )
    .limit(1)
)


def _find_member(session: Session, query: sa.Executable, params: dict[str, int]) -> Member | None:
    row = session.exec(query, params=params).first()
    return Member(*row) if row else None


def find_member(session: Session, seat_id: int) -> Member | None:
    """Return the membership with this id, even if it has ended."""
    return _find_member(session, _BY_ID, {"membership_id": seat_id})


def find_by_number(session: Session, group_id: int, number: int) -> Member | None:
    """Return a participant's current membership."""
    return _find_member(session, _CURRENT_BY_NUMBER, {"group_id": group_id, "number": number})


def find_latest_by_number(session: Session, group_id: int, number: int) -> Member | None:
    """Return a participant's newest membership, even if it has ended."""
    return _find_member(session, _NEWEST_BY_NUMBER, {"group_id": group_id, "number": number})


def find_latest(session: Session, group_id: int, person_id: int) -> Member | None:
    """Return a person's current membership, or else their last one.

    A person who joined with two accounts before linking them is two participants. Of their newest memberships, the
    current one is preferred, then one that a coordinator ended, then the one that ended last.
    """
    return _find_member(session, _LATEST_BY_PERSON, {"group_id": group_id, "person_id": person_id})


# The members of a group


_CURRENT = _IN_GROUP.where(IS_CURRENT).order_by(*_LIST_ORDER)


def list_current(session: Session, group_id: int) -> list[Member]:
    """List a group's current members, by stakeholder group and name."""
    return _list_members(session, _CURRENT, group_id=group_id)


def with_role(session: Session, group_id: int, role: str) -> list[Member]:
    """List the current members who have a role in their own right."""
    query = _MEMBERS.where(
        MEMBERSHIP.c.group_id == group_id, is_sitting(MEMBERSHIP), MEMBERSHIP.c.role == role
    )
    return _list_members(session, query.order_by(*_LIST_ORDER))


def with_mark(session: Session, group_id: int, mark: str) -> list[Member]:
    """List the current members who have a platform role or user group on any account."""
    # The column holds a JSON list. LIKE would ignore case on SQLite.
    roles = sa.type_coerce(ACCOUNT.c.roles, sa.Text)
    has_role = HAS_ACCOUNT.where(sa.func.replace(roles, json.dumps(mark, ensure_ascii=False), "") != roles)
    query = _MEMBERS.where(MEMBERSHIP.c.group_id == group_id, is_sitting(MEMBERSHIP), has_role)
    return _list_members(session, query.order_by(*_LIST_ORDER))


def speaking_for(session: Session, group_id: int, stakeholder_id: int) -> list[Member]:
    """List the active members of a stakeholder group."""
    query = _MEMBERS.where(MEMBERSHIP.c.group_id == group_id, MEMBERSHIP.c.stakeholder_id == stakeholder_id)
    return _list_members(session, query.where(BY_PERSON, IS_ACTIVE).order_by(*_LIST_ORDER))


def names(session: Session, group_id: int) -> list[tuple[int, str]]:
    """List the person id and normalised name of each current member. This is much faster than `list_current`."""
    query = select(MembershipRow.person_id, MembershipRow.folded).where(
        MembershipRow.group_id == group_id, is_sitting(MEMBERSHIP)
    )
    return [(person_id, name) for person_id, name in session.exec(query).all()]


_FACILITATORS = _IN_GROUP.where(BY_PERSON, IS_FACILITATOR, HAS_COME).order_by(*_LIST_ORDER)


def list_facilitators(session: Session, group_id: int) -> list[Member]:
    """List the members who can facilitate now: facilitators, coordinators, and those who have the current turn."""
    return _list_members(session, _FACILITATORS, group_id=group_id)


# Ordered by the bare id, SQLite would choose an index that includes former members.
_COORDINATORS = _IN_GROUP.where(BY_PERSON, IS_COORDINATOR, HAS_COME).order_by(MEMBERSHIP.c.id + 0)


def list_coordinators(session: Session, group_id: int) -> list[Member]:
    """List the members who can act as coordinator now, the oldest membership first."""
    return _list_members(session, _COORDINATORS, group_id=group_id)


def is_last_coordinator(session: Session, seat: Member) -> bool:
    """Return whether a member is the only coordinator of their group."""
    return [coordinator.id for coordinator in list_coordinators(session, seat.group_id)] == [seat.id]


def in_role(session: Session, group_id: int, least: Role) -> list[str]:
    """List the names of the facilitators and coordinators whose role is `min_role` or higher."""
    return [
        member.name for member in list_facilitators(session, group_id) if member.acts_as.rank >= least.rank
    ]


_WITH_TERM = _IN_GROUP.where(is_sitting(MEMBERSHIP), MEMBERSHIP.c.term_until.is_not(None)).order_by(
    MEMBERSHIP.c.term_until, MEMBERSHIP.c.folded
)


def with_term(session: Session, group_id: int) -> list[Member]:
    """List the current members whose term has an end, the earliest first."""
    return _list_members(session, _WITH_TERM, group_id=group_id)


def count_members(session: Session, group_id: int) -> int:
    """Count a group's active members, including observers and expected ones."""
    return session.exec(select(func.count()).where(MembershipRow.group_id == group_id, IS_ACTIVE)).one()


def invited(session: Session, group_id: int) -> list[Member]:
    """List the people who have not accepted their email invitation, including those who declined."""
    query = _MEMBERS.where(
        MEMBERSHIP.c.group_id == group_id,
        MEMBERSHIP.c.invitation != InvitationStatus.NONE,
        ~MEMBERSHIP.c.removed,
    )
    return _list_members(session, query.order_by(MEMBERSHIP.c.id))


def has_accepted(session: Session, group_id: int) -> bool:
    """Return whether any current member joined by accepting an invitation."""
    query = select(MembershipRow.id).where(
        MembershipRow.group_id == group_id, MembershipRow.arrival == JoinMethod.INVITED
    )
    return session.exec(query.where(IS_CURRENT, HAS_COME).limit(1)).first() is not None


_IS_CONFUSABLE = (
    MEMBERSHIP.c.group_id == sa.bindparam("group_id"),
    MEMBERSHIP.c.likeness == sa.bindparam("name_skeleton"),
)
_EXPECTED_NAMESAKES = select(MembershipRow.number).where(*_IS_CONFUSABLE, IS_CURRENT, ~HAS_COME)


def namesake(session: Session, group_id: int, name: str) -> int:
    """Return the number of the expected participant with a confusable name, or 0 unless there is exactly one."""
    numbers = session.exec(
        _EXPECTED_NAMESAKES, params={"group_id": group_id, "name_skeleton": confusable_skeleton(name)}
    ).all()
    return numbers[0] if len(numbers) == 1 else 0


def list_by_name(session: Session, group_id: int, folded_name: str) -> list[Member]:
    """List the current and former memberships under a name, the latest first."""
    query = _MEMBERS.where(MEMBERSHIP.c.group_id == group_id, MEMBERSHIP.c.folded == folded_name)
    return _list_members(session, query.order_by(MEMBERSHIP.c.id.desc()))


def waiting(session: Session, group_id: int) -> list[Member]:
    """List the members who need approval, have a namesake, or have requested another role or stakeholder group."""
    query = _MEMBERS.where(
        MEMBERSHIP.c.group_id == group_id, _needs_decision(MEMBERSHIP), IS_CURRENT, HAS_COME
    )
    return _list_members(session, query.order_by(MEMBERSHIP.c.id))


def was_removed(session: Session, group_id: int, number: int) -> bool:
    """Return whether a coordinator removed a participant, and none has readmitted them since."""
    query = select(MembershipRow.id).where(
        MembershipRow.group_id == group_id, MembershipRow.number == number, MembershipRow.removed
    )
    return session.exec(query.limit(1)).first() is not None


def by_role(session: Session, group_id: int, mark: str) -> list[Member]:
    """List the current memberships that depend on a platform role or user group."""
    query = _MEMBERS.where(MEMBERSHIP.c.group_id == group_id, IS_CURRENT, MEMBERSHIP.c.held_by == mark)
    return _list_members(session, query.order_by(MEMBERSHIP.c.id))


def removed_since(session: Session, group_id: int, since: datetime) -> list[Member]:
    """List the memberships that coordinators ended after a given time."""
    query = _MEMBERS.where(
        MEMBERSHIP.c.group_id == group_id, MEMBERSHIP.c.removed, MEMBERSHIP.c.until > since
    )
    return _list_members(session, query.order_by(MEMBERSHIP.c.id))


def joined_since(session: Session, group_id: int, since: datetime) -> int:
    """Count the participants who joined without approval after a given time, even if they have left."""
    query = select(func.count(sa.distinct(MEMBERSHIP.c.number))).where(MEMBERSHIP.c.group_id == group_id)
    return session.exec(query.where(is_new(since), ~MEMBERSHIP.c.pending)).one()


_HAS_NEWS = (
    IS_CURRENT & ((MEMBERSHIP.c.added_by != 0) | MEMBERSHIP.c.answered_at.is_not(None))
) | MEMBERSHIP.c.removed
TOLD = sa.select(MEMBERSHIP.c.id).where(MEMBERSHIP.c.person_id == sa.bindparam("person"), _HAS_NEWS)
"""The inbox query for the person's memberships that others have changed."""
_OTHER = MEMBERSHIP.alias("other")
PENDING = in_own_groups(_OTHER, IS_COORDINATOR, _needs_decision(_OTHER), is_sitting(_OTHER))
"""The inbox query for memberships that need a decision from the person as a coordinator."""


_IS_RECENT = (
    (MEMBERSHIP.c.until > sa.bindparam("since"))
    | (MEMBERSHIP.c.answered_at > sa.bindparam("since"))
    | (IS_CURRENT & (MEMBERSHIP.c.added_by != 0))
)
_CHANGED_BY_OTHERS = _MEMBERS.where(
    MEMBERSHIP.c.person_id == sa.bindparam("person_id"), _HAS_NEWS, _IS_RECENT
).order_by(MEMBERSHIP.c.id)


def changed_by_others(session: Session, person_id: int, since: datetime) -> list[Member]:
    """List a person's memberships that others added and are still unused, or ended or changed after a given time."""
    return _list_members(session, _CHANGED_BY_OTHERS, person_id=person_id, since=since)


# New memberships

_ROLE_NAMES = frozenset((*ROLE_WORDS, *(role.value for role in Role)))


def next_number(session: Session, group_id: int) -> int:
    """Return the number for a group's next new participant."""
    highest = session.exec(
        select(func.max(MembershipRow.number)).where(MembershipRow.group_id == group_id)
    ).one()
    return (highest or 0) + 1


_OTHER_NAMESAKE = (
    select(MembershipRow.id)
    .where(*_IS_CONFUSABLE, MEMBERSHIP.c.person_id != sa.bindparam("person_id"), ~MEMBERSHIP.c.pending)
    .limit(1)
)


def own_name(session: Session, group_id: int, person_id: int, number: int, name: str) -> str:
    """Return the name to show for a member.

    Their number is appended if the name is confusable with another member's, or claims a role: "Ana (coordinator)".
    """
    has_role = not _ROLE_NAMES.isdisjoint(
        normalize_name(re.sub(r"\W", " ", " ".join(in_brackets(name)))).split()
    )
    params = {"group_id": group_id, "name_skeleton": confusable_skeleton(name), "person_id": person_id}
    other = session.exec(_OTHER_NAMESAKE, params=params).first()
    return f"{name} {number}" if other is not None or (has_role and number != 1) else name


def _make_row(
    session: Session, group_id: int, person_id: int, number: int, name: str, now: datetime
) -> MembershipRow:
    display_name = own_name(session, group_id, person_id, number, name)
    return MembershipRow(
        group_id=group_id,
        person_id=person_id,
        number=number,
        name=display_name,
        folded=normalize_name(display_name),
        likeness=confusable_skeleton(name),
        since=now,
        held_since=now,
    )


def add_membership(
    session: Session,
    group_id: int,
    person_id: int,
    number: int,
    name: str,
    role: Role,
    at: datetime,
    *,
    arrival: JoinMethod = JoinMethod.ADDED,
    invitation: InvitationStatus = InvitationStatus.NONE,
    pending: bool = False,
    added_by: int = 0,
    held_by: str = "",
    namesake: int = 0,
    stakeholder_id: int | None = None,
    moved_at: datetime | None = None,
    region: str = "",
    affiliation: str = "",
) -> int:
    """Add a membership that begins now, and return its id. Only `storage.members.offices` gives an office."""
    row = _make_row(session, group_id, person_id, number, name, at)
    row.role, row.arrival, row.invitation, row.pending = role, arrival, invitation, pending
    row.added_by, row.held_by, row.namesake = added_by, held_by, namesake
    row.stakeholder_id, row.moved_at = stakeholder_id, moved_at
    row.region, row.affiliation = region, affiliation
    return session.save(row).id


def add_guest(session: Session, group_id: int, person_id: int, name: str, at: datetime) -> int:
    """Give an outside commenter a name and a participant number, but no permissions, and return the number."""
    row = _make_row(session, group_id, person_id, next_number(session, group_id), name, at)
    row.role, row.arrival, row.votes, row.until = Role.OBSERVER, JoinMethod.GUEST, False, at
    session.add(row)
    return row.number


# Changes


def get_row(session: Session, seat_id: int) -> MembershipRow:
    """Return a membership's row, freshly read, to assign its attributes. A `Member` keeps the old values.

    Use `edit_voter` to change the stakeholder group, affiliation or approval, and `storage.members.offices` for
    an office.
    """
    return session.get_one(MembershipRow, seat_id, populate_existing=True)


def edit_voter(session: Session, seat_id: int, now: datetime) -> MembershipRow:
    """Save whether and for whom a member votes in the voter history, and return the row to change that."""
    voter_history.save_state(session, seat_id, now)
    return get_row(session, seat_id)


def _update_group(group_id: int) -> sa.Update:
    return sa.update(MembershipRow).where(col(MembershipRow.group_id) == group_id)


def note_namesakes(session: Session, group_id: int, name: str, number: int, at: datetime) -> None:
    """Flag the pending and new members whose name is confusable with that of a newly listed participant."""
    is_alike = MEMBERSHIP.c.likeness == confusable_skeleton(name), MEMBERSHIP.c.number != number, IS_CURRENT
    is_unverified = MEMBERSHIP.c.pending | is_new(at - NEW_MEMBER_PERIOD)
    session.exec(_update_group(group_id).where(*is_alike, is_unverified).values(namesake_number=number))


def give_other_role(session: Session, group_id: int, old: str, new: str) -> None:
    """Make the memberships that depend on one platform role depend on another."""
    session.exec(
        _update_group(group_id).where(col(MembershipRow.held_by) == old).values(platform_role_id=new)
    )


def rename(session: Session, account: AccountRef, person_id: int, was: str, name: str) -> None:
    """Rename a person, and their memberships that use the old name `old_name`. A linked account renames nothing."""
    if linking.link_of(session, account) is not None:
        return
    people.rename(session, person_id, was, name)
    for row in session.exec(select(MembershipRow).where(MembershipRow.person_id == person_id)).all():
        if row.name in (was, f"{was} {row.number}"):
            set_name(session, row.id, row.group_id, person_id, row.number, name)


def set_name(session: Session, seat_id: int, group_id: int, person_id: int, number: int, name: str) -> None:
    """Change the name of one membership."""
    display_name = own_name(session, group_id, person_id, number, name)
    row = get_row(session, seat_id)
    row.name, row.folded, row.likeness = display_name, normalize_name(display_name), confusable_skeleton(name)


def let_in(session: Session, seat: Member, arrival: JoinMethod, at: datetime) -> None:
    """Approve a pending member. Their name is checked again, because others may have joined meanwhile."""
    name = seat.name.removesuffix(f" {seat.number}")
    display_name = own_name(session, seat.group_id, seat.person_id, seat.number, name)
    row = edit_voter(session, seat.id, at)
    row.pending, row.namesake = False, 0
    row.arrival, row.since, row.answered_at = arrival, at, at
    row.name, row.folded = display_name, normalize_name(display_name)
    take_back(session, seat.group_id, seat.number)


def end_membership(session: Session, seat_id: int, at: datetime, *, removed: bool = False) -> None:
    """End a membership. `removed` means that the member did not choose to leave."""
    row = get_row(session, seat_id)
    row.until, row.removed = at, removed


def give_back(session: Session, seat_id: int) -> None:
    """Undo the end of a membership."""
    row = get_row(session, seat_id)
    row.until, row.removed = None, False


def take_back(session: Session, group_id: int, number: int) -> None:
    """Clear a readmitted participant's removals, which also restores their vote in open polls."""
    removals = _update_group(group_id).where(col(MembershipRow.number) == number, col(MembershipRow.removed))
    session.exec(removals.values(removed=False))


def reassign(session: Session, seat: Member, person_id: int, now: datetime) -> None:
    """Give a participant to another person, with earlier memberships: these would let the previous person return."""
    memberships = _update_group(seat.group_id).where(col(MembershipRow.number) == seat.number)
    session.exec(memberships.values(person_id=person_id, held_since=now))
    _delete_placeholder(session, seat.person_id)


def _delete_placeholder(session: Session, person_id: int) -> None:
    """Delete a person if they have neither a membership nor an account."""
    has_membership = sa.exists().where(MEMBERSHIP.c.person_id == PERSON.c.id)
    has_account = sa.exists().where(ACCOUNT.c.person_id == PERSON.c.id)
    session.exec(sa.delete(PersonRow).where(col(PersonRow.id) == person_id, ~has_membership, ~has_account))


def come(session: Session, seat: Member, at: datetime) -> None:
    """Record that an expected member has taken up their membership, and clear the flags of their namesakes."""
    row = get_row(session, seat.id)
    row.answered_at, row.invitation = at, InvitationStatus.NONE
    session.exec(
        _update_group(seat.group_id)
        .where(col(MembershipRow.namesake) == seat.number)
        .values(namesake_number=0)
    )


# Absences


def away(session: Session, seat_id: int, at: datetime) -> list[tuple[datetime, datetime]]:
    """List the start and end of a member's absences that are not over at a given time, in order."""
    query = select(AbsenceRow).where(AbsenceRow.seat_id == seat_id, AbsenceRow.until > at)
    return [(row.since, row.until) for row in session.exec(query.order_by(col(AbsenceRow.since))).all()]


def _is_away(now: datetime | sa.BindParameter[datetime]) -> sa.ColumnElement[bool]:
    return (ABSENCE.c.seat_id == MEMBERSHIP.c.id) & (ABSENCE.c.since <= now) & (ABSENCE.c.until > now)


def away_now(session: Session, group_id: int, at: datetime) -> dict[int, datetime]:
    """Return the end of each absence in a group that is in progress at a given time, by membership id."""
    query = sa.select(ABSENCE.c.seat_id, ABSENCE.c.until).join(MEMBERSHIP, _is_away(at))
    rows = session.exec(query.where(MEMBERSHIP.c.group_id == group_id, BY_PERSON, IS_CURRENT)).all()
    return dict(rows)


_ABSENCES = (
    sa.select(MEMBERSHIP.c.group_id, ABSENCE.c.until)
    .outerjoin_from(MEMBERSHIP, ABSENCE, _is_away(sa.bindparam("now")))
    .join(GROUP, GROUP.c.id == MEMBERSHIP.c.group_id)
    .where(
        MEMBERSHIP.c.person_id == sa.bindparam("person_id"), IS_CURRENT, GROUP.c.stage != GroupStatus.CLOSED
    )
)


def absences(session: Session, person_id: int, at: datetime) -> list[tuple[int, datetime | None]]:
    """List the id of each of a person's open groups, with the end of their absence from it or None."""
    rows = session.exec(_ABSENCES, params={"person_id": person_id, "now": at}).all()
    return [(group_id, until) for group_id, until in rows]


def set_away(
    session: Session, seat_id: int, at: datetime, spans: Iterable[tuple[datetime, datetime]]
) -> None:
    """Replace a member's absences that are not over at a given time."""
    session.exec(sa.delete(AbsenceRow).where(col(AbsenceRow.seat_id) == seat_id, col(AbsenceRow.until) > at))
    session.add_all(AbsenceRow(seat_id=seat_id, since=since, until=until) for since, until in spans)
