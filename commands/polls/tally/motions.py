"""Counting rules for a single motion: GNSO Council votes by house, and ISO enquiry votes."""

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
"""The voting seats of the GNSO Council's Contracted Parties House and Non-Contracted Parties House."""

MOTIONS: Final[Mapping[str, Ways]] = {
    "default": read_ways(">1/2 each"),
    "issue-report": read_ways(">1/4 each | >1/2 one"),
    "initiate-pdp": read_ways(">1/3 each | >2/3 one"),
    "supermajority": read_ways(">=2/3 each | >=3/4 and >1/2"),
    "chair": read_ways(">=3/5 each"),
}
"""The Council's thresholds by type of motion (ICANN Bylaws, section 11.3(i)). PDP is policy development process."""


def gnso_council(election: BallotSet, _: DrawOrder) -> Tally:
    """Count a GNSO Council vote against the thresholds for its type of motion.

    Thresholds are shares of all the seats in a house, so abstentions and absences count as not in favour
    (GNSO Operating Procedures, section 4.5).

    Raises:
        CommandError: The ballots are not votes on a motion, the motion type or a house is unknown, or a
            house has more votes than seats.
    """
    motion = election.terms.motion
    if motion not in MOTIONS:
        motions = join_and(*map(Code, MOTIONS))
        raise invalid_argument(
            "motion",
            Text("{motion} is no kind of motion. Possible: {motions}.", motion=motion, motions=motions),
        )
    houses = _houses(election)
    checks = tuple(
        WayLine(
            _formula(threshold.one),
            _formula(threshold.others) if threshold.others else "",
            tuple(threshold.one.needed(house.seats) for house in houses),
            tuple(threshold.others.needed(house.seats) for house in houses) if threshold.others else (),
            met=not lacking((threshold,), houses),
        )
        for threshold in MOTIONS[motion]
    )
    return _decided(election, any(check.met for check in checks), Houses(motion, houses, checks))


def _houses(election: BallotSet) -> tuple[HouseLine, ...]:
    seats = election.terms.houses or COUNCIL
    votes = {house: dict.fromkeys(Side, 0) for house in seats}
    for ballot, weight in _positions(election).items():
        if ballot.house not in seats:
            raise invalid_argument(
                "file",
                Text(
                    "{house} is no house of this council. Its houses: {houses}.",
                    house=ballot.house or "–",
                    houses=join_and(*seats),
                ),
            )
        votes[ballot.house][ballot.side] += weight
    totals = []
    for house, size in seats.items():
        yes, no, abstain = votes[house].values()
        cast = yes + no + abstain
        if cast > size:
            text = Text("{house} has {seats} seats and {votes} votes.", house=house, seats=size, votes=cast)
            raise invalid_argument("file", text)
        totals.append(HouseLine(house, size, yes, no, abstain, size - cast))
    return tuple(totals)


def _formula(threshold: Threshold) -> str:
    return f"{'>' if threshold.strict else '>='}{threshold.fraction}"


def iso_dis(election: BallotSet, _: DrawOrder) -> Tally:
    """Count an enquiry vote on a draft International Standard (ISO/IEC Directives, Part 1).

    The draft is approved if at least two thirds of the participating members (P-members) who vote are in
    favour, and at most a quarter of all votes are negative. Abstentions and negative votes without
    technical reasons are excluded.

    Raises:
        CommandError: There are no ballots, or they are not votes on a motion.
    """
    p_member_votes, all_votes, unreasoned = dict.fromkeys(Side, 0), dict.fromkeys(Side, 0), 0
    for ballot, weight in _positions(election).items():
        if ballot.side is Side.NO and not ballot.reasoned:
            unreasoned += weight
            continue
        all_votes[ballot.side] += weight
        if ballot.participant:
            p_member_votes[ballot.side] += weight
    in_favor, voting = p_member_votes[Side.YES], p_member_votes[Side.YES] + p_member_votes[Side.NO]
    against, cast = all_votes[Side.NO], all_votes[Side.YES] + all_votes[Side.NO]
    approval_test = Share(in_favor, voting, "2/3", voting > 0 and 3 * in_favor >= 2 * voting)
    negative_test = Share(against, cast, "1/4", 4 * against <= cast)
    enquiry = Standards(approval_test, negative_test, all_votes[Side.ABSTAIN], unreasoned)
    return _decided(election, approval_test.met and negative_test.met, enquiry)


def _decided(election: BallotSet, carried: bool, tests: Houses | Standards) -> Tally:
    return Tally(election.standing if carried else (), (tests,), carried=carried)


def _positions(election: BallotSet) -> Mapping[Position, int]:
    ballots = {ballot: number for ballot, number in election.ballots.items() if isinstance(ballot, Position)}
    if len(ballots) < len(election.ballots):
        raise CommandError(
            Text(
                "This rule counts positions on one text, which only a JSON file can hold. The ballots are"
                " none."
            ),
            ErrorCode.MALFORMED,
        )
    if not ballots:
        raise nothing_to_count()
    return ballots
