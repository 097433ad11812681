"""The vocabulary of moments: for each language, the ways in which people write each term of the grammar.

The grammar (`phrases`, `repetitions`) knows only the terms. To teach it an English spelling, add it here. Other
languages have theirs in `typed.toml` (`vocabulary`). Spellings are in small letters, and may have several words. The
words of the term "" mean nothing, and those of "vague" make a phrase unreadable.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from functools import cache
from types import MappingProxyType
from typing import Final

from bot.frozen import frozen
from bot.i18n.catalog import SOURCE_LANGUAGE, fold_text
from bot.i18n.input_words import get_input_languages, vocabulary, with_same

WEEKDAYS: Final = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")

ENGLISH: Final = {
    "": f"{', '.join(with_same('please'))}, pretty please, inclusive, included, during the day, on, due, "
    "due date, per, "
    "on the same day, on the hour, local time, my time, our time, no later than, not later than, "
    "at the latest, on or before, by or before, without fail",
    "the": "the",
    "of": "of",
    "in": "in, within",
    "inside": "in the next, within the next, over the next, in the coming, within the coming",
    "in 1 hour": "in the next hour, within the next hour",
    "in 1 day": "within the next day",
    "in 1 week": "within the next week, same time next week, next week same time, this time next week",
    "in 1 month": "same time next month, this time next month",
    "at": "at, around, about, approximately, approx, roughly, circa",
    "by": "by, until, till, til, up to, up until, for",
    "and": "and, &",
    "to": "to, through, thru",
    "from": "from, after",
    "before": "before, b4, ahead of",
    "except": "except, except for, except on, but, but not, but not on, not on, excluding, apart from",
    "hence": "from now, hence, later",
    "now": "now, right now",
    "vague": "first one, last one, next one, soon, sooner, asap, ever, never, none, some, sometime, "
    "someday, anytime, always, whenever, when, maybe, many, few, several, nothing, everyone, everybody, "
    "everything, second last, second to last, last but one",
    # Days
    "mon": "monday, mon",
    "tue": "tuesday, tue, tues",
    "wed": "wednesday, wed, weds",
    "thu": "thursday, thu, thur, thurs",
    "fri": "friday, fri",
    "sat": "saturday, sat",
    "sun": "sunday, sun",
    "yesterday": "yesterday",
    "today": "today, 2day, to day",
    "tomorrow": "tomorrow, tmr, tmrw, tmw, tmrrw, tomo, tomoz, tomoro, 2moro, 2morrow, 2mrw, 2mro, "
    "to morrow, morrow",
    "overmorrow": "day after tomorrow, the day after tomorrow, after tomorrow, overmorrow",
    "jan": "january, jan",
    "feb": "february, feb",
    "mar": "march, mar",
    "apr": "april, apr",
    "may": "may",
    "jun": "june, jun",
    "jul": "july, jul",
    "aug": "august, aug",
    "sep": "september, sep, sept",
    "oct": "october, oct",
    "nov": "november, nov",
    "dec": "december, dec",
    "1 jan": "new year's day, new years day, new year's, new years, new year",
    "1 may": "may day",
    "14 feb": "valentine's day, valentine day, valentines day, valentine's",
    "31 oct": "halloween",
    "easter -2": "good friday",
    "easter 0": "easter, easter sunday",
    "easter 1": "easter monday",
    "24 dec": "christmas eve, xmas eve",
    "25 dec": "christmas day, xmas day, christmas, xmas",
    "26 dec": "boxing day",
    "31 dec": "new year's eve, new years eve, nye",
    # Which one
    "this": "this, over this",
    "next": "next, nxt",
    "coming": "coming, upcoming, this coming, this upcoming",
    "afternext week": "week after next",
    "afternext month": "month after next",
    "last": "last",
    "#20": "twentieth",
    "#30": "thirtieth",
    "begin": "beginning, begin, start, early",
    "mid": "middle, mid",
    "end": "end, late, last of",
    "end week": "eow",
    "end month": "eom",
    "end quarter": "eoq",
    "end year": "eoy",
    # Lengths of time
    "sec": "seconds, secs, sec, s",
    "min": "minutes, minute, mins, min, m",
    "hour": "hours, hour, hrs, hr, more hours, more hour, extra hours, hours longer, hour longer",
    "h": "h",
    "day": "days, day, d, more days, more day, extra days, days longer, day longer",
    "workday": "working days, working day, business days, business day, weekdays, weekday, week days, "
    "week day, workdays, workday, work days, work day, day from monday to friday",
    "week": "weeks, week, week's, wks, wk, w, more weeks, more week, extra weeks, weeks longer, week longer",
    "weekof": "w/c, week of, week commencing, week beginning, week starting, wc",
    "2 week": "a fortnight, fortnight, fortnights",
    "month": "months, month, mo, mos, mth, mths",
    "quarter": "quarter, quarters, qtr",
    "#1 semester": "h1, first half of the year",
    "#2 semester": "h2, second half of the year",
    "year": "years, year, yrs, yr, y",
    "weekend": "weekend, week end, wkend, wknd, over the weekend, during the weekend",
    "time": "time, s time",
    "half": "and a half, half",
    "30 min": "half an hour, half hour, half an hr, 1/2 hour, 1/2 an hour",
    "45 min": "three quarters of an hour, 3 quarters of an hour, 3/4 of an hour, 3/4 hour",
    "15 min": "quarter of an hour, a quarter of an hour, quarter hour",
    "12 hour": "half a day",
    "6 month": "half a year, half year",
    "1": "a, an, one, another",
    "2": "two, a cpl of, a couple of, a couple, couple of, couple",
    # Hours
    "am": "am",
    "pm": "pm, p",
    "oclock": "o'clock, oclock, o clock, uhr",
    "past": "past, minutes past",
    "30 past": "half past",
    "15 past": "quarter past, a quarter past",
    "15 less": "quarter to, a quarter to",
    "5 less": "five to, five minutes to, 5 minutes to",
    "10 less": "ten to, ten minutes to, 10 minutes to",
    "20 less": "twenty to, twenty minutes to, 20 minutes to",
    "25 less": "twenty five to",
    "morning": "morning, first thing, 1st thing, first thing in the morning",
    "afternoon": "afternoon, arvo",
    "evening": "evening, night, nite",
    "today evening": "tonight, tonite, 2nite, 2night",
    "every morning": "mornings",
    "every afternoon": "afternoons",
    "every evening": "evenings, nights, nightly",
    "noon": "noon, 12 noon, twelve noon, midday, mid day, lunchtime, lunch time",
    "midnight": "midnight, 12 midnight, twelve midnight",
    "sametime": "same time, the same time, this time",
    "eod": "end of day, end of the day, eod",
    "cob": "cob, eob, close of business, end of business, close of play, end of play",
    # How often
    "every": "every, each, every single, once a, once per, once every, once each, once in",
    "every other": "alternate, every alternate, alternating",
    "other": "other",
    "every hour": "hourly",
    "every day": "daily, everyday",
    "every week": "weekly",
    "every 2 week": "fortnightly",
    "every month": "monthly",
    "every quarter": "quarterly",
    "every 6 month": "half yearly, every half year",
    "every year": "yearly, annually, annual",
    "every weekend": "weekends, week ends",
    "mon wed fri": "mwf, m/w/f",
    "tue thu": "tth, t/th, tu/th, tuth",
    "mon to fri": "m-f",
    "times": "times a, times per, times every, x per, x a, times",
    "2 times": "twice a, twice per, twice every, twice",
    "unclear": "biweekly, bimonthly, biannual, biannually, biyearly, bi, semi, semimonthly, semiweekly, "
    "semiannually",
}
ENGLISH_ANSWERS: Final = {
    "": f"{', '.join(with_same('thanks'))}, "
    "for sure, then, tops, hopefully, yes, just, set it for, say, let's say, lets say, "
    "shall we say, let's do, lets do, how about, what about, make it, preferably, i think, would be good, "
    "would be great, works, is fine, closes, closing, latest, the latest, by latest, at latest, "
    "by the latest, or earlier, or sooner, or before, max, sharp, exactly, precisely, or so, "
    "ty, if possible, ideally, remind me, deadline, deadline is, due date, ok, only, "
    "actually",
    "at": "like",
    "tomorrow": "tom",  # Elsewhere it is more likely a name.
    "cob": "close, closing time",
    "noon": "lunch, at lunch",
    "afternoon": "after lunch, aft",
    "evening": "eve, after work",
    "morning": "morn",
}
"""What means a time, or nothing, only where a moment was asked for. Elsewhere it may belong to a text."""
ENGLISH_NUMBERS: Final = (
    "one, two, three, four, five, six, seven, eight, nine, ten, eleven, twelve, thirteen, fourteen, "
    "fifteen, sixteen, seventeen, eighteen, nineteen"
)
ENGLISH_ORDINALS: Final = (
    "first, second, third, fourth, fifth, sixth, seventh, eighth, ninth, tenth, eleventh, twelfth, "
    "thirteenth, fourteenth, fifteenth, sixteenth, seventeenth, eighteenth, nineteenth"
)
ENGLISH_TENS: Final = "20 twenty, 30 thirty, 40 forty, 50 fifty, 60 sixty, 70 seventy, 80 eighty, 90 ninety"

ENGLISH_SINCE: Final = "from, since, starting, starting from, starting on, as of"


_SWITCHES: Final = (
    "adjectives_follow",
    "month_leads",
    "before_follows",
    "before_may_include",
    "next_is_of_next_week",
    "no_blanks",
    "dots_are_dates",
    "dashes_are_hours",
    "short_hours",
)


@frozen
class KeywordTable:
    """How people write moments in one language."""

    spellings: Mapping[str, str]
    """What each spelling means, in terms of the grammar."""
    answers: Mapping[str, str]
    """The same where a moment was asked for. There, more words can mean nothing else."""
    ordinals: frozenset[str]
    """What follows the figures of "15th"."""
    since: Mapping[str, str]
    """Words before the moment at which something begins, and what is left of them."""
    before_zone: frozenset[str]
    """What may stand between an hour and the place whose clocks show it."""
    repeats: frozenset[str]
    """Words with which a rhythm may begin where it could be a text as well."""
    longest: int
    """Words of the longest spelling."""
    apart: Mapping[str, str]
    """Patterns at which words are parted first, where no blanks stand between them."""
    adjectives_follow: bool = False
    """People say "friday next" for "next friday"."""
    month_first: bool = False
    """Some write 12/31 and others 31/12. Elsewhere the day is first."""
    month_leads: bool = False
    """12/5 is 5 December."""
    before_follows: bool = False
    """People say "friday before" for "before friday"."""
    before_may_include: bool = False
    """"Before friday" may include Friday, so it is asked."""
    next_is_of_next_week: bool = False
    """"Next friday" is never the coming one."""
    dots_are_dates: bool = False
    """01.06 is the first of June, and no hour."""
    dashes_are_hours: bool = False
    """Behind a word, 14-30 is half past two."""
    short_hours: bool = False
    """"15h" is a time of day. Elsewhere it may be a length, too."""
    prefixes: str = ""
    """Words of one letter that are written together with the next one."""
    no_blanks: bool = False
    bare_hours: bool = False
    """"Monday 9" has an hour. Elsewhere a word or letter marks it."""


@cache
def get_keywords(language: str) -> KeywordTable:
    if language == SOURCE_LANGUAGE:
        return _english()
    given = vocabulary(language).table
    dates, grammar = given.get("dates", {}), given.get("grammar", {})
    spellings = (
        _numbers(
            grammar.get("numbers", ""),
            grammar.get("tens", ""),
            joint=grammar.get("tens_joint", ""),
            long_tens=_plain_words(grammar.get("long_tens", "")),
        )
        | _mondays(dates)
        | _spellings({term: ways for term, ways in dates.items() if isinstance(ways, str)})
    )
    answers = spellings | _spellings(dates.get("asked", {}))
    return KeywordTable(
        MappingProxyType(spellings),
        MappingProxyType(answers),
        longest=max((len(spelt.split()) for spelt in answers), default=0),
        ordinals=_plain_words(grammar.get("ordinals", "")),
        since={plain(words): left for words, left in grammar.get("since", {}).items()},
        before_zone=_plain_words(grammar.get("before_zone", "")),
        repeats=_plain_words(grammar.get("repeats", "")),
        apart=grammar.get("apart", {}),
        prefixes=grammar.get("prefixes", ""),
        **{name: True for name in _SWITCHES if grammar.get(name)},
    )


def _english() -> KeywordTable:
    ordinals = _numbers(ENGLISH_ORDINALS, "20 twenty, 30 thirty")
    spellings = (
        {spelt: f"#{number}" for spelt, number in ordinals.items()}
        | _numbers(ENGLISH_NUMBERS, ENGLISH_TENS)
        | _mondays(ENGLISH)
        | _spellings(ENGLISH)
    )
    answers = spellings | _spellings(ENGLISH_ANSWERS)
    return KeywordTable(
        MappingProxyType(spellings),
        MappingProxyType(answers),
        longest=max(len(spelt.split()) for spelt in answers),
        ordinals=frozenset(("st", "nd", "rd", "th")),
        since=dict.fromkeys(ENGLISH_SINCE.split(", "), ""),
        before_zone=frozenset(("in",)),
        repeats=frozenset(("every",)),
        month_first=True,
        bare_hours=True,
        apart={},
    )


def plain(spelt: str) -> str:
    """As `tokenizer.fold` leaves what people type: without accents, apostrophes and hyphens."""
    return " ".join(fold_text(spelt).replace("'", " ").replace("-", " ").split())


def _plain_words(listed: str) -> frozenset[str]:
    return frozenset(map(plain, listed.split(", "))) if listed else frozenset()


def _numbers(small: str, tens: str, *, joint: str = "", long_tens: Collection[str] = ()) -> dict[str, str]:
    """Numbers in words. `small` has those from 1 to 19. `joint` may stand before the last word, as in "vingt et un".
    `long_tens` go on to 19, as "soixante" does."""
    words = [plain(word) for word in small.split(", ") if word]
    numbers = {word: str(number) for number, word in enumerate(words, 1)}
    for figures, _, ten in (plain(each).partition(" ") for each in tens.split(", ") if each):
        numbers[ten] = figures
        for more, word in enumerate(words if ten in long_tens else words[:9], 1):
            numbers[f"{ten} {word}"] = numbers[f"{ten} {joint} {word}"] = str(int(figures) + more)
    return numbers


def usual(*terms: str) -> Iterator[tuple[str, ...]]:
    """The first way to write each term, in each language in which we read and that has them all."""
    for language in get_input_languages():
        ways_of = ENGLISH if language == SOURCE_LANGUAGE else vocabulary(language).table.get("dates", {})
        if all(term in ways_of for term in terms):
            yield tuple(ways_of[term].partition(",")[0] for term in terms)


def _spellings(ways_of: Mapping[str, str]) -> dict[str, str]:
    return {plain(spelt): term for term, ways in ways_of.items() for spelt in ways.split(", ")}


def _mondays(ways_of: Mapping[str, str]) -> dict[str, str]:
    return {f"{plain(ways_of[day].partition(',')[0])}s": f"every {day}" for day in WEEKDAYS if day in ways_of}
