"""Who is eligible for a rotation, who has opted out, and the temporary roles that come with a turn."""

from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col

from bot.i18n import Text
from bot.models.members import NEW_MEMBER_PERIOD, Role
from storage.account.notifications import IS_UNREACHABLE
from storage.db.base import Model, datetime_column, personal_column, table
from storage.db.session import Session
from storage.db.upsert import upsert
from storage.groups.tables import (
    ACCOUNT,
    IS_ACTIVE,
    IS_CURRENT,
    MEMBERSHIP,
    STAKEHOLDER,
    MembershipRow,
    is_new,
)
from storage.members.memberships import ABSENCE
from storage.rotation.rotations import Rotation, numbers


class StandingRow(Model, table=True):
    """Whether a participant has opted out of a rotation, and since when. Anyone without a row takes part."""

    __tablename__ = "rotation_opt_out"

    rota_id: int = Field(foreign_key="rotation.id", primary_key=True)
    participant: int = personal_column(Text("rotations that you stayed out of"), kept=True, primary_key=True)
    out: bool
    since: datetime = datetime_column()


class Participant(NamedTuple):
    """The holder of a turn, with the id of their stakeholder group (0 for none) and their region."""

    number: int
    stakeholder: int
    region: str = ""


class PoolMember(NamedTuple):
    """A member who is eligible for a rotation, `since` they joined the group or opted back in."""

    number: int
    name: str
    stakeholder: int
    region: str
    since: datetime
    out: bool = False
    is_reachable: bool = True
    """False if they have neither a chat account nor email notifications, and would not learn of a turn."""
    away: tuple[tuple[datetime, datetime], ...] = ()
    """The start and end of each absence."""

    @property
    def held(self) -> Participant:
        """The member as the holder of a turn."""
        return Participant(self.number, self.stakeholder, self.region)

    def away_until(self, at: datetime) -> datetime | None:
        """Return the end of the absence that covers a given time, or None."""
        return next((until for since, until in self.away if since <= at < until), None)


STANDING = table(StandingRow)


def members(session: Session, rota: Rotation, at: datetime, only: int | None = None) -> dict[int, PoolMember]:
    """Return everyone who is eligible for a rotation, including those who opted out, by participant number.

    Voting members with an account are eligible once they are no longer new. If the group has stakeholder groups,
    they must belong to one. In a rotation among named people, stakeholder groups and regions are ignored, and the
    named people may be new.

    Args:
        session: The session.
        rotation: The rotation, which need not be stored yet.
        now: The current time. Absences that have ended by then are left out.
        only_number: A participant number. If it is given, nobody else is read.
    """
    named = numbers(rota.people)
    conditions = [MEMBERSHIP.c.group_id == rota.group_id]
    if only is not None:
        conditions.append(MEMBERSHIP.c.number == only)
    has_opt_out = (STANDING.c.rota_id == rota.id) & (STANDING.c.participant == MEMBERSHIP.c.number)
    query = (
        sa.select(
            MEMBERSHIP.c.number,
            MEMBERSHIP.c.name,
            sa.func.coalesce(MEMBERSHIP.c.stakeholder_id, 0),
            MEMBERSHIP.c.region,
            sa.case((STANDING.c.since > MEMBERSHIP.c.since, STANDING.c.since), else_=MEMBERSHIP.c.since),
            sa.func.coalesce(STANDING.c.out, sa.false()),
            sa.case((IS_UNREACHABLE, sa.false()), else_=sa.true()),  # Only CASE skips needless subqueries.
        )
        .outerjoin_from(MEMBERSHIP, STANDING, has_opt_out)
        .where(*conditions, IS_ACTIVE, MEMBERSHIP.c.votes, MEMBERSHIP.c.role != Role.OBSERVER.value)
        .where(sa.exists().where(ACCOUNT.c.person_id == MEMBERSHIP.c.person_id))
        .order_by(MEMBERSHIP.c.number)
    )
    is_established = ~is_new(at - NEW_MEMBER_PERIOD)  # A turn can come with the permissions of a facilitator.
    if named:
        query = query.where(is_established | (MEMBERSHIP.c.number.in_(named) & ~is_new(at)))
    else:
        stakeholder = STAKEHOLDER.alias()
        has_stakeholders = sa.exists().where(stakeholder.c.group_id == rota.group_id, ~stakeholder.c.closed)
        query = query.where(is_established, MEMBERSHIP.c.stakeholder_id.is_not(None) | ~has_stakeholders)
    members = {row.number: PoolMember(*row) for row in session.exec(query).all()}
    if named:
        members = {number: member._replace(stakeholder=0, region="") for number, member in members.items()}

    absences = (
        sa.select(MEMBERSHIP.c.number, ABSENCE.c.since, ABSENCE.c.until)
        .join_from(ABSENCE, MEMBERSHIP, MEMBERSHIP.c.id == ABSENCE.c.seat_id)
        .where(*conditions, IS_CURRENT, ABSENCE.c.until > at)
        .order_by(ABSENCE.c.since)
    )
    for number, since, until in session.exec(absences).all():
        if number in members:
            members[number] = members[number]._replace(away=(*members[number].away, (since, until)))
    return members


def member(session: Session, rota: Rotation, at: datetime, number: int) -> PoolMember | None:
    """Return one participant as `get_pool_members` would, or None if they are not eligible."""
    return members(session, rota, at, number).get(number)


def set_opt_out(session: Session, rota_id: int, participant: int, at: datetime, *, out: bool) -> None:
    """Opt a participant out of a rotation, or back in, starting at `now`."""
    session.exec(
        upsert(session, StandingRow),
        params={"rotation_id": rota_id, "participant": participant, "is_opted_out": out, "since": at},
    )


def give_back(session: Session, group_id: int) -> None:
    """Remove all temporary roles in a group."""
    has_role = col(MembershipRow.group_id) == group_id, col(MembershipRow.lent_role).is_not(None)
    session.exec(
        sa.update(MembershipRow).where(*has_role).values(temporary_role=None, temporary_role_until=None)
    )


def lend(session: Session, group_id: int, participant: int, lent_role: Role, lent_until: datetime) -> None:
    """Give a current member a temporary role until a given time."""
    is_member = col(MembershipRow.group_id) == group_id, col(MembershipRow.number) == participant, IS_CURRENT
    session.exec(
        sa.update(MembershipRow)
        .where(*is_member)
        .values(temporary_role=lent_role, temporary_role_until=lent_until)
    )
