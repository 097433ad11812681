"""Validation of option labels, and matching of a voter's text to an option.

A voter can type an option's label, its letter or its number. Case, accents and emoji are
ignored. An option key such as `#2` always refers to the option with that number.
"""

import re
import unicodedata
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from difflib import get_close_matches
from enum import StrEnum
from functools import lru_cache
from typing import Final

from bot.contracts.arguments import split_list
from bot.domain.polls.choices import format_option_key, list_option_keys, names_option, parse_option_key
from bot.domain.polls.methods import ABSTAIN, BallotType
from bot.i18n.input_words import compile_localized_pattern, list_poll_option_spellings, make_keyword_set
from bot.parse.lists import parse_list, split_marker


class ChoiceErrorCode(StrEnum):
    """The reason why a voter's input is not a valid choice."""

    EMPTY = "empty"
    UNKNOWN = "unknown"
    AMBIGUOUS = "ambiguous"
    """The text matches several options, which are the error's candidates."""
    TOO_MANY = "too_many"
    """Several choices were given where only one is allowed, or an abstention was combined with another choice."""
    DUPLICATE = "duplicate"
    """An option is named twice. For a ranking, the error's text is its stored form."""
    INVALID_RATING = "invalid_rating"
    """A rating is missing or invalid. The error's candidates are the valid ratings, lowest first."""
    OVER_LIMIT = "over_limit"
    """A ballot selects more options than the poll allows."""
    OVER_BUDGET = "over_budget"
    """A ballot uses more dots than the voter has. The error's text is the stored choice."""


class InvalidChoiceError(ValueError):
    """Input that is not a valid ballot.

    Attributes:
        text: The voter's input.
        code: What is wrong with it.
        possible_choices: The stored choices that it could mean, or all valid choices.
    """

    def __init__(self, text: str, code: ChoiceErrorCode, candidates: tuple[str, ...]) -> None:
        super().__init__(f"{code}: {text[:64]!r}")
        self.text = text
        self.code = code
        self.possible_choices = candidates


class OptionsErrorCode(StrEnum):
    """The reason why a poll's option labels are invalid."""

    TOO_FEW = "too_few"
    """There are fewer than two options."""
    BLANK = "blank"
    DUPLICATE = "duplicate"
    """Two labels differ only in case, accents or whitespace."""
    RESERVED_SYNTAX = "reserved_syntax"
    """A label looks like an option key, such as `#2`, or contains a separator, such as `|`."""


class InvalidOptionsError(ValueError):
    """An invalid list of options, with an error code and the offending labels."""

    def __init__(self, code: OptionsErrorCode, labels: tuple[str, ...]) -> None:
        super().__init__(code)
        self.code = code
        self.labels = labels


def validate_options(options: Sequence[str], ballot_type: BallotType = BallotType.SINGLE_OPTION) -> None:
    """Check, before a poll opens, that voters can refer to each option unambiguously.

    Labels cannot contain `|`, nor `>` or `=` if ballots are written as `A > B = C` or `A=3`.

    Raises:
        InvalidOptionsError: A label is blank, reserved or a duplicate, or there are fewer than two.
    """
    separators = {"|", ">", "="} if ballot_type in (BallotType.RANKING, BallotType.RATINGS) else {"|"}
    if blank := tuple(label for label in options if not normalize_label(label)):
        raise InvalidOptionsError(OptionsErrorCode.BLANK, blank)
    if reserved := tuple(label for label in options if separators & {*label} or _is_read_as(_OPTION_KEY, label)):
        raise InvalidOptionsError(OptionsErrorCode.RESERVED_SYNTAX, reserved)
    normalized = [normalize_label(label) for label in options]
    if duplicates := tuple(label for label, key in zip(options, normalized, strict=True) if normalized.count(key) > 1):
        raise InvalidOptionsError(OptionsErrorCode.DUPLICATE, duplicates)
    if len(options) < 2:
        raise InvalidOptionsError(OptionsErrorCode.TOO_FEW, tuple(options))


def is_reserved_label(options: Sequence[str], label: str) -> bool:
    """Return whether a further option with this label would change what a typed vote or a button means.

    That is true of an option's number, an abstention, and the signs that withdraw and keep a vote.
    """
    is_sign = normalize_without_emoji_or_punctuation(label) in ("-", "=")
    return is_sign or means_abstention(label) or bool(_match_options(options, label))


def _is_read_as(pattern: re.Pattern[str], label: str) -> bool:
    """Return whether a label matches a pattern once emoji or punctuation are ignored, as they are in a vote."""
    spellings = (_strip_punctuation(normalize_label(label)), normalize_without_emoji_or_punctuation(label))
    return any(map(pattern.fullmatch, spellings))


