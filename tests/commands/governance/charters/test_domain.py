"""Charter data: presets, the source of each rule, file validation, and overrides."""

from collections.abc import Mapping
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest

from bot.contracts.interactions import UserLocale
from bot.domain.charter_values import AppealStage
from bot.domain.charters import (
    GROUP_OVERRIDE_CITATION,
    Charter,
    CharterOverride,
    InvalidCharterError,
    PollPolicy,
    parse_charter,
)
from bot.domain.polls.thresholds import Threshold
from bot.errors import CommandError
from bot.rendering.formatter import PlainMarkup, format_plain_text, format_text
from commands.governance.charters.domain.overrides import apply_overrides, parse_overrides
from commands.governance.charters.selectors import PRESETS_DIR, load_preset, load_presets
from commands.governance.charters.views.labels import describe_silence_and_abstention

PRESET_NAMES = (
    "ietf-rough-consensus", "gnso-working-group", "gnso-council", "w3c-consensus", "w3c-vote", "ripe-pdp",
    "apache-lazy-consensus", "apache-release", "apache-code-change", "rust-fcp",
    "sociocratic-consent", "alac-no-objection",
    "gac-general-agreement", "roberts-majority", "roberts-two-thirds", "igf-nri", "majority", "consent", "balanced",
    "itu-conference", "itu-t-approval", "un-general-assembly", "wipo-general-assembly", "mpi-forum", "ca-browser-forum",
)  # fmt: skip
TOO_SHORT = "shorter than the required minimum of"
IGNORED = "would have no effect"
UNKNOWN, UNREADABLE = "is not recognised", "has an invalid value"
each_preset = pytest.mark.parametrize("name", PRESET_NAMES)


def apply_overrides_to_preset(preset: str, text: str) -> Charter:
    return apply_overrides(load_presets()[preset], parse_overrides(text))


def list_override_errors(preset: str, text: str) -> list[str]:
    """Return the error messages for overrides that the preset rejects."""
    with pytest.raises(CommandError) as raised:
        apply_overrides_to_preset(preset, text)
    return [format_text(error.text, UserLocale(), PlainMarkup()) for error in raised.value.field_errors]


# Presets


def test_preset_names_and_order() -> None:
    assert sorted(load_presets()) == sorted(PRESET_NAMES)
    assert list(load_presets())[:3] == ["majority", "consent", "balanced"]


@each_preset
def test_preset_round_trips_through_json(name: str) -> None:
    assert Charter.from_json(load_presets()[name].to_json()) == load_presets()[name]


@each_preset
def test_every_rule_has_a_source(name: str) -> None:
    charter = load_presets()[name]
    for kind in ("", *charter.policies_by_poll_kind):
        terms = charter.policies_by_poll_kind[kind] if kind else charter.default_poll_policy
        assert all(charter.get_setting_citation(term, kind) for term in terms.get_specified_settings())


@each_preset
def test_thresholds_are_in_canonical_form(name: str) -> None:
    charter = load_presets()[name]
    for terms in (charter.default_poll_policy, *charter.policies_by_poll_kind.values()):
        for term in ("threshold", "group_threshold"):
            if threshold := getattr(terms, term):
                assert str(Threshold.parse(threshold)) == threshold


