"""Keyword tables that map each language's date words to the terms of the date grammar.

The grammar (`parser`, `recurrence_parser`) only sees terms. Add English spellings here, and those of other
languages to their `typed.toml`. Spellings are lower case and may have several words. Spellings of the term
"" are ignored, and those of "vague" make a phrase unparseable.
"""

from collections.abc import Collection, Iterator, Mapping
from functools import cache
from typing import Final

from bot.frozen import frozen
from bot.i18n.catalog import SOURCE_LANGUAGE
from bot.i18n.input_words import get_input_languages, load_vocabulary, with_synonyms
from bot.i18n.languages import fold_case_and_accents

WEEKDAYS: Final = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")

ENGLISH_KEYWORDS: Final = {
    "": f"{', '.join(with_synonyms('please'))}, pretty please, inclusive, included, during the day, on, due, "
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
    "ereyesterday": "day before yesterday, the day before yesterday",
    "yesterday": "yesterday",
    "today": "today, 2day, to day",
    "tomorrow": "tomorrow, tmr, tmrw, tmw, tmrrw, tomo, tomoz, tomoro, 2moro, 2morrow, 2mrw, 2mro, to morrow, morrow",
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
    # Qualifiers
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
    # Durations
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
    # Times of day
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
    # Recurrences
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
    "unclear": "biweekly, bimonthly, biannual, biannually, biyearly, bi, semi, semimonthly, semiweekly, semiannually",
}
ENGLISH_LENIENT_KEYWORDS: Final = {
    "": f"{', '.join(with_synonyms('thanks'))}, "
    "for sure, then, tops, hopefully, yes, just, set it for, say, let's say, lets say, "
    "shall we say, let's do, lets do, how about, what about, make it, preferably, i think, would be good, "
    "would be great, works, is fine, closes, closing, latest, the latest, by latest, at latest, "
    "by the latest, or earlier, or sooner, or before, max, sharp, exactly, precisely, or so, "
    "ty, if possible, ideally, remind me, deadline, deadline is, due date, ok, only, "
    "actually",
    "at": "like",
    "tomorrow": "tom",  # In free text, "tom" is more likely a name.
    "cob": "close, closing time",
    "noon": "lunch, at lunch",
    "afternoon": "after lunch, aft",
    "evening": "eve, after work",
    "morning": "morn",
}
"""Additional spellings that apply only where a date is expected. In free text they are ordinary words."""
ENGLISH_NUMBERS: Final = (
    "one, two, three, four, five, six, seven, eight, nine, ten, eleven, twelve, thirteen, fourteen, "
    "fifteen, sixteen, seventeen, eighteen, nineteen"
)
ENGLISH_ORDINALS: Final = (
    "first, second, third, fourth, fifth, sixth, seventh, eighth, ninth, tenth, eleventh, twelfth, "
    "thirteenth, fourteenth, fifteenth, sixteenth, seventeenth, eighteenth, nineteenth"
)
ENGLISH_TENS: Final = "20 twenty, 30 thirty, 40 forty, 50 fifty, 60 sixty, 70 seventy, 80 eighty, 90 ninety"

ENGLISH_START_DATE_PREFIXES: Final = "from, since, starting, starting from, starting on, as of"


_GRAMMAR_FLAGS: Final = {
    "adjectives_follow": "has_adjective_after_noun",
    "month_leads": "is_month_always_first",
    "before_follows": "has_before_after_date",
    "before_may_include": "before_may_include_day",
    "next_is_of_next_week": "next_weekday_means_next_week",
    "no_blanks": "has_no_word_spaces",
    "dots_are_dates": "dot_separates_day_and_month",
    "dashes_are_hours": "dash_separates_minutes",
    "short_hours": "h_suffix_means_time_of_day",
}
"""The `KeywordTable` field for each boolean key of the `[grammar]` table in `typed.toml`."""


@frozen
class KeywordTable:
    """The date keywords and grammar options of one language."""

    terms_by_spelling: Mapping[str, str]
    """The grammar terms for each normalised spelling."""
    lenient_terms_by_spelling: Mapping[str, str]
    """`terms_by_spelling`, plus the words that are accepted only where a date is expected."""
    ordinal_suffixes: frozenset[str]
    """The suffixes of ordinal numbers, such as the "th" of "15th"."""
    start_date_prefixes: Mapping[str, str]
    """Prefixes that introduce a start date ("starting on"), each with the text that replaces it."""
    timezone_prefixes: frozenset[str]
    """Words that may come between a time and the name of its time zone."""
    recurrence_prefixes: frozenset[str]
    """Words that mark the beginning of a recurrence in free text."""
    max_words_per_keyword: int
    """The number of words in the longest spelling."""
    word_split_rewrites: Mapping[str, str]
    """Patterns and their replacements, applied before words are segmented in a script without spaces."""
    has_adjective_after_noun: bool = False
    """Whether "next friday" is written "friday next"."""
    is_month_order_ambiguous: bool = False
    """Whether both 12/31 and 31/12 are common. Otherwise the day comes first."""
    is_month_always_first: bool = False
    """Whether the month always comes first, so that 12/5 is 5 December."""
    has_before_after_date: bool = False
    """Whether "before friday" is written "friday before"."""
    before_may_include_day: bool = False
    """Whether "before friday" may include Friday, which makes it ambiguous."""
    next_weekday_means_next_week: bool = False
    """Whether "next friday" always means the Friday of next week."""
    dot_separates_day_and_month: bool = False
    """Whether 01.06 is 1 June rather than a time."""
    dash_separates_minutes: bool = False
    """Whether 14-30 after a word means 14:30."""
    h_suffix_means_time_of_day: bool = False
    """Whether "15h" is always a time of day. Otherwise it may also be a duration."""
    attached_prefix_letters: str = ""
    """One-letter words that are written joined to the next word."""
    has_no_word_spaces: bool = False
    """Whether the script has no spaces between words."""
    bare_number_means_hour: bool = False
    """Whether the number in "monday 9" is an hour. Otherwise an hour needs a marker such as "h"."""


