"""Removing and reinstating members. The votes of people who never belonged can be voided too."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial
from typing import Any

from bot.blocks import Paragraph
from bot.contracts.interactions import Form, FormField, PlatformUserGroup, Reply, Suggestion
from bot.domain.members import JoinMethod, Role
from bot.errors import CommandError, FormRequired, invalid_argument_error, not_found_error
from bot.framework.events import MembersChanged, MembersRemoved
from bot.framework.member_events import RoleHoldersDismissed, RoleMappingRemoved
from bot.framework.params import PersonRef
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.router import CommandRouter
from bot.framework.signature import GROUP_PARAM
from bot.framework.steps import BATCH_SIZE, INTERRUPTION_DELAY, StepRunner, StepsRequired
from bot.framework.undo import UNDO_PERIOD, make_undo_buttons
from bot.frozen import frozen
from bot.i18n import Text
from bot.ids import MembershipId
from bot.ports.store import Draft
from commands.common.context import Context
from commands.common.delivery import forecast
from commands.common.offices import office_changes, office_guards, office_holders
from commands.community.members.commands import FINALIZE_REMOVAL_JOB, ReinstateMembers, RemoveMembers
from commands.community.members.handlers import batches, changes, recall
from commands.community.members.handlers.add import resolve_user_group_members
from commands.community.members.notifications import VOTES_VOIDED_MESSAGE
from commands.community.members.selectors import get_member
from commands.community.members.views import members as views
from storage.account import delivery_log
from storage.audit_kinds import MemberAudit
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships, role_mappings
from storage.members.memberships import Member
from storage.session import UnitOfWork

router = CommandRouter()


VOTE_VOIDING_PERIOD_AFTER_JOINING = timedelta(days=30)
"""How long after somebody joined without approval their votes can be voided."""


def customize_removal_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Name the member in the form and require a reason. Voiding their votes is offered only where it is allowed."""
    form = form.map_fields(lambda field: replace(field, required=field.required or field.name == "reason"))
    person = known.get("who")
    if not isinstance(person, PersonRef):
        return form
    member = get_member(ctx, person)
    checkboxes = [Suggestion("cancel", Text("Cancel {name}’s submissions", name=member.name))]
    can_void = _is_recent_self_join(member, ctx.now)
    if can_void:
        checkboxes.append(
            Suggestion("ineligible", Text("{name} was never eligible to join this group", name=member.name))
        )

    def offer_checkboxes(field: FormField) -> FormField:
        if field.name != "+cancel+ineligible":
            return field
        name = "+" + "+".join(checkbox.value for checkbox in checkboxes)
        return replace(field, name=name, choices=tuple(checkboxes), hint=field.hint if can_void else None)

    adapted = form.map_fields(offer_checkboxes)
    return replace(adapted, title=Text("Remove {name}", name=member.name))


def undo_removal(ctx: Context, saved: Removal) -> Reply:
    """Reinstate everybody whom one command removed."""
    return _reinstate_members(ctx, saved.membership_ids)


@router.command(customize_form=customize_removal_form, undo=undo_removal)
def remove_members(ctx: Context, command: RemoveMembers) -> Reply:
    """Remove members, or the mapping of a platform role. Removing an appointed coordinator opens a recall instead.

    A reason is required, and removing several people needs confirmation. The removal can be undone unless
    their posts are cancelled or their votes voided. Many people are removed in batches.
    """
    if isinstance(role := command.who, PlatformUserGroup) and (
        mapping := role_mappings.find_by_platform_role(ctx.tx, ctx.group.id, role.platform_role_id)
    ):
        raise StepsRequired(partial(_remove_role_mapping, role, mapping.role))
    named = command.who.accounts if isinstance(command.who, PlatformUserGroup) else command.who
    if not isinstance(named, PersonRef) and len(named) > BATCH_SIZE:
        raise StepsRequired(partial(_remove_in_batches, command))
    return _remove_at_once(ctx, command, _resolve_members(ctx, command))


