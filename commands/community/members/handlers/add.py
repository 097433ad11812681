"""Adding members by name, or by a platform role or user group, whose future holders become members too."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from bot.addresses import AccountRef
from bot.blocks import Block, ButtonRow, Paragraph
from bot.contracts.interactions import Form, PlatformUserGroup, Reply, UserGroupLookupFailure
from bot.domain.members import Role, RoleSyncMode, get_effective_role
from bot.errors import CommandError, ErrorCode, invalid_argument_error
from bot.framework.calls import button_for
from bot.framework.events import MembersChanged
from bot.framework.member_events import RoleMappingAdded
from bot.framework.params import PersonRef
from bot.framework.router import CommandRouter
from bot.framework.steps import BATCH_SIZE, StepRunner, StepsRequired
from bot.i18n import Text
from bot.ids import ParticipantNumber
from bot.rendering.role_labels import format_ended_term_count, with_term_end
from bot.rendering.user_groups import explain_lookup_failure
from commands.common.context import Context
from commands.common.offices import office_guards, terms_of_office
from commands.common.offices.terms_of_office import Office
from commands.community.members.commands import STAKEHOLDER_ENTITY, AddMembers
from commands.community.members.handlers import batches, changes
from commands.community.members.handlers.admission import render_same_person_questions
from commands.community.members.models import PlannedMembership
from commands.community.members.selectors import find_latest_membership
from commands.community.members.views import members as views
from commands.governance.terms.commands import EndExpiredTerms
from storage.account import delivery_log, erased_accounts
from storage.groups import groups
from storage.members import memberships, people
from storage.members.memberships import Member
from storage.session import UnitOfWork

router = CommandRouter()


@dataclass(slots=True)
class _SavedNames:
    """The names of the people whom `/member add` has saved, by participant number."""

    added: dict[ParticipantNumber, str] = field(default_factory=dict)
    changed: dict[ParticipantNumber, str] = field(default_factory=dict)
    existing: dict[ParticipantNumber, str] = field(default_factory=dict)


def customize_add_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Remove the stakeholder group field from the form if the group has no stakeholder groups."""
    if groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id):
        return form
    return replace(form, fields=tuple(field for field in form.fields if field.name != STAKEHOLDER_ENTITY))


@router.command(customize_form=customize_add_form)
def add_members(ctx: Context, command: AddMembers) -> Reply:
    """Add the named people, or the holders of a platform role or user group, as members.

    A platform role is also mapped, so that its future holders become members. If a term is given, existing
    members are updated too. Many people are saved in batches.
    """
    if not command.vote and command.role.rank < Role.FACILITATOR.rank:
        raise invalid_argument_error("vote", Text("Only a facilitator or coordinator can be made non-voting."))
    platform_role = command.who if isinstance(command.who, PlatformUserGroup) and command.who.platform_role_id else None
    term_ends_at = terms_of_office.validate_term_end(command.until, command.role, ctx.locale.timezone, ctx.now)
    if platform_role is not None:
        office_guards.require_can_appoint(ctx, command.role)
    if platform_role is not None and term_ends_at is not None:
        raise invalid_argument_error(
            "until",
            Text(
                "Members added through a Slack or Discord role cannot have an end date. Add the people"
                " individually instead."
            ),
        )
    if (
        platform_role is not None
        and command.stakeholder is None
        and (ctx.group.role_sync_mode is not RoleSyncMode.OFF or not platform_role.accounts)
    ):
        name = platform_role.name.removeprefix("@") if command.role is Role.MEMBER else ""
        return batches.map_platform_role(ctx, RoleMappingAdded(platform_role, name, command.role))
    stakeholder = command.stakeholder if command.vote else None
    planned = PlannedMembership(
        stakeholder,
        command.role,
        command.region,
        command.affiliation,
        command.vote,
        platform_role.platform_role_id if platform_role else "",
        term_ends_at,
    )
    mapping = None
    if platform_role is not None:  # People who get the role later become members too.
        mapping = RoleMappingAdded(platform_role, stakeholder.name if stakeholder else "", command.role)
    named = command.who.accounts if isinstance(command.who, PlatformUserGroup) else command.who
    if not isinstance(named, PersonRef) and len(named) > BATCH_SIZE:
        raise StepsRequired(partial(_add_in_batches, command, planned, mapping))
    persons, left_out = _list_people_to_add(ctx, command, planned)
    saved = _save_people(ctx, command, planned, persons)
    if mapping is not None:
        ctx.emit_event(mapping)
    return _render_added(ctx, command, planned, [saved], left_out)


