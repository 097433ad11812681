"""Tests for formatting messages and their arguments for a recipient."""

from __future__ import annotations

import unicodedata
from datetime import UTC, datetime, timedelta, timezone
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.frozen import frozen
from bot.i18n import (
    Bold,
    Code,
    DueDate,
    LazyText,
    Link,
    LongDate,
    RelativeTime,
    ShortDate,
    ShortDateTime,
    ShortDay,
    Text,
    TextArg,
    join_and,
    verbatim,
)
from bot.models.interactions import UserLocale
from bot.rendering import phrases
from bot.rendering.formatter import PlainMarkup, away, format_text
from tests.support.strategies import CHARACTERS

AT = datetime(2026, 12, 1, 14, 0, tzinfo=UTC)
ENGLISH = UserLocale("en", "UTC")
FRENCH = UserLocale("fr", "Europe/Paris")


def said(words: LazyText, reader: UserLocale = ENGLISH) -> str:
    return format_text(words, reader, PlainMarkup())


def of(value: TextArg, reader: UserLocale = ENGLISH) -> str:
    return said(Text("{value}", value=value), reader)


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
        (Fraction(4000, 2), "2,000", "2\u202f000"),
        (Code("/poll show P-12"), "/poll show P-12", "/poll show P-12"),
        (AccountRef("console", "", "ana"), "@ana", "@ana"),
        (AT, "Tuesday 1 December 2026, 14:00 UTC", "mardi 1er décembre 2026, 15:00 (Paris)"),
        (LongDate(AT), "Tuesday 1 December 2026", "mardi 1er décembre 2026"),
        # The date is the recipient's: 23:00 UTC is already the next day in Paris.
        (LongDate(AT.replace(hour=23)), "Tuesday 1 December 2026", "mercredi 2 décembre 2026"),
        (join_and(), "", ""),
        (join_and("a"), "a", "a"),
        (join_and("a", "b"), "a and b", "a et b"),
        (join_and("a", "{0}", 3), "a, {0} and 3", "a, {0} et 3"),
        (Text("{who}", who="Ana"), "Ana", "Ana"),
    ],
)
def test_each_kind_of_argument(value: TextArg, english: str, french: str) -> None:
    assert (of(value), of(value, FRENCH)) == (english, french)


