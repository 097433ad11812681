"""Passing a Discord role or Slack user group, such as `@facilitator`, to the holder of each turn."""

from datetime import timedelta
from typing import Final

from bot.addresses import ROLE_CHANNEL_PREFIX, ChannelRef
from bot.errors import invalid_argument_error, permission_denied_error
from bot.i18n import Code, Text
from commands.common.context import Context
from commands.rotation.notifications import ASSIGN_PLATFORM_ROLE_MESSAGE
from storage.engine import outbox
from storage.engine.scheduled_jobs import JobType
from storage.groups import dead_letters
from storage.members import role_mappings
from storage.rotation import rotations
from storage.rotation.rotations import PlatformRole, Rotation

CHECK_ROLE_SYNC_JOB: Final = JobType[Rotation]("rotation check_role", "rotation")
CHECK_ROLE_SYNC_DELAY = timedelta(minutes=1)
"""The time after which it is known whether the platform has accepted a role change."""


def resolve_platform_role(ctx: Context, names: tuple[str, ...]) -> PlatformRole | None:
    """Return the platform role in `names`, or None if they are empty.

    Raises:
        CommandError: The workspace has no such role or user group, the caller could not assign it by hand, or
            a group has mapped it.
    """
    if not names:
        return None
    role = ctx.request.platform_info.mentions.user_groups.get(names[0])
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
    return PlatformRole(
        ChannelRef(channel.platform, channel.workspace, ROLE_CHANNEL_PREFIX + role.platform_role_id), role.name
    )


def reserve_platform_role(ctx: Context, rotation: Rotation) -> None:
    """Keep every group from mapping the platform role of a saved rotation, if it has one."""
    if rotation.platform_role is not None:
        rotations.add_rotated_role(ctx.tx, rotation.id, rotation.platform_role.id)


def require_can_choose_holders(ctx: Context, role: PlatformRole) -> None:
    """Check that the platform has confirmed, with this request, that the caller may assign a role.

    Raises:
        CommandError: It has not. It is asked only about roles that a command in chat names.
    """
    if role.id not in ctx.request.platform_info.assignable_role_ids:
        raise permission_denied_error(
            Text(
                "This changes who receives {role}, so you must be allowed to assign it. In chat, use {command}"
                " with your change and {argument}.",
                role=role.name,
                command=Code("/rotation edit"),
                argument=Code(f"platform_role:{role.name}"),
            )
        )


def sync_platform_roles(ctx: Context, group_id: int) -> None:
    """Queue the updates that give each rotation's platform role to its current holders."""
    for rotation in rotations.list_rotations(ctx.tx, group_id):
        if rotation.platform_role_address and not rotation.has_ended:
            dead_letters.retry_dead_letters(ctx.tx, rotation.platform_role_address, ctx.now)
            outbox.enqueue_card(
                ctx.tx,
                ASSIGN_PLATFORM_ROLE_MESSAGE,
                rotation.key,
                rotation.platform_role_address,
                ctx.now,
            )
            CHECK_ROLE_SYNC_JOB.schedule(ctx.tx, rotation, ctx.now + CHECK_ROLE_SYNC_DELAY)
        outbox.refresh_cards(ctx.tx, ASSIGN_PLATFORM_ROLE_MESSAGE, rotation.key)
