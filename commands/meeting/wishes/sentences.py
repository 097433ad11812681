"""What a sentence says of a meeting, wherever it says it: a link, a length, times, and a title."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import groupby
from operator import itemgetter
from typing import Final

from bot.frozen import frozen
from bot.guesses import is_talk
from bot.likely import QUOTED
from bot.moments.checks import either, is_date, is_misspelt_date, is_time, lacks_day
from bot.moments.lengths import is_duration, minutes_in
from bot.moments.moves import changes_date
from bot.moments.periods import read_period
from bot.parse.word_kinds import LONGEST_DATE, MARKS
from bot.text.vocabulary import pattern

_SIGNS: Final = f'{MARKS}.!?"“”«»#|/=\n'
_MOST_WORDS, _LOOK_AHEAD = 40, 5
"""Words that are read, and words that a date may need to be whole again. Each try costs time."""
LINK: Final = r"(?i)<?((?:https?://|www\.|(?:[\w-]+\.)+[a-z]{2,}/)[^\s|>]*[^\s|>.,;)])\S*"
_TITLE: Final = r"(?:\b(?:topic|title|subject|about|name)[:=]|(?:--|—)(?:topic|title|about|name)\b) ?"
_LABEL: Final = (
    r"(?:\b(?:time|when|date|day|duration|length|lasts|where|location|link|url)[:=]|(?<!\S)(?:--|—)\w+=?) ?"
)
_INVITATION: Final = (
    r"^(?:(?:fwd?|re|(?:updated )?invitation): )+|^.* is inviting you to [^.]*\."
    r"|\bjoin (?:zoom meeting|the meeting now|with google meet|on your computer)\b"
    r"|\b(?:meeting id|passcode|password|one tap mobile|dial by|dial-in|or dial)\b.*"
    r"|\b(?:google meet joining info|video call link:|microsoft teams meeting|time zone:)"
    r"|\bsent from my \w+|\b(?:kind|best) regards\b.*|,? ?\b(?:whichever (?:works|suits)[a-z ]*|both days)"
    r"|, as \w+ prefers?\b"
    r"|(?<=subject: )(?:(?:fwd?|re|invitation)(?::| -) )+|(?<=wait) that['’]?s \w+"
)
_CORRECTS: Final = "{sorry}|{actually}|{i mean}|make (?:that|it)|wait"
_TAKEN_BACK: Final = rf"\b(?:{{no}}|{_CORRECTS}|scratch that|rather|{{to}})\b|->|→"
_OLD: Final = r"\b(?:{not}|{instead of}|rather than|was|(?:cannot|can['’]?t) (?:do|make))$"
_OR: Final = r"\b{or}\b|[|/,;]|^$"
_NO_TIME: Final = r"(?i)may|(?:a )?second|march|(?:the |our |a )?\w+ly|UTC .*"
"""Alone, these are parts of a title."""
_CLOCK: Final = r"(?i)\d[:h]\d\d|\d ?[ap]\.?m|noon|\bat \d|^(?:mon|tue|wed|thu|fri|sat|sun)\w* \d\d?$"
_MONTH: Final = (
    r"(?:jan|feb)(?:r?uary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?"
    r"|(?:sept?|oct|nov|dec)(?:ember|ober)?"
)
_RESPELT: Final = (
    (r"(?<!every )\b([a-z]+day)s (?=\d|at )", r"every \1 "),
    (r"(?:\bwith|^)(?:(?:,| and)? ?<?@\S+)+", ""),
    (r"-*(?:duration|length|lasts)[:= ]+(\d+)(?= --| \w+[:=]|$)", r"\1 min"),
    (r"(\d+) (more|extra) (min\w*|hours?)", r"\1 \3 \2"),
    (rf"\b({_CORRECTS}),? (\d\d?)(?=,|$)", r"\1 \2:00"),
    (r"\(((?:{actually}|{sorry}|{no}|{or}|{i mean})\b[^()]*)\)", r"\1"),
    (rf"\b({_MONTH}) (\d\d? or \d\d?)(?![\w:.])", r"\2 \1"),  # These are no hours.
    (r"(?<![:.\d])(\d\d?)(?= or \d\d?(?: or |,|$))|(?<=\bor )(\d\d?)(?=,|$| or )", r"\1\2:00"),
    (r"(?:(?<=\bor )|(?<=sorry )|(?<=that ))([1-6]):00\b(?! ?[ap]m)", r"\1pm"),
    (r"\b([01]\d|2[0-3])([0-5]\d)Z\b", r"\1:\2 UTC"),
    (f'{_LABEL}|"', " "),
)
_LITTLE: Final = (
    rf"(?:{{please}}|{{thanks}}|{{hello}}|{_CORRECTS}|ok|okay|so|um+"
    r"|no|not|or|and|either|maybe|say|on|at|in|for|from|to|is|of|via|with|around|about|re|sometime|lasting|duration"
    r"|instead|(?:the |zoom )?link(?: tb[acd])?|whichever \w+(?: \w+)?"
    r"|options|hs|same (?:time|hour)|[^\w\s,]+)"
)
_ASKS_FOR_ONE: Final = (
    r"^.*\b(?:set up|schedule|plan|book|arrange|organi[sz]e|convene|create|have|hold|do|need|want|make|put in|find"
    r"|get (?:\w+ )?together|meet|invite \w+ to)\b(?: (?:an?|the|us|time|slot|new|meeting|call|for|on)\b)*"
)
_PROPOSES: Final = r"\b(?:{we}|let['’]?s|should|invites? \w+ to)\b|^(?:set up|schedule|book|find a)\b"
_SUBJECT: Final = (
    r"\b(?:{about}|regarding|re:?|(?:to )?(?:discuss|talk about|go over|review)|called|titled) (.+)"
)


@frozen(kw_only=True)
class Sentence:
    """All values are as they were typed, and empty where nothing was said."""

    link: str
    length: str
    when: str
    """Several times have `|` between them."""
    rest: str
    title: str

    @property
    def minutes(self) -> str:
        return str(minutes_in(self.length) or "") if self.length else ""


def read_sentence(text: str) -> Sentence:
    link = found[1] if (found := re.search(LINK, text)) else ""
    link = re.sub(r"(?i)^(https?://)?", lambda scheme: scheme[0].lower() or "https://", link) if link else ""
    text = pattern(_INVITATION).sub(" ", re.sub(LINK, " ", " ".join(text.split()))).strip()
    named = pattern(f"{_TITLE}(.+?)(?={_LABEL}|$)").search(text) or re.search(QUOTED, text)
    if (
        named
        and not is_time(named[1].strip(_SIGNS))
        and (pattern(_LABEL).search(text) or named[0][0] in '"“«')
    ):
        title, text = named[1].strip(_SIGNS), text.replace(named[0], " ")
    else:
        title, text = "", pattern(_TITLE).sub("about ", text)
    for typed, instead in _RESPELT:
        text = pattern(typed).sub(instead, text)
    pieces = [*_pieces(text.split()[:_MOST_WORDS])]
    if any(kind == "time" and re.search(r"\d", words) and not _is_hour(words) for kind, words in pieces):
        # Beside a whole date, another word for a time may be in the title: `Year-end plenary`.
        for place in range(1, len(pieces), 2):
            kind, words = pieces[place]
            if kind == "time" and not re.search(r"\d", words) and trimmed(pieces[place + 1][1]):
                pieces[place] = "", words
    runs = (" ".join(words for _, words in run) for kind, run in groupby(pieces, itemgetter(0)) if not kind)
    rest = [*filter(None, map(trimmed, runs))]
    length = next((words for kind, words in reversed(pieces) if kind == "length"), "")
    when = _when(pieces)
    is_reported = title and (is_talk(title) or pattern(_PROPOSES).search(title) or re.search(_CLOCK, title))
    if is_reported and not when and not pattern(f'{_TITLE}|["“«]').search(title):
        # The quotes hold what somebody said, and no title.
        reported = read_sentence(title)
        if reported.when:
            return replace(reported, link=link, length=length or reported.length)
    if length and (period := read_period(when)) and period.minutes and "|" not in when:
        when = period.start  # Of two lengths, the one that stands alone counts: `noon 1hr, no, 45 min`.
    return Sentence(link=link, length=length, when=when, rest=" ".join(rest), title=title or _title(rest))


def trimmed(text: str) -> str:
    """Without the signs and little words at its ends."""
    ends = pattern(rf"^(?>{_LITTLE}(?:[\s,]+|$))+|(?>[\s,]+{_LITTLE}(?![^\s,]))+$")
    return ends.sub("", text.strip(_SIGNS)).strip(_SIGNS)


def _pieces(words: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Each "time" and "length", and the words between them, which have no kind."""
    place = start = 0
    while place < len(words):
        found, end = None, place
        for last in range(place + 1, min(len(words), place + LONGEST_DATE) + 1):
            if last - end > _LOOK_AHEAD:
                break
            if kind := _kind(phrase := " ".join(words[place:last]).strip(_SIGNS.replace("-", ""))):
                found, end = (kind, phrase), last
        if found:
            yield "", " ".join(words[start:place])
            yield found
            start = end
        place = max(end, place + 1)
    yield "", " ".join(words[start:])


