"""What actions look like: the card, one by one, and what people are told."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    FieldList,
    Footnote,
    Heading,
    ListItem,
    Paragraph,
    Select,
    StatusLine,
    make_button,
    make_select,
)
from bot.dates.timezones import get_timezone
from bot.framework.buttons import make_inverse_buttons
from bot.framework.email_updates import link_title
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Code, DueDate, LazyText, Plural, ShortDay, Text, join_and, verbatim
from bot.rendering.delivery_log import MAX_NAMES
from bot.rendering.phrases import (
    join_lines,
    list_with_overflow,
    name_or_erased,
    saved,
    with_group_name,
    with_label,
)
from commands.action_items.rules import DAY, WEEK
from storage.action_items import ActionView, AssignedAction, Status
from storage.meetings.meetings import Meeting

_BRIEF = 100
"""Characters of an action's text among others; a whole message may be one."""


def brief(action: ActionView) -> str:
    """Its text in one line, without the full stop."""
    text = " ".join(action.text.split())
    return (text if len(text) <= _BRIEF else text[:_BRIEF].rstrip() + "…").rstrip(".")


def entry(action: ActionView) -> LazyText:
    """In a menu."""
    return Text("{action} {text}", action=action.short, text=brief(action))


def sentence(action: ActionView) -> LazyText:
    return Text("{text}.", text=brief(action))


def _status(action: ActionView) -> LazyText:
    """Who has it, and how it is."""
    owners, ended = action.owners, ShortDay(action.ended_at or action.changed_at)
    match Status(action.state):
        case Status.DONE:
            return Text("{owners}. Done {day}.", owners=owners, day=ended)
        case Status.CANCELLED:
            return Text("{owners}. Cancelled {day}.", owners=owners, day=ended)
        case Status.OPEN if action.due_at is None:
            return Text("{owners}, no date.", owners=owners)
        case Status.OPEN:
            return Text("{owners}, due {due}.", owners=owners, due=DueDate(action.due_at, action.zone))


def describe(action: ActionView) -> LazyText:
    """What, who and when."""
    return Text("{text}. {stands}", text=brief(action), stands=_status(action))


# Buttons


def button(action: ActionView, label: LazyText, path: str, **chosen: str) -> Button:
    """A button of this very action; what else the command needs is asked for, unless it is `chosen`."""
    return make_button(label, path, action.group_id, action=action.key, **chosen)


def undo(action: ActionView, path: str, **chosen: str) -> tuple[Button, ...]:
    """The opposite command."""
    return make_inverse_buttons(path, *button(action, Text(""), path, **chosen).values)


def _mark_as_done(action: ActionView) -> Button:
    return button(action, Text("Mark as done"), "action done")


def _more_time(action: ActionView) -> Button:
    return button(action, Text("More time"), "action due")


def _pick_date(action: ActionView, label: LazyText) -> Button:
    return button(action, label, "action due", window="yes")


def reopen(action: ActionView) -> Button:
    return button(action, Text("Open again"), "action reopen")


def instead_of_undo(action: ActionView) -> Button:
    """What is left once it is too late for **Undo**."""
    return reopen(action) if action.ended_at else button(action, Text("Details"), "action show")


def back_to(meeting: Meeting) -> Button:
    return make_button(Text("Open meeting"), "meeting show", meeting.group_id, meeting=meeting.key)


# The list

_TITLES = {
    Status.OPEN: Text("Open actions"),
    Status.DONE: Text("Done actions"),
    Status.CANCELLED: Text("Cancelled actions"),
}
FIRST = 5
"""Actions on the page of the group."""


def on_page(action: ActionView, *, late: bool) -> LazyText:
    """On the pinned card, where the title says what is late."""
    if late or action.due_at is None:
        return Text("{text}. {owners}", text=brief(action), owners=action.owners)
    due = DueDate(action.due_at, action.zone)
    return Text("{text}. {owners}, {due}", text=brief(action), owners=action.owners, due=due)


def _line(action: ActionView, at: datetime) -> LazyText:
    when = action.ended_at or action.due_at
    text, owners = brief(action), action.owners
    if when is None:
        return Text("{text}. {owners}", text=text, owners=owners)
    line = Text("{text}. {owners}, {due}", text=text, owners=owners, due=DueDate(when, action.zone))
    return with_label(Text("Late:"), line) if action.is_late(at) else line


def _opens_one(actions: Sequence[ActionView]) -> Select:
    options = ((entry(each), each.key) for each in actions)
    return make_select(
        Text("Done, more time, reassign"), "action show", actions[0].group_id, "action", options
    )


