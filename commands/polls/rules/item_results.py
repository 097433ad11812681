"""What came of a whole: how many of its parts passed. Each part was counted by itself."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from commands.polls.rules.grades import Grade, best
from commands.polls.rules.methods import ABSTAIN, VotingMethod
from commands.polls.rules.poll_rules import RollSize, roll_total
from commands.polls.rules.results import PollResult, ResultRow
from commands.polls.rules.verdict import ResultReason, Verdict


def sum_up(
    method: VotingMethod,
    roll: Sequence[RollSize],
    voted: Mapping[str, int],
    parts: Mapping[str, PollResult],
    titles: Sequence[str],
) -> PollResult:
    """`voted`: how many people of each stakeholder group have voted on any part. `titles`: of the parts, in their
    order."""
    results, total = [*parts.values()], roll_total(roll)
    lines = tuple(
        ResultRow(each.stakeholder, each.seats, each.available, voted.get(each.stakeholder, 0))
        for each in roll
    )
    # Where no part had enough votes for a decision, the whole has none.
    too_few = results and all(result.too_few_decide for result in results)
    turnout = max(result.overall.turnout for result in results) if too_few else 0
    overall = ResultRow(None, total.seats, total.available, sum(voted.values()), turnout=turnout)
    numbers = [*parts]
    passed = sum(result.passed for result in results)
    verdict = Verdict(
        case=ResultReason.PARTS,
        voted=overall.voted,
        seats=overall.seats,
        yes=passed,
        no=len(results) - passed,
        abstained=0,
        asked=len(results),
    )
    if method is VotingMethod.SCORE:
        grades = {number: grade_of(result.overall) for number, result in zip(numbers, results, strict=True)}
        titled = dict(zip(numbers, titles, strict=True))
        first = best(grades)[: max(1, len(grades) - 1)]  # Of two or three, not all are the best.
        averages = tuple((titled[number], int(100 * grades[number].average)) for number in first)
        verdict = replace(verdict, case=ResultReason.GRADED, answers=averages)
    if results and all(
        result.verdict.no_result or result.verdict.case is ResultReason.TO_DECLARE for result in results
    ):
        verdict = results[0].verdict
    return PollResult(method, passed > 0, (), verdict, overall, lines)


def grade_of(line: ResultRow) -> Grade:
    return Grade(line.count("#1"), line.voted - line.count(ABSTAIN))
