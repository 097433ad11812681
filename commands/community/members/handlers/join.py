"""Joining a group, and changing one's own stakeholder group, role or details."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any

from bot.blocks import FieldList, Paragraph
from bot.contracts.interactions import Form, FormField, Reply
from bot.domain.members import JoinPolicy, Role
from bot.errors import CommandError, invalid_argument_error, permission_denied_error
from bot.framework import joining
from bot.framework.calls import button_for, unparsed
from bot.framework.events import FirstCommandUsed, MembersChanged
from bot.framework.hooks import ButtonSlot
from bot.framework.member_events import MemberStatusReported, StakeholderChosen
from bot.framework.permissions import can_read_pages, platform_role_required_error
from bot.framework.router import CommandRouter
from bot.i18n import Bold, Code, LazyText, ShortDay, StakeholderName, Text, verbatim_text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import format_participation_policy, join_lines
from bot.rendering.role_labels import format_role
from commands.common.context import Context
from commands.common.delivery.mentions import render_opt_in_offer
from commands.common.offices import seat_limits
from commands.common.offices.terms_of_office import Office
from commands.community.members.commands import DeclineInvitation, JoinGroup, SelfAssignedRoleChoice
from commands.community.members.domain import MIN_STAKEHOLDER_CHANGE_INTERVAL, find_next_stakeholder_change_time
from commands.community.members.handlers import changes
from commands.community.members.handlers.identity_match import render_invitation_claim_question
from commands.community.members.handlers.invitations import accept_invitation
from commands.community.members.models import PlannedMembership
from commands.community.members.notifications import (
    add_request_forecast,
    format_newcomer_guide_hint,
    notify_coordinators_of_request,
)
from commands.community.members.permissions import needs_approval_to_join, require_not_recently_declined
from commands.community.members.selectors import find_own_membership
from commands.community.members.views import admission
from commands.community.members.views import members as views
from commands.community.members.views.invitations import contains_web_address
from storage.audit_kinds import MemberAudit
from storage.groups import groups
from storage.groups.tables import StakeholderGroup
from storage.members import memberships
from storage.members.memberships import Member
from storage.polls import representation

router = CommandRouter()


def customize_join_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Adapt the form for a newcomer, or for a member without a chat account, who can also edit their name."""
    if ctx.group_or_none is None:
        return form
    if ctx.membership_or_none is not None:
        return _make_profile_form(ctx, form) if ctx.account.is_email_account else form
    fields = tuple(replace(field, required=True) if field.choices else field for field in form.fields)
    question = Text("Join {group}", group=ctx.group.name)
    if ctx.group.participation_policy:
        question = Text(
            "{join}. {terms}",
            join=question,
            terms=format_participation_policy(ctx.group.participation_policy),
        )
    prompt = join_lines(question, *seat_limits.describe_vacancies(ctx.tx, ctx.group.id, ctx.now))
    return replace(form, subtitle=prompt, submit_label=Text("Join"), fields=fields)


@router.command(customize_form=customize_join_form)
def join_group(ctx: Context, command: JoinGroup) -> Reply:
    """Add the caller to the group as its join policy allows, or update their existing membership.

    A newcomer who names no stakeholder group is asked for one, if the group has any.

    Raises:
        CommandError: The group admits only by platform role, a request was declined recently, no seat is
            free, the stakeholder group was changed too recently, or nothing would change.
    """
    name = ctx.request.platform_info.name or ctx.person.name or ctx.account.user
    member = find_own_membership(ctx)
    if member is not None and member.ended_at is None:
        return _add_saved_details(ctx, _update_own_membership(ctx, command, member), member)
    if ctx.group.join_policy is JoinPolicy.ROLES and (member is None or not member.is_removed):
        raise platform_role_required_error(ctx)
    require_not_recently_declined(ctx, member)
    if command.stakeholder is None and groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id):
        return _ask_stakeholder(ctx, command)
    reply = _add_caller(ctx, name, member, command)
    return replace(reply, blocks=(*reply.blocks, *joining.render_participation_policy(ctx.group)))


