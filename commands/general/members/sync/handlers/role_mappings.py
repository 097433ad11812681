"""Roles and user groups: who has one speaks for its stakeholder group, from the first press on."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from enum import Enum, auto
from typing import Any

from bot.blocks import Paragraph
from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft, MembersChanged
from bot.framework.member_events import (
    MemberDeactivated,
    RoleMappingAdded,
    RoleMappingRemoved,
    RolesCounted,
    StakeholderChosen,
)
from bot.i18n import LazyText, Plural, Text
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType, Form, FormField, Reply
from bot.models.member_sync import MemberStatus
from bot.models.members import JoinMethod, Role, RoleSyncMode
from bot.rendering.role_labels import format_role
from commands.general.members.sync.commands import Counted, ReplaceRole
from storage.account import erased_accounts
from storage.audit import NewEntity, append_entry, log_event
from storage.db.normalize import normalize_name
from storage.groups import groups
from storage.members import memberships, offices, people, role_mappings, sync_requests, sync_state
from storage.members.memberships import Member
from storage.members.role_mappings import RoleMapping
from storage.polls import office_votes
from storage.session import UnitOfWork

# What a group follows


def followed(ctx: CommandContext[UnitOfWork], event: RoleMappingAdded) -> LazyText:
    """From now on, who has it is a member. Returns how many they are."""
    tx, group, role = ctx.tx, ctx.group, event.role
    speaks = _stakeholder(tx, group.id, event.stakeholder) if event.stakeholder else None
    before = role_mappings.by_mark(tx, group.id, role.mark)
    if before is not None and before.role is not event.part:
        _end_mapping(ctx, before)
    role_mappings.add(
        tx,
        group_id=group.id,
        space=role_mappings.space_of(ctx.request.channel),
        mark=role.mark,
        name=role.name,
        stakeholder_id=speaks,
        role=event.part,
        people=role.people if role.unread else 0,
        counted_at=ctx.now,
    )
    _note(ctx)
    facts = {"role": role.name, "stakeholder": event.stakeholder, "part": event.part.value}
    _append(ctx, "place.followed", facts)
    erased = erased_accounts.among(tx, role.accounts)
    for account, name in role.accounts.items():
        if account not in erased or people.find_person_id(tx, account) is not None:
            seen(ctx, MemberStatus(account, marks=frozenset((role.mark,))), name, Joins.ALWAYS)
    if (own := ctx.request.known.sighting) is not None:  # Else they would count twice.
        seen(ctx, own, ctx.request.known.name, Joins.NEVER)
    sync_requests.ask(tx, group.id, ctx.now)
    if event.part is not Role.MEMBER:
        return Text(
            "Who has {role} gets this role here: {part}.", role=role.name, part=format_role(event.part)
        )
    return Plural(
        "{n} person with {role} can vote.", "{n} people with {role} can vote.", n=role.people, role=role.name
    )


def dropped(ctx: CommandContext[UnitOfWork], event: RoleMappingRemoved) -> LazyText | None:
    """Who has it is no member by that any more."""
    mark = role_mappings.by_mark(ctx.tx, ctx.group.id, event.role.mark)
    if mark is None:
        return None
    _end_mapping(ctx, mark)
    role_mappings.remove(ctx.tx, mark.id)
    for seat in memberships.by_role(ctx.tx, ctx.group.id, mark.mark):
        if offices.is_protected(ctx, seat) or seat.role is Role.COORDINATOR:
            memberships.get_row(ctx.tx, seat.id).held_by = ""
            continue
        offices.require_not_involved(ctx, seat)
        ctx.emit(MemberDeactivated(seat.number))  # Votes that were given stay.
        memberships.get_row(ctx.tx, seat.id).lost_role = True  # They did not leave of their own accord.
        about = NewEntity(seat.group_id, f"#{seat.number}")
        offices.end_membership(
            ctx, seat, log_event(ctx, "member.removed", about, {"participant": seat.number})
        )
        ctx.emit(MemberLeft(seat.number))
    _note(ctx)
    ctx.emit(RolesCounted(ctx.now))
    _append(ctx, "place.dropped", {"role": mark.name})
    return Text("{role} no longer counts here.", role=mark.name)


def _end_mapping(ctx: CommandContext[UnitOfWork], mark: RoleMapping) -> None:
    """Take away the office that a platform role gave. Coordinators keep theirs until the members decide."""
    for seat in memberships.with_mark(ctx.tx, ctx.group.id, mark.mark):
        if seat.mapped_role != mark.role.value:
            continue
        if mark.role is Role.COORDINATOR and _must_stay(ctx, seat):
            offices.keep_mapped_role(ctx, seat)
        else:
            offices.set_mapped_role(ctx, seat, None)


def _must_stay(ctx: CommandContext[UnitOfWork], seat: Member) -> bool:
    is_frozen = bool(office_votes.list_pending(ctx.tx, seat.group_id))
    return is_frozen or offices.is_protected(ctx, seat) or memberships.is_last_coordinator(ctx.tx, seat)


def _note(ctx: CommandContext[UnitOfWork]) -> None:
    """Presses tell of roles. The group says whether that matters to it."""
    known = role_mappings.list_for_group(ctx.tx, ctx.group.id)
    parts = any(mark.role is not Role.MEMBER for mark in known)
    follows = RoleSyncMode.PARTS if parts else RoleSyncMode.VOTERS if known else RoleSyncMode.NOTHING
    groups.get_row(ctx.tx, ctx.group.id).follows = follows


def _stakeholder(tx: UnitOfWork, group_id: int, name: str) -> int:
    """The stakeholder group of this name, which is added if there is none."""
    standing = groups.list_stakeholders(tx, group_id)
    if not any(each.folded == normalize_name(name) for each in standing):
        groups.add_stakeholder(tx, group_id, name, len(standing))
        standing = groups.list_stakeholders(tx, group_id)
    found = next(each for each in standing if each.folded == normalize_name(name))
    if found.closed:
        groups.change_stakeholder(tx, found.id, found.name, len(standing), closed=False)
    return found.id


def _append(ctx: CommandContext[UnitOfWork], kind: str, facts: dict[str, str]) -> None:
    by = ctx.membership_or_none.number if ctx.membership_or_none else None
    append_entry(ctx.tx, ctx.group.id, kind, ctx.now, by=by, facts=dict(facts))


# What the platform says of somebody


class Joins(Enum):
    """Whether somebody who has a role and is no member becomes one."""

    NEVER = auto()
    BY_NEW_ROLE = auto()
    """Nobody who left the group, or erased their data, comes back unasked."""
    ALWAYS = auto()


def seen(ctx: CommandContext[UnitOfWork], sighting: MemberStatus, name: str, joins: Joins) -> bool:
    """Notes which of the group's roles an account has, and what follows for the seat. Returns whether that is new."""
    tx, group, account = ctx.tx, ctx.group, sighting.account
    followed = role_mappings.list_for_group(tx, group.id)
    told = [
        mark
        for mark in followed
        if mark.space == role_mappings.space_of(ctx.request.channel) and not mark.gone
    ]
    has, lost = ({mark.mark for mark in told if sighting.has(mark.mark) is each} for each in (True, False))
    person_id = people.find_person_id(tx, account)
    if person_id is None and has and joins is Joins.BY_NEW_ROLE and erased_accounts.among(tx, [account]):
        return False
    if person_id is None and (not has or joins is Joins.NEVER):
        return False
    person_id = person_id or people.person_of(tx, account, name, ctx.now)
    changed = sync_state.note_roles(tx, person_id, account, has, lost)
    roles = sync_state.roles_of(tx, person_id)
    own = [mark for mark in followed if mark.mark in roles]
    live = [mark for mark in own if not mark.gone]
    speaks = next((mark for mark in live if mark.votes), None)
    seat = memberships.find_latest(tx, group.id, person_id)
    if seat is None or seat.until is not None:
        is_new = joins is Joins.BY_NEW_ROLE and (seat is None or bool(changed & has))
        if not live or not (is_new or joins is Joins.ALWAYS) or (seat is not None and seat.removed):
            return bool(changed)
        name = name or people.name_of(tx, person_id)
        seat = _comes_in(ctx, person_id, name, speaks or live[0], seat, sighting.since)
        changed.add(seat.held_by)
    elif speaks is not None and seat.held_by:
        if seat.held_by not in roles:
            _speaks_for(ctx, seat, speaks, speaks.mark)
    elif speaks is not None and seat.votes and seat.stakeholder_id is None and not seat.pending:
        _speaks_for(ctx, seat, speaks, "")  # They were here before, and stay without the role.
    part = max((mark.role for mark in own), key=lambda role: role.rank, default=None)
    _lends(ctx, seat, part)
    return bool(changed)


