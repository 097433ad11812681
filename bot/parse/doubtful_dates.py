"""Which date of a line is meant? A line may have two, and words around them that belong to a text."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Final

from bot.commands import Choice, Moment
from bot.frozen import frozen
from bot.moments.checks import ABOUT, UNTIL, is_date, is_length, is_rhythm, is_time
from bot.parse.spec import Param, Spec
from bot.parse.tokenizer import Word
from bot.parse.word_kinds import LONGEST_DATE, joined, longest_time, phrase_of, takes_date, takes_rhythm
from bot.refusals import Fault
from bot.text import Text, verbatim
from bot.text.vocabulary import one_of, pattern

_MOST: Final = 4
"""Dates in one text. Each becomes a button."""
_LASTING: Final = one_of("for")
"""Words before a length of time."""
_BEGINS_AND_LASTS: Final = r"(.+?)(?:,| {for}) (.+)"
_OWN: Final = one_of("on at by until in from")
"""Of two dates, the one behind such a word is meant."""
_AND: Final = one_of("and or until till")
_AND_LAST: Final = r" (?:{and}|{or}|{until}|till)$"
_AT_HOUR: Final = r"{at} \d\d?"
_CHANNEL: Final = r"#[^\W\d]\S* "
_TO_DO: Final = one_of("to of")
_TORN: Final = one_of("is are was will about of that the not")
"""No text ends with them, so the date behind them belongs to it: `the call is tomorrow`."""


def with_end(spec: Spec, given: dict[str, str]) -> dict[str, str]:
    """`open for 3 days` and `open until friday` say when a poll ends, `from monday for 3 days` also when it begins."""
    for param in () if spec.days else spec.params_that(takes_date):  # `date_ranges` reads whole days.
        first, last = param.kind.after if isinstance(param.kind, Moment) else "", param.name
        typed = given.get(first, "")
        if not typed or last in given:
            continue
        if typed.partition(" ")[0].casefold() in UNTIL | _LASTING:
            return {last if name == first else name: value for name, value in given.items()}
        both = pattern(_BEGINS_AND_LASTS).fullmatch(typed)
        if both and is_date(both[1]) and is_length(both[2]):
            return {**given, first: both[1], last: both[2]}
    return given


@frozen
class DatedText:
    """A text without quotes beside a date."""

    text: str
    question: Fault | None = None
    """Which of several dates is meant."""


def dated_text(spec: Spec, words: Sequence[Word], given: Mapping[str, str]) -> DatedText | None:
    """What `remind me …` shall tell, and when. None for all other lines."""
    text = given.get("text", "")
    when = next((each for each in spec.params_that(takes_rhythm) if each.required), None) if text else None
    if when is None or any(word.quoted or word.name for word in words):
        return None
    about, _, rest = text.partition(" ")
    if rest and about.casefold() in ABOUT:
        text = rest  # `about the friday call`
    who = spec.by_name.get("to")
    if re.match(_CHANNEL, text) and who and isinstance(who.kind, Choice) and who.name not in given:
        answers = tuple((label, member.value) for member, label in who.kind.labels)
        return DatedText(text.partition(" ")[2], Fault(who.name, Text("Who is reminded?"), answers))
    typed = given.get(when.name, "")
    rest, others = _apart(text.split())
    is_joined = _AND.has_any((text.partition(" ")[0].casefold(), typed.rpartition(" ")[2].casefold()))
    is_own = typed.partition(" ")[0].casefold() in _OWN
    wholes = (f"{typed} {others[0]}", f"{others[0]} {typed}") if len(others) == 1 else ()
    if rest and typed and (whole := next(filter(is_time, wholes), "")):  # `at 8 every monday`
        question = Text("Do you mean {day}?", day=whole)
        return DatedText(rest, Fault(when.name, question, ((verbatim(whole), whole),)))
    is_clear = not is_joined and is_own != any(each.partition(" ")[0].casefold() in _OWN for each in others)
    if not typed or not others or not rest or is_clear:
        return DatedText(text)
    return DatedText(rest, _which(when, [*others, pattern(_AND_LAST).sub("", typed)]))


def _which(when: Param, dates: Sequence[str]) -> Fault:
    """What repeats has no end: `every friday until christmas`."""
    repeating = [each for each in dates if is_rhythm(each)]
    answers = tuple((verbatim(each), each) for each in repeating or dates)
    return Fault(when.name, Text("Only one date is possible. Which one?"), answers)


def _apart(words: Sequence[str]) -> tuple[str, list[str]]:
    """A text, and the dates with which it began or ended: `and 5pm to take notes`."""
    run, found = [Word(word) for word in words], list[str]()
    first = int(words[0].casefold() in _AND)
    if length := longest_time(run[first:]):
        found.append(phrase_of(run[first : first + length]))
        run = run[first + length :]
        run = run[1:] if run and run[0].text.casefold() in _TO_DO else run
    while end := _last_date(run):
        if (
            len(found) == _MOST
            or run[end].text.casefold() in _LASTING
            or run[end - 1].text.casefold() in _TORN
        ):
            break  # `flights for january`, `the minutes of monday`
        found.insert(0, phrase_of(run[end:]))
        run = run[:end]
    return joined(run) if run else "", found


def _last_date(words: Sequence[Word]) -> int:
    """Where the date begins that ends a text; 0 for none."""
    ends = (
        (start, phrase_of(words[start:])) for start in range(max(1, len(words) - LONGEST_DATE), len(words))
    )
    return next((start for start, end in ends if is_time(end) or pattern(_AT_HOUR).fullmatch(end)), 0)
