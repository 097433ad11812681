"""Rendering of the rounds of a count."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from fractions import Fraction
from itertools import combinations
from typing import assert_never

from bot.blocks import Block, FieldList, Heading, Paragraph, Table
from bot.i18n import Code, LazyText, Text, TextArg, to_text
from commands.polls.tally.elections import BallotSet
from commands.polls.tally.json_output import serialize_vote_count
from commands.polls.tally.outcomes import (
    DroppedOption,
    HousesRound,
    IsoEnquiryRound,
    OptionTotals,
    PairwiseMatrix,
    PairwiseResult,
    RankedPairsRound,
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
                elected.update(tally_round.elected_options)
            case PairwiseMatrix():
                yield from render_pairwise_results(election, tally_round.list_results())
            case StrongestPaths():
                yield Heading(Text("Strongest chains of wins between options"))
                yield _make_table(
                    (Text("Path"), Text("Path strength"), Text("Strength of the opposite path")),
                    _iter_path_rows(election, tally_round),
                )
            case RankedPairsRound(locked, skipped):
                for pair in locked:
                    yield Paragraph(
                        Text(
                            "Head-to-head win confirmed: {pair}.",
                            pair=_format_pair_with_votes(election, pair),
                        )
                    )
                for pair in skipped:
                    score = _format_pair_with_votes(election, pair)
                    yield Paragraph(
                        Text(
                            "Head-to-head win skipped because it contradicts the wins already confirmed: {pair}.",
                            pair=score,
                        )
                    )
            case DroppedOption():
                yield Paragraph(_format_dropped_option(election, tally_round))
            case SchwartzRound(schwartz_set, dropped):
                yield Paragraph(
                    Text(
                        "Options that no option outside this set defeats (Schwartz set): {options}.",
                        options=election.format_options(*schwartz_set),
                    )
                )
                for pair in dropped:
                    score = _format_pair_with_votes(election, pair)
                    yield Paragraph(
                        Text(
                            "The weakest defeat within the unbeaten group of options (Schwartz set) was"
                            " disregarded: {pair}.",
                            pair=score,
                        )
                    )
            case OptionTotals(totals, max_total):
                descending = sorted(totals.items(), key=lambda row: (-row[1], row[0]))
                yield _make_table(
                    (Text("Option"), Text("Total")),
                    (
                        (
                            election.format_options(option),
                            Text("{number} of {maximum}", number=total, maximum=max_total),
                        )
                        for option, total in descending
                    ),
                )
            case HousesRound():
                yield from _render_houses(tally_round)
            case IsoEnquiryRound():
                yield from _render_enquiry(tally_round)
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
        (election.format_options(option), format_vote_count(votes), format_status(option))
        for option, votes in round_.votes_by_option.items()
    )
    yield _make_table((Text("Option"), Text("Votes"), Text("Status")), rows)
    facts: list[tuple[LazyText, LazyText]] = []
    if round_.quota is not None:
        facts.append((Text("Votes needed to be elected"), to_text(format_vote_count(round_.quota))))
    if round_.exhausted_votes:
        facts.append(
            (
                Text("Ballots with no ranked options remaining"),
                to_text(format_vote_count(round_.exhausted_votes)),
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
        case RoundAction.UPDATE_KEEP_FACTORS:
            return Text("elected candidates’ surplus votes transferred")


def _format_pair(election: BallotSet, pair: PairwiseResult) -> LazyText:
    winner = election.format_options(pair.winner_index)
    loser = election.format_options(pair.loser_index)
    if pair.winner_votes == pair.loser_votes:
        return Text("{one} ties with {other}", one=winner, other=loser)
    return Text("{winner} beats {loser}", winner=winner, loser=loser)


def _format_pair_with_votes(election: BallotSet, pair: PairwiseResult) -> LazyText:
    return Text(
        "{pair}, {votes} to {against}",
        pair=_format_pair(election, pair),
        votes=pair.winner_votes,
        against=pair.loser_votes,
    )


def _iter_path_rows(election: BallotSet, paths: StrongestPaths) -> Iterator[tuple[LazyText, int, int]]:
    """Yield the path strengths between each pair of options, in the stronger direction first."""
    for option, other in combinations(paths.path_strengths, 2):
        forward = paths.path_strengths[option][other]
        backward = paths.path_strengths[other][option]
        first, second = (option, other) if forward >= backward else (other, option)
        path = Text("{one} to {other}", one=election.format_options(first), other=election.format_options(second))
        yield path, max(forward, backward), min(forward, backward)


def _format_dropped_option(election: BallotSet, dropped: DroppedOption) -> LazyText:
    args: dict[str, TextArg] = {
        "option": election.format_options(dropped.option_index),
        "votes": dropped.votes_above_default,
    }
    if dropped.failed_requirement == "quorum":
        return Text(
            "{option} does not meet the quorum: {needed} ballots must rank it above the default option,"
            " but only {votes} did.",
            needed=dropped.required_quorum_or_ratio,
            **args,
        )
    if dropped.required_quorum_or_ratio == 1:
        return Text(
            "{option} does not defeat the default option ({votes} votes to {against}).",
            against=dropped.votes_below_default,
            **args,
        )
    return Text(
        "{option} received {votes} votes to {against} against the default option, short of the required"
        " {ratio} to 1 majority.",
        ratio=dropped.required_quorum_or_ratio,
        against=dropped.votes_below_default,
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
            *(
                house.name,
                house.eligible_count,
                house.yes_count,
                house.no_count,
                house.abstention_count,
                house.absent_count,
            ),
            Code(format_vote_share(house.yes_count, house.eligible_count)),
        )
        for house in vote.house_totals
    )
    yield _make_table(header, rows)
    yield Paragraph(
        Text(
            "Motion type: {motion}. Thresholds are based on all seats in each house, not on the votes cast.",
            motion=Code(vote.motion_type),
        )
    )
    for threshold in vote.threshold_checks:
        args: dict[str, TextArg] = {
            "one": Code(threshold.one_house_share),
            "others": Code(threshold.other_houses_share),
            "met": _format_met(met=threshold.is_met),
        }
        if not threshold.other_houses_share:
            yield Paragraph(Text("Threshold of {one} in one voting house: {met}.", **args))
        elif threshold.other_houses_share == threshold.one_house_share:
            yield Paragraph(Text("Threshold of {one} of each GNSO Council house: {met}.", **args))
        else:
            yield Paragraph(Text("Threshold of {one} of one house and {others} of the other: {met}.", **args))


def _render_enquiry(vote: IsoEnquiryRound) -> Iterator[Block]:
    yield Paragraph(
        Text(
            "Participating members (P-members) in favour: {votes} of {base} ({share}). Requirement of at"
            " least {limit}: {met}.",
            **_make_share_arguments(vote.p_member_approval_check),
        )
    )
    yield Paragraph(
        Text(
            "Votes against: {votes} of {base} cast ({share}). Requirement of no more than {limit}: {met}.",
            **_make_share_arguments(vote.negative_vote_check),
        )
    )
    yield Paragraph(
        Text(
            "Excluded from the count: abstentions ({abstained}) and negative votes without technical"
            " reasons ({unreasoned}).",
            abstained=vote.abstention_count,
            unreasoned=vote.unreasoned_negative_count,
        )
    )


def _make_share_arguments(share: ShareCheck) -> dict[str, TextArg]:
    return {
        "votes": share.vote_count,
        "base": share.total_votes,
        "share": Code(format_vote_share(share.vote_count, share.total_votes)),
        "limit": share.share_limit,
        "met": _format_met(met=share.is_met),
    }


def _format_met(*, met: bool) -> Text:
    return Text("met") if met else Text("not met")


def format_vote_count(value: VoteCount) -> TextArg:
    """Format a number of votes for display, such as 20, 20.33316 or 20 1/3."""
    serialized = serialize_vote_count(value)
    if isinstance(serialized, int):
        return serialized
    if "/" not in serialized:
        return Code(serialized)
    whole, remainder = divmod(value.numerator, value.denominator)
    part = Fraction(remainder, value.denominator)
    return Text("{poll} {item}", poll=whole, item=part) if whole else part


def format_vote_share(votes: int, base: int) -> str:
    """Format a share as a percentage with two decimal places, or a dash if the base is 0.

    The figure is for display only. Thresholds are tested with exact arithmetic.
    """
    return f"{100 * votes / base:.2f}%" if base else "–"
