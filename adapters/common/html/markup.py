"""Inline markup for HTML pages and for emails.

User input is escaped and otherwise unchanged. Only its http(s) URLs become links, with the URL as link text.
"""

import re
from collections.abc import Callable
from dataclasses import field, replace
from datetime import UTC, datetime
from functools import cache
from html import escape
from typing import override

from jinja2 import Environment, PackageLoader, StrictUndefined

from bot.addresses import GROUP_ID_LINK_PREFIX, WEB_PLATFORM, AccountRef, ChannelRef, MessageRef
from bot.contracts.interactions import UserLocale
from bot.frozen import frozen
from bot.i18n import LazyText, ShortDateArg, ShortDateTime, ShortDay
from bot.i18n.formats import format_medium_date
from bot.rendering.formatter import (
    PLAIN_MARKUP,
    PlainMarkup,
    format_badge_label,
    format_date_with_city,
    format_short_date,
)
from bot.rendering.local_time import is_repeated_time, localize_date_argument, localize_datetime
from bot.rendering.user_input import render_text_with_urls

_MAX_BADGE_WORDS = 2
_SHORT_ID = re.compile(r"[A-Z]-[1-9][0-9]*")
_URL = re.compile(r"https?://[^\s<>\"']*[^\s<>\"'.,:;!?)\]}]", re.IGNORECASE)
_LINK_TAG = re.compile(r"<a ")


@cache
def _get_inline_macro(name: str) -> Callable[..., str]:
    # The environment of pages prints texts with this module's markup, so it cannot be used here.
    environment = Environment(loader=PackageLoader("adapters.common"), autoescape=True, undefined=StrictUndefined)
    macro: Callable[..., str] = getattr(environment.get_template("inline.html").module, name)
    return macro


def render_inline(name: str, *args: str) -> str:
    """Render a macro of `inline.html` as a plain string, which does not escape what is joined to it."""
    return str(_get_inline_macro(name)(*args))


def render_code_element(text: str) -> str:
    """Render text as an escaped `<code>` element."""
    return render_inline("code", text)


@frozen
class HtmlMarkup:
    """Inline markup as HTML.

    Line breaks are kept. The caller converts them to `<br>` once the text is complete.
    """

    group_url_path: str = ""
    """The group's URL path, such as `/harmattan`. Short ids link to their pages below it."""
    current_short_id: str = ""
    """The short id of the entity on the current page, which is not linked to itself."""
    command_renderer: Callable[[str], str] = render_code_element
    """Renders text that a chat user would be told to type."""

    def render_trusted_text(self, text: str, locale: UserLocale) -> str:
        """Escape translated text."""
        return escape(text, quote=False) if "<" in text or "&" in text else text

    def render_user_text(self, text: str) -> str:
        """Escape user input, and turn its URLs into `nofollow` links."""
        if text.isalnum():  # Fast path: most input is a single name or word.
            return text
        if "://" not in text:
            return escape(text)
        return render_text_with_urls(text, _URL, escape, lambda url: render_inline("user_link", url))

    def render_code(self, text: str, locale: UserLocale) -> str:
        """Render a short id as a link to its page, and other code with `command_renderer`.

        A short id is not linked on its own page, or if the group's path is unknown.
        """
        if not _SHORT_ID.fullmatch(text):
            return self.command_renderer(text)
        isolated = render_inline("isolate", text)
        return (
            render_inline("link", f"{self.group_url_path}/{text}", isolated)
            if self.group_url_path and text != self.current_short_id
            else isolated
        )

    def render_bold(self, rendered: str) -> str:
        """Wrap non-empty HTML in `<strong>`."""
        return render_inline("bold", rendered) if rendered else ""

    def render_change(self, rendered: str, *, is_inserted: bool) -> str:
        """Emphasise inserted words, and strike out deleted ones."""
        return render_inline("inserted" if is_inserted else "deleted", rendered)

    def render_badge(self, badge: LazyText, locale: UserLocale) -> str:
        """Render the bot's note on user text, such as "guest", as a badge."""
        return render_inline("badge", format_badge_label(badge, locale))

    def render_quotation(self, rendered: str) -> str:
        """Set lines of user text apart, with an element that is allowed inside a paragraph."""
        return render_inline("quotation", rendered)

    def render_link(self, rendered: str, target: MessageRef | str) -> str:
        """Link HTML to a URL or to a page of this site.

        Chat messages, the current page and HTML that already contains a link are not linked.
        """
        if isinstance(target, str):
            return render_inline("link", target, rendered)
        if (
            target.channel.platform != WEB_PLATFORM
            or _LINK_TAG.search(rendered)
            or (self.current_short_id and target.message == self.current_short_id)
        ):
            return rendered
        group = (
            self.group_url_path[1:]
            if self.group_url_path and target.channel.channel[:1] == GROUP_ID_LINK_PREFIX
            else target.channel.channel
        )
        path = "/".join(filter(None, ("", group, target.message)))
        return render_inline("link", f"/{path}", rendered)

    def render_mention(self, account: AccountRef) -> str:
        """Render a mention as escaped plain text."""
        return escape(PLAIN_MARKUP.render_mention(account))

    def render_channel(self, channel: ChannelRef, locale: UserLocale) -> str:
        """Render a channel reference as escaped plain text."""
        return escape(PLAIN_MARKUP.render_channel(channel, locale))

    def render_datetime(self, instant: datetime, locale: UserLocale) -> str:
        """Render a date and time as a `<time>` element."""
        return _render_time(instant, PLAIN_MARKUP.render_datetime(instant, locale))

    def render_long_date(self, instant: datetime, locale: UserLocale) -> str:
        """Render a day as a `<time>` element."""
        return _render_time(
            instant, PLAIN_MARKUP.render_long_date(instant, locale), localize_datetime(instant, locale)[0]
        )

    def render_short_date(self, date: ShortDateArg, locale: UserLocale) -> str:
        """Render a short date as a `<time>` element, such as "Tue 15 Dec, 18:00 in Accra"."""
        text = format_date_with_city(date, locale)
        if isinstance(date, ShortDay):
            return _render_time(date.instant, text, localize_date_argument(date, locale))
        return _render_time(date.instant, text)


