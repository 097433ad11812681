"""The ITU, WIPO and UN General Assembly presets reproduce published outcomes."""

from __future__ import annotations

from collections.abc import Mapping

import pytest

from commands.governance.charters.lookup import load_presets
from commands.polls.rules.counting import count_poll
from commands.polls.rules.poll_rules import PollRules, RollSize
from commands.polls.rules.results import BallotCount
from commands.polls.rules.verdict import ResultReason
from tests.support.vectors import load_vectors


def compute_outcome(preset: str, kind: str, roll: int, votes: Mapping[str, int], away: int = 0) -> str:
    options = [name for name in votes if name.isupper()]
    rules = PollRules.from_json(
        load_presets()[preset].get_policy(kind).to_rule_values("choice" if options else "vote")
    )
    picks = {name: f"#{number}" for number, name in enumerate(options, 1)}
    counts = [BallotCount("", picks.get(name, name), number) for name, number in votes.items() if number]
    result = count_poll(rules, options, [RollSize("", roll, roll - away)], counts)
    if result.verdict.has_no_result:
        return "postponed" if result.verdict.reason is ResultReason.TOO_MANY_ABSTENTIONS else "no quorum"
    if options:
        return (
            f"{options[int(result.winner_keys[0][1:]) - 1]} elected"
            if result.has_passed
            else "nobody elected"
        )
    return "adopted" if result.has_passed else "rejected"


@pytest.mark.parametrize(
    ("preset", "kind", "votes", "outcome"),
    [
        ("itu-conference", "", {"yes": 5}, "no quorum"),
        ("itu-conference", "", {"yes": 2, "no": 1, "abstain": 4}, "postponed"),
        ("itu-t-approval", "meeting", {"yes": 8, "no": 2}, "rejected"),
        ("itu-t-approval", "consultation", {}, "adopted"),
        ("wipo-general-assembly", "", {"yes": 5}, "adopted"),
    ],
)
def test_outcomes_at_the_boundaries(preset: str, kind: str, votes: dict[str, int], outcome: str) -> None:
    assert compute_outcome(preset, kind, 10, votes) == outcome


def test_published_and_derived_votes_give_the_expected_outcomes() -> None:
    vectors = load_vectors("intergovernmental.json")
    for case in (*vectors["published"], *vectors["derived"]):
        outcome = compute_outcome(
            case["preset"], case["kind"], case["roll"], case["votes"], case.get("away", 0)
        )
        assert outcome == case["outcome"], case["id"]
