"""Adding up ballots, overall and by stakeholder group, within any cap on the votes of one organisation."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from fractions import Fraction

from bot.domain.polls.choices import (
    ALL_LOWEST_RATINGS_CHOICE,
    Ranking,
    Ratings,
    format_option_key,
    format_rated_option,
    split_choice,
)
from bot.domain.polls.methods import ABSTAIN, BallotType, VotingMethod
from bot.domain.polls.poll_rules import (
    PollRules,
    RollSize,
    sum_roll_sizes,
)
from bot.domain.polls.quorums import count_votes_needed_for_quorum
from bot.domain.polls.results import BallotCount, ResultRow
from commands.polls.domain.ballots import list_choices
from commands.polls.domain.counting.quorum import QuorumExclusions, calculate_effective_quorum


def make_overall_row(
    rules: PollRules,
    options: Sequence[str],
    roll: Sequence[RollSize],
    counts: Sequence[BallotCount],
    exclusions: QuorumExclusions,
) -> ResultRow:
    """Add up the ballots of all voters and calculate the quorums."""
    total = sum_roll_sizes(roll)
    row = _make_row(rules, options, None, total, rules.count_result_quorum(total), counts)
    decision_quorum = calculate_effective_quorum(rules.decision_quorum, total.eligible_count, exclusions)
    return replace(row, decision_quorum=decision_quorum)


def make_stakeholder_rows(
    rules: PollRules, options: Sequence[str], roll: Sequence[RollSize], counts: Sequence[BallotCount]
) -> tuple[ResultRow, ...]:
    """Add up the ballots of each stakeholder group. No group quorum applies to voters without a group.

    Raises:
        ValueError: A ballot's group is not on the roll, or a group has more ballots than voters.
    """
    by_stakeholder: dict[str, list[BallotCount]] = {size.stakeholder_name: [] for size in roll}
    for count in counts:
        if count.stakeholder_name not in by_stakeholder:
            raise ValueError(f"not on the roll: {count}")
        by_stakeholder[count.stakeholder_name].append(count)
    group_rows = []
    for size in roll:
        quorum = (
            count_votes_needed_for_quorum(rules.stakeholder_quorum_share, size.available_count)
            if size.stakeholder_name
            else 0
        )
        group_row = _make_row(
            rules, options, size.stakeholder_name, size, quorum, by_stakeholder[size.stakeholder_name]
        )
        if group_row.voted_count > group_row.eligible_count:
            raise ValueError(f"more votes than seats: {group_row}")
        group_rows.append(group_row)
    return tuple(group_rows)


def _make_row(
    rules: PollRules,
    options: Sequence[str],
    stakeholder: str | None,
    size: RollSize,
    quorum: int,
    rows: Sequence[BallotCount],
) -> ResultRow:
    voted = sum(row.ballot_count for row in rows)
    counted = apply_affiliation_cap(rows, rules.cap_at_count)
    counts = dict.fromkeys(list_result_column_keys(rules, options), 0)
    for row in counted:
        for column, number in get_ballot_points_by_column(rules.method, row.choice).items():
            counts[column] = counts.get(column, 0) + row.ballot_count * number
    return ResultRow(
        stakeholder,
        size.eligible_count,
        size.available_count,
        voted,
        quorum,
        totals_by_choice=tuple(counts.items()),
        votes_over_affiliation_cap=voted - sum(row.ballot_count for row in counted),
    )


def list_result_column_keys(rules: PollRules, options: Sequence[str]) -> tuple[str, ...]:
    """List the keys that a result row counts: the choices, or a yes and a maybe key for each time slot."""
    choices = list_choices(rules, options)
    if rules.method is VotingMethod.AVAILABILITY:
        return tuple(format_rated_option(index, rating) for index in range(len(options)) for rating in ("yes", "maybe"))
    return choices


def get_ballot_points_by_column(method: VotingMethod, choice: str) -> dict[str, int]:
    """Return the amount that one ballot with this stored choice adds to each result column."""
    if choice == ABSTAIN:
        return {ABSTAIN: 1}
    if choice == ALL_LOWEST_RATINGS_CHOICE:
        return {}
    match method.traits.ballot_type:
        case BallotType.RANKING:
            return {format_option_key(index): 1 for index in Ranking.parse(choice).tiers[0]}
        case BallotType.RATINGS if method is not VotingMethod.AVAILABILITY:
            points = Ratings.parse(choice).to_points(method)
            return {format_option_key(index): number for index, number in points.items()}
        case _:
            return dict.fromkeys(split_choice(choice), 1)


def count_rankings(rules: PollRules, counts: Iterable[BallotCount]) -> tuple[tuple[str, int], ...]:
    """Return each distinct ranking with its number of ballots, after applying the affiliation cap."""
    counted: Counter[str] = Counter()
    for row in apply_affiliation_cap(counts, rules.cap_at_count):
        counted[row.choice] += row.ballot_count
    return tuple(sorted(counted.items()))


def apply_affiliation_cap(rows: Iterable[BallotCount], cap: int) -> tuple[BallotCount, ...]:
    """Return the ballot counts with at most `cap` votes for each affiliation.

    Only a poll that an earlier release opened needs this. Any other has seats, and so no surplus ballots.

    Examples are "one organisation, one vote" (W3C Process, section 5.2.3) and "no more than two with the same
    affiliation" (IETF nominating committee, RFC 8713). Neither says whose votes count when colleagues disagree,
    so the capped votes are apportioned among their choices by the Sainte-Laguë method. The order of voting is
    irrelevant. Voters without an affiliation are not capped.

    A cap of 0 means no limit. Rows of affiliated voters are returned without their stakeholder group.
    """
    counts = tuple(rows)
    if not cap:
        return counts
    by_affiliation: dict[str, Counter[str]] = defaultdict(Counter)
    for row in counts:
        if row.affiliation:
            by_affiliation[row.affiliation][row.choice] += row.ballot_count
    return (
        *(row for row in counts if not row.affiliation),
        *(
            BallotCount("", choice, number, affiliation)
            for affiliation, ballots in by_affiliation.items()
            for choice, number in apportion_votes(ballots, cap).items()
        ),
    )


def apportion_votes(ballots: Mapping[str, int], cap: int) -> Counter[str]:
    """Apportion at most `cap` votes among the choices by the Sainte-Laguë method.

    The ballots for each choice are divided by 1, 3, 5 and so on, and each of the largest quotients earns
    one vote. If quotients tie for the last vote, none of them earns it.
    """
    if sum(ballots.values()) <= cap:
        return Counter({choice: number for choice, number in ballots.items() if number})
    quotients = [
        (Fraction(number, 2 * index + 1), choice)
        for choice, number in ballots.items()
        for index in range(min(number, cap + 1))
    ]
    cutoff = sorted((quotient for quotient, _ in quotients), reverse=True)[cap]
    return Counter(choice for quotient, choice in quotients if quotient > cutoff)
