"""Command handlers, forms and event listeners for action items."""

from __future__ import annotations
from collections.abc import Mapping
from collections.abc import Sequence
from dataclasses import replace
from typing import Any
from bot.blocks import ButtonRow
from bot.blocks import make_button
from bot.dates.timezones import is_whole_day
from bot.errors import CommandError
from bot.errors import ErrorCode
from bot.errors import FormRequired
from bot.errors import invalid_argument
from bot.errors import require_change
from bot.framework.buttons import make_next_page_button
from bot.framework.context import CommandContext
from bot.framework.events import ActionItemChanged
from bot.framework.events import MemberLeft
from bot.framework.events import MembersRemoved
from bot.framework.events import SuspensionEnded
from bot.framework.form_limits import MAX_FIELDS
from bot.framework.quotas import get_quota_start
from bot.framework.quotas import require_quota
from bot.framework.undo import make_undo_buttons
from bot.framework.undo import undo_conflict_error
from bot.i18n import LazyText
from bot.i18n import ShortDateTime
from bot.i18n import ShortDay
from bot.i18n import Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType
from bot.models.interactions import Form
from bot.models.interactions import FormField
from bot.models.interactions import Reply
from bot.models.interactions import RequestSource
from bot.parse.due_dates import resolve_due_date
from bot.rendering.formatter import PlainMarkup
from bot.rendering.formatter import format_text
from bot.rendering.phrases import join_lines
from commands.action_items import views
from commands.action_items.commands import Add
from commands.action_items.commands import Assign
from commands.action_items.commands import Decline
from commands.action_items.commands import Done
from commands.action_items.commands import Drop
from commands.action_items.commands import Edit
from commands.action_items.commands import List
from commands.action_items.commands import Mediate
from commands.action_items.commands import Remind
from commands.action_items.commands import Reopen
from commands.action_items.commands import RescheduleActionItem
from commands.action_items.commands import Show
from commands.action_items.jobs import update_page_and_reminders
from commands.action_items.lookup import find_owners
from commands.action_items.notifications import notify_assignees
from commands.action_items.notifications import warn_about_unreached
from commands.action_items.permissions import GIVEN
from commands.action_items.permissions import can_manage
from commands.action_items.permissions import is_assignee
from commands.action_items.permissions import may_cancel
from commands.action_items.permissions import may_carry_out
from commands.action_items.permissions import may_change
from commands.action_items.permissions import may_decline
from commands.action_items.permissions import may_edit
from commands.action_items.permissions import may_follow_up
from commands.action_items.permissions import may_reopen
from commands.action_items.permissions import require_can_remind
from commands.action_items.permissions import require_current_members
from commands.action_items.rules import WEEK
from storage import action_items
from storage import audit
from storage import liaisons
from storage.account import change_notices
from storage.account import delivery_log
from storage.account import notifications
from storage.action_items import ActionItem
from storage.action_items import ActionOwner
from storage.action_items import ActionView
from storage.action_items import Status
from storage.db.normalize import normalize_name
from storage.db.short_ids import next_number
from storage.liaisons import LiaisonRequest
from storage.liaisons import Recipient
from storage.members import memberships
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

LISTED = 20
ON_PAGE = 50
_FROM_MESSAGE = 200
"""The number of characters that are copied into a form from a message, request or objection."""


# Commands


def add(ctx: CommandContext[UnitOfWork], command: Add) -> Reply:
    """Add an action item, assigned to the caller unless others are named.

    If another group is named instead of members, a liaison request is sent to that group.
    """
    if isinstance(command.who, Recipient):
        return _ask_group(ctx, command, command.who)
    tx, group = ctx.tx, ctx.group
    assignees = command.who or find_owners(ctx, "me", False)
    require_current_members(assignees)
    due_at = None if command.due is None else resolve_due_date(ctx, "due", command.due, group.zone)
    if any(member.number != ctx.membership.number for member in assignees):
        assigned_today = action_items.given_since(tx, group.id, ctx.membership.number, get_quota_start(ctx))
        require_quota(ctx, GIVEN, spent=assigned_today)
    poll_short_id = _followed_up(ctx, command)
    numbers = [member.number for member in assignees]
    row = ActionItem(
        key=ctx.generate_key(),
        group_id=group.id,
        number=next_number(tx, group.id, "action"),
        text=command.text,
        line=command.line,
        line_folded=normalize_name(command.line),
        poll=poll_short_id,
        link=ctx.request.known.permalink,
        due_at=due_at,
        opened_by=ctx.membership.number,
        opened_at=ctx.now,
        given_by=ctx.membership.number,
        given_at=ctx.now,
        changed_at=ctx.now,
        owners=[ActionOwner(participant=number) for number in numbers],
    )
    tx.add(row)
    item = action_items.view(tx, row)
    optional_facts = {
        "due": audit_chain.format_timestamp(due_at) if due_at else "",
        "line": item.line,
        "poll": item.poll,
    }
    details = {name: value for name, value in optional_facts.items() if value}
    facts: dict[str, AuditValue] = {"text": item.text, "owners": list(numbers), **details}
    _note_step(ctx, "action.added", item, facts, link=item.link)
    update_page_and_reminders(ctx, item)
    meeting_blocks = ctx.invoke_button(views.back_to(command.meeting)).blocks if command.meeting else ()
    return Reply((*views.added(item), *warn_about_unreached(ctx, item), *meeting_blocks))


