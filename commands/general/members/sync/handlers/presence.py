"""Deactivating members who leave a group's channels or lose their role, and reactivating them on return."""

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
"""How long a member can be deactivated before their membership ends."""
_SOON = timedelta(seconds=10)


def seen(ctx: CommandContext[UnitOfWork], command: Seen) -> Reply:
    """Apply a platform's report that a person has left or entered a channel or workspace, or has other roles."""
    status = ctx.request.known.sighting
    is_relevant = ctx.group_or_none is not None or not ctx.request.channel.channel
    if status is None or not is_relevant:
        return Reply(())
    tx, channel = ctx.tx, ctx.request.channel
    mappings = mapping_storage.in_space(tx, mapping_storage.space_of(channel)) if status.marks else []
    for group_id in sorted({mapping.group_id for mapping in mappings if mapping.mark in status.marks}):
        people.lock_group(tx, group_id)
        group_ctx = within(ctx, group_id)
        if group_ctx.group.stage is not GroupStatus.CLOSED and status.here is not False:
            role_mappings.seen(group_ctx, status, ctx.request.known.name, Joins.BY_NEW_ROLE)
    if status.here is not None:
        sync_state.note(tx, status.account, channel.home, here=status.here)
    ctx.emit(ProfileSeen(status.account))
    _update_seats(ctx, status)
    return Reply(())


def person_seen(ctx: CommandContext[UnitOfWork], event: PersonSeen) -> None:
    """Update the caller's membership from their request: reactivate them, or admit them by a mapped role."""
    known = ctx.request.known
    status = known.sighting or MemberStatus(ctx.account)
    roles_changed = ctx.group.follows is not RoleSyncMode.NOTHING and role_mappings.seen(
        ctx, status, known.name, Joins.ALWAYS
    )
    platform_role_id = ctx.membership_or_none.held_by if ctx.membership_or_none else ""
    if roles_changed or ctx.person.gone or (platform_role_id and status.has(platform_role_id) is False):
        if status.here:
            sync_state.note(ctx.tx, status.account, ctx.request.channel.home, here=True)
        _update_seats(ctx, status)


def _update_seats(ctx: CommandContext[UnitOfWork], sighting: MemberStatus) -> None:
    """Deactivate or reactivate a person in each of their groups. No other code makes this decision."""
    tx, person_id = ctx.tx, people.find_person_id(ctx.tx, sighting.account)
    if person_id is None:
        return
    for group_ctx in _groups_of(ctx, person_id):
        if group_ctx.group.follows is not RoleSyncMode.NOTHING:
            role_mappings.seen(group_ctx, sighting, "", Joins.NEVER)
        member = memberships.find_latest(tx, group_ctx.group.id, person_id)
        if member is None or member.until is not None:
            continue
        has_left = not member.by_mail and sync_state.has_left(tx, person_id, member.group_id)
        is_protected = member.role is Role.COORDINATOR or offices.has_mandate(member, group_ctx.now)
        # Only the members can remove a protected office holder.
        needs_role = bool(member.held_by) and not is_protected
        lost_role = not has_left and needs_role and member.held_by not in sync_state.roles_of(tx, person_id)
        if lost_role is not member.lost_role:
            memberships.get_row(tx, member.id).lost_role = lost_role
        if member.gone_at is None and (has_left or lost_role):
            _rests(group_ctx, member)
            if lost_role:  # The role itself may have been deleted.
                sync_requests.ask(tx, member.group_id, group_ctx.now + _SOON)
        elif member.gone_at is not None and not (has_left or lost_role):
            _returns(group_ctx, member)


def _groups_of(ctx: CommandContext[UnitOfWork], person_id: int) -> Iterator[CommandContext[UnitOfWork]]:
    """Yield a context for each group that is not closed and in which a person has or had a membership.

    The groups are locked in the order of their ids.
    """
    for group_id in sync_state.groups_ever(ctx.tx, person_id):
        people.lock_group(ctx.tx, group_id)
        if (group_ctx := within(ctx, group_id)).group.stage is not GroupStatus.CLOSED:
            yield group_ctx


