"""Rendering of action items: lists, details, confirmations, inbox items and minutes."""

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
"""The length to which texts are cut in lists. An item's text may be a whole chat message."""


def brief(action: ActionView) -> str:
    """Return an action item's text on one line, cut to 100 characters and without a final full stop."""
    text = " ".join(action.text.split())
    return (text if len(text) <= _BRIEF else text[:_BRIEF].rstrip() + "…").rstrip(".")


def entry(action: ActionView) -> LazyText:
    """Format an action item's short id and text for a menu or a suggestion."""
    return Text("{action} {text}", action=action.short, text=brief(action))


def sentence(action: ActionView) -> LazyText:
    """Format an action item's shortened text as a sentence."""
    return Text("{text}.", text=brief(action))


def _status(action: ActionView) -> LazyText:
    """Format the assignees with the due date, or with the day on which the item was closed."""
    assignees, ended_on = action.owners, ShortDay(action.ended_at or action.changed_at)
    match Status(action.state):
        case Status.DONE:
            return Text("{owners}. Done {day}.", owners=assignees, day=ended_on)
        case Status.CANCELLED:
            return Text("{owners}. Cancelled {day}.", owners=assignees, day=ended_on)
        case Status.OPEN if action.due_at is None:
            return Text("{owners}, no date.", owners=assignees)
        case Status.OPEN:
            return Text("{owners}, due {due}.", owners=assignees, due=DueDate(action.due_at, action.zone))


def describe(action: ActionView) -> LazyText:
    """Format an action item's text, assignees and due date or status as one line."""
    return Text("{text}. {stands}", text=brief(action), stands=_status(action))


# Buttons


def button(action: ActionView, label: LazyText, path: str, **chosen: str) -> Button:
    """Build a button that runs a command on this action item. Missing arguments are asked for."""
    return make_button(label, path, action.group_id, action=action.key, **chosen)


def undo(action: ActionView, path: str, **chosen: str) -> tuple[Button, ...]:
    """Build an Undo button that runs the inverse command `path` on this action item."""
    return make_inverse_buttons(path, *button(action, Text(""), path, **chosen).values)


def _mark_as_done(action: ActionView) -> Button:
    return button(action, Text("Mark as done"), "action done")


def _more_time(action: ActionView) -> Button:
    return button(action, Text("More time"), "action due")


def _pick_date(action: ActionView, label: LazyText) -> Button:
    return button(action, label, "action due", window="yes")


def reopen(action: ActionView) -> Button:
    """Build the button that reopens a completed or cancelled action item."""
    return button(action, Text("Open again"), "action reopen")


def instead_of_undo(action: ActionView) -> Button:
    """Build the button offered when Undo has expired: reopen a closed item, or show an open one."""
    return reopen(action) if action.ended_at else button(action, Text("Details"), "action show")


def back_to(meeting: Meeting) -> Button:
    """Build the button that returns to the meeting during which an item was added."""
    return make_button(Text("Open meeting"), "meeting show", meeting.group_id, meeting=meeting.key)


# Lists

_TITLES = {
    Status.OPEN: Text("Open actions"),
    Status.DONE: Text("Done actions"),
    Status.CANCELLED: Text("Cancelled actions"),
}
FIRST = 5
"""The number of action items that the group's web page shows."""


def on_page(action: ActionView, *, late: bool) -> LazyText:
    """Format an action item for the pinned card. Overdue items have their own heading, and show no date."""
    if late or action.due_at is None:
        return Text("{text}. {owners}", text=brief(action), owners=action.owners)
    due = DueDate(action.due_at, action.zone)
    return Text("{text}. {owners}, {due}", text=brief(action), owners=action.owners, due=due)


def _line(action: ActionView, at: datetime) -> LazyText:
    when = action.ended_at or action.due_at
    text, assignees = brief(action), action.owners
    if when is None:
        return Text("{text}. {owners}", text=text, owners=assignees)
    line = Text("{text}. {owners}, {due}", text=text, owners=assignees, due=DueDate(when, action.zone))
    return with_label(Text("Late:"), line) if action.is_late(at) else line