def _followed_up(ctx: CommandContext[UnitOfWork], command: Add) -> str:
    """Return the short id of the poll or poll item that the action item follows up, or "" for none.

    Raises:
        CommandError: The poll is still open or has no such item, or the decision no longer applies.
    """
    poll, part = command.poll, command.part
    if command.decision is not None:
        may_carry_out(ctx, command.decision)
        poll = polls.find_in_any_group(ctx.tx, command.decision.poll_key)
    if poll is None and part:
        raise invalid_argument("poll", Text("Which poll has this part?"))
    if poll is None:
        return ""
    may_follow_up(ctx, poll)
    if part and polls.find_by_number(ctx.tx, poll.group_id, poll.number, None, part) is None:
        raise invalid_argument("part", Text("There is no part {part} here.", part=part))
    return f"P-{poll.number}.{part}" if part else poll.short


def _ask_group(ctx: CommandContext[UnitOfWork], command: Add, receiver: Recipient) -> Reply:
    """Send the action item to another group as a liaison request.

    For a group that is unknown to the caller, a form opens first: its name may only happen to match that of
    a person whom the caller took for a member.
    """
    if command.line or command.poll or command.decision or command.part:
        raise CommandError(
            Text("A request to a group has only a text and a date. Leave out the rest."), ErrorCode.MALFORMED
        )
    arguments = {"text": command.text, "who": receiver.typed}
    if command.due is not None:
        arguments["due"] = f"{command.due:%Y-%m-%dT%H:%M}Z"
    if receiver.other is not None and not receiver.other.is_known:
        raise _request_window(ctx, arguments)
    return ctx.invoke_button(make_button(Text("Send request"), "request ask", ctx.group.id, **arguments))


def _request_window(ctx: CommandContext[UnitOfWork], given: Mapping[str, str]) -> FormRequired:
    group = {"group": ctx.group.name} if ctx.request.channel.is_private else {}
    return FormRequired("request ask", {**given, **group})


def mediate(ctx: CommandContext[UnitOfWork], command: Mediate) -> Reply:
    """Ask a member or another group to mediate, by adding an action item for them."""
    return add(ctx, Add(text=command.text, who=command.who, due=command.due))