def list_option_keys_with_abstain(options: Sequence[str]) -> tuple[str, ...]:
    """List the option keys in order, followed by `abstain` unless one of the options is an abstention."""
    choices = list_option_keys(options)
    has_abstention = any(map(_is_abstention, options))
    return choices if has_abstention else (*choices, ABSTAIN)


def sort_choices(choices: Iterable[str]) -> tuple[str, ...]:
    """Sort option keys in the order of the ballot, after any abstention."""
    return tuple(sorted(choices, key=lambda choice: parse_option_key(choice) if names_option(choice) else -1))


def parse_option(options: Sequence[str], text: str) -> str:
    """Return the key of the option that the text names, or `abstain`.

    Raises:
        InvalidChoiceError: The text matches no option, or several.
    """
    matches = _match_options(options, text)
    if len(matches) == 1:
        return matches.pop()
    if matches:
        raise InvalidChoiceError(text, ChoiceErrorCode.AMBIGUOUS, sort_choices(matches))
    raise InvalidChoiceError(text, ChoiceErrorCode.UNKNOWN, list_option_keys_with_abstain(options))


def has_option_name(options: Sequence[str], text: str) -> bool:
    """Return whether the words after a vote name a further option: `Oslo, Lima` or `or Oslo`, but not `Oslo is far`."""
    return any(
        _match_options(options, name) for item in parse_list(text) for name in (item, item.partition(" ")[2]) if name
    )


def may_be_mistyped_option(options: Sequence[str], text: str) -> bool:
    """Return whether the words after a list of options are more likely another one than a reason."""
    labels = [*map(normalize_label, options)]
    return any(
        get_close_matches(normalize_label(item), labels, 1, _MIN_SIMILARITY) for item in re.split(r"[|>,]", text)
    )


def _match_options(options: Sequence[str], text: str) -> set[str]:
    """Return every option that the text can name. `1` is ambiguous if the second option is called "Room 1"."""
    normalized = _strip_punctuation(normalize_label(text))
    valid_choices = list_option_keys_with_abstain(options)
    if _OPTION_KEY.fullmatch(normalized):
        return {format_option_key(parse_option_key(normalized))} & set(valid_choices)
    matches = set(list_matching_option_keys(options, text))
    if not matches and means_abstention(text):
        return {ABSTAIN} & set(valid_choices) or _filter_options(options, _is_abstention)
    if re.fullmatch(_DIGITS, normalized) and (not matches or normalize_label(text).isdecimal()):
        if all(split_marker(label)[0] != normalized for label in options):
            matches |= _filter_options(options, lambda label: normalized in re.split(r"\W+", normalize_label(label)))
        matches |= {format_option_key(int(normalized) - 1)} & set(valid_choices)
    return matches


def matches_fixed_choice(text: str, choice: str) -> bool:
    """Return whether the text names a fixed choice, such as `yes`, in English or in an active language."""
    return normalize_without_emoji_or_punctuation(text).replace("-", " ") in list_poll_option_spellings(
        choice.replace("-", " ")
    )


def means_abstention(text: str) -> bool:
    """Return whether a new option or a typed vote is a way of saying "abstain"."""
    return _is_abstention(text) or bool(_ABSTENTION.fullmatch(normalize_without_emoji_or_punctuation(text)))


def _is_abstention(label: str) -> bool:
    """Return whether a stored option replaces the abstention. Further words would change the ballots of open polls."""
    label = re.sub(r"^\(?[A-Za-z1-9][.)]\s+", "", label)
    return matches_fixed_choice(label, ABSTAIN) or normalize_without_emoji_or_punctuation(label) in (
        "abstention",
        "no opinion",
    )


def _filter_options(options: Sequence[str], predicate: Callable[[str], bool]) -> set[str]:
    return {format_option_key(index) for index, label in enumerate(options) if predicate(label)}


def list_matching_option_keys(options: Sequence[str], text: str) -> tuple[str, ...]:
    """Return the keys of the options whose label matches the text.

    Only the closest matches are returned. The comparison ignores case at first, then also accents, then
    emoji, and finally surrounding punctuation. Failing that, either half of `b) Translate it` matches.
    """
    for normalize in (
        _normalize_case,
        normalize_label,
        normalize_without_emoji,
        normalize_without_emoji_or_punctuation,
    ):
        normalized = normalize(text)
        if matches := tuple(
            format_option_key(index) for index, label in enumerate(options) if normalize(label) == normalized
        ):
            return matches
    return sort_choices(
        _filter_options(options, lambda label: normalized in map(normalize, filter(None, split_marker(label))))
    )