class PageMarkup(HtmlMarkup):
    """Inline markup for a web page. Its footer names the time zone, so its dates do not."""

    @override
    def render_badge(self, badge: LazyText, locale: UserLocale) -> str:
        """Render a note as a badge, or as plain text if it has more than two words in English."""
        if len(format_badge_label(badge, UserLocale("en")).split()) > _MAX_BADGE_WORDS:
            return render_inline("remark", format_badge_label(badge, locale))
        return super().render_badge(badge, locale)

    @override
    def render_datetime(self, instant: datetime, locale: UserLocale) -> str:
        """Render a date and time in their short form."""
        return self.render_short_date(ShortDateTime(instant), locale)

    @override
    def render_long_date(self, instant: datetime, locale: UserLocale) -> str:
        """Render a day in its short form."""
        return self.render_short_date(ShortDay(instant), locale)

    @override
    def render_short_date(self, date: ShortDateArg, locale: UserLocale) -> str:
        """Render a date such as "Fri 15 Jan, 19:00". The hour that daylight saving repeats keeps its offset."""
        if isinstance(date, ShortDay):
            day = localize_date_argument(date, locale)
            is_this_year = locale.now is not None and localize_datetime(locale.now, locale)[0].year == day.year
            text = format_short_date(date, locale) if is_this_year else format_medium_date(day, locale.language)
            return _render_time(date.instant, text, day)
        if is_repeated_time(localize_datetime(date.instant, locale)[0]):
            return super().render_short_date(date, locale)
        return _render_time(date.instant, format_short_date(date, locale))


@frozen
class EmailMarkup(PlainMarkup):
    """Inline markup for the plain text part of one email."""

    shown_times: list[datetime] = field(default_factory=list)

    @override
    def render_short_date(self, date: ShortDateArg, locale: UserLocale) -> str:
        """Format a date. Only the first time of day names its city, and the hour that daylight saving repeats."""
        if not isinstance(date, ShortDay):
            self.shown_times.append(date.instant)
            if len(self.shown_times) > 1 and not is_repeated_time(localize_datetime(date.instant, locale)[0]):
                return format_short_date(date, locale)
        return format_date_with_city(date, locale)

    @override
    def render_link(self, rendered: str, target: MessageRef | str) -> str:
        """Append the URL to the link text, unless the text already contains it."""
        return f"{rendered} {target}" if isinstance(target, str) and target not in rendered else rendered


@frozen
class EmailHtmlMarkup(HtmlMarkup):
    """Inline markup for one email, which names the time zone only with its first time of day."""

    sent_at: datetime | None = None
    """Dates in the year of this instant omit the year."""
    plain: EmailMarkup = field(default_factory=EmailMarkup)

    @override
    def render_short_date(self, date: ShortDateArg, locale: UserLocale) -> str:
        """Render a short date as a `<time>` element."""
        locale = replace(locale, now=self.sent_at)
        if isinstance(date, ShortDay):
            return HtmlMarkup.render_short_date(self, date, locale)
        return _render_time(date.instant, self.plain.render_short_date(date, locale))


class EmailSubjectMarkup(PlainMarkup):
    """Inline markup for the subject of an email."""

    @override
    def render_short_date(self, date: ShortDateArg, locale: UserLocale) -> str:
        """Format a date without its time of day."""
        return format_short_date(date if isinstance(date, ShortDay) else ShortDay(date.instant), locale)


def _render_time(instant: datetime, text: str, day: datetime | None = None) -> str:
    """Render a `<time>` element. If `day` is given, its `datetime` attribute is that local date."""
    iso_value = day.date().isoformat() if day else f"{instant.astimezone(UTC).isoformat()[:16]}Z"
    return render_inline("time", iso_value, text)
