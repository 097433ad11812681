"""The export of a poll's ballots as a BLT file."""

from dataclasses import replace

import pytest

from bot.domain.polls.choices import format_option_key
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules, TallyMethod
from bot.domain.polls.results import BallotCount
from commands.polls.domain.counting.ballot_export import export_ballots
from commands.polls.domain.counting.verdict import count_poll
from tests.support.samples.poll_cases import make_roll

OPTIONS = ("Nairobi", 'The "old" hall', "Lima, north")
RANKED = PollRules(VotingMethod.RANKED)


def test_file_has_the_seats_withdrawals_ballots_and_names() -> None:
    rules = replace(RANKED, tally_method=TallyMethod.SCOTTISH_STV, seat_count=2, withdrawn_option_numbers=(2,))
    votes = [("Ana (#1)", "#1>#2", 1), ("", "#2=#3>#1", 4), ("Ben", "abstain", 1)]
    export = export_ballots("P-3", "Where do we meet?", OPTIONS, rules, votes)
    assert export is not None
    assert export.filename == "P-3.blt"
    assert export.file_content.splitlines() == [
        "3 2",
        "-2",
        "(Ana 1) 1 1 2 0",
        "4 2=3 1 0",
        "0",
        '"Nairobi"',
        '"The ""old"" hall"',
        '"Lima, north"',
        '"Where do we meet?"',
    ]


@pytest.mark.parametrize(
    ("rules", "votes"),
    [
        (RANKED, {"#1>#2": 3, "#2=#3>#1": 2, "#3": 2, "abstain": 1}),
        (replace(RANKED, tally_method=TallyMethod.SCHULZE), {"#1>#2>#3": 4, "#3>#2>#1": 3, "#2>#3>#1": 2}),
        (replace(RANKED, tally_method=TallyMethod.SCOTTISH_STV, seat_count=2), {"#1>#2": 5, "#3": 2, "#2": 1}),
    ],
    ids=["irv", "schulze", "scottish-stv"],
)
def test_exported_count_matches_the_result(rules: PollRules, votes: dict[str, int]) -> None:
    result = count_poll(rules, OPTIONS, make_roll(all=20), [BallotCount("all", *item) for item in votes.items()])
    named = [(f"Ana {number}", choice, 1) for choice, count in votes.items() for number in range(count)]
    export = export_ballots("P-3", "Where do we meet?", OPTIONS, rules, named)
    assert export is not None
    assert tuple(map(format_option_key, export.tally.elected_and_tied_options)) == result.winner_keys
