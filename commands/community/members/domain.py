"""Pure rules for changes of stakeholder group, name matching, absences and link codes."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta
from hashlib import sha256

from bot.dates.timezones import is_end_of_day

MIN_STAKEHOLDER_CHANGE_INTERVAL = timedelta(days=90)
"""The minimum time between changes, so that nobody votes for one stakeholder group today and another tomorrow."""
BULK_APPROVAL_HOURS = 24
"""How long people who join from the channel are approved automatically after **Approve all**."""


def find_next_stakeholder_change_time(changed_at: datetime | None, now: datetime) -> datetime | None:
    """Return when a member may next change their stakeholder group, or None if they may do so now."""
    return (
        None
        if changed_at is None or now - changed_at >= MIN_STAKEHOLDER_CHANGE_INTERVAL
        else changed_at + MIN_STAKEHOLDER_CHANGE_INTERVAL
    )


def list_matching_name_indexes(text: str, names: Sequence[str]) -> list[int]:
    """Return the indexes of the names that equal the text, or else of those that begin with it.

    The text and the names must already be normalised.
    """
    equal = [index for index, name in enumerate(names) if name == text]
    return equal or [index for index, name in enumerate(names) if text and name.startswith(text)]


# Absences

TimeSpan = tuple[datetime, datetime]
"""The start and end of an absence."""


def extend_to_midnight(span: TimeSpan, timezone: str) -> TimeSpan:
    """Extend a span that ends with the last minute of a day to the following midnight.

    Subtracting the result from an absence leaves no remainder on that day.
    """
    since, until = span
    return since, until + timedelta(minutes=1) if is_end_of_day(until, timezone) else until


def add_span(spans: Iterable[TimeSpan], span: TimeSpan) -> list[TimeSpan]:
    """Return sorted, disjoint spans with one more added. Spans that touch or overlap are merged."""
    since, until = span
    apart: list[TimeSpan] = []
    for other in spans:
        if other[1] < since or until < other[0]:
            apart.append(other)
        else:
            since = min(since, other[0])
            until = max(until, other[1])
    return sorted([*apart, (since, until)])


def subtract_span(spans: Iterable[TimeSpan], span: TimeSpan) -> list[TimeSpan]:
    """Return the sorted parts of the spans that lie outside `span`."""
    since, until = span
    pieces = [
        piece for other in spans for piece in ((other[0], min(other[1], since)), (max(other[0], until), other[1]))
    ]
    return sorted({piece for piece in pieces if piece[0] < piece[1]})


# Link codes: 60 bits, written as twelve letters and digits that cannot be confused

MAX_FAILED_LINK_ATTEMPTS = 5
"""The number of consecutive wrong codes after which an account is locked out."""
ACCOUNT_LINK_LOCKOUT_PERIOD = timedelta(minutes=10)

_ALPHABET = "23456789ABCDEFGHJKLMNPQRSTUVWXYZ"


def make_link_code(key: str) -> str:
    """Derive a link code such as "K7QF-3M9X-TW2P" from a random key of 128 bits."""
    characters = "".join(_ALPHABET[byte % len(_ALPHABET)] for byte in sha256(key.encode()).digest())
    return "-".join((characters[:4], characters[4:8], characters[8:12]))


def hash_link_code(text: str) -> str:
    """Return the hash under which a link code is stored, ignoring case, hyphens and spaces."""
    return sha256("".join(filter(str.isalnum, text.upper())).encode()).hexdigest()


def count_failed_link_attempts(attempts: tuple[int, datetime] | None, now: datetime) -> int:
    """Return the number of consecutive wrong codes, which is reset after `ACCOUNT_LINK_LOCKOUT_PERIOD`.

    `attempts` is the stored count with the time of the last attempt, or None if there was none.
    """
    if attempts is None or now >= attempts[1] + ACCOUNT_LINK_LOCKOUT_PERIOD:
        return 0
    return attempts[0]
