"""What polls tell digests and calendars: results, deadlines, and which stakeholder groups take part."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Final

from bot.calendar_entry import CalendarEntry
from bot.parse.tokenizer import part_of
from bot.reports import Item, MinutesLine, ReportContext, Result, Section, Share
from bot.text import Code, Day, Text, Usual, When
from bot.text.phrases import labelled, sentence, who
from bot.text.seat_words import capital
from commands.poll.results import result_json
from commands.poll.rules.methods import Method
from commands.poll.rules.verdict import Case
from commands.poll.values import CARD, State
from commands.poll.views.result import in_brief, is_advice
from storage.polls import comments, decisions, pending_outcomes, poll_reports, polls
from storage.polls.polls import Poll
from storage.session import Session

MOST: Final = 100
"""Polls that are listed."""
QUARTER: Final = timedelta(days=91)
SILENT: Final = 3
"""Polls in a row without a vote of a stakeholder group: then coordinators hear of it."""


def decided(context: ReportContext[Session]) -> Iterable[Item]:
    """Polls that are over, with what came out."""
    return _ended(context, Section.DECIDED)


def undecided(context: ReportContext[Session]) -> Iterable[Item]:
    """Those without an answer. To coordinators, too few votes are something that needs care."""
    return _ended(context, Section.UNDECIDED)


def _ended(context: ReportContext[Session], section: Section) -> Iterable[Item]:
    """Where a person declares the outcome, nothing is said before."""
    tx, group = context.tx, context.group.id
    left = {each.poll_key for each in pending_outcomes.within(tx, group)}
    left |= {each.poll_key for each in decisions.changed(tx, group, context.since) if each.is_declared}
    for poll in poll_reports.ended(tx, group, context.since):
        if poll.key in left or (poll.asks_everybody and poll.state == State.CLOSED):
            continue
        result = result_json.read(poll.result) if poll.result else None
        decides = result is not None and result.verdict.decides and not is_advice(poll, result)
        urgent = context.coordinates and result is not None and result.verdict.no_result
        if section is not (Section.DECIDED if decides else Section.COMING if urgent else Section.UNDECIDED):
            continue
        text = in_brief(poll, result, counted=context.coordinates)
        ended = poll.ended_at or poll.closes_at
        yield Item(ended, text, title=poll.question, card=(CARD, poll.key), urgent=urgent)


def to_vote_on(context: ReportContext[Session]) -> Iterable[Item]:
    """A member reads of those alone on which they can still vote."""
    member = None if context.coordinates else context.person
    for poll in reversed(polls.listed(context.tx, context.group.id, State.OPEN.value, member, MOST)):
        is_done = poll.asks_everybody or (member is not None and (poll.place is None or poll.voted))
        if poll.closes_at > context.at and not is_done:  # Else it is about to be counted.
            text = Text("Closes {closes}.", closes=When(poll.closes_at))
            card, about = (CARD, poll.key), "" if poll.method == Method.AVAILABILITY else poll.short
            yield Item(poll.closes_at, text, title=poll.question, card=card, about=about)


def commented(context: ReportContext[Session]) -> Iterable[Item]:
    """How many comments there are where everybody is asked for them, until each has its answer."""
    heard = comments.in_group(context.tx, context.group.id)
    if heard.comments:
        numbers = Text("{n}, {answered} answered.", n=heard.comments, answered=heard.answered)
        yield Item(context.at, numbers, label=Text("Comments"))


def topics(context: ReportContext[Session]) -> Iterable[Item]:
    """For a meeting: polls that ended in a tie, or had too few votes for any result."""
    for poll in poll_reports.ended(context.tx, context.group.id, context.since):
        result = result_json.read(poll.result) if poll.state == State.CLOSED and poll.result else None
        if result is not None and (result.verdict.no_result or result.verdict.case is Case.TIE):
            text = in_brief(poll, result, counted=True)
            yield Item(poll.ended_at or poll.closes_at, text, title=poll.question, about=poll.short)


def _told_of(tx: Session, group_id: int, short: str) -> Poll | None:
    number, part = part_of(short, "p")
    return polls.by_number(tx, group_id, number, None, part)


def minutes_of_opened(tx: Session, group_id: int, short: str, name: str) -> MinutesLine | None:
    poll = _told_of(tx, group_id, short)
    if poll is None or poll.state == State.WITHDRAWN:
        return None
    closes = Day(poll.closes_at)
    if poll.agreed_in:
        agreed = labelled(Text("Agreed:"), sentence(poll.question))
        text = Text("{agreed} Objections until {day}.", agreed=agreed, day=closes)
        return MinutesLine(text, short, Result.DECISION)
    text = Text(
        "{name} asked the members until {day}: {question}", name=who(name), day=closes, question=poll.question
    )
    return MinutesLine(text, short)


def minutes_of_closed(tx: Session, group_id: int, short: str, name: str) -> MinutesLine | None:
    """Where a person declares the outcome, that is told instead."""
    poll = _told_of(tx, group_id, short)
    if poll is None or not poll.result or pending_outcomes.of(tx, poll.id) is not None:
        return None
    result = result_json.read(poll.result)
    text = Text("{result} {question}", result=in_brief(poll, result, counted=True), question=poll.question)
    decides = result.verdict.decides and not is_advice(poll, result)
    return MinutesLine(text, short, Result.DECISION if decides else None)


def coming(context: ReportContext[Session]) -> Iterable[Item]:
    """Polls that open; and to coordinators, what had too few votes, and stakeholder groups that are silent."""
    for poll in reversed(polls.listed(context.tx, context.group.id, State.SCHEDULED.value, None, MOST)):
        if poll.opens_at <= context.until:
            text = Text("Opens {opens}.", opens=When(poll.opens_at))
            yield Item(poll.opens_at, text, title=poll.question)
    if context.coordinates:
        yield from _ended(context, Section.COMING)
        yield from _silent(context)


def _silent(context: ReportContext[Session]) -> Iterable[Item]:
    """Stakeholder groups with people who could have voted in each of the last polls, and did not."""
    ended = poll_reports.ended(context.tx, context.group.id, context.at - QUARTER)
    last = [poll for poll in ended if poll.state == State.CLOSED and poll.result][-SILENT:]
    silent = [
        {
            line.stakeholder
            for line in result_json.read(poll.result).lines
            if line.available and not line.voted
        }
        for poll in last
    ]
    for name in sorted(filter(None, set.intersection(*silent))) if len(last) == SILENT else ():
        text = Text(
            "{stakeholder} has not voted in the last {n} polls.", stakeholder=Usual(capital(name)), n=SILENT
        )
        yield Item(last[0].ended_at or context.at, text, urgent=True)


def participation(context: ReportContext[Session]) -> Iterable[Item]:
    turnout = poll_reports.turnout(context.tx, context.group.id, context.since)
    if turnout is not None and turnout.members:
        text = Text("{n} of {m} members voted this week.", n=turnout.voted, m=turnout.members)
        yield Item(context.at, text)


def shares(context: ReportContext[Session]) -> Iterable[Share]:
    """Votes in polls that are open or ended since. It is no secret who took part, not even in a secret poll."""
    counts = Counter(dict(poll_reports.voted(context.tx, context.group.id)))
    for ended in poll_reports.ended(context.tx, context.group.id, context.since):
        if ended.state == State.CLOSED and ended.result:
            for line in result_json.read(ended.result).lines:
                counts[line.stakeholder or ""] += line.voted
    counts.pop("", None)  # Who speaks for no stakeholder group is on no side of the balance.
    yield Share(Text("Voted"), counts)


def dates(tx: Session, group_id: int, since: datetime) -> Iterable[CalendarEntry]:
    """The deadline of each poll: moved when it closed early, cancelled when it was withdrawn."""
    for poll in poll_reports.with_deadline(tx, group_id, since):
        closed = poll.ended_at if poll.state == State.CLOSED else None
        yield CalendarEntry(
            uid=poll.key,
            sequence=poll.entries - 1,
            title=Text("{poll} closes: {question}", poll=Code(poll.short), question=poll.question),
            starts=min(closed or poll.closes_at, poll.closes_at),
            changed=poll.changed_at,
            began=poll.opens_at,
            cancelled=poll.state == State.WITHDRAWN,
        )
