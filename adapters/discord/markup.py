"""Text formatting and escaping for Discord's Markdown."""

import re
from dataclasses import field
from datetime import datetime
from typing import Final, override

from adapters.discord.command_mentions import NO_COMMAND_MENTIONS, CommandMentions
from adapters.discord.page_ids import PageIds
from adapters.discord.terminology import PLAIN_MARKUP, PlainDiscordMarkup
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.contracts.interactions import UserLocale
from bot.frozen import frozen
from bot.i18n import LazyText, ShortDateArg, ShortDay, TimeStyle
from bot.rendering.formatter import EmojiMarkup, format_badge_label, format_block_quote, format_date_with_city
from bot.rendering.user_input import render_text_with_urls

PLATFORM: Final = "discord"

_SPECIAL_CHARACTER = re.compile(r"[\\*_~`|>#\[\]<@+]|(?<!\w)-")
"""Characters to escape. A hyphen inside a word is not escaped, so that `P-1` can be copied."""
_BACKTICKS = re.compile("`+")
_URL = re.compile(r"https?://[^\s<>\[\]`*|\\]+[^\s<>\[\]`*|\\.,:;\"']")
"""What Discord treats as a link. Nothing inside it is escaped."""
_LIST_NUMBER = re.compile(r"^(\s*[0-9]+)\.", re.MULTILINE)
_TIME_FORMATS: Final = {
    TimeStyle.FULL: "<t:{0}:F>",
    TimeStyle.BRIEF: "<t:{0}:d> (<t:{0}:R>)",
    TimeStyle.RELATIVE: "<t:{0}:R>",
}


@frozen
class DiscordMarkup(PlainDiscordMarkup, EmojiMarkup):
    """The Markdown formatter for one message."""

    command_mentions: CommandMentions = NO_COMMAND_MENTIONS
    mentioned_user_ids: list[str] = field(default_factory=list)
    """The users mentioned so far. The message may notify only these."""

    @override
    def render_user_text(self, text: str) -> str:
        """Escape user input."""
        return escape_markdown(text)

    @override
    def render_code(self, text: str, locale: UserLocale) -> str:
        """Format a code span. A command starts with a clickable mention if its id is known."""
        command, rest = self.command_mentions.split_command_name_and_options(text, locale.language)
        if command_mention := self.command_mentions.format_mention(command):
            return f"{command_mention} {_format_code_span(rest)}".rstrip()
        return _format_code_span(f"/{command} {rest}".rstrip() if command else rest)

    @override
    def render_bold(self, rendered: str) -> str:
        """Make formatted text bold, unless it is empty or contains a block quote."""
        return f"**{rendered}**" if rendered and "\n> " not in rendered else rendered

    @override
    def render_change(self, rendered: str, *, is_inserted: bool) -> str:
        """Emphasise inserted words, and strike out deleted ones."""
        return self.render_bold(rendered) if is_inserted else f"~~{rendered}~~"

    def render_badge(self, badge: LazyText, locale: UserLocale) -> str:
        """Format a badge as a code span, which Discord shows as a small tag."""
        return _format_code_span(format_badge_label(badge, locale))

    def render_quotation(self, rendered: str) -> str:
        """Format lines of user text as a block quote."""
        return format_block_quote(rendered)

    @override
    def render_link(self, rendered: str, target: MessageRef | str) -> str:
        """Format a masked link to a URL or a Discord message.

        The label is returned alone for a direct message or another platform's message. A label that
        contains a URL is never linked to a message.
        """
        if isinstance(target, str):
            return f"[{rendered}](<{target}>)"  # The angle brackets suppress the link preview.
        if target.channel.platform != PLATFORM or target.channel.is_private or "://" in rendered:
            return rendered
        return f"[{rendered}]({make_message_jump_url(target)})"

    @override
    def render_mention(self, account: AccountRef) -> str:
        """Format a user mention and allow it to notify. Other platforms' accounts become plain text."""
        if account.platform != PLATFORM or not account.user.isdecimal():
            return self.render_user_text(f"@{account.user}")
        if account.user not in self.mentioned_user_ids:
            self.mentioned_user_ids.append(account.user)
        return f"<@{account.user}>"

    @override
    def render_channel(self, channel: ChannelRef, locale: UserLocale) -> str:
        """Format a channel or thread mention. Other platforms' channels become plain text."""
        channel_id = channel.thread or channel.channel
        if channel.platform != PLATFORM or not channel_id.isdecimal():
            return self.render_user_text(PLAIN_MARKUP.render_channel(channel, locale))
        return f"<#{channel_id}>"

    @override
    def render_datetime(self, instant: datetime, locale: UserLocale) -> str:
        """Format a full timestamp, which Discord shows in each viewer's time zone."""
        return f"<t:{int(instant.timestamp())}:F>"

    @override
    def render_short_date(self, date: ShortDateArg, locale: UserLocale) -> str:
        """Format a short date.

        A time is shown in each viewer's time zone. A day is plain text, because it is the same for everyone.
        """
        if isinstance(date, ShortDay):
            return PLAIN_MARKUP.render_short_date(date, locale)
        if date.ends_at:
            return f"<t:{int(date.instant.timestamp())}:F>–<t:{int(date.ends_at.timestamp())}:t>"
        return _TIME_FORMATS[date.style].format(int(date.instant.timestamp()))


