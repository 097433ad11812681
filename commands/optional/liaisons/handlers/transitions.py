"""State transitions of liaison requests.

Every change passes through here. It is stored once, logged in the audit log of each party, and notified.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import Final, TypedDict, Unpack

from bot.blocks import Button
from bot.framework.commands import Command
from bot.framework.events import ParticipantErasing
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.notifications import MemberState
from bot.rendering.phrases import mark_essential
from commands.context import Context
from commands.optional.liaisons.rules import LiaisonEventKind, get_next_reminder_time
from storage import audit
from storage.account import delivery_log, notifications, reach
from storage.db.short_ids import allocate_number
from storage.digests import pinned_card
from storage.engine import outbox
from storage.engine.outbox import JobType
from storage.groups import groups
from storage.members import memberships, people
from storage.optional import liaisons, subgroups
from storage.optional.liaisons import (
    LiaisonEvent,
    LiaisonRequest,
    LiaisonRequestRow,
    LiaisonSide,
    LiaisonSideBase,
    LiaisonSideRow,
    LiaisonStatus,
)
from storage.session import UnitOfWork

OPEN_REQUEST_OFFER_CARD_KIND = "liaison offer"
"""The card of an open offer. Its subject is the request's key."""
RESPONSE_CARD_KIND = "liaison respond"
"""The card that announces a response. Its subject is `<request key>/<event id>`."""
FOLLOW_UP_JOB: Final = JobType[LiaisonRequest]("liaison follow_up", "liaison")
UNDONE_AUDIT_KIND = "liaison.undone"


class LiaisonRequestChanges(TypedDict, total=False):
    """The fields of a request that an event can change."""

    state: LiaisonStatus
    assigned_group_id: int
    claimant_number: int
    due_at: datetime


def add_group_as_request_party(
    ctx: Context,
    request_id: int,
    group_id: int,
    from_group_id: int,
    *,
    is_from_subgroup: bool = False,
    is_unsolicited: bool = False,
) -> None:
    """Make a group a party to a request. A group that was one before keeps its number for it."""
    tx = ctx.tx
    people.lock_group(tx, group_id)
    side = tx.get(LiaisonSideRow, (request_id, group_id))
    if side is None:
        number = allocate_number(tx, group_id, "liaison")
        side = LiaisonSideRow(
            request_id=request_id,
            group_id=group_id,
            number=number,
            from_group_id=from_group_id,
            received_at=ctx.now,
        )
    side.from_group_id = from_group_id
    side.is_from_subgroup = is_from_subgroup
    side.is_unsolicited = is_unsolicited
    side.last_visible_event_id = 0
    side.is_open = True
    side.changed_at = ctx.now
    tx.add(side)


def offer_to_related_groups(ctx: Context, request: LiaisonRequest) -> None:
    """Add all groups related to the sender as parties, and post the offer in their channels."""
    tx = ctx.tx
    others = [group.id for group in subgroups.list_related_groups(tx, request.sender_group_id)]
    for group_id in others:
        add_group_as_request_party(ctx, request.id, group_id, request.sender_group_id)
    for group_id in (request.sender_group_id, *others):
        for channel in groups.list_channel_addresses(tx, group_id):
            outbox.enqueue_card(tx, OPEN_REQUEST_OFFER_CARD_KIND, request.key, channel, ctx.now)
        delivery_log.schedule_email_only_notification_planning(tx, group_id, ctx.now)


