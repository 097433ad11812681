"""TODO."""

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
"""Polls that are listed."""


def decided(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Polls that are over, with what came out."""
    return _ended(context, SummarySection.DECIDED)


def undecided(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Those without an answer. To coordinators, too few votes are something that needs care."""
    return _ended(context, SummarySection.UNDECIDED)


def _ended(context: SummaryContext[UnitOfWork], section: SummarySection) -> Iterable[SummaryItem]:
    """Also what was declared since, set aside or replaced. Where a person declares the outcome, nothing is said
    before."""
    for row in closed.news(context.tx, context.group.id, context.since):
        poll = row.poll
        if poll.asks_everybody and poll.state == PollStatus.CLOSED:
            continue
        outcome = get_outcome(context.tx, row)
        urgent = context.coordinates and poll.state == PollStatus.CLOSED and _had_too_few(outcome)
        is_answered = outcome.adopted is not None
        if section is (SummarySection.DECIDED if is_answered else SummarySection.UNDECIDED):
            text = outcome.full if context.coordinates else outcome.brief
            at = row.decision.decided_at if row.decision else poll.ended_at or poll.closes_at
            yield SummaryItem(
                at,
                text,
                title=poll.question,
                card=(CARD, poll.key),
                urgent=urgent,
                short=outcome.decision or poll.short,
            )


def _had_too_few(outcome: PollOutcome) -> bool:
    return not outcome.decision and outcome.result is not None and outcome.result.verdict.no_result


def to_vote_on(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """A member reads of those alone on which they can still vote."""
    member = None if context.coordinates else context.person
    for poll in reversed(polls.list_polls(context.tx, context.group.id, PollStatus.OPEN, member, MOST)):
        is_done = (poll.asks_everybody and poll.method != VotingMethod.NAMES) or (
            member is not None and (poll.place is None or poll.voted)
        )
        if poll.closes_at > context.now and not is_done:  # Else it is about to be counted.
            text = Text("Closes {closes}.", closes=RelativeTime(poll.closes_at))
            if poll.method == VotingMethod.NAMES:
                text = Text("Stand by {closes}.", closes=RelativeTime(poll.closes_at))
            about = "" if poll.method == VotingMethod.AVAILABILITY or poll.is_check_in else poll.short
            yield SummaryItem(
                poll.closes_at,
                text,
                title=poll.question,
                card=(CARD, poll.key),
                about=about,
                short=poll.short,
                opened_at=poll.opens_at,
            )


def commented(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """How many comments there are where everybody is asked for them, until each has its answer."""
    heard = comments.in_group(context.tx, context.group.id)
    if heard.comments:
        numbers = Text("{n}, {answered} answered.", n=heard.comments, answered=heard.answered)
        yield SummaryItem(context.now, numbers, label=Text("Comments"))


def topics(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For a meeting: polls that ended in a tie, or had too few votes for any result."""
    for row in closed.news(context.tx, context.group.id, context.since):
        poll = row.poll
        if poll.state == PollStatus.CLOSED and row.decision is None:
            outcome = get_outcome(context.tx, row, public=context.group.public_from is not None)
            if _had_too_few(outcome) or (outcome.result and outcome.result.verdict.case is ResultReason.TIE):
                yield SummaryItem(
                    poll.ended_at or poll.closes_at, outcome.full, title=poll.question, about=poll.short
                )


def coming(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Polls that open; and to coordinators, stakeholder groups that are silent."""
    for poll in reversed(polls.list_polls(context.tx, context.group.id, PollStatus.SCHEDULED, None, MOST)):
        if poll.opens_at <= context.until and not poll.is_check_in:
            text = Text("Opens {opens}.", opens=RelativeTime(poll.opens_at))
            yield SummaryItem(poll.opens_at, text, title=poll.question)
    if context.coordinates:
        yield from silent_groups(context)
