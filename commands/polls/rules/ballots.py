"""What a person may put on a ballot, and the one string that is stored.

| stored | where |
|---|---|
| `yes` `no` `abstain` `agree` `stand-aside` `object` `live` | answers of the method |
| `step-3` `fist-4` | steps of a scale |
| `#2` | the second option |
| `#1|#3` | several options |
| `#2>#1=#3` | a ranking |
| `#1=5|#3=2` | marks |

Reading a stored choice gives itself. So a button carries it, and always means what it shows.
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
    """The single answers of a poll, in the order in which they are shown.

    Where a poll has options, people can also abstain. They cannot where an option says so itself, where each option
    is marked anyway, and where the rules do not allow it.
    """
    method = rules.method
    if method in (VotingMethod.HUM, VotingMethod.AVAILABILITY):
        return tuple(f"#{number}" for number in range(1, len(options) + 1))
    answers = numbered(options) if method.has_options else method.traits.answers
    if rules.confirms:
        answers = (*answers[: len(options)], NO, *answers[len(options) :])
    return tuple(choice for choice in answers if choice != ABSTAIN) if rules.no_abstaining else answers


def picks(choice: str) -> tuple[str, ...]:
    """The single choices that a stored choice holds: `#1|#3` holds two."""
    return tuple(choice.split("|"))


def read_choice(rules: PollRules, options: Sequence[str], typed: str) -> str:
    """The choice to store for what a person typed or pressed. Raises `InvalidChoiceError`."""
    known = list_choices(rules, options)
    if not typed.strip():
        raise InvalidChoiceError(typed, ChoiceFault.EMPTY, known)
    try:
        choice = _read_approvals(options, typed) if rules.confirms else _read(rules.method, options, typed)
    except InvalidChoiceError as bad:
        if ABSTAIN in known or ABSTAIN not in bad.candidates:
            raise
        others = tuple(candidate for candidate in bad.candidates if candidate != ABSTAIN)
        raise InvalidChoiceError(bad.typed, bad.fault, others) from None
    if choice == ABSTAIN and ABSTAIN not in known:
        raise InvalidChoiceError(typed, ChoiceFault.UNKNOWN, known)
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
    """Read a ballot of an uncontested election, on which yes approves all candidates and no approves none."""
    if typed == NO or not labelled(options, typed):
        if is_answer(typed, YES):
            return "|".join(numbered(options)[: len(options)])
        if is_answer(typed, NO):
            return NO
    if NO in split_list(typed):  # "None of them" was ticked beside a name.
        raise InvalidChoiceError(typed, ChoiceFault.SEVERAL, ())
    return _several(options, typed)


def _word(method: VotingMethod, typed: str, labels: Sequence[str]) -> str:
    """One of the method's own answers; `labels` are the words that the poll has for them, if it has its own."""
    answers = method.traits.answers
    if typed in answers:
        return typed
    if own := labelled(labels, typed):
        return answers[get_option_number(own[0]) - 1]
    for answer in answers:
        if plainly(typed) == _OTHER_NAMES.get(answer) or is_answer(typed, answer):
            return answer
    raise InvalidChoiceError(typed, ChoiceFault.UNKNOWN, answers)


def _several(options: Sequence[str], typed: str) -> str:
    found = {*several(options, typed)}
    if not found:
        raise InvalidChoiceError(typed, ChoiceFault.EMPTY, numbered(options))
    if ABSTAIN in found and len(found) > 1:
        raise InvalidChoiceError(typed, ChoiceFault.SEVERAL, tuple(sorted(found)))
    return "|".join(sorted(found, key=get_option_number))


def read_vote(
    rules: PollRules, options: Sequence[str], typed: str, before: str = "", place: int = 1
) -> tuple[str, str]:
    """The vote as it is stored. Also the answer that stood twice in a ranking, if one did: its first place counts.

    From the second window on, a ranking goes on after the places in `before`. Raises `InvalidChoiceError`.
    """
    ranked = rules.method is VotingMethod.RANKED
    if re.fullmatch(_NUMBERS, typed.strip()) and (ranked or rules.method.traits.form is BallotType.OPTIONS):
        typed = join_list(typed.split())  # `2 1 3`
    twice = ""
    try:
        choice = read_choice(rules, options, typed)
    except InvalidChoiceError as bad:
        if bad.fault is not ChoiceFault.TWICE or (ranked and {">", "="} & {*typed}):
            raise
        twice = bad.candidates[0]
        choice = read_choice(rules, options, _once(options, typed))
    if ranked and place > 1:
        choice = ">".join((*before.split(">")[: place - 1], choice))
    return choice, twice if ranked else ""


def split_vote(rules: PollRules, options: Sequence[str], typed: str) -> tuple[str, str]:
    """Split a text into the longest vote with which it begins and the remaining words: `no, too early`.

    The result only fills in a ballot for the voter to review. The vote is "" if the text begins with none.
    """
    words = re.sub(r"([，。；！])(?=\S)", r"\1 ", typed, count=1).split()
    for length in range(min(len(words), _MAX_VOTE_WORDS), 0, -1):
        with suppress(InvalidChoiceError):
            return read_vote(rules, options, " ".join(words[:length]))[0], " ".join(words[length:])
    return "", typed


def _once(options: Sequence[str], typed: str) -> str:
    """Each answer only where it stands first: the best place, or the best mark."""
    first: dict[str, str] = {}
    for part in split_list(typed):
        first.setdefault(option(options, part.rpartition("=")[0] or part), part)
    return join_list(first.values())


_MAX_VOTE_WORDS: Final = 40
_OTHER_NAMES: Final = {LIVE: "i can live with it"} | {
    step: step.rpartition("-")[2] for step in (*STEPS, *FISTS)
}
"""What ballots show for answers that are stored under another name."""
_NUMBERS: Final = r"[0-9]{1,2}(?:\s+[0-9]{1,2})+"
