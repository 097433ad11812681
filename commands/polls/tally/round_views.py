"""Rendering of the rounds of a count."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from fractions import Fraction
from itertools import combinations
from typing import assert_never

from bot.blocks import Block, FieldList, Heading, Paragraph, Table
from bot.i18n import Code, LazyText, Text, TextArg
from commands.polls.tally.elections import BallotSet
from commands.polls.tally.json_output import number
from commands.polls.tally.outcomes import (
    Dropped,
    Houses,
    Locking,
    Number,
    PairwiseMatrix,
    PairwiseResult,
    Paths,
    Round,
    RoundAction,
    Schwartz,
    Share,
    Standards,
    Totals,
    TransferRound,
)


def shown(election: BallotSet, rounds: Iterable[Round]) -> Iterator[Block]:
    """Render each round of a count as headings, tables and paragraphs."""
    elected: set[int] = set()
    for tally_round in rounds:
        match tally_round:
            case TransferRound():
                yield from _stage(election, tally_round, elected)
                elected.update(tally_round.elected)
            case PairwiseMatrix():
                yield from render_pairs(election, tally_round.duels())
            case Paths():
                yield Heading(Text("Strongest paths"))
                yield _table((Text("Path"), Text("Strength"), Text("Back")), _paths(election, tally_round))
            case Locking(locked, skipped):
                for pair in locked:
                    yield Paragraph(Text("Locked in: {duel}.", duel=_score(election, pair)))
                for pair in skipped:
                    score = _score(election, pair)
                    yield Paragraph(Text("Skipped, since it would close a circle: {duel}.", duel=score))
            case Dropped():
                yield Paragraph(_dropped(election, tally_round))
            case Schwartz(schwartz_set, dropped):
                yield Paragraph(Text("Schwartz set: {options}.", options=election.shown(*schwartz_set)))
                for pair in dropped:
                    score = _score(election, pair)
                    yield Paragraph(Text("Dropped, as the weakest defeat in it: {duel}.", duel=score))
            case Totals(totals, max_total):
                descending = sorted(totals.items(), key=lambda row: (-row[1], row[0]))
                yield _table(
                    (Text("Option"), Text("Total")),
                    (
                        (election.shown(option), Text("{number} of {most}", number=total, most=max_total))
                        for option, total in descending
                    ),
                )
            case Houses():
                yield from _houses(tally_round)
            case Standards():
                yield from _standards(tally_round)
            case _:
                assert_never(tally_round)


def render_pairs(election: BallotSet, duels: Iterable[PairwiseResult]) -> Iterator[Block]:
    """Render the table of pairwise results."""
    yield Heading(Text("Pair by pair"))
    yield _table(
        (Text("Pair"), Text("For"), Text("Against")),
        ((_pair(election, pair), pair.votes, pair.against) for pair in duels),
    )


def _table(head: tuple[LazyText, ...], rows: Iterable[tuple[TextArg, ...]]) -> Table:
    return Table(head, tuple(tuple(Text("{cell}", cell=cell) for cell in row) for row in rows))


def _stage(election: BallotSet, stage: TransferRound, elected: set[int]) -> Iterator[Block]:
    yield Heading(Text("Round {number}: {step}", number=stage.round, step=_step(election, stage)))
    if not stage.votes:
        return

    def format_status(option: int) -> LazyText:
        if option in stage.elected:
            return Text("elected in this round")
        return Text("elected") if option in elected else Text("still in")

    rows = (
        (election.shown(option), amount(votes), format_status(option))
        for option, votes in stage.votes.items()
    )
    yield _table((Text("Option"), Text("Votes"), Text("State")), rows)
    facts: list[tuple[LazyText, LazyText]] = []
    if stage.quota is not None:
        facts.append((Text("Quota"), Text("{votes}", votes=amount(stage.quota))))
    if stage.exhausted:
        facts.append((Text("With no option left"), Text("{votes}", votes=amount(stage.exhausted))))
    if facts:
        yield FieldList(tuple(facts))


def _step(election: BallotSet, stage: TransferRound) -> LazyText:
    match stage.step:
        case RoundAction.FIRST:
            return Text("first preferences")
        case RoundAction.SURPLUS:
            return Text("the surplus of {options} passes on", options=election.shown(*stage.moved))
        case RoundAction.EXCLUSION:
            return Text("{options} excluded", options=election.shown(*stage.moved))
        case RoundAction.LAST:
            return Text("no more options stand than there are seats")
        case RoundAction.MEEK:
            return Text("surpluses pass on")


def _pair(election: BallotSet, duel: PairwiseResult) -> LazyText:
    winner, loser = election.shown(duel.winner), election.shown(duel.loser)
    if duel.votes == duel.against:
        return Text("{one} and {other} are equal", one=winner, other=loser)
    return Text("{winner} beats {loser}", winner=winner, loser=loser)


def _score(election: BallotSet, duel: PairwiseResult) -> LazyText:
    return Text(
        "{pair}, {votes} to {against}", pair=_pair(election, duel), votes=duel.votes, against=duel.against
    )


def _paths(election: BallotSet, paths: Paths) -> Iterator[tuple[LazyText, int, int]]:
    """Yield the path strengths between each pair of options, in the stronger direction first."""
    for option, other in combinations(paths.paths, 2):
        forward, backward = paths.paths[option][other], paths.paths[other][option]
        first, second = (option, other) if forward >= backward else (other, option)
        path = Text("{one} to {other}", one=election.shown(first), other=election.shown(second))
        yield path, max(forward, backward), min(forward, backward)


def _dropped(election: BallotSet, dropped: Dropped) -> LazyText:
    args: dict[str, TextArg] = {"option": election.shown(dropped.dropped), "votes": dropped.votes}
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


def _houses(round: Houses) -> Iterator[Block]:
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
            *(house.name, house.seats, house.yes, house.no, house.abstain, house.absent),
            Code(percent(house.yes, house.seats)),
        )
        for house in round.houses
    )
    yield _table(header, rows)
    yield Paragraph(Text("Motion: {motion}. Its base is all seats of a house.", motion=Code(round.motion)))
    for threshold in round.ways:
        args: dict[str, TextArg] = {
            "one": Code(threshold.one),
            "others": Code(threshold.others),
            "met": _met(met=threshold.met),
        }
        if not threshold.others:
            yield Paragraph(Text("{one} of one house: {met}.", **args))
        elif threshold.others == threshold.one:
            yield Paragraph(Text("{one} of each house: {met}.", **args))
        else:
            yield Paragraph(Text("{one} of one house and {others} of the other: {met}.", **args))


def _standards(round: Standards) -> Iterator[Block]:
    yield Paragraph(
        Text(
            "P-members voting in favour: {votes} of {base} ({share}), at least {limit} needed: {met}.",
            **_share(round.participants),
        )
    )
    yield Paragraph(
        Text(
            "Negative votes of all: {votes} of {base} ({share}), at most {limit} allowed: {met}.",
            **_share(round.negatives),
        )
    )
    yield Paragraph(
        Text(
            "Left out: {abstained} abstentions, {unreasoned} negative votes without technical reasons.",
            abstained=round.abstained,
            unreasoned=round.unreasoned,
        )
    )


def _share(share: Share) -> dict[str, TextArg]:
    return {
        "votes": share.votes,
        "base": share.base,
        "share": Code(percent(share.votes, share.base)),
        "limit": share.limit,
        "met": _met(met=share.met),
    }


def _met(*, met: bool) -> Text:
    return Text("met") if met else Text("not met")


def amount(value: Number) -> TextArg:
    """Format a number of votes for display, such as 20, 20.33316 or 20 1/3."""
    serialized = number(value)
    if isinstance(serialized, int):
        return serialized
    if "/" not in serialized:
        return Code(serialized)
    whole, remainder = divmod(value.numerator, value.denominator)
    part = Fraction(remainder, value.denominator)
    return Text("{whole} {part}", whole=whole, part=part) if whole else part


def percent(votes: int, base: int) -> str:
    """Format a share as a percentage with two decimal places, or a dash if the base is 0.

    The figure is for display only. Thresholds are tested with exact arithmetic.
    """
    return f"{100 * votes / base:.2f}%" if base else "–"
