"""Interpretation of a new rotation's role name and starting hour."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import datetime, time
from typing import Final

from bot.dates.recurrence import Recurrence
from bot.dates.rrule import Freq
from bot.dates.timezones import get_timezone
from bot.errors import ParseError
from bot.i18n import Code, Text
from bot.i18n.input_words import compile_localized, spellings, to_english_keywords
from bot.models.members import ROLE_WORDS, Role

FACILITATOR: Final = "facilitator"
_OF_SEATS: Final = frozenset(role.value for role in Role if role is not Role.FACILITATOR)
_SHORT_ID: Final = r"([a-z][-\s]?)?[0-9]+"
_AROUND_ROLE: Final = (
    r"^(?:(?:{a}|an|{the}|our|rotating|rota|{rotation}|{for}|{of}|{please}) )+| (?:rota|{rotation})$"
)
"""Words around a role that are not part of its name, as in "a scribe rotation"."""


def read_role(typed: str) -> str:
    """Parse the name of a role to rotate, removing filler words and mapping "chair" to "facilitator".

    Raises:
        ParseError: It is a membership role that cannot rotate, looks like a short id, or has a mention.
    """
    words = " ".join(typed.split()).strip(",;:.-– ") or typed
    words = compile_localized(_AROUND_ROLE).sub("", words) or words
    normalized = words.casefold()
    if normalized in _OF_SEATS:
        command = Code("/member role")
        raise ParseError(
            Text(
                "A {role} does not rotate. Use {command}, or choose another name.",
                role=normalized,
                command=command,
            )
        )
    if re.fullmatch(_SHORT_ID, normalized):
        raise ParseError(Text("“{role}” reads like a number. Choose another name.", role=words))
    if re.search(r"(?:^| )<?@", words):
        raise ParseError(
            Text("Write only the role. Name people like this: {example}", example=Code('pool:"@ben, @dan"'))
        )
    return meant(words)


def meant(typed: str) -> str:
    """Return "facilitator" for any of its synonyms or translations, and other role names unchanged."""
    normalized = typed.casefold()
    words = (normalized, normalized.removesuffix("s"), *to_english_keywords(normalized))
    is_facilitator = FACILITATOR in words or Role.FACILITATOR in map(ROLE_WORDS.get, words)
    return FACILITATOR if is_facilitator else typed


def called(role: str) -> tuple[str, ...]:
    """List the words that refer to a role, starting with its own name."""
    return (role, *(word for word in spellings(FACILITATOR, *ROLE_WORDS) if meant(word) == role))


def at_the_hour(
    rhythm: Recurrence, starts: datetime, now: datetime, reader_zone: str, zone: str
) -> Recurrence:
    """Give a recurrence without a time of day the one that was named for its start.

    "Every week" starting "monday 10:00" thus recurs at 10:00. A start at the caller's midnight or at the
    current time of day ("monday", "in 3 days") names no hour, and changes nothing.
    """
    rule, caller_tzinfo = rhythm.parts, get_timezone(reader_zone)
    has_no_hour = starts.astimezone(caller_tzinfo).time() in (time(), now.astimezone(caller_tzinfo).time())
    if has_no_hour or rule.hours or rule.freq is Freq.HOURLY:
        return rhythm
    local_start = starts.astimezone(get_timezone(zone))
    return Recurrence(replace(rule, hours=(local_start.hour,), minute=local_start.minute).spelt())
