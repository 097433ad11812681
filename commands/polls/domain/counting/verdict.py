"""Counting of a poll's ballots, and determination of its result and the reason for it.

The storage layer aggregates identical ballots, so 100,000 votes arrive as a few rows. Their order is irrelevant.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from bot.domain.polls.choices import format_option_key
from bot.domain.polls.methods import ABSTAIN, NEUTRAL_CHOICES, NO, OBJECT, YES, VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize
from bot.domain.polls.results import BallotCount, ObjectionCounts, PollResult, ResultRow
from bot.domain.polls.thresholds import MAJORITY, Threshold, ThresholdBase
from bot.domain.polls.verdict import ResultReason, Verdict
from bot.frozen import frozen
from commands.polls.domain.counting import totals
from commands.polls.domain.counting.elections import ElectionResult, count_election
from commands.polls.domain.counting.quorum import (
    NO_QUORUM_EXCLUSIONS,
    QuorumExclusions,
    calculate_effective_quorum,
    is_silence_quorum_met,
)
from commands.polls.domain.counting.silence import UnnotifiedVoter, add_reach
from commands.polls.domain.disclosure import has_too_few_secret_votes, merge_groups_with_few_votes

_PASSING_REASONS = (
    ResultReason.PASSED,
    ResultReason.NO_OPEN_OBJECTION,
    ResultReason.MOST_VOTES,
    ResultReason.MOST_POINTS,
    ResultReason.WON_BY_RANKING,
)


def count_poll(
    rules: PollRules,
    options: Sequence[str],
    roll: Sequence[RollSize],
    counts: Iterable[BallotCount],
    objections: ObjectionCounts | None = None,
    exclusions: QuorumExclusions = NO_QUORUM_EXCLUSIONS,
    *,
    unnotified: Sequence[UnnotifiedVoter] | None = None,
) -> PollResult:
    """Count a poll's ballots and return its full result, to which the rule of disclosure has yet to be applied.

    A poll passes if it is quorate, no open objection blocks it, there is no tie for the lead, and
    the votes in favour meet the threshold. A group threshold must also be met in every stakeholder group.
    Abstaining and standing aside count towards the quorum.

    Args:
        options: The option labels, if the method has options.
        roll: The size of each stakeholder group on the voter roll.
        counts: The aggregated ballots.
        objections: The objections to the poll. If None, each `object` ballot is one open objection.
        exclusions: The votes that do not count towards a quorum.
        unnotified: The voters who were never told of the poll. If None, the rows get no reach.

    Raises:
        ValueError: The ballots do not match the voter roll.
    """
    ballot_counts = tuple(counts)
    overall = totals.make_overall_row(rules, options, roll, ballot_counts, exclusions)
    group_rows = totals.make_stakeholder_rows(rules, options, roll, ballot_counts)
    if unnotified is not None:
        overall = add_reach(overall, unnotified, is_secret=rules.is_secret)
        group_rows = tuple(add_reach(row, unnotified, is_secret=rules.is_secret) for row in group_rows)
    if is_silence_quorum_met(rules, overall):
        quorum = calculate_effective_quorum(rules.response_quorum, overall.eligible_count, exclusions)
        overall = replace(overall, decision_quorum=quorum)
    merged_row: ResultRow | None = None
    if rules.is_secret and rules.stakeholder_threshold:
        group_rows, merged_row = merge_groups_with_few_votes(group_rows)
    if objections is None:
        objections = ObjectionCounts(overall.count(OBJECT))
    election_result = None
    if rules.method is VotingMethod.RANKED:
        election_result = count_election(rules, options, totals.count_rankings(rules, ballot_counts))
    result = determine_result(rules, overall, group_rows, merged_row, objections, election_result=election_result)
    if rules.publishes_anonymous_ballots:
        return replace(result, published_ballots=totals.count_rankings(rules, ballot_counts))
    return result


def get_implied_choice(method: VotingMethod) -> str:
    """Return the vote of someone who raised or supports an open objection, and has cast no vote."""
    return next((choice for choice in (OBJECT, NO) if choice in method.traits.fixed_choices), ABSTAIN)


def list_implied_votes(method: VotingMethod, objectors: Iterable[BallotCount]) -> tuple[BallotCount, ...]:
    """List the votes of the objectors who cast none, whose choice is empty. A vote that was cast always stands."""
    return tuple(
        BallotCount(row.stakeholder_name, get_implied_choice(method), row.ballot_count, row.affiliation)
        for row in objectors
        if not row.choice
    )


def determine_result(
    rules: PollRules,
    overall: ResultRow,
    group_rows: tuple[ResultRow, ...],
    merged_row: ResultRow | None,
    objections: ObjectionCounts,
    *,
    election_result: ElectionResult | None = None,
) -> PollResult:
    """Apply the quorums, objections and thresholds to vote totals and return the result.

    The first rule that fails supplies the verdict.

    Args:
        overall: The totals of all voters.
        group_rows: The totals of each stakeholder group.
        merged_row: The combined totals of the groups whose counts are withheld, if any.
        election_result: The result of counting the rankings, in a ranked poll.
    """
    if rules.is_uncontested_election:
        return _determine_uncontested_result(rules, overall, group_rows, merged_row)
    leaders = _list_leaders(rules.method, overall)
    if len(leaders) == 1 or not rules.method.has_custom_options:  # In a tie, there is no option to test.
        overall = _apply_threshold(rules.threshold, overall, leaders)
        group_rows = tuple(
            _apply_threshold(rules.stakeholder_threshold, row, leaders) if row.stakeholder_name else row
            for row in group_rows
        )
        merged_row = merged_row and _apply_threshold(rules.stakeholder_threshold, merged_row, leaders)

    verdict = _reach_verdict(_Count(rules, overall, group_rows, merged_row, leaders, objections), election_result)
    winners = tuple(choice for choice, _ in verdict.option_totals[: verdict.winner_count])
    if election_result is not None and verdict.reason is ResultReason.TIE:
        winners = election_result.winner_keys
    passed = verdict.reason in _PASSING_REASONS and overall.voted_count >= overall.decision_quorum
    return PollResult(rules.method, passed, winners, verdict, overall, group_rows, merged_row)


def _list_leaders(method: VotingMethod, overall: ResultRow) -> tuple[str, ...]:
    """List the choices that must meet the threshold: those in favour, or the options with the most votes."""
    if not method.has_custom_options:
        return method.traits.choices_in_favor
    option_counts = [(choice, votes) for choice, votes in overall.totals_by_choice if choice != ABSTAIN]
    max_votes = max((votes for _, votes in option_counts), default=0)
    return tuple(choice for choice, votes in option_counts if votes == max_votes)


def _apply_threshold(threshold: Threshold | None, row: ResultRow, in_favor: tuple[str, ...]) -> ResultRow:
    """Return the row marked with whether it meets the threshold.

    Withheld rows and stakeholder groups that took no side stay unmarked.
    """
    if not threshold or not in_favor or row.is_withheld:
        return row
    base = row.count_threshold_base(threshold.base)
    if row.stakeholder_name is not None and not base:
        return replace(row, meets_threshold=None)
    return replace(row, meets_threshold=threshold.is_met(row.sum_votes(in_favor), base))


# The verdict


@frozen
class _Count:
    """A poll's totals, with the rules against which they are checked."""

    rules: PollRules
    overall: ResultRow
    group_rows: tuple[ResultRow, ...]
    merged_row: ResultRow | None
    leaders: tuple[str, ...]
    """The choices in favour, or the options with the most votes."""
    objections: ObjectionCounts

    @property
    def abstention_count(self) -> int:
        return self.overall.sum_votes(tuple(NEUTRAL_CHOICES))

    @property
    def tested_rows(self) -> list[ResultRow]:
        """The rows to which a stakeholder threshold applies. Groups whose counts are withheld are tested together."""
        rows = [row for row in self.group_rows if not row.is_withheld]
        if self.merged_row:
            rows.append(self.merged_row)
        return rows

    @property
    def option_totals(self) -> tuple[tuple[str, int], ...]:
        """The options by votes or points, descending. Ties list the leader first, then the lower number."""
        counts = [(choice, number) for choice, number in self.overall.totals_by_choice if choice != ABSTAIN]
        return tuple(sorted(counts, key=lambda count: (-count[1], count[0] not in self.leaders)))

    def make_verdict(self, reason: ResultReason, *, required_count: int = 0) -> Verdict:
        """Build a verdict with the figures that every reason has."""
        choices_in_favor = self.rules.method.traits.choices_in_favor
        in_favor = self.overall.sum_votes(choices_in_favor)
        against = 0
        if choices_in_favor and not self.overall.is_withheld:
            against = self.overall.count_threshold_base(ThresholdBase.FOR_AND_AGAINST) - in_favor
        return Verdict(
            reason=reason,
            voted_count=self.overall.voted_count,
            eligible_count=self.overall.eligible_count,
            in_favor_count=in_favor,
            against_count=against,
            abstention_count=self.abstention_count,
            required_count=required_count,
            resolved_objection_count=self.objections.resolved,
            resolved_before_edit_count=self.objections.resolved_before_edit,
            overruled_objection_count=self.objections.overruled,
        )


