"""Links that people type."""

from __future__ import annotations

from urllib.parse import urlsplit

from bot.i18n import Code, Text


def is_public_url(link: str) -> bool:
    """Whether it is an address on the web that everybody can open."""
    try:
        parts = urlsplit(link)
    except ValueError:
        return False
    return parts.scheme in ("http", "https") and bool(parts.hostname) and not any(map(str.isspace, link))


def invalid_url_text() -> Text:
    return Text("A link starts with {secure} or {plain}.", secure=Code("https://"), plain=Code("http://"))
