"""Handlers that track the implementation of decisions.

Facilitators post status updates, action items contribute automatically, and an update is requested each quarter.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from typing import Any

from bot.blocks import Block, Button, ButtonRow
from bot.errors import CommandError, invalid_argument, require_change
from bot.framework.context import CommandContext
from bot.framework.events import ActionItemChanged
from bot.framework.feature import passes_guard
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import Text, verbatim
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType, Form, FormField, Reply, Suggestion
from bot.models.members import Role
from bot.models.notifications import DAY
from bot.parse.tokenizer import parse_item_id
from commands.governance.decisions.commands import REQUEST_PROGRESS_JOB, Status
from commands.governance.decisions.lookup import get_poll, history_of, whole_of
from commands.governance.decisions.models import (
    LABELS,
    OTHERS,
    SETTABLE,
    WHOLE,
    History,
    ImplementationStatus,
    Progress,
    Said,
)
from commands.governance.decisions.permissions import may_follow_up
from commands.governance.decisions.rules import FOLLOW_UP_EVERY
from commands.governance.decisions.views import implementation as views
from commands.polls.api.results import item_lists
from storage import audit
from storage.account import delivery_log
from storage.decisions import decisions, implementation
from storage.decisions.decisions import Decision
from storage.engine import outbox
from storage.integrations import webhooks
from storage.members import memberships
from storage.session import UnitOfWork


def brief(tx: UnitOfWork, decision: Decision, at: datetime) -> Text | None:
    """Return a decision's brief implementation status, or None if it is untracked or not in force."""
    parent = whole_of(tx, decision)
    if parent is None or not decision.is_in_force:
        return None
    return views.brief(_of_part(history_of(tx, parent), decision).progress(at))


def _of_part(history: History, decision: Decision) -> History:
    """Restrict a history to one item if the decision is about an item."""
    if not decision.part:
        return history
    action_items = {
        action_item.number: action_item
        for action_item in history.actions.values()
        if action_item.poll == decision.poll
    }
    events = [
        event
        for event in history.steps
        if isinstance(event, implementation.Update) or event.number in action_items
    ]
    adopted = [number for number in history.adopted if number == decision.part]
    return replace(history, adopted=adopted, steps=events, actions=action_items)


def shown(ctx: CommandContext[UnitOfWork], decision: Decision) -> tuple[Block, ...]:
    """Render the implementation section of a decision's details or page. It is empty if untracked."""
    parent = whole_of(ctx.tx, decision)
    if parent is None:
        return ()
    history = _of_part(history_of(ctx.tx, parent), decision)
    progress = history.progress(ctx.now)
    if not progress.is_followed:
        return ()
    if not ctx.is_page or decision.part:
        return (views.summary(history, progress),)
    return views.page(history, progress, ctx.group.zone)


def buttons(ctx: CommandContext[UnitOfWork], decision: Decision) -> tuple[Button, ...]:
    """List the caller's buttons for an adopted decision: "Add action", and "Follow-up" for facilitators."""
    membership = ctx.membership_or_none
    if (
        membership is None
        or membership.acts_as.rank < Role.MEMBER.rank
        or not passes_guard(may_follow_up, ctx, decision)
    ):
        return ()
    is_facilitator = membership.acts_as.rank >= Role.FACILITATOR.rank
    return *((views.follow_up(decision),) if is_facilitator else ()), views.add_action(decision)


# Status updates


