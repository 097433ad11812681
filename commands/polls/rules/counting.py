"""Counting of a poll's ballots, and determination of its result and the reason for it.

The storage layer aggregates identical ballots, so 100,000 votes arrive as a few rows. Their order is irrelevant.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace

from commands.polls.rules import totals
from commands.polls.rules.elections import ElectionResult, count_election
from commands.polls.rules.houses import list_failing_houses
from commands.polls.rules.methods import ABSTAIN, NEUTRAL_CHOICES, NO, OBJECT, YES, VotingMethod
from commands.polls.rules.poll_rules import PollRules, RollSize
from commands.polls.rules.quorum import NO_EXCLUSIONS, QuorumExclusions
from commands.polls.rules.results import BallotCount, ObjectionCounts, PollResult, ResultRow
from commands.polls.rules.secrecy import list_anonymous_ballots, merge_small_groups
from commands.polls.rules.thresholds import MAJORITY, Threshold, ThresholdBase
from commands.polls.rules.verdict import ResultReason, Verdict


def count_poll(
    rules: PollRules,
    options: Sequence[str],
    roll: Sequence[RollSize],
    counts: Iterable[BallotCount],
    objections: ObjectionCounts | None = None,
    exclusions: QuorumExclusions = NO_EXCLUSIONS,
) -> PollResult:
    """Count a poll's ballots and return its result.

    A poll passes if it is quorate, no open objection or veto blocks it, there is no tie for the lead, and
    the votes in favour meet the threshold. A group threshold must also be met in every stakeholder group.
    Abstaining and standing aside count towards the quorum.

    Args:
        rules: The poll's rules.
        options: The option labels, if the method has options.
        roll: The size of each stakeholder group on the voter roll.
        counts: The aggregated ballots.
        objections: The objections to the poll. If None, each `object` ballot is one open objection.
        exclusions: The votes that do not count towards the decision quorum.

    Raises:
        ValueError: The ballots do not match the voter roll.
    """
    ballot_counts = tuple(counts)
    overall = totals.make_overall_row(rules, options, roll, ballot_counts, exclusions)
    group_rows = totals.make_group_rows(rules, options, roll, ballot_counts)
    merged_row: ResultRow | None = None
    if rules.secret and rules.method is not VotingMethod.HUM:
        group_rows, merged_row = merge_small_groups(group_rows)
        if overall.withheld:
            merged_row = None
    if objections is None:
        objections = ObjectionCounts(overall.count(OBJECT))
    election_result = None
    if rules.method is VotingMethod.RANKED:
        election_result = count_election(
            rules, options, overall.voters, totals.count_rankings(rules, ballot_counts)
        )
    result = determine_result(
        rules, overall, group_rows, merged_row, objections, election_result=election_result
    )
    return replace(result, published=list_anonymous_ballots(ballot_counts) if rules.publish else ())


def adjust_for_objectors(
    rules: PollRules, counts: Iterable[BallotCount], objectors: Iterable[BallotCount]
) -> tuple[BallotCount, ...]:
    """Adjust the ballot counts so that nobody who raised or supports an open objection counts in favour.

    `objectors` holds those voters' ballots, with an empty choice for anyone who did not vote. If the method
    has an `object` choice, they all count as objecting. Otherwise a vote in favour becomes an abstention,
    and a missing vote becomes a no, or an abstention if the method has no such choice.
    """
    traits = rules.method.traits
    votes: Counter[tuple[str, str, str]] = Counter()
    for row in counts:
        votes[row.stakeholder, row.choice, row.affiliation] += row.ballots
    for row in objectors:
        if OBJECT in traits.choices:
            replacement = OBJECT
        elif not row.choice:
            replacement = NO if NO in traits.choices else ABSTAIN
        elif row.choice in traits.in_favor:
            replacement = ABSTAIN
        else:
            continue
        if row.choice:
            votes[row.stakeholder, row.choice, row.affiliation] -= row.ballots
        votes[row.stakeholder, replacement, row.affiliation] += row.ballots
    return tuple(
        BallotCount(stakeholder, choice, number, affiliation)
        for (stakeholder, choice, affiliation), number in votes.items()
        if number
    )


def determine_result(
    rules: PollRules,
    overall: ResultRow,
    group_rows: tuple[ResultRow, ...],
    merged_row: ResultRow | None,
    objections: ObjectionCounts,
    *,
    election_result: ElectionResult | None = None,
    drawn_winner: str = "",
) -> PollResult:
    """Apply the quorums, vetoes and thresholds to vote totals and return the result.

    The first rule that fails supplies the verdict.

    Args:
        rules: The poll's rules.
        overall: The totals of all voters.
        group_rows: The totals of each stakeholder group.
        merged_row: The combined totals of the groups whose counts are withheld, if any.
        objections: The objections to the poll.
        election_result: The result of counting the rankings, in a ranked poll.
        drawn_winner: The tied option that a draw selected, if any.
    """
    if rules.confirms:
        return _determine_uncontested_result(rules, overall, group_rows, merged_row)
    method = rules.method
    leaders = (drawn_winner,) if drawn_winner else _list_leaders(method, overall)
    in_favor = leaders if len(leaders) == 1 or not method.has_options else ()
    overall = _apply_threshold(rules.threshold, overall, in_favor)
    group_rows = tuple(
        _apply_threshold(rules.group_threshold, row, in_favor) if row.stakeholder else row
        for row in group_rows
    )
    merged_row = merged_row and _apply_threshold(rules.group_threshold, merged_row, in_favor)
    base_verdict = Verdict(
        case=ResultReason.PASSED,
        voted=overall.voted,
        seats=overall.voters,
        yes=overall.sum_votes(method.traits.in_favor),
        no=overall.count_base(ThresholdBase.VOTING) - overall.sum_votes(method.traits.in_favor)
        if method.traits.in_favor and not overall.withheld
        else 0,
        abstained=overall.sum_votes(tuple(NEUTRAL_CHOICES)),
        settled=objections.resolved,
        overruled=objections.overruled,
    )
    verdict = _check_participation(rules, base_verdict, overall, group_rows)
    verdict = verdict or _check_blocks_and_ties(rules, base_verdict, overall, leaders, objections.open)
    if verdict is None and election_result is not None:
        base_verdict = replace(base_verdict, preferred=election_result.against_default)
        verdict = _make_election_verdict(
            base_verdict, election_result, blank=overall.voted == overall.count(ABSTAIN)
        )
    if verdict is None and method.traits.is_decisive:
        visible_rows = (
            *(row for row in group_rows if not row.withheld),
            *((merged_row,) if merged_row else ()),
        )
        verdict = _check_thresholds(rules, base_verdict, overall, visible_rows, leaders)
    verdict = verdict or _make_final_verdict(method, base_verdict, overall, leaders)
    winners = tuple(choice for choice, _ in verdict.answers[: verdict.winners])
    if election_result is not None and verdict.case is ResultReason.TIE:
        winners = election_result.winners
    passed = verdict.case in _PASSING_REASONS and overall.voted >= overall.turnout
    return PollResult(method, passed, winners, verdict, overall, group_rows, merged_row)


_PASSING_REASONS = (
    ResultReason.PASSED,
    ResultReason.AGREED,
    ResultReason.MOST_VOTES,
    ResultReason.MOST_POINTS,
    ResultReason.RANKED,
)


def _determine_uncontested_result(
    rules: PollRules, overall: ResultRow, group_rows: tuple[ResultRow, ...], merged_row: ResultRow | None
) -> PollResult:
    """Decide an uncontested election by a separate yes/no vote on each candidate.

    A ballot is a yes for each candidate whom it approves and a no for the others. Abstentions count towards
    the quorum but not the majority (Robert's Rules, 12th edition, 44:1).
    """
    as_vote = replace(rules, method=VotingMethod.VOTE, confirms=False)

    def determine_candidate(choice: str) -> PollResult:
        def as_yes_no(row: ResultRow) -> ResultRow:
            yes, abstained = row.count(choice), row.count(ABSTAIN)
            no = row.voted - row.uncounted - yes - abstained
            return row if row.withheld else replace(row, counts=((YES, yes), (NO, no), (ABSTAIN, abstained)))

        return determine_result(
            as_vote,
            as_yes_no(overall),
            tuple(map(as_yes_no, group_rows)),
            merged_row and as_yes_no(merged_row),
            ObjectionCounts(),
        )

    ignored = {NO, ABSTAIN, *(f"#{number}" for number in rules.withdrawn.split())}
    counts = sorted(
        (count for count in overall.counts if count[0] not in ignored), key=lambda count: -count[1]
    )
    verdict, approved = replace(determine_candidate("").verdict, yes=0, no=0), []
    if not verdict.has_no_result:
        approved = [
            count for count in counts if determine_candidate(count[0]).verdict.case is ResultReason.PASSED
        ]
        answers = (*approved, *(count for count in counts if count not in approved))
        case = ResultReason.MOST_VOTES if approved else ResultReason.NONE_APPROVED
        verdict = replace(
            verdict, case=case, answers=answers, winners=len(approved), groups=(), missed=0, needed=0
        )
    passed = bool(approved) and overall.voted >= overall.turnout
    return PollResult(
        rules.method,
        passed,
        tuple(choice for choice, _ in approved),
        verdict,
        overall,
        group_rows,
        merged_row,
    )


def _list_leaders(method: VotingMethod, overall: ResultRow) -> tuple[str, ...]:
    """List the choices that must meet the threshold: those in favour, or the options with the most votes."""
    if not method.has_options:
        return method.traits.in_favor
    option_counts = [(choice, votes) for choice, votes in overall.counts if choice != ABSTAIN]
    max_votes = max((votes for _, votes in option_counts), default=0)
    return tuple(choice for choice, votes in option_counts if votes == max_votes)


def _apply_threshold(threshold: Threshold | None, row: ResultRow, in_favor: tuple[str, ...]) -> ResultRow:
    """Return the row marked with whether it meets the threshold.

    Withheld rows and stakeholder groups that took no side stay unmarked.
    """
    if not threshold or not in_favor or row.withheld:
        return row
    base = row.count_base(threshold.base)
    if row.stakeholder is not None and not base:
        return replace(row, enough=None)
    return replace(row, enough=threshold.is_met(row.sum_votes(in_favor), base))


def _check_participation(
    rules: PollRules, base_verdict: Verdict, overall: ResultRow, group_rows: Sequence[ResultRow]
) -> Verdict | None:
    """Return a verdict if participation alone settles the poll, otherwise None.

    Silence does not count as assent if everyone is absent.
    """
    if not overall.voted and rules.unanswered:
        return replace(base_verdict, case=ResultReason.AGREED)
    if not overall.voted and not (rules.silence_is_assent and overall.available and not overall.turnout):
        return replace(base_verdict, case=ResultReason.NOBODY_VOTED)
    # Even a non-binding result would reveal how individuals voted.
    if overall.withheld and overall.turnout >= overall.quorum:
        return replace(base_verdict, case=ResultReason.WITHHELD, needed=overall.turnout)
    # A facilitator cannot determine the outcome without the decision quorum.
    if not rules.method.traits.is_decisive and overall.voted < overall.turnout:
        return replace(base_verdict, case=ResultReason.NO_QUORUM, needed=overall.turnout)
    if overall.voted < overall.quorum:
        return replace(base_verdict, case=ResultReason.NO_QUORUM, needed=overall.quorum)
    if base_verdict.abstained > rules.most_abstaining * overall.voted:
        return replace(base_verdict, case=ResultReason.POSTPONED)
    if inquorate_groups := tuple(row.stakeholder or "" for row in group_rows if row.voted < row.quorum):
        return replace(
            base_verdict,
            case=ResultReason.NO_GROUP_QUORUM,
            groups=inquorate_groups,
            missed=len(inquorate_groups),
        )
    groups = [row for row in group_rows if row.stakeholder and (row.available or row.voted)]
    voted, needed = sum(row.voted > 0 for row in groups), min(rules.groups, len(groups))
    if voted < needed:
        return replace(base_verdict, case=ResultReason.TOO_FEW_GROUPS, voted_groups=voted, needed=needed)
    return None


def _check_blocks_and_ties(
    rules: PollRules, base_verdict: Verdict, overall: ResultRow, leaders: tuple[str, ...], objections: int
) -> Verdict | None:
    """Return a verdict if an objection or veto blocks the poll, or several options tie for the lead."""
    blocking_choices = rules.method.traits.blocking
    if OBJECT in blocking_choices:
        return (
            replace(base_verdict, case=ResultReason.OBJECTED, objections=objections) if objections else None
        )
    if blocking_votes := overall.sum_votes(blocking_choices):
        return replace(base_verdict, case=ResultReason.BLOCKED, objections=blocking_votes)
    can_tie = rules.method in (VotingMethod.CHOICE, VotingMethod.APPROVAL, VotingMethod.SCORE)
    if can_tie and len(leaders) > 1:
        answers = tuple((choice, overall.count(choice)) for choice in leaders)
        return replace(base_verdict, case=ResultReason.TIE, answers=answers)
    return None


def _make_election_verdict(base_verdict: Verdict, election_result: ElectionResult, *, blank: bool) -> Verdict:
    if election_result.tied:
        votes = 0 if blank else None
        return replace(
            base_verdict,
            case=ResultReason.TIE,
            answers=tuple((option, votes) for option in election_result.tied),
        )
    answers = tuple((option, None) for option in (*election_result.winners, *election_result.runners_up))
    case = ResultReason.DEFAULT_OPTION_WON if election_result.default_won else ResultReason.RANKED
    return replace(
        base_verdict,
        case=case,
        answers=answers,
        winners=len(election_result.winners),
        equal=election_result.tied_with_previous,
        passed_over=election_result.passed_over,
    )


def _check_thresholds(
    rules: PollRules,
    base_verdict: Verdict,
    overall: ResultRow,
    group_rows: Sequence[ResultRow],
    leaders: tuple[str, ...],
) -> Verdict | None:
    """Return a verdict if support is insufficient, overall or in a stakeholder group, otherwise None."""
    if rules.method is VotingMethod.HOUSES:
        houses = [row for row in group_rows if row.stakeholder and row.voters]
        failing_houses = list_failing_houses(rules.houses, houses) if houses else ()
        if houses and not failing_houses:
            return None
        return _make_groups_verdict(base_verdict, failing_houses, len(houses))
    if against := [row for row in group_rows if row.enough is False]:
        tested_groups = sum(row.enough is not None for row in group_rows)
        return _make_groups_verdict(
            base_verdict, against, tested_groups, by_majority=rules.group_threshold == MAJORITY
        )
    votes, threshold = overall.sum_votes(leaders), rules.threshold
    silent = overall.available - overall.voted if rules.silence_is_assent else 0
    needed = rules.least if votes + silent < rules.least else 0
    if threshold and overall.enough is False and (threshold != MAJORITY or rules.method.has_options):
        needed = max(needed, threshold.count_required_votes(overall.count_base(threshold.base)))
    if needed and rules.method.has_options:
        return replace(
            base_verdict,
            case=ResultReason.LEADER_BELOW_THRESHOLD,
            needed=needed,
            answers=_sort_by_votes(overall, leaders),
        )
    if needed:
        return replace(base_verdict, case=ResultReason.BELOW_THRESHOLD, needed=needed)
    opposed = overall.sum_votes(rules.method.traits.against)
    exceeds_share = opposed > rules.most_against * overall.count_base(ThresholdBase.VOTING)
    exceeds_number = 0 < rules.most_opposed < opposed
    has_no_support = rules.method is VotingMethod.FIST_TO_FIVE and not votes
    if overall.enough is False or exceeds_share or exceeds_number or has_no_support:
        return replace(base_verdict, case=ResultReason.REJECTED)
    return None


def _make_groups_verdict(
    base_verdict: Verdict, against: Sequence[ResultRow], tested_groups: int, *, by_majority: bool = False
) -> Verdict:
    names = tuple(row.stakeholder for row in against if row.stakeholder)
    return replace(
        base_verdict,
        case=ResultReason.GROUPS_AGAINST,
        groups=names,
        missed=len(against),
        asked=tested_groups,
        by_majority=by_majority,
    )


def _make_final_verdict(
    method: VotingMethod, base_verdict: Verdict, overall: ResultRow, leaders: tuple[str, ...]
) -> Verdict:
    if not method.traits.is_decisive:
        return replace(base_verdict, case=ResultReason.NEEDS_DETERMINATION)
    if method.has_options:
        case = ResultReason.MOST_POINTS if method is VotingMethod.SCORE else ResultReason.MOST_VOTES
        return replace(base_verdict, case=case, answers=_sort_by_votes(overall, leaders), winners=1)
    return (
        replace(base_verdict, case=ResultReason.AGREED) if OBJECT in method.traits.blocking else base_verdict
    )


def _sort_by_votes(overall: ResultRow, leaders: tuple[str, ...]) -> tuple[tuple[str, int | None], ...]:
    """Sort the options by votes or points, descending. Ties list the leader first, then the lower number."""
    counts = [(choice, number) for choice, number in overall.counts if choice != ABSTAIN]
    return tuple(sorted(counts, key=lambda count: (-count[1], count[0] not in leaders)))
