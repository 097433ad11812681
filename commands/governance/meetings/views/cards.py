"""Buttons, cards, confirmations and list items for meetings."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from bot import blocks
from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    Footnote,
    Heading,
    ListItem,
    Paragraph,
    StatusLine,
    Tone,
    make_select,
)
from bot.dates.recurrence import Recurrence
from bot.framework.buttons import make_inverse_buttons
from bot.framework.inbox import InboxItem
from bot.framework.summaries import SummaryItem
from bot.framework.undo import render_ended
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, RelativeTime, ShortDateTime, ShortDay, Text, join_and, verbatim
from bot.models.calendar_event import CalendarEvent
from bot.models.members import Group
from bot.rendering.phrases import (
    and_who_facilitates,
    end_sentence,
    join_lines,
    name_or_erased,
    text_or_erased,
    with_group_name,
    with_label,
)
from commands.governance.meetings.commands import USUAL, Answer
from storage.meetings.agenda_items import AgendaItem
from storage.meetings.meetings import Attendance, Meeting, MeetingSnapshot, MeetingStatus, OwnMeeting

SHOWN = 4
"""Agenda items that are shown on the card."""
MOST_PICKED = 24
"""Meetings that a menu offers."""
_SHORT = 60
"""The longest value that a button carries to prefill a form."""
ANYTHING_ELSE = Text("Anything else")
NOT_PUBLIC = Text("Something from before the group was public")


def button(meeting: Meeting, label: LazyText, path: str, **values: str) -> Button:
    """Make a button that runs a command on this meeting."""
    return blocks.make_button(label, path, meeting.group_id, meeting=meeting.key, **values)


def come(meeting: Meeting, label: LazyText, answer: Answer) -> Button:
    """Make a button that sends an RSVP or records presence."""
    return button(meeting, label, "meeting come", answer=answer.value)


def details(meeting: Meeting) -> Button:
    """Make the button that shows a meeting's details."""
    return button(meeting, Text("Details"), "meeting show")


def add_topic(meeting: Meeting) -> Button:
    """Make the button that adds an agenda item."""
    return button(meeting, Text("Add topic"), "meeting topic")


def _edit(meeting: Meeting) -> Button:
    return button(meeting, Text("Edit"), "meeting edit", window="yes")


def undo_of(meeting: Meeting, path: str, **values: str) -> tuple[Button, ...]:
    """Make an Undo button that runs the inverse command on this meeting."""
    return make_inverse_buttons(path, *button(meeting, Text(""), path, **values).values)


def plan_again(meeting: Meeting, earlier: MeetingSnapshot | None = None) -> Button:
    """Make a button that plans a meeting with the same title and link, or with its `earlier` ones."""
    source = earlier or meeting
    return _plan(Text("Plan again"), meeting.group_id, about=source.about, link=source.link)


def _plan(label: LazyText, group_id: int, **values: str) -> Button:
    """Make a button that opens the scheduling form, prefilled with the values that fit its payload."""
    prefilled = {name: value for name, value in values.items() if 0 < len(value) <= _SHORT}
    return blocks.make_button(label, "meeting open", group_id, **prefilled, window="yes")


def which_hour(group_id: int, day: datetime, about: str, link: str) -> tuple[Block, ...]:
    """Render the question at what time a meeting starts on a day, which is given in UTC."""
    schedule_button = _plan(Text("Plan meeting"), group_id, when=f"{day:%Y-%m-%d}", about=about, link=link)
    return Paragraph(
        Text("At what time does the meeting begin on {day}?", day=ShortDay(day, "UTC"))
    ), ButtonRow((schedule_button,))


def title(meeting: Meeting, group: str) -> LazyText:
    """Format a meeting's title, or a default one with the group's name."""
    return verbatim(meeting.about) if meeting.about else Text("{group} meets", group=group)


def meets(meeting: Meeting, group: str) -> LazyText:
    """Format a meeting's title and start as one sentence."""
    starts = RelativeTime(meeting.starts_at)
    if meeting.about:
        return Text("{about}, {starts}.", about=meeting.about, starts=starts)
    return Text("{group} meets {starts}.", group=group, starts=starts)


def in_menu(meeting: Meeting) -> LazyText:
    """Format a meeting's short id, title and start for a menu."""
    starts = ShortDateTime(meeting.starts_at)
    if meeting.about:
        return Text("{id} {about}, {starts}", id=meeting.short, about=meeting.about, starts=starts)
    return Text("{id} {starts}", id=meeting.short, starts=starts)


