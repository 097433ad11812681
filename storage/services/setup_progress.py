"""How far a new group has been set up."""

import sqlalchemy as sa
from sqlmodel import col, func, select

from bot.dates.series import Series
from bot.frozen import frozen
from storage.db.session import Session
from storage.digests.schedules import DigestSchedule, ScheduleAudience
from storage.groups.tables import Membership, StakeholderGroup
from storage.polls.polls import Poll
from storage.rotation.rotations import Rotation


@frozen
class SetupProgress:
    """What a group has done so far. Former members, closed polls and ended rotations count too."""

    has_members: bool
    """Whether anybody besides the founder has been invited or admitted."""
    has_poll: bool
    has_rotation: bool
    stakeholder_group_count: int
    digest_series: Series | None
    """When the coordinators get their digest, or None if it is turned off."""


_GROUP_ID = sa.bindparam("group_id", type_=sa.Integer)
_PROGRESS = sa.select(
    sa.exists().where(
        col(Membership.group_id) == _GROUP_ID, col(Membership.number) > 1, ~col(Membership.is_pending_approval)
    ),
    sa.exists().where(col(Poll.group_id) == _GROUP_ID),
    sa.exists().where(col(Rotation.group_id) == _GROUP_ID),
    select(func.count())
    .where(col(StakeholderGroup.group_id) == _GROUP_ID, ~col(StakeholderGroup.is_closed))
    .scalar_subquery(),
    sa.select(col(DigestSchedule.series))
    .where(col(DigestSchedule.group_id) == _GROUP_ID, col(DigestSchedule.audience) == ScheduleAudience.COORDINATORS)
    .scalar_subquery(),
)


def get_setup_progress(session: Session, group_id: int) -> SetupProgress:
    """Return a group's progress, in one statement."""
    (row,) = session.read_all(_PROGRESS, group_id=group_id)
    return SetupProgress(*row)
