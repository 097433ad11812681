"""Performs the commands about actions, and keeps their card and reminders up to date."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from bot.blocks import Block, ButtonRow, Heading, make_button
from bot.dates.timezones import is_whole_day
from bot.engine.execution import invoke_button
from bot.engine.forms import MAX_FIELDS
from bot.errors import (
    CommandError,
    ErrorCode,
    FormRequired,
    invalid_argument,
    permission_denied,
    require_change,
)
from bot.framework.buttons import make_next_page_button, undo_expired_error
from bot.framework.feature import (
    ActionItemChanged,
    CommandContext,
    MemberLeft,
    MembersRemoved,
    RelatedDetails,
    SuspensionEnded,
)
from bot.framework.quotas import DailyQuota, get_quota_start, require_quota
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import Code, LazyText, Plural, ShortDateTime, ShortDay, Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType, Form, FormField, Reply, RequestSource
from bot.models.members import GroupStatus, Role
from bot.parse.due_dates import resolve_due_date
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import join_lines
from commands.action_items import views
from commands.action_items.commands import (
    Add,
    Assign,
    Decided,
    Decline,
    Done,
    Drop,
    Due,
    Edit,
    Follow,
    List,
    Mediate,
    Owners,
    Remind,
    Reopen,
    Show,
)
from commands.action_items.lookup import find_owners
from commands.action_items.rules import DAY, WEEK, next_reminder
from storage import action_items, audit, liaisons
from storage.account import change_notices, delivery_log, notifications
from storage.action_items import ActionItem, ActionOwner, ActionView, Status
from storage.db.normalize import normalize_name
from storage.db.short_ids import next_number
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups import groups
from storage.liaisons import LiaisonRequest, Recipient
from storage.members import memberships, people
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

LISTED, ON_PAGE, MOST_COUNTED = 20, 50, 1000
"""Actions in one answer, and on a page of the web; as many are counted at most."""
_FROM_MESSAGE = 200
"""Characters of a message that become an action."""


# Guards: each raises Refusal for a step that is not possible. Such a step is not suggested either.


def may_follow_up(call: CommandContext[UnitOfWork], poll: Poll) -> None:
    """What a meeting has agreed on is worked on at once, while those who were absent can still object."""
    if poll.state != "closed" and not (poll.agreed_in and poll.state == "open"):
        raise invalid_argument(
            "poll", Text("{poll} is still open. Add the action once it has closed.", poll=poll.short)
        )


def may_carry_out(call: CommandContext[UnitOfWork], decision: Decided) -> None:
    if not decision.is_in_force:
        raise invalid_argument("decision", Text("This decision no longer counts."))


def may_edit(call: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Owners, the person who added it, and facilitators. **Undo** works for a day, and takes back nothing of others."""
    if call.is_undo and call.at - action.changed_at > DAY:
        raise undo_expired_error(Text("A day has passed."), views.instead_of_undo(action))
    if not (_owns(call, action) or _manages(call, action)):
        raise permission_denied(views.who_can_change(action))
    if call.is_undo and audit.last_actor(call.tx, action.group_id, action.short) != call.seat.number:
        raise undo_conflict_error()


def may_change(call: CommandContext[UnitOfWork], action: ActionView) -> None:
    may_edit(call, action)
    if action.ended_at is not None:
        raise CommandError(Text("This action is no longer open."), buttons=(views.reopen(action),))


def may_decline(call: CommandContext[UnitOfWork], action: ActionView) -> None:
    may_change(call, action)
    if not _owns(call, action) or action.opened_by == call.seat.number:
        raise permission_denied(Text("You can only give back what somebody gave to you."))


def may_cancel(call: CommandContext[UnitOfWork], action: ActionView) -> None:
    may_change(call, action)
    if not _manages(call, action):
        text = Text("Only {name} or a facilitator can cancel this. You can reassign it.", name=action.adder)
        raise permission_denied(text)