def status(ctx: CommandContext[UnitOfWork], command: Status) -> Reply:
    """Record a facilitator's status update for a decision or some of its items, and offer to undo it."""
    parent = may_follow_up(ctx, command.decision)
    history = history_of(ctx.tx, parent)
    assignments, note = command.state, command.note
    before = history.progress(ctx.now)
    statuses = _states_by_part(command.decision, history, before, assignments)
    if ImplementationStatus.STOPPED in statuses.values() and get_poll(ctx.tx, parent).people:
        raise CommandError(
            Text("The members decided this about an office. Only an election or a recall changes it.")
        )
    is_recent = before.updated_at is not None and ctx.now - before.updated_at < DAY
    # After a day, repeating an open status is a valid update.
    if statuses and (is_recent or not before.is_open):
        reported = {
            number: (item.state, item.note)
            for number, item in before.parts.items()
            if not (
                item.may_be_done or (item.actions and item.state is ImplementationStatus.UNDER_WAY)
            )  # These statuses come from action items, so a facilitator may confirm them.
        }
        require_change(reported, reported | {number: (status, note) for number, status in statuses.items()})
    seq = _write(ctx, parent, statuses, note)
    previous = {number: before.parts[number].state for number in statuses}
    undo = make_undo_buttons(ctx, Status, decision=parent.key, seq=seq, was=previous) if statuses else ()
    progress = _plan(ctx, parent)
    button_row = ButtonRow((*undo, *buttons(ctx, parent)))
    return Reply((*views.saved(parent, history, progress, note, is_new=bool(statuses)), button_row))


def _states_by_part(
    decision: Decision, history: History, before: Progress, said: Said
) -> dict[str, ImplementationStatus]:
    """Return the new status of each affected item, by item number.

    "Others" means the items that are still open, so a finished item is reopened only if it is named.

    Raises:
        CommandError: An item is unknown, was not adopted, or is named twice.
    """
    statuses: dict[str, ImplementationStatus] = {}
    known_numbers = [decision.part] if decision.part else [*history.titles]
    for status, raw_numbers in (assignment for assignment in said if assignment[1] not in ("", OTHERS)):
        try:
            numbers = item_lists.read_numbers(raw_numbers, known_numbers)
        except item_lists.UnknownPart as unknown:
            raise invalid_argument(
                "state", Text("There is no part {part} here.", part=unknown.args[0])
            ) from None
        adopted = [number for number in numbers if number in before.parts]
        if not adopted:
            raise invalid_argument("state", Text("Part {part} was not adopted.", part=numbers[0]))
        if duplicates := [number for number in adopted if number in statuses]:
            raise invalid_argument("state", Text("You name part {part} twice.", part=duplicates[0]))
        statuses |= dict.fromkeys(adopted, status)
    for status, _ in (assignment for assignment in said if assignment[1] in ("", OTHERS)):
        others = [
            number for number, item in before.parts.items() if item.state.is_open and number not in statuses
        ]
        if decision.part:
            others = [decision.part]
        statuses = dict.fromkeys(others or ([] if statuses else before.parts), status) | statuses
    return statuses


def _write(
    ctx: CommandContext[UnitOfWork], whole: Decision, states: Mapping[str, ImplementationStatus], note: str
) -> int:
    by_status = {
        status.value: [number for number in states if states[number] is status]
        for status in ImplementationStatus
    }
    facts: dict[str, AuditValue] = {}
    if WHOLE in states:
        facts["state"] = states[WHOLE].value
    elif states:
        facts["parts"] = {status: list(numbers) for status, numbers in by_status.items() if numbers}
    return audit.log_event(ctx, implementation.UPDATED, whole, facts, note=note)