@pytest.mark.parametrize(
    ("preset", "kind", "term", "value"),
    [
        ("ietf-rough-consensus", "last-call", "min_duration", timedelta(weeks=2)),
        ("ietf-rough-consensus", "individual", "min_duration", timedelta(weeks=4)),
        ("ietf-rough-consensus", "", "challenge_period", timedelta(days=62)),
        ("gnso-council", "", "group_threshold", ">1/2 of roll"),
        ("gnso-council", "start-pdp", "houses", ">1/3 each | >2/3 one"),
        ("w3c-consensus", "charter", "min_duration", timedelta(days=28)),
        ("w3c-vote", "", "affiliation_cap", 1),
        ("ripe-pdp", "discussion", "min_duration", timedelta(weeks=4)),
        ("apache-lazy-consensus", "", "min_duration", timedelta(hours=72)),
        ("apache-release", "", "min_votes_for", 3),
        ("rust-fcp", "", "min_duration", timedelta(days=10)),
        ("alac-no-objection", "", "min_duration", timedelta(days=7)),
        ("roberts-majority", "", "threshold", ">1/2 of voting"),
        ("roberts-two-thirds", "", "threshold", ">=2/3 of voting"),
        ("igf-nri", "", "represented_groups", 3),
        ("balanced", "", "groups", 3),
    ],
)
def test_presets_match_the_published_rules(preset: str, kind: str, term: str, value: Any) -> None:
    assert getattr(load_presets()[preset].get_policy(kind), term) == value


def test_poll_kind_with_its_own_method_uses_its_own_rules() -> None:
    council = load_presets()["gnso-council"]
    assert council.get_policy("start-pdp").to_rule_values("vote") == {
        "method": "vote",
        "houses": ">1/3 each | >2/3 one",
    }
    assert council.get_policy("start-pdp").visibility == "open"
    assert council.get_policy("").to_rule_values("vote")["group_threshold"] == ">1/2 of roll"


# Invalid files

VALID_CHARTER: Mapping[str, Any] = {
    "preset": "tea",
    "title": "Tea",
    "document": "How we drink tea",
    "methods": {"is": ["vote"], "from": "section 2"},
}


@pytest.mark.parametrize(
    ("key", "value", "expected_key"),
    [
        ("title", "", "title"),
        ("visibility", "nothing", "visibility"),
        ("visibility", {"is": "golden", "from": "a proverb"}, "visibility"),
        ("min_duration", {"is": "7 days"}, "min_duration"),
        ("min_duration", {"is": "7 days", "from": " "}, "min_duration"),
        ("min_duration", {"is": "a while", "from": "section 3"}, "min_duration"),
        ("min_duration", {"is": "0 days", "from": "section 3"}, "min_duration"),
        ("quorum", {"is": "3/2", "from": "section 3"}, "quorum"),
        ("quorum", {"is": 0.5, "from": "section 3"}, "quorum"),
        ("min_votes_for", {"is": True, "from": "section 3"}, "min_votes_for"),
        ("sugar", {"is": "two", "from": "section 3"}, "sugar"),
        ("methods", {"is": [], "from": "section 2"}, "methods"),
        ("kinds", {"green": {"min_duration": "7 days"}}, "green.min_duration"),
        ("kinds", {"Green|tea": {}}, "kinds.Green|tea"),
        ("notes", [{"text": "Warm the pot."}], "notes"),
    ],
)
def test_error_names_the_file_and_the_key(key: str, value: Any, expected_key: str) -> None:
    with pytest.raises(InvalidCharterError) as raised:
        parse_charter({**VALID_CHARTER, key: value}, "tea.toml")
    assert (raised.value.file, raised.value.key) == ("tea.toml", expected_key)


@pytest.mark.parametrize("missing", ["title", "methods"])
def test_error_names_a_missing_key(missing: str) -> None:
    with pytest.raises(InvalidCharterError, match=missing):
        parse_charter({name: value for name, value in VALID_CHARTER.items() if name != missing}, "tea.toml")


@pytest.mark.parametrize("unit", ["hour", "day"])
def test_one_unit_is_written_in_the_singular_and_read_in_both_forms(unit: str) -> None:
    """Earlier releases stored the plural."""
    charter = parse_charter({**VALID_CHARTER, "min_duration": {"is": f"1 {unit}s", "from": "section 4"}}, "tea.toml")
    assert charter.to_json()["min_duration"]["is"] == f"1 {unit}"
    assert parse_charter(charter.to_json(), charter.preset) == charter


