"""What minutes look like. Each line begins with words of ours, and what people typed carries their name."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from itertools import groupby
from typing import Final

from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Paragraph, StatusLine, Tone
from bot.framework.summaries import MeetingOutput
from bot.frozen import frozen
from bot.i18n import (
    Bold,
    Code,
    Deadline,
    LazyText,
    Plural,
    ShortDay,
    StakeholderName,
    Text,
    join_and,
    verbatim,
)
from bot.rendering.phrases import join_lines, name_or_erased, text_or_erased, with_badge, with_label
from bot.rendering.role_labels import capitalize_first
from commands.governance.meetings.commands import Answer
from commands.governance.meetings.views import cards
from commands.governance.meetings.views.cards import button
from storage.meetings.agenda_items import AgendaItem, MinuteNote
from storage.meetings.meetings import Attendance, Meeting

ELSEWHERE: Final = 0
"""In place of a topic: it happened during that hour, and nobody did it who was there."""


@frozen
class Happened:
    """Something that was noted or done. `place` is that of its topic, and `about` the short id of its thing."""

    place: int
    text: LazyText
    about: str = ""
    result: MeetingOutput | None = None


@frozen(kw_only=True)
class Minutes:
    """What came of a meeting."""

    meeting: Meeting
    group: str
    topics: Sequence[AgendaItem]
    is_led: bool
    """Whether somebody went through the topics. Else nobody knows which were reached."""
    ended_at: datetime | None
    """When somebody ended it. Where the clock did, nobody knows when people left."""
    happened: Sequence[Happened]
    there: Sequence[Attendance]
    excused: Sequence[str]
    members: int
    """How many the group had then."""
    facilitated: Sequence[Attendance]
    approved: Sequence[LazyText] = ()
    """Its parts as they were approved."""

    @property
    def is_empty(self) -> bool:
        """Nobody came, and nothing was written."""
        return not self.there and not self.happened

    def _results(self, result: MeetingOutput) -> list[LazyText]:
        """Each thing once, as it came out in the end."""
        found = {
            each.about: each.text
            for each in self.happened
            if each.result is result and each.place != ELSEWHERE
        }
        return [*found.values()]

    def _proposals(self) -> Iterator[LazyText]:
        """Each with its objections and their answers: alone, "Agreed" would say too much."""
        for about in dict.fromkeys(
            each.about
            for each in self.happened
            if each.result is MeetingOutput.PROPOSAL and each.place != ELSEWHERE
        ):
            yield from (
                each.text
                for each in self.happened
                if each.about == about and each.result in (MeetingOutput.PROPOSAL, None)
            )

    def _came(self) -> LazyText:
        came = sum(not each.is_guest for each in self.there)
        if not came:
            return Text("No member said that they were there.")
        return Text("{n} of {m} came.", n=came, m=max(came, self.members))

    def in_short(self) -> LazyText:
        counts = (
            Plural("{n} decision", "{n} decisions", n=len(self._results(MeetingOutput.DECISION))),
            Plural("{n} proposal", "{n} proposals", n=len(self._results(MeetingOutput.PROPOSAL))),
            Plural("{n} action", "{n} actions", n=len(self._results(MeetingOutput.ACTION))),
        )
        brought = [each for each in counts if each.n]
        return (
            Text("{came} {brought}.", came=self._came(), brought=join_and(*brought))
            if brought
            else self._came()
        )

    def card(self) -> tuple[Block, ...]:
        heading = Heading(cards.title(self.meeting, self.group))
        small = Footnote(Text("{day}.", day=ShortDay(self.meeting.starts_at)), self.meeting.short)
        if self.is_empty:
            state = StatusLine(None, _bold(Text("Did not take place.")), Tone.OVER)
            return (
                heading,
                state,
                ButtonRow((cards.plan_again(self.meeting), *cards.say_here(self.meeting))),
                small,
            )
        return (
            heading,
            StatusLine(Text("Ended."), self.in_short(), Tone.DONE),
            ButtonRow((read(self.meeting),)),
            small,
        )

    # The text

    def title(self) -> LazyText:
        day = ShortDay(self.meeting.starts_at)
        if self.meeting.about:
            return Text("{about}, {day}", about=self.meeting.about, day=day)
        return Text("{group} met {day}", group=self.group, day=day)

    def _below(self, place: int) -> list[LazyText]:
        return [each.text for each in self.happened if each.place == place]

    def _topic(self, topic: AgendaItem) -> LazyText:
        """Anybody can add a topic, or ask a question that becomes one. So it says where it is from."""
        name = Bold(Text("{n}. {topic}", n=self.topics.index(topic) + 1, topic=cards.name_of(topic)))
        if topic.about:
            return with_badge(name, Text("{id}", id=join_and(*map(Code, topic.about.split()))))
        if topic.raised_by and all(each.participant != topic.raised_by for each in self.facilitated):
            return with_badge(name, Text("from {name}", name=name_or_erased(topic.name)))
        return Text("{title}", title=name)

    def _topics(self) -> Iterator[LazyText]:
        if not self.is_led and len(self.topics) > 1:
            yield Text("Nobody noted which topics were reached.")
        left = []
        for topic in self.topics:
            if self._below(topic.place) or topic.taken_at or not self.is_led:
                yield join_lines(self._topic(topic), *self._below(topic.place))
            elif not topic.is_last:
                left.append(self._topic(topic))
        yield from _section(Text("Not reached"), left)

    def _people(self) -> Iterator[LazyText]:
        if self.facilitated:
            names = join_and(*(name_or_erased(each.name) for each in self.facilitated))
            yield Text("{names} facilitated. {came}", names=names, came=self._came())
        else:
            yield self._came()
        members = (each for each in self.there if not each.is_guest)
        for stakeholder, some in groupby(members, key=lambda each: each.stakeholder):
            label = (
                Text("{group}:", group=StakeholderName(capitalize_first(stakeholder)))
                if stakeholder
                else Text("Members:")
            )
            yield _named(label, [*map(_present, some)])
        if guests := [_present(each) for each in self.there if each.is_guest]:
            yield _named(Text("Guests:"), guests)
        if self.excused:
            yield _named(Text("Excused:"), [*map(name_or_erased, self.excused)])

    def _hours(self) -> LazyText:
        began = Deadline(self.meeting.starts_at)
        if self.ended_at is None:
            return Text("Began {began}.", began=began)
        return Text("Began {began}. Ended {ended}.", began=began, ended=Deadline(self.ended_at))

    def results(self) -> Iterator[LazyText]:
        yield from _section(Text("Decisions"), [*self._results(MeetingOutput.DECISION), *self._proposals()])
        yield from _section(Text("Actions"), self._results(MeetingOutput.ACTION))

    def parts(self) -> Sequence[LazyText]:
        """The title, decisions and actions, each topic, when it was, and who was there."""
        if self.is_empty:
            return cards.title(self.meeting, self.group), Text("Did not take place.")
        return self.approved or (
            self.title(),
            *self.results(),
            *self._topics(),
            *_section(Text("Also during that time"), self._below(ELSEWHERE)),
            join_lines(self._hours(), *self._people()),
        )

    def text(self) -> LazyText:
        """All of it, to be copied into another place."""
        first, *others = self.parts()
        return join_lines(first, *(Text("\n{part}", part=part) for part in others))

    def page(self, *, is_member: bool, own: Sequence[Button] = ()) -> tuple[Block, ...]:
        """`own`: what this reader can change until they are approved."""
        meeting = self.meeting
        approved = Text("Approved when the next meeting begins.")
        if meeting.approved_at is not None:
            approved = Text("Approved {day}.", day=ShortDay(meeting.approved_at))
        copy = (button(meeting, Text("Copy as text"), "meeting show", part="text"),) if is_member else ()
        first, *others = self.parts()
        buttons = ButtonRow((*own, *copy, cards.all_meetings(meeting)))
        return Heading(first), *map(Paragraph, others), buttons, Footnote(approved, meeting.short)


def _bold(words: LazyText) -> LazyText:
    return Text("{title}", title=Bold(words))


def _section(title: LazyText, texts: Sequence[LazyText]) -> Iterator[LazyText]:
    if texts:
        yield join_lines(_bold(title), *texts)


def _named(label: LazyText, names: Sequence[LazyText]) -> LazyText:
    return with_label(label, Text("{names}.", names=join_and(*names)))


def _present(person: Attendance) -> LazyText:
    """Who did not say so themselves is there on somebody's word."""
    if person.said_by not in (0, person.participant):
        return with_badge(
            name_or_erased(person.name), Text("named by {name}", name=name_or_erased(person.named_by))
        )
    return (
        with_badge(name_or_erased(person.name), Text("guest"))
        if person.is_guest
        else name_or_erased(person.name)
    )


