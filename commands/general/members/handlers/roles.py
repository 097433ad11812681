"""Gives roles, lets members leave, and shows who is here."""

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
"""Names on one page: a menu in Discord holds no more."""
WEB_PAGE = 300


# Roles


def give_role(ctx: CommandContext[UnitOfWork], command: GiveRole) -> Reply:
    if isinstance(command.who, UserGroup):
        _require_coordinator(ctx)
        if not command.who.mark:
            raise not_found(Text("There is no role or user group {name} here.", name=command.who.name))
        offices.require_can_appoint(ctx, command.role)
        return Reply(tuple(map(Paragraph, ctx.emit(RoleMappingAdded(command.who, "", command.role)))))
    seat, role = get_member(ctx, command.who), command.role
    staffs = role.rank >= Role.FACILITATOR.rank
    if command.vote is False and not staffs:
        raise invalid_argument("vote", Text("Only a facilitator or coordinator can be without a vote."))
    is_own = seat.person_id == ctx.person.id
    if not ctx.is_coordinator and is_own and role.rank < seat.role.rank:
        return _resign(ctx, seat, Office.after_term(seat) if role is Role.MEMBER else Office(role))
    votes = (seat.votes or not staffs) if command.vote is None else command.vote
    wanted = Office(role, _term(ctx, command, seat), votes)
    if not ctx.is_coordinator:
        return _appoint(ctx, seat, replace(wanted, votes=seat.votes))
    if Office.of(seat) == wanted:
        raise CommandError(
            Text("{name} has this role already: {role}.", name=seat.name, role=format_role(role))
        )
    if seat.pending and role.rank > seat.role.rank:
        raise CommandError(Text("{name} waits to be let in. Do that first.", name=seat.name))
    if seat.role is Role.COORDINATOR and role is not seat.role and recall.is_implied(ctx, seat):
        return recall.open_recall(ctx, seat)
    offices.require_can_change(ctx, seat, wanted)
    if role is not Role.COORDINATOR:
        require_other_coordinator(ctx, seat)
    if not is_own or role.rank >= seat.role.rank:
        changes.require_free_seats(ctx, [(seat, MembershipRequest(None, role, votes=votes))])
    changes.give_role(ctx, seat, wanted)
    ctx.emit(MembersChanged((seat.number,)))
    if votes and is_own and wanted.until is None:
        return views.own_role(role)
    return views.role(seat, wanted, is_protected=offices.is_protected(ctx, replace(seat, role=role)))


def _require_coordinator(ctx: CommandContext[UnitOfWork]) -> None:
    if not ctx.is_coordinator:
        raise permission_denied(role_needed(ctx, Role.COORDINATOR))


def resign(ctx: CommandContext[UnitOfWork], command: Resign) -> Reply:
    """Give up the caller's office and keep their membership."""
    seat = require_can_resign(ctx)
    return _resign(ctx, seat, Office.after_term(seat))


def _resign(ctx: CommandContext[UnitOfWork], seat: Member, wanted: Office) -> Reply:
    require_other_coordinator(ctx, seat)
    changes.give_role(ctx, seat, wanted)
    ctx.emit(MembersChanged((seat.number,)))
    return Reply.of(Text("You have resigned. Your role is now {role}.", role=format_role(wanted.role)))


def _term(ctx: CommandContext[UnitOfWork], command: GiveRole, seat: Member) -> datetime | None:
    """A term belongs to a role. It stays with that, unless its field in the window was emptied. Raises CommandError."""
    typed, zone = command.until, ctx.locale.zone
    is_same = seat.role is command.role
    if typed is None:
        return seat.term_until if is_same and ctx.request.given.get("until") != "" else None
    if terms_of_office.last_day(typed, zone) == seat.term_until:  # As the window had it.
        return seat.term_until if is_same or (typed > ctx.now and command.role is not Role.OBSERVER) else None
    return terms_of_office.wanted_end(typed, command.role, zone, ctx.now)


def _appoint(ctx: CommandContext[UnitOfWork], seat: Member, wanted: Office) -> Reply:
    """An administrator of the server or workspace appoints a coordinator, in the open, and nothing else."""
    if not ctx.request.known.administrator:
        _require_coordinator(ctx)
    if wanted.role is not Role.COORDINATOR:
        raise permission_denied(Text("An administrator can only appoint a coordinator."))
    offices.change_office(ctx, seat, wanted, Authority.ADMINISTRATOR)
    if seat.pending:
        row = memberships.edit_voter(ctx.tx, seat.id, ctx.now)
        row.pending, row.arrival = False, JoinMethod.LET_IN
    entry = audit.append_entry(
        ctx.tx,
        ctx.group.id,
        "member.appointed",
        ctx.now,
        by=None,
        subject=f"#{seat.number}",
        facts={"participant": seat.number, **wanted.facts},
        personal={"administrator": (ctx.generate_key(), ctx.request.known.name or "?")},
    )
    post(ctx, APPOINTED, seat.number, entry)
    ctx.emit(MembersChanged((seat.number,)))
    return views.role(seat, wanted, is_protected=offices.is_protected(ctx, replace(seat, role=wanted.role)))