def _remove_at_once(ctx: Context, command: RemoveMembers, members: Sequence[Member]) -> Reply:
    if len(members) == 1 and recall.removal_needs_recall_poll(ctx, members[0]):
        return recall.open_recall_poll(ctx, members[0])
    _validate_removal(ctx, command, members)
    if len(members) > 1 and not command.confirmed:
        return _ask_confirmation(ctx, command, members)
    _end_memberships(ctx, command, members)
    return _finish_removal(ctx, command, members)


async def _remove_in_batches(command: RemoveMembers, steps: StepRunner[UnitOfWork]) -> batches.LastStep:
    members, caller_id = await steps.read(lambda ctx: (_resolve_members(ctx, command), ctx.membership.id))
    if len(members) <= BATCH_SIZE:
        return lambda ctx: _remove_at_once(ctx, command, _reload_members(ctx, members))
    await steps.read(lambda ctx: _validate_removal(ctx, command, members))
    if not command.confirmed:
        return lambda ctx: _ask_confirmation(ctx, command, members)
    # A caller who is in the user group leaves in the last step, because every step needs their permission.
    others = [member for member in members if member.id != caller_id]
    caller = [member for member in members if member.id == caller_id]

    def save(ctx: Context, batch: Sequence[Member], *, is_first: bool) -> None:
        _end_memberships(ctx, command, _reload_members(ctx, batch))
        if command.ineligible:
            # The announcement is held back, so that an interruption delays it but cannot hide it.
            done = others.index(batch[0])
            _announce_voided_votes(ctx, others[: done + len(batch)], others[:done], INTERRUPTION_DELAY)

    def finish(ctx: Context, results: object) -> Reply:
        if caller:
            _end_memberships(ctx, command, _reload_members(ctx, caller))
        return _finish_removal(ctx, command, members, held=others)

    return await batches.save_in_batches(steps, others, save, finish)


def _reload_members(ctx: Context, members: Sequence[Member]) -> list[Member]:
    """Return the current state of memberships that an earlier step has read."""
    return _find_members(ctx, [member.id for member in members])


def _find_members(ctx: Context, membership_ids: Sequence[MembershipId]) -> list[Member]:
    found = (memberships.find_member(ctx.tx, membership_id) for membership_id in membership_ids)
    return [member for member in found if member is not None]


def _validate_removal(ctx: Context, command: RemoveMembers, members: Sequence[Member]) -> None:
    for member in members:
        office_guards.require_can_remove(ctx, member)
    if not command.reason:
        raise FormRequired(RemoveMembers.path)
    if command.ineligible:
        _require_can_void_votes(members, ctx.now)


def _ask_confirmation(ctx: Context, command: RemoveMembers, members: Sequence[Member]) -> Reply:
    return views.render_removal_confirmation(ctx.group, members, command.reason, _save_draft(ctx, command, members))


def _end_memberships(ctx: Context, command: RemoveMembers, members: Sequence[Member]) -> None:
    handover_delay = timedelta() if command.ineligible or command.cancel else UNDO_PERIOD
    for member in members:
        if member.ended_at is not None:
            continue
        changes.end_membership(ctx, member, command.reason, handover_delay=handover_delay)
        delivery_log.schedule_notification_planning(ctx.tx, member.person_id, ctx.now)
    ctx.emit_event(
        MembersRemoved(
            participant_numbers=tuple(member.participant_number for member in members),
            were_never_eligible=command.ineligible,
            should_cancel_posts=command.cancel,
        )
    )


@frozen
class Removal:
    """The memberships that one command ended, which Undo restores."""

    membership_ids: list[MembershipId]


