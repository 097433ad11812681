"""Validation of URLs that users enter."""

from urllib.parse import urlsplit

from bot.i18n import Code, Text


def is_http_url(link: str) -> bool:
    """Return whether a link is an HTTP or HTTPS URL with a host and without whitespace."""
    try:
        parts = urlsplit(link)
    except ValueError:
        return False
    return parts.scheme in ("http", "https") and bool(parts.hostname) and not any(map(str.isspace, link))


def is_secure_url(link: str) -> bool:
    """Return whether a link is an HTTPS URL without a user name, which could disguise its host."""
    return (
        is_http_url(link)
        and link.isprintable()
        and (parts := urlsplit(link)).scheme == "https"
        and "@" not in parts.netloc
    )


def format_invalid_url() -> Text:
    """Return the error message for a link that is not an HTTP or HTTPS URL."""
    return Text("The link must start with {secure} or {plain}.", secure=Code("https://"), plain=Code("http://"))
