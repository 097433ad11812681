"""The lines, buttons, details and confirmations of action items."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial

from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    FieldList,
    Footnote,
    ListItem,
    Paragraph,
    Part,
    StatusLine,
    Table,
    mark_warning,
    to_blocks,
)
from bot.contracts.interactions import Reply
from bot.dates.series import Series
from bot.dates.timezones import format_due_date, to_local_date
from bot.dates.units import DAY, WEEK
from bot.domain.members import MemberAccess
from bot.framework.calls import button_for, unparsed
from bot.framework.params import CLEARED
from bot.framework.undo import UNDO_BUTTON
from bot.i18n import (
    Badge,
    Bold,
    Code,
    LazyText,
    Plural,
    ShortDateTime,
    ShortDay,
    Text,
    TextArg,
    join_and,
    to_text,
    verbatim_text,
)
from bot.ids import ParticipantNumber
from bot.rendering.delivery_log import MAX_LISTED_NAMES
from bot.rendering.phrases import (
    format_hiding_notice,
    format_overflow_count,
    join_facts,
    join_lines,
    join_sentences,
    join_with_overflow_count,
    with_label,
)
from commands.action_items.commands import (
    AddProgressNote,
    AssignActionItem,
    CancelActionItem,
    CompleteActionItem,
    DeclineActionItem,
    DeleteProgressNote,
    EditActionItem,
    EditProgressNote,
    HideProgressNote,
    ImportActionItems,
    RemindAssignees,
    ReopenActionItem,
    TakeActionItem,
)
from commands.action_items.domain import Access, ItemSnapshot, PastedItem
from commands.action_items.views.standing import format_standing
from commands.common.delivery.estimates import DeliveryEstimate
from storage.action_items.tables import ActionItem, ActionItemStatus, ProgressNote

_MAX_PASTED_ITEMS_IN_CHAT = 20
_MAX_NOTES_IN_CHAT = 5
"""The number of progress notes that the details show. The item's page shows all."""
_MAX_PROGRESS_MARKS = 12
_MAX_SHORT_TEXT_LENGTH = 100
"""The length to which texts are cut in lists. An item's text may be a whole chat message."""


def shorten_item_text(item: ActionItem) -> str:
    """Return an action item's text on one line, cut to 100 characters and without a final full stop."""
    text = " ".join(item.text.split())
    if len(text) > _MAX_SHORT_TEXT_LENGTH:
        return text[:_MAX_SHORT_TEXT_LENGTH].rstrip() + "…"
    return text.rstrip(".")


def format_menu_label(item: ActionItem) -> LazyText:
    """Format an action item's short id and text for a menu or a suggestion."""
    return Text("{action} {text}", action=item.short_id, text=shorten_item_text(item))


def format_quoted_text(item: ActionItem) -> LazyText:
    """Format an action item's shortened text in quotation marks."""
    return Text("“{text}”", text=shorten_item_text(item))


def mark_overdue(title: TextArg) -> LazyText:
    """Say before a title that its action item is overdue, in words as well as by a symbol."""
    return mark_warning(Text("Overdue: {title}", title=title))


def format_status(item: ActionItem) -> LazyText:
    """Format the assignees with the due date, or with the day on which the item was closed."""
    assignees = item.assignee_names or Text("no one")
    ended_on = ShortDay(item.ended_at or item.changed_at)
    match item.state:
        case ActionItemStatus.DONE:
            return Text("Assigned to {assignees}, completed on {day}.", assignees=assignees, day=ended_on)
        case ActionItemStatus.CANCELLED:
            return Text("Assigned to {assignees}, cancelled on {day}.", assignees=assignees, day=ended_on)
        case ActionItemStatus.OPEN if item.due_at is None:
            return Text("Assigned to {assignees}.", assignees=assignees)
        case ActionItemStatus.OPEN:
            return Text("Assigned to {assignees}, due {due}.", assignees=assignees, due=item.due)