def role_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Filled with what the member is now."""
    who = known.get("who")
    if who is None or isinstance(who, UserGroup):
        return form
    seat = get_member(ctx, who)
    now = {"role": seat.role.value, "+vote": "vote" if seat.votes else ""}
    return form.filled(now | ({"until": f"{seat.term_until:%Y-%m-%d}"} if seat.term_until else {}))


# Ends


def leave(ctx: CommandContext[UnitOfWork], command: Leave) -> Reply:
    """People who wait to be let in can leave, too."""
    seat = may_leave(ctx)
    ctx.emit(MemberDeactivated(seat.number))
    changes.end_membership(ctx, seat)
    return views.left(ctx.group, make_undo_buttons(ctx, Leave, seat=seat.id))


def come_back(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo**: the same seat, with its role and its places in open polls."""
    seat = memberships.find_latest(ctx.tx, ctx.group.id, ctx.person.id or 0)
    if seat is None or seat.id != before["seat"] or seat.until is None or seat.removed:
        raise undo_conflict_error()
    if seat.role.rank > Role.MEMBER.rank and audit.happened_since(
        ctx.tx, seat.group_id, "poll.closed", seat.until
    ):
        raise undo_conflict_error()  # It may have given their place to somebody else.
    offices.restore_membership(ctx, seat, changes.log_member_event(ctx, "member.returned", seat.number))
    ctx.emit(MembersChanged((seat.number,)))
    text = Text(
        "You are in {group} again. Actions and turns that went to others stay with them.",
        group=ctx.group.name,
    )
    return Reply.of(text)


# Who is here


def show_list(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    everybody, of = memberships.list_current(ctx.tx, ctx.group.id), command.stakeholder
    if of is not None:
        everybody = [seat for seat in everybody if seat.stakeholder_id == of.id]
        if not everybody:
            raise not_found(
                Text("Nobody represents this group yet: {stakeholder}.", stakeholder=StakeholderName(of.name))
            )
    on_web = ctx.tx.capabilities.get(ctx.account).has_pages
    size = WEB_PAGE if on_web else PAGE
    pages = max(math.ceil(len(everybody) / size), 1)
    if command.page > pages:
        raise invalid_argument("page", Text("The list ends with page {pages}.", pages=pages))
    members = sum(seat.is_present for seat in everybody)
    shown = everybody[(command.page - 1) * size : command.page * size]
    kept = {"stakeholder": str(of.id)} if of else {}
    turns = [
        make_button(label, List.path, ctx.group.id, **kept, page=str(to))
        for label, to in ((Text("Back"), command.page - 1), (Text("Next", context="page"), command.page + 1))
        if 1 <= to <= pages
    ]
    away = memberships.away_now(ctx.tx, ctx.group.id, ctx.now)
    counted = voter_rolls.count_eligible_voters(ctx.tx, ctx.group.id)
    voters = counted[of.name] if of else counted.total()
    return views.listed(
        ctx.group, shown, away, members, turns, voters=voters, coordinates=ctx.is_coordinator, on_web=on_web
    )


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """A member as all others see them; oneself with what one can change."""
    if command.who is None and ctx.membership_or_none is None:
        raise not_found(Text("You are no member of {group}.", group=ctx.group.name))
    seat, own = get_member(ctx, command.who), ctx.membership_or_none
    interest = interests.last(ctx.tx, ctx.group.id, seat.number, None) or ""
    if own is None or seat.id != own.id:
        reads = own is not None and own.acts_as is not Role.OBSERVER
        appoints = ctx.request.known.administrator
        return views.one(
            seat,
            interest if reads else "",
            coordinates=ctx.is_coordinator,
            appoints=appoints,
            can_ask=reads and offices.is_protected(ctx, seat),
        )
    found = alternates.of(ctx.tx, seat.id)
    alternate = found.alternate_name if found and found.accepted_at and not found.stale else ""
    away_until = memberships.away_now(ctx.tx, ctx.group.id, ctx.now).get(seat.id)
    speaks = seat.votes and bool(groups.list_open_stakeholders(ctx.tx, ctx.group.id))
    return views.mine(
        ctx.group,
        seat,
        interest,
        alternate,
        away_until,
        speaks=speaks,
        can_resign=offices.holds_office(seat),
    )
