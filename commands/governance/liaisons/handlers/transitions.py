"""State transitions of liaison requests.

Every change passes through here. It is stored once, logged in the audit log of each party, and notified.
"""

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
"""The card of an open offer. Its subject is the request's key."""
ANSWER = "request answer"
"""The card that announces a response. Its subject is `<request key>/<event id>`."""
UNDONE = "request.undone"


class RequestChanges(TypedDict, total=False):
    """The fields of a request that an event can change."""

    state: RequestStatus
    assigned_group_id: int
    claimed_by: int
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
    """Make a group a party to a request. A group that was one before keeps its number for it."""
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
    """Add all groups related to the sender as parties, and post the offer in their channels."""
    tx = ctx.tx
    others = [group.id for group in subgroups.list_related_groups(tx, request.asker_id)]
    for group_id in others:
        add_side(ctx, request.id, group_id, request.asker_id)
    for group_id in (request.asker_id, *others):
        for channel in groups.list_channel_addresses(tx, group_id):
            outbox.enqueue_card(tx, OFFER, request.key, channel, ctx.now)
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
    """Record an event by the request's group, log it for every party, and notify them.

    Args:
        ctx: The command context.
        request: The request as the acting group sees it.
        kind: What happened.
        text: The response, reason or note that goes with the event.
        poll_key: The consensus call whose outcome is the response, if any.
        leaving: Ids of the groups for which this is the last event.
        **changes: New values for the request.

    Returns:
        The updated request.
    """
    tx, group_id, leaving_ids = ctx.tx, request.group_id, set(leaving)
    updated = _update_request(tx, request, changes)
    event = RequestEvent(
        request_id=request.id,
        group_id=group_id,
        kind=kind.value,
        to_id=updated.holder_id,
        text=text,
        poll_key=poll_key,
        due_at=updated.due_at,
        at=ctx.now,
    )
    event_id = tx.save(event).id
    facts: dict[str, AuditValue] = {
        "state": updated.state,
        "due": audit_chain.format_timestamp(updated.due_at),
    }
    if logged_text := request.text if kind in (Kind.ASKED, Kind.OFFERED) else text:
        facts["text"] = logged_text
    for side in liaisons.sides(tx, request.id):
        if side.left_at:
            continue
        is_own, leaves = side.group_id == group_id, side.group_id in leaving_ids
        row = tx.get_one(SideRow, (request.id, side.group_id))
        row.is_unknown = side.is_unknown and not (is_own and kind is not Kind.DECLINED)
        row.left_at, row.is_open = event_id if leaves else 0, not leaves and not updated.is_over
        row.changed_at = ctx.now
        _enter(ctx, side, side.group_id if kind is Kind.LAPSED else group_id, f"request.{kind}", facts)
        is_bystander = updated.state == RequestStatus.OFFERED and side.group_id != request.asker_id
        is_internal = request.holder_id == request.asker_id  # A member of the sending group has claimed it.
        if not ((is_own and ctx.membership_or_none and not is_internal) or leaves or is_bystander):
            _tell(ctx, updated, side)
    if kind is Kind.ANSWERED and group_id != request.asker_id:
        delivery_log.wake_email_members(tx, request.asker_id, ctx.now)
        for channel in groups.list_channel_addresses(tx, request.asker_id):
            outbox.enqueue_card(tx, ANSWER, f"{request.key}/{event_id}", channel, ctx.now)
    return _follow_up(ctx, updated)


def _update_request(tx: UnitOfWork, request: LiaisonRequest, changes: RequestChanges) -> LiaisonRequest:
    """Save changes to a request and return a new view of it. The given view keeps its values."""
    tx.get_one(RequestRow, request.id).sqlmodel_update(dict(changes))
    return request.model_copy(update=changes)


def _enter(
    ctx: CommandContext[UnitOfWork], side: Side, by: int, kind: str, facts: Mapping[str, AuditValue]
) -> None:
    """Add an entry to one party's audit log. Only the acting group learns which member acted."""
    if not side.is_closed:
        origin: dict[str, AuditValue] = {} if side.group_id == by else {audit.BY_OTHER_GROUP: "yes"}
        audit.log_event(ctx, kind, side, {**facts, **origin}, by=None if origin else audit.CALLER)
        pinned_card.refresh(ctx.tx, side.group_id)


def _persons(tx: UnitOfWork, request: LiaisonRequest, group_id: int) -> list[int]:
    claimant = (
        notifications.list_person_ids(tx, group_id, [request.taken_by])
        if request.holder_id == group_id
        else []
    )
    return [*{member.person_id for member in memberships.list_facilitators(tx, group_id)}.union(claimant)]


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
    """Remind the assigned group of a request, or all parties once it is overdue, and schedule the next."""
    sides = [side for side in liaisons.sides(ctx.tx, request.id) if not side.left_at]
    for side in sides:
        if not side.is_closed and (side.group_id == request.holder_id or request.is_late(ctx.now)):
            pinned_card.refresh(ctx.tx, side.group_id)
            for person_id in _persons(ctx.tx, request, side.group_id):
                delivery_log.wake(ctx.tx, person_id, ctx.now)
    _follow_up(ctx, request)


def snapshot(tx: UnitOfWork, request: LiaisonRequest) -> dict[str, Any]:
    """Capture the state that `restore_snapshot` needs to undo the next event."""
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
    """Make the Undo button for the event that was just recorded."""
    return make_undo_buttons(ctx, command, step=liaisons.steps(ctx.tx, request.id)[-1].id, **before)


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> LiaisonRequest:
    """Delete a request's latest event and restore the state before it.

    Raises:
        CommandError: Another event has followed it.
    """
    tx, request = ctx.tx, liaisons.by_key(ctx.tx, ctx.group.id, before["key"])
    if request is None or liaisons.steps(tx, request.id)[-1].id != before["step"]:
        raise undo_conflict_error()
    earlier = {saved["group_id"]: SideRow.model_validate(saved) for saved in before["sides"]}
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
        assigned_group_id=values["assigned_group_id"],
        claimed_by=values["claimed_by"],
        due_at=datetime.fromisoformat(values["due_at"]),
    )
    return _follow_up(ctx, _update_request(tx, request, changes))
