"""Formatting of a message for one recipient: it is translated, and the platform's markup renders each argument.

User input can never add formatting or ping anyone. It is sanitised, escaped by the markup, and isolated if
its writing direction differs from the sentence's.
"""

from __future__ import annotations
import logging
import re
import unicodedata
from collections.abc import Callable
from dataclasses import replace
from datetime import UTC
from datetime import datetime
from datetime import timedelta
from fractions import Fraction
from functools import cache
from functools import lru_cache
from typing import Protocol
from typing import assert_never
from bot.addresses import AccountRef
from bot.addresses import ChannelRef
from bot.addresses import MessageRef
from bot.dates.timezones import get_city_name
from bot.dates.timezones import get_timezone
from bot.frozen import frozen
from bot.i18n import Bold
from bot.i18n import Code
from bot.i18n import Deadline
from bot.i18n import DueDate
from bot.i18n import LazyText
from bot.i18n import Link
from bot.i18n import LongDate
from bot.i18n import Plural
from bot.i18n import Quoted
from bot.i18n import RelativeTime
from bot.i18n import ShortDate
from bot.i18n import ShortDateTime
from bot.i18n import ShortDay
from bot.i18n import StakeholderName
from bot.i18n import Text
from bot.i18n import TextArg
from bot.i18n import TextList
from bot.i18n import TimezoneCity
from bot.i18n import catalog
from bot.i18n import source_of
from bot.i18n.translated import in_language
from bot.models.interactions import UserLocale
from bot.models.members import OFFERED_STAKEHOLDERS
from bot.rendering.text_width import FIRST_WIDE

log = logging.getLogger(__name__)

_PLACEHOLDER = re.compile(r"\{([A-Za-z_]\w*)\}")

_ISOLATE, _END_OF_ISOLATE = "\u2068", "\u2069"
_RIGHT_TO_LEFT = frozenset(("R", "AL", "AN"))
_AS_TYPED = dict.fromkeys("⟦〚⟬〘〖⦃⦅｟⦇⦋⦍⦏⁅⹕⹗", "[") | dict.fromkeys("⟧〛⟭〙〗⦄⦆｠⦈⦌⦎⦐⁆⹖⹘", "]")
"""Plain replacements for the brackets reserved for badges (`phrases.with_badge`), and for their lookalikes."""
_DISTURBING = re.compile(
    f"[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029\u202a-\u202e\u2066-\u206f\ud800-\udfff{''.join(_AS_TYPED)}]"
)
_NEW_LINES = frozenset("\r\x0b\x0c\x85\u2028\u2029")
_UNKNOWN = "\ufffd"
_NUMBERED = re.compile(r"[A-Z0-9]{6,}", re.ASCII)
"""A platform's channel id, which means nothing to a user."""
_QUOTED_OR_PARAMETER = re.compile(
    r'"(?:[^"\\]|\\.)*"|[“„«][^”“»]*[”“»]|(?P<name>(?<![^\s\[])[a-z_]+:(?!/))', re.DOTALL
)
"""A quoted text with its escapes, as the tokenizer reads it, or a parameter name at the start of a word."""
_PRIVATELY = Text("a private conversation")
_ENDS = (".", "?", "!")
_WITHOUT_BLANKS = frozenset(("zh", "ja"))
"""Languages that put no space between sentences."""
_OWN_END = (RelativeTime, ShortDateTime, DueDate, ShortDay, Text)
"""Argument types whose output may already end with a full stop."""


