"""Writes texts in Discord's Markdown."""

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
"""A hyphen within a word needs no escape, so `P-1` can be copied."""
_TICKS = re.compile("`+")
_LINK = re.compile(r"https?://[^\s<>\[\]`*|\\]+[^\s<>\[\]`*|\\.,:;\"']")
"""Exactly what Discord takes for a link. Nothing in it is escaped."""
_NUMBERED = re.compile(r"^(\s*[0-9]+)\.", re.MULTILINE)


def called(text: str, language: str) -> str:
    """In French, Discord calls a channel "salon"."""
    if "cana" not in text or not language.startswith("fr"):
        return text
    return text.replace("canaux", "salons").replace("canal", "salon")


class PlainDiscord(PlainMarkup):
    """For labels, without markup."""

    def words(self, text: str, reader: UserLocale) -> str:
        return called(text, reader.language)


PLAIN: Final = PlainDiscord()


class DiscordMarkup:
    """Writes one message. `pings`: the users who are notified, and nobody else."""

    def __init__(self, hints: CommandMentions = UNTOLD) -> None:
        self.pings: list[str] = []
        self._hints = hints

    def words(self, text: str, reader: UserLocale) -> str:
        return called(text, reader.language)

    def typed(self, text: str) -> str:
        return escaped(text)

    def code(self, text: str, reader: UserLocale) -> str:
        command, rest = self._hints.read(text, reader.language)
        if link := self._hints.link(command):
            return f"{link} {_fenced(rest)}".rstrip()
        return _fenced(f"/{command} {rest}".rstrip() if command else rest)

    def bold(self, written: str) -> str:
        return f"**{written}**" if written else ""

    def link(self, written: str, to: MessageRef | str) -> str:
        if isinstance(to, str):
            return f"[{written}](<{to}>)"  # The brackets keep a preview away.
        if to.channel.platform != PLATFORM or to.channel.is_private or "://" in written:
            return written
        return f"[{written}]({address(to)})"

    def mention(self, account: AccountRef) -> str:
        if account.platform != PLATFORM or not account.user.isdecimal():
            return self.typed(f"@{account.user}")
        if account.user not in self.pings:
            self.pings.append(account.user)
        return f"<@{account.user}>"

    def channel(self, channel: ChannelRef, reader: UserLocale) -> str:
        number = channel.thread or channel.channel
        if channel.platform != PLATFORM or not number.isdecimal():
            return self.typed(PLAIN.channel(channel, reader))
        return f"<#{number}>"

    def moment(self, at: datetime, reader: UserLocale) -> str:
        return f"<t:{int(at.timestamp())}:F>"

    def day(self, at: datetime, reader: UserLocale) -> str:
        return PLAIN.day(at, reader)

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        if isinstance(date, ShortDay):
            return PLAIN.date(date, reader)
        return f"<t:{int(date.at.timestamp())}:{'f' if isinstance(date, ShortDateTime) else 'R'}>"


class NoticeMarkup(DiscordMarkup):
    """For the line that phones show. They know mentions, and no other markup."""

    def typed(self, text: str) -> str:
        return text.replace("](", "] (")  # No link hides its address, wherever the line is read.

    def code(self, text: str, reader: UserLocale) -> str:
        command, rest = self._hints.read(text, reader.language)
        return f"/{command} {rest}".rstrip() if command else rest

    def bold(self, written: str) -> str:
        return written

    def link(self, written: str, to: MessageRef | str) -> str:
        return written

    def moment(self, at: datetime, reader: UserLocale) -> str:
        return PLAIN.moment(at, reader)

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        return format_date_with_city(date, reader)


def address(to: MessageRef) -> str:
    """The address of a message in a channel, or of the channel alone."""
    place = to.channel.thread or to.channel.channel
    there = f"https://discord.com/channels/{to.channel.space}/{place}"
    return f"{there}/{PageIds.parse(to.message).first}" if to.message else there


def _fenced(text: str) -> str:
    if "`" not in text:
        return f"`{text}`" if text else ""
    fence = "`" * (max(map(len, _TICKS.findall(text))) + 1)
    return f"{fence} {text} {fence}"


def escaped(text: str) -> str:
    """Escapes a text, so people see it as it was typed. Links stay links."""
    if text.isalnum():  # Most of what people type: a name, a word.
        return text
    written, last = [], 0
    for link in _LINK.finditer(text):
        written += [_escaped(text[last : link.start()]), link[0]]
        last = link.end()
    return "".join((*written, _escaped(text[last:])))


def _escaped(text: str) -> str:
    return _NUMBERED.sub(r"\1\\.", _SPECIAL.sub(r"\\\g<0>", text))
