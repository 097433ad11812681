"""Deactivating members who leave a group's channels or lose their role, and reactivating them on return."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta

from bot.addresses import ChannelRef
from bot.contracts.interactions import Reply, RequestSource
from bot.contracts.member_sync import MemberStatus
from bot.domain.audit_chain import AuditKind
from bot.domain.members import GroupStatus, Role, RoleSyncMode
from bot.framework.events import MembersChanged
from bot.framework.member_events import (
    MemberDeactivated,
    MemberStatusReported,
    ProfileReported,
)
from bot.framework.router import CommandRouter
from bot.ids import PersonId
from commands.common.context import Context
from commands.common.offices import office_holders
from commands.community.member_sync.commands import (
    END_LAPSED_MEMBERSHIP_JOB,
    MarkRolesDeleted,
    ResumeChannelDelivery,
    SyncMemberStatus,
    UpdateChannelId,
)
from commands.community.member_sync.handlers import role_mappings
from commands.community.member_sync.handlers.role_mappings import AutoJoinPolicy
from storage.account import delivery_log, linking
from storage.audit import append_entry
from storage.audit_kinds import SyncAudit
from storage.groups import dead_letters
from storage.members import memberships, people, sync_requests, sync_state
from storage.members import role_mappings as mapping_storage
from storage.members.memberships import Member
from storage.members.role_mappings import RoleMapping
from storage.services import address_changes

router = CommandRouter()


MAX_DEACTIVATION_PERIOD = timedelta(days=30)
"""How long a member can be deactivated before their membership ends."""
_SYNC_DELAY = timedelta(seconds=10)


@router.command()
def sync_member_status(ctx: Context, command: SyncMemberStatus) -> Reply:
    """Apply a platform's report that a person has left or entered a channel or workspace, or has other roles."""
    status = ctx.request.platform_info.member_status
    is_relevant = ctx.group_or_none is not None or not ctx.request.channel.channel
    if status is None or not is_relevant:
        return Reply(())
    tx = ctx.tx
    channel = ctx.request.channel
    mappings = mapping_storage.list_for_all_groups_in_workspace(tx, channel.whole_workspace) if status.role_ids else []
    for group_id in sorted({mapping.group_id for mapping in mappings if mapping.platform_role_id in status.role_ids}):
        people.lock_group(tx, group_id)
        group_ctx = make_context_for_group(ctx, group_id)
        if group_ctx.group.status is not GroupStatus.CLOSED and status.is_present is not False:
            role_mappings.apply_platform_roles(
                group_ctx, status, ctx.request.platform_info.name, AutoJoinPolicy.ON_NEW_ROLE
            )
    if status.is_present is not None:
        sync_state.set_channel_presence(tx, status.account, channel.without_thread, is_present=status.is_present)
    ctx.emit_event(ProfileReported(status.account))
    _update_activation(ctx, status)
    return Reply(())


def sync_caller_membership(ctx: Context, event: MemberStatusReported) -> None:
    """Update the caller's membership from their request.

    They may be admitted by a mapped role, reactivated, or deactivated because they have lost their role.
    """
    known = ctx.request.platform_info
    status = known.member_status or MemberStatus(ctx.account)
    roles_changed = ctx.group.role_sync_mode is not RoleSyncMode.OFF and role_mappings.apply_platform_roles(
        ctx, status, known.name, AutoJoinPolicy.ALWAYS
    )
    platform_role_id = ctx.membership_or_none.platform_role_id if ctx.membership_or_none else None
    if roles_changed or ctx.person.is_deactivated or (platform_role_id and status.has_role(platform_role_id) is False):
        if status.is_present:
            sync_state.set_channel_presence(ctx.tx, status.account, ctx.request.channel.without_thread, is_present=True)
        _update_activation(ctx, status)


def _update_activation(ctx: Context, status: MemberStatus) -> None:
    """Deactivate or reactivate a person in each of their groups. No other code makes this decision."""
    tx = ctx.tx
    person_id = people.find_person_id(tx, status.account)
    if person_id is None:
        return
    for group_ctx in _iter_group_contexts(ctx, person_id):
        if group_ctx.group.role_sync_mode is not RoleSyncMode.OFF:
            role_mappings.apply_platform_roles(group_ctx, status, "", AutoJoinPolicy.NEVER)
        member = memberships.find_latest_for_person(tx, group_ctx.group.id, person_id)
        if member is None or member.ended_at is not None:
            continue
        has_left = not member.started_by_email and sync_state.has_left_group(tx, person_id, member.group_id)
        is_protected = member.role is Role.COORDINATOR or office_holders.has_electoral_mandate(member, group_ctx.now)
        # Only the members can remove a protected office holder.
        needs_role = bool(member.platform_role_id) and not is_protected
        lost_role = (
            not has_left and needs_role and member.platform_role_id not in sync_state.get_platform_roles(tx, person_id)
        )
        if lost_role is not member.has_lost_platform_role:
            memberships.get_membership_row(tx, member.id).has_lost_platform_role = lost_role
        if lost_role and member.platform_role_id and member.platform_role_id in (status.absent_role_ids or ()):
            mapping_storage.mark_role_verified(tx, member.group_id, member.platform_role_id, group_ctx.now)
        if member.deactivated_at is None and (has_left or lost_role):
            _deactivate_member(group_ctx, member)
            if lost_role:  # The role itself may have been deleted.
                sync_requests.request_group_sync(tx, member.group_id, group_ctx.now + _SYNC_DELAY)
        elif member.deactivated_at is not None and not (has_left or lost_role):
            _reactivate_member(group_ctx, member)


