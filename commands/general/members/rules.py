"""The rules of memberships, without storage: changes of stakeholder group, absences, and codes that link accounts."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta
from hashlib import sha256

from bot.dates.timezones import is_whole_day

STAY = timedelta(days=90)
"""How long one stays with a stakeholder group after a change: nobody votes for one today and for another tomorrow."""


def moves_again(moved_at: datetime | None, at: datetime) -> datetime | None:
    """When somebody who changed at `moved_at` may change again; None when at once."""
    return None if moved_at is None or at - moved_at >= STAY else moved_at + STAY


def fitting(typed: str, names: Sequence[str]) -> list[int]:
    """Which of the names (both made comparable before) somebody means: the one that is equal, else
    all that begin so."""
    equal = [place for place, name in enumerate(names) if name == typed]
    return equal or [place for place, name in enumerate(names) if typed and name.startswith(typed)]


# Absences

Span = tuple[datetime, datetime]


def taken_back(span: Span, zone: str) -> Span:
    """The time that a span takes out of absences: up to the midnight that ends a last day."""
    since, until = span
    return since, until + timedelta(minutes=1) if is_whole_day(until, zone) else until


def united(spans: Iterable[Span], span: Span) -> list[Span]:
    """`spans` (in order, apart from each other) with `span`; what meets or overlaps becomes one."""
    since, until = span
    apart: list[Span] = []
    for one in spans:
        if one[1] < since or until < one[0]:
            apart.append(one)
        else:
            since, until = min(since, one[0]), max(until, one[1])
    return sorted([*apart, (since, until)])


def without(spans: Iterable[Span], span: Span) -> list[Span]:
    """`spans` with everything inside `span` taken out."""
    since, until = span
    rest = [piece for one in spans for piece in ((one[0], min(one[1], since)), (max(one[0], until), one[1]))]
    return sorted({piece for piece in rest if piece[0] < piece[1]})


# Codes, by which accounts are linked: 60 bits as twelve letters and digits that are not mistaken for one another

CODE_LIFE = timedelta(minutes=10)
"""How long a code is good."""
MOST_WRONG = 5
"""Wrong codes in a row, after which an account has to wait."""
PAUSE = timedelta(minutes=10)

_ALPHABET = "23456789ABCDEFGHJKLMNPQRSTUVWXYZ"


def code_of(key: str) -> str:
    """The code that a new key of 128 bits gives: "K7QF-3M9X-TW2P"."""
    drawn = "".join(_ALPHABET[byte % len(_ALPHABET)] for byte in sha256(key.encode()).digest())
    return "-".join((drawn[:4], drawn[4:8], drawn[8:12]))


def hash_of(typed: str) -> str:
    """What is stored of a code; case, hyphens and blanks make no difference."""
    return sha256("".join(filter(str.isalnum, typed.upper())).encode()).hexdigest()


def wrong_so_far(tried: tuple[int, datetime] | None, at: datetime) -> int:
    """How many wrong codes in a row count at `at`, when the last was given at the moment in `tried`: a pause makes
    them forgotten."""
    if tried is None or at >= tried[1] + PAUSE:
        return 0
    return tried[0]
