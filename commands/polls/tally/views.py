"""Rendering of a complete count: its rounds, its tie-breaks and its result."""

from __future__ import annotations

from collections.abc import Iterator

from bot.blocks import Block, FieldList, Heading, Paragraph, Table
from bot.i18n import Code, LazyText, Plural, Text
from commands.polls.tally import round_views
from commands.polls.tally.elections import BallotSet
from commands.polls.tally.methods import rule_named
from commands.polls.tally.outcomes import PairwiseMatrix, Tally, Tie, TieBreakMethod, TieSubject


def page(election: BallotSet, rule: str, outcome: Tally) -> tuple[Block, ...]:
    """Render a full report of a count, ending with the result."""
    return (
        FieldList(tuple(_facts(election, rule))),
        Paragraph(rule_named(rule).about),
        *round_views.shown(election, outcome.rounds),
        *map(Paragraph, outcome.notes),
        *(Paragraph(_tie(election, tie)) for tie in outcome.ties),
        *_order(election, outcome),
        Heading(Text("Result")),
        *map(Paragraph, _result(election, rule, outcome)),
    )


def _facts(election: BallotSet, rule: str) -> Iterator[tuple[LazyText, LazyText]]:
    if election.title:
        yield Text("Title"), Text("{title}", title=election.title)
    yield Text("Rule"), Text("{rule}", rule=Code(rule))
    yield Text("Ballots"), Text("{number}", number=sum(election.ballots.values()))
    yield Text("Options"), Text("{number}", number=len(election.options))
    yield Text("Seats"), Text("{number}", number=election.seats)
    if election.withdrawn:
        yield Text("Withdrawn"), election.shown(*sorted(election.withdrawn))


def _order(election: BallotSet, outcome: Tally) -> Iterator[Block]:
    """Render the full ranking of a pairwise method, whose rounds do not show it."""
    if (
        not any(isinstance(tally_round, PairwiseMatrix) for tally_round in outcome.rounds)
        or len(outcome.ranking) < 2
    ):
        return
    yield Heading(Text("The whole order"))
    rows: list[tuple[LazyText, ...]] = []
    for tier in outcome.ranking:
        rank = Text("{number}", number=len(rows) + 1)
        rows += [(rank, election.shown(option)) for option in tier]
    yield Table((Text("Place"), Text("Option")), tuple(rows))


def _tie(election: BallotSet, tie: Tie) -> LazyText:
    """Describe a tie and how it was broken."""
    tied = election.shown(*tie.between)
    description = {
        TieSubject.SEAT: Text("{tied} tied for a seat.", tied=tied),
        TieSubject.EXCLUSION: Text("Round {n}: {tied} tied for being excluded.", n=tie.round, tied=tied),
        TieSubject.SURPLUS: Text(
            "Round {n}: {tied} tied for whose surplus passes on first.", n=tie.round, tied=tied
        ),
    }[tie.over]
    if tie.taken is None:
        return Text("{what} Nothing breaks this tie.", what=description)
    selected = election.shown(tie.taken)
    match tie.by:
        case TieBreakMethod.EARLIER:
            return Text(
                "{what} The earlier rounds told them apart: it was {taken}.", what=description, taken=selected
            )
        case TieBreakMethod.DRAW:
            return Text("{what} The draw fell on {taken}.", what=description, taken=selected)
        case TieBreakMethod.CASTING:
            return Text("{what} The casting vote chose {taken}.", what=description, taken=selected)
        case TieBreakMethod.ALIKE | TieBreakMethod.NOBODY:
            return Text(
                "{what} It was {taken} here. The same are elected in any case.",
                what=description,
                taken=selected,
            )


def _result(election: BallotSet, rule: str, outcome: Tally) -> Iterator[LazyText]:
    if outcome.carried is not None:
        yield Text("Carried.") if outcome.carried else Text("Not carried.")
        return
    elected = [option for option in outcome.winners if option not in outcome.tied]
    if elected:
        yield Plural(
            "Elected: {options}.",
            "Elected, in this order: {options}.",
            n=len(elected),
            options=election.shown(*elected),
        )
    if not outcome.tied:
        return
    yield Plural(
        "Not decided: {tied} tie for {n} seat.",
        "Not decided: {tied} tie for {n} seats.",
        n=min(election.seats, len(election.standing)) - len(elected),
        tied=election.shown(*outcome.tied),
    )
    if rule == "debian":
        yield Text(
            "The elector with the casting vote chooses: count again with {casting}.",
            casting=Code("--casting-vote"),
        )
    else:
        yield Text(
            "A draw can break it: publish its sources, and count again with each as {source}.",
            source=Code("--source"),
        )
