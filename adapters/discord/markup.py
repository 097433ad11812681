"""Text formatting and escaping for Discord's Markdown."""

from __future__ import annotations

import re
from datetime import datetime
from typing import Final

from adapters.discord.command_mentions import UNTOLD, CommandMentions
from adapters.discord.page_ids import PageIds
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.i18n import ShortDate, ShortDateTime, ShortDay
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_date_with_city

PLATFORM: Final = "discord"

_SPECIAL = re.compile(r"[\\*_~`|>#\[\]<@+]|(?<!\w)-")
"""Characters to escape. A hyphen inside a word is not escaped, so that `P-1` can be copied."""
_TICKS = re.compile("`+")
_LINK = re.compile(r"https?://[^\s<>\[\]`*|\\]+[^\s<>\[\]`*|\\.,:;\"']")
"""What Discord treats as a link. Nothing inside it is escaped."""
_NUMBERED = re.compile(r"^(\s*[0-9]+)\.", re.MULTILINE)


def called(text: str, language: str) -> str:
    """Replace our terms with Discord's own. In French, Discord calls a channel "salon"."""
    if "cana" not in text or not language.startswith("fr"):
        return text
    return text.replace("canaux", "salons").replace("canal", "salon")


class PlainDiscord(PlainMarkup):
    """Plain text with Discord's terminology, for labels and other fields that show no Markdown."""

    def words(self, text: str, reader: UserLocale) -> str:
        """Apply Discord's terminology to translated text."""
        return called(text, reader.language)


PLAIN: Final = PlainDiscord()


class DiscordMarkup:
    """The Markdown formatter for one message."""

    def __init__(self, hints: CommandMentions = UNTOLD) -> None:
        self.pings: list[str] = []
        """The users mentioned so far. The message may notify only these."""
        self._hints = hints

    def words(self, text: str, reader: UserLocale) -> str:
        """Apply Discord's terminology to translated text."""
        return called(text, reader.language)

    def typed(self, text: str) -> str:
        """Escape user input."""
        return escaped(text)

    def code(self, text: str, reader: UserLocale) -> str:
        """Format a code span. A command starts with a clickable mention if its id is known."""
        command, rest = self._hints.read(text, reader.language)
        if command_mention := self._hints.link(command):
            return f"{command_mention} {_fenced(rest)}".rstrip()
        return _fenced(f"/{command} {rest}".rstrip() if command else rest)

    def bold(self, written: str) -> str:
        """Make formatted text bold."""
        return f"**{written}**" if written else ""

    def link(self, written: str, to: MessageRef | str) -> str:
        """Format a masked link to a URL or a Discord message.

        The label is returned alone for a direct message or another platform's message. A label that
        contains a URL is never linked to a message.
        """
        if isinstance(to, str):
            return f"[{written}](<{to}>)"  # The angle brackets suppress the link preview.
        if to.channel.platform != PLATFORM or to.channel.is_private or "://" in written:
            return written
        return f"[{written}]({address(to)})"

    def mention(self, account: AccountRef) -> str:
        """Format a user mention and allow it to notify. Other platforms' accounts become plain text."""
        if account.platform != PLATFORM or not account.user.isdecimal():
            return self.typed(f"@{account.user}")
        if account.user not in self.pings:
            self.pings.append(account.user)
        return f"<@{account.user}>"

    def channel(self, channel: ChannelRef, reader: UserLocale) -> str:
        """Format a channel or thread mention. Other platforms' channels become plain text."""
        channel_id = channel.thread or channel.channel
        if channel.platform != PLATFORM or not channel_id.isdecimal():
            return self.typed(PLAIN.channel(channel, reader))
        return f"<#{channel_id}>"

    def moment(self, at: datetime, reader: UserLocale) -> str:
        """Format a full timestamp, which Discord shows in each viewer's time zone."""
        return f"<t:{int(at.timestamp())}:F>"

    def day(self, at: datetime, reader: UserLocale) -> str:
        """Format a day as plain text."""
        return PLAIN.day(at, reader)

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        """Format a day as plain text, and a time as a short or relative Discord timestamp."""
        if isinstance(date, ShortDay):
            return PLAIN.date(date, reader)
        return f"<t:{int(date.at.timestamp())}:{'f' if isinstance(date, ShortDateTime) else 'R'}>"


class NoticeMarkup(DiscordMarkup):
    """The formatter for push notifications, which render mentions but no other markup."""

    def typed(self, text: str) -> str:
        """Return user input unescaped, but with masked links broken up."""
        return text.replace("](", "] (")  # A masked link could hide its target wherever this line is shown.

    def code(self, text: str, reader: UserLocale) -> str:
        """Format a code span as plain text, with commands in Discord's syntax."""
        command, rest = self._hints.read(text, reader.language)
        return f"/{command} {rest}".rstrip() if command else rest

    def bold(self, written: str) -> str:
        """Return the text unchanged."""
        return written

    def link(self, written: str, to: MessageRef | str) -> str:
        """Return the label without the link."""
        return written

    def moment(self, at: datetime, reader: UserLocale) -> str:
        """Format a time as plain text."""
        return PLAIN.moment(at, reader)

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        """Format a date as plain text, naming the time zone where it has a time."""
        return format_date_with_city(date, reader)


def address(to: MessageRef) -> str:
    """Build the URL of a message, or of its channel if the reference has no message id."""
    channel_id = to.channel.thread or to.channel.channel
    channel_url = f"https://discord.com/channels/{to.channel.space}/{channel_id}"
    return f"{channel_url}/{PageIds.parse(to.message).first}" if to.message else channel_url


def _fenced(text: str) -> str:
    if "`" not in text:
        return f"`{text}`" if text else ""
    fence = "`" * (max(map(len, _TICKS.findall(text))) + 1)
    return f"{fence} {text} {fence}"


def escaped(text: str) -> str:
    """Escape text so that Discord shows it literally. URLs are left intact."""
    if text.isalnum():  # Fast path: most input is a single word or name.
        return text
    parts, last = [], 0
    for url in _LINK.finditer(text):
        parts += [_escaped(text[last : url.start()]), url[0]]
        last = url.end()
    return "".join((*parts, _escaped(text[last:])))


def _escaped(text: str) -> str:
    return _NUMBERED.sub(r"\1\\.", _SPECIAL.sub(r"\\\g<0>", text))
