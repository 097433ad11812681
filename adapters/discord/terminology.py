"""Discord's own terms, and plain text that uses them."""

from typing import Final, override

from bot.contracts.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup


class PlainDiscordMarkup(PlainMarkup):
    """Plain text with Discord's terminology, for labels and other fields that show no Markdown."""

    @override
    def render_trusted_text(self, text: str, locale: UserLocale) -> str:
        """Replace our terms with Discord's own. In French, Discord calls a channel "salon"."""
        if "cana" not in text or not locale.language.startswith("fr"):
            return text
        return text.replace("canaux", "salons").replace("canal", "salon")


PLAIN_MARKUP: Final = PlainDiscordMarkup()
