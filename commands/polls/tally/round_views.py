"""Rendering of the rounds of a count."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from fractions import Fraction
from itertools import combinations
from typing import assert_never

from bot.blocks import Block, FieldList, Heading, Paragraph, Table
from bot.i18n import Code, LazyText, Text, TextArg
from commands.polls.tally.elections import BallotSet
from commands.polls.tally.json_output import serialize_votes
from commands.polls.tally.outcomes import (
    DroppedOption,
    EnquiryRound,
    HousesRound,
    LockingRound,
    OptionTotals,
    PairwiseMatrix,
    PairwiseResult,
    RoundAction,
    SchwartzRound,
    ShareCheck,
    StrongestPaths,
    TallyRound,
    TransferRound,
    VoteCount,
)


def render_rounds(election: BallotSet, rounds: Iterable[TallyRound]) -> Iterator[Block]:
    """Render each round of a count as headings, tables and paragraphs."""
    elected: set[int] = set()
    for tally_round in rounds:
        match tally_round:
            case TransferRound():
                yield from _render_transfer_round(election, tally_round, elected)
                elected.update(tally_round.elected)
            case PairwiseMatrix():
                yield from render_pairs(election, tally_round.list_results())
            case StrongestPaths():
                yield Heading(Text("Strongest paths"))
                yield _make_table(
                    (Text("Path"), Text("Strength"), Text("Back")), _iter_path_rows(election, tally_round)
                )
            case LockingRound(locked, skipped):
                for pair in locked:
                    yield Paragraph(Text("Locked in: {duel}.", duel=_format_pair_with_votes(election, pair)))
                for pair in skipped:
                    score = _format_pair_with_votes(election, pair)
                    yield Paragraph(Text("Skipped, since it would close a circle: {duel}.", duel=score))
            case DroppedOption():
                yield Paragraph(_format_dropped_option(election, tally_round))
            case SchwartzRound(schwartz_set, dropped):
                yield Paragraph(
                    Text("Schwartz set: {options}.", options=election.format_options(*schwartz_set))
                )
                for pair in dropped:
                    score = _format_pair_with_votes(election, pair)
                    yield Paragraph(Text("Dropped, as the weakest defeat in it: {duel}.", duel=score))
            case OptionTotals(totals, max_total):
                descending = sorted(totals.items(), key=lambda row: (-row[1], row[0]))
                yield _make_table(
                    (Text("Option"), Text("Total")),
                    (
                        (
                            election.format_options(option),
                            Text("{number} of {most}", number=total, most=max_total),
                        )
                        for option, total in descending
                    ),
                )
            case HousesRound():
                yield from _render_houses(tally_round)
            case EnquiryRound():
                yield from _render_enquiry(tally_round)
            case _:
                assert_never(tally_round)


def render_pairs(election: BallotSet, pairs: Iterable[PairwiseResult]) -> Iterator[Block]:
    """Render the table of pairwise results."""
    yield Heading(Text("Pair by pair"))
    yield _make_table(
        (Text("Pair"), Text("For"), Text("Against")),
        ((_format_pair(election, pair), pair.votes, pair.against) for pair in pairs),
    )


def _make_table(header: tuple[LazyText, ...], rows: Iterable[tuple[TextArg, ...]]) -> Table:
    return Table(header, tuple(tuple(Text("{cell}", cell=cell) for cell in row) for row in rows))


def _render_transfer_round(election: BallotSet, round_: TransferRound, elected: set[int]) -> Iterator[Block]:
    yield Heading(Text("Round {number}: {step}", number=round_.round, step=_format_action(election, round_)))
    if not round_.votes:
        return

    def format_status(option: int) -> LazyText:
        if option in round_.elected:
            return Text("elected in this round")
        return Text("elected") if option in elected else Text("still in")

    rows = (
        (election.format_options(option), format_vote_count(votes), format_status(option))
        for option, votes in round_.votes.items()
    )
    yield _make_table((Text("Option"), Text("Votes"), Text("State")), rows)
    facts: list[tuple[LazyText, LazyText]] = []
    if round_.quota is not None:
        facts.append((Text("Quota"), Text("{votes}", votes=format_vote_count(round_.quota))))
    if round_.exhausted:
        facts.append(
            (Text("With no option left"), Text("{votes}", votes=format_vote_count(round_.exhausted)))
        )
    if facts:
        yield FieldList(tuple(facts))


def _format_action(election: BallotSet, round_: TransferRound) -> LazyText:
    match round_.step:
        case RoundAction.FIRST_PREFERENCES:
            return Text("first preferences")
        case RoundAction.SURPLUS:
            return Text("the surplus of {options} passes on", options=election.format_options(*round_.moved))
        case RoundAction.EXCLUSION:
            return Text("{options} excluded", options=election.format_options(*round_.moved))
        case RoundAction.LAST_SEATS:
            return Text("no more options stand than there are seats")
        case RoundAction.KEEP_FACTORS:
            return Text("surpluses pass on")


def _format_pair(election: BallotSet, pair: PairwiseResult) -> LazyText:
    winner, loser = election.format_options(pair.winner), election.format_options(pair.loser)
    if pair.votes == pair.against:
        return Text("{one} and {other} are equal", one=winner, other=loser)
    return Text("{winner} beats {loser}", winner=winner, loser=loser)


def _format_pair_with_votes(election: BallotSet, pair: PairwiseResult) -> LazyText:
    return Text(
        "{pair}, {votes} to {against}",
        pair=_format_pair(election, pair),
        votes=pair.votes,
        against=pair.against,
    )


def _iter_path_rows(election: BallotSet, paths: StrongestPaths) -> Iterator[tuple[LazyText, int, int]]:
    """Yield the path strengths between each pair of options, in the stronger direction first."""
    for option, other in combinations(paths.paths, 2):
        forward, backward = paths.paths[option][other], paths.paths[other][option]
        first, second = (option, other) if forward >= backward else (other, option)
        path = Text(
            "{one} to {other}", one=election.format_options(first), other=election.format_options(second)
        )
        yield path, max(forward, backward), min(forward, backward)


def _format_dropped_option(election: BallotSet, dropped: DroppedOption) -> LazyText:
    args: dict[str, TextArg] = {"option": election.format_options(dropped.dropped), "votes": dropped.votes}
    if dropped.test == "quorum":
        return Text(
            "{option} misses the quorum: {votes} of the {needed} votes that it needs above the default option.",
            needed=dropped.needed,
            **args,
        )
    if dropped.needed == 1:
        return Text(
            "{option} does not defeat the default option: {votes} votes above it and {against} below.",
            against=dropped.against,
            **args,
        )
    return Text(
        "{option} does not defeat the default option by {ratio} to 1: {votes} votes above it and"
        " {against} below.",
        ratio=dropped.needed,
        against=dropped.against,
        **args,
    )


def _render_houses(vote: HousesRound) -> Iterator[Block]:
    header = (
        Text("House"),
        Text("Seats"),
        Text("Yes"),
        Text("No"),
        Text("Abstained"),
        Text("Absent"),
        Text("Share in favour"),
    )
    rows = (
        (
            *(house.name, house.voters, house.yes, house.no, house.abstain, house.absent),
            Code(format_vote_share(house.yes, house.voters)),
        )
        for house in vote.houses
    )
    yield _make_table(header, rows)
    yield Paragraph(Text("Motion: {motion}. Its base is all seats of a house.", motion=Code(vote.motion)))
    for threshold in vote.ways:
        args: dict[str, TextArg] = {
            "one": Code(threshold.one),
            "others": Code(threshold.others),
            "met": _format_met(met=threshold.met),
        }
        if not threshold.others:
            yield Paragraph(Text("{one} of one house: {met}.", **args))
        elif threshold.others == threshold.one:
            yield Paragraph(Text("{one} of each house: {met}.", **args))
        else:
            yield Paragraph(Text("{one} of one house and {others} of the other: {met}.", **args))


def _render_enquiry(vote: EnquiryRound) -> Iterator[Block]:
    yield Paragraph(
        Text(
            "P-members voting in favour: {votes} of {base} ({share}), at least {limit} needed: {met}.",
            **_make_share_arguments(vote.participants),
        )
    )
    yield Paragraph(
        Text(
            "Negative votes of all: {votes} of {base} ({share}), at most {limit} allowed: {met}.",
            **_make_share_arguments(vote.negatives),
        )
    )
    yield Paragraph(
        Text(
            "Left out: {abstained} abstentions, {unreasoned} negative votes without technical reasons.",
            abstained=vote.abstained,
            unreasoned=vote.unreasoned,
        )
    )


def _make_share_arguments(share: ShareCheck) -> dict[str, TextArg]:
    return {
        "votes": share.votes,
        "base": share.base,
        "share": Code(format_vote_share(share.votes, share.base)),
        "limit": share.limit,
        "met": _format_met(met=share.met),
    }


def _format_met(*, met: bool) -> Text:
    return Text("met") if met else Text("not met")


def format_vote_count(value: VoteCount) -> TextArg:
    """Format a number of votes for display, such as 20, 20.33316 or 20 1/3."""
    serialized = serialize_votes(value)
    if isinstance(serialized, int):
        return serialized
    if "/" not in serialized:
        return Code(serialized)
    whole, remainder = divmod(value.numerator, value.denominator)
    part = Fraction(remainder, value.denominator)
    return Text("{whole} {part}", whole=whole, part=part) if whole else part


def format_vote_share(votes: int, base: int) -> str:
    """Format a share as a percentage with two decimal places, or a dash if the base is 0.

    The figure is for display only. Thresholds are tested with exact arithmetic.
    """
    return f"{100 * votes / base:.2f}%" if base else "–"
