"""Counting of a poll's ballots, and determination of its result and the reason for it.

The storage layer aggregates identical ballots, so 100,000 votes arrive as a few rows. Their order is irrelevant.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace

from commands.polls.rules import totals
from commands.polls.rules.elections import Elected, elect
from commands.polls.rules.houses import lacking
from commands.polls.rules.methods import ABSTAIN, NEUTRAL, NO, OBJECT, YES, VotingMethod
from commands.polls.rules.poll_rules import PollRules, RollSize
from commands.polls.rules.quorum import NONE_APART, Apart
from commands.polls.rules.results import BallotCount, Objections, PollResult, ResultRow
from commands.polls.rules.secrecy import merged, published
from commands.polls.rules.thresholds import MAJORITY, Threshold, ThresholdBase
from commands.polls.rules.verdict import ResultReason, Verdict


def tally(
    rules: PollRules,
    options: Sequence[str],
    roll: Sequence[RollSize],
    counts: Iterable[BallotCount],
    objections: Objections | None = None,
    apart: Apart = NONE_APART,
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
    overall = totals.overall(rules, options, roll, ballot_counts, apart)
    group_rows = totals.by_group(rules, options, roll, ballot_counts)
    merged_row: ResultRow | None = None
    if rules.secret and rules.method is not VotingMethod.HUM:
        group_rows, merged_row = merged(group_rows)
        if overall.withheld:
            merged_row = None
    if objections is None:
        objections = Objections(overall.count(OBJECT))
    election_result = None
    if rules.method is VotingMethod.RANKED:
        election_result = elect(rules, options, overall.seats, totals.rankings(rules, ballot_counts))
    result = judge(rules, overall, group_rows, merged_row, objections, elected=election_result)
    return replace(result, published=published(ballot_counts) if rules.publish else ())


def with_objectors(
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
        if OBJECT in traits.answers:
            replacement = OBJECT
        elif not row.choice:
            replacement = NO if NO in traits.answers else ABSTAIN
        elif row.choice in traits.favour:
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


def judge(
    rules: PollRules,
    overall: ResultRow,
    lines: tuple[ResultRow, ...],
    together: ResultRow | None,
    objections: Objections,
    *,
    elected: Elected | None = None,
    taken: str = "",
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
        return _judge_each(rules, overall, lines, together)
    method = rules.method
    leaders = (taken,) if taken else _leaders(method, overall)
    in_favor = leaders if len(leaders) == 1 or not method.has_options else ()
    overall = _tested(rules.threshold, overall, in_favor)
    lines = tuple(_tested(rules.group_threshold, row, in_favor) if row.stakeholder else row for row in lines)
    together = together and _tested(rules.group_threshold, together, in_favor)
    base_verdict = Verdict(
        case=ResultReason.PASSED,
        voted=overall.voted,
        seats=overall.seats,
        yes=overall.votes(method.traits.favour),
        no=overall.base(ThresholdBase.VOTING) - overall.votes(method.traits.favour)
        if method.traits.favour and not overall.withheld
        else 0,
        abstained=overall.votes(tuple(NEUTRAL)),
        settled=objections.settled,
        overruled=objections.overruled,
    )
    verdict = _too_few(rules, base_verdict, overall, lines)
    verdict = verdict or _stopped(rules, base_verdict, overall, leaders, objections.count)
    if verdict is None and elected is not None:
        base_verdict = replace(base_verdict, preferred=elected.preferred)
        verdict = _elected(base_verdict, elected, blank=overall.voted == overall.count(ABSTAIN))
    if verdict is None and method.traits.decides:
        visible_rows = (*(row for row in lines if not row.withheld), *((together,) if together else ()))
        verdict = _not_enough(rules, base_verdict, overall, visible_rows, leaders)
    verdict = verdict or _came_out(method, base_verdict, overall, leaders)
    winners = tuple(choice for choice, _ in verdict.answers[: verdict.winners])
    if elected is not None and verdict.case is ResultReason.TIE:
        winners = elected.winners
    passed = verdict.case in _PASSING and overall.voted >= overall.turnout
    return PollResult(method, passed, winners, verdict, overall, lines, together)


_PASSING = (
    ResultReason.PASSED,
    ResultReason.AGREED,
    ResultReason.MOST_VOTES,
    ResultReason.MOST_POINTS,
    ResultReason.RANKED,
)


def _judge_each(
    rules: PollRules, overall: ResultRow, lines: tuple[ResultRow, ...], together: ResultRow | None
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

        return judge(
            as_vote,
            as_yes_no(overall),
            tuple(map(as_yes_no, lines)),
            together and as_yes_no(together),
            Objections(),
        )

    ignored = {NO, ABSTAIN, *(f"#{number}" for number in rules.withdrawn.split())}
    counts = sorted(
        (count for count in overall.counts if count[0] not in ignored), key=lambda count: -count[1]
    )
    verdict, approved = replace(determine_candidate("").verdict, yes=0, no=0), []
    if not verdict.no_result:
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
        rules.method, passed, tuple(choice for choice, _ in approved), verdict, overall, lines, together
    )


def _leaders(method: VotingMethod, overall: ResultRow) -> tuple[str, ...]:
    """List the choices that must meet the threshold: those in favour, or the options with the most votes."""
    if not method.has_options:
        return method.traits.favour
    option_counts = [(choice, votes) for choice, votes in overall.counts if choice != ABSTAIN]
    max_votes = max((votes for _, votes in option_counts), default=0)
    return tuple(choice for choice, votes in option_counts if votes == max_votes)


def _tested(threshold: Threshold | None, line: ResultRow, favour: tuple[str, ...]) -> ResultRow:
    """Record in the row whether it meets the threshold. A stakeholder group that took no side is exempt."""
    if not threshold or not favour or line.withheld:
        return line
    base = line.base(threshold.of)
    if line.stakeholder is not None and not base:
        return replace(line, enough=None)
    return replace(line, enough=threshold.met(line.votes(favour), base))


def _too_few(
    rules: PollRules, counted: Verdict, overall: ResultRow, lines: Sequence[ResultRow]
) -> Verdict | None:
    """Return a verdict if participation alone settles the poll, otherwise None.

    Silence does not count as assent if everyone is absent.
    """
    if not overall.voted and rules.unanswered:
        return replace(counted, case=ResultReason.AGREED)
    if not overall.voted and not (rules.assents and overall.available and not overall.turnout):
        return replace(counted, case=ResultReason.NOBODY_VOTED)
    # Even a non-binding result would reveal how individuals voted.
    if overall.withheld and overall.turnout >= overall.quorum:
        return replace(counted, case=ResultReason.WITHHELD, needed=overall.turnout)
    # A facilitator cannot determine the outcome without the decision quorum.
    if not rules.method.traits.decides and overall.voted < overall.turnout:
        return replace(counted, case=ResultReason.QUORUM, needed=overall.turnout)
    if overall.voted < overall.quorum:
        return replace(counted, case=ResultReason.QUORUM, needed=overall.quorum)
    if counted.abstained > rules.most_abstaining * overall.voted:
        return replace(counted, case=ResultReason.POSTPONED)
    if inquorate_groups := tuple(row.stakeholder or "" for row in lines if row.voted < row.quorum):
        return replace(
            counted, case=ResultReason.GROUP_QUORUM, groups=inquorate_groups, missed=len(inquorate_groups)
        )
    groups = [row for row in lines if row.stakeholder and (row.available or row.voted)]
    voted, needed = sum(row.voted > 0 for row in groups), min(rules.groups, len(groups))
    if voted < needed:
        return replace(counted, case=ResultReason.TOO_FEW_GROUPS, voted_groups=voted, needed=needed)
    return None


def _stopped(
    rules: PollRules, counted: Verdict, overall: ResultRow, leaders: tuple[str, ...], objections: int
) -> Verdict | None:
    """Return a verdict if an objection or veto blocks the poll, or several options tie for the lead."""
    blocking_choices = rules.method.traits.stops
    if OBJECT in blocking_choices:
        return replace(counted, case=ResultReason.OBJECTED, objections=objections) if objections else None
    if blocking_votes := overall.votes(blocking_choices):
        return replace(counted, case=ResultReason.BLOCKED, objections=blocking_votes)
    can_tie = rules.method in (VotingMethod.CHOICE, VotingMethod.APPROVAL, VotingMethod.SCORE)
    if can_tie and len(leaders) > 1:
        answers = tuple((choice, overall.count(choice)) for choice in leaders)
        return replace(counted, case=ResultReason.TIE, answers=answers)
    return None


def _elected(counted: Verdict, elected: Elected, *, blank: bool) -> Verdict:
    if elected.tied:
        votes = 0 if blank else None
        return replace(
            counted, case=ResultReason.TIE, answers=tuple((option, votes) for option in elected.tied)
        )
    answers = tuple((option, None) for option in (*elected.winners, *elected.others))
    case = ResultReason.DEFAULT if elected.nothing else ResultReason.RANKED
    return replace(
        counted,
        case=case,
        answers=answers,
        winners=len(elected.winners),
        equal=elected.equal,
        passed_over=elected.passed_over,
    )


def _not_enough(
    rules: PollRules,
    counted: Verdict,
    overall: ResultRow,
    lines: Sequence[ResultRow],
    leaders: tuple[str, ...],
) -> Verdict | None:
    """Return a verdict if support is insufficient, overall or in a stakeholder group, otherwise None."""
    if rules.method is VotingMethod.HOUSES:
        houses = [row for row in lines if row.stakeholder and row.seats]
        failing_houses = lacking(rules.houses, houses) if houses else ()
        if houses and not failing_houses:
            return None
        return _groups_against(counted, failing_houses, len(houses))
    if against := [row for row in lines if row.enough is False]:
        tested_groups = sum(row.enough is not None for row in lines)
        return _groups_against(counted, against, tested_groups, by_majority=rules.group_threshold == MAJORITY)
    votes, threshold = overall.votes(leaders), rules.threshold
    silent = overall.available - overall.voted if rules.assents else 0
    needed = rules.least if votes + silent < rules.least else 0
    if threshold and overall.enough is False and (threshold != MAJORITY or rules.method.has_options):
        needed = max(needed, threshold.needed(overall.base(threshold.of)))
    if needed and rules.method.has_options:
        return replace(
            counted, case=ResultReason.NOT_ENOUGH, needed=needed, answers=_most_first(overall, leaders)
        )
    if needed:
        return replace(counted, case=ResultReason.THRESHOLD, needed=needed)
    opposed = overall.votes(rules.method.traits.against)
    exceeds_share = opposed > rules.most_against * overall.base(ThresholdBase.VOTING)
    exceeds_number = 0 < rules.most_opposed < opposed
    has_no_support = rules.method is VotingMethod.FIST and not votes
    if overall.enough is False or exceeds_share or exceeds_number or has_no_support:
        return replace(counted, case=ResultReason.MINORITY)
    return None


def _groups_against(
    counted: Verdict, against: Sequence[ResultRow], asked: int, *, by_majority: bool = False
) -> Verdict:
    names = tuple(row.stakeholder for row in against if row.stakeholder)
    return replace(
        counted,
        case=ResultReason.GROUPS_AGAINST,
        groups=names,
        missed=len(against),
        asked=asked,
        by_majority=by_majority,
    )


def _came_out(
    method: VotingMethod, counted: Verdict, overall: ResultRow, leaders: tuple[str, ...]
) -> Verdict:
    if not method.traits.decides:
        return replace(counted, case=ResultReason.TO_DECLARE)
    if method.has_options:
        case = ResultReason.MOST_POINTS if method is VotingMethod.SCORE else ResultReason.MOST_VOTES
        return replace(counted, case=case, answers=_most_first(overall, leaders), winners=1)
    return replace(counted, case=ResultReason.AGREED) if OBJECT in method.traits.stops else counted


def _most_first(overall: ResultRow, leaders: tuple[str, ...]) -> tuple[tuple[str, int | None], ...]:
    """Sort the options by votes or points, descending. Ties list the leader first, then the lower number."""
    counts = [(choice, number) for choice, number in overall.counts if choice != ABSTAIN]
    return tuple(sorted(counts, key=lambda count: (-count[1], count[0] not in leaders)))