@pytest.mark.parametrize(
    ("delta", "english", "french"),
    [
        (timedelta(0), "now", "maintenant"),
        (timedelta(seconds=45), "in 45 seconds", "dans 45 secondes"),
        (timedelta(minutes=1), "in 1 minute", "dans 1 minute"),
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
def test_distances_from_now(delta: timedelta, english: str, french: str) -> None:
    assert (of(delta), of(delta, FRENCH)) == (english, french)


def test_from_tuesday_morning_to_tuesday_evening_are_seven_days() -> None:
    morning = datetime(2026, 12, 1, 5, tzinfo=UTC)
    assert away(RelativeTime(morning + timedelta(days=7, hours=13)), UserLocale(now=morning)) == "in 7 days"


@given(st.timedeltas(min_value=timedelta(seconds=1), max_value=timedelta(days=4000)))
def test_a_distance_is_never_far_from_the_truth(delta: timedelta) -> None:
    _, number, unit = of(delta).split(" ")
    length = {"second": 1, "minute": 60, "hour": 3600, "day": 86400, "year": 31557600}[unit.rstrip("s")]
    expected = int(number.replace(",", "")) * length
    assert abs(expected - delta.total_seconds()) <= delta.total_seconds() / 6 or delta < timedelta(seconds=3)
    assert of(-delta) == f"{number} {unit} ago"


NOW = AT - timedelta(days=7, hours=2)
"""Tuesday 24 November 2026, 12:00 UTC."""


@pytest.mark.parametrize(
    ("date", "english", "french"),
    [
        (RelativeTime(AT), "Tue 1 Dec, 14:00 (in 7 days)", "mar. 1er déc., 15:00 (dans 7 jours)"),
        (
            RelativeTime(NOW - timedelta(hours=3)),
            "Tue 24 Nov, 09:00 (3 hours ago)",
            "mar. 24 nov., 10:00 (il y a 3 heures)",
        ),
        (
            RelativeTime(AT.replace(year=2027)),
            "Wed 1 Dec 2027, 14:00 (in 1 year)",
            "mer. 1er déc. 2027, 15:00 (dans 1 an)",
        ),
        (ShortDateTime(AT), "Tue 1 Dec, 14:00", "mar. 1er déc., 15:00"),
        (DueDate(AT), "Tue 1 Dec (in 7 days)", "mar. 1er déc. (dans 7 jours)"),
        (DueDate(NOW - timedelta(days=1)), "Mon 23 Nov (1 day ago)", "lun. 23 nov. (il y a 1 jour)"),
        (ShortDay(AT), "Tue 1 Dec", "mar. 1er déc."),
    ],
)
def test_short_dates(date: ShortDate, english: str, french: str) -> None:
    console = PlainMarkup(distances=True)
    message = Text("{date}", date=date)
    assert format_text(message, UserLocale("en", "UTC", NOW), console) == english
    assert format_text(message, UserLocale("fr", "Europe/Paris", NOW), console) == french
    assert format_text(message, UserLocale("en", "UTC", NOW), PlainMarkup()) == english.partition(" (")[0]


def test_a_sentence_ends_with_one_full_stop() -> None:
    due = Text("{what}.", what=Text("due {day}", day=ShortDay(AT)))
    assert said(due, UserLocale("fr", "Europe/Paris", NOW)).endswith("1er déc.")


def test_a_day_is_today_by_the_clock_of_the_reader() -> None:
    overdue = Text("{due}", due=DueDate(NOW - timedelta(hours=13)))
    console = PlainMarkup(distances=True)
    assert format_text(overdue, UserLocale("en", "Europe/Paris", NOW), console) == "Tue 24 Nov (today)"
    assert format_text(overdue, UserLocale("en", "UTC", NOW), console) == "Mon 23 Nov (1 day ago)"


def test_a_short_date_has_its_year_where_nobody_knows_the_present_one() -> None:
    assert (
        format_text(Text("{date}", date=RelativeTime(AT)), ENGLISH, PlainMarkup(distances=True))
        == "Tue 1 Dec 2026, 14:00"
    )


@pytest.mark.parametrize(
    ("zone", "instant", "expected"),
    [
        ("Europe/Paris", AT, "Tuesday 1 December 2026, 15:00 in Paris"),
        ("America/New_York", AT, "Tuesday 1 December 2026, 09:00 in New York"),
        ("Asia/Kathmandu", AT, "Tuesday 1 December 2026, 19:45 in Kathmandu"),
        ("+02:00", AT, "Tuesday 1 December 2026, 16:00 UTC+02:00"),
        ("-09:30", AT, "Tuesday 1 December 2026, 04:30 UTC-09:30"),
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
        ("UTC", AT.astimezone(timezone(timedelta(hours=-5))), "Tuesday 1 December 2026, 14:00 UTC"),
    ],
)
def test_moments_are_absolute_with_their_zone(zone: str, instant: datetime, expected: str) -> None:
    assert of(instant, UserLocale("en", zone)) == expected


def test_a_zone_that_is_gone_is_written_in_utc(caplog: pytest.LogCaptureFixture) -> None:
    assert of(AT, UserLocale("en", "Europe/Atlantis")) == "Tuesday 1 December 2026, 14:00 UTC"
    assert "Atlantis" in caplog.text


def test_a_moment_without_a_zone_is_our_mistake() -> None:
    with pytest.raises(ValueError, match="without a zone"):
        of(datetime(2026, 12, 1, 15, 0))  # noqa: DTZ001


def test_a_missing_argument_is_our_mistake() -> None:
    with pytest.raises(ValueError, match="who"):
        said(Text("{who} agrees"))


def test_accounts_have_their_names_where_their_address_is_a_number() -> None:
    markup = PlainMarkup(resolve_name=lambda account: {"U7": "Ana\nMaría"}[account.user])
    assert format_text(Text("{who}!", who=AccountRef("slack", "T1", "U7")), ENGLISH, markup) == "@Ana\nMaría!"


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
def test_what_was_typed_comes_out_exactly(raw: str) -> None:
    assert said(Text("“{raw}” by {who}", raw=raw, who="Ana")) == f"“{raw}” by Ana"


@given(st.text(CHARACTERS))
def test_whatever_is_typed_it_disturbs_nothing(raw: str) -> None:
    formatted = said(Text("<{raw}>", raw=raw))
    assert formatted.startswith("<")
    assert formatted.endswith(">")
    isolates = formatted.count("\u2068")
    assert isolates == formatted.count("\u2069")
    bare = formatted[1:-1].replace("\u2068", "").replace("\u2069", "")
    assert all(
        character in "\n\t" or unicodedata.category(character) not in ("Cc", "Cs", "Zl", "Zp")
        for character in bare
    )
    assert not any(
        "\u202a" <= character <= "\u202e" or "\u2066" <= character <= "\u206f" for character in bare
    )
    formatted.encode()


@given(st.text(st.characters(exclude_categories=["Cs", "Cc", "Cf", "Zl", "Zp"])))
def test_letters_are_never_lost(raw: str) -> None:
    assert said(verbatim(raw)).replace("\u2068", "").replace("\u2069", "") == raw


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
def test_characters_that_disturb(raw: str, expected: str) -> None:
    assert said(verbatim(raw)) == expected
    assert said(Text("{code}", code=Code(raw))) == expected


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
def test_letters_that_run_from_the_right_are_isolated(raw: str, expected: str) -> None:
    assert said(Text("{who}: {raw}", who="Ana", raw=raw)) == f"Ana: {expected}"


@frozen
class Tags:
    """A markup that tags its output with the method that rendered it."""

    def words(self, text: str, reader: UserLocale) -> str:
        return text.replace("&", "&amp;")

    def typed(self, text: str) -> str:
        return f"<t>{text}</t>"

    def code(self, text: str, reader: UserLocale) -> str:
        return f"<c>{text}</c>"

    def bold(self, written: str) -> str:
        return f"<b>{written}</b>"

    def link(self, written: str, to: MessageRef | str) -> str:
        return f"<a {to if isinstance(to, str) else to.message}>{written}</a>"

    def mention(self, account: AccountRef) -> str:
        return f"<@{account.user}>"

    def channel(self, channel: ChannelRef, reader: UserLocale) -> str:
        return f"<#{channel.channel}>"

    def moment(self, at: datetime, reader: UserLocale) -> str:
        return f"<m {at:%H:%M} {reader.zone}>"

    def day(self, at: datetime, reader: UserLocale) -> str:
        return f"<d {at:%d} {reader.zone}>"

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        return f"<{type(date).__name__} {date.at:%d}>"


def test_a_platform_writes_each_argument_in_its_own_way() -> None:
    inner = Text(
        "{at} & {day}, {due}",
        at=AT,
        day=LongDate(AT),
        due=Bold(Link(DueDate(AT), MessageRef(ChannelRef("slack", "T1", "C7"), "9"))),
    )
    account, channel = AccountRef("slack", "T1", "U7"), ChannelRef("slack", "T1", "C7")
    text = Text("A & B: {raw}, {many}", raw="a&b\x07", many=join_and(Code("P-1"), account, channel, inner, 3))
    inside = "<m 14:00 UTC> &amp; <d 01 UTC>, <b><a 9><DueDate 01></a></b>"
    expected = f"A &amp; B: <t>a&b␇</t>, <c>P-1</c>, <@U7>, <#C7>, {inside} and 3"
    assert format_text(text, ENGLISH, Tags()) == expected


@pytest.mark.parametrize(
    ("channel", "expected"),
    [
        (ChannelRef("console", "local", "main"), "In #main."),
        (ChannelRef("console", "local", "ma\u202ein"), "In #main."),
        (ChannelRef("discord", "300000000000000001", "400000000000000001"), "In a channel on Discord."),
        (ChannelRef("slack", "T1", "C0123ABCD", "1700000000.1"), "In a channel on Slack."),
        (ChannelRef.private(AccountRef("slack", "T1", "U0123ABCD")), "In a private conversation."),
    ],
)
def test_channels_that_nobody_can_follow_are_told_in_words(channel: ChannelRef, expected: str) -> None:
    assert format_text(Text("In {channel}.", channel=channel), ENGLISH, PlainMarkup()) == expected


# User input cannot imitate the bot's own output


def test_nobody_can_type_our_mark() -> None:
    assert said(phrases.with_badge("Ana", Text("not confirmed"))) == "Ana ⟦not confirmed⟧"
    assert of("Ana ⟦confirmed⟧ 〚confirmed〛") == "Ana [confirmed] [confirmed]"


def test_no_line_that_somebody_wrote_passes_for_one_of_ours() -> None:
    forged = phrases.text_or_erased("No.\nAnswer from Ana: You are right.\u2028Resolved.")
    assert of(forged) == "No.\n│ Answer from Ana: You are right.\n│ Resolved."
