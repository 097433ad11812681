"""The single values of a charter: how each is read, from a file or as it was typed, and written again."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from datetime import timedelta
from enum import StrEnum
from fractions import Fraction
from typing import Any, Final

from bot.frozen import frozen
from bot.i18n import LazyText, Plural


class NonResponsePolicy(StrEnum):
    """What it means when somebody on the roll says nothing."""

    NOTHING = "nothing"
    """It decides nothing, either way."""
    ASSENT = "assent"
    NO_OBJECTION = "no objection"
    """It is no objection, and no support either: somebody has to agree."""
    AGAINST = "against"
    """It counts as not in favour."""
    ASKED = "asked"
    """The facilitator asks everybody."""
    LAST = "last"
    """What somebody left unranked counts as ranked last."""


class AbstentionPolicy(StrEnum):
    """What it means when somebody abstains, passes or stands aside."""

    NONE = "none"
    """Nobody can: there is no such answer."""
    NOTHING = "nothing"
    """It is out of the count, and taking part all the same."""
    AGAINST = "against"
    """It counts as not in favour."""
    NO_OBJECTION = "no objection"
    DEFAULT = "default"
    """One abstains by ranking the default option equal."""


@frozen
class AppealStage:
    """One step of a challenge: who decides, `within` which time, and how many people an appeal to them
    needs."""

    body: str
    within: timedelta | None = None
    support: int = 1

    def __str__(self) -> str:
        """What `read_step` reads: "the liaison with 3 people within 14 days"."""
        support = f" with {self.support} people" if self.support > 1 else ""
        return f"{self.body}{support}" + (f" within {written(self.within)}" if self.within else "")


@frozen
class QuorumRule:
    """How many must vote for a decision: this `share` of the group, or `few` people once the poll has been open for
    `after`. Without `few` that is the usual number for the group's size. Without `after`, fewer never do."""

    share: Fraction
    after: timedelta | None = None
    few: int = 0

    def __str__(self) -> str:
        """What `read_turnout` reads: "1/2, or 3 after 3 days"."""
        if self.after is None:
            return str(self.share)
        return f"{self.share}, or {self.few or _USUAL} after {written(self.after)}"


_USUAL: Final = "the usual number"
MIN_VOTERS: Final = 3
"""No rules let fewer people than these decide for a group."""


