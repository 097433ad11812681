"""Rendering of liaison requests.

Every group reads the same sentences, with its own short ids and the names that it may see.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from functools import reduce
from typing import Final

from bot import blocks
from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, ListItem, Paragraph, StatusLine, Tone
from bot.frozen import frozen
from bot.i18n import Bold, DueDate, LazyText, Plural, ShortDay, Text, verbatim
from bot.rendering.phrases import end_sentence, join_lines, with_label
from commands.governance.liaisons.rules import Kind
from storage.liaisons import LiaisonRequest, RequestEvent, RequestStatus

_BRIEF: Final = 100
"""Characters of a request's text that are shown in lists."""
FIRST: Final = 5
"""The number of requests on the group's page, and of events in a chat reply."""
_ANOTHER: Final = Text("Another group")


@frozen
class StepReading:
    """An event of a request, as one viewer may see it."""

    step: RequestEvent
    said: LazyText | None
    """The event's text or the members' decision. None if there is none that this viewer may see."""


@frozen
class Reading:
    """A request as one viewer may see it at a given time."""

    request: LiaisonRequest
    text: str
    names: Mapping[int, LazyText]
    """The names of the parties that the viewer may see, by group id."""
    steps: tuple[StepReading, ...]
    at: datetime
    is_stuck: bool
    """Whether the assigned group has been closed."""

    def name(self, group_id: int) -> LazyText:
        """Return a party's name, or "Another group" if the viewer may not see it."""
        return self.names.get(group_id, _ANOTHER)

    @property
    def brief(self) -> str:
        """The request's text, shortened for lists."""
        return _brief(self.text)


def _brief(text: str) -> str:
    return text if len(text) <= _BRIEF else text[:_BRIEF].rstrip() + "…"


def label(request: LiaisonRequest) -> LazyText:
    """Format a request's short id and shortened text for a menu."""
    return Text("{action} {text}", action=request.short, text=_brief(request.text))


# Status

_STAGES: Final[Mapping[RequestStatus, tuple[Text, Tone]]] = {
    RequestStatus.OFFERED: (Text("For anybody", context="request"), Tone.OPEN),
    RequestStatus.WAITING: (Text("Waiting", context="request"), Tone.OPEN),
    RequestStatus.RECEIVED: (Text("Received", context="request"), Tone.OPEN),
    RequestStatus.CONSIDERED: (Text("Members are asked", context="request"), Tone.OPEN),
    RequestStatus.UNDER_WAY: (Text("Under way", context="request"), Tone.OPEN),
    RequestStatus.ANSWERED: (Text("Answered", context="request"), Tone.OPEN),
    RequestStatus.DISPUTED: (Text("Answer not accepted", context="request"), Tone.CARE),
    RequestStatus.DONE: (Text("Answer accepted", context="request"), Tone.DONE),
    RequestStatus.DECLINED: (Text("Given back", context="request"), Tone.NOT),
    RequestStatus.WITHDRAWN: (Text("Withdrawn", context="request"), Tone.OVER),
    RequestStatus.LAPSED: (Text("Nobody took it", context="request"), Tone.OVER),
}


def _state(reading: Reading) -> StatusLine:
    request = reading.request
    sender, due = reading.name(request.asker_id), ShortDay(request.due_at, request.zone)
    if request.left_at:
        return StatusLine(
            Text("It is not with this group any more."), Text("From: {group}.", group=sender), Tone.OVER
        )
    status_label, tone = _STAGES[RequestStatus(request.state)]
    parts: list[LazyText] = [Text("From: {group}.", group=sender)]
    if request.holder_id:
        parts.append(Text("To: {group}.", group=reading.name(request.holder_id)))
    if request.is_open and reading.is_stuck:
        parts.append(Text("That group is closed."))
    elif request.is_late(reading.at):
        parts.append(Text("Late since {day}.", day=due))
        tone = Tone.CARE
    elif request.is_open and request.state != RequestStatus.ANSWERED:
        parts.append(Text("Answer by {day}.", day=due))
    text = reduce(lambda said, sentence: Text("{said} {sentence}", said=said, sentence=sentence), parts)
    return StatusLine(Text("{word}.", word=status_label), text, tone)


def status(reading: Reading) -> LazyText:
    """Format the status, parties and due date: "Received. From: Council. To: Drafting team. Answer by…"."""
    return _state(reading).line


