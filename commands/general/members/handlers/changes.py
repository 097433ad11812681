"""Changes to memberships that several handlers share. Each is saved together with its audit entry."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime, timedelta
from typing import Final

from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft
from bot.models.audit_chain import AuditValue
from bot.models.members import GroupStatus, InvitationStatus, JoinMethod, Role
from commands.general.members.commands import FINALIZE_REMOVAL_JOB
from commands.general.members.models import MembershipRequest
from storage.account import delegations, delivery_log, linking, personal_data
from storage.account.erasure import erase
from storage.audit import append_entry
from storage.engine import outbox
from storage.groups import seat_limits
from storage.groups.groups import StakeholderGroup
from storage.members import memberships, offices, terms_of_office
from storage.members.memberships import Member
from storage.members.terms_of_office import Office
from storage.polls import ballots, secret_ballots
from storage.session import UnitOfWork

_NOW: Final = timedelta()


def log_member_event(
    ctx: CommandContext[UnitOfWork],
    kind: str,
    participant: int,
    facts: Mapping[str, AuditValue] | None = None,
    personal: Mapping[str, str] | None = None,
) -> int:
    """Append an audit entry about a participant, and return its number.

    The actor is the caller, or the participant if the caller has no membership yet.
    """
    return append_entry(
        ctx.tx,
        ctx.group.id,
        kind,
        ctx.now,
        by=ctx.membership_or_none.number if ctx.membership_or_none else participant,
        subject=f"#{participant}",
        facts={"participant": participant, **(facts or {})},
        personal={field: (ctx.generate_key(), value) for field, value in (personal or {}).items() if value},
    )


def add_membership(
    ctx: CommandContext[UnitOfWork],
    person_id: int,
    name: str,
    wish: MembershipRequest,
    before: Member | None,
    *,
    pending: bool = False,
    moved_at: datetime | None = None,
    via: str = "",
    invitation: InvitationStatus = InvitationStatus.NONE,
) -> int:
    """Create a membership for a person who has no current one, and return their participant number.

    `previous` is their earlier membership, whose number they keep. `user_group_name` is the user group
    through which they are added, for the audit log.

    Raises:
        CommandError: The caller may not appoint anyone to the role.
    """
    offices.require_can_appoint(ctx, wish.role, before)
    number = before.number if before else memberships.next_number(ctx.tx, ctx.group.id)
    stakeholder, caller = wish.stakeholder, ctx.membership_or_none
    if before is not None and before.removed and caller is not None:
        memberships.take_back(ctx.tx, ctx.group.id, number)
    moved_at = moved_at or (before.moved_at if before else None)
    details = {"region": wish.region, "affiliation": wish.affiliation}
    join_method = JoinMethod.INVITED if invitation else _arrival(ctx, person_id)
    # A coordinator will confirm whether this is the person who is listed under the same name.
    namesake = 0 if join_method is JoinMethod.INVITED else memberships.namesake(ctx.tx, ctx.group.id, name)
    base_role = Role.OBSERVER if wish.role is Role.OBSERVER else Role.MEMBER
    membership_id = memberships.add_membership(
        ctx.tx,
        ctx.group.id,
        person_id,
        number,
        name,
        base_role,
        ctx.now,
        stakeholder_id=stakeholder.id if stakeholder else None,
        added_by=caller.number if caller else 0,
        pending=pending,
        held_by=wish.held_by,
        moved_at=moved_at,
        arrival=join_method,
        namesake=namesake,
        invitation=invitation,
        region=wish.region,
        affiliation=wish.affiliation,
    )
    if join_method is JoinMethod.INVITED:
        memberships.note_namesakes(ctx.tx, ctx.group.id, name, number, ctx.now)
    facts: dict[str, AuditValue] = {
        "stakeholder": stakeholder.name if stakeholder else "",
        **Office(wish.role, wish.until).facts,
        "state": _state(pending),
    }
    facts |= {} if wish.votes else {"votes": "no"}
    facts |= {"user_group": via} if via else {}
    log_member_event(
        ctx, "member.added" if caller else "member.joined", number, facts, {"name": name, **details}
    )
    office = Office(wish.role, wish.until, wish.votes)
    if office != Office(base_role) and (member := memberships.find_member(ctx.tx, membership_id)):
        offices.change_office(ctx, member, office)
    return number


def _arrival(ctx: CommandContext[UnitOfWork], person_id: int) -> JoinMethod:
    if ctx.membership_or_none is not None:
        return JoinMethod.ADDED if linking.list_accounts(ctx.tx, person_id) else JoinMethod.INVITED
    return JoinMethod.FOUNDER if ctx.group.stage is GroupStatus.FORMING else JoinMethod.JOINED


def claim_seat(ctx: CommandContext[UnitOfWork], seat: Member, person_id: int, was: int = 0) -> None:
    """Give a listed membership to the person who has arrived for it.

    `former_participant` is the number under which they had already joined, or 0.
    """
    reassign(ctx, seat, person_id)
    memberships.come(ctx.tx, seat, ctx.now)
    log_member_event(ctx, "member.came", seat.number, {"was": was} if was else {})


def reassign(ctx: CommandContext[UnitOfWork], seat: Member, person_id: int) -> None:
    """Give a membership to another person. This is the only way in which a coordinator changes who holds one.

    The previous person is erased if they were in no other group.

    Raises:
        CommandError: The membership is protected against reassignment.
    """
    tx = ctx.tx
    offices.require_can_hand_over(ctx, seat, person_id)
    delegations.revoke(tx, seat.person_id, ctx.now)
    secret_ballots.set_final(tx, seat.group_id, seat.id)
    ballots.mark_inherited(tx, seat.group_id, seat.number)
    # A listed name's placeholder is about to be deleted.
    if not linking.list_accounts(tx, seat.person_id):
        delivery_log.delete_all(tx, seat.person_id)
    memberships.reassign(tx, seat, person_id, ctx.now)
    delivery_log.wake(tx, person_id, ctx.now)
    if linking.list_accounts(tx, seat.person_id) and not personal_data.parts(tx, seat.person_id):
        erase(tx, seat.person_id, {}, (), ctx.now, ctx.generate_key())


def confirm(ctx: CommandContext[UnitOfWork], seat: Member, arrival: JoinMethod) -> None:
    """Mark a membership as approved, and log that."""
    memberships.let_in(ctx.tx, seat, arrival, ctx.now)
    log_member_event(
        ctx, "member.confirmed", seat.number, {"stakeholder": seat.stakeholder, "role": seat.role.value}
    )


def ask(ctx: CommandContext[UnitOfWork], seat: Member, to: StakeholderGroup | None, role: Role) -> None:
    """Record a member's request for another stakeholder group or role, which takes effect once approved."""
    requested_id = to.id if to else seat.stakeholder_id
    row = memberships.get_row(ctx.tx, seat.id)
    row.asked_role, row.asked_id, row.answered_at = role.value, requested_id, None
    facts: dict[str, AuditValue] = {"stakeholder": to.name if to else seat.stakeholder, "role": role.value}
    log_member_event(ctx, "member.asked", seat.number, facts)


