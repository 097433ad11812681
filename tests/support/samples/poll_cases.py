"""Builders, Hypothesis strategies and a reference count for tests of poll rules."""

import itertools
import json
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from fractions import Fraction
from functools import cache
from pathlib import Path
from typing import Any

from hypothesis import strategies as st
from sqlalchemy.engine.default import DefaultDialect

from bot.domain.polls.methods import ABSTAIN, AGREE, NO, OBJECT, STAND_ASIDE, YES, VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize
from bot.domain.polls.quorums import Quorum, add_quorum
from bot.domain.polls.results import BallotCount, PollResult
from bot.domain.polls.thresholds import Threshold, ThresholdBase
from commands.polls.domain.counting.verdict import count_poll
from storage.db.base import PydanticJson

PUBLISHED_DATA_DIR = Path(__file__).parents[2] / "data" / "published"
"""The directory of published elections, draws and rules with known outcomes."""
CHOICES_BY_METHOD = {
    VotingMethod.VOTE: (YES, NO, ABSTAIN),
    VotingMethod.CONSENT: (AGREE, OBJECT, STAND_ASIDE),
}
BASIC_METHODS = (VotingMethod.VOTE, VotingMethod.CHOICE, VotingMethod.APPROVAL, VotingMethod.CONSENT)
"""The methods that only compare votes with a threshold. The others have their own tests."""
OPTIONS = ("Geneva", "Nairobi", "Montevideo")


def load_examples(name: str) -> Any:
    """Load a JSON file of worked examples from the test data directory."""
    return json.loads((PUBLISHED_DATA_DIR / f"{name}.json").read_text(encoding="utf-8"))


def make_roll(**groups: int | tuple[int, int]) -> tuple[RollSize, ...]:
    """Build a voter roll. `government=4, civil=(5, 3)` gives four voters, and five of whom three are available."""
    pairs = {name: size if isinstance(size, tuple) else (size, size) for name, size in groups.items()}
    return tuple(RollSize(name, *pair) for name, pair in pairs.items())


def make_counts(**groups: Mapping[str, int]) -> list[BallotCount]:
    """Build ballot counts from arguments such as `government={"yes": 3, "no": 1}`."""
    return [BallotCount(name, choice, number) for name, choices in groups.items() for choice, number in choices.items()]


def count_motion(rules: PollRules, yes: int, no: int, abstain: int = 0, seats: int | None = None) -> PollResult:
    """Count a yes/no vote in one stakeholder group, whose roll is just those who voted unless `seats` is given."""
    size = yes + no + abstain if seats is None else seats
    return count_poll(rules, (), make_roll(all=size), make_counts(all={YES: yes, NO: no, ABSTAIN: abstain}))


# Strategies

_STAKEHOLDERS = ("government", "private", "civil", "technical")


# Generating data costs more than counting, so small values are sampled from lists and strategies are cached.
_FRACTIONS = [Fraction(above, below) for below in range(1, 13) for above in range(below + 1)]


@cache
def threshold_strategy() -> st.SearchStrategy[Threshold]:
    """Generate valid thresholds with small denominators."""
    combinations = itertools.product(_FRACTIONS, (False, True), ThresholdBase)
    return st.sampled_from(
        [Threshold(share, share == 0 or (strict and share != 1), base) for share, strict, base in combinations]
    )


def rules_strategy(*methods: VotingMethod) -> st.SearchStrategy[PollRules]:
    """Generate rules for the given methods, or for `BASIC_METHODS`."""
    optional_threshold = st.none() | threshold_strategy()
    shares = st.just(Fraction(0)) | st.sampled_from(_FRACTIONS)
    return st.builds(
        PollRules,
        st.sampled_from(methods or BASIC_METHODS),
        threshold=optional_threshold,
        quorums=shares.map(lambda share: add_quorum((), Quorum(share))),
        stakeholder_threshold=optional_threshold,
        stakeholder_quorum_share=shares,
        min_stakeholder_groups=st.just(0) | st.integers(0, 4),
    )