def require_can_remind(call: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Check that the assignees can be reminded, which they are not while the action item is suspended."""
    may_change(call, action)
    if action.suspended_by:
        raise CommandError(
            Text(
                "This action item is suspended with its decision. A facilitator must first keep it, with {command}.",
                command=Code("/decision actions"),
            )
        )


def may_reopen(call: CommandContext[UnitOfWork], action: ActionView) -> None:
    may_edit(call, action)
    if action.ended_at is None:
        raise CommandError(Text("This action is open already."))


def _owns(call: CommandContext[UnitOfWork], action: ActionView) -> bool:
    return call.seat.number in action_items.participants(call.tx, action.id)


def _manages(call: CommandContext[UnitOfWork], action: ActionView) -> bool:
    return call.seat.number == action.opened_by or call.seat.acts_as.rank >= Role.FACILITATOR.rank


def _must_be_members(owners: Owners) -> None:
    for seat in owners:
        if seat.until is not None:
            raise invalid_argument(
                "who", Text("{name} has left the group. Name somebody else.", name=seat.name)
            )


GIVEN = DailyQuota(
    member=10,
    new=3,
    facilitator=100,
    text=lambda n: Plural(
        "You gave {n} action to others today. You can add more tomorrow.",
        "You gave {n} actions to others today. You can add more tomorrow.",
        n=n,
    ),
)


# The commands


def add(call: CommandContext[UnitOfWork], command: Add) -> Reply:
    if isinstance(command.who, Recipient):
        return _ask_group(call, command, command.who)
    tx, group = call.tx, call.group
    owners = command.who or find_owners(call, "me", False)
    _must_be_members(owners)
    due_at = None if command.due is None else resolve_due_date(call, "due", command.due, group.zone)
    if any(seat.number != call.seat.number for seat in owners):
        given = action_items.given_since(tx, group.id, call.seat.number, get_quota_start(call))
        require_quota(call, GIVEN, spent=given)
    poll = _followed_up(call, command)
    numbers = [seat.number for seat in owners]
    row = ActionItem(
        key=call.key(),
        group_id=group.id,
        number=next_number(tx, group.id, "action"),
        text=command.text,
        line=command.line,
        line_folded=normalize_name(command.line),
        poll=poll,
        link=call.request.known.permalink,
        due_at=due_at,
        opened_by=call.seat.number,
        opened_at=call.at,
        given_by=call.seat.number,
        given_at=call.at,
        changed_at=call.at,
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
    _note_step(call, "action.added", action, facts, link=action.link)
    _update_page_and_reminders(call, action)
    goes_on = invoke_button(call, views.back_to(command.meeting)).blocks if command.meeting else ()
    return Reply((*views.added(action), *_describe_unreached(call, action), *goes_on))


def _followed_up(call: CommandContext[UnitOfWork], command: Add) -> str:
    """The short id of the poll or part, if there is one. Raises CommandError."""
    poll, part = command.poll, command.part
    if command.decision is not None:
        may_carry_out(call, command.decision)
        poll = polls.find_in_any_group(call.tx, command.decision.poll_key)
    if poll is None and part:
        raise invalid_argument("poll", Text("Which poll has this part?"))
    if poll is None:
        return ""
    may_follow_up(call, poll)
    if part and polls.find_by_number(call.tx, poll.group_id, poll.number, None, part) is None:
        raise invalid_argument("part", Text("There is no part {part} here.", part=part))
    return f"P-{poll.number}.{part}" if part else poll.short


def _ask_group(call: CommandContext[UnitOfWork], command: Add, receiver: Recipient) -> Reply:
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
        raise _request_window(call, given)
    return invoke_button(call, make_button(Text("Send request"), "request ask", call.group.id, **given))


def _request_window(call: CommandContext[UnitOfWork], given: Mapping[str, str]) -> FormRequired:
    group = {"group": call.group.name} if call.request.where.is_private else {}
    return FormRequired("request ask", {**given, **group})


def mediate(call: CommandContext[UnitOfWork], command: Mediate) -> Reply:
    return add(call, Add(text=command.text, who=command.who, due=command.due))


def mediator_window(call: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Filled in, in the language of the group. The words of a private group do not get onto a public page."""
    thing = known.get("request") or known.get("objection")
    text: LazyText = Text("Find an answer that both sides accept")
    if isinstance(thing, LiaisonRequest) and call.group.public_from is not None and not thing.is_public:
        text = Text("Mediate on {id}", id=thing.short)
    elif thing is not None:
        about = thing.text if isinstance(thing, LiaisonRequest) else thing.question
        text = Text("Mediate on {id}: {text}", id=thing.short, text=about[:_FROM_MESSAGE])

    def filled(field: FormField) -> FormField:
        match field.name:
            case "text":
                return replace(
                    field, value=field.value or format_text(text, call.group.reader, PlainMarkup())
                )
            case "who":
                return replace(field, input=FieldType.TEXT, most=200)
            case "due" if not field.value:
                return replace(field, value="in 2 weeks", at=call.at + 2 * WEEK)
            case _:
                return field

    return form.map_fields(filled)


def window(call: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """People are picked, and a text is shown as it is. A new action is due in a week: nobody is reminded of one without
    a date."""

    def filled(field: FormField) -> FormField:
        match field.name:
            case "text" if "action" in known:
                return replace(field, value=field.value or known["action"].text)
            case "text" if call.request.door is RequestSource.SHORTCUT:
                return replace(field, value=field.value[:_FROM_MESSAGE])
            case "who" if not field.value:
                return replace(field, input=FieldType.PEOPLE, choices=())
            case "due" | "when" if not field.value:
                return replace(field, value="in 1 week", at=call.at + WEEK)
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


def show(call: CommandContext[UnitOfWork], command: Show) -> Reply:
    action = command.action
    if call.seat_or_none is None:
        shown = views.shown(action, changes=False, cancels=False, public=call.is_outside)
    else:
        runs = _manages(call, action)
        shown = views.shown(action, changes=runs or _owns(call, action), cancels=runs)
    return Reply(shown, entry=views.entry_on_page(action, call.at) if call.is_page else None)


def within(call: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """On the page of a decision: what is still to do because of it."""
    if not call.is_page or poll.ended_at is None:
        return RelatedDetails()
    found = action_items.following(call.tx, poll.group_id, poll.short, ON_PAGE)
    listed = [views.entry_on_page(action, call.at) for action in found]
    return RelatedDetails(first=(Heading(Text("Who does what")), *listed) if listed else ())


def list_actions(call: CommandContext[UnitOfWork], command: List) -> Reply:
    if command.who and len(command.who) > 1:
        raise invalid_argument("who", Text("Name one person."))
    participant = command.who[0].number if command.who else 0
    most, group_id, state = ON_PAGE if call.is_page else LISTED, call.group.id, command.state
    skip, line = (command.page - 1) * most, normalize_name(command.line)
    matches = action_items.list_action_items(
        call.tx, group_id, state, most + 1, skip, participant, line, call.begins
    )
    following = None
    if len(matches) > most and not line:  # What somebody typed may not fit into a button.
        who = f"#{participant}" if participant else ""
        following = make_next_page_button(
            Text("Next", context="page"), List.path, group_id, command.page, state=state.value, who=who
        )
    view = views.page if call.is_page else views.listed
    asked = liaisons.list_requests(call.tx, group_id, True, 1, 0, call.begins, call.is_outside)
    others = (ButtonRow((make_button(Text("Show requests"), "request list", group_id),)),) if asked else ()
    return Reply((*view(matches[:most], state, group_id, call.at, following), *others))


def on_group_page(call: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """What is late, then what is due next."""
    open_actions = action_items.list_action_items(
        call.tx, call.group.id, Status.OPEN, MOST_COUNTED, since=call.begins
    )
    return views.who_does_what(open_actions, call.at)


def own_actions(call: CommandContext[UnitOfWork]) -> Reply | None:
    """What `/action` alone shows to who has something to do. **Add action** opens the window."""
    if call.seat_or_none is None or call.request.door is RequestSource.PRESS:
        return None
    mine = action_items.list_action_items(
        call.tx, call.group.id, Status.OPEN, LISTED, participant=call.seat.number
    )
    return Reply(views.listed(mine, Status.OPEN, call.group.id, call.at, None)) if mine else None


def edit(call: CommandContext[UnitOfWork], command: Edit) -> Reply:
    may_change(call, command.action)
    require_change(command.action.text, command.text, views.describe(command.action))
    row = action_items.to_change(call.tx, command.action, call.at)
    row.text = command.text
    action = action_items.view(call.tx, row)
    audit.log_event(call, "action.edited", action, {"text": action.text})
    _update_page_and_reminders(call, action)
    undo = make_undo_buttons(call, Edit, action=action.key, was=command.action.text, now=action.text)
    return Reply(views.confirmation(Text("Changed:"), views.describe(action), *undo))


def restore_text(call: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo** of an edit."""
    action = action_items.find_anywhere(call.tx, before["action"])
    if action is None or action.text != before["now"]:
        raise undo_conflict_error()
    return edit(call, Edit(action=action, text=before["was"]))


def done(call: CommandContext[UnitOfWork], command: Done) -> Reply:
    """Done a second time, with a note, it adds the result."""
    action, note = command.action, command.note
    if action.state == Status.DONE and note:
        may_edit(call, action)
        require_change(action.result, note, views.sentence(action))
    else:
        may_change(call, action)
    action = _end(call, action, Status.DONE, note)
    _tell_owners(call, _note_step(call, "action.done", action, note=note), action)
    add_result = () if note else (views.button(action, Text("Add result"), "action done", window="yes"),)
    undo = views.undo(action, "action reopen")
    return Reply(views.confirmation(Text("Done:"), views.sentence(action), *undo, *add_result, typed=note))


def drop(call: CommandContext[UnitOfWork], command: Drop) -> Reply:
    may_cancel(call, command.action)
    action = _end(call, command.action, Status.CANCELLED, command.reason)
    _tell_owners(call, _note_step(call, "action.dropped", action, reason=command.reason), action)
    undo = views.undo(action, "action reopen")
    return Reply(views.confirmation(Text("Cancelled:"), views.sentence(action), *undo, typed=command.reason))


def reopen(call: CommandContext[UnitOfWork], command: Reopen) -> Reply:
    may_reopen(call, command.action)
    row = action_items.to_change(call.tx, command.action, call.at)
    row.state, row.result, row.ended_at, row.suspended_by = Status.OPEN, "", None, ""
    action = action_items.view(call.tx, row)
    for kind in ("action.done", "action.dropped"):
        if entry := audit.latest_of_kind(call.tx, action.group_id, action.short, kind):
            change_notices.retract_change_notice(call.tx, action.group_id, entry.seq, call.at)
    _note_step(call, "action.reopened", action)
    _update_page_and_reminders(call, action)
    return Reply(views.confirmation(Text("Open again:", context="done"), views.describe(action)))


def due(call: CommandContext[UnitOfWork], command: Due) -> Reply:
    may_change(call, command.action)
    if command.when is None:
        return Reply(views.later_dates(command.action, call.reader.zone, call.at))
    before, due_at = command.action.due_at, resolve_due_date(call, "when", command.when, call.group.zone)
    require_change(before, due_at, views.describe(command.action))
    row = action_items.to_change(call.tx, command.action, call.at)
    row.due_at = due_at
    action = action_items.view(call.tx, row)
    facts = {"from": audit_chain.format_timestamp(before)} if before else {}
    _tell_owners(
        call,
        audit.log_event(call, "action.moved", action, {**facts, "to": audit_chain.format_timestamp(due_at)}),
        action,
    )
    _update_page_and_reminders(call, action)
    undo = views.undo(action, "action due", when=f"{before:%Y-%m-%dT%H:%M}Z") if before else ()
    day = ShortDay(due_at, action.zone) if is_whole_day(due_at, action.zone) else ShortDateTime(due_at)
    named = (
        views.describe(action)
        if call.is_undo
        else join_lines(Text("{day}.", day=day), views.sentence(action))
    )
    return Reply(views.confirmation(Text("New date:"), named, *undo))


def assign(call: CommandContext[UnitOfWork], command: Assign) -> Reply:
    may_change(call, command.action)
    if isinstance(command.who, Recipient):  # The action stays with its people until they end it.
        raise _request_window(call, {"text": command.action.text, "who": command.who.typed})
    _must_be_members(command.who)
    before = action_items.participants(call.tx, command.action.id)
    owners = [seat.number for seat in command.who]
    require_change({*before}, {*owners}, views.describe(command.action))
    action = _give(call, command.action, owners, "action.assigned", call.seat.number)
    # A former owner cannot take it back from the new one. Three people fit into a button.
    back = _manages(call, action) and len(before) <= 3
    undo = views.undo(action, "action assign", who=",".join(f"#{number}" for number in before))
    saved = views.confirmation(Text("Assigned:"), views.describe(action), *(undo if back else ()))
    return Reply((*saved, *_describe_unreached(call, action)))


def decline(call: CommandContext[UnitOfWork], command: Decline) -> Reply:
    may_decline(call, command.action)
    alone = len(action_items.participants(call.tx, command.action.id)) == 1
    action = _give_back(call, command.action, call.seat.number)
    return Reply(
        views.declined(action) if alone else views.confirmation(Text("Assigned:"), views.describe(action))
    )


def remind(call: CommandContext[UnitOfWork], command: Remind) -> Reply:
    require_can_remind(call, command.action)
    owners = action_items.persons(call.tx, command.action.id)
    delivery_log.wake_all(call.tx, owners, call.at, urgent=True, repeat=command.action.key)
    text = Text("{owners}. {text}.", owners=command.action.owners, text=views.brief(command.action))
    return Reply((*views.confirmation(Text("Reminded:"), text), *_describe_unreached(call, command.action)))


# Without a command


def member_left(call: CommandContext[UnitOfWork], event: MemberLeft) -> None:
    for action in action_items.list_action_items(
        call.tx, call.group.id, Status.OPEN, 1000, participant=event.participant
    ):
        _give_back(call, action, event.participant)


def members_removed(call: CommandContext[UnitOfWork], event: MembersRemoved) -> None:
    for participant in event.participants if event.cancels else ():
        for action in action_items.added_by(call.tx, call.group.id, Status.OPEN, participant):
            _note_step(call, "action.dropped", _end(call, action, Status.CANCELLED, ""))


def end_suspension(call: CommandContext[UnitOfWork], event: SuspensionEnded) -> None:
    """Cancel the action items of a decision that no longer applied, or follow them up again."""
    for suspended in action_items.list_suspended(call.tx, call.group.id, event.decision_key):
        action = action_items.resume(call.tx, suspended)
        if event.cancel:
            action = _end(call, action, Status.CANCELLED, "")
            _tell_owners(call, _note_step(call, "action.dropped", action), action)
        else:
            _update_page_and_reminders(call, action)


def follow(call: CommandContext[UnitOfWork], command: Follow) -> Reply:
    """Show an action item as overdue on the pinned card, and wake the planners of its assignees."""
    tx, at = call.tx, call.at
    people.lock_group(tx, command.action.group_id)
    action = action_items.find_anywhere(tx, command.action.key)
    assert action is not None
    if action.is_late(at) and people.get_group(tx, action.group_id).stage is not GroupStatus.CLOSED:
        _update_page_and_reminders(call, action)
    return Reply(())


# Shared


def _note_step(
    call: CommandContext[UnitOfWork],
    kind: str,
    action: ActionView,
    facts: Mapping[str, AuditValue] | None = None,
    **texts: Any,
) -> int:
    """It began or ended: the decision that it follows up hears of that. Returns the number of the entry."""
    seq = audit.log_event(call, kind, action, facts, **texts)
    if action.poll:
        call.emit(ActionItemChanged(action.group_id, action.poll))
    return seq


def _end(call: CommandContext[UnitOfWork], action: ActionView, state: Status, result: str) -> ActionView:
    row = action_items.to_change(call.tx, action, call.at)
    row.state, row.result, row.ended_at = state, result, row.ended_at or call.at
    action = action_items.view(call.tx, row)
    _update_page_and_reminders(call, action)
    return action


def _give_back(call: CommandContext[UnitOfWork], action: ActionView, number: int) -> ActionView:
    """Somebody gives it up. If nobody else has it, it goes back to the person who added it, or to a coordinator."""
    tx, group_id = call.tx, action.group_id
    owners = [owner for owner in action_items.participants(tx, action.id) if owner != number]
    if not owners:
        adder = memberships.find_by_number(tx, group_id, action.opened_by)
        owners = [
            seat.number for seat in (adder, *memberships.list_coordinators(tx, group_id)) if seat is not None
        ][:1]
    return _give(call, action, owners, "action.returned", number)


def _give(
    call: CommandContext[UnitOfWork], action: ActionView, owners: Sequence[int], kind: str, by: int
) -> ActionView:
    before = action_items.participants(call.tx, action.id)
    action = action_items.give(call.tx, action, owners, by, call.at)
    seq = audit.log_event(call, kind, action, {"from": list(before), "to": list(owners)})
    if kind == "action.assigned" and not call.is_undo:
        change_notices.add_change_notice(
            call,
            seq,
            action.text,
            notifications.list_person_ids(call.tx, action.group_id, {*before} - {*owners}),
        )
    _update_page_and_reminders(call, action)
    return action


def _tell_owners(call: CommandContext[UnitOfWork], seq: int, action: ActionView) -> None:
    """Somebody else has ended or moved what they have to do."""
    if not call.is_undo:
        change_notices.add_change_notice(call, seq, action.text, action_items.persons(call.tx, action.id))


def _describe_unreached(call: CommandContext[UnitOfWork], action: ActionView) -> tuple[Block, ...]:
    """Say which of the other assignees get no private message, and how they hear of it instead."""
    others = (person for person in action_items.persons(call.tx, action.id) if person != call.person.id)
    boxes, away = [], []
    for box in filter(None, (notifications.find_settings(call.tx, person) for person in others)):
        if until := dict(memberships.absences(call.tx, box.person_id, call.at)).get(action.group_id):
            away.append((box.name, until))
        elif not box.takes(call.at):
            boxes.append(box)
    has_channel = bool(boxes) and bool(groups.list_channel_addresses(call.tx, action.group_id))
    joined = [box for box in boxes if box.account is not None]
    return views.render_unreached(
        away=away,
        not_joined=[box.name for box in boxes if box.account is None],
        in_channel=[box.name for box in joined if has_channel and not box.by_mail],
        in_inbox=[box.name for box in joined if box.by_mail or not has_channel],
    )


def _update_page_and_reminders(call: CommandContext[UnitOfWork], action: ActionView) -> None:
    """Refresh the pinned card, wake the assignees' planners, and wake them again when it becomes overdue."""
    tx, at, due = call.tx, call.at, action.due_at
    outbox.cancel_jobs(tx, "action follow", action.key)
    if action.ended_at is None and due is not None:
        outbox.schedule_job(tx, "action follow", action.key, next_reminder(due, at))
    delivery_log.wake_all(tx, action_items.persons(tx, action.id), at)
    pinned_card.refresh(tx, action.group_id)
