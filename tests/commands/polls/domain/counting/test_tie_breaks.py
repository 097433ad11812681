"""A ranked result records how a tie was broken."""

from collections import Counter

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize, TallyMethod
from bot.domain.polls.results import BallotCount, PollResult
from bot.domain.polls.verdict import TieBreak
from commands.polls.domain.counting.verdict import count_poll
from commands.polls.domain.disclosure import disclose_to_members


def count_rankings(rules: PollRules, rankings: dict[str, int]) -> PollResult:
    counts = [BallotCount("", ranking, number) for ranking, number in rankings.items()]
    return count_poll(rules, ("Geneva", "Nairobi", "Lima"), [RollSize("", 9, 9)], counts)


@pytest.mark.parametrize(
    ("method", "rankings", "expected"),
    [
        (TallyMethod.IRV, {"#1": 3, "#2": 2, "#3>#2": 1}, TieBreak.EARLIER_ROUND),
        (TallyMethod.SCOTTISH_STV, {"#1": 3, "#2": 2, "#3>#2": 1}, TieBreak.EARLIER_ROUND),
        # The last round is tied only if Lima goes out before Nairobi.
        (TallyMethod.IRV, {"#1": 2, "#2>#1": 1, "#3>#2": 1}, TieBreak.EARLIER_ROUND),
        (TallyMethod.IRV, {"#1": 3, "#2": 2, "#3>#1": 1}, None),
        (TallyMethod.SCHULZE, {"#1>#3>#2": 2, "#2>#1>#3": 1, "#3>#2>#1": 1}, TieBreak.STRONGEST_PATH),
        (TallyMethod.SCHULZE, {"#1>#2>#3": 1, "#1>#3>#2": 1}, None),
    ],
)
def test_result_records_a_broken_tie(method: TallyMethod, rankings: dict[str, int], expected: TieBreak | None) -> None:
    result = count_rankings(PollRules(method=VotingMethod.RANKED, tally_method=method), rankings)

    assert (result.winner_keys, result.verdict.tie_break) == (("#1",), expected)


def test_broken_tie_is_withheld_with_the_totals() -> None:
    rules = PollRules(method=VotingMethod.RANKED, tally_method=TallyMethod.IRV, is_secret=True)
    result = count_rankings(rules, {"#1": 2, "#2>#3": 1, "#3>#2": 1})

    assert disclose_to_members(result, rules, is_about_office=False).verdict.tie_break
    assert disclose_to_members(result, rules, is_about_office=True).verdict.tie_break is None


@pytest.mark.parametrize(
    "rules",
    [
        PollRules(method=VotingMethod.RANKED, tally_method=TallyMethod.IRV),
        PollRules(method=VotingMethod.RANKED, tally_method=TallyMethod.SCOTTISH_STV, seat_count=2),
        PollRules(method=VotingMethod.RANKED, tally_method=TallyMethod.SCHULZE),
        PollRules(method=VotingMethod.RANKED, tally_method=TallyMethod.SCHULZE, seat_count=2),
        PollRules(method=VotingMethod.CHOICE),
        PollRules(method=VotingMethod.APPROVAL),
        PollRules(method=VotingMethod.SCORE),
    ],
)
@given(ballots=st.lists(st.lists(st.sampled_from("ABCD"), min_size=1, unique=True), min_size=1, max_size=9))
@example(ballots=[["A"]])
def test_result_does_not_depend_on_the_order_of_the_options(rules: PollRules, ballots: list[list[str]]) -> None:
    def count(options: str) -> object:
        keys = {name: f"#{number}" for number, name in enumerate(options, 1)}
        names = {key: name for name, key in keys.items()}
        choices = Counter(make_choice(rules.method, [keys[name] for name in ballot]) for ballot in ballots)
        counts = [BallotCount("", choice, number) for choice, number in choices.items()]
        result = count_poll(rules, tuple(options), [RollSize("", 9, 9)], counts)
        others = [(names[key], total) for key, total in result.verdict.option_totals[result.verdict.winner_count :]]
        # Equal totals show a tie by themselves. A ranking has none, so its order is a claim.
        is_ranking = rules.method is VotingMethod.RANKED and not result.tied_keys
        return {names[key] for key in result.winner_keys}, others if is_ranking else set(others)

    assert count("ABCD") == count("DCBA")


def make_choice(method: VotingMethod, keys: list[str]) -> str:
    """Return the stored ballot of a voter who likes some options, the first most."""
    return {
        VotingMethod.RANKED: ">".join(keys),
        VotingMethod.CHOICE: keys[0],
        VotingMethod.APPROVAL: "|".join(sorted(keys)),
        VotingMethod.SCORE: "|".join(sorted(f"{key}={4 - place}" for place, key in enumerate(keys))),
    }[method]
