"""What people type is read as the choice they mean, or asked again."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.i18n import Text
from bot.i18n.catalog import languages
from bot.i18n.input_words import reading_in
from bot.models.interactions import Reader
from bot.rendering.formatter import PlainMarkup, write
from commands.polls.rules.ballots import choices, picks, read_choice, split_vote
from commands.polls.rules.methods import ABSTAIN, NO, YES, Method
from commands.polls.rules.options import BadChoice, BadOptions, ChoiceFault, OptionsFault, check_options
from commands.polls.rules.poll_rules import Rules
from commands.polls.views.labels import answers, label
from tests.support.poll_cases import FIRST
from tests.support.strategies import CHARACTERS

CITIES = ("Geneva, Switzerland", "Nairobi", "Montevidéo", "Northern route", "2 weeks", "20 days")


@pytest.mark.parametrize("language", languages())
@pytest.mark.parametrize("method", [Method.VOTE, Method.CONSENT, Method.CALL, Method.ROUGH])
def test_every_answer_can_be_typed_as_it_is_shown(method: Method, language: str) -> None:
    for choice in choices(Rules(method)):
        for words in (answers((), (choice,)), label((), choice)):
            shown = write(Text("{words}", words=words), Reader(language, "UTC"), PlainMarkup())
            with reading_in(language):
                assert read_choice(Rules(method), (), shown) == choice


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
    assert split_vote(Rules(Method.VOTE), (), typed) == (vote, reason)


@pytest.mark.parametrize(
    ("method", "typed"),
    [*((Method.VOTE, typed) for typed in ("no problem", "ye", "+1", "👍", "agree")), (Method.CONSENT, "no")],
)
def test_other_words_are_no_ballot(method: Method, typed: str) -> None:
    """A "no" to a consent poll is not an objection: that is an argued reason."""
    with pytest.raises(BadChoice) as refused:
        read_choice(Rules(method), (), typed)
    assert refused.value.fault is ChoiceFault.UNKNOWN
    assert refused.value.candidates == choices(Rules(method))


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
    assert read_choice(Rules(Method.CHOICE), CITIES, typed) == choice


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
    assert read_choice(Rules(Method.CHOICE), LUNCH, typed) == choice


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
    assert read_choice(Rules(Method.CHOICE), LUNCH, typed) == choice


def test_options_may_differ_in_their_emoji_only() -> None:
    teams = ("🔴 Team", "🔵 Team", "👍", "👎")
    check_options(teams)
    assert [read_choice(Rules(Method.CHOICE), teams, typed) for typed in teams] == ["#1", "#2", "#3", "#4"]
    with pytest.raises(BadChoice) as refused:
        read_choice(Rules(Method.CHOICE), teams, "team")
    assert refused.value.candidates == ("#1", "#2")


@pytest.mark.parametrize(
    ("typed", "fault", "candidates"),
    [
        ("no", ChoiceFault.UNKNOWN, choices(Rules(Method.CHOICE), CITIES)),  # not "Northern route"
        ("7", ChoiceFault.UNKNOWN, choices(Rules(Method.CHOICE), CITIES)),
        ("#7", ChoiceFault.UNKNOWN, choices(Rules(Method.CHOICE), CITIES)),
        ("#0", ChoiceFault.UNKNOWN, choices(Rules(Method.CHOICE), CITIES)),
        ("2", ChoiceFault.AMBIGUOUS, ("#2", "#5")),  # the second, or "2 weeks"
        ("", ChoiceFault.EMPTY, choices(Rules(Method.CHOICE), CITIES)),
        ("1|2", ChoiceFault.SEVERAL, choices(Rules(Method.CHOICE), CITIES)),
    ],
)
def test_a_choice_that_is_not_clear_is_asked_again(
    typed: str, fault: ChoiceFault, candidates: tuple[str, ...]
) -> None:
    with pytest.raises(BadChoice) as refused:
        read_choice(Rules(Method.CHOICE), CITIES, typed)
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
    assert read_choice(Rules(Method.APPROVAL), CITIES, typed) == choice


@pytest.mark.parametrize(
    ("typed", "fault"),
    [("nairobi|abstain", ChoiceFault.SEVERAL), (" , ", ChoiceFault.EMPTY), ("|", ChoiceFault.EMPTY)],
)
def test_approvals_that_make_no_sense(typed: str, fault: ChoiceFault) -> None:
    with pytest.raises(BadChoice) as refused:
        read_choice(Rules(Method.APPROVAL), CITIES, typed)
    assert refused.value.fault is fault


def test_a_button_means_its_number_even_where_labels_are_numbers() -> None:
    swapped = ("2", "1", "2026")
    assert read_choice(Rules(Method.CHOICE), swapped, "#1") == "#1"
    assert read_choice(Rules(Method.CHOICE), swapped, "2026") == "#3"
    with pytest.raises(BadChoice) as refused:
        read_choice(Rules(Method.CHOICE), swapped, "1")
    assert refused.value.candidates == ("#1", "#2")


def test_an_option_of_its_own_for_abstaining_takes_the_place_of_ours() -> None:
    assert choices(Rules(Method.CHOICE), ("Yes", "No")) == ("#1", "#2", ABSTAIN)
    assert choices(Rules(Method.CHOICE), ("Yes", "Abstention")) == ("#1", "#2")
    assert read_choice(Rules(Method.CHOICE), ("Yes", "Abstention"), "abstain") == "#2"
    assert read_choice(Rules(Method.CHOICE), ("Abstain from comment", "Comment"), "abstain") == ABSTAIN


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
def test_reading_what_is_stored_gives_the_same(method: Method, options: list[str], typed: str) -> None:
    known = choices(Rules(method), options)
    try:
        choice = read_choice(Rules(method), options, typed)
    except BadChoice as refused:
        choice = refused.candidates[0]
    assert set(picks(choice)) <= set(known)
    assert [read_choice(Rules(method), options, stored) for stored in (choice, *known)] == [choice, *known]


@given(labels.filter(allowed), st.data())
def test_every_option_can_be_named_by_its_label_unless_it_is_also_a_number(
    options: list[str], data: st.DataObject
) -> None:
    number, text = data.draw(st.sampled_from(list(enumerate(options, 1))))
    if not text.strip().isdigit():
        assert read_choice(Rules(Method.CHOICE), options, text) == f"#{number}"
