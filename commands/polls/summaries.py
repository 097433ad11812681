"""What polls tell digests and calendars: outcomes and deadlines."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from typing import Final

from bot.framework.email_updates import link_title
from bot.framework.summaries import MeetingOutput, MinutesLine, SummaryContext, SummaryItem, SummarySection
from bot.i18n import Code, RelativeTime, ShortDay, Text
from bot.models.calendar_event import CalendarEvent
from bot.parse.tokenizer import parse_item_id
from bot.rendering.phrases import end_sentence, name_or_erased, with_label
from commands.polls.handlers.closing.determination import leaves_outcome
from commands.polls.handlers.closing.outcome import get_outcome
from commands.polls.handlers.voting.participation import silent_groups
from commands.polls.models import CARD, PollOutcome
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.verdict import ResultReason
from commands.polls.views.labels import join_sentences
from storage.members import people
from storage.objections import comments
from storage.polls import closed, pending_outcomes, polls, reporting
from storage.polls.polls import Poll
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


def _told_of(tx: UnitOfWork, group_id: int, short: str) -> Poll | None:
    number, part = parse_item_id(short, "p")
    poll = polls.find_by_number(tx, group_id, number, None, part)
    return None if poll is None or poll.is_check_in else poll


def minutes_of_opened(tx: UnitOfWork, group_id: int, short: str, name: str) -> MinutesLine | None:
    poll = _told_of(tx, group_id, short)
    if poll is None or poll.state == PollStatus.WITHDRAWN:
        return None
    closes = ShortDay(poll.closes_at)
    if poll.agreed_in:
        agreed = with_label(Text("Agreed:"), link_title(end_sentence(poll.question), group_id, short))
        text = Text("{agreed} Objections until {day}.", agreed=agreed, day=closes)
        if poll.state != PollStatus.CLOSED or pending_outcomes.of(tx, poll.id):
            return MinutesLine(text, short, MeetingOutput.PROPOSAL)
        outcome = _for_minutes(tx, poll)
        return MinutesLine(join_sentences(text, outcome.full), short, _counted_as(outcome))
    question = link_title(poll.question, group_id, short)
    text = Text(
        "{name} asked the members until {day}: {question}",
        name=name_or_erased(name),
        day=closes,
        question=question,
    )
    return MinutesLine(text, short)


def minutes_of_closed(tx: UnitOfWork, group_id: int, short: str, name: str) -> MinutesLine | None:
    """Where a person declares the outcome, that is told instead."""
    poll = _told_of(tx, group_id, short)
    if poll is None or not poll.result or leaves_outcome(poll):
        return None
    return minutes_line(tx, poll)


def minutes_line(tx: UnitOfWork, poll: Poll) -> MinutesLine:
    """What became of it, for the minutes of a meeting."""
    outcome = _for_minutes(tx, poll)
    question = link_title(poll.question, poll.group_id, outcome.decision or poll.short)
    text = Text("{result} {question}", result=outcome.full, question=question)
    return MinutesLine(text, poll.short, _counted_as(outcome))


def _for_minutes(tx: UnitOfWork, poll: Poll) -> PollOutcome:
    """Where the public reads minutes, all read the same of it."""
    return get_outcome(tx, poll, public=people.get_group(tx, poll.group_id).public_from is not None)


def _counted_as(outcome: PollOutcome) -> MeetingOutput | None:
    """A decision is what has a number in the list of decisions, and was not set aside."""
    return MeetingOutput.DECISION if outcome.decision and outcome.adopted is not None else None


def coming(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Polls that open; and to coordinators, stakeholder groups that are silent."""
    for poll in reversed(polls.list_polls(context.tx, context.group.id, PollStatus.SCHEDULED, None, MOST)):
        if poll.opens_at <= context.until and not poll.is_check_in:
            text = Text("Opens {opens}.", opens=RelativeTime(poll.opens_at))
            yield SummaryItem(poll.opens_at, text, title=poll.question)
    if context.coordinates:
        yield from silent_groups(context)


def dates(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """The deadline of each poll: moved when it closed early, cancelled when it was withdrawn."""
    for poll in reporting.with_deadline(tx, group_id, since):
        closed = poll.ended_at if poll.state == PollStatus.CLOSED else None
        yield CalendarEvent(
            uid=poll.key,
            sequence=poll.entries - 1,
            title=Text("{poll} closes: {question}", poll=Code(poll.short), question=poll.question),
            starts=min(closed or poll.closes_at, poll.closes_at),
            changed=poll.changed_at,
            began=poll.opens_at,
            cancelled=poll.state == PollStatus.WITHDRAWN,
        )
