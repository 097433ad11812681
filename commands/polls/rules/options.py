"""Validation of option labels, and matching of a voter's text to an option.

A voter can type an option's label, a translation of the label, or its number. Case, accents and emoji are
ignored. An option key such as `#2` always refers to the option with that number.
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
    """The reason why a voter's input is not a valid choice."""

    EMPTY = "empty"
    UNKNOWN = "unknown"
    AMBIGUOUS = "ambiguous"
    """The text matches several options, which are the error's candidates."""
    SEVERAL = "several"
    """Several choices were given where only one is allowed, or an abstention was combined with another choice."""
    TWICE = "twice"
    """An option is named twice."""
    MARK = "mark"
    """A rating is missing or invalid. The error's candidates are the valid ratings, lowest first."""


class InvalidChoiceError(ValueError):
    """Input that is not a valid ballot.

    Attributes:
        text: The voter's input.
        code: What is wrong with it.
        candidates: The stored choices that it could mean, or all valid choices.
    """

    def __init__(self, typed: str, fault: ChoiceFault, candidates: tuple[str, ...]) -> None:
        super().__init__(f"{fault}: {typed[:64]!r}")
        self.typed = typed
        self.fault = fault
        self.candidates = candidates


class OptionsFault(StrEnum):
    """The reason why a poll's option labels are invalid."""

    FEW = "few"
    """There are fewer than two options."""
    BLANK = "blank"
    TWICE = "twice"
    """Two labels differ only in case, accents or whitespace."""
    MISLEADING = "misleading"
    """A label looks like an option key, such as `#2`, or contains a separator, such as `|`."""


class BadOptions(ValueError):
    """An invalid list of options, with an error code and the offending labels."""

    def __init__(self, fault: OptionsFault, labels: tuple[str, ...]) -> None:
        super().__init__(fault)
        self.fault = fault
        self.labels = labels


def check_options(options: Sequence[str], form: BallotType = BallotType.OPTION) -> None:
    """Check, before a poll opens, that voters can refer to each option unambiguously.

    Labels cannot contain `|`, nor `>` or `=` if ballots are written as `A > B = C` or `A=3`. Custom labels
    for the steps of a scale cannot be numbers.

    Raises:
        InvalidOptionsError: A label is blank, reserved or a duplicate, or there are fewer than two.
    """
    separators = {"|", ">", "="} if form in (BallotType.RANKING, BallotType.MARKS) else {"|"}
    if blank := tuple(label for label in options if not fold(label)):
        raise BadOptions(OptionsFault.BLANK, blank)
    number_pattern = _STEP if form is BallotType.ANSWER else _NUMBER
    if reserved := tuple(
        label for label in options if separators & {*label} or number_pattern.fullmatch(fold(label))
    ):
        raise BadOptions(OptionsFault.MISLEADING, reserved)
    normalized = [fold(label) for label in options]
    if duplicates := tuple(
        label for label, key in zip(options, normalized, strict=True) if normalized.count(key) > 1
    ):
        raise BadOptions(OptionsFault.TWICE, duplicates)
    if len(options) < 2:
        raise BadOptions(OptionsFault.FEW, tuple(options))


def numbered(options: Sequence[str]) -> tuple[str, ...]:
    """List the option keys in order, followed by `abstain` unless one of the options is an abstention."""
    choices = tuple(f"#{number}" for number in range(1, len(options) + 1))
    has_abstention = any(map(_is_abstention, options))
    return choices if has_abstention else (*choices, ABSTAIN)


def get_option_number(pick: str) -> int:
    """Return the one-based number in an option key such as `#2`, or 0 for any other choice."""
    return int(pick[1:]) if pick.startswith("#") else 0


def option(options: Sequence[str], typed: str) -> str:
    """Return the key of the option that the text names, or `abstain`.

    Raises:
        InvalidChoiceError: The text matches no option, or several.
    """
    matches = _readings(options, typed)
    if len(matches) == 1:
        return matches.pop()
    if matches:
        raise InvalidChoiceError(typed, ChoiceFault.AMBIGUOUS, tuple(sorted(matches, key=get_option_number)))
    raise InvalidChoiceError(typed, ChoiceFault.UNKNOWN, numbered(options))


