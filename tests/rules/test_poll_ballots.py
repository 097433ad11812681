"""What people type is read as the choice they mean, or asked again."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.boundary import Reader
from bot.text import Text
from bot.text.writer import PlainMarkup, write
from commands.poll.rules.ballots import choices, picks, read_choice, read_with_reason
from commands.poll.rules.methods import ABSTAIN, AGREE, ASIDE, NO, OBJECT, YES, Method
from commands.poll.rules.options import BadChoice, BadOptions, ChoiceFault, OptionsFault, check_options
from commands.poll.rules.terms import Rules
from commands.poll.views.words import answers
from tests.rules.polls import FIRST
from tests.strategies import CHARACTERS
from tests.tables import each_row

CITIES = ("Geneva, Switzerland", "Nairobi", "Montevidéo", "Northern route", "2 weeks", "20 days")


@each_row(
    ("method", "typed", "choice"),
    [
        *((Method.VOTE, typed, YES) for typed in ("yes", " YES ", "y", "oui", "Oui", "+1")),
        *((Method.VOTE, typed, NO) for typed in ("no", "n", "non", "-1", "−1")),
        *((Method.VOTE, typed, ABSTAIN) for typed in ("abstain", "abstention", "0", "s’abstenir")),
        *((Method.CONSENT, typed, AGREE) for typed in ("agree", "I agree", "d'accord", "D’accord", "oui")),
        *((Method.CONSENT, typed, ASIDE) for typed in ("stand aside", "stand-aside", "Aside", "abstain")),
        *((Method.CONSENT, typed, OBJECT) for typed in ("object", "objection", "Je m'oppose")),
        *(
            (Method.VOTE, typed, YES)
            for typed in ("Yes!", "yeah", "agree", "ouais", "D’accord !", "👍", "👍🏽👍🏽")
        ),
        *((Method.VOTE, typed, YES) for typed in ("✅", "✔️", "👍 yes", "yes 🎉", "in favour")),
        *(
            (Method.VOTE, typed, NO)
            for typed in ("Nope.", "disagree", "👎", "👎🏿", "❌", "Pas d’accord", "no 🙁")
        ),
        *((Method.CONSENT, typed, AGREE) for typed in ("👍", "yeah", "ok")),
        (Method.CONSENT, "👎", OBJECT),
    ],
)
def test_words(method: Method, typed: str, choice: str) -> None:
    assert read_choice(Rules(method), (), typed) == choice


@pytest.mark.parametrize("language", ["en", "fr"])
@pytest.mark.parametrize("method", [Method.VOTE, Method.CONSENT, Method.LAZY, Method.CALL, Method.HOUSES])
def test_the_words_that_are_named_where_one_cannot_be_read_can_be_typed(
    method: Method, language: str
) -> None:
    for choice in choices(Rules(method)):
        shown = write(Text("{words}", words=answers((), (choice,))), Reader(language, "UTC"), PlainMarkup())
        assert read_choice(Rules(method), (), shown) == choice


@pytest.mark.parametrize(
    ("method", "typed"),
    [(Method.VOTE, "maybe"), (Method.VOTE, "ye"), (Method.CONSENT, "no"), (Method.VOTE, "1")],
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
        ("NAI", "#2"),
        ("montevideo", "#3"),
        ("Montevide\u0301o", "#3"),
        ("#3", "#3"),
        ("3", "#3"),
        ("geneva", "#1"),
        ("Geneva, Switzerland", "#1"),
        ("northern", "#4"),
        ("abstain", ABSTAIN),
        ("20 days", "#6"),
        ("20", "#6"),
    ],
)
def test_an_option_is_named_by_label_beginning_or_number(typed: str, choice: str) -> None:
    assert read_choice(Rules(Method.CHOICE), CITIES, typed) == choice


LUNCH = ("🍕 Pizza", "Sushi 🍣", ":dumpling: Jiaozi", "2️⃣ sandwiches")


@pytest.mark.parametrize(
    ("typed", "choice"),
    [
        ("pizza", "#1"),
        ("🍕", "#1"),
        ("Pizza 🍕", "#1"),
        ("piz", "#1"),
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
        ("I vote for sushi", "#2"),
        ("1.", "#1"),
        ("(3)", "#3"),
        ("option 2", "#2"),
        ("no. 3", "#3"),
    ],
)
def test_signs_around_an_answer_are_no_part_of_it(typed: str, choice: str) -> None:
    assert read_choice(Rules(Method.CHOICE), LUNCH, typed) == choice


@pytest.mark.parametrize(
    ("typed", "vote"),
    [
        ("yes, but only in May", (YES, "but only in May")),
        ("no too early", (NO, "too early")),
        ("non, trop tôt", (NO, "trop tôt")),
        ("👍 great", (YES, "great")),
        ("no no", (NO, "")),
        ("no objection", (YES, "")),
        ("no preference", (ABSTAIN, "")),
        ("yes reason: it is early", (YES, "it is early")),
    ],
)
def test_what_follows_an_answer_is_its_reason(typed: str, vote: tuple[str, str]) -> None:
    assert read_with_reason(Rules(Method.VOTE), (), typed) == vote


def test_several_answers_have_a_reason_behind_because() -> None:
    vote = read_with_reason(Rules(Method.APPROVAL), LUNCH, "pizza, sushi because salad is cold")
    assert vote == ("#1|#2", "because salad is cold")


@pytest.mark.parametrize(
    "typed",
    [
        "yes and no",
        "yes no",
        "oui, non",
        "yes 👎",
        "no strong feelings",
        "for now no",
        "sure not",
        "yes but no",
        "no, I mean yes",
        "agree not",
    ],
)
def test_a_vote_that_may_mean_its_opposite_is_no_vote(typed: str) -> None:
    with pytest.raises(BadChoice):
        read_with_reason(Rules(Method.VOTE), (), typed)


@pytest.mark.parametrize("typed", ["pizza, sushi", "pizza and sushi", "1 2", "🍕 🍣"])
def test_two_answers_are_no_answer_and_its_reason(typed: str) -> None:
    with pytest.raises(BadChoice) as refused:
        read_with_reason(Rules(Method.CHOICE), LUNCH, typed)
    assert refused.value.fault is ChoiceFault.SEVERAL


def test_options_may_differ_in_their_emoji_only() -> None:
    teams = ("🔴 Team", "🔵 Team", "👍", "👎")
    check_options(teams)
    assert [read_choice(Rules(Method.CHOICE), teams, typed) for typed in teams] == ["#1", "#2", "#3", "#4"]
    with pytest.raises(BadChoice) as refused:
        read_choice(Rules(Method.CHOICE), teams, "team")
    assert refused.value.candidates == ("#1", "#2")


def test_yes_and_no_among_the_options_are_meant_by_their_likes() -> None:
    options = ("Yes", "No", "Later")
    assert [read_choice(Rules(Method.CHOICE), options, typed) for typed in ("👍", "yeah", "Oui !")] == [
        "#1"
    ] * 3
    assert [read_choice(Rules(Method.CHOICE), options, typed) for typed in ("👎", "nope", "non")] == [
        "#2"
    ] * 3
    for others in (("For", "Against"), ("👍", "👎")):
        assert [read_choice(Rules(Method.CHOICE), others, typed) for typed in ("yes", "no")] == ["#1", "#2"]
    for others in (("North", "South"), ("N", "Y")):
        with pytest.raises(BadChoice):
            read_choice(Rules(Method.CHOICE), others, "yeah")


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
    number, label = data.draw(st.sampled_from(list(enumerate(options, 1))))
    if not label.strip().isdigit():
        assert read_choice(Rules(Method.CHOICE), options, label) == f"#{number}"
