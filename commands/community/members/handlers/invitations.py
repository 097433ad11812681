"""Invitations by email.

An invited person has an account and a membership from the start, and signs in through the link in the
email. Opening the link changes nothing: their first command accepts the invitation, unless it is anonymous or
a secret vote. `commands.common.delivery.invitees` decides what is emailed until then.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from itertools import groupby
from typing import Any

from bot.addresses import AccountRef
from bot.contracts.interactions import Form, Reply
from bot.domain.invitations import MIN_ACCEPTANCES_FOR_TRUST
from bot.domain.members import GroupProfile, GroupStatus, InvitationStatus
from bot.domain.notifications import DAY, NotificationFrequency
from bot.errors import CommandError, invalid_argument_error
from bot.framework import drafts
from bot.framework.events import MemberLeft
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.router import CommandRouter
from bot.framework.signature import GROUP_PARAM, get_signature
from bot.i18n import LazyText, Text
from bot.ids import MembershipId, ParticipantNumber, PersonId
from bot.ports.store import EmailQuota
from commands.common.context import Context
from commands.common.delivery import invitees
from commands.common.offices import office_guards
from commands.community.members.commands import (
    SEND_INVITATIONS_JOB,
    AcceptInvitation,
    DeclineInvitation,
    ImportMembers,
    ShowInvitation,
)
from commands.community.members.handlers import changes
from commands.community.members.handlers.add import get_office_after_update
from commands.community.members.models import ImportEntry, PlannedMembership
from commands.community.members.permissions import require_email_delivery
from commands.community.members.selectors import get_member
from commands.community.members.views import invitations as views
from storage.account import delegations, delivery_log, notifications
from storage.audit_kinds import MemberAudit
from storage.groups.tables import Person
from storage.members import invitations, memberships, people
from storage.members.memberships import Member
from storage.rotation import rotations
from storage.session import UnitOfWork

router = CommandRouter()


INVITATION_BATCH_SIZE = 50
"""The number of invitations that are sent at once."""
MAX_INVITATIONS_PER_GROUP_PER_DAY = 500
MIN_BOUNCES_TO_STOP_SENDING = 3
INVITATIONS_PER_BOUNCE_TO_STOP_SENDING = 5
"""Sending stops when one in this many invitations, and at least `MIN_BOUNCES_TO_STOP_SENDING`, have bounced."""


def customize_import_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Warn in the form, before anything is typed, if invitation links would not work.

    In a chat, people can still be added by mention. Elsewhere the command is refused.
    """
    if invitees.is_limited_to_invitations(ctx, ctx.group.id):
        form = form.remove_fields("note")
    if ctx.web_links is None or ctx.web_links.unreachable_reason is None:
        return form
    if not ctx.tx.capabilities.get(ctx.account).has_mentions:
        require_email_delivery(ctx)
    hint = Text("Add people with @mentions. To enable email invitations, contact the server administrator.")
    return form.map_fields(lambda field: replace(field, hint=hint) if field.name == "list" else field)


def require_valid_note(ctx: Context, note: str) -> None:
    """Check that a personal note, if there is one, may be sent to people who do not know the group."""
    if note and invitees.is_limited_to_invitations(ctx, ctx.group.id):
        text = Text(
            "On this server, you can add a personal note once {minimum} people have accepted their invitations."
            " Please leave it out for now.",
            minimum=MIN_ACCEPTANCES_FOR_TRUST,
        )
        raise invalid_argument_error("note", text)
    if views.contains_web_address(note):
        raise invalid_argument_error("note", Text("The note cannot contain a web address. Please remove it."))


