"""How reminders are found by what people type."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import timedelta

from bot import likely
from bot.boundary import Suggestion
from bot.feature import Call, Suits, anything
from bot.guesses import next_things
from bot.moments.zones import rules_of
from bot.parse.resolver import date_in
from bot.parse.tokenizer import number_of
from bot.refusals import WindowNeeded, not_found
from bot.text import Code, Text
from bot.wishes import FirstReading
from commands.reminder.commands import Add
from storage import reminders
from storage.db.normalize import matching
from storage.reminders import Reminder
from storage.session import Session

SUGGESTED = 100
_REWORDS = r"(?i)\b(?:text|wording|reword|rename|say|read)\b(?:.*?(?: to(?: say| read)?|:))? (.+)"
_BEFORE = r"(?i)\b(\d{1,3}|an?|the|one) ?(m|h|d|w)(?:in\w*|ours?|rs?|ays?|eeks?)? (?:before|ahead of) (.+)"
_MINUTES = {"m": 1, "h": 60, "d": 24 * 60, "w": 7 * 24 * 60}


def find(call: Call[Session], typed: str, is_key: bool) -> Reminder:
    """A reminder of this group that the caller can see. A timer finds all."""
    if is_key:
        found = reminders.find_anywhere(call.tx, typed)
    else:
        found = reminders.by_number(call.tx, call.group.id, number_of(typed, "n"))
    by = call.seat_or_none.number if call.seat_or_none else 0
    if found is not None and (
        call.group_or_none is None
        or (found.group_id == call.group.id and (found.for_group or found.author == by))
    ):
        return found
    raise not_found(Text("I cannot find this reminder. To see yours: {list}", list=Code("/reminder list")))


def suggest(call: Call[Session], typed: str, suits: Suits) -> Sequence[Suggestion]:
    if call.seat_or_none is None:
        return ()
    ahead = reminders.coming(call.tx, call.group.id, call.seat.number, SUGGESTED)
    matches = matching(ahead, typed, suits, lambda each: f"{each.short} {each.text}")
    return [Suggestion(each.short, Text("{id} {text}", id=each.short, text=each.text)) for each in matches]


def reread(call: Call[Session], first: FirstReading) -> None:
    """Raises WindowNeeded for a reminder before a meeting or to a channel, and for other words in one that is there."""
    if re.match("<?#", first.words) and "#" not in first.given.get("text", "#"):
        raise WindowNeeded(Add.path, {**first.given, "to": "group"})
    ahead = r"(?i)^.*?\b(?:about|of) (.+) (\w+ \w+) (?:ahead|before(?:hand)?|in advance)$"
    if before := re.search(_BEFORE, re.sub(ahead, r"\2 before \1", first.words)):
        (which, _, text), coming = before[3].partition(" to "), next_things(call, "meeting")
        for each in (
            likely.named(call, coming, which) or (coming if re.search("meeting|call", which) else ())
        )[:1]:
            meeting = call.registry.records["meeting"].find(call, each.value, False)
            minutes = (int(before[1]) if before[1].isdecimal() else 1) * _MINUTES[before[2].lower()]
            at = (meeting.starts_at - timedelta(minutes=minutes)).astimezone(rules_of(call.reader.zone))
            given = {"text": text or meeting.about or which, "when": f"{at:%Y-%m-%d %H:%M}"}
            raise WindowNeeded(Add.path, {**given, "to": first.given.get("to", "me")})
    elif re.match(r"(?i)change|edit|re(?:word|name)|n-?\d", first.words):
        text = new[1] if (new := re.search(_REWORDS, first.words)) else ""
        text = quoted[1] if (quoted := re.match(likely.QUOTED, text)) else text
        when = date_in(call, first.words.replace(text, ""))[0] if text or not first.path else ""
        given = {"text": text, "when": when}
        for each in likely.named(call, suggest(call, "", anything), first.words)[: bool(text or when)]:
            raise WindowNeeded(
                Add.path, {"instead": each.value} | {name: v for name, v in given.items() if v}
            )