# Scheduling


def _clash(beside: Meeting | None) -> Iterator[Block]:
    if beside is not None:
        yield Paragraph(Text("{other} is at the same time.", other=beside.about or beside.short))


def planned(meeting: Meeting, group: str, beside: Meeting | None) -> tuple[Block, ...]:
    """Render the confirmation that a meeting is scheduled, with a warning if it overlaps another."""
    note: LazyText = Text("It is in the calendar.")
    if not meeting.is_posted:
        note = Text("It is in the calendar. The agenda comes a week before.")
    if meeting.rhythm:
        note = Text("It comes {rhythm}. {more}", rhythm=Recurrence(meeting.rhythm).words(), more=note)
    cancel = button(meeting, Text(""), "meeting cancel", series="yes")
    buttons = (*make_inverse_buttons(cancel.path, *cancel.values), _edit(meeting), add_topic(meeting))
    state = StatusLine(Text("Planned:"), meets(meeting, group))
    length = (Paragraph(_lasts(meeting)),) if meeting.lasts != USUAL else ()
    return state, *length, *_clash(beside), Paragraph(note), ButtonRow(buttons)


def edited(
    before: MeetingSnapshot,
    meeting: Meeting,
    group: str,
    reason: str,
    asked: int,
    beside: Meeting | None,
    undo: Sequence[Button],
) -> tuple[Block, ...]:
    """Render the confirmation of an edit. `notified_count` is how many people are asked to respond again."""
    notes: list[LazyText] = []
    if before.starts_at != meeting.starts_at:
        notes.append(Text("It was {starts}.", starts=ShortDateTime(before.starts_at)))
    if before.lasts != meeting.lasts:
        notes.append(_lasts(meeting))
    if before.rhythm != meeting.rhythm:
        recurrence = Recurrence(meeting.rhythm).words()
        notes.append(
            Text("It comes {rhythm}. {more}", rhythm=recurrence, more=Text("It is in the calendar."))
        )
    if asked:
        notes.append(Plural("{n} person is asked again.", "{n} people are asked again.", n=asked))
    confirmation = render_ended(Text("Changed:"), meets(meeting, group), reason)
    return *confirmation, *_clash(beside), *map(Paragraph, notes), ButtonRow(tuple(undo))


def _lasts(meeting: Meeting) -> LazyText:
    return Plural("It lasts {n} minute.", "It lasts {n} minutes.", n=meeting.lasts)


def ask_whether_cancelled(meeting: Meeting, group: str) -> LazyText:
    """Format the question that confirms a cancellation."""
    return Text("Cancel this meeting? {meeting}", meeting=meets(meeting, group))


def cancelled(
    meeting: Meeting, group: str, following: Meeting | None, reason: str, undo: Sequence[Button]
) -> tuple[Block, ...]:
    """Render the confirmation of a cancellation, with the next meeting of the series if there is one."""
    confirmed = render_ended(Text("Cancelled:"), meets(meeting, group), reason)
    if following is None:
        return *confirmed, ButtonRow((*undo, plan_again(meeting)))
    stop = button(following, Text("Cancel that, too"), "meeting cancel", series="yes")
    upcoming = Paragraph(Text("The next one is {starts}.", starts=ShortDateTime(following.starts_at)))
    return *confirmed, upcoming, ButtonRow((*undo, stop))


# The agenda


def to_settle(item: SummaryItem) -> LazyText:
    """Format business that another feature reports as an agenda item."""
    return Text("{title} {text}", title=end_sentence(item.title), text=item.text) if item.title else item.text


def name_of(topic: AgendaItem) -> LazyText:
    """Format an agenda item's title, or a placeholder if it is hidden or erased."""
    if topic.is_hidden:
        return NOT_PUBLIC
    return ANYTHING_ELSE if topic.is_last else text_or_erased(topic.text)


def topic(added: AgendaItem) -> LazyText:
    """Format an agenda item with its author and duration, if it has them."""
    if not added.raised_by:
        return name_of(added)
    text, name = end_sentence(added.text) or text_or_erased(""), name_or_erased(added.name)
    if added.minutes:
        return Text("{text} From {name}, {n} minutes", text=text, name=name, n=added.minutes)
    return Text("{text} From {name}", text=text, name=name)


def topic_added(text: str) -> tuple[Block, ...]:
    """Render the confirmation that an item is on the agenda."""
    return (StatusLine(Text("On the agenda:"), verbatim(text)),)


