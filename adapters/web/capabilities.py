"""The capabilities of the web platform, whose users are notified by email."""

from typing import Final

from bot.contracts.interactions import PlatformCapabilities
from bot.i18n import Text

CAPABILITIES: Final = PlatformCapabilities(
    has_channels=False,
    has_commands=False,
    has_mentions=False,
    renders_web_pages=True,
    private_message_help=Text("Emails to your address are bouncing. Open your Convenor inbox to update the address."),
)