async def _add_in_batches(
    command: AddMembers,
    planned: PlannedMembership,
    mapping: RoleMappingAdded | None,
    steps: StepRunner[UnitOfWork],
) -> batches.LastStep:
    persons, left_out = await steps.read(lambda ctx: _list_people_to_add(ctx, command, planned))

    def save(ctx: Context, batch: Sequence[PersonRef], *, is_first: bool) -> _SavedNames:
        # Someone may have joined, or taken a seat, since the whole list was checked.
        batch = [
            replace(person, person_id=people.find_person_id(ctx.tx, person.account)) if person.account else person
            for person in batch
        ]
        _require_free_seats(ctx, batch, planned)
        saved = _save_people(ctx, command, planned, batch)
        if mapping is not None:
            accounts = [person.account for person in batch if person.account]
            batches.map_role_holders(mapping, ctx, accounts, is_first=is_first)
        return saved

    return await batches.save_in_batches(
        steps, persons, save, lambda ctx, saved: _render_added(ctx, command, planned, saved, left_out)
    )


def _list_people_to_add(
    ctx: Context, command: AddMembers, planned: PlannedMembership
) -> tuple[list[PersonRef], list[str]]:
    """Return the people to add, and the names of those who are left out.

    Raises:
        CommandError: A named account is unusable, the only person is a member already, or seats are lacking.
    """
    left_out: list[str] = []
    if isinstance(command.who, PlatformUserGroup):
        persons = resolve_user_group_members(ctx, command.who, left_out)
    else:
        persons = [*dict.fromkeys(command.who)] if isinstance(command.who, tuple) else [command.who]
        for person in persons:
            if (reason := explain_unusable_account(ctx, person.account, person.name)) is not None:
                raise invalid_argument_error("who", reason)
        member = find_latest_membership(ctx, persons[0]) if len(persons) == 1 else None
        if (
            member is not None
            and is_already_added(member, planned)
            and not (planned.term_ends_at and needs_membership_update(member, planned))
        ):
            raise CommandError(views.format_already_member_notice(member))
    _require_free_seats(ctx, persons, planned)
    return persons, left_out


def _require_free_seats(ctx: Context, persons: Sequence[PersonRef], planned: PlannedMembership) -> None:
    changes.require_free_seats(
        ctx,
        list_memberships_needing_seats((find_latest_membership(ctx, person), planned) for person in persons),
    )


def _save_people(
    ctx: Context,
    command: AddMembers,
    planned: PlannedMembership,
    persons: Sequence[PersonRef],
) -> _SavedNames:
    saved = _SavedNames()
    user_group_name = command.who.name if isinstance(command.who, PlatformUserGroup) else ""
    for person in persons:
        previous = find_latest_membership(ctx, person)
        if planned.term_ends_at and previous is not None and needs_membership_update(previous, planned):
            update_member(ctx, previous, planned)
            saved.changed[previous.participant_number] = previous.name
        if previous is None or not is_already_added(previous, planned):
            number = add_member(ctx, person, previous, planned, user_group_name=user_group_name)
            saved.added[number] = previous.name if previous else person.name
        else:
            saved.existing[previous.participant_number] = previous.name
    ctx.emit_event(MembersChanged(tuple(saved.added | saved.changed)))
    return saved


