"""Changing roles, resigning, leaving, and showing members."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from typing import Any

from bot.blocks import Paragraph, make_button
from bot.errors import CommandError, invalid_argument, not_found, permission_denied
from bot.framework.context import CommandContext
from bot.framework.error_replies import role_needed
from bot.framework.events import MembersChanged
from bot.framework.member_events import MemberDeactivated, RoleMappingAdded
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import StakeholderName, Text
from bot.models.interactions import Form, Reply, UserGroup
from bot.models.members import JoinMethod, Role
from bot.rendering.role_labels import format_role
from commands.general.members.commands import GiveRole, Leave, List, Resign, Show
from commands.general.members.handlers import changes, recall
from commands.general.members.lookup import get_member
from commands.general.members.models import MembershipRequest
from commands.general.members.notifications import APPOINTED, post
from commands.general.members.permissions import may_leave, require_can_resign, require_other_coordinator
from commands.general.members.views import members as views
from storage import audit
from storage.groups import groups
from storage.members import alternates, interests, memberships, offices, terms_of_office
from storage.members.memberships import Member
from storage.members.offices import Authority
from storage.members.terms_of_office import Office
from storage.polls import voter_rolls
from storage.session import UnitOfWork

PAGE = 25
"""The number of members on a page in a chat, which is the limit of a Discord menu."""
WEB_PAGE = 300


# Roles


def give_role(ctx: CommandContext[UnitOfWork], command: GiveRole) -> Reply:
    """Change a member's role, term or right to vote, or map a platform role to a role.

    Demoting an appointed coordinator opens a recall instead. Callers who are not coordinators can only
    lower their own role or, as workspace administrators, appoint a coordinator.
    """
    if isinstance(command.who, UserGroup):
        _require_coordinator(ctx)
        if not command.who.mark:
            raise not_found(Text("There is no role or user group {name} here.", name=command.who.name))
        offices.require_can_appoint(ctx, command.role)
        return Reply(tuple(map(Paragraph, ctx.emit(RoleMappingAdded(command.who, "", command.role)))))
    member, role = get_member(ctx, command.who), command.role
    is_officer_role = role.rank >= Role.FACILITATOR.rank
    if command.vote is False and not is_officer_role:
        raise invalid_argument("vote", Text("Only a facilitator or coordinator can be without a vote."))
    is_own = member.person_id == ctx.person.id
    if not ctx.is_coordinator and is_own and role.rank < member.role.rank:
        return _resign(ctx, member, Office.after_term(member) if role is Role.MEMBER else Office(role))
    can_vote = (member.votes or not is_officer_role) if command.vote is None else command.vote
    office = Office(role, _term(ctx, command, member), can_vote)
    if not ctx.is_coordinator:
        return _appoint(ctx, member, replace(office, votes=member.votes))
    if Office.of(member) == office:
        raise CommandError(
            Text("{name} has this role already: {role}.", name=member.name, role=format_role(role))
        )
    if member.pending and role.rank > member.role.rank:
        raise CommandError(Text("{name} waits to be let in. Do that first.", name=member.name))
    if member.role is Role.COORDINATOR and role is not member.role and recall.is_implied(ctx, member):
        return recall.open_recall(ctx, member)
    offices.require_can_change(ctx, member, office)
    if role is not Role.COORDINATOR:
        require_other_coordinator(ctx, member)
    if not is_own or role.rank >= member.role.rank:
        changes.require_free_seats(ctx, [(member, MembershipRequest(None, role, votes=can_vote))])
    changes.give_role(ctx, member, office)
    ctx.emit(MembersChanged((member.number,)))
    if can_vote and is_own and office.until is None:
        return views.own_role(role)
    return views.role(member, office, is_protected=offices.is_protected(ctx, replace(member, role=role)))


def _require_coordinator(ctx: CommandContext[UnitOfWork]) -> None:
    if not ctx.is_coordinator:
        raise permission_denied(role_needed(ctx, Role.COORDINATOR))


def resign(ctx: CommandContext[UnitOfWork], command: Resign) -> Reply:
    """Give up the caller's office and keep their membership."""
    member = require_can_resign(ctx)
    return _resign(ctx, member, Office.after_term(member))


def _resign(ctx: CommandContext[UnitOfWork], seat: Member, wanted: Office) -> Reply:
    require_other_coordinator(ctx, seat)
    changes.give_role(ctx, seat, wanted)
    ctx.emit(MembersChanged((seat.number,)))
    return Reply.of(Text("You have resigned. Your role is now {role}.", role=format_role(wanted.role)))


def _term(ctx: CommandContext[UnitOfWork], command: GiveRole, seat: Member) -> datetime | None:
    """Return the end of the member's term after the command.

    A term belongs to its role, and is kept with it unless the form's field was cleared.
    """
    requested, timezone = command.until, ctx.locale.zone
    is_same_role = seat.role is command.role
    if requested is None:
        return seat.term_until if is_same_role and ctx.request.given.get("until") != "" else None
    # The form's prefilled value was not changed.
    if terms_of_office.last_day(requested, timezone) == seat.term_until:
        return (
            seat.term_until
            if is_same_role or (requested > ctx.now and command.role is not Role.OBSERVER)
            else None
        )
    return terms_of_office.wanted_end(requested, command.role, timezone, ctx.now)