def format_item_summary(item: ActionItem) -> LazyText:
    """Say in one sentence who has to do an action item by when, or when it was closed."""
    text = shorten_item_text(item)
    if item.ended_at is None:
        return describe_task(text, item.assignee_names, item.due if item.due_at else None)
    if item.state is ActionItemStatus.DONE:
        return Text("“{text}” was completed on {day}.", text=text, day=ShortDay(item.ended_at))
    return Text("“{text}” was cancelled on {day}.", text=text, day=ShortDay(item.ended_at))


def describe_task(text: str, names: TextArg, due: ShortDateTime | ShortDay | None) -> LazyText:
    """Say who has to do what, and by when."""
    if not names and due is None:
        return Text("“{text}” is unassigned and has no due date.", text=text)
    if due is None:
        return Text("“{text}” is assigned to {assignees} and has no due date.", text=text, assignees=names)
    if not names:
        return Text("“{text}” is unassigned and due {due}.", text=text, due=due)
    return Text("“{text}” is assigned to {assignees} and due {due}.", text=text, assignees=names, due=due)


def format_recurrence(item: ActionItem, now: datetime) -> Text | None:
    """Say how an action item repeats, or return None if it does not."""
    if item.series is None or item.ended_at is not None:
        return None
    return format_series(item.series, now, item.group.timezone)


def format_series(series: Series | None, now: datetime, timezone: str | None = None) -> Text | None:
    """Describe a series, if there is one. `timezone` is named to readers who have another."""
    return Text("Repeats {recurrence}.", recurrence=series.describe(now.date(), timezone)) if series else None


def render_pasted_items(items: Sequence[PastedItem], now: datetime, *, is_complete: bool) -> Part:
    """Render the rows of a pasted list. Unless `is_complete`, a long one is shortened, with its doubtful rows first."""
    hidden_count = 0 if is_complete else max(0, len(items) - _MAX_PASTED_ITEMS_IN_CHAT)
    if hidden_count:
        items = sorted(items, key=lambda item: not item.doubts)[:_MAX_PASTED_ITEMS_IN_CHAT]
    rows = [
        (
            mark_warning(Bold(item.command.text)) if item.doubts else Bold(item.command.text),
            _describe_pasted_item(item, now),
        )
        for item in items
    ]
    table = Table((Text("Action item"), Text("Details")), rows, stacks_on_narrow_screens=True)
    return table, format_overflow_count(hidden_count) if hidden_count else None


def _describe_pasted_item(item: PastedItem, now: datetime) -> LazyText:
    names = [member.name for member in item.command.who or ()]
    who = (
        Text("All {n} members", n=len(names))
        if item.is_for_everyone
        else join_with_overflow_count(names, MAX_LISTED_NAMES)
    )
    labels = {"who": Text("Unassigned."), "due": Text("No due date.")}
    facts = (
        who if names else None,
        None if names or "who" in item.doubts else Badge(Text("Unassigned")),
        format_due_date(item.dates.due_at, item.due_timezone) if item.dates.due_at else None,
        format_series(item.dates.series, now),
        *(join_sentences(labels.get(param), doubt) for param, doubt in item.doubts.items()),
    )
    return join_facts(to_text(fact) for fact in facts if fact is not None)


def _format_sharing(item: ActionItem) -> Text | None:
    if len(item.assignees) < 2 or item.ended_at is not None:
        return None
    return Text("Each person has to do it.") if item.is_for_each else Text("Any one of them can do it.")


def _format_progress(item: ActionItem) -> LazyText:
    done = len(item.done_times)
    total = len(item.assignees)
    count: LazyText = Text("{done} of {total} done", done=done, total=total)
    if total <= _MAX_PROGRESS_MARKS:
        count = with_label(verbatim_text("●" * done + "○" * (total - done)), count)
    return join_lines(
        count, Text("To do: {names}", names=join_and(*(person.name for person in item.pending_assignees)))
    )


def make_done_button(item: ActionItem) -> Button:
    """Return the button that completes an action item."""
    label = Text("Mark my part as done") if item.has_parts else Text("Mark as done")
    return button_for(label, partial(CompleteActionItem, action=item), item.group_id)


def make_decline_button(item: ActionItem) -> Button:
    """Return the button that declines an action item."""
    label = Text("Decline my part") if item.has_parts else Text("Decline")
    return button_for(label, partial(DeclineActionItem, action=item), item.group_id)


