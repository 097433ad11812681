"""Parsing of answers."""

from __future__ import annotations

from typing import Final, NamedTuple

from bot.domain.disclosures import CHOICES_BY_QUESTION, DisclosureChoice, DisclosureQuestion
from bot.errors import CommandError, invalid_argument_error
from bot.framework.params import ChoiceParam
from bot.i18n import Code, Text, join_or
from bot.rendering.disclosure_labels import CHOICE_LABELS
from bot.rendering.truncation import truncate_text

MAX_JURISDICTION_LENGTH: Final = 60
MAX_NOTE_LENGTH: Final = 500
"""The limit for a note and for a lobbying contact, in characters. A poll can have many of both."""
_MAX_CHOICE_WORDS: Final = 4
_QUESTIONS_WITH_NOTE: Final = (DisclosureQuestion.AI, DisclosureQuestion.JURISDICTION)
ANSWER_CHOICES: Final = ChoiceParam(
    description=Text("your answer"),
    choices=DisclosureChoice,
    labels=tuple(CHOICE_LABELS.items()),
    aliases=(
        (DisclosureChoice.ORGANISATION, "organization"),
        # Otherwise the negation would become a part of the jurisdiction, and reverse the meaning.
        (DisclosureChoice.CONFLICTS, "not compatible"),
        (DisclosureChoice.COMPATIBLE, "no conflicts"),
    ),
)


class Answer(NamedTuple):
    """A checked answer. The parts that its question does not have are empty."""

    jurisdiction: str = ""
    choice: DisclosureChoice | None = None
    text: str = ""


def takes_note(question: DisclosureQuestion) -> bool:
    """Return whether a text may accompany the question's fixed answer."""
    return question in _QUESTIONS_WITH_NOTE


def parse_answer(question: DisclosureQuestion, raw: str, jurisdiction: str = "", note: str = "") -> Answer:
    """Parse an answer. A fixed answer has the form `[jurisdiction] choice[: note]`, unless those are given separately.

    Raises:
        CommandError: The choice is not one of the question's, or a part is missing, unexpected or too long.
    """
    has_jurisdiction = question is DisclosureQuestion.JURISDICTION
    answer = Answer(text=raw)
    if question in CHOICES_BY_QUESTION:
        answer = _split_answer(question, raw, may_have_jurisdiction=has_jurisdiction and not jurisdiction)
    if (note and (answer.text or not takes_note(question))) or (jurisdiction and not has_jurisdiction):
        raise invalid_argument_error("note" if note else "jurisdiction", _UNEXPECTED_PART_TEXT)
    answer = Answer(jurisdiction or answer.jurisdiction, answer.choice, note or answer.text)
    if has_jurisdiction and not any(map(str.isalnum, answer.jurisdiction)):
        raise invalid_argument_error("jurisdiction", Text("Name the jurisdiction, such as a country."))
    _require_length(answer.jurisdiction, MAX_JURISDICTION_LENGTH)
    if answer.choice or question is DisclosureQuestion.CONTACT:
        _require_length(answer.text, MAX_NOTE_LENGTH)
    return answer


_UNEXPECTED_PART_TEXT: Final = Text("This does not belong to your answer to this question. Please remove it.")


def _split_answer(question: DisclosureQuestion, raw: str, *, may_have_jurisdiction: bool) -> Answer:
    head, _, note = " ".join(raw.split()).replace("：", ":").partition(":")
    words = head.split()
    choice_starts = range(max(len(words) - _MAX_CHOICE_WORDS, 0), len(words)) if may_have_jurisdiction else (0,)
    for start in choice_starts:
        choice = ANSWER_CHOICES.find_choice(" ".join(words[start:]))
        if choice and choice in CHOICES_BY_QUESTION[question] and (takes_note(question) or not note):
            return Answer(" ".join(words[:start]).rstrip(","), DisclosureChoice(choice), note.strip())
    raise _make_invalid_choice_error(question, raw, may_have_jurisdiction=may_have_jurisdiction)


def _make_invalid_choice_error(question: DisclosureQuestion, raw: str, *, may_have_jurisdiction: bool) -> CommandError:
    choices = CHOICES_BY_QUESTION[question]
    options = join_or(*(Code(choice.value) for choice in choices))
    if may_have_jurisdiction:
        text = Text(
            "Enter a jurisdiction followed by {options}, such as “Kenya conflicts: Data Protection Act”.",
            options=options,
        )
        return invalid_argument_error("answer", text)
    text = Text("“{input}” is not a valid answer. Use {options}.", input=truncate_text(raw, 40), options=options)
    return invalid_argument_error("answer", text, *((CHOICE_LABELS[choice], choice.value) for choice in choices))


def _require_length(text: str, max_length: int) -> None:
    if len(text) > max_length:
        error = Text(
            "Your text has {length} characters, but the limit is {maximum}.", length=len(text), maximum=max_length
        )
        raise invalid_argument_error("answer", error)
