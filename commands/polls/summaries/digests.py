"""The lines that polls contribute to digests and meeting agendas."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from bot.framework.summaries import SummaryContext, SummaryItem, SummarySection
from bot.i18n import RelativeTime, Text
from commands.polls.handlers.closing.outcome import get_outcome
from commands.polls.models import CARD, PollOutcome
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.verdict import ResultReason
from commands.polls.summaries.participation import silent_groups
from storage.objections import comments
from storage.polls import closed, polls
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

MOST: Final = 100


def decided(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """List the polls of the period in which the group adopted or rejected something."""
    return _ended(context, SummarySection.DECIDED)


def undecided(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """List the polls of the period that ended without an answer. Too few votes are urgent for coordinators."""
    return _ended(context, SummarySection.UNDECIDED)


def _ended(context: SummaryContext[UnitOfWork], section: SummarySection) -> Iterable[SummaryItem]:
    """Yield the polls that ended, or whose outcome was determined, set aside or superseded, in the period.

    A poll whose outcome has yet to be determined is left out.
    """
    for row in closed.news(context.tx, context.group.id, context.since):
        poll = row.poll
        if poll.asks_everybody and poll.state == PollStatus.CLOSED:
            continue
        outcome = get_outcome(context.tx, row)
        urgent = context.coordinates and poll.state == PollStatus.CLOSED and _had_too_few(outcome)
        is_answered = outcome.adopted is not None
        if section is (SummarySection.DECIDED if is_answered else SummarySection.UNDECIDED):
            text = outcome.full if context.coordinates else outcome.brief
            ended_at = row.decision.decided_at if row.decision else poll.ended_at or poll.closes_at
            yield SummaryItem(
                ended_at,
                text,
                title=poll.question,
                card=(CARD, poll.key),
                urgent=urgent,
                short=outcome.decision or poll.short,
            )


def _had_too_few(outcome: PollOutcome) -> bool:
    return not outcome.decision and outcome.result is not None and outcome.result.verdict.no_result


def to_vote_on(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the open polls with their deadlines. Members see only those that still need their vote."""
    person_id = None if context.coordinates else context.person
    for poll in reversed(polls.list_polls(context.tx, context.group.id, PollStatus.OPEN, person_id, MOST)):
        is_done = (poll.asks_everybody and poll.method != VotingMethod.NAMES) or (
            person_id is not None and (poll.place is None or poll.voted)
        )
        if poll.closes_at > context.now and not is_done:  # A poll past its deadline is about to be counted.
            text = Text("Closes {closes}.", closes=RelativeTime(poll.closes_at))
            if poll.method == VotingMethod.NAMES:
                text = Text("Stand by {closes}.", closes=RelativeTime(poll.closes_at))
            subject = "" if poll.method == VotingMethod.AVAILABILITY or poll.is_check_in else poll.short
            yield SummaryItem(
                poll.closes_at,
                text,
                title=poll.question,
                card=(CARD, poll.key),
                about=subject,
                short=poll.short,
                opened_at=poll.opens_at,
            )


def commented(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the number of public comments and responses, until every comment has a response."""
    counts = comments.in_group(context.tx, context.group.id)
    if counts.comments:
        numbers = Text("{n}, {answered} answered.", n=counts.comments, answered=counts.answered)
        yield SummaryItem(context.now, numbers, label=Text("Comments"))


def topics(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the polls that a meeting should take up, because they were tied or had too few votes."""
    for row in closed.news(context.tx, context.group.id, context.since):
        poll = row.poll
        if poll.state == PollStatus.CLOSED and row.decision is None:
            outcome = get_outcome(context.tx, row, public=context.group.public_from is not None)
            if _had_too_few(outcome) or (outcome.result and outcome.result.verdict.case is ResultReason.TIE):
                yield SummaryItem(
                    poll.ended_at or poll.closes_at, outcome.full, title=poll.question, about=poll.short
                )


def coming(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the polls that open in the coming period and, for coordinators, the silent stakeholder groups."""
    for poll in reversed(polls.list_polls(context.tx, context.group.id, PollStatus.SCHEDULED, None, MOST)):
        if poll.opens_at <= context.until and not poll.is_check_in:
            text = Text("Opens {opens}.", opens=RelativeTime(poll.opens_at))
            yield SummaryItem(poll.opens_at, text, title=poll.question)
    if context.coordinates:
        yield from silent_groups(context)
