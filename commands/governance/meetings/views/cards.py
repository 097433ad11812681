"""What meetings look like: the card, the agenda, who comes, and the minutes."""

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
"""Topics on the card."""
MOST_PICKED = 24
"""Topics in a menu. One entry more ends the meeting."""
_SHORT = 60
"""Characters of a topic in a menu."""
ANYTHING_ELSE = Text("Anything else")
NOT_PUBLIC = Text("Something from before the group was public")


def button(meeting: Meeting, label: LazyText, path: str, **values: str) -> Button:
    """A button of this very meeting."""
    return blocks.make_button(label, path, meeting.group_id, meeting=meeting.key, **values)


def come(meeting: Meeting, label: LazyText, answer: Answer) -> Button:
    return button(meeting, label, "meeting come", answer=answer.value)


def details(meeting: Meeting) -> Button:
    return button(meeting, Text("Details"), "meeting show")


def add_topic(meeting: Meeting) -> Button:
    return button(meeting, Text("Add topic"), "meeting topic")


def _edit(meeting: Meeting) -> Button:
    return button(meeting, Text("Edit"), "meeting edit", window="yes")


def undo_of(meeting: Meeting, path: str, **values: str) -> tuple[Button, ...]:
    """**Undo**, by the opposite command on this meeting."""
    return make_inverse_buttons(path, *button(meeting, Text(""), path, **values).values)


def plan_again(meeting: Meeting, earlier: MeetingSnapshot | None = None) -> Button:
    """Make a button that plans a meeting with the same title and link, or with its `earlier` ones."""
    source = earlier or meeting
    return _plan(Text("Plan again"), meeting.group_id, about=source.about, link=source.link)


def _plan(label: LazyText, group_id: int, **values: str) -> Button:
    """Opens the window, filled in with what fits on a button."""
    short = {name: value for name, value in values.items() if 0 < len(value) <= _SHORT}
    return blocks.make_button(label, "meeting open", group_id, **short, window="yes")


def which_hour(group_id: int, day: datetime, about: str, link: str) -> tuple[Block, ...]:
    """`day` is meant in UTC."""
    plan = _plan(Text("Plan meeting"), group_id, when=f"{day:%Y-%m-%d}", about=about, link=link)
    return Paragraph(
        Text("At what time does the meeting begin on {day}?", day=ShortDay(day, "UTC"))
    ), ButtonRow((plan,))


def title(meeting: Meeting, group: str) -> LazyText:
    return verbatim(meeting.about) if meeting.about else Text("{group} meets", group=group)


def meets(meeting: Meeting, group: str) -> LazyText:
    """In one sentence."""
    starts = RelativeTime(meeting.starts_at)
    if meeting.about:
        return Text("{about}, {starts}.", about=meeting.about, starts=starts)
    return Text("{group} meets {starts}.", group=group, starts=starts)


def in_menu(meeting: Meeting) -> LazyText:
    starts = ShortDateTime(meeting.starts_at)
    if meeting.about:
        return Text("{id} {about}, {starts}", id=meeting.short, about=meeting.about, starts=starts)
    return Text("{id} {starts}", id=meeting.short, starts=starts)


# Planned and changed


def _clash(beside: Meeting | None) -> Iterator[Block]:
    """`beside`: another meeting at the same time."""
    if beside is not None:
        yield Paragraph(Text("{other} is at the same time.", other=beside.about or beside.short))


def planned(meeting: Meeting, group: str, beside: Meeting | None) -> tuple[Block, ...]:
    come: LazyText = Text("It is in the calendar.")
    if not meeting.is_posted:
        come = Text("It is in the calendar. The agenda comes a week before.")
    if meeting.rhythm:
        come = Text("It comes {rhythm}. {more}", rhythm=Recurrence(meeting.rhythm).words(), more=come)
    cancel = button(meeting, Text(""), "meeting cancel", series="yes")
    offered = (*make_inverse_buttons(cancel.path, *cancel.values), _edit(meeting), add_topic(meeting))
    state = StatusLine(Text("Planned:"), meets(meeting, group))
    length = (Paragraph(_lasts(meeting)),) if meeting.lasts != USUAL else ()
    return state, *length, *_clash(beside), Paragraph(come), ButtonRow(offered)


