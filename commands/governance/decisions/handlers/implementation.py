"""Follow-up: facilitators say how far a decision is carried out, its actions speak for themselves, and somebody is
asked each quarter."""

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
    """For the end of its line in a list. None where nobody has followed it up, or it no longer counts."""
    whole = whole_of(tx, decision)
    if whole is None or not decision.is_in_force:
        return None
    return views.brief(_of_part(history_of(tx, whole), decision).progress(at))


def _of_part(history: History, decision: Decision) -> History:
    """Only this part, where the decision is one."""
    if not decision.part:
        return history
    actions = {each.number: each for each in history.actions.values() if each.poll == decision.poll}
    steps = [
        step for step in history.steps if isinstance(step, implementation.Update) or step.number in actions
    ]
    adopted = [number for number in history.adopted if number == decision.part]
    return replace(history, adopted=adopted, steps=steps, actions=actions)


def shown(ctx: CommandContext[UnitOfWork], decision: Decision) -> tuple[Block, ...]:
    """In the details of a decision, and on its page."""
    whole = whole_of(ctx.tx, decision)
    if whole is None:
        return ()
    history = _of_part(history_of(ctx.tx, whole), decision)
    now = history.progress(ctx.now)
    if not now.is_followed:
        return ()
    if not ctx.is_page or decision.part:
        return (views.summary(history, now),)
    return views.page(history, now, ctx.group.zone)


def buttons(ctx: CommandContext[UnitOfWork], decision: Decision) -> tuple[Button, ...]:
    """**Follow-up** for a facilitator, and **Add action** for each member."""
    seat = ctx.membership_or_none
    if seat is None or seat.acts_as.rank < Role.MEMBER.rank or not passes_guard(may_follow_up, ctx, decision):
        return ()
    facilitates = seat.acts_as.rank >= Role.FACILITATOR.rank
    return *((views.follow_up(decision),) if facilitates else ()), views.add_action(decision)


# A facilitator says how far it is


def status(ctx: CommandContext[UnitOfWork], command: Status) -> Reply:
    whole = may_follow_up(ctx, command.decision)
    history = history_of(ctx.tx, whole)
    said, note = command.state, command.note
    before = history.progress(ctx.now)
    states = _states_by_part(command.decision, history, before, said)
    if ImplementationStatus.STOPPED in states.values() and get_poll(ctx.tx, whole).people:
        raise CommandError(
            Text("The members decided this about an office. Only an election or a recall changes it.")
        )
    is_fresh = before.updated_at is not None and ctx.now - before.updated_at < DAY
    if states and (is_fresh or not before.is_open):  # Later, "still under way" is news.
        said_before = {
            n: (part.state, part.note)
            for n, part in before.parts.items()
            if not (
                part.may_be_done or (part.actions and part.state is ImplementationStatus.UNDER_WAY)
            )  # Actions say so.
        }
        require_change(said_before, said_before | {n: (state, note) for n, state in states.items()})
    seq = _write(ctx, whole, states, note)
    was = {number: before.parts[number].state for number in states}
    undo = make_undo_buttons(ctx, Status, decision=whole.key, seq=seq, was=was) if states else ()
    now = _plan(ctx, whole)
    offered = ButtonRow((*undo, *buttons(ctx, whole)))
    return Reply((*views.saved(whole, history, now, note, is_new=bool(states)), offered))


def _states_by_part(
    decision: Decision, history: History, before: Progress, said: Said
) -> dict[str, ImplementationStatus]:
    """What is said of each part. "Others" are those that are still open: no update takes back what is done, unless it
    names it. Raises CommandError."""
    states: dict[str, ImplementationStatus] = {}
    known = [decision.part] if decision.part else [*history.titles]
    for state, which in (each for each in said if each[1] not in ("", OTHERS)):
        try:
            numbers = item_lists.read_numbers(which, known)
        except item_lists.UnknownPart as unknown:
            raise invalid_argument(
                "state", Text("There is no part {part} here.", part=unknown.args[0])
            ) from None
        adopted = [number for number in numbers if number in before.parts]
        if not adopted:
            raise invalid_argument("state", Text("Part {part} was not adopted.", part=numbers[0]))
        if twice := [number for number in adopted if number in states]:
            raise invalid_argument("state", Text("You name part {part} twice.", part=twice[0]))
        states |= dict.fromkeys(adopted, state)
    for state, _ in (each for each in said if each[1] in ("", OTHERS)):
        others = [
            number for number, part in before.parts.items() if part.state.is_open and number not in states
        ]
        if decision.part:
            others = [decision.part]
        states = dict.fromkeys(others or ([] if states else before.parts), state) | states
    return states