def mediator_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Fill in the mediation form in the group's language, with a due date in two weeks.

    In a public group, a private request is named only by its id, so that its text is not published.
    """
    dispute = known.get("request") or known.get("objection")
    text: LazyText = Text("Find an answer that both sides accept")
    if isinstance(dispute, LiaisonRequest) and ctx.group.public_from is not None and not dispute.is_public:
        text = Text("Mediate on {id}", id=dispute.short_id)
    elif dispute is not None:
        subject = dispute.text if isinstance(dispute, LiaisonRequest) else dispute.question
        text = Text("Mediate on {id}: {text}", id=dispute.short_id, text=subject[:_FROM_MESSAGE])

    def customize_field(field: FormField) -> FormField:
        match field.name:
            case "text":
                return replace(field, value=field.value or format_text(text, ctx.group.reader, PlainMarkup()))
            case "who":
                return replace(field, input=FieldType.TEXT, most=200)
            case "due" if not field.value:
                return replace(field, value="in 2 weeks", at=ctx.now + 2 * WEEK)
            case _:
                return field

    return form.map_fields(customize_field)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Add a member picker and default values to the forms that add or change an action item.

    The due date defaults to a week from now, because items without one get no reminders. A follow-up of a
    poll also gets fields for the poll item and a label.
    """

    def customize_field(field: FormField) -> FormField:
        match field.name:
            case "text" if "action" in known:
                return replace(field, value=field.value or known["action"].text)
            case "text" if ctx.request.source is RequestSource.SHORTCUT:
                return replace(field, value=field.value[:_FROM_MESSAGE])
            case "who" if not field.value:
                return replace(field, input=FieldType.PEOPLE, choices=())
            case "due" | "when" if not field.value:
                return replace(field, value="in 1 week", at=ctx.now + WEEK)
            case _:
                return field

    poll: Poll | None = known.get("poll")
    if poll is not None and poll.parts and not any(field.name == "part" for field in form.fields):
        part = FormField(
            "part", Text("Which part?"), hint=Text("Its number. Leave empty if it is for all."), most=20
        )
        form = replace(form, fields=(*form.fields, part))
    if (
        poll is not None
        and len(form.fields) < MAX_FIELDS
        and not any(field.name == "line" for field in form.fields)
    ):
        label = FormField(
            "line",
            Text("Label"),
            hint=Text("In reports, actions with the same label stand together."),
            most=60,
        )
        form = replace(form, fields=(*form.fields, label))
    return form.map_fields(customize_field)


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Show an action item, with buttons for the changes that the caller may make."""
    item = command.action
    if ctx.membership_or_none is None:
        blocks = views.shown(item, changes=False, cancels=False, public=ctx.is_outside)
    else:
        is_manager = can_manage(ctx, item)
        blocks = views.shown(item, changes=is_manager or is_assignee(ctx, item), cancels=is_manager)
    return Reply(blocks, entry=views.entry_on_page(item, ctx.now) if ctx.is_page else None)


def list_actions(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """Show one page of the group's action items, filtered by status, assignee and label."""
    if command.who and len(command.who) > 1:
        raise invalid_argument("who", Text("Name one person."))
    participant = command.who[0].number if command.who else 0
    group_id, state = ctx.group.id, command.state
    page_size = ON_PAGE if ctx.is_page else LISTED
    offset = (command.page - 1) * page_size
    label = normalize_name(command.line)
    matches = action_items.list_action_items(
        ctx.tx, group_id, state, page_size + 1, offset, participant, label, ctx.begins
    )
    next_page = None
    if len(matches) > page_size and not label:  # A label may not fit into the payload of a button.
        who = f"#{participant}" if participant else ""
        next_page = make_next_page_button(
            Text("Next", context="page"), List.path, group_id, command.page, state=state.value, who=who
        )
    if ctx.is_page:
        blocks = views.page(matches[:page_size], state, ctx.now, next_page)
    else:
        blocks = views.listed(matches[:page_size], state, group_id, ctx.now, next_page)
    if liaisons.list_requests(ctx.tx, group_id, True, 1, 0, ctx.begins, ctx.is_outside):
        blocks += (ButtonRow((make_button(Text("Show requests"), "request list", group_id),)),)
    return Reply(blocks)