def numbered(agenda: Sequence[LazyText], most: int) -> Iterator[Block]:
    """Render up to `limit` agenda items as a numbered list, and count the rest."""
    lines: list[LazyText] = [
        Text("{number} {topic}", number=Bold(Text("{n}.", n=number)), topic=item)
        for number, item in enumerate(agenda[:most], 1)
    ]
    if more := len(agenda) - len(lines):
        lines.append(Plural("And {n} more.", "And {n} more.", n=more))
    if lines:
        yield Paragraph(join_lines(*lines))


@frozen(kw_only=True)
class Agenda:
    """What is shown about a meeting that has not begun."""

    meeting: Meeting
    group: str
    topics: Sequence[LazyText]
    minutes: int
    """The total duration of the items that have one."""
    facilitates: Sequence[str]
    answers: Sequence[Attendance]
    why_changed: str

    def _named(self, answer: str) -> list[str]:
        return [attendee.name for attendee in self.answers if attendee.answer == answer]

    @property
    def has_moved(self) -> bool:
        """Whether anyone has yet to respond since the meeting was moved."""
        return bool(self._named(""))

    def _when(self, *facilitates: str) -> LazyText:
        starts, minutes = RelativeTime(self.meeting.starts_at), self.meeting.lasts
        when: LazyText = Text("Begins {starts}, {n} minutes.", starts=starts, n=minutes)
        if self.has_moved:
            when = with_label(Text("New time:"), Text("{starts}, {n} minutes.", starts=starts, n=minutes))
        when = and_who_facilitates(when, facilitates)
        return (
            join_lines(when, with_label(Text("Changed:"), text_or_erased(self.why_changed)))
            if self.why_changed
            else when
        )

    def _small(self) -> Footnote:
        attending, planned = len(self._named(Answer.CAN)), self.meeting.lasts
        text: LazyText = (
            Plural("{n} can come.", "{n} can come.", n=attending)
            if attending
            else Text("Nobody has answered yet.")
        )
        if self.minutes > planned:
            text = Text(
                "{can} {all} minutes planned for {planned}.", can=text, all=self.minutes, planned=planned
            )
        return Footnote(text, self.meeting.short)

    def _answers(self) -> tuple[Button, ...]:
        attend = come(self.meeting, Text("I can come"), Answer.CAN)
        return attend, come(self.meeting, Text("I cannot"), Answer.CANNOT)

    def card(self, titles: Sequence[LazyText], *, is_soon: bool) -> tuple[Block, ...]:
        """Render the channel card with the given item titles. It includes the link if `is_soon`."""
        return (
            Heading(title(self.meeting, self.group)),
            StatusLine(None, self._when(), Tone.OPEN),
            *numbered(titles, SHOWN),
            *(where(self.meeting) if is_soon else ()),
            ButtonRow((*self._answers(), details(self.meeting))),
            self._small(),
        )

    def details(self, *, is_member: bool, changes: bool, removes: bool) -> tuple[Block, ...]:
        """Render the full agenda with the viewer's buttons. Only members see the link and the RSVPs."""
        meeting, text = self.meeting, [self._when(*self.facilitates)]
        if is_member and meeting.link:
            text.append(with_label(Text("Where:"), meeting.link))
        for label, response in ((Text("Can come:"), Answer.CAN), (Text("Cannot:"), Answer.CANNOT)):
            if is_member and (names := self._named(response)):
                text.append(with_label(label, join_and(*names)))
        buttons: tuple[Button, ...] = (*self._answers(), add_topic(meeting)) if is_member else ()
        buttons += (
            (button(meeting, Text("Edit topic"), "meeting retopic"), remove_topic(meeting)) if removes else ()
        )
        if changes:
            text.append(Text("It begins by itself."))
            cancel = button(meeting, Text("Cancel meeting"), "meeting cancel", window="yes")
            buttons = (*buttons, _edit(meeting), cancel)
        return (
            Heading(title(meeting, self.group)),
            Paragraph(join_lines(*text)),
            *numbered((*self.topics, ANYTHING_ELSE), len(self.topics) + 1),
            ButtonRow((*buttons, all_meetings(meeting))),
            self._small(),
        )


def all_meetings(meeting: Meeting) -> Button:
    """Make the button that lists the group's meetings."""
    return blocks.make_button(Text("All meetings"), "meeting list", meeting.group_id)