def step_line(reading: Reading, told: StepReading) -> LazyText:
    """Format what a group did, followed by its text."""
    event = told.step
    group, due = reading.name(event.group_id), ShortDay(event.due_at, reading.request.zone)
    match Kind(event.kind):
        case Kind.ASKED:
            action = Text("{group} asked. To: {other}.", group=group, other=reading.name(event.to_id))
        case Kind.OFFERED:
            action = Text("{group} asked anybody.", group=group)
        case Kind.TAKEN:
            action = Text("{group} does it.", group=group)
        case Kind.MOVED:
            action = Text("{group} moved the date to {day}.", group=group, day=due)
        case Kind.CONSULTED:
            action = Text("{group} asked its members.", group=group)
        case Kind.CALLED_OFF:
            action = Text("{group} cancelled its call.", group=group)
        case Kind.PASSED:
            action = Text("{group} passed it on. To: {other}.", group=group, other=reading.name(event.to_id))
        case Kind.REPORTED:
            action = Text("{group} is working on it.", group=group)
        case Kind.ANSWERED if event.poll_key:
            action = Text("{group} answered by a call.", group=group)
        case Kind.ANSWERED:
            action = Text("{group} answered.", group=group)
        case Kind.DISPUTED:
            action = Text("{group} did not accept the answer.", group=group)
        case Kind.ACCEPTED:
            action = Text("{group} accepted the answer.", group=group)
        case Kind.DECLINED:
            action = Text("{group} gave it back.", group=group)
        case Kind.WITHDRAWN:
            action = Text("{group} withdrew it.", group=group)
        case _:
            action = Text("Nobody took it in time.")
    return with_label(action, told.said) if told.said else action


# Buttons


def button(request: LiaisonRequest, words: LazyText, path: str, **chosen: str) -> Button:
    """Make a button that runs a command on this request."""
    return blocks.make_button(words, path, request.group_id, request=request.key, **chosen)


def details(request: LiaisonRequest) -> Button:
    """Make the button that shows a request."""
    return button(request, Text("Details"), "request show")


def answer(request: LiaisonRequest) -> Button:
    """Make the button that responds to a request."""
    return button(request, Text("Answer"), "request answer")


def take(request: LiaisonRequest) -> Button:
    """Make the button that claims an open offer."""
    return button(request, Text("I do it"), "request take")


def mediator(request: LiaisonRequest) -> Button:
    """Make the button that asks for a mediator in a dispute."""
    return button(request, Text("Ask a mediator"), "action mediate")


def all_buttons(request: LiaisonRequest) -> tuple[Button, ...]:
    """Make a button for each action on a request, commonest first. The guards decide which are shown."""
    return (
        take(request),
        button(request, Text("Accept answer"), "request accept"),
        button(request, Text("Not enough"), "request dispute"),
        button(request, Text("Ask members"), "request consult"),
        answer(request),
        button(request, Text("More time"), "request due"),
        button(request, Text("Not us"), "request decline"),
        button(request, Text("Pass on"), "request pass"),
        button(request, Text("Withdraw"), "request withdraw"),
    )


# Single requests


def shown(reading: Reading, buttons: Sequence[Button], *, is_page: bool) -> tuple[Block, ...]:
    """Render a request with its status and history. A chat reply has only the latest events."""
    events = reading.steps if is_page else reading.steps[-FIRST:]
    timezone = reading.request.zone
    history = (
        Text("{day}: {text}", day=ShortDay(event.step.at, timezone), text=step_line(reading, event))
        for event in events
    )
    return (
        Heading(verbatim(reading.text)),
        _state(reading),
        *map(Paragraph, history),
        *((ButtonRow(tuple(buttons)),) if buttons else ()),
    )


def entry(reading: Reading) -> ListItem:
    """Render a request as an item of a list."""
    request = reading.request
    ended_at = None if request.is_open else request.changed_at
    return ListItem(
        request.short,
        verbatim(end_sentence(reading.brief)),
        status(reading),
        request.since,
        ended_at,
        kind=Text("Request"),
    )


def confirmation(word: LazyText, reading: Reading, *buttons: Button, typed: str = "") -> tuple[Block, ...]:
    """Render the confirmation of a change: the saved text and the new status."""
    quoted = (Paragraph(Text("Saved: “{reason}”", reason=typed)),) if typed else ()
    return (
        StatusLine(word, verbatim(end_sentence(reading.brief))),
        *quoted,
        *((ButtonRow(buttons),) if buttons else ()),
        Footnote(status(reading), reading.request.short),
    )


