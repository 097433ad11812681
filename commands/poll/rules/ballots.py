"""What a person may put on a ballot, however they type it, and the one string that is stored.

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
from collections.abc import Container, Mapping, Sequence
from contextlib import suppress
from typing import Final

from bot.parse.tokenizer import join_list, split_list
from bot.text.vocabulary import answers, one_of, pattern
from commands.poll.rules.methods import (
    ABSTAIN,
    AGREE,
    ASIDE,
    BLOCK,
    FISTS,
    LIVE,
    NO,
    OBJECT,
    STEPS,
    YES,
    Form,
    Method,
)
from commands.poll.rules.options import (
    ABSTAINING,
    NO_WORDS,
    YES_WORDS,
    BadChoice,
    ChoiceFault,
    answer_word,
    fold,
    labelled,
    numbered,
    option,
    place,
    several,
)
from commands.poll.rules.rankings import read_ranking
from commands.poll.rules.scores import read_marks
from commands.poll.rules.terms import Rules


def choices(rules: Rules, options: Sequence[str] = ()) -> tuple[str, ...]:
    """The single answers of a poll, in the order in which they are shown.

    Where a poll has options, people can also abstain. They cannot where an option says so itself, where each option
    is marked anyway, and where the rules do not allow it.
    """
    method = rules.method
    if method in (Method.HUM, Method.AVAILABILITY):
        return tuple(f"#{number}" for number in range(1, len(options) + 1))
    answers = numbered(options) if method.has_options else method.traits.answers
    return tuple(choice for choice in answers if choice != ABSTAIN) if rules.no_abstaining else answers


def picks(choice: str) -> tuple[str, ...]:
    """The single choices that a stored choice holds: `#1|#3` holds two."""
    return tuple(choice.split("|"))


def read_choice(rules: Rules, options: Sequence[str], typed: str) -> str:
    """The choice to store for what a person typed or pressed. Raises `BadChoice`."""
    known = choices(rules, options)
    if not typed.strip():
        raise BadChoice(typed, ChoiceFault.EMPTY, known)
    try:
        choice = _read(rules.method, options, typed)
    except BadChoice as bad:
        if ABSTAIN in known or ABSTAIN not in bad.candidates:
            raise
        others = tuple(candidate for candidate in bad.candidates if candidate != ABSTAIN)
        raise BadChoice(bad.typed, bad.fault, others) from None
    if choice == ABSTAIN and ABSTAIN not in known:
        raise BadChoice(typed, ChoiceFault.UNKNOWN, known)
    return choice


def _read(method: Method, options: Sequence[str], typed: str) -> str:
    match method.traits.form:
        case Form.ANSWER:
            return _word(method, typed, options if method is Method.GRADIENTS else ())
        case Form.OPTION if "|" in typed:
            raise BadChoice(typed, ChoiceFault.SEVERAL, numbered(options))
        case Form.OPTION:
            return option(options, typed)
        case Form.OPTIONS:
            return _several(options, typed)
        case Form.RANKING:
            return read_ranking(options, typed)
        case Form.MARKS:
            return read_marks(method, options, typed)


def _word(method: Method, typed: str, labels: Sequence[str]) -> str:
    """One of the method's own answers; `labels` are the words that the poll has for them, if it has its own."""
    answers = method.traits.answers
    if typed in answers:
        return typed
    if own := labelled(labels, typed):
        return answers[place(own[0]) - 1]
    word = answer_word(typed)
    if word in answers:
        return word
    word = re.sub(r"(?<=\w)[-_](?=\w)", " ", word)
    for answer in answers:
        if word in _WORDS[answer] or word in _ALSO.get((method, answer), ()):
            return answer
    raise BadChoice(typed, ChoiceFault.UNKNOWN, answers)


def _several(options: Sequence[str], typed: str) -> str:
    found = {*several(options, typed)}
    if not found:
        raise BadChoice(typed, ChoiceFault.EMPTY, numbered(options))
    if ABSTAIN in found and len(found) > 1:
        raise BadChoice(typed, ChoiceFault.SEVERAL, tuple(sorted(found)))
    return "|".join(sorted(found, key=place))


_WORDS: Final[Mapping[str, Container[str]]] = {
    YES: YES_WORDS,
    NO: NO_WORDS,
    ABSTAIN: ABSTAINING | answers("", "0, +0, -0"),
    AGREE: YES_WORDS | answers("consent", "consent, i consent"),
    ASIDE: ABSTAINING | answers("stand aside", "stand aside, standaside, i stand aside, aside, 0"),
    # "No" is no objection: that is an argued reason, not a vote.
    OBJECT: answers("object", "object, objection, i object, -1"),
    LIVE: YES_WORDS | answers("live with it", "live, i can live with it, can live with it"),
    **{step: frozenset({str(number)}) for number, step in enumerate(STEPS, 1)},
    STEPS[3]: ABSTAINING | answers("", "4"),
    BLOCK: answers("block", "8, veto, block, i block"),
    **{fist: frozenset({str(number)}) for number, fist in enumerate(FISTS)},
}
_ALSO: Final[Mapping[tuple[Method, str], Container[str]]] = {
    (Method.FIST, ABSTAIN): answers("pass", "pass"),
    (Method.ROUGH, OBJECT): NO_WORDS | answers("", "i cannot live with it, cannot live with it"),
}