def read(meeting: Meeting) -> Button:
    return button(meeting, Text("Read minutes"), "meeting show")


def changes(meeting: Meeting, *, was_there: bool, strikes: bool) -> tuple[Button, ...]:
    """What a member can do until they are approved."""
    own = cards.come(meeting, Text("I was there"), Answer.HERE)
    if was_there:
        own = cards.come(meeting, Text("I was not there"), Answer.CANNOT)
    strike = (button(meeting, Text("Strike note"), "meeting strike"),) if strikes else ()
    return button(meeting, Text("Add correction"), "meeting note"), own, *strike


def point_of_order(name: str) -> LazyText:
    """Without its words: nobody could strike them."""
    return Text("Point of order by {name}.", name=name_or_erased(name))


# Notes


def note(number: int, noted: MinuteNote, *, is_correction: bool) -> LazyText:
    name, text = name_or_erased(noted.name), text_or_erased(noted.text)
    if is_correction:
        return Text(
            "Correction {n} by {name}, {day}: {text}", n=number, name=name, day=ShortDay(noted.at), text=text
        )
    return Text("Note {n} by {name}: {text}", n=number, name=name, text=text)


def struck(number: int, noted: MinuteNote, strike: MinuteNote) -> LazyText:
    """In its place. `strike`: who struck it, and why."""
    mark = Text("struck by {name}", name=name_or_erased(strike.name))
    text = with_badge(Text("Note {n} by {name}", n=number, name=name_or_erased(noted.name)), mark)
    return (
        Text("{struck} Reason: {why}", struck=text, why=text_or_erased(strike.text)) if strike.text else text
    )


def noted(meeting: Meeting, number: int, text: str) -> tuple[Block, ...]:
    undo = cards.undo_of(meeting, "meeting strike", note=str(number))
    return StatusLine(Text("In the minutes:"), verbatim(text)), ButtonRow(undo)


def was_struck(meeting: Meeting, number: int, noted: MinuteNote, *, can_undo: bool) -> tuple[Block, ...]:
    undo = (
        (ButtonRow(cards.undo_of(meeting, "meeting strike", note=str(number), back="yes")),)
        if can_undo
        else ()
    )
    return StatusLine(Text("Struck from the minutes:"), note(number, noted, is_correction=False)), *undo