def _finish_removal(
    ctx: Context,
    command: RemoveMembers,
    members: Sequence[Member],
    held: Sequence[Member] = (),
) -> Reply:
    undo_buttons = (
        ()
        if command.ineligible or command.cancel
        else make_undo_buttons(ctx, RemoveMembers, Removal(membership_ids=[member.id for member in members]))
    )
    reply = views.render_removed(members, command.reason, undo_buttons)
    joined_ids = [member.person_id for member in members if not member.is_yet_to_join]
    reply = reply.followed_by(*forecast.render_warnings(ctx, joined_ids))
    if not command.ineligible:
        return reply
    _announce_voided_votes(ctx, members, held, timedelta())
    participants = tuple(member.participant_number for member in members)
    poll_reply = ctx.registry.collect_related_details(ctx, "removed members", participants)
    return replace(reply, blocks=(*reply.blocks, *poll_reply.blocks))


def _announce_voided_votes(ctx: Context, members: Sequence[Member], held: Sequence[Member], delay: timedelta) -> None:
    """Announce that members' votes were voided, in place of the unsent announcement about those in `held`."""

    def make_subject(named: Sequence[Member]) -> str:
        numbers = (member.participant_number for member in named)
        return "/".join(map(str, (ctx.group.id, ctx.membership.participant_number, *numbers)))

    if held:
        outbox.delete_untried_messages(ctx.tx, VOTES_VOIDED_MESSAGE, make_subject(held))
    for channel in groups.list_channel_addresses(ctx.tx, ctx.group.id):
        outbox.enqueue_message(ctx.tx, VOTES_VOIDED_MESSAGE, make_subject(members), channel, ctx.now + delay)


async def _remove_role_mapping(
    role: PlatformUserGroup, mapped_role: Role, steps: StepRunner[UnitOfWork]
) -> batches.LastStep:
    """Remove a role mapping. If many members depend on it, they are removed in batches first."""

    def list_affected_ids(ctx: Context) -> list[MembershipId]:
        dependents = memberships.list_dependent_on_platform_role(ctx.tx, ctx.group.id, role.platform_role_id)
        holders = memberships.list_with_platform_role(ctx.tx, ctx.group.id, role.platform_role_id)
        officers = [member for member in holders if member.mapped_role is mapped_role]
        ids = sorted({member.id for member in (*dependents, *officers)})
        if len(ids) <= BATCH_SIZE:
            return []
        for member in dependents:  # A refusal must come before anyone has been removed.
            if member.role is not Role.COORDINATOR and not office_holders.is_removable_only_by_vote(ctx, member):
                office_guards.require_not_in_office_vote(ctx, member)
                office_guards.require_not_restaffing(ctx, member)
        for member in officers:
            if memberships.is_last_coordinator(ctx.tx, member):
                office_guards.require_can_make_mapped_role_permanent(ctx, member)
            elif mapped_role is Role.FACILITATOR:
                office_guards.require_not_restaffing(ctx, member)
        return ids

    return await batches.save_in_batches(
        steps,
        await steps.read(list_affected_ids),
        lambda ctx, ids, is_first: ctx.emit_event(RoleHoldersDismissed(role.platform_role_id, tuple(ids))),
        lambda ctx, results: Reply(tuple(map(Paragraph, ctx.emit_event(RoleMappingRemoved(role))))),
    )


def _save_draft(ctx: Context, command: RemoveMembers, members: Sequence[Member]) -> str:
    """Save the command with the people whom it means now, for the button that confirms it."""
    arguments = {
        GROUP_PARAM: f"{ENTITY_KEY_PREFIX}{ctx.group.id}",
        "who": ENTITY_KEY_PREFIX + "|".join(f"#{member.participant_number}" for member in members),
        "reason": command.reason,
        **{name: "yes" for name, is_set in (("cancel", command.cancel), ("ineligible", command.ineligible)) if is_set},
    }
    key = ctx.generate_key()
    ctx.tx.save_draft(key, Draft(ctx.account, RemoveMembers.path, arguments), ctx.now)
    return key


@router.command()
def reinstate_members(ctx: Context, command: ReinstateMembers) -> Reply:
    """Restore removed members' memberships as if they had never been removed.

    Raises:
        CommandError: One of them is a member again already, or a seat limit leaves no room.
    """
    return _reinstate_members(ctx, [member.id for member in command.who])


