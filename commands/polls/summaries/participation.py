"""TODO."""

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
SILENT: Final = 3
"""Polls in a row without a vote of a stakeholder group: then coordinators hear of it."""


def silent_groups(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Stakeholder groups with people who could have voted in each of the last polls, and did not."""
    ended = reporting.ended(context.tx, context.group.id, context.now - QUARTER)
    last = [poll for poll in ended if poll.state == PollStatus.CLOSED and poll.result][-SILENT:]
    silent = [
        {
            line.stakeholder
            for line in result_json.load_result(poll.result).lines
            if line.available and not line.voted
        }
        for poll in last
    ]
    for name in sorted(filter(None, set.intersection(*silent))) if len(last) == SILENT else ():
        text = Text(
            "{stakeholder} has not voted in the last {n} polls.",
            stakeholder=StakeholderName(capitalize_first(name)),
            n=SILENT,
        )
        yield SummaryItem(last[0].ended_at or context.now, text, urgent=True)


def members_who_voted(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    turnout = reporting.turnout(context.tx, context.group.id, context.since)
    if turnout.members:
        text = Text("{n} of {m} members voted in this period.", n=turnout.voted, m=turnout.members)
        yield SummaryItem(context.now, text)


def shares(context: SummaryContext[UnitOfWork]) -> Iterable[StakeholderShare]:
    """Votes in polls that are open or ended since. It is no secret who took part, not even in a secret poll."""
    counts = Counter(
        dict(reporting.voted(context.tx, context.group.id) if context.until >= context.now else ())
    )
    for ended in reporting.ended(context.tx, context.group.id, context.since):
        if (
            ended.state == PollStatus.CLOSED
            and ended.result
            and (ended.ended_at or context.now) <= context.until
        ):
            for line in result_json.load_result(ended.result).lines:
                counts[line.stakeholder or ""] += line.voted
    counts.pop("", None)  # Who speaks for no stakeholder group is on no side of the balance.
    yield StakeholderShare(Text("Voted"), counts)
