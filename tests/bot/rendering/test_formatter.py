"""Tests for formatting messages and their arguments for a recipient."""

import unicodedata
from datetime import UTC, datetime, timedelta, timezone
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.contracts.interactions import UserLocale
from bot.frozen import frozen
from bot.i18n import (
    Bold,
    Code,
    LazyText,
    Link,
    LongDate,
    ShortDateArg,
    ShortDateTime,
    ShortDay,
    Text,
    TextArg,
    join_and,
    verbatim_text,
)
from bot.rendering import phrases
from bot.rendering.formatter import PlainMarkup, format_text
from tests.support.samples.strategies import CHARACTERS

INSTANT = datetime(2026, 12, 1, 14, 0, tzinfo=UTC)
END_OF_DAY = INSTANT.replace(hour=23, minute=59)
ENGLISH = UserLocale("en", "UTC")
FRENCH = UserLocale("fr", "Europe/Paris")
BADGE_BRACKETS = "⟦⟧〚〛⟬⟭〘〙〖〗⦃⦄⦅⦆｟｠⦇⦈⦋⦌⦍⦎⦏⦐⁅⁆⹕⹖⹗⹘"
"""The brackets that are replaced, because a member could imitate a badge with them."""


def format_plain(message: LazyText, locale: UserLocale = ENGLISH) -> str:
    return format_text(message, locale, PlainMarkup())


def format_argument(value: TextArg, locale: UserLocale = ENGLISH) -> str:
    return format_plain(Text("{value}", value=value), locale)


# Argument types


@pytest.mark.parametrize(
    ("value", "english", "french"),
    [
        ("Ana", "Ana", "Ana"),
        (0, "0", "0"),
        (-7, "-7", "-7"),
        (999, "999", "999"),
        (12345, "12,345", "12\u202f345"),
        (-1234567, "-1,234,567", "-1\u202f234\u202f567"),
        (Fraction(2, 3), "2/3", "2/3"),
        (Fraction(3, 4), "3/4", "3/4"),
        (Fraction(3, 5), "60%", "60\xa0%"),
        (Fraction(7, 10), "70%", "70\xa0%"),
        (Fraction(7, 15), "7/15", "7/15"),
        (Fraction(4000, 2), "2,000", "2\u202f000"),
        (Code("/poll show P-12"), "/poll show P-12", "/poll show P-12"),
        (AccountRef("console", "", "ana"), "@ana", "@ana"),
        (INSTANT, "Tuesday 1 December 2026, 14:00 UTC", "mardi 1er décembre 2026, 15:00 (Paris)"),
        (LongDate(INSTANT), "Tuesday 1 December 2026", "mardi 1er décembre 2026"),
        # The date is the recipient's: 23:00 UTC is already the next day in Paris.
        (LongDate(INSTANT.replace(hour=23)), "Tuesday 1 December 2026", "mercredi 2 décembre 2026"),
        (join_and(), "", ""),
        (join_and("a"), "a", "a"),
        (join_and("a", "b"), "a and b", "a et b"),
        (join_and("a", "{0}", 3), "a, {0} and 3", "a, {0} et 3"),
        (Text("{who}", who="Ana"), "Ana", "Ana"),
    ],
)
def test_each_argument_type_is_formatted(value: TextArg, english: str, french: str) -> None:
    assert (format_argument(value), format_argument(value, FRENCH)) == (english, french)