def listed(
    actions: Sequence[ActionView], state: Status, group_id: int, at: datetime, following: Button | None
) -> tuple[Block, ...]:
    """`following` shows the next page."""
    add = make_button(Text("Add action"), "action add", group_id)
    buttons = ButtonRow((following, add) if following else (add,))
    if not actions:
        none = Text("No open actions.") if state is Status.OPEN else Text("There are no such actions.")
        return Paragraph(none), buttons
    lines = join_lines(*(_line(action, at) for action in actions))
    return Heading(_TITLES[state]), Paragraph(lines), _opens_one(actions), buttons


def entry_on_page(action: ActionView, at: datetime) -> ListItem:
    when, owners = action.ended_at or action.due_at, action.owners
    text: LazyText = verbatim(owners)
    if action.is_late(at) and when is not None:
        text = with_label(Text("Late since {day}:", day=ShortDay(when, action.zone)), owners)
    elif action.ended_at is not None:
        text = _status(action)
    elif when is not None:
        text = with_label(Text("By {day}:", day=ShortDay(when, action.zone)), owners)
    return ListItem(action.short, verbatim(brief(action)), text, action.opened_at, kind=Text("Action"))


def page(
    actions: Sequence[ActionView], state: Status, at: datetime, following: Button | None
) -> tuple[Block, ...]:
    """Their list on the web, with the way to those in the other states."""
    others = tuple(
        Button(title, "action list", (("state", other),))
        for other, title in _TITLES.items()
        if other != state
    )
    nothing = (Paragraph(Text("There are no such actions.")),)
    return (
        Heading(_TITLES[state]),
        *([entry_on_page(action, at) for action in actions] or nothing),
        ButtonRow((*((following,) if following else ()), *others)),
    )


def who_does_what(actions: Sequence[ActionView], at: datetime) -> Iterable[Block]:
    if not actions:
        return
    yield Heading(Text("Who does what"))
    yield from (entry_on_page(action, at) for action in actions[:FIRST])
    if len(actions) > FIRST:
        label = Plural("All {n} open actions", "All {n} open actions", n=len(actions))
        yield ButtonRow((Button(label, "action list"),))


# One by one


def shown(action: ActionView, *, changes: bool, cancels: bool, public: bool = False) -> tuple[Block, ...]:
    """`changes`, `cancels`: whether the reader may. `public`: whether it may be anybody."""
    facts = (
        (Text("Result"), action.result),
        (Text("Label"), action.line),
        (Text("Message"), "" if public else action.link),
    )
    rows = tuple((label, verbatim(value)) for label, value in facts if value)
    if action.poll:
        rows += ((Text("Follow-up of"), Text("{poll}", poll=Code(action.poll))),)
    blocks = (
        Paragraph(Text("{text}", text=Bold(action.text))),
        Paragraph(_status(action)),
        *((FieldList(rows),) if rows else ()),
    )
    if not changes:
        return blocks if public else (*blocks, Footnote(who_can_change(action)))
    if action.ended_at is not None:
        return *blocks, ButtonRow((reopen(action),))
    buttons = (
        _mark_as_done(action),
        _more_time(action),
        button(action, Text("Reassign"), "action assign"),
        button(action, Text("Edit"), "action edit"),
        *((button(action, Text("Cancel action"), "action drop"),) if cancels else ()),
    )
    return *blocks, ButtonRow(buttons)


def who_can_change(action: ActionView) -> LazyText:
    """Who may change it."""
    names = ", ".join(dict.fromkeys((*action.owners.split(", "), action.adder)))
    return Text("Only {names} or a facilitator can change this.", names=names)


def later_dates(action: ActionView, zone: str, at: datetime) -> tuple[Block, ...]:
    """Other due dates, counted from the present one, or from now if it has passed."""
    begins = max(action.due_at or at, at).astimezone(get_timezone(zone))
    offered = ((Text("1 day"), DAY), (Text("3 days"), 3 * DAY), (Text("1 week"), WEEK))
    dates = [button(action, label, "action due", when=f"{begins + by:%Y-%m-%d}") for label, by in offered]
    other = _pick_date(action, Text("Other date"))
    return Paragraph(Text("How much more time?")), ButtonRow((*dates, other))


# Answers


def confirmation(word: LazyText, text: LazyText, *buttons: Button, typed: str = "") -> tuple[Block, ...]:
    """What every confirmation looks like: **Done:** Book the room. [Undo]. `typed` is said about it."""
    repeated = (Paragraph(saved(typed)),) if typed else ()
    return StatusLine(word, text), *repeated, *((ButtonRow(buttons),) if buttons else ())


