"""The capabilities of Discord."""

from typing import Final

from bot.contracts.interactions import PlatformCapabilities
from bot.i18n import Bold, Code, Text

CAPABILITIES: Final = PlatformCapabilities(
    has_fixed_forms=True,
    has_previews=True,
    has_short_replies=True,
    has_message_links=True,
    has_scheduled_events=True,
    can_leave_channels=False,
    requires_opt_in=True,
    unlisted_command_help=Text(
        "For a command or an option that Discord does not list, use {command}.", command=Code("/convenor")
    ),
    private_message_help=Text(
        "In Discord, open the server menu, select {settings} and allow direct messages.",
        settings=Bold(Text("Privacy Settings")),
    ),
)
