"""Parsing of a voter's input into a stored choice, which `bot.domain.polls.choices` describes.

A stored choice parses to itself, so a button can carry it as its payload without ambiguity.
"""

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import groupby
from typing import Final

from bot.contracts.arguments import LIST_SEPARATORS, join_list, split_list
from bot.domain.polls.choices import Ranking, Selection, list_option_keys, names_option, parse_option_key, split_choice
from bot.domain.polls.methods import (
    ABSTAIN,
    AGREE,
    CAN_LIVE_WITH,
    NO,
    OBJECT,
    YES,
    BallotType,
    VotingMethod,
)
from bot.domain.polls.poll_rules import PollRules
from bot.parse.tokenizer import Token, join_tokens_as_typed, list_tokens_if_last_is_quoted
from commands.polls.domain.options import (
    ChoiceErrorCode,
    InvalidChoiceError,
    list_matching_option_keys,
    list_option_keys_with_abstain,
    matches_fixed_choice,
    means_abstention,
    normalize_label,
    normalize_without_emoji_or_punctuation,
    parse_option,
    parse_option_list,
    sort_choices,
)
from commands.polls.domain.scores import parse_ratings, require_within_budget

_MAX_VOTE_WORDS: Final = 40
_DISPLAY_NAMES: Final = {CAN_LIVE_WITH: "i can live with it"}
"""Ballot labels of the choices that are stored under a different name."""
_SUPPORT_PHRASES: Final = ("+1", "support", "i support", "i agree", "agreed", "in favour", "in favor")
"""Further ways to agree in a poll that asks for objections."""
_SHORTENED_RANKING: Final = r"#[0-9]+(?:[>=][0-9]+){15,}"
_NUMBER_LIST: Final = r"[0-9]{1,2}(?:\s+[0-9]{1,2})+"


def list_choices(rules: PollRules, options: Sequence[str] = ()) -> tuple[str, ...]:
    """List the individual choices on a poll's ballot, in display order.

    A poll with options also offers an abstention, unless one of the options already is one, or the poll is an
    availability poll.
    """
    method = rules.method
    if method is VotingMethod.AVAILABILITY:
        return list_option_keys(options)
    choices = list_option_keys_with_abstain(options) if method.has_custom_options else method.traits.fixed_choices
    if rules.is_uncontested_election:
        choices = (*choices[: len(options)], NO, *choices[len(options) :])
    return choices


def parse_choice(rules: PollRules, options: Sequence[str], text: str) -> str:
    """Parse typed text or a button payload into a stored choice.

    Raises:
        InvalidChoiceError: The text is not a valid ballot under these rules.
    """
    valid_choices = list_choices(rules, options)
    if not text.strip():
        raise InvalidChoiceError(text, ChoiceErrorCode.EMPTY, valid_choices)
    try:
        choice = (
            _parse_uncontested(options, text)
            if rules.is_uncontested_election
            else _parse_by_ballot_type(rules, options, text)
        )
    except InvalidChoiceError as error:
        if ABSTAIN in valid_choices or ABSTAIN not in error.possible_choices:
            raise
        others = tuple(candidate for candidate in error.possible_choices if candidate != ABSTAIN)
        raise InvalidChoiceError(error.text, error.code, others) from None
    if choice == ABSTAIN and ABSTAIN not in valid_choices:
        raise InvalidChoiceError(text, ChoiceErrorCode.UNKNOWN, valid_choices)
    return choice


def _parse_by_ballot_type(rules: PollRules, options: Sequence[str], text: str) -> str:
    method = rules.method
    match method.traits.ballot_type:
        case BallotType.FIXED_CHOICE:
            return _parse_fixed_choice(method, text)
        case BallotType.SINGLE_OPTION if "|" in text:
            raise InvalidChoiceError(text, ChoiceErrorCode.TOO_MANY, list_option_keys_with_abstain(options))
        case BallotType.SINGLE_OPTION:
            return parse_option(options, text)
        case BallotType.MULTIPLE_OPTIONS:
            choice = _parse_approvals(options, text)
            if 0 < rules.max_choices < len(split_choice(choice)):
                raise InvalidChoiceError(text, ChoiceErrorCode.OVER_LIMIT, ())
            return choice
        case BallotType.RANKING:
            return parse_ranking(options, text)
        case BallotType.RATINGS:
            choice = parse_ratings(method, options, text, rules.budget)
            require_within_budget(choice, rules.budget)
            return choice


