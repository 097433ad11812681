"""How the parts of a sentence are written in HTML. What people typed comes out exactly; only http(s) addresses in it
become links, and they show themselves."""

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
    """What can be written in a field."""
    return f"<code>{escape(text)}</code>"


@frozen
class HtmlMarkup:
    """`at` is the address of the group, such as `/harmattan`: short ids are links to their pages below it. A page does
    not lead to itself: `here` is its own id. `line` writes what a chat tells people to type. Line ends stay, and become
    `<br>` when the sentence is complete."""

    at: str = ""
    here: str = ""
    line: Callable[[str], str] = example

    def words(self, text: str, reader: UserLocale) -> str:
        return escape(text, quote=False) if "<" in text or "&" in text else text

    def typed(self, text: str) -> str:
        if text.isalnum():  # Most of what people type: a name, a word.
            return text
        if "://" not in text:
            return escape(text)
        written, last = [], 0
        for link in _LINK.finditer(text):
            shown = escape(link[0])
            written += [
                escape(text[last : link.start()]),
                f'<a rel="nofollow ugc noreferrer" href="{shown}">{shown}</a>',
            ]
            last = link.end()
        return "".join((*written, escape(text[last:])))

    def code(self, text: str, reader: UserLocale) -> str:
        if not _ID.fullmatch(text):
            return self.line(text)
        named = f"<bdi>{text}</bdi>"
        return f'<a href="{self.at}/{text}">{named}</a>' if self.at and text != self.here else named

    def bold(self, written: str) -> str:
        return f"<strong>{written}</strong>" if written else ""

    def link(self, written: str, to: MessageRef | str) -> str:
        if isinstance(to, str):
            return f'<a href="{escape(to)}">{written}</a>'
        if to.channel.platform != WEB_PLATFORM or "<a " in written or (self.here and to.message == self.here):
            return written
        group = self.at[1:] if self.at and to.channel.channel[:1] == GROUP_MARK else to.channel.channel
        address = "/".join(filter(None, ("", group, to.message)))
        return f'<a href="/{escape(address)}">{written}</a>'

    def mention(self, account: AccountRef) -> str:
        return escape(_PLAIN.mention(account))

    def channel(self, channel: ChannelRef, reader: UserLocale) -> str:
        return escape(_PLAIN.channel(channel, reader))

    def moment(self, at: datetime, reader: UserLocale) -> str:
        return _time(at, _PLAIN.moment(at, reader))

    def day(self, at: datetime, reader: UserLocale) -> str:
        return _time(at, _PLAIN.day(at, reader), on_clock(at, reader)[0])

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        """How far away it is, and when: "in 7 days: Tue 15 Dec, 18:00 in Accra"."""
        text = format_date_with_city(date, reader)
        if isinstance(date, DueDate | ShortDay):
            return _time(date.at, text, day_of(date, reader))
        if isinstance(date, RelativeTime) and (distance := away(date, reader)):
            text = format_text(Text("{distance}: {moment}", distance=distance, moment=text), reader, _PLAIN)
        return _time(date.at, text)


class EmailMarkup(PlainMarkup):
    """For the text of an e-mail: nobody knows on which clock it is read."""

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        return format_date_with_city(date, reader)

    def link(self, written: str, to: MessageRef | str) -> str:
        """Words alone lead nowhere in a text."""
        return f"{written} {to}" if isinstance(to, str) and to not in written else written


class SubjectMarkup(PlainMarkup):
    """For its subject: the day is enough."""

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        return format_short_date(date if isinstance(date, DueDate) else ShortDay(date.at), reader)


def _time(at: datetime, text: str, day: datetime | None = None) -> str:
    """`day`: only the day is meant, as it is on that clock."""
    exact = day.date().isoformat() if day else f"{at.astimezone(UTC).isoformat()[:16]}Z"
    return f'<time datetime="{exact}">{escape(text)}</time>'
