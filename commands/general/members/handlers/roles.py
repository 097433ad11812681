"""Gives roles, lets members leave, and shows who is here."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from typing import Any

from bot.blocks import Paragraph, make_button
from bot.errors import CommandError, invalid_argument, not_found, permission_denied
from bot.framework.error_replies import role_needed
from bot.framework.feature import CommandContext, MembersChanged
from bot.framework.member_events import MemberDeactivated, RoleMappingAdded
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import StakeholderName, Text
from bot.models.interactions import Form, Reply, UserGroup
from bot.models.members import JoinMethod, Role
from bot.models.notifications import EMAIL_PLATFORM
from bot.rendering.role_labels import format_role
from commands.general.members.commands import GiveRole, Leave, List, Resign, Show
from commands.general.members.handlers import changes, recall
from commands.general.members.lookup import get_member
from commands.general.members.notifications import APPOINTED, post
from commands.general.members.views import members as views
from storage import audit
from storage.groups import groups
from storage.members import alternates, interests, memberships, offices, terms_of_office
from storage.members.memberships import Member
from storage.members.offices import Authority
from storage.members.terms_of_office import Office
from storage.polls import office_votes, voter_rolls
from storage.session import UnitOfWork

PAGE = 25
"""Names on one page: a menu in Discord holds no more."""
WEB_PAGE = 300


# Roles


def give_role(call: CommandContext[UnitOfWork], command: GiveRole) -> Reply:
    if isinstance(command.who, UserGroup):
        _require_coordinator(call)
        if not command.who.mark:
            raise not_found(Text("There is no role or user group {name} here.", name=command.who.name))
        offices.require_can_appoint(call, command.role)
        return Reply(tuple(map(Paragraph, call.emit(RoleMappingAdded(command.who, "", command.role)))))
    seat, role = get_member(call, command.who), command.role
    staffs = role.rank >= Role.FACILITATOR.rank
    if command.vote is False and not staffs:
        raise invalid_argument("vote", Text("Only a facilitator or coordinator can be without a vote."))
    is_own = seat.person_id == call.person.id
    if not call.coordinates and is_own and role.rank < seat.role.rank:
        return _resign(call, seat, Office.after_term(seat) if role is Role.MEMBER else Office(role))
    votes = (seat.votes or not staffs) if command.vote is None else command.vote
    wanted = Office(role, _term(call, command, seat), votes)
    if not call.coordinates:
        return _appoint(call, seat, replace(wanted, votes=seat.votes))
    if Office.of(seat) == wanted:
        raise CommandError(
            Text("{name} has this role already: {role}.", name=seat.name, role=format_role(role))
        )
    if seat.pending and role.rank > seat.role.rank:
        raise CommandError(Text("{name} waits to be let in. Do that first.", name=seat.name))
    if seat.role is Role.COORDINATOR and role is not seat.role and recall.is_implied(call, seat):
        return recall.open_recall(call, seat)
    offices.require_can_change(call, seat, wanted)
    if role is not Role.COORDINATOR:
        _must_leave_a_coordinator(call, seat)
    if not is_own or role.rank >= seat.role.rank:
        changes.require_free_seats(call, [(seat, changes.MembershipRequest(None, role, votes=votes))])
    changes.give_role(call, seat, wanted)
    call.emit(MembersChanged((seat.number,)))
    if votes and is_own and wanted.until is None:
        return views.own_role(role)
    return views.role(seat, wanted, is_protected=offices.is_protected(call, replace(seat, role=role)))


def _require_coordinator(call: CommandContext[UnitOfWork]) -> None:
    if not call.coordinates:
        raise permission_denied(role_needed(call, Role.COORDINATOR))


def resign(call: CommandContext[UnitOfWork], command: Resign) -> Reply:
    """Give up the caller's office and keep their membership."""
    seat = require_can_resign(call)
    return _resign(call, seat, Office.after_term(seat))


