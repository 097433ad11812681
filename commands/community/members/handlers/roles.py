"""Changing roles, resigning, leaving, and showing members."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any

from bot.contracts.interactions import Form, PlatformUserGroup, Reply
from bot.domain.members import JoinMethod, Role
from bot.errors import CommandError, invalid_argument_error, not_found_error, permission_denied_error
from bot.framework.calls import button_for, unparsed
from bot.framework.error_replies import explain_required_role
from bot.framework.events import MembersChanged
from bot.framework.member_events import MemberDeactivated, RoleMappingAdded
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import StakeholderName, Text
from bot.ids import MembershipId
from bot.rendering.role_labels import format_role
from commands.common.context import Context
from commands.common.delivery import forecast
from commands.common.offices import (
    office_announcements,
    office_changes,
    office_guards,
    office_holders,
    seat_limits,
    terms_of_office,
)
from commands.common.offices.office_guards import ChangeAuthority
from commands.common.offices.terms_of_office import Office
from commands.community.members.commands import LeaveGroup, ListMembers, ResignOffice, SetMemberRole, ShowMember
from commands.community.members.handlers import batches, changes, recall
from commands.community.members.handlers.profile import load_profile_disclosures
from commands.community.members.models import PlannedMembership
from commands.community.members.notifications import (
    COORDINATOR_APPOINTED_MESSAGE,
    announce_member_event_in_channels,
)
from commands.community.members.permissions import (
    require_can_leave,
    require_can_resign,
    require_other_coordinator,
)
from commands.community.members.reach import list_reach_rows
from commands.community.members.selectors import get_member
from commands.community.members.views import members as views
from storage import audit
from storage.audit_kinds import MemberAudit, PollAudit
from storage.groups import groups
from storage.members import alternates, memberships
from storage.members.memberships import Member
from storage.polls import voter_rolls

router = CommandRouter()


CHAT_PAGE_SIZE = 25
"""The number of members on a page in a chat, which is the limit of a Discord menu."""


# Roles


def customize_role_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the member's current role, right to vote and term."""
    person = known.get("who")
    if person is None or isinstance(person, PlatformUserGroup):
        return form
    member = get_member(ctx, person)
    current_values = {"role": member.role.value, "+vote": "vote" if member.can_vote else ""}
    return form.with_initial_values(
        current_values | ({"until": f"{member.term_ends_at:%Y-%m-%d}"} if member.term_ends_at else {})
    )


@router.command(customize_form=customize_role_form)
def set_member_role(ctx: Context, command: SetMemberRole) -> Reply:
    """Change a member's role, term or right to vote, or map a platform role to a role.

    Demoting an appointed coordinator opens a recall instead. Callers who are not coordinators can only
    lower their own role or, as workspace administrators, appoint a coordinator.
    """
    if isinstance(command.who, PlatformUserGroup):
        _require_coordinator(ctx)
        if not command.who.platform_role_id:
            raise not_found_error(Text("No role or user group called {name} was found.", name=command.who.name))
        office_guards.require_can_appoint(ctx, command.role)
        return batches.map_platform_role(ctx, RoleMappingAdded(command.who, "", command.role))
    member = get_member(ctx, command.who)
    role = command.role
    is_officer_role = role.rank >= Role.FACILITATOR.rank
    if command.vote is False and not is_officer_role:
        raise invalid_argument_error("vote", Text("Only a facilitator or coordinator can be made non-voting."))
    is_own = member.person_id == ctx.person.id
    if not ctx.is_coordinator and is_own and role.rank < member.role.rank:
        return _step_down(ctx, member, Office.after_term(member) if role is Role.MEMBER else Office(role))
    can_vote = (member.can_vote or not is_officer_role) if command.vote is None else command.vote
    office = Office(role, _find_term_end(ctx, command, member), can_vote)
    if not ctx.is_coordinator:
        return _appoint_as_administrator(ctx, member, replace(office, can_vote=member.can_vote))
    if Office.from_member(member) == office:
        raise CommandError(Text("{name} already has the role of {role}.", name=member.name, role=format_role(role)))
    if member.is_pending_approval and role.rank > member.role.rank:
        raise CommandError(Text("{name} is awaiting approval. Approve their request to join first.", name=member.name))
    if member.role is Role.COORDINATOR and role is not member.role and recall.removal_needs_recall_poll(ctx, member):
        return recall.open_recall_poll(ctx, member)
    office_guards.require_can_change_office(ctx, member, office)
    if role is not Role.COORDINATOR:
        require_other_coordinator(ctx, member)
    if not is_own or role.rank >= member.role.rank:
        changes.require_free_seats(ctx, [(member, PlannedMembership(None, role, can_vote=can_vote))])
    changes.set_office(ctx, member, office)
    ctx.emit_event(MembersChanged((member.participant_number,)))
    if can_vote and is_own and office.ends_at is None:
        return views.render_own_role_changed(role)
    return views.render_role_changed(
        member, office, is_protected=office_holders.is_removable_only_by_vote(ctx, replace(member, role=role))
    ).followed_by(*forecast.render_warnings(ctx, [member.person_id]))


