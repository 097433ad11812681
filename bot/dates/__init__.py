"""Moments as people type them, in every language of `words`.

The clock, the zone and the language come in as arguments. What is common in two ways is :class:`AmbiguousDateError`, and names
both. What cannot be read is :class:`Unreadable`. Capitals, accents and commas do not matter, nor do kind words around a
moment. A phrase is read completely or not at all, and typos are not corrected.

What the words mean (each line is tested):

- **What ends** is the end of what was said, **what begins** its beginning (:class:`Purpose`). A day: 23:59 or 09:00.
  Morning 12:00 or 09:00, afternoon 18:00 or 14:00, evening and tonight 23:59 or 18:00, end of day 23:59 or 17:00. Noon
  is 12:00 and close of business 17:00, always.
- **"friday" is the coming one.** We ask where two days are common: today's own weekday; "next friday" while this week
  still has one; "next week", "next month" and "end of week" as a deadline; 01/02/2027 in English.
- **A date without a year** is the next time it comes. Today counts, even when its hour has passed. Then
  the moment is in the past, and the caller says so.
- **An hour without a day** is the next time it comes, strictly after now.
- **A bare hour** from 1 to 6 is in the afternoon ("tomorrow at 3"); 7 is asked about. With minutes ("9:30"), a leading
  zero or an "h" it is on the 24-hour clock, but "5:30" and "5h" are asked about. A part of the day decides: "9 in the
  evening".
- **"Before friday"** ends with Thursday. "After the weekend" is Monday.
- **Midnight belongs to two days**: "friday midnight" is asked about; "friday 24:00" is the end of Friday.
- **Days, weeks, months and years from now** keep the hour, also when clocks change. A month after 31 January is the
  last of February. Hours, minutes and seconds are elapsed time. Working days are Monday to Friday.
- **"17h" alone** is a time of day or a length of time. "2h" and "48h" are lengths.
- **A zone** may end any phrase, or follow its hour. Letters such as EST are asked about where they are the time of two
  places, or of the other half of the year.
- **An hour that clocks skip** is the first moment after it. If an hour comes twice, a deadline is the second one.
- **Years** are 1970 to 9999, without the last day: it could not be shown in every zone.
"""

from bot.dates.parser import parse_datetime
from bot.dates.results import AmbiguousDateError, DateCandidate, DateParseError, DayBoundary, InvalidDateError
from bot.dates.timezones import known_zone, local_to_utc

__all__ = [
    "AmbiguousDateError",
    "DateCandidate",
    "DateParseError",
    "DayBoundary",
    "InvalidDateError",
    "known_zone",
    "local_to_utc",
    "parse_datetime",
]
