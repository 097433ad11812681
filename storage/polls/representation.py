"""The stakeholder group of a member who has several mapped platform roles.

The first role applies. The member can choose another until their first vote has been counted.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

import sqlalchemy as sa
from sqlmodel import col, select

from storage.db.row_changes import update_rows
from storage.members import memberships, role_mappings, sync_state
from storage.members.role_mappings import RoleMapping
from storage.polls.ballots import Ballot, SecretVoter
from storage.polls.polls import PollRow
from storage.polls.states import PollStatus
from storage.polls.voter_rolls import RollEntry, participant_entry_condition

if TYPE_CHECKING:
    from storage.db.session import Session


def list_selectable_role_mappings(session: Session, group_id: int, membership_id: int) -> list[RoleMapping]:
    """List the mappings of a member's other platform roles whose stakeholder group they could represent.

    The list is empty unless their membership depends on a platform role, and once they have a vote in a
    poll that is no longer open.
    """
    member = memberships.find_member(session, membership_id)
    if member is None or not member.platform_role_id:
        return []
    others = sync_state.get_platform_roles(session, member.person_id) - {member.platform_role_id}
    if not others:
        return []
    voted = (
        sa.exists().where(col(votes.poll_id) == col(PollRow.id), col(votes.membership_id) == membership_id)
        for votes in (Ballot, SecretVoter)
    )
    counted = select(PollRow.id).where(PollRow.group_id == group_id, PollRow.state != PollStatus.OPEN, sa.or_(*voted))
    if session.scalar(counted.limit(1)) is not None:
        return []
    return [
        mapping
        for mapping in role_mappings.list_for_group(session, group_id)
        if mapping.platform_role_id in others and mapping.stakeholder
    ]


def _match_entry(poll_id: int, number: int) -> sa.ColumnElement[bool]:
    return (col(RollEntry.poll_id) == poll_id) & participant_entry_condition(poll_id, number)


def get_roll_entry_platform_roles(session: Session, poll_id: int, number: int) -> tuple[str, ...]:
    """Return the platform roles that a voter had when the poll opened."""
    return session.scalar(select(RollEntry.platform_role_ids).where(_match_entry(poll_id, number))) or ()


def set_roll_stakeholder(session: Session, poll_id: int, number: int, stakeholder: str) -> None:
    """Change a voter's stakeholder group on the roll of an open poll."""
    update_rows(session, RollEntry, _match_entry(poll_id, number), stakeholder=stakeholder)
