"""Mappings from platform roles and user groups to stakeholder groups and roles.

Anyone who has a mapped role is a member.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from enum import Enum, auto
from functools import partial
from typing import Any

from bot.blocks import Paragraph
from bot.contracts.interactions import FieldType, Form, FormField, PlatformUserGroup, Reply
from bot.contracts.member_sync import MemberStatus
from bot.domain.audit_chain import AuditKind, AuditValue
from bot.domain.members import JoinMethod, Role, RoleSyncMode
from bot.errors import CommandError, not_found_error
from bot.framework.events import MemberLeft, MembersChanged
from bot.framework.member_events import (
    MemberDeactivated,
    RoleHoldersDismissed,
    RoleHoldersListed,
    RoleMappingAdded,
    RoleMappingRemoved,
    StakeholderChosen,
)
from bot.framework.router import CommandRouter
from bot.framework.steps import (
    BATCH_SIZE,
    INTERRUPTION_DELAY,
    StepRunner,
    StepsRequired,
    add_role_holders_in_batches,
)
from bot.i18n import LazyText, Plural, Text
from bot.ids import PersonId
from bot.rendering.role_labels import format_role
from bot.rendering.user_groups import explain_lookup_failure
from commands.common.context import Context
from commands.common.offices import office_changes, office_guards, office_holders
from commands.community.member_sync.commands import ReplaceDeletedRole
from storage.account import erased_accounts
from storage.audit import AuditSubject, append_entry, log_event
from storage.audit_kinds import MemberAudit, SyncAudit
from storage.db.normalize import normalize_name
from storage.groups import groups
from storage.members import memberships, people, role_mappings, sync_requests, sync_state
from storage.members.memberships import Member
from storage.members.role_mappings import RoleMapping
from storage.polls import office_votes
from storage.rotation import rotations
from storage.session import UnitOfWork

router = CommandRouter()


# Adding and removing mappings


def add_role_mapping(ctx: Context, event: RoleMappingAdded) -> LazyText:
    """Map a platform role, make its holders members, and return a sentence that describes the effect."""
    tx = ctx.tx
    group = ctx.group
    role = event.platform_role
    role_mappings.lock_platform_role(tx, role.platform_role_id)
    if rotations.is_role_rotated(tx, role.platform_role_id):
        raise CommandError(
            Text(
                "{role} has been handed out by a rotation, so it cannot give membership, a vote or an office."
                " Choose another role, or name the people.",
                role=role.name,
            )
        )
    if failure := explain_lookup_failure(role):
        raise CommandError(failure)
    stakeholder_id = _get_or_add_stakeholder(tx, group.id, event.stakeholder) if event.stakeholder else None
    previous = role_mappings.find_by_platform_role(tx, group.id, role.platform_role_id)
    if previous is not None and previous.role is not event.group_role:
        _end_mapping(ctx, previous)
    if previous is not None:
        role_mappings.delete_mapping(tx, previous.id)
    mapping = RoleMapping(
        group_id=group.id,
        workspace=ctx.request.channel.whole_workspace,
        platform_role_id=role.platform_role_id,
        name=role.name,
        stakeholder_id=stakeholder_id,
        role=event.group_role,
        is_mentionable=role.platform_role_id in ctx.request.platform_info.mentionable_role_ids,
        verified_at=ctx.now,
    )
    tx.add(mapping)
    _update_sync_mode(ctx)
    facts = {"role": role.name, "stakeholder": event.stakeholder, "group_role": event.group_role.value}
    _log_mapping_event(ctx, SyncAudit.ROLE_MAPPING_ADDED, facts)
    add_role_holders(ctx, RoleHoldersListed(role))
    sync_requests.request_group_sync(tx, group.id, ctx.now + event.sync_delay)
    if event.group_role is not Role.MEMBER:
        return Text(
            "Anyone with the Slack or Discord role {role} now has the role of {group_role} in this group.",
            role=role.name,
            group_role=format_role(event.group_role),
        )
    return Plural(
        "{n} person with the {role} role can vote.",
        "{n} people with the {role} role can vote.",
        n=role.member_count,
        role=role.name,
    )


def add_role_holders(ctx: Context, event: RoleHoldersListed) -> None:
    """Make the listed holders of a mapped role members, unless they have erased their data."""
    tx = ctx.tx
    role = event.platform_role
    erased = erased_accounts.filter_erased_accounts(tx, role.accounts)
    for account, name in role.accounts.items():
        if account not in erased or people.find_person_id(tx, account) is not None:
            apply_platform_roles(
                ctx,
                MemberStatus(account, role_ids=frozenset((role.platform_role_id,))),
                name,
                AutoJoinPolicy.ALWAYS,
            )


def remove_role_mapping(ctx: Context, event: RoleMappingRemoved) -> LazyText | None:
    """Delete a role mapping and end the memberships that depend on it.

    Coordinators and protected office holders stay members.

    Returns:
        A confirmation, or None if the role is not mapped.
    """
    mapping = role_mappings.find_by_platform_role(ctx.tx, ctx.group.id, event.platform_role.platform_role_id)
    if mapping is None:
        return None
    _end_mapping(ctx, mapping)
    role_mappings.delete_mapping(ctx.tx, mapping.id)
    for member in memberships.list_dependent_on_platform_role(ctx.tx, ctx.group.id, mapping.platform_role_id):
        _end_dependent_membership(ctx, member)
    _update_sync_mode(ctx)
    _log_mapping_event(ctx, SyncAudit.ROLE_MAPPING_REMOVED, {"role": mapping.name})
    return Text("The platform role {role} is no longer linked to this group.", role=mapping.name)


def dismiss_role_holders(ctx: Context, event: RoleHoldersDismissed) -> None:
    """Do for some members what `remove_role_mapping` does for all, leaving the mapping in place."""
    mapping = role_mappings.find_by_platform_role(ctx.tx, ctx.group.id, event.platform_role_id)
    for membership_id in event.membership_ids:
        member = memberships.find_member(ctx.tx, membership_id)
        if mapping is None or member is None or member.ended_at is not None:
            continue
        if _end_mapped_office(ctx, mapping, member):
            member = memberships.find_member(ctx.tx, membership_id) or member
        if member.platform_role_id == mapping.platform_role_id:
            _end_dependent_membership(ctx, member)


def _end_dependent_membership(ctx: Context, member: Member) -> None:
    if office_holders.is_removable_only_by_vote(ctx, member) or member.role is Role.COORDINATOR:
        memberships.get_membership_row(ctx.tx, member.id).platform_role_id = None
        return
    office_guards.require_not_in_office_vote(ctx, member)
    office_guards.require_not_restaffing(ctx, member)
    # They did not leave of their own accord, so they keep their standing.
    memberships.get_membership_row(ctx.tx, member.id).has_lost_platform_role = True
    # Votes that were already cast still count.
    ctx.emit_event(MemberDeactivated(member.participant_number))
    subject = AuditSubject(member.group_id, f"#{member.participant_number}")
    office_changes.end_membership(
        ctx, member, log_event(ctx, MemberAudit.REMOVED, subject, {"participant": member.participant_number})
    )
    ctx.emit_event(MemberLeft(member.participant_number))


def _end_mapping(ctx: Context, mapping: RoleMapping) -> None:
    for member in memberships.list_with_platform_role(ctx.tx, ctx.group.id, mapping.platform_role_id):
        _end_mapped_office(ctx, mapping, member)


def _end_mapped_office(ctx: Context, mapping: RoleMapping, member: Member) -> bool:
    """Take away the office that a platform role gave, and return whether there was one.

    Coordinators keep theirs until the members decide, unless they were elected to another office.

    Raises:
        CommandError: A pending vote or dispute has frozen the office, or the only coordinator was elected to another.
    """
    if member.mapped_role is not mapping.role:
        return False
    if mapping.role is Role.COORDINATOR and _must_remain_coordinator(ctx, member):
        office_changes.make_mapped_role_permanent(ctx, member)
        return True
    if mapping.role is Role.COORDINATOR and member.person_id != ctx.person.id:
        office_guards.require_not_frozen(ctx, member)
    if member.role.rank < Role.FACILITATOR.rank:
        office_guards.require_not_restaffing(ctx, member)
    office_changes.set_mapped_role(ctx, member, None)
    return True


def _must_remain_coordinator(ctx: Context, member: Member) -> bool:
    if memberships.is_last_coordinator(ctx.tx, member):
        return True
    if office_holders.has_electoral_mandate(member, ctx.now):
        return False  # It would replace the office to which they were elected.
    is_frozen = bool(office_votes.list_pending(ctx.tx, member.group_id))
    return is_frozen or office_holders.is_removable_only_by_vote(ctx, member)


def _update_sync_mode(ctx: Context) -> None:
    """Store whether the platform roles that come with each request matter to the group."""
    mappings = role_mappings.list_for_group(ctx.tx, ctx.group.id)
    grants_roles = any(mapping.role is not Role.MEMBER for mapping in mappings)
    if grants_roles:
        mode = RoleSyncMode.ALL_ROLES
    elif mappings:
        mode = RoleSyncMode.VOTERS
    else:
        mode = RoleSyncMode.OFF
    groups.get_group_row(ctx.tx, ctx.group.id).role_sync_mode = mode


def _get_or_add_stakeholder(tx: UnitOfWork, group_id: int, name: str) -> int:
    """Return the id of the stakeholder group with this name, adding or reopening it if necessary."""
    stakeholders = groups.list_stakeholders(tx, group_id)
    if not any(stakeholder.normalized_name == normalize_name(name) for stakeholder in stakeholders):
        groups.add_stakeholder(tx, group_id, name, len(stakeholders))
        stakeholders = groups.list_stakeholders(tx, group_id)
    match = next(stakeholder for stakeholder in stakeholders if stakeholder.normalized_name == normalize_name(name))
    if match.is_closed:
        match.is_closed = False
        match.position = len(stakeholders)
    return match.id


def _log_mapping_event(ctx: Context, kind: AuditKind, facts: dict[str, str]) -> None:
    actor = ctx.membership_or_none.participant_number if ctx.membership_or_none else None
    append_entry(ctx.tx, ctx.group.id, kind, ctx.now, actor=actor, facts=dict(facts))


# Applying a person's platform roles


class AutoJoinPolicy(Enum):
    """When a non-member who has a mapped role becomes a member."""

    NEVER = auto()
    ON_NEW_ROLE = auto()
    """Only if the role is new to them. Nobody who left the group or erased their data is brought back unasked."""
    ALWAYS = auto()


def apply_platform_roles(ctx: Context, status: MemberStatus, name: str, auto_join: AutoJoinPolicy) -> bool:
    """Store which mapped roles an account has, and update its membership, stakeholder group and role to match.

    Returns:
        Whether the account's roles changed or it became a member.
    """
    tx = ctx.tx
    group = ctx.group
    account = status.account
    mappings = role_mappings.list_for_group(tx, group.id)
    reported = [
        mapping
        for mapping in mappings
        if mapping.workspace == ctx.request.channel.whole_workspace and not mapping.is_deleted
    ]
    held, lost = (
        {mapping.platform_role_id for mapping in reported if status.has_role(mapping.platform_role_id) is is_held}
        for is_held in (True, False)
    )
    person_id = people.find_person_id(tx, account)
    if (
        person_id is None
        and held
        and auto_join is AutoJoinPolicy.ON_NEW_ROLE
        and erased_accounts.filter_erased_accounts(tx, [account])
    ):
        return False
    if person_id is None and (not held or auto_join is AutoJoinPolicy.NEVER):
        return False
    person_id = person_id or people.get_or_create_person(tx, account, name, ctx.now)
    changed = sync_state.update_platform_roles(tx, person_id, account, held, lost)
    roles = sync_state.get_platform_roles(tx, person_id)
    own_mappings = [mapping for mapping in mappings if mapping.platform_role_id in roles]
    live = [mapping for mapping in own_mappings if not mapping.is_deleted]
    voting_mapping = next((mapping for mapping in live if mapping.gives_vote), None)
    member = memberships.find_latest_for_person(tx, group.id, person_id)
    if member is None or member.ended_at is not None:
        is_new = auto_join is AutoJoinPolicy.ON_NEW_ROLE and (member is None or bool(changed & held))
        if not live or not (is_new or auto_join is AutoJoinPolicy.ALWAYS) or (member is not None and member.is_removed):
            return bool(changed)
        name = name or people.get_person_name(tx, person_id)
        admitting = voting_mapping or live[0]
        member = _add_mapped_member(ctx, person_id, name, admitting, member, status.joined_at)
        changed.add(admitting.platform_role_id)
    elif voting_mapping is not None and member.platform_role_id:
        if member.platform_role_id not in roles:
            _set_stakeholder(ctx, member, voting_mapping, voting_mapping.platform_role_id)
    elif (
        voting_mapping is not None
        and member.can_vote
        and member.stakeholder_id is None
        and not member.is_pending_approval
    ):
        # They were already a member, so their membership does not depend on the role.
        _set_stakeholder(ctx, member, voting_mapping, None)
    highest_role = max((mapping.role for mapping in own_mappings), key=lambda role: role.rank, default=None)
    _grant_mapped_role(ctx, member, highest_role)
    return bool(changed)


def apply_stakeholder_choice(ctx: Context, event: StakeholderChosen) -> None:
    """Move a member who has several mapped roles to the stakeholder group of the one that they chose."""
    member = memberships.find_by_number(ctx.tx, ctx.group.id, event.participant_number)
    mapping = role_mappings.find_by_platform_role(ctx.tx, ctx.group.id, event.platform_role_name)
    assert member is not None, "only a member can choose a stakeholder group"
    assert mapping is not None, "only mapped roles are offered"
    _set_stakeholder(ctx, member, mapping, mapping.platform_role_id)


def _add_mapped_member(
    ctx: Context,
    person_id: PersonId,
    name: str,
    mapping: RoleMapping,
    previous: Member | None,
    since: datetime | None,
) -> Member:
    tx = ctx.tx
    group = ctx.group
    number = previous.participant_number if previous else memberships.get_next_participant_number(tx, group.id)
    membership_id = memberships.add_membership(
        tx,
        group.id,
        person_id,
        number,
        name,
        Role.MEMBER,
        ctx.now,
        platform_role_id=mapping.platform_role_id,
        stakeholder_id=mapping.stakeholder_id,
        join_method=JoinMethod.ROLE,
    )
    facts: dict[str, AuditValue] = {
        "participant": number,
        "stakeholder": mapping.stakeholder_name,
        "role": Role.MEMBER.value,
        "state": "confirmed",
        "user_group": mapping.name,
    }
    append_entry(
        tx,
        group.id,
        MemberAudit.JOINED,
        ctx.now,
        actor=number,
        subject=f"#{number}",
        facts=facts,
        personal={"name": (ctx.generate_key(), name)},
    )
    ctx.emit_event(MembersChanged((number,), joined_server_at=since))
    member = memberships.find_member(tx, membership_id)
    assert member is not None, "the membership was just saved"
    return member


def _set_stakeholder(ctx: Context, member: Member, mapping: RoleMapping, platform_role_id: str | None) -> None:
    """Move a member to a mapping's stakeholder group. Their membership then depends on `platform_role_id`, if any."""
    row = memberships.save_voter_history_and_get_row(ctx.tx, member.id, ctx.now)
    row.stakeholder_id = mapping.stakeholder_id
    row.platform_role_id = platform_role_id
    facts: dict[str, AuditValue] = {
        "participant": member.participant_number,
        "from": member.stakeholder,
        "to": mapping.stakeholder_name,
        "state": "confirmed",
    }
    append_entry(
        ctx.tx,
        ctx.group.id,
        MemberAudit.STAKEHOLDER_CHANGED,
        ctx.now,
        actor=member.participant_number,
        subject=f"#{member.participant_number}",
        facts=facts,
    )