def _kind(phrase: str) -> str:
    if not phrase or phrase.isdecimal() or re.fullmatch(_NO_TIME, phrase):
        return ""
    if pattern(r"\b(?:{or}|{not})\b|\|").search(phrase):
        return "time" if either(phrase) else ""
    if phrase.isalpha() and phrase.islower() and len(phrase) > len("month") and is_misspelt_date(phrase):
        return "time"
    return "length" if is_duration(phrase) else "time" if read_period(phrase) or changes_date(phrase) else ""


def _when(pieces: Sequence[tuple[str, str]]) -> str:
    """A day and an hour may stand apart. Of two, the second may correct the first, or be another one to choose."""
    times: list[str] = []
    for (_, between), (kind, time) in zip(pieces[::2], pieces[1::2], strict=False):
        if kind != "time" or pattern(_OLD).search(between):
            continue
        last = times[-1] if times else ""
        is_choice = pattern(r"\b{or}\b|[|/]").search(between)
        if last and not is_choice and _completes(last, time):
            times[-1] = f"{last} {time}"
        elif last and pattern(_TAKEN_BACK).search(between):
            times[-1] = _corrected(last, time)
        elif not last or pattern(_OR).search(between):
            times.append(time)
    return " | ".join(each for time in times for each in either(time) or (time,))


