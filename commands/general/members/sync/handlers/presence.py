"""Members come and go with the place where their group meets. Who is gone takes no part until they are back."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta

from bot.addresses import ChannelRef
from bot.framework.context import CommandContext
from bot.framework.events import MembersChanged
from bot.framework.member_events import MemberDeactivated, PersonSeen, ProfileSeen, RolesCounted
from bot.models.interactions import Reply, RequestSource
from bot.models.member_sync import MemberStatus
from bot.models.members import GroupStatus, Role, RoleSyncMode
from commands.general.members.sync.commands import END_MEMBERSHIP_JOB, Deleted, Moved, Open, Seen
from commands.general.members.sync.handlers import role_mappings
from commands.general.members.sync.handlers.role_mappings import Joins
from storage.account import delivery_log, linking
from storage.audit import append_entry
from storage.engine import address_changes, dead_letters, outbox
from storage.members import memberships, offices, people, sync_requests, sync_state
from storage.members import role_mappings as mapping_storage
from storage.members.memberships import Member
from storage.session import UnitOfWork

KEPT = timedelta(days=30)
"""Who is gone for so long is no member any more."""
_SOON = timedelta(seconds=10)


def seen(ctx: CommandContext[UnitOfWork], command: Seen) -> Reply:
    """A platform tells that somebody left a place, or is there."""
    sighting = ctx.request.known.sighting
    is_ours = ctx.group_or_none is not None or not ctx.request.channel.channel
    if sighting is None or not is_ours:
        return Reply(())
    tx, where = ctx.tx, ctx.request.channel
    followed = mapping_storage.in_space(tx, mapping_storage.space_of(where)) if sighting.marks else []
    for group_id in sorted({mark.group_id for mark in followed if mark.mark in sighting.marks}):
        people.lock_group(tx, group_id)
        there = within(ctx, group_id)
        if there.group.stage is not GroupStatus.CLOSED and sighting.here is not False:
            role_mappings.seen(there, sighting, ctx.request.known.name, Joins.BY_NEW_ROLE)
    if sighting.here is not None:
        sync_state.note(tx, sighting.account, where.home, here=sighting.here)
    ctx.emit(ProfileSeen(sighting.account))
    _update_seats(ctx, sighting)
    return Reply(())


def person_seen(ctx: CommandContext[UnitOfWork], event: PersonSeen) -> None:
    """Who was gone and does something there is back. Who has a role of the group is a member."""
    known = ctx.request.known
    sighting = known.sighting or MemberStatus(ctx.account)
    is_new = ctx.group.follows is not RoleSyncMode.NOTHING and role_mappings.seen(
        ctx, sighting, known.name, Joins.ALWAYS
    )
    held_by = ctx.membership_or_none.held_by if ctx.membership_or_none else ""
    if is_new or ctx.person.gone or (held_by and sighting.has(held_by) is False):
        if sighting.here:
            sync_state.note(ctx.tx, sighting.account, ctx.request.channel.home, here=True)
        _update_seats(ctx, sighting)


def _update_seats(ctx: CommandContext[UnitOfWork], sighting: MemberStatus) -> None:
    """The only place that says who is gone."""
    tx, person_id = ctx.tx, people.find_person_id(ctx.tx, sighting.account)
    if person_id is None:
        return
    for there in _groups_of(ctx, person_id):
        if there.group.follows is not RoleSyncMode.NOTHING:
            role_mappings.seen(there, sighting, "", Joins.NEVER)
        seat = memberships.find_latest(tx, there.group.id, person_id)
        if seat is None or seat.until is not None:
            continue
        has_left = not seat.by_mail and sync_state.has_left(tx, person_id, seat.group_id)
        is_protected = seat.role is Role.COORDINATOR or offices.has_mandate(seat, there.now)
        needs_role = bool(seat.held_by) and not is_protected  # Members decide about those.
        lost_role = not has_left and needs_role and seat.held_by not in sync_state.roles_of(tx, person_id)
        if lost_role is not seat.lost_role:
            memberships.get_row(tx, seat.id).lost_role = lost_role
        if seat.gone_at is None and (has_left or lost_role):
            _rests(there, seat)
            if lost_role:  # Perhaps the role itself is gone.
                sync_requests.ask(tx, seat.group_id, there.now + _SOON)
        elif seat.gone_at is not None and not (has_left or lost_role):
            _returns(there, seat)


def _groups_of(ctx: CommandContext[UnitOfWork], person_id: int) -> Iterator[CommandContext[UnitOfWork]]:
    """The groups that still meet and in which a person has a seat, or had one. They are locked in the order of their
    ids."""
    for group_id in sync_state.groups_ever(ctx.tx, person_id):
        people.lock_group(ctx.tx, group_id)
        if (there := within(ctx, group_id)).group.stage is not GroupStatus.CLOSED:
            yield there


def within(ctx: CommandContext[UnitOfWork], group_id: int) -> CommandContext[UnitOfWork]:
    """The same call in this group."""
    group = people.get_group(ctx.tx, group_id)
    at = max(ctx.now, ctx.tx.last_at(group))
    return replace(ctx, group_or_none=group, membership_or_none=None, now=at)


def _rests(ctx: CommandContext[UnitOfWork], seat: Member) -> None:
    memberships.get_row(ctx.tx, seat.id).gone_at = ctx.now
    outbox.schedule_job(ctx.tx, END_MEMBERSHIP_JOB, str(seat.id), ctx.now + KEPT)
    ctx.emit(MemberDeactivated(seat.number))
    _tell(ctx, "place.gone", seat)
    delivery_log.wake_coordinators(ctx.tx, ctx.group.id, ctx.now)


def _returns(ctx: CommandContext[UnitOfWork], seat: Member) -> None:
    memberships.get_row(ctx.tx, seat.id).gone_at = None
    outbox.cancel_jobs(ctx.tx, END_MEMBERSHIP_JOB, str(seat.id))
    _tell(ctx, "place.back", seat)


def _tell(ctx: CommandContext[UnitOfWork], entry: str, seat: Member) -> None:
    """The record and all features."""
    log_member_event(ctx, entry, seat)
    # Only a press takes a place that a poll keeps for its roles: a look would give it to somebody who may not want it.
    by_role = bool(seat.held_by) and ctx.request.source is not RequestSource.PLACE
    sighting = ctx.request.known.sighting
    ctx.emit(MembersChanged((seat.number,), by_role=by_role, since=sighting.since if sighting else None))


def log_member_event(ctx: CommandContext[UnitOfWork], entry: str, seat: Member) -> int:
    facts = {"participant": seat.number}
    return append_entry(ctx.tx, ctx.group.id, entry, ctx.now, by=None, subject=f"#{seat.number}", facts=facts)


def members_changed(ctx: CommandContext[UnitOfWork], event: MembersChanged) -> None:
    """There may be a coordinator again. Of people whom others brought in, the platform is asked. So it is after each
    event: a look that was under way may have told something older."""
    sync_state.keep_coordinated(ctx.tx, ctx.group.id, ctx.now)
    own = ctx.membership_or_none
    if ctx.request.source is RequestSource.PLACE or (own is not None and event.participants != (own.number,)):
        sync_requests.ask(ctx.tx, ctx.group.id, ctx.now + _SOON)


def deleted(ctx: CommandContext[UnitOfWork], command: Deleted) -> Reply:
    """A role was deleted. Who had it stays a member, until the coordinators choose another role."""
    tx, where = ctx.tx, ctx.request.channel
    for mark in mapping_storage.in_space(tx, mapping_storage.space_of(where)):
        if mark.mark not in command.roles or mark.gone:
            continue
        people.lock_group(tx, mark.group_id)
        mapping_storage.lose(tx, mark.id)
        # Where people are only counted, a press without the role looks the same whether it was taken or deleted.
        for seat in memberships.by_role(tx, mark.group_id, mark.mark) if mark.people else ():
            if seat.lost_role and seat.gone_at is not None and seat.gone_at > mark.counted_at:
                for account in linking.of_participant(tx, mark.group_id, seat.number):
                    if account.platform == where.platform:
                        sync_state.note_roles(tx, seat.person_id, account, {mark.mark}, set())
                        _update_seats(ctx, MemberStatus(account))
        within(ctx, mark.group_id).emit(RolesCounted(ctx.now))
        delivery_log.wake_coordinators(tx, mark.group_id, ctx.now)
    return Reply(())


# The place itself


def opened(ctx: CommandContext[UnitOfWork], command: Open) -> Reply:
    """What could not be posted there is posted now, and what we could not ask is asked."""
    sync_requests.ask_again(ctx.tx, str(ctx.request.channel.home), ctx.now)
    dead_letters.retry_dead_letters(ctx.tx, str(ctx.request.channel.home), ctx.now)
    return Reply(())


def moved(ctx: CommandContext[UnitOfWork], command: Moved) -> Reply:
    """The group of the channel, its cards and what waits there go along."""
    address_changes.move_channel(ctx.tx, ctx.request.channel.home, ChannelRef.parse(command.to))
    return Reply(())