def asks(reading: Reading) -> LazyText:
    """Format the sender's name and the full text of the request."""
    return with_label(Text("{group} asks:", group=reading.name(reading.request.asker_id)), reading.text)


def to_answer(reading: Reading) -> LazyText:
    """Format the inbox text that asks for a response, with the latest event if it adds anything."""
    request, last = reading.request, reading.steps[-1]
    due = DueDate(request.due_at, request.zone)
    when = (
        Text("The answer was due {due}.", due=due)
        if request.is_late(reading.at)
        else Text("Answer by {due}.", due=due)
    )
    is_news = last.step.group_id != request.group_id and last.step.kind != Kind.ASKED
    return join_lines(asks(reading), *((step_line(reading, last),) if is_news else ()), when)


def news(reading: Reading, told: StepReading) -> LazyText:
    """Format a notification of an event, below an excerpt of the request."""
    return join_lines(Text("{text}", text=Bold(reading.brief)), step_line(reading, told))


def is_late(reading: Reading) -> LazyText:
    """Format the notice that a request sent by the group is overdue."""
    return join_lines(Text("{text}", text=Bold(reading.brief)), status(reading))


def on_card(reading: Reading) -> LazyText:
    """Format a request for the pinned card, whose heading tells whether it is overdue."""
    request = reading.request
    text, due = end_sentence(reading.brief), DueDate(request.due_at, request.zone)
    if request.holder_id == request.group_id:
        return Text("{text} For {group}, {due}", text=text, group=reading.name(request.asker_id), due=due)
    assignee = reading.name(request.holder_id) if request.holder_id else Text("Anybody")
    return Text("{text} {group}, {due}", text=text, group=assignee, due=due)


def offer_card(reading: Reading) -> tuple[Block, ...]:
    """Render an offer with its claim button, or with the event that closed it."""
    request = reading.request
    if request.state == RequestStatus.OFFERED and not request.left_at:
        due = Text("Answer by {due}.", due=DueDate(request.due_at, request.zone))
        return Paragraph(asks(reading)), ButtonRow((take(request),)), Footnote(due, request.short)
    closing_kinds = (Kind.TAKEN, Kind.WITHDRAWN, Kind.LAPSED)
    last = next(
        (event for event in reversed(reading.steps) if event.step.kind in closing_kinds), reading.steps[-1]
    )
    return Paragraph(asks(reading)), Footnote(step_line(reading, StepReading(last.step, None)), request.short)


# Lists


def _summary(requests: Sequence[LiaisonRequest], at: datetime) -> Paragraph:
    """Render the totals by status: "38 open. Received: 7. Members are asked: 12."."""
    counts = Counter(request.state for request in requests)
    totals = [(Text("Late", context="request"), sum(request.is_late(at) for request in requests))]
    totals += [(word, counts[stage]) for stage, (word, _) in _STAGES.items()]
    text: LazyText = Text("{text}", text=Bold(Plural("{n} open.", "{n} open.", n=len(requests))))
    for word, number in totals:
        text = Text("{text} {stage}: {k}.", text=text, stage=word, k=number) if number else text
    return Paragraph(text)


def listed(
    readings: Sequence[Reading],
    every: Sequence[LiaisonRequest],
    at: datetime,
    buttons: Sequence[Button],
    *,
    closed: bool,
    is_page: bool,
) -> Iterable[Block]:
    """Render one page of requests. The totals cover `open_requests`, which includes other pages."""
    yield Heading(Text("Requests that are over") if closed else Text("Requests"))
    if not readings:
        yield Paragraph(
            Text("There are no such requests.") if closed or every else Text("No request is open.")
        )
    elif not closed:
        yield _summary(every, at)
    yield from map(entry, readings)
    if readings and not is_page:
        options = ((label(view.request), view.request.key) for view in readings)
        yield blocks.make_select(
            Text("Open a request"), "request show", readings[0].request.group_id, "request", options
        )
    yield ButtonRow(tuple(buttons))


def on_group_page(
    readings: Sequence[Reading], every: Sequence[LiaisonRequest], at: datetime
) -> Iterable[Block]:
    """Render the totals and the first requests for the group's page."""
    yield Heading(Text("Requests"))
    yield _summary(every, at)
    yield from map(entry, readings)
    yield ButtonRow((Button(Text("All requests"), "request list"),))
