"""What requests look like. Every group reads the same sentences, with its own ids and the names that it may know."""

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
"""Characters of its text among others."""
FIRST: Final = 5
"""Requests on the page of the group, and steps in a chat."""
_ANOTHER: Final = Text("Another group")


@frozen
class StepReading:
    step: RequestEvent
    said: LazyText | None
    """What was written with it, or what members decided. None: nothing that this reader may know."""


@frozen
class Reading:
    """A request as one reader may know it, `at` a moment."""

    request: LiaisonRequest
    text: str
    names: Mapping[int, LazyText]
    """Of the groups on it, by their ids."""
    steps: tuple[StepReading, ...]
    at: datetime
    is_stuck: bool
    """The group that has it was closed."""

    def name(self, group_id: int) -> LazyText:
        return self.names.get(group_id, _ANOTHER)

    @property
    def brief(self) -> str:
        return _brief(self.text)


def _brief(text: str) -> str:
    return text if len(text) <= _BRIEF else text[:_BRIEF].rstrip() + "…"


def label(request: LiaisonRequest) -> LazyText:
    """In a menu."""
    return Text("{action} {text}", action=request.short, text=_brief(request.text))


# How it stands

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
    asker, due = reading.name(request.asker_id), ShortDay(request.due_at, request.zone)
    if request.left_at:
        return StatusLine(
            Text("It is not with this group any more."), Text("From: {group}.", group=asker), Tone.OVER
        )
    stage, tone = _STAGES[RequestStatus(request.state)]
    parts: list[LazyText] = [Text("From: {group}.", group=asker)]
    if request.holder_id:
        parts.append(Text("To: {group}.", group=reading.name(request.holder_id)))
    if request.is_open and reading.is_stuck:
        parts.append(Text("That group is closed."))
    elif request.is_late(reading.at):
        parts.append(Text("Late since {day}.", day=due))
        tone = Tone.CARE
    elif request.is_open and request.state != RequestStatus.ANSWERED:
        parts.append(Text("Answer by {day}.", day=due))
    text = reduce(lambda said, each: Text("{said} {sentence}", said=said, sentence=each), parts)
    return StatusLine(Text("{word}.", word=stage), text, tone)


def status(reading: Reading) -> LazyText:
    """**Received.** From: Council. To: Drafting team. Answer by Wed 30 Jun."""
    return _state(reading).line


def step_line(reading: Reading, told: StepReading) -> LazyText:
    """What a group did, with its words."""
    step = told.step
    group, due = reading.name(step.group_id), ShortDay(step.due_at, reading.request.zone)
    match Kind(step.kind):
        case Kind.ASKED:
            did = Text("{group} asked. To: {other}.", group=group, other=reading.name(step.to_id))
        case Kind.OFFERED:
            did = Text("{group} asked anybody.", group=group)
        case Kind.TAKEN:
            did = Text("{group} does it.", group=group)
        case Kind.MOVED:
            did = Text("{group} moved the date to {day}.", group=group, day=due)
        case Kind.CONSULTED:
            did = Text("{group} asked its members.", group=group)
        case Kind.CALLED_OFF:
            did = Text("{group} cancelled its call.", group=group)
        case Kind.PASSED:
            did = Text("{group} passed it on. To: {other}.", group=group, other=reading.name(step.to_id))
        case Kind.REPORTED:
            did = Text("{group} is working on it.", group=group)
        case Kind.ANSWERED if step.poll_key:
            did = Text("{group} answered by a call.", group=group)
        case Kind.ANSWERED:
            did = Text("{group} answered.", group=group)
        case Kind.DISPUTED:
            did = Text("{group} did not accept the answer.", group=group)
        case Kind.ACCEPTED:
            did = Text("{group} accepted the answer.", group=group)
        case Kind.DECLINED:
            did = Text("{group} gave it back.", group=group)
        case Kind.WITHDRAWN:
            did = Text("{group} withdrew it.", group=group)
        case _:
            did = Text("Nobody took it in time.")
    return with_label(did, told.said) if told.said else did


# Buttons


def button(request: LiaisonRequest, words: LazyText, path: str, **chosen: str) -> Button:
    return blocks.make_button(words, path, request.group_id, request=request.key, **chosen)


def details(request: LiaisonRequest) -> Button:
    return button(request, Text("Details"), "request show")


def answer(request: LiaisonRequest) -> Button:
    return button(request, Text("Answer"), "request answer")


def take(request: LiaisonRequest) -> Button:
    return button(request, Text("I do it"), "request take")


def mediator(request: LiaisonRequest) -> Button:
    return button(request, Text("Ask a mediator"), "action mediate")


