"""Rendering of the minutes.

Each line begins with the bot's own words, and anything that a person wrote is attributed to them.
"""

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
"""The position of lines about what absent members did during the meeting."""


@frozen
class Happened:
    """One line of the minutes: a note, or something that was done during the meeting."""

    place: int
    """The position of its agenda item, or `NO_AGENDA_ITEM`."""
    text: LazyText
    about: str = ""
    """The short id of the entity that it concerns, if any."""
    result: MeetingOutput | None = None


@frozen(kw_only=True)
class Minutes:
    """The compiled minutes of a meeting."""

    meeting: Meeting
    group: str
    topics: Sequence[AgendaItem]
    is_led: bool
    """Whether anyone took up the agenda items. Otherwise it is unknown which were reached."""
    ended_at: datetime | None
    """When a person adjourned the meeting. None if it ended automatically, since the real end is unknown."""
    happened: Sequence[Happened]
    there: Sequence[Attendance]
    excused: Sequence[str]
    members: int
    """The number of members at the time of the meeting."""
    facilitated: Sequence[Attendance]
    approved: Sequence[LazyText] = ()
    """The parts as they were approved. Empty until then."""

    @property
    def is_empty(self) -> bool:
        """Whether nobody attended and nothing was recorded."""
        return not self.there and not self.happened

    def _results(self, result: MeetingOutput) -> list[LazyText]:
        """List the final line about each entity with this kind of result."""
        latest = {
            line.about: line.text
            for line in self.happened
            if line.result is result and line.place != ELSEWHERE
        }
        return [*latest.values()]

    def _proposals(self) -> Iterator[LazyText]:
        """Yield each proposal with its objections and responses, since "Agreed" alone would overstate it."""
        for short_id in dict.fromkeys(
            line.about
            for line in self.happened
            if line.result is MeetingOutput.PROPOSAL and line.place != ELSEWHERE
        ):
            yield from (
                line.text
                for line in self.happened
                if line.about == short_id and line.result in (MeetingOutput.PROPOSAL, None)
            )

    def _came(self) -> LazyText:
        attended = sum(not attendee.is_guest for attendee in self.there)
        if not attended:
            return Text("No member said that they were there.")
        return Text("{n} of {m} came.", n=attended, m=max(attended, self.members))

    def in_short(self) -> LazyText:
        """Format the attendance and the numbers of decisions, proposals and action items."""
        counts = (
            Plural("{n} decision", "{n} decisions", n=len(self._results(MeetingOutput.DECISION))),
            Plural("{n} proposal", "{n} proposals", n=len(self._results(MeetingOutput.PROPOSAL))),
            Plural("{n} action", "{n} actions", n=len(self._results(MeetingOutput.ACTION))),
        )
        results = [count for count in counts if count.n]
        return (
            Text("{came} {brought}.", came=self._came(), brought=join_and(*results))
            if results
            else self._came()
        )

    def card(self) -> tuple[Block, ...]:
        """Render the channel card of the adjourned meeting."""
        heading = Heading(cards.title(self.meeting, self.group))
        footnote = Footnote(Text("{day}.", day=ShortDay(self.meeting.starts_at)), self.meeting.short)
        if self.is_empty:
            state = StatusLine(None, _bold(Text("Did not take place.")), Tone.OVER)
            return (
                heading,
                state,
                ButtonRow((cards.plan_again(self.meeting), *cards.say_here(self.meeting))),
                footnote,
            )
        return (
            heading,
            StatusLine(Text("Ended."), self.in_short(), Tone.DONE),
            ButtonRow((read(self.meeting),)),
            footnote,
        )

    # The text

    def title(self) -> LazyText:
        """Format the meeting's title and date."""
        day = ShortDay(self.meeting.starts_at)
        if self.meeting.about:
            return Text("{about}, {day}", about=self.meeting.about, day=day)
        return Text("{group} met {day}", group=self.group, day=day)

    def _below(self, place: int) -> list[LazyText]:
        return [line.text for line in self.happened if line.place == place]

    def _topic(self, topic: AgendaItem) -> LazyText:
        """Format an item's heading with its source, since anyone can put text on the agenda."""
        name = Bold(Text("{n}. {topic}", n=self.topics.index(topic) + 1, topic=cards.name_of(topic)))
        if topic.about:
            return with_badge(name, Text("{id}", id=join_and(*map(Code, topic.about.split()))))
        if topic.raised_by and all(chair.participant != topic.raised_by for chair in self.facilitated):
            return with_badge(name, Text("from {name}", name=name_or_erased(topic.name)))
        return Text("{title}", title=name)

    def _topics(self) -> Iterator[LazyText]:
        if not self.is_led and len(self.topics) > 1:
            yield Text("Nobody noted which topics were reached.")
        not_reached = []
        for item in self.topics:
            if self._below(item.place) or item.taken_at or not self.is_led:
                yield join_lines(self._topic(item), *self._below(item.place))
            elif not item.is_last:
                not_reached.append(self._topic(item))
        yield from _section(Text("Not reached"), not_reached)

    def _people(self) -> Iterator[LazyText]:
        if self.facilitated:
            names = join_and(*(name_or_erased(attendee.name) for attendee in self.facilitated))
            yield Text("{names} facilitated. {came}", names=names, came=self._came())
        else:
            yield self._came()
        members = (attendee for attendee in self.there if not attendee.is_guest)
        for stakeholder, attendees in groupby(members, key=lambda attendee: attendee.stakeholder):
            label = (
                Text("{group}:", group=StakeholderName(capitalize_first(stakeholder)))
                if stakeholder
                else Text("Members:")
            )
            yield _named(label, [*map(_present, attendees)])
        if guests := [_present(attendee) for attendee in self.there if attendee.is_guest]:
            yield _named(Text("Guests:"), guests)
        if self.excused:
            yield _named(Text("Excused:"), [*map(name_or_erased, self.excused)])

    def _hours(self) -> LazyText:
        began = Deadline(self.meeting.starts_at)
        if self.ended_at is None:
            return Text("Began {began}.", began=began)
        return Text("Began {began}. Ended {ended}.", began=began, ended=Deadline(self.ended_at))

    def results(self) -> Iterator[LazyText]:
        """Yield the sections of decisions and of action items, where there are any."""
        yield from _section(Text("Decisions"), [*self._results(MeetingOutput.DECISION), *self._proposals()])
        yield from _section(Text("Actions"), self._results(MeetingOutput.ACTION))

    def parts(self) -> Sequence[LazyText]:
        """List the parts of the minutes: title, results, each agenda item, then times and attendance.

        Once the minutes are approved, these are the stored parts.
        """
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
        """Format the complete minutes as one text, for copying."""
        first, *others = self.parts()
        return join_lines(first, *(Text("\n{part}", part=part) for part in others))

    def page(self, *, is_member: bool, own: Sequence[Button] = ()) -> tuple[Block, ...]:
        """Render the complete minutes with their approval status, and the viewer's buttons for corrections."""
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
    """Format an attendee's name, adding who named them if they did not say so themselves."""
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
    """Make the button that shows the minutes."""
    return button(meeting, Text("Read minutes"), "meeting show")