def _opens_one(actions: Sequence[ActionView]) -> Select:
    options = ((entry(item), item.key) for item in actions)
    return make_select(
        Text("Done, more time, reassign"), "action show", actions[0].group_id, "action", options
    )


def listed(
    actions: Sequence[ActionView], state: Status, group_id: int, at: datetime, following: Button | None
) -> tuple[Block, ...]:
    """Render a list of action items for chat, with a menu to open one and a button to add one."""
    add = make_button(Text("Add action"), "action add", group_id)
    buttons = ButtonRow((following, add) if following else (add,))
    if not actions:
        empty_text = Text("No open actions.") if state is Status.OPEN else Text("There are no such actions.")
        return Paragraph(empty_text), buttons
    lines = join_lines(*(_line(item, at) for item in actions))
    return Heading(_TITLES[state]), Paragraph(lines), _opens_one(actions), buttons


def entry_on_page(action: ActionView, at: datetime) -> ListItem:
    """Build an action item's entry for a list on a web page."""
    when, assignees = action.ended_at or action.due_at, action.owners
    text: LazyText = verbatim(assignees)
    if action.is_late(at) and when is not None:
        text = with_label(Text("Late since {day}:", day=ShortDay(when, action.zone)), assignees)
    elif action.ended_at is not None:
        text = _status(action)
    elif when is not None:
        text = with_label(Text("By {day}:", day=ShortDay(when, action.zone)), assignees)
    return ListItem(action.short, verbatim(brief(action)), text, action.opened_at, kind=Text("Action"))


def page(
    actions: Sequence[ActionView], state: Status, at: datetime, following: Button | None
) -> tuple[Block, ...]:
    """Render a list of action items for the web, with links to the lists for the other statuses."""
    other_lists = tuple(
        Button(title, "action list", (("state", other),))
        for other, title in _TITLES.items()
        if other != state
    )
    empty_list = (Paragraph(Text("There are no such actions.")),)
    return (
        Heading(_TITLES[state]),
        *([entry_on_page(item, at) for item in actions] or empty_list),
        ButtonRow((*((following,) if following else ()), *other_lists)),
    )


def who_does_what(actions: Sequence[ActionView], at: datetime) -> Iterable[Block]:
    """Render the first few open action items for the group's web page, with a link to any others."""
    if not actions:
        return
    yield Heading(Text("Who does what"))
    yield from (entry_on_page(item, at) for item in actions[:FIRST])
    if len(actions) > FIRST:
        label = Plural("All {n} open actions", "All {n} open actions", n=len(actions))
        yield ButtonRow((Button(label, "action list"),))


# Details


def shown(action: ActionView, *, changes: bool, cancels: bool, public: bool = False) -> tuple[Block, ...]:
    """Render an action item's details, with the buttons that the viewer may use.

    Args:
        item: The action item.
        can_edit: Whether the viewer may complete, reschedule, reassign, edit or reopen it.
        can_cancel: Whether the viewer may also cancel it.
        is_public: Whether the viewer is outside the group. The link to the source message is then hidden.
    """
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
    """Format the sentence that names who may change an action item."""
    names = ", ".join(dict.fromkeys((*action.owners.split(", "), action.adder)))
    return Text("Only {names} or a facilitator can change this.", names=names)


def later_dates(action: ActionView, zone: str, at: datetime) -> tuple[Block, ...]:
    """Render buttons that extend the due date, counted from now if it has passed or is not set."""
    start = max(action.due_at or at, at).astimezone(get_timezone(zone))
    extensions = ((Text("1 day"), DAY), (Text("3 days"), 3 * DAY), (Text("1 week"), WEEK))
    dates = [
        button(action, label, "action due", when=f"{start + extension:%Y-%m-%d}")
        for label, extension in extensions
    ]
    other = _pick_date(action, Text("Other date"))
    return Paragraph(Text("How much more time?")), ButtonRow((*dates, other))