def _require_coordinator(ctx: Context) -> None:
    if not ctx.is_coordinator:
        raise permission_denied_error(explain_required_role(ctx, Role.COORDINATOR))


@router.command(precondition=require_can_resign)
def resign_office(ctx: Context, command: ResignOffice) -> Reply:
    """Give up the caller's office and keep their membership."""
    member = require_can_resign(ctx)
    return _step_down(ctx, member, Office.after_term(member))


def _step_down(ctx: Context, member: Member, office: Office) -> Reply:
    require_other_coordinator(ctx, member)
    changes.set_office(ctx, member, office)
    ctx.emit_event(MembersChanged((member.participant_number,)))
    return Reply.from_text(Text("You have resigned. Your role is now {role}.", role=format_role(office.role)))


def _find_term_end(ctx: Context, command: SetMemberRole, member: Member) -> datetime | None:
    """Return the end of the member's term after the command.

    A term belongs to its role, and is kept with it unless the form's field was cleared.
    """
    requested = command.until
    timezone = ctx.locale.timezone
    is_same_role = member.role is command.role
    if requested is None:
        return member.term_ends_at if is_same_role and ctx.request.arguments.get("until") != "" else None
    # The form's prefilled value was not changed.
    if terms_of_office.normalize_term_end(requested, timezone) == member.term_ends_at:
        return (
            member.term_ends_at if is_same_role or (requested > ctx.now and command.role is not Role.OBSERVER) else None
        )
    return terms_of_office.validate_term_end(requested, command.role, timezone, ctx.now)


def _appoint_as_administrator(ctx: Context, member: Member, office: Office) -> Reply:
    """Let a workspace administrator appoint a coordinator, which is announced. They can give no other role."""
    if not office_holders.is_workspace_administrator(ctx):
        _require_coordinator(ctx)
    if office.role is not Role.COORDINATOR:
        raise permission_denied_error(
            Text(
                "As a workspace or server administrator, you can appoint a coordinator, but you cannot"
                " assign other roles."
            )
        )
    office_changes.change_office(ctx, member, office, ChangeAuthority.ADMINISTRATOR)
    if member.is_pending_approval:
        row = memberships.save_voter_history_and_get_row(ctx.tx, member.id, ctx.now)
        row.is_pending_approval = False
        row.join_method = JoinMethod.APPROVED
    seq = audit.append_entry(
        ctx.tx,
        ctx.group.id,
        MemberAudit.APPOINTED,
        ctx.now,
        actor=None,
        subject=f"#{member.participant_number}",
        facts={
            "participant": member.participant_number,
            **office.audit_facts,
            **office_announcements.make_previous_office_facts(member),
        },
        personal={"administrator": (ctx.generate_key(), ctx.request.platform_info.name or "?")},
    )
    announce_member_event_in_channels(ctx, COORDINATOR_APPOINTED_MESSAGE, member.participant_number, seq)
    ctx.emit_event(MembersChanged((member.participant_number,)))
    return views.render_role_changed(
        member, office, is_protected=office_holders.is_removable_only_by_vote(ctx, replace(member, role=office.role))
    )


# Leaving


@frozen
class Departure:
    """The membership that the caller left, which Undo restores."""

    membership_id: MembershipId


def undo_leaving(ctx: Context, saved: Departure) -> Reply:
    """Restore the membership that the caller left, with its role and its places in open polls.

    An office holder cannot return in this way once a poll has closed.
    """
    member = memberships.find_latest_for_person(ctx.tx, ctx.group.id, ctx.person.id) if ctx.person.id else None
    if member is None or member.id != saved.membership_id or member.ended_at is None or member.is_removed:
        raise undo_conflict_error()
    if member.role.rank > Role.MEMBER.rank and audit.count_system_entries(
        ctx.tx, member.group_id, PollAudit.CLOSED, member.ended_at
    ):
        raise undo_conflict_error()  # That poll may have given their seat to somebody else.
    changes.require_seats_to_return_to(ctx, [member])
    office_changes.restore_membership(
        ctx, member, changes.log_member_event(ctx, MemberAudit.REINSTATED, member.participant_number)
    )
    ctx.emit_event(MembersChanged((member.participant_number,)))
    text = Text(
        "You have rejoined {group}. Any action items and rotation turns that were reassigned remain with"
        " their new assignees.",
        group=ctx.group.name,
    )
    return Reply.from_text(text)