@cache
def get_date_keyword_table(language: str) -> KeywordTable:
    """Return the keyword table of a language, building it on first use."""
    if language == SOURCE_LANGUAGE:
        return _build_english_table()
    table = load_vocabulary(language).parsed_toml
    dates = table.get("dates", {})
    grammar = table.get("grammar", {})
    spellings = (
        _build_number_words(
            grammar.get("numbers", ""),
            grammar.get("tens", ""),
            conjunction=grammar.get("tens_joint", ""),
            long_tens=_parse_keyword_list(grammar.get("long_tens", "")),
        )
        | _build_plural_weekdays(dates)
        | _invert_keywords({term: listed for term, listed in dates.items() if isinstance(listed, str)})
    )
    answers = spellings | _invert_keywords(dates.get("asked", {}))
    return KeywordTable(
        frozendict(spellings),
        frozendict(answers),
        max_words_per_keyword=max((len(spelling.split()) for spelling in answers), default=0),
        ordinal_suffixes=_parse_keyword_list(grammar.get("ordinals", "")),
        start_date_prefixes={normalize_keyword(words): left for words, left in grammar.get("since", {}).items()},
        timezone_prefixes=_parse_keyword_list(grammar.get("before_zone", "")),
        recurrence_prefixes=_parse_keyword_list(grammar.get("repeats", "")),
        word_split_rewrites=grammar.get("apart", {}),
        attached_prefix_letters=grammar.get("prefixes", ""),
        **{field: True for key, field in _GRAMMAR_FLAGS.items() if grammar.get(key)},
    )


def _build_english_table() -> KeywordTable:
    ordinals = _build_number_words(ENGLISH_ORDINALS, "20 twenty, 30 thirty")
    spellings = (
        {spelling: f"#{number}" for spelling, number in ordinals.items()}
        | _build_number_words(ENGLISH_NUMBERS, ENGLISH_TENS)
        | _build_plural_weekdays(ENGLISH_KEYWORDS)
        | _invert_keywords(ENGLISH_KEYWORDS)
    )
    answers = spellings | _invert_keywords(ENGLISH_LENIENT_KEYWORDS)
    return KeywordTable(
        frozendict(spellings),
        frozendict(answers),
        max_words_per_keyword=max(len(spelling.split()) for spelling in answers),
        ordinal_suffixes=frozenset(("st", "nd", "rd", "th")),
        start_date_prefixes=dict.fromkeys(ENGLISH_START_DATE_PREFIXES.split(", "), ""),
        timezone_prefixes=frozenset(("in",)),
        recurrence_prefixes=frozenset(("every",)),
        is_month_order_ambiguous=True,
        bare_number_means_hour=True,
        word_split_rewrites={},
    )


def normalize_keyword(spelling: str) -> str:
    """Normalise a keyword for lookup: lower case, without accents, apostrophes or hyphens."""
    return " ".join(fold_case_and_accents(spelling).replace("'", " ").replace("-", " ").split())


def _parse_keyword_list(listed: str) -> frozenset[str]:
    return frozenset(map(normalize_keyword, listed.split(", "))) if listed else frozenset()


def _build_number_words(
    units: str, tens: str, *, conjunction: str = "", long_tens: Collection[str] = ()
) -> dict[str, str]:
    """Map spelled-out numbers to their digits.

    Args:
        units: The words for 1 to 19, separated by commas.
        tens: The tens with their values, as in "20 twenty, 30 thirty".
        conjunction: A word that may precede the unit, as in "vingt et un".
        long_tens: Tens that combine with 1 to 19, as "soixante" does.
    """
    words = [normalize_keyword(word) for word in units.split(", ") if word]
    numbers = {word: str(number) for number, word in enumerate(words, 1)}
    for digits, _, ten in (normalize_keyword(entry).partition(" ") for entry in tens.split(", ") if entry):
        numbers[ten] = digits
        for unit, word in enumerate(words if ten in long_tens else words[:9], 1):
            numbers[f"{ten} {word}"] = str(int(digits) + unit)
            numbers[f"{ten} {conjunction} {word}"] = numbers[f"{ten} {word}"]
    return numbers


def iter_preferred_spellings(*terms: str) -> Iterator[tuple[str, ...]]:
    """Yield the first spelling of each term, once for each input language that has all the terms."""
    for language in get_input_languages():
        table = (
            ENGLISH_KEYWORDS if language == SOURCE_LANGUAGE else load_vocabulary(language).parsed_toml.get("dates", {})
        )
        if all(term in table for term in terms):
            yield tuple(table[term].partition(",")[0] for term in terms)


def _invert_keywords(table: Mapping[str, str]) -> dict[str, str]:
    return {normalize_keyword(spelling): term for term, listed in table.items() for spelling in listed.split(", ")}


def _build_plural_weekdays(table: Mapping[str, str]) -> dict[str, str]:
    """Map plural weekdays to recurrences: "mondays" to "every mon"."""
    return {f"{normalize_keyword(table[day].partition(',')[0])}s": f"every {day}" for day in WEEKDAYS if day in table}