def changes(meeting: Meeting, *, was_there: bool, strikes: bool) -> tuple[Button, ...]:
    """Make the buttons with which a member can correct the minutes until they are approved."""
    attendance = cards.come(meeting, Text("I was there"), Answer.HERE)
    if was_there:
        attendance = cards.come(meeting, Text("I was not there"), Answer.CANNOT)
    strike = (button(meeting, Text("Strike note"), "meeting strike"),) if strikes else ()
    return button(meeting, Text("Add correction"), "meeting note"), attendance, *strike


def point_of_order(name: str) -> LazyText:
    """Format the line for a point of order. Its text is left out, because nobody could strike it."""
    return Text("Point of order by {name}.", name=name_or_erased(name))


# Notes


def note(number: int, noted: MinuteNote, *, is_correction: bool) -> LazyText:
    """Format a note or correction with its number and author."""
    name, text = name_or_erased(noted.name), text_or_erased(noted.text)
    if is_correction:
        return Text(
            "Correction {n} by {name}, {day}: {text}", n=number, name=name, day=ShortDay(noted.at), text=text
        )
    return Text("Note {n} by {name}: {text}", n=number, name=name, text=text)


def struck(number: int, noted: MinuteNote, strike: MinuteNote) -> LazyText:
    """Format the line that replaces a struck note, saying who struck it and why."""
    mark = Text("struck by {name}", name=name_or_erased(strike.name))
    text = with_badge(Text("Note {n} by {name}", n=number, name=name_or_erased(noted.name)), mark)
    return (
        Text("{struck} Reason: {why}", struck=text, why=text_or_erased(strike.text)) if strike.text else text
    )


def noted(meeting: Meeting, number: int, text: str) -> tuple[Block, ...]:
    """Render the confirmation that a note is in the minutes, with an Undo button."""
    undo = cards.undo_of(meeting, "meeting strike", note=str(number))
    return StatusLine(Text("In the minutes:"), verbatim(text)), ButtonRow(undo)


def was_struck(meeting: Meeting, number: int, noted: MinuteNote, *, can_undo: bool) -> tuple[Block, ...]:
    """Render the confirmation that a note has been struck from the minutes."""
    undo = (
        (ButtonRow(cards.undo_of(meeting, "meeting strike", note=str(number), back="yes")),)
        if can_undo
        else ()
    )
    return StatusLine(Text("Struck from the minutes:"), note(number, noted, is_correction=False)), *undo