def require_can_invite_address(ctx: Context, address: str) -> None:
    """Check that the group's earlier emails to an address leave room for an invitation."""
    emails = invitations.list_emails(ctx.tx, invitees.hash_mailbox(require_email_delivery(ctx), address))
    allowance = invitations.get_allowance(emails, ctx.group.id)
    if not allowance.can_send(has_new_poll=False):
        raise CommandError(
            Text(
                "No more invitations can be sent to {address}, because the earlier emails were not answered."
                " Please contact this person yourself, or enter a different address.",
                address=address,
            )
        )
    if allowance.was_invited and invitees.is_limited_to_invitations(ctx, ctx.group.id):
        raise CommandError(
            Text(
                "{address} has already been invited. On this server, you can invite an address again once"
                " {minimum} people have accepted their invitations.",
                address=address,
                minimum=MIN_ACCEPTANCES_FOR_TRUST,
            )
        )


def find_person_id_by_email(ctx: Context, address: str) -> PersonId | None:
    """Return the id of the person with this email address, preferring one who has been in the group.

    Raises:
        CommandError: The server cannot send invitations, or the person has declined one.
    """
    web = require_email_delivery(ctx)
    candidates = [people.find_person_id(ctx.tx, account) for account in web.list_accounts_by_email(ctx.tx, address)]
    person_ids = [candidate for candidate in candidates if candidate is not None]
    in_group = (
        known_id
        for known_id in person_ids
        if memberships.find_latest_for_person(ctx.tx, ctx.group.id, known_id) is not None
    )
    person_id = next(in_group, person_ids[0] if person_ids else None)
    member = None if person_id is None else memberships.find_latest_for_person(ctx.tx, ctx.group.id, person_id)
    if member is not None and member.ended_at is not None and member.invitation_status:
        raise CommandError(Text("{name} has declined an invitation to this group.", name=member.name))
    return person_id


def has_no_email_or_chat_account(tx: UnitOfWork, member: Member) -> bool:
    """Return whether a current member has neither an email address nor a chat account."""
    return member.ended_at is None and not delegations.list_undelegated_accounts(tx, member.person_id)


def preview_import(
    ctx: Context,
    arguments: Mapping[str, str],
    entries: Sequence[ImportEntry],
    changed: Sequence[ImportEntry],
    unchanged: Sequence[str],
    errors: Sequence[LazyText],
    table: views.IgnoredTableContent | None,
) -> Reply:
    """Save the import as a draft and render its preview. Nobody is added or invited until it is confirmed."""
    draft = drafts.save_draft(
        ctx, get_signature(ImportMembers), {**arguments, GROUP_PARAM: f"{ENTITY_KEY_PREFIX}{ctx.group.id}"}
    )
    rows = [
        views.ImportPreviewRow(entry.person.name, entry.email_address, entry.planned_membership) for entry in entries
    ]
    return views.render_import_preview(
        ctx.group,
        rows,
        [
            views.ImportPreviewRow(
                entry.existing_member.name,
                "",
                _merge_with_current_office(entry.existing_member, entry.planned_membership),
            )
            for entry in changed
            if entry.existing_member
        ],
        unchanged,
        errors,
        draft,
        table,
        note=arguments.get("note"),
        as_table=ctx.tx.capabilities.get(ctx.account).renders_web_pages,
        is_forming=ctx.group.status is GroupStatus.FORMING,
    )


def _merge_with_current_office(member: Member, planned: PlannedMembership) -> PlannedMembership:
    office = get_office_after_update(member, planned)
    return replace(planned, role=office.role, term_ends_at=office.ends_at)


def invite_person(ctx: Context, entry: ImportEntry, note: str) -> ParticipantNumber:
    """Create or update a membership with an unsent invitation, and return its participant number."""
    name = entry.person.name
    member = entry.existing_member
    if member is not None and has_no_email_or_chat_account(ctx.tx, member):
        invite_address_to_existing_membership(ctx, member, entry.email_address, entry.listed.language)
        number = member.participant_number
    else:
        person_id = entry.person.person_id or add_person_with_email(
            ctx, name, entry.email_address, entry.listed.language
        )
        number = changes.add_membership(
            ctx, person_id, name, entry.planned_membership, member, invitation=InvitationStatus.PENDING
        )
    if note and (invited := memberships.find_by_number(ctx.tx, ctx.group.id, number)):
        memberships.get_membership_row(ctx.tx, invited.id).invitation_note = note
    return number