def _reach_verdict(count: _Count, election_result: ElectionResult | None) -> Verdict:
    """Apply the rules in order. Each check returns a verdict if its rule settles the poll, and otherwise None."""
    for check in (
        _check_consensus,
        _check_silence,
        _check_quorum,
        _check_abstentions,
        _check_stakeholder_quorums,
        _check_objections,
        _check_tie,
    ):
        if verdict := check(count):
            return verdict
    if election_result is not None:
        return replace(_make_election_verdict(count, election_result), tie_break=election_result.tie_break)
    if not count.rules.method.traits.is_decided_by_count:
        return count.make_verdict(ResultReason.NEEDS_DETERMINATION)
    for check in (_check_houses, _check_stakeholder_threshold, _check_votes_in_favor, _check_majority):
        if verdict := check(count):
            return verdict
    return _make_passing_verdict(count)


def _check_consensus(count: _Count) -> Verdict | None:
    """Settle a consensus poll that is blocked whatever its turnout, or that too few voters knew of."""
    rules = count.rules
    overall = count.overall
    if count.objections.open:
        return _check_objections(count) if rules.has_fallback_vote else None
    lacks_quorum = overall.voted_count < overall.decision_quorum and not is_silence_quorum_met(rules, overall)
    lacks_support = overall.voted_count + overall.silent_count < rules.min_votes_in_favor
    if rules.has_active_silence_quorum and (lacks_quorum or lacks_support):
        return count.make_verdict(ResultReason.TOO_FEW_REACHED)
    return None


