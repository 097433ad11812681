"""A poll's turnout in words: the one total that every view shows, and the details' row for each stakeholder group."""

from collections.abc import Iterator, Sequence
from typing import Final

from bot.blocks import Tone
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.results import PollResult, ResultRow
from bot.domain.polls.verdict import ResultReason
from bot.i18n import Bold, LazyText, Plural, Text, TextArg
from bot.rendering.phrases import join_commas, join_lines, join_with_overflow_count
from commands.polls.domain.consensus import CONSENSUS_METHODS, has_passed_in_silence
from commands.polls.domain.details import PollDetails
from commands.polls.views import charts, labels
from storage.polls.participation import AwaitedVoter
from storage.polls.polls import Poll

MAX_NAMES_SHOWN: Final = 32
"""In a chat. The stakeholder groups share them."""
QUORUM_REASONS: Final = (ResultReason.NO_QUORUM, ResultReason.TOO_FEW_SECRET_VOTES)
"""The verdicts whose explanation gives the turnout and the quorum."""


def format_turnout(poll: Poll, rows: Sequence[ResultRow]) -> LazyText:
    """Give the figure that a poll's quorum uses: "3 of 6 voted". It includes abstentions and open objections."""
    voted = sum(row.voted_count for row in rows)
    seats = sum(row.eligible_count for row in rows)
    if poll.rules.counts_organizations:
        if poll.method in CONSENSUS_METHODS:
            return Plural(
                "{voted} of {n} organisation responded.",
                "{voted} of {n} organisations responded.",
                voted=voted,
                n=seats,
            )
        return Plural("{voted} of {n} organisation voted.", "{voted} of {n} organisations voted.", voted=voted, n=seats)
    if poll.method in CONSENSUS_METHODS:
        return Text("{voted} of {seats} responded.", voted=voted, seats=seats)
    if poll.method in (VotingMethod.ANSWERS, VotingMethod.AVAILABILITY):
        return Text("{voted} of {seats} answered.", voted=voted, seats=seats)
    return Text("{voted} of {seats} voted.", voted=voted, seats=seats)


def format_final_turnout(poll: Poll, result: PollResult | None) -> LazyText | None:
    """Give the turnout that follows an outcome, or return None if the outcome states it or has no count."""
    if result is None or has_passed_in_silence(poll, result) or result.verdict.reason in QUORUM_REASONS:
        return None
    return format_turnout(poll, [result.overall_row])


def format_group_rows(
    details: PollDetails, rows: Sequence[ResultRow], awaited: Sequence[AwaitedVoter]
) -> LazyText | None:
    """Give the turnout, and one line for each stakeholder group: "Government: 1 of 2, waiting for Ana".

    Args:
        details: The poll, with its result as the rule of disclosure gave it.
        rows: The turnout of each stakeholder group, with its reach if the viewer may know that.
        awaited: Those who have yet to vote or confirm, if the viewer may know their names.
    """
    poll = details.poll
    result = details.result
    total = format_final_turnout(poll, result) if details.has_ended else format_turnout(poll, rows)
    with_totals = charts.list_rows_with_totals(result)
    if result and (merged := result.merged_small_groups_row) and merged in with_totals:
        rows = [*(row for row in rows if row.stakeholder_names[0] not in merged.stakeholder_names), merged]
    if result and result.overall_row.is_withheld and not poll.rules.is_secret:  # One of a shared row has vetoed it.
        rows = [row for row in rows if not row.is_withheld]
    rows = [row for row in rows if row.eligible_count]
    # A row that combines everybody would only repeat the total.
    rows = [row for row in rows if not (row.combined_names and row.eligible_count == details.eligible_count)]
    has_groups = any(name for row in rows for name in row.stakeholder_names)
    lines: list[TextArg] = [Bold(total)] if total else []
    for row in rows:
        missing = [*_list_missing(row, awaited, max(2, MAX_NAMES_SHOWN // len(rows)))]
        if has_groups:
            label = labels.format_row_label(row, is_about_office=bool(poll.participant_numbers))
            count = _format_count(details, row, shows_totals=bool(with_totals) and not row.is_withheld)
            lines.append(Text("{label}: {title}", label=label, title=join_commas([count, *missing])))
        elif missing:  # The total is its count.
            lines.append(Text("{label}: {title}", label=Text("All members"), title=join_commas(missing)))
    return join_lines(*lines) if lines else None


def _format_count(details: PollDetails, row: ResultRow, *, shows_totals: bool) -> LazyText:
    count: LazyText = Text("{voted} of {seats}", voted=row.voted_count, seats=row.eligible_count)
    totals = [
        Text(
            "{n} {item}",
            context="tally",
            n=n,
            item=labels.format_choice_label_after_count(details.poll.options, choice),
        )
        for choice, n in row.totals_by_choice
        if n and shows_totals
    ]
    if not details.has_ended:
        return Text("{name} ({note})", name=count, note=join_commas(totals)) if totals else count
    # Beside a turnout, those who took part without voting would be a second one.
    heard = row.heard_count if details.result and has_passed_in_silence(details.poll, details.result) else 0
    if totals:
        others = Plural("{n} otherwise took part", "{n} otherwise took part", n=heard)
        count = join_commas([*totals, others] if heard else totals)
    elif heard:
        count = Plural("{n} took part", "{n} took part", n=row.voted_count + heard)
    elif not row.voted_count:
        count = _format_no_votes(details, row)
    failing = details.result.verdict.failing_group_names if details.result else ()
    has_failed = row.meets_threshold is False or row.stakeholder_name in failing
    return Text("{word} {text}", word=Bold(count), text=Tone.FAILURE.symbol) if has_failed else count


def _format_no_votes(details: PollDetails, row: ResultRow) -> LazyText:
    """Describe a stakeholder group without a counted vote, claiming no more than is known."""
    # Its members may have only commented, voted on an earlier text, or voted before choosing a stakeholder group.
    has_blank_votes = any("" in other.stakeholder_names and other.voted_count for other in details.turnout_rows)
    if row.heard_count or details.poll.edited_at or has_blank_votes:
        return Text("no vote counted")
    return Text("nobody responded") if details.poll.method in CONSENSUS_METHODS else Text("nobody voted")


def _list_missing(row: ResultRow, awaited: Sequence[AwaitedVoter], max_names: int) -> Iterator[TextArg]:
    voters = [voter for voter in awaited if voter.stakeholder in row.stakeholder_names]
    if row.reach and row.reach.unreached_count:
        yield Bold(Text("{n} not reached", n=row.reach.unreached_count))
    if names := [voter.name for voter in voters if not voter.has_outdated_vote]:
        yield Text("waiting for {names}", names=join_with_overflow_count(names, max_names))
    if names := [voter.name for voter in voters if voter.has_outdated_vote]:
        yield Text("yet to confirm: {names}", names=join_with_overflow_count(names, max_names))
