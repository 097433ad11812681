"""Inline markup for HTML pages and for emails.

User input is escaped and otherwise unchanged. Only its http(s) URLs become links, with the URL as link text.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import UTC, datetime
from html import escape

from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef, MessageRef
from bot.framework.email_updates import GROUP_MARK
from bot.frozen import frozen
from bot.i18n import DueDate, RelativeTime, ShortDate, ShortDay, Text
from bot.models.interactions import UserLocale
from bot.rendering.formatter import (
    PlainMarkup,
    away,
    day_of,
    format_date_with_city,
    format_short_date,
    format_text,
    on_clock,
)

_PLAIN = PlainMarkup()
_ID = re.compile(r"[A-Z]-[1-9][0-9]*(?:\.[0-9]+)*")
_LINK = re.compile(r"https?://[^\s<>\"']*[^\s<>\"'.,:;!?)\]}]", re.IGNORECASE)


def example(text: str) -> str:
    """Render text as an escaped `<code>` element."""
    return f"<code>{escape(text)}</code>"


@frozen
class HtmlMarkup:
    """Inline markup as HTML.

    Line breaks are kept. The caller converts them to `<br>` once the text is complete.
    """

    at: str = ""
    """The group's URL path, such as `/harmattan`. Short ids link to their pages below it."""
    here: str = ""
    """The short id of the entity on the current page, which is not linked to itself."""
    line: Callable[[str], str] = example
    """Renders text that a chat user would be told to type."""

    def words(self, text: str, reader: UserLocale) -> str:
        """Escape translated text."""
        return escape(text, quote=False) if "<" in text or "&" in text else text

    def typed(self, text: str) -> str:
        """Escape user input, and turn its URLs into `nofollow` links."""
        if text.isalnum():  # Fast path: most input is a single name or word.
            return text
        if "://" not in text:
            return escape(text)
        written, position = [], 0
        for match in _LINK.finditer(text):
            url = escape(match[0])
            written += [
                escape(text[position : match.start()]),
                f'<a rel="nofollow ugc noreferrer" href="{url}">{url}</a>',
            ]
            position = match.end()
        return "".join((*written, escape(text[position:])))

    def code(self, text: str, reader: UserLocale) -> str:
        """Render a short id as a link to its page, and other code with `render_command`."""
        if not _ID.fullmatch(text):
            return self.line(text)
        isolated = f"<bdi>{text}</bdi>"
        return f'<a href="{self.at}/{text}">{isolated}</a>' if self.at and text != self.here else isolated

    def bold(self, written: str) -> str:
        """Wrap non-empty HTML in `<strong>`."""
        return f"<strong>{written}</strong>" if written else ""

    def link(self, written: str, to: MessageRef | str) -> str:
        """Link HTML to a URL or to a page of this site.

        Chat messages and the current page are not linked.
        """
        if isinstance(to, str):
            return f'<a href="{escape(to)}">{written}</a>'
        if to.channel.platform != WEB_PLATFORM or "<a " in written or (self.here and to.message == self.here):
            return written
        group = self.at[1:] if self.at and to.channel.channel[:1] == GROUP_MARK else to.channel.channel
        path = "/".join(filter(None, ("", group, to.message)))
        return f'<a href="/{escape(path)}">{written}</a>'

    def mention(self, account: AccountRef) -> str:
        """Render a mention as escaped plain text."""
        return escape(_PLAIN.mention(account))

    def channel(self, channel: ChannelRef, reader: UserLocale) -> str:
        """Render a channel reference as escaped plain text."""
        return escape(_PLAIN.channel(channel, reader))

    def moment(self, at: datetime, reader: UserLocale) -> str:
        """Render a date and time as a `<time>` element."""
        return _time(at, _PLAIN.moment(at, reader))

    def day(self, at: datetime, reader: UserLocale) -> str:
        """Render a day as a `<time>` element."""
        return _time(at, _PLAIN.day(at, reader), on_clock(at, reader)[0])

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        """Render a short date as a `<time>` element, such as "in 7 days: Tue 15 Dec, 18:00 in Accra"."""
        text = format_date_with_city(date, reader)
        if isinstance(date, DueDate | ShortDay):
            return _time(date.at, text, day_of(date, reader))
        if isinstance(date, RelativeTime) and (distance := away(date, reader)):
            text = format_text(Text("{distance}: {moment}", distance=distance, moment=text), reader, _PLAIN)
        return _time(date.at, text)


class EmailMarkup(PlainMarkup):
    """Inline markup for the plain text part of an email."""

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        """Format a date with its city, because the recipient's time zone is unknown."""
        return format_date_with_city(date, reader)

    def link(self, written: str, to: MessageRef | str) -> str:
        """Append the URL to the link text, unless the text already contains it."""
        return f"{written} {to}" if isinstance(to, str) and to not in written else written


class SubjectMarkup(PlainMarkup):
    """Inline markup for the subject of an email."""

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        """Format a date without its time of day."""
        return format_short_date(date if isinstance(date, DueDate) else ShortDay(date.at), reader)


def _time(at: datetime, text: str, day: datetime | None = None) -> str:
    """Render a `<time>` element. If `day` is given, its `datetime` attribute is that local date."""
    iso_value = day.date().isoformat() if day else f"{at.astimezone(UTC).isoformat()[:16]}Z"
    return f'<time datetime="{iso_value}">{escape(text)}</time>'