def own_actions(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """Answer `/action` without arguments by listing the caller's open action items.

    Returns:
        The list, or None to open the form instead: the caller has no items, or clicked Add action.
    """
    if ctx.membership_or_none is None or ctx.request.source is RequestSource.PRESS:
        return None
    items = action_items.list_action_items(
        ctx.tx, ctx.group.id, Status.OPEN, LISTED, participant=ctx.membership.number
    )
    return Reply(views.listed(items, Status.OPEN, ctx.group.id, ctx.now, None)) if items else None


def edit(ctx: CommandContext[UnitOfWork], command: Edit) -> Reply:
    """Change the text of an open action item."""
    may_change(ctx, command.action)
    require_change(command.action.text, command.text, views.describe(command.action))
    row = action_items.to_change(ctx.tx, command.action, ctx.now)
    row.text = command.text
    item = action_items.view(ctx.tx, row)
    audit.log_event(ctx, "action.edited", item, {"text": item.text})
    update_page_and_reminders(ctx, item)
    undo = make_undo_buttons(ctx, Edit, action=item.key, was=command.action.text, now=item.text)
    return Reply(views.confirmation(Text("Changed:"), views.describe(item), *undo))


def restore_text(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Undo an edit of an action item's text, unless the text has changed again since."""
    item = action_items.find_anywhere(ctx.tx, before["action"])
    if item is None or item.text != before["now"]:
        raise undo_conflict_error()
    return edit(ctx, Edit(action=item, text=before["was"]))


def done(ctx: CommandContext[UnitOfWork], command: Done) -> Reply:
    """Mark an action item as done, or set the result of one that is already done."""
    item, note = command.action, command.note
    if item.state == Status.DONE and note:
        may_edit(ctx, item)
        require_change(item.result, note, views.sentence(item))
    else:
        may_change(ctx, item)
    item = _end(ctx, item, Status.DONE, note)
    notify_assignees(ctx, _note_step(ctx, "action.done", item, note=note), item)
    add_result = () if note else (views.button(item, Text("Add result"), "action done", window="yes"),)
    undo = views.undo(item, "action reopen")
    return Reply(views.confirmation(Text("Done:"), views.sentence(item), *undo, *add_result, typed=note))


def drop(ctx: CommandContext[UnitOfWork], command: Drop) -> Reply:
    """Cancel an open action item and notify its assignees."""
    may_cancel(ctx, command.action)
    item = _end(ctx, command.action, Status.CANCELLED, command.reason)
    notify_assignees(ctx, _note_step(ctx, "action.dropped", item, reason=command.reason), item)
    undo = views.undo(item, "action reopen")
    return Reply(views.confirmation(Text("Cancelled:"), views.sentence(item), *undo, typed=command.reason))


def reopen(ctx: CommandContext[UnitOfWork], command: Reopen) -> Reply:
    """Reopen a completed or cancelled action item, and retract the notices that it had ended."""
    may_reopen(ctx, command.action)
    row = action_items.to_change(ctx.tx, command.action, ctx.now)
    row.state, row.result, row.ended_at, row.suspended_by = Status.OPEN, "", None, ""
    item = action_items.view(ctx.tx, row)
    for kind in ("action.done", "action.dropped"):
        if entry := audit.latest_of_kind(ctx.tx, item.group_id, item.short, kind):
            change_notices.retract_change_notice(ctx.tx, item.group_id, entry.seq, ctx.now)
    _note_step(ctx, "action.reopened", item)
    update_page_and_reminders(ctx, item)
    return Reply(views.confirmation(Text("Open again:", context="done"), views.describe(item)))


def due(ctx: CommandContext[UnitOfWork], command: RescheduleActionItem) -> Reply:
    """Change an action item's due date, or offer some later dates if none was given."""
    may_change(ctx, command.action)
    if command.when is None:
        return Reply(views.later_dates(command.action, ctx.locale.zone, ctx.now))
    previous_due_at, due_at = (
        command.action.due_at,
        resolve_due_date(ctx, "when", command.when, ctx.group.zone),
    )
    require_change(previous_due_at, due_at, views.describe(command.action))
    row = action_items.to_change(ctx.tx, command.action, ctx.now)
    row.due_at = due_at
    item = action_items.view(ctx.tx, row)
    facts = {"from": audit_chain.format_timestamp(previous_due_at)} if previous_due_at else {}
    audit_seq = audit.log_event(
        ctx, "action.moved", item, {**facts, "to": audit_chain.format_timestamp(due_at)}
    )
    notify_assignees(ctx, audit_seq, item)
    update_page_and_reminders(ctx, item)
    undo = (
        views.undo(item, "action due", when=f"{previous_due_at:%Y-%m-%dT%H:%M}Z") if previous_due_at else ()
    )
    day = ShortDay(due_at, item.zone) if is_whole_day(due_at, item.zone) else ShortDateTime(due_at)
    summary = (
        views.describe(item) if ctx.is_undo else join_lines(Text("{day}.", day=day), views.sentence(item))
    )
    return Reply(views.confirmation(Text("New date:"), summary, *undo))


def assign(ctx: CommandContext[UnitOfWork], command: Assign) -> Reply:
    """Replace the assignees of an open action item.

    If another group is named, the form for a liaison request opens instead.
    """
    may_change(ctx, command.action)
    if isinstance(command.who, Recipient):  # The item keeps its assignees until they close it.
        raise _request_window(ctx, {"text": command.action.text, "who": command.who.typed})
    require_current_members(command.who)
    previous = action_items.participants(ctx.tx, command.action.id)
    assignees = [member.number for member in command.who]
    require_change({*previous}, {*assignees}, views.describe(command.action))
    item = _give(ctx, command.action, assignees, "action.assigned", ctx.membership.number)
    # A former assignee may not take the item back, and a button's payload holds only three members.
    can_undo = can_manage(ctx, item) and len(previous) <= 3
    undo = views.undo(item, "action assign", who=",".join(f"#{number}" for number in previous))
    blocks = views.confirmation(Text("Assigned:"), views.describe(item), *(undo if can_undo else ()))
    return Reply((*blocks, *warn_about_unreached(ctx, item)))


def decline(ctx: CommandContext[UnitOfWork], command: Decline) -> Reply:
    """Remove the caller from an action item. If no assignee is left, it returns to its creator."""
    may_decline(ctx, command.action)
    was_only_assignee = len(action_items.participants(ctx.tx, command.action.id)) == 1
    item = _give_back(ctx, command.action, ctx.membership.number)
    return Reply(
        views.declined(item)
        if was_only_assignee
        else views.confirmation(Text("Assigned:"), views.describe(item))
    )


def remind(ctx: CommandContext[UnitOfWork], command: Remind) -> Reply:
    """Send the assignees of an action item an immediate reminder."""
    require_can_remind(ctx, command.action)
    person_ids = action_items.persons(ctx.tx, command.action.id)
    delivery_log.wake_all(ctx.tx, person_ids, ctx.now, urgent=True, repeat=command.action.key)
    text = Text("{owners}. {text}.", owners=command.action.owners, text=views.brief(command.action))
    return Reply((*views.confirmation(Text("Reminded:"), text), *warn_about_unreached(ctx, command.action)))


# Event listeners


def member_left(ctx: CommandContext[UnitOfWork], event: MemberLeft) -> None:
    """Remove a departed member from their open action items, as if they had declined them."""
    for item in action_items.list_action_items(
        ctx.tx, ctx.group.id, Status.OPEN, 1000, participant=event.participant
    ):
        _give_back(ctx, item, event.participant)


def members_removed(ctx: CommandContext[UnitOfWork], event: MembersRemoved) -> None:
    """Cancel the open items that removed members created, if the removal also cancels what they posted."""
    if not event.cancels:
        return
    for participant in event.participants:
        for item in action_items.added_by(ctx.tx, ctx.group.id, Status.OPEN, participant):
            _note_step(ctx, "action.dropped", _end(ctx, item, Status.CANCELLED, ""))


def end_suspension(ctx: CommandContext[UnitOfWork], event: SuspensionEnded) -> None:
    """Resume or cancel the action items that were suspended together with a decision."""
    for suspended in action_items.list_suspended(ctx.tx, ctx.group.id, event.decision_key):
        item = action_items.resume(ctx.tx, suspended)
        if event.cancel:
            item = _end(ctx, item, Status.CANCELLED, "")
            notify_assignees(ctx, _note_step(ctx, "action.dropped", item), item)
        else:
            update_page_and_reminders(ctx, item)


# Helpers


def _note_step(
    ctx: CommandContext[UnitOfWork],
    kind: str,
    action: ActionView,
    facts: Mapping[str, AuditValue] | None = None,
    **texts: Any,
) -> int:
    """Write an audit entry, inform the decision that the item follows up, and return the entry's number."""
    audit_seq = audit.log_event(ctx, kind, action, facts, **texts)
    if action.poll:
        ctx.emit(ActionItemChanged(action.group_id, action.poll))
    return audit_seq


def _end(ctx: CommandContext[UnitOfWork], action: ActionView, state: Status, result: str) -> ActionView:
    row = action_items.to_change(ctx.tx, action, ctx.now)
    row.state, row.result, row.ended_at = state, result, row.ended_at or ctx.now
    action = action_items.view(ctx.tx, row)
    update_page_and_reminders(ctx, action)
    return action


def _give_back(ctx: CommandContext[UnitOfWork], action: ActionView, number: int) -> ActionView:
    """Remove one assignee. If none is left, assign the item to its creator, or else to a coordinator."""
    tx, group_id = ctx.tx, action.group_id
    assignees = [assignee for assignee in action_items.participants(tx, action.id) if assignee != number]
    if not assignees:
        creator = memberships.find_by_number(tx, group_id, action.opened_by)
        assignees = [
            member.number
            for member in (creator, *memberships.list_coordinators(tx, group_id))
            if member is not None
        ][:1]
    return _give(ctx, action, assignees, "action.returned", number)


def _give(
    ctx: CommandContext[UnitOfWork], action: ActionView, owners: Sequence[int], kind: str, by: int
) -> ActionView:
    previous = action_items.participants(ctx.tx, action.id)
    action = action_items.give(ctx.tx, action, owners, by, ctx.now)
    audit_seq = audit.log_event(ctx, kind, action, {"from": list(previous), "to": list(owners)})
    if kind == "action.assigned" and not ctx.is_undo:
        change_notices.add_change_notice(
            ctx,
            audit_seq,
            action.text,
            notifications.list_person_ids(ctx.tx, action.group_id, {*previous} - {*owners}),
        )
    update_page_and_reminders(ctx, action)
    return action
