"""Options: how they may be labelled, and how a person names one of them.

A person types its label, a translation of its label, or its number. Case, accents and emoji do not matter. `#2` always
means the number.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Sequence
from contextlib import suppress
from enum import StrEnum
from functools import lru_cache
from typing import Final

from bot.i18n.input_words import keyword_set, list_answer_words
from bot.i18n.translated import in_all_languages
from bot.models.arguments import split_list
from bot.parse.lists import parse_list
from commands.polls.rules.methods import ABSTAIN, BallotType


class ChoiceFault(StrEnum):
    """Why a choice cannot be read."""

    EMPTY = "empty"
    UNKNOWN = "unknown"
    AMBIGUOUS = "ambiguous"
    """It could mean any of the candidates."""
    SEVERAL = "several"
    """More than one where only one may stand; an abstention stands alone."""
    TWICE = "twice"
    """It names an option twice."""
    MARK = "mark"
    """Not a mark for each option; the candidates are the marks, the lowest first."""


class InvalidChoiceError(ValueError):
    """What was `typed`, its `fault`, and the stored choices it could have meant (or all that there are)."""

    def __init__(self, typed: str, fault: ChoiceFault, candidates: tuple[str, ...]) -> None:
        super().__init__(f"{fault}: {typed[:64]!r}")
        self.typed = typed
        self.fault = fault
        self.candidates = candidates


class OptionsFault(StrEnum):
    """What is wrong with the options of a poll."""

    FEW = "few"
    """Fewer than two."""
    BLANK = "blank"
    TWICE = "twice"
    """Two labels that nobody could tell apart when typed: they differ in case, accents or blanks only."""
    MISLEADING = "misleading"
    """A label such as `#2`, which is how the second option is called, or one with the separator `|`."""


class BadOptions(ValueError):
    """The `fault` of a list of options, and the labels that show it."""

    def __init__(self, fault: OptionsFault, labels: tuple[str, ...]) -> None:
        super().__init__(fault)
        self.fault = fault
        self.labels = labels


def check_options(options: Sequence[str], form: BallotType = BallotType.OPTION) -> None:
    """Raise `BadOptions` unless these labels can be told apart by those who vote; to be asked at opening.

    Where ballots are `A > B = C` or `A=3`, labels cannot hold these signs; words for the steps of a scale cannot be
    numbers.
    """
    signs = {"|", ">", "="} if form in (BallotType.RANKING, BallotType.MARKS) else {"|"}
    if blank := tuple(label for label in options if not fold(label)):
        raise BadOptions(OptionsFault.BLANK, blank)
    number = _STEP if form is BallotType.ANSWER else _NUMBER
    if odd := tuple(label for label in options if signs & {*label} or number.fullmatch(fold(label))):
        raise BadOptions(OptionsFault.MISLEADING, odd)
    folded = [fold(label) for label in options]
    if twice := tuple(label for label, key in zip(options, folded, strict=True) if folded.count(key) > 1):
        raise BadOptions(OptionsFault.TWICE, twice)
    if len(options) < 2:
        raise BadOptions(OptionsFault.FEW, tuple(options))


def numbered(options: Sequence[str]) -> tuple[str, ...]:
    """The stored choices of these options in their order, and abstaining unless an option says so itself."""
    choices = tuple(f"#{number}" for number in range(1, len(options) + 1))
    own = any(map(_is_abstention, options))
    return choices if own else (*choices, ABSTAIN)


def get_option_number(pick: str) -> int:
    """The number of an option; 0 for an abstention."""
    return int(pick[1:]) if pick.startswith("#") else 0


def option(options: Sequence[str], typed: str) -> str:
    """The option, or the abstention, that somebody names. Raises `InvalidChoiceError`."""
    matches = _readings(options, typed)
    if len(matches) == 1:
        return matches.pop()
    if matches:
        raise InvalidChoiceError(typed, ChoiceFault.AMBIGUOUS, tuple(sorted(matches, key=get_option_number)))
    raise InvalidChoiceError(typed, ChoiceFault.UNKNOWN, numbered(options))


def _readings(options: Sequence[str], typed: str) -> set[str]:
    """Return every option that `typed` can name. `1` is ambiguous if the second option is called "Room 1"."""
    plain, known = _unmarked(fold(typed)), numbered(options)
    if _NUMBER.fullmatch(plain):
        return {f"#{int(plain[1:])}"} & set(known)
    matches = set(labelled(options, typed))
    if not matches and is_answer(typed, ABSTAIN):
        return {ABSTAIN} & set(known) or _fitting(options, _is_abstention)
    if re.fullmatch(_DIGITS, plain) and (not matches or fold(typed).isdecimal()):
        matches |= _fitting(options, lambda label: plain in re.split(r"\W+", fold(label)))
        matches |= {f"#{int(plain)}"} & set(known)
    return matches


def is_answer(typed: str, answer: str) -> bool:
    """Return whether a text is one of a method's fixed answers, in English or in an active language."""
    return plainly(typed).replace("-", " ") in list_answer_words(answer.replace("-", " "))