def read_vote(
    rules: Rules, options: Sequence[str], typed: str, before: str = "", place: int = 1
) -> tuple[str, str]:
    """The vote as it is stored. Also the answer that stood twice in a ranking, if one did: its first place counts.

    From the second window on, a ranking goes on after the places in `before`. Raises `BadChoice`.
    """
    ranked = rules.method is Method.RANKED
    if re.fullmatch(_NUMBERS, typed.strip()) and (ranked or rules.method.traits.form is Form.OPTIONS):
        typed = join_list(typed.split())  # `2 1 3`
    twice = ""
    try:
        choice = read_choice(rules, options, typed)
    except BadChoice as bad:
        if bad.fault is not ChoiceFault.TWICE or (ranked and {">", "="} & {*typed}):
            raise
        twice = bad.candidates[0]
        choice = read_choice(rules, options, _once(options, typed))
    if ranked and place > 1:
        choice = ">".join((*before.split(">")[: place - 1], choice))
    return choice, twice if ranked else ""


def read_with_reason(rules: Rules, options: Sequence[str], typed: str) -> tuple[str, str]:
    """An answer and what follows it: `no, too early`. Raises `BadChoice`."""
    with suppress(BadChoice):
        return read_choice(rules, options, typed), ""
    words = _WIDE_MARK.sub(r"\1 ", typed, count=1).split()
    has_one = rules.method.traits.form in (
        Form.ANSWER,
        Form.OPTION,
    )  # Elsewhere `Monday and Friday` are two answers.
    if has_one:
        for length in range(min(len(words) - 1, _LONGEST_CHOICE), 0, -1):
            answer, reason = " ".join(words[:length]), " ".join(words[length:])
            try:
                choice = read_choice(rules, options, answer)
            except BadChoice:
                continue
            if choice in (YES, AGREE, LIVE) and answer[-1:].isalpha() and pattern(_NOT).match(reason):
                break  # `totally not`
            if pattern(_WITH).match(fold(reason)):
                break  # `agree with ben`, `yes with changes`
            if _second(rules, options, typed, reason, choice):
                return choice, ""
            if fold(answer) in _BEGIN_PHRASES and not pattern(_REASONS).match(fold(reason)):
                break
            return choice, pattern(_DASH).sub("", reason)
    elif because := pattern(_BECAUSE).search(typed):
        with suppress(BadChoice):
            return read_choice(rules, options, typed[: because.start()]), typed[because.end() :]
    return read_choice(rules, options, typed), ""


def _second(rules: Rules, options: Sequence[str], typed: str, reason: str, choice: str) -> bool:
    """Whether the same answer stands there again: `no no`. Raises `BadChoice` for another one: `yes and no`."""
    try:
        again = read_choice(rules, options, pattern(_JOINED).sub("", reason))
    except BadChoice as bad:
        if bad.fault is not ChoiceFault.AMBIGUOUS:
            return False
        again = ""
    if again != choice:
        raise BadChoice(typed, ChoiceFault.SEVERAL, ())
    return True


def _once(options: Sequence[str], typed: str) -> str:
    """Each answer only where it stands first: the best place, or the best mark."""
    first: dict[str, str] = {}
    for part in split_list(typed):
        first.setdefault(option(options, part.rpartition("=")[0] or part), part)
    return join_list(first.values())


_WIDE_MARK: Final = re.compile(r"([，。；！])(?=\S)")
"""No blank follows them: `同意，但是太晚了`."""
_NUMBERS: Final = r"[0-9]{1,2}(?:\s+[0-9]{1,2})+"
_LONGEST_CHOICE: Final = 12
"""Words at the beginning that may be the answer."""
_DASH: Final = r"^(?:[-–—:]|(?:{reason}|{comment}|note)\b:?)\s+"
_BECAUSE: Final = r",?\s+(?={because}\b)"
"""Where a reason begins behind several answers, for sure."""
_JOINED: Final = r"^(?:(?:{and}|{or}|{but}|wait|{sorry}|{actually}|{rather}|{i mean}|[&/+|;,])[,:]?\s+)+"
"""What may stand between two answers: `yes and no`, `no, I mean yes`."""
_WITH = r"{with}\b"
"""What follows an answer and changes it."""
_NOT: Final = r"{not}\b"
_BEGIN_PHRASES: Final = one_of("no, for, against, sure, ok, okay, agreement, support, n, y")
"""Answers that mean something else in "no problem", "for now" and "sure not"."""
_REASONS: Final = (
    r"(?:[-:(]|(?:{because}|since|as|{but}|{if}|it|{it is}|it's|{this}|that|the|{we}|we're|{i}|i'm|they|there|{too}"
    r"|so|only|until|unless|{not yet}|{please}|{thanks}|(?!oops){sorry})\b)"
)
"""How a reason begins."""