def apply_request_event(
    ctx: Context,
    request: LiaisonRequest,
    kind: LiaisonEventKind,
    *,
    text: str = "",
    poll_key: str = "",
    leaving: Iterable[int] = (),
    **changes: Unpack[LiaisonRequestChanges],
) -> LiaisonRequest:
    """Record an event by the request's group, log it for every party, and notify them.

    Args:
        ctx: The command context.
        request: The request as the acting group sees it.
        kind: What happened.
        text: The response, reason or note that goes with the event.
        poll_key: The poll that the response cites, if any.
        leaving: Ids of the groups for which this is the last event.
        **changes: New values for the request.

    Returns:
        The updated request.
    """
    tx = ctx.tx
    group_id = request.group_id
    leaving_ids = set(leaving)
    updated = _update_request(tx, request, changes)
    event = LiaisonEvent(
        request_id=request.id,
        group_id=group_id,
        kind=kind.value,
        to_group_id=updated.assigned_group_id,
        text=text,
        poll_key=poll_key,
        due_at=updated.due_at,
        created_at=ctx.now,
    )
    event_id = tx.save(event).id
    facts: dict[str, AuditValue] = {
        "state": updated.state,
        "due": audit_chain.format_timestamp(updated.due_at),
    }
    is_first_event = kind in (LiaisonEventKind.SENT, LiaisonEventKind.OFFERED, LiaisonEventKind.HELP_OFFERED)
    logged_text = request.text if is_first_event else text
    if logged_text:
        facts["text"] = logged_text
    for side in liaisons.list_request_sides(tx, request.id):
        if side.last_visible_event_id:
            continue
        is_own = side.group_id == group_id
        leaves = side.group_id in leaving_ids
        row = tx.get_one(LiaisonSideRow, (request.id, side.group_id))
        row.is_unsolicited = side.is_unsolicited and not (is_own and kind is not LiaisonEventKind.DECLINED)
        row.last_visible_event_id = event_id if leaves else 0
        row.is_open = not leaves and not updated.is_finished
        row.changed_at = ctx.now
        _log_for_party(
            ctx,
            side,
            side.group_id if kind is LiaisonEventKind.LAPSED else group_id,
            f"liaison.{kind}",
            facts,
        )
        is_bystander = updated.state == LiaisonStatus.OFFERED and side.group_id != request.sender_group_id
        # A member of the sending group has claimed it.
        is_internal = request.assigned_group_id == request.sender_group_id
        if not ((is_own and ctx.membership_or_none and not is_internal) or leaves or is_bystander):
            _notify_party(ctx, updated, side)
    if kind is LiaisonEventKind.RESPONDED and group_id != request.sender_group_id:
        delivery_log.schedule_email_only_notification_planning(tx, request.sender_group_id, ctx.now)
        for channel in groups.list_channel_addresses(tx, request.sender_group_id):
            outbox.enqueue_card(tx, RESPONSE_CARD_KIND, f"{request.key}/{event_id}", channel, ctx.now)
    return _schedule_follow_up(ctx, updated)


def _update_request(tx: UnitOfWork, request: LiaisonRequest, changes: LiaisonRequestChanges) -> LiaisonRequest:
    """Save changes to a request and return a new view of it. The given view keeps its values."""
    tx.get_one(LiaisonRequestRow, request.id).sqlmodel_update(dict(changes))
    return request.model_copy(update=changes)


def _log_for_party(
    ctx: Context,
    side: LiaisonSide,
    acting_group_id: int,
    kind: str,
    facts: Mapping[str, AuditValue],
) -> None:
    """Add an entry to one party's audit log. Only the acting group learns which member acted."""
    if not side.is_group_closed:
        origin: dict[str, AuditValue] = (
            {} if side.group_id == acting_group_id else {audit.BY_OTHER_GROUP_FACT_NAME: "yes"}
        )
        audit.log_event(ctx, kind, side, {**facts, **origin}, actor=None if origin else audit.CALLER_AS_ACTOR)
        pinned_card.refresh_pinned_card(ctx.tx, side.group_id)


def _list_responsible_people(tx: UnitOfWork, request: LiaisonRequest, group_id: int) -> list[int]:
    claimant = (
        notifications.list_person_ids_for_participants(tx, group_id, [request.claimant_number])
        if request.assigned_group_id == group_id
        else []
    )
    return [*{member.person_id for member in memberships.list_facilitators(tx, group_id)}.union(claimant)]


def find_reach_warning(ctx: Context, request: LiaisonRequest) -> LazyText | None:
    """Return a warning if nobody in the other group hears of a request. It names none of that group's members."""
    other_id = request.assigned_group_id
    if other_id in (0, request.group_id):
        other_id = request.sender_group_id
    if other_id == request.group_id:
        return None
    states = reach.get_member_states(ctx.tx, other_id, ctx.now, _list_responsible_people(ctx.tx, request, other_id))
    if {MemberState.DIRECT, MemberState.MENTION}.intersection(states.values()):
        return None
    return mark_essential(
        Text("No one who handles the other group’s requests can be reached. Contact them in another way.")
    )


def _notify_party(ctx: Context, request: LiaisonRequest, side: LiaisonSide) -> None:
    delivery_log.schedule_bulk_notification_planning(
        ctx.tx, _list_responsible_people(ctx.tx, request, side.group_id), ctx.now
    )