class Markup(Protocol):
    """A platform's way of rendering the parts of a message. Every result is safe to send as it is."""

    def words(self, text: str, reader: UserLocale) -> str:
        """Render the bot's own words, numbers and punctuation."""
        ...

    def typed(self, text: str) -> str:
        """Render user input exactly as written, without formatting, disguised links or pings.

        The text has already been sanitised, but may contain line breaks and tabs.
        """
        ...

    def code(self, text: str, reader: UserLocale) -> str:
        """Render a command or a short id."""
        ...

    def bold(self, written: str) -> str:
        """Emphasise text that has already been rendered."""
        ...

    def link(self, written: str, to: MessageRef | str) -> str:
        """Link already rendered text to a message on this platform, or to a URL."""
        ...

    def mention(self, account: AccountRef) -> str:
        """Render a mention, which pings if the account is on this platform."""
        ...

    def channel(self, channel: ChannelRef, reader: UserLocale) -> str:
        """Render a reference to a channel, which is a link if the channel is on this platform."""
        ...

    def moment(self, at: datetime, reader: UserLocale) -> str:
        """Render a full date and time in the recipient's time zone."""

    def day(self, at: datetime, reader: UserLocale) -> str:
        """Render the full date of an instant in the recipient's time zone."""
        ...

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        """Render a short date argument as compactly as the platform allows."""
        ...


@frozen
class PlainMarkup:
    """The markup for unformatted text, used in terminals and notifications."""

    named: Callable[[AccountRef], str] | None = None
    """A function that returns an account's display name, for platforms whose user ids are not names."""
    distances: bool = False
    """Whether to add relative times. They suit text that is read at once, but would go stale on a button."""

    def words(self, text: str, reader: UserLocale) -> str:
        """Return the text unchanged."""
        return text

    def typed(self, text: str) -> str:
        """Return the text unchanged, because plain text needs no escaping."""
        return text

    def code(self, text: str, reader: UserLocale) -> str:
        """Return the command or short id unchanged."""
        return text

    def bold(self, written: str) -> str:
        """Return the text without emphasis."""
        return written

    def link(self, written: str, to: MessageRef | str) -> str:
        """Return the link's text without its target."""
        return written

    def mention(self, account: AccountRef) -> str:
        """Render an account as "@name"."""
        return f"@{sanitize(self.named(account) if self.named else account.user)}"

    def channel(self, channel: ChannelRef, reader: UserLocale) -> str:
        """Render a channel as "#name", or describe it if it is private or only has an opaque id."""
        if channel.is_private:
            return format_text(_PRIVATELY, reader, self)
        if _NUMBERED.fullmatch(channel.channel):
            return format_text(
                Text("a channel on {platform}", platform=channel.platform.capitalize()), reader, self
            )
        return f"#{sanitize(channel.channel)}"

    def moment(self, at: datetime, reader: UserLocale) -> str:
        """Render a full date and time, followed by the city or offset of the time zone."""
        return spelt(at, reader)

    def day(self, at: datetime, reader: UserLocale) -> str:
        """Render a date with its weekday and year."""
        return catalog.day(on_clock(at, reader)[0], reader.language)

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        """Render a short date, followed by the relative time in brackets if `show_relative` is set."""
        relative = away(date, reader) if self.distances else ""
        if not relative:
            return format_short_date(date, reader)
        return format_short_date(date, reader) + (
            f"（{relative}）" if reader.language[:2] in _WITHOUT_BLANKS else f" ({relative})"
        )


_PLAIN = PlainMarkup()
_CLOSED = re.compile(r"(</\w+>)+$")
"""The closing HTML tags that follow a date on a web page."""


def format_text(words: LazyText, reader: UserLocale, markup: Markup) -> str:
    """Translate a message into the recipient's language and render it with a markup.

    Raises:
        ValueError: The template names an argument that was not given. This is always a programming error,
            and never caused by a translation.
    """
    if isinstance(words, Text) and reader.language == catalog.SOURCE_LANGUAGE:
        before, rest = _pieces(words.source)
    else:
        before, rest = _pieces(_template(words, reader.language))
    rendered, args = markup.words(before, reader) if before else "", words.args
    for name, after in rest:
        if name not in args:
            raise ValueError(f"no argument {name!r} for {source_of(words)!r}")
        arg = args[name]
        rendered += _argument(arg, reader, markup)
        if after:
            if after[0] == "." and isinstance(arg, _OWN_END) and _CLOSED.sub("", rendered).endswith(_ENDS):
                after = after[1:]  # "8 déc." or a question already ends the sentence.
            if after[:1] == " " and _is_row(rendered[-1:], after[1:2], reader):
                after = after[1:]
            rendered += markup.words(after, reader)
    return rendered