def take_back(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Restore the statuses from before an update, unless the decision or its progress has since changed."""
    parent = decisions.by_key(ctx.tx, before["decision"])
    assert parent is not None, "a decision is never deleted"
    history = history_of(ctx.tx, parent)
    if not parent.is_in_force or history.steps[-1].seq != before["seq"]:
        raise undo_conflict_error()
    _write(
        ctx, parent, {number: ImplementationStatus(status) for number, status in before["was"].items()}, ""
    )
    return Reply((views.summary(history, _plan(ctx, parent)), ButtonRow(buttons(ctx, parent))))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Adapt the status form: a menu for a single decision, or a field per status for a multipart one.

    In a multipart decision's fields, users enter only the items that have changed.
    """
    decision: Decision | None = known.get("decision")
    status_field = next((field for field in form.fields if field.name == "state"), None)
    if decision is None or status_field is None:
        return form
    history = history_of(ctx.tx, may_follow_up(ctx, decision))
    form = replace(form, kept=tuple({**dict(form.kept), "decision": decision.short}.items()))
    note_fields = tuple(field for field in form.fields if field.name == "note")
    if decision.part or not history.titles:
        choices = tuple(Suggestion(status.value, label) for status, label in SETTABLE.items())
        value = next((status.value for status, _ in known.get("state", ())), "")
        menu = replace(status_field, input=FieldType.MENU, choices=choices, value=value, hint=None)
        return replace(form, question=verbatim(decision.question), fields=(menu, *note_fields))
    progress = history.progress(ctx.now)
    entered = dict(assignment.strip().partition("=")[::2] for assignment in status_field.value.split("|"))
    fields = (
        FormField(
            f"state {status}=",
            LABELS[status],
            value=entered.get(status, ""),
            hint=views.hint(history, progress, status),
            fault=None if index else status_field.fault,
            most=400,
        )
        for index, status in enumerate(
            (
                ImplementationStatus.DONE,
                ImplementationStatus.UNDER_WAY,
                ImplementationStatus.PASSED_ON,
                ImplementationStatus.STOPPED,
            )
        )
    )
    return replace(form, question=verbatim(decision.question), fields=(*fields, *note_fields), faults=())


# Requests for status updates


def action_changed(ctx: CommandContext[UnitOfWork], event: ActionItemChanged) -> None:
    """Reschedule status requests and check for webhook events after a decision's action item changes."""
    parent = decisions.of_poll_number(ctx.tx, event.group_id, parse_item_id(event.poll, "p")[0])
    if parent is not None:
        _plan(ctx, parent, is_answered=False)
        webhooks.compare_soon(ctx.tx, parent.group_id, parent.short, ctx.now)


def needs_follow_up(whole: Decision, history: History, now: Progress) -> bool:
    """Return whether facilitators should be asked for status updates on a decision.

    A decision without items may need no work, so it qualifies only once it is tracked.
    """
    return whole.is_in_force and now.is_open and (bool(history.titles) or now.is_followed)


def _plan(ctx: CommandContext[UnitOfWork], whole: Decision, *, is_answered: bool = True) -> Progress:
    """Schedule the next status request, and return the current progress.

    Facilitators are asked at once if an item's last action item is complete, and otherwise a quarter after
    the last update.
    """
    ctx.tx.write_deferred()  # The history must include the audit entry that was just added.
    history = history_of(ctx.tx, whole)
    progress = history.progress(ctx.now)
    due_at = (progress.updated_at or whole.decided_at) + FOLLOW_UP_EVERY
    outbox.cancel_jobs(ctx.tx, REQUEST_PROGRESS_JOB, whole.key)
    if not needs_follow_up(whole, history, progress):
        implementation.ask(ctx.tx, whole.id, None)
        return progress
    if any(item.may_be_done for item in progress.parts.values()):
        ask_for_progress(ctx, whole, again=False)
    elif is_answered or due_at > ctx.now:
        implementation.ask(ctx.tx, whole.id, None)
    outbox.schedule_job(
        ctx.tx, REQUEST_PROGRESS_JOB, whole.key, due_at if due_at > ctx.now else ctx.now + FOLLOW_UP_EVERY
    )
    return progress


def ask_for_progress(ctx: CommandContext[UnitOfWork], whole: Decision, *, again: bool) -> None:
    """Ask all facilitators for a status update. With `repeat`, notify those who were asked before too."""
    implementation.ask(ctx.tx, whole.id, ctx.now)
    for membership in memberships.list_facilitators(ctx.tx, whole.group_id):
        delivery_log.wake(ctx.tx, membership.person_id, ctx.now, repeat=whole.key if again else "")
