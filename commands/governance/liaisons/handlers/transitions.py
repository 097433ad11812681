"""Each change of a request passes here. It is written once, entered in the record of every group on it, and told."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any, TypedDict, Unpack

from bot.blocks import Button
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from commands.governance.liaisons.rules import Kind, next_reminder
from storage import audit, liaisons
from storage.account import delivery_log, notifications
from storage.db.short_ids import next_number
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups import groups, subgroups
from storage.liaisons import LiaisonRequest, RequestEvent, RequestRow, RequestStatus, Side, SideBase, SideRow
from storage.members import memberships, people
from storage.session import UnitOfWork

OFFER = "request offer"
ANSWER = "request answer"
"""Cards in channels. The subject of an offer is the key of its request, that of an answer `key/step`."""
UNDONE = "request.undone"


class RequestChanges(TypedDict, total=False):
    """The values of a request that a step can change."""

    state: RequestStatus
    holder_id: int
    taken_by: int
    due_at: datetime


def add_side(
    ctx: CommandContext[UnitOfWork],
    request_id: int,
    group_id: int,
    from_id: int,
    *,
    is_advice: bool = False,
    is_unknown: bool = False,
) -> None:
    """The group is on the request from now on. If it was before, it keeps its number."""
    tx = ctx.tx
    people.lock_group(tx, group_id)
    side = tx.get(SideRow, (request_id, group_id))
    if side is None:
        number = next_number(tx, group_id, "request")
        side = SideRow(
            request_id=request_id, group_id=group_id, number=number, from_id=from_id, since=ctx.now
        )
    side.from_id, side.is_advice, side.is_unknown = from_id, is_advice, is_unknown
    side.left_at, side.is_open, side.changed_at = 0, True, ctx.now
    tx.add(side)


def offer(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """The whole family of the group that asks sees it."""
    tx = ctx.tx
    others = [group.id for group in subgroups.list_related_groups(tx, request.asker_id)]
    for group_id in others:
        add_side(ctx, request.id, group_id, request.asker_id)
    for group_id in (request.asker_id, *others):
        for home in groups.list_channel_addresses(tx, group_id):
            outbox.enqueue_card(tx, OFFER, request.key, home, ctx.now)
        delivery_log.wake_email_members(tx, group_id, ctx.now)


def take(
    ctx: CommandContext[UnitOfWork],
    request: LiaisonRequest,
    kind: Kind,
    *,
    text: str = "",
    poll_key: str = "",
    leaving: Iterable[int] = (),
    **changes: Unpack[RequestChanges],
) -> LiaisonRequest:
    """The group that has `request` takes a step. `changes`: new values of the request. `leaving`: groups for which this
    is the last step. Returns the request as it is then."""
    tx, group_id, gone = ctx.tx, request.group_id, set(leaving)
    now = _update_request(tx, request, changes)
    step = RequestEvent(
        request_id=request.id,
        group_id=group_id,
        kind=kind.value,
        to_id=now.holder_id,
        text=text,
        poll_key=poll_key,
        due_at=now.due_at,
        at=ctx.now,
    )
    step_id = tx.save(step).id
    facts: dict[str, AuditValue] = {"state": now.state, "due": audit_chain.format_timestamp(now.due_at)}
    if said := request.text if kind in (Kind.ASKED, Kind.OFFERED) else text:
        facts["text"] = said
    for side in liaisons.sides(tx, request.id):
        if side.left_at:
            continue
        is_own, leaves = side.group_id == group_id, side.group_id in gone
        row = tx.get_one(SideRow, (request.id, side.group_id))
        row.is_unknown = side.is_unknown and not (is_own and kind is not Kind.DECLINED)
        row.left_at, row.is_open = step_id if leaves else 0, not leaves and not now.is_over
        row.changed_at = ctx.now
        _enter(ctx, side, side.group_id if kind is Kind.LAPSED else group_id, f"request.{kind}", facts)
        only_looks = now.state == RequestStatus.OFFERED and side.group_id != request.asker_id
        is_within = request.holder_id == request.asker_id  # One of its own members has taken it.
        if not ((is_own and ctx.membership_or_none and not is_within) or leaves or only_looks):
            _tell(ctx, now, side)
    if kind is Kind.ANSWERED and group_id != request.asker_id:
        delivery_log.wake_email_members(tx, request.asker_id, ctx.now)
        for home in groups.list_channel_addresses(tx, request.asker_id):
            outbox.enqueue_card(tx, ANSWER, f"{request.key}/{step_id}", home, ctx.now)
    return _follow_up(ctx, now)


def _update_request(tx: UnitOfWork, request: LiaisonRequest, changes: RequestChanges) -> LiaisonRequest:
    """Save changes to a request and return a new view of it. The given view keeps its values."""
    tx.get_one(RequestRow, request.id).sqlmodel_update(dict(changes))
    return request.model_copy(update=changes)


def _enter(
    ctx: CommandContext[UnitOfWork], side: Side, by: int, kind: str, facts: Mapping[str, AuditValue]
) -> None:
    """In the record of one group. Only the group `by` learns who did it."""
    if not side.is_closed:
        others: dict[str, AuditValue] = {} if side.group_id == by else {audit.BY_OTHER_GROUP: "yes"}
        audit.log_event(ctx, kind, side, {**facts, **others}, by=None if others else audit.CALLER)
        pinned_card.refresh(ctx.tx, side.group_id)


def _persons(tx: UnitOfWork, request: LiaisonRequest, group_id: int) -> list[int]:
    """Who looks after it in one group."""
    taker = (
        notifications.list_person_ids(tx, group_id, [request.taken_by])
        if request.holder_id == group_id
        else []
    )
    return [*{seat.person_id for seat in memberships.list_facilitators(tx, group_id)}.union(taker)]


def _tell(ctx: CommandContext[UnitOfWork], request: LiaisonRequest, side: Side) -> None:
    delivery_log.wake_all(ctx.tx, _persons(ctx.tx, request, side.group_id), ctx.now)


def _follow_up(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> LiaisonRequest:
    tx = ctx.tx
    if request.is_offer:
        outbox.refresh_cards(tx, OFFER, request.key)
    outbox.cancel_jobs(tx, "request follow", request.key)
    if request.state == RequestStatus.OFFERED:
        outbox.schedule_job(tx, "request follow", request.key, max(request.due_at, ctx.now))
    elif request.owes_answer:
        outbox.schedule_job(tx, "request follow", request.key, next_reminder(request.due_at, ctx.now))
    return liaisons.by_key(tx, request.group_id, request.key) or request


def remind(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """It is due soon, or late. The group that has it hears so, and the one that asks once it is late."""
    sides = [side for side in liaisons.sides(ctx.tx, request.id) if not side.left_at]
    for side in sides:
        if not side.is_closed and (side.group_id == request.holder_id or request.is_late(ctx.now)):
            pinned_card.refresh(ctx.tx, side.group_id)
            for person_id in _persons(ctx.tx, request, side.group_id):
                delivery_log.wake(ctx.tx, person_id, ctx.now)
    _follow_up(ctx, request)


def snapshot(tx: UnitOfWork, request: LiaisonRequest) -> dict[str, Any]:
    """What `restore` needs, taken before a step."""
    sides = [side.model_dump(include=set(SideBase.model_fields)) for side in liaisons.sides(tx, request.id)]
    return {
        "key": request.key,
        "values": request.model_dump(include=set(RequestChanges.__optional_keys__)),
        "sides": sides,
    }


def undo_button(
    ctx: CommandContext[UnitOfWork],
    command: type[Command],
    request: LiaisonRequest,
    before: Mapping[str, Any],
) -> tuple[Button, ...]:
    """For the step that was just taken."""
    return make_undo_buttons(ctx, command, step=liaisons.steps(ctx.tx, request.id)[-1].id, **before)


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> LiaisonRequest:
    """Takes the last step back. Raises CommandError if another one has followed it."""
    tx, request = ctx.tx, liaisons.by_key(ctx.tx, ctx.group.id, before["key"])
    if request is None or liaisons.steps(tx, request.id)[-1].id != before["step"]:
        raise undo_conflict_error()
    earlier = {each["group_id"]: SideRow.model_validate(each) for each in before["sides"]}
    for side in liaisons.sides(tx, request.id):
        if side.left_at in (0, before["step"]):
            _enter(ctx, side, ctx.group.id, UNDONE, {})
        if side.group_id in earlier:
            tx.merge(earlier[side.group_id])
        else:
            tx.delete(tx.get_one(SideRow, (request.id, side.group_id)))
    tx.delete(tx.get_one(RequestEvent, before["step"]))
    outbox.refresh_cards(tx, ANSWER, f"{request.key}/{before['step']}")
    values = before["values"]
    changes = RequestChanges(
        state=RequestStatus(values["state"]),
        holder_id=values["holder_id"],
        taken_by=values["taken_by"],
        due_at=datetime.fromisoformat(values["due_at"]),
    )
    return _follow_up(ctx, _update_request(tx, request, changes))
