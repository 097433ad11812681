"""Recognition of typed values: whether a phrase is an id, a date, a mention and so on.

Matching only decides which parameter takes a phrase. `values` converts it afterwards.
"""

import re
from collections.abc import Sequence
from typing import Final

from bot.contracts.arguments import LIST_SEPARATORS, SELF_MENTION
from bot.dates.durations import is_duration
from bot.dates.predicates import (
    ARBITRARY_REFERENCE_TIME,
    START_DATE_PREPOSITIONS,
    find_days_ago,
    find_weekday,
    is_choice_of_two_recurrences,
    is_date,
    is_date_or_recurrence,
    is_recurrence,
    replace_past_day,
    split_date_alternatives,
)
from bot.dates.rescheduling import is_reschedule_phrase
from bot.dates.time_ranges import TimeRange, parse_time_range
from bot.framework.params import ChoiceParam, CustomParam, DateTimeParam, EntityParam, PersonParam, ValueSyntax
from bot.framework.signature import Param
from bot.i18n.input_words import compile_localized_pattern, make_keyword_set
from bot.parse.date_ranges import parse_date_range
from bot.parse.lists import parse_list
from bot.parse.tokenizer import SHORT_ID_PATTERN, Token, join_tokens_unquoted
from bot.parse.values import is_clearing, parse_yes_no

SELF_KEYWORDS: Final = make_keyword_set("me myself") | {SELF_MENTION}
MAX_WORDS_PER_VALUE: Final = 11
"""The longest date has this many words: `el martes 15 de diciembre a las 10 de la mañana`."""
NAME_SEPARATOR_PATTERN: Final = r"[,;，、،|\n]| (?:{and}|&) "
_NEXT_MEETING: Final = r"(?:(?:{by}|{before}|{until}|{for}) ?)?(?:{the} |{our} )?(?:{next meeting}|next call)"
_AND: Final = make_keyword_set("and &")
_MENTION: Final = re.compile(r"@[^\s,;?!:'’]+|<[@!][^\s>]+>")
CHANNEL_MENTION_PATTERN: Final = re.compile(r"#(?![0-9]+$)[\w.-]+|<#[0-9]+>")
"""A channel's name, or Discord's mention of it. `#7` is a participant."""
_LINK: Final = re.compile(r"<?https?://\S+")
_TRAILING: Final = f" :{LIST_SEPARATORS}"
"""Punctuation that may follow a value without belonging to it: `@chloe: book the room`."""


def is_next_meeting(phrase: str) -> bool:
    """Return whether a phrase means "by the next meeting" in one of the input languages."""
    return compile_localized_pattern(_NEXT_MEETING).fullmatch(phrase) is not None


def is_short_id(token: Token) -> bool:
    """Return whether a token is a short id. In quotes an id needs its hyphen, because `"Q4"` is a text."""
    is_candidate = not token.name and ("-" in token.value or not token.is_quoted)
    return is_candidate and SHORT_ID_PATTERN.fullmatch(token.value.rstrip(_TRAILING)) is not None


def is_mention(word: str) -> bool:
    """Return whether a word mentions a user or a user group."""
    return _MENTION.fullmatch(word.rstrip(_TRAILING)) is not None


def can_be_in_people_or_id_list(token: Token) -> bool:
    """Return whether a token can be part of an enumeration of people or ids, which may have any length."""
    return is_short_id(token) or is_person(token.raw) or _is_conjunction(token.raw)


def get_max_words(*params: Param) -> int:
    """Return how many words a value of any of the parameters can have. Ranges and series hold several dates."""
    has_several_dates = any(
        param.range_start_param_name
        or param.syntax in (ValueSyntax.RECURRENCE, ValueSyntax.SCHEDULE)
        or (isinstance(param.type, DateTimeParam) and (param.type.duration or param.type.allow_recurrence))
        for param in params
    )
    return 2 * MAX_WORDS_PER_VALUE if has_several_dates else MAX_WORDS_PER_VALUE


def match_value(
    param: Param, tokens: Sequence[Token], *, is_named: bool = False, is_set_off: bool = False
) -> str | None:
    """Return the tokens as an argument for a parameter, or None if they are not a value of its type.

    Args:
        param: The parameter whose syntax applies.
        tokens: Unquoted words, or a single quoted text.
        is_named: Whether the parameter's name precedes them.
        is_set_off: Whether they cannot be part of a text, because the line's texts are in quotes.
    """
    kind = param.type
    if (tokens[1:] or tokens[0].name) and any(token.is_quoted for token in tokens):
        return None
    if (is_named or param.required) and len(tokens) == 1 and is_clearing(tokens[0].value, kind):
        return tokens[0].value
    phrase = join_tokens_unquoted(tokens).rstrip(_TRAILING)
    if _accepts_next_meeting(param) and is_next_meeting(phrase):
        # In running text, the words may belong to the text: "Plan the next meeting".
        is_marked = is_named or (param.is_date and phrase.startswith(("by ", "until ")))
        return phrase if is_marked or is_set_off else None
    if isinstance(kind, EntityParam) and param.syntax is not ValueSyntax.PEOPLE:
        return _match_ids(kind, tokens)
    if _is_listed_value(param, phrase):
        return phrase
    if param.syntax is ValueSyntax.PEOPLE:
        takes_names = is_named and isinstance(kind, PersonParam) and kind.multiple and kind.allow_unknown_names
        return match_people(phrase.split()) or (phrase if takes_names and _is_mixed_name_list(phrase) else None)
    if is_short_id(tokens[0]) and not is_named:
        return None  # An id is never the beginning of another value.
    if param.is_date:
        return phrase if _is_date_value(param, phrase, is_named=is_named) else None
    return phrase if _is_simple_value(param, phrase) else None


