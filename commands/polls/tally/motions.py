"""Votes on a single text: the GNSO Council by houses, and enquiry votes of ISO."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from bot.errors import CommandError, ErrorCode, invalid_argument
from bot.i18n import Code, Text, join_and
from commands.polls.rules.houses import Ways, lacking, read_ways
from commands.polls.rules.thresholds import Threshold
from commands.polls.tally.elections import BallotSet, DrawOrder, Position, Side, nothing_to_count
from commands.polls.tally.outcomes import HouseLine, Houses, Share, Standards, Tally, WayLine

COUNCIL: Final[Mapping[str, int]] = {"CPH": 7, "NCPH": 13}
"""The voting seats of the two Houses of the GNSO Council (Contracted and Non-Contracted Parties)."""

MOTIONS: Final[Mapping[str, Ways]] = {
    "default": read_ways(">1/2 each"),
    "issue-report": read_ways(">1/4 each | >1/2 one"),
    "initiate-pdp": read_ways(">1/3 each | >2/3 one"),
    "supermajority": read_ways(">=2/3 each | >=3/4 and >1/2"),
    "chair": read_ways(">=3/5 each"),
}
"""The thresholds of the Council (ICANN Bylaws 11.3(i)). A PDP is a policy development process."""


def gnso_council(election: BallotSet, _: DrawOrder) -> Tally:
    """Each house is measured by all its seats. So abstaining and staying away both count as not in favour (GNSO
    Operating Procedures 4.5).

    Raises `CommandError` for ballots without positions, an unknown motion or house, and too many votes.
    """
    motion = election.terms.motion
    if motion not in MOTIONS:
        motions = join_and(*map(Code, MOTIONS))
        raise invalid_argument(
            "motion",
            Text("{motion} is no kind of motion. Possible: {motions}.", motion=motion, motions=motions),
        )
    houses = _houses(election)
    ways = tuple(
        WayLine(
            _formula(way.one),
            _formula(way.others) if way.others else "",
            tuple(way.one.needed(house.seats) for house in houses),
            tuple(way.others.needed(house.seats) for house in houses) if way.others else (),
            met=not lacking((way,), houses),
        )
        for way in MOTIONS[motion]
    )
    return _decided(election, any(way.met for way in ways), Houses(motion, houses, ways))


def _houses(election: BallotSet) -> tuple[HouseLine, ...]:
    seats = election.terms.houses or COUNCIL
    votes = {house: dict.fromkeys(Side, 0) for house in seats}
    for position, weight in _positions(election).items():
        if position.house not in seats:
            raise invalid_argument(
                "file",
                Text(
                    "{house} is no house of this council. Its houses: {houses}.",
                    house=position.house or "–",
                    houses=join_and(*seats),
                ),
            )
        votes[position.house][position.side] += weight
    lines = []
    for house, size in seats.items():
        yes, no, abstain = votes[house].values()
        cast = yes + no + abstain
        if cast > size:
            text = Text("{house} has {seats} seats and {votes} votes.", house=house, seats=size, votes=cast)
            raise invalid_argument("file", text)
        lines.append(HouseLine(house, size, yes, no, abstain, size - cast))
    return tuple(lines)


def _formula(threshold: Threshold) -> str:
    return f"{'>' if threshold.strict else '>='}{threshold.fraction}"


def iso_dis(election: BallotSet, _: DrawOrder) -> Tally:
    """ISO/IEC Directives, part 1, for a draft International Standard. Of the participating members (P-members) that
    vote, at least two thirds are in favour. Of all votes, at most a quarter are negative.

    Abstentions and negative votes without technical reasons are left out. Raises `CommandError` for other ballots.
    """
    of_participants, of_all, unreasoned = dict.fromkeys(Side, 0), dict.fromkeys(Side, 0), 0
    for position, weight in _positions(election).items():
        if position.side is Side.NO and not position.reasoned:
            unreasoned += weight
            continue
        of_all[position.side] += weight
        if position.participant:
            of_participants[position.side] += weight
    favour, voting = of_participants[Side.YES], of_participants[Side.YES] + of_participants[Side.NO]
    against, cast = of_all[Side.NO], of_all[Side.YES] + of_all[Side.NO]
    participants = Share(favour, voting, "2/3", voting > 0 and 3 * favour >= 2 * voting)
    negatives = Share(against, cast, "1/4", 4 * against <= cast)
    tests = Standards(participants, negatives, of_all[Side.ABSTAIN], unreasoned)
    return _decided(election, participants.met and negatives.met, tests)


def _decided(election: BallotSet, carried: bool, tests: Houses | Standards) -> Tally:
    return Tally(election.standing if carried else (), (tests,), carried=carried)


def _positions(election: BallotSet) -> Mapping[Position, int]:
    positions = {
        ballot: number for ballot, number in election.ballots.items() if isinstance(ballot, Position)
    }
    if len(positions) < len(election.ballots):
        raise CommandError(
            Text(
                "This rule counts positions on one text, which only a JSON file can hold. The ballots are"
                " none."
            ),
            ErrorCode.MALFORMED,
        )
    if not positions:
        raise nothing_to_count()
    return positions
