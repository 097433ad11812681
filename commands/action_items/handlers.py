"""Performs the commands about actions, and keeps their card and reminders up to date."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from bot.blocks import Block, Buttons, Heading, button
from bot.dates.timezones import is_whole_day
from bot.engine.execution import press_button
from bot.engine.forms import MOST_FIELDS
from bot.errors import Refusal, Why, WindowNeeded, malformed, must_differ, not_allowed
from bot.framework.buttons import next_page, too_late
from bot.framework.feature import (
    ActionChanged,
    Call,
    MemberLeft,
    MembersRemoved,
    RelatedDetails,
    SuspensionEnded,
)
from bot.framework.quotas import Budget, must_have_left, today
from bot.framework.undo import changed_since, undo_step
from bot.i18n import At, Code, Day, Plural, Text, Words
from bot.models import audit_chain
from bot.models.audit_chain import Canonical
from bot.models.interactions import Door, Field, Form, Input, Reply
from bot.models.members import Role, Stage
from bot.parse.due_dates import due_in
from bot.rendering.formatter import PlainMarkup, write
from bot.rendering.phrases import lines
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
from storage.action_items import Action, ActionOwner, ActionView, Status
from storage.db.normalize import folded
from storage.db.short_ids import next_number
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups import groups
from storage.liaisons import Receiver, Request
from storage.members import memberships, people
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import Session

LISTED, ON_PAGE, MOST_COUNTED = 20, 50, 1000
"""Actions in one answer, and on a page of the web; as many are counted at most."""
_FROM_MESSAGE = 200
"""Characters of a message that become an action."""


# Guards: each raises Refusal for a step that is not possible. Such a step is not suggested either.


def may_follow_up(call: Call[Session], poll: Poll) -> None:
    """What a meeting has agreed on is worked on at once, while those who were absent can still object."""
    if poll.state != "closed" and not (poll.agreed_in and poll.state == "open"):
        raise malformed(
            "poll", Text("{poll} is still open. Add the action once it has closed.", poll=poll.short)
        )


def may_carry_out(call: Call[Session], decision: Decided) -> None:
    if not decision.is_in_force:
        raise malformed("decision", Text("This decision no longer counts."))


def may_edit(call: Call[Session], action: ActionView) -> None:
    """Owners, the person who added it, and facilitators. **Undo** works for a day, and takes back nothing of others."""
    if call.is_undo and call.at - action.changed_at > DAY:
        raise too_late(Text("A day has passed."), views.instead_of_undo(action))
    if not (_owns(call, action) or _manages(call, action)):
        raise not_allowed(views.who_can_change(action))
    if call.is_undo and audit.last_actor(call.tx, action.group_id, action.short) != call.seat.number:
        raise changed_since()


def may_change(call: Call[Session], action: ActionView) -> None:
    may_edit(call, action)
    if action.ended_at is not None:
        raise Refusal(Text("This action is no longer open."), buttons=(views.reopen(action),))


def may_decline(call: Call[Session], action: ActionView) -> None:
    may_change(call, action)
    if not _owns(call, action) or action.opened_by == call.seat.number:
        raise not_allowed(Text("You can only give back what somebody gave to you."))


def may_cancel(call: Call[Session], action: ActionView) -> None:
    may_change(call, action)
    if not _manages(call, action):
        text = Text("Only {name} or a facilitator can cancel this. You can reassign it.", name=action.adder)
        raise not_allowed(text)


def require_can_remind(call: Call[Session], action: ActionView) -> None:
    """Check that the assignees can be reminded, which they are not while the action item is suspended."""
    may_change(call, action)
    if action.suspended_by:
        raise Refusal(
            Text(
                "This action item is suspended with its decision. A facilitator must first keep it, with {command}.",
                command=Code("/decision actions"),
            )
        )


def may_reopen(call: Call[Session], action: ActionView) -> None:
    may_edit(call, action)
    if action.ended_at is None:
        raise Refusal(Text("This action is open already."))


def _owns(call: Call[Session], action: ActionView) -> bool:
    return call.seat.number in action_items.participants(call.tx, action.id)


def _manages(call: Call[Session], action: ActionView) -> bool:
    return call.seat.number == action.opened_by or call.seat.acts_as.rank >= Role.FACILITATOR.rank


def _must_be_members(owners: Owners) -> None:
    for seat in owners:
        if seat.until is not None:
            raise malformed("who", Text("{name} has left the group. Name somebody else.", name=seat.name))


GIVEN = Budget(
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


def add(call: Call[Session], command: Add) -> Reply:
    if isinstance(command.who, Receiver):
        return _ask_group(call, command, command.who)
    tx, group = call.tx, call.group
    owners = command.who or find_owners(call, "me", False)
    _must_be_members(owners)
    due_at = None if command.due is None else due_in(call, "due", command.due, group.zone)
    if any(seat.number != call.seat.number for seat in owners):
        given = action_items.given_since(tx, group.id, call.seat.number, today(call))
        must_have_left(call, GIVEN, spent=given)
    poll = _followed_up(call, command)
    numbers = [seat.number for seat in owners]
    row = Action(
        key=call.key(),
        group_id=group.id,
        number=next_number(tx, group.id, "action"),
        text=command.text,
        line=command.line,
        line_folded=folded(command.line),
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
        "due": audit_chain.stamp(due_at) if due_at else "",
        "line": action.line,
        "poll": action.poll,
    }
    details = {name: value for name, value in known.items() if value}
    facts: dict[str, Canonical] = {"text": action.text, "owners": list(numbers), **details}
    _note_step(call, "action.added", action, facts, link=action.link)
    _update_page_and_reminders(call, action)
    goes_on = press_button(call, views.back_to(command.meeting)).blocks if command.meeting else ()
    return Reply((*views.added(action), *_describe_unreached(call, action), *goes_on))


def _followed_up(call: Call[Session], command: Add) -> str:
    """The short id of the poll or part, if there is one. Raises Refusal."""
    poll, part = command.poll, command.part
    if command.decision is not None:
        may_carry_out(call, command.decision)
        poll = polls.find_anywhere(call.tx, command.decision.poll_key)
    if poll is None and part:
        raise malformed("poll", Text("Which poll has this part?"))
    if poll is None:
        return ""
    may_follow_up(call, poll)
    if part and polls.by_number(call.tx, poll.group_id, poll.number, None, part) is None:
        raise malformed("part", Text("There is no part {part} here.", part=part))
    return f"P-{poll.number}.{part}" if part else poll.short


def _ask_group(call: Call[Session], command: Add, receiver: Receiver) -> Reply:
    """A group's name stands where a person's does. A window opens for strangers: they may only have the name of
    somebody whom the caller took for a member."""
    if command.line or command.poll or command.decision or command.part:
        raise Refusal(
            Text("A request to a group has only a text and a date. Leave out the rest."), Why.MALFORMED
        )
    given = {"text": command.text, "who": receiver.typed}
    if command.due is not None:
        given["due"] = f"{command.due:%Y-%m-%dT%H:%M}Z"
    if receiver.other is not None and not receiver.other.is_known:
        raise _request_window(call, given)
    return press_button(call, button(Text("Send request"), "request ask", call.group.id, **given))


def _request_window(call: Call[Session], given: Mapping[str, str]) -> WindowNeeded:
    group = {"group": call.group.name} if call.request.where.is_private else {}
    return WindowNeeded("request ask", {**given, **group})


def mediate(call: Call[Session], command: Mediate) -> Reply:
    return add(call, Add(text=command.text, who=command.who, due=command.due))


def mediator_window(call: Call[Session], known: Mapping[str, Any], form: Form) -> Form:
    """Filled in, in the language of the group. The words of a private group do not get onto a public page."""
    thing = known.get("request") or known.get("objection")
    text: Words = Text("Find an answer that both sides accept")
    if isinstance(thing, Request) and call.group.public_from is not None and not thing.is_public:
        text = Text("Mediate on {id}", id=thing.short)
    elif thing is not None:
        about = thing.text if isinstance(thing, Request) else thing.question
        text = Text("Mediate on {id}: {text}", id=thing.short, text=about[:_FROM_MESSAGE])

    def filled(field: Field) -> Field:
        match field.name:
            case "text":
                return replace(field, value=field.value or write(text, call.group.reader, PlainMarkup()))
            case "who":
                return replace(field, input=Input.TEXT, most=200)
            case "due" if not field.value:
                return replace(field, value="in 2 weeks", at=call.at + 2 * WEEK)
            case _:
                return field

    return form.map_fields(filled)


def window(call: Call[Session], known: Mapping[str, Any], form: Form) -> Form:
    """People are picked, and a text is shown as it is. A new action is due in a week: nobody is reminded of one without
    a date."""

    def filled(field: Field) -> Field:
        match field.name:
            case "text" if "action" in known:
                return replace(field, value=field.value or known["action"].text)
            case "text" if call.request.door is Door.SHORTCUT:
                return replace(field, value=field.value[:_FROM_MESSAGE])
            case "who" if not field.value:
                return replace(field, input=Input.PEOPLE, choices=())
            case "due" | "when" if not field.value:
                return replace(field, value="in 1 week", at=call.at + WEEK)
            case _:
                return field

    poll: Poll | None = known.get("poll")
    if poll is not None and poll.parts and not any(field.name == "part" for field in form.fields):
        part = Field(
            "part", Text("Which part?"), hint=Text("Its number. Leave empty if it is for all."), most=20
        )
        form = replace(form, fields=(*form.fields, part))
    if (
        poll is not None
        and len(form.fields) < MOST_FIELDS
        and not any(field.name == "line" for field in form.fields)
    ):
        label = Field(
            "line",
            Text("Label"),
            hint=Text("In reports, actions with the same label stand together."),
            most=60,
        )
        form = replace(form, fields=(*form.fields, label))
    return form.map_fields(filled)


def show(call: Call[Session], command: Show) -> Reply:
    action = command.action
    if call.seat_or_none is None:
        shown = views.shown(action, changes=False, cancels=False, public=call.is_outside)
    else:
        runs = _manages(call, action)
        shown = views.shown(action, changes=runs or _owns(call, action), cancels=runs)
    return Reply(shown, entry=views.entry_on_page(action, call.at) if call.is_page else None)


def within(call: Call[Session], poll: Poll) -> RelatedDetails:
    """On the page of a decision: what is still to do because of it."""
    if not call.is_page or poll.ended_at is None:
        return RelatedDetails()
    found = action_items.following(call.tx, poll.group_id, poll.short, ON_PAGE)
    listed = [views.entry_on_page(action, call.at) for action in found]
    return RelatedDetails(first=(Heading(Text("Who does what")), *listed) if listed else ())


def list_actions(call: Call[Session], command: List) -> Reply:
    if command.who and len(command.who) > 1:
        raise malformed("who", Text("Name one person."))
    participant = command.who[0].number if command.who else 0
    most, group_id, state = ON_PAGE if call.is_page else LISTED, call.group.id, command.state
    skip, line = (command.page - 1) * most, folded(command.line)
    matches = action_items.listed(call.tx, group_id, state, most + 1, skip, participant, line, call.begins)
    following = None
    if len(matches) > most and not line:  # What somebody typed may not fit into a button.
        who = f"#{participant}" if participant else ""
        following = next_page(
            Text("Next", context="page"), List.path, group_id, command.page, state=state.value, who=who
        )
    view = views.page if call.is_page else views.listed
    asked = liaisons.listed(call.tx, group_id, True, 1, 0, call.begins, call.is_outside)
    others = (Buttons((button(Text("Show requests"), "request list", group_id),)),) if asked else ()
    return Reply((*view(matches[:most], state, group_id, call.at, following), *others))


def on_group_page(call: Call[Session]) -> Iterable[Block]:
    """What is late, then what is due next."""
    open_actions = action_items.listed(call.tx, call.group.id, Status.OPEN, MOST_COUNTED, since=call.begins)
    return views.who_does_what(open_actions, call.at)


def own_actions(call: Call[Session]) -> Reply | None:
    """What `/action` alone shows to who has something to do. **Add action** opens the window."""
    if call.seat_or_none is None or call.request.door is Door.PRESS:
        return None
    mine = action_items.listed(call.tx, call.group.id, Status.OPEN, LISTED, participant=call.seat.number)
    return Reply(views.listed(mine, Status.OPEN, call.group.id, call.at, None)) if mine else None


def edit(call: Call[Session], command: Edit) -> Reply:
    may_change(call, command.action)
    must_differ(command.action.text, command.text, views.describe(command.action))
    row = action_items.to_change(call.tx, command.action, call.at)
    row.text = command.text
    action = action_items.view(call.tx, row)
    audit.note(call, "action.edited", action, {"text": action.text})
    _update_page_and_reminders(call, action)
    undo = undo_step(call, Edit, action=action.key, was=command.action.text, now=action.text)
    return Reply(views.confirmation(Text("Changed:"), views.describe(action), *undo))


def restore_text(call: Call[Session], before: Mapping[str, Any]) -> Reply:
    """**Undo** of an edit."""
    action = action_items.find_anywhere(call.tx, before["action"])
    if action is None or action.text != before["now"]:
        raise changed_since()
    return edit(call, Edit(action=action, text=before["was"]))


def done(call: Call[Session], command: Done) -> Reply:
    """Done a second time, with a note, it adds the result."""
    action, note = command.action, command.note
    if action.state == Status.DONE and note:
        may_edit(call, action)
        must_differ(action.result, note, views.sentence(action))
    else:
        may_change(call, action)
    action = _end(call, action, Status.DONE, note)
    _tell_owners(call, _note_step(call, "action.done", action, note=note), action)
    add_result = () if note else (views.button(action, Text("Add result"), "action done", window="yes"),)
    undo = views.undo(action, "action reopen")
    return Reply(views.confirmation(Text("Done:"), views.sentence(action), *undo, *add_result, typed=note))


def drop(call: Call[Session], command: Drop) -> Reply:
    may_cancel(call, command.action)
    action = _end(call, command.action, Status.CANCELLED, command.reason)
    _tell_owners(call, _note_step(call, "action.dropped", action, reason=command.reason), action)
    undo = views.undo(action, "action reopen")
    return Reply(views.confirmation(Text("Cancelled:"), views.sentence(action), *undo, typed=command.reason))


def reopen(call: Call[Session], command: Reopen) -> Reply:
    may_reopen(call, command.action)
    row = action_items.to_change(call.tx, command.action, call.at)
    row.state, row.result, row.ended_at, row.suspended_by = Status.OPEN, "", None, ""
    action = action_items.view(call.tx, row)
    for kind in ("action.done", "action.dropped"):
        if entry := audit.latest_of_kind(call.tx, action.group_id, action.short, kind):
            change_notices.take_back(call.tx, action.group_id, entry.seq, call.at)
    _note_step(call, "action.reopened", action)
    _update_page_and_reminders(call, action)
    return Reply(views.confirmation(Text("Open again:", context="done"), views.describe(action)))


def due(call: Call[Session], command: Due) -> Reply:
    may_change(call, command.action)
    if command.when is None:
        return Reply(views.later_dates(command.action, call.reader.zone, call.at))
    before, due_at = command.action.due_at, due_in(call, "when", command.when, call.group.zone)
    must_differ(before, due_at, views.describe(command.action))
    row = action_items.to_change(call.tx, command.action, call.at)
    row.due_at = due_at
    action = action_items.view(call.tx, row)
    facts = {"from": audit_chain.stamp(before)} if before else {}
    _tell_owners(
        call, audit.note(call, "action.moved", action, {**facts, "to": audit_chain.stamp(due_at)}), action
    )
    _update_page_and_reminders(call, action)
    undo = views.undo(action, "action due", when=f"{before:%Y-%m-%dT%H:%M}Z") if before else ()
    day = Day(due_at, action.zone) if is_whole_day(due_at, action.zone) else At(due_at)
    named = views.describe(action) if call.is_undo else lines(Text("{day}.", day=day), views.sentence(action))
    return Reply(views.confirmation(Text("New date:"), named, *undo))


def assign(call: Call[Session], command: Assign) -> Reply:
    may_change(call, command.action)
    if isinstance(command.who, Receiver):  # The action stays with its people until they end it.
        raise _request_window(call, {"text": command.action.text, "who": command.who.typed})
    _must_be_members(command.who)
    before = action_items.participants(call.tx, command.action.id)
    owners = [seat.number for seat in command.who]
    must_differ({*before}, {*owners}, views.describe(command.action))
    action = _give(call, command.action, owners, "action.assigned", call.seat.number)
    # A former owner cannot take it back from the new one. Three people fit into a button.
    back = _manages(call, action) and len(before) <= 3
    undo = views.undo(action, "action assign", who=",".join(f"#{number}" for number in before))
    saved = views.confirmation(Text("Assigned:"), views.describe(action), *(undo if back else ()))
    return Reply((*saved, *_describe_unreached(call, action)))


def decline(call: Call[Session], command: Decline) -> Reply:
    may_decline(call, command.action)
    alone = len(action_items.participants(call.tx, command.action.id)) == 1
    action = _give_back(call, command.action, call.seat.number)
    return Reply(
        views.declined(action) if alone else views.confirmation(Text("Assigned:"), views.describe(action))
    )


def remind(call: Call[Session], command: Remind) -> Reply:
    require_can_remind(call, command.action)
    owners = action_items.persons(call.tx, command.action.id)
    delivery_log.wake_all(call.tx, owners, call.at, urgent=True, repeat=command.action.key)
    text = Text("{owners}. {text}.", owners=command.action.owners, text=views.brief(command.action))
    return Reply((*views.confirmation(Text("Reminded:"), text), *_describe_unreached(call, command.action)))


# Without a command


def member_left(call: Call[Session], event: MemberLeft) -> None:
    for action in action_items.listed(
        call.tx, call.group.id, Status.OPEN, 1000, participant=event.participant
    ):
        _give_back(call, action, event.participant)


def members_removed(call: Call[Session], event: MembersRemoved) -> None:
    for participant in event.participants if event.cancels else ():
        for action in action_items.added_by(call.tx, call.group.id, Status.OPEN, participant):
            _note_step(call, "action.dropped", _end(call, action, Status.CANCELLED, ""))


def end_suspension(call: Call[Session], event: SuspensionEnded) -> None:
    """Cancel the action items of a decision that no longer applied, or follow them up again."""
    for suspended in action_items.list_suspended(call.tx, call.group.id, event.decision_key):
        action = action_items.resume(call.tx, suspended)
        if event.cancel:
            action = _end(call, action, Status.CANCELLED, "")
            _tell_owners(call, _note_step(call, "action.dropped", action), action)
        else:
            _update_page_and_reminders(call, action)


def follow(call: Call[Session], command: Follow) -> Reply:
    """Show an action item as overdue on the pinned card, and wake the planners of its assignees."""
    tx, at = call.tx, call.at
    people.lock(tx, command.action.group_id)
    action = action_items.find_anywhere(tx, command.action.key)
    assert action is not None
    if action.is_late(at) and people.group_of(tx, action.group_id).stage is not Stage.CLOSED:
        _update_page_and_reminders(call, action)
    return Reply(())


# Shared


def _note_step(
    call: Call[Session],
    kind: str,
    action: ActionView,
    facts: Mapping[str, Canonical] | None = None,
    **texts: Any,
) -> int:
    """It began or ended: the decision that it follows up hears of that. Returns the number of the entry."""
    seq = audit.note(call, kind, action, facts, **texts)
    if action.poll:
        call.emit(ActionChanged(action.group_id, action.poll))
    return seq


def _end(call: Call[Session], action: ActionView, state: Status, result: str) -> ActionView:
    row = action_items.to_change(call.tx, action, call.at)
    row.state, row.result, row.ended_at = state, result, row.ended_at or call.at
    action = action_items.view(call.tx, row)
    _update_page_and_reminders(call, action)
    return action


def _give_back(call: Call[Session], action: ActionView, number: int) -> ActionView:
    """Somebody gives it up. If nobody else has it, it goes back to the person who added it, or to a coordinator."""
    tx, group_id = call.tx, action.group_id
    owners = [owner for owner in action_items.participants(tx, action.id) if owner != number]
    if not owners:
        adder = memberships.by_number(tx, group_id, action.opened_by)
        owners = [
            seat.number for seat in (adder, *memberships.coordinators(tx, group_id)) if seat is not None
        ][:1]
    return _give(call, action, owners, "action.returned", number)


def _give(call: Call[Session], action: ActionView, owners: Sequence[int], kind: str, by: int) -> ActionView:
    before = action_items.participants(call.tx, action.id)
    action = action_items.give(call.tx, action, owners, by, call.at)
    seq = audit.note(call, kind, action, {"from": list(before), "to": list(owners)})
    if kind == "action.assigned" and not call.is_undo:
        change_notices.tell(
            call, seq, action.text, notifications.persons_of(call.tx, action.group_id, {*before} - {*owners})
        )
    _update_page_and_reminders(call, action)
    return action


def _tell_owners(call: Call[Session], seq: int, action: ActionView) -> None:
    """Somebody else has ended or moved what they have to do."""
    if not call.is_undo:
        change_notices.tell(call, seq, action.text, action_items.persons(call.tx, action.id))


def _describe_unreached(call: Call[Session], action: ActionView) -> tuple[Block, ...]:
    """Say which of the other assignees get no private message, and how they hear of it instead."""
    others = (person for person in action_items.persons(call.tx, action.id) if person != call.person.id)
    boxes, away = [], []
    for box in filter(None, (notifications.mailbox(call.tx, person) for person in others)):
        if until := dict(memberships.absences(call.tx, box.person_id, call.at)).get(action.group_id):
            away.append((box.name, until))
        elif not box.takes(call.at):
            boxes.append(box)
    has_channel = bool(boxes) and bool(groups.homes(call.tx, action.group_id))
    joined = [box for box in boxes if box.account is not None]
    return views.render_unreached(
        away=away,
        not_joined=[box.name for box in boxes if box.account is None],
        in_channel=[box.name for box in joined if has_channel and not box.by_mail],
        in_inbox=[box.name for box in joined if box.by_mail or not has_channel],
    )


def _update_page_and_reminders(call: Call[Session], action: ActionView) -> None:
    """Refresh the pinned card, wake the assignees' planners, and wake them again when it becomes overdue."""
    tx, at, due = call.tx, call.at, action.due_at
    outbox.cancel_timers(tx, "action follow", action.key)
    if action.ended_at is None and due is not None:
        outbox.add_timer(tx, "action follow", action.key, next_reminder(due, at))
    delivery_log.wake_all(tx, action_items.persons(tx, action.id), at)
    pinned_card.refresh(tx, action.group_id)