def make_paste_button(group_id: int) -> Button:
    """Build the button that asks for a list of action items."""
    return button_for(Text("Paste a list"), ImportActionItems, group_id)


def _make_date_button(item: ActionItem, label: LazyText) -> Button:
    return button_for(label, partial(EditActionItem, action=item), item.group_id, open_form=True)


def make_take_button(item: ActionItem) -> Button:
    """Build the button that assigns an unassigned action item to the caller."""
    return button_for(Text("Assign to me"), partial(TakeActionItem, action=item), item.group_id)


def make_reopen_button(item: ActionItem) -> Button:
    """Build the button that reopens a completed or cancelled action item."""
    return button_for(Text("Reopen"), partial(ReopenActionItem, action=item), item.group_id)


def format_pinned_card_line(item: ActionItem, *, is_overdue: bool) -> LazyText:
    """Format an action item for the pinned card.

    Overdue items name no assignee, because everyone in the channel sees the card.
    """
    if is_overdue:
        return Text("“{text}” is overdue.", text=shorten_item_text(item))
    return format_item_summary(item)


def make_web_list_item(item: ActionItem) -> ListItem:
    """Build the entry by which a reply leads to an action item's page."""
    return ListItem(item.short_id, verbatim_text(shorten_item_text(item)), format_status(item), item.created_at)


def render_details(
    item: ActionItem,
    notes: Sequence[ProgressNote],
    access: Access,
    viewer: MemberAccess | None,
    now: datetime,
    *,
    is_public: bool,
    meeting_id: str | None = None,
) -> tuple[Block, ...]:
    """Render an action item's details, with the buttons that the viewer may use.

    Args:
        notes: The progress notes that the viewer may see, oldest first.
        access: The viewer's relation to it.
        viewer: The viewer's membership, if they have one.
        is_public: Whether the viewer is outside the group. The link to the source message is then hidden.
        meeting_id: The meeting from which it arose.
    """
    facts = FieldList(
        [
            (Text("Result"), item.result or None),
            (Text("Label"), item.label or None),
            (Text("Original message"), None if is_public else item.link),
            (Text("Follow-up to"), Code(item.poll_short_id) if item.poll_short_id else None),
            (Text("Agreed in meeting"), Code(meeting_id) if meeting_id else None),
        ]
    )
    shows_progress = item.has_parts and item.ended_at is None
    status = _format_progress(item) if shows_progress else format_status(item)
    title = mark_overdue(Bold(item.text)) if item.is_overdue(now) else Bold(item.text)
    parts: list[Part] = [title, status, format_standing(item.decision_state), format_recurrence(item, now), facts]
    if earlier := len(notes[:-_MAX_NOTES_IN_CHAT]):
        parts.append(Footnote(Plural("{n} earlier note is not shown.", "{n} earlier notes are not shown.", n=earlier)))
    for note in notes[-_MAX_NOTES_IN_CHAT:]:
        parts.append(Text("Note {number} · {note}", number=note.number, note=format_note(note)))
        parts.append(ButtonRow(make_note_buttons(item, note, viewer)))
    if buttons := make_item_buttons(item, access):
        parts.append(ButtonRow(buttons))
    if not (is_public or access.can_edit or access.can_take):
        parts.append(Footnote(format_who_can_edit(item)))
    if shows_progress and item.due_at is not None:
        parts.append(Footnote(Text("Due {due}.", due=item.due), item.short_id))
    return to_blocks(parts)


def format_note(note: ProgressNote) -> LazyText:
    """Format a progress note with its author and day, or say who hid it."""
    if note.hidden_by_name is not None:
        return format_hiding_notice(note.hidden_by_name, note.hiding_reason)
    text = Text("{name}, {day}: “{text}”", name=note.author.name, day=ShortDay(note.created_at), text=note.text)
    return Text("{text} (edited)", text=text) if note.edited_at else text


