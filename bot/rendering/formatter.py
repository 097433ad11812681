"""Writing words for one reader: the translation first, then each argument by the platform's markup.

What people typed never formats and never pings. It is cleaned, escaped by the platform, and isolated where it
runs the other way.
"""

from __future__ import annotations

import logging
import re
import unicodedata
from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from fractions import Fraction
from functools import cache, lru_cache
from typing import Protocol, assert_never

from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.dates.timezones import get_city_name, get_timezone
from bot.frozen import frozen
from bot.i18n import (
    Bold,
    Code,
    Deadline,
    DueDate,
    LazyText,
    Link,
    LongDate,
    Plural,
    Quoted,
    RelativeTime,
    ShortDate,
    ShortDateTime,
    ShortDay,
    StakeholderName,
    Text,
    TextArg,
    TextList,
    TimezoneCity,
    catalog,
    source_of,
)
from bot.i18n.translated import in_language
from bot.models.interactions import UserLocale
from bot.models.members import OFFERED_STAKEHOLDERS
from bot.rendering.text_width import FIRST_WIDE

log = logging.getLogger(__name__)

_PLACEHOLDER = re.compile(r"\{([A-Za-z_]\w*)\}")

_ISOLATE, _END_OF_ISOLATE = "\u2068", "\u2069"
_RIGHT_TO_LEFT = frozenset(("R", "AL", "AN"))
_AS_TYPED = dict.fromkeys("⟦〚⟬〘〖⦃⦅｟⦇⦋⦍⦏⁅⹕⹗", "[") | dict.fromkeys("⟧〛⟭〙〗⦄⦆｠⦈⦌⦎⦐⁆⹖⹘", "]")
"""The first brackets are ours (`phrases.with_badge`). Who types them, or others that look so, gets plain ones."""
_DISTURBING = re.compile(
    f"[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028\u2029\u202a-\u202e\u2066-\u206f\ud800-\udfff{''.join(_AS_TYPED)}]"
)
_NEW_LINES = frozenset("\r\x0b\x0c\x85\u2028\u2029")
_UNKNOWN = "\ufffd"
_NUMBERED = re.compile(r"[A-Z0-9]{6,}", re.ASCII)
"""The id of a channel. Nobody knows these by heart."""
_QUOTED_OR_PARAMETER = re.compile(
    r'"(?:[^"\\]|\\.)*"|[“„«][^”“»]*[”“»]|(?P<name>(?<![^\s\[])[a-z_]+:(?!/))', re.DOTALL
)
"""A quoted text with its escapes, as the tokenizer reads it, or a parameter name at the start of a word."""
_PRIVATELY = Text("a private conversation")
_ENDS = (".", "?", "!")
_WITHOUT_BLANKS = frozenset(("zh", "ja"))
"""Languages with no blank between sentences."""
_OWN_END = (RelativeTime, ShortDateTime, DueDate, ShortDay, Text)
"""Arguments that may end with a full stop of their own."""


class Markup(Protocol):
    """How one platform writes the parts of a sentence. Every result is ready to be sent."""

    def words(self, text: str, reader: UserLocale) -> str:
        """Words, numbers and punctuation of our own."""
        ...

    def typed(self, text: str) -> str:
        """What a person typed, already without control characters; new lines and tabs are left. It
        must come out exactly: no formatting, no link that hides its address, no ping."""
        ...

    def code(self, text: str, reader: UserLocale) -> str:
        """Something to type, or a short id."""
        ...

    def bold(self, written: str) -> str:
        """Sets off what is written already."""
        ...

    def link(self, written: str, to: MessageRef | str) -> str:
        """What is written already, and leads to a message on this platform, or to a URL."""
        ...

    def mention(self, account: AccountRef) -> str:
        """A mention that pings, where the account is on this platform."""
        ...

    def channel(self, channel: ChannelRef, reader: UserLocale) -> str:
        """A mention of a channel that can be followed, where it is on this platform."""
        ...

    def moment(self, at: datetime, reader: UserLocale) -> str: ...

    def day(self, at: datetime, reader: UserLocale) -> str:
        """The calendar day of a moment in the reader's zone."""
        ...

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        """As short as it can be."""
        ...


