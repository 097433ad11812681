"""Scheduled work for member sync."""

from bot.dates.units import DAY
from bot.framework.events import MemberLeft
from commands.common.context import Context
from commands.common.offices import office_announcements, office_changes, office_holders
from commands.community.member_sync.services import presence
from storage import audit_queries
from storage.audit_kinds import SyncAudit
from storage.groups import group_locks
from storage.members import memberships, sync_state
from storage.members.memberships import Member
from storage.polls import office_votes


def end_lapsed_membership(ctx: Context, member: Member) -> None:
    """End the membership of somebody who has been deactivated for 30 days, so that others take over their work.

    Being put out of a channel looks like leaving it, so the winner of an election has 30 days from the handover,
    and a candidate stays one until the result.
    """
    group_locks.lock_group(ctx.tx, member.group_id)
    group_ctx = presence.make_context_for_group(ctx, member.group_id)
    if election := office_holders.find_awaited_seat(ctx.tx, member):
        due_at = max(ctx.now, election.starts_at or ctx.now) + presence.MAX_DEACTIVATION_PERIOD
        presence.END_LAPSED_MEMBERSHIP_JOB.schedule(ctx.tx, member, due_at)
        return
    for vote in office_votes.list_pending(ctx.tx, member.group_id):
        if member.participant_number in vote.affected_participant_numbers:
            presence.END_LAPSED_MEMBERSHIP_JOB.schedule(ctx.tx, member, max(ctx.now, vote.poll.closes_at) + DAY)
            return
    # They did not choose to leave, so they keep their vote in a poll that is still open.
    memberships.get_membership_row(ctx.tx, member.id).has_lost_channel = not member.has_lost_platform_role
    office_changes.end_membership(
        group_ctx, member, presence.log_member_sync_audit_entry(group_ctx, SyncAudit.MEMBERSHIP_EXPIRED, member)
    )
    group_ctx.emit_event(MemberLeft(member.participant_number))


def announce_shut_out_members(ctx: Context, member: Member) -> None:
    """Tell the group who was shut out in the same minute as this member, unless another's job does.

    A sync reports people one by one, and hiding a channel from hundreds must not post hundreds of messages.
    """
    assert member.deactivated_at is not None, "the job finds only deactivated members"
    tx = ctx.tx
    group_locks.lock_group(tx, member.group_id)
    period = presence.get_announcement_period(member.deactivated_at)
    if sync_state.list_shut_out(tx, member.group_id, *period, limit=1) != [member.participant_number]:
        return
    group_ctx = presence.make_context_for_group(ctx, member.group_id)
    for number in sync_state.list_shut_out(tx, member.group_id, *period):
        if entry := audit_queries.find_latest_of_kind(tx, member.group_id, f"#{number}", SyncAudit.MEMBER_SHUT_OUT):
            office_announcements.announce_change(group_ctx, entry.seq)