def edited(
    before: MeetingSnapshot,
    meeting: Meeting,
    group: str,
    reason: str,
    asked: int,
    beside: Meeting | None,
    undo: Sequence[Button],
) -> tuple[Block, ...]:
    """`asked`: how many people have to say again whether they can come."""
    more: list[LazyText] = []
    if before.starts_at != meeting.starts_at:
        more.append(Text("It was {starts}.", starts=ShortDateTime(before.starts_at)))
    if before.lasts != meeting.lasts:
        more.append(_lasts(meeting))
    if before.rhythm != meeting.rhythm:
        rhythm = Recurrence(meeting.rhythm).words()
        more.append(Text("It comes {rhythm}. {more}", rhythm=rhythm, more=Text("It is in the calendar.")))
    if asked:
        more.append(Plural("{n} person is asked again.", "{n} people are asked again.", n=asked))
    changed = render_ended(Text("Changed:"), meets(meeting, group), reason)
    return *changed, *_clash(beside), *map(Paragraph, more), ButtonRow(tuple(undo))


def _lasts(meeting: Meeting) -> LazyText:
    return Plural("It lasts {n} minute.", "It lasts {n} minutes.", n=meeting.lasts)


def ask_whether_cancelled(meeting: Meeting, group: str) -> LazyText:
    return Text("Cancel this meeting? {meeting}", meeting=meets(meeting, group))


def cancelled(
    meeting: Meeting, group: str, following: Meeting | None, reason: str, undo: Sequence[Button]
) -> tuple[Block, ...]:
    """`following`: the next one of the series."""
    confirmed = render_ended(Text("Cancelled:"), meets(meeting, group), reason)
    if following is None:
        return *confirmed, ButtonRow((*undo, plan_again(meeting)))
    stop = button(following, Text("Cancel that, too"), "meeting cancel", series="yes")
    upcoming = Paragraph(Text("The next one is {starts}.", starts=ShortDateTime(following.starts_at)))
    return *confirmed, upcoming, ButtonRow((*undo, stop))


# The agenda


def to_settle(item: SummaryItem) -> LazyText:
    """What a feature tells, as a topic."""
    return Text("{title} {text}", title=end_sentence(item.title), text=item.text) if item.title else item.text


def name_of(topic: AgendaItem) -> LazyText:
    if topic.is_hidden:
        return NOT_PUBLIC
    return ANYTHING_ELSE if topic.is_last else text_or_erased(topic.text)


def topic(added: AgendaItem) -> LazyText:
    """On the agenda, with who added it."""
    if not added.raised_by:
        return name_of(added)
    text, name = end_sentence(added.text) or text_or_erased(""), name_or_erased(added.name)
    if added.minutes:
        return Text("{text} From {name}, {n} minutes", text=text, name=name, n=added.minutes)
    return Text("{text} From {name}", text=text, name=name)


def topic_added(text: str) -> tuple[Block, ...]:
    return (StatusLine(Text("On the agenda:"), verbatim(text)),)


def numbered(agenda: Sequence[LazyText], most: int) -> Iterator[Block]:
    shown: list[LazyText] = [
        Text("{number} {topic}", number=Bold(Text("{n}.", n=number)), topic=words)
        for number, words in enumerate(agenda[:most], 1)
    ]
    if more := len(agenda) - len(shown):
        shown.append(Plural("And {n} more.", "And {n} more.", n=more))
    if shown:
        yield Paragraph(join_lines(*shown))