def _parse_uncontested(options: Sequence[str], text: str) -> str:
    """Parse an uncontested election's ballot: yes for all candidates, no for none, or a list of those approved."""
    if text == NO or not list_matching_option_keys(options, text):
        if matches_fixed_choice(text, YES):
            return str(Selection(tuple(range(len(options)))))
        if matches_fixed_choice(text, NO):
            return NO
    if NO in split_list(text):  # "None of them" was ticked beside a name.
        raise InvalidChoiceError(text, ChoiceErrorCode.TOO_MANY, ())
    return _parse_approvals(options, text)


def _parse_fixed_choice(method: VotingMethod, text: str) -> str:
    """Parse one of the method's fixed choices."""
    choices = method.traits.fixed_choices
    if text in choices:
        return text
    for choice in choices:
        if normalize_without_emoji_or_punctuation(text) == _DISPLAY_NAMES.get(choice) or matches_fixed_choice(
            text, choice
        ):
            return choice
    is_support = normalize_without_emoji_or_punctuation(text) in _SUPPORT_PHRASES
    if OBJECT in choices and (is_support or matches_fixed_choice(text, YES) or matches_fixed_choice(text, AGREE)):
        return method.traits.choices_in_favor[0]
    raise InvalidChoiceError(text, ChoiceErrorCode.UNKNOWN, choices)


def _parse_approvals(options: Sequence[str], text: str) -> str:
    approved = {*parse_option_list(options, text)}
    if not approved:
        raise InvalidChoiceError(text, ChoiceErrorCode.EMPTY, list_option_keys_with_abstain(options))
    if ABSTAIN in approved and len(approved) > 1:
        raise InvalidChoiceError(text, ChoiceErrorCode.TOO_MANY, tuple(sorted(approved)))
    if ABSTAIN in approved:
        return ABSTAIN
    return str(Selection(tuple(map(parse_option_key, approved))))


def parse_choice_leniently(rules: PollRules, options: Sequence[str], text: str) -> str:
    """Parse a vote as `parse_choice` does, but accept `2 1 3` as a list, and a time that is ticked twice.

    Raises:
        InvalidChoiceError: The text is not a valid ballot under these rules.
    """
    ballot_type = rules.method.traits.ballot_type
    if re.fullmatch(_NUMBER_LIST, text.strip()) and ballot_type in (BallotType.RANKING, BallotType.MULTIPLE_OPTIONS):
        text = join_list(text.split())
    try:
        return parse_choice(rules, options, text)
    except InvalidChoiceError as error:
        if error.code is not ChoiceErrorCode.DUPLICATE or rules.method is not VotingMethod.AVAILABILITY:
            raise
        return parse_choice(rules, options, _remove_duplicates(options, text))


def continue_ranking(previous_choice: str, page: str, start_rank: int) -> str:
    """Put the ranks above `start_rank` in front of a later page of a ranking. The result may repeat an option."""
    if not names_option(page):
        return page
    return str(Ranking(Ranking.parse(previous_choice).tiers[: start_rank - 1] + Ranking.parse(page).tiers))


def split_quoted_texts(rules: PollRules, options: Sequence[str], text: str) -> tuple[str, str]:
    """Split the words of a typed vote into its choice and its reason, as in `no "Too costly"`.

    Where several options can be chosen, every quoted text is one of them: `"Accra" "Oslo"`. Otherwise a mistyped
    second choice would be saved as a reason.
    """
    words = " ".join(text.split())
    tokens = list_tokens_if_last_is_quoted(text)
    if not tokens or _is_vote_with_quoted_label(options, words):
        return words, ""
    *others, last = tokens
    takes_one = rules.method.traits.ballot_type in (BallotType.FIXED_CHOICE, BallotType.SINGLE_OPTION)
    if (takes_one or means_abstention(_join_choices(others))) and not list_matching_option_keys(options, last.value):
        return _join_choices(others), last.value.strip()
    return _join_choices(tokens), ""