def _iter_group_contexts(ctx: Context, person_id: PersonId) -> Iterator[Context]:
    """Yield a context for each group that is not closed and in which a person has or had a membership.

    The groups are locked in the order of their ids.
    """
    for group_id in sync_state.list_current_and_former_group_ids(ctx.tx, person_id):
        people.lock_group(ctx.tx, group_id)
        if (group_ctx := make_context_for_group(ctx, group_id)).group.status is not GroupStatus.CLOSED:
            yield group_ctx


def make_context_for_group(ctx: Context, group_id: int) -> Context:
    """Return a copy of the context for another group, without a membership.

    Its time is never earlier than the group's last audit entry.
    """
    group = people.get_group(ctx.tx, group_id)
    now = max(ctx.now, ctx.tx.get_last_audit_entry_time(group))
    return replace(ctx, group_or_none=group, membership_or_none=None, now=now)


def _deactivate_member(ctx: Context, member: Member) -> None:
    memberships.get_membership_row(ctx.tx, member.id).deactivated_at = ctx.now
    END_LAPSED_MEMBERSHIP_JOB.schedule(ctx.tx, member, ctx.now + MAX_DEACTIVATION_PERIOD)
    ctx.emit_event(MemberDeactivated(member.participant_number))
    _publish_change(ctx, SyncAudit.MEMBER_DEACTIVATED, member)
    delivery_log.schedule_coordinator_notification_planning(ctx.tx, ctx.group.id, ctx.now)


def _reactivate_member(ctx: Context, member: Member) -> None:
    memberships.get_membership_row(ctx.tx, member.id).deactivated_at = None
    END_LAPSED_MEMBERSHIP_JOB.cancel(ctx.tx, member)
    _publish_change(ctx, SyncAudit.MEMBER_REACTIVATED, member)


def _publish_change(ctx: Context, kind: AuditKind, member: Member) -> None:
    """Log a change of activation and emit `MembersChanged`."""
    log_member_sync_audit_entry(ctx, kind, member)
    status = ctx.request.platform_info.member_status
    ctx.emit_event(
        MembersChanged(
            (member.participant_number,),
            joined_server_at=status.joined_at if status else None,
        )
    )


def log_member_sync_audit_entry(ctx: Context, kind: AuditKind, member: Member) -> int:
    """Append an audit entry about a member, with no actor, and return its number."""
    facts = {"participant": member.participant_number}
    return append_entry(
        ctx.tx, ctx.group.id, kind, ctx.now, actor=None, subject=f"#{member.participant_number}", facts=facts
    )


def update_acting_coordinators_and_request_sync(ctx: Context, event: MembersChanged) -> None:
    """Update the acting coordinators, and request a sync unless members only changed their own membership.

    The platform is asked about people whom others have added. It is also asked after each of its own
    events, because a sync that was in progress may have reported an older state.
    """
    sync_state.update_acting_coordinators(ctx.tx, ctx.group.id, ctx.now)
    caller = ctx.membership_or_none
    if ctx.request.source is RequestSource.PLATFORM_EVENT or (
        caller is not None and event.participant_numbers != (caller.participant_number,)
    ):
        sync_requests.request_group_sync(ctx.tx, ctx.group.id, ctx.now + _SYNC_DELAY)


@router.command()
def mark_roles_deleted(ctx: Context, command: MarkRolesDeleted) -> Reply:
    """Record that platform roles were deleted. Their holders stay members until a coordinator maps another role.

    Members who were deactivated only because the role disappeared are reactivated, and the coordinators are
    notified.
    """
    tx = ctx.tx
    channel = ctx.request.channel
    for mapping in mapping_storage.list_for_all_groups_in_workspace(tx, channel.whole_workspace):
        if mapping.platform_role_id not in command.roles or mapping.is_deleted:
            continue
        people.lock_group(tx, mapping.group_id)
        mapping_storage.mark_role_deleted(tx, mapping.id)
        # A click without the role looks the same whether the role was revoked or deleted.
        _restore_recent_holders(ctx, mapping, channel.platform)
        delivery_log.schedule_coordinator_notification_planning(tx, mapping.group_id, ctx.now)
    return Reply(())


def _restore_recent_holders(ctx: Context, mapping: RoleMapping, platform: str) -> None:
    """Give a role back to the members who seemed to lose it after it was last known to exist."""
    tx = ctx.tx
    for member in memberships.list_dependent_on_platform_role(tx, mapping.group_id, mapping.platform_role_id):
        is_recent = member.deactivated_at is not None and member.deactivated_at > mapping.verified_at
        if not (member.has_lost_platform_role and is_recent):
            continue
        for account in linking.list_participant_accounts(tx, mapping.group_id, member.participant_number):
            if account.platform == platform:
                sync_state.update_platform_roles(tx, member.person_id, account, {mapping.platform_role_id}, set())
                _update_activation(ctx, MemberStatus(account))


# Channels


@router.command()
def resume_channel_delivery(ctx: Context, command: ResumeChannelDelivery) -> Reply:
    """Retry the sync requests and dead letters of a channel that is accessible again."""
    sync_requests.request_channel_sync(ctx.tx, str(ctx.request.channel.without_thread), ctx.now)
    dead_letters.retry_dead_letters(ctx.tx, ctx.request.channel.without_thread, ctx.now)
    return Reply(())


@router.command()
def update_channel_id(ctx: Context, command: UpdateChannelId) -> Reply:
    """Move a channel's group, cards and queued messages to the channel's new id."""
    address_changes.move_channel(ctx.tx, ctx.request.channel.without_thread, ChannelRef.parse(command.to))
    return Reply(())
