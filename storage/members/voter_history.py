"""Earlier states of memberships, from which the voter roll of a past day is reconstructed."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col

from bot.domain.members import OFFICE_VOTE_ELIGIBILITY_LEAD_TIME, Role
from bot.i18n import Text
from bot.ids import MembershipId
from storage.db.base import Model, OnUndo, UtcDateTime, datetime_column, get_table, personal_column
from storage.db.session import Session
from storage.groups.tables import Membership


class VoterHistory(Model, table=True):
    """The state of a membership immediately before it changed at `changed_at`."""

    __tablename__ = "voter_history"
    __undo__ = OnUndo.RESTORE

    id: int = Field(default=None, primary_key=True)
    membership_id: MembershipId = personal_column(
        Text("recent changes to your membership"), foreign_key="membership.id", index=True, sa_type=sa.Integer
    )
    changed_at: datetime = datetime_column()
    had_vote: bool
    stakeholder_id: int | None = Field(default=None, foreign_key="stakeholder.id")
    affiliation: str = personal_column()


def has_vote_condition(membership: type[Membership]) -> sa.ColumnElement[bool]:
    """Return the condition that a membership carries a vote."""
    return col(membership.can_vote) & ~col(membership.is_pending_approval) & (col(membership.role) != Role.OBSERVER)


def save_voter_history_entry(session: Session, membership_id: MembershipId, now: datetime) -> None:
    """Save the voting state of a membership that is about to change, and delete its expired history."""
    is_expired = col(VoterHistory.changed_at) < now - OFFICE_VOTE_ELIGIBILITY_LEAD_TIME
    session.exec(sa.delete(VoterHistory).where(col(VoterHistory.membership_id) == membership_id, is_expired))
    state = {
        "membership_id": col(Membership.id),
        "changed_at": sa.literal(now, UtcDateTime),
        "had_vote": has_vote_condition(Membership),
        "stakeholder_id": col(Membership.stakeholder_id),
        "affiliation": col(Membership.affiliation),
    }
    query = sa.select(*state.values()).where(col(Membership.id) == membership_id)
    session.exec(sa.insert(get_table(VoterHistory)).from_select(list(state), query, include_defaults=False))