def _is_row(last: str, first: str, reader: UserLocale) -> bool:
    """Return whether to drop a space between wide characters, or after wide punctuation.

    The space in `周五 23:59` is kept.
    """
    is_wide = last > FIRST_WIDE and (first > FIRST_WIDE or not last.isalnum())
    return is_wide and reader.language[:2] in _WITHOUT_BLANKS


def _argument(arg: TextArg, reader: UserLocale, markup: Markup) -> str:
    match arg:
        case str():
            text = sanitize(arg if type(arg) is str else in_language(arg, reader.reads, reader.language))
            return _isolated(text, markup.typed(text), reader)
        case int():
            return markup.words(catalog.number(arg, reader.language), reader)
        case Text() | Plural():
            return format_text(arg, reader, markup)
        case Code():
            code = sanitize(arg.text if isinstance(arg.text, str) else format_text(arg.text, reader, _PLAIN))
            return _isolated(code, markup.code(translate_parameters(code, reader.language), reader), reader)
        case Bold():
            return markup.bold(_argument(arg.arg, reader, markup))
        case Quoted():
            return _argument(arg.arg, reader, markup).replace("\n", "\n│ ")
        case Link():
            return markup.link(_argument(arg.arg, reader, markup), arg.to)
        case datetime():
            return markup.moment(arg, reader)
        case timedelta():
            return markup.words(_distance(arg, reader), reader)
        case RelativeTime() | ShortDateTime() | DueDate() | ShortDay():
            return markup.date(arg, reader)
        case LongDate():
            return markup.day(arg.at, reader)
        case Deadline():
            return _deadline(arg.at, reader, markup)
        case TimezoneCity():
            city_name = city(arg.zone, reader)
            return _isolated(city_name, markup.typed(city_name), reader)
        case StakeholderName():
            name = sanitize(_usual_name(arg.name, reader.language))
            return _isolated(name, markup.typed(name), reader)
        case AccountRef():
            mention = markup.mention(arg)
            return _isolated(mention, mention, reader)
        case ChannelRef():
            channel = markup.channel(arg, reader)
            return _isolated(channel, channel, reader)
        case TextList():
            items = [_argument(item, reader, markup) for item in arg.items]
            return catalog.joined(items, reader.language, alternatives=arg.alternatives)
        case Fraction():  # Checked last, because `isinstance` is slow for `Fraction`.
            return markup.words(catalog.number(arg, reader.language), reader)
        case _:
            assert_never(arg)


def _usual_name(name: str, language: str) -> str:
    """Translate the name of a standard stakeholder group, and return any other name unchanged."""
    source = _usual_names().get(catalog.fold_text(name))
    if source is None:
        return name
    translated = catalog.translate(source, language)
    if catalog.fold_text(name) == catalog.fold_text(translated):
        return name
    return translated if name[:1].isupper() else translated[:1].lower() + translated[1:]


@cache
def _usual_names() -> dict[str, str]:
    """Map the standard stakeholder group names of all languages to their English source text."""
    pairs = [
        (stakeholder.source, language)
        for stakeholder in OFFERED_STAKEHOLDERS
        for language in catalog.list_languages()
    ]
    return {catalog.fold_text(catalog.translate(source, language)): source for source, language in pairs}


def translate_parameters(line: str, language: str) -> str:
    """Translate the parameter names in a command line, and leave their values alone: `clôture:"due:friday"`.

    The line must be plain text, because markup escapes the quotes.
    """
    if language == catalog.SOURCE_LANGUAGE or ":" not in line:
        return line
    return _QUOTED_OR_PARAMETER.sub(
        lambda match: catalog.translate(match[0], language) if match["name"] else match[0], line
    )


# Dates and times


def spelt(at: datetime, reader: UserLocale) -> str:
    """Format an instant in the recipient's time zone: "Tuesday 1 December 2026, 15:00 in Paris"."""
    local = on_clock(at, reader)[0]
    text = Text("{day}, {time}", day=catalog.day(local, reader.language), time=f"{local:%H:%M}")
    return _with_place(format_text(text, reader, _PLAIN), at, reader)


