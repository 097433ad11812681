"""State transitions of liaison requests.

Every change passes through here. It is stored once, logged in the audit log of each party, and notified.
"""

from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Final, TypedDict, Unpack

from pydantic import BaseModel

from bot.domain import audit_chain
from bot.domain.audit_chain import AuditValue
from bot.framework.undo import undo_conflict_error
from bot.frozen import frozen
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.optional.liaisons import domain, selectors
from storage import audit
from storage.account import planner_jobs
from storage.db.short_ids import allocate_number
from storage.digests import pinned_card
from storage.engine import outbox
from storage.engine.scheduled_jobs import JobType
from storage.groups import group_locks, groups
from storage.optional import liaisons, subgroups
from storage.optional.audit_kinds import LiaisonAudit
from storage.optional.liaisons import LiaisonEvent, LiaisonEventKind, LiaisonSide, LiaisonStatus
from storage.session import UnitOfWork

OPEN_REQUEST_OFFER_CARD_KIND = "liaison offer"
"""The card of an open offer. Its subject is the request's key."""
RESPONSE_CARD_KIND = "liaison respond"
"""The card that announces a response. Its subject is `<request key>/<event id>`."""
FOLLOW_UP_JOB: Final = JobType[LiaisonSide]("liaison follow_up", "liaison")


class LiaisonRequestChanges(TypedDict, total=False):
    """The fields of a request that an event can change."""

    state: LiaisonStatus
    assigned_group_id: int | None
    claimant_number: ParticipantNumber | None
    due_at: datetime


def apply_request_event(
    ctx: Context,
    side: LiaisonSide,
    kind: LiaisonEventKind,
    *,
    text: str = "",
    poll_id: int | None = None,
    leaving: Iterable[int] = (),
    **changes: Unpack[LiaisonRequestChanges],
) -> None:
    """Record an event by the request's group, log it for every party, and notify them.

    Args:
        side: The acting group's side of the request.
        kind: What happened.
        text: The response, reason or note that goes with the event.
        poll_id: The poll that the response cites, if any.
        leaving: Ids of the groups for which this is the last event.
        **changes: New values for the request.
    """
    request = side.request
    tx = ctx.tx
    group_id = side.group_id
    leaving_ids = set(leaving)
    request.sqlmodel_update(dict(changes))
    event = LiaisonEvent(
        request_id=side.request_id,
        group_id=group_id,
        kind=kind,
        to_group_id=request.assigned_group_id,
        text=text,
        poll_id=poll_id,
        due_at=request.due_at,
        created_at=ctx.now,
    )
    event_id = tx.save(event).id
    facts: dict[str, AuditValue] = {
        "state": request.state,
        "due": audit_chain.format_timestamp(request.due_at),
    }
    is_first_event = kind in (LiaisonEventKind.SENT, LiaisonEventKind.OFFERED, LiaisonEventKind.HELP_OFFERED)
    logged_text = request.text if is_first_event else text
    if logged_text:
        facts["text"] = logged_text
    for party in liaisons.list_request_sides(tx, side.request_id):
        if party.last_visible_event_id:
            continue
        is_own = party.group_id == group_id
        leaves = party.group_id in leaving_ids
        party.is_unsolicited = party.is_unsolicited and not (is_own and kind is not LiaisonEventKind.DECLINED)
        party.last_visible_event_id = event_id if leaves else None
        party.is_open = not leaves and not request.is_finished
        party.changed_at = ctx.now
        _log_for_party(
            ctx,
            party,
            party.group_id if kind is LiaisonEventKind.LAPSED else group_id,
            LiaisonAudit(f"liaison.{kind}"),
            facts,
        )
        is_bystander = request.state == LiaisonStatus.OFFERED and party.group_id != request.sender_group_id
        if not (leaves or is_bystander):
            _notify_party(ctx, side, party)
    if kind is LiaisonEventKind.RESPONDED and group_id != request.sender_group_id:
        planner_jobs.schedule_email_only_notification_planning(tx, request.sender_group_id, ctx.now)
        groups.broadcast_card(tx, request.sender_group_id, RESPONSE_CARD_KIND, f"{side.key}/{event_id}", ctx.now)
    _schedule_follow_up(ctx, side)


def add_group_as_request_party(
    ctx: Context,
    request_id: int,
    group_id: int,
    from_group_id: int | None,
    *,
    is_from_subgroup: bool = False,
    is_unsolicited: bool = False,
) -> LiaisonSide:
    """Make a group a party to a request, and return its side. A group that was one before keeps its number for it."""
    tx = ctx.tx
    group_locks.lock_group(tx, group_id)
    party = tx.get(LiaisonSide, (request_id, group_id))
    if party is None:
        number = allocate_number(tx, group_id, "liaison")
        party = LiaisonSide(
            request_id=request_id,
            group_id=group_id,
            number=number,
            from_group_id=from_group_id,
            received_at=ctx.now,
        )
    party.from_group_id = from_group_id
    party.is_from_subgroup = is_from_subgroup
    party.is_unsolicited = is_unsolicited
    party.last_visible_event_id = None
    party.is_open = True
    party.changed_at = ctx.now
    return tx.save(party)