def _write(
    ctx: CommandContext[UnitOfWork], whole: Decision, states: Mapping[str, ImplementationStatus], note: str
) -> int:
    by_state = {
        state.value: [each for each in states if states[each] is state] for state in ImplementationStatus
    }
    facts: dict[str, AuditValue] = {}
    if WHOLE in states:
        facts["state"] = states[WHOLE].value
    elif states:
        facts["parts"] = {state: list(numbers) for state, numbers in by_state.items() if numbers}
    return audit.log_event(ctx, implementation.UPDATED, whole, facts, note=note)


def take_back(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo**."""
    whole = decisions.by_key(ctx.tx, before["decision"])
    assert whole is not None, "a decision is never deleted"
    history = history_of(ctx.tx, whole)
    if not whole.is_in_force or history.steps[-1].seq != before["seq"]:
        raise undo_conflict_error()
    _write(ctx, whole, {number: ImplementationStatus(state) for number, state in before["was"].items()}, "")
    return Reply((views.summary(history, _plan(ctx, whole)), ButtonRow(buttons(ctx, whole))))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """A field for each state, where the decision has parts. People write only what has changed."""
    decision: Decision | None = known.get("decision")
    state = next((field for field in form.fields if field.name == "state"), None)
    if decision is None or state is None:
        return form
    history = history_of(ctx.tx, may_follow_up(ctx, decision))
    form = replace(form, kept=tuple({**dict(form.kept), "decision": decision.short}.items()))
    others = tuple(field for field in form.fields if field.name == "note")
    if decision.part or not history.titles:
        choices = tuple(Suggestion(each.value, label) for each, label in SETTABLE.items())
        value = next((each.value for each, _ in known.get("state", ())), "")
        asked = replace(state, input=FieldType.MENU, choices=choices, value=value, hint=None)
        return replace(form, question=verbatim(decision.question), fields=(asked, *others))
    now = history.progress(ctx.now)
    typed = dict(item.strip().partition("=")[::2] for item in state.value.split("|"))
    fields = (
        FormField(
            f"state {each}=",
            LABELS[each],
            value=typed.get(each, ""),
            hint=views.hint(history, now, each),
            fault=None if place else state.fault,
            most=400,
        )
        for place, each in enumerate(
            (
                ImplementationStatus.DONE,
                ImplementationStatus.UNDER_WAY,
                ImplementationStatus.PASSED_ON,
                ImplementationStatus.STOPPED,
            )
        )
    )
    return replace(form, question=verbatim(decision.question), fields=(*fields, *others), faults=())


# Somebody is asked


def action_changed(ctx: CommandContext[UnitOfWork], event: ActionItemChanged) -> None:
    whole = decisions.of_poll_number(ctx.tx, event.group_id, parse_item_id(event.poll, "p")[0])
    if whole is not None:
        _plan(ctx, whole, is_answered=False)
        webhooks.compare_soon(ctx.tx, whole.group_id, whole.short, ctx.now)


def needs_follow_up(whole: Decision, history: History, now: Progress) -> bool:
    """A decision without parts may need no work, so it counts only once somebody has followed it up."""
    return whole.is_in_force and now.is_open and (bool(history.titles) or now.is_followed)


def _plan(ctx: CommandContext[UnitOfWork], whole: Decision, *, is_answered: bool = True) -> Progress:
    """Facilitators are asked at once where the last action of a part is done, and else a quarter after their last
    word."""
    ctx.tx.write_deferred()  # The newest entry counts.
    history = history_of(ctx.tx, whole)
    now = history.progress(ctx.now)
    due_at = (now.updated_at or whole.decided_at) + FOLLOW_UP_EVERY
    outbox.cancel_jobs(ctx.tx, REQUEST_PROGRESS_JOB, whole.key)
    if not needs_follow_up(whole, history, now):
        implementation.ask(ctx.tx, whole.id, None)
        return now
    if any(part.may_be_done for part in now.parts.values()):
        ask_for_progress(ctx, whole, again=False)
    elif is_answered or due_at > ctx.now:
        implementation.ask(ctx.tx, whole.id, None)
    outbox.schedule_job(
        ctx.tx, REQUEST_PROGRESS_JOB, whole.key, due_at if due_at > ctx.now else ctx.now + FOLLOW_UP_EVERY
    )
    return now


def ask_for_progress(ctx: CommandContext[UnitOfWork], whole: Decision, *, again: bool) -> None:
    implementation.ask(ctx.tx, whole.id, ctx.now)
    for seat in memberships.list_facilitators(ctx.tx, whole.group_id):
        delivery_log.wake(ctx.tx, seat.person_id, ctx.now, repeat=whole.key if again else "")