def roll_strategy() -> st.SearchStrategy[tuple[RollSize, ...]]:
    """Generate rolls of up to three stakeholder groups with up to six voters each."""
    size = st.one_of([st.tuples(st.just(seats), st.integers(0, seats)) for seats in range(7)])
    return st.lists(size, min_size=1, max_size=3).map(
        lambda sizes: tuple(RollSize(name, *size) for name, size in zip(_STAKEHOLDERS, sizes, strict=False))
    )


@cache
def _choice_or_none(method: VotingMethod) -> st.SearchStrategy[str | None]:
    """Generate any valid stored choice for `OPTIONS`, or, half of the time, None for a non-voter."""
    approvals = ("#1", "#2", "#3", "#1|#2", "#1|#3", "#2|#3", "#1|#2|#3")
    choices = CHOICES_BY_METHOD.get(method) or (
        *(approvals if method is VotingMethod.APPROVAL else approvals[:3]),
        ABSTAIN,
    )
    return st.sampled_from([*[None] * len(choices), *choices])


@st.composite
def ballots_strategy(
    draw: st.DrawFn, method: VotingMethod, voter_roll: Sequence[RollSize]
) -> dict[tuple[str, int], str]:
    """Generate choices for some of the voters on a roll: `{("civil", 2): "yes"}`."""
    voters = [(size.stakeholder_name, voter) for size in voter_roll for voter in range(size.eligible_count)]
    return {voter: choice for voter in voters if (choice := draw(_choice_or_none(method)))}


def aggregate_ballots(ballots: Mapping[tuple[str, int], str]) -> list[BallotCount]:
    """Aggregate individual ballots into counts, as the storage layer does."""
    summed = Counter((stakeholder, choice) for (stakeholder, _), choice in ballots.items())
    return [BallotCount(stakeholder, choice, number) for (stakeholder, choice), number in summed.items()]


# Reference implementation


def passes_by_hand_count(
    rules: PollRules, voter_roll: Sequence[RollSize], ballots: Mapping[tuple[str, int], str]
) -> bool:
    """Return whether a vote or consent poll passes, by counting its ballots one at a time."""
    in_favor, against, neutral = CHOICES_BY_METHOD[rules.method]
    if not ballots or (rules.method is VotingMethod.CONSENT and against in ballots.values()):
        return False
    if rules.method is VotingMethod.CONSENT and not rules.threshold and in_favor not in ballots.values():
        return False

    def meets_rules(
        threshold: Threshold | None, quorum: Fraction, sizes: Iterable[RollSize], *, one_group: bool
    ) -> bool:
        sizes = tuple(sizes)
        names = {size.stakeholder_name for size in sizes}
        seats, available = (
            sum(size.eligible_count for size in sizes),
            sum(size.available_count for size in sizes),
        )
        cast = [choice for (stakeholder, _), choice in ballots.items() if stakeholder in names]
        if one_group and not cast and not available:
            return True
        if len(cast) < quorum * available:
            return False
        if threshold is None:
            return True
        base = {
            ThresholdBase.ALL_BALLOTS: len(cast),
            ThresholdBase.FOR_AND_AGAINST: sum(choice != neutral for choice in cast),
            ThresholdBase.ELIGIBLE_VOTERS: len(cast) if one_group and not available else seats,
        }[threshold.base]
        if base == 0:
            return one_group
        share = Fraction(cast.count(in_favor), base)
        return share > threshold.fraction if threshold.must_exceed else share >= threshold.fraction

    voted = {stakeholder for stakeholder, _ in ballots}
    expected = {size.stakeholder_name for size in voter_roll if size.available_count} | voted
    group_rules = (rules.stakeholder_threshold, rules.stakeholder_quorum_share)
    return (
        len(voted) >= min(rules.min_stakeholder_groups, len(expected))
        and meets_rules(rules.threshold, sum(quorum.share for quorum in rules.quorums), voter_roll, one_group=False)
        and all(meets_rules(*group_rules, [size], one_group=True) for size in voter_roll)
    )


def store_and_load_result(result: PollResult) -> object:
    """Return a result as it would come back from the database."""
    column_type = PydanticJson(PollResult)
    return column_type.process_result_value(column_type.serialize(result), DefaultDialect())
