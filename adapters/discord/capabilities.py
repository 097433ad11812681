"""The capabilities of Discord."""

from typing import Final

from bot.i18n import Bold, Text
from bot.models.interactions import PlatformCapabilities

CAPABILITIES: Final = PlatformCapabilities(
    has_message_links=True,
    has_scheduled_events=True,
    requires_opt_in=True,
    private_message_help=Text(
        "On Discord, open the menu of our server, then {settings}. Allow direct messages.",
        settings=Bold(Text("Privacy Settings")),
    ),
)