def _with_place(moment: str, at: datetime, reader: UserLocale) -> str:
    """Append the city or offset of the time zone, and both in the hour that daylight saving repeats."""
    local, timezone = on_clock(at, reader)
    if timezone.startswith("UTC"):
        return f"{moment} {timezone}"
    text = format_text(
        Text("{moment} in {place}", moment=moment, place=TimezoneCity(timezone)), reader, _PLAIN
    )
    is_repeated = local.utcoffset() != local.replace(fold=1 - local.fold).utcoffset()
    return f"{text} (UTC{local.isoformat()[-6:]})" if is_repeated else text


def format_short_date(date: ShortDate, reader: UserLocale) -> str:
    """Format a date as "Tue 8 Dec, 12:00" or "Tue 8 Dec", adding the year unless it is the current one."""
    local = day_of(date, reader) if isinstance(date, DueDate | ShortDay) else on_clock(date.at, reader)[0]
    this_year = reader.now is not None and on_clock(reader.now, reader)[0].year == local.year
    day = catalog.short_day(local, reader.language, year=not this_year)
    if isinstance(date, DueDate | ShortDay):
        return day
    time = f"{local.hour:02}:{local.minute:02}"
    if reader.language == catalog.SOURCE_LANGUAGE:
        return f"{day}, {time}"
    return format_text(Text("{day}, {time}", day=day, time=time), reader, _PLAIN)


def format_date_with_city(date: ShortDate, reader: UserLocale) -> str:
    """Format a short date, adding the time zone's city to a time: "Tue 15 Dec, 18:00 in Accra".

    This form is used in notifications and outside chat platforms.
    """
    text = format_short_date(date, reader)
    return text if isinstance(date, DueDate | ShortDay) else _with_place(text, date.at, reader)


def city(zone: str, reader: UserLocale) -> str:
    """Return the city of a time zone in the recipient's language, or its offset if it has no city."""
    if "/" not in zone or catalog.negotiate_language(reader.language) == catalog.SOURCE_LANGUAGE:
        return get_city_name(zone)
    return catalog.city(zone, reader.language)


def away(date: ShortDate, reader: UserLocale) -> str:
    """Format how far a date is from now: "in 7 days", "today".

    Returns "" for date types that are never shown as relative, or if the locale has no current time.
    """
    if reader.now is None or isinstance(date, ShortDateTime | ShortDay):
        return ""
    if isinstance(date, RelativeTime):
        delta = date.at - reader.now
        if abs(delta) >= _COUNTED_IN_DAYS:
            delta = on_clock(date.at, reader)[0].date() - on_clock(reader.now, reader)[0].date()
        return _distance(delta, reader)
    days = day_of(date, reader).date() - on_clock(reader.now, reader)[0].date()
    return _distance(days, reader) if days else format_text(_TODAY, reader, _PLAIN)


def day_of(date: DueDate | ShortDay, reader: UserLocale) -> datetime:
    """Convert a date argument to its own time zone, or to the recipient's if it has none."""
    return on_clock(date.at, replace(reader, zone=date.zone) if date.zone else reader)[0]


def _deadline(at: datetime, reader: UserLocale, markup: Markup) -> str:
    """Render an instant in local time, followed by UTC unless it is already shown in UTC."""
    rendered = markup.moment(at, reader)
    if on_clock(at, reader)[1] == "UTC" and "UTC" in rendered:
        return rendered
    return rendered + markup.words(f" ({at.astimezone(UTC):%Y-%m-%d %H:%M} UTC)", reader)


def on_clock(at: datetime, reader: UserLocale) -> tuple[datetime, str]:
    """Return an instant in the recipient's time zone, with that zone's name. An unknown zone gives UTC.

    Raises:
        ValueError: The datetime is naive.
    """
    if at.tzinfo is None:
        raise ValueError(f"a moment without a zone: {at}")
    try:
        local = at.astimezone(get_timezone(reader.zone))
    except (KeyError, ValueError):
        # Time zones are occasionally renamed or removed. The instant is still correct in UTC.
        log.warning("there is no zone %r", reader.zone, extra={"action": "unknown_zone"})
        return at.astimezone(UTC), "UTC"
    return local, f"UTC{reader.zone}" if reader.zone[:1] in ("+", "-") else reader.zone


