"""Rendering of a complete count: its rounds, its tie-breaks and its result."""

from __future__ import annotations

from collections.abc import Iterator

from bot.blocks import Block, FieldList, Heading, Paragraph, Table
from bot.i18n import Code, LazyText, Plural, Text, to_text
from commands.polls.tally import round_views
from commands.polls.tally.elections import BallotSet
from commands.polls.tally.methods import get_counting_rule
from commands.polls.tally.outcomes import PairwiseMatrix, Tally, Tie, TieBreakMethod, TieSubject


def render_tally(election: BallotSet, rule: str, tally: Tally) -> tuple[Block, ...]:
    """Render a full report of a count, ending with the result."""
    return (
        FieldList(_iter_summary_fields(election, rule)),
        Paragraph(get_counting_rule(rule).description),
        *round_views.render_rounds(election, tally.rounds),
        *map(Paragraph, tally.notes),
        *(Paragraph(_format_tie(election, tie)) for tie in tally.ties),
        *_render_ranking(election, tally),
        Heading(Text("Result")),
        *map(Paragraph, _iter_result_lines(election, rule, tally)),
    )


def _iter_summary_fields(election: BallotSet, rule: str) -> Iterator[tuple[LazyText, LazyText]]:
    if election.title:
        yield Text("Title"), to_text(election.title)
    yield Text("Counting method"), to_text(Code(rule))
    yield Text("Ballots"), to_text(sum(election.ballot_counts.values()))
    yield Text("Options"), to_text(len(election.option_names))
    yield Text("Seats"), to_text(election.seat_count)
    if election.withdrawn_indexes:
        yield Text("Withdrawn"), election.format_options(*sorted(election.withdrawn_indexes))


def _render_ranking(election: BallotSet, tally: Tally) -> Iterator[Block]:
    """Render the full ranking of a pairwise method, whose rounds do not show it."""
    if not any(isinstance(tally_round, PairwiseMatrix) for tally_round in tally.rounds) or len(tally.ranking) < 2:
        return
    yield Heading(Text("Full ranking"))
    rows: list[tuple[LazyText, ...]] = []
    for tier in tally.ranking:
        rank = to_text(len(rows) + 1)
        rows += [(rank, election.format_options(option)) for option in tier]
    yield Table((Text("Rank"), Text("Option")), rows)


def _format_tie(election: BallotSet, tie: Tie) -> LazyText:
    """Describe a tie and how it was broken."""
    tied = election.format_options(*tie.tied_options)
    description = {
        TieSubject.SEAT: Text("{tied} tied for a seat.", tied=tied),
        TieSubject.EXCLUSION: Text("Round {n}: {tied} tied for elimination.", n=tie.round_number, tied=tied),
        TieSubject.SURPLUS: Text("Round {n}: {tied} tied for the most surplus votes.", n=tie.round_number, tied=tied),
    }[tie.subject]
    if tie.selected_option is None:
        return Text("{tie} The tie has not been broken.", tie=description)
    selected = election.format_options(tie.selected_option)
    match tie.break_method:
        case TieBreakMethod.EARLIER_ROUNDS:
            return Text(
                "{tie} {selected} was selected by comparing the vote totals in earlier rounds.",
                tie=description,
                selected=selected,
            )
        case TieBreakMethod.DRAW:
            return Text("{tie} {selected} was selected by a random draw.", tie=description, selected=selected)
        case TieBreakMethod.CASTING_VOTE:
            return Text(
                "{tie} {selected} was selected by a tie-breaking (casting) vote.",
                tie=description,
                selected=selected,
            )
        case TieBreakMethod.IMMATERIAL | TieBreakMethod.UNBROKEN:
            return Text(
                "{tie} {selected} was selected, but the same candidates are elected whichever way this tie is broken.",
                tie=description,
                selected=selected,
            )


def _iter_result_lines(election: BallotSet, rule: str, tally: Tally) -> Iterator[LazyText]:
    if tally.is_motion_carried is not None:
        yield Text("Motion carried.") if tally.is_motion_carried else Text("Motion not carried.")
        return
    elected = [option for option in tally.elected_and_tied_options if option not in tally.tied_options]
    if elected:
        yield Plural(
            "Elected: {options}.",
            "Elected, in order: {options}.",
            n=len(elected),
            options=election.format_options(*elected),
        )
    if not tally.tied_options:
        return
    yield Plural(
        "Undecided: {tied} are tied for {n} seat.",
        "Undecided: {tied} are tied for {n} seats.",
        n=min(election.seat_count, len(election.active_option_indexes)) - len(elected),
        tied=election.format_options(*tally.tied_options),
    )
    if rule == "debian":
        yield Text(
            "This tie must be broken by a casting vote. Run the count again, using {casting} to enter that vote.",
            casting=Code("--casting-vote"),
        )
    else:
        yield Text(
            "A random draw can break the tie. Announce public sources of random numbers, such as future"
            " lottery results. Once the numbers are published, run the count again with {source} for each"
            " source.",
            source=Code("--source"),
        )
