"""The result of a poll, and the one reason for it.

Storage adds up the votes: 100,000 become a few rows. The order of the rows makes no difference.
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
    """The result of a poll. `objections` are those against it; None: each vote that objects is one. `apart` are votes
    that do not help to reach the number that decides.

    It passes when enough voted, nothing open stops it, one answer leads, and those in favour meet the threshold. With
    group thresholds they must meet it in every stakeholder group, too. Abstaining and standing aside count as taking
    part.

    Raises `ValueError` for votes that do not fit the roll.
    """
    rows = tuple(counts)
    overall = totals.overall(rules, options, roll, rows, apart)
    lines = totals.by_group(rules, options, roll, rows)
    together: ResultRow | None = None
    if rules.secret and rules.method is not VotingMethod.HUM:
        lines, together = merged(lines)
        if overall.withheld:
            together = None
    if objections is None:
        objections = Objections(overall.count(OBJECT))
    elected = None
    if rules.method is VotingMethod.RANKED:
        elected = elect(rules, options, overall.seats, totals.rankings(rules, rows))
    result = judge(rules, overall, lines, together, objections, elected=elected)
    return replace(result, published=published(rows) if rules.publish else ())


def with_objectors(
    rules: PollRules, counts: Iterable[BallotCount], objectors: Iterable[BallotCount]
) -> tuple[BallotCount, ...]:
    """The votes, without those in favour by people who raised or support an open objection. `objectors` are these
    people, with what they voted. Those who did not vote count as against it."""
    traits = rules.method.traits
    votes: Counter[tuple[str, str, str]] = Counter()
    for row in counts:
        votes[row.stakeholder, row.choice, row.affiliation] += row.ballots
    for row in objectors:
        if OBJECT in traits.answers:
            instead = OBJECT
        elif not row.choice:
            instead = NO if NO in traits.answers else ABSTAIN
        elif row.choice in traits.favour:
            instead = ABSTAIN
        else:
            continue
        if row.choice:
            votes[row.stakeholder, row.choice, row.affiliation] -= row.ballots
        votes[row.stakeholder, instead, row.affiliation] += row.ballots
    return tuple(
        BallotCount(group, choice, number, of) for (group, choice, of), number in votes.items() if number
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
    """What the rules make of these lines. `taken` is the answer that a draw took among those that tied."""
    if rules.confirms:
        return _judge_each(rules, overall, lines, together)
    method = rules.method
    leaders = (taken,) if taken else _leaders(method, overall)
    favour = leaders if len(leaders) == 1 or not method.has_options else ()
    overall = _tested(rules.threshold, overall, favour)
    lines = tuple(
        _tested(rules.group_threshold, line, favour) if line.stakeholder else line for line in lines
    )
    together = together and _tested(rules.group_threshold, together, favour)
    counted = Verdict(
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
    verdict = _too_few(rules, counted, overall, lines)
    verdict = verdict or _stopped(rules, counted, overall, leaders, objections.count)
    if verdict is None and elected is not None:
        counted = replace(counted, preferred=elected.preferred)
        verdict = _elected(counted, elected, blank=overall.voted == overall.count(ABSTAIN))
    if verdict is None and method.traits.decides:
        every = (*(line for line in lines if not line.withheld), *((together,) if together else ()))
        verdict = _not_enough(rules, counted, overall, every, leaders)
    verdict = verdict or _came_out(method, counted, overall, leaders)
    winners = tuple(pick for pick, _ in verdict.answers[: verdict.winners])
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
    """Decide an uncontested election: a ballot is a yes for each candidate whom it approves, and a no for the others.

    Abstentions count towards the quorum but not the majority (Robert's Rules, 12th edition, 44:1).
    """
    as_vote = replace(rules, method=VotingMethod.VOTE, confirms=False)

    def judge_one(pick: str) -> PollResult:
        def split(line: ResultRow) -> ResultRow:
            yes, abstained = line.count(pick), line.count(ABSTAIN)
            no = line.voted - line.uncounted - yes - abstained
            return (
                line if line.withheld else replace(line, counts=((YES, yes), (NO, no), (ABSTAIN, abstained)))
            )

        return judge(
            as_vote, split(overall), tuple(map(split, lines)), together and split(together), Objections()
        )

    out = {NO, ABSTAIN, *(f"#{number}" for number in rules.withdrawn.split())}
    counts = sorted((each for each in overall.counts if each[0] not in out), key=lambda each: -each[1])
    verdict, approved = replace(judge_one("").verdict, yes=0, no=0), []
    if not verdict.no_result:
        approved = [each for each in counts if judge_one(each[0]).verdict.case is ResultReason.PASSED]
        answers = (*approved, *(each for each in counts if each not in approved))
        case = ResultReason.MOST_VOTES if approved else ResultReason.NONE_APPROVED
        verdict = replace(
            verdict, case=case, answers=answers, winners=len(approved), groups=(), missed=0, needed=0
        )
    passed = bool(approved) and overall.voted >= overall.turnout
    return PollResult(
        rules.method, passed, tuple(pick for pick, _ in approved), verdict, overall, lines, together
    )


def _leaders(method: VotingMethod, overall: ResultRow) -> tuple[str, ...]:
    """What the thresholds are asked of: the side in favour, or the answers with the most votes."""
    if not method.has_options:
        return method.traits.favour
    answers = [(choice, votes) for choice, votes in overall.counts if choice != ABSTAIN]
    most = max((votes for _, votes in answers), default=0)
    return tuple(choice for choice, votes in answers if votes == most)


def _tested(threshold: Threshold | None, line: ResultRow, favour: tuple[str, ...]) -> ResultRow:
    """The line, with whether enough agreed. Nothing is asked of a stakeholder group in which nobody took a side."""
    if not threshold or not favour or line.withheld:
        return line
    base = line.base(threshold.of)
    if line.stakeholder is not None and not base:
        return replace(line, enough=None)
    return replace(line, enough=threshold.met(line.votes(favour), base))


def _too_few(
    rules: PollRules, counted: Verdict, overall: ResultRow, lines: Sequence[ResultRow]
) -> Verdict | None:
    """Whether too few voted for any result. Silence of people who are away is no agreement."""
    if not overall.voted and rules.unanswered:
        return replace(counted, case=ResultReason.AGREED)
    if not overall.voted and not (rules.assents and overall.available and not overall.turnout):
        return replace(counted, case=ResultReason.NOBODY_VOTED)
    if (
        overall.withheld and overall.turnout >= overall.quorum
    ):  # Also as advice, it would tell who voted what.
        return replace(counted, case=ResultReason.WITHHELD, needed=overall.turnout)
    if not rules.method.traits.decides and overall.voted < overall.turnout:  # Nobody declares it alone.
        return replace(counted, case=ResultReason.QUORUM, needed=overall.turnout)
    if overall.voted < overall.quorum:
        return replace(counted, case=ResultReason.QUORUM, needed=overall.quorum)
    if counted.abstained > rules.most_abstaining * overall.voted:
        return replace(counted, case=ResultReason.POSTPONED)
    if small := tuple(line.stakeholder or "" for line in lines if line.voted < line.quorum):
        return replace(counted, case=ResultReason.GROUP_QUORUM, groups=small, missed=len(small))
    groups = [line for line in lines if line.stakeholder and (line.available or line.voted)]
    voted, needed = sum(line.voted > 0 for line in groups), min(rules.groups, len(groups))
    if voted < needed:
        return replace(counted, case=ResultReason.TOO_FEW_GROUPS, voted_groups=voted, needed=needed)
    return None


def _stopped(
    rules: PollRules, counted: Verdict, overall: ResultRow, leaders: tuple[str, ...], objections: int
) -> Verdict | None:
    """Whether single votes stop it, or several answers share the lead."""
    stops = rules.method.traits.stops
    if OBJECT in stops:
        return replace(counted, case=ResultReason.OBJECTED, objections=objections) if objections else None
    if blocking := overall.votes(stops):
        return replace(counted, case=ResultReason.BLOCKED, objections=blocking)
    chosen = rules.method in (VotingMethod.CHOICE, VotingMethod.APPROVAL, VotingMethod.SCORE)
    if chosen and len(leaders) > 1:
        answers = tuple((pick, overall.count(pick)) for pick in leaders)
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
    """Whether too few agreed, in a stakeholder group or in all."""
    if rules.method is VotingMethod.HOUSES:
        houses = [line for line in lines if line.stakeholder and line.seats]
        short = lacking(rules.houses, houses) if houses else ()
        if houses and not short:
            return None
        return _groups_against(counted, short, len(houses))
    if against := [line for line in lines if line.enough is False]:
        asked = sum(line.enough is not None for line in lines)
        return _groups_against(counted, against, asked, by_majority=rules.group_threshold == MAJORITY)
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
    too_many = overall.votes(rules.method.traits.against) > rules.most_against * overall.base(
        ThresholdBase.VOTING
    )
    too_many = too_many or 0 < rules.most_opposed < overall.votes(rules.method.traits.against)
    nobody = rules.method is VotingMethod.FIST and not votes
    return (
        replace(counted, case=ResultReason.MINORITY)
        if overall.enough is False or too_many or nobody
        else None
    )


def _groups_against(
    counted: Verdict, against: Sequence[ResultRow], asked: int, *, by_majority: bool = False
) -> Verdict:
    names = tuple(line.stakeholder for line in against if line.stakeholder)
    missed = len(against)
    return replace(
        counted,
        case=ResultReason.GROUPS_AGAINST,
        groups=names,
        missed=missed,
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
    """The answers by their votes or points. Of equal ones the leader comes first, then the lower number."""
    counts = [(choice, number) for choice, number in overall.counts if choice != ABSTAIN]
    return tuple(sorted(counts, key=lambda count: (-count[1], count[0] not in leaders)))
