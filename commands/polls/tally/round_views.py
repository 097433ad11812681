"""The rounds of a count for people."""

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
    elected: set[int] = set()
    for one in rounds:
        match one:
            case TransferRound():
                yield from _stage(election, one, elected)
                elected.update(one.elected)
            case PairwiseMatrix():
                yield from render_pairs(election, one.duels())
            case Paths():
                yield Heading(Text("Strongest paths"))
                yield _table((Text("Path"), Text("Strength"), Text("Back")), _paths(election, one))
            case Locking(locked, skipped):
                for duel in locked:
                    yield Paragraph(Text("Locked in: {duel}.", duel=_score(election, duel)))
                for duel in skipped:
                    score = _score(election, duel)
                    yield Paragraph(Text("Skipped, since it would close a circle: {duel}.", duel=score))
            case Dropped():
                yield Paragraph(_dropped(election, one))
            case Schwartz(members, dropped):
                yield Paragraph(Text("Schwartz set: {options}.", options=election.shown(*members)))
                for duel in dropped:
                    score = _score(election, duel)
                    yield Paragraph(Text("Dropped, as the weakest defeat in it: {duel}.", duel=score))
            case Totals(totals, most):
                most_first = sorted(totals.items(), key=lambda row: (-row[1], row[0]))
                yield _table(
                    (Text("Option"), Text("Total")),
                    (
                        (election.shown(option), Text("{number} of {most}", number=total, most=most))
                        for option, total in most_first
                    ),
                )
            case Houses():
                yield from _houses(one)
            case Standards():
                yield from _standards(one)
            case _:
                assert_never(one)


def render_pairs(election: BallotSet, duels: Iterable[PairwiseResult]) -> Iterator[Block]:
    """Render the table of pairwise results."""
    yield Heading(Text("Pair by pair"))
    yield _table(
        (Text("Pair"), Text("For"), Text("Against")),
        ((_pair(election, duel), duel.votes, duel.against) for duel in duels),
    )


def _table(head: tuple[LazyText, ...], rows: Iterable[tuple[TextArg, ...]]) -> Table:
    return Table(head, tuple(tuple(Text("{cell}", cell=cell) for cell in row) for row in rows))


def _stage(election: BallotSet, stage: TransferRound, elected: set[int]) -> Iterator[Block]:
    yield Heading(Text("Round {number}: {step}", number=stage.round, step=_step(election, stage)))
    if not stage.votes:
        return

    def state(option: int) -> LazyText:
        if option in stage.elected:
            return Text("elected in this round")
        return Text("elected") if option in elected else Text("still in")

    rows = ((election.shown(option), amount(votes), state(option)) for option, votes in stage.votes.items())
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
    """Both ways between two options, the stronger one first."""
    for one, other in combinations(paths.paths, 2):
        there, back = paths.paths[one][other], paths.paths[other][one]
        first, second = (one, other) if there >= back else (other, one)
        path = Text("{one} to {other}", one=election.shown(first), other=election.shown(second))
        yield path, max(there, back), min(there, back)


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
    head = (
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
    yield _table(head, rows)
    yield Paragraph(Text("Motion: {motion}. Its base is all seats of a house.", motion=Code(round.motion)))
    for way in round.ways:
        args: dict[str, TextArg] = {
            "one": Code(way.one),
            "others": Code(way.others),
            "met": _met(met=way.met),
        }
        if not way.others:
            yield Paragraph(Text("{one} of one house: {met}.", **args))
        elif way.others == way.one:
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
    """Votes as people read them: 20, 20.33316, or 20 1/3."""
    written = number(value)
    if isinstance(written, int) or "/" not in written:
        return written if isinstance(written, int) else Code(written)
    whole, rest = divmod(value.numerator, value.denominator)
    part = Fraction(rest, value.denominator)
    return Text("{whole} {part}", whole=whole, part=part) if whole else part


def percent(votes: int, base: int) -> str:
    """With two decimal places, for people. Nothing is decided by it."""
    return f"{100 * votes / base:.2f}%" if base else "–"
