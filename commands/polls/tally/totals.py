"""Approval and score voting, in which the options with the highest totals fill the seats.

A tie for the last seats stands unless a draw breaks it.
"""

from __future__ import annotations

from bot.errors import CommandError, ErrorCode
from bot.i18n import Text
from commands.polls.tally.elections import Approved, BallotSet, DrawOrder, Ranked, Scored, nothing_to_count
from commands.polls.tally.outcomes import Tally, Tie, TieBreakMethod, TieSubject, Totals


def approval(election: BallotSet, drawn: DrawOrder) -> Tally:
    """Count by approval voting. A ranked ballot approves every option that it ranks.

    Raises:
        CommandError: There are no ballots, or some are neither approvals nor rankings.
    """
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
    """Count by score voting. An unscored option receives the lowest score.

    Raises:
        CommandError: There are no ballots, or some are not score ballots.
    """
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
    """Elect the options with the highest totals. `max_score` is the most that one ballot can give an option."""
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
        vacant_seats = election.seats - len(winners)
        if len(tier) <= vacant_seats:
            winners += tier
        elif vacant_seats and drawn:
            for winner in sorted(tier, key=drawn.index)[:vacant_seats]:
                still_tied = tuple(option for option in tier if option not in winners)
                winners.append(winner)
                ties.append(Tie(0, TieSubject.SEAT, still_tied, winner, TieBreakMethod.DRAW))
        elif vacant_seats:
            tied = tier
            ties.append(Tie(0, TieSubject.SEAT, tier, None, TieBreakMethod.NOBODY))
            break
    rounds = (Totals(totals, ballots * highest, ballots),)
    return Tally((*winners, *tied), rounds, tied, tuple(ties), ranking)
