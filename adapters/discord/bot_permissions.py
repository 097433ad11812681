"""The Discord permissions that the bot uses, and what it omits without each optional one.

The invitation link, `convenor check` and the notices to coordinators are all derived from this module.
"""

from collections.abc import Mapping
from typing import Final

import discord

from bot.contracts.platform_info import OptionalPermission
from bot.i18n import Text

VIEW_CHANNEL_PERMISSION: Final = discord.Permissions.view_channel.flag
SEND_MESSAGES_PERMISSION: Final = discord.Permissions.send_messages.flag
SEND_IN_THREADS_PERMISSION: Final = discord.Permissions.send_messages_in_threads.flag
CREATE_THREADS_PERMISSION: Final = discord.Permissions.create_public_threads.flag
MANAGE_THREADS_PERMISSION: Final = discord.Permissions.manage_threads.flag
READ_HISTORY_PERMISSION: Final = discord.Permissions.read_message_history.flag
PIN_MESSAGES_PERMISSION: Final = discord.Permissions.pin_messages.flag
CREATE_EVENTS_PERMISSION: Final = discord.Permissions.create_events.flag
MANAGE_ROLES_PERMISSION: Final = discord.Permissions.manage_roles.flag
MENTION_EVERYONE_PERMISSION: Final = discord.Permissions.mention_everyone.flag

REQUIRED_PERMISSION_NAMES: Final = {
    VIEW_CHANNEL_PERMISSION: "View Channel",
    SEND_MESSAGES_PERMISSION: "Send Messages",
}
"""The permission bits without which the bot cannot post, with their names in Discord's settings."""
OPTIONAL_PERMISSIONS: Final[Mapping[int, OptionalPermission]] = {
    PIN_MESSAGES_PERMISSION: OptionalPermission("Pin Messages", Text("The group’s overview card is not pinned.")),
    CREATE_EVENTS_PERMISSION: OptionalPermission("Create Events", Text("Meetings are not listed as Discord events.")),
    READ_HISTORY_PERMISSION: OptionalPermission(
        "Read Message History", Text("A message may be posted twice after a connection failure.")
    ),
    CREATE_THREADS_PERMISSION: OptionalPermission(
        "Create Public Threads", Text("Long messages continue in the channel instead of a thread.")
    ),
    SEND_IN_THREADS_PERMISSION: OptionalPermission(
        "Send Messages in Threads", Text("Convenor cannot post in threads or reply in forum posts.")
    ),
    MANAGE_THREADS_PERMISSION: OptionalPermission(
        "Manage Threads",
        Text("Convenor cannot pin the group’s forum post or tag members’ posts with a status."),
    ),
    MANAGE_ROLES_PERMISSION: OptionalPermission(
        "Manage Roles",
        Text("Rotations cannot give a Discord role to the person on duty."),
        is_used_on_request=True,
    ),
    MENTION_EVERYONE_PERMISSION: OptionalPermission(
        "Mention @everyone, @here and All Roles",
        Text("Reminders cannot alert @here or @everyone, and notifications cannot mention every role."),
        is_used_on_request=True,
    ),
}
INVITE_PERMISSION_BITS: Final = sum({*REQUIRED_PERMISSION_NAMES, *OPTIONAL_PERMISSIONS})
"""The permissions that the invitation link requests."""


def list_missing_optional_permissions(
    granted: discord.Permissions, *, is_forum: bool
) -> tuple[OptionalPermission, ...]:
    """List the optional permissions that the bot would use in a channel or forum, but does not have."""
    if granted.administrator:
        return ()
    unused = (PIN_MESSAGES_PERMISSION | CREATE_THREADS_PERMISSION) if is_forum else MANAGE_THREADS_PERMISSION
    return tuple(permission for bit, permission in OPTIONAL_PERMISSIONS.items() if not (granted.value | unused) & bit)


def list_missing_author_permissions(
    author: discord.Permissions, bot: discord.Permissions, *, is_forum: bool
) -> tuple[str, ...]:
    """Name the permissions that the bot would use for any group in a channel or forum, and that a user lacks."""
    if author.administrator:
        return ()
    used = SEND_MESSAGES_PERMISSION | (MANAGE_THREADS_PERMISSION if is_forum else PIN_MESSAGES_PERMISSION)
    if not bot.administrator:
        used &= bot.value
    names = REQUIRED_PERMISSION_NAMES | {bit: permission.name for bit, permission in OPTIONAL_PERMISSIONS.items()}
    return tuple(name for bit, name in names.items() if bit & used & ~author.value)