def _appoint(ctx: CommandContext[UnitOfWork], seat: Member, wanted: Office) -> Reply:
    """Let a workspace administrator appoint a coordinator, which is announced. They can give no other role."""
    if not ctx.request.known.administrator:
        _require_coordinator(ctx)
    if wanted.role is not Role.COORDINATOR:
        raise permission_denied(Text("An administrator can only appoint a coordinator."))
    offices.change_office(ctx, seat, wanted, Authority.ADMINISTRATOR)
    if seat.pending:
        row = memberships.edit_voter(ctx.tx, seat.id, ctx.now)
        row.pending, row.arrival = False, JoinMethod.LET_IN
    seq = audit.append_entry(
        ctx.tx,
        ctx.group.id,
        "member.appointed",
        ctx.now,
        by=None,
        subject=f"#{seat.number}",
        facts={"participant": seat.number, **wanted.facts},
        personal={"administrator": (ctx.generate_key(), ctx.request.known.name or "?")},
    )
    post(ctx, APPOINTED, seat.number, seq)
    ctx.emit(MembersChanged((seat.number,)))
    return views.role(seat, wanted, is_protected=offices.is_protected(ctx, replace(seat, role=wanted.role)))


def role_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the member's current role, right to vote and term."""
    person = known.get("who")
    if person is None or isinstance(person, UserGroup):
        return form
    member = get_member(ctx, person)
    current_values = {"role": member.role.value, "+vote": "vote" if member.votes else ""}
    return form.filled(
        current_values | ({"until": f"{member.term_until:%Y-%m-%d}"} if member.term_until else {})
    )


# Leaving


def leave(ctx: CommandContext[UnitOfWork], command: Leave) -> Reply:
    """End the caller's membership, even if it still awaits approval."""
    member = may_leave(ctx)
    ctx.emit(MemberDeactivated(member.number))
    changes.end_membership(ctx, member)
    return views.left(ctx.group, make_undo_buttons(ctx, Leave, seat=member.id))


def come_back(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Restore the membership that the caller left, with its role and its places in open polls.

    An office holder cannot return in this way once a poll has closed.
    """
    member = memberships.find_latest(ctx.tx, ctx.group.id, ctx.person.id or 0)
    if member is None or member.id != before["seat"] or member.until is None or member.removed:
        raise undo_conflict_error()
    if member.role.rank > Role.MEMBER.rank and audit.happened_since(
        ctx.tx, member.group_id, "poll.closed", member.until
    ):
        raise undo_conflict_error()  # That poll may have given their seat to somebody else.
    offices.restore_membership(ctx, member, changes.log_member_event(ctx, "member.returned", member.number))
    ctx.emit(MembersChanged((member.number,)))
    text = Text(
        "You are in {group} again. Actions and turns that went to others stay with them.",
        group=ctx.group.name,
    )
    return Reply.of(text)


# Showing members


def show_list(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """Show one page of the group's members, optionally only those of one stakeholder group."""
    current, stakeholder = memberships.list_current(ctx.tx, ctx.group.id), command.stakeholder
    if stakeholder is not None:
        current = [member for member in current if member.stakeholder_id == stakeholder.id]
        if not current:
            raise not_found(
                Text(
                    "Nobody represents this group yet: {stakeholder}.",
                    stakeholder=StakeholderName(stakeholder.name),
                )
            )
    on_web = ctx.tx.capabilities.get(ctx.account).has_pages
    size = WEB_PAGE if on_web else PAGE
    pages = max(math.ceil(len(current) / size), 1)
    if command.page > pages:
        raise invalid_argument("page", Text("The list ends with page {pages}.", pages=pages))
    active_count = sum(member.is_present for member in current)
    shown = current[(command.page - 1) * size : command.page * size]
    filters = {"stakeholder": str(stakeholder.id)} if stakeholder else {}
    page_buttons = [
        make_button(label, List.path, ctx.group.id, **filters, page=str(page))
        for label, page in (
            (Text("Back"), command.page - 1),
            (Text("Next", context="page"), command.page + 1),
        )
        if 1 <= page <= pages
    ]
    absences = memberships.away_now(ctx.tx, ctx.group.id, ctx.now)
    voter_counts = voter_rolls.count_eligible_voters(ctx.tx, ctx.group.id)
    voter_count = voter_counts[stakeholder.name] if stakeholder else voter_counts.total()
    return views.listed(
        ctx.group,
        shown,
        absences,
        active_count,
        page_buttons,
        voters=voter_count,
        coordinates=ctx.is_coordinator,
        on_web=on_web,
    )


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Show a member's profile, or the caller's own membership with buttons to change it."""
    if command.who is None and ctx.membership_or_none is None:
        raise not_found(Text("You are no member of {group}.", group=ctx.group.name))
    member, caller = get_member(ctx, command.who), ctx.membership_or_none
    interest = interests.last(ctx.tx, ctx.group.id, member.number, None) or ""
    if caller is None or member.id != caller.id:
        is_participant = caller is not None and caller.acts_as is not Role.OBSERVER
        is_administrator = ctx.request.known.administrator
        return views.one(
            member,
            interest if is_participant else "",
            coordinates=ctx.is_coordinator,
            appoints=is_administrator,
            can_ask=is_participant and offices.is_protected(ctx, member),
        )
    arrangement = alternates.of(ctx.tx, member.id)
    alternate = (
        arrangement.alternate_name
        if arrangement and arrangement.accepted_at and not arrangement.stale
        else ""
    )
    away_until = memberships.away_now(ctx.tx, ctx.group.id, ctx.now).get(member.id)
    has_stakeholder_choice = member.votes and bool(groups.list_open_stakeholders(ctx.tx, ctx.group.id))
    return views.mine(
        ctx.group,
        member,
        interest,
        alternate,
        away_until,
        speaks=has_stakeholder_choice,
        can_resign=offices.holds_office(member),
    )