def _is_abstention(label: str) -> bool:
    return is_answer(label, ABSTAIN) or plainly(label) in ("abstention", "no opinion")


def _fitting(options: Sequence[str], fits: Callable[[str], bool]) -> set[str]:
    return {f"#{at}" for at, label in enumerate(options, 1) if any(map(fits, in_all_languages(label)))}


def labelled(options: Sequence[str], typed: str) -> tuple[str, ...]:
    """The options with exactly this label. Otherwise those that differ in case and accents, then those that
    differ in emoji, then in signs around them."""
    for key in (_exact, fold, without_emoji, plainly):
        wanted = key(typed)
        if matches := tuple(
            f"#{at}" for at, label in enumerate(options, 1) if wanted in map(key, in_all_languages(label))
        ):
            return matches
    return ()


def several(options: Sequence[str], typed: str) -> list[str]:
    """The options that a list names, in its order. A comma may also stand within a label. Raises
    `InvalidChoiceError`."""
    if "|" not in typed and len(matches := labelled(options, typed)) == 1:
        return [*matches]
    try:
        return [option(options, part) for part in split_list(typed)]
    except InvalidChoiceError:
        if len(items := parse_list(typed)) > 1:
            return [option(options, item) for item in items]
        if len(words := typed.split()) > 1:
            with suppress(InvalidChoiceError):
                return [option(options, word) for word in words]  # `dan gus ben`
        raise


def _exact(text: str) -> str:
    return " ".join(unicodedata.normalize("NFC", text).split()).casefold()


def fold(text: str) -> str:
    """Without case, accents, marks that nobody sees, and the many shapes of apostrophes and minus signs; one
    blank at a time."""
    if text.isascii():
        return " ".join(text.casefold().split())
    whole = unicodedata.normalize("NFKD", text.casefold())
    bare = "".join(c for c in whole if not unicodedata.combining(c) and unicodedata.category(c) != "Cf")
    return " ".join(bare.translate(_SHAPES).split())


@lru_cache(maxsize=256)  # Each place of each ranking is compared with all labels.
def without_emoji(text: str) -> str:
    """As `fold`, and without emoji: `🍕 Pizza` is `pizza`. Where nothing else is left, they stay."""
    return fold(re.sub(_EMOJI, " ", text)) or fold(text)


def plainly(text: str) -> str:
    """As `without_emoji`, and without signs around it: `*Pizza!*` is `pizza`."""
    plain = without_emoji(text)
    bare = _unmarked(plain)
    return plain if not bare or bare.isdecimal() else bare


def _unmarked(text: str) -> str:
    return text.removeprefix("- ").strip(_AROUND) or text


_EMOJI: Final = (
    "[0-9#*]\ufe0f?\u20e3|[\u00a9\u00ae\u203c\u2049\u2122\u2139\u2190-\u21ff\u2300-\u27bf\u3030\u303d\u3297\u3299\u2b00-\u2bff\ufe0f\U0001f000-\U0001faff]"
    r"|(?<!\w):[a-z][a-z0-9_+-]*:(?!\w)"
)
"""Arrows and dingbats among them, keycaps such as 1️⃣, and the names of emoji that only one workspace has."""
_SHAPES: Final = str.maketrans(
    {"’": "'", "‘": "'", "ʼ": "'", "−": "-", "–": "-", "‐": "-", "\ufe0f": None, "\u20e3": None}
)
"""Also the marks that make a keycap of a digit: 1️⃣ is 1."""
_AROUND: Final = " @\"'*_~`“”„«»()[]{}<>.,;:!=—"
_NUMBER: Final = re.compile(r"#[0-9]{1,4}")
_DIGITS: Final = r"[0-9]{1,4}"
_STEP: Final = re.compile(r"(?:#|step[- ])?[0-9]{1,4}")


_USUAL: Final = {
    "yes": keyword_set("yes"),
    "no": keyword_set("no"),
    "abstain": keyword_set("abstain, abstention"),
}


def own_answers(options: tuple[str, ...]) -> tuple[str, ...]:
    """Those that a poll brought itself; empty where it asks yes or no."""
    return () if are_usual(options) else options


def are_usual(options: tuple[str, ...]) -> bool:
    """`"Shall we meet?" yes, no` asks what is asked anyway."""
    labels = {fold(option) for option in options}
    meant = {answer for label in labels for answer, known in _USUAL.items() if label in known}
    return {"yes", "no"} <= meant and all(
        any(label in known for known in _USUAL.values()) for label in labels
    )
