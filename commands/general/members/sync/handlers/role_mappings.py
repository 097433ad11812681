"""Mappings from platform roles and user groups to stakeholder groups and roles.

Anyone who has a mapped role is a member from their first interaction.
"""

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

# Adding and removing mappings


def followed(ctx: CommandContext[UnitOfWork], event: RoleMappingAdded) -> LazyText:
    """Map a platform role, make its known holders members, and return a sentence that describes the effect."""
    tx, group, role = ctx.tx, ctx.group, event.role
    stakeholder_id = _stakeholder(tx, group.id, event.stakeholder) if event.stakeholder else None
    previous = role_mappings.by_mark(tx, group.id, role.mark)
    if previous is not None and previous.role is not event.part:
        _end_mapping(ctx, previous)
    role_mappings.add(
        tx,
        group_id=group.id,
        space=role_mappings.space_of(ctx.request.channel),
        mark=role.mark,
        name=role.name,
        stakeholder_id=stakeholder_id,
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
    # Otherwise the caller would be counted twice.
    if (caller_status := ctx.request.known.sighting) is not None:
        seen(ctx, caller_status, ctx.request.known.name, Joins.NEVER)
    sync_requests.ask(tx, group.id, ctx.now)
    if event.part is not Role.MEMBER:
        return Text(
            "Who has {role} gets this role here: {part}.", role=role.name, part=format_role(event.part)
        )
    return Plural(
        "{n} person with {role} can vote.", "{n} people with {role} can vote.", n=role.people, role=role.name
    )


def dropped(ctx: CommandContext[UnitOfWork], event: RoleMappingRemoved) -> LazyText | None:
    """Delete a role mapping and end the memberships that depend on it.

    Coordinators and protected office holders stay members.

    Returns:
        A confirmation, or None if the role is not mapped.
    """
    mapping = role_mappings.by_mark(ctx.tx, ctx.group.id, event.role.mark)
    if mapping is None:
        return None
    _end_mapping(ctx, mapping)
    role_mappings.remove(ctx.tx, mapping.id)
    for member in memberships.by_role(ctx.tx, ctx.group.id, mapping.mark):
        if offices.is_protected(ctx, member) or member.role is Role.COORDINATOR:
            memberships.get_row(ctx.tx, member.id).held_by = ""
            continue
        offices.require_not_involved(ctx, member)
        # Votes that were already cast still count.
        ctx.emit(MemberDeactivated(member.number))
        # They did not leave of their own accord.
        memberships.get_row(ctx.tx, member.id).lost_role = True
        subject = NewEntity(member.group_id, f"#{member.number}")
        offices.end_membership(
            ctx, member, log_event(ctx, "member.removed", subject, {"participant": member.number})
        )
        ctx.emit(MemberLeft(member.number))
    _note(ctx)
    ctx.emit(RolesCounted(ctx.now))
    _append(ctx, "place.dropped", {"role": mapping.name})
    return Text("{role} no longer counts here.", role=mapping.name)


def _end_mapping(ctx: CommandContext[UnitOfWork], mark: RoleMapping) -> None:
    """Take away the office that a platform role gave. Coordinators keep theirs until the members decide."""
    for member in memberships.with_mark(ctx.tx, ctx.group.id, mark.mark):
        if member.mapped_role != mark.role.value:
            continue
        if mark.role is Role.COORDINATOR and _must_stay(ctx, member):
            offices.keep_mapped_role(ctx, member)
        else:
            offices.set_mapped_role(ctx, member, None)


def _must_stay(ctx: CommandContext[UnitOfWork], seat: Member) -> bool:
    is_frozen = bool(office_votes.list_pending(ctx.tx, seat.group_id))
    return is_frozen or offices.is_protected(ctx, seat) or memberships.is_last_coordinator(ctx.tx, seat)


def _note(ctx: CommandContext[UnitOfWork]) -> None:
    """Store whether the platform roles that come with each request matter to the group."""
    mappings = role_mappings.list_for_group(ctx.tx, ctx.group.id)
    grants_roles = any(mapping.role is not Role.MEMBER for mapping in mappings)
    mode = RoleSyncMode.PARTS if grants_roles else RoleSyncMode.VOTERS if mappings else RoleSyncMode.NOTHING
    groups.get_row(ctx.tx, ctx.group.id).follows = mode


def _stakeholder(tx: UnitOfWork, group_id: int, name: str) -> int:
    """Return the id of the stakeholder group with this name, adding or reopening it if necessary."""
    stakeholders = groups.list_stakeholders(tx, group_id)
    if not any(stakeholder.folded == normalize_name(name) for stakeholder in stakeholders):
        groups.add_stakeholder(tx, group_id, name, len(stakeholders))
        stakeholders = groups.list_stakeholders(tx, group_id)
    match = next(stakeholder for stakeholder in stakeholders if stakeholder.folded == normalize_name(name))
    if match.closed:
        groups.change_stakeholder(tx, match.id, match.name, len(stakeholders), closed=False)
    return match.id


def _append(ctx: CommandContext[UnitOfWork], kind: str, facts: dict[str, str]) -> None:
    actor = ctx.membership_or_none.number if ctx.membership_or_none else None
    append_entry(ctx.tx, ctx.group.id, kind, ctx.now, by=actor, facts=dict(facts))


# Applying a person's platform roles


class Joins(Enum):
    """When a non-member who has a mapped role becomes a member."""

    NEVER = auto()
    BY_NEW_ROLE = auto()
    """Only if the role is new to them. Nobody who left the group or erased their data is brought back unasked."""
    ALWAYS = auto()


def seen(ctx: CommandContext[UnitOfWork], sighting: MemberStatus, name: str, joins: Joins) -> bool:
    """Store which mapped roles an account has, and update its membership, stakeholder group and role to match.

    Returns:
        Whether the account's roles changed or it became a member.
    """
    tx, group, account = ctx.tx, ctx.group, sighting.account
    mappings = role_mappings.list_for_group(tx, group.id)
    reported = [
        mapping
        for mapping in mappings
        if mapping.space == role_mappings.space_of(ctx.request.channel) and not mapping.gone
    ]
    held, lost = (
        {mapping.mark for mapping in reported if sighting.has(mapping.mark) is is_held}
        for is_held in (True, False)
    )
    person_id = people.find_person_id(tx, account)
    if person_id is None and held and joins is Joins.BY_NEW_ROLE and erased_accounts.among(tx, [account]):
        return False
    if person_id is None and (not held or joins is Joins.NEVER):
        return False
    person_id = person_id or people.person_of(tx, account, name, ctx.now)
    changed = sync_state.note_roles(tx, person_id, account, held, lost)
    roles = sync_state.roles_of(tx, person_id)
    own_mappings = [mapping for mapping in mappings if mapping.mark in roles]
    live = [mapping for mapping in own_mappings if not mapping.gone]
    voting_mapping = next((mapping for mapping in live if mapping.votes), None)
    member = memberships.find_latest(tx, group.id, person_id)
    if member is None or member.until is not None:
        is_new = joins is Joins.BY_NEW_ROLE and (member is None or bool(changed & held))
        if not live or not (is_new or joins is Joins.ALWAYS) or (member is not None and member.removed):
            return bool(changed)
        name = name or people.name_of(tx, person_id)
        member = _comes_in(ctx, person_id, name, voting_mapping or live[0], member, sighting.since)
        changed.add(member.held_by)
    elif voting_mapping is not None and member.held_by:
        if member.held_by not in roles:
            _speaks_for(ctx, member, voting_mapping, voting_mapping.mark)
    elif voting_mapping is not None and member.votes and member.stakeholder_id is None and not member.pending:
        # They were already a member, so their membership does not depend on the role.
        _speaks_for(ctx, member, voting_mapping, "")
    highest_role = max((mapping.role for mapping in own_mappings), key=lambda role: role.rank, default=None)
    _lends(ctx, member, highest_role)
    return bool(changed)


def chosen(ctx: CommandContext[UnitOfWork], event: StakeholderChosen) -> None:
    """Move a member who has several mapped roles to the stakeholder group of the one that they chose."""
    member = memberships.find_by_number(ctx.tx, ctx.group.id, event.participant)
    mapping = role_mappings.by_mark(ctx.tx, ctx.group.id, event.role)
    assert member is not None, "who chooses is a member"
    assert mapping is not None, "it was offered"
    _speaks_for(ctx, member, mapping, mapping.mark)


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
    membership_id = memberships.add_membership(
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
    member = memberships.find_member(tx, membership_id)
    assert member is not None, "it was just written"
    return member


def _speaks_for(ctx: CommandContext[UnitOfWork], seat: Member, mark: RoleMapping, holds: str) -> None:
    """Move a member to a mapping's stakeholder group. Their membership then depends on `platform_role_id`, if any."""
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
    """Give a member a higher role for as long as they have the platform role that is mapped to it."""
    granted = part if part is not None and part.rank > seat.role.rank else None
    if not offices.set_mapped_role(ctx, seat, granted):
        granted = Role(seat.mapped_role) if seat.mapped_role else None
    current = memberships.find_member(ctx.tx, seat.id) if granted is not None else None
    if granted is not None and current is not None and granted.rank > current.acts_as.rank:
        row = memberships.get_row(ctx.tx, seat.id)
        row.lent_role, row.lent_until = granted, None


# Replacing a deleted role


def replace_role(ctx: CommandContext[UnitOfWork], command: ReplaceRole) -> Reply:
    """Replace the mapping of a deleted platform role with one for another role, keeping its members."""
    tx, old = ctx.tx, command.old
    role = next(
        (user_group for user_group in ctx.request.known.user_groups.values() if user_group.mark), None
    )
    if role is None:
        raise not_found(Text("There is no role or user group {name} here.", name=" ".join(command.role)))
    _end_mapping(ctx, old)
    role_mappings.remove(tx, old.id)
    memberships.give_other_role(tx, ctx.group.id, old.mark, role.mark)
    texts = ctx.emit(RoleMappingAdded(role, old.stakeholder, old.role))
    _append(ctx, "place.dropped", {"role": old.name})
    return Reply(tuple(map(Paragraph, texts)))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Offer a role picker in the form, if the platform has one."""
    if not ctx.request.known.picks_roles:
        return form
    role_field = FormField("role roles", Text("Role or user group"), FieldType.ROLES, required=True)
    return replace(form, fields=(role_field,))


# Counting the holders of roles


def counted(ctx: CommandContext[UnitOfWork], command: Counted) -> Reply:
    """Store how many people have each mapped role. The command lists role ids and counts alternately."""
    counts = dict(zip(command.people[::2], map(int, command.people[1::2]), strict=True))
    counted_before: dict[int, datetime] = {}
    for mapping in role_mappings.in_space(ctx.tx, role_mappings.space_of(ctx.request.channel)):
        if mapping.mark in counts and not mapping.gone:
            people.lock_group(ctx.tx, mapping.group_id)
            role_mappings.count(ctx.tx, mapping.id, counts[mapping.mark], ctx.now)
            counted_before[mapping.group_id] = max(
                mapping.counted_at, counted_before.get(mapping.group_id, mapping.counted_at)
            )
    for group_id, counted_at in counted_before.items():
        replace(ctx, group_or_none=people.get_group(ctx.tx, group_id)).emit(RolesCounted(counted_at))
    return Reply(())
