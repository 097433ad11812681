"""Interpretation of a new rotation's role name, schedule and starting hour."""

import re
from dataclasses import replace
from datetime import datetime, time
from typing import Final, override

from bot.dates.predicates import split_series_phrase
from bot.dates.recurrence import Recurrence, parse_recurrence
from bot.dates.rrule import Frequency
from bot.dates.series_phrase import SeriesPhrase, join_series_phrase, parse_series_phrase
from bot.dates.timezones import get_timezone
from bot.domain.members import ROLE_ALIASES, Role
from bot.errors import ParseError
from bot.frozen import frozen
from bot.i18n import Code, Text
from bot.i18n.input_words import compile_localized_pattern, list_keyword_spellings, to_english_keywords

FACILITATOR_ROLE_NAME: Final = "facilitator"
_FIXED_ROLES: Final = frozenset(role.value for role in Role if role is not Role.FACILITATOR)
_SHORT_ID_PATTERN: Final = r"([a-z][-\s]?)?[0-9]+"
_FILLER_PATTERN: Final = (
    r"^(?:(?:{a}|an|{the}|our|rotating|rota|{rotation}|{for}|as|{of}|{please}) )+| (?:rota|{rotation})$"
)
"""Words around a role that are not part of its name, as in "a scribe rotation"."""
EVERY_MEETING: Final = "every meeting"
_EVERY_MEETING_PATTERN: Final = r"(?:(?:at|with|{for}) )?(?:(?:{every}|{each}|per) ?)?{meeting}s?"


@frozen
class MeetingPhrase(SeriesPhrase):
    """The schedule "every meeting". Its rule is daily, because a meeting may be on any day."""

    @override
    def __str__(self) -> str:
        """Return a phrase that `parse_turn_schedule` reads back as this one."""
        return join_series_phrase(EVERY_MEETING, self.starts, self.until)


def parse_turn_schedule(text: str) -> SeriesPhrase:
    """Parse a recurrence or "every meeting", with an optional first and last day, or raise `ParseError`."""
    rule, starts, until = split_series_phrase(text)
    if compile_localized_pattern(_EVERY_MEETING_PATTERN).fullmatch(" ".join(rule.split())):
        return MeetingPhrase(parse_recurrence("every day"), starts, until)
    return parse_series_phrase(text)


def remove_filler_words(text: str) -> str:
    """Return the name of a role without the words around it: "scribe" for "a scribe rotation"."""
    words = " ".join(text.split()).strip(",;:.-– ") or text
    return compile_localized_pattern(_FILLER_PATTERN).sub("", words) or words


def parse_role_name(text: str) -> str:
    """Parse the name of a role to rotate, removing filler words and mapping "chair" to "facilitator".

    Raises:
        ParseError: It is a membership role that cannot rotate, looks like a short id, or has a mention.
    """
    words = remove_filler_words(text)
    normalized = words.casefold()
    if normalized in _FIXED_ROLES:
        command = Code("/member role")
        raise ParseError(
            Text(
                "The {role} role cannot be part of a rotation. Use {command} to assign it, or choose"
                " another role name.",
                role=normalized,
                command=command,
            )
        )
    if re.fullmatch(_SHORT_ID_PATTERN, normalized):
        raise ParseError(
            Text(
                "“{role}” could be mistaken for an ID, such as R-1. Choose another name for the role.",
                role=words,
            )
        )
    if re.search(r"(?:^| )<?@", words):
        raise ParseError(
            Text(
                "Enter only the name of the role here. List participants separately, for example {example}",
                example=Code('pool:"@ben, @dan"'),
            )
        )
    return normalize_role_name(words)


def normalize_role_name(text: str) -> str:
    """Return "facilitator" for any of its synonyms or translations, and other role names unchanged."""
    normalized = text.casefold()
    words = (normalized, normalized.removesuffix("s"), *to_english_keywords(normalized))
    is_facilitator = FACILITATOR_ROLE_NAME in words or Role.FACILITATOR in map(ROLE_ALIASES.get, words)
    return FACILITATOR_ROLE_NAME if is_facilitator else text


def list_role_synonyms(role: str) -> tuple[str, ...]:
    """List the words that refer to a role, starting with its own name."""
    return (
        role,
        *(
            word
            for word in list_keyword_spellings(FACILITATOR_ROLE_NAME, *ROLE_ALIASES)
            if normalize_role_name(word) == role
        ),
    )


def apply_start_hour(
    recurrence: Recurrence, starts_at: datetime, now: datetime, caller_timezone: str, group_timezone: str
) -> Recurrence:
    """Give a recurrence without a time of day the one that was named for its start.

    "Every week" starting "monday 10:00" thus recurs at 10:00. A start at the caller's midnight or at the
    current time of day ("monday", "in 3 days") names no hour, and changes nothing.
    """
    rule = recurrence.parsed_rule
    caller_tzinfo = get_timezone(caller_timezone)
    has_no_hour = starts_at.astimezone(caller_tzinfo).time() in (time(), now.astimezone(caller_tzinfo).time())
    if has_no_hour or rule.hours or rule.freq is Frequency.HOURLY:
        return recurrence
    local_start = starts_at.astimezone(get_timezone(group_timezone))
    return Recurrence(replace(rule, hours=(local_start.hour,), minute=local_start.minute).serialize())