def _make_profile_form(ctx: Context, form: Form) -> Form:
    """Make the form in which a member without a chat account edits what others see of them."""
    member = memberships.find_by_number(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    assert member is not None, "they are a member"
    stakeholder_fields = tuple(replace(field, value=field.value or member.stakeholder) for field in form.fields)
    name = FormField("name", Text("Your name"), required=True, value=member.name, max_length=80)
    affiliation = FormField("affiliation", Text("Organisation"), value=member.affiliation, max_length=100)
    title = Text("Your profile")
    return replace(form, title=title, subtitle=title, fields=(name, *stakeholder_fields, affiliation))


def _ask_stakeholder(ctx: Context, command: JoinGroup) -> Reply:
    """Ask which stakeholder group the caller represents."""
    role = {"role": command.role.value} if command.role else {}
    menu = joining.render_join_control(ctx.tx, ctx.group.id, Text("Join as"), **role)
    invitation = Text("Join {group} to take part in its polls.", group=ctx.group.name)
    prompt = Paragraph(join_lines(invitation, *seat_limits.describe_vacancies(ctx.tx, ctx.group.id, ctx.now)))
    return Reply((prompt, menu, *joining.render_participation_policy(ctx.group)))


def _add_caller(ctx: Context, name: str, previous: Member | None, command: JoinGroup) -> Reply:
    """Create the caller's membership. `previous` is their earlier one, if any."""
    stakeholder = command.stakeholder
    stakeholder_changed_at = None
    stakeholder_id = stakeholder.id if stakeholder else None
    if previous is not None and previous.stakeholder_id not in (
        None,
        stakeholder_id,
    ):
        _require_can_switch(ctx, previous.stakeholder_changed_at)
        stakeholder_changed_at = ctx.now
    role = Role(command.role.value) if command.role else Role.MEMBER
    pending = needs_approval_to_join(ctx, previous)
    planned = PlannedMembership(stakeholder, role, command.region, command.affiliation)
    _require_free_seat(ctx, None, planned)
    person_id = ctx.tx.get_or_create_person(ctx.account, name, ctx.now)
    participant = changes.add_membership(
        ctx,
        person_id,
        name,
        planned,
        previous,
        pending=pending,
        stakeholder_changed_at=stakeholder_changed_at,
    )
    return _welcome_member(ctx, participant, stakeholder.name if stakeholder else "", role, pending=pending)


def _require_free_seat(ctx: Context, member: Member | None, planned: PlannedMembership) -> None:
    """Check the seat limit. The error offers a newcomer to join as an observer instead."""
    try:
        changes.require_free_seats(ctx, [(member, planned)])
    except CommandError as error:
        if member is None and planned.stakeholder is not None:
            error.buttons = (
                button_for(
                    Text("Join as observer"),
                    partial(
                        JoinGroup,
                        stakeholder=unparsed(str(planned.stakeholder.id)),
                        role=SelfAssignedRoleChoice.OBSERVER,
                    ),
                    ctx.group.id,
                ),
            )
        raise


def _welcome_member(
    ctx: Context, participant: ParticipantNumber, stakeholder: str, role: Role, *, pending: bool
) -> Reply:
    ctx.emit_event(MembersChanged((participant,)))
    member = memberships.find_by_number(ctx.tx, ctx.group.id, participant)
    coordinators = (
        notify_coordinators_of_request(ctx, participant)
        if pending or (member is not None and member.namesake_number)
        else []
    )
    if pending:
        can_read = can_read_pages(ctx)
        reply = admission.render_awaiting_approval(
            coordinators, joining.defer_attempted_command(ctx), can_read=can_read
        )
        # A stranger must not learn the coordinators' hours or absences.
        reply = add_request_forecast(ctx, reply) if can_read else reply
        return reply.followed_by(render_opt_in_offer(ctx))
    resumed_reply = joining.resume_after_join(ctx)
    claim_question = render_invitation_claim_question(ctx, participant)
    if resumed_reply is not None:
        reply = views.prepend_welcome(ctx.group, resumed_reply)
    else:
        reply = views.render_welcome(
            ctx.group,
            stakeholder,
            role,
            uses_email=ctx.account.is_email_account,
            feature_buttons=ctx.registry.list_slot_buttons(ButtonSlot.WELCOME, ctx.tx, ctx.group.id),
        )
    guide = format_newcomer_guide_hint(ctx.tx, ctx.group.id, participant)
    return reply.followed_by(guide, claim_question, render_opt_in_offer(ctx))


def greet_added_member(ctx: Context, event: FirstCommandUsed) -> LazyText | None:
    """Greet a member whom somebody else added when they use their first command, and accept their invitation.

    The result is None for a non-member, and if the command declines the invitation.
    """
    tx = ctx.tx
    group = ctx.group
    member = ctx.membership_or_none
    if member is None or event.command_path == DeclineInvitation.path:
        return None
    accept_invitation(ctx, member.participant_number)
    memberships.get_membership_row(tx, member.id).added_by_number = None
    inviter = memberships.find_inviter(tx, group.id, member)
    welcome = Bold(Text("Welcome."))
    greeting = Text("{welcome} You are a member of {group}.", welcome=welcome, group=group.name)
    if inviter is not None:
        greeting = Text(
            "{welcome} {name} has added you to {group}.", welcome=welcome, name=inviter.name, group=group.name
        )
    if guide := format_newcomer_guide_hint(tx, group.id, member.participant_number):
        greeting = Text("{notice} {sentence}", notice=greeting, sentence=guide)
    return (
        join_lines(greeting, format_participation_policy(group.participation_policy))
        if group.participation_policy
        else greeting
    )


# Changing an existing membership


def _update_own_membership(ctx: Context, command: JoinGroup, member: Member) -> Reply:
    """Change the caller's stakeholder group, role, name or details, or ask the coordinators to approve that."""
    stakeholder = (
        command.stakeholder if command.stakeholder and command.stakeholder.id != member.stakeholder_id else None
    )
    role = _get_requested_role(command.role, member)
    details = changes.get_changed_region_and_affiliation(member, command.region, command.affiliation)
    if _rename_caller(ctx, command.name, member) and stakeholder is None and role is member.role:
        changes.update_region_and_affiliation(ctx, member, details)
        return views.render_name_changed(command.name, member.stakeholder)
    if stakeholder is None and role is member.role and not details:
        # They withdraw their request by choosing what they already have.
        if command.stakeholder is not None and member.requested_role:
            changes.approve_or_decline_change_request(ctx, member, approved=False)
            return views.render_membership_changed(member.stakeholder, role)
        return _handle_no_change(ctx, command, member)
    if stakeholder is not None and not member.can_vote:
        raise CommandError(Text("As a non-voting member, you cannot represent a stakeholder group."))
    if stakeholder is not None and member.platform_role_id:
        return _choose_mapped_stakeholder(ctx, member, stakeholder)
    # Neither a first choice nor a correction before approval counts as a switch.
    is_switch = stakeholder is not None and member.stakeholder_id is not None and not member.is_pending_approval
    if is_switch:
        _require_can_switch(ctx, member.stakeholder_changed_at)
    if stakeholder is not None or role is not member.role:
        _require_free_seat(ctx, member, PlannedMembership(stakeholder, role))
    changes.update_region_and_affiliation(ctx, member, details)
    needs_review = (
        ctx.group.join_policy is JoinPolicy.APPROVED
        and member.role is not Role.COORDINATOR
        and not member.is_pending_approval
    )
    if needs_review and (stakeholder is not None or role.rank > member.role.rank):
        changes.request_stakeholder_or_role_change(ctx, member, stakeholder, role)
        coordinators = notify_coordinators_of_request(ctx, member.participant_number)
        return add_request_forecast(ctx, views.render_change_requested(coordinators))
    if stakeholder is not None:
        changes.set_stakeholder(
            ctx,
            member,
            stakeholder,
            pending=member.is_pending_approval,
            stakeholder_changed_at=ctx.now if is_switch else None,
        )
    if role is not member.role:
        changes.set_office(ctx, member, Office(role))
    if (stakeholder is not None and member.stakeholder_id is None) or member.is_pending_approval:
        return _welcome_member(
            ctx,
            member.participant_number,
            stakeholder.name if stakeholder else member.stakeholder,
            role,
            pending=member.is_pending_approval,
        )
    ctx.emit_event(MembersChanged((member.participant_number,)))
    return views.render_membership_changed(stakeholder.name if stakeholder else member.stakeholder, role)


def _add_saved_details(ctx: Context, reply: Reply, before: Member) -> Reply:
    """Add the caller's new region and affiliation to a reply, if the command has changed them."""
    after = memberships.find_by_number(ctx.tx, ctx.group.id, before.participant_number) or before
    labels = {"region": Text("Region"), "affiliation": Text("Organisation")}
    details = changes.get_changed_region_and_affiliation(before, after.region, after.affiliation)
    if not details:
        return reply
    rows = tuple((labels[name], verbatim_text(value)) for name, value in details.items())
    return replace(reply, blocks=(*reply.blocks[:1], FieldList(rows), *reply.blocks[1:]))


def _choose_mapped_stakeholder(ctx: Context, member: Member, stakeholder: StakeholderGroup) -> Reply:
    """Switch a member by platform role to the stakeholder group of another role that they have."""
    ctx.emit_event(MemberStatusReported())  # They may have been given the role just now.
    choices = representation.list_selectable_role_mappings(ctx.tx, ctx.group.id, member.id)
    role = next((choice for choice in choices if choice.stakeholder_id == stakeholder.id), None)
    if role is None:
        raise permission_denied_error(
            Text(
                "Your stakeholder group is set by your Slack or Discord role: {stakeholder}.",
                stakeholder=StakeholderName(member.stakeholder),
            )
        )
    texts = ctx.emit_event(StakeholderChosen(member.participant_number, role.platform_role_id, stakeholder.name))
    status = ctx.request.platform_info.member_status
    ctx.emit_event(MembersChanged((member.participant_number,), joined_server_at=status.joined_at if status else None))
    return Reply((*views.render_membership_changed(stakeholder.name, member.role).blocks, *map(Paragraph, texts)))


def _rename_caller(ctx: Context, name: str, member: Member) -> bool:
    """Rename a caller who uses email, and return whether the name changed. Chat users keep their chat name."""
    if name in ("", member.name) or not ctx.account.is_email_account:
        return False
    if contains_web_address(name):
        raise invalid_argument_error("name", Text("A name cannot contain a web address: {name}", name=name))
    old_name = member.name.removesuffix(f" {member.participant_number}")
    memberships.rename_person(ctx.tx, ctx.account, member.person_id, old_name, name)
    changes.log_member_event(ctx, MemberAudit.DETAILS_CHANGED, member.participant_number, personal={"name": name})
    return True


def _handle_no_change(ctx: Context, command: JoinGroup, member: Member) -> Reply:
    stakeholders = groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id)
    if stakeholders and member.stakeholder_id is None and member.can_vote:
        return _ask_stakeholder(ctx, command)
    buttons = views.make_change_and_leave_buttons(ctx.group, can_change_stakeholder=bool(member.stakeholder))
    raise CommandError(views.format_already_joined_notice(ctx.group, member), buttons=buttons)


def _get_requested_role(wanted: SelfAssignedRoleChoice | None, member: Member) -> Role:
    if wanted is None:
        return member.role
    if member.role.rank > Role.MEMBER.rank:
        raise invalid_argument_error(
            "role",
            Text(
                "Your current role is {role}. To resign from it, use {resign}",
                role=format_role(member.role),
                resign=Code("/member resign"),
            ),
        )
    return Role(wanted.value)


def _require_can_switch(ctx: Context, stakeholder_changed_at: datetime | None) -> None:
    next_change_at = find_next_stakeholder_change_time(stakeholder_changed_at, ctx.now)
    if next_change_at is not None:
        raise CommandError(
            Text(
                "You can change your stakeholder group only once every {days} days. You can next change it on {time}.",
                days=MIN_STAKEHOLDER_CHANGE_INTERVAL.days,
                time=ShortDay(next_change_at),
            )
        )