def _accepts_next_meeting(param: Param) -> bool:
    match param.type:
        case DateTimeParam() as kind:
            return kind.accepts_next_meeting
        case EntityParam() as entity:
            return entity.kind == "meeting"
        case _:
            return param.syntax is ValueSyntax.SCHEDULE


def _is_listed_value(param: Param, phrase: str) -> bool:
    """Return whether a phrase consists of the parameter's choices or keywords."""
    match param.type:
        case ChoiceParam() as kind:
            items = parse_list(phrase) if kind.multiple else (phrase,)
            return bool(items) and all(kind.find_choice(item) is not None for item in items)
        case EntityParam(keywords=keywords) if keywords is not None:
            return bool(keywords.find_choice(phrase) or CHANNEL_MENTION_PATTERN.fullmatch(phrase))
        case _:
            return False


def is_person(word: str) -> bool:
    """Return whether a word is a mention or "me"."""
    return is_mention(word) or word.rstrip(_TRAILING).casefold() in SELF_KEYWORDS


def _is_conjunction(word: str) -> bool:
    return word == "," or word.casefold() in _AND


def match_people(words: Sequence[str]) -> str | None:
    """Match `@ben, @cleo and me`."""
    if not (words and is_person(words[0]) and is_person(words[-1])):
        return None
    names = [word for word in words if not _is_conjunction(word)]
    return ", ".join(name.rstrip(_TRAILING) for name in names) if all(map(is_person, names)) else None


def _is_mixed_name_list(phrase: str) -> bool:
    """Return whether plain names continue a list of people, as in `me, Ana and Ben`."""
    names = [name.strip() for name in compile_localized_pattern(NAME_SEPARATOR_PATTERN).split(phrase)]
    return is_person(names[0]) and all(" " not in name and not is_date(name) for name in names if name)


def _match_ids(kind: EntityParam, tokens: Sequence[Token]) -> str | None:
    """Match `A-1`, or several ids with the same letter: `A-1, A-2 and A-3`."""
    letter = kind.id_prefix or tokens[0].value[:1].upper()
    ids: list[str] = []
    for index, token in enumerate(tokens):
        if token.value[:1].upper() == letter and is_short_id(token):
            ids.append(token.value.rstrip(_TRAILING))
        elif not (0 < index < len(tokens) - 1 and _is_conjunction(token.raw)):
            return None
    return ", ".join(ids)


def _is_date_value(param: Param, phrase: str, *, is_named: bool) -> bool:
    kind = param.type
    if param.range_start_param_name and parse_date_range(phrase, periods=True):
        return True
    if not is_named and phrase.partition(" ")[0].casefold() in START_DATE_PREPOSITIONS:
        return False  # `from monday` is a beginning, and a beginning needs its name.
    if param.syntax is ValueSyntax.RECURRENCE:  # Where a recurrence is expected, `monday` means every Monday.
        return is_recurrence(phrase) or ((param.required or is_named) and _is_parsable(param, phrase))
    if not isinstance(kind, DateTimeParam):
        return is_date_or_recurrence(phrase)
    if kind.multiple and is_duration(phrase):
        return False  # In `meet 30 min tomorrow 11:00` it is the duration.
    return bool(
        is_date(phrase)
        or (kind.is_past and (find_weekday(phrase) is not None or find_days_ago(phrase) is not None))
        or (kind.allow_past and parse_time_range(replace_past_day(phrase, ARBITRARY_REFERENCE_TIME.date())))
        or (kind.rescheduled_attribute and is_reschedule_phrase(phrase))
        or (kind.multiple and split_time_list(phrase))
        or ((kind.duration or kind.allow_recurrence) and is_recurrence(phrase))
    )


def _is_simple_value(param: Param, phrase: str) -> bool:
    match param.syntax:
        case ValueSyntax.FLAG:
            return parse_yes_no(phrase) is not None
        case ValueSyntax.DURATION:
            return is_duration(phrase)
        case ValueSyntax.NUMBER:
            return phrase.isdecimal()
        case ValueSyntax.LINK:
            return _LINK.fullmatch(phrase) is not None
        case ValueSyntax.NAME:
            return len(phrase.split()) == 1
        case ValueSyntax.KEYWORD:
            return _is_parsable(param, phrase)
        case _:
            return False


def _is_parsable(param: Param, phrase: str) -> bool:
    assert isinstance(param.type, CustomParam)
    try:
        param.type.parse(phrase)
    except ValueError:
        return False
    return True


def split_time_list(phrase: str) -> tuple[str, ...]:
    """Return the times in a list such as `monday 9:00, 14:00 or friday 10:00`, or () if an item is not a time."""
    if (time_range := parse_time_range(phrase)) and not is_choice_of_two_recurrences(time_range.start_phrase):
        return tuple(
            str(TimeRange(start, time_range.duration_minutes))
            for start in split_date_alternatives(time_range.start_phrase)
        ) or (phrase,)
    items = parse_list(compile_localized_pattern(r",? {or} ").sub(", ", phrase))
    return items if all(map(parse_time_range, items)) else ()