def answer(ctx: CommandContext[UnitOfWork], seat: Member, *, agreed: bool) -> None:
    """Approve or decline a member's request for another stakeholder group or role."""
    if agreed and Role(seat.asked_role).rank > seat.role.rank:
        offices.change_office(ctx, seat, Office(Role(seat.asked_role)))
    row = memberships.edit_voter(ctx.tx, seat.id, ctx.now)
    row.asked_role, row.asked_id, row.answered_at = "", None, ctx.now
    if agreed:
        row.stakeholder_id = seat.asked_id
    if agreed and seat.stakeholder_id not in (None, seat.asked_id):
        row.moved_at = ctx.now
    log_member_event(ctx, "member.answered", seat.number, {"state": "agreed" if agreed else "declined"})


def move(
    ctx: CommandContext[UnitOfWork],
    seat: Member,
    to: StakeholderGroup,
    *,
    pending: bool = False,
    moved_at: datetime | None = None,
) -> None:
    """Move a member to a stakeholder group, or give them their first one."""
    row = memberships.edit_voter(ctx.tx, seat.id, ctx.now)
    row.stakeholder_id, row.pending, row.moved_at = to.id, pending, moved_at or row.moved_at
    log_member_event(
        ctx, "member.moved", seat.number, {"from": seat.stakeholder, "to": to.name, "state": _state(pending)}
    )


