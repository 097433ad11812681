"""Rated ballots, which give each option a score or an availability."""

import re
from collections.abc import Mapping, Sequence
from typing import Final

from bot.contracts.arguments import join_list, split_list
from bot.domain.polls.choices import (
    ALL_LOWEST_RATINGS_CHOICE,
    RATING_SCALES,
    UNANSWERED,
    Ratings,
    format_option_key,
    list_option_keys,
    parse_option_key,
)
from bot.domain.polls.methods import ABSTAIN, VotingMethod
from bot.i18n.input_words import make_keyword_set, to_english_keywords
from commands.polls.domain.options import (
    ChoiceErrorCode,
    InvalidChoiceError,
    list_option_keys_with_abstain,
    matches_fixed_choice,
    normalize_label,
    parse_option,
)

DEFAULT_DOT_BUDGET: Final = 5
MAX_DOT_BUDGET: Final = 20
"""The most dots for each voter. Every number up to it must fit into a chat's menu."""

_RATING_ALIASES: Final[Mapping[VotingMethod, Mapping[str, str]]] = {
    VotingMethod.SCORE: {},
    VotingMethod.AVAILABILITY: {"n": "no", "m": "maybe", "?": "maybe", "y": "yes"},
}


_PAIR: Final = re.compile(r"(.+?)[\s:]+(\S+)")
"""Matches `Prices 5`, `prices: 5` and `2 maybe`."""
_NONE_KEYWORDS: Final = make_keyword_set(ALL_LOWEST_RATINGS_CHOICE)
_ALL_KEYWORDS: Final = make_keyword_set("all")


def list_ratings(method: VotingMethod, budget: int = 0) -> tuple[str, ...]:
    """List the ratings that an option can get, lowest first. In dot voting, it can get the whole budget."""
    return tuple(map(str, range(budget + 1))) if budget else RATING_SCALES[method]


def require_within_budget(choice: str, budget: int) -> None:
    """Check that a stored choice uses no more dots than the budget, if there is one.

    Raises:
        InvalidChoiceError: It uses more.
    """
    if budget and count_dots(choice) > budget:
        raise InvalidChoiceError(choice, ChoiceErrorCode.OVER_BUDGET, ())


def count_dots(choice: str) -> int:
    """Count the dots that a stored choice uses."""
    return sum(Ratings.parse(choice).to_points(VotingMethod.SCORE).values())


def parse_ratings(method: VotingMethod, options: Sequence[str], text: str, budget: int = 0) -> str:
    """Parse `A=5, B=2`, `A 5, B 2` or one rating per option, such as `5 0 3`, into a stored choice.

    An availability poll also accepts `all`, or a list of the time slots that suit the voter.

    Raises:
        InvalidChoiceError: An option is unknown or repeated, or a rating is invalid.
    """
    scale = list_ratings(method, budget)
    if method is VotingMethod.SCORE and matches_fixed_choice(text, ABSTAIN):
        return parse_option(options, text)
    if normalize_label(text) in _NONE_KEYWORDS:
        return ALL_LOWEST_RATINGS_CHOICE
    if method is VotingMethod.AVAILABILITY and normalize_label(text) in _ALL_KEYWORDS:
        return _format_ratings(method, dict.fromkeys(list_option_keys(options), "yes"))
    if "=" not in text:
        try:
            return _parse_rating_sequence(method, scale, options, text)
        except InvalidChoiceError:
            pairs = [_normalize_pair(method, part) for part in split_list(text)]
            if method is not VotingMethod.AVAILABILITY and not all(pairs):
                raise
        if not all(pairs):
            words = text.split()
            entries = words if all(map(str.isdecimal, words)) else split_list(text)
            available = [parse_option(options, entry) for entry in entries]
            if ABSTAIN in available:
                raise InvalidChoiceError(text, ChoiceErrorCode.UNKNOWN, list_option_keys_with_abstain(options))
            return _format_ratings(method, dict.fromkeys(available, "yes"))
        text = join_list(pairs)
    ratings: dict[str, str] = {}
    for part in split_list(text):
        label, _, rating = part.rpartition("=")
        option_key = parse_option(options, label)
        if option_key == ABSTAIN:
            raise InvalidChoiceError(text, ChoiceErrorCode.INVALID_RATING, scale)
        if option_key in ratings:
            raise InvalidChoiceError(text, ChoiceErrorCode.DUPLICATE, (option_key,))
        is_unanswered = method is VotingMethod.AVAILABILITY and rating == UNANSWERED  # A stored ballot is sent back.
        ratings[option_key] = UNANSWERED if is_unanswered else _parse_rating(method, scale, rating)
    return _format_ratings(method, ratings)


def _normalize_pair(method: VotingMethod, text: str) -> str:
    """Rewrite `Prices 5` as `Prices=5`, or return "" unless the text is an option followed by a rating."""
    match = _PAIR.fullmatch(text)
    if match is None or (text.replace(" ", "").isdecimal()):
        return ""
    return "=".join(match.groups()) if method is VotingMethod.SCORE or is_rating(method, match[2]) else ""


def is_rating(method: VotingMethod, text: str) -> bool:
    """Return whether a word, such as `maybe`, is a rating on the method's scale."""
    return _match_rating(method, RATING_SCALES[method], normalize_label(text)) != ""


def _parse_rating_sequence(method: VotingMethod, scale: tuple[str, ...], options: Sequence[str], text: str) -> str:
    """Parse one rating for each option, in order: `5 0 3`."""
    words = [word for word in re.split(r"[\s,|]+", text) if word]
    if len(words) != len(options):
        raise InvalidChoiceError(text, ChoiceErrorCode.INVALID_RATING, scale)
    ratings = {format_option_key(index): _parse_rating(method, scale, word) for index, word in enumerate(words)}
    return _format_ratings(method, ratings)


def _parse_rating(method: VotingMethod, scale: tuple[str, ...], text: str) -> str:
    if rating := _match_rating(method, scale, normalize_label(text).replace("-", " ")):
        return rating
    raise InvalidChoiceError(text, ChoiceErrorCode.INVALID_RATING, scale)


def _match_rating(method: VotingMethod, scale: tuple[str, ...], word: str) -> str:
    """Return the rating that a word names, or "" if there is none."""
    candidates = (_RATING_ALIASES[method].get(word, word), *to_english_keywords(word))
    return next((candidate for candidate in candidates if candidate in scale), "")


def _format_ratings(method: VotingMethod, ratings: Mapping[str, str]) -> str:
    """Format ratings by option key as a stored choice, which leaves out the lowest."""
    lowest = RATING_SCALES[method][0]
    return str(Ratings({parse_option_key(key): rating for key, rating in ratings.items() if rating != lowest}))