@frozen(kw_only=True)
class Agenda:
    """A meeting that has not begun."""

    meeting: Meeting
    group: str
    topics: Sequence[LazyText]
    minutes: int
    """As long as all topics take for which somebody said so."""
    facilitates: Sequence[str]
    answers: Sequence[Attendance]
    why_changed: str

    def _named(self, answer: str) -> list[str]:
        return [each.name for each in self.answers if each.answer == answer]

    @property
    def has_moved(self) -> bool:
        """Whether somebody has not answered since it got a new time."""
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
        can, planned = len(self._named(Answer.CAN)), self.meeting.lasts
        text: LazyText = (
            Plural("{n} can come.", "{n} can come.", n=can) if can else Text("Nobody has answered yet.")
        )
        if self.minutes > planned:
            text = Text(
                "{can} {all} minutes planned for {planned}.", can=text, all=self.minutes, planned=planned
            )
        return Footnote(text, self.meeting.short)

    def _answers(self) -> tuple[Button, ...]:
        can = come(self.meeting, Text("I can come"), Answer.CAN)
        return can, come(self.meeting, Text("I cannot"), Answer.CANNOT)

    def card(self, titles: Sequence[LazyText], *, is_soon: bool) -> tuple[Block, ...]:
        """`titles`: of the topics. `is_soon`: people need the link now."""
        return (
            Heading(title(self.meeting, self.group)),
            StatusLine(None, self._when(), Tone.OPEN),
            *numbered(titles, SHOWN),
            *(where(self.meeting) if is_soon else ()),
            ButtonRow((*self._answers(), details(self.meeting))),
            self._small(),
        )

    def details(self, *, is_member: bool, changes: bool, removes: bool) -> tuple[Block, ...]:
        """All of it. `removes`: the reader can remove a topic. Only members read where it is and who comes."""
        meeting, text = self.meeting, [self._when(*self.facilitates)]
        if is_member and meeting.link:
            text.append(with_label(Text("Where:"), meeting.link))
        for label, answer in ((Text("Can come:"), Answer.CAN), (Text("Cannot:"), Answer.CANNOT)):
            if is_member and (names := self._named(answer)):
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
    return blocks.make_button(Text("All meetings"), "meeting list", meeting.group_id)


def cancelled_card(meeting: Meeting, group: str, reason: str, *buttons: Button) -> tuple[Block, ...]:
    """Its Details are the same, with `buttons`."""
    starts = Text("{starts}.", starts=ShortDateTime(meeting.starts_at))
    told = Text("{starts} Reason: {why}", starts=starts, why=text_or_erased(reason)) if reason else starts
    return (
        Heading(title(meeting, group)),
        StatusLine(Text("Cancelled."), told, Tone.OVER),
        *([ButtonRow(buttons)] if buttons else []),
        Footnote(Text("Its topics wait for the next meeting."), meeting.short),
    )


# Reminders


def changed(meeting: Meeting, group: str, *, is_cancelled: bool) -> LazyText:
    word = Text("Cancelled:") if is_cancelled else Text("New time:")
    return with_label(word, meets(meeting, group))


def with_reason(told: LazyText, reason: str) -> LazyText:
    return join_lines(told, Text("Reason: {reason}", reason=text_or_erased(reason))) if reason else told


def need(own: OwnMeeting, group: str, elsewhere: str, date: CalendarEvent, reason: str) -> InboxItem:
    """For the inbox and the daily message. `reason`: why it was moved or cancelled."""
    meeting, has_changed = own.meeting, own.answer == ""
    push = changed(meeting, group, is_cancelled=date.cancelled) if has_changed else meets(meeting, group)
    told = with_reason(push, reason)
    if not date.cancelled:
        told = _with_link(meeting, told)
    if meeting.about:  # Else the group is named.
        told = with_group_name(elsewhere, told)
    listed = entry(meeting, group)
    state = with_label(Text("New time:"), listed.text) if has_changed and not date.cancelled else listed.text
    state = with_reason(state, reason) if date.cancelled else _with_link(meeting, with_reason(state, reason))
    can = come(meeting, Text("I can come"), Answer.CAN)
    cannot = come(meeting, Text("I cannot"), Answer.CANNOT)
    buttons = (cannot,) if own.answer == Answer.CAN else (can, cannot)
    return InboxItem(
        told,
        (details(meeting),) if date.cancelled else buttons,
        due=meeting.starts_at,
        push=push,
        at_once=has_changed,
        has_reminder=not date.cancelled,
        has_card=True,
        is_minor=not has_changed,
        date=date,
        page=replace(listed, text=with_group_name(elsewhere if meeting.about else "", state)),
    )