def test_appeal_stages_are_parsed_with_support_and_deadline() -> None:
    stages = [
        "the chair",
        "the liaison with 3 people",
        "the Council within 14 days",
        "all with 5 people within 1 day",
    ]
    charter = parse_charter({**VALID_CHARTER, "appeal_stages": {"is": stages, "from": "section 4"}}, "tea.toml")
    assert charter.default_poll_policy.appeal_stages == (
        AppealStage("the chair"),
        AppealStage("the liaison", min_supporters=3),
        AppealStage("the Council", timedelta(days=14)),
        AppealStage("all", timedelta(days=1), 5),
    )
    assert charter.to_json()["appeal_stages"]["is"] == stages
    with pytest.raises(InvalidCharterError, match="appeal_stages"):
        parse_charter(
            {**VALID_CHARTER, "appeal_stages": {"is": ["the chair within a while"], "from": "section 4"}}, "tea.toml"
        )


def test_default_duration_below_the_minimum_is_rejected() -> None:
    usual = {"is": "3 days", "from": "section 3"}
    with pytest.raises(InvalidCharterError, match="default_duration: is shorter"):
        parse_charter(
            {**VALID_CHARTER, "min_duration": {"is": "7 days", "from": "section 3"}, "default_duration": usual},
            "tea.toml",
        )


def test_invalid_toml_error_names_the_file(tmp_path: Path) -> None:
    file = tmp_path / "tea.toml"
    file.write_text("title = Tea", encoding="utf-8")
    with pytest.raises(InvalidCharterError, match=r"tea\.toml"):
        load_preset(file)


def test_preset_files_have_fewer_than_a_hundred_lines() -> None:
    assert max(len(file.read_text(encoding="utf-8").splitlines()) for file in PRESETS_DIR.glob("*.toml")) < 100


def test_poll_kinds_inherit_unspecified_rules() -> None:
    charter = load_presets()["ietf-rough-consensus"]
    last_call = charter.get_policy("last-call")
    assert last_call.min_duration == timedelta(days=14)
    assert last_call.designations == charter.default_poll_policy.designations
    assert PollPolicy().get_specified_settings() == {}


# Overrides


def test_overrides_are_parsed_leniently() -> None:
    assert parse_overrides("min_duration=10 days | Policy.Min_Duration = 21 days") == (
        CharterOverride("min_duration", "10 days"),
        CharterOverride("Policy.min_duration", "21 days"),
    )
    assert parse_overrides("houses=2/3 each | 3/4 and 1/2") == (CharterOverride("houses", "2/3 each | 3/4 and 1/2"),)


@pytest.mark.parametrize("text", ["", "min_duration", "min_duration=", "=7 days", "min imum=3 days", "| a=1"])
def test_malformed_override_is_rejected(text: str) -> None:
    with pytest.raises(ValueError):
        parse_overrides(text)


@pytest.mark.parametrize(
    ("preset", "text", "expected"),
    [
        ("majority", "threshold=1/3", "below half"),
        ("balanced", "group_threshold=49%", "below half"),
        ("majority", "decision_quorum=1/2, or 2 after 3 days", "at least 3"),
        ("majority", "methods=vote, lottery", "Choose from these voting methods"),
        ("majority", "methods=nominations", "Choose from these voting methods"),
        ("consent", "houses=2/3 each", IGNORED),
        ("consent", "tally_method=schulze", IGNORED),
        ("majority", "tally_method=lottery", UNREADABLE),
        ("gnso-council", "start-pdp.houses=most", UNREADABLE),
        ("roberts-majority", "sugar=2", UNKNOWN),
        ("roberts-majority", "policy.sugar=7 days", UNKNOWN),
        ("roberts-majority", "min_duration=soon", UNREADABLE),
        ("roberts-majority", "quorum=3/2", UNREADABLE),
        ("roberts-majority", "threshold=most", UNREADABLE),
        ("alac-no-objection", "default_duration=6 days", TOO_SHORT),
    ],
)
def test_invalid_or_ineffective_override_is_rejected(preset: str, text: str, expected: str) -> None:
    [message] = list_override_errors(preset, text)
    assert expected in message