def _grant_mapped_role(ctx: Context, member: Member, role: Role | None) -> None:
    """Give a member a higher role for as long as they have the platform role that is mapped to it."""
    granted = role if role is not None and role.rank > member.role.rank else None
    if not office_changes.set_mapped_role(ctx, member, granted):
        granted = member.mapped_role
    current = memberships.find_member(ctx.tx, member.id) if granted is not None else None
    if granted is not None and current is not None and granted.rank > current.effective_role.rank:
        row = memberships.get_membership_row(ctx.tx, member.id)
        row.temporary_role = granted
        row.temporary_role_until = None
    is_coordinator = granted is Role.COORDINATOR
    was_coordinator = member.mapped_role == Role.COORDINATOR
    if is_coordinator != was_coordinator:
        sync_state.update_acting_coordinators(ctx.tx, member.group_id, ctx.now)


# Replacing a deleted role


def customize_role_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Offer a role picker in the form, if the platform has one."""
    if not ctx.request.platform_info.has_role_picker:
        return form
    role_field = FormField("role roles", Text("Role or user group"), FieldType.ROLES, required=True)
    return form.map_fields(lambda field: role_field if field.name == "role" else field)


def require_deleted_role(ctx: Context) -> None:
    """Check that one of the group's platform roles has been deleted."""
    if not any(mapping.is_deleted for mapping in role_mappings.list_for_group(ctx.tx, ctx.group.id)):
        raise not_found_error(Text("None of the chat roles linked to this group has been deleted."))


