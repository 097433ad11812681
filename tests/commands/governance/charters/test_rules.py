"""Charter data: presets, the source of each rule, file validation, and overrides that can only tighten."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import timedelta
from fractions import Fraction
from pathlib import Path
from typing import Any

import pytest

from bot.errors import CommandError
from bot.models.charter_values import AbstentionPolicy, AppealStage, NonResponsePolicy
from bot.models.charters import OVERRIDE, Charter, InvalidCharterError, PollPolicy, read
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from commands.governance.charters.lookup import FOLDER, load, presets
from commands.governance.charters.rules import Override, overridden, read_overrides
from commands.polls.api.opening import group_rules

NAMES = (
    "ietf-rough-consensus", "gnso-working-group", "gnso-council", "w3c-consensus", "w3c-vote", "ripe-pdp",
    "apache-lazy-consensus", "apache-release", "apache-code-change", "rust-fcp", "debian-resolution",
    "sociocratic-consent", "gradients-of-agreement", "fist-to-five", "iso-ballot", "alac-no-objection",
    "gac-general-agreement", "roberts-majority", "roberts-two-thirds", "igf-nri", "majority", "consent", "balanced",
    "itu-conference", "itu-t-approval", "un-general-assembly", "wipo-general-assembly",
)  # fmt: skip
LOOSER, FIXED, SHORT = "asks for less than these rules", "These rules fix", "shorter than a poll may be"
UNKNOWN, UNREADABLE = "There is nothing called so", "I cannot read"
each_preset = pytest.mark.parametrize("name", NAMES)


def tightened(preset: str, typed: str) -> Charter:
    return overridden(presets()[preset], read_overrides(typed), group_rules.canonical, group_rules.loosened)


def faults(preset: str, typed: str) -> list[str]:
    """Return the error messages for overrides that the preset rejects."""
    with pytest.raises(CommandError) as raised:
        tightened(preset, typed)
    return [format_text(error.text, UserLocale(), PlainMarkup()) for error in raised.value.faults]


# Presets


def test_there_are_these_and_no_others() -> None:
    assert sorted(presets()) == sorted(NAMES)
    assert list(presets())[:3] == ["majority", "consent", "balanced"]


@each_preset
def test_what_is_written_is_read_again_exactly(name: str) -> None:
    assert Charter.from_json(presets()[name].to_json()) == presets()[name]


@each_preset
def test_every_term_has_its_source(name: str) -> None:
    charter = presets()[name]
    for kind in ("", *charter.kinds):
        terms = charter.kinds[kind] if kind else charter.terms
        assert all(charter.source(term, kind) for term in terms.given())


@each_preset
def test_thresholds_are_written_canonically(name: str) -> None:
    charter = presets()[name]
    for terms in (charter.terms, *charter.kinds.values()):
        for term in ("threshold", "group_threshold"):
            if threshold := getattr(terms, term):
                assert group_rules.canonical({"method": "vote", term: threshold})[term] == threshold


@each_preset
def test_a_vote_says_of_silence_and_abstention_what_its_threshold_makes_of_them(name: str) -> None:
    charter = presets()[name]
    if charter.terms.methods[0] == "vote" and charter.terms.threshold:
        base = charter.terms.threshold.partition(" of ")[2]
        assert (charter.terms.silence is NonResponsePolicy.AGAINST) == (base == "roll")
        assert (charter.terms.abstention is AbstentionPolicy.AGAINST) == (base in ("roll", "cast"))


@pytest.mark.parametrize(
    ("preset", "kind", "term", "value"),
    [
        ("ietf-rough-consensus", "last-call", "minimum", timedelta(weeks=2)),
        ("ietf-rough-consensus", "individual", "minimum", timedelta(weeks=4)),
        ("ietf-rough-consensus", "", "challenge", timedelta(days=62)),
        ("gnso-council", "", "group_threshold", ">1/2 of roll"),
        ("gnso-council", "start-pdp", "houses", ">1/3 each | >2/3 one"),
        ("w3c-consensus", "charter", "minimum", timedelta(days=28)),
        ("w3c-vote", "", "cap", 1),
        ("ripe-pdp", "discussion", "minimum", timedelta(weeks=4)),
        ("apache-lazy-consensus", "", "minimum", timedelta(hours=72)),
        ("apache-release", "", "least", 3),
        ("rust-fcp", "", "minimum", timedelta(days=10)),
        ("debian-resolution", "", "usual", timedelta(weeks=2)),
        ("iso-ballot", "", "threshold", ">=2/3 of voting"),
        ("iso-ballot", "", "most_against", Fraction(1, 4)),
        ("alac-no-objection", "", "minimum", timedelta(days=7)),
        ("roberts-majority", "", "threshold", ">1/2 of voting"),
        ("roberts-two-thirds", "", "threshold", ">=2/3 of voting"),
        ("igf-nri", "", "represented", 3),
        ("balanced", "", "groups", 3),
    ],
)
def test_the_numbers_of_the_field(preset: str, kind: str, term: str, value: Any) -> None:
    assert getattr(presets()[preset].of(kind), term) == value


def test_a_kind_with_a_method_of_its_own_is_counted_by_its_own_rules() -> None:
    council = presets()["gnso-council"]
    assert council.of("start-pdp").ruled("houses") == {"method": "houses", "houses": ">1/3 each | >2/3 one"}
    assert council.of("start-pdp").visibility == "open"
    assert council.of("").ruled("vote")["group_threshold"] == ">1/2 of roll"


# Invalid files

GOOD: Mapping[str, Any] = {
    "preset": "tea",
    "title": "Tea",
    "document": "How we drink tea",
    "silence": {"is": "nothing", "from": "section 1"},
    "abstention": {"is": "nothing", "from": "section 1"},
    "methods": {"is": ["vote"], "from": "section 2"},
}


@pytest.mark.parametrize(
    ("key", "value", "expected_key"),
    [
        ("title", "", "title"),
        ("silence", "nothing", "silence"),
        ("silence", {"is": "golden", "from": "a proverb"}, "silence"),
        ("minimum", {"is": "7 days"}, "minimum"),
        ("minimum", {"is": "7 days", "from": " "}, "minimum"),
        ("minimum", {"is": "a while", "from": "section 3"}, "minimum"),
        ("minimum", {"is": "0 days", "from": "section 3"}, "minimum"),
        ("quorum", {"is": "3/2", "from": "section 3"}, "quorum"),
        ("quorum", {"is": 0.5, "from": "section 3"}, "quorum"),
        ("least", {"is": True, "from": "section 3"}, "least"),
        ("sugar", {"is": "two", "from": "section 3"}, "sugar"),
        ("methods", {"is": [], "from": "section 2"}, "methods"),
        ("kinds", {"green": {"minimum": "7 days"}}, "green.minimum"),
        ("kinds", {"Green tea": {}}, "kinds.Green tea"),
        ("notes", [{"text": "Warm the pot."}], "notes"),
    ],
)
def test_a_fault_names_the_file_and_the_key(key: str, value: Any, expected_key: str) -> None:
    with pytest.raises(InvalidCharterError) as raised:
        read({**GOOD, key: value}, "tea.toml")
    assert (raised.value.file, raised.value.key) == ("tea.toml", expected_key)


@pytest.mark.parametrize("missing", ["title", "methods", "silence", "abstention"])
def test_what_is_missing_is_named(missing: str) -> None:
    with pytest.raises(InvalidCharterError, match=missing):
        read({name: value for name, value in GOOD.items() if name != missing}, "tea.toml")


def test_a_ladder_says_who_rules_with_what_support_and_within_what_time() -> None:
    stages = [
        "the chair",
        "the liaison with 3 people",
        "the Council within 14 days",
        "all with 5 people within 1 days",
    ]
    charter = read({**GOOD, "ladder": {"is": stages, "from": "section 4"}}, "tea.toml")
    assert charter.terms.ladder == (
        AppealStage("the chair"),
        AppealStage("the liaison", support=3),
        AppealStage("the Council", timedelta(days=14)),
        AppealStage("all", timedelta(days=1), 5),
    )
    assert charter.to_json()["ladder"]["is"] == stages
    with pytest.raises(InvalidCharterError, match="ladder"):
        read({**GOOD, "ladder": {"is": ["the chair within a while"], "from": "section 4"}}, "tea.toml")


def test_a_file_that_contradicts_itself_is_refused() -> None:
    usual = {"is": "3 days", "from": "section 3"}
    with pytest.raises(InvalidCharterError, match="usual: is shorter"):
        read({**GOOD, "minimum": {"is": "7 days", "from": "section 3"}, "usual": usual}, "tea.toml")


def test_a_file_that_is_no_toml_is_named(tmp_path: Path) -> None:
    file = tmp_path / "tea.toml"
    file.write_text("title = Tea", encoding="utf-8")
    with pytest.raises(InvalidCharterError, match=r"tea\.toml"):
        load(file)


def test_the_files_are_small() -> None:
    assert all(len(file.read_text(encoding="utf-8").splitlines()) < 100 for file in FOLDER.glob("*.toml"))


def test_kinds_say_only_what_differs() -> None:
    charter = presets()["ietf-rough-consensus"]
    last_call = charter.of("last-call")
    assert last_call.minimum == timedelta(days=14)
    assert last_call.designations == charter.terms.designations
    assert PollPolicy().given() == {}


# Overrides


def test_overrides_are_read_as_people_type_them() -> None:
    assert read_overrides("minimum=10 days | Policy.Minimum = 21 days") == (
        Override("minimum", "10 days"),
        Override("policy.minimum", "21 days"),
    )
    assert read_overrides("houses=2/3 each | 3/4 and 1/2") == (Override("houses", "2/3 each | 3/4 and 1/2"),)


@pytest.mark.parametrize("text", ["", "minimum", "minimum=", "=7 days", "min imum=3 days", "| a=1"])
def test_what_is_no_override_is_refused(text: str) -> None:
    with pytest.raises(ValueError):
        read_overrides(text)


@pytest.mark.parametrize(
    ("preset", "text", "expected"),
    [
        ("alac-no-objection", "minimum=6 days", LOOSER),
        ("ietf-rough-consensus", "individual.minimum=27 days", LOOSER),
        ("w3c-vote", "cap=3", LOOSER),
        ("balanced", "groups=2", LOOSER),
        ("debian-resolution", "visibility=open", FIXED),
        ("majority", "threshold=1/3", LOOSER),
        ("gnso-working-group", "ladder=the chair, the Board", FIXED),
        ("roberts-two-thirds", "threshold=1/2", LOOSER),
        ("roberts-two-thirds", "threshold=>1/2 of roll", LOOSER),
        ("roberts-two-thirds", "methods=vote, choice", LOOSER),
        ("gnso-council", "threshold=>1/2 of voting", LOOSER),
        ("roberts-majority", "binding=no", FIXED),
        ("roberts-majority", "sugar=2", UNKNOWN),
        ("roberts-majority", "policy.minimum=7 days", UNKNOWN),
        ("roberts-majority", "minimum=soon", UNREADABLE),
        ("roberts-majority", "quorum=3/2", UNREADABLE),
        ("roberts-majority", "threshold=most", UNREADABLE),
        ("alac-no-objection", "usual=6 days", SHORT),
    ],
)
def test_an_override_never_asks_for_less(preset: str, text: str, expected: str) -> None:
    [message] = faults(preset, text)
    assert expected in message


def test_all_faults_are_told_together() -> None:
    unknown, twice, unreadable = faults("roberts-majority", "sugar=2 | quorum=1/2 | quorum=2")
    assert UNKNOWN in unknown
    assert "quorum=1/2 is said twice" in twice
    assert UNREADABLE in unreadable


def test_what_is_stricter_is_taken_and_bears_its_source() -> None:
    charter = tightened("roberts-two-thirds", "threshold=3/4 | minimum=10 days | quorum=50%")
    assert charter.terms.threshold == ">=3/4 of voting"
    assert (charter.terms.minimum, charter.terms.quorum) == (timedelta(days=10), Fraction(1, 2))
    assert charter.source("minimum") == charter.source("threshold") == OVERRIDE
    assert Charter.from_json(charter.to_json()) == charter


def test_a_longer_minimum_makes_the_usual_time_longer() -> None:
    charter = tightened("alac-no-objection", "minimum=21 days")
    assert charter.terms.usual == timedelta(days=21)


def test_a_wider_base_changes_what_silence_means() -> None:
    charter = tightened("roberts-two-thirds", "threshold=2/3 of roll")
    assert (charter.terms.silence, charter.terms.abstention) == (
        NonResponsePolicy.AGAINST,
        AbstentionPolicy.AGAINST,
    )
    assert charter.source("silence") == OVERRIDE
    assert tightened("roberts-two-thirds", "threshold=3/4").terms.silence is NonResponsePolicy.NOTHING


def test_a_group_says_how_much_support_an_appeal_needs() -> None:
    liaison = "the liaison of the chartering organization with 3 people within 10 days"
    charter = tightened("gnso-working-group", f"ladder=the chair, {liaison}")
    assert charter.terms.ladder[1].support == 3


def test_one_kind_can_differ_from_the_others() -> None:
    charter = tightened("ietf-rough-consensus", "last-call.minimum=21 days")
    assert charter.of("last-call").minimum == timedelta(days=21)
    assert charter.terms.minimum is None