def parse_option_list(options: Sequence[str], text: str) -> list[str]:
    """Parse a list of options into stored choices, in the order given. A label may contain a comma.

    Raises:
        InvalidChoiceError: An entry matches no option, or several.
    """
    if "|" not in text and len(matches := list_matching_option_keys(options, text)) == 1:
        return [*matches]
    try:
        return [parse_option(options, part) for part in split_list(text)]
    except InvalidChoiceError:
        if len(items := parse_list(text)) > 1:
            return [parse_option(options, item) for item in items]
        if len(parts := compile_localized_pattern(_AND).split(text)) > 1:
            with suppress(InvalidChoiceError):
                return [parse_option(options, part) for part in parts]  # `Access and Skills`
        if len(words := text.split()) > 1:
            with suppress(InvalidChoiceError):
                return [parse_option(options, word) for word in words]  # `dan gus ben`
        raise


def _normalize_case(text: str) -> str:
    return " ".join(unicodedata.normalize("NFC", text).split()).casefold()


def normalize_label(text: str) -> str:
    """Normalise text for comparison.

    Case, accents and invisible characters are removed, and apostrophes, dashes and whitespace are unified.
    """
    if text.isascii():
        return " ".join(text.casefold().split())
    decomposed = unicodedata.normalize("NFKD", text.casefold())
    bare = "".join(
        char for char in decomposed if not unicodedata.combining(char) and unicodedata.category(char) != "Cf"
    )
    return " ".join(bare.translate(_CHARACTER_VARIANTS).split())


@lru_cache(maxsize=256)  # Every rank of every ballot is compared with all labels.
def normalize_without_emoji(text: str) -> str:
    """Normalise text and remove its emoji, unless nothing else would remain: `🍕 Pizza` gives `pizza`."""
    return normalize_label(re.sub(_EMOJI, " ", text)) or normalize_label(text)


def normalize_without_emoji_or_punctuation(text: str) -> str:
    """Normalise text and remove its emoji and surrounding punctuation: `*Pizza!*` gives `pizza`.

    The punctuation stays if nothing, or only a number, would remain.
    """
    normalized = normalize_without_emoji(text)
    stripped = _strip_punctuation(normalized)
    return normalized if not stripped or stripped.isdecimal() else stripped


def _strip_punctuation(text: str) -> str:
    return text.removeprefix("- ").strip(_PUNCTUATION) or text


_EMOJI: Final = (
    "[0-9#*]\ufe0f?\u20e3|[\u00a9\u00ae\u203c\u2049\u2122\u2139\u2190-\u21ff\u2300-\u27bf\u3030\u303d\u3297\u3299\u2b00-\u2bff\ufe0f\U0001f000-\U0001faff]"
    r"|(?<!\w):[a-z][a-z0-9_+-]*:(?!\w)"
)
"""Includes arrows, dingbats, keycaps such as 1️⃣, and the `:names:` of a workspace's custom emoji."""
_CHARACTER_VARIANTS: Final = str.maketrans(
    {"’": "'", "‘": "'", "ʼ": "'", "−": "-", "–": "-", "‐": "-", "\ufe0f": None, "\u20e3": None}
)
"""Also removes the marks that turn a digit into a keycap, so that 1️⃣ becomes 1."""
_PUNCTUATION: Final = " @\"'*_~`“”„«»()[]{}<>.,;:!=—"
_OPTION_KEY: Final = re.compile(r"#[0-9]{1,4}")
_ABSTENTION: Final = re.compile(
    r"(?:(?:i |we )?abstain(?:s|ed|ing)?|abstentions?)(?: from voting| ?[(/] ?(?:blank|no opinion|no preference))?"
)
_AND: Final = r"\s(?:{and}|&)\s"
_DIGITS: Final = r"[0-9]{1,4}"
_MIN_SIMILARITY: Final = 0.7


_YES_NO_KEYWORDS: Final = {
    "yes": make_keyword_set("yes"),
    "no": make_keyword_set("no"),
    "abstain": make_keyword_set("abstain, abstention"),
}


def list_custom_options(options: tuple[str, ...]) -> tuple[str, ...]:
    """Return the options, or nothing if they merely spell out a yes/no vote."""
    if is_yes_no_options(options):
        return ()
    return options


def is_yes_no_options(options: tuple[str, ...]) -> bool:
    """Return whether the options are just yes and no, with or without abstain."""
    labels = {normalize_label(split_marker(option)[1]) for option in options if not means_abstention(option)}
    choices = {choice for label in labels for choice, keywords in _YES_NO_KEYWORDS.items() if label in keywords}
    return {"yes", "no"} <= choices and all(
        any(label in keywords for keywords in _YES_NO_KEYWORDS.values()) for label in labels
    )