@pytest.mark.parametrize(
    ("preset", "text", "setting", "expected"),
    [
        ("alac-no-objection", "min_duration=6 days", "min_duration", timedelta(days=6)),
        ("balanced", "groups=2", "groups", 2),
        ("roberts-two-thirds", "threshold=1/2", "threshold", ">1/2 of voting"),
        ("gnso-council", "threshold=2/3", "threshold", ">=2/3 of roll"),
    ],
)
def test_override_can_go_either_way_and_marks_the_preset(preset: str, text: str, setting: str, expected: Any) -> None:
    charter = apply_overrides_to_preset(preset, text)
    assert getattr(charter.default_poll_policy, setting) == expected
    assert charter.is_modified


@each_preset
def test_preset_without_overrides_is_unchanged(name: str) -> None:
    assert apply_overrides(load_presets()[name], ()) == load_presets()[name]


def test_all_override_errors_are_reported_together() -> None:
    unknown, twice, unreadable = list_override_errors(
        "roberts-majority", "sugar=2 | quorum=1/2 | quorum=2 | groups=few"
    )
    assert UNKNOWN in unknown
    assert "The setting in quorum=2 appears more than once" in twice
    assert UNREADABLE in unreadable


def test_stricter_override_is_applied_and_recorded_as_its_source() -> None:
    charter = apply_overrides_to_preset("roberts-two-thirds", "threshold=3/4 | min_duration=10 days | quorum=50%")
    assert charter.default_poll_policy.threshold == ">=3/4 of voting"
    assert (charter.default_poll_policy.min_duration, charter.default_poll_policy.quorum) == (
        timedelta(days=10),
        "1/2",
    )
    assert (
        charter.get_setting_citation("min_duration")
        == charter.get_setting_citation("threshold")
        == GROUP_OVERRIDE_CITATION
    )
    assert Charter.from_json(charter.to_json()) == charter


def test_longer_minimum_raises_the_default_duration() -> None:
    charter = apply_overrides_to_preset("alac-no-objection", "min_duration=21 days")
    assert charter.default_poll_policy.default_duration == timedelta(days=21)


@pytest.mark.parametrize(
    ("preset", "kind", "overrides", "silence", "abstention"),
    [
        ("roberts-two-thirds", "", "threshold=3/4", "no effect", "quorum only"),
        ("roberts-two-thirds", "", "threshold=2/3 of cast", "no effect", "vote against"),
        ("roberts-two-thirds", "", "threshold=2/3 of roll", "vote against", "vote against"),
        ("gnso-council", "supermajority", "binding=yes", "vote against", "vote against"),
        ("apache-lazy-consensus", "", "binding=yes", "as agreement", "not count as an objection"),
        ("gac-general-agreement", "", "binding=yes", "not count as an objection", "not count as an objection"),
    ],
)
def test_silence_and_abstention_are_worded_from_the_rules(
    preset: str, kind: str, overrides: str, silence: str, abstention: str
) -> None:
    rows = describe_silence_and_abstention(apply_overrides_to_preset(preset, overrides).get_policy(kind))
    for (_, value), expected in zip(rows, (silence, abstention), strict=True):
        assert expected in format_plain_text(value, UserLocale())


def test_override_can_set_the_support_needed_for_an_appeal() -> None:
    liaison = "the liaison of the chartering organization with 3 people within 10 days"
    charter = apply_overrides_to_preset("gnso-working-group", f"appeal_stages=the chair, {liaison}")
    assert charter.default_poll_policy.appeal_stages[1].min_supporters == 3


def test_override_can_target_one_poll_kind() -> None:
    charter = apply_overrides_to_preset("ietf-rough-consensus", "last-call.min_duration=21 days")
    assert charter.get_policy("last-call").min_duration == timedelta(days=21)
    assert charter.default_poll_policy.min_duration is None
