"""Performs the commands about actions, and keeps their card and reminders up to date."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from bot.blocks import ButtonRow, make_button
from bot.dates.timezones import is_whole_day
from bot.errors import (
    CommandError,
    ErrorCode,
    FormRequired,
    invalid_argument,
    require_change,
)
from bot.framework.buttons import make_next_page_button
from bot.framework.context import CommandContext
from bot.framework.events import ActionItemChanged, MemberLeft, MembersRemoved, SuspensionEnded
from bot.framework.form_limits import MAX_FIELDS
from bot.framework.quotas import get_quota_start, require_quota
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import LazyText, ShortDateTime, ShortDay, Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType, Form, FormField, Reply, RequestSource
from bot.parse.due_dates import resolve_due_date
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import join_lines
from commands.action_items import views
from commands.action_items.commands import (
    Add,
    Assign,
    Decline,
    Done,
    Drop,
    Due,
    Edit,
    List,
    Mediate,
    Remind,
    Reopen,
    Show,
)
from commands.action_items.jobs import update_page_and_reminders
from commands.action_items.lookup import find_owners
from commands.action_items.notifications import notify_assignees, warn_about_unreached
from commands.action_items.permissions import (
    GIVEN,
    can_manage,
    is_assignee,
    may_cancel,
    may_carry_out,
    may_change,
    may_decline,
    may_edit,
    may_follow_up,
    may_reopen,
    require_can_remind,
    require_current_members,
)
from commands.action_items.rules import WEEK
from storage import action_items, audit, liaisons
from storage.account import change_notices, delivery_log, notifications
from storage.action_items import ActionItem, ActionOwner, ActionView, Status
from storage.db.normalize import normalize_name
from storage.db.short_ids import next_number
from storage.liaisons import LiaisonRequest, Recipient
from storage.members import memberships
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

LISTED = 20
ON_PAGE = 50
_FROM_MESSAGE = 200
"""Characters of a message that become an action."""


# The commands


def add(ctx: CommandContext[UnitOfWork], command: Add) -> Reply:
    if isinstance(command.who, Recipient):
        return _ask_group(ctx, command, command.who)
    tx, group = ctx.tx, ctx.group
    owners = command.who or find_owners(ctx, "me", False)
    require_current_members(owners)
    due_at = None if command.due is None else resolve_due_date(ctx, "due", command.due, group.zone)
    if any(seat.number != ctx.membership.number for seat in owners):
        given = action_items.given_since(tx, group.id, ctx.membership.number, get_quota_start(ctx))
        require_quota(ctx, GIVEN, spent=given)
    poll = _followed_up(ctx, command)
    numbers = [seat.number for seat in owners]
    row = ActionItem(
        key=ctx.generate_key(),
        group_id=group.id,
        number=next_number(tx, group.id, "action"),
        text=command.text,
        line=command.line,
        line_folded=normalize_name(command.line),
        poll=poll,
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
    action = action_items.view(tx, row)
    known = {
        "due": audit_chain.format_timestamp(due_at) if due_at else "",
        "line": action.line,
        "poll": action.poll,
    }
    details = {name: value for name, value in known.items() if value}
    facts: dict[str, AuditValue] = {"text": action.text, "owners": list(numbers), **details}
    _note_step(ctx, "action.added", action, facts, link=action.link)
    update_page_and_reminders(ctx, action)
    goes_on = ctx.invoke_button(views.back_to(command.meeting)).blocks if command.meeting else ()
    return Reply((*views.added(action), *warn_about_unreached(ctx, action), *goes_on))


def _followed_up(ctx: CommandContext[UnitOfWork], command: Add) -> str:
    """The short id of the poll or part, if there is one. Raises CommandError."""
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
    """A group's name stands where a person's does. A window opens for strangers: they may only have the name of
    somebody whom the caller took for a member."""
    if command.line or command.poll or command.decision or command.part:
        raise CommandError(
            Text("A request to a group has only a text and a date. Leave out the rest."), ErrorCode.MALFORMED
        )
    given = {"text": command.text, "who": receiver.typed}
    if command.due is not None:
        given["due"] = f"{command.due:%Y-%m-%dT%H:%M}Z"
    if receiver.other is not None and not receiver.other.is_known:
        raise _request_window(ctx, given)
    return ctx.invoke_button(make_button(Text("Send request"), "request ask", ctx.group.id, **given))


def _request_window(ctx: CommandContext[UnitOfWork], given: Mapping[str, str]) -> FormRequired:
    group = {"group": ctx.group.name} if ctx.request.channel.is_private else {}
    return FormRequired("request ask", {**given, **group})


def mediate(ctx: CommandContext[UnitOfWork], command: Mediate) -> Reply:
    return add(ctx, Add(text=command.text, who=command.who, due=command.due))


def mediator_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Filled in, in the language of the group. The words of a private group do not get onto a public page."""
    thing = known.get("request") or known.get("objection")
    text: LazyText = Text("Find an answer that both sides accept")
    if isinstance(thing, LiaisonRequest) and ctx.group.public_from is not None and not thing.is_public:
        text = Text("Mediate on {id}", id=thing.short)
    elif thing is not None:
        about = thing.text if isinstance(thing, LiaisonRequest) else thing.question
        text = Text("Mediate on {id}: {text}", id=thing.short, text=about[:_FROM_MESSAGE])

    def filled(field: FormField) -> FormField:
        match field.name:
            case "text":
                return replace(field, value=field.value or format_text(text, ctx.group.reader, PlainMarkup()))
            case "who":
                return replace(field, input=FieldType.TEXT, most=200)
            case "due" if not field.value:
                return replace(field, value="in 2 weeks", at=ctx.now + 2 * WEEK)
            case _:
                return field

    return form.map_fields(filled)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """People are picked, and a text is shown as it is. A new action is due in a week: nobody is reminded of one without
    a date."""

    def filled(field: FormField) -> FormField:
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
    return form.map_fields(filled)


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    action = command.action
    if ctx.membership_or_none is None:
        shown = views.shown(action, changes=False, cancels=False, public=ctx.is_outside)
    else:
        runs = can_manage(ctx, action)
        shown = views.shown(action, changes=runs or is_assignee(ctx, action), cancels=runs)
    return Reply(shown, entry=views.entry_on_page(action, ctx.now) if ctx.is_page else None)