def require_can_resign(call: CommandContext[UnitOfWork]) -> Member:
    """Return the caller's membership if they hold an office that they can give up.

    Raises:
        Refusal: They hold none, hold it by a platform role, or are the only coordinator.
    """
    seat = get_member(call, None)
    if seat.mapped_role and not offices.holds_office(seat):
        raise CommandError(
            Text("You hold this office by a role in your chat. To resign, give up that role there.")
        )
    if not offices.holds_office(seat):
        leave = make_button(Text("Leave group"), Leave.path, call.group.id)
        raise CommandError(Text("You hold no office to resign from."), buttons=(leave,))
    _must_leave_a_coordinator(call, seat)
    return seat


def _resign(call: CommandContext[UnitOfWork], seat: Member, wanted: Office) -> Reply:
    _must_leave_a_coordinator(call, seat)
    changes.give_role(call, seat, wanted)
    call.emit(MembersChanged((seat.number,)))
    return Reply.of(Text("You have resigned. Your role is now {role}.", role=format_role(wanted.role)))


def _term(call: CommandContext[UnitOfWork], command: GiveRole, seat: Member) -> datetime | None:
    """A term belongs to a role. It stays with that, unless its field in the window was emptied. Raises CommandError."""
    typed, zone = command.until, call.reader.zone
    is_same = seat.role is command.role
    if typed is None:
        return seat.term_until if is_same and call.request.given.get("until") != "" else None
    if terms_of_office.last_day(typed, zone) == seat.term_until:  # As the window had it.
        return seat.term_until if is_same or (typed > call.at and command.role is not Role.OBSERVER) else None
    return terms_of_office.wanted_end(typed, command.role, zone, call.at)


def _appoint(call: CommandContext[UnitOfWork], seat: Member, wanted: Office) -> Reply:
    """An administrator of the server or workspace appoints a coordinator, in the open, and nothing else."""
    if not call.request.known.administrator:
        _require_coordinator(call)
    if wanted.role is not Role.COORDINATOR:
        raise permission_denied(Text("An administrator can only appoint a coordinator."))
    offices.change_office(call, seat, wanted, Authority.ADMINISTRATOR)
    if seat.pending:
        row = memberships.edit_voter(call.tx, seat.id, call.at)
        row.pending, row.arrival = False, JoinMethod.LET_IN
    entry = audit.append_entry(
        call.tx,
        call.group.id,
        "member.appointed",
        call.at,
        by=None,
        subject=f"#{seat.number}",
        facts={"participant": seat.number, **wanted.facts},
        personal={"administrator": (call.key(), call.request.known.name or "?")},
    )
    post(call, APPOINTED, seat.number, entry)
    call.emit(MembersChanged((seat.number,)))
    return views.role(seat, wanted, is_protected=offices.is_protected(call, replace(seat, role=wanted.role)))


