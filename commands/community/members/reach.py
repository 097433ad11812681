"""Loading the states of members, as their coordinators see them."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from bot.domain.delivery_log import DeliveryReason
from bot.ports.web import WebServices
from commands.community.members.selectors import get_email_address
from commands.community.members.views.reach import ReachRow, make_row
from storage.account.reach import get_member_reach
from storage.members.memberships import Member
from storage.session import UnitOfWork


def list_reach_rows(
    tx: UnitOfWork, web: WebServices | None, group_id: int, now: datetime, members: Sequence[Member]
) -> list[ReachRow]:
    """Describe how some current members are notified. Only coordinators may see this, because it has addresses."""
    reach_by_person = get_member_reach(tx, group_id, now, [member.person_id for member in members])
    rows = []
    for member in members:
        reach = reach_by_person[member.person_id]
        address = get_email_address(tx, web, member) if reach.reason is DeliveryReason.BOUNCED else None
        rows.append(make_row(member, reach, address))
    return rows