@pytest.mark.parametrize(
    ("delta", "english", "french"),
    [
        (timedelta(0), "now", "maintenant"),
        (timedelta(seconds=45), "in 45 seconds", "dans 45 secondes"),
        (timedelta(minutes=1), "in 1 minute", "dans 1 minute"),
        (timedelta(seconds=105), "in 2 minutes", "dans 2 minutes"),
        (timedelta(minutes=90), "in 90 minutes", "dans 90 minutes"),
        (timedelta(hours=2), "in 2 hours", "dans 2 heures"),
        (timedelta(hours=24), "in 1 day", "dans 1 jour"),
        (timedelta(hours=36), "in 36 hours", "dans 36 heures"),
        (timedelta(days=3), "in 3 days", "dans 3 jours"),
        (timedelta(days=2) - timedelta(seconds=1), "in 2 days", "dans 2 jours"),
        (timedelta(days=30), "in 30 days", "dans 30 jours"),
        (timedelta(days=365), "in 1 year", "dans 1 an"),
        (timedelta(days=500), "in 500 days", "dans 500 jours"),
        (timedelta(days=-3), "3 days ago", "il y a 3 jours"),
        (timedelta(hours=-36), "36 hours ago", "il y a 36 heures"),
    ],
)
def test_timedelta_is_formatted_as_relative_time(delta: timedelta, english: str, french: str) -> None:
    assert (format_argument(delta), format_argument(delta, FRENCH)) == (english, french)


@given(st.timedeltas(min_value=timedelta(seconds=1), max_value=timedelta(days=4000)))
def test_relative_time_has_bounded_rounding_error(delta: timedelta) -> None:
    _, number, unit = format_argument(delta).split(" ")
    length = {"second": 1, "minute": 60, "hour": 3600, "day": 86400, "year": 31557600}[unit.rstrip("s")]
    expected = int(number.replace(",", "")) * length
    assert abs(expected - delta.total_seconds()) <= delta.total_seconds() / 6 or delta < timedelta(seconds=3)
    assert format_argument(-delta) == f"{number} {unit} ago"


NOW = INSTANT - timedelta(days=7, hours=2)
"""Tuesday 24 November 2026, 12:00 UTC."""


@pytest.mark.parametrize(
    ("date", "english", "french"),
    [
        (ShortDateTime(INSTANT.replace(year=2027)), "Wed 1 Dec 2027, 14:00", "mer. 1er déc. 2027, 15:00"),
        (ShortDateTime(INSTANT), "Tue 1 Dec, 14:00", "mar. 1er déc., 15:00"),
        (ShortDay(INSTANT), "Tue 1 Dec", "mar. 1er déc."),
    ],
)
def test_short_date_omits_the_current_year(date: ShortDateArg, english: str, french: str) -> None:
    console = PlainMarkup()
    message = Text("{date}", date=date)
    assert format_text(message, UserLocale("en", "UTC", NOW), console) == english
    assert format_text(message, UserLocale("fr", "Europe/Paris", NOW), console) == french


def test_full_stop_is_not_doubled() -> None:
    due = Text("{what}.", what=Text("due {day}", day=ShortDay(INSTANT)))
    assert format_plain(due, UserLocale("fr", "Europe/Paris", NOW)).endswith("1er déc.")


def test_short_date_includes_year_if_current_time_is_unknown() -> None:
    assert format_text(Text("{date}", date=ShortDateTime(INSTANT)), ENGLISH, PlainMarkup()) == "Tue 1 Dec 2026, 14:00"


@pytest.mark.parametrize(
    ("zone", "instant", "expected"),
    [
        ("Europe/Paris", INSTANT, "Tuesday 1 December 2026, 15:00 in Paris"),
        ("America/New_York", INSTANT, "Tuesday 1 December 2026, 09:00 in New York"),
        ("Asia/Kathmandu", INSTANT, "Tuesday 1 December 2026, 19:45 in Kathmandu"),
        ("+02:00", INSTANT, "Tuesday 1 December 2026, 16:00 UTC+02:00"),
        ("-09:30", INSTANT, "Tuesday 1 December 2026, 04:30 UTC-09:30"),
        # This hour occurs twice in Paris, so the offset is added.
        (
            "Europe/Paris",
            datetime(2026, 10, 25, 0, 30, tzinfo=UTC),
            "Sunday 25 October 2026, 02:30 in Paris (UTC+02:00)",
        ),
        (
            "Europe/Paris",
            datetime(2026, 10, 25, 1, 30, tzinfo=UTC),
            "Sunday 25 October 2026, 02:30 in Paris (UTC+01:00)",
        ),
        (
            "Europe/Paris",
            datetime(2026, 10, 25, 2, 30, tzinfo=UTC),
            "Sunday 25 October 2026, 03:30 in Paris",
        ),
        ("UTC", INSTANT.astimezone(timezone(timedelta(hours=-5))), "Tuesday 1 December 2026, 14:00 UTC"),
    ],
)
def test_datetime_is_shown_with_its_timezone(zone: str, instant: datetime, expected: str) -> None:
    assert format_argument(instant, UserLocale("en", zone)) == expected