def within(ctx: CommandContext[UnitOfWork], group_id: int) -> CommandContext[UnitOfWork]:
    """Return a copy of the context for another group, without a membership.

    Its time is never earlier than the group's last audit entry.
    """
    group = people.get_group(ctx.tx, group_id)
    now = max(ctx.now, ctx.tx.last_at(group))
    return replace(ctx, group_or_none=group, membership_or_none=None, now=now)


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
    """Log a change of activation and emit `MembersChanged`."""
    log_member_event(ctx, entry, seat)
    # Only the member's own click takes a place that a poll reserves for their role. A background sync would
    # give it to somebody who may not want it.
    by_role = bool(seat.held_by) and ctx.request.source is not RequestSource.PLACE
    status = ctx.request.known.sighting
    ctx.emit(MembersChanged((seat.number,), by_role=by_role, since=status.since if status else None))


def log_member_event(ctx: CommandContext[UnitOfWork], entry: str, seat: Member) -> int:
    """Append an audit entry about a member, with no actor, and return its number."""
    facts = {"participant": seat.number}
    return append_entry(ctx.tx, ctx.group.id, entry, ctx.now, by=None, subject=f"#{seat.number}", facts=facts)


def members_changed(ctx: CommandContext[UnitOfWork], event: MembersChanged) -> None:
    """Update the acting coordinators, and request a sync unless members only changed their own membership.

    The platform is asked about people whom others have added. It is also asked after each of its own
    events, because a sync that was in progress may have reported an older state.
    """
    sync_state.keep_coordinated(ctx.tx, ctx.group.id, ctx.now)
    caller = ctx.membership_or_none
    if ctx.request.source is RequestSource.PLACE or (
        caller is not None and event.participants != (caller.number,)
    ):
        sync_requests.ask(ctx.tx, ctx.group.id, ctx.now + _SOON)


def deleted(ctx: CommandContext[UnitOfWork], command: Deleted) -> Reply:
    """Record that platform roles were deleted. Their holders stay members until a coordinator maps another role."""
    tx, channel = ctx.tx, ctx.request.channel
    for mapping in mapping_storage.in_space(tx, mapping_storage.space_of(channel)):
        if mapping.mark not in command.roles or mapping.gone:
            continue
        people.lock_group(tx, mapping.group_id)
        mapping_storage.lose(tx, mapping.id)
        # Where holders are only counted, a click without the role looks the same whether the role was revoked
        # or deleted.
        for member in memberships.by_role(tx, mapping.group_id, mapping.mark) if mapping.people else ():
            if member.lost_role and member.gone_at is not None and member.gone_at > mapping.counted_at:
                for account in linking.of_participant(tx, mapping.group_id, member.number):
                    if account.platform == channel.platform:
                        sync_state.note_roles(tx, member.person_id, account, {mapping.mark}, set())
                        _update_seats(ctx, MemberStatus(account))
        within(ctx, mapping.group_id).emit(RolesCounted(ctx.now))
        delivery_log.wake_coordinators(tx, mapping.group_id, ctx.now)
    return Reply(())


# Channels


def opened(ctx: CommandContext[UnitOfWork], command: Open) -> Reply:
    """Retry the sync requests and dead letters of a channel that is accessible again."""
    sync_requests.ask_again(ctx.tx, str(ctx.request.channel.home), ctx.now)
    dead_letters.retry_dead_letters(ctx.tx, str(ctx.request.channel.home), ctx.now)
    return Reply(())


def moved(ctx: CommandContext[UnitOfWork], command: Moved) -> Reply:
    """Move a channel's group, cards and queued messages to the channel's new id."""
    address_changes.move_channel(ctx.tx, ctx.request.channel.home, ChannelRef.parse(command.to))
    return Reply(())