def added(action: ActionView) -> tuple[Block, ...]:
    if action.due_at is None:
        change = _pick_date(action, Text("Set date"))
    else:
        change = button(action, Text("Edit"), "action edit")
    return confirmation(Text("Added:"), describe(action), *undo(action, "action drop"), change)


def render_unreached(
    *,
    away: Sequence[tuple[str, datetime]],
    not_joined: Sequence[str],
    in_channel: Sequence[str],
    in_inbox: Sequence[str],
) -> tuple[Block, ...]:
    """Name the assignees who get no private message, by how they hear of the action item instead."""
    texts: list[LazyText] = [
        Text("{name} is away until {until}.", name=name, until=ShortDay(until))
        for name, until in away[:MAX_NAMES]
    ]
    if n := len(not_joined):
        names = list_with_overflow(not_joined, MAX_NAMES)
        texts.append(Plural("{names} has not come yet.", "{names} have not all come yet.", n=n, names=names))
    if n := len(in_channel):
        names = list_with_overflow(in_channel, MAX_NAMES)
        texts.append(
            Plural("{names} is told in the channel.", "{names} are told in the channel.", n=n, names=names)
        )
    if n := len(in_inbox):
        names = list_with_overflow(in_inbox, MAX_NAMES)
        texts.append(
            Plural("{names} sees it in the inbox.", "{names} see it in the inbox.", n=n, names=names)
        )
    return tuple(map(Footnote, texts))


def declined(action: ActionView) -> tuple[Block, ...]:
    """`action` has its new owner."""
    return (Paragraph(Text("{owners} is asked to find somebody else.", owners=action.owners)),)


# What waits


def need(action: AssignedAction, at: datetime, group: str) -> InboxItem:
    """For one of its owners. `group` is named if it is another one than that in which it is asked."""
    text, due, listed = brief(action), action.due_at, entry_on_page(action, at)

    def make(words: LazyText, other: Button) -> InboxItem:
        return InboxItem(
            with_group_name(group, words),
            (_mark_as_done(action), other),
            due=due,
            names=True,
            at_once=action.is_new,
            has_reminder=due is not None,
            revision=action.given_at.isoformat(),
            page=replace(listed, text=with_group_name(group, listed.text)),
        )

    if due is not None and due <= at:
        return make(
            Text("{text} was due {due}.", text=Bold(text), due=DueDate(due, action.zone)), _more_time(action)
        )
    introduction = with_label(Text("New for you:"), Text("{text}. {whose}", text=text, whose=_from(action)))
    new = make(introduction, button(action, Text("Not me"), "action decline"))
    if due is None:
        return new
    due_on = Bold(Text("Due {due}.", due=DueDate(due, action.zone)))
    reminder = make(Text("{text}. {due}", text=text, due=due_on), _more_time(action))
    return replace(new, as_reminder=reminder) if action.is_new else reminder


def _from(action: AssignedAction) -> LazyText:
    name = action.giver
    if action.due_at is None:
        return (
            Text("{name} has left the group.", name=name)
            if action.giver_left
            else Text("From {name}.", name=name)
        )
    due = DueDate(action.due_at, action.zone)
    if action.giver_left:
        return Text("Due {due}. {name} has left the group.", due=due, name=name)
    return Text("Due {due}, from {name}.", due=due, name=name)


def week_late(action: ActionView, at: datetime) -> LazyText:
    """For coordinators."""
    if action.due_at is not None and at - action.due_at >= 2 * WEEK:
        since = Text("Late since {day}:", day=ShortDay(action.due_at, action.zone))
        return with_label(since, Text("{text}. {owners}", text=brief(action), owners=action.owners))
    owners = action.owners.split(", ")
    return Plural(
        "{owners} is a week late: {text}",
        "{owners} are a week late: {text}",
        n=len(owners),
        owners=join_and(*owners),
        text=brief(action),
    )


def care_buttons(action: ActionView) -> tuple[Button, ...]:
    ask = Text("Ask them") if "," in action.owners else Text("Ask {name}", name=action.owners)
    return button(action, ask, "action remind"), button(action, Text("Reassign"), "action assign")


# In the minutes of a meeting


def was_added(action: ActionView) -> LazyText:
    text, owners = brief(action), action.owners
    added = Text("{text}. {owners}", text=text, owners=owners)
    if action.due_at is not None:
        added = Text(
            "{text}. {owners}, due {day}", text=text, owners=owners, day=ShortDay(action.due_at, action.zone)
        )
    return with_label(Text("New action:"), link_title(added, action.group_id, action.short))


def was_done(action: ActionView, name: str) -> LazyText:
    done = Text("{name} has done it: {text}.", name=name_or_erased(name), text=brief(action))
    return Text("{link}", link=link_title(done, action.group_id, action.short))
