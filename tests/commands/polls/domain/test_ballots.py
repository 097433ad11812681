"""Parsing of ballots and validation of option labels."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.contracts.interactions import UserLocale
from bot.domain.polls.choices import split_choice
from bot.domain.polls.methods import ABSTAIN, NO, YES, VotingMethod
from bot.domain.polls.poll_rules import PollRules
from bot.i18n import Text
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import use_input_languages
from bot.rendering.formatter import PlainMarkup, format_text
from commands.polls.domain.ballots import list_choices, parse_choice, split_vote_and_reason
from commands.polls.domain.options import (
    ChoiceErrorCode,
    InvalidChoiceError,
    InvalidOptionsError,
    OptionsErrorCode,
    validate_options,
)
from commands.polls.views.labels import format_button_label, format_typeable_choices
from tests.support.samples.poll_cases import BASIC_METHODS
from tests.support.samples.strategies import CHARACTERS

CITIES = ("Geneva, Switzerland", "Nairobi", "Montevidéo", "Northern route", "2 weeks", "20 days")


@pytest.mark.parametrize("language", list_languages())
@pytest.mark.parametrize(
    "method",
    [VotingMethod.VOTE, VotingMethod.CONSENT, VotingMethod.CONSENSUS_CALL, VotingMethod.ROUGH_CONSENSUS],
)
def test_every_choice_parses_from_its_displayed_label(method: VotingMethod, language: str) -> None:
    for choice in list_choices(PollRules(method)):
        for words in (format_typeable_choices((), (choice,)), format_button_label((), choice)):
            shown = format_text(Text("{words}", words=words), UserLocale(language, "UTC"), PlainMarkup())
            with use_input_languages(language):
                assert parse_choice(PollRules(method), (), shown) == choice


@pytest.mark.parametrize(
    ("text", "vote", "reason"),
    [
        ("yes, but only in May", YES, "but only in May"),
        ("no problem", NO, "problem"),
        ("non, trop tôt", NO, "trop tôt"),
        ("Yes!", YES, ""),
        ("for now no", "", "for now no"),
    ],
)
def test_text_is_split_into_vote_and_reason(text: str, vote: str, reason: str) -> None:
    assert split_vote_and_reason(PollRules(VotingMethod.VOTE), (), text) == (vote, reason)


@pytest.mark.parametrize(
    ("method", "text"),
    [
        *((VotingMethod.VOTE, text) for text in ("no problem", "ye", "+1", "👍", "agree")),
        (VotingMethod.CONSENT, "no"),
    ],
)
def test_unrecognized_words_are_rejected(method: VotingMethod, text: str) -> None:
    """A "no" in a consent poll is not an objection, because an objection needs a reason."""
    with pytest.raises(InvalidChoiceError) as error:
        parse_choice(PollRules(method), (), text)
    assert error.value.code is ChoiceErrorCode.UNKNOWN
    assert error.value.possible_choices == list_choices(PollRules(method))


@pytest.mark.parametrize(
    ("text", "choice"),
    [
        ("Nairobi", "#2"),
        ("  nairobi ", "#2"),
        ("montevideo", "#3"),
        ("Montevide\u0301o", "#3"),
        ("#3", "#3"),
        ("3", "#3"),
        ("Geneva, Switzerland", "#1"),
        ("abstain", ABSTAIN),
        ("20 days", "#6"),
    ],
)
def test_option_matches_by_label_or_number(text: str, choice: str) -> None:
    assert parse_choice(PollRules(VotingMethod.CHOICE), CITIES, text) == choice


LUNCH = ("🍕 Pizza", "Sushi 🍣", ":dumpling: Jiaozi", "2️⃣ sandwiches")


@pytest.mark.parametrize(
    ("text", "choice"),
    [
        ("pizza", "#1"),
        ("Pizza 🍕", "#1"),
        ("sushi", "#2"),
        ("jiaozi", "#3"),
        ("sandwiches", "#4"),
        ("3️⃣", "#3"),
    ],
)
def test_emoji_are_ignored_when_matching(text: str, choice: str) -> None:
    assert parse_choice(PollRules(VotingMethod.CHOICE), LUNCH, text) == choice


@pytest.mark.parametrize(
    ("text", "choice"),
    [
        ("*Pizza!*", "#1"),
        ("`sushi`", "#2"),
        ("1.", "#1"),
        ("(3)", "#3"),
    ],
)
def test_surrounding_punctuation_is_ignored(text: str, choice: str) -> None:
    assert parse_choice(PollRules(VotingMethod.CHOICE), LUNCH, text) == choice


def test_options_may_differ_only_in_emoji() -> None:
    teams = ("🔴 Team", "🔵 Team", "👍", "👎")
    validate_options(teams)
    assert [parse_choice(PollRules(VotingMethod.CHOICE), teams, text) for text in teams] == [
        "#1",
        "#2",
        "#3",
        "#4",
    ]
    with pytest.raises(InvalidChoiceError) as error:
        parse_choice(PollRules(VotingMethod.CHOICE), teams, "team")
    assert error.value.possible_choices == ("#1", "#2")


@pytest.mark.parametrize(
    ("text", "code", "candidates"),
    [
        (
            "no",
            ChoiceErrorCode.UNKNOWN,
            list_choices(PollRules(VotingMethod.CHOICE), CITIES),
        ),  # A prefix of "Northern route" does not match.
        ("7", ChoiceErrorCode.UNKNOWN, list_choices(PollRules(VotingMethod.CHOICE), CITIES)),
        ("#7", ChoiceErrorCode.UNKNOWN, list_choices(PollRules(VotingMethod.CHOICE), CITIES)),
        ("#0", ChoiceErrorCode.UNKNOWN, list_choices(PollRules(VotingMethod.CHOICE), CITIES)),
        ("2", ChoiceErrorCode.AMBIGUOUS, ("#2", "#5")),  # The second option, or "2 weeks".
        ("", ChoiceErrorCode.EMPTY, list_choices(PollRules(VotingMethod.CHOICE), CITIES)),
        ("1|2", ChoiceErrorCode.TOO_MANY, list_choices(PollRules(VotingMethod.CHOICE), CITIES)),
    ],
)
def test_invalid_choice_reports_code_and_candidates(
    text: str, code: ChoiceErrorCode, candidates: tuple[str, ...]
) -> None:
    with pytest.raises(InvalidChoiceError) as error:
        parse_choice(PollRules(VotingMethod.CHOICE), CITIES, text)
    assert (error.value.code, error.value.possible_choices) == (code, candidates)


@pytest.mark.parametrize(
    ("text", "choice"),
    [
        ("nairobi", "#2"),
        ("Nairobi, Montevideo", "#2|#3"),
        ("3, #2, nairobi", "#2|#3"),
        ("Geneva, Switzerland", "#1"),  # One label that contains a comma.
        ("Geneva, Switzerland | 3 ", "#1|#3"),
        ("#3|#1|", "#1|#3"),
        ("abstain", ABSTAIN),
    ],
)
def test_approval_ballot_accepts_several_options(text: str, choice: str) -> None:
    assert parse_choice(PollRules(VotingMethod.APPROVAL), CITIES, text) == choice


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("nairobi|abstain", ChoiceErrorCode.TOO_MANY),
        (" , ", ChoiceErrorCode.EMPTY),
        ("|", ChoiceErrorCode.EMPTY),
    ],
)
def test_invalid_approval_ballot_is_rejected(text: str, code: ChoiceErrorCode) -> None:
    with pytest.raises(InvalidChoiceError) as error:
        parse_choice(PollRules(VotingMethod.APPROVAL), CITIES, text)
    assert error.value.code is code


def test_option_key_is_unambiguous_with_numeric_labels() -> None:
    swapped = ("2", "1", "2026")
    assert parse_choice(PollRules(VotingMethod.CHOICE), swapped, "#1") == "#1"
    assert parse_choice(PollRules(VotingMethod.CHOICE), swapped, "2026") == "#3"
    with pytest.raises(InvalidChoiceError) as error:
        parse_choice(PollRules(VotingMethod.CHOICE), swapped, "1")
    assert error.value.possible_choices == ("#1", "#2")


def test_abstention_option_replaces_built_in_abstention() -> None:
    assert list_choices(PollRules(VotingMethod.CHOICE), ("Yes", "No")) == ("#1", "#2", ABSTAIN)
    assert list_choices(PollRules(VotingMethod.CHOICE), ("Yes", "Abstention")) == ("#1", "#2")
    assert parse_choice(PollRules(VotingMethod.CHOICE), ("Yes", "Abstention"), "abstain") == "#2"
    assert parse_choice(PollRules(VotingMethod.CHOICE), ("Abstain from comment", "Comment"), "abstain") == ABSTAIN


def test_stored_choice_splits_into_individual_choices() -> None:
    assert split_choice("#1|#3") == ("#1", "#3")
    assert split_choice(YES) == (YES,)


@pytest.mark.parametrize(
    ("options", "code", "labels"),
    [
        ((), OptionsErrorCode.TOO_FEW, ()),
        (("Geneva",), OptionsErrorCode.TOO_FEW, ("Geneva",)),
        (("Geneva", " "), OptionsErrorCode.BLANK, (" ",)),
        (("Genève", "Nairobi", "geneve"), OptionsErrorCode.DUPLICATE, ("Genève", "geneve")),
        (("#2", "Nairobi"), OptionsErrorCode.RESERVED_SYNTAX, ("#2",)),
        (("#2,", "1"), OptionsErrorCode.RESERVED_SYNTAX, ("#2,",)),
        (("(#2)", "🍕 #1"), OptionsErrorCode.RESERVED_SYNTAX, ("(#2)", "🍕 #1")),
        (("a|b", "Nairobi"), OptionsErrorCode.RESERVED_SYNTAX, ("a|b",)),
    ],
)
def test_invalid_option_labels_are_rejected(
    options: tuple[str, ...], code: OptionsErrorCode, labels: tuple[str, ...]
) -> None:
    with pytest.raises(InvalidOptionsError) as error:
        validate_options(options)
    assert (error.value.code, error.value.labels) == (code, labels)


words = st.text(st.sampled_from("abAé12 ,#'-"), max_size=6)
labels = st.lists(words | st.sampled_from(["abstain", "Yes", "1", "2"]), max_size=5)


def are_valid_options(options: list[str]) -> bool:
    try:
        validate_options(options)
    except InvalidOptionsError:
        return False
    return True


@given(st.sampled_from(BASIC_METHODS), labels.filter(are_valid_options), st.text(CHARACTERS) | words)
def test_stored_choice_parses_to_itself(method: VotingMethod, options: list[str], text: str) -> None:
    valid_choices = list_choices(PollRules(method), options)
    try:
        choice = parse_choice(PollRules(method), options, text)
    except InvalidChoiceError as error:
        choice = error.possible_choices[0]
    assert set(split_choice(choice)) <= set(valid_choices)
    assert [parse_choice(PollRules(method), options, stored) for stored in (choice, *valid_choices)] == [
        choice,
        *valid_choices,
    ]


@given(labels.filter(are_valid_options), st.data())
def test_every_non_numeric_label_matches_its_option(options: list[str], data: st.DataObject) -> None:
    number, label = data.draw(st.sampled_from(list(enumerate(options, 1))))
    if not label.strip().isdigit():
        assert parse_choice(PollRules(VotingMethod.CHOICE), options, label) == f"#{number}"
