"""An action item as its assignee sees it in the inbox and in notifications."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import partial

from bot.blocks import Block, Button, ButtonRow, ButtonStyle, Footnote, Heading, Paragraph
from bot.domain.delivery_log import Speed
from bot.framework.calls import button_for
from bot.framework.inbox import InboxItem
from bot.i18n import DueDate, LazyText, Text, verbatim_text
from bot.rendering.phrases import ensure_full_stop, join_lines, with_group_name, with_label
from commands.action_items.commands import EditActionItem, ShowActionItem
from commands.action_items.views import cards
from commands.common.delivery import policies
from storage.action_items import ActionAssignment, ActionItem, InboxAssignment
from storage.groups.tables import Participant


def make_inbox_item(own: InboxAssignment, now: datetime, group_name: str) -> InboxItem:
    """Build an assignee's inbox item, which announces a new action item or reminds them of an older one.

    `group_name` is empty if the item belongs to the current group.
    """
    item, assignment, is_new = own
    text = cards.shorten_item_text(item)
    speed = Speed.DAILY if assignment.was_declined else Speed.AT_ONCE

    def make_item(subject: LazyText, status: LazyText, *buttons: Button) -> InboxItem:
        return InboxItem(
            with_group_name(group_name, with_label(verbatim_text(ensure_full_stop(text)), status)),
            (cards.make_done_button(item), *buttons),
            key=item.key,
            group_id=item.group_id,
            version=str(assignment.assigned_at),
            push_notification_text=with_group_name(group_name, subject),
            due_at=item.due_at,
            policy=policies.ASSIGNMENT.with_speed(speed if is_new else Speed.DIGEST),
            public_line=_format_public_line(own, now),
            sender_number=assignment.assigner_number or item.creator_number,
            web_link_target=replace(cards.make_web_list_item(item, now), text=with_group_name(group_name, status)),
        )

    extend = _make_more_time_button(item)
    assigned = with_label(Text("Assigned to you:"), cards.format_quoted_text(item))
    reminder = None
    if item.due_at is not None:
        summary, status = _format_due_status(text, item.due_at, now)
        reminder = make_item(summary, status, extend)
        if not is_new:
            return reminder
    assigner = assignment.assigner
    if assigner is None:
        return make_item(assigned, Text("There is no due date."))

    decline = cards.make_decline_button(item)
    if item.due_at is not None and item.is_overdue(now):
        summary, status = _format_due_status(text, item.due_at, now)
        origin = _format_decline(assignment) or Text("It was assigned to you by {name}.", name=assigner.name)
        announcement = make_item(summary, join_lines(status, origin), extend, decline)
    else:
        announcement = make_item(assigned, _format_origin(item, assignment, assigner), decline)
        if assigner.membership is not None and not assignment.was_declined:
            announcement = replace(announcement, card=_render_assignment_card(item, assigner, group_name, decline))
    return replace(announcement, item_shown_in_reminder=reminder)


def _format_public_line(own: InboxAssignment, now: datetime) -> LazyText:
    item = own.item
    text = cards.shorten_item_text(item)
    if own.is_new and _format_decline(own.assignment) and not item.is_overdue(now):
        return Text("“{text}” ({id}) was declined, so it is now assigned to you.", text=text, id=item.short_id)
    if item.due_at is None:
        return Text("“{text}” ({id}) is assigned to you.", text=text, id=item.short_id)
    if item.due_at <= now:
        return Text("“{text}” ({id}) is overdue.", text=text, id=item.short_id)
    return Text(
        "“{text}” ({id}) is assigned to you, and is due {due}.", text=text, id=item.short_id, due=DueDate(item.due_at)
    )


def _format_due_status(text: str, due_at: datetime, now: datetime) -> tuple[Text, Text]:
    """Say when an action item is or was due, with and without its text."""
    due = DueDate(due_at)
    if due_at <= now:
        return Text("“{text}” was due {due}.", text=text, due=due), Text("It was due {due}.", due=due)
    return Text("“{text}” is due {due}.", text=text, due=due), Text("Due {due}.", due=due)


def _render_assignment_card(
    item: ActionItem, assigner: Participant, group_name: str, decline: Button
) -> tuple[Block, ...]:
    due = Text("Due {due}.", due=DueDate(item.due_at)) if item.due_at else Text("There is no due date.")
    recurrence = cards.format_recurrence(item, item.changed_at)
    origin = Text("Assigned to you by {name}.", name=assigner.name)
    if group_name:
        origin = Text("Assigned to you by {name} in {group}.", name=assigner.name, group=group_name)
    details = button_for(Text("Details"), partial(ShowActionItem, action=item), item.group_id)
    return (
        Heading(cards.shorten_item_text(item)),
        Paragraph(join_lines(due, recurrence) if recurrence else due),
        ButtonRow((replace(cards.make_done_button(item), style=ButtonStyle.PRIMARY), decline, details)),
        Footnote(origin, item.short_id),
    )


def _format_decline(assignment: ActionAssignment) -> Text | None:
    """Say who declined the action item, or return None unless a current member did."""
    former = assignment.assigner
    if not assignment.was_declined or former is None or former.membership is None:
        return None
    return Text("It is now assigned to you, because {name} has declined it.", name=former.name)


def _format_origin(item: ActionItem, assignment: ActionAssignment, assigner: Participant) -> LazyText:
    if reason := _format_decline(assignment):
        return join_lines(reason, Text("Due {due}.", due=DueDate(item.due_at))) if item.due_at else reason
    name = assigner.name
    has_left = assigner.membership is None
    if item.due_at is None:
        if has_left:
            return Text("It is now assigned to you, because {name} has left the group.", name=name)
        return Text("Assigned by {name}.", name=name)
    due = DueDate(item.due_at)
    if has_left:
        return Text("Due {due}. It is now assigned to you, because {name} has left the group.", due=due, name=name)
    return Text("Due {due}. Assigned by {name}.", due=due, name=name)


def _make_more_time_button(item: ActionItem) -> Button:
    return button_for(Text("Extend due date"), partial(EditActionItem, action=item, extend=True), item.group_id)
