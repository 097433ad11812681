"""Rendering of a meeting in progress, for participants and for the chair."""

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
"""Agenda items that the menu offers. One more option adjourns the meeting."""
NAMED: Final = 2
"""The number of later speakers who are named on the card."""
_SHORT: Final = 60
"""Characters of an agenda item in a menu."""


@frozen(kw_only=True)
class Running:
    """The current state of a meeting in progress."""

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
        text = Text("Topic {number} of {all}.", number=self._number(self.topic), all=len(self.topics))
        if self.here:
            attendance = Plural("{n} is here.", "{n} are here.", n=self.here)
            text = Text("{topic} {here}", topic=text, here=attendance)
        return Footnote(text, self.meeting.short)

    # For all participants

    def card(self) -> tuple[Block, ...]:
        """Render the channel card. It is headed by the meeting, since an item alone would look like a poll."""
        heading = Heading(cards.title(self.meeting, self.group))
        status = StatusLine(Text("Now:"), self._heading().text, Tone.OPEN)
        buttons = ButtonRow((*self._own(), cards.details(self.meeting)))
        return heading, status, *self._now(), *cards.where(self.meeting), buttons, self._small()

    def details(self, *, is_member: bool) -> tuple[Block, ...]:
        """Render the current item and speakers, with the link and buttons for members or the agenda for others."""
        if not is_member:
            agenda = cards.numbered([*map(cards.topic, self.topics)], len(self.topics))
            return self._heading(), *self._now(), *agenda
        note = button(self.meeting, Text("Add note"), "meeting note")
        order = button(self.meeting, Text("Point of order"), "meeting order")
        buttons = ButtonRow((*self._own(), order, note, *self._actions(), cards.add_topic(self.meeting)))
        return self._heading(), *self._now(), *self._where(), buttons, self._small()

    def _now(self) -> tuple[Block, ...]:
        current, waiting = self.floor.speaks, [*map(_speaker, self.floor.waiting)]
        if current is not None:
            lead = Text("{name} speaks.", name=_speaker(current))
        elif waiting:
            lead = Text("{name} is next.", name=waiting.pop(0))
        else:
            return ()
        if not waiting:
            return (Paragraph(Text("{now}", now=Bold(lead))),)
        others = len(waiting) - NAMED
        more = [Plural("{n} more", "{n} more", n=others)] if others > 0 else []
        return (
            Paragraph(Text("{now} Then: {names}.", now=Bold(lead), names=join_and(*waiting[:NAMED], *more))),
        )

    def _own(self) -> tuple[blocks.Button, ...]:
        speak = button(self.meeting, Text("I want to speak"), "meeting speak")
        return speak, cards.come(self.meeting, Text("I am here"), Answer.HERE)

    def _where(self) -> tuple[Block, ...]:
        link = self.meeting.link
        return (Paragraph(with_label(Text("Where:"), link)),) if link else ()

    def _actions(self) -> Iterator[blocks.Button]:
        # The item covers several overdue action items, which its title does not name.
        if " " in self.topic.about:
            yield blocks.make_button(Text("Show actions"), "action list", self.meeting.group_id)
        yield button(self.meeting, Text("Add action"), "action add")

    # For the chair

    def chair(self, *, on_web: bool) -> tuple[Block, ...]:
        """Render the chair's controls. On the web, where there is no card, add the participants' buttons."""
        meeting = self.meeting
        buttons = (
            self._next_speaker(),  # Shown even if the queue is empty, since this message is not updated.
            button(meeting, Text("Decide"), "meeting decide"),
            *self._actions(),
            button(meeting, Text("Add note"), "meeting note"),
        )
        participant_blocks = (
            (ButtonRow((*self._own(), cards.details(meeting))), self._small()) if on_web else ()
        )
        speakers = Paragraph(join_lines(*self._speakers()))
        return (
            self._heading(),
            speakers,
            ButtonRow(buttons),
            self._next_topic(),
            *self._where(),
            *participant_blocks,
        )

    def _next_speaker(self) -> blocks.Button:
        values = {"after": str(self.floor.turns)}
        return replace(
            button(self.meeting, Text("Next speaker"), "meeting next", **values), style=ButtonStyle.PRIMARY
        )

    def still_wait(self, topic: str) -> tuple[Block, ...]:
        """Render the confirmation before a non-empty speaker queue is cleared.

        `target` is the number of the chosen agenda item, or the keyword that adjourns.
        """
        names = join_and(*(name_or_erased(speech.name) for speech in self.floor.waiting))
        text = Plural(
            "{names} still waits to speak. Close this topic?",
            "{names} still wait to speak. Close this topic?",
            n=len(self.floor.waiting),
            names=names,
        )
        label = Text("End meeting") if topic == END else Text("Next topic")
        return Paragraph(text), ButtonRow((self._next_speaker(), self._take(label, topic, anyway="yes")))

    def _speakers(self) -> Iterator[LazyText]:
        queue = self.floor
        if queue.speaks is not None:
            yield Text("{name} speaks.", name=_speaker(queue.speaks))
        if not queue.waiting:
            yield Text("{nobody}", nobody=Bold(Text("Nobody waits to speak.")))
            return
        first = queue.waiting[0]
        named = Bold(Text("{name} is next.", name=_speaker(first)))
        if queue.reason is None:
            yield Text("{next}", next=named)
        else:
            yield Text("{next} {why}", next=named, why=_why(first, queue.reason))
        if first.about:
            yield Text("About: {text}", text=first.about)

    def _next_topic(self) -> Select:
        """Make the menu of remaining items and adjournment. Each takes one click, on a page too."""
        remaining = [item for item in self.topics if item.taken_at is None][:MOST_PICKED]
        options = [
            self._take(
                Text("{n}. {topic}", n=self._number(item), topic=_cut(name_of(item), item.text)),
                str(self._number(item)),
            )
            for item in remaining
        ]
        return make_command_menu(Text("Next topic"), (*options, self._take(Text("End meeting"), END)))

    def _take(self, label: LazyText, topic: str, **values: str) -> blocks.Button:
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
    """Format why a speaker is next, for the chair to read aloud after their name."""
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


# Confirmations


def wants_to_speak(
    meeting: Meeting, speech: Speech, name: str, *, is_next: bool, is_public: bool, waited: bool
) -> tuple[Block, ...]:
    """Render the confirmation of a request to speak. `name` is empty for the caller's own."""
    status = Text("You are on the list. The card shows who is next.")
    if name:
        status = Text("{name} is on the list.", name=name_or_erased(name))
    elif speech.is_order:
        status = Text("Your point of order goes first.")
    elif is_next:
        status = Text("You speak next.")
    elif waited:
        status = Text("You are already on the list, and keep your place.")
    notice = Text("Who asks to speak is in the minutes.")
    if is_public:
        notice = Text("Who asks to speak is in the minutes, also on the web.")
    subject = (Text("About: {text}", text=speech.about),) if speech.about else ()
    others = {"who": f"#{speech.participant}"} if name else {}
    undo = cards.undo_of(meeting, "meeting order" if speech.is_order else "meeting speak", **others)
    return Paragraph(join_lines(status, *subject, notice)), ButtonRow(undo)


def takes_back(name: str) -> tuple[Block, ...]:
    """Render the confirmation that someone has left the speaker queue. `name` is empty for the caller."""
    if name:
        return (Paragraph(Text("{name} is not on the list any more.", name=name_or_erased(name))),)
    return (Paragraph(Text("You are not on the list any more.")),)


def need_to_lead(meeting: Meeting) -> InboxItem:
    """Render the inbox item that tells the caller that they chair a meeting in progress."""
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
