"""Rendering of the rounds of a count."""

from collections.abc import Iterable, Iterator
from decimal import Decimal
from itertools import combinations
from typing import assert_never

from bot.blocks import Block, FieldList, Heading, Table
from bot.i18n import Code, LazyText, Text, TextArg, to_text
from commands.polls.tally.elections import BallotSet
from commands.polls.tally.outcomes import (
    PairwiseMatrix,
    PairwiseResult,
    RoundAction,
    StrongestPaths,
    TallyRound,
    TransferRound,
    VoteCount,
)
from commands.polls.tally.scottish_stv import DECIMAL_PLACES


def render_rounds(election: BallotSet, rounds: Iterable[TallyRound]) -> Iterator[Block]:
    """Render each round of a count as headings, tables and paragraphs."""
    elected: set[int] = set()
    for tally_round in rounds:
        match tally_round:
            case TransferRound():
                yield from _render_transfer_round(election, tally_round, elected)
                elected.update(tally_round.elected_options)
            case PairwiseMatrix():
                yield from render_pairwise_results(election, tally_round.list_results())
            case StrongestPaths():
                yield Heading(Text("Strongest chains of wins between options"))
                yield _make_table(
                    (Text("Path"), Text("Path strength"), Text("Strength of the opposite path")),
                    _iter_path_rows(election, tally_round),
                )
            case _:
                assert_never(tally_round)


def render_pairwise_results(election: BallotSet, pairs: Iterable[PairwiseResult]) -> Iterator[Block]:
    """Render the table of pairwise results."""
    yield Heading(Text("Pairwise results"))
    yield _make_table(
        (Text("Options compared"), Text("For"), Text("Against")),
        ((_format_pair(election, pair), pair.winner_votes, pair.loser_votes) for pair in pairs),
    )


def _make_table(header: tuple[LazyText, ...], rows: Iterable[tuple[TextArg, ...]]) -> Table:
    return Table(header, (tuple(to_text(cell) for cell in row) for row in rows))


def _render_transfer_round(election: BallotSet, round_: TransferRound, elected: set[int]) -> Iterator[Block]:
    yield Heading(Text("Round {number}: {step}", number=round_.round_number, step=_format_action(election, round_)))
    if not round_.votes_by_option:
        return

    def format_status(option: int) -> LazyText:
        if option in round_.elected_options:
            return Text("elected in this round")
        return Text("elected") if option in elected else Text("still in the running")

    rows = (
        (election.format_options(option), _format_vote_count(votes), format_status(option))
        for option, votes in round_.votes_by_option.items()
    )
    yield _make_table((Text("Option"), Text("Votes"), Text("Status")), rows)
    facts: list[tuple[LazyText, LazyText]] = []
    if round_.quota is not None:
        facts.append((Text("Votes needed to be elected"), to_text(_format_vote_count(round_.quota))))
    if round_.exhausted_votes:
        facts.append(
            (
                Text("Ballots with no ranked options remaining"),
                to_text(_format_vote_count(round_.exhausted_votes)),
            )
        )
    if facts:
        yield FieldList(facts)


def _format_action(election: BallotSet, round_: TransferRound) -> LazyText:
    match round_.action:
        case RoundAction.FIRST_PREFERENCES:
            return Text("first preferences")
        case RoundAction.TRANSFER_SURPLUS:
            return Text(
                "surplus votes of {options} transferred",
                options=election.format_options(*round_.transferred_options),
            )
        case RoundAction.EXCLUSION:
            return Text("{options} eliminated", options=election.format_options(*round_.transferred_options))
        case RoundAction.FILL_REMAINING_SEATS:
            return Text("remaining candidates fill the remaining seats")


def _format_pair(election: BallotSet, pair: PairwiseResult) -> LazyText:
    winner = election.format_options(pair.winner_index)
    loser = election.format_options(pair.loser_index)
    if pair.winner_votes == pair.loser_votes:
        return Text("{one} ties with {other}", one=winner, other=loser)
    return Text("{winner} beats {loser}", winner=winner, loser=loser)


def _iter_path_rows(election: BallotSet, paths: StrongestPaths) -> Iterator[tuple[LazyText, int, int]]:
    """Yield the path strengths between each pair of options, in the stronger direction first."""
    for option, other in combinations(paths.path_strengths, 2):
        forward = paths.path_strengths[option][other]
        backward = paths.path_strengths[other][option]
        first, second = (option, other) if forward >= backward else (other, option)
        path = Text("{one} to {other}", one=election.format_options(first), other=election.format_options(second))
        yield path, max(forward, backward), min(forward, backward)


def _format_vote_count(value: VoteCount) -> TextArg:
    """Format a number of votes exactly, such as 20, 20.33316 or 20 1/3."""
    if value.denominator == 1:
        return value.numerator
    if 10**DECIMAL_PLACES % value.denominator == 0:
        return Code(str(Decimal(value.numerator) / value.denominator))
    whole, part = divmod(value, 1)
    return Text("{whole} {fraction}", whole=whole, fraction=part) if whole else part