def offer_to_related_groups(ctx: Context, side: LiaisonSide) -> None:
    """Add all groups related to the sender as parties, and post the offer in their channels."""
    request = side.request
    tx = ctx.tx
    others = [group.id for group in subgroups.list_related_groups(tx, request.sender_group_id)]
    for group_id in others:
        add_group_as_request_party(ctx, side.request_id, group_id, request.sender_group_id)
    for group_id in (request.sender_group_id, *others):
        groups.broadcast_card(tx, group_id, OPEN_REQUEST_OFFER_CARD_KIND, side.key, ctx.now)
        planner_jobs.schedule_email_only_notification_planning(tx, group_id, ctx.now)


def _log_for_party(
    ctx: Context,
    party: LiaisonSide,
    acting_group_id: int,
    kind: LiaisonAudit,
    facts: Mapping[str, AuditValue],
) -> None:
    """Add an entry to one party's audit log. Only the acting group learns which member acted."""
    if not party.is_group_closed:
        origin: dict[str, AuditValue] = (
            {} if party.group_id == acting_group_id else {audit.BY_OTHER_GROUP_FACT_NAME: "yes"}
        )
        audit.log_event(ctx, kind, party, {**facts, **origin}, actor=None if origin else audit.CALLER_AS_ACTOR)
        pinned_card.refresh_pinned_card(ctx.tx, party.group_id)


def _notify_party(ctx: Context, side: LiaisonSide, party: LiaisonSide) -> None:
    planner_jobs.schedule_bulk_notification_planning(
        ctx.tx, selectors.list_responsible_people(ctx.tx, side, party.group_id), ctx.now
    )


def _schedule_follow_up(ctx: Context, side: LiaisonSide) -> None:
    request = side.request
    tx = ctx.tx
    if request.is_offer:
        outbox.refresh_cards(tx, OPEN_REQUEST_OFFER_CARD_KIND, request.key)
    FOLLOW_UP_JOB.cancel(tx, side)
    if request.state == LiaisonStatus.OFFERED:
        FOLLOW_UP_JOB.schedule(tx, side, max(request.due_at, ctx.now))
    elif request.needs_response:
        FOLLOW_UP_JOB.schedule(tx, side, domain.get_next_reminder_time(request.due_at, ctx.now))


def send_request_reminder(ctx: Context, side: LiaisonSide) -> None:
    """Remind the assigned group of a request, or all parties once it is overdue, and schedule the next."""
    parties = [
        party for party in liaisons.list_request_sides(ctx.tx, side.request_id) if not party.last_visible_event_id
    ]
    for party in parties:
        if not party.is_group_closed and (party.group_id == side.request.assigned_group_id or side.is_overdue(ctx.now)):
            pinned_card.refresh_pinned_card(ctx.tx, party.group_id)
            for person_id in selectors.list_responsible_people(ctx.tx, side, party.group_id):
                planner_jobs.schedule_notification_planning(ctx.tx, person_id, ctx.now)
    _schedule_follow_up(ctx, side)


class SideSnapshot(BaseModel, frozen=True, from_attributes=True):
    """A copy of everything in a side that an event can change."""

    from_group_id: int | None
    is_from_subgroup: bool
    is_unsolicited: bool
    last_visible_event_id: int | None
    is_open: bool
    changed_at: datetime


@frozen
class RequestSnapshot:
    """A copy of everything in a request that an event can change."""

    key: str
    state: LiaisonStatus
    assigned_group_id: int | None
    claimant_number: ParticipantNumber | None
    due_at: datetime
    sides_by_group_id: Mapping[int, SideSnapshot]


def make_undo_snapshot(tx: UnitOfWork, side: LiaisonSide) -> RequestSnapshot:
    """Capture the state that `restore_undo_snapshot` needs to undo the next event."""
    request = side.request
    parties = {
        party.group_id: SideSnapshot.model_validate(party) for party in liaisons.list_request_sides(tx, side.request_id)
    }
    return RequestSnapshot(
        side.key, request.state, request.assigned_group_id, request.claimant_number, request.due_at, parties
    )


@frozen
class UndoableEvent:
    """An event, and the state before it, which Undo restores."""

    event_id: int
    before: RequestSnapshot


def restore_undo_snapshot(ctx: Context, saved: UndoableEvent) -> LiaisonSide:
    """Delete a request's latest event and restore the state before it.

    Raises:
        CommandError: Another event has followed it.
    """
    tx = ctx.tx
    side = liaisons.find_by_key(tx, ctx.group.id, saved.before.key)
    if side is None or liaisons.list_events(tx, side.request_id)[-1].id != saved.event_id:
        raise undo_conflict_error()
    earlier = saved.before.sides_by_group_id
    for party in liaisons.list_request_sides(tx, side.request_id):
        if party.last_visible_event_id in (None, saved.event_id):
            _log_for_party(ctx, party, ctx.group.id, LiaisonAudit.UNDONE, {})
        if party.group_id in earlier:
            party.sqlmodel_update(earlier[party.group_id])
        else:
            tx.delete(party)
    tx.flush()  # No side refers to the event any more.
    tx.delete(tx.get_one(LiaisonEvent, saved.event_id))
    outbox.refresh_cards(tx, RESPONSE_CARD_KIND, f"{side.key}/{saved.event_id}")
    side.request.state = saved.before.state
    side.request.assigned_group_id = saved.before.assigned_group_id
    side.request.claimant_number = saved.before.claimant_number
    side.request.due_at = saved.before.due_at
    for party in liaisons.list_request_sides(tx, side.request_id):
        _notify_party(ctx, side, party)
    _schedule_follow_up(ctx, side)
    return side
