"""Scheduled work for invitations, approvals and removals."""

from dataclasses import replace

from bot.domain.members import GroupProfile
from bot.framework import joining
from bot.framework.events import MemberLeft
from commands.common.context import Context
from commands.community.members.services import invitations
from storage.account import linking
from storage.groups import group_locks
from storage.members import memberships, people
from storage.members.memberships import Member


def send_invitations(ctx: Context, group: GroupProfile) -> None:
    """Send a group's next batch of invitations."""
    invitations.send_invitation_batch(ctx, group)


def hand_over_former_members_work(ctx: Context, member: Member) -> None:
    """Pass a former member's action items and turns to others, unless they have come back."""
    latest = memberships.find_latest_by_number(ctx.tx, member.group_id, member.participant_number)
    if member.ended_at is not None and latest == member:
        replace(ctx, group_or_none=people.get_group(ctx.tx, member.group_id)).emit_event(
            MemberLeft(member.participant_number)
        )


def settle_deferred_commands(ctx: Context, member: Member) -> None:
    """Run what a member attempted while awaiting a vote, or discard it if their new role has no vote either."""
    group_locks.lock_group(ctx.tx, member.group_id)
    group_ctx = replace(ctx, group_or_none=people.get_group(ctx.tx, member.group_id))
    accounts = linking.list_accounts(ctx.tx, member.person_id)
    if member.is_voter:
        joining.run_deferred_commands(group_ctx, accounts)
    else:
        joining.discard_deferred_commands(group_ctx, accounts)
