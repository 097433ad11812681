"""Parsing of a voter's input into a stored choice, the canonical string that represents a ballot.

| Stored choice | Meaning |
|---|---|
| `yes` `no` `abstain` `agree` `stand-aside` `object` `live` | a fixed choice of the voting method |
| `step-3` `fist-4` | a step on a scale |
| `#2` | the second option (an option key) |
| `#1|#3` | several options |
| `#2>#1=#3` | a ranking |
| `#1=5|#3=2` | ratings |

A stored choice parses to itself, so a button can carry it as its payload without ambiguity.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from bot.models.arguments import join_list, split_list
from commands.polls.rules.methods import ABSTAIN, FISTS, LIVE, NO, STEPS, YES, BallotType, VotingMethod
from commands.polls.rules.options import (
    ChoiceFault,
    InvalidChoiceError,
    get_option_number,
    is_answer,
    labelled,
    numbered,
    option,
    plainly,
    several,
)
from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.rankings import read_ranking
from commands.polls.rules.scores import read_marks


def list_choices(rules: PollRules, options: Sequence[str] = ()) -> tuple[str, ...]:
    """List the individual choices on a poll's ballot, in display order.

    A poll with options also offers an abstention, unless one of the options already is one, the poll is a
    hum or an availability poll, or the rules forbid abstaining.
    """
    method = rules.method
    if method in (VotingMethod.HUM, VotingMethod.AVAILABILITY):
        return tuple(f"#{number}" for number in range(1, len(options) + 1))
    choices = numbered(options) if method.has_options else method.traits.answers
    if rules.confirms:
        choices = (*choices[: len(options)], NO, *choices[len(options) :])
    return tuple(choice for choice in choices if choice != ABSTAIN) if rules.no_abstaining else choices


def picks(choice: str) -> tuple[str, ...]:
    """Split a stored choice into its individual choices: `#1|#3` gives `#1` and `#3`."""
    return tuple(choice.split("|"))


def read_choice(rules: PollRules, options: Sequence[str], typed: str) -> str:
    """Parse typed text or a button payload into a stored choice.

    Raises:
        InvalidChoiceError: The text is not a valid ballot under these rules.
    """
    valid_choices = list_choices(rules, options)
    if not typed.strip():
        raise InvalidChoiceError(typed, ChoiceFault.EMPTY, valid_choices)
    try:
        choice = _read_approvals(options, typed) if rules.confirms else _read(rules.method, options, typed)
    except InvalidChoiceError as error:
        if ABSTAIN in valid_choices or ABSTAIN not in error.candidates:
            raise
        others = tuple(candidate for candidate in error.candidates if candidate != ABSTAIN)
        raise InvalidChoiceError(error.typed, error.fault, others) from None
    if choice == ABSTAIN and ABSTAIN not in valid_choices:
        raise InvalidChoiceError(typed, ChoiceFault.UNKNOWN, valid_choices)
    return choice


def _read(method: VotingMethod, options: Sequence[str], typed: str) -> str:
    match method.traits.form:
        case BallotType.ANSWER:
            return _word(method, typed, options if method is VotingMethod.GRADIENTS else ())
        case BallotType.OPTION if "|" in typed:
            raise InvalidChoiceError(typed, ChoiceFault.SEVERAL, numbered(options))
        case BallotType.OPTION:
            return option(options, typed)
        case BallotType.OPTIONS:
            return _several(options, typed)
        case BallotType.RANKING:
            return read_ranking(options, typed)
        case BallotType.MARKS:
            return read_marks(method, options, typed)


def _read_approvals(options: Sequence[str], typed: str) -> str:
    """Parse a ballot in an uncontested election, where yes approves all candidates and no approves none."""
    if typed == NO or not labelled(options, typed):
        if is_answer(typed, YES):
            return "|".join(numbered(options)[: len(options)])
        if is_answer(typed, NO):
            return NO
    if NO in split_list(typed):  # "None of them" was ticked beside a name.
        raise InvalidChoiceError(typed, ChoiceFault.SEVERAL, ())
    return _several(options, typed)


def _word(method: VotingMethod, typed: str, labels: Sequence[str]) -> str:
    """Parse one of the method's fixed choices. `labels` are the poll's custom names for them, if any."""
    choices = method.traits.answers
    if typed in choices:
        return typed
    if matches := labelled(labels, typed):
        return choices[get_option_number(matches[0]) - 1]
    for choice in choices:
        if plainly(typed) == _OTHER_NAMES.get(choice) or is_answer(typed, choice):
            return choice
    raise InvalidChoiceError(typed, ChoiceFault.UNKNOWN, choices)


def _several(options: Sequence[str], typed: str) -> str:
    approved = {*several(options, typed)}
    if not approved:
        raise InvalidChoiceError(typed, ChoiceFault.EMPTY, numbered(options))
    if ABSTAIN in approved and len(approved) > 1:
        raise InvalidChoiceError(typed, ChoiceFault.SEVERAL, tuple(sorted(approved)))
    return "|".join(sorted(approved, key=get_option_number))


def read_vote(
    rules: PollRules, options: Sequence[str], typed: str, before: str = "", place: int = 1
) -> tuple[str, str]:
    """Parse a vote leniently, accepting `2 1 3` as a list and ignoring repeats of an option in a list.

    A long ranking is entered over several forms. If `start_rank` is greater than 1, the text continues the
    ranking in `previous_choice` from that rank.

    Returns:
        The stored choice, and the key of an option that was ranked twice ("" if none). Its first rank counts.

    Raises:
        InvalidChoiceError: The text is not a valid ballot under these rules.
    """
    is_ranked = rules.method is VotingMethod.RANKED
    if re.fullmatch(_NUMBERS, typed.strip()) and (
        is_ranked or rules.method.traits.form is BallotType.OPTIONS
    ):
        typed = join_list(typed.split())  # `2 1 3`
    duplicate = ""
    try:
        choice = read_choice(rules, options, typed)
    except InvalidChoiceError as error:
        if error.fault is not ChoiceFault.TWICE or (is_ranked and {">", "="} & {*typed}):
            raise
        duplicate = error.candidates[0]
        choice = read_choice(rules, options, _once(options, typed))
    if is_ranked and place > 1:
        choice = ">".join((*before.split(">")[: place - 1], choice))
    return choice, duplicate if is_ranked else ""


def split_vote(rules: PollRules, options: Sequence[str], typed: str) -> tuple[str, str]:
    """Split a text such as `no, too early` into the longest leading vote and the remaining words.

    The result only fills in a ballot for the voter to review. The vote is "" if the text does not begin with one.
    """
    words = re.sub(r"([，。；！])(?=\S)", r"\1 ", typed, count=1).split()
    for length in range(min(len(words), _MAX_VOTE_WORDS), 0, -1):
        with suppress(InvalidChoiceError):
            return read_vote(rules, options, " ".join(words[:length]))[0], " ".join(words[length:])
    return "", typed


def _once(options: Sequence[str], typed: str) -> str:
    """Keep only the first mention of each option in a list."""
    first: dict[str, str] = {}
    for part in split_list(typed):
        first.setdefault(option(options, part.rpartition("=")[0] or part), part)
    return join_list(first.values())


_MAX_VOTE_WORDS: Final = 40
_OTHER_NAMES: Final = {LIVE: "i can live with it"} | {
    step: step.rpartition("-")[2] for step in (*STEPS, *FISTS)
}
"""Ballot labels of the choices that are stored under a different name."""
_NUMBERS: Final = r"[0-9]{1,2}(?:\s+[0-9]{1,2})+"