def _distance(delta: timedelta, reader: UserLocale) -> str:
    if abs(delta) < timedelta(seconds=1):
        return catalog.translate(_NOW.source, reader.language)
    return catalog.distance(delta, reader.language)


_COUNTED_IN_DAYS = timedelta(days=3)
"""The distance from which calendar days are counted: Tuesday morning to the next Tuesday evening is 7 days, not 8."""
_NOW = Text("now")
_TODAY = Text("today")


# User input


def sanitize(typed: str) -> str:
    """Replace or remove control characters, badge brackets and bidirectional overrides in user input.

    Tabs, line breaks, joiners and single-character direction marks are kept.
    """
    if not _DISTURBING.search(typed):
        return typed
    return _DISTURBING.sub(_harmless, typed.replace("\r\n", "\n"))


def _harmless(match: re.Match[str]) -> str:
    character = match[0]
    if character in _AS_TYPED:
        return _AS_TYPED[character]
    if character in _NEW_LINES:
        return "\n"
    code = ord(character)
    if code < 0x20:
        return chr(0x2400 + code)
    if code == 0x7F:
        return "\u2421"
    return "" if 0x202A <= code <= 0x206F else _UNKNOWN


def _isolated(raw: str, written: str, reader: UserLocale) -> str:
    """Wrap rendered text in Unicode isolates if `raw` has letters of the opposite writing direction.

    An isolate ends at a line break, so each line is wrapped separately.
    """
    if reader.language == catalog.SOURCE_LANGUAGE and raw.isascii():
        return written
    if not _runs_against(raw, catalog.get_text_direction(catalog.negotiate_language(reader.language))):
        return written
    return "\n".join(f"{_ISOLATE}{line}{_END_OF_ISOLATE}" if line else "" for line in written.split("\n"))


def _runs_against(text: str, direction: str) -> bool:
    if direction == "rtl":
        return any(unicodedata.bidirectional(character) == "L" for character in text)
    return not text.isascii() and any(
        unicodedata.bidirectional(character) in _RIGHT_TO_LEFT for character in text
    )


# Translations


def placeholders(source: str) -> frozenset[str]:
    """Return the names of the placeholders in a template."""
    return frozenset(_PLACEHOLDER.findall(source))


def same_placeholders(translation: str, *sources: str) -> bool:
    """Return whether a translation uses exactly the placeholders of its source.

    A plural form may omit the number ("one ballot"), and any placeholder that only one of the two sources has.
    """
    named = [placeholders(source) for source in sources]
    free = {"n"} if len(sources) > 1 else set()
    return (
        frozenset.intersection(*named) - free <= placeholders(translation) <= frozenset.union(*named) | free
    )


def _template(words: LazyText, language: str) -> str:
    match words:
        case Text():
            return _checked(catalog.translate(words.source, language, words.context), language, words.source)
        case Plural():
            translation = catalog.translate_plural(words.one, words.many, words.n, language)
            return _checked(
                translation, language, words.one if words.n == 1 else words.many, words.one, words.many
            )
        case _:
            assert_never(words)


@lru_cache(maxsize=4096)
def _checked(translation: str, language: str, source: str, *sources: str) -> str:
    """Return the translation, or log an error and return the source if their placeholders differ."""
    if same_placeholders(translation, *(sources or (source,))):
        return translation
    log.error("wrong placeholders in %s: %r", language, translation, extra={"action": "bad_translation"})
    return source


@lru_cache(maxsize=4096)
def _pieces(template: str) -> tuple[str, tuple[tuple[str, str], ...]]:
    """Split a template into its leading text and pairs of a placeholder name and the text after it."""
    before, *rest = _PLACEHOLDER.split(template)
    return before, tuple(zip(rest[::2], rest[1::2], strict=True))
