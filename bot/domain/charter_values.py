"""The value types of charter settings, and their conversion from and to text."""

import re
from collections.abc import Callable, Mapping
from datetime import timedelta
from fractions import Fraction
from typing import Any, Final, override

from bot.domain.polls.quorums import Quorum, format_quorums, parse_quorums
from bot.frozen import frozen
from bot.i18n import LazyText, Plural

DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT: Final = timedelta(days=7)
"""Time to determine an outcome and, unless the charter sets one, to respond to a challenge or decide an appeal."""


@frozen
class AppealStage:
    """One stage of the appeal process."""

    deciding_body: str
    """The person or body that decides, such as "the liaison"."""
    time_limit: timedelta | None = None
    """The time allowed at this stage, or None if the charter sets no limit."""
    min_supporters: int = 1
    """The number of people who must support an appeal to this body."""

    @override
    def __str__(self) -> str:
        """Return the text that `parse_appeal_stage` accepts: "the liaison with 3 people within 14 days"."""
        support = f" with {self.min_supporters} people" if self.min_supporters > 1 else ""
        return f"{self.deciding_body}{support}" + (
            f" within {serialize_charter_value(self.time_limit)}" if self.time_limit else ""
        )


DEFAULT_APPEAL_STAGE: Final = AppealStage("")
"""The stage that applies if a charter names none, in which a neutral facilitator decides."""


@frozen
class QuorumRule:
    """The quorum for a decision: a `share` of the group, which may drop to a smaller number after some time."""

    required_share_of_members: Fraction
    time_until_reduced_quorum: timedelta | None = None
    """How long a poll must be open before the reduced quorum applies. None means that it never does."""
    reduced_quorum: int = 0
    """The number of voters that is then enough. 0 means the default for the group's size."""

    @override
    def __str__(self) -> str:
        """Return the text that `parse_quorum_rule` accepts: "1/2, or 3 after 3 days"."""
        if not self.required_share_of_members:
            return f"at least {self.reduced_quorum}"
        if self.time_until_reduced_quorum is None:
            return str(self.required_share_of_members)
        delay = serialize_charter_value(self.time_until_reduced_quorum)
        return f"{self.required_share_of_members}, or {self.reduced_quorum or _DEFAULT_QUORUM_TEXT} after {delay}"


TWO_VOTERS: Final = QuorumRule(Fraction(0), timedelta(0), 2)
"""All that remains of the usual quorum where another one replaces it: nobody decides alone."""
_DEFAULT_QUORUM_TEXT: Final = "the usual number"
MIN_VOTERS_FOR_DECISION: Final = 3
"""The smallest number of voters that any charter lets decide for a group."""