def _readings(options: Sequence[str], typed: str) -> set[str]:
    """Return every option that the text can name. `1` is ambiguous if the second option is called "Room 1"."""
    normalized, valid_choices = _unmarked(fold(typed)), numbered(options)
    if _NUMBER.fullmatch(normalized):
        return {f"#{int(normalized[1:])}"} & set(valid_choices)
    matches = set(labelled(options, typed))
    if not matches and is_answer(typed, ABSTAIN):
        return {ABSTAIN} & set(valid_choices) or _fitting(options, _is_abstention)
    if re.fullmatch(_DIGITS, normalized) and (not matches or fold(typed).isdecimal()):
        matches |= _fitting(options, lambda label: normalized in re.split(r"\W+", fold(label)))
        matches |= {f"#{int(normalized)}"} & set(valid_choices)
    return matches


def is_answer(typed: str, answer: str) -> bool:
    """Return whether the text names a fixed choice, such as `yes`, in English or in an active language."""
    return plainly(typed).replace("-", " ") in list_answer_words(answer.replace("-", " "))


def _is_abstention(label: str) -> bool:
    return is_answer(label, ABSTAIN) or plainly(label) in ("abstention", "no opinion")


def _fitting(options: Sequence[str], fits: Callable[[str], bool]) -> set[str]:
    return {
        f"#{number}" for number, label in enumerate(options, 1) if any(map(fits, in_all_languages(label)))
    }


def labelled(options: Sequence[str], typed: str) -> tuple[str, ...]:
    """Return the keys of the options whose label, in any language, matches the text.

    Only the closest matches are returned. The comparison ignores case at first, then also accents, then
    emoji, and finally surrounding punctuation.
    """
    for normalize in (_exact, fold, without_emoji, plainly):
        normalized = normalize(typed)
        if matches := tuple(
            f"#{number}"
            for number, label in enumerate(options, 1)
            if normalized in map(normalize, in_all_languages(label))
        ):
            return matches
    return ()


def several(options: Sequence[str], typed: str) -> list[str]:
    """Parse a list of options into stored choices, in the order given. A label may contain a comma.

    Raises:
        InvalidChoiceError: An entry matches no option, or several.
    """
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
    """Normalise text for comparison.

    Case, accents and invisible characters are removed, and apostrophes, dashes and whitespace are unified.
    """
    if text.isascii():
        return " ".join(text.casefold().split())
    decomposed = unicodedata.normalize("NFKD", text.casefold())
    bare = "".join(
        char for char in decomposed if not unicodedata.combining(char) and unicodedata.category(char) != "Cf"
    )
    return " ".join(bare.translate(_SHAPES).split())


@lru_cache(maxsize=256)  # Every rank of every ballot is compared with all labels.
def without_emoji(text: str) -> str:
    """Normalise text and remove its emoji, unless nothing else would remain: `🍕 Pizza` gives `pizza`."""
    return fold(re.sub(_EMOJI, " ", text)) or fold(text)


def plainly(text: str) -> str:
    """Normalise text and remove its emoji and surrounding punctuation: `*Pizza!*` gives `pizza`."""
    normalized = without_emoji(text)
    stripped = _unmarked(normalized)
    return normalized if not stripped or stripped.isdecimal() else stripped


def _unmarked(text: str) -> str:
    return text.removeprefix("- ").strip(_AROUND) or text


_EMOJI: Final = (
    "[0-9#*]\ufe0f?\u20e3|[\u00a9\u00ae\u203c\u2049\u2122\u2139\u2190-\u21ff\u2300-\u27bf\u3030\u303d\u3297\u3299\u2b00-\u2bff\ufe0f\U0001f000-\U0001faff]"
    r"|(?<!\w):[a-z][a-z0-9_+-]*:(?!\w)"
)
"""Includes arrows, dingbats, keycaps such as 1️⃣, and the `:names:` of a workspace's custom emoji."""
_SHAPES: Final = str.maketrans(
    {"’": "'", "‘": "'", "ʼ": "'", "−": "-", "–": "-", "‐": "-", "\ufe0f": None, "\u20e3": None}
)
"""Also removes the marks that turn a digit into a keycap, so that 1️⃣ becomes 1."""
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
    """Return the options, or nothing if they merely spell out a yes/no vote."""
    return () if are_usual(options) else options


def are_usual(options: tuple[str, ...]) -> bool:
    """Return whether the options are just yes and no, with or without abstain."""
    labels = {fold(option) for option in options}
    choices = {choice for label in labels for choice, keywords in _USUAL.items() if label in keywords}
    return {"yes", "no"} <= choices and all(
        any(label in keywords for keywords in _USUAL.values()) for label in labels
    )
