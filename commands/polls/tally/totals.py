"""Approval and score: the options with the most approvals or points take the seats.

Options that tie for the last seats share them, unless a draw takes some of them.
"""

from __future__ import annotations

from bot.errors import CommandError, ErrorCode
from bot.i18n import Text
from commands.polls.tally.elections import Approved, BallotSet, DrawOrder, Ranked, Scored, nothing_to_count
from commands.polls.tally.outcomes import Tally, Tie, TieBreakMethod, TieSubject, Totals


def approval(election: BallotSet, drawn: DrawOrder) -> Tally:
    """A ballot that ranks options approves all of them. Raises `CommandError` for ballots of other kinds."""
    totals = dict.fromkeys(election.standing, 0)
    for ballot, weight in election.ballots.items():
        match ballot:
            case Approved(options):
                approved = {*options}
            case Ranked(tiers):
                approved = {option for tier in tiers for option in tier}
            case _:
                raise CommandError(
                    Text("This rule counts approvals, and the ballots are none."), ErrorCode.MALFORMED
                )
        for option in approved & totals.keys():
            totals[option] += weight
    return _most(election, totals, 1, drawn)


def score(election: BallotSet, drawn: DrawOrder) -> Tally:
    """Raises `CommandError` for ballots without scores."""
    lowest, highest = election.terms.scale
    totals = dict.fromkeys(election.standing, 0)
    for ballot, weight in election.ballots.items():
        if not isinstance(ballot, Scored):
            raise CommandError(
                Text("This rule counts scores, which only a JSON file can hold. The ballots are none."),
                ErrorCode.MALFORMED,
            )
        scores = dict(ballot.scores)
        for option in totals:
            totals[option] += weight * scores.get(option, lowest)
    return _most(election, totals, highest, drawn)


def _most(election: BallotSet, totals: dict[int, int], highest: int, drawn: DrawOrder) -> Tally:
    """`highest` is the most that one ballot can give to an option."""
    ballots = sum(election.ballots.values())
    if not ballots:
        raise nothing_to_count()
    ranking = tuple(
        tuple(option for option in totals if totals[option] == total)
        for total in sorted(set(totals.values()), reverse=True)
    )
    winners: list[int] = []
    tied: tuple[int, ...] = ()
    ties: list[Tie] = []
    for tier in ranking:
        free = election.seats - len(winners)
        if len(tier) <= free:
            winners += tier
        elif free and drawn:
            for taken in sorted(tier, key=drawn.index)[:free]:
                waiting = tuple(option for option in tier if option not in winners)
                winners.append(taken)
                ties.append(Tie(0, TieSubject.SEAT, waiting, taken, TieBreakMethod.DRAW))
        elif free:
            tied = tier
            ties.append(Tie(0, TieSubject.SEAT, tier, None, TieBreakMethod.NOBODY))
            break
    rounds = (Totals(totals, ballots * highest, ballots),)
    return Tally((*winners, *tied), rounds, tied, tuple(ties), ranking)
