"""Builders, Hypothesis strategies and reference implementations for tests of counting rules."""

from collections.abc import Iterable, Sequence
from fractions import Fraction
from functools import partial
from itertools import permutations, product
from typing import Any

from hypothesis import strategies as st

from bot.contracts.interactions import UserLocale
from bot.domain.polls.poll_rules import TallyMethod
from bot.rendering.plain_text import render_plain_text
from commands.polls.tally.elections import BallotSet, RankingTiers
from commands.polls.tally.methods import count_ballots
from commands.polls.tally.round_views import render_rounds


def parse_ranking(text: str, options: Sequence[str]) -> RankingTiers:
    """Parse a ranking such as `A > B = C`."""
    tiers = (tier.split("=") for tier in text.split(">") if tier.strip())
    return tuple(tuple(sorted(options.index(name.strip()) for name in tier)) for tier in tiers)


def make_election(rows: Iterable[tuple[int, str]], options: Iterable[str] = (), seats: int = 1) -> BallotSet:
    """Build a ballot set from rows such as `(3, "A > B")`. The options default to the ranked names, sorted."""
    rows = list(rows)
    ranked = {name.strip() for _, text in rows for name in text.replace("=", ">").split(">")}
    names = tuple(options) or tuple(sorted(ranked - {""}))
    ballots: dict[RankingTiers, int] = {}
    for weight, text in rows:
        ballot = parse_ranking(text, names)
        ballots[ballot] = ballots.get(ballot, 0) + weight
    return BallotSet(names, ballots, seats)


def list_option_names(ballot_set: BallotSet, options: Iterable[int]) -> list[str]:
    """Return the names of the options with the given indexes."""
    return [ballot_set.option_names[option] for option in options]


def list_winner_names(ballot_set: BallotSet, method: TallyMethod) -> list[str]:
    """Count an election and return the names of the winners, including any tied options."""
    return list_option_names(ballot_set, count_ballots(ballot_set, method).elected_and_tied_options)


def render_rounds_text(ballot_set: BallotSet, method: TallyMethod) -> str:
    """Count an election, and render its rounds as plain text."""
    return render_plain_text(tuple(render_rounds(ballot_set, count_ballots(ballot_set, method).rounds)), UserLocale())


def reorder_options(ballot_set: BallotSet, order: Sequence[int]) -> BallotSet:
    """Return the same election with its options listed in a different order."""
    new_index = {old: new for new, old in enumerate(order)}
    return BallotSet(
        tuple(ballot_set.option_names[old] for old in order),
        {
            tuple(tuple(sorted(new_index[option] for option in tier)) for tier in ballot): weight
            for ballot, weight in ballot_set.ballot_counts.items()
        },
        ballot_set.seat_count,
        withdrawn_indexes=frozenset(new_index[option] for option in ballot_set.withdrawn_indexes),
    )


# Strategies


def _make_tiers(order: Sequence[int], length: int, joins: Sequence[bool]) -> RankingTiers:
    """Rank the first options of an order. A true value in `joins` ranks an option equal to the previous one."""
    tiers: list[list[int]] = []
    for option, is_equal in zip(order[:length], (False, *joins), strict=False):
        if is_equal:
            tiers[-1].append(option)
        else:
            tiers.append([option])
    return tuple(tuple(sorted(tier)) for tier in tiers)


def _make_ballot_set(
    options: int, seats: int, first_weight: int, rows: Iterable[tuple[int, RankingTiers]]
) -> BallotSet:
    ballots: dict[RankingTiers, int] = {((0,),): first_weight}
    for weight, tiers in rows:
        ballots[tiers] = ballots.get(tiers, 0) + weight
    return BallotSet(tuple("ABCDEFGH"[:options]), ballots, seats)


def election_strategy(
    max_options: int = 5, seats: int = 1, *, equal_ranks: bool = True
) -> st.SearchStrategy[BallotSet]:
    """Generate elections in which at least one ballot ranks an option.

    Generating data costs more than counting, so each ballot takes only four draws and no strategy is built
    per example.
    """

    def with_options(options: int) -> st.SearchStrategy[BallotSet]:
        orders = st.sampled_from(list(permutations(range(options))))
        joins = st.sampled_from(list(product((False, True) if equal_ranks else (False,), repeat=options - 1)))
        rows = st.tuples(st.integers(1, 9), st.builds(_make_tiers, orders, st.integers(0, options), joins))
        ballots = st.lists(rows, min_size=1, max_size=8)
        return st.builds(partial(_make_ballot_set, options, seats), st.integers(1, 3), ballots)

    return st.one_of([with_options(options) for options in range(seats + 1, max_options + 1)])


# Reference implementations


def ranks_above(tiers: RankingTiers, first: int, other: int) -> bool:
    """Return whether a ballot ranks one option above another. Unranked options rank last."""
    ranks = {option: rank for rank, tier in enumerate(tiers) for option in tier}
    return ranks.get(first, len(tiers)) < ranks.get(other, len(tiers))


def find_condorcet_winner(ballot_set: BallotSet) -> int | None:
    """Return the option that defeats every other option head to head, or None."""

    def beats(first: int, other: int) -> bool:
        votes = [
            (weight, ranks_above(ballot, first, other), ranks_above(ballot, other, first))
            for ballot, weight in ballot_set.ballot_counts.items()
        ]
        return sum(weight for weight, better, _ in votes if better) > sum(weight for weight, _, worse in votes if worse)

    options = range(len(ballot_set.option_names))
    return next((first for first in options if all(beats(first, other) for other in options if other != first)), None)


def find_runoff_winner(ballot_set: BallotSet) -> int | None:
    """Return the instant run-off winner of strictly ranked ballots, or None if options tie for exclusion."""
    continuing = set(range(len(ballot_set.option_names)))
    while True:
        votes = dict.fromkeys(continuing, 0)
        for ballot, weight in ballot_set.ballot_counts.items():
            if tier := next((tier for tier in ballot if tier[0] in continuing), None):
                votes[tier[0]] += weight
        if len(continuing) == 1 or max(votes.values()) * 2 > sum(votes.values()):
            return max(continuing, key=lambda option: votes[option])
        fewest = [option for option in continuing if votes[option] == min(votes.values())]
        if len(fewest) > 1:
            return None
        continuing.discard(fewest[0])


def get_round_votes(rounds: Sequence[Any], index: int) -> dict[int, Fraction]:
    """Return the votes of each option in the round with the given index."""
    return dict(rounds[index].votes_by_option)
