"""Rolls, rules and counts for the tests of polls: shorthands, strategies, and a slow reference count."""

from __future__ import annotations

import itertools
import json
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from fractions import Fraction
from functools import cache
from pathlib import Path
from typing import Any

from hypothesis import strategies as st

from commands.polls.rules.counting import tally
from commands.polls.rules.methods import ABSTAIN, AGREE, ASIDE, NO, OBJECT, YES, VotingMethod
from commands.polls.rules.poll_rules import PollRules, RollSize
from commands.polls.rules.results import BallotCount, PollResult
from commands.polls.rules.thresholds import Threshold, ThresholdBase

PUBLISHED = Path(__file__).parents[1] / "data" / "published"
"""Elections, draws and rules with the outcomes that were published."""
SIDES = {VotingMethod.VOTE: (YES, NO, ABSTAIN), VotingMethod.CONSENT: (AGREE, OBJECT, ASIDE)}
FIRST = (VotingMethod.VOTE, VotingMethod.CHOICE, VotingMethod.APPROVAL, VotingMethod.CONSENT)
"""The methods that compare with a threshold and nothing else; the others have tests of their own."""
OPTIONS = ("Geneva", "Nairobi", "Montevideo")


def examples(name: str) -> Any:
    """What this file of worked examples holds."""
    return json.loads((PUBLISHED / f"{name}.json").read_text(encoding="utf-8"))


def roll(**groups: int | tuple[int, int]) -> tuple[RollSize, ...]:
    """`roll(government=4, civil=(5, 3))`: four seats, and five of which three are available."""
    pairs = {name: size if isinstance(size, tuple) else (size, size) for name, size in groups.items()}
    return tuple(RollSize(name, *pair) for name, pair in pairs.items())


def counts(**groups: Mapping[str, int]) -> list[BallotCount]:
    """`counts(government={"yes": 3, "no": 1})`."""
    return [BallotCount(name, choice, n) for name, held in groups.items() for choice, n in held.items()]


def vote(rules: PollRules, yes: int, no: int, abstain: int = 0, seats: int | None = None) -> PollResult:
    """A vote in one stakeholder group that has just enough seats, unless `seats` are named."""
    size = yes + no + abstain if seats is None else seats
    return tally(rules, (), roll(all=size), counts(all={YES: yes, NO: no, ABSTAIN: abstain}))


def compositions(people: int, kinds: int) -> Iterator[tuple[int, ...]]:
    """All ways to spread people over kinds of ballots."""
    if kinds == 1:
        yield (people,)
        return
    for first in range(people + 1):
        for rest in compositions(people - first, kinds - 1):
            yield (first, *rest)


def tables(sizes: Sequence[int], kinds: int) -> Iterator[tuple[tuple[int, ...], ...]]:
    """All tables of ballots with so many people in each line."""
    return itertools.product(*(tuple(compositions(size, kinds)) for size in sizes))


# ---------------------------------------------------------------- strategies

names = ("government", "private", "civil", "technical")


# Drawing costs more than counting. So small things are picked from a list, and each strategy is built once.
_FRACTIONS = [Fraction(above, below) for below in range(1, 13) for above in range(below + 1)]


@cache
def thresholds() -> st.SearchStrategy[Threshold]:
    ways = itertools.product(_FRACTIONS, (False, True), ThresholdBase)
    return st.sampled_from(
        [Threshold(share, share == 0 or (strict and share != 1), base) for share, strict, base in ways]
    )


def rules_of(*methods: VotingMethod) -> st.SearchStrategy[PollRules]:
    maybe = st.none() | thresholds()
    shares = st.just(Fraction(0)) | st.sampled_from(_FRACTIONS)
    return st.builds(
        PollRules,
        st.sampled_from(methods or FIRST),
        threshold=maybe,
        quorum=shares,
        group_threshold=maybe,
        group_quorum=shares,
        groups=st.just(0) | st.integers(0, 4),
    )


def rolls() -> st.SearchStrategy[tuple[RollSize, ...]]:
    """Up to three stakeholder groups of up to six seats."""
    size = st.one_of([st.tuples(st.just(seats), st.integers(0, seats)) for seats in range(7)])
    return st.lists(size, min_size=1, max_size=3).map(
        lambda sizes: tuple(RollSize(name, *size) for name, size in zip(names, sizes, strict=False))
    )


@cache
def _choice_or_none(method: VotingMethod) -> st.SearchStrategy[str | None]:
    """Any ballot that can stand in a poll with `OPTIONS`. Half of the people do not vote."""
    several = ("#1", "#2", "#3", "#1|#2", "#1|#3", "#2|#3", "#1|#2|#3")
    choices = SIDES.get(method) or (*(several if method is VotingMethod.APPROVAL else several[:3]), ABSTAIN)
    return st.sampled_from([*[None] * len(choices), *choices])


@st.composite
def ballots_on(draw: st.DrawFn, method: VotingMethod, on: Sequence[RollSize]) -> dict[tuple[str, int], str]:
    """A choice for some of the seats: `{("civil", 2): "yes"}`."""
    seats = [(size.stakeholder, seat) for size in on for seat in range(size.seats)]
    return {seat: choice for seat in seats if (choice := draw(_choice_or_none(method)))}


def rows(ballots: Mapping[tuple[str, int], str]) -> list[BallotCount]:
    """What storage makes of ballots."""
    summed = Counter((stakeholder, choice) for (stakeholder, _), choice in ballots.items())
    return [BallotCount(stakeholder, choice, n) for (stakeholder, choice), n in summed.items()]


# ---------------------------------------------------------------- a reference that counts single ballots


def passes(rules: PollRules, on: Sequence[RollSize], ballots: Mapping[tuple[str, int], str]) -> bool:
    """Whether a vote or a consent passes, by counting ballots one by one."""
    for_, against, neutral = SIDES[rules.method]
    if not ballots or (rules.method is VotingMethod.CONSENT and against in ballots.values()):
        return False
    if rules.method is VotingMethod.CONSENT and not rules.threshold and for_ not in ballots.values():
        return False

    def holds(
        threshold: Threshold | None, quorum: Fraction, sizes: Iterable[RollSize], one_group: bool
    ) -> bool:
        sizes = tuple(sizes)
        names = {size.stakeholder for size in sizes}
        seats, here = sum(size.seats for size in sizes), sum(size.available for size in sizes)
        held = [choice for (stakeholder, _), choice in ballots.items() if stakeholder in names]
        if one_group and not held and not here:
            return True
        if len(held) < quorum * here:
            return False
        if threshold is None:
            return True
        base = {
            ThresholdBase.CAST: len(held),
            ThresholdBase.VOTING: sum(choice != neutral for choice in held),
            ThresholdBase.ROLL: len(held) if one_group and not here else seats,
        }[threshold.of]
        if base == 0:
            return one_group
        share = Fraction(held.count(for_), base)
        return share > threshold.fraction if threshold.strict else share >= threshold.fraction

    voted = {stakeholder for stakeholder, _ in ballots}
    expected = {size.stakeholder for size in on if size.available} | voted
    each = (rules.group_threshold, rules.group_quorum)
    return (
        len(voted) >= min(rules.groups, len(expected))
        and holds(rules.threshold, rules.quorum, on, False)
        and all(holds(*each, [size], True) for size in on)
    )