@router.command(precondition=require_deleted_role, customize_form=customize_role_form)
def replace_deleted_role(ctx: Context, command: ReplaceDeletedRole) -> Reply:
    """Replace the mapping of a deleted platform role with one for another role, keeping its members.

    Many holders are added in batches, unless the role gives an office, which must not be vacant in between.
    """
    old = command.old
    role = next(
        (user_group for user_group in ctx.request.platform_info.user_groups.values() if user_group.platform_role_id),
        None,
    )
    if role is None:
        raise not_found_error(Text("No role or user group called {name} was found.", name=" ".join(command.role)))
    if len(role.accounts) > BATCH_SIZE and old.role.rank <= Role.MEMBER.rank:
        raise StepsRequired(partial(_replace_in_batches, old, role))
    return _replace_mapping(ctx, old, role, timedelta())


async def _replace_in_batches(
    old: RoleMapping, role: PlatformUserGroup, steps: StepRunner[UnitOfWork]
) -> Callable[[Context], Reply]:
    reply = await steps.write(lambda ctx: _replace_mapping(ctx, old, replace(role, accounts={}), INTERRUPTION_DELAY))
    await add_role_holders_in_batches(steps, role)

    def finish(ctx: Context) -> Reply:
        # The sync finds the members who do not have the new role.
        sync_requests.request_group_sync(ctx.tx, ctx.group.id, ctx.now)
        return reply

    return finish


def _replace_mapping(ctx: Context, old: RoleMapping, role: PlatformUserGroup, sync_delay: timedelta) -> Reply:
    _end_mapping(ctx, old)
    role_mappings.delete_mapping(ctx.tx, old.id)
    memberships.replace_platform_role(ctx.tx, ctx.group.id, old.platform_role_id, role.platform_role_id)
    texts = ctx.emit_event(RoleMappingAdded(role, old.stakeholder_name, old.role, sync_delay))
    _log_mapping_event(ctx, SyncAudit.ROLE_MAPPING_REMOVED, {"role": old.name})
    return Reply(tuple(map(Paragraph, texts)))