def make_note_buttons(item: ActionItem, note: ProgressNote, viewer: MemberAccess | None) -> tuple[Button, ...]:
    """Build the buttons with which its author edits or deletes a note, or a facilitator hides it."""
    if viewer is None or note.is_hidden:
        return ()
    if viewer.participant_number != note.author_number:
        if not viewer.can_facilitate:
            return ()
        return (button_for(Text("Hide note"), partial(HideProgressNote, action=item, note=note.number), item.group_id),)
    edit = button_for(Text("Edit note"), partial(EditProgressNote, action=item, note=note.number), item.group_id)
    delete = button_for(Text("Delete note"), partial(DeleteProgressNote, action=item, note=note.number), item.group_id)
    return (edit, delete) if item.ended_at is None else (delete,)


def make_item_buttons(item: ActionItem, access: Access) -> tuple[Button, ...]:
    """Build the buttons that a viewer may use on an action item, the most common one first."""
    buttons = []
    if item.ended_at is not None:
        if access.can_edit:
            buttons.append(make_reopen_button(item))
        return tuple(buttons)
    if access.can_take:
        buttons.append(make_take_button(item))
    if access.has_done_part:
        buttons.append(replace(make_reopen_button(item), label=Text("Reopen my part")))
    elif access.is_assignee or (access.can_manage and not item.has_parts):
        buttons.append(make_done_button(item))
    if access.can_manage and item.has_parts and (access.has_done_part or not access.is_assignee):
        complete = partial(CompleteActionItem, action=item, everyone=True)
        buttons.append(button_for(Text("Mark as done for everyone"), complete, item.group_id))
    if access.can_add_note:
        buttons.append(button_for(Text("Add note"), partial(AddProgressNote, action=item), item.group_id))
    if access.can_remind:
        buttons.append(_make_remind_button(item))
    if access.can_edit:
        buttons.append(button_for(Text("Edit"), partial(EditActionItem, action=item), item.group_id))
    if access.can_edit and item.series is not None:
        stop = partial(EditActionItem, action=item, every=unparsed(CLEARED.value))
        buttons.append(button_for(Text("Stop repeating"), stop, item.group_id))
    if access.can_decline:
        buttons.append(make_decline_button(item))
    if access.can_manage:
        buttons.append(button_for(Text("Cancel action item"), partial(CancelActionItem, action=item), item.group_id))
    return tuple(buttons)


def format_who_can_edit(item: ActionItem) -> LazyText:
    """Format the sentence that names who may change an action item."""
    names = ", ".join(dict.fromkeys(person.name for person in (*item.assignees, item.creator)))
    return Text("Only {names} or a facilitator can change this action item.", names=names)


def render_due_date_extension_buttons(item: ActionItem, timezone: str, now: datetime) -> tuple[Block, ...]:
    """Render buttons that extend the due date, counted from now if it has passed or is not set."""
    start = max(item.due_day or to_local_date(item.due_at or now, timezone), to_local_date(now, timezone))
    extensions = ((Text("1 day"), DAY), (Text("3 days"), 3 * DAY), (Text("1 week"), WEEK))
    dates = [
        button_for(
            label, partial(EditActionItem, action=item, due=unparsed(f"{start + extension:%Y-%m-%d}")), item.group_id
        )
        for label, extension in extensions
    ]
    other = _make_date_button(item, Text("Choose another date"))
    return Paragraph(Text("How much more time is needed?")), ButtonRow((*dates, other))


def render_confirmation(label: LazyText, item: ActionItem, warnings: Part = None) -> Reply:
    """Render a confirmation such as "Completed: “Book the room”"."""
    return Reply.from_parts(StatusLine(label, format_quoted_text(item)), warnings, ButtonRow([UNDO_BUTTON]))


def render_added(item: ActionItem, estimate: DeliveryEstimate, now: datetime) -> Reply:
    """Render the confirmation of a new action item, with Undo and the likeliest next step."""
    title = Bold(shorten_item_text(item))
    sentence = Text("{title} was added, with no due date.", title=title)
    next_step = _make_date_button(item, Text("Set due date"))
    if item.due_at is not None:
        sentence = Text("{title} is due {due}.", title=title, due=item.due)
        next_step = button_for(Text("Edit"), partial(EditActionItem, action=item), item.group_id)
    if estimate.misses_anybody:
        next_step = make_reassign_button(item)
    sharing = _format_sharing(item) if item.assignees else Text("It is unassigned.")
    line = join_sentences(sentence, sharing, format_recurrence(item, now))
    return Reply(estimate.confirm(line, (UNDO_BUTTON, next_step)), list_item=make_web_list_item(item))


