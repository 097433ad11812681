"""The stakeholder group of a member who has several mapped platform roles.

The first role applies. The member can choose another until their first vote has been counted.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

import sqlalchemy as sa
from sqlmodel import col, select

from bot.ids import MembershipId
from storage.members import memberships, role_mappings, sync_state
from storage.members.role_mappings import RoleMapping
from storage.polls.ballots import Ballot, SecretVoter
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

if TYPE_CHECKING:
    from storage.db.session import Session


def list_selectable_role_mappings(session: Session, group_id: int, membership_id: MembershipId) -> list[RoleMapping]:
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
        sa.exists().where(col(votes.poll_id) == col(Poll.id), col(votes.membership_id) == membership_id)
        for votes in (Ballot, SecretVoter)
    )
    counted = select(Poll.id).where(Poll.group_id == group_id, Poll.state != PollStatus.OPEN, sa.or_(*voted))
    if session.scalar(counted.limit(1)) is not None:
        return []
    return [
        mapping
        for mapping in role_mappings.list_for_group(session, group_id)
        if mapping.platform_role_id in others and mapping.stakeholder
    ]
