"""What people type is read as the choice they mean, or asked again."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.i18n import Text
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import reading_in
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from commands.polls.rules.ballots import list_choices, picks, read_choice, split_vote
from commands.polls.rules.methods import ABSTAIN, NO, YES, VotingMethod
from commands.polls.rules.options import (
    BadOptions,
    ChoiceFault,
    InvalidChoiceError,
    OptionsFault,
    check_options,
)
from commands.polls.rules.poll_rules import PollRules
from commands.polls.views.labels import answers, format_button_label
from tests.support.poll_cases import FIRST
from tests.support.strategies import CHARACTERS

CITIES = ("Geneva, Switzerland", "Nairobi", "Montevidéo", "Northern route", "2 weeks", "20 days")


@pytest.mark.parametrize("language", list_languages())
@pytest.mark.parametrize(
    "method", [VotingMethod.VOTE, VotingMethod.CONSENT, VotingMethod.CALL, VotingMethod.ROUGH]
)
def test_every_answer_can_be_typed_as_it_is_shown(method: VotingMethod, language: str) -> None:
    for choice in list_choices(PollRules(method)):
        for words in (answers((), (choice,)), format_button_label((), choice)):
            shown = format_text(Text("{words}", words=words), UserLocale(language, "UTC"), PlainMarkup())
            with reading_in(language):
                assert read_choice(PollRules(method), (), shown) == choice


@pytest.mark.parametrize(
    ("typed", "vote", "reason"),
    [
        ("yes, but only in May", YES, "but only in May"),
        ("no problem", NO, "problem"),
        ("non, trop tôt", NO, "trop tôt"),
        ("Yes!", YES, ""),
        ("for now no", "", "for now no"),
    ],
)
def test_a_text_is_split_to_fill_in_the_ballot(typed: str, vote: str, reason: str) -> None:
    assert split_vote(PollRules(VotingMethod.VOTE), (), typed) == (vote, reason)


@pytest.mark.parametrize(
    ("method", "typed"),
    [
        *((VotingMethod.VOTE, typed) for typed in ("no problem", "ye", "+1", "👍", "agree")),
        (VotingMethod.CONSENT, "no"),
    ],
)
def test_other_words_are_no_ballot(method: VotingMethod, typed: str) -> None:
    """A "no" to a consent poll is not an objection: that is an argued reason."""
    with pytest.raises(InvalidChoiceError) as refused:
        read_choice(PollRules(method), (), typed)
    assert refused.value.fault is ChoiceFault.UNKNOWN
    assert refused.value.candidates == list_choices(PollRules(method))


@pytest.mark.parametrize(
    ("typed", "choice"),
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
def test_an_option_is_named_by_label_or_number(typed: str, choice: str) -> None:
    assert read_choice(PollRules(VotingMethod.CHOICE), CITIES, typed) == choice


LUNCH = ("🍕 Pizza", "Sushi 🍣", ":dumpling: Jiaozi", "2️⃣ sandwiches")


@pytest.mark.parametrize(
    ("typed", "choice"),
    [
        ("pizza", "#1"),
        ("Pizza 🍕", "#1"),
        ("sushi", "#2"),
        ("jiaozi", "#3"),
        ("sandwiches", "#4"),
        ("3️⃣", "#3"),
    ],
)
def test_emoji_are_no_part_of_a_name(typed: str, choice: str) -> None:
    assert read_choice(PollRules(VotingMethod.CHOICE), LUNCH, typed) == choice


@pytest.mark.parametrize(
    ("typed", "choice"),
    [
        ("*Pizza!*", "#1"),
        ("`sushi`", "#2"),
        ("1.", "#1"),
        ("(3)", "#3"),
    ],
)
def test_signs_around_an_answer_are_no_part_of_it(typed: str, choice: str) -> None:
    assert read_choice(PollRules(VotingMethod.CHOICE), LUNCH, typed) == choice


def test_options_may_differ_in_their_emoji_only() -> None:
    teams = ("🔴 Team", "🔵 Team", "👍", "👎")
    check_options(teams)
    assert [read_choice(PollRules(VotingMethod.CHOICE), teams, typed) for typed in teams] == [
        "#1",
        "#2",
        "#3",
        "#4",
    ]
    with pytest.raises(InvalidChoiceError) as refused:
        read_choice(PollRules(VotingMethod.CHOICE), teams, "team")
    assert refused.value.candidates == ("#1", "#2")


@pytest.mark.parametrize(
    ("typed", "fault", "candidates"),
    [
        (
            "no",
            ChoiceFault.UNKNOWN,
            list_choices(PollRules(VotingMethod.CHOICE), CITIES),
        ),  # not "Northern route"
        ("7", ChoiceFault.UNKNOWN, list_choices(PollRules(VotingMethod.CHOICE), CITIES)),
        ("#7", ChoiceFault.UNKNOWN, list_choices(PollRules(VotingMethod.CHOICE), CITIES)),
        ("#0", ChoiceFault.UNKNOWN, list_choices(PollRules(VotingMethod.CHOICE), CITIES)),
        ("2", ChoiceFault.AMBIGUOUS, ("#2", "#5")),  # the second, or "2 weeks"
        ("", ChoiceFault.EMPTY, list_choices(PollRules(VotingMethod.CHOICE), CITIES)),
        ("1|2", ChoiceFault.SEVERAL, list_choices(PollRules(VotingMethod.CHOICE), CITIES)),
    ],
)
def test_a_choice_that_is_not_clear_is_asked_again(
    typed: str, fault: ChoiceFault, candidates: tuple[str, ...]
) -> None:
    with pytest.raises(InvalidChoiceError) as refused:
        read_choice(PollRules(VotingMethod.CHOICE), CITIES, typed)
    assert (refused.value.fault, refused.value.candidates) == (fault, candidates)


@pytest.mark.parametrize(
    ("typed", "choice"),
    [
        ("nairobi", "#2"),
        ("Nairobi, Montevideo", "#2|#3"),
        ("3, #2, nairobi", "#2|#3"),
        ("Geneva, Switzerland", "#1"),  # one label with a comma
        ("Geneva, Switzerland | 3 ", "#1|#3"),
        ("#3|#1|", "#1|#3"),
        ("abstain", ABSTAIN),
    ],
)
def test_several_are_approved(typed: str, choice: str) -> None:
    assert read_choice(PollRules(VotingMethod.APPROVAL), CITIES, typed) == choice


@pytest.mark.parametrize(
    ("typed", "fault"),
    [("nairobi|abstain", ChoiceFault.SEVERAL), (" , ", ChoiceFault.EMPTY), ("|", ChoiceFault.EMPTY)],
)
def test_approvals_that_make_no_sense(typed: str, fault: ChoiceFault) -> None:
    with pytest.raises(InvalidChoiceError) as refused:
        read_choice(PollRules(VotingMethod.APPROVAL), CITIES, typed)
    assert refused.value.fault is fault


def test_a_button_means_its_number_even_where_labels_are_numbers() -> None:
    swapped = ("2", "1", "2026")
    assert read_choice(PollRules(VotingMethod.CHOICE), swapped, "#1") == "#1"
    assert read_choice(PollRules(VotingMethod.CHOICE), swapped, "2026") == "#3"
    with pytest.raises(InvalidChoiceError) as refused:
        read_choice(PollRules(VotingMethod.CHOICE), swapped, "1")
    assert refused.value.candidates == ("#1", "#2")


def test_an_option_of_its_own_for_abstaining_takes_the_place_of_ours() -> None:
    assert list_choices(PollRules(VotingMethod.CHOICE), ("Yes", "No")) == ("#1", "#2", ABSTAIN)
    assert list_choices(PollRules(VotingMethod.CHOICE), ("Yes", "Abstention")) == ("#1", "#2")
    assert read_choice(PollRules(VotingMethod.CHOICE), ("Yes", "Abstention"), "abstain") == "#2"
    assert (
        read_choice(PollRules(VotingMethod.CHOICE), ("Abstain from comment", "Comment"), "abstain") == ABSTAIN
    )


def test_what_a_stored_choice_holds() -> None:
    assert picks("#1|#3") == ("#1", "#3")
    assert picks(YES) == (YES,)


@pytest.mark.parametrize(
    ("options", "fault", "labels"),
    [
        ((), OptionsFault.FEW, ()),
        (("Geneva",), OptionsFault.FEW, ("Geneva",)),
        (("Geneva", " "), OptionsFault.BLANK, (" ",)),
        (("Genève", "Nairobi", "geneve"), OptionsFault.TWICE, ("Genève", "geneve")),
        (("#2", "Nairobi"), OptionsFault.MISLEADING, ("#2",)),
        (("a|b", "Nairobi"), OptionsFault.MISLEADING, ("a|b",)),
    ],
)
def test_options_that_could_not_be_told_apart(
    options: tuple[str, ...], fault: OptionsFault, labels: tuple[str, ...]
) -> None:
    with pytest.raises(BadOptions) as refused:
        check_options(options)
    assert (refused.value.fault, refused.value.labels) == (fault, labels)


words = st.text(st.sampled_from("abAé12 ,#'-"), max_size=6)
labels = st.lists(words | st.sampled_from(["abstain", "Yes", "1", "2"]), max_size=5)


def allowed(options: list[str]) -> bool:
    try:
        check_options(options)
    except BadOptions:
        return False
    return True


@given(st.sampled_from(FIRST), labels.filter(allowed), st.text(CHARACTERS) | words)
def test_reading_what_is_stored_gives_the_same(method: VotingMethod, options: list[str], typed: str) -> None:
    known = list_choices(PollRules(method), options)
    try:
        choice = read_choice(PollRules(method), options, typed)
    except InvalidChoiceError as refused:
        choice = refused.candidates[0]
    assert set(picks(choice)) <= set(known)
    assert [read_choice(PollRules(method), options, stored) for stored in (choice, *known)] == [
        choice,
        *known,
    ]


@given(labels.filter(allowed), st.data())
def test_every_option_can_be_named_by_its_label_unless_it_is_also_a_number(
    options: list[str], data: st.DataObject
) -> None:
    number, text = data.draw(st.sampled_from(list(enumerate(options, 1))))
    if not text.strip().isdigit():
        assert read_choice(PollRules(VotingMethod.CHOICE), options, text) == f"#{number}"