def format_duration(duration: timedelta) -> LazyText:
    """Format a duration for a message, such as "14 days".

    Args:
        duration: The duration. From two hours on, fractions of an hour are dropped.

    Returns:
        Translatable text in days if the duration is a whole number of days, and otherwise in hours or minutes.
    """
    hours, minutes = divmod(duration // timedelta(minutes=1), 60)
    if minutes and duration < _MAX_DURATION_IN_MINUTES:
        return Plural("{n} minute", "{n} minutes", n=60 * hours + minutes)
    if hours % 24:
        return Plural("{n} hour", "{n} hours", n=hours)
    return Plural("{n} day", "{n} days", n=hours // 24)


def format_as_typed(value: Any) -> str:
    """Format a charter setting as people type it."""
    parts = serialize_charter_value(value)
    return ", ".join(parts) if isinstance(parts, list) else str(parts)


def serialize_charter_value(value: Any) -> str | int | list[str]:
    """Convert the value of a charter setting to the form that its parser accepts.

    Args:
        value: The value of a `PollPolicy` field.

    Returns:
        An integer, a list of strings, or text such as "14 days", "2/3" or "yes".
    """
    match value:
        case bool():
            return "yes" if value else "no"
        case int():
            return value
        case timedelta():
            hours, minutes = divmod(value // timedelta(minutes=1), 60)
            if minutes:
                return f"{60 * hours + minutes} minutes"
            count, unit = (hours, "hour") if hours % 24 else (hours // 24, "day")
            return f"{count} {unit}" if count == 1 else f"{count} {unit}s"
        case tuple():
            return list(map(str, value))
        case _:
            return str(value)


_DURATION: Final = r"([1-9][0-9]{0,4}) ?(min|minutes?|h|hours?|d|days?|w|weeks?)"
_SHARE: Final = r"([0-9]{1,6})(?:/([1-9][0-9]{0,5})|(%))?"
_MINUTES_PER_UNIT: Final = {"m": 1, "h": 60, "d": 24 * 60, "w": 7 * 24 * 60}
_MAX_DURATION_IN_MINUTES: Final = timedelta(hours=2)
MIN_DURATION_SETTING: Final = timedelta(minutes=15)
MAX_DURATION_SETTING: Final = timedelta(days=400)


def _parse_text(value: Any) -> str:
    if not isinstance(value, str) or not value.strip():
        raise ValueError("must be text")
    return value.strip()


def _make_choice_parser(*allowed: str) -> Callable[[Any], str]:
    def parse_choice(value: Any) -> str:
        if value not in allowed:
            raise ValueError(f"is one of: {', '.join(allowed)}")
        return str(value)

    return parse_choice


def _parse_duration(value: Any) -> timedelta:
    match = re.fullmatch(_DURATION, _parse_text(value))
    if match is None:
        raise ValueError("is a number of minutes, hours, days or weeks, such as: 14 days")
    duration = timedelta(minutes=int(match[1]) * _MINUTES_PER_UNIT[match[2][0]])
    if duration < MIN_DURATION_SETTING or (duration > _MAX_DURATION_IN_MINUTES and duration % timedelta(hours=1)):
        raise ValueError("is from 15 to 120 minutes, or else in whole hours")
    if duration > MAX_DURATION_SETTING:
        raise ValueError(f"is at most {MAX_DURATION_SETTING.days} days")
    return duration


def _parse_share(value: Any) -> Fraction:
    match = re.fullmatch(_SHARE, _parse_text(value))
    share = Fraction(0)
    if match:
        denominator = 100 if match[3] else int(match[2] or 1)
        share = Fraction(int(match[1]), denominator)
    if not 0 < share <= 1:
        raise ValueError("is a share above 0 and up to 1, such as: 1/3")
    return share


def _parse_quorum_text(value: Any) -> str:
    quorums = parse_quorums(_parse_text(value))
    if any(map(Quorum().is_at_least_as_strict_as, quorums)):
        raise ValueError("is a number, or a share above 0")
    return format_quorums(quorums)


def _parse_positive_int(value: Any) -> int:
    if isinstance(value, str) and value.isascii() and value.isdecimal() and len(value) < 6:
        value = int(value)
    if not isinstance(value, int) or isinstance(value, bool) or not 0 < value < 100_000:
        raise ValueError("is a whole number from 1")
    return value


def _parse_bool(value: Any) -> bool:
    if value not in (True, False, "yes", "no"):
        raise ValueError("is yes or no")
    return value in (True, "yes")


def _parse_text_list(value: Any) -> tuple[str, ...]:
    items = value.split(",") if isinstance(value, str) else value
    if not isinstance(items, list) or not items:
        raise ValueError("is a list of words")
    return tuple(_parse_text(item) for item in items)


_APPEAL_STAGE: Final = r"(.+?)(?: with ([1-9][0-9]{0,2}) people)?(?: within (.+))?"


def parse_appeal_stage(text: str) -> AppealStage:
    """Parse one stage of the appeal process.

    Args:
        text: Such as "the liaison with 3 people within 14 days". The last two parts are optional.

    Raises:
        ValueError: The text is empty, or its duration is invalid.
    """
    match = re.fullmatch(_APPEAL_STAGE, text)
    if match is None:
        raise ValueError("must name who decides, such as: the liaison with 3 people within 14 days")
    return AppealStage(match[1], _parse_duration(match[3]) if match[3] else None, int(match[2] or 1))


def _parse_appeal_stages(value: Any) -> tuple[AppealStage, ...]:
    return tuple(map(parse_appeal_stage, _parse_text_list(value)))


_QUORUM_RULE: Final = rf"(.+?)(?:, or ([1-9][0-9]{{0,4}}|{_DEFAULT_QUORUM_TEXT}) after (.+))?"


def parse_quorum_rule(value: Any) -> QuorumRule:
    """Parse a quorum rule.

    Args:
        value: Text such as "1/2", "1/2, or 3 after 3 days" or "1/2, or the usual number after 3 days", or else
            "at least 2".

    Raises:
        ValueError: The value is not text, or its share or duration is invalid.
    """
    if value == str(TWO_VOTERS):
        return TWO_VOTERS
    match = re.fullmatch(_QUORUM_RULE, _parse_text(value))
    if match is None:
        raise ValueError("is a share, and how many are enough later, such as: 1/2, or 3 after 3 days")
    if match[2] is None:
        return QuorumRule(_parse_share(match[1]))
    return QuorumRule(
        _parse_share(match[1]),
        _parse_duration(match[3]),
        0 if match[2] == _DEFAULT_QUORUM_TEXT else int(match[2]),
    )


SETTING_PARSERS_BY_TYPE: Final[Mapping[Any, Callable[[Any], Any]]] = {
    str: _parse_text,
    int | None: _parse_positive_int,
    bool | None: _parse_bool,
    timedelta | None: _parse_duration,
    Fraction | None: _parse_share,
    QuorumRule | None: parse_quorum_rule,
    tuple[str, ...]: _parse_text_list,
    tuple[AppealStage, ...]: _parse_appeal_stages,
}
"""The parser for each type of setting. It accepts a value from a preset file or a user, and raises ValueError."""
SPECIAL_SETTING_PARSERS_BY_NAME: Final[Mapping[str, Callable[[Any], Any]]] = {
    "quorum": _parse_quorum_text,
    "visibility": _make_choice_parser("open", "after", "secret"),
    "proposer_role": _make_choice_parser("member", "facilitator"),
}
"""The parsers for individual settings, which take precedence over `SETTING_PARSERS_BY_TYPE`."""
