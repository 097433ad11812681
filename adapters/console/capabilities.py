"""The capabilities of the console."""

from typing import Final

from bot.contracts.interactions import PlatformCapabilities

CAPABILITIES: Final = PlatformCapabilities(
    has_message_links=True,  # The demo follows them; the terminal leaves them out.
)
