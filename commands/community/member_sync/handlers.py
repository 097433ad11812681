"""Handlers for the changes that platforms report, and for replacing a deleted role."""

from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from functools import partial

from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Reply
from bot.contracts.platform_info import PlatformUserGroup
from bot.domain.members import Role
from bot.errors import not_found_error
from bot.framework.router import CommandRouter
from bot.framework.steps import BATCH_SIZE, INTERRUPTION_DELAY, StepRunner, StepsRequired, add_role_holders_in_batches
from bot.i18n import Text
from commands.common.context import Context
from commands.community.member_sync import forms
from commands.community.member_sync.commands import (
    MarkRolesDeleted,
    ReplaceDeletedRole,
    ResumeChannelDelivery,
    SyncMemberStatus,
    UpdateAccountIds,
    UpdateChannelId,
)
from commands.community.member_sync.services import account_ids, mappings, presence
from storage.engine import outbox
from storage.groups import dead_letters
from storage.members import role_mappings, sync_requests
from storage.members.role_mappings import RoleMapping
from storage.services import address_changes
from storage.session import UnitOfWork

router = CommandRouter()


@router.command()
def sync_member_status(ctx: Context, command: SyncMemberStatus) -> Reply:
    """Apply a platform's report that a person has left or entered a channel or workspace, or has other roles.

    If it says that the channel is hidden, the server events of its meetings are sent again, which deletes them.
    """
    if ctx.request.platform_info.channel.is_hidden:
        outbox.refresh_cards_at(ctx.tx, ctx.request.channel.scheduled_events_channel)
    status = ctx.request.platform_info.member_status
    is_relevant = ctx.group_or_none is not None or not ctx.request.channel.channel
    if status is not None and is_relevant:
        presence.apply_member_status(ctx, status)
    return Reply(())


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


@router.command()
def update_account_ids(ctx: Context, command: UpdateAccountIds) -> Reply:
    """Move accounts to their new ids. The command lists old and new addresses alternately."""
    refs = [AccountRef.parse(address) for address in command.people]
    for old, new in zip(refs[::2], refs[1::2], strict=True):
        account_ids.change_account_id(ctx, old, new)
    return Reply(())


@router.command()
def mark_roles_deleted(ctx: Context, command: MarkRolesDeleted) -> Reply:
    """Record that platform roles were deleted. Their holders stay members until a coordinator maps another role.

    Members who were deactivated only because the role disappeared are reactivated, and the coordinators are
    notified.
    """
    presence.record_deleted_roles(ctx, command.roles)
    return Reply(())


def _require_deleted_role(ctx: Context) -> None:
    """Check that one of the group's platform roles has been deleted."""
    if not any(mapping.is_deleted for mapping in role_mappings.list_for_group(ctx.tx, ctx.group.id)):
        raise not_found_error(Text("None of the chat roles linked to this group has been deleted."))


@router.command(precondition=_require_deleted_role, customize_form=forms.customize_role_form)
def replace_deleted_role(ctx: Context, command: ReplaceDeletedRole) -> Reply:
    """Replace the mapping of a deleted platform role with one for another role, keeping its members.

    Many holders are added in batches, unless the role gives an office, which must not be vacant in between.

    Raises:
        CommandError: The new role was not found.
        StepsRequired: Its holders have to be added in batches.
    """
    old = command.old
    role = next(
        (
            user_group
            for user_group in ctx.request.platform_info.mentions.user_groups.values()
            if user_group.platform_role_id
        ),
        None,
    )
    if role is None:
        raise not_found_error(Text("No role or user group called {name} was found.", name=" ".join(command.role)))
    if len(role.accounts) > BATCH_SIZE and old.role.rank <= Role.MEMBER.rank:
        raise StepsRequired(partial(_replace_in_batches, old, role))
    return Reply.from_parts(*mappings.replace_mapping(ctx, old, role, timedelta()))


async def _replace_in_batches(
    old: RoleMapping, role: PlatformUserGroup, steps: StepRunner[UnitOfWork]
) -> Callable[[Context], Reply]:
    texts = await steps.write(
        lambda ctx: mappings.replace_mapping(ctx, old, replace(role, accounts={}), INTERRUPTION_DELAY)
    )
    await add_role_holders_in_batches(steps, role)

    def finish(ctx: Context) -> Reply:
        # The sync finds the members who do not have the new role.
        sync_requests.request_group_sync(ctx.tx, ctx.group.id, ctx.now)
        return Reply.from_parts(*texts)

    return finish