def list_actions(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    if command.who and len(command.who) > 1:
        raise invalid_argument("who", Text("Name one person."))
    participant = command.who[0].number if command.who else 0
    group_id, state = ctx.group.id, command.state
    most = ON_PAGE if ctx.is_page else LISTED
    skip = (command.page - 1) * most
    line = normalize_name(command.line)
    matches = action_items.list_action_items(
        ctx.tx, group_id, state, most + 1, skip, participant, line, ctx.begins
    )
    following = None
    if len(matches) > most and not line:  # What somebody typed may not fit into a button.
        who = f"#{participant}" if participant else ""
        following = make_next_page_button(
            Text("Next", context="page"), List.path, group_id, command.page, state=state.value, who=who
        )
    if ctx.is_page:
        blocks = views.page(matches[:most], state, ctx.now, following)
    else:
        blocks = views.listed(matches[:most], state, group_id, ctx.now, following)
    if liaisons.list_requests(ctx.tx, group_id, True, 1, 0, ctx.begins, ctx.is_outside):
        blocks += (ButtonRow((make_button(Text("Show requests"), "request list", group_id),)),)
    return Reply(blocks)


def own_actions(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """What `/action` alone shows to who has something to do. **Add action** opens the window."""
    if ctx.membership_or_none is None or ctx.request.source is RequestSource.PRESS:
        return None
    mine = action_items.list_action_items(
        ctx.tx, ctx.group.id, Status.OPEN, LISTED, participant=ctx.membership.number
    )
    return Reply(views.listed(mine, Status.OPEN, ctx.group.id, ctx.now, None)) if mine else None


def edit(ctx: CommandContext[UnitOfWork], command: Edit) -> Reply:
    may_change(ctx, command.action)
    require_change(command.action.text, command.text, views.describe(command.action))
    row = action_items.to_change(ctx.tx, command.action, ctx.now)
    row.text = command.text
    action = action_items.view(ctx.tx, row)
    audit.log_event(ctx, "action.edited", action, {"text": action.text})
    update_page_and_reminders(ctx, action)
    undo = make_undo_buttons(ctx, Edit, action=action.key, was=command.action.text, now=action.text)
    return Reply(views.confirmation(Text("Changed:"), views.describe(action), *undo))


def restore_text(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo** of an edit."""
    action = action_items.find_anywhere(ctx.tx, before["action"])
    if action is None or action.text != before["now"]:
        raise undo_conflict_error()
    return edit(ctx, Edit(action=action, text=before["was"]))


def done(ctx: CommandContext[UnitOfWork], command: Done) -> Reply:
    """Done a second time, with a note, it adds the result."""
    action, note = command.action, command.note
    if action.state == Status.DONE and note:
        may_edit(ctx, action)
        require_change(action.result, note, views.sentence(action))
    else:
        may_change(ctx, action)
    action = _end(ctx, action, Status.DONE, note)
    notify_assignees(ctx, _note_step(ctx, "action.done", action, note=note), action)
    add_result = () if note else (views.button(action, Text("Add result"), "action done", window="yes"),)
    undo = views.undo(action, "action reopen")
    return Reply(views.confirmation(Text("Done:"), views.sentence(action), *undo, *add_result, typed=note))


def drop(ctx: CommandContext[UnitOfWork], command: Drop) -> Reply:
    may_cancel(ctx, command.action)
    action = _end(ctx, command.action, Status.CANCELLED, command.reason)
    notify_assignees(ctx, _note_step(ctx, "action.dropped", action, reason=command.reason), action)
    undo = views.undo(action, "action reopen")
    return Reply(views.confirmation(Text("Cancelled:"), views.sentence(action), *undo, typed=command.reason))


def reopen(ctx: CommandContext[UnitOfWork], command: Reopen) -> Reply:
    may_reopen(ctx, command.action)
    row = action_items.to_change(ctx.tx, command.action, ctx.now)
    row.state, row.result, row.ended_at, row.suspended_by = Status.OPEN, "", None, ""
    action = action_items.view(ctx.tx, row)
    for kind in ("action.done", "action.dropped"):
        if entry := audit.latest_of_kind(ctx.tx, action.group_id, action.short, kind):
            change_notices.retract_change_notice(ctx.tx, action.group_id, entry.seq, ctx.now)
    _note_step(ctx, "action.reopened", action)
    update_page_and_reminders(ctx, action)
    return Reply(views.confirmation(Text("Open again:", context="done"), views.describe(action)))


def due(ctx: CommandContext[UnitOfWork], command: Due) -> Reply:
    may_change(ctx, command.action)
    if command.when is None:
        return Reply(views.later_dates(command.action, ctx.locale.zone, ctx.now))
    before, due_at = command.action.due_at, resolve_due_date(ctx, "when", command.when, ctx.group.zone)
    require_change(before, due_at, views.describe(command.action))
    row = action_items.to_change(ctx.tx, command.action, ctx.now)
    row.due_at = due_at
    action = action_items.view(ctx.tx, row)
    facts = {"from": audit_chain.format_timestamp(before)} if before else {}
    seq = audit.log_event(ctx, "action.moved", action, {**facts, "to": audit_chain.format_timestamp(due_at)})
    notify_assignees(ctx, seq, action)
    update_page_and_reminders(ctx, action)
    undo = views.undo(action, "action due", when=f"{before:%Y-%m-%dT%H:%M}Z") if before else ()
    day = ShortDay(due_at, action.zone) if is_whole_day(due_at, action.zone) else ShortDateTime(due_at)
    named = (
        views.describe(action) if ctx.is_undo else join_lines(Text("{day}.", day=day), views.sentence(action))
    )
    return Reply(views.confirmation(Text("New date:"), named, *undo))


def assign(ctx: CommandContext[UnitOfWork], command: Assign) -> Reply:
    may_change(ctx, command.action)
    if isinstance(command.who, Recipient):  # The action stays with its people until they end it.
        raise _request_window(ctx, {"text": command.action.text, "who": command.who.typed})
    require_current_members(command.who)
    before = action_items.participants(ctx.tx, command.action.id)
    owners = [seat.number for seat in command.who]
    require_change({*before}, {*owners}, views.describe(command.action))
    action = _give(ctx, command.action, owners, "action.assigned", ctx.membership.number)
    # A former owner cannot take it back from the new one. Three people fit into a button.
    back = can_manage(ctx, action) and len(before) <= 3
    undo = views.undo(action, "action assign", who=",".join(f"#{number}" for number in before))
    saved = views.confirmation(Text("Assigned:"), views.describe(action), *(undo if back else ()))
    return Reply((*saved, *warn_about_unreached(ctx, action)))


def decline(ctx: CommandContext[UnitOfWork], command: Decline) -> Reply:
    may_decline(ctx, command.action)
    alone = len(action_items.participants(ctx.tx, command.action.id)) == 1
    action = _give_back(ctx, command.action, ctx.membership.number)
    return Reply(
        views.declined(action) if alone else views.confirmation(Text("Assigned:"), views.describe(action))
    )


def remind(ctx: CommandContext[UnitOfWork], command: Remind) -> Reply:
    require_can_remind(ctx, command.action)
    owners = action_items.persons(ctx.tx, command.action.id)
    delivery_log.wake_all(ctx.tx, owners, ctx.now, urgent=True, repeat=command.action.key)
    text = Text("{owners}. {text}.", owners=command.action.owners, text=views.brief(command.action))
    return Reply((*views.confirmation(Text("Reminded:"), text), *warn_about_unreached(ctx, command.action)))


# Without a command


def member_left(ctx: CommandContext[UnitOfWork], event: MemberLeft) -> None:
    for action in action_items.list_action_items(
        ctx.tx, ctx.group.id, Status.OPEN, 1000, participant=event.participant
    ):
        _give_back(ctx, action, event.participant)


def members_removed(ctx: CommandContext[UnitOfWork], event: MembersRemoved) -> None:
    if not event.cancels:
        return
    for participant in event.participants:
        for action in action_items.added_by(ctx.tx, ctx.group.id, Status.OPEN, participant):
            _note_step(ctx, "action.dropped", _end(ctx, action, Status.CANCELLED, ""))


def end_suspension(ctx: CommandContext[UnitOfWork], event: SuspensionEnded) -> None:
    """Cancel the action items of a decision that no longer applied, or follow them up again."""
    for suspended in action_items.list_suspended(ctx.tx, ctx.group.id, event.decision_key):
        action = action_items.resume(ctx.tx, suspended)
        if event.cancel:
            action = _end(ctx, action, Status.CANCELLED, "")
            notify_assignees(ctx, _note_step(ctx, "action.dropped", action), action)
        else:
            update_page_and_reminders(ctx, action)


# Shared


def _note_step(
    ctx: CommandContext[UnitOfWork],
    kind: str,
    action: ActionView,
    facts: Mapping[str, AuditValue] | None = None,
    **texts: Any,
) -> int:
    """It began or ended: the decision that it follows up hears of that. Returns the number of the entry."""
    seq = audit.log_event(ctx, kind, action, facts, **texts)
    if action.poll:
        ctx.emit(ActionItemChanged(action.group_id, action.poll))
    return seq


def _end(ctx: CommandContext[UnitOfWork], action: ActionView, state: Status, result: str) -> ActionView:
    row = action_items.to_change(ctx.tx, action, ctx.now)
    row.state, row.result, row.ended_at = state, result, row.ended_at or ctx.now
    action = action_items.view(ctx.tx, row)
    update_page_and_reminders(ctx, action)
    return action


def _give_back(ctx: CommandContext[UnitOfWork], action: ActionView, number: int) -> ActionView:
    """Somebody gives it up. If nobody else has it, it goes back to the person who added it, or to a coordinator."""
    tx, group_id = ctx.tx, action.group_id
    owners = [owner for owner in action_items.participants(tx, action.id) if owner != number]
    if not owners:
        adder = memberships.find_by_number(tx, group_id, action.opened_by)
        owners = [
            seat.number for seat in (adder, *memberships.list_coordinators(tx, group_id)) if seat is not None
        ][:1]
    return _give(ctx, action, owners, "action.returned", number)


def _give(
    ctx: CommandContext[UnitOfWork], action: ActionView, owners: Sequence[int], kind: str, by: int
) -> ActionView:
    before = action_items.participants(ctx.tx, action.id)
    action = action_items.give(ctx.tx, action, owners, by, ctx.now)
    seq = audit.log_event(ctx, kind, action, {"from": list(before), "to": list(owners)})
    if kind == "action.assigned" and not ctx.is_undo:
        change_notices.add_change_notice(
            ctx,
            seq,
            action.text,
            notifications.list_person_ids(ctx.tx, action.group_id, {*before} - {*owners}),
        )
    update_page_and_reminders(ctx, action)
    return action