def chosen(ctx: CommandContext[UnitOfWork], event: StakeholderChosen) -> None:
    """Somebody with several roles speaks for another one of them."""
    seat = memberships.find_by_number(ctx.tx, ctx.group.id, event.participant)
    mark = role_mappings.by_mark(ctx.tx, ctx.group.id, event.role)
    assert seat is not None, "who chooses is a member"
    assert mark is not None, "it was offered"
    _speaks_for(ctx, seat, mark, mark.mark)


def _comes_in(
    ctx: CommandContext[UnitOfWork],
    person_id: int,
    name: str,
    mark: RoleMapping,
    before: Member | None,
    since: datetime | None,
) -> Member:
    tx, group = ctx.tx, ctx.group
    number = before.number if before else memberships.next_number(tx, group.id)
    seat_id = memberships.add_membership(
        tx,
        group.id,
        person_id,
        number,
        name,
        Role.MEMBER,
        ctx.now,
        held_by=mark.mark,
        stakeholder_id=mark.stakeholder_id,
        arrival=JoinMethod.ROLE,
    )
    facts: dict[str, AuditValue] = {
        "participant": number,
        "stakeholder": mark.stakeholder,
        "role": Role.MEMBER.value,
        "state": "confirmed",
        "user_group": mark.name,
    }
    append_entry(
        tx,
        group.id,
        "member.joined",
        ctx.now,
        by=number,
        subject=f"#{number}",
        facts=facts,
        personal={"name": (ctx.generate_key(), name)},
    )
    ctx.emit(MembersChanged((number,), by_role=True, since=since))
    seat = memberships.find_member(tx, seat_id)
    assert seat is not None, "it was just written"
    return seat