def cancelled_card(meeting: Meeting, group: str, reason: str, *buttons: Button) -> tuple[Block, ...]:
    """Render the card of a cancelled meeting. With `buttons`, it also serves as its details."""
    starts = Text("{starts}.", starts=ShortDateTime(meeting.starts_at))
    text = Text("{starts} Reason: {why}", starts=starts, why=text_or_erased(reason)) if reason else starts
    return (
        Heading(title(meeting, group)),
        StatusLine(Text("Cancelled."), text, Tone.OVER),
        *([ButtonRow(buttons)] if buttons else []),
        Footnote(Text("Its topics wait for the next meeting."), meeting.short),
    )


# Reminders


def changed(meeting: Meeting, group: str, *, is_cancelled: bool) -> LazyText:
    """Format the notice that a meeting is cancelled or has a new time."""
    label = Text("Cancelled:") if is_cancelled else Text("New time:")
    return with_label(label, meets(meeting, group))


def with_reason(told: LazyText, reason: str) -> LazyText:
    """Append the reason for a change on a new line, if there is one."""
    return join_lines(told, Text("Reason: {reason}", reason=text_or_erased(reason))) if reason else told


def need(own: OwnMeeting, group: str, elsewhere: str, date: CalendarEvent, reason: str) -> InboxItem:
    """Render a meeting for the inbox and the daily message. `reason` is why it was moved or cancelled."""
    meeting, has_changed = own.meeting, own.answer == ""
    push = changed(meeting, group, is_cancelled=date.cancelled) if has_changed else meets(meeting, group)
    text = with_reason(push, reason)
    if not date.cancelled:
        text = _with_link(meeting, text)
    if meeting.about:  # The default title already names the group.
        text = with_group_name(elsewhere, text)
    list_item = entry(meeting, group)
    state = (
        with_label(Text("New time:"), list_item.text)
        if has_changed and not date.cancelled
        else list_item.text
    )
    state = with_reason(state, reason) if date.cancelled else _with_link(meeting, with_reason(state, reason))
    attend = come(meeting, Text("I can come"), Answer.CAN)
    apologize = come(meeting, Text("I cannot"), Answer.CANNOT)
    buttons = (apologize,) if own.answer == Answer.CAN else (attend, apologize)
    return InboxItem(
        text,
        (details(meeting),) if date.cancelled else buttons,
        due=meeting.starts_at,
        push=push,
        at_once=has_changed,
        has_reminder=not date.cancelled,
        has_card=True,
        is_minor=not has_changed,
        date=date,
        page=replace(list_item, text=with_group_name(elsewhere if meeting.about else "", state)),
    )


def without_topics(meeting: Meeting, coming: InboxItem) -> InboxItem:
    """Extend the chair's reminder with the question whether a meeting with an empty agenda goes ahead."""
    question = Text("It has no topics. Shall it take place?")
    confirm = button(meeting, Text("Keep meeting"), "meeting keep")
    cancel = button(meeting, Text("Cancel meeting"), "meeting cancel", window="yes")
    push = Text("{meeting} {asked}", meeting=coming.push or coming.text, asked=question)
    assert isinstance(coming.page, ListItem), "`need` made it"
    list_item = replace(coming.page, text=join_lines(coming.page.text, question))
    buttons = confirm, add_topic(meeting), cancel
    return replace(coming, text=join_lines(coming.text, question), buttons=buttons, push=push, page=list_item)


def event(meeting: Meeting, topics: Sequence[LazyText]) -> tuple[Block, ...]:
    """Render a scheduled event's description. It includes the link, which may be too long for the location."""
    return *numbered(topics, SHOWN), *where(meeting)


def where(meeting: Meeting) -> tuple[Block, ...]:
    """Render the meeting's link or room, if it has one."""
    return (Paragraph(verbatim(meeting.link)),) if meeting.link else ()


def _with_link(meeting: Meeting, told: LazyText) -> LazyText:
    return Text("{told} {link}", told=told, link=meeting.link) if meeting.link else told


# Attendance


def say_here(meeting: Meeting) -> tuple[Button, ...]:
    """Make the button with which the caller says that they are, or were, present."""
    label = Text("I was there") if meeting.ended_at else Text("I am here")
    return (come(meeting, label, Answer.HERE),)


def remove_topic(meeting: Meeting) -> Button:
    """Make the button that removes an agenda item."""
    return button(meeting, Text("Remove topic"), "meeting untopic")


