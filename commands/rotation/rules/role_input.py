"""What people type about rotations: what a role is called, and at which hour it starts."""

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
"""No part of its name: `a scribe rotation`."""


def read_role(typed: str) -> str:
    """The role; `chair` is the facilitator. Raises ParseError for a role that no turn can give."""
    words = " ".join(typed.split()).strip(",;:.-– ") or typed
    words = compile_localized(_AROUND_ROLE).sub("", words) or words
    folded = words.casefold()
    if folded in _OF_SEATS:
        use = Code("/member role")
        raise ParseError(
            Text("A {role} does not rotate. Use {command}, or choose another name.", role=folded, command=use)
        )
    if re.fullmatch(_SHORT_ID, folded):
        raise ParseError(Text("“{role}” reads like a number. Choose another name.", role=words))
    if re.search(r"(?:^| )<?@", words):
        raise ParseError(
            Text("Write only the role. Name people like this: {example}", example=Code('pool:"@ben, @dan"'))
        )
    return meant(words)


def meant(typed: str) -> str:
    """The role as rotations spell it: `chair` is the facilitator, however it is written."""
    folded = typed.casefold()
    words = (folded, folded.removesuffix("s"), *to_english_keywords(folded))
    is_ours = FACILITATOR in words or Role.FACILITATOR in map(ROLE_WORDS.get, words)
    return FACILITATOR if is_ours else typed


def called(role: str) -> tuple[str, ...]:
    """All words by which people may mean this role, its own first."""
    return (role, *(word for word in spellings(FACILITATOR, *ROLE_WORDS) if meant(word) == role))


def at_the_hour(
    rhythm: Recurrence, starts: datetime, now: datetime, reader_zone: str, zone: str
) -> Recurrence:
    """A rhythm without an hour of its own takes the one that somebody named for its start: "every week" from "monday
    10:00" on. A day without an hour is its midnight for them, and "in 3 days" keeps the hour of `now`."""
    rule, theirs = rhythm.parts, get_timezone(reader_zone)
    names_none = starts.astimezone(theirs).time() in (time(), now.astimezone(theirs).time())
    if names_none or rule.hours or rule.freq is Freq.HOURLY:
        return rhythm
    wall = starts.astimezone(get_timezone(zone))
    return Recurrence(replace(rule, hours=(wall.hour,), minute=wall.minute).spelt())