@frozen
class PlainMarkup:
    """No markup at all: for terminals and notifications."""

    named: Callable[[AccountRef], str] | None = None
    """Gives the name of an account where its address is not what people call it."""
    distances: bool = False
    """Says how far away a moment is: for what is read when it is written, and not later on a button."""

    def words(self, text: str, reader: UserLocale) -> str:
        return text

    def typed(self, text: str) -> str:
        return text

    def code(self, text: str, reader: UserLocale) -> str:
        return text

    def bold(self, written: str) -> str:
        return written

    def link(self, written: str, to: MessageRef | str) -> str:
        return written

    def mention(self, account: AccountRef) -> str:
        return f"@{sanitize(self.named(account) if self.named else account.user)}"

    def channel(self, channel: ChannelRef, reader: UserLocale) -> str:
        if channel.is_private:
            return format_text(_PRIVATELY, reader, self)
        if _NUMBERED.fullmatch(channel.channel):
            return format_text(
                Text("a channel on {platform}", platform=channel.platform.capitalize()), reader, self
            )
        return f"#{sanitize(channel.channel)}"

    def moment(self, at: datetime, reader: UserLocale) -> str:
        return spelt(at, reader)

    def day(self, at: datetime, reader: UserLocale) -> str:
        return catalog.day(on_clock(at, reader)[0], reader.language)

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        distance = away(date, reader) if self.distances else ""
        if not distance:
            return format_short_date(date, reader)
        return format_short_date(date, reader) + (
            f"（{distance}）" if reader.language[:2] in _WITHOUT_BLANKS else f" ({distance})"
        )


_PLAIN = PlainMarkup()
_CLOSED = re.compile(r"(</\w+>)+$")
"""What a page puts behind a date."""


def format_text(words: LazyText, reader: UserLocale, markup: Markup) -> str:
    """The message in the reader's language. Raises ValueError when an argument is missing that the
    text names: a mistake in our code, never in a translation."""
    if isinstance(words, Text) and reader.language == catalog.SOURCE_LANGUAGE:
        before, rest = _pieces(words.source)
    else:
        before, rest = _pieces(_template(words, reader.language))
    written, args = markup.words(before, reader) if before else "", words.args
    for name, after in rest:
        if name not in args:
            raise ValueError(f"no argument {name!r} for {source_of(words)!r}")
        arg = args[name]
        written += _argument(arg, reader, markup)
        if after:
            if after[0] == "." and isinstance(arg, _OWN_END) and _CLOSED.sub("", written).endswith(_ENDS):
                after = after[1:]  # "8 déc." ends the sentence, and so does a question.
            if after[:1] == " " and _is_row(written[-1:], after[1:2], reader):
                after = after[1:]
            written += markup.words(after, reader)
    return written


def _is_row(last: str, first: str, reader: UserLocale) -> bool:
    """Whether two wide signs meet, or one that ends a sentence is last. `周五 23:59` keeps its blank."""
    is_wide = last > FIRST_WIDE and (first > FIRST_WIDE or not last.isalnum())
    return is_wide and reader.language[:2] in _WITHOUT_BLANKS


def _argument(arg: TextArg, reader: UserLocale, markup: Markup) -> str:
    match arg:
        case str():
            typed = sanitize(arg if type(arg) is str else in_language(arg, reader.reads, reader.language))
            return _isolated(typed, markup.typed(typed), reader)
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
            place = city(arg.zone, reader)
            return _isolated(place, markup.typed(place), reader)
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
        case Fraction():  # The last one: what is no `Fraction` is slow to tell.
            return markup.words(catalog.number(arg, reader.language), reader)
        case _:
            assert_never(arg)


def _usual_name(name: str, language: str) -> str:
    """As it was typed, unless the reader's language has another word for it."""
    source = _usual_names().get(catalog.fold_text(name))
    if source is None or catalog.fold_text(name) == catalog.fold_text(
        ours := catalog.translate(source, language)
    ):
        return name
    return ours if name[:1].isupper() else ours[:1].lower() + ours[1:]


@cache
def _usual_names() -> dict[str, str]:
    """The English text for each name, in any of our languages."""
    every = [
        (each.source, language) for each in OFFERED_STAKEHOLDERS for language in catalog.list_languages()
    ]
    return {catalog.fold_text(catalog.translate(source, language)): source for source, language in every}


def translate_parameters(line: str, language: str) -> str:
    """Translate the parameter names in a command line, and leave their values alone: `clôture:"due:friday"`.

    The line must be plain text, because markup escapes the quotes.
    """
    if language == catalog.SOURCE_LANGUAGE or ":" not in line:
        return line
    return _QUOTED_OR_PARAMETER.sub(
        lambda match: catalog.translate(match[0], language) if match["name"] else match[0], line
    )


# Moments