def without_topics(meeting: Meeting, coming: InboxItem) -> InboxItem:
    """To who leads it, in place of the reminder that all get."""
    asked = Text("It has no topics. Shall it take place?")
    keep = button(meeting, Text("Keep meeting"), "meeting keep")
    cancel = button(meeting, Text("Cancel meeting"), "meeting cancel", window="yes")
    push = Text("{meeting} {asked}", meeting=coming.push or coming.text, asked=asked)
    assert isinstance(coming.page, ListItem), "`need` made it"
    listed = replace(coming.page, text=join_lines(coming.page.text, asked))
    buttons = keep, add_topic(meeting), cancel
    return replace(coming, text=join_lines(coming.text, asked), buttons=buttons, push=push, page=listed)


def event(meeting: Meeting, topics: Sequence[LazyText]) -> tuple[Block, ...]:
    """What the server tells of it. A link that is too long for its place stands here."""
    return *numbered(topics, SHOWN), *where(meeting)


def where(meeting: Meeting) -> tuple[Block, ...]:
    return (Paragraph(verbatim(meeting.link)),) if meeting.link else ()


def _with_link(meeting: Meeting, told: LazyText) -> LazyText:
    return Text("{told} {link}", told=told, link=meeting.link) if meeting.link else told


# Who comes


def say_here(meeting: Meeting) -> tuple[Button, ...]:
    label = Text("I was there") if meeting.ended_at else Text("I am here")
    return (come(meeting, label, Answer.HERE),)


def remove_topic(meeting: Meeting) -> Button:
    return button(meeting, Text("Remove topic"), "meeting untopic")


def answered(meeting: Meeting, answer: Answer, name: str) -> tuple[Block, ...]:
    """`name`: of somebody else, or empty."""
    starts = ShortDateTime(meeting.starts_at)
    if name:
        word = Text("{name} can come:", name=name_or_erased(name))
        word = word if answer is Answer.CAN else Text("{name} cannot come:", name=name_or_erased(name))
        return (StatusLine(word, Text("{starts}.", starts=starts)),)
    if answer is Answer.CAN:
        return (StatusLine(Text("You can come:"), Text("{starts}.", starts=starts)),)
    return (StatusLine(Text("You cannot come:"), Text("{starts}.", starts=starts)),)


def is_here(meeting: Meeting, number: int, name: str, *, public: bool) -> tuple[Block, ...]:
    """`name` and `number` of somebody else; or an empty name."""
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
    if name:
        return (
            Paragraph(
                Text("{name} is excused. Only members read that in the minutes.", name=name_or_erased(name))
            ),
        )
    return (Paragraph(Text("You are excused. Only members read that in the minutes.")),)


def is_not_here(name: str) -> tuple[Block, ...]:
    if name:
        return (Paragraph(Text("{name} is not on the list of who was there.", name=name_or_erased(name))),)
    return (Paragraph(Text("You are not on the list of who was there.")),)


# Lists


def entry(meeting: Meeting, group: str) -> ListItem:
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
    """`on_page` makes their lines on the web. Elsewhere no line is a link, and a menu opens one of them."""
    menu, line = on_page is None, on_page or (lambda meeting: entry(meeting, group.name))
    parts: list[Block] = [Heading(Text("Meetings")), *map(line, ahead)]
    if not ahead:
        parts.append(Paragraph(Text("No meeting is planned.")))
    if ended:
        parts += [Heading(Text("Minutes")), *map(line, ended)]
    if cancelled:
        parts += [Heading(Text("Cancelled meetings")), *map(line, cancelled)]
    if menu and (shown := (*ahead, *ended, *cancelled)[:MOST_PICKED]):
        options = ((in_menu(each), each.key) for each in shown)
        parts.append(make_select(Text("Open a meeting"), "meeting show", group.id, "meeting", options))
    buttons = [following] if following else []
    if menu and ended:
        buttons.append(blocks.make_button(Text("Latest minutes"), "meeting latest", group.id))
    if menu:  # Pages have **New**.
        buttons.append(blocks.make_button(Text("New meeting"), "meeting open", group.id, window="yes"))
    return *parts, ButtonRow(tuple(buttons))


def standing(meeting: Meeting, topics: int) -> LazyText:
    """In *This week*."""
    starts = ShortDateTime(meeting.starts_at)
    if not topics:
        return Text("{starts}.", starts=starts)
    return Plural("{starts}. {n} topic.", "{starts}. {n} topics.", n=topics, starts=starts)