def all_buttons(request: LiaisonRequest) -> tuple[Button, ...]:
    """The most usual first. Guards say which of them a reader gets."""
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


# One by one


def shown(reading: Reading, buttons: Sequence[Button], *, is_page: bool) -> tuple[Block, ...]:
    steps = reading.steps if is_page else reading.steps[-FIRST:]
    zone = reading.request.zone
    story = (
        Text("{day}: {text}", day=ShortDay(each.step.at, zone), text=step_line(reading, each))
        for each in steps
    )
    return (
        Heading(verbatim(reading.text)),
        _state(reading),
        *map(Paragraph, story),
        *((ButtonRow(tuple(buttons)),) if buttons else ()),
    )


def entry(reading: Reading) -> ListItem:
    request = reading.request
    ended = None if request.is_open else request.changed_at
    return ListItem(
        request.short,
        verbatim(end_sentence(reading.brief)),
        status(reading),
        request.since,
        ended,
        kind=Text("Request"),
    )


def confirmation(word: LazyText, reading: Reading, *buttons: Button, typed: str = "") -> tuple[Block, ...]:
    """What was saved, and how it stands now."""
    repeated = (Paragraph(Text("Saved: “{reason}”", reason=typed)),) if typed else ()
    return (
        StatusLine(word, verbatim(end_sentence(reading.brief))),
        *repeated,
        *((ButtonRow(buttons),) if buttons else ()),
        Footnote(status(reading), reading.request.short),
    )


def asks(reading: Reading) -> LazyText:
    return with_label(Text("{group} asks:", group=reading.name(reading.request.asker_id)), reading.text)


def to_answer(reading: Reading) -> LazyText:
    """In the inbox of the group that has it. It repeats the last step, unless that says the same."""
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
    return join_lines(Text("{text}", text=Bold(reading.brief)), step_line(reading, told))


def is_late(reading: Reading) -> LazyText:
    return join_lines(Text("{text}", text=Bold(reading.brief)), status(reading))


def on_card(reading: Reading) -> LazyText:
    """On the pinned card, where the title says what is late."""
    request = reading.request
    text, due = end_sentence(reading.brief), DueDate(request.due_at, request.zone)
    if request.holder_id == request.group_id:
        return Text("{text} For {group}, {due}", text=text, group=reading.name(request.asker_id), due=due)
    who = reading.name(request.holder_id) if request.holder_id else Text("Anybody")
    return Text("{text} {group}, {due}", text=text, group=who, due=due)


def offer_card(reading: Reading) -> tuple[Block, ...]:
    request = reading.request
    if request.state == RequestStatus.OFFERED and not request.left_at:
        due = Text("Answer by {due}.", due=DueDate(request.due_at, request.zone))
        return Paragraph(asks(reading)), ButtonRow((take(request),)), Footnote(due, request.short)
    ends = (Kind.TAKEN, Kind.WITHDRAWN, Kind.LAPSED)
    last = next((each for each in reversed(reading.steps) if each.step.kind in ends), reading.steps[-1])
    return Paragraph(asks(reading)), Footnote(step_line(reading, StepReading(last.step, None)), request.short)


# Lists


def _summary(requests: Sequence[LiaisonRequest], at: datetime) -> Paragraph:
    """**38 open.** Received: 7. Members are asked: 12."""
    counts = Counter(request.state for request in requests)
    stages = [(Text("Late", context="request"), sum(request.is_late(at) for request in requests))]
    stages += [(word, counts[stage]) for stage, (word, _) in _STAGES.items()]
    text: LazyText = Text("{text}", text=Bold(Plural("{n} open.", "{n} open.", n=len(requests))))
    for word, number in stages:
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
    """`every`: all open ones, also those on other pages."""
    yield Heading(Text("Requests that are over") if closed else Text("Requests"))
    if not readings:
        yield Paragraph(
            Text("There are no such requests.") if closed or every else Text("No request is open.")
        )
    elif not closed:
        yield _summary(every, at)
    yield from map(entry, readings)
    if readings and not is_page:
        options = ((label(each.request), each.request.key) for each in readings)
        yield blocks.make_select(
            Text("Open a request"), "request show", readings[0].request.group_id, "request", options
        )
    yield ButtonRow(tuple(buttons))


def on_group_page(
    readings: Sequence[Reading], every: Sequence[LiaisonRequest], at: datetime
) -> Iterable[Block]:
    yield Heading(Text("Requests"))
    yield _summary(every, at)
    yield from map(entry, readings)
    yield ButtonRow((Button(Text("All requests"), "request list"),))
