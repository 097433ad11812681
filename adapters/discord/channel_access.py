"""Who may view a channel, by https://discord.com/developers/docs/topics/permissions#permission-overwrites.

discord.py computes this only for a guild and a member that it has loaded, and in HTTP mode it keeps neither.
"""

from collections.abc import Collection, Mapping

import discord

from bot.frozen import frozen


@frozen
class ChannelAccess:
    """The permissions that decide who may view one channel. @everyone is the role with the guild's id."""

    guild_id: str
    role_permissions: Mapping[str, discord.Permissions]
    """The server's base permissions, by the id of the role."""
    overwrites: Mapping[str, bool | None]
    """Whether the channel allows or denies View Channel, by the id of a role or a user. None does neither."""

    def can_view(self, user_id: str = "", role_ids: Collection[str] = ()) -> bool:
        """Return whether a member may view the channel or, without arguments, whether @everyone may.

        A channel that denies @everyone is meant to be private, even where @everyone is an administrator.
        """
        held_ids = (self.role_permissions.keys() & role_ids) - {self.guild_id}
        if any(self.role_permissions[key].administrator for key in held_ids):
            return True
        for target_ids in ({user_id}, held_ids, {self.guild_id}):  # The first that has an overwrite decides.
            if answers := {self.overwrites.get(key) for key in target_ids} - {None}:
                return True in answers
        base = (self.role_permissions.get(key) for key in (self.guild_id, *held_ids))
        return any(permissions is not None and permissions.view_channel for permissions in base)