def _check_silence(count: _Count) -> Verdict | None:
    """Settle a poll in which nobody voted. Silence does not count as assent if everyone is absent."""
    overall = count.overall
    if overall.voted_count:
        return None
    if count.rules.silence_is_assent and overall.available_count and not overall.decision_quorum:
        return None
    return count.make_verdict(ResultReason.NOBODY_VOTED)


def _check_quorum(count: _Count) -> Verdict | None:
    overall = count.overall
    # Even a non-binding result would reveal how individuals voted.
    is_below_higher_quorum = max(overall.decision_quorum, overall.voted_count) < overall.result_quorum
    if has_too_few_secret_votes(count.rules, overall) and not is_below_higher_quorum:
        return count.make_verdict(ResultReason.TOO_FEW_SECRET_VOTES, required_count=overall.decision_quorum)
    # A facilitator cannot determine the outcome without the decision quorum.
    if not count.rules.method.traits.is_decided_by_count and overall.voted_count < overall.decision_quorum:
        return count.make_verdict(ResultReason.NO_QUORUM, required_count=overall.decision_quorum)
    if overall.voted_count < overall.result_quorum:
        return count.make_verdict(ResultReason.NO_QUORUM, required_count=overall.result_quorum)
    if overall.yes_or_no_count < (needed := count.rules.count_yes_or_no_quorum(overall.roll_size)):
        return count.make_verdict(ResultReason.NO_QUORUM, required_count=needed)
    return None