def invite_address_to_existing_membership(ctx: Context, member: Member, address: str, language: str = "") -> None:
    """Invite an address to a membership that has none, or whose invitation is not accepted yet.

    The membership passes to the person who reads that mailbox. Links from coordinators end, and earlier votes that
    the coordinator cannot read stay hidden.

    Raises:
        CommandError: The address belongs to another member, or the membership is protected.
    """
    tx = ctx.tx
    person_id = find_person_id_by_email(ctx, address)
    holder = None if person_id is None else memberships.find_latest_for_person(tx, ctx.group.id, person_id)
    if holder is not None and holder.ended_at is None:
        raise CommandError(Text("This email address belongs to {name}.", name=holder.name))
    require_can_invite_address(ctx, address)
    changes.reassign_membership(ctx, member, person_id or add_person_with_email(ctx, member.name, address, language))
    joined_at = ctx.now if member.invitation_status else member.joined_at
    row = memberships.get_membership_row(tx, member.id)
    row.joined_at = joined_at
    if row.added_by_number != ctx.membership.participant_number:
        row.invitation_note = None  # The email would attribute it to the wrong person.
    row.added_by_number = ctx.membership.participant_number
    row.invitation_status = InvitationStatus.PENDING
    changes.log_member_event(ctx, MemberAudit.INVITED, member.participant_number)


def add_person_with_email(ctx: Context, name: str, address: str, language: str = "") -> PersonId:
    """Create a person with an account for an email address, and return their id."""
    account = AccountRef.from_email_account_key(ctx.generate_key())
    person_id = ctx.tx.get_or_create_person(account, name, ctx.now)
    assert ctx.web_links is not None, "email delivery was checked"
    ctx.web_links.save_email_address(ctx.tx, account, address)
    ctx.tx.get_one(Person, person_id).language = language
    return person_id


# Sending


