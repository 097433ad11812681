"""Ties in which a poll ended, and what comes out once a public draw breaks them (RFC 3797).

Of a ranking all options are drawn, as in `convenor count`, and the ranking is counted again. Otherwise only those
that tie are drawn.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from commands.polls.rules.counting import judge
from commands.polls.rules.elections import elect
from commands.polls.rules.methods import ABSTAIN, VotingMethod
from commands.polls.rules.options import get_option_number, numbered
from commands.polls.rules.poll_rules import PollRules, TallyMethod
from commands.polls.rules.results import Objections, PollResult
from commands.polls.rules.verdict import ResultReason

Rankings = tuple[tuple[str, int], ...]
"""The rankings that count, and how often each was cast."""


def to_declare(rules: PollRules, result: PollResult) -> bool:
    """Whether a person declares the outcome: where votes only inform, and of a tie where the rules give somebody a
    casting vote (Debian constitution, A.5.8)."""
    case = result.verdict.case
    return case is ResultReason.TO_DECLARE or (
        case is ResultReason.TIE and rules.counting is TallyMethod.DEBIAN
    )


def to_draw(rules: PollRules, options: Sequence[str], result: PollResult) -> tuple[str, ...]:
    """What is drawn, in the order of the options. Empty where breaking a tie could not make the poll pass."""
    tied = [pick for pick, votes in result.verdict.answers if votes != 0]
    if result.verdict.case is not ResultReason.TIE or not tied or to_declare(rules, result):
        return ()
    if rules.method is VotingMethod.RANKED:
        return tuple(pick for pick in numbered(options) if pick != ABSTAIN)
    if any(after_draw(rules, options, result, (), (pick,)).passed for pick in tied):
        return tuple(sorted(tied, key=get_option_number))
    return ()


def after_draw(
    rules: PollRules, options: Sequence[str], result: PollResult, ballots: Rankings, taken: Sequence[str]
) -> PollResult:
    """The result with its tie broken. `taken` is the order of the draw."""
    elected, winner = None, ""
    if rules.method is VotingMethod.RANKED:
        drawn = [get_option_number(pick) - 1 for pick in taken]
        elected = elect(rules, options, result.overall.seats, ballots, drawn)
    else:
        tied = {pick for pick, _ in result.verdict.answers}
        winner = next(pick for pick in taken if pick in tied)
    again = judge(
        rules, result.overall, result.lines, result.merged, Objections(), elected=elected, taken=winner
    )
    return replace(
        again,
        published=result.published,
        pairwise=result.pairwise,
        verdict=replace(again.verdict, drawn=True),
    )