def _speaks_for(ctx: CommandContext[UnitOfWork], seat: Member, mark: RoleMapping, holds: str) -> None:
    """They have another role now, or their first one."""
    row = memberships.edit_voter(ctx.tx, seat.id, ctx.now)
    row.stakeholder_id, row.held_by = mark.stakeholder_id, holds
    facts: dict[str, AuditValue] = {
        "participant": seat.number,
        "from": seat.stakeholder,
        "to": mark.stakeholder,
        "state": "confirmed",
    }
    append_entry(
        ctx.tx,
        ctx.group.id,
        "member.moved",
        ctx.now,
        by=seat.number,
        subject=f"#{seat.number}",
        facts=facts,
    )


def _lends(ctx: CommandContext[UnitOfWork], seat: Member, part: Role | None) -> None:
    """A role can have any part in the group that a person can have, for as long as somebody has it."""
    lent = part if part is not None and part.rank > seat.role.rank else None
    if not offices.set_mapped_role(ctx, seat, lent):
        lent = Role(seat.mapped_role) if seat.mapped_role else None
    now = memberships.find_member(ctx.tx, seat.id) if lent is not None else None
    if lent is not None and now is not None and lent.rank > now.acts_as.rank:
        row = memberships.get_row(ctx.tx, seat.id)
        row.lent_role, row.lent_until = lent, None


# A role is deleted


def replace_role(ctx: CommandContext[UnitOfWork], command: ReplaceRole) -> Reply:
    """Another role takes the place of one that was deleted."""
    tx, old = ctx.tx, command.old
    role = next((each for each in ctx.request.known.user_groups.values() if each.mark), None)
    if role is None:
        raise not_found(Text("There is no role or user group {name} here.", name=" ".join(command.role)))
    _end_mapping(ctx, old)
    role_mappings.remove(tx, old.id)
    memberships.give_other_role(tx, ctx.group.id, old.mark, role.mark)
    told = ctx.emit(RoleMappingAdded(role, old.stakeholder, old.role))
    _append(ctx, "place.dropped", {"role": old.name})
    return Reply(tuple(map(Paragraph, told)))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """With a menu of roles, where the platform has one."""
    if not ctx.request.known.picks_roles:
        return form
    asked = FormField("role roles", Text("Role or user group"), FieldType.ROLES, required=True)
    return replace(form, fields=(asked,))


# How many they are


def counted(ctx: CommandContext[UnitOfWork], command: Counted) -> Reply:
    """The platform counted."""
    numbers = dict(zip(command.people[::2], map(int, command.people[1::2]), strict=True))
    counted_before: dict[int, datetime] = {}
    for mark in role_mappings.in_space(ctx.tx, role_mappings.space_of(ctx.request.channel)):
        if mark.mark in numbers and not mark.gone:
            people.lock_group(ctx.tx, mark.group_id)
            role_mappings.count(ctx.tx, mark.id, numbers[mark.mark], ctx.now)
            counted_before[mark.group_id] = max(
                mark.counted_at, counted_before.get(mark.group_id, mark.counted_at)
            )
    for group_id, last_at in counted_before.items():
        replace(ctx, group_or_none=people.get_group(ctx.tx, group_id)).emit(RolesCounted(last_at))
    return Reply(())