def _schedule_follow_up(ctx: Context, request: LiaisonRequest) -> LiaisonRequest:
    tx = ctx.tx
    if request.is_offer:
        outbox.refresh_cards(tx, OPEN_REQUEST_OFFER_CARD_KIND, request.key)
    FOLLOW_UP_JOB.cancel(tx, request)
    if request.state == LiaisonStatus.OFFERED:
        FOLLOW_UP_JOB.schedule(tx, request, max(request.due_at, ctx.now))
    elif request.needs_response:
        FOLLOW_UP_JOB.schedule(tx, request, get_next_reminder_time(request.due_at, ctx.now))
    return liaisons.find_by_key(tx, request.group_id, request.key) or request


def send_request_reminder(ctx: Context, request: LiaisonRequest) -> None:
    """Remind the assigned group of a request, or all parties once it is overdue, and schedule the next."""
    sides = [side for side in liaisons.list_request_sides(ctx.tx, request.id) if not side.last_visible_event_id]
    for side in sides:
        if not side.is_group_closed and (side.group_id == request.assigned_group_id or request.is_overdue(ctx.now)):
            pinned_card.refresh_pinned_card(ctx.tx, side.group_id)
            for person_id in _list_responsible_people(ctx.tx, request, side.group_id):
                delivery_log.schedule_notification_planning(ctx.tx, person_id, ctx.now)
    _schedule_follow_up(ctx, request)


@frozen
class RequestSnapshot:
    """A copy of everything in a request that an event can change."""

    key: str
    state: LiaisonStatus
    assigned_group_id: int
    claimant_number: int
    due_at: datetime
    sides: Sequence[LiaisonSideBase]


def make_undo_snapshot(tx: UnitOfWork, request: LiaisonRequest) -> RequestSnapshot:
    """Capture the state that `restore_undo_snapshot` needs to undo the next event."""
    sides = liaisons.list_request_sides(tx, request.id)
    return RequestSnapshot(
        request.key, request.state, request.assigned_group_id, request.claimant_number, request.due_at, sides
    )


@frozen
class UndoableEvent:
    """An event, and the state before it, which Undo restores."""

    event_id: int
    before: RequestSnapshot


def make_event_undo_buttons(
    ctx: Context,
    command: type[Command],
    request: LiaisonRequest,
    before: RequestSnapshot,
) -> tuple[Button, ...]:
    """Make the Undo button for the event that was just recorded."""
    return make_undo_buttons(ctx, command, UndoableEvent(liaisons.list_events(ctx.tx, request.id)[-1].id, before))


def restore_undo_snapshot(ctx: Context, saved: UndoableEvent) -> LiaisonRequest:
    """Delete a request's latest event and restore the state before it.

    Raises:
        CommandError: Another event has followed it.
    """
    tx = ctx.tx
    request = liaisons.find_by_key(tx, ctx.group.id, saved.before.key)
    if request is None or liaisons.list_events(tx, request.id)[-1].id != saved.event_id:
        raise undo_conflict_error()
    earlier = {side.group_id: LiaisonSideRow.model_validate(side) for side in saved.before.sides}
    for side in liaisons.list_request_sides(tx, request.id):
        if side.last_visible_event_id in (0, saved.event_id):
            _log_for_party(ctx, side, ctx.group.id, UNDONE_AUDIT_KIND, {})
        if side.group_id in earlier:
            tx.merge(earlier[side.group_id])
        else:
            tx.delete(tx.get_one(LiaisonSideRow, (request.id, side.group_id)))
    tx.delete(tx.get_one(LiaisonEvent, saved.event_id))
    outbox.refresh_cards(tx, RESPONSE_CARD_KIND, f"{request.key}/{saved.event_id}")
    changes = LiaisonRequestChanges(
        state=saved.before.state,
        assigned_group_id=saved.before.assigned_group_id,
        claimant_number=saved.before.claimant_number,
        due_at=saved.before.due_at,
    )
    return _schedule_follow_up(ctx, _update_request(tx, request, changes))


def refresh_erased_members_offers(ctx: Context, event: ParticipantErasing) -> None:
    """Queue an edit of the cards that show a participant's offers of help."""
    for key in liaisons.list_offer_keys(ctx.tx, event.group_id, event.participant_number):
        outbox.refresh_cards(ctx.tx, OPEN_REQUEST_OFFER_CARD_KIND, key)