def _is_vote_with_quoted_label(options: Sequence[str], words: str) -> bool:
    """Return whether the quotes at the end of a vote belong to an option, such as `Plan "B"`."""
    labels = filter(list_tokens_if_last_is_quoted, options)
    return normalize_label(words).endswith(tuple(map(normalize_label, labels)))


def _join_choices(tokens: Sequence[Token]) -> str:
    """Join quoted texts and the runs of words between them into one list. `"A" > "B"` keeps its sign."""
    parts: list[str] = []
    for is_quoted, group in groupby(tokens, lambda token: token.is_quoted):
        run = [*group]
        parts += [token.value for token in run] if is_quoted else [join_tokens_as_typed(run).strip(LIST_SEPARATORS)]
    text = " | ".join(" ".join(part.split()) for part in parts if part.strip())
    return re.sub(r"(?:\| )?([>=])(?: \|)?", r"\1", text)


def split_vote_and_reason(rules: PollRules, options: Sequence[str], text: str) -> tuple[str, str]:
    """Split a text such as `no, too early` into the longest leading vote and the remaining words.

    The result only fills in a ballot for the voter to review. The vote is "" if the text does not begin with one.
    """
    rules = replace(rules, max_choices=0)  # The voter decides which of too many choices to drop.
    text, reason = split_quoted_texts(rules, options, text)
    words = re.sub(r"([，。；！])(?=\S)", r"\1 ", text, count=1).split()
    for length in range(min(len(words), _MAX_VOTE_WORDS), 0, -1):
        rest = " ".join((*words[length:], reason)).strip("| ")
        try:
            return parse_choice_leniently(rules, options, " ".join(words[:length])), rest
        except InvalidChoiceError as error:
            if error.code is ChoiceErrorCode.DUPLICATE and rules.method is VotingMethod.RANKED:
                return error.text, rest  # The voter decides which rank is meant.
    return "", reason or text


def _remove_duplicates(options: Sequence[str], text: str) -> str:
    """Keep only the first mention of each option in a list."""
    first: dict[str, str] = {}
    for part in split_list(text):
        first.setdefault(parse_option(options, part.rpartition("=")[0] or part), part)
    return join_list(first.values())


def shorten_ranking(ranking: Ranking) -> str:
    """Write a long ranking as `#2>1=3…`, so that 25 options fit into a menu's value. `parse_ranking` reads it."""
    return "#" + str(ranking).replace("#", "")


def parse_ranking(options: Sequence[str], text: str) -> str:
    """Parse a ranking, best first, into a stored choice.

    A list separated by commas or `|` is also accepted as an order of preference.
    `A > B = C` is stored as `#1>#2=#3`. Unranked options are ranked equal last (Debian Constitution, section A.5.1).

    Raises:
        InvalidChoiceError: The ranking is empty, has an unknown or repeated option, or combines options
            with an abstention.
    """
    text = re.sub(_SHORTENED_RANKING, lambda match: re.sub("(?<=[>=])", "#", match[0]), text)
    if ">" in text or "=" in text:
        tiers = [[parse_option(options, part) for part in tier.split("=")] for tier in re.split(r"[>|]", text)]
    else:
        tiers = [[option_key] for option_key in parse_option_list(options, text)]
    if not tiers:
        raise InvalidChoiceError(text, ChoiceErrorCode.EMPTY, list_option_keys_with_abstain(options))
    ranked = [option_key for tier in tiers for option_key in tier]
    if ABSTAIN in ranked and len(ranked) > 1:
        raise InvalidChoiceError(text, ChoiceErrorCode.TOO_MANY, sort_choices(set(ranked)))
    if ABSTAIN in ranked:
        return ABSTAIN
    choice = str(Ranking(tuple(tuple(map(parse_option_key, tier)) for tier in tiers)))
    if duplicates := {option_key for option_key in ranked if ranked.count(option_key) > 1}:
        raise InvalidChoiceError(choice, ChoiceErrorCode.DUPLICATE, sort_choices(duplicates))
    return choice