def format_assignment(item: ActionItem) -> LazyText:
    """Say who has an action item after a change of assignees."""
    title = Bold(shorten_item_text(item))
    if not item.assignees:
        return Text("{title} is now unassigned.", title=title)
    return Text("{title} is now assigned to {assignees}.", title=title, assignees=item.assignee_names)


def format_edit(item: ActionItem, before: ItemSnapshot, now: datetime) -> LazyText:
    """Say what an edit has changed. A new text is the title that it begins with."""
    title = Bold(shorten_item_text(item))
    is_reassigned = item.assignee_numbers != before.assignees
    sentence = format_assignment(item) if is_reassigned else Text("{title} was updated.", title=title)
    if item.due_at != before.dates.due_at:
        is_only_moved = item.due_at is not None and not is_reassigned
        sentence = (
            Text("{title} is now due {due}.", title=title, due=item.due) if is_only_moved else format_item_summary(item)
        )
    recurrence = format_recurrence(item, now) or Text("It no longer repeats.")
    return join_sentences(
        sentence,
        _format_sharing(item) if item.is_for_each != before.is_for_each else None,
        recurrence if item.series != before.dates.series else None,
        _format_label_change(item) if item.label != before.label else None,
        _format_source_change(item) if item.poll_id != before.poll_id else None,
    )


def _format_label_change(item: ActionItem) -> Text:
    return Text("Its label is now “{label}”.", label=item.label) if item.label else Text("Its label was removed.")


def _format_source_change(item: ActionItem) -> Text:
    if item.poll_short_id is None:
        return Text("It no longer follows up a poll.")
    return Text("It now follows up {id}.", id=item.poll_short_id)


def render_part_done(item: ActionItem) -> Reply:
    """Render the confirmation that the caller's part is done, while others still have to do theirs."""
    text = Text(
        "Your part of {title} is done. Still to do: {names}.",
        title=Bold(shorten_item_text(item)),
        names=join_with_overflow_count([person.name for person in item.pending_assignees], MAX_LISTED_NAMES),
    )
    return Reply.from_text(text, UNDO_BUTTON)


def render_ended(item: ActionItem, following: ActionItem | None, warnings: Part) -> Reply:
    """Render the confirmation that an action item is done or cancelled, and how its series continues."""
    is_done = item.state is ActionItemStatus.DONE
    buttons = [UNDO_BUTTON]
    if is_done and not item.result:
        add_result = partial(CompleteActionItem, action=item)
        buttons.append(button_for(Text("Add result"), add_result, item.group_id, open_form=True))
    text = format_quoted_text(item)
    if following is not None and following.ended_at is None and following.due_at is not None:
        text = Text("{title}. The next one is due {due}.", title=text, due=following.due)
    elif item.series is not None:
        text = Text("{title}. It no longer repeats.", title=text)
    label = Text("Completed:") if is_done else Text("Cancelled:")
    return Reply.from_parts(StatusLine(label, text), warnings, ButtonRow(buttons))


def make_reassign_button(item: ActionItem) -> Button:
    """Build the button that asks for other assignees."""
    return button_for(Text("Reassign"), partial(AssignActionItem, action=item), item.group_id)


def list_overdue_buttons(item: ActionItem, reader: ParticipantNumber | None) -> tuple[Button, ...]:
    """List the button that chases an overdue action item: it reminds the other assignees, or else finds one."""
    if not item.assignees:
        return (make_reassign_button(item),)
    return (_make_remind_button(item),) if any(person.number != reader for person in item.pending_assignees) else ()


def _make_remind_button(item: ActionItem) -> Button:
    first, *others = item.pending_assignees
    label = Text("Remind assignees") if others else Text("Remind {name}", name=first.name)
    return button_for(label, partial(RemindAssignees, action=item), item.group_id)