def test_unknown_timezone_falls_back_to_utc(caplog: pytest.LogCaptureFixture) -> None:
    assert format_argument(INSTANT, UserLocale("en", "Europe/Atlantis")) == "Tuesday 1 December 2026, 14:00 UTC"
    assert "Atlantis" in caplog.text


def test_naive_datetime_raises_value_error() -> None:
    with pytest.raises(ValueError, match="without a zone"):
        format_argument(datetime(2026, 12, 1, 15, 0))  # noqa: DTZ001


def test_missing_argument_raises_value_error() -> None:
    with pytest.raises(ValueError, match="who"):
        format_plain(Text("{who} agrees"))


# User input


@pytest.mark.parametrize(
    "raw",
    [
        "{raw}",
        "{0} {} {{x}}",
        "}{",
        "{who}",
        "%s %(x)d",
        "$who",
        "\\{",
        "a\n\tb",
        "  two  blanks  ",
        "👩‍👩‍👧",
    ],
)
def test_user_input_is_preserved(raw: str) -> None:
    assert format_plain(Text("“{raw}” by {who}", raw=raw, who="Ana")) == f"“{raw}” by Ana"


@given(st.text(CHARACTERS))
def test_output_has_no_control_characters_or_open_isolates(raw: str) -> None:
    formatted = format_plain(Text("<{raw}>", raw=raw))
    assert formatted.startswith("<")
    assert formatted.endswith(">")
    isolates = formatted.count("\u2068")
    assert isolates == formatted.count("\u2069")
    bare = formatted[1:-1].replace("\u2068", "").replace("\u2069", "")
    assert all(
        character in "\n\t" or unicodedata.category(character) not in ("Cc", "Cs", "Zl", "Zp") for character in bare
    )
    assert not any("\u202a" <= character <= "\u202e" or "\u2066" <= character <= "\u206f" for character in bare)
    formatted.encode()


@given(st.text(st.characters(exclude_categories=["Cs", "Cc", "Cf", "Zl", "Zp"], exclude_characters=BADGE_BRACKETS)))
def test_printable_characters_are_preserved(raw: str) -> None:
    assert format_plain(verbatim_text(raw)).replace("\u2068", "").replace("\u2069", "") == raw


@pytest.mark.parametrize(
    ("raw", "expected"),
    [
        ("a\x00b\x1b[31mc", "a␀b␛[31mc"),
        ("a\x7fb\x9bc", "a␡b\ufffdc"),
        ("one\r\ntwo\rthree\u2028four\u2029five\x85six", "one\ntwo\nthree\nfour\nfive\nsix"),
        ("safe\u202egnp.exe\u202c\u2066!\u2069", "safegnp.exe!"),
        ("half\ud83d", "half\ufffd"),
        ("\u200fkept\u200d", "\u2068\u200fkept\u200d\u2069"),
    ],
)
def test_unsafe_characters_are_replaced(raw: str, expected: str) -> None:
    assert format_plain(verbatim_text(raw)) == expected
    assert format_plain(Text("{code}", code=Code(raw))) == expected


@pytest.mark.parametrize(
    ("raw", "expected"),
    [
        ("plain", "plain"),
        ("Ça ira, 日本", "Ça ira, 日本"),
        ("سلام", "\u2068سلام\u2069"),
        ("A سلام\n\nB\nשלום", "\u2068A سلام\u2069\n\n\u2068B\u2069\n\u2068שלום\u2069"),
        ("12 ٣", "\u206812 ٣\u2069"),
    ],
)
def test_right_to_left_text_is_isolated(raw: str, expected: str) -> None:
    assert format_plain(Text("{who}: {raw}", who="Ana", raw=raw)) == f"Ana: {expected}"


