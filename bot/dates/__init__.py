"""Date parsing, recurrence rules and time zones.

The parser reads natural-language dates in every input language. The current time, the time zone and the
language are passed as arguments. A phrase with two common meanings raises `AmbiguousDateError`, which lists
both, and an unreadable phrase raises `DateParseError`. Case, accents, commas and polite words are ignored.
A phrase is parsed completely or not at all, and typos are not corrected.

The rules, each of which is tested:

- **A period** resolves to its end or its beginning, depending on `DayBoundary`. A day is 23:59 or 09:00,
  morning 12:00 or 09:00, afternoon 18:00 or 14:00, evening and tonight 23:59 or 18:00, and end of day 23:59
  or 17:00. Noon is always 12:00, and close of business 17:00.
- **"friday"** is the coming Friday. These are ambiguous: today's weekday; "next friday" while this week
  still has one; "next week", "next month" and "end of week" as a deadline; 01/02/2027 in English.
- **A date without a year** is its next occurrence. Today counts even if the time has passed; the result is
  then in the past, and the caller reports that.
- **A time without a date** is its next occurrence, strictly after now.
- **A bare hour** from 1 to 6 is in the afternoon ("tomorrow at 3"), and 7 is ambiguous. Minutes ("9:30"), a
  leading zero or an "h" select the 24-hour clock, but "5:30" and "5h" are ambiguous. A part of the day
  settles it: "9 in the evening".
- **"before friday"** is the end of Thursday, and "after the weekend" is Monday.
- **Midnight** belongs to two days: "friday midnight" is ambiguous, and "friday 24:00" is the end of Friday.
- **Offsets in days, weeks, months and years** keep the time of day across daylight saving changes. A month
  after 31 January is the last day of February. Hours, minutes and seconds are elapsed time. Working days
  exclude the weekend of the time zone's country.
- **"17h" alone** is a time of day or a duration. "2h" and "48h" are durations.
- **A time zone** may end any phrase or follow its time. An abbreviation such as EST is ambiguous if it
  refers to two places, or to the other half of the year.
- **A time skipped by daylight saving** resolves to the first instant after the gap. If a time occurs twice,
  a deadline is the second occurrence.
- **Years** range from 1970 to 9999. The very last day is excluded because not every time zone can display it.
"""

from bot.dates.parser import parse_datetime
from bot.dates.results import AmbiguousDateError, DateCandidate, DateParseError, DayBoundary, InvalidDateError
from bot.dates.timezones import find_timezone, local_to_utc

__all__ = [
    "AmbiguousDateError",
    "DateCandidate",
    "DateParseError",
    "DayBoundary",
    "InvalidDateError",
    "find_timezone",
    "local_to_utc",
    "parse_datetime",
]