# Confirmations


def confirmation(word: LazyText, text: LazyText, *buttons: Button, typed: str = "") -> tuple[Block, ...]:
    """Render a confirmation such as "Done: Book the room.", followed by the caller's note and buttons."""
    saved_note = (Paragraph(saved(typed)),) if typed else ()
    return StatusLine(word, text), *saved_note, *((ButtonRow(buttons),) if buttons else ())


def added(action: ActionView) -> tuple[Block, ...]:
    """Render the confirmation of a new action item, with buttons to undo it and to edit or date it."""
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
    """Render footnotes on the assignees who get no private message, grouped by how they hear of the item."""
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
    """Render the reply that names the member to whom a declined action item has returned."""
    return (Paragraph(Text("{owners} is asked to find somebody else.", owners=action.owners)),)


# Inbox and digests


def need(action: AssignedAction, at: datetime, group: str) -> InboxItem:
    """Build an assignee's inbox item for an overdue, newly assigned or soon due action item.

    Args:
        item: The action item.
        now: The current time.
        group_name: The name of the item's group if it is not the current one, and otherwise "".
    """
    text, due, list_item = brief(action), action.due_at, entry_on_page(action, at)

    def build(summary: LazyText, second_button: Button) -> InboxItem:
        return InboxItem(
            with_group_name(group, summary),
            (_mark_as_done(action), second_button),
            due=due,
            names=True,
            at_once=action.is_new,
            has_reminder=due is not None,
            revision=action.given_at.isoformat(),
            page=replace(list_item, text=with_group_name(group, list_item.text)),
        )

    if due is not None and due <= at:
        return build(
            Text("{text} was due {due}.", text=Bold(text), due=DueDate(due, action.zone)), _more_time(action)
        )
    introduction = with_label(Text("New for you:"), Text("{text}. {whose}", text=text, whose=_from(action)))
    new_item = build(introduction, button(action, Text("Not me"), "action decline"))
    if due is None:
        return new_item
    due_on = Bold(Text("Due {due}.", due=DueDate(due, action.zone)))
    reminder = build(Text("{text}. {due}", text=text, due=due_on), _more_time(action))
    return replace(new_item, as_reminder=reminder) if action.is_new else reminder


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
    """Format the digest line that tells coordinators that an action item is a week or more overdue."""
    if action.due_at is not None and at - action.due_at >= 2 * WEEK:
        since = Text("Late since {day}:", day=ShortDay(action.due_at, action.zone))
        return with_label(since, Text("{text}. {owners}", text=brief(action), owners=action.owners))
    assignees = action.owners.split(", ")
    return Plural(
        "{owners} is a week late: {text}",
        "{owners} are a week late: {text}",
        n=len(assignees),
        owners=join_and(*assignees),
        text=brief(action),
    )


def care_buttons(action: ActionView) -> tuple[Button, ...]:
    """Build a coordinator's buttons for an overdue action item: remind the assignees, or reassign it."""
    ask = Text("Ask them") if "," in action.owners else Text("Ask {name}", name=action.owners)
    return button(action, ask, "action remind"), button(action, Text("Reassign"), "action assign")


# Minutes


def was_added(action: ActionView) -> LazyText:
    """Format the line of the minutes that records a new action item."""
    text, assignees = brief(action), action.owners
    added = Text("{text}. {owners}", text=text, owners=assignees)
    if action.due_at is not None:
        added = Text(
            "{text}. {owners}, due {day}",
            text=text,
            owners=assignees,
            day=ShortDay(action.due_at, action.zone),
        )
    return with_label(Text("New action:"), link_title(added, action.group_id, action.short))


def was_done(action: ActionView, name: str) -> LazyText:
    """Format the line of the minutes that records who completed an action item."""
    done = Text("{name} has done it: {text}.", name=name_or_erased(name), text=brief(action))
    return Text("{link}", link=link_title(done, action.group_id, action.short))