@frozen
class NotificationMarkup(DiscordMarkup):
    """The formatter for push notifications, which render mentions but no other markup."""

    @override
    def render_user_text(self, text: str) -> str:
        """Return user input unescaped, but with masked links broken up."""
        return text.replace("](", "] (")  # A masked link could hide its target wherever this line is shown.

    @override
    def render_code(self, text: str, locale: UserLocale) -> str:
        """Format a code span as plain text, with commands in Discord's syntax."""
        command, rest = self.command_mentions.split_command_name_and_options(text, locale.language)
        return f"/{command} {rest}".rstrip() if command else rest

    @override
    def render_bold(self, rendered: str) -> str:
        """Return the text unchanged."""
        return rendered

    @override
    def render_badge(self, badge: LazyText, locale: UserLocale) -> str:
        """Format a badge as plain text, because a notification has no layout."""
        return f"⟦{self.render_user_text(format_badge_label(badge, locale))}⟧"

    @override
    def render_link(self, rendered: str, target: MessageRef | str) -> str:
        """Return the label without the link."""
        return rendered

    @override
    def render_datetime(self, instant: datetime, locale: UserLocale) -> str:
        """Format a time as plain text."""
        return PLAIN_MARKUP.render_datetime(instant, locale)

    @override
    def render_short_date(self, date: ShortDateArg, locale: UserLocale) -> str:
        """Format a date as plain text, naming the time zone where it has a time."""
        return format_date_with_city(date, locale)


def make_message_jump_url(message: MessageRef) -> str:
    """Build the URL of a message, or of its channel if the reference has no message id."""
    channel_id = message.channel.thread or message.channel.channel
    channel_url = f"https://discord.com/channels/{message.channel.workspace}/{channel_id}"
    return f"{channel_url}/{PageIds.parse(message.message).first_message_id}" if message.message else channel_url


def _format_code_span(text: str) -> str:
    if "`" not in text:
        return f"`{text}`" if text else ""
    fence = "`" * (max(map(len, _BACKTICKS.findall(text))) + 1)
    return f"{fence} {text} {fence}"


def escape_markdown(text: str) -> str:
    """Escape text so that Discord shows it literally. URLs are left intact."""
    if text.isalnum():  # Fast path: most input is a single word or name.
        return text
    return render_text_with_urls(text, _URL, _escape_segment, lambda url: url)


def _escape_segment(text: str) -> str:
    return escape_list_numbers(_SPECIAL_CHARACTER.sub(r"\\\g<0>", text))


def escape_list_numbers(text: str) -> str:
    """Escape the "1." that begins a line. Discord would take it for a list, and number that by itself."""
    return _LIST_NUMBER.sub(r"\1\\.", text)