def send_invitation_batch(ctx: Context, group: GroupProfile) -> tuple[int, bool]:
    """Queue the next batch of invitations, and schedule the next run.

    Returns:
        The number of invitations that remain unsent, and whether the server's daily quota is spent.
    """
    tx = ctx.tx
    now = ctx.now
    unsent = invitations.list_unsent_invitations(tx, group.id)
    counts = invitations.count_invitations(tx, group.id, now - DAY)
    if counts.accepted_count >= MIN_ACCEPTANCES_FOR_TRUST:
        delivery_log.schedule_bulk_notification_planning(tx, invitations.resume_paused_invitations(tx, group.id), now)
    allowance = (
        min(INVITATION_BATCH_SIZE, MAX_INVITATIONS_PER_GROUP_PER_DAY - counts.recent_count)
        if counts.accepted_count >= MIN_ACCEPTANCES_FOR_TRUST
        else INVITATION_BATCH_SIZE - counts.sent_count
    )
    wanted = min(max(allowance, 0), len(unsent))
    if wanted and _has_many_bounces(tx, group.id, counts.sent_count):
        wanted = 0
    quota = EmailQuota.ESTABLISHED_GROUP_INVITATIONS if counts.accepted_count else EmailQuota.NEW_GROUP_INVITATIONS
    is_limited = ctx.web_links is not None and ctx.web_links.has_open_signup
    allowance = 0
    for inviter_id, inviter_batch in groupby(unsent, key=lambda invitation: invitation.inviter_person_id):
        allowed = [*inviter_batch][: wanted - allowance]
        if allowed and is_limited:
            allowed = allowed[: tx.spend_email_quota(quota, now, len(allowed), inviter_id)]
        for invitation in allowed:
            enqueue_invitation(tx, invitation.membership_id, now)
        allowance += len(allowed)
    SEND_INVITATIONS_JOB.cancel(tx, group)
    if wanted and unsent[allowance:]:
        interval = DAY / (MAX_INVITATIONS_PER_GROUP_PER_DAY // INVITATION_BATCH_SIZE)
        SEND_INVITATIONS_JOB.schedule(tx, group, now + interval)
    elif unsent and counts.recent_count:  # The group's daily limit may hold them back.
        SEND_INVITATIONS_JOB.schedule(tx, group, now + DAY)
    return len(unsent[allowance:]), allowance < wanted


def enqueue_invitation(tx: UnitOfWork, membership_id: MembershipId, now: datetime) -> None:
    """Have the planner send an invitation: at once, unless the address has already had an email today."""
    row = memberships.get_membership_row(tx, membership_id)
    row.invitation_status = InvitationStatus.QUEUED
    delivery_log.schedule_notification_planning(tx, row.person_id, now)


def _has_many_bounces(tx: UnitOfWork, group_id: int, sent_count: int) -> bool:
    bounces = notifications.count_bounced_invitations(tx, group_id)
    return bounces >= MIN_BOUNCES_TO_STOP_SENDING and bounces * INVITATIONS_PER_BOUNCE_TO_STOP_SENDING >= sent_count


# Responding to an invitation


@router.command()
def show_invitation_banner(ctx: Context, command: ShowInvitation) -> Reply:
    """Render the invitation banner for the page that the email links to. It is empty after acceptance."""
    member = get_member(ctx, None)
    inviter = memberships.find_inviter(ctx.tx, member.group_id, member)
    return Reply(
        views.render_invitation_banner(ctx.group, member, inviter.name) if member.invitation_status and inviter else ()
    )


@router.command()
def confirm_acceptance(ctx: Context, command: AcceptInvitation) -> Reply:
    """Confirm that the caller's invitation is accepted, which `greet_added_member` does for any first change."""
    return Reply.from_text(Text("You have accepted the invitation."))


@router.command()
def decline_invitation(ctx: Context, command: DeclineInvitation) -> Reply:
    """End the caller's invited membership. If they have already accepted, only stop their notification emails."""
    member = get_member(ctx, None)
    if member.invitation_status:
        office_guards.require_no_api_token(ctx)
        memberships.end_membership(ctx.tx, member.id, ctx.now)
        changes.log_member_event(ctx, MemberAudit.INVITATION_DECLINED, member.participant_number)
        ctx.emit_event(MemberLeft(member.participant_number))
    elif settings := notifications.find_settings(ctx.tx, member.person_id):
        frequency = replace(settings.schedule, frequency=NotificationFrequency.CHANNEL_ONLY)
        notifications.save_settings(ctx.tx, replace(settings, schedule=frequency, has_chosen_frequency=True))
        rotations.schedule_replanning_for_person(ctx.tx, member.person_id, ctx.now)
    reply = Reply.from_text(Text("You will receive no further emails from {group}.", group=ctx.group.name))
    return replace(reply, is_user_erased=True)


def accept_invitation(ctx: Context, participant: ParticipantNumber) -> None:
    """Mark a participant's open invitation as accepted, which may release further invitations."""
    member = memberships.find_by_number(ctx.tx, ctx.group.id, participant)
    if member is None or not member.invitation_status:
        return
    office_guards.require_no_api_token(ctx)
    row = memberships.get_membership_row(ctx.tx, member.id)
    row.invitation_status = None
    row.invitation_note = None
    if row.invited_mailbox_digest is not None:
        invitations.delete_emails(ctx.tx, ctx.group.id, row.invited_mailbox_digest)
        row.invited_mailbox_digest = None
    changes.log_member_event(ctx, MemberAudit.INVITATION_ACCEPTED, member.participant_number)
    delivery_log.schedule_notification_planning(ctx.tx, member.person_id, ctx.now)
    SEND_INVITATIONS_JOB.schedule(ctx.tx, ctx.group, ctx.now)