def _check_abstentions(count: _Count) -> Verdict | None:
    if count.abstention_count > count.rules.max_share_abstaining * count.overall.voted_count:
        return count.make_verdict(ResultReason.TOO_MANY_ABSTENTIONS)
    return None


def _check_stakeholder_quorums(count: _Count) -> Verdict | None:
    """Check that each stakeholder group has its quorum, and that enough of them voted."""
    rows = count.group_rows
    if inquorate := tuple(row.stakeholder_name or "" for row in rows if row.voted_count < row.result_quorum):
        verdict = count.make_verdict(ResultReason.NO_GROUP_QUORUM)
        return replace(verdict, failing_group_names=inquorate, failing_group_count=len(inquorate))
    voted, needed = count_voting_groups(count.rules, rows)
    if voted < needed:
        return replace(count.make_verdict(ResultReason.TOO_FEW_GROUPS, required_count=needed), voting_group_count=voted)
    return None


def count_voting_groups(rules: PollRules, rows: Sequence[ResultRow]) -> tuple[int, int]:
    """Return how many stakeholder groups have voted, and how many must. Those that are wholly absent need not."""
    groups = [row for row in rows if row.stakeholder_name and (row.available_count or row.voted_count)]
    return sum(row.voted_count > 0 for row in groups), min(rules.min_stakeholder_groups, len(groups))


def _check_objections(count: _Count) -> Verdict | None:
    if count.rules.method.traits.is_blocked_by_objection and count.objections.open:
        return replace(count.make_verdict(ResultReason.OBJECTED), blocking_count=count.objections.open)
    return None


def _check_tie(count: _Count) -> Verdict | None:
    can_tie = count.rules.method in (VotingMethod.CHOICE, VotingMethod.APPROVAL, VotingMethod.SCORE)
    if can_tie and len(count.leaders) > 1:
        tied = tuple((choice, count.overall.count(choice)) for choice in count.leaders)
        return replace(count.make_verdict(ResultReason.TIE), option_totals=tied)
    return None


def _check_stakeholder_threshold(count: _Count) -> Verdict | None:
    tested = [row for row in count.tested_rows if row.meets_threshold is not None]
    if against := [row for row in tested if not row.meets_threshold]:
        by_majority = count.rules.stakeholder_threshold == MAJORITY
        return _make_groups_verdict(
            count, [row.stakeholder_name for row in against], len(tested), by_majority=by_majority
        )
    return None


def _check_votes_in_favor(count: _Count) -> Verdict | None:
    """Check the requirements that a verdict states as a number of votes. A motion's simple majority is not one."""
    rules = count.rules
    overall = count.overall
    threshold = rules.threshold
    support = overall.sum_votes(count.leaders)
    overruled = count.objections.overruled_people
    if overruled and support <= overruled and rules.method.traits.is_blocked_by_objection:
        # Silence cannot outweigh an objection.
        return count.make_verdict(ResultReason.BELOW_THRESHOLD, required_count=overruled + 1)
    if rules.silence_is_assent:
        support += overall.silent_count
    needed = rules.min_votes_in_favor if support < rules.min_votes_in_favor else 0
    if threshold and overall.meets_threshold is False and (threshold != MAJORITY or rules.method.has_custom_options):
        needed = max(needed, threshold.count_required_votes(overall.count_threshold_base(threshold.base)))
    if not needed:
        return None
    if rules.method.has_custom_options:
        verdict = count.make_verdict(ResultReason.LEADER_BELOW_THRESHOLD, required_count=needed)
        return replace(verdict, option_totals=count.option_totals)
    return count.make_verdict(ResultReason.BELOW_THRESHOLD, required_count=needed)


def _check_majority(count: _Count) -> Verdict | None:
    if count.overall.meets_threshold is False:
        return count.make_verdict(ResultReason.REJECTED)
    return None


