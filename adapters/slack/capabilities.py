"""The capabilities of Slack."""

from typing import Final

from bot.models.interactions import PlatformCapabilities

CAPABILITIES: Final = PlatformCapabilities(
    has_message_links=True,
    has_locked_threads=False,
    invite_command="/invite @Convenor",
    role_scope="usergroups:write",
)