def role_window(call: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Filled with what the member is now."""
    who = known.get("who")
    if who is None or isinstance(who, UserGroup):
        return form
    seat = get_member(call, who)
    now = {"role": seat.role.value, "+vote": "vote" if seat.votes else ""}
    return form.filled(now | ({"until": f"{seat.term_until:%Y-%m-%d}"} if seat.term_until else {}))


# Ends


def leave(call: CommandContext[UnitOfWork], command: Leave) -> Reply:
    """People who wait to be let in can leave, too."""
    seat = may_leave(call)
    call.emit(MemberDeactivated(seat.number))
    changes.end_membership(call, seat)
    return views.left(call.group, make_undo_buttons(call, Leave, seat=seat.id))


def come_back(call: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo**: the same seat, with its role and its places in open polls."""
    seat = memberships.find_latest(call.tx, call.group.id, call.person.id or 0)
    if seat is None or seat.id != before["seat"] or seat.until is None or seat.removed:
        raise undo_conflict_error()
    if seat.role.rank > Role.MEMBER.rank and audit.happened_since(
        call.tx, seat.group_id, "poll.closed", seat.until
    ):
        raise undo_conflict_error()  # It may have given their place to somebody else.
    offices.restore_membership(call, seat, changes.log_member_event(call, "member.returned", seat.number))
    call.emit(MembersChanged((seat.number,)))
    text = Text(
        "You are in {group} again. Actions and turns that went to others stay with them.",
        group=call.group.name,
    )
    return Reply.of(text)


def may_leave(call: CommandContext[UnitOfWork]) -> Member:
    """Their seat. Raises CommandError where they have none, and for the only coordinator."""
    seat = None if call.person.id is None else memberships.find_latest(call.tx, call.group.id, call.person.id)
    if seat is None or seat.until is not None:
        raise not_found(Text("You are no member of {group}.", group=call.group.name))
    _must_leave_a_coordinator(call, seat)
    return seat


def _must_leave_a_coordinator(call: CommandContext[UnitOfWork], seat: Member) -> None:
    if not memberships.is_last_coordinator(call.tx, seat):
        return
    if seat.person_id == call.person.id:
        text = Text("You are the only coordinator. Make somebody else coordinator first.")
        if seat.mandate_poll_id or office_votes.list_pending(call.tx, seat.group_id):
            text = Text("You are the only coordinator. Propose a successor first, and members will vote.")
        raise CommandError(text, buttons=(offices.make_recall_button(seat),))
    raise CommandError(
        Text("{name} is the only coordinator. Make somebody else coordinator first.", name=seat.name)
    )


# Who is here


def show_list(call: CommandContext[UnitOfWork], command: List) -> Reply:
    everybody, of = memberships.list_current(call.tx, call.group.id), command.stakeholder
    if of is not None:
        everybody = [seat for seat in everybody if seat.stakeholder_id == of.id]
        if not everybody:
            raise not_found(
                Text("Nobody represents this group yet: {stakeholder}.", stakeholder=StakeholderName(of.name))
            )
    on_web = call.account.platform == EMAIL_PLATFORM
    size = WEB_PAGE if on_web else PAGE
    pages = max(-(-len(everybody) // size), 1)
    if command.page > pages:
        raise invalid_argument("page", Text("The list ends with page {pages}.", pages=pages))
    members = sum(seat.is_present for seat in everybody)
    shown = everybody[(command.page - 1) * size : command.page * size]
    kept = {"stakeholder": str(of.id)} if of else {}
    turns = [
        make_button(label, List.path, call.group.id, **kept, page=str(to))
        for label, to in ((Text("Back"), command.page - 1), (Text("Next", context="page"), command.page + 1))
        if 1 <= to <= pages
    ]
    away = memberships.away_now(call.tx, call.group.id, call.at)
    counted = voter_rolls.count_eligible_voters(call.tx, call.group.id)
    voters = counted[of.name] if of else counted.total()
    return views.listed(
        call.group, shown, away, members, turns, voters=voters, coordinates=call.coordinates, on_web=on_web
    )


def show(call: CommandContext[UnitOfWork], command: Show) -> Reply:
    """A member as all others see them; oneself with what one can change."""
    if command.who is None and call.seat_or_none is None:
        raise not_found(Text("You are no member of {group}.", group=call.group.name))
    seat, own = get_member(call, command.who), call.seat_or_none
    interest = interests.last(call.tx, call.group.id, seat.number, None) or ""
    if own is None or seat.id != own.id:
        reads = own is not None and own.acts_as is not Role.OBSERVER
        appoints = call.request.known.administrator
        return views.one(
            seat,
            interest if reads else "",
            coordinates=call.coordinates,
            appoints=appoints,
            can_ask=reads and offices.is_protected(call, seat),
        )
    found = alternates.of(call.tx, seat.id)
    alternate = found.alternate_name if found and found.accepted_at and not found.stale else ""
    away_until = memberships.away_now(call.tx, call.group.id, call.at).get(seat.id)
    speaks = seat.votes and bool(groups.list_open_stakeholders(call.tx, call.group.id))
    return views.mine(
        call.group,
        seat,
        interest,
        alternate,
        away_until,
        speaks=speaks,
        can_resign=offices.holds_office(seat),
    )