def format_duration(length: timedelta) -> LazyText:
    """A length of time in words: "14 days"."""
    hours = int(length.total_seconds()) // 3600
    if hours % 24:
        return Plural("{n} hour", "{n} hours", n=hours)
    return Plural("{n} day", "{n} days", n=hours // 24)


def written(value: Any) -> str | int | list[str]:
    """The value of a term as its reader takes it: "14 days", "2/3", "yes"."""
    match value:
        case bool():
            return "yes" if value else "no"
        case int():
            return value
        case timedelta():
            hours = int(value.total_seconds()) // 3600
            return f"{hours // 24} days" if hours % 24 == 0 else f"{hours} hours"
        case tuple():
            return list(map(str, value))
        case _:
            return str(value)


_DURATION: Final = r"([1-9][0-9]{0,4}) ?(h|hours?|d|days?|w|weeks?)"
_SHARE: Final = r"([0-9]{1,6})(?:/([1-9][0-9]{0,5})|(%))?"
_HOURS: Final = {"h": 1, "d": 24, "w": 168}
LONGEST: Final = timedelta(days=400)


def _text(value: Any) -> str:
    if not isinstance(value, str) or not value.strip():
        raise ValueError("has to be words")
    return value.strip()


def _one_of(*allowed: str) -> Callable[[Any], str]:
    def reader(value: Any) -> str:
        if value not in allowed:
            raise ValueError(f"is one of: {', '.join(allowed)}")
        return str(value)

    return reader


def _duration(value: Any) -> timedelta:
    match = re.fullmatch(_DURATION, _text(value))
    if match is None:
        raise ValueError("is a number of hours, days or weeks, such as: 14 days")
    length = timedelta(hours=int(match[1]) * _HOURS[match[2][0]])
    if length > LONGEST:
        raise ValueError(f"is at most {LONGEST.days} days")
    return length


def _share(value: Any) -> Fraction:
    match = re.fullmatch(_SHARE, _text(value))
    share = Fraction(int(match[1]), 100 if match[3] else int(match[2] or 1)) if match else Fraction(0)
    if not 0 < share <= 1:
        raise ValueError("is a share above 0 and up to 1, such as: 1/3")
    return share


def _whole(value: Any) -> int:
    if isinstance(value, str) and value.isascii() and value.isdecimal() and len(value) < 6:
        value = int(value)
    if not isinstance(value, int) or isinstance(value, bool) or not 0 < value < 100_000:
        raise ValueError("is a whole number from 1")
    return value


_RATIO: Final = r"([0-9]{1,3}) ?: ?([1-9][0-9]{0,2})"


def parse_ratio(typed: str) -> Fraction:
    """ "3:1" as 3. Raises ValueError for less than 1:1."""
    match = re.fullmatch(_RATIO, typed.strip())
    ratio = Fraction(int(match[1]), int(match[2])) if match else Fraction(0)
    if ratio < 1:
        raise ValueError("is a ratio of at least 1:1, such as: 3:1")
    return ratio


def ratio_written(ratio: Fraction) -> str:
    """What `parse_ratio` reads."""
    return f"{ratio.numerator}:{ratio.denominator}"


def _ratio(value: Any) -> str:
    return ratio_written(parse_ratio(_text(value)))


def _yes(value: Any) -> bool:
    if value not in (True, False, "yes", "no"):
        raise ValueError("is yes or no")
    return value in (True, "yes")


def _words(value: Any) -> tuple[str, ...]:
    items = value.split(",") if isinstance(value, str) else value
    if not isinstance(items, list) or not items:
        raise ValueError("is a list of words")
    return tuple(_text(each) for each in items)


_STEP: Final = r"(.+?)(?: with ([1-9][0-9]{0,2}) people)?(?: within (.+))?"


def read_step(typed: str) -> AppealStage:
    """ "the liaison with 3 people within 14 days". Raises ValueError."""
    match = re.fullmatch(_STEP, typed)
    if match is None:
        raise ValueError("is who rules, such as: the liaison with 3 people within 14 days")
    return AppealStage(match[1], _duration(match[3]) if match[3] else None, int(match[2] or 1))


def _ladder(value: Any) -> tuple[AppealStage, ...]:
    return tuple(map(read_step, _words(value)))


_TURNOUT: Final = rf"(.+?)(?:, or ([1-9][0-9]{{0,4}}|{_USUAL}) after (.+))?"


def read_turnout(typed: Any) -> QuorumRule:
    """ "1/2", "1/2, or 3 after 3 days", "1/2, or the usual number after 3 days". Raises ValueError."""
    match = re.fullmatch(_TURNOUT, _text(typed))
    if match is None:
        raise ValueError("is a share, and how many are enough later, such as: 1/2, or 3 after 3 days")
    if match[2] is None:
        return QuorumRule(_share(match[1]))
    return QuorumRule(_share(match[1]), _duration(match[3]), 0 if match[2] == _USUAL else int(match[2]))


BY_TYPE: Final[Mapping[Any, Callable[[Any], Any]]] = {
    str: _text,
    int | None: _whole,
    bool | None: _yes,
    timedelta | None: _duration,
    Fraction | None: _share,
    QuorumRule | None: read_turnout,
    NonResponsePolicy | None: NonResponsePolicy,
    AbstentionPolicy | None: AbstentionPolicy,
    tuple[str, ...]: _words,
    tuple[AppealStage, ...]: _ladder,
}
"""How the value of a term is read by its type, from a preset's file or as somebody typed it. They raise ValueError."""
BY_NAME: Final[Mapping[str, Callable[[Any], Any]]] = {
    "visibility": _one_of("open", "after", "secret"),
    "reasons": _one_of("optional", "required"),
    "openers": _one_of("member", "facilitator"),
    "ratio": _ratio,
}
"""The same for single terms."""