def _reinstate_members(ctx: Context, membership_ids: Sequence[MembershipId]) -> Reply:
    if len(membership_ids) > BATCH_SIZE:
        raise StepsRequired(partial(_reinstate_in_batches, membership_ids))
    return views.render_reinstated(_restore_memberships(ctx, membership_ids))


async def _reinstate_in_batches(
    membership_ids: Sequence[MembershipId], steps: StepRunner[UnitOfWork]
) -> batches.LastStep:
    await steps.read(lambda ctx: _require_can_return(ctx, _find_members(ctx, membership_ids)))
    return await batches.save_in_batches(
        steps,
        membership_ids,
        lambda ctx, batch, is_first: _restore_memberships(ctx, batch),
        lambda ctx, results: views.render_reinstated([name for names in results for name in names]),
    )


def _require_can_return(ctx: Context, members: Sequence[Member]) -> None:
    for member in members:
        if memberships.find_by_number(ctx.tx, ctx.group.id, member.participant_number) is not None:
            raise CommandError(Text("{name} is already a member.", name=member.name))
    changes.require_seats_to_return_to(ctx, members)


def _restore_memberships(ctx: Context, membership_ids: Sequence[MembershipId]) -> list[str]:
    """Restore ended memberships, and return the members' names."""
    members = _find_members(ctx, membership_ids)
    _require_can_return(ctx, members)
    for member in members:
        office_changes.restore_membership(
            ctx, member, changes.log_member_event(ctx, MemberAudit.REINSTATED, member.participant_number)
        )
        FINALIZE_REMOVAL_JOB.cancel(ctx.tx, member)
    ctx.emit_event(MembersChanged(tuple(member.participant_number for member in members)))
    return [member.name for member in members]


def _resolve_members(ctx: Context, command: RemoveMembers) -> list[Member]:
    """Return the named members, or those people in a named user group who are members."""
    if isinstance(command.who, PlatformUserGroup):
        named = resolve_user_group_members(ctx, command.who, [])
        latest = [
            memberships.find_latest_for_person(ctx.tx, ctx.group.id, person.person_id)
            for person in named
            if person.person_id is not None
        ]
        current = [member for member in latest if member is not None and member.ended_at is None]
        if not current:
            raise not_found_error(
                Text("No one in {user_group} is a member of this group.", user_group=command.who.name)
            )
        return current
    persons = command.who if isinstance(command.who, tuple) else (command.who,)
    members_by_id = {
        member.id: member
        for member in (_get_removable_member(ctx, person, include_removed=command.ineligible) for person in persons)
    }
    if ctx.membership.id in members_by_id:
        raise invalid_argument_error("who", Text("You cannot remove yourself. Leave the group instead."))
    return [*members_by_id.values()]


def _get_removable_member(ctx: Context, person: PersonRef, *, include_removed: bool) -> Member:
    """Return a person's membership. One that was already removed can be included, so that its votes can be voided."""
    if include_removed and person.membership_id is None and person.person_id is not None:
        member = memberships.find_latest_for_person(ctx.tx, ctx.group.id, person.person_id)
        if member is not None and member.is_removed:
            return member
    return get_member(ctx, person)


def _is_recent_self_join(member: Member, now: datetime) -> bool:
    joined_unreviewed = member.join_method in (JoinMethod.JOINED, JoinMethod.FOUNDER) and member.participant_number != 1
    return joined_unreviewed and now - member.joined_at < VOTE_VOIDING_PERIOD_AFTER_JOINING


def _require_can_void_votes(members: Sequence[Member], now: datetime) -> None:
    """Check that all these members joined recently without approval, so that unwelcome votes cannot be voided."""
    for member in members:
        if not _is_recent_self_join(member, now):
            text = Text(
                "{name}’s votes cannot be discarded. Votes can be discarded only if the member joined"
                " recently and no one approved their membership.",
                name=member.name,
            )
            raise invalid_argument_error("ineligible", text)