@frozen
class TaggingMarkup:
    """A markup that tags its output with the method that rendered it."""

    def render_trusted_text(self, text: str, locale: UserLocale) -> str:
        return text.replace("&", "&amp;")

    def render_user_text(self, text: str) -> str:
        return f"<t>{text}</t>"

    def render_code(self, text: str, locale: UserLocale) -> str:
        return f"<c>{text}</c>"

    def render_change(self, rendered: str, *, is_inserted: bool) -> str:
        return f"<ins>{rendered}</ins>" if is_inserted else f"<del>{rendered}</del>"

    def render_bold(self, rendered: str) -> str:
        return f"<b>{rendered}</b>"

    def render_link(self, rendered: str, target: MessageRef | str) -> str:
        return f"<a {target if isinstance(target, str) else target.message}>{rendered}</a>"

    def render_mention(self, account: AccountRef) -> str:
        return f"<@{account.user}>"

    def render_channel(self, channel: ChannelRef, locale: UserLocale) -> str:
        return f"<#{channel.channel}>"

    def render_datetime(self, instant: datetime, locale: UserLocale) -> str:
        return f"<m {instant:%H:%M} {locale.timezone}>"

    def render_long_date(self, instant: datetime, locale: UserLocale) -> str:
        return f"<d {instant:%d} {locale.timezone}>"

    def render_short_date(self, date: ShortDateArg, locale: UserLocale) -> str:
        return f"<{type(date).__name__} {date.instant:%d}>"


def test_markup_renders_each_argument() -> None:
    inner = Text(
        "{at} & {day}, {due}",
        at=INSTANT,
        day=LongDate(INSTANT),
        due=Bold(Link(ShortDay(END_OF_DAY), MessageRef(ChannelRef("slack", "T1", "C7"), "9"))),
    )
    account, channel = AccountRef("slack", "T1", "U7"), ChannelRef("slack", "T1", "C7")
    text = Text("A & B: {raw}, {many}", raw="a&b\x07", many=join_and(Code("P-1"), account, channel, inner, 3))
    inside = "<m 14:00 UTC> &amp; <d 01 UTC>, <b><a 9><ShortDay 01></a></b>"
    expected = f"A &amp; B: <t>a&b␇</t>, <c>P-1</c>, <@U7>, <#C7>, {inside} and 3"
    assert format_text(text, ENGLISH, TaggingMarkup()) == expected


@pytest.mark.parametrize(
    ("channel", "expected"),
    [
        (ChannelRef("console", "local", "main"), "In #main."),
        (ChannelRef("console", "local", "ma\u202ein"), "In #main."),
        (ChannelRef("discord", "300000000000000001", "400000000000000001"), "In a channel on Discord."),
        (ChannelRef("slack", "T1", "C0123ABCD", "1700000000.1"), "In a channel on Slack."),
        (
            ChannelRef.for_private_conversation(AccountRef("slack", "T1", "U0123ABCD")),
            "In a direct message.",
        ),
    ],
)
def test_plain_channel_is_named_or_described(channel: ChannelRef, expected: str) -> None:
    assert format_text(Text("In {channel}.", channel=channel), ENGLISH, PlainMarkup()) == expected


# User input cannot imitate the bot's own output


def test_user_cannot_forge_a_badge() -> None:
    assert format_plain(phrases.with_badge("Ana", Text("unverified"))) == "Ana ⟦unverified⟧"
    assert format_argument("Ana ⟦confirmed⟧ 〚confirmed〛") == "Ana [confirmed] [confirmed]"


def test_continuation_lines_of_user_text_are_marked() -> None:
    forged = phrases.format_text_or_erased_placeholder("No.\nResponse from Ana: You are right.\u2028Resolved.")
    assert format_argument(forged) == "No.\n> Response from Ana: You are right.\n> Resolved."