def answered(meeting: Meeting, answer: Answer, name: str) -> tuple[Block, ...]:
    """Render the confirmation of an RSVP. `name` is empty for the caller's own."""
    starts = ShortDateTime(meeting.starts_at)
    if name:
        label = Text("{name} can come:", name=name_or_erased(name))
        label = label if answer is Answer.CAN else Text("{name} cannot come:", name=name_or_erased(name))
        return (StatusLine(label, Text("{starts}.", starts=starts)),)
    if answer is Answer.CAN:
        return (StatusLine(Text("You can come:"), Text("{starts}.", starts=starts)),)
    return (StatusLine(Text("You cannot come:"), Text("{starts}.", starts=starts)),)


def is_here(meeting: Meeting, number: int, name: str, *, public: bool) -> tuple[Block, ...]:
    """Render the confirmation that someone is listed as present. `name` is empty for the caller."""
    others = {"who": f"#{number}"} if name else {}
    undo = ButtonRow(undo_of(meeting, "meeting come", answer=Answer.CANNOT.value, **others))
    match bool(name), public:
        case True, True:
            return Paragraph(
                Text("{name} is in the minutes, also on the web.", name=name_or_erased(name))
            ), undo
        case True, False:
            return Paragraph(Text("{name} is in the minutes.", name=name_or_erased(name))), undo
        case False, True:
            return Paragraph(Text("You are in the minutes, also on the web.")), undo
        case _:
            return Paragraph(Text("You are in the minutes.")), undo


def is_excused(name: str) -> tuple[Block, ...]:
    """Render the confirmation of apologies. `name` is empty for the caller's own."""
    if name:
        return (
            Paragraph(
                Text("{name} is excused. Only members read that in the minutes.", name=name_or_erased(name))
            ),
        )
    return (Paragraph(Text("You are excused. Only members read that in the minutes.")),)


def is_not_here(name: str) -> tuple[Block, ...]:
    """Render the confirmation that someone is not listed as present. `name` is empty for the caller."""
    if name:
        return (Paragraph(Text("{name} is not on the list of who was there.", name=name_or_erased(name))),)
    return (Paragraph(Text("You are not on the list of who was there.")),)


# Lists


def entry(meeting: Meeting, group: str) -> ListItem:
    """Render a meeting as an item of a list."""
    state: LazyText = Text("{day}.", day=ShortDay(meeting.starts_at))
    if meeting.state == MeetingStatus.CANCELLED:
        state = Text("{word} {text}", word=Text("Cancelled."), text=state)
    elif meeting.ended_at is None:
        state = Text("{starts}, {n} minutes.", starts=ShortDateTime(meeting.starts_at), n=meeting.lasts)
    return ListItem(meeting.short, title(meeting, group), state, meeting.planned_at)


def listed(
    group: Group,
    ahead: Sequence[Meeting],
    ended: Sequence[Meeting],
    cancelled: Sequence[Meeting],
    *,
    on_page: Callable[[Meeting], ListItem] | None,
    following: Button | None,
) -> tuple[Block, ...]:
    """Render upcoming, adjourned and cancelled meetings under their headings.

    `render_page_item` renders the items on the web. In a chat, items are not links, so a menu opens a meeting.
    """
    has_menu, render_item = on_page is None, on_page or (lambda meeting: entry(meeting, group.name))
    parts: list[Block] = [Heading(Text("Meetings")), *map(render_item, ahead)]
    if not ahead:
        parts.append(Paragraph(Text("No meeting is planned.")))
    if ended:
        parts += [Heading(Text("Minutes")), *map(render_item, ended)]
    if cancelled:
        parts += [Heading(Text("Cancelled meetings")), *map(render_item, cancelled)]
    if has_menu and (shown := (*ahead, *ended, *cancelled)[:MOST_PICKED]):
        options = ((in_menu(meeting), meeting.key) for meeting in shown)
        parts.append(make_select(Text("Open a meeting"), "meeting show", group.id, "meeting", options))
    buttons = [following] if following else []
    if has_menu and ended:
        buttons.append(blocks.make_button(Text("Latest minutes"), "meeting latest", group.id))
    if has_menu:  # Pages have **New**.
        buttons.append(blocks.make_button(Text("New meeting"), "meeting open", group.id, window="yes"))
    return *parts, ButtonRow(tuple(buttons))


def standing(meeting: Meeting, topics: int) -> LazyText:
    """Format a meeting's start and number of agenda items for the weekly digest."""
    starts = ShortDateTime(meeting.starts_at)
    if not topics:
        return Text("{starts}.", starts=starts)
    return Plural("{starts}. {n} topic.", "{starts}. {n} topics.", n=topics, starts=starts)
