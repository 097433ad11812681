"""Participation in polls, by members and by stakeholder groups, for digests."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from datetime import timedelta
from typing import Final

from bot.framework.summaries import StakeholderShare, SummaryContext, SummaryItem
from bot.i18n import StakeholderName, Text
from bot.rendering.role_labels import capitalize_first
from commands.polls.handlers.closing import result_json
from storage.polls import reporting
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

QUARTER: Final = timedelta(days=91)
SILENT_POLL_COUNT: Final = 3
"""Consecutive polls without a vote from a stakeholder group, after which coordinators are told."""


def list_silent_stakeholders(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a warning for each stakeholder group that could have voted in the latest polls but did not."""
    ended = reporting.list_ended_polls(context.tx, context.group.id, context.now - QUARTER)
    last = [poll for poll in ended if poll.state == PollStatus.CLOSED and poll.result][-SILENT_POLL_COUNT:]
    silent = [
        {
            row.stakeholder
            for row in result_json.load_result(poll.result).lines
            if row.available and not row.voted
        }
        for poll in last
    ]
    for name in sorted(filter(None, set.intersection(*silent))) if len(last) == SILENT_POLL_COUNT else ():
        text = Text(
            "{stakeholder} has not voted in the last {n} polls.",
            stakeholder=StakeholderName(capitalize_first(name)),
            n=SILENT_POLL_COUNT,
        )
        yield SummaryItem(last[0].ended_at or context.now, text, is_urgent=True)


def summarize_turnout(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a line that says how many members voted in the period."""
    turnout = reporting.get_combined_turnout(context.tx, context.group.id, context.since)
    if turnout.members:
        text = Text("{n} of {m} members voted in this period.", n=turnout.voted, m=turnout.members)
        yield SummaryItem(context.now, text)


def count_stakeholder_votes(context: SummaryContext[UnitOfWork]) -> Iterable[StakeholderShare]:
    """Yield the number of votes by stakeholder group, in polls that are open or closed in the period.

    Secret polls are included, because who took part is not secret.
    """
    counts = Counter(
        dict(reporting.count_open_votes(context.tx, context.group.id) if context.until >= context.now else ())
    )
    for ended in reporting.list_ended_polls(context.tx, context.group.id, context.since):
        if (
            ended.state == PollStatus.CLOSED
            and ended.result
            and (ended.ended_at or context.now) <= context.until
        ):
            for row in result_json.load_result(ended.result).lines:
                counts[row.stakeholder or ""] += row.voted
    counts.pop("", None)  # Members without a stakeholder group do not affect the balance.
    yield StakeholderShare(Text("Voted"), counts)
