"""The capabilities of the web platform, whose users are notified by email."""

from typing import Final

from bot.i18n import Text
from bot.models.interactions import PlatformCapabilities

CAPABILITIES: Final = PlatformCapabilities(
    has_channels=False,
    has_commands=False,
    has_mentions=False,
    renders_web_pages=True,
    private_message_help=Text("Your address refuses my e-mails. Correct it in your inbox."),
)
