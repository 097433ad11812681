"""What a meeting looks like while it runs: to everybody, and to who facilitates."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from bot import blocks
from bot.blocks import Block, ButtonRow, ButtonStyle, Footnote, Heading, Paragraph, Select, StatusLine, Tone
from bot.framework.buttons import make_command_menu
from bot.framework.inbox import InboxItem
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, StakeholderName, Text, join_and, verbatim
from bot.rendering.phrases import join_lines, name_or_erased, with_badge, with_label
from bot.rendering.role_labels import capitalize_first
from commands.governance.meetings.commands import END, Answer
from commands.governance.meetings.rules.speaking_order import Floor, Reason
from commands.governance.meetings.views import cards
from commands.governance.meetings.views.cards import button, name_of
from storage.meetings.agenda_items import AgendaItem
from storage.meetings.meetings import Meeting
from storage.meetings.speakers import Speech

MOST_PICKED: Final = 24
"""Topics in a menu. One entry more ends the meeting."""
NAMED: Final = 2
"""Of those who speak later, so many are named on the card."""
_SHORT: Final = 60
"""Characters of a topic in a menu."""


@frozen(kw_only=True)
class Running:
    """A meeting that runs, at a topic."""

    meeting: Meeting
    group: str
    topics: Sequence[AgendaItem]
    topic: AgendaItem
    here: int
    floor: Floor

    def _heading(self) -> Heading:
        return Heading(Text("{n}. {topic}", n=self._number(self.topic), topic=name_of(self.topic)))

    def _number(self, topic: AgendaItem) -> int:
        return self.topics.index(topic) + 1

    def _small(self) -> Footnote:
        small = Text("Topic {number} of {all}.", number=self._number(self.topic), all=len(self.topics))
        if self.here:
            here = Plural("{n} is here.", "{n} are here.", n=self.here)
            small = Text("{topic} {here}", topic=small, here=here)
        return Footnote(small, self.meeting.short)

    # For everybody

    def card(self) -> tuple[Block, ...]:
        """The meeting comes first: a topic alone would look like a poll."""
        heading = Heading(cards.title(self.meeting, self.group))
        now = StatusLine(Text("Now:"), self._heading().text, Tone.OPEN)
        buttons = ButtonRow((*self._own(), cards.details(self.meeting)))
        return heading, now, *self._now(), *cards.where(self.meeting), buttons, self._small()

    def details(self, *, is_member: bool) -> tuple[Block, ...]:
        """Only members read where it is."""
        if not is_member:
            agenda = cards.numbered([*map(cards.topic, self.topics)], len(self.topics))
            return self._heading(), *self._now(), *agenda
        note = button(self.meeting, Text("Add note"), "meeting note")
        order = button(self.meeting, Text("Point of order"), "meeting order")
        buttons = ButtonRow((*self._own(), order, note, *self._actions(), cards.add_topic(self.meeting)))
        return self._heading(), *self._now(), *self._where(), buttons, self._small()

    def _now(self) -> tuple[Block, ...]:
        """Who speaks, and who does next."""
        speaks, waiting = self.floor.speaks, [*map(_speaker, self.floor.waiting)]
        if speaks is not None:
            now = Text("{name} speaks.", name=_speaker(speaks))
        elif waiting:
            now = Text("{name} is next.", name=waiting.pop(0))
        else:
            return ()
        if not waiting:
            return (Paragraph(Text("{now}", now=Bold(now))),)
        others = len(waiting) - NAMED
        more = [Plural("{n} more", "{n} more", n=others)] if others > 0 else []
        return (
            Paragraph(Text("{now} Then: {names}.", now=Bold(now), names=join_and(*waiting[:NAMED], *more))),
        )

    def _own(self) -> tuple[blocks.Button, ...]:
        """What everybody says of themselves."""
        speak = button(self.meeting, Text("I want to speak"), "meeting speak")
        return speak, cards.come(self.meeting, Text("I am here"), Answer.HERE)

    def _where(self) -> tuple[Block, ...]:
        link = self.meeting.link
        return (Paragraph(with_label(Text("Where:"), link)),) if link else ()

    def _actions(self) -> Iterator[blocks.Button]:
        if " " in self.topic.about:  # The late ones, which its title does not name.
            yield blocks.make_button(Text("Show actions"), "action list", self.meeting.group_id)
        yield button(self.meeting, Text("Add action"), "action add")

    # For who facilitates

    def chair(self, *, on_web: bool) -> tuple[Block, ...]:
        """`on_web`: there is no card beside it."""
        meeting = self.meeting
        buttons = (
            self._next_speaker(),  # Also if nobody waits yet: this message does not change by itself.
            button(meeting, Text("Decide"), "meeting decide"),
            *self._actions(),
            button(meeting, Text("Add note"), "meeting note"),
        )
        own = (ButtonRow((*self._own(), cards.details(meeting))), self._small()) if on_web else ()
        speakers = Paragraph(join_lines(*self._speakers()))
        return self._heading(), speakers, ButtonRow(buttons), self._next_topic(), *self._where(), *own

    def _next_speaker(self) -> blocks.Button:
        values = {"after": str(self.floor.turns)}
        return replace(
            button(self.meeting, Text("Next speaker"), "meeting next", **values), style=ButtonStyle.PRIMARY
        )

    def still_wait(self, topic: str) -> tuple[Block, ...]:
        """The question before the list of speakers is emptied. `topic`: what was chosen, a number or the end."""
        names = join_and(*(name_or_erased(each.name) for each in self.floor.waiting))
        text = Plural(
            "{names} still waits to speak. Close this topic?",
            "{names} still wait to speak. Close this topic?",
            n=len(self.floor.waiting),
            names=names,
        )
        label = Text("End meeting") if topic == END else Text("Next topic")
        return Paragraph(text), ButtonRow((self._next_speaker(), self._take(label, topic, anyway="yes")))

    def _speakers(self) -> Iterator[LazyText]:
        floor = self.floor
        if floor.speaks is not None:
            yield Text("{name} speaks.", name=_speaker(floor.speaks))
        if not floor.waiting:
            yield Text("{nobody}", nobody=Bold(Text("Nobody waits to speak.")))
            return
        first = floor.waiting[0]
        named = Bold(Text("{name} is next.", name=_speaker(first)))
        if floor.reason is None:
            yield Text("{next}", next=named)
        else:
            yield Text("{next} {why}", next=named, why=_why(first, floor.reason))
        if first.about:
            yield Text("About: {text}", text=first.about)

    def _next_topic(self) -> Select:
        """What was not taken yet, then the end. Each of them takes one press, also on a page."""
        left = [each for each in self.topics if each.taken_at is None][:MOST_PICKED]
        taken = [
            self._take(
                Text("{n}. {topic}", n=self._number(each), topic=_cut(name_of(each), each.text)),
                str(self._number(each)),
            )
            for each in left
        ]
        return make_command_menu(Text("Next topic"), (*taken, self._take(Text("End meeting"), END)))

    def _take(self, label: LazyText, topic: str, **values: str) -> blocks.Button:
        """`topic`: the number of the one to which it leads, or the end."""
        after = str(self.topic.place)
        return button(self.meeting, label, "meeting take", topic=topic, after=after, **values)


def _speaker(speech: Speech) -> LazyText:
    name = (
        with_badge(name_or_erased(speech.name), Text("guest"))
        if speech.is_guest
        else name_or_erased(speech.name)
    )
    return with_badge(name, Text("point of order")) if speech.is_order else name


def _cut(name: LazyText, text: str) -> LazyText:
    return verbatim(f"{text[:_SHORT].rstrip()}…") if len(text) > _SHORT else name


def _why(first: Speech, reason: Reason) -> LazyText:
    """For the facilitator to say aloud, behind the name of who is next."""
    group = first.stakeholder
    match reason:
        case Reason.ORDER:
            return Text("A point of order goes first.")
        case Reason.FIRST:
            return Text("Nobody asked earlier.")
        case Reason.NEW:
            return Text("Who asked earlier has spoken already.")
        case Reason.GROUP_NEW if group:
            return Text("{group} has not spoken yet.", group=StakeholderName(capitalize_first(group)))
        case Reason.GROUP_LESS if group:
            return Text("{group} has spoken less often.", group=StakeholderName(capitalize_first(group)))
        case Reason.NAMED:
            return Text("This was announced before.")
        case _:
            return Text("People without a stakeholder group have spoken less often.")


# What people read who press


def wants_to_speak(
    meeting: Meeting, speech: Speech, name: str, *, is_next: bool, is_public: bool, waited: bool
) -> tuple[Block, ...]:
    """`name` of somebody else, or empty. `waited`: they were on the list before."""
    said = Text("You are on the list. The card shows who is next.")
    if name:
        said = Text("{name} is on the list.", name=name_or_erased(name))
    elif speech.is_order:
        said = Text("Your point of order goes first.")
    elif is_next:
        said = Text("You speak next.")
    elif waited:
        said = Text("You are already on the list, and keep your place.")
    there = Text("Who asks to speak is in the minutes.")
    if is_public:
        there = Text("Who asks to speak is in the minutes, also on the web.")
    about = (Text("About: {text}", text=speech.about),) if speech.about else ()
    others = {"who": f"#{speech.participant}"} if name else {}
    undo = cards.undo_of(meeting, "meeting order" if speech.is_order else "meeting speak", **others)
    return Paragraph(join_lines(said, *about, there)), ButtonRow(undo)


def takes_back(name: str) -> tuple[Block, ...]:
    if name:
        return (Paragraph(Text("{name} is not on the list any more.", name=name_or_erased(name))),)
    return (Paragraph(Text("You are not on the list any more.")),)


def need_to_lead(meeting: Meeting) -> InboxItem:
    """In the inbox."""
    text = Text("A meeting runs, and you facilitate.")
    if meeting.about:
        text = Text("{meeting} runs, and you facilitate.", meeting=meeting.about)
    return InboxItem(
        text,
        (button(meeting, Text("Open meeting"), "meeting show"),),
        due=meeting.ends_at,
        expires=meeting.ends_at,
        at_once=False,
        key=f"{meeting.key} chair",
        page=meeting.short,
    )
