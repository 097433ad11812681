"""Reactions to changes of members and of role mappings."""

from bot.contracts.interactions import RequestSource
from bot.contracts.member_sync import MemberStatus
from bot.domain.members import Role, RoleSyncMode
from bot.framework.events import MembersChanged
from bot.framework.member_events import (
    MemberStatusReported,
    RoleHoldersDismissed,
    RoleHoldersListed,
    RoleMappingAdded,
    RoleMappingRemoved,
)
from bot.i18n import Code, LazyText, Plural, Text
from bot.rendering.phrases import join_sentences
from bot.rendering.role_labels import format_role
from commands.common.context import Context
from commands.community.member_sync.services import joining_by_role, mappings, presence
from commands.community.member_sync.services.joining_by_role import AutoJoinPolicy
from storage.members import memberships, role_mappings, sync_requests, sync_state


def sync_caller_membership(ctx: Context, event: MemberStatusReported) -> None:
    """Update the caller's membership from their request.

    They may be admitted by a mapped role, reactivated, or deactivated because they have lost their role.
    """
    known = ctx.request.platform_info
    status = known.member_status or MemberStatus(ctx.account)
    roles_changed = ctx.group.role_sync_mode is not RoleSyncMode.OFF and joining_by_role.apply_platform_roles(
        ctx, status, known.name, AutoJoinPolicy.ALWAYS
    )
    platform_role_id = ctx.membership_or_none.platform_role_id if ctx.membership_or_none else None
    if roles_changed or ctx.person.is_deactivated or (platform_role_id and status.has_role(platform_role_id) is False):
        if status.is_present:
            sync_state.set_channel_presence(ctx.tx, status.account, ctx.request.channel.without_thread, is_present=True)
        presence.update_activation(ctx, status)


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
        sync_requests.request_group_sync(ctx.tx, ctx.group.id, ctx.now + presence.SYNC_DELAY)


def add_role_mapping(ctx: Context, event: RoleMappingAdded) -> LazyText:
    """Map a platform role, make its holders members, and return a sentence that describes the effect."""
    mappings.add_mapping(ctx, event)
    role = event.platform_role
    approval = None
    if joining_by_role.needs_approval(ctx):
        approval = Text(
            "Whoever has the {role} role and no vote yet needs approval. Set their organisation with {add}, and then"
            " use {approve}",
            role=role.name,
            add=Code("/member add"),
            approve=Code("/member approve"),
        )
    if event.group_role is not Role.MEMBER:
        office = Text(
            "Anyone with the Slack or Discord role {role} now has the role of {group_role} in this group.",
            role=role.name,
            group_role=format_role(event.group_role),
        )
        return join_sentences(office, approval)
    return approval or Plural(
        "{n} person with the {role} role can vote.",
        "{n} people with the {role} role can vote.",
        n=role.member_count,
        role=role.name,
    )


def add_role_holders(ctx: Context, event: RoleHoldersListed) -> None:
    """Admit a further batch of the holders of a mapped role."""
    joining_by_role.admit_role_holders(ctx, event.platform_role)


def remove_role_mapping(ctx: Context, event: RoleMappingRemoved) -> LazyText | None:
    """Delete a role mapping and end the memberships that depend on it.

    Coordinators and elected office holders stay members.

    Returns:
        A confirmation, or None if the role is not mapped.
    """
    mapping = role_mappings.find_by_platform_role(ctx.tx, ctx.group.id, event.platform_role.platform_role_id)
    if mapping is None:
        return None
    mappings.remove_mapping(ctx, mapping)
    return Text("The platform role {role} is no longer linked to this group.", role=mapping.name)


def dismiss_role_holders(ctx: Context, event: RoleHoldersDismissed) -> None:
    """Do for some members what `remove_role_mapping` does for all, leaving the mapping in place."""
    mapping = role_mappings.find_by_platform_role(ctx.tx, ctx.group.id, event.platform_role_id)
    for membership_id in event.membership_ids:
        member = memberships.find_member(ctx.tx, membership_id)
        if mapping is None or member is None or member.ended_at is not None:
            continue
        if mappings.end_mapped_office(ctx, mapping, member):
            member = memberships.find_member(ctx.tx, membership_id) or member
        if member.platform_role_id == mapping.platform_role_id:
            mappings.end_dependent_membership(ctx, member)
