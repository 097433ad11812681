"""Who holds an office, who has an electoral mandate, and who is disqualified."""

from __future__ import annotations

from datetime import datetime

from bot.domain.members import GroupStatus, Role, get_effective_role
from bot.ids import PersonId
from commands.common.context import Context
from commands.common.offices.terms_of_office import Office
from storage.account import erased_accounts, linking
from storage.groups import groups
from storage.members import disqualifications, memberships
from storage.members.memberships import Member
from storage.session import UnitOfWork


def get_office_role(member: Member) -> Role:
    """Return a member's role, or the higher one that a platform role gives them."""
    return get_effective_role(member.role, member.mapped_role)


def is_office(office: Office) -> bool:
    """Return whether a position is an office: facilitator, coordinator, or a seat with a term."""
    return office.role.rank > Role.MEMBER.rank or office.ends_at is not None


def holds_office(member: Member) -> bool:
    """Return whether a member holds an office in their own right, and not by a platform role."""
    return is_office(Office.from_member(member)) or member.mandate_poll_id is not None


def has_electoral_mandate(member: Member, now: datetime) -> bool:
    """Return whether a vote gave a member their office and its term still runs.

    A coordinator's mandate continues until the members choose a successor.
    """
    is_running = member.term_ends_at is None or now <= member.term_ends_at or member.role is Role.COORDINATOR
    return member.mandate_poll_id is not None and is_running


def has_elected_coordinator(tx: UnitOfWork, group_id: int) -> bool:
    """Return whether any coordinator of a group holds a mandate."""
    return any(member.mandate_poll_id for member in memberships.list_with_role(tx, group_id, Role.COORDINATOR))


def is_removable_only_by_vote(ctx: Context, member: Member) -> bool:
    """Return whether the caller needs a vote of the members to take away this member's office.

    That holds for everybody who was elected, and for all coordinators once the group's first poll has closed. An
    invitation that has not been accepted can still be corrected.
    """
    if member.ended_at or member.person_id == ctx.person.id:
        return False
    is_established = ctx.group.status is not GroupStatus.FORMING and not member.is_yet_to_join
    return has_electoral_mandate(member, ctx.now) or (is_established and get_office_role(member) is Role.COORDINATOR)


def is_disqualified(ctx: Context, person_id: PersonId, role: Role) -> bool:
    """Return whether only a vote can give a person this role, because of an earlier vote."""
    own = disqualifications.find_end_time(ctx.tx, ctx.group.id, person_id, role, ctx.now)
    return bool(own or find_end_after_erasure(ctx, person_id, role))


def find_end_after_erasure(ctx: Context, person_id: PersonId, role: Role) -> datetime | None:
    """Return when erased members' disqualification from a role ends, if this person once erased an account.

    Nothing says who an erased member was, so their disqualification applies to every such account.
    """
    end = disqualifications.find_end_time_for_erased_members(ctx.tx, ctx.group.id, role, ctx.now)
    return (
        end
        if end and erased_accounts.filter_erased_accounts(ctx.tx, linking.list_accounts(ctx.tx, person_id))
        else None
    )


def is_term_extension(member: Member, new_office: Office) -> bool:
    """Return whether a member would keep their role for longer."""
    if new_office.role is not member.role or member.term_ends_at is None:
        return False
    return new_office.ends_at is None or new_office.ends_at > member.term_ends_at


def is_workspace_administrator(ctx: Context) -> bool:
    """Return whether the caller administers a workspace in which the group has a channel.

    Anybody can administer a workspace of their own, and name one of their groups from there.
    """
    if not ctx.request.platform_info.is_admin or ctx.group_or_none is None:
        return False
    channels = groups.list_channel_addresses(ctx.tx, ctx.group.id)
    return any(channel.is_in_workspace_of(ctx.request.channel) for channel in channels)