def _render_added(
    ctx: Context,
    command: AddMembers,
    planned: PlannedMembership,
    results: Sequence[_SavedNames],
    left_out: Sequence[str],
) -> Reply:
    saved = _SavedNames()
    term_ends_at = planned.term_ends_at
    for result in results:
        saved.added |= result.added
        saved.changed |= result.changed
        saved.existing |= result.existing
    # A person who was just added or updated may have come up again with another account.
    touched = saved.added.keys() | saved.changed.keys()
    is_plain_member = planned.role is Role.MEMBER and term_ends_at is None
    role_label = (
        None
        if is_plain_member
        else with_term_end(views.format_role_and_vote(planned.role, can_vote=planned.can_vote), term_ends_at)
    )
    reply = views.render_members_added(
        [*saved.added.values()],
        [name for number, name in saved.existing.items() if number not in touched],
        stakeholder=planned.stakeholder,
        left_out=left_out,
        unread_count=command.who.unidentified_member_count if isinstance(command.who, PlatformUserGroup) else 0,
        role_label=role_label,
        changed=[*saved.changed.values()],
        expiry_offer=render_offer_to_end_expired_terms(ctx) if term_ends_at else (),
    )
    return replace(reply, blocks=(*reply.blocks, *render_same_person_questions(ctx, saved.added)))


def resolve_user_group_members(ctx: Context, user_group: PlatformUserGroup, left_out: list[str]) -> list[PersonRef]:
    """Return the people in a user group, under their stored names or else their names on the platform.

    The names of bots and of people who erased their data are appended to `left_out` instead.

    Raises:
        CommandError: The platform did not say who is in the user group.
    """
    if failure := explain_lookup_failure(user_group):
        code = (
            ErrorCode.NOT_FOUND if user_group.lookup_failure is UserGroupLookupFailure.DELETED else ErrorCode.CONFLICT
        )
        raise CommandError(failure, code)
    left_out += user_group.bot_and_deactivated_names
    persons = []
    erased = erased_accounts.filter_erased_accounts(ctx.tx, user_group.accounts)
    for account, name in user_group.accounts.items():
        person_id = people.find_person_id(ctx.tx, account)
        known_name = "" if person_id is None else people.get_person_name(ctx.tx, person_id)
        person = PersonRef(known_name or name, account, person_id)
        if account in erased and find_latest_membership(ctx, person) is None:
            left_out.append(name)
        else:
            persons.append(person)
    return persons


def is_already_added(member: Member, planned: PlannedMembership) -> bool:
    """Return whether adding this member again would give them nothing.

    A voting member who has no stakeholder group can still be given one.

    It is false for a former member.
    """
    if member.ended_at is not None:
        return False
    return (
        member.stakeholder_id is not None
        or member.is_pending_approval
        or not member.can_vote
        or planned.stakeholder is None
    )


def get_office_after_update(member: Member, planned: PlannedMembership) -> Office:
    """Return the office that a member would have after an update.

    The role is never lowered, and the current term is kept only with the current role.
    """
    role = get_effective_role(member.role, planned.role)
    if role is Role.OBSERVER:
        return Office(role)
    return Office(role, planned.term_ends_at or (member.term_ends_at if role is member.role else None), member.can_vote)


def needs_membership_update(member: Member, planned: PlannedMembership) -> bool:
    """Return whether the plan gives a current member a higher role, or another term, region or affiliation."""
    if member.ended_at is not None or member.is_pending_approval:
        return False
    is_same = get_office_after_update(member, planned) == Office.from_member(member)
    return not is_same or bool(changes.get_changed_region_and_affiliation(member, planned.region, planned.affiliation))


def update_member(ctx: Context, member: Member, planned: PlannedMembership) -> None:
    """Apply the planned role, term, region and affiliation to an existing member.

    Raises:
        CommandError: The caller may not make this change.
    """
    if (office := get_office_after_update(member, planned)) != Office.from_member(member):
        changes.set_office(ctx, member, office)
    changes.update_region_and_affiliation(
        ctx, member, changes.get_changed_region_and_affiliation(member, planned.region, planned.affiliation)
    )