@router.command(precondition=require_can_leave, undo=undo_leaving)
def leave_group(ctx: Context, command: LeaveGroup) -> Reply:
    """End the caller's membership, even if it still awaits approval.

    Raises:
        CommandError: The caller is not a member, or is the only coordinator.
    """
    member = require_can_leave(ctx)
    ctx.emit_event(MemberDeactivated(member.participant_number))
    changes.end_membership(ctx, member)
    return views.render_left_group(ctx.group, make_undo_buttons(ctx, LeaveGroup, Departure(membership_id=member.id)))


# Showing members


@router.command()
def show_member_list(ctx: Context, command: ListMembers) -> Reply:
    """Show one page of the group's members, optionally only those of one stakeholder group."""
    current = memberships.list_current(ctx.tx, ctx.group.id)
    stakeholder = command.stakeholder
    if stakeholder is not None:
        current = [member for member in current if member.stakeholder_id == stakeholder.id]
        if not current:
            raise not_found_error(
                Text(
                    "This stakeholder group has no members yet: {stakeholder}.",
                    stakeholder=StakeholderName(stakeholder.name),
                )
            )
    size = CHAT_PAGE_SIZE
    pages = max(math.ceil(len(current) / size), 1)
    if command.page > pages:
        raise invalid_argument_error(
            "page", Text("This page does not exist. The list ends on page {pages}.", pages=pages)
        )
    active_count = sum(member.is_active for member in current)
    shown = current[(command.page - 1) * size : command.page * size]
    stakeholder_id = unparsed(str(stakeholder.id)) if stakeholder else None
    page_buttons = [
        button_for(label, partial(ListMembers, stakeholder=stakeholder_id, page=page), ctx.group.id)
        for label, page in (
            (Text("Back"), command.page - 1),
            (Text("Next", context="page"), command.page + 1),
        )
        if 1 <= page <= pages
    ]
    absences = memberships.get_current_absence_ends(ctx.tx, ctx.group.id, ctx.now)
    voter_counts = voter_rolls.count_eligible_voters(ctx.tx, ctx.group.id)
    voter_count = voter_counts[stakeholder.name] if stakeholder else voter_counts.total()
    return views.render_member_list(
        ctx.group,
        shown,
        absences,
        active_count,
        page_buttons,
        voter_count=voter_count,
        vacancies=seat_limits.describe_vacancies(ctx.tx, ctx.group.id, ctx.now),
        states=list_reach_rows(ctx.tx, ctx.web_links, ctx.group.id, ctx.now, shown) if ctx.is_coordinator else None,
    )


@router.command()
def show_member(ctx: Context, command: ShowMember) -> Reply:
    """Show a member's profile, or the caller's own membership with buttons to change it."""
    if command.who is None and ctx.membership_or_none is None:
        raise not_found_error(Text("You are not a member of {group}.", group=ctx.group.name))
    member = get_member(ctx, command.who)
    caller = ctx.membership_or_none
    disclosed = load_profile_disclosures(ctx, member)
    if caller is None or member.id != caller.id:
        is_participant = caller is not None and caller.effective_role is not Role.OBSERVER
        is_administrator = office_holders.is_workspace_administrator(ctx)
        return views.render_member_profile(
            member,
            disclosed,
            is_coordinator=ctx.is_coordinator,
            is_administrator=is_administrator,
            can_propose_recall=is_participant and office_holders.is_removable_only_by_vote(ctx, member),
        )
    alternate = alternates.find_accepted_for_member(ctx.tx, member.id, ctx.now)
    away_until = memberships.get_current_absence_ends(ctx.tx, ctx.group.id, ctx.now).get(member.id)
    has_stakeholder_choice = member.can_vote and bool(groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id))
    return views.render_own_membership(
        ctx.group,
        member,
        disclosed,
        alternate,
        away_until,
        can_change_stakeholder=has_stakeholder_choice,
        can_resign=office_holders.holds_office(member),
    )
