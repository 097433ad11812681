"""Passing a Discord role or Slack user group, such as `@facilitator`, to the holder of each turn."""

from __future__ import annotations

from datetime import timedelta
from functools import partial
from typing import Final

from bot.addresses import ROLE_CHANNEL_PREFIX, ChannelRef
from bot.errors import invalid_argument_error, permission_denied_error
from bot.framework.feature import passes_guard
from bot.framework.router import CommandRouter
from bot.i18n import Code, Text
from bot.models.interactions import Reply
from commands.context import Context
from commands.rotation.commands import SyncPlatformRole
from commands.rotation.notifications import ASSIGN_PLATFORM_ROLE_MESSAGE
from commands.rotation.permissions import require_active_rotation
from storage.engine import outbox
from storage.engine.outbox import JobType
from storage.groups import dead_letters
from storage.members import role_mappings
from storage.rotation import rotations
from storage.rotation.rotations import Rotation

router = CommandRouter()


CHECK_ROLE_SYNC_JOB: Final = JobType[Rotation]("rotation check_role", "rotation")
CHECK_ROLE_SYNC_DELAY = timedelta(minutes=1)
"""The time after which it is known whether the platform has accepted a role change."""


def resolve_platform_role(ctx: Context, names: tuple[str, ...]) -> tuple[str, str]:
    """Return the address and name of the platform role in `names`, or two empty strings if there is none.

    Raises:
        CommandError: The workspace has no such role or user group, the caller could not assign it by hand, or
            a group has mapped it.
    """
    if not names:
        return "", ""
    role = ctx.request.platform_info.user_groups.get(names[0])
    channel = ctx.request.channel
    if role is None or not role.platform_role_id:
        raise invalid_argument_error(
            "platform_role", Text("No role or user group called {name} was found.", name=names[0])
        )
    if role.platform_role_id not in ctx.request.platform_info.assignable_role_ids:
        text = Text(
            "Convenor could not confirm that you may assign {role}. On Slack, you must be an administrator."
            " On Discord, you need the Manage Roles permission and a higher role.",
            role=role.name,
        )
        raise invalid_argument_error("platform_role", text)
    role_mappings.lock_platform_role(ctx.tx, role.platform_role_id)
    if role_mappings.is_role_mapped(ctx.tx, role.platform_role_id):
        text = Text(
            "{role} gives membership, a vote or an office in a group, so a rotation cannot assign it."
            " Choose another role.",
            role=role.name,
        )
        raise invalid_argument_error("platform_role", text)
    return str(ChannelRef(channel.platform, channel.workspace, ROLE_CHANNEL_PREFIX + role.platform_role_id)), role.name


def reserve_platform_role(ctx: Context, rotation: Rotation) -> None:
    """Keep every group from mapping the platform role of a saved rotation, if it has one."""
    if rotation.platform_role_address:
        rotations.add_rotated_role(ctx.tx, rotation.id, _parse_role_id(rotation.platform_role_address))


def require_can_choose_holders(ctx: Context, role_address: str, role_name: str) -> None:
    """Check that the platform has confirmed, with this request, that the caller may assign a role.

    Raises:
        CommandError: It has not. It is asked only about roles that a command in chat names.
    """
    if _parse_role_id(role_address) not in ctx.request.platform_info.assignable_role_ids:
        raise permission_denied_error(
            Text(
                "This changes who receives {role}, so you must be allowed to assign it. In chat, use {command}"
                " with your change and {argument}.",
                role=role_name,
                command=Code("/rotation edit"),
                argument=Code(f"platform_role:{role_name}"),
            )
        )


def _parse_role_id(address: str) -> str:
    return ChannelRef.parse(address).channel.removeprefix(ROLE_CHANNEL_PREFIX)


def sync_platform_roles(ctx: Context, group_id: int) -> None:
    """Queue the updates that give each rotation's platform role to its current holders."""
    for rotation in rotations.list_rotations(ctx.tx, group_id):
        if rotation.platform_role_address and not rotation.has_ended:
            dead_letters.retry_dead_letters(ctx.tx, ChannelRef.parse(rotation.platform_role_address), ctx.now)
            outbox.enqueue_card(
                ctx.tx,
                ASSIGN_PLATFORM_ROLE_MESSAGE,
                rotation.key,
                ChannelRef.parse(rotation.platform_role_address),
                ctx.now,
            )
            CHECK_ROLE_SYNC_JOB.schedule(ctx.tx, rotation, ctx.now + CHECK_ROLE_SYNC_DELAY)
        outbox.refresh_cards(ctx.tx, ASSIGN_PLATFORM_ROLE_MESSAGE, rotation.key)


# The role of a rotation that has ended may still need to be taken back.
@router.command(suggestion_filters={"rotation": partial(passes_guard, require_active_rotation)})
def retry_role_sync(ctx: Context, command: SyncPlatformRole) -> Reply:
    """Retry assigning the group's platform roles, typically after the bot has been given permission."""
    sync_platform_roles(ctx, ctx.group.id)
    return Reply.from_text(
        Text(
            "Convenor will try again to assign the {role} role.",
            role=command.rotation.platform_role_name or command.rotation.role,
        )
    )
