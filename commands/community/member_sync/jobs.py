"""Scheduled work for member sync."""

from __future__ import annotations

from bot.framework.events import MemberLeft
from commands.common.context import Context
from commands.common.offices import office_changes
from commands.community.member_sync.services import presence
from storage.audit_kinds import SyncAudit
from storage.members import people
from storage.members.memberships import Member


def end_lapsed_membership(ctx: Context, member: Member) -> None:
    """End the membership of somebody who has been deactivated for 30 days, so that others take over their work."""
    people.lock_group(ctx.tx, member.group_id)
    group_ctx = presence.make_context_for_group(ctx, member.group_id)
    office_changes.end_membership(
        group_ctx, member, presence.log_member_sync_audit_entry(group_ctx, SyncAudit.MEMBERSHIP_EXPIRED, member)
    )
    group_ctx.emit_event(MemberLeft(member.participant_number))