def list_memberships_needing_seats(
    candidates: Iterable[tuple[Member | None, PlannedMembership]],
) -> Iterator[tuple[Member | None, PlannedMembership]]:
    """Yield the new or updated memberships that have to be checked against seat limits.

    An existing member keeps their stakeholder group.
    """
    for member, planned in candidates:
        if member is None or not is_already_added(member, planned):
            yield member, planned
        elif needs_membership_update(member, planned):
            yield (
                member,
                replace(
                    planned,
                    stakeholder=None,
                    role=get_office_after_update(member, planned).role,
                    can_vote=member.can_vote,
                ),
            )


def render_offer_to_end_expired_terms(ctx: Context) -> tuple[Block, ...]:
    """Render an offer to end the terms of office that have expired, or nothing if there are none."""
    expired = terms_of_office.list_expired_except_coordinators(ctx.tx, ctx.group.id, ctx.now)
    if not expired:
        return ()
    button = button_for(Text("End expired terms"), EndExpiredTerms, ctx.group.id)
    return Paragraph(format_ended_term_count(member.term_ends_at for member in expired)), ButtonRow((button,))


def add_member(
    ctx: Context,
    person: PersonRef,
    previous: Member | None,
    planned: PlannedMembership,
    *,
    user_group_name: str = "",
) -> ParticipantNumber:
    """Give a person a membership, or give a current member their first stakeholder group.

    If a matching membership is listed under the person's name, they get that one.

    Args:
        ctx: The coordinator's context.
        person: The person to add.
        previous: Their current or most recent membership, if any.
        planned: The membership that they should have.
        user_group_name: The user group through which they are added, for the audit log.

    Returns:
        Their participant number.
    """
    tx = ctx.tx
    if previous is not None and previous.ended_at is None:
        assert planned.stakeholder is not None
        changes.set_stakeholder(ctx, previous, planned.stakeholder)
        return previous.participant_number
    listed = _find_matching_listed(ctx, person, planned) if previous is None else None
    if listed is not None and person.account is not None:
        changes.assign_placeholder_membership(
            ctx, listed, tx.get_or_create_person(person.account, person.name, ctx.now)
        )
        if planned.stakeholder is not None and listed.stakeholder_id is None:
            changes.set_stakeholder(ctx, listed, planned.stakeholder)
        return listed.participant_number
    person_id = person.person_id
    if person_id is None and person.account is not None:
        person_id = tx.get_or_create_person(person.account, person.name, ctx.now)
    elif person_id is None:
        person_id = people.add_placeholder_person(tx, person.name, ctx.now)
    if person.account is not None:
        delivery_log.schedule_notification_planning(tx, person_id, ctx.now)
    return changes.add_membership(ctx, person_id, person.name, planned, previous, user_group_name=user_group_name)


def _find_matching_listed(ctx: Context, person: PersonRef, planned: PlannedMembership) -> Member | None:
    """Return the unclaimed membership under this name, if it matches the planned one.

    If it differs, a coordinator has to confirm that the two are the same person.
    """
    number = memberships.find_namesake_number(ctx.tx, ctx.group.id, person.name) if person.account else None
    member = memberships.find_by_number(ctx.tx, ctx.group.id, number) if number else None
    if member is None or (member.role, member.can_vote) != (planned.role, planned.can_vote):
        return None
    is_compatible = planned.stakeholder is None or member.stakeholder_id in (None, planned.stakeholder.id)
    return member if is_compatible else None


def explain_unusable_account(ctx: Context, account: AccountRef | None, name: str) -> Text | None:
    """Return why an account cannot be added, or None unless it is known to be a bot or deactivated."""
    if account in ctx.request.platform_info.mentioned_bots:
        return Text("{name} is a bot and cannot be a member.", name=name)
    if account in ctx.request.platform_info.mentioned_deactivated_accounts:
        return Text("{name}’s account has been deactivated.", name=name)
    return None
