"""Approving requests to join a group, or to change one's stakeholder group or role.

A name alone never gives access to a listed membership. It takes the invited account, or a coordinator's
confirmation.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta
from itertools import islice

from bot.blocks import Block, ButtonRow, Paragraph
from bot.contracts.interactions import Reply
from bot.domain.members import TERM_RENEWAL_PERIOD, JoinMethod, Role
from bot.errors import CommandError, FormRequired, invalid_argument_error
from bot.framework import joining
from bot.framework.events import MemberLeft, MembersChanged, PlaceholderMembershipClaimed
from bot.framework.permissions import can_use_command
from bot.framework.router import CommandRouter
from bot.framework.signature import get_signature
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.common.offices import office_guards, seat_limits
from commands.community.members.commands import ApproveMember
from commands.community.members.domain import BULK_APPROVAL_HOURS
from commands.community.members.handlers import changes
from commands.community.members.models import PlannedMembership
from commands.community.members.notifications import MAX_JOIN_REQUESTS_SHOWN, list_pending_approval_items
from commands.community.members.permissions import require_chat_channel
from commands.community.members.selectors import find_unclaimed_membership_with_same_name, get_member
from commands.community.members.views import admission as views
from commands.community.members.views import members as member_views
from storage.account import delivery_log, erased_accounts, linking
from storage.groups import groups
from storage.members import memberships
from storage.members.memberships import Member
from storage.offices.seat_limits import SeatHolder

router = CommandRouter()


def show_pending_requests(ctx: Context) -> Reply | None:
    """Show the requests to join or to change that await review, when the command has no arguments.

    Returns:
        The list, or None outside a group or if the caller may not approve members, because it contains
            email addresses.
    """
    if ctx.group_or_none is None or not can_use_command(ctx, get_signature(ApproveMember)):
        return None
    items = [*list_pending_approval_items(ctx, memberships.list_awaiting_review(ctx.tx, ctx.group.id))]
    return (
        views.render_request_list(items) if items else Reply.from_text(Text("There are no pending requests to join."))
    )


@router.command(render_overview_without_arguments=show_pending_requests)
def approve_member(ctx: Context, command: ApproveMember) -> Reply:
    """Approve or decline a request to join or to change, or confirm that a member is their listed namesake.

    It also marks a new member who joined by themselves as approved, or declines a namesake match.

    Raises:
        CommandError: Nothing awaits review, the requested stakeholder group is closed, or no seat is free.
    """
    if command.all_:
        if command.who or command.decline or command.same_person:
            raise invalid_argument_error(
                "all", Text("Choose either one person to approve or all pending requests, not both.")
            )
        require_chat_channel(ctx)
        return views.render_approve_all_question(ctx.group.id) if command.preview else _approve_all_join_requests(ctx)
    if command.who is None:
        raise FormRequired(ApproveMember.path)
    member = get_member(ctx, command.who)
    if command.same_person:
        return _confirm_namesake(ctx, member)
    if member.is_pending_approval:
        return _decline_joining(ctx, member) if command.decline else _approve_joining(ctx, member)
    if member.is_active and member.is_new(ctx.now) and not (command.decline or member.requested_role):
        # A coordinator vouches for them, so they no longer count as a new member.
        return _approve_joining(ctx, member)
    if member.namesake_number and command.decline:
        memberships.get_membership_row(ctx.tx, member.id).namesake_number = None
        return views.render_not_same_person_reply(member.name)
    if not member.requested_role:
        raise CommandError(member_views.format_already_member_notice(member))
    open_ids = [
        None,
        *(stakeholder.id for stakeholder in groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id)),
    ]
    if member.requested_stakeholder_id not in open_ids and not command.decline:
        closed_name = member.requested_stakeholder
        raise CommandError(Text("The stakeholder group “{name}” no longer exists.", name=closed_name))
    if not command.decline and member.requested_role != Role.OBSERVER:
        seat_limits.require_free_seats(
            ctx.tx,
            ctx.group.id,
            ctx.now + TERM_RENEWAL_PERIOD,
            [
                (
                    member,
                    SeatHolder(member.requested_stakeholder_id, member.region, member.affiliation),
                )
            ],
        )
    changes.approve_or_decline_change_request(ctx, member, approved=not command.decline)
    ctx.emit_event(MembersChanged((member.participant_number,)))
    delivery_log.schedule_notification_planning(ctx.tx, member.person_id, ctx.now)
    return member_views.render_change_request_answered(memberships.find_member(ctx.tx, member.id) or member)


def _approve_joining(ctx: Context, member: Member) -> Reply:
    _require_free_seats(ctx, [member])
    changes.approve_membership(ctx, member, JoinMethod.APPROVED)
    ctx.emit_event(MembersChanged((member.participant_number,)))
    joining.run_deferred_commands(ctx, linking.list_accounts(ctx.tx, member.person_id))
    delivery_log.schedule_notification_planning(ctx.tx, member.person_id, ctx.now)
    return views.render_approved(member)


def _require_free_seats(ctx: Context, newcomers: Iterable[Member]) -> None:
    changes.require_free_seats(
        ctx,
        ((member, PlannedMembership(None, member.role, can_vote=member.can_vote)) for member in newcomers),
    )


def _decline_joining(ctx: Context, member: Member) -> Reply:
    changes.end_membership(ctx, member)
    delivery_log.schedule_notification_planning(ctx.tx, member.person_id, ctx.now)
    return views.render_declined(member.name)


def _confirm_namesake(ctx: Context, member: Member) -> Reply:
    """Give a member the listed membership that has their name, with its role and stakeholder group.

    What they have done since joining is transferred to it.
    """
    listed = find_unclaimed_membership_with_same_name(ctx, member)
    if listed is None:
        raise CommandError(
            Text(
                "The member list has no entry for {name} that is waiting to be linked to an account.",
                name=member.name,
            )
        )
    office_guards.require_can_remove(ctx, member)
    # This applies to the caller too, because a procedure identifies them by this membership.
    office_guards.require_not_subject_of_vote(ctx, member)
    office_guards.require_not_party(ctx, member)
    memberships.end_membership(ctx.tx, member.id, ctx.now)
    changes.assign_placeholder_membership(ctx, listed, member.person_id, member.participant_number)
    ctx.emit_event(PlaceholderMembershipClaimed(member.participant_number, listed.participant_number))
    ctx.emit_event(MemberLeft(member.participant_number))
    ctx.emit_event(MembersChanged((listed.participant_number,)))
    joining.run_deferred_commands(ctx, linking.list_accounts(ctx.tx, member.person_id))
    delivery_log.schedule_notification_planning(ctx.tx, member.person_id, ctx.now)
    return views.render_approved(listed)


def _approve_all_join_requests(ctx: Context) -> Reply:
    """Approve all requests to join from a chat, and lift the daily join limit for a day.

    Nobody was reviewed individually, so they all count as new members. People who came from the web or were
    removed before still need approval.
    """
    pending = [
        member for member in memberships.list_awaiting_review(ctx.tx, ctx.group.id) if member.is_pending_approval
    ]
    newcomers = [member for member in pending if _can_approve_in_bulk(ctx, member)]
    _require_free_seats(ctx, newcomers)
    for member in newcomers:
        changes.approve_membership(ctx, member, JoinMethod.JOINED)
        delivery_log.schedule_notification_planning(ctx.tx, member.person_id, ctx.now)
    groups.get_group_row(ctx.tx, ctx.group.id).join_limit_lifted_until = ctx.now + timedelta(hours=BULK_APPROVAL_HOURS)
    ctx.emit_event(MembersChanged(tuple(member.participant_number for member in newcomers)))
    for member in newcomers:
        joining.run_deferred_commands(ctx, linking.list_accounts(ctx.tx, member.person_id))
    return views.render_all_approved([member.name for member in newcomers], len(pending) - len(newcomers))


def _can_approve_in_bulk(ctx: Context, member: Member) -> bool:
    accounts = linking.list_accounts(ctx.tx, member.person_id)
    was_removed = memberships.was_removed(
        ctx.tx, member.group_id, member.participant_number
    ) or erased_accounts.was_erased_after_removal(ctx.tx, accounts, member.group_id)
    return not was_removed and any(not account.is_email_account for account in accounts)


def render_same_person_questions(ctx: Context, participants: Iterable[ParticipantNumber]) -> tuple[Block, ...]:
    """Render questions that ask a coordinator whether newly added members are their listed namesakes."""
    added = (
        memberships.find_by_number(ctx.tx, ctx.group.id, number)
        for number in islice(participants, MAX_JOIN_REQUESTS_SHOWN)
    )
    items = list_pending_approval_items(
        ctx, [member for member in added if member is not None and member.namesake_number]
    )
    return tuple(block for item in items for block in (Paragraph(item.text), ButtonRow(item.buttons)))