def spelt(at: datetime, reader: UserLocale) -> str:
    """A moment spelt out, on the reader's clock: "Tuesday 1 December 2026, 15:00 in Paris"."""
    local = on_clock(at, reader)[0]
    text = Text("{day}, {time}", day=catalog.day(local, reader.language), time=f"{local:%H:%M}")
    return _with_place(format_text(text, reader, _PLAIN), at, reader)


def _with_place(moment: str, at: datetime, reader: UserLocale) -> str:
    """In the hour that autumn repeats, the offset tells which of the two it is."""
    local, zone = on_clock(at, reader)
    if zone.startswith("UTC"):
        return f"{moment} {zone}"
    text = format_text(Text("{moment} in {place}", moment=moment, place=TimezoneCity(zone)), reader, _PLAIN)
    is_repeated = local.utcoffset() != local.replace(fold=1 - local.fold).utcoffset()
    return f"{text} (UTC{local.isoformat()[-6:]})" if is_repeated else text


def format_short_date(date: ShortDate, reader: UserLocale) -> str:
    """As "Tue 8 Dec, 12:00", and a whole day as "Tue 8 Dec". With the year, unless it is the present one."""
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
    """With the place whose clock it is, outside chats and in notifications: "Tue 15 Dec, 18:00 in Accra"."""
    text = format_short_date(date, reader)
    return text if isinstance(date, DueDate | ShortDay) else _with_place(text, date.at, reader)


def city(zone: str, reader: UserLocale) -> str:
    """The place of a zone, or its offset."""
    if "/" not in zone or catalog.negotiate_language(reader.language) == catalog.SOURCE_LANGUAGE:
        return get_city_name(zone)
    return catalog.city(zone, reader.language)


def away(date: ShortDate, reader: UserLocale) -> str:
    """How far away it is: "in 7 days", "today". Empty for dates that are not shown so, or if the present is not
    known."""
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
    """On the clock by which the day is meant."""
    return on_clock(date.at, replace(reader, zone=date.zone) if date.zone else reader)[0]


def _deadline(at: datetime, reader: UserLocale, markup: Markup) -> str:
    """The moment, and behind it the same in UTC, if it is not in UTC already."""
    moment = markup.moment(at, reader)
    if on_clock(at, reader)[1] == "UTC" and "UTC" in moment:
        return moment
    return moment + markup.words(f" ({at.astimezone(UTC):%Y-%m-%d %H:%M} UTC)", reader)


def on_clock(at: datetime, reader: UserLocale) -> tuple[datetime, str]:
    """The moment on the reader's clock, and the name of that clock."""
    if at.tzinfo is None:
        raise ValueError(f"a moment without a zone: {at}")
    try:
        local = at.astimezone(get_timezone(reader.zone))
    except (KeyError, ValueError):
        # Zones are renamed and removed now and then; the moment itself is still right.
        log.warning("there is no zone %r", reader.zone, extra={"action": "unknown_zone"})
        return at.astimezone(UTC), "UTC"
    return local, f"UTC{reader.zone}" if reader.zone[:1] in ("+", "-") else reader.zone


def _distance(delta: timedelta, reader: UserLocale) -> str:
    if abs(delta) < timedelta(seconds=1):
        return catalog.translate(_NOW.source, reader.language)
    return catalog.distance(delta, reader.language)


_COUNTED_IN_DAYS = timedelta(days=3)
"""From there on people count by the calendar: Tuesday morning to Tuesday evening is 7 days, not 8."""
_NOW = Text("now")
_TODAY = Text("today")


# What people typed


def sanitize(typed: str) -> str:
    """What a person typed, without control characters, our own brackets, and marks that turn the direction of
    reading. Tabs and new lines, joiners and direction marks of single letters stay."""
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
    """`written`, set off from the sentence when `raw` has letters of the other direction. An isolate
    ends with its line, so each line has its own."""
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
    """The arguments that a text names."""
    return frozenset(_PLACEHOLDER.findall(source))


def same_placeholders(translation: str, *sources: str) -> bool:
    """Whether a translation names exactly the arguments of its source. One plural form may leave out
    the number itself ("one ballot"), and what its singular or plural leaves out."""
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
    """The translation, or the source when it names other arguments."""
    if same_placeholders(translation, *(sources or (source,))):
        return translation
    log.error("wrong placeholders in %s: %r", language, translation, extra={"action": "bad_translation"})
    return source


@lru_cache(maxsize=4096)
def _pieces(template: str) -> tuple[str, tuple[tuple[str, str], ...]]:
    """The words before the first argument, then each argument by its name, with the words behind it."""
    before, *rest = _PLACEHOLDER.split(template)
    return before, tuple(zip(rest[::2], rest[1::2], strict=True))