def give_role(ctx: CommandContext[UnitOfWork], seat: Member, wanted: Office) -> None:
    """Change a member's role, term or right to vote, and notify them if somebody else made the change.

    Staff without a vote represent no stakeholder group, so theirs is cleared.

    Raises:
        CommandError: The caller may not make this change.
    """
    offices.change_office(ctx, seat, wanted)
    if not wanted.votes:
        row = memberships.edit_voter(ctx.tx, seat.id, ctx.now)
        row.stakeholder_id, row.asked_role, row.asked_id = None, "", None
    if seat.person_id != ctx.person.id:
        memberships.get_row(ctx.tx, seat.id).answered_at = ctx.now
        delivery_log.wake(ctx.tx, seat.person_id, ctx.now)


def require_free_seats(
    ctx: CommandContext[UnitOfWork], coming: Iterable[tuple[Member | None, MembershipRequest]]
) -> None:
    """Check that the stakeholder groups have enough free seats for these people.

    Each demand is a person's current or most recent membership, if any, with the one that they should have.
    Coordinators can fill a seat shortly before its holder's term ends.

    Raises:
        CommandError: A seat limit would be exceeded.
    """
    effective_at = ctx.now + terms_of_office.SOON if ctx.is_coordinator else ctx.now
    voting = []
    for previous, spec in coming:
        member = previous if previous is not None and previous.until is None else None
        if spec.votes and spec.role is not Role.OBSERVER:
            current_id = member.stakeholder_id if member else None
            voting.append((member, spec.stakeholder.id if spec.stakeholder else current_id))
    seat_limits.must_have_room(ctx.tx, ctx.group.id, effective_at, voting)


def described(seat: Member, region: str, affiliation: str) -> dict[str, str]:
    """Return the region and affiliation, by field name, where they are not empty and differ from the member's."""
    values = {"region": region, "affiliation": affiliation}
    return {name: value for name, value in values.items() if value and value != getattr(seat, name)}


def require_can_describe(ctx: CommandContext[UnitOfWork], seat: Member, new: Mapping[str, str]) -> None:
    """Check that the caller is not changing a candidate's affiliation, which counts towards affiliation limits."""
    if "affiliation" in new and seat.person_id != ctx.person.id:
        offices.require_not_party(ctx, seat)


def describe(ctx: CommandContext[UnitOfWork], seat: Member, new: Mapping[str, str]) -> None:
    """Save and log a member's changed region and affiliation, if there are any."""
    if new:
        require_can_describe(ctx, seat, new)
        row = memberships.edit_voter(ctx.tx, seat.id, ctx.now)
        row.region, row.affiliation = new.get("region", row.region), new.get("affiliation", row.affiliation)
        log_member_event(ctx, "member.described", seat.number, personal=new)


def end_membership(
    ctx: CommandContext[UnitOfWork], seat: Member, reason: str = "", *, until_gone: timedelta = _NOW
) -> int:
    """End a membership because the member leaves or is removed, and return the audit entry's number.

    `MemberLeft` is emitted after `handover_delay`. Other features then reassign the member's action items
    and turns.

    Raises:
        CommandError: The caller may not remove this member.
    """
    offices.require_can_remove(ctx, seat)
    removed = seat.person_id != ctx.person.id
    kind = "member.removed" if removed else "member.left"
    seq = log_member_event(ctx, kind, seat.number, personal={"reason": reason})
    offices.end_membership(ctx, seat, seq, removed=removed)
    if until_gone:
        outbox.schedule_job(ctx.tx, FINALIZE_REMOVAL_JOB, str(seat.id), ctx.now + until_gone)
    else:
        ctx.emit(MemberLeft(seat.number))
    return seq


def _state(pending: bool) -> str:
    return "pending" if pending else "confirmed"