def _completes(first: str, second: str) -> bool:
    """Whether one is only a day, and the other only an hour."""
    day, hour = (second, first) if _is_hour(first) else (first, second)
    is_day = not _is_hour(day) and not re.search(_CLOCK, day)
    return is_day and _is_hour(hour) and read_period(f"{first} {second}") is not None


def _is_hour(time: str) -> bool:
    period = read_period(time)
    return lacks_day(period.start if period else time)


def _corrected(first: str, second: str) -> str:
    """The second, with the day or the hour of the first."""
    words = first.split()
    parts = (" ".join(part) for cut in range(len(words), 0, -1) for part in (words[:cut], words[-cut:]))
    return next((f"{each} {second}" for each in parts if is_date(each) and _completes(each, second)), second)


def _title(parts: Sequence[str]) -> str:
    """Of the words around the times. Where they are said to somebody, it is what that is about."""
    whole = " ".join(parts)
    if not (is_talk(whole) or pattern(_PROPOSES).search(whole)):
        return whole
    subjects = (found[1] for each in parts if (found := pattern(_SUBJECT).search(each)))
    titles = (
        trimmed(each) for each in (*subjects, *(pattern(_ASKS_FOR_ONE).sub("", each) for each in parts))
    )
    title = next(filter(None, titles), "")
    return trimmed(re.split(r",|(?<=\w{4})[.!;] ", title)[0]) if is_talk(title) else title