def _make_passing_verdict(count: _Count) -> Verdict:
    method = count.rules.method
    if method.has_custom_options:
        reason = ResultReason.MOST_POINTS if method is VotingMethod.SCORE else ResultReason.MOST_VOTES
        return replace(count.make_verdict(reason), option_totals=count.option_totals, winner_count=1)
    if method.traits.is_blocked_by_objection:
        return count.make_verdict(ResultReason.NO_OPEN_OBJECTION)
    return count.make_verdict(ResultReason.PASSED)


def _make_election_verdict(count: _Count, election: ElectionResult) -> Verdict:
    if election.tied_keys:
        is_blank = count.overall.voted_count == count.overall.count(ABSTAIN)
        return replace(
            count.make_verdict(ResultReason.TIE),
            option_totals=tuple((option, 0 if is_blank else None) for option in election.tied_keys),
        )
    return replace(
        count.make_verdict(ResultReason.WON_BY_RANKING),
        option_totals=tuple((option, None) for option in election.winner_keys + election.runner_up_keys),
        winner_count=len(election.winner_keys),
    )


def _check_houses(count: _Count) -> Verdict | None:
    required = count.rules.house_thresholds
    if not required:
        return None
    houses = [row for row in count.tested_rows if row.stakeholder_name and row.eligible_count]
    if not (houses or required.named):
        return _make_groups_verdict(count, (), 0)
    if failing_names := required.list_failing_names(houses):
        return _make_groups_verdict(count, failing_names, len(required.named or houses))
    return None


def _make_groups_verdict(
    count: _Count, against: Sequence[str | None], tested_count: int, *, by_majority: bool = False
) -> Verdict:
    return replace(
        count.make_verdict(ResultReason.GROUPS_AGAINST),
        failing_group_names=tuple(filter(None, against)),
        failing_group_count=len(against),
        tested_group_count=tested_count,
        is_group_threshold_majority=by_majority,
    )


# Uncontested elections


def _determine_uncontested_result(
    rules: PollRules, overall: ResultRow, group_rows: tuple[ResultRow, ...], merged_row: ResultRow | None
) -> PollResult:
    """Decide an uncontested election by a separate yes/no vote on each candidate.

    A ballot is a yes for each candidate whom it approves and a no for the others. Abstentions count towards
    the quorum but not the majority (Robert's Rules, 12th edition, 44:1).
    """
    as_vote = replace(rules, method=VotingMethod.VOTE, is_uncontested_election=False)

    def determine_candidate(choice: str) -> PollResult:
        def as_yes_no(row: ResultRow) -> ResultRow:
            yes = row.count(choice)
            abstained = row.count(ABSTAIN)
            no = row.voted_count - row.votes_over_affiliation_cap - yes - abstained
            return (
                row if row.is_withheld else replace(row, totals_by_choice=((YES, yes), (NO, no), (ABSTAIN, abstained)))
            )

        return determine_result(
            as_vote,
            as_yes_no(overall),
            tuple(map(as_yes_no, group_rows)),
            merged_row and as_yes_no(merged_row),
            ObjectionCounts(),
        )

    ignored = {NO, ABSTAIN, *(format_option_key(number - 1) for number in rules.withdrawn_option_numbers)}
    counts = sorted(
        (count for count in overall.totals_by_choice if count[0] not in ignored), key=lambda count: -count[1]
    )
    verdict = replace(determine_candidate("").verdict, in_favor_count=0, against_count=0)
    approved = []
    if not verdict.has_no_result:
        approved = [count for count in counts if determine_candidate(count[0]).verdict.reason is ResultReason.PASSED]
        option_totals = (*approved, *(count for count in counts if count not in approved))
        reason = ResultReason.MOST_VOTES if approved else ResultReason.NONE_APPROVED
        verdict = replace(
            verdict,
            reason=reason,
            option_totals=option_totals,
            winner_count=len(approved),
            failing_group_names=(),
            failing_group_count=0,
            required_count=0,
        )
    passed = bool(approved) and overall.voted_count >= overall.decision_quorum
    return PollResult(
        rules.method,
        passed,
        tuple(choice for choice, _ in approved),
        verdict,
        overall,
        group_rows,
        merged_row,
    )
